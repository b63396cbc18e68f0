//! The History view: verdicts, imported histories, and the link from an unexplained operation to its messages.

use std::path::Path;

use checkers::generator::HistoryGenerator;
use checkers::history::{HistoryEntry, Phase};
use checkers::models::ModelKind;

use crate::page::{Device, Page};

/// Opens the history of a run that loses an acknowledged write, which makes a later read non-linearizable.
fn open_non_linearizable_run(view: Device) -> Page {
    let page = Page::open_at(view, "#replication/ack_before_sync").with_timeout_secs(40);
    page.wait_until("the run has loaded", |page| page.has("button", "Pause") || page.has("button", "Play"));
    if page.has("button", "Pause") {
        page.press("Space");
    }
    page.wait_until("the run is paused", |page| page.has("button", "Play"));
    page.press("8");
    page.wait_for_text("First error");
    page
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_unexplained_operation_links_to_its_messages() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    page.wait_for_text("Consistent so far");
    page.click("button", "First error");
    page.wait_for_text("Not linearizable: no order explains c2, get x → not found");
    page.wait_for_text("No order explains this response");
    page.screenshot("history-1-first-error");
    // Deselect the operation, then find it by clicking on the canvas.
    let canvas = page.find("application", "History: one row per client…");
    canvas.focus();
    page.press("Escape");
    page.wait_for_text("Point at an operation");
    let [left, top, width, height] = canvas.bounds();
    let clicked = (0..20).flat_map(|step| [0.62, 0.72, 0.82, 0.92].map(|down| (step, down))).any(|(step, down)| {
        let place = (left + width * (0.95 - 0.04 * f64::from(step)), top + height * down);
        page.click_at((place.0 as i32, place.1 as i32));
        page.text().contains("No order explains this response")
    });
    assert!(clicked, "it was clicked on the canvas");
    page.click("button", "Show messages");
    page.find("application", "Space-time diagram…");
    page.wait_for_text("Why?");
    page.wait_for_text("get x");
    page.screenshot("history-2-its-messages");
}

/// A partial transfer violates the bank model, and a reused token violates the fenced-lock model.
#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn transactions_locks_and_registries_are_checked() {
    for (scenario, model, violation) in [
        ("two_phase_commit/no_overlooked", ", bank model", "Not linearizable: no order explains c1, read a b"),
        ("mutex/unlock_by_anyone", ", mutex model", "Not linearizable: no order explains n1 t2, unlock a"),
        ("lock_queue/volatile_tokens", ", fenced-lock model", "Not linearizable: no order explains c3, lock printer"),
        ("nacos/own_registration", "Checked for: linearizable", "Not linearizable: no order explains c2"),
    ] {
        let page = Page::open_at(Device::DESKTOP, &format!("#{scenario}")).with_timeout_secs(40);
        page.wait_until("the run has loaded", |page| page.has("button", "Pause") || page.has("button", "Play"));
        page.press("8");
        page.wait_for_text(model);
        page.press("End");
        page.wait_for_text(violation);
        page.screenshot(&format!("history-held-{}", scenario.replace('/', "-")));
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_history_is_navigated_by_keyboard() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    let canvas = page.find("application", "History: one row per client…");
    canvas.focus();
    page.press("e");
    page.wait_for_text("No order explains this response");
    page.press("ArrowLeft");
    page.wait_for_text("Position 1 of 1");
    page.press("ArrowDown");
    page.wait_for_text("No order explains this response");
    // The list has the same operations as text.
    let lines: Vec<String> = page.all("option").iter().map(|line| line.name.clone()).collect();
    assert!(lines.iter().any(|line| line.contains("c2") && line.contains("get x → not found")), "{lines:?}");
    page.press("Enter");
    page.find("application", "Space-time diagram…");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_history_fits_every_size_and_theme() {
    for (size, view) in [("desktop", Device::DESKTOP), ("phone", Device::PHONE)] {
        let page = open_non_linearizable_run(view);
        page.click("button", "First error");
        page.wait_for_text("No order explains this response");
        page.assert_fits_width();
        assert!(page.unnamed_controls().is_empty(), "{:?}", page.unnamed_controls());
        page.screenshot(&format!("history-{size}-light"));
        page.emulate(view.dark());
        page.screenshot(&format!("history-{size}-dark"));
        // A longer history, with faults and concurrent clients.
        page.go("#zab/two_partitions_in_turn");
        page.wait_for_text("by 3 clients");
        page.press("End");
        page.wait_until("the run is paused at its end", |page| page.has("button", "Play"));
        page.screenshot(&format!("history-long-{size}-dark"));
        page.emulate(view);
        page.screenshot(&format!("history-long-{size}-light"));
    }
}

/// Gives the page a file, by dropping it or through the file input.
fn open_file(page: &Page, name: &str, text: &str, is_dropped: bool) {
    let act = if is_dropped {
        "window.dispatchEvent(new DragEvent('drop', { dataTransfer: data, cancelable: true, bubbles: true }))"
    } else {
        "const input = document.querySelector('input[type=file]');
         input.files = data.files; input.dispatchEvent(new Event('change', { bubbles: true }))"
    };
    page.run_js(&format!("const data = new DataTransfer(); data.items.add(new File([{text:?}], {name:?})); {act}"));
}

fn sample(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/histories").join(name);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_recorded_history_is_checked() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    let text = sample("knossos/cas-register-bad-rethink-fail-minimal.edn");
    open_file(&page, "minimal.edn", &text, false);
    page.wait_for_text("Not linearizable: ");
    page.wait_for_text("Checked for: linearizable, register model");
    page.wait_for_text("minimal.edn");
    page.click("button", "First error");
    page.wait_for_text("No order explains this response");
    assert!(!page.has("button", "Show messages"), "a recording has none");
    page.screenshot("history-3-recorded");
    // Choose another model, then drop another file.
    page.choose("Model", "mutex");
    page.wait_for_text("the model has no function");
    page.choose("Model", "");
    page.wait_for_text("Not linearizable: ");
    open_file(&page, "many.txt", &sample("porcupine/c10-bad.txt"), true);
    page.wait_for_text(", key-value model");
    page.wait_for_text("Not linearizable: ");
    page.click("button", "First error");
    page.wait_for_text("No order explains this response");
    page.screenshot("history-4-many");
    page.emulate(Device::DESKTOP.dark());
    page.screenshot("history-4-many-dark");
    page.emulate(Device::PHONE);
    page.assert_fits_width();
    page.screenshot("history-4-many-phone");
    page.emulate(Device::DESKTOP);
    page.click("button", "Back to the simulation");
    page.wait_until("the recording is gone", |page| !page.text().contains("many.txt"));
    page.wait_for_text("Checked for: linearizable");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn nemesis_faults_are_shown() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    open_file(&page, "cut.edn", &sample("knossos/cas-register-bad-cas-failure.edn"), true);
    page.wait_for_text("Not linearizable: ");
    page.wait_for_text("Faults: 2");
    page.wait_for_text("start Cut off [:n3 #[:n4 :n5 :n1]");
    page.click("button", "First error");
    page.wait_for_text("No order explains this response");
    page.screenshot("history-8-faults");
    page.emulate(Device::PHONE.dark());
    page.assert_fits_width();
    page.screenshot("history-8-faults-phone-dark");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn format_and_initial_value_are_chosen() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    let text = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 3}\n";
    open_file(&page, "one.edn", text, true);
    page.wait_for_text("Not linearizable: ");
    let initial = |page: &Page, text: &str| {
        // Selecting and overtyping fires one change event, whereas clearing first would fire two.
        page.find("textbox", "Initial value").focus();
        page.press("Control+a");
        page.type_text(text);
        page.press("Enter");
    };
    assert_eq!(page.find("textbox", "Initial value").attribute("placeholder").as_deref(), Some("initial value: nil"));
    initial(&page, "3");
    page.wait_for_text("Linearizable: one order explains all");
    // An invalid value is reported with its location, and the previous verdict stays.
    initial(&page, "[1 2x]");
    page.wait_for_text("Line 1, column 4");
    page.wait_for_text("invalid initial value: invalid number");
    page.wait_for_text("use plain digits");
    page.wait_for_text("Linearizable: one order explains all");
    page.screenshot("history-9-initial-value");
    page.emulate(Device::PHONE);
    page.assert_fits_width();
    page.screenshot("history-9-initial-value-phone");
    page.emulate(Device::DESKTOP);
    initial(&page, "0");
    page.wait_for_text("Not linearizable: ");
    page.choose("Format", "jsonl");
    page.wait_for_text("invalid JSON");
    page.choose("Format", "jepsen-edn");
    page.wait_until("it is read", |page| !page.text().contains("invalid JSON"));
    page.wait_for_text("Not linearizable: ");
}

/// Generates a history in Jepsen's EDN format.
fn generate_edn(run: &HistoryGenerator) -> String {
    let line = |entry: &HistoryEntry| {
        let HistoryEntry { process, function, value, .. } = entry;
        let phase = match entry.phase {
            Phase::Invoke => "invoke",
            Phase::Ok => "ok",
            Phase::Fail => "fail",
            Phase::Info => "info",
        };
        format!("{{:process {process}, :type :{phase}, :f :{function}, :value {value}}}\n")
    };
    run.generate(1).iter().map(line).collect()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn ten_thousand_operations_are_checked_and_scrolled() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    let run =
        HistoryGenerator { kind: ModelKind::KeyValue, clients: 50, operations: 10_000, timeout_percent: 0, size: 10 };
    open_file(&page, "long.edn", &generate_edn(&run), true);
    page.wait_for_text("Checked for: linearizable, key-value model");
    page.wait_for_text("Linearizable");
    page.screenshot("history-6-ten-thousand");
    page.run_js(
        "window.worst = 0; let turn = 0, last = performance.now();
         const canvas = document.querySelector('.drawer canvas');
         const step = () => {
             const now = performance.now(); if (turn) window.worst = Math.max(window.worst, now - last); last = now;
             canvas.dispatchEvent(new WheelEvent('wheel', { deltaX: 400, deltaY: 0, bubbles: true, cancelable: true }));
             if (++turn < 60) requestAnimationFrame(step); else document.body.dataset.walked = '';
         };
         requestAnimationFrame(step);",
    );
    page.wait_until("the scrolling has finished", |page| {
        page.run_js("return 'walked' in document.body.dataset").as_bool() == Some(true)
    });
    println!("ten thousand operations: the longest of sixty frames took {} ms", page.run_js("return window.worst"));
    page.screenshot("history-6-ten-thousand-later");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_long_check_reports_progress_and_can_be_stopped() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    let run = HistoryGenerator {
        kind: ModelKind::MultiRegister,
        clients: 30,
        operations: 10_000,
        timeout_percent: 3,
        size: 10,
    };
    open_file(&page, "hard.edn", &generate_edn(&run), false);
    page.wait_for_text("configurations tried, ");
    page.screenshot("history-7-judging");
    page.click("button", "Stop");
    page.wait_for_text("stopped before a verdict was reached");
    assert!(page.text().contains("hard.edn"), "the file stays: {}", page.text());
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_parse_error_has_a_location() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    let text = sample("knossos/cas-register-bad-rethink-fail-minimal.edn");
    open_file(&page, "half.edn", &text[..text.len() / 2], false);
    page.wait_for_text("invalid keyword");
    page.wait_for_text("Line 7, column 24");
    page.screenshot("history-5-damaged");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_verdict_names_the_conflicting_operation() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    open_file(&page, "locks.edn", &sample("knossos/mutex-bad-etcd.edn"), true);
    page.wait_for_text("process 3 has held the lock since line 1095");
    // The line number links to the conflicting operation.
    page.click("button", "line 1095");
    page.wait_for_text("in the order shown");
    page.screenshot("history-10-conflict");
    open_file(&page, "many.txt", &sample("porcupine/c10-bad.txt"), true);
    page.wait_for_text("written by process 4 (line 2");
    page.click("button", "中文");
    page.choose("模型", "key-value");
    page.wait_for_text("由进程 4 写入（第 2 行");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_recording_fills_the_page_and_pauses_the_run() {
    for view in [Device::DESKTOP, Device::PHONE] {
        let page = Page::open(view).with_timeout_secs(40);
        page.wait_until("it plays", |page| page.has("button", "Pause"));
        open_file(&page, "locks.edn", &sample("knossos/mutex-bad-etcd.edn"), true);
        page.wait_for_text("Not linearizable: ");
        let shown = page.run_js(
            "const place = document.querySelector('.app > .drawer').getBoundingClientRect();
             const bar = document.querySelector('.bar').getBoundingClientRect();
             return [place.left, innerWidth - place.right, innerHeight - place.bottom, place.top - bar.bottom]",
        );
        let margins: Vec<f64> = shown.as_array().expect("four").iter().filter_map(|side| side.as_f64()).collect();
        assert!(margins.iter().all(|margins| margins.abs() < 1.5), "all below the bar: {margins:?}");
        assert!(!page.has("button", "Pause") && !page.has("button", "Play"), "the run is hidden");
        assert!(!page.text().contains("No invariant violated"), "{}", page.text());
        let reading = || page.run_js("return document.querySelector('.reading').textContent");
        let before = reading();
        // Playback keys do not reach the hidden run.
        page.press("Space");
        page.press("End");
        std::thread::sleep(std::time::Duration::from_millis(1_200));
        assert_eq!(reading(), before, "the clock is paused");
        page.assert_fits_width();
        page.screenshot(if view.is_phone { "history-11-whole-phone" } else { "history-11-whole" });
        page.click("button", "Back to the simulation");
        page.wait_until("it plays on", |page| page.has("button", "Pause"));
        page.wait_until("time goes by", |_| reading() != before);
        assert!(page.run_js("return document.querySelector('.app > .drawer')").is_null(), "the drawer is closed again");
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_recording_is_shared_as_a_link() {
    let page = Page::open(Device::DESKTOP).with_timeout_secs(40);
    page.wait_until("it plays", |page| page.has("button", "Pause"));
    let text = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 3}\n";
    open_file(&page, "one.edn", text, true);
    page.wait_for_text("no process had written 3 yet");
    page.find("textbox", "Initial value").focus();
    page.type_text("4");
    page.press("Enter");
    page.wait_until("the history is checked again", |page| !page.text().contains("inferred from the history"));
    page.run_js("navigator.clipboard.writeText = () => Promise.reject(new Error('refused'))");
    page.click("button", "Share");
    let link = page.find("textbox", "Link to this history").value();
    let (_, fragment) = link.split_once('#').expect("it has a fragment");
    assert!(fragment.starts_with("h1."), "{link}");
    let other = Page::open_at(Device::DESKTOP, &format!("#{fragment}")).with_timeout_secs(40);
    other.wait_for_text("no process had written 3 yet");
    other.wait_for_text("one.edn");
    assert_eq!(other.find("textbox", "Initial value").value(), "4");
    other.click("button", "Back to the simulation");
    other.wait_until("a run plays behind it", |page| page.has("button", "Pause"));
    assert_eq!(other.address(), "", "it is not opened again");
    // A damaged link is reported, and a history that is too long gets no link.
    other.go(&format!("#{}", &fragment[..fragment.len() - 5]));
    other.wait_for_text("This link cannot be opened");
    let mut noise = 7_u64;
    let long: String = (0..12_000)
        .map(|_| {
            noise = noise.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            format!(
                "{{:process 0 :type :invoke :f :write :value {}}}\n{{:process 0 :type :ok :f :write}}\n",
                noise >> 2
            )
        })
        .collect();
    open_file(&other, "long.edn", &long, true);
    other.wait_for_text("Linearizable");
    other.click("button", "Share");
    other.wait_for_text("This history is too long for a link");
    other.wait_for_text("60,000 characters");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_verdict_is_saved_as_a_text() {
    let page = open_non_linearizable_run(Device::DESKTOP);
    open_file(&page, "locks.edn", &sample("knossos/mutex-bad-etcd.edn"), true);
    page.wait_for_text("process 3 has held the lock since line 1095");
    page.run_js(
        "HTMLElement.prototype.click = function () { document.body.dataset.saved = this.download + '\\n' + decodeURIComponent(this.href) }",
    );
    page.find("button", "Save").focus();
    page.press("Enter");
    let saved = || page.run_js("return document.body.dataset.saved").as_str().unwrap_or_default().to_owned();
    page.wait_until("it is saved", |_| !saved().is_empty());
    let saved = saved();
    for part in [
        "locks.edn.verdict.txt",
        "Format: jepsen-edn",
        "Checked for: linearizable, mutex model",
        "Not linearizable: no order explains 0, acquire",
        "process 3 has held the lock since line 1095",
        "✕ line 1096  0  acquire",
        "  line 1095  3  acquire",
    ] {
        assert!(saved.contains(part), "{part} in {saved}");
    }
}
