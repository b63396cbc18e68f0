//! The Options dialog and other controls. Each change of an option is a branch that can be undone.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

#[wasm_bindgen_test]
async fn a_topology_preset_creates_a_branch_that_can_be_undone() {
    let page = Page::open_paused().await;
    page.open_options().await;
    page.click("button", "Three continents…").await;
    page.wait_for_text("Re-ran with the new settings; the previous run is kept as a branch").await;
    page.press("Escape").await;
    page.click("button", "Undo").await;
    page.wait_for_text("Undone").await;
    page.press("6").await;
    page.wait_until("the script is shown", |page| page.value("Script of this branch").contains("system ")).await;
    assert!(!page.value("Script of this branch").contains("zone"));
    page.open_options().await;
    page.click("button", "Three continents…").await;
    page.press("Escape").await;
    page.wait_until("the script has the zones", |page| {
        page.value("Script of this branch").contains("rtt europe asia 220ms")
    })
    .await;
}

#[wasm_bindgen_test]
async fn five_options_are_shown_and_the_rest_is_folded() {
    let page = Page::open_run("#zookeeper/opening").await;
    page.choose_from_menu("Options").await;
    page.find("dialog", "Options").await;
    assert_eq!(page.all("textbox").len() + page.all("combobox").len() + page.all("checkbox").len(), 5);
}

/// A playing run renders many times between two key presses.
#[wasm_bindgen_test]
async fn typed_text_survives_rendering_until_submitted() {
    let page = Page::open_paused().await;
    page.click("button", "Play").await;
    page.open_options().await;
    page.find("textbox", "seed").await.focus().await;
    page.select_text();
    for letter in ["4", "2"] {
        page.type_text(letter).await;
        let reading = || page.select("[role=timer]").text_content();
        let before = reading();
        page.wait_until("the run plays on", |_| reading() != before).await;
        page.run_frames(8).await;
    }
    assert_eq!(page.value("seed"), "42");
    page.press("Enter").await;
    page.wait_for_text("Re-ran with the new settings; the previous run is kept as a branch").await;
    assert_eq!(page.value("seed"), "42");
}

#[wasm_bindgen_test]
async fn a_workload_is_applied_to_the_clients() {
    let page = Page::open_paused().await;
    page.open_options().await;
    page.choose("Operations…", "reads").await;
    page.choose("Interval per client", "500ms").await;
    page.click("button", "Apply from now").await;
    page.press("Escape").await;
    page.press("6").await;
    page.wait_until("the script has the workload", |page| {
        page.value("Script of this branch").contains("workload c1 reads every 500ms")
    })
    .await;
}

#[wasm_bindgen_test]
async fn a_node_is_copied_as_text_even_without_a_clipboard() {
    let page = Page::open_paused().await;
    page.deny_clipboard();
    page.click("button", "n1, …").await;
    page.click("button", "Copy state as text").await;
    let text = page.find("textbox", "Copy state as text").await.value();
    assert!(text.starts_with("n1, primary") && text.contains("Log: "), "{text}");
    page.press("Escape").await;
    page.click("button", "Share").await;
    page.wait_for_text("Copy the link manually").await;
    assert!(page.find("textbox", "Link to this moment").await.value().contains("#v1."));
}
