//! The timeline: seeking, measuring, editing faults and switching branches.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;
const PARTITION: &str = "partition n1 c1 | n2 n3 c2, …";

/// Opens a run with a healed partition with Details, paused near its start.
pub async fn open_partitioned_run() -> Page {
    let page = Page::open_at("#replication/two_primaries").await;
    page.show_details().await;
    page.pause().await;
    page.find("button", PARTITION).await;
    page
}

/// Returns the accessible name of the partition's bar, which includes its times, and its bounds.
fn bar(page: &Page) -> (String, [f64; 4]) {
    let bar = page.get("button", PARTITION);
    (bar.name(), bar.bounds())
}

#[wasm_bindgen_test]
async fn a_fault_is_dragged_and_the_edit_undone() {
    let page = open_partitioned_run().await;
    let (before, [left, top, width, height]) = bar(&page);
    let middle = ((left + width / 2.0) as i32, (top + height / 2.0) as i32);
    page.drag(middle, (middle.0 + 60, middle.1)).await;
    page.wait_for_text("Created a new branch; the previous one is kept").await;
    page.wait_until("the bar begins later", |page| bar(page).0 != before).await;
    page.click("button", "Undo").await;
    page.wait_until("the bar is back", |page| bar(page).0 == before).await;

    // Dragging the end resizes the fault.
    let end = ((left + width - 3.0) as i32, middle.1);
    page.drag(end, (end.0 - 80, end.1)).await;
    page.wait_until("the bar ends sooner", |page| bar(page).0 != before).await;
}

#[wasm_bindgen_test]
async fn a_fault_is_moved_and_removed_by_keyboard() {
    let page = open_partitioned_run().await;
    let (before, _) = bar(&page);
    page.find("button", PARTITION).await.focus().await;
    page.press("ArrowRight").await;
    page.press("ArrowRight").await;
    page.press("Enter").await;
    page.wait_until("the bar begins later", |page| bar(page).0 != before).await;
    page.find("button", PARTITION).await.focus().await;
    page.press("Delete").await;
    page.wait_until("the fault is removed", |page| !page.has("button", PARTITION)).await;
    // The edits created branches, which the drawer can compare.
    page.press("7").await;
    page.click("button", "Differences").await;
    page.wait_for_text("First difference").await;
    page.click("button", "A original").await;
    page.wait_until("the first branch is back", |page| page.has("button", &before)).await;
}

#[wasm_bindgen_test]
async fn a_selected_fault_is_deselected_or_removed() {
    let page = open_partitioned_run().await;
    let [left, top, width, height] = bar(&page).1;
    let middle = ((left + width / 2.0) as i32, (top + height / 2.0) as i32);
    let is_selected = |page: &Page| page.has("button", "Remove this fault");
    let select = async || {
        page.click_at(middle).await;
        page.wait_until("the fault is selected", is_selected).await;
    };
    let wait_for_deselection = async || page.wait_until("the fault is deselected", |page| !is_selected(page)).await;
    select().await;
    page.press("Escape").await;
    wait_for_deselection().await;
    select().await;
    page.click_at(middle).await;
    wait_for_deselection().await;
    select().await;
    page.click_at((500, 500)).await;
    wait_for_deselection().await;
    select().await;
    page.press("Delete").await;
    page.wait_until("the fault is removed", |page| !page.has("button", PARTITION)).await;
    assert!(!is_selected(&page));
    page.press("Control+z").await;
    page.wait_for_text("Undone").await;
    page.wait_until("the fault is back", |page| page.has("button", PARTITION)).await;
    select().await;
    page.click("button", "B without …").await;
    wait_for_deselection().await;
    page.click("button", "A original").await;
    page.wait_until("the original branch has the fault", |page| page.has("button", PARTITION)).await;
    select().await;
    page.go("#replication/available_under_partition").await;
    wait_for_deselection().await;
}

#[wasm_bindgen_test]
async fn branches_have_lanes_in_a_dock_that_keeps_its_height() {
    let page = open_partitioned_run().await;
    let height = || page.select(".dock").bounds()[3];
    let before = height();
    for (node, key, name) in [("n3", "z", "B n3 is paused"), ("n2", "k", "C n2 crashes"), ("n1", "z", "D n1 is paused")]
    {
        page.press("Home").await;
        page.find("button", &format!("{node}, …")).await.focus().await;
        page.press(key).await;
        page.wait_until(name, |page| page.has("button", name)).await;
        page.press("Escape").await;
        page.click("button", "A original").await;
    }
    for name in ["A original", "B n3 is paused", "C n2 crashes", "D n1 is paused"] {
        let [_, top, _, height] = page.find("button", name).await.bounds();
        assert!(top + height <= 900.0, "{name} is visible");
    }
    assert_eq!(height(), before);
}

#[wasm_bindgen_test]
async fn a_branch_is_named_by_keyboard() {
    let page = open_partitioned_run().await;
    page.press("7").await;
    page.find("button", "Rename branch A").await.focus().await;
    page.press("Enter").await;
    page.find("textbox", "Branch name").await;
    page.type_text("two sides").await;
    page.press("Enter").await;
    page.find("button", "A two sides").await;
    assert!(!page.text().contains("the previous one is kept"), "no branch was made");
    page.press("Enter").await;
    page.find("textbox", "Branch name").await;
    page.press("Escape").await;
    page.wait_until("only the field is closed", |page| {
        !page.has("textbox", "Branch name") && page.has("button", "Rename branch A")
    })
    .await;
}

#[wasm_bindgen_test]
async fn the_newest_sentence_stays_visible_until_the_user_scrolls() {
    let page = open_partitioned_run().await;
    // As in a short window, the list must scroll.
    page.run_js("document.querySelector('.sentences').style.maxHeight = '120px'");
    let is_visible = |page: &Page| {
        let ([_, top, _, height], newest) =
            (page.select(".sentences").bounds(), page.select(".sentences li:last-child").bounds());
        newest[1] >= top - 1.0 && newest[1] + newest[3] <= top + height + 1.0
    };
    page.press("End").await;
    page.wait_for_text("Conclusion:").await;
    let sentences = page.select(".sentences").0;
    assert!(sentences.scroll_height() > sentences.client_height());
    page.wait_until("the newest sentence is visible", is_visible).await;
    sentences.set_scroll_top(-60);
    page.press("ArrowLeft").await;
    page.press("ArrowRight").await;
    assert!(!is_visible(&page), "the user's scroll position is kept");
    sentences.set_scroll_top(0);
    assert!(is_visible(&page));
}

#[wasm_bindgen_test]
async fn the_timeline_seeks_steps_and_measures() {
    let page = open_partitioned_run().await;
    let slider = page.find("slider", "Timeline").await;
    let [left, top, width, _] = slider.bounds();
    let at = |fraction: f64| ((left + width * fraction) as i32, (top + 8.0) as i32);
    let before = page.clock();
    page.click_at(at(0.5)).await;
    page.wait_until("the playhead moved to the click", |page| page.clock() != before).await;
    let there = page.clock();
    page.press("Shift+ArrowRight").await;
    page.wait_until("the playhead moved one step", |page| page.clock() != there).await;
    page.press("Shift+ArrowLeft").await;
    page.wait_for_replies().await;
    page.press("Shift+ArrowLeft").await;
    page.wait_until("the playhead moved back", |page| page.clock() <= there).await;
    page.press("a").await;
    page.wait_until("the axis is linear", |page| page.is_pressed("Linear")).await;
    page.press("a").await;
    page.press("m").await;
    page.drag(at(0.3), at(0.6)).await;
    page.wait_for_text("messages,").await;
    page.press("m").await;
    page.wait_until("the cursors are gone", |page| !page.text().contains("messages,")).await;
    // Measuring also works over a fault's bar, and a cursor can be dragged again.
    let (before, [left, top, width, height]) = bar(&page);
    let over = |fraction: f64| ((left + width * fraction) as i32, (top + height / 2.0) as i32);
    page.press("m").await;
    page.drag(over(0.2), over(0.6)).await;
    page.wait_for_text("messages,").await;
    let measured = || page.select(".measure-result span").text_content();
    let first = measured();
    page.drag(over(0.6), over(0.9)).await;
    page.wait_until("the second cursor moved", |_| measured() != first).await;
    assert_eq!(bar(&page).0, before, "the fault stays where it is");
    page.press("Escape").await;
    page.wait_until("the cursors are gone", |page| !page.text().contains("messages,")).await;
    // With the keyboard, the second cursor follows the playhead.
    page.press("m").await;
    page.press("Shift+ArrowRight").await;
    page.wait_for_text("messages,").await;
    page.press("m").await;
}

#[wasm_bindgen_test]
async fn the_run_advances_to_a_chosen_milestone() {
    let page = open_partitioned_run().await;
    page.press("Home").await;
    page.wait_for_replies().await;
    let before = page.clock();
    let select = page.find("combobox", "Run until …").await;
    page.choose("Run until …", "promoted").await;
    page.wait_until("the playhead moved", |page| page.clock() != before).await;
    page.wait_for_text("n2 leads").await;
    assert!(select.value().is_empty());
}
