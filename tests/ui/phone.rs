//! The page on a phone. These tests need the window of `webdriver-phone.json`. Touch gestures are in `tests/e2e`.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::default_level::{assert_canvas_is_uncovered, canvas_bounds, check_canvas_stays};
use crate::drawer::check_every_view;
use crate::fuzz::start_fuzzing;
use crate::harness::{Page, link};
use crate::history::open_non_linearizable_run;
use crate::locks_and_transactions::{BLOCKED, PAUSED_HOLDER, open_at_time};
use crate::operations::open_with_pending_operation;
use crate::recordings::{self, check_recording_replaces_run};
use crate::side_by_side::{LOCKS, open_paused_at_end};
use crate::timeline::open_partitioned_run;
use crate::why::{self, check_outage_is_healed};
use crate::{assess, board, menus, zones};

const MIN_TARGET_PX: f64 = 44.0;

#[track_caller]
fn assert_large_enough_to_tap(page: &Page, button: &str) {
    let [_, _, width, height] = page.get("button", button).bounds();
    assert!(width >= MIN_TARGET_PX && height >= MIN_TARGET_PX, "{button} is {width} by {height} px");
}

#[wasm_bindgen_test]
async fn a_node_is_crashed_and_undo_stays_visible() {
    let page = Page::open_paused().await;
    page.click("button", "n1, primary…").await;
    page.find("button", "Crash").await;
    assert_large_enough_to_tap(&page, "Crash");
    page.click("button", "Crash").await;
    page.wait_for_text("n1 crashes").await;
    page.wait_until("n1 is down", |page| page.has_status("n1", "down")).await;
    page.assert_fits_phone();
    page.click("button", "Undo").await;
    page.wait_until("n1 is up again", |page| !page.has_status("n1", "down")).await;
    assert!(page.get("button", "Undo").bounds()[2] >= MIN_TARGET_PX);
}

#[wasm_bindgen_test]
async fn an_operation_is_picked_from_its_clients_list() {
    let page = open_with_pending_operation().await;
    page.click("button", "c1, …").await;
    page.click("button", "put x 1…").await;
    page.wait_until("the operation is selected", |page| page.text().contains("c1, ok")).await;
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn a_zone_is_crashed() {
    let page = Page::open_script(zones::TWO_ZONES).await;
    page.click("button", "Zone b, n3").await;
    page.click("button", "Crash…").await;
    page.find("button", "Zone b, n3, down").await;
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn the_default_level_has_a_large_stage_and_large_targets() {
    let page = Page::open_run("").await;
    let canvas = canvas_bounds(&page);
    assert!(canvas[3] >= 0.55 * 844.0, "{canvas:?}");
    page.click("button", "Crash the leader").await;
    page.pause().await;
    page.click("button", "n1, …").await;
    page.find("toolbar", "n1").await;
    assert_eq!(canvas_bounds(&page), canvas);
    assert_canvas_is_uncovered(&page);
    page.assert_fits_phone();
    for control in page.select_all("button:not(.hit-target, .title *), [role=slider]") {
        let [_, _, width, height] = control.bounds();
        assert!(height == 0.0 || width.min(height) >= MIN_TARGET_PX, "{} is {width} by {height} px", control.name());
    }
}

#[wasm_bindgen_test]
async fn the_board_is_in_the_sheet_which_never_covers_the_stage() {
    let page = Page::open_script("system raft\nuntil elected\n").await;
    page.show_details().await;
    for _ in 0..2 {
        page.click("button", "Resize the panel").await;
        assert_canvas_is_uncovered(&page);
    }
    page.click_selector(".board-node").await;
    page.wait_until("n1 is selected", |page| page.count(".board-node.selected") == 1).await;
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn the_gallery_opens_at_its_top_and_the_menu_starts_presentation_mode() {
    let page = Page::open().await;
    page.click("button", "Scenarios").await;
    page.find("dialog", "Scenarios").await;
    assert_eq!(page.select(".dialog-body").0.scroll_top(), 0);
    page.click("button", "Close").await;
    page.choose_from_menu("Present").await;
    page.find("button", "Exit").await;
    page.assert_fits_phone();
    page.click("button", "Exit").await;
    page.find("button", "Menu").await;
}

#[wasm_bindgen_test]
async fn scale_measuring_and_run_until_are_in_the_menu() {
    let page = open_partitioned_run().await;
    let pressed = async |page: &Page, name: &str| {
        page.click("button", "Menu").await;
        let pressed = page.find("button", name).await.attribute("aria-pressed");
        pressed.as_deref() == Some("true")
    };
    assert!(!pressed(&page, "Linear").await);
    for name in ["Stretched", "Linear", "Measure"] {
        assert_large_enough_to_tap(&page, name);
    }
    page.click("button", "Linear").await;
    page.wait_until("the menu is closed", |page| !page.has("button", "Options")).await;
    assert!(pressed(&page, "Linear").await);
    page.click("button", "Stretched").await;
    assert!(!pressed(&page, "Measure").await);
    page.click("button", "Measure").await;
    page.wait_for_text("Drag over the timeline to measure.").await;
    page.assert_fits_phone();
    let [left, top, width, height] = page.find("slider", "Timeline").await.bounds();
    let place = |fraction: f64| ((left + width * fraction) as i32, (top + height + 24.0) as i32);
    page.stroke(&[place(0.2), place(0.4), place(0.8)]).await;
    page.wait_for_text("messages,").await;
    assert!(pressed(&page, "Measure").await);
    page.click("button", "Measure").await;
    page.wait_until("the cursors are gone", |page| !page.text().contains("messages,")).await;
    let before = page.clock();
    page.click("button", "Menu").await;
    page.choose("Run until …", "promoted").await;
    page.wait_until("the playhead moved", |page| page.clock() != before).await;
    page.wait_for_text("n2 leads").await;
}

#[wasm_bindgen_test]
async fn hints_can_be_skipped() {
    let page = Page::open_run("").await;
    page.find("button", "Crash the leader").await;
    page.assert_fits_phone();
    page.click("button", "Crash the leader").await;
    page.pause().await;
    page.step_until("a hint appears", |page| page.has("button", "Skip")).await;
    page.assert_fits_phone();
    page.click("button", "Skip").await;
    page.wait_until("the hint is gone", |page| !page.has("button", "Skip")).await;
}

#[wasm_bindgen_test]
async fn fuzzing_this_cluster_keeps_its_options_and_zones() {
    let zones = "zone a n1\nzone b n2 n3\nrtt a b 8ms\n";
    let script = format!("system replication\noption disk 3ms\n{zones}run 1s\n");
    let page = Page::open_script(&script).await;
    page.show_details().await;
    page.find("button", "n1, …").await;
    page.open_options().await;
    page.choose("mode…", "asynchronous").await;
    page.press("Escape").await;
    page.click("button", "Menu").await;
    page.click("button", "Fuzz").await;
    page.wait_for_text("mode asynchronous · disk 3ms · zones a, b").await;
    assert!(page.find("radio", "This cluster…").await.matches(":checked"));
    start_fuzzing(&page, "apply_out_of_order").await;
    page.wait_for_text("Found a violation").await;
    page.assert_fits_phone();
    let (tab, tabs) = (page.select(".view-tabs [aria-pressed=true]").bounds(), page.select(".view-tabs").bounds());
    assert!(
        tab[0] >= 0.0 && tab[0] + tab[2] <= tabs[0] + tabs[2],
        "the open view's tab is visible: {tab:?} in {tabs:?}"
    );
    page.click("button", "Replay").await;
    page.wait_until("the stage is shown again", |page| !page.has("button", "Replay")).await;
    page.click("button", "Play").await;
    page.wait_until("the property is violated", |page| page.count(".cluster-status.harmed") == 1).await;

    page.press("6").await;
    let branch_script = || page.value("Script of this branch");
    page.wait_until("the script is the counterexample's", |_| branch_script().contains("flaw apply_out_of_order"))
        .await;
    let script = branch_script();
    let mut options: Vec<&str> = script.lines().filter_map(|line| line.strip_prefix("option ")).collect();
    options.sort_unstable();
    assert_eq!(options, ["disk 3ms", "jitter on", "mode asynchronous"], "{script}");
    assert!(script.contains(zones), "{script}");
}

#[wasm_bindgen_test]
async fn an_outage_is_shown_first_and_healed_by_a_button() {
    let page = Page::open_script(why::OUTAGE).await;
    page.assert_fits_phone();
    check_outage_is_healed(&page).await;
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn every_drawer_view_fits() {
    let page = open_partitioned_run().await;
    page.assert_fits_phone();
    check_every_view(&page).await;
}

#[wasm_bindgen_test]
async fn a_recording_fills_the_page_and_pauses_the_run() {
    let page = Page::open().await;
    page.assert_fits_phone();
    check_recording_replaces_run(&page).await;
}

#[wasm_bindgen_test]
async fn simulated_and_recorded_histories_fit() {
    let page = open_non_linearizable_run().await;
    let check_first_error = async || {
        page.click("button", "First error").await;
        page.wait_for_text("No order explains this response").await;
        page.assert_fits_phone();
        page.assert_controls_are_named();
    };
    check_first_error().await;
    for file in [
        ("many.txt", recordings::KEY_VALUE),
        ("cut.edn", recordings::WITH_NEMESIS),
        ("one.edn", recordings::UNEXPLAINED_READ),
    ] {
        page.drop_files(&[file]).await;
        page.wait_for_text(file.0).await;
        page.wait_for_text("Not linearizable: ").await;
        check_first_error().await;
    }
    page.submit("Initial value", "[1 2x]").await;
    page.wait_for_text("invalid initial value").await;
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn locks_and_transactions_fit() {
    for (scenario, time) in [(PAUSED_HOLDER, "9s"), (BLOCKED, "8s")] {
        let page = open_at_time(scenario, time).await;
        for _level in 0..2 {
            page.assert_fits_phone();
            page.assert_controls_are_named();
            page.press("d").await;
        }
    }
}

#[wasm_bindgen_test]
async fn the_requests_per_instance_fit() {
    let page = Page::open_script(board::SERVICE).await;
    page.press("5").await;
    let rows = page.find("table", "Requests per instance").await.text();
    assert!(["i1", "i2", "i3"].iter().all(|instance| rows.contains(instance)), "{rows}");
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn the_resilience_report_fits() {
    let page = Page::open_run(&link(assess::TWO_ZONES, "3s")).await;
    page.choose_from_menu("Assess").await;
    page.wait_for_text("etcd advises an election timeout").await;
    page.click("button", "Stop").await;
    page.wait_for_text("failover takes").await;
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn the_import_dialog_fits() {
    let page = Page::open_paused().await;
    page.drop_files(&[("flags.txt", "etcd --election-timeout 300")]).await;
    page.wait_for_text("should be at least as 5 times").await;
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn two_runs_fit() {
    let page = open_paused_at_end(LOCKS).await;
    page.wait_for_text("First difference").await;
    page.assert_fits_phone();
    page.show_details().await;
    page.wait_for_text("Up to ").await;
    page.assert_fits_phone();
}

#[wasm_bindgen_test]
async fn an_inverse_takes_the_place_of_its_action() {
    menus::check_inverses().await;
}

#[wasm_bindgen_test]
async fn a_links_latency_and_loss_are_set_by_sliders() {
    menus::check_link_sliders().await;
}

#[wasm_bindgen_test]
async fn no_card_moves_the_canvas() {
    check_canvas_stays().await;
}
