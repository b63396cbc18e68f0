//! Switching to Chinese leaves no English sentence in the page, and switching back restores English.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;
use crate::locks_and_transactions::{PAUSED_HOLDER, open_at_time};

/// Finds four English words in a row, which no name, script line or message name has.
const FIND_ENGLISH_JS: &str = "
    const named = [...document.querySelectorAll('[aria-label], [aria-description], dfn[title]')];
    const names = named.flatMap((e) => ['aria-label', 'aria-description', 'title'].map((a) => e.getAttribute(a) ?? ''));
    const texts = [document.body.innerText, ...names].join('\\n');
    return (texts.match(/[A-Za-z’']+(?: [a-z’']+){3,}/g) ?? []).join('; ');";

fn english_phrases(page: &Page) -> String {
    page.run_js(FIND_ENGLISH_JS).as_string().expect("a text")
}

/// Polls, because translations load asynchronously.
async fn assert_no_english(page: &Page, part: &str) {
    page.wait_for_replies().await;
    let description = format!("{part} in Chinese, which had: {}", english_phrases(page));
    page.wait_until(&description, |page| english_phrases(page).is_empty()).await;
}

async fn switch_to_chinese(page: &Page) {
    assert!(!english_phrases(page).is_empty(), "English is recognized");
    page.choose_from_menu("中文").await;
}

#[wasm_bindgen_test]
async fn an_election_is_shown_in_chinese() {
    let page = Page::open_at("").await;
    page.step_to_first_write().await;
    switch_to_chinese(&page).await;
    assert_no_english(&page, "the stage").await;
    page.click("button", "n5，Leader…").await;
    assert_no_english(&page, "the inspector").await;
    page.click("button", "崩溃").await;
    page.wait_for_text("已崩溃").await;
    page.press("Escape").await;
    for key in ["1", "2", "3", "4", "5", "7", "8", "9"] {
        page.press(key).await;
        page.wait_until("the view has loaded", |page| !page.text().contains("加载中")).await;
        assert_no_english(&page, &format!("view {key}")).await;
    }
    page.press("4").await;
    page.wait_for_text("每个 epoch 至多产生一个正式的 Leader").await;
    page.press("Escape").await;
    page.open_options().await;
    page.wait_for_text("tickTime：各项超时的基本单位").await;
    assert_no_english(&page, "the options").await;
    page.press("Escape").await;
    page.click("button", "场景").await;
    page.wait_for_text("基于消息队列的分布式锁").await;
    assert_no_english(&page, "the gallery").await;
    page.click("button", "ZooKeeper 3.9 · Zab…").await;
    page.wait_for_text("新建集群").await;
    assert_no_english(&page, "a system's scenarios").await;
    page.press("Escape").await;

    page.choose_from_menu("English").await;
    page.wait_until("the page is in English again", |page| {
        page.has("button", "n5, leading, …") || page.has("button", "n5, epoch 1, down")
    })
    .await;
    assert!(page.text().contains("Crash") || page.text().contains("1 kept"));
    assert!(!page.text().contains("时长"), "{}", page.text());
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[wasm_bindgen_test]
    async fn a_lock_is_shown_in_chinese() {
        let page = open_at_time(PAUSED_HOLDER, "4s").await;
        page.show_details().await;
        page.press("End").await;
        page.wait_for_text("Time with two holders").await;
        switch_to_chinese(&page).await;
        page.wait_for_text("出现两个持有者的时长").await;
        assert_no_english(&page, "the stage").await;
        page.click("button", "c1，…").await;
        assert_no_english(&page, "the inspector").await;
        page.press("3").await;
        page.wait_until("the view has loaded", |page| !page.text().contains("加载中")).await;
        assert_no_english(&page, "the events").await;
    }
}
