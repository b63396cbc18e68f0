//! The Fuzz view: finding, replaying and sharing a counterexample, and stopping the fuzzer.

use std::{thread, time::Duration};

use netsplit::FuzzTarget;

use crate::page::{Device, Page};

/// Waited for only before screenshots.
const THEME_TRANSITION: Duration = Duration::from_millis(400);

/// Returns the number next to a label in the Fuzz view.
fn statistic(page: &Page, label: &str) -> u64 {
    let text = page.run_js(&format!(
        "const terms = [...document.querySelectorAll('.hunt dt')];
         return terms.find((term) => term.innerText === '{label}')?.nextElementSibling.firstChild.data ?? ''"
    ));
    text.as_str().and_then(|text| text.parse().ok()).unwrap_or_default()
}

fn is_chosen(page: &Page, radio: &str) -> bool {
    page.find("radio", radio).focus();
    page.run_js("return document.activeElement.checked") == true
}

fn start_fuzzing(page: &Page, bug: &str) {
    page.choose("Seeded bug", bug);
    page.click("button", "Find a bug");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_counterexample_is_found_replayed_and_shared() {
    let page = Page::open_at(Device::DESKTOP, "#lock_queue/contention").with_timeout_secs(60);
    page.click("button", "Pause");
    assert!(!page.text().contains("invariants violated"), "{}", page.text());
    page.press("9");
    page.find("button", "Find a bug");
    assert!(is_chosen(&page, "This cluster…"), "the scenario sets an option");
    page.click("radio", "Random configurations…");
    page.screenshot("hunt-1-chosen");
    start_fuzzing(&page, "no_fencing");
    page.wait_for_text("Found a violation");
    page.screenshot("hunt-2-found");
    page.emulate(Device::DESKTOP.dark());
    thread::sleep(THEME_TRANSITION);
    page.screenshot("hunt-2-found-dark");
    page.emulate(Device::DESKTOP);
    let target = FuzzTarget { system: "lock_queue".into(), bugs: vec!["no_fencing".into()], options: Vec::new() };
    let seed = netsplit::fuzz(&target, 1..100_001).expect("a valid target").counterexample.expect("a violation").seed;
    assert_eq!(statistic(&page, "Runs"), seed, "the smallest failing seed wins with any number of workers");
    assert!(page.text().contains(&format!("Found with seed {seed}.")), "{}", page.text());

    page.click("button", "Replay");
    page.wait_for_text(&format!("counterexample from seed {seed}"));
    assert!(page.has("button", "Play"), "the run is paused");
    assert!(!page.text().contains("invariants violated"), "and before the violation:\n{}", page.text());
    page.screenshot("hunt-3-watched");
    page.click("button", "Share");
    page.wait_until("the link is in the address", |page| page.address().contains("#v1."));
    let fragment = page.address().split_once('#').map(|(_, fragment)| format!("#{fragment}")).unwrap_or_default();

    let other = Page::open_at(Device::DESKTOP, &fragment).with_timeout_secs(60);
    other.wait_until("the run is open", |page| page.has("button", "r1, …"));
    assert_eq!(other.clock(), page.clock());
    assert!(!other.text().contains("invariants violated") && !other.text().contains("expects"), "{}", other.text());
    other.click("button", "Play");
    other.wait_for_text("invariants violated");
    other.wait_until("a violation stops the clock", |page| page.has("button", "Play"));
    other.screenshot("hunt-4-the-violation-elsewhere");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn fuzzing_can_be_stopped_and_resumed() {
    let page = Page::open(Device::DESKTOP).with_timeout_secs(60);
    page.click("button", "Pause");
    page.press("9");
    assert!(is_chosen(&page, "Random configurations…"), "the scenario has the default options");
    start_fuzzing(&page, "");
    page.wait_until("seeds are tried", |page| statistic(page, "Runs") > 40);
    page.screenshot("hunt-5-under-way");
    page.click("button", "Stop");
    page.wait_for_text("Stopped");
    let tried = statistic(&page, "Runs");
    thread::sleep(Duration::from_millis(1_500));
    assert_eq!(statistic(&page, "Runs"), tried);

    // Fuzzing resumes with the next campaign, and continues while the view is closed.
    page.click("button", "Continue from seed…");
    page.wait_until("it goes on", |page| statistic(page, "Runs") > 20);
    page.press("9");
    page.press("9");
    page.wait_until("it still goes on", |page| statistic(page, "Runs") > 60);
    page.click("button", "Stop");
    page.wait_for_text("Stopped");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn fuzzing_this_cluster_on_a_phone_keeps_its_options_and_zones() {
    let zones = "zone a n1\nzone b n2 n3\nrtt a b 8ms\n";
    let script = format!("system replication\noption disk 3ms\n{zones}run 1s\n");
    let page = Page::open_script(Device::PHONE, &script).with_timeout_secs(60);
    page.find("button", "n1, …");
    page.click("button", "Menu");
    page.click("button", "Options");
    page.choose("mode…", "asynchronous");
    page.press("Escape");
    page.click("button", "Menu");
    page.click("button", "Fuzz");
    page.wait_for_text("mode asynchronous · disk 3ms · zones a, b");
    assert!(is_chosen(&page, "This cluster…"));
    start_fuzzing(&page, "apply_out_of_order");
    page.wait_for_text("Found a violation");
    page.assert_fits_width();
    let name = page.run_js(
        "const open = document.querySelector('.drawer-head [aria-pressed=true]').getBoundingClientRect();
         return [open.left, open.right, document.querySelector('.drawer-head .views').getBoundingClientRect().right]",
    );
    assert!(
        name[0].as_f64() >= Some(0.0) && name[1].as_f64() <= name[2].as_f64(),
        "the open view's name is seen: {name}"
    );
    page.screenshot("hunt-phone-found");
    page.emulate(Device::PHONE.dark());
    thread::sleep(THEME_TRANSITION);
    page.screenshot("hunt-phone-found-dark");
    page.click("button", "Replay");
    page.wait_until("the stage is seen again", |page| !page.has("button", "Replay"));
    page.screenshot("hunt-phone-watched");
    page.click("button", "Play");
    page.wait_until("the property is violated", |page| page.text().contains("violated"));
    page.screenshot("hunt-phone-violated");

    page.press("6");
    let branch_script = || page.find("textbox", "Script of this branch").value();
    page.wait_until("the script is the counterexample's", |_| branch_script().contains("flaw apply_out_of_order"));
    let script = branch_script();
    let mut options: Vec<&str> = script.lines().filter_map(|line| line.strip_prefix("option ")).collect();
    options.sort_unstable();
    assert_eq!(options, ["disk 3ms", "jitter on", "mode asynchronous"], "{script}");
    assert!(script.contains(zones), "{script}");
}
