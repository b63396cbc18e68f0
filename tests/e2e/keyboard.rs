//! What the browser does for a key: the tab order, a dialog's focus trap, and choosing from a list.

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
fn the_additional_actions_follow_their_button_in_tab_order() {
    let page = Page::open_paused(Device::DESKTOP);
    for button in ["n2, …", "More"] {
        page.find("button", button).focus();
        page.press("Enter");
    }
    page.find("button", "Clock drift +10%");
    wait_for_focus(&page, "More");
    page.press("Tab");
    assert!(!["", "Crash", "Select"].contains(&focused(&page).as_str()), "{}", focused(&page));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_dialog_traps_the_focus() {
    let page = Page::open_paused(Device::DESKTOP);
    for buttons in [&["Scenarios"][..], &["Menu", "Options"], &["Menu", "Keys and glossary"]] {
        for button in buttons {
            page.find("button", button).focus();
            page.press("Enter");
        }
        let (button, dialog) = (buttons[0], buttons[buttons.len() - 1]);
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
fn arrow_keys_choose_a_milestone_and_enter_runs_to_it() {
    let page = Page::open_at(Device::DESKTOP, "#replication/two_primaries");
    page.find("button", "n1, …");
    page.click("button", "Pause");
    page.press("d");
    page.press("Home");
    page.wait_until("the playhead is at the start", |page| page.clock() < 0.001);
    let select = page.find("combobox", "Run until …");
    select.focus();
    for _ in (0..12).take_while(|_| select.value() != "promoted") {
        page.press("ArrowDown");
    }
    assert_eq!((select.value().as_str(), page.clock() < 0.001), ("promoted", true), "choosing is not running");
    page.press("Enter");
    page.wait_for_text("n2 leads");
}
