//! Locks and transactions as a person sees them: a paused holder with and without fencing, a blocked coordinator, and a
//! majority that was taken for everybody.

use worker_api::share;

use crate::page::{Page, View};

/// The commands of a scenario, without what it came to.
pub fn commands(scenario: &'static str) -> &'static str {
    scenario.split("\n---\n").next().expect("a scenario begins with its commands")
}

/// A link to an instant of a run, given in microseconds.
pub fn link(script: &str, micros: u64) -> String {
    let text = format!("{script}\nplayhead {micros}us #0\n");
    format!("#{}", share::pack(&text))
}

pub const PAUSED: &str = include_str!("../../src/protocols/lock_queue/scenarios/paused_holder.txt");
const BLOCKED: &str = include_str!("../../src/protocols/two_phase_commit/scenarios/blocked.txt");
const MAJORITY: &str = include_str!("../../src/protocols/two_phase_commit/scenarios/majority.txt");

fn opened(view: View, script: &str, micros: u64) -> Page {
    let page = Page::open_at(view, &link(script, micros)).patient(40);
    // The opening has a c1 as well, and none of these.
    page.wait_until("the run is open", |page| page.has("button", "t1, …") || page.has("button", "r1, …"));
    page
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_stale_write_is_refused_and_without_fencing_it_gets_in() {
    let page = opened(View::DESKTOP, commands(PAUSED), 4_000_000);
    page.wait_for_text("Two clients claim the lock");
    page.screenshot("lock-1-c1-is-paused");
    page.press("End");
    page.wait_until("the stale write is rejected", |page| figure(page, "Stale writes rejected") == "1");
    page.wait_for_text("No invariant violated");
    assert_eq!(figure(&page, "Stale writes accepted"), "0");
    let tracks = page.text();
    assert!(tracks.contains("Writes to r1") && tracks.contains("printer waiters"), "{tracks}");
    page.wait_until("the timeline marks the rejected write", |page| {
        page.run("return document.querySelectorAll('.arrivals .refused path').length") == 1
    });
    page.screenshot("lock-2-the-stale-write-is-refused");

    // The same run with a resource that looks at no token.
    page.click("button", "Options");
    page.click("checkbox", "The resource does not check fencing tokens…");
    page.wait_for_text("invariants violated");
    page.press("Escape");
    page.wait_for_text("a write with token 1 was accepted after one with token 2");
    page.wait_until("the stale write is accepted", |page| figure(page, "Stale writes accepted") == "1");
    assert!(page.text().contains("the previous run is kept"), "the run with fencing is a branch of its own");
    page.screenshot("lock-3-without-fencing-it-got-in");
}

/// What the readout says beside a label.
fn figure(page: &Page, label: &str) -> String {
    let text = page.text();
    let mut lines = text.lines().skip_while(|line| *line != label).skip(1);
    lines.next().unwrap_or_default().trim().to_string()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_blocked_transaction_says_who_could_free_it() {
    let page = opened(View::DESKTOP.dark(), commands(BLOCKED), 8_000_000);
    page.wait_for_text("n1, n2 voted yes on tx1 and cannot decide unilaterally; coordinator t1 has decided but is down, n3 knows the outcome but is unreachable");
    page.find("image", "tx2 → tx1 at n1, tx1 at n1 → t1, tx1 at n1 → n3, tx1 at n2 → t1, tx1 at n2 → n3");
    page.screenshot("commit-1-blocked");
    page.click("button", "n1, tx1 in doubt…");
    page.wait_for_text("How to unblock");
    page.wait_for_text("tx1 at n1 is waiting for the outcome of tx1 from t1 (down) or n3 (unreachable)");
    page.screenshot("commit-2-what-would-unblock-this");

    // Its return is what is missing.
    page.click("button", "t1, …");
    page.click("button", "Restart");
    page.press("Escape");
    page.press("Space");
    page.wait_until("nobody is blocked", |page| !page.text().contains("cannot decide unilaterally"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_majority_is_not_everybody() {
    let page = opened(View::DESKTOP, commands(MAJORITY), 0);
    page.press("End");
    page.wait_for_text("tx1 was committed without a yes vote from n3");
    page.wait_for_text("invariants violated");
    page.find("button", "n3, tx1 aborted, no locks");
    page.find("button", "n1, tx1 committed, no locks");
    page.screenshot("commit-3-a-majority");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_coordinator_can_be_told_at_which_step_to_die() {
    let page = opened(View::DESKTOP, "system two_phase_commit\nseed 1\nrun 1s\n", 100_000);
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
fn both_fit_a_phone() {
    for (name, script, micros) in [("lock", PAUSED, 9_000_000), ("commit", BLOCKED, 8_000_000)] {
        let page = opened(View::PHONE, commands(script), micros);
        page.fits();
        assert!(page.nameless().is_empty());
        page.screenshot(&format!("{name}-phone"));
    }
}
