//! Raft and etcd as a person sees them: an election by petals, a guest that deposes a leader or asks first, a lease that outlives
//! its leader, and a watch that is compacted away.

use crate::election::{is_said, whoever};
use crate::page::{Page, View};

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_election_is_seen_by_its_petals() {
    let page = Page::open_at(View::DESKTOP, "#raft/opening").patient(60);
    page.wait_for_text("vote requested");
    page.screenshot("raft-1-petals");
    page.wait_until("somebody leads", |page| whoever(page, "leading, term 1").is_some());
    page.wait_for_text("replicating");
    page.screenshot("raft-2-a-leader");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_guest_deposes_the_leader_unless_it_asks_first() {
    for (scenario, stays) in [("#etcd/guest_asks_first", true), ("#etcd/deposed_by_a_guest", false)] {
        let page = Page::open_at(View::DESKTOP, scenario).patient(60);
        page.wait_until("the run is open", |page| page.has("button", "r1, …"));
        page.press("End");
        page.wait_until("the guest is back", |page| page.clock() > 9.0);
        page.wait_until("somebody leads", |page| whoever(page, "leading, term").is_some());
        assert_eq!(is_said(&page, "n1", "leading, term 1"), stays, "{scenario}");
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_lease_outlives_its_leader_and_a_watch_is_compacted_away() {
    for (scenario, words) in [
        ("#etcd/lease_lives_on", "revokes lease 1, which was not renewed in time"),
        ("#etcd/watch_compacted", "is compacted"),
    ] {
        let page = Page::open_at(View::DESKTOP, scenario).patient(60);
        page.wait_until("the run is open", |page| page.has("button", "r1, …"));
        page.press("End");
        page.wait_for_text(words);
        page.screenshot(if scenario.contains("lease") { "etcd-1-lease" } else { "etcd-2-watch" });
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_outage_is_repaired_with_force_new_cluster() {
    let script = "system etcd\nfire n1 election\nuntil elected\nrun 1s\ncrash n2 power\ncrash n3 power\nrun 3s";
    let page = Page::open_script(View::DESKTOP, script).patient(60);
    page.wait_until("the run is open", |page| page.has("button", "r1, …"));
    page.click("button", "n1, …");
    page.click("button", "Crash");
    page.wait_until("n1 is down", |page| is_said(page, "n1", "down"));
    page.click("button", "More");
    page.screenshot("etcd-3-start-flags");
    page.click("button", "Restart with --force-new-cluster");
    page.press("Escape");
    page.click("button", "Play");
    page.wait_until("n1 leads alone", |page| is_said(page, "n1", "leading"));
    page.click("button", "Pause");

    page.click("button", "Options");
    let timeout = page.all("textbox").into_iter().find(|field| field.name.contains("election-timeout"));
    timeout.expect("a field for the election timeout").focus();
    page.press("Control+a");
    page.type_text("400ms");
    page.press("Enter");
    page.wait_for_text("should be at least as 5 times as --heartbeat-interval[100ms]");
    page.screenshot("etcd-4-refused-option");
}
