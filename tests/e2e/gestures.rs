//! Real mouse and touch input, which the browser's hit testing, pointer capture and gesture recognition take part in.

use crate::page::{Device, Page};

fn script(page: &Page) -> String {
    page.press("6");
    let text = || page.find("textbox", "Script of this branch").value();
    page.wait_until("the script is written", |_| !text().is_empty());
    let text = text();
    page.press("6");
    text
}

fn centre(page: &Page, name: &str) -> (i32, i32) {
    page.find("button", name).centre()
}

/// Returns the point halfway between two buttons.
fn midpoint(page: &Page, one: &str, other: &str) -> (i32, i32) {
    let ((ax, ay), (bx, by)) = (centre(page, one), centre(page, other));
    ((ax + bx) / 2, (ay + by) / 2)
}

fn is_near(one: (i32, i32), other: (i32, i32)) -> bool {
    (one.0 - other.0).abs() <= 3 && (one.1 - other.1).abs() <= 3
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn mouse_gestures_move_select_zoom_and_edit_a_fault() {
    let page = Page::open_paused(Device::DESKTOP);
    let (x, y) = centre(&page, "n2, …");
    let to = (x - 130, y + 60);
    page.drag((x, y), to);
    page.wait_until("n2 is at the drop position", |page| is_near(centre(page, "n2, …"), to));
    page.double_click_at(to);
    page.wait_until("n2 is back in its place", |page| is_near(centre(page, "n2, …"), (x, y)));

    page.press("Escape");
    page.stroke(&[(x - 90, y - 90), (x + 70, y - 90), (x + 70, y + 70), (x - 70, y + 70), (x - 70, y - 60)]);
    page.wait_until("the lasso selects n2", |page| page.is_pressed("n2, …"));
    page.press("Escape");

    let width = |page: &Page| page.find("button", "n1, …").bounds()[2];
    let before = width(&page);
    page.control_wheel(centre(&page, "n1, …"), -300);
    page.wait_until("the node is larger", |page| width(page) > before * 1.3);
    page.press("0");
    page.wait_until("the zoom is reset", |page| (width(page) - before).abs() < 1.0);

    page.find("button", "n1, …").hover();
    page.press("k");
    let (x, y) = centre(&page, "crash n1…");
    page.drag((x, y), (x + 60, y));
    page.wait_until("moving the fault puts it ahead of the playhead", |page| !page.has_status("n1", "down"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn tapping_a_link_selects_it_without_cutting() {
    let page = Page::open_paused(Device::PHONE);
    // At the start, no message covers the link.
    page.press("Home");
    page.wait_until("the playhead is at the start", |page| page.clock() == 0.0);
    let ((ax, ay), (bx, by)) = (centre(&page, "n2, …"), centre(&page, "n3, …"));
    let cut_button = ((ax + bx) / 2, (ay + by) / 2);
    let is_selected = |page: &Page| page.is_pressed("link n2 n3");
    page.swipe(&[cut_button]);
    page.wait_until("the link is selected", is_selected);
    page.press("Escape");
    // A focused link shows its cut button.
    page.run_js("document.activeElement.blur()");
    page.wait_until("the cut button is gone", |page| !page.has("button", "Cut n2 n3"));
    page.long_press(cut_button);
    page.wait_until("the link is selected", is_selected);
    assert!(!script(&page).contains("cut"), "{}", script(&page));
    // A second tap on the selected link hits the cut button.
    page.swipe(&[cut_button]);
    page.wait_until("the link is cut", |page| page.has("button", "link n2 n3, cut"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn touch_gestures_move_zoom_and_cut() {
    let page = Page::open_paused(Device::PHONE);
    let from = centre(&page, "n2, …");
    let to = (from.0 - 20, from.1 - 60);
    page.swipe(&[from, to]);
    page.wait_until("n2 is at the drop position", |page| is_near(centre(page, "n2, …"), to));
    let width = |page: &Page| page.find("button", "n1, …").bounds()[2];
    let before = width(&page);
    let middle = (195, 250);
    page.pinch(middle, 40, 90);
    page.wait_until("the node is larger", |page| width(page) > before * 1.3);
    page.run_js("document.activeElement.blur()");
    page.pinch(middle, 160, 40);
    page.click("button", "Cut links");
    let (x, y) = midpoint(&page, "n1, …", "n3, …");
    page.swipe(&[(x - 30, y - 4), (x, y), (x + 30, y + 4)]);
    page.swipe(&[(x - 4, y - 30), (x, y), (x + 4, y + 30)]);
    page.wait_until("the link is cut", |page| page.has("button", "link n1 n3, cut"));
    page.assert_fits_width();
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[test]
    #[ignore = "needs the built page: `cargo xtask e2e`"]
    fn touch_gestures_open_the_sheet_select_and_measure() {
        let page = Page::open_paused(Device::PHONE);
        let top = |page: &Page| page.find("button", "Resize the panel").bounds()[1];
        let closed = top(&page);
        let (x, y) = centre(&page, "Resize the panel");
        page.swipe(&[(x, y), (x, y - 60), (x, y - 110)]);
        page.wait_until("the sheet covers a third of the screen", |page| closed - top(page) > 90.0);
        page.click("button", "Resize the panel");
        page.wait_until("the sheet covers most of the screen", |page| closed - top(page) > 280.0);
        page.click("button", "Resize the panel");
        page.wait_until("the sheet is closed", |page| (closed - top(page)).abs() < 2.0);
        page.assert_fits_width();

        page.long_press(centre(&page, "n2, …"));
        page.find("toolbar", "n2");
        let action = page.find("button", "Isolate");
        assert!(action.bounds()[3] >= 44.0, "{:?}", action.bounds());
        page.press("Escape");
        page.wait_until("nothing is selected", |page| !page.has("toolbar", "n2"));
        page.swipe(&[centre(&page, "c1, …")]);
        page.find("toolbar", "c1");
        page.press("Escape");

        page.click("button", "Menu");
        page.click("button", "Measure");
        page.wait_for_text("Drag over the timeline to measure.");
        let [left, top, width, height] = page.find("slider", "Timeline").bounds();
        page.swipe(&[0.2, 0.4, 0.8].map(|fraction| ((left + width * fraction) as i32, (top + height + 24.0) as i32)));
        page.wait_for_text("messages,");
    }
}
