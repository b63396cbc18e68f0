//! Keyboard focus: actions keep it, closing a panel restores it, and dialogs trap it.

use crate::page::{Device, Page};

fn focused(page: &Page) -> String {
    let name =
        page.run_js("const e = document.activeElement; return e == document.body ? '' : e.ariaLabel || e.innerText");
    name.as_str().unwrap_or_default().trim().to_string()
}

#[track_caller]
fn wait_for_focus(page: &Page, name: &str) {
    page.wait_until(&format!("the focus is at {name}"), |page| focused(page).starts_with(name));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_action_keeps_the_focus() {
    let page = Page::open_paused(Device::DESKTOP);
    page.find("button", "n2, …").focus();
    page.press("i");
    page.find("button", "link n1 n2, cut");
    wait_for_focus(&page, "n2,");
    page.press("Enter");
    for (action, after) in [("Crash", "Restart"), ("Reconnect", "Isolate"), ("Restart", "Crash")] {
        page.find("button", action).focus();
        page.press("Enter");
        wait_for_focus(&page, after);
    }
    page.find("button", "More").focus();
    page.press("Enter");
    wait_for_focus(&page, "More");
    page.press("Tab");
    assert!(
        !["", "Crash", "Select"].contains(&focused(&page).as_str()),
        "the additional actions follow it in tab order"
    );
    page.find("button", "Clock drift +10%").focus();
    page.press("Enter");
    wait_for_focus(&page, "Stop clock drift");
    page.press("Escape");
    wait_for_focus(&page, "n2,");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn closing_a_panel_restores_the_focus() {
    let page = Page::open_paused(Device::DESKTOP);
    page.find("button", "n2, …").focus();
    page.press("Enter");
    page.find("button", "Views…").focus();
    page.press("Enter");
    page.find("button", "Logs").focus();
    page.press("Escape");
    wait_for_focus(&page, "Views");
    page.find("toolbar", "n2");
    page.find("button", "Present").focus();
    page.press("Enter");
    page.find("button", "Exit");
    page.press("Escape");
    page.wait_until("nothing is selected", |page| !page.has("toolbar", "n2"));
    page.press("Escape");
    wait_for_focus(&page, "Present");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_dialog_traps_the_focus() {
    let page = Page::open_paused(Device::DESKTOP);
    for (button, dialog) in
        [("Scenarios", "Scenarios"), ("Options", "Options"), ("Keys and glossary", "Keys and glossary")]
    {
        page.find("button", button).focus();
        page.press("Enter");
        page.find("dialog", dialog);
        for _ in 0..40 {
            page.press("Tab");
            let inside =
                page.run_js("const e = document.activeElement; return e == document.body || !!e.closest('dialog')");
            assert_eq!(inside, true, "{dialog}: {}", focused(&page));
        }
        page.press("Escape");
        wait_for_focus(&page, button);
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn several_nodes_are_isolated_together() {
    let page = Page::open_paused(Device::DESKTOP);
    for name in ["n2, …", "n3, …"] {
        page.find("button", name).focus();
        page.press("g");
    }
    page.press("i");
    page.wait_until("both nodes are isolated", |page| {
        page.has("button", "link n1 n2, cut") && page.has("button", "link n1 n3, cut")
    });
    assert!(page.has("button", "link n2 n3"), "and not from each other");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_live_region_announces_the_current_state() {
    let page = Page::open_paused(Device::DESKTOP);
    let announcement = |page: &Page| {
        page.run_js("return document.querySelector('.unseen[role=status]').innerText")
            .as_str()
            .unwrap_or_default()
            .to_string()
    };
    page.wait_until("the leader is announced", |page| announcement(page).contains("n1 leads. "));
    assert!(!announcement(&page).contains(".."), "{}", announcement(&page));
    page.click("button", "n1, …");
    page.press("k");
    page.wait_until("no leader is announced", |page| !announcement(page).contains("leads"));
    page.click("button", "中文");
    page.wait_until("the other language", |page| announcement(page).starts_with("暂停于"));
}
