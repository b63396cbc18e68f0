//! The Options dialog, the scenario menu and other controls. Each change of an option is a branch that can be undone.

use crate::page::{Device, Page};

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_latency_preset_creates_a_branch_that_can_be_undone() {
    let page = Page::open_paused(Device::DESKTOP);
    page.click("button", "Options");
    page.screenshot("setup");
    page.click("button", "Three continents…");
    page.wait_for_text("Re-ran with the new settings; the previous run is kept as a branch");
    page.press("Escape");
    page.click("button", "Undo");
    page.wait_for_text("Undone");
    page.press("6");
    assert!(!page.find("textbox", "Script of this branch").value().contains("latency"));
    page.click("button", "Options");
    page.click("button", "Three continents…");
    page.press("Escape");
    page.wait_until("the script has the option", |page| {
        page.find("textbox", "Script of this branch").value().contains("option latency 60ms")
    });
}

/// A playing run renders many times between two key presses.
#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn typed_text_survives_rendering_until_submitted() {
    let page = Page::open_paused(Device::DESKTOP);
    page.click("button", "Play");
    page.click("button", "Options");
    let seed = || page.find("textbox", "seed");
    seed().focus();
    page.run_js("document.activeElement.select()");
    for letter in ["4", "2"] {
        page.type_text(letter);
        let at = page.run_js("return document.querySelector('.clock').textContent");
        page.wait_until("time goes on", |page| {
            page.run_js("return document.querySelector('.clock').textContent") != at
        });
        std::thread::sleep(std::time::Duration::from_millis(400));
    }
    assert_eq!(seed().value(), "42");
    page.press("Enter");
    page.wait_for_text("Re-ran with the new settings; the previous run is kept as a branch");
    assert_eq!(seed().value(), "42");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn another_system_is_two_clicks_away_and_so_is_another_language() {
    let page = Page::open_paused(Device::DESKTOP);
    page.click("button", "Scenarios");
    page.run_js("[...document.querySelectorAll('.menu summary')].find((s) => s.innerText.includes('Zab')).click()");
    page.screenshot("menu");
    page.click("button", "Leader election in a five-server ZooKeeper ensemble…");
    page.wait_until("five servers are there", |page| page.has("button", "n5, …"));
    page.click("button", "中文");
    page.wait_for_text("场景");
    assert_eq!(page.run_js("return document.documentElement.lang"), "zh-Hans");
    page.click("button", "English");
    page.find("button", "Scenarios");
}

/// The query is typed one key at a time, so the field must survive each change of the results.
#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_scenario_is_found_by_search() {
    let page = Page::open_paused(Device::DESKTOP);
    page.click("button", "Scenarios");
    page.find("searchbox", "Search scenarios").focus();
    let shown = |page: &Page| {
        page.run_js(
            "return [...document.querySelectorAll('.menu details[open] b')].map((title) => title.textContent).join()",
        )
    };
    page.type_text("observer ");
    page.wait_until("others are gone", |page| !shown(page).to_string().contains("two primaries"));
    page.type_text("knows no such words");
    page.wait_for_text("No matching scenarios.");
    page.run_js("document.activeElement.value = ''");
    page.type_text("two primaries");
    page.wait_until("the best match is first", |page| {
        shown(page).as_str().is_some_and(|all| all.starts_with("Split brain: two"))
    });
    // Past the system's heading and its link to the manual.
    for _ in 0..3 {
        page.press("Tab");
    }
    page.press("Enter");
    page.wait_until("it runs", |page| page.address().ends_with("#replication/two_primaries"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_workload_is_applied_to_the_clients() {
    let page = Page::open_paused(Device::DESKTOP);
    page.click("button", "Options");
    page.choose("Operations…", "reads");
    page.choose("Interval per client", "500ms");
    page.click("button", "Apply from now");
    page.press("Escape");
    page.press("6");
    page.wait_until("the script has the workload", |page| {
        page.find("textbox", "Script of this branch").value().contains("workload c1 reads every 500ms")
    });
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_node_is_copied_as_text_even_without_a_clipboard() {
    let page = Page::open_paused(Device::DESKTOP);
    page.run_js("navigator.clipboard.writeText = () => Promise.reject(new Error('refused'))");
    page.click("button", "n1, …");
    page.click("button", "Copy state as text");
    let text = page.find("textbox", "Copy state as text").value();
    assert!(text.starts_with("n1, primary") && text.contains("Log: "), "{text}");
    page.press("Escape");
    page.click("button", "Share");
    page.wait_for_text("Copy the link manually");
    assert!(page.find("textbox", "Link to this moment").value().contains("#v1."));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_sheet_of_a_phone_opens_by_its_handle() {
    let page = Page::open(Device::PHONE).with_timeout_secs(40);
    page.wait_until("n1 leads", |page| page.has("button", "n1, primary…"));
    // The intro covers the handle at first.
    page.click("button", "Close");
    let top = |page: &Page| page.find("button", "Details").bounds()[1];
    let rest = top(&page);
    let (x, y) = page.find("button", "Details").centre();
    page.swipe(&[(x, y), (x, y - 60), (x, y - 110)]);
    page.wait_until("a third", |page| rest - top(page) > 90.0);
    page.click("button", "Details");
    page.wait_until("most of the screen", |page| rest - top(page) > 280.0);
    page.screenshot("phone-sheet");
    page.click("button", "Details");
    page.wait_until("at rest", |page| (rest - top(page)).abs() < 2.0);
    page.assert_fits_width();
}
