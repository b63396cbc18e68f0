//! Leader election in ZooKeeper after a crash and after isolation.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

fn leader(page: &Page) -> Option<String> {
    page.node_with_status("leading, epoch")
}

#[wasm_bindgen_test]
async fn a_crashed_leader_is_replaced() {
    let page = Page::open_at("#zab/opening").await;
    page.pause().await;
    page.press("Home").await;
    page.step_until("votes are cast", |page| page.node_with_status("looking, round 1, votes").is_some()).await;
    page.step_until("a leader is elected", |page| leader(page).is_some()).await;
    page.step_to_first_write().await;
    let first = leader(&page).expect("a leader");

    page.click("button", &format!("{first}, …")).await;
    page.click("button", "Crash").await;
    page.wait_until("the leader is down", |page| page.has_status(&first, "down")).await;
    page.press("Escape").await;
    page.step_until("another node is the leader", |page| leader(page).is_some_and(|now| now != first)).await;
    let second = leader(&page).expect("a leader");
    assert!(page.has_status(&second, "epoch 2"), "a new leader has a new epoch");

    page.click("button", &format!("{first}, …")).await;
    page.click("button", "Restart").await;
    page.press("Escape").await;
    page.step_until("the old leader is a follower", |page| {
        page.has_status(&first, &format!("following {second}, epoch 2"))
    })
    .await;
}

#[wasm_bindgen_test]
async fn an_isolated_leader_rejoins_as_a_follower() {
    let page = Page::open_at("").await;
    page.step_to_first_write().await;
    let first = leader(&page).expect("a leader");
    page.click("button", &format!("{first}, …")).await;
    page.click("button", "Isolate").await;
    page.press("Escape").await;
    page.step_until("another node is the leader", |page| leader(page).is_some_and(|now| now != first)).await;
    let second = leader(&page).expect("a leader");
    page.click("button", &format!("{first}, …")).await;
    page.click("button", "Reconnect").await;
    page.press("Escape").await;
    page.step_until("the old leader is a follower", |page| {
        page.has_status(&first, &format!("following {second}, epoch 2"))
    })
    .await;

    page.show_details().await;
    let summary = page.select(".acked-writes").text();
    let (before, _) = summary.split_once(" lost").expect("lost writes are counted");
    assert_eq!(before.split_whitespace().last(), Some("0"), "no acknowledged write was lost: {summary}");
}
