//! The hints of the tour: each waits for its event, and none is shown to returning users.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

/// Opens the page as a first visitor, and crashes the leader, which leads to the first hint.
async fn open_at_first_hint() -> Page {
    let page = Page::open_first_visit("").await;
    page.click("button", "Crash the leader").await;
    page.wait_until("the leader is down", |page| page.has_status("n5", "down")).await;
    page.pause().await;
    step_until_text(&page, "The cluster recovered. Now cut the link").await;
    page
}

async fn step_until_text(page: &Page, text: &str) {
    page.step_until(text, |page| page.text().contains(text)).await;
}

#[wasm_bindgen_test]
async fn the_hints_wait_for_their_events() {
    let page = open_at_first_hint().await;
    page.hover_at(page.find("button", "n4, …").await.centre()).await;
    page.press("i").await;
    step_until_text(&page, "n4 has no quorum, so it cannot commit conflicting writes. Press “Heal all”.").await;
    page.click("button", "Heal all").await;
    page.wait_for_text("n5 starts a leader election").await;
    page.find("group", "Experiments").await;
    assert!(!page.has_status("n5", "down") && !page.has("button", "Skip"));
    page.open_in_new_tab("").await;
    page.click("button", "Crash the leader").await;
    page.pause().await;
    page.step_until("n4 leads", |page| page.has_status("n4", "leading")).await;
    assert!(!page.has("button", "Skip"), "the tour is not repeated in the same browser");
}

#[wasm_bindgen_test]
async fn a_hint_and_its_ring_are_hidden_together_beside_a_view() {
    let page = open_at_first_hint().await;
    let are_shown = |page: &Page| [".hint", ".hint-ring"].map(|selector| page.select(selector).bounds() != [0.0; 4]);
    assert_eq!(are_shown(&page), [true, true]);
    page.press("4").await;
    page.wait_until("both are hidden", |page| are_shown(page) == [false, false]).await;
}

#[wasm_bindgen_test]
async fn a_link_opens_without_hints() {
    let page = Page::open_paused().await;
    assert!(!page.has("button", "Skip"));
}

#[wasm_bindgen_test]
async fn opening_another_run_ends_the_hints() {
    let page = open_at_first_hint().await;
    page.press("6").await;
    page.fill("textbox", "Script of this branch", "system zab\nuntil synced x4\nc1 put x 1\nuntil c1 done\nrun 1s")
        .await;
    page.click("button", "Run").await;
    page.wait_until("another run is open", |page| page.has("heading", "Untitled run")).await;
    page.step_to_first_write().await;
    assert!(!page.has("button", "Skip"));
}
