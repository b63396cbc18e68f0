//! Recorded histories: importing, checking, saving and sharing them.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::generator::{concurrent_transactions, key_value_history};
use crate::harness::Page;
use crate::history::open_non_linearizable_run;

const REGISTER: &str = include_str!("../data/histories/knossos/cas-register-bad-rethink-fail-minimal.edn");
pub const WITH_NEMESIS: &str = include_str!("../data/histories/knossos/cas-register-bad-cas-failure.edn");
pub const MUTEX: &str = include_str!("../data/histories/knossos/mutex-bad-etcd.edn");
pub const KEY_VALUE: &str = include_str!("../data/histories/porcupine/c10-bad.txt");
pub const UNEXPLAINED_READ: &str = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 3}\n";

#[wasm_bindgen_test]
async fn a_recorded_history_is_checked() {
    let page = open_non_linearizable_run().await;
    page.choose_file("minimal.edn", REGISTER).await;
    page.wait_for_text("Not linearizable: ").await;
    page.wait_for_text("Checked for: linearizable, register model").await;
    page.wait_for_text("minimal.edn").await;
    page.click("button", "First error").await;
    page.wait_for_text("No order explains this response").await;
    assert!(!page.has("button", "Show messages"), "a recording has no messages");
    // Choose another model, then drop another file.
    page.choose("Model", "mutex").await;
    page.wait_for_text("the model has no function").await;
    page.choose("Model", "").await;
    page.wait_for_text("Not linearizable: ").await;
    page.drop_files(&[("many.txt", KEY_VALUE)]).await;
    page.wait_for_text(", key-value model").await;
    page.wait_for_text("Not linearizable: ").await;
    page.click("button", "First error").await;
    page.wait_for_text("No order explains this response").await;
    page.click("button", "Back to the simulation").await;
    page.wait_until("the recording is gone", |page| !page.text().contains("many.txt")).await;
    page.wait_for_text("Checked for: linearizable").await;
}

#[wasm_bindgen_test]
async fn nemesis_faults_are_shown() {
    let page = open_non_linearizable_run().await;
    page.drop_files(&[("cut.edn", WITH_NEMESIS)]).await;
    page.wait_for_text("Not linearizable: ").await;
    page.wait_for_text("Faults: 2").await;
    page.wait_for_text("start Cut off [:n3 #[:n4 :n5 :n1]").await;
    page.click("button", "First error").await;
    page.wait_for_text("No order explains this response").await;
}

#[wasm_bindgen_test]
async fn format_and_initial_value_are_chosen() {
    let page = open_non_linearizable_run().await;
    page.drop_files(&[("one.edn", UNEXPLAINED_READ)]).await;
    // The run's own verdict has the same words, so this waits for the file's first.
    let placeholder = |page: &Page| page.query("textbox", "Initial value")?.attribute("placeholder");
    page.wait_until("the initial value is inferred", |page| placeholder(page).as_deref() == Some("initial value: nil"))
        .await;
    page.wait_for_text("Not linearizable: ").await;
    page.submit("Initial value", "3").await;
    page.wait_for_text("Linearizable: one order explains all").await;
    // An invalid value is reported with its location, and the previous verdict stays.
    page.submit("Initial value", "[1 2x]").await;
    page.wait_for_text("Line 1, column 4").await;
    page.wait_for_text("invalid initial value: invalid number").await;
    page.wait_for_text("use plain digits").await;
    page.wait_for_text("Linearizable: one order explains all").await;
    page.submit("Initial value", "0").await;
    page.wait_for_text("Not linearizable: ").await;
    page.choose("Format", "jsonl").await;
    page.wait_for_text("invalid JSON").await;
    page.choose("Format", "jepsen-edn").await;
    page.wait_until("the history is parsed", |page| !page.text().contains("invalid JSON")).await;
    page.wait_for_text("Not linearizable: ").await;
}

#[wasm_bindgen_test]
async fn ten_thousand_operations_are_checked_and_scrolled() {
    let page = open_non_linearizable_run().await;
    page.drop_files(&[("long.edn", &key_value_history(50, 10_000))]).await;
    page.wait_for_text("Checked for: linearizable, key-value model").await;
    page.wait_for_text("Linearizable").await;
    let canvas = page.find("application", "History: one row per client…").await;
    let picture = || page.run_js("return document.querySelector('canvas[aria-label^=History]').toDataURL()");
    page.hover_at(canvas.centre()).await;
    page.wait_for_rest().await;
    let before = picture();
    for _ in 0..10 {
        page.wheel(canvas.centre(), (2_400, 0)).await;
    }
    page.wait_until("later operations are drawn", |_| picture() != before).await;
}

#[wasm_bindgen_test]
async fn a_long_check_reports_progress_and_can_be_stopped() {
    let page = open_non_linearizable_run().await;
    page.choose_file("hard.edn", &concurrent_transactions(30, 10_000)).await;
    page.wait_for_text("configurations tried, ").await;
    page.click("button", "Stop").await;
    page.wait_for_text("stopped before a verdict was reached").await;
    assert!(page.text().contains("hard.edn"), "the file stays: {}", page.text());
}

#[wasm_bindgen_test]
async fn a_parse_error_has_a_location() {
    let page = open_non_linearizable_run().await;
    page.choose_file("half.edn", &REGISTER[..REGISTER.len() / 2]).await;
    page.wait_for_text("invalid keyword").await;
    page.wait_for_text("Line 7, column 24").await;
}

#[wasm_bindgen_test]
async fn a_verdict_names_the_conflicting_operation() {
    let page = open_non_linearizable_run().await;
    page.drop_files(&[("locks.edn", MUTEX)]).await;
    page.wait_for_text("process 3 has held the lock since line 1095").await;
    page.wait_for_text("No order explains this response").await;
    page.wait_for_replies().await;
    // The line number links to the conflicting operation.
    page.click("button", "line 1095").await;
    page.wait_for_text("in the order shown").await;
    page.drop_files(&[("many.txt", KEY_VALUE)]).await;
    page.wait_for_text("written by process 4 (line 2").await;
    page.choose_from_menu("中文").await;
    page.choose("模型", "key-value").await;
    page.wait_for_text("由进程 4 写入（第 2 行").await;
}

#[wasm_bindgen_test]
async fn a_recording_fills_the_page_and_pauses_the_run() {
    check_recording_replaces_run(&Page::open().await).await;
}

/// Drops a recording on a playing run, and returns to that run.
pub async fn check_recording_replaces_run(page: &Page) {
    page.find("button", "Pause").await;
    page.drop_files(&[("locks.edn", MUTEX)]).await;
    page.wait_for_text("Not linearizable: ").await;
    let [left, top, width, height] = page.select(".drawer").bounds();
    let [_, bar_top, window_width, bar_height] = page.select("header").bounds();
    let window_height = page.run_js("return innerHeight").as_f64().expect("a number");
    let margins = [left, window_width - left - width, window_height - top - height, top - bar_top - bar_height];
    assert!(margins.iter().all(|margin| margin.abs() < 1.5), "it fills the window below the bar: {margins:?}");
    assert!(!page.has("button", "Pause") && !page.has("button", "Play"), "the run is hidden");
    assert!(!page.text().contains("No invariant violated"), "{}", page.text());
    page.wait_for_replies().await;
    let reading = || page.select("[role=timer]").text_content();
    let before = reading();
    // Playback keys do not reach the hidden run.
    page.press("Space").await;
    page.press("End").await;
    page.wait_for_replies().await;
    assert_eq!(reading(), before, "the clock is paused");
    page.assert_fits_width();
    page.click("button", "Back to the simulation").await;
    page.find("button", "Pause").await;
    page.wait_until("the run plays on", |_| reading() != before).await;
    assert_eq!(page.count(".drawer"), 0, "the drawer is closed again");
}

#[wasm_bindgen_test]
async fn a_recording_is_shared_as_a_link() {
    let page = Page::open().await;
    page.find("button", "Pause").await;
    page.drop_files(&[("one.edn", UNEXPLAINED_READ)]).await;
    page.wait_for_text("no process had written 3 yet").await;
    page.find("textbox", "Initial value").await.focus().await;
    page.type_text("4").await;
    page.press("Enter").await;
    page.wait_until("the history is checked again", |page| !page.text().contains("inferred from the history")).await;
    page.deny_clipboard();
    page.click("button", "Share").await;
    let link = page.find("textbox", "Link to this history").await.value();
    let (_, fragment) = link.split_once('#').expect("it has a fragment");
    assert!(fragment.starts_with("h1."), "{link}");
    page.open_in_new_tab(&format!("#{fragment}")).await;
    page.wait_for_text("no process had written 3 yet").await;
    page.wait_for_text("one.edn").await;
    assert_eq!(page.find("textbox", "Initial value").await.value(), "4");
    page.click("button", "Back to the simulation").await;
    page.find("button", "Pause").await;
    assert_eq!(page.fragment(), "", "the recording is no longer in the URL");
    // A damaged link is reported, and a history that is too long gets no link.
    page.go(&format!("#{}", &fragment[..fragment.len() - 5])).await;
    page.wait_for_text("This link cannot be opened").await;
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
    page.drop_files(&[("long.edn", &long)]).await;
    page.wait_for_text("Linearizable").await;
    page.click("button", "Share").await;
    page.wait_for_text("This history is too long for a link").await;
    page.wait_for_text("60,000 characters").await;
}

#[wasm_bindgen_test]
async fn a_verdict_is_saved_as_text() {
    let page = open_non_linearizable_run().await;
    page.drop_files(&[("locks.edn", MUTEX)]).await;
    page.wait_for_text("process 3 has held the lock since line 1095").await;
    page.find("button", "Save").await.focus().await;
    page.press("Enter").await;
    let (name, saved) = page.download().await;
    let saved = String::from_utf8(saved).expect("the verdict is text");
    assert_eq!(name, "locks.edn.verdict.txt");
    for part in [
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
