//! Nothing is clipped or overlaps at 1366 by 680. These tests need the window of `webdriver-laptop.json`.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::default_level::{canvas_bounds, check_canvas_stays};
use crate::harness::Page;
use crate::locks_and_transactions::{PAUSED_HOLDER, open_at_time};
use crate::menus::assert_menu_is_beside;
use crate::why::OUTAGE;

const WINDOW: (f64, f64) = (1366.0, 680.0);

/// Asserts that the matching elements are in the window, and show all of their content without scrolling.
#[track_caller]
fn assert_unclipped(page: &Page, selector: &str) {
    assert!(page.count(selector) > 0, "nothing matches {selector}");
    for element in page.select_all(selector) {
        let [left, top, width, height] = element.bounds();
        assert!(left.min(top) >= 0.0 && left + width <= WINDOW.0 && top + height <= WINDOW.1, "{}", element.text());

        let inner = &element.0;
        let hidden_px =
            (inner.scroll_height() - inner.client_height()).max(inner.scroll_width() - inner.client_width());
        assert!(hidden_px <= 1, "{hidden_px} px are hidden of: {}", element.text());
    }
}

#[track_caller]
fn assert_apart(page: &Page, selector: &str) {
    let elements = page.select_all(selector);
    for (index, one) in elements.iter().enumerate() {
        for other in &elements[..index] {
            assert!(!one.overlaps(other), "{:?} overlaps {:?}", one.text(), other.text());
        }
    }
}

#[wasm_bindgen_test]
async fn no_card_moves_the_canvas() {
    check_canvas_stays().await;
}

#[wasm_bindgen_test]
async fn a_description_a_conclusion_a_toast_and_the_dialogs_fit() {
    let page = Page::open_run("#replication/two_primaries").await;
    assert!(canvas_bounds(&page)[3] >= 0.6 * WINDOW.1);

    for key in ["Space", "End", "z"] {
        page.press(key).await;
        page.wait_for_replies().await;
        assert_unclipped(&page, ".stage-card, .toast, .stage-caption, .cluster-status");
        assert_apart(&page, ".stage-card, .toast, .hint, .stage-toolbar");
    }

    for button in ["Scenarios", "Command", "Menu"] {
        page.click("button", button).await;
        assert_unclipped(&page, "dialog");
        page.press("Escape").await;
    }
}

#[wasm_bindgen_test]
async fn an_answer_shows_all_of_its_evidence() {
    let lost_write = "system replication\noption mode asynchronous\nrun 2s\npartition n1 c1 | n2 n3 c2\n\
        c1 put x 2\nrun 5s\nn2 promote\nrun 2s\nheal\nrun 9s";
    let long_answer = "system zab\nrun 1s\npartition n1 n5 c1 | n2 n3 n4 c2\nc1 put x 0\nrun 8s";
    for script in [OUTAGE, lost_write, long_answer] {
        let page = Page::open_script(script).await;
        page.click("button", "Why?").await;
        page.wait_for_text("Causes (tested by re-running").await;
        page.wait_until("the answer is complete", |page| !page.has("button", "Stop")).await;
        assert_unclipped(&page, ".stage-card, .answer, .evidence");
    }
}

#[wasm_bindgen_test]
async fn each_node_has_its_menu_beside_it_and_a_readable_card() {
    let page = open_at_time(PAUSED_HOLDER, "12s").await;
    for node in page.select_all("[data-node]") {
        node.focus().await;
        page.press("Enter").await;
        page.click("button", "More").await;

        assert_menu_is_beside(&page, &node);
        assert_apart(&page, ".action-menu-rows, .action-menu-more, [data-node][aria-pressed=true]");
        assert_apart(&page, ".selection-card :is(dt, dd, .gauges li, .operations li)");
        assert_unclipped(&page, ".action-menu-rows, .action-menu-more, .stage-card");

        page.click("button", "Clock jump +1 s").await;
        assert!(!page.has("group", "More"), "a choice closes the list");
        page.press("Escape").await;
    }
}
