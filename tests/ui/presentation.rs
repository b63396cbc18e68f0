//! Presentation mode: stepping with a clicker's keys, looping, and hiding the future.

use wasm_bindgen_test::wasm_bindgen_test;
use worker_api::RunSource;

use crate::harness::{Page, initial_view};

/// Waits until the clock shows the time at which a scenario's subject begins.
async fn wait_for_start(page: &Page, (system, name): (&str, &str)) {
    let source = RunSource::Scenario { system: system.to_owned(), name: name.to_owned() };
    let view = initial_view(source).await;
    let start = view.run.lesson.expect("a scenario has a lesson").start.time.0 as f64 / 1e6;
    page.wait_until(&format!("the scene is reset to {start} s"), |page| (page.clock() - start).abs() < 0.001).await;
}

async fn open_presenting() -> Page {
    let page = Page::open_paused().await;
    page.press("p").await;
    page.find("button", "Exit").await;
    page
}

#[wasm_bindgen_test]
async fn page_keys_step_through_a_presentation() {
    let page = open_presenting().await;
    page.assert_fits_width();
    let before = page.clock();
    page.press("PageDown").await;
    page.wait_until("the next step was played and the run is paused", |page| {
        page.has("button", "Play") && page.clock() > before
    })
    .await;
    let after = page.clock();
    page.press("PageUp").await;
    page.wait_until("the playhead moved back", |page| page.clock() < after).await;
    page.press("r").await;
    wait_for_start(&page, ("replication", "opening")).await;
    page.press("Escape").await;
    page.find("button", "Scenarios").await;
}

#[wasm_bindgen_test]
async fn the_future_is_hidden() {
    let page = Page::open_paused().await;
    page.show_details().await;
    page.press("End").await;
    page.wait_for_text("Conclusion:").await;
    page.press("Home").await;
    page.wait_until("the playhead is at the start", |page| page.clock() < 0.001).await;
    page.wait_until("the marks are shown outside presentation mode", |page| page.text().contains("primary ready"))
        .await;
    page.press("p").await;
    page.find("button", "Exit").await;
    assert_eq!(page.count(".projector-dock .leader-bar"), 0, "the future leader is hidden");
}

#[wasm_bindgen_test]
async fn a_range_loops_and_the_link_is_shown_as_a_qr_code() {
    let page = open_presenting().await;
    let first = page.clock();
    page.press("l").await;
    page.press("Space").await;
    page.wait_until("the clock went on", |page| page.clock() > first).await;
    page.press("l").await;
    page.wait_until("the range loops", |page| page.is_pressed("Loop a range…")).await;
    page.find("button", "Pause").await;
    page.press("l").await;
    page.press("q").await;
    page.find("image", "The link as a QR code").await;
    page.wait_until("the code is drawn", |page| page.count("[aria-label='The link as a QR code'] path[d^=M]") > 0)
        .await;
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[wasm_bindgen_test]
    async fn stepping_stops_at_the_end_of_the_scenario() {
        let page = Page::open_at("#replication/asynchronous_loses_on_failover").await;
        page.find("button", "n1, …").await;
        page.press("End").await;
        page.wait_for_text("Conclusion:").await;
        page.find("button", "Play").await;
        page.press("p").await;
        page.find("button", "Exit").await;
        let end = page.clock();
        page.press("PageDown").await;
        page.wait_for_text("End of the scenario.").await;
        page.find("button", "Play").await;
        assert!(page.clock() < end + 60.0, "it is paused at {}", page.clock());
        page.press("r").await;
        wait_for_start(&page, ("replication", "asynchronous_loses_on_failover")).await;
        let start = page.clock();
        page.press("PageDown").await;
        page.wait_until("the scenario plays again", |page| page.has("button", "Play") && page.clock() > start).await;
    }
}
