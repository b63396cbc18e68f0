//! A paused page draws nothing, and a playing one repaints only the changed areas.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

/// Counts the calls that draw on a canvas and the changes of the DOM, until `work.stop()`.
const COUNT_WORK_JS: &str = "
    const context = CanvasRenderingContext2D.prototype;
    const originals = ['clearRect', 'fill', 'stroke', 'fillText', 'setTransform'].map((name) => [name, context[name]]);
    for (const [name, original] of originals) {
        context[name] = function (...values) { work.count++; return original.apply(this, values); };
    }
    const observer = new MutationObserver(() => work.count++);
    observer.observe(document.body, { subtree: true, attributes: true, childList: true, characterData: true });
    const request = window.requestAnimationFrame;
    window.requestAnimationFrame = (draw) => (work.count++, request(draw));
    window.work = { count: 0 };
    work.stop = () => {
        observer.disconnect();
        Object.assign(context, Object.fromEntries(originals));
        window.requestAnimationFrame = request;
    };";

/// Whether nothing was requested, drawn, changed or animated during several polls of the page's timer.
const IS_IDLE_JS: &str = "
    if (work.count !== work.seen) Object.assign(work, { seen: work.count, since: performance.now() });
    const isAnimated = document.getAnimations().some((animation) => animation.playState == 'running');
    return performance.now() - work.since > 400 && !isAnimated;";

const STAGE_PIXELS_JS: &str = "
    const canvas = document.querySelector('[role=main] canvas');
    const pixels = () => canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data;";

fn work_count(page: &Page) -> f64 {
    page.run_js("return work.count").as_f64().expect("a count")
}

#[wasm_bindgen_test]
async fn a_paused_page_draws_nothing_and_partial_repaints_leave_no_trace() {
    let page = Page::open().await;
    page.run_js(COUNT_WORK_JS);
    page.wait_until("playing draws", |page| work_count(page) > 500.0).await;
    page.pause().await;
    page.wait_until("the page is idle", |page| page.run_js(IS_IDLE_JS) == true).await;

    // After a lost context, the stage is repainted as a whole.
    let before = work_count(&page);
    page.run_js(&format!(
        "{STAGE_PIXELS_JS} window.partial = pixels();
         canvas.getContext('2d').reset();
         canvas.dispatchEvent(new Event('contextrestored'))"
    ));
    page.wait_until("the stage is repainted", |page| work_count(page) > before + 10.0).await;
    page.run_js("work.stop()");
    let differing = page.run_js(&format!(
        "{STAGE_PIXELS_JS}
         return pixels().filter((alpha, i) => i % 4 == 3 && Math.abs(alpha - partial[i]) > 200).length"
    ));
    assert_eq!(differing, 0, "pixels differ by more than antialiasing does");

    let paused_at = page.clock();
    page.click("button", "Play").await;
    page.wait_until("the run plays again", |page| page.clock() > paused_at).await;
}
