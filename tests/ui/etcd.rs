//! Raft and etcd in the page: elections, PreVote, leases, compacted watches and `--force-new-cluster`.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

#[wasm_bindgen_test]
async fn an_election_shows_votes_and_replication_progress() {
    let page = Page::open_at("#raft/opening").await;
    page.show_details().await;
    page.step_until("votes are requested", |page| page.text().contains("votes, quorum mark")).await;
    page.step_until("a leader is elected", |page| page.node_with_status("leading, term 1").is_some()).await;
    page.click("button", "n4, …").await;
    page.step_until("a follower replicates", |page| page.text().contains("match index")).await;
}

#[wasm_bindgen_test]
async fn a_rejoining_node_deposes_the_leader_without_pre_vote() {
    for (scenario, keeps_leader) in [("#etcd/guest_asks_first", true), ("#etcd/deposed_by_a_guest", false)] {
        let page = Page::open_run(scenario).await;

        page.press("End").await;
        page.wait_until("the isolated node has rejoined", |page| page.clock() > 9.0).await;
        page.wait_until("a leader is elected", |page| page.node_with_status("leading, term").is_some()).await;
        assert_eq!(page.has_status("n1", "leading, term 1"), keeps_leader, "{scenario}");
    }
}

#[wasm_bindgen_test]
async fn a_lease_outlives_its_leader_and_a_watch_is_compacted_away() {
    for (scenario, text) in [
        ("#etcd/lease_lives_on", "revokes lease 1, which was not renewed in time"),
        ("#etcd/watch_compacted", "is compacted"),
    ] {
        let page = Page::open_run(scenario).await;
        page.show_details().await;

        page.press("End").await;
        page.wait_for_text(text).await;
    }
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[wasm_bindgen_test]
    async fn an_outage_is_repaired_with_force_new_cluster() {
        let script = "system etcd\nfire n1 election\nuntil elected\nrun 1s\ncrash n2 power\ncrash n3 power\nrun 3s";
        let page = Page::open_script(script).await;

        page.click("button", "n1, …").await;
        page.click("button", "Crash").await;
        page.wait_until("n1 is down", |page| page.has_status("n1", "down")).await;
        page.click("button", "More").await;
        page.click("button", "Restart with --force-new-cluster").await;
        page.press("Escape").await;
        page.step_until("n1 leads alone", |page| page.has_status("n1", "leading")).await;

        page.open_options().await;
        let timeout = page.names("textbox").into_iter().find(|name| name.contains("election-timeout"));
        page.submit(&timeout.expect("a field for the election timeout"), "400ms").await;
        page.wait_for_text("should be at least as 5 times as --heartbeat-interval[100ms]").await;
    }
}
