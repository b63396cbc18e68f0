//! Drawing a wall, moving a node across it, and clicks on cards and locks.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::gestures::current_script;
use crate::harness::{Page, Point};

const NODES: [&str; 7] = ["n1", "n2", "n3", "n4", "n5", "c1", "c2"];

fn place(page: &Page, node: &str) -> Point {
    page.get("button", &format!("{node}, …")).centre()
}

/// Opens five Raft servers, and draws a vertical stroke to the left of n1. Returns the homes and the stroke's x.
async fn partition_by_stroke() -> (Page, [Point; 7], i32) {
    let page = Page::open_script("system raft\noption voters 5\noption clients 2\nrun 3s").await;
    let homes = NODES.map(|node| place(&page, node));
    let x = i32::midpoint(homes[0].0, homes[3].0);
    let [_, top, _, height] = page.select(".stage").bounds();

    page.holding("x", page.stroke(&[(x, top as i32 + 5), (x, (top + height) as i32 - 5)])).await;
    page.find("button", "Heal the partition").await;
    (page, homes, x)
}

#[wasm_bindgen_test]
async fn a_wall_stands_on_its_stroke_and_a_node_can_be_dragged_across_it() {
    let (page, homes, x) = partition_by_stroke().await;
    let is_on_the_stroke = || (page.get("button", "Heal the partition").centre().0 - x).abs() <= 2;
    assert!(is_on_the_stroke());
    assert_eq!(NODES.map(|node| place(&page, node).0 < x), homes.map(|home| home.0 < x));

    page.drag(place(&page, "n3"), (homes[4].0 - 120, homes[3].1)).await;
    page.find("button", "link n2 n3, cut").await;
    assert!(is_on_the_stroke() && place(&page, "n3").0 < x && page.has("button", "link n3 n4"));

    page.click("button", "Heal the partition").await;
    page.wait_until("every node is at home", |page| NODES.map(|node| place(page, node)) == homes).await;
    assert!(current_script(&page).await.contains("partition n1 n2 c2 | n3 n4 n5 c1"));
}

#[wasm_bindgen_test]
async fn a_link_shows_the_wall_where_it_was_drawn() {
    let (page, _, x) = partition_by_stroke().await;
    page.click("button", "Share").await;
    page.wait_until("the link is copied", |page| page.clipboard().contains("stage=wall_")).await;

    let link = page.clipboard();
    page.open_in_new_tab(&link[link.find('?').expect("it has a query")..]).await;
    assert!((page.find("button", "Heal the partition").await.centre().0 - x).abs() <= 2);
}

#[wasm_bindgen_test]
async fn a_stroke_with_the_select_tool_says_how_to_cut() {
    let page = Page::open_paused().await;
    let (x, y) = page.get("button", "link n2 n3").centre();
    page.stroke(&[(x, y - 30), (x + 2, y + 30)]).await;
    page.wait_for_text("choose Cut links").await;
}

#[wasm_bindgen_test]
async fn a_click_on_a_request_or_on_the_lock_selects_the_client() {
    let page = Page::open_script("system lock_queue\nc1 lock printer\nrun 1s\nc2 lock printer\nrun 1s").await;
    page.click_at(page.select(".hit-target.keyboard-only").centre()).await;
    page.find("toolbar", "c1").await;

    // The queue is the first row of the diagram, to the left of the nodes.
    for (tile, client) in [((215, 285), "c2"), ((70, 285), "c1")] {
        page.press("Escape").await;
        page.click_at(tile).await;
        page.find("toolbar", client).await;
    }
}
