//! The history: what clients saw, whether an order explains it, and the way from what cannot be placed to its messages.

use std::path::Path;

use checkers::generator::HistoryGenerator;
use checkers::history::{HistoryEntry, Phase};
use checkers::models::ModelKind;

use crate::page::{Page, View};

/// A run in which an answered write is gone, at its end: what a client read then cannot be explained.
fn broken(view: View) -> Page {
    let page = Page::open_at(view, "#replication/ack_before_sync").patient(40);
    page.wait_until("the run is known", |page| page.has("button", "Pause") || page.has("button", "Play"));
    if page.has("button", "Pause") {
        page.press("Space");
    }
    page.wait_until("it stands", |page| page.has("button", "Play"));
    page.press("8");
    page.wait_for_text("First error");
    page
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn what_cannot_be_placed_leads_to_its_messages() {
    let page = broken(View::DESKTOP);
    page.wait_for_text("Consistent so far");
    page.click("button", "First error");
    page.wait_for_text("Not linearizable: no order explains c2, get x → not found");
    page.wait_for_text("No order explains this response");
    page.screenshot("history-1-first-error");
    // It can be let go, and clicked where it stands.
    let canvas = page.find("application", "History: one row per client…");
    canvas.focus();
    page.press("Escape");
    page.wait_for_text("Point at an operation");
    let [left, top, width, height] = canvas.place();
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

/// Half of a transfer contradicts the bank that clients believe to be talking to, a token that comes again the lock.
#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn transactions_locks_and_registries_are_judged() {
    for (scenario, held_to, wrong) in [
        ("two_phase_commit/no_overlooked", ", bank model", "Not linearizable: no order explains c1, read a b"),
        ("mutex/unlock_by_anyone", ", mutex model", "Not linearizable: no order explains n1 t2, unlock a"),
        ("lock_queue/volatile_tokens", ", fenced-lock model", "Not linearizable: no order explains c3, lock printer"),
        ("nacos/own_registration", "Checked for: linearizable", "Not linearizable: no order explains c2"),
    ] {
        let page = Page::open_at(View::DESKTOP, &format!("#{scenario}")).patient(40);
        page.wait_until("it plays or stands", |page| page.has("button", "Pause") || page.has("button", "Play"));
        page.press("8");
        page.wait_for_text(held_to);
        page.press("End");
        page.wait_for_text(wrong);
        page.screenshot(&format!("history-held-{}", scenario.replace('/', "-")));
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn it_is_read_by_keyboard() {
    let page = broken(View::DESKTOP);
    let canvas = page.find("application", "History: one row per client…");
    canvas.focus();
    page.press("e");
    page.wait_for_text("No order explains this response");
    page.press("ArrowLeft");
    page.wait_for_text("Position 1 of 1");
    page.press("ArrowDown");
    page.wait_for_text("No order explains this response");
    // The list has the same in words.
    let lines: Vec<String> = page.all("option").iter().map(|line| line.name.clone()).collect();
    assert!(lines.iter().any(|line| line.contains("c2") && line.contains("get x → not found")), "{lines:?}");
    page.press("Enter");
    page.find("application", "Space-time diagram…");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_history_in_every_size_and_light() {
    for (size, view) in [("desktop", View::DESKTOP), ("phone", View::PHONE)] {
        let page = broken(view);
        page.click("button", "First error");
        page.wait_for_text("No order explains this response");
        page.fits();
        assert!(page.nameless().is_empty(), "{:?}", page.nameless());
        page.screenshot(&format!("history-{size}-light"));
        page.look(view.dark());
        page.screenshot(&format!("history-{size}-dark"));
        // A longer one, with faults and clients at once.
        page.go("#zab/two_partitions_in_turn");
        page.wait_for_text("by 3 clients");
        page.press("End");
        page.wait_until("it stands at the end", |page| page.has("button", "Pause"));
        page.press("Space");
        page.screenshot(&format!("history-long-{size}-dark"));
        page.look(view);
        page.screenshot(&format!("history-long-{size}-light"));
    }
}

/// Hands a file to the page as a person does: by its input, or dropped.
fn hand(page: &Page, name: &str, text: &str, dropped: bool) {
    let act = if dropped {
        "window.dispatchEvent(new DragEvent('drop', { dataTransfer: data, cancelable: true, bubbles: true }))"
    } else {
        "const input = document.querySelector('input[type=file]');
         input.files = data.files; input.dispatchEvent(new Event('change', { bubbles: true }))"
    };
    page.run(&format!("const data = new DataTransfer(); data.items.add(new File([{text:?}], {name:?})); {act}"));
}

fn sample(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/histories").join(name);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_recorded_history_is_judged() {
    let page = broken(View::DESKTOP);
    let text = sample("knossos/cas-register-bad-rethink-fail-minimal.edn");
    hand(&page, "minimal.edn", &text, false);
    page.wait_for_text("Not linearizable: ");
    page.wait_for_text("Checked for: linearizable, register model");
    page.wait_for_text("minimal.edn");
    page.click("button", "First error");
    page.wait_for_text("No order explains this response");
    assert!(!page.has("button", "Show messages"), "a recording has none");
    page.screenshot("history-3-recorded");
    // Another model, and another file, which is dropped.
    page.choose("Model", "mutex");
    page.wait_for_text("the model has no function");
    page.choose("Model", "model: automatic");
    page.wait_for_text("Not linearizable: ");
    hand(&page, "many.txt", &sample("porcupine/c10-bad.txt"), true);
    page.wait_for_text(", key-value model");
    page.wait_for_text("Not linearizable: ");
    page.click("button", "First error");
    page.wait_for_text("No order explains this response");
    page.screenshot("history-4-many");
    page.look(View::DESKTOP.dark());
    page.screenshot("history-4-many-dark");
    page.look(View::PHONE);
    page.fits();
    page.screenshot("history-4-many-phone");
    page.look(View::DESKTOP);
    page.click("button", "Back to the simulation");
    page.wait_until("the recording is gone", |page| !page.text().contains("many.txt"));
    page.wait_for_text("Checked for: linearizable");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn what_a_nemesis_did_is_seen() {
    let page = broken(View::DESKTOP);
    hand(&page, "cut.edn", &sample("knossos/cas-register-bad-cas-failure.edn"), true);
    page.wait_for_text("Not linearizable: ");
    page.wait_for_text("Faults: 2");
    page.wait_for_text("start Cut off [:n3 #[:n4 :n5 :n1]");
    page.click("button", "First error");
    page.wait_for_text("No order explains this response");
    page.screenshot("history-8-faults");
    page.look(View::PHONE.dark());
    page.fits();
    page.screenshot("history-8-faults-phone-dark");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn format_and_initial_value_are_chosen() {
    let page = broken(View::DESKTOP);
    let text = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 3}\n";
    hand(&page, "one.edn", text, true);
    page.wait_for_text("Not linearizable: ");
    let initial = |page: &Page, text: &str| {
        // Emptied by the keyboard, it is not changed twice.
        page.find("textbox", "Initial value").focus();
        page.press("Control+a");
        page.type_text(text);
        page.press("Enter");
    };
    assert_eq!(page.find("textbox", "Initial value").attribute("placeholder").as_deref(), Some("initial value: nil"));
    initial(&page, "3");
    page.wait_for_text("Linearizable: one order explains all");
    // What is wrong is told, with its place, and the last verdict stays.
    initial(&page, "[1 2x]");
    page.wait_for_text("Line 1, column 4");
    page.wait_for_text("invalid initial value: invalid number");
    page.wait_for_text("use plain digits");
    page.wait_for_text("Linearizable: one order explains all");
    page.screenshot("history-9-initial-value");
    page.look(View::PHONE);
    page.fits();
    page.screenshot("history-9-initial-value-phone");
    page.look(View::DESKTOP);
    initial(&page, "0");
    page.wait_for_text("Not linearizable: ");
    page.choose("Format", "jsonl");
    page.wait_for_text("invalid JSON");
    page.choose("Format", "jepsen-edn");
    page.wait_until("it is read", |page| !page.text().contains("invalid JSON"));
    page.wait_for_text("Not linearizable: ");
}

/// A recording that somebody could have made.
fn made(run: &HistoryGenerator) -> String {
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
fn ten_thousand_operations_are_judged_and_walked_through() {
    let page = broken(View::DESKTOP);
    let run =
        HistoryGenerator { kind: ModelKind::KeyValue, clients: 50, operations: 10_000, timeout_percent: 0, size: 10 };
    hand(&page, "long.edn", &made(&run), true);
    page.wait_for_text("Checked for: linearizable, key-value model");
    page.wait_for_text("Linearizable");
    page.screenshot("history-6-ten-thousand");
    page.run(
        "window.worst = 0; let turn = 0, last = performance.now();
         const canvas = document.querySelector('.drawer canvas');
         const step = () => {
             const now = performance.now(); if (turn) window.worst = Math.max(window.worst, now - last); last = now;
             canvas.dispatchEvent(new WheelEvent('wheel', { deltaX: 400, deltaY: 0, bubbles: true, cancelable: true }));
             if (++turn < 60) requestAnimationFrame(step); else document.body.dataset.walked = '';
         };
         requestAnimationFrame(step);",
    );
    page.wait_until("it was walked through", |page| {
        page.run("return 'walked' in document.body.dataset").as_bool() == Some(true)
    });
    println!("ten thousand operations: the longest of sixty frames took {} ms", page.run("return window.worst"));
    page.screenshot("history-6-ten-thousand-later");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_long_judgement_says_how_far_it_has_come_and_stops() {
    let page = broken(View::DESKTOP);
    let run = HistoryGenerator {
        kind: ModelKind::MultiRegister,
        clients: 30,
        operations: 10_000,
        timeout_percent: 3,
        size: 10,
    };
    hand(&page, "hard.edn", &made(&run), false);
    page.wait_for_text("configurations tried, ");
    page.screenshot("history-7-judging");
    page.click("button", "Stop");
    page.wait_for_text("stopped before a verdict was reached");
    assert!(page.text().contains("hard.edn"), "the file stays: {}", page.text());
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_damaged_file_says_where() {
    let page = broken(View::DESKTOP);
    let text = sample("knossos/cas-register-bad-rethink-fail-minimal.edn");
    hand(&page, "half.edn", &text[..text.len() / 2], false);
    page.wait_for_text("invalid keyword");
    page.wait_for_text("Line 7, column 24");
    page.screenshot("history-5-damaged");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_verdict_names_what_stands_against_it() {
    let page = broken(View::DESKTOP);
    hand(&page, "locks.edn", &sample("knossos/mutex-bad-etcd.edn"), true);
    page.wait_for_text("process 3 has held the lock since line 1095");
    // It leads to where the recording tells of it.
    page.click("button", "line 1095");
    page.wait_for_text("in the order shown");
    page.screenshot("history-10-conflict");
    hand(&page, "many.txt", &sample("porcupine/c10-bad.txt"), true);
    page.wait_for_text("written by process 4 (line 2");
    page.click("button", "中文");
    page.choose("模型", "key-value");
    page.wait_for_text("由进程 4 写入（第 2 行");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_recording_has_the_page_and_the_run_waits_behind_it() {
    for view in [View::DESKTOP, View::PHONE] {
        let page = Page::open(view).patient(40);
        page.wait_until("it plays", |page| page.has("button", "Pause"));
        hand(&page, "locks.edn", &sample("knossos/mutex-bad-etcd.edn"), true);
        page.wait_for_text("Not linearizable: ");
        let shown = page.run(
            "const place = document.querySelector('.app > .drawer').getBoundingClientRect();
             const bar = document.querySelector('.bar').getBoundingClientRect();
             return [place.left, innerWidth - place.right, innerHeight - place.bottom, place.top - bar.bottom]",
        );
        let apart: Vec<f64> = shown.as_array().expect("four").iter().filter_map(|side| side.as_f64()).collect();
        assert!(apart.iter().all(|apart| apart.abs() < 1.5), "all below the bar: {apart:?}");
        assert!(!page.has("button", "Pause") && !page.has("button", "Play"), "the run is not to be seen");
        assert!(!page.text().contains("No invariant violated"), "{}", page.text());
        let reading = || page.run("return document.querySelector('.reading').textContent");
        let before = reading();
        // Its keys are not the run's.
        page.press("Space");
        page.press("End");
        std::thread::sleep(std::time::Duration::from_millis(1_200));
        assert_eq!(reading(), before, "the clock stands");
        page.fits();
        page.screenshot(if view.phone { "history-11-whole-phone" } else { "history-11-whole" });
        page.click("button", "Back to the simulation");
        page.wait_until("it plays on", |page| page.has("button", "Pause"));
        page.wait_until("time goes by", |_| reading() != before);
        assert!(page.run("return document.querySelector('.app > .drawer')").is_null(), "nothing lay beside the stage");
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_recording_travels_as_a_link() {
    let page = Page::open(View::DESKTOP).patient(40);
    page.wait_until("it plays", |page| page.has("button", "Pause"));
    let text = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 3}\n";
    hand(&page, "one.edn", text, true);
    page.wait_for_text("no process had written 3 yet");
    page.find("textbox", "Initial value").focus();
    page.type_text("4");
    page.press("Enter");
    page.wait_until("it is judged again", |page| !page.text().contains("inferred from the history"));
    page.run("navigator.clipboard.writeText = () => Promise.reject(new Error('refused'))");
    page.click("button", "Share");
    let link = page.find("textbox", "Link to this history").value();
    let (_, fragment) = link.split_once('#').expect("it has a fragment");
    assert!(fragment.starts_with("h1."), "{link}");
    let other = Page::open_at(View::DESKTOP, &format!("#{fragment}")).patient(40);
    other.wait_for_text("no process had written 3 yet");
    other.wait_for_text("one.edn");
    assert_eq!(other.find("textbox", "Initial value").value(), "4");
    other.click("button", "Back to the simulation");
    other.wait_until("a run plays behind it", |page| page.has("button", "Pause"));
    assert_eq!(other.address(), "", "it is not opened again");
    // One that is damaged says so, and one that is too long is not made.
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
    hand(&other, "long.edn", &long, true);
    other.wait_for_text("Linearizable");
    other.click("button", "Share");
    other.wait_for_text("This history is too long for a link");
    other.wait_for_text("60,000 characters");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_verdict_is_saved_as_a_text() {
    let page = broken(View::DESKTOP);
    hand(&page, "locks.edn", &sample("knossos/mutex-bad-etcd.edn"), true);
    page.wait_for_text("process 3 has held the lock since line 1095");
    page.run(
        "HTMLElement.prototype.click = function () { document.body.dataset.saved = this.download + '\\n' + decodeURIComponent(this.href) }",
    );
    page.find("button", "Save").focus();
    page.press("Enter");
    let saved = || page.run("return document.body.dataset.saved").as_str().unwrap_or_default().to_owned();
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
