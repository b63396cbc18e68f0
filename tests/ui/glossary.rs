//! Glossary tooltips open by pointer and by keyboard, and the help lists all terms.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::{Page, Point};

fn tooltip_text(page: &Page) -> String {
    page.select(".tooltip").text_content()
}

/// Returns the centre of the first uncovered glossary term inside `selector`.
fn visible_term_position(page: &Page, selector: &str) -> Option<Point> {
    let terms = page.select_all(&format!("{selector} dfn"));
    terms.iter().find(|term| term.is_topmost()).map(|term| term.centre())
}

#[wasm_bindgen_test]
async fn terms_have_tooltips_everywhere() {
    let page = Page::open_script("system zab\nrun 1ms").await;
    page.show_details().await;
    page.find("button", "n5, …").await;
    for part in [".legend", ".sentences"] {
        page.wait_until(&format!("{part} has a term"), |page| visible_term_position(page, part).is_some()).await;
        page.hover_at(visible_term_position(&page, part).expect("a term")).await;
        page.wait_until(&format!("a term in {part} has a tooltip"), |page| !tooltip_text(page).is_empty()).await;
        page.hover_at((720, 880)).await;
        page.wait_until("the tooltip closes", |page| tooltip_text(page).is_empty()).await;
    }
    page.press("4").await;
    page.wait_until("the properties have terms", |page| page.count(".properties dfn") > 0).await;
    page.select(".properties dfn").focus().await;
    page.wait_until("focus opens the tooltip", |page| !tooltip_text(page).is_empty()).await;
    page.press("Escape").await;
    page.wait_until("Escape closes it", |page| tooltip_text(page).is_empty()).await;
    page.press("?").await;
    page.wait_for_text("More than half of the voters").await;
}
