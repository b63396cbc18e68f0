//! Keyboard focus: actions keep it, and closing a panel restores it.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

async fn wait_for_focus(page: &Page, name: &str) {
    page.wait_until(&format!("{name} has the focus"), |page| page.focused_name().starts_with(name)).await;
}

#[wasm_bindgen_test]
async fn an_action_keeps_the_focus() {
    let page = Page::open_paused().await;
    page.find("button", "n2, …").await.focus().await;
    page.press("i").await;
    page.find("button", "link n1 n2, cut").await;
    wait_for_focus(&page, "n2,").await;
    page.press("Enter").await;
    for (action, after) in [("Crash", "Restart"), ("Reconnect", "Isolate"), ("Restart", "Crash")] {
        page.find("button", action).await.focus().await;
        page.press("Enter").await;
        wait_for_focus(&page, after).await;
    }
    page.find("button", "More").await.focus().await;
    page.press("Enter").await;
    wait_for_focus(&page, "More").await;
    page.find("button", "Clock drift +10%").await.focus().await;
    page.press("Enter").await;
    // A choice closes the list.
    wait_for_focus(&page, "More").await;
    page.wait_for_replies().await;
    page.press("Enter").await;
    page.find("button", "Stop clock drift").await;
    page.press("Escape").await;
    wait_for_focus(&page, "n2,").await;
}

#[wasm_bindgen_test]
async fn closing_a_panel_restores_the_focus() {
    let page = Page::open_paused().await;
    page.show_details().await;
    page.find("button", "n2, …").await.focus().await;
    page.press("Enter").await;
    page.find("button", "Views…").await.focus().await;
    page.press("Enter").await;
    page.find("button", "Logs").await.focus().await;
    page.press("Escape").await;
    wait_for_focus(&page, "Views").await;
    page.find("toolbar", "n2").await;
    for button in ["Menu", "Present"] {
        page.find("button", button).await.focus().await;
        page.press("Enter").await;
    }
    page.find("button", "Exit").await;
    page.press("Escape").await;
    page.wait_until("nothing is selected", |page| !page.has("toolbar", "n2")).await;
    page.press("Escape").await;
    wait_for_focus(&page, "Menu").await;
}

#[wasm_bindgen_test]
async fn the_live_region_announces_the_current_state() {
    let page = Page::open_paused().await;
    let announcement = |page: &Page| page.select(".visually-hidden[role=status]").text();
    page.wait_until("the leader is announced", |page| announcement(page).contains("n1 leads. ")).await;
    assert!(!announcement(&page).contains(".."), "{}", announcement(&page));
    page.click("button", "n1, …").await;
    page.press("k").await;
    page.wait_until("no leader is announced", |page| {
        announcement(page).contains(page.status().trim_end_matches('.')) && !announcement(page).contains("n1 leads")
    })
    .await;
    page.choose_from_menu("中文").await;
    page.wait_until("the announcement is in Chinese", |page| announcement(page).starts_with("暂停于")).await;
}
