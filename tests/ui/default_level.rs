//! The two levels of the page: the default level's contents, the canvas's share of the window, and the Details switch.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::{Page, link};

const WINDOW_AREA: f64 = 1440.0 * 900.0;
const MAX_CONTROLS: usize = 20;
/// The first screen may have 120 words, of which the canvas draws up to 45.
const MAX_WORDS: usize = 75;
/// Terms of protocols and of verification, which belong to Details.
const JARGON: [&str; 14] = [
    "zxid",
    "epoch",
    "finalizewait",
    "diff",
    "snap",
    "trunc",
    "proposal",
    "ack",
    "zab",
    "invariant",
    "exercised",
    "linearizable",
    "seed",
    "txn",
];

pub fn canvas_bounds(page: &Page) -> [f64; 4] {
    page.select("[role=main] canvas").bounds()
}

fn canvas_share(page: &Page) -> f64 {
    let [_, _, width, height] = canvas_bounds(page);
    width * height / WINDOW_AREA
}

#[track_caller]
pub fn assert_canvas_is_uncovered(page: &Page) {
    let canvas = page.select("[role=main] canvas");
    let around =
        ".cluster-status, .clock, .stage-caption, .hint, .stage-card, .stage-toolbar, .legend, .toast, .side-panel";
    for element in page.select_all(around) {
        assert!(!element.overlaps(&canvas), "{:?} covers the canvas", element.attribute("class"));
    }
}

/// Shows a description, a toast, a conclusion, a selection and an answer, at both levels and in a presentation.
pub async fn check_canvas_stays() {
    for level_key in ["Escape", "d", "p"] {
        let page = Page::open_run("#replication/two_primaries").await;
        page.pause().await;
        page.press(level_key).await;
        let before = canvas_bounds(&page);

        for key in ["z", "End", "Enter", "k", "w"] {
            if key == "Enter" {
                page.get("button", "n3, …").focus().await;
            }
            page.press(key).await;
            page.wait_for_replies().await;
            assert_eq!(canvas_bounds(&page), before, "after {level_key} and {key}");
            assert_canvas_is_uncovered(&page);
        }
    }
}

#[wasm_bindgen_test]
async fn the_first_screen_is_a_working_cluster_with_few_controls_and_words() {
    let page = Page::open_first_visit("").await;
    assert!(page.node_with_status("leading").is_some() && page.has("image", "Healthy"), "{}", page.text());
    assert!(page.has("button", "Pause") && page.has("button", "Crash the leader"));
    assert!(canvas_share(&page) >= 0.65, "{:?}", canvas_bounds(&page));
    assert!(page.select(".slim-dock").bounds()[3] <= 90.0);
    // The caption changes from step to step.
    for _ in 0..8 {
        let controls = page.select_all("#page :is(button, a, input, select, summary, [tabindex='0']):not(.hit-target)");
        assert!(
            controls.len() <= MAX_CONTROLS,
            "{:?}",
            controls.iter().map(|control| control.name()).collect::<Vec<_>>()
        );
        let regions = page.select_all(".top-bar, .status-bar, .stage-footer, .slim-dock");
        let text = regions.iter().map(|region| region.text()).collect::<Vec<_>>().join(" ").to_lowercase();
        assert!(text.split_whitespace().count() <= MAX_WORDS, "{text}");
        assert!(!text.split(|char: char| !char.is_alphanumeric()).any(|word| JARGON.contains(&word)), "{text}");
        page.press("Shift+ArrowRight").await;
        page.wait_for_replies().await;
    }
}

#[wasm_bindgen_test]
async fn faults_and_cards_neither_resize_nor_cover_the_canvas() {
    let page = Page::open_first_visit("").await;
    page.pause().await;
    for min_share in [0.65, 0.45] {
        let before = canvas_bounds(&page);
        assert!(canvas_share(&page) >= min_share, "{before:?}");
        for (node, key) in [("n5", "k"), ("n4", "i"), ("n3", "z"), ("n2", "i"), ("n1", "k"), ("n1", "w")] {
            page.find("button", &format!("{node}, …")).await.focus().await;
            page.press("Enter").await;
            page.press(key).await;
            page.wait_for_replies().await;
            assert_eq!(canvas_bounds(&page), before, "after {key} on {node}");
            assert_canvas_is_uncovered(&page);
        }
        page.press("d").await;
    }
}

#[wasm_bindgen_test]
async fn tools_appear_when_they_are_needed_and_the_status_reports_the_fault() {
    let page = Page::open_first_visit("").await;
    assert!(["Undo", "Heal all", "Why?"].iter().all(|name| !page.has("button", name)));
    page.pause().await;
    page.click("button", "n1, …").await;
    page.find("region", "n1").await;
    page.click("button", "Crash").await;
    page.find("image", "Degraded").await;
    assert!(page.status().contains("n1"), "{}", page.status());
    assert!(["Undo", "Heal all", "Why?"].iter().all(|name| page.has("button", name)));
    assert_eq!(page.count(".fault-marks i"), 1);
}

#[wasm_bindgen_test]
async fn details_is_remembered_and_a_key_that_needs_it_opens_it() {
    let page = Page::open_first_visit("#raft/opening").await;
    for key in ["6", "m", "a"] {
        assert!(!page.shows_details() && page.count(".board, .side-panel, .drawer, .tracks") == 0);
        page.press(key).await;
        assert!(page.shows_details(), "{key}");
        page.click("switch", "Details").await;
    }
    page.click("switch", "Details").await;
    page.open_in_new_tab("#raft/opening").await;
    page.wait_for_run().await;
    assert!(page.shows_details() && page.count(".board") == 1);
}

#[wasm_bindgen_test]
async fn a_link_opens_at_its_moment_with_its_selection_and_level() {
    let released = link("system raft\nrun 9s\nselect n2", "7.25s");
    let page = Page::open_first_visit(&released).await;
    page.find("region", "n2").await;
    assert!(page.shows_details() && page.count(".board") == 1);

    let page = Page::open_first_visit(&format!("?details=off{released}")).await;
    page.find("region", "n2").await;
    assert!(!page.shows_details() && page.clock() == 7.25);
    assert_eq!(page.select(".clock").text_content(), "7.2s");

    let page = Page::open_first_visit("#raft/new").await;
    page.click("button", "Share").await;
    page.wait_until("the link is copied", |page| page.clipboard().contains("?details=off#v1.")).await;
}

#[wasm_bindgen_test]
async fn the_timeline_follows_the_subject_and_is_dragged() {
    for (scenario, bar) in [("raft", ".leader-bar"), ("lock_queue", ".interval"), ("two_phase_commit", ".interval")] {
        let page = Page::open_first_visit(&format!("#{scenario}/opening")).await;
        assert!(page.count(&format!(".subject-lane {bar}")) > 0, "{scenario}");
        let [left, top, width, height] = page.get("slider", "Timeline").bounds();
        let at = |fraction: f64| ((left + width * fraction) as i32, (top + height / 2.0) as i32);
        page.drag(at(0.1), at(0.9)).await;
        page.wait_for_replies().await;
        assert!(page.has("button", "Play") && page.select(".playhead").bounds()[0] > left + width / 2.0, "{scenario}");
    }
}

#[wasm_bindgen_test]
async fn a_description_goes_when_the_run_is_changed() {
    let page = Page::open_first_visit("#replication/two_primaries").await;
    page.wait_for_text("n1 is partitioned but still running").await;
    page.find("button", "n3, …").await.focus().await;
    page.press("k").await;
    page.wait_until("the description is gone", |page| !page.has("button", "Dismiss")).await;
}

#[wasm_bindgen_test]
async fn one_switch_turns_the_workload_off_and_on() {
    let page = Page::open_first_visit("#raft/new").await;
    page.press("Escape").await;
    page.pause().await;
    for is_on in ["true", "false", "true"] {
        page.wait_until(is_on, |page| {
            page.get("switch", "Workload").attribute("aria-checked").as_deref() == Some(is_on)
        })
        .await;
        page.click("switch", "Workload").await;
    }
}

#[wasm_bindgen_test]
async fn an_opening_keeps_playing_after_its_script() {
    let page = Page::open_first_visit("#two_phase_commit/opening").await;
    page.wait_for_text("Account a is on n1").await;
    page.wait_until("the description is gone", |page| !page.text().contains("Account a is on n1")).await;
    let end = page.clock();
    page.wait_until("the run goes on", |page| page.clock() > end + 0.5).await;
    assert!(!page.text().contains("Conclusion:"));
}
