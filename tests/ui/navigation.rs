//! The user's run survives opening other runs, and every change can be undone.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

const OTHER_TITLE: &str = "Split brain: two primaries accept writes";

async fn open_other_scenario(page: &Page) {
    page.find("searchbox", "Search scenarios").await.focus().await;
    page.type_text("two primaries").await;
    page.find("button", "Split brain: two…").await;
    page.press("Enter").await;
    page.wait_until("another run is open", |page| page.has("main", "Cluster") && page.has("button", OTHER_TITLE)).await;
}

#[wasm_bindgen_test]
async fn undo_returns_to_the_users_run() {
    let page = Page::open_paused().await;
    assert!(!page.has("button", "Undo"));
    page.show_details().await;
    assert!(page.get("button", "Undo").is_disabled());
    page.press("d").await;

    page.find("button", "n2, …").await.focus().await;
    page.press("k").await;
    page.wait_for_text("n2 crashes").await;
    page.wait_until("the crash can be undone", |page| !page.get("button", "Undo").is_disabled()).await;
    page.press("s").await;
    open_other_scenario(&page).await;
    page.press("Control+z").await;
    page.wait_until("the user's run is back", |page| page.has_status("n2", "down")).await;
}

#[wasm_bindgen_test]
async fn options_changed_in_one_dialog_create_one_branch() {
    let page = Page::open_paused().await;
    page.open_options().await;
    page.submit("backups…", "4").await;
    page.wait_for_text("Based on “").await;
    page.click("button", "Three zones…").await;
    page.wait_until("the preset is applied", |page| page.is_pressed("Three zones…")).await;
    page.press("Escape").await;
    page.find("button", "n5, …").await;
    page.press("7").await;
    page.find("button", "B backups 4, zones a, b, c").await;
    assert!(!page.has("button", "C …") && !page.text().contains("\nC\n"), "{}", page.text());
}
