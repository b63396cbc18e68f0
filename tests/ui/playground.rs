//! The load balancing playground: its tile, its controls and the registry's box.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

#[wasm_bindgen_test]
async fn the_tile_opens_a_running_service_whose_registry_opens_on_demand() {
    let page = Page::open().await;
    page.click("button", "Scenarios").await;
    page.click("button", "Load balancing playground").await;
    page.wait_for_text("All calls succeed").await;
    assert!(page.has("button", "Pause") && page.has("button", "Crash an instance"));
    assert!(page.count(".call-chart") == 1 && !page.has("button", "n1, …"));

    page.click("button", "Servers").await;
    page.find("button", "n1, …").await;
}

#[wasm_bindgen_test]
async fn the_controls_on_the_stage_change_the_running_service() {
    let page = Page::open_run("#etcd/playground").await;
    page.click("button", "Add an instance").await;
    page.find("button", "i4, …").await;
    page.pause().await;

    page.get("slider", "Calls").focus().await;
    page.press("ArrowRight").await;
    page.wait_until("the rate has risen", |page| page.has_status("c1", "15 req/s")).await;

    page.choose("Policy", "consistent").await;
    let is_alternative = |page: &Page| page.count("[aria-label=Compare] > [value=round_robin]") == 1;
    page.wait_until("the run has left round robin", is_alternative).await;

    page.click("button", "i2, …").await;
    page.click("button", "Slow down").await;
    page.wait_for_text("i2 is slow").await;
}
