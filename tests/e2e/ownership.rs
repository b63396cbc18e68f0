//! Locks and transactions in the page: a paused lock holder with and without fencing, a blocked two-phase commit, and a
//! commit on a mere majority.

use worker_api::share;

use crate::page::{Device, Page};

/// Returns a scenario's script without its transcript.
pub fn commands(scenario: &'static str) -> &'static str {
    scenario.split("\n---\n").next().expect("a scenario begins with its commands")
}

/// Returns the URL fragment that opens `script` at the time `micros`.
pub fn link(script: &str, micros: u64) -> String {
    let text = format!("{script}\nplayhead {micros}us #0\n");
    format!("#{}", share::pack(&text))
}

pub const PAUSED: &str = include_str!("../../src/models/protocols/lock_queue/scenarios/paused_holder.txt");
const BLOCKED: &str = include_str!("../../src/models/protocols/two_phase_commit/scenarios/blocked.txt");
const MAJORITY: &str = include_str!("../../src/models/protocols/two_phase_commit/scenarios/majority.txt");

fn open_at_time(view: Device, script: &str, micros: u64) -> Page {
    let page = Page::open_at(view, &link(script, micros)).with_timeout_secs(40);
    // The opening scenario also has a c1, but no t1 or r1.
    page.wait_until("the run is open", |page| page.has("button", "t1, …") || page.has("button", "r1, …"));
    page
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_stale_write_is_rejected_only_with_fencing() {
    let page = open_at_time(Device::DESKTOP, commands(PAUSED), 4_000_000);
    page.wait_for_text("Two clients claim the lock");
    page.screenshot("lock-1-c1-is-paused");
    page.press("End");
    page.wait_until("the stale write is rejected", |page| readout_value(page, "Stale writes rejected") == "1");
    page.wait_for_text("No invariant violated");
    assert_eq!(readout_value(&page, "Stale writes accepted"), "0");
    let tracks = page.text();
    assert!(tracks.contains("Writes to r1") && tracks.contains("printer waiters"), "{tracks}");
    page.wait_until("the timeline marks the rejected write", |page| {
        page.run_js("return document.querySelectorAll('.arrivals .refused path').length") == 1
    });
    page.screenshot("lock-2-the-stale-write-is-refused");

    // The same run, with a resource that ignores fencing tokens.
    page.click("button", "Options");
    page.click("checkbox", "The resource does not check fencing tokens…");
    page.wait_for_text("invariants violated");
    page.press("Escape");
    page.wait_for_text("a write with token 1 was accepted after one with token 2");
    page.wait_until("the stale write is accepted", |page| readout_value(page, "Stale writes accepted") == "1");
    assert!(page.text().contains("the previous run is kept"), "the run with fencing is a branch of its own");
    page.screenshot("lock-3-without-fencing-it-got-in");
}

/// Returns the value that follows `label` in the readout.
fn readout_value(page: &Page, label: &str) -> String {
    let text = page.text();
    let mut lines = text.lines().skip_while(|line| *line != label).skip(1);
    lines.next().unwrap_or_default().trim().to_string()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_blocked_transaction_shows_how_to_unblock_it() {
    let page = open_at_time(Device::DESKTOP.dark(), commands(BLOCKED), 8_000_000);
    page.wait_for_text("n1, n2 voted yes on tx1 and cannot decide unilaterally; coordinator t1 has decided but is down, n3 knows the outcome but is unreachable");
    page.find("image", "tx2 → tx1 at n1, tx1 at n1 → t1, tx1 at n1 → n3, tx1 at n2 → t1, tx1 at n2 → n3");
    page.screenshot("commit-1-blocked");
    page.click("button", "n1, tx1 in doubt…");
    page.wait_for_text("How to unblock");
    page.wait_for_text("tx1 at n1 is waiting for the outcome of tx1 from t1 (down) or n3 (unreachable)");
    page.screenshot("commit-2-what-would-unblock-this");

    // Restarting the coordinator unblocks the transaction.
    page.click("button", "t1, …");
    page.click("button", "Restart");
    page.press("Escape");
    page.press("Space");
    page.wait_until("no transaction is blocked", |page| !page.text().contains("cannot decide unilaterally"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn committing_on_a_majority_of_votes_violates_atomicity() {
    let page = open_at_time(Device::DESKTOP, commands(MAJORITY), 0);
    page.press("End");
    page.wait_for_text("tx1 was committed without a yes vote from n3");
    page.wait_for_text("invariants violated");
    page.find("button", "n3, tx1 aborted, no locks");
    page.find("button", "n1, tx1 committed, no locks");
    page.screenshot("commit-3-a-majority");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_coordinator_can_crash_at_a_chosen_step() {
    let page = open_at_time(Device::DESKTOP, "system two_phase_commit\nseed 1\nrun 1s\n", 100_000);
    page.click("button", "t1, …");
    page.click("button", "More");
    page.click("button", "Crash before logging the decision");
    page.press("Escape");
    page.click("button", "c1, …");
    page.click("button", "Transfer");
    page.press("Escape");
    page.press("Space");
    page.wait_for_text("cannot decide unilaterally");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn locks_and_transactions_fit_a_phone() {
    for (name, script, micros) in [("lock", PAUSED, 9_000_000), ("commit", BLOCKED, 8_000_000)] {
        let page = open_at_time(Device::PHONE, commands(script), micros);
        page.assert_fits_width();
        assert!(page.unnamed_controls().is_empty());
        page.screenshot(&format!("{name}-phone"));
    }
}
