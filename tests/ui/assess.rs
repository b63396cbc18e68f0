//! The resilience report on the page: its results, the sweep, stopping, and the link to a worst run.

use wasm_bindgen_test::wasm_bindgen_test;
use worker_api::share;

use crate::harness::{Page, link};

pub const TWO_ZONES: &str = "system etcd\nzone a n1 n2 c1\nzone b n3 c2 c3\nrtt a b 2ms\nrun 3s";

#[wasm_bindgen_test]
async fn a_report_fills_in_stops_and_links_to_its_worst_runs() {
    let page = Page::open_run(&link(TWO_ZONES, "3s")).await;
    page.choose_from_menu("Assess").await;
    page.wait_for_text("Losing zone a loses quorum: it holds 2 of 3 voters.").await;
    page.wait_for_text("The cluster does not survive the loss of one zone.").await;
    page.wait_for_text("etcd advises an election timeout").await;
    // The verdict follows from the quorum alone, so it can precede the first run of that failure.
    page.wait_until("the zone's loss has been run", |page| page.count("dialog tr.critical a") > 0).await;
    page.click("button", "Stop").await;
    page.wait_until("the workers have stopped", |page| page.count("dialog [aria-busy=true]") == 0).await;
    assert!(page.text().contains("runs per failure so far") && page.has("button", "Continue"), "{}", page.text());
    assert!(page.text().contains("Runs per value so far") && !page.text().contains("Next step"), "{}", page.text());
    page.assert_controls_are_named();

    page.wait_for_text("election_timeout 1s: failover takes").await;
    page.all("slider")[0].focus().await;
    page.press("ArrowRight").await;
    page.wait_for_text("election_timeout 1.5s: failover takes").await;

    let address = page.select("dialog tr.critical a").attribute("href").expect("a link");
    let (_, fragment) = address.split_once('#').expect("a link to a run");
    let script = share::unpack(fragment).expect("a script");
    assert!(script.contains("crash a power") && script.contains("rtt a b 2ms"), "{script}");
    let playhead =
        script.lines().find_map(|line| line.strip_prefix("playhead ")?.strip_suffix('s')?.parse::<f64>().ok());
    page.press("Escape").await;
    page.go(fragment).await;
    page.wait_for_text("Zone a is lost: worst run").await;
    page.wait_until("the run opens at the outage", |page| playhead.is_some_and(|at| (page.clock() - at).abs() < 0.001))
        .await;
}

#[wasm_bindgen_test]
async fn a_report_asks_for_what_the_files_leave_open_and_a_tried_value_can_be_applied() {
    let script = "# Imported\n# Unknown size: members 3\n# Unknown zones: n1 n2 n3\n# Member names: n1=kv1 n2=kv2 n3=kv3\n\
                  system etcd\nrun 3s";
    let page = Page::open_run(&link(script, "3s")).await;
    page.choose_from_menu("Assess").await;
    page.wait_for_text("No verdict: the files do not give the number of servers").await;
    page.click("button", "Confirm the size").await;
    page.wait_for_text("No verdict: the files do not give the zones of kv1, kv2, kv3").await;
    page.click("button", "Skip zones").await;
    page.wait_for_text("election_timeout 1s: failover takes").await;
    page.all("slider")[0].focus().await;
    page.press("ArrowRight").await;
    page.click("button", "Apply to the cluster").await;
    page.wait_for_text("option election_timeout 1.5s").await;
    assert!(!page.has("button", "Skip zones"), "{}", page.text());
    page.press("Escape").await;
}

#[wasm_bindgen_test]
async fn a_report_asks_about_guessed_zones_and_unknown_hosts() {
    let script =
        "# Imported\n# Guessed zones: n1 n2\n# Unknown hosts: n1 n2 n3\nsystem etcd\nzone a n1\nzone b n2\nrun 3s";
    let page = Page::open_run(&link(script, "3s")).await;
    page.choose_from_menu("Assess").await;
    page.wait_for_text("No verdict: the zones of n1, n2 are guessed").await;
    page.click("button", "Confirm the zones").await;
    page.wait_for_text("No verdict: nothing keeps the servers from sharing a machine").await;
    page.click("button", "Confirm separate hosts").await;
    page.wait_until("nothing is open", |page| !page.has("button", "Confirm separate hosts")).await;
    page.press("Escape").await;
}
