//! A paused page draws nothing, and a playing one repaints only the changed areas.

use crate::page::{Device, Page};

/// Counts the animation frame requests that have not run yet, and all calls that draw on a canvas.
const COUNT_WORK_JS: &str = "
    window.work = { pending: 0, calls: 0 };
    const request = window.requestAnimationFrame;
    window.requestAnimationFrame = (draw) => {
        work.pending++, work.calls++;
        return request((now) => { work.pending--; draw(now); });
    };
    for (const name of ['clearRect', 'fill', 'stroke', 'fillText', 'setTransform']) {
        const original = CanvasRenderingContext2D.prototype[name];
        CanvasRenderingContext2D.prototype[name] = function (...values) { work.calls++; return original.apply(this, values); };
    }";

/// Whether nothing is requested, drawn, changed or animated during several polls of the page's timer.
const IS_AT_REST_JS: &str = "
    const done = arguments[arguments.length - 1], calls = work.calls;
    let isChanged = false;
    const observer = new MutationObserver(() => isChanged = true);
    observer.observe(document.body, { subtree: true, attributes: true, childList: true, characterData: true });
    setTimeout(() => {
        observer.disconnect();
        const isAnimated = document.getAnimations().some((animation) => animation.playState == 'running');
        done(work.pending == 0 && work.calls == calls && !isChanged && !isAnimated);
    }, 400);";

const STAGE_PIXELS_JS: &str = "
    const canvas = document.querySelector('.stage canvas');
    const pixels = () => canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data;";

fn calls(page: &Page) -> u64 {
    page.run_js("return work.calls").as_u64().expect("a count")
}

fn wait_for_rest(page: &Page) {
    page.wait_until("the page is at rest", |page| page.run_js_async(IS_AT_REST_JS) == true);
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_paused_page_draws_nothing_and_partial_repaints_leave_no_trace() {
    let page = Page::open(Device::DESKTOP).with_timeout_secs(40);
    page.find("button", "n1, …");
    page.run_js(COUNT_WORK_JS);
    page.wait_until("playing draws", |page| calls(page) > 200);
    page.click("button", "Pause");
    wait_for_rest(&page);

    // After a lost context, the stage is repainted as a whole.
    let before = calls(&page);
    page.run_js(&format!(
        "{STAGE_PIXELS_JS} window.partial = pixels();
         canvas.getContext('2d').reset();
         canvas.dispatchEvent(new Event('contextrestored'))"
    ));
    page.wait_until("the stage is repainted", |page| calls(page) > before + 10);
    let differing = page.run_js(&format!(
        "{STAGE_PIXELS_JS} return pixels().filter((alpha, i) => i % 4 == 3 && Math.abs(alpha - partial[i]) > 200).length"
    ));
    assert_eq!(differing, 0, "pixels differ by more than antialiasing does");

    let paused_at = page.clock();
    page.click("button", "Play");
    page.wait_until("it plays again", |page| page.clock() > paused_at);
}
