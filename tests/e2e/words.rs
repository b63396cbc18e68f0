//! Words are explained where they stand: under the pointer, at a touch, at the keyboard's focus, and all of them behind `?`.

use crate::page::{Page, View};

fn meaning(page: &Page) -> String {
    page.run("return document.querySelector('.meaning').textContent").as_str().unwrap_or_default().to_string()
}

/// Where a word is in sight that has a meaning, within a part of the page.
fn word(page: &Page, within: &str) -> (i32, i32) {
    let place = page.run(&format!(
        "const middle = (e) => {{ const r = e.getBoundingClientRect(); return [r.x + r.width / 2, r.y + r.height / 2]; }};
         const words = [...document.querySelectorAll('{within} dfn')];
         return middle(words.find((e) => document.elementFromPoint(...middle(e)) === e))"
    ));
    [0, 1].map(|index| place[index].as_f64().unwrap_or_default() as i32).into()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_word_says_what_it_means_wherever_it_stands() {
    let page = Page::open_script(View::DESKTOP, "system zab\nuntil synced x4\nc1 put x 1\nrun 1ms");
    page.find("button", "n5, …");
    page.wait_until("the stage explains its words", |page| {
        page.run("return !!document.querySelector('.stage .written')") == true
    });
    for part in [".stage .overlay", ".legend", ".sentences"] {
        page.hover_at(word(&page, part));
        page.wait_until(&format!("{part} explains"), |page| !meaning(page).is_empty());
        page.hover_at((720, 880));
        page.wait_until("and is quiet again", |page| meaning(page).is_empty());
    }
    page.press("4");
    page.run("document.querySelector('.promises dfn').focus()");
    page.wait_until("the keyboard reads it", |page| !meaning(page).is_empty());
    page.screenshot("meaning");
    page.press("Escape");
    page.wait_until("Escape closes it", |page| meaning(page).is_empty());
    page.press("?");
    page.wait_for_text("More than half of the voters");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_title_opens_its_text_which_also_stands_there_at_first() {
    let page = Page::open_at(View::DESKTOP, "#replication/two_primaries");
    page.wait_for_text("n1 is partitioned but still running");
    page.click("button", "Close");
    page.wait_until("it can be closed", |page| !page.text().contains("n1 is partitioned but still running"));
    page.click("button", "Split brain: two primaries accept writes");
    page.wait_for_text("n1 is partitioned but still running");
}
