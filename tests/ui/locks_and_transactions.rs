//! Locks and transactions in the page: a paused lock holder with and without fencing, a blocked two-phase commit, and a
//! commit on a mere majority.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::{Page, link};

pub const PAUSED_HOLDER: &str = include_str!("../../src/models/protocols/lock_queue/scenarios/paused_holder.txt");
pub const BLOCKED: &str = include_str!("../../src/models/protocols/two_phase_commit/scenarios/blocked.txt");
const MAJORITY: &str = include_str!("../../src/models/protocols/two_phase_commit/scenarios/majority.txt");

/// Opens a scenario's script without its transcript, paused at `time`.
pub async fn open_at_time(scenario: &str, time: &str) -> Page {
    let script = scenario.split("\n---\n").next().expect("a scenario begins with its commands");
    Page::open_run(&link(script, &format!("{time} #0"))).await
}

/// Returns the value that follows `label` in the readout.
fn readout_value(page: &Page, label: &str) -> String {
    let text = page.text();
    let mut lines = text.lines().skip_while(|line| *line != label).skip(1);
    lines.next().unwrap_or_default().trim().to_string()
}

#[wasm_bindgen_test]
async fn a_stale_write_is_rejected_only_with_fencing() {
    let page = open_at_time(PAUSED_HOLDER, "4s").await;
    page.show_details().await;
    page.press("End").await;
    page.wait_for_text("Time with two holders").await;
    page.wait_until("the stale write is rejected", |page| readout_value(page, "Stale writes rejected") == "1").await;
    assert!(!page.text().contains("Stale writes accepted"), "a counter at zero is hidden");
    page.press("4").await;
    page.wait_for_text("No invariant violated").await;
    let tracks = page.text();
    assert!(tracks.contains("Writes to r1") && tracks.contains("printer waiters"), "{tracks}");
    page.wait_until("the timeline marks the rejected write", |page| page.count(".resource-writes .rejected path") == 1)
        .await;

    // The same run, with a resource that ignores fencing tokens.
    page.open_options().await;
    page.click("checkbox", "The resource does not check fencing tokens…").await;
    page.wait_for_text("invariants violated").await;
    page.press("Escape").await;
    page.wait_for_text("a write with token 1 was accepted after one with token 2").await;
    page.wait_until("the stale write is accepted", |page| readout_value(page, "Stale writes accepted") == "1").await;
    assert!(page.text().contains("the previous run is kept"), "the run with fencing is a branch of its own");
}

#[wasm_bindgen_test]
async fn a_blocked_transaction_shows_how_to_unblock_it() {
    let page = open_at_time(BLOCKED, "8s").await;
    page.show_details().await;
    page.wait_for_text(
        "n1, n2 voted yes on tx1 and cannot decide unilaterally; coordinator t1 has decided but is down, \
         n3 knows the outcome but is unreachable",
    )
    .await;
    page.find("image", "tx2 → tx1 at n1, tx1 at n1 → t1, tx1 at n1 → n3, tx1 at n2 → t1, tx1 at n2 → n3").await;
    page.click("button", "n1, tx1 in doubt…").await;
    page.wait_for_text("How to unblock").await;
    page.wait_for_text("tx1 at n1 is waiting for the outcome of tx1 from t1 (down) or n3 (unreachable)").await;

    // Restarting the coordinator unblocks the transaction.
    page.click("button", "t1, …").await;
    page.click("button", "Restart").await;
    page.press("Escape").await;
    page.step_until("no transaction is blocked", |page| !page.text().contains("cannot decide unilaterally")).await;
}

#[wasm_bindgen_test]
async fn committing_on_a_majority_of_votes_violates_atomicity() {
    let page = open_at_time(MAJORITY, "0s").await;
    page.press("End").await;
    page.press("4").await;
    page.wait_for_text("tx1 was committed without a yes vote from n3").await;
    page.wait_for_text("invariants violated").await;
    page.find("button", "n3, tx1 aborted, no locks").await;
    page.find("button", "n1, tx1 committed, no locks").await;
}

#[wasm_bindgen_test]
async fn the_coordinator_can_crash_at_a_chosen_step() {
    let page = open_at_time("system two_phase_commit\nseed 1\nrun 1s\n", "100ms").await;
    page.click("button", "t1, …").await;
    page.click("button", "More").await;
    page.click("button", "Crash before logging the decision").await;
    page.press("Escape").await;
    page.click("button", "c1, …").await;
    page.click("button", "Transfer").await;
    page.press("Escape").await;
    page.step_until("the coordinator is down", |page| page.has_status("t1", "down")).await;
    assert!(page.has_status("n1", "in doubt"));

    page.show_details().await;
    page.step_until("the transaction is blocked", |page| page.text().contains("cannot decide unilaterally")).await;
}
