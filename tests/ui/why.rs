//! Outages and "Why?": the missing requirement, the effect of healing, and causes tested by re-running.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::{Page, link};

/// Two of three servers are up, but the link between them is cut.
pub const OUTAGE: &str =
    "system zab\noption voters 3\noption clients 1\nuntil established\ncrash n3\nuntil established\ncut n1 n2\nrun 60s";

#[wasm_bindgen_test]
async fn an_outage_is_shown_first_and_healed_by_a_button() {
    check_outage_is_healed(&Page::open_script(OUTAGE).await).await;
}

pub async fn check_outage_is_healed(page: &Page) {
    page.show_details().await;
    page.wait_for_text("No leader: n1 and n2 would be a quorum but cannot reach each other; n3 is down").await;
    page.wait_for_text("The link between n1 and n2 is cut").await;
    page.wait_until("the effect of healing is predicted", |page| page.text().contains("leader after")).await;
    page.find("button", "Restart").await;
    page.click("button", "Heal").await;
    page.step_until("a leader is elected", |page| !page.text().contains("No leader")).await;
}

#[wasm_bindgen_test]
async fn a_cause_is_tested_and_its_rerun_opens_as_a_branch() {
    let page = Page::open_script(OUTAGE).await;
    page.show_details().await;
    page.wait_for_text("No leader:").await;
    page.press("w").await;
    page.find("region", "Why?").await;
    page.wait_for_text("Causes (tested by re-running").await;
    page.wait_for_text("n3 crashes").await;
    page.click("button", "If the link between n1 and n2 had not been cut…").await;
    page.wait_for_text("Created a new branch; the previous one is kept").await;
    page.wait_until("the branch has no fault to heal", |page| !page.has("button", "Heal")).await;
    assert!(!page.has("region", "Why?"), "the answer was about the other branch");
}

#[wasm_bindgen_test]
async fn the_status_is_explained_while_a_node_is_selected_and_until_it_changes() {
    let page = Page::open_run(&format!("?details=off{}", link(&format!("{OUTAGE}\nrestart n3\nrun 20s"), "50s"))).await;
    page.click("button", "n1, …").await;
    page.press("w").await;
    page.click("button", "Explain n1 instead").await;
    page.click("button", "Explain the status instead").await;
    page.wait_for_text("Causes (tested by re-running").await;
    page.press("ArrowLeft").await;
    page.wait_for_replies().await;
    assert!(page.has("region", "Why?"), "the events of an answer can be visited");
    page.press("End").await;
    page.wait_until("the answer is outdated", |page| !page.has("region", "Why?")).await;
}
