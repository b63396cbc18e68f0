//! The offer of experiments, Heal all, and the Cluster dialog.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

async fn choose_in_dialog(page: &Page, button: &str) {
    page.click("button", "Cluster").await;
    page.click("button", button).await;
    page.wait_for_replies().await;
    page.pause().await;
}

#[wasm_bindgen_test]
async fn an_experiment_is_marked_on_its_node_and_on_offer_again_after_healing() {
    let page = Page::open_run("#two_phase_commit/opening").await;
    page.click("button", "Crash the coordinator after the votes").await;
    page.wait_until("t1 is marked", |page| page.has_status("t1", "armed: Crash before sending the decision")).await;
    assert!(!page.has("group", "Experiments"));

    page.pause().await;
    page.step_until("t1 is down", |page| page.has_status("t1", "down")).await;
    page.press("h").await;
    page.find("group", "Experiments").await;
    assert!(!page.has_status("t1", "down"));
}

#[wasm_bindgen_test]
async fn nodes_are_added_and_removed_without_typing() {
    let page = Page::open_script("system raft\nrun 5s").await;
    choose_in_dialog(&page, "Add a server").await;
    page.step_until("n6 has joined", |page| page.has_status("n6", "following")).await;

    choose_in_dialog(&page, "Add a client").await;
    page.find("button", "c3, …").await;

    choose_in_dialog(&page, "Remove n2").await;
    page.step_until("n2 is gone", |page| !page.has("button", "n2, …")).await;
}

#[wasm_bindgen_test]
async fn the_dialog_announces_a_restart_and_degrades_every_link() {
    let page = Page::open_script("system bully\nrun 5s").await;
    page.click("button", "Cluster").await;
    page.wait_for_text("The run restarts").await;

    for (slider, notice) in [("Added latency", "Every link has 5"), ("Packet loss", "Every link drops 5%")] {
        page.find("slider", slider).await.focus().await;
        page.press("ArrowRight").await;
        page.wait_for_text(notice).await;
    }
}

#[wasm_bindgen_test]
async fn a_restarted_node_is_shown_as_starting() {
    let page = Page::open_script("system raft\noption start_time 30s\ncrash n1\nrestart n1\nrun 1s").await;
    page.step_until("n1 is starting", |page| page.has_status("n1", "starting")).await;
}
