//! Two runs side by side.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::{Element, Page};
const PRE_VOTE: &str = "#both=etcd/deposed_by_a_guest~etcd/guest_asks_first";
pub const LOCKS: &str = "#both=etcd/long_pause~consul/paused_holder";

/// Opens two runs and pauses them at the end of the longer one.
pub async fn open_paused_at_end(address: &str) -> Page {
    let page = Page::open_at(address).await;
    page.wait_until("both runs are shown", |page| {
        page.names("button").iter().filter(|name| name.starts_with("n1, ")).count() == 2
    })
    .await;
    page.press("End").await;
    page.pause().await;
    page
}

fn down_count(page: &Page) -> usize {
    page.names("button").iter().filter(|name| name.ends_with("down")).count()
}

#[wasm_bindgen_test]
async fn differing_options_and_events_are_shown() {
    let page = open_paused_at_end(PRE_VOTE).await;
    page.show_details().await;
    page.find("region", "left run: etcd").await;
    page.find("region", "right run: etcd").await;
    page.wait_for_text("n3: campaigns").await;
    for text in [
        "pre_vote off",
        "pre_vote on",
        "Next events",
        "So far clients got the same responses in both runs, within one second.",
    ] {
        page.wait_for_text(text).await;
    }
    page.assert_controls_are_named();
    page.press("p").await;
    page.wait_until("the bar is hidden", |page| !page.has("button", "Present")).await;
    page.assert_fits_width();
    page.press("Escape").await;
    page.find("button", "Present").await;
}

#[wasm_bindgen_test]
async fn a_fault_is_mirrored_and_a_link_has_both_runs() {
    let page = open_paused_at_end("#both=etcd/opening~consul/opening").await;
    page.find("button", "n1, …").await.focus().await;
    page.press("k").await;
    page.wait_until("the leader is down in both runs", |page| down_count(page) == 2).await;
    page.press("Control+z").await;
    page.wait_until("undo restores both leaders", |page| down_count(page) == 0).await;
    page.find("button", "n1, …").await.focus().await;
    page.press("k").await;
    page.wait_until("both leaders are down again", |page| down_count(page) == 2).await;
    page.click("button", "Share").await;
    page.wait_until("the URL has both runs", |page| page.fragment().contains("~v1.")).await;
    let clock = page.clock();
    page.open_in_new_tab(&page.fragment()).await;
    page.wait_until("the link restores both runs", |page| down_count(page) == 2).await;
    page.wait_for_replies().await;
    assert_eq!(page.clock(), clock);
}

#[wasm_bindgen_test]
async fn two_runs_are_shown_in_chinese() {
    let page = open_paused_at_end(LOCKS).await;
    page.click("button", "中文").await;
    page.find("region", "左侧运行：etcd").await;
    page.wait_for_text("GC 停顿导致丢锁，fencing token 拦住迟到的写入").await;
}

#[wasm_bindgen_test]
async fn the_difference_is_updated_while_playing() {
    let page = Page::open_at(LOCKS).await;
    page.wait_for_text("So far clients got the same responses").await;
    page.press("End").await;
    page.wait_for_text("First difference: c2 lock printer").await;
    assert!(page.has("button", "Pause"));
}

#[wasm_bindgen_test]
async fn two_runs_start_at_their_subject_with_few_controls_and_keep_their_canvases() {
    let page = Page::open_run("#both=zookeeper/third_cut_off~nacos/third_cut_off").await;
    let canvases = || page.select_all(".stage canvas").iter().map(Element::bounds).collect::<Vec<_>>();
    page.pause().await;
    page.wait_until("the start-up is skipped", |page| page.clock() > 15.0).await;
    assert!(!page.has("button", "Linear") && page.all("table").is_empty());
    assert_eq!(page.count(".subject-lane"), 2);

    for _level in 0..2 {
        let before = canvases();
        for key in ["End", "z", "Home"] {
            page.press(key).await;
            page.pause().await;
            assert_eq!(canvases(), before, "after {key}");
        }
        page.press("d").await;
    }
}
