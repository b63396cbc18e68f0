//! A fault's story in the caption's place.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

async fn start(experiment: &str) -> Page {
    let page = Page::open_script("system zab\nuntil synced x4\nworkload on\nrun 5s").await;
    page.click("button", experiment).await;
    page
}

#[wasm_bindgen_test]
async fn playback_rests_at_a_step_and_then_goes_on_to_the_next() {
    let page = start("Crash the leader").await;
    page.wait_for_text("1/4 n5 is down").await;
    let clock = page.clock();
    page.run_frames(5).await;
    assert!(page.has("button", "Pause") && page.clock() == clock, "the run waits without being paused");

    page.wait_for_text("2/4 The servers vote").await;
}

#[wasm_bindgen_test]
async fn back_and_next_visit_each_step_and_the_result_leads_back_before_the_fault() {
    let page = start("Crash the leader").await;
    page.pause().await;
    for (button, text) in [
        ("Next", "2/4"),
        ("Back", "1/4"),
        ("Next", "2/4"),
        ("Next", "3/4"),
        ("Next", "4/4"),
        ("Next", "n4 took over after"),
    ] {
        page.click("button", button).await;
        page.wait_for_text(text).await;
    }

    page.click("button", "Try differently").await;
    page.find("button", "Crash a majority").await;
    assert!(page.has_status("n5", "leading"));
}

#[wasm_bindgen_test]
async fn why_leads_with_the_mechanism_and_replays_its_steps() {
    let page = Page::open_script("system zab\nuntil synced x4\nrun 1s\npartition n4 n5 | n1 n2 n3\nrun 20s").await;
    page.click("button", "Why?").await;
    page.find("button", "Replay the steps").await;
    assert!(page.select(".explanation .cause").text().starts_with("n5's side has 2 of 5 servers"));

    page.click("button", "Replay the steps").await;
    page.wait_for_text("1/4 n5's side has 2 of 5 servers").await;
}
