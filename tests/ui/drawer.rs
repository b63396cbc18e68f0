//! The drawer's views: script, events, diagram, properties and charts.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;
use crate::timeline::open_partitioned_run;

#[wasm_bindgen_test]
async fn a_script_draft_is_kept() {
    let page = open_partitioned_run().await;
    page.press("6").await;
    page.wait_until("the script is shown", |page| !page.value("Script of this branch").is_empty()).await;
    let script = page.value("Script of this branch");
    page.fill("textbox", "Script of this branch", &format!("{script}crsh n1\n")).await;
    page.click("button", "Run").await;
    page.wait_for_text("unknown command `crsh`").await;
    page.find("textbox", "Script of this branch").await.focus().await;
    page.press("Escape").await;
    assert!(page.has("textbox", "Script of this branch"), "Escape leaves the field first");
    page.press("Escape").await;
    page.wait_until("the drawer is closed", |page| !page.has("textbox", "Script of this branch")).await;
    page.press("6").await;
    page.wait_until("the draft is there", |page| page.value("Script of this branch").ends_with("crsh n1\n")).await;
    page.fill("textbox", "Script of this branch", &format!("{script}crash n1\n")).await;
    page.wait_until("the error is gone", |page| !page.text().contains("unknown command")).await;
}

#[wasm_bindgen_test]
async fn events_are_filtered_and_clicking_one_seeks() {
    let page = open_partitioned_run().await;
    page.press("3").await;
    page.wait_until("the trace has loaded", |page| {
        !page.all("option").is_empty() && !page.text().contains("Loading …")
    })
    .await;
    page.fill("searchbox", "Filter events", "promote").await;
    page.wait_until("only some events match", |page| {
        let caption = page.select(".events .caption").text_content();
        let counts: Vec<u32> =
            caption.split(|c: char| !c.is_ascii_digit()).filter_map(|count| count.parse().ok()).collect();
        matches!(counts[..], [shown, all, ..] if (1..all).contains(&shown))
    })
    .await;
    let before = page.clock();
    page.click("option", "…").await;
    page.wait_until("the playhead moved to the event", |page| page.clock() != before).await;
    page.wait_for_text("Why?").await;
}

#[wasm_bindgen_test]
async fn the_diagram_selects_events_by_keyboard_and_click() {
    let page = open_partitioned_run().await;
    page.press("1").await;
    let canvas = page.find("application", "Space-time diagram…").await;
    page.wait_until("the trace has loaded", |page| !page.text().contains("Loading …")).await;
    let start = page.clock();
    page.press("End").await;
    page.wait_until("the run is at its end", |page| page.text().contains("Conclusion:") || page.clock() > start).await;
    page.pause().await;
    canvas.focus().await;
    page.press("ArrowUp").await;
    page.wait_for_text("Why?").await;
    let chosen = page.clock();
    for _ in 0..9 {
        page.press("ArrowUp").await;
    }
    page.wait_until("the playhead moved to an earlier event", |page| page.clock() < chosen).await;
    // Click down the first node's line until an event is hit.
    page.wait_for_rest().await;
    let before = page.clock();
    let [left, top, width, height] = canvas.bounds();
    for step in (0..60).take_while(|_| page.clock() == before) {
        page.click_at(((left + 58.0) as i32, (top + height * (0.15 + 0.012 * f64::from(step))) as i32)).await;
        page.wait_for_replies().await;
    }
    assert!(page.clock() != before && page.text().contains("Why?") && width > 300.0, "a click selects an event");
}

/// Returns the fraction of the diagram's pixel data that has changed since the script last ran.
const CHANGED_PIXELS_JS: &str = "const canvas = document.querySelector('.diagram canvas');
    const now = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data;
    const then = window.previousPixels || new Uint8ClampedArray(now.length);
    window.previousPixels = now;
    return now.filter((value, i) => Math.abs(value - then[i]) > 8).length / now.length";

#[wasm_bindgen_test]
async fn charts_properties_and_a_seed_sweep_are_shown() {
    let page = open_partitioned_run().await;
    page.press("End").await;
    page.wait_for_text("Conclusion:").await;
    page.press("4").await;
    page.wait_for_text(" · checked ").await;
    page.press("5").await;
    page.wait_for_text("Does it always happen?").await;
    page.wait_until("the trace has loaded", |page| page.text().contains(" ok, ")).await;
    page.click("button", "Run 100 seeds").await;
    page.wait_for_text("Show seed").await;
    page.find("button", "Run 100 seeds").await;
}

#[wasm_bindgen_test]
async fn every_view_fits_the_window_and_names_its_controls() {
    check_every_view(&open_partitioned_run().await).await;
}

pub async fn check_every_view(page: &Page) {
    for key in ["1", "2", "3", "4", "5", "6", "7", "8", "9"] {
        page.press(key).await;
        page.wait_for_replies().await;
        page.wait_until("the view has loaded", |page| !page.text().contains("Loading …")).await;
        page.assert_fits_width();
        page.assert_controls_are_named();
    }
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    /// Reopening the view discards the cache, so the picture must not change, wherever the playhead has been.
    #[wasm_bindgen_test]
    async fn cached_diagram_tiles_match_a_fresh_drawing() {
        let page = open_partitioned_run().await;
        page.press("1").await;
        page.wait_until("the trace has loaded", |page| !page.text().contains("Loading …")).await;
        let changed = async || {
            page.wait_for_rest().await;
            page.run_js(CHANGED_PIXELS_JS).as_f64().expect("a fraction")
        };
        for keys in [&["Home", "ArrowRight", "ArrowRight"][..], &["End"], &["Home", "Space", "Space"]] {
            for key in keys {
                page.press(key).await;
                page.run_frames(10).await;
            }
            assert!(changed().await > 0.005, "the diagram shows another time");
            page.press("1").await;
            page.wait_until("the diagram is closed", |page| !page.has("application", "Space-time diagram…")).await;
            page.press("1").await;
            page.wait_until("the trace has loaded", |page| !page.text().contains("Loading …")).await;
            let fraction = changed().await;
            assert!(fraction < 0.001, "{fraction} of the pixels differ after {keys:?}");
        }
    }
}

#[wasm_bindgen_test]
async fn a_known_problem_is_named_and_explained() {
    let page = Page::open_at("#zab/notification_flood").await;
    page.pause().await;
    page.press("End").await;
    page.wait_for_text("Known problem: two servers keep answering each other's votes").await;

    page.press("4").await;
    page.wait_for_text("Each answer is another notification").await;
    assert_eq!(page.select(".known-problem .property-status").text_content(), "known problem");
}
