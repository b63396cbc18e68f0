//! The scenario gallery, and the cards that open and close a scenario.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

#[wasm_bindgen_test]
async fn a_system_offers_its_scenarios_and_a_new_cluster() {
    let page = Page::open_paused().await;
    page.click("button", "Scenarios").await;
    page.find("heading", "Start here").await;
    page.click("button", "ZooKeeper 3.9 · Zab…").await;
    page.click("button", "Leader election in a five-server ZooKeeper ensemble…").await;
    page.find("button", "n5, …").await;
    page.click("button", "Scenarios").await;
    page.click("button", "Raft (etcd-io/raft)…").await;
    page.click("button", "New cluster").await;
    page.wait_until("the new cluster is open", |page| page.fragment().ends_with("#raft/new")).await;
    page.click_selector(".option-fold > summary").await;
    page.click("button", "Two regions…").await;
    page.find("textbox", "RTT between east and west").await;
    page.click("button", "Start").await;
    page.find("button", "Zone west, n2…").await;
}

/// The query is typed one key at a time, so the field must survive each change of the results.
#[wasm_bindgen_test]
async fn a_scenario_is_found_by_search_and_ends_with_a_conclusion() {
    let page = Page::open_paused().await;
    page.click("button", "Scenarios").await;
    page.find("searchbox", "Search scenarios").await.focus().await;
    let titles =
        |page: &Page| -> Vec<String> { page.select_all(".scenarios b").iter().map(|title| title.text()).collect() };
    page.type_text("observer ").await;
    page.wait_until("observer scenarios are listed", |page| titles(page).concat().contains("bserver")).await;
    page.type_text("knows no such words").await;
    page.wait_for_text("No matching scenarios.").await;
    page.select_text();
    page.type_text("two primaries").await;
    page.wait_until("the best match is first", |page| {
        titles(page).first().is_some_and(|title| title.starts_with("Split brain: two"))
    })
    .await;
    page.find("button", "Split brain: two…").await.focus().await;
    page.press("Enter").await;
    page.wait_for_text("n1 is partitioned but still running").await;
    assert!(page.fragment().ends_with("#replication/two_primaries"));

    page.press("End").await;
    page.wait_for_text("Conclusion: Both primaries acknowledged writes").await;
    page.click("button", "Next: …").await;
    page.wait_until("the next scenario is open", |page| !page.fragment().ends_with("/two_primaries")).await;
}

#[wasm_bindgen_test]
async fn the_description_is_shown_at_first_and_reopened_from_the_title() {
    let page = Page::open_at("#replication/two_primaries").await;
    page.wait_for_text("n1 is partitioned but still running").await;
    page.click("button", "Dismiss").await;
    page.wait_until("the description is closed", |page| !page.text().contains("n1 is partitioned but still running"))
        .await;
    page.click("button", "Split brain: two primaries accept writes").await;
    page.wait_for_text("n1 is partitioned but still running").await;
}
