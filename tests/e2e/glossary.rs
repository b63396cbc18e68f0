//! Glossary tooltips open by pointer and by keyboard, and the help lists all terms.

use crate::page::{Device, Page};

fn tooltip_text(page: &Page) -> String {
    page.run_js("return document.querySelector('.meaning').textContent").as_str().unwrap_or_default().to_string()
}

/// Returns the center of the first uncovered glossary term inside `selector`.
fn visible_term_position(page: &Page, selector: &str) -> (i32, i32) {
    let place = page.run_js(&format!(
        "const middle = (e) => {{ const r = e.getBoundingClientRect(); return [r.x + r.width / 2, r.y + r.height / 2]; }};
         const words = [...document.querySelectorAll('{selector} dfn')];
         return middle(words.find((e) => document.elementFromPoint(...middle(e)) === e))"
    ));
    [0, 1].map(|index| place[index].as_f64().unwrap_or_default() as i32).into()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn terms_have_tooltips_everywhere() {
    let page = Page::open_script(Device::DESKTOP, "system zab\nuntil synced x4\nc1 put x 1\nrun 1ms");
    page.find("button", "n5, …");
    page.wait_until("the stage's labels have glossary terms", |page| {
        page.run_js("return !!document.querySelector('.stage .written')") == true
    });
    for part in [".stage .overlay", ".legend", ".sentences"] {
        page.hover_at(visible_term_position(&page, part));
        page.wait_until(&format!("{part} explains"), |page| !tooltip_text(page).is_empty());
        page.hover_at((720, 880));
        page.wait_until("the tooltip closes", |page| tooltip_text(page).is_empty());
    }
    page.press("4");
    page.run_js("document.querySelector('.promises dfn').focus()");
    page.wait_until("focus opens the tooltip", |page| !tooltip_text(page).is_empty());
    page.screenshot("meaning");
    page.press("Escape");
    page.wait_until("Escape closes it", |page| tooltip_text(page).is_empty());
    page.press("?");
    page.wait_for_text("More than half of the voters");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_description_is_shown_at_first_and_reopened_from_the_title() {
    let page = Page::open_at(Device::DESKTOP, "#replication/two_primaries");
    page.wait_for_text("n1 is partitioned but still running");
    page.click("button", "Dismiss");
    page.wait_until("it can be closed", |page| !page.text().contains("n1 is partitioned but still running"));
    page.click("button", "Split brain: two primaries accept writes");
    page.wait_for_text("n1 is partitioned but still running");
}
