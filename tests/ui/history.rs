//! The History view of a simulated run: verdicts, and the link from an unexplained operation to its messages.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

/// Opens the history of a run that loses an acknowledged write, which makes a later read non-linearizable.
pub async fn open_non_linearizable_run() -> Page {
    let page = Page::open_at("#replication/ack_before_sync").await;
    page.pause().await;
    page.press("8").await;
    page.wait_for_text("First error").await;
    page
}

#[wasm_bindgen_test]
async fn an_unexplained_operation_links_to_its_messages() {
    let page = open_non_linearizable_run().await;
    page.wait_for_text("Consistent so far").await;
    page.click("button", "First error").await;
    page.wait_for_text("Not linearizable: no order explains c2, get x → not found").await;
    page.wait_for_text("No order explains this response").await;
    // Deselect the operation, then find it by clicking on the canvas.
    let canvas = page.find("application", "History: one row per client…").await;
    canvas.focus().await;
    page.press("Escape").await;
    page.wait_for_text("Point at an operation").await;
    let [left, top, width, height] = canvas.bounds();
    let points = (0..20).flat_map(|step| [0.62, 0.72, 0.82, 0.92].map(|down| (0.95 - 0.04 * f64::from(step), down)));
    let is_selected = || page.text().contains("No order explains this response");
    for (across, down) in points.take_while(|_| !is_selected()) {
        page.click_at(((left + width * across) as i32, (top + height * down) as i32)).await;
    }
    assert!(is_selected(), "a click on the canvas selects the operation");
    page.click("button", "Show messages").await;
    page.find("application", "Space-time diagram…").await;
    page.wait_for_text("Why?").await;
    page.wait_for_text("get x").await;
}

#[wasm_bindgen_test]
async fn the_history_is_navigated_by_keyboard() {
    let page = open_non_linearizable_run().await;
    let canvas = page.find("application", "History: one row per client…").await;
    canvas.focus().await;
    page.press("e").await;
    page.wait_for_text("No order explains this response").await;
    page.press("ArrowLeft").await;
    page.wait_for_text("Position 1 of 1").await;
    page.press("ArrowDown").await;
    page.wait_for_text("No order explains this response").await;
    // The list has the same operations as text.
    let lines = page.names("option");
    assert!(lines.iter().any(|line| line.contains("c2") && line.contains("get x → not found")), "{lines:?}");
    page.press("Enter").await;
    page.find("application", "Space-time diagram…").await;
}

/// Returns the mean brightness of what is drawn on the history's canvas, from 0 to 255.
fn canvas_brightness(page: &Page) -> f64 {
    let mean = page.run_js(
        "const canvas = document.querySelector('canvas[aria-label^=History]');
         const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
         let [sum, weight] = [0, 0];
         for (let i = 0; i < data.length; i += 4) {
             sum += data[i + 1] * data[i + 3];
             weight += data[i + 3];
         }
         return sum / weight",
    );
    mean.as_f64().expect("a number")
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    /// A partial transfer violates the bank model, and a reused token violates the fenced-lock model.
    #[wasm_bindgen_test]
    async fn transactions_locks_and_registries_are_checked() {
        for (scenario, model, violation) in [
            ("two_phase_commit/no_overlooked", ", bank model", "Not linearizable: no order explains c1, read a b"),
            ("mutex/unlock_by_anyone", ", mutex model", "Not linearizable: no order explains n1 t2, unlock a"),
            (
                "lock_queue/volatile_tokens",
                ", fenced-lock model",
                "Not linearizable: no order explains c3, lock printer",
            ),
            ("nacos/own_registration", "Checked for: linearizable", "Not linearizable: no order explains c2"),
        ] {
            let page = Page::open_run(&format!("#{scenario}")).await;
            page.press("8").await;
            page.wait_for_text(model).await;
            page.press("End").await;
            page.wait_for_text(violation).await;
        }
    }

    #[wasm_bindgen_test]
    async fn the_history_fits_the_window_and_is_redrawn_in_the_dark_theme() {
        let page = open_non_linearizable_run().await;
        page.click("button", "First error").await;
        page.wait_for_text("No order explains this response").await;
        page.assert_fits_width();
        page.assert_controls_are_named();
        page.wait_until("the canvas is light", |page| canvas_brightness(page) > 150.0).await;
        page.choose_from_menu("Light or dark theme").await;
        page.wait_until("the canvas is dark", |page| canvas_brightness(page) < 100.0).await;
        // A longer history, with faults and concurrent clients.
        page.go("#zab/two_partitions_in_turn").await;
        page.wait_for_text("by 3 clients").await;
        page.press("End").await;
        page.find("button", "Play").await;
        page.assert_fits_width();
    }
}
