//! Raft and etcd in the page: elections, PreVote, leases, compacted watches and `--force-new-cluster`.

use crate::election::{node_with_status, status_contains};
use crate::page::{Device, Page};

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_election_shows_votes_and_replication_progress() {
    let page = Page::open_at(Device::DESKTOP, "#raft/opening").with_timeout_secs(60);
    page.wait_for_text("vote requested");
    page.screenshot("raft-1-petals");
    page.wait_until("a leader is elected", |page| node_with_status(page, "leading, term 1").is_some());
    page.wait_for_text("replicating");
    page.screenshot("raft-2-a-leader");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_rejoining_node_deposes_the_leader_without_pre_vote() {
    for (scenario, keeps_leader) in [("#etcd/guest_asks_first", true), ("#etcd/deposed_by_a_guest", false)] {
        let page = Page::open_at(Device::DESKTOP, scenario).with_timeout_secs(60);
        page.wait_until("the run is open", |page| page.has("button", "c1, …"));
        page.press("End");
        page.wait_until("the isolated node has rejoined", |page| page.clock() > 9.0);
        page.wait_until("a leader is elected", |page| node_with_status(page, "leading, term").is_some());
        assert_eq!(status_contains(&page, "n1", "leading, term 1"), keeps_leader, "{scenario}");
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_lease_outlives_its_leader_and_a_watch_is_compacted_away() {
    for (scenario, text) in [
        ("#etcd/lease_lives_on", "revokes lease 1, which was not renewed in time"),
        ("#etcd/watch_compacted", "is compacted"),
    ] {
        let page = Page::open_at(Device::DESKTOP, scenario).with_timeout_secs(60);
        page.wait_until("the run is open", |page| page.has("button", "c1, …"));
        page.press("End");
        page.wait_for_text(text);
        page.screenshot(if scenario.contains("lease") { "etcd-1-lease" } else { "etcd-2-watch" });
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_outage_is_repaired_with_force_new_cluster() {
    let script = "system etcd\nfire n1 election\nuntil elected\nrun 1s\ncrash n2 power\ncrash n3 power\nrun 3s";
    let page = Page::open_script(Device::DESKTOP, script).with_timeout_secs(60);
    page.wait_until("the run is open", |page| page.has("button", "c1, …"));
    page.click("button", "n1, …");
    page.click("button", "Crash");
    page.wait_until("n1 is down", |page| status_contains(page, "n1", "down"));
    page.click("button", "More");
    page.screenshot("etcd-3-start-flags");
    page.click("button", "Restart with --force-new-cluster");
    page.press("Escape");
    page.click("button", "Play");
    page.wait_until("n1 leads alone", |page| status_contains(page, "n1", "leading"));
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
