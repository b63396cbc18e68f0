//! Playback that stops by itself offers to continue.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

async fn check_continues(page: &Page, reason: Option<&str>) {
    assert_eq!(page.find("button", "Continue").await.attribute("aria-description").as_deref(), reason);
    let stopped_at = page.clock();

    page.click("button", "Continue").await;
    page.wait_until("the run plays on", |page| page.clock() > stopped_at).await;
}

#[wasm_bindgen_test]
async fn a_violation_offers_to_continue() {
    let page = Page::open_run("#two_phase_commit/majority").await;
    page.step_until("an invariant is violated", |page| page.has("image", "Harmed")).await;
    assert!(!page.has("button", "Continue"), "the user paused the run");

    page.press("Shift+ArrowLeft").await;
    page.wait_for_replies().await;
    page.click("button", "Play").await;
    check_continues(&page, Some("Invariant violated")).await;
}

#[wasm_bindgen_test]
async fn the_end_of_a_scenario_and_an_answer_offer_to_continue() {
    let page = Page::open_run("#etcd/guest_asks_first").await;
    for key in ["End", "Shift+ArrowLeft", "Space"] {
        page.wait_for_replies().await;
        page.press(key).await;
    }
    check_continues(&page, Some("End of the scenario")).await;

    page.press("w").await;
    page.find("region", "Why?").await;
    check_continues(&page, None).await;
    assert!(!page.has("region", "Why?"));
}

#[wasm_bindgen_test]
async fn sharing_offers_to_continue_without_moving_the_timeline() {
    let page = Page::open().await;
    let before = page.get("slider", "Timeline").bounds();

    page.click("button", "Share").await;
    assert_eq!(page.get("slider", "Timeline").bounds(), before);
    check_continues(&page, None).await;
}
