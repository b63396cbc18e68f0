//! The page survives the death of a worker.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;
use crate::why::OUTAGE;

#[wasm_bindgen_test]
async fn a_new_worker_resumes_the_run_at_the_same_instant() {
    let page = Page::open_script(OUTAGE).await;
    page.find("image", "Unavailable").await;
    page.wait_for_rest().await;
    let before = page.clock();
    page.crash_workers();
    page.press("Home").await;
    page.wait_for_text("The simulator crashed and was restarted").await;
    page.wait_for_rest().await;
    assert_eq!(page.clock(), before);
    page.press("Home").await;
    page.wait_until("the new worker seeks", |page| page.clock() < before).await;
}

#[wasm_bindgen_test]
async fn why_reports_a_dead_worker_and_works_again() {
    let page = Page::open_script(OUTAGE).await;
    page.find("image", "Unavailable").await;
    page.press("w").await;
    page.wait_for_text("Causes (tested by re-running").await;
    page.wait_until("the answer is complete", |page| !page.has("button", "Stop")).await;
    page.wait_for_rest().await;
    // The worker that answered is kept for the next question.
    page.crash_workers();
    page.press("w").await;
    page.wait_for_text("the simulator crashed").await;
    page.press("w").await;
    page.wait_for_text("Causes (tested by re-running").await;
}
