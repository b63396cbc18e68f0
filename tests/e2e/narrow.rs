//! Phones in both orientations, and windows as short as at 200 % zoom: the essential controls stay visible.

use crate::page::{Device, Page};

const SIZES: [(u32, u32); 8] =
    [(390, 844), (360, 640), (390, 600), (375, 548), (667, 375), (844, 390), (640, 400), (720, 450)];

fn phone(width: u32, height: u32) -> Device {
    Device { width, height, density: 1, ..Device::PHONE }
}

/// Returns the right and bottom edges of the first element that matches `selector`.
fn right_and_bottom(page: &Page, selector: &str) -> (f64, f64) {
    let rect = page.run_js(&format!(
        "const r = document.querySelector('{selector}').getBoundingClientRect(); return [r.right, r.bottom]"
    ));
    (rect[0].as_f64().unwrap_or_default(), rect[1].as_f64().unwrap_or_default())
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn playback_controls_stay_visible_below_the_sheet() {
    let page = Page::open(phone(390, 844)).with_timeout_secs(40);
    page.find("button", "n2, …");
    page.click("button", "Pause");
    for (width, height) in SIZES {
        page.emulate(phone(width, height));
        for selected in ["n2, …", "link n1 n3…"] {
            page.find("button", selected).focus();
            page.press("Enter");
            let here = format!("{selected} at {width}x{height}");
            page.wait_until(&format!("the sheet of {here}"), |page| {
                let (dock, sheet) = (page.find("toolbar", "Timeline").bounds(), right_and_bottom(page, ".sheet"));
                let above = if width > height { dock[1] } else { right_and_bottom(page, ".tracks").1 - 72.0 };
                dock[1] + dock[3] <= f64::from(height) && sheet.1 <= above + 1.0 && sheet.0 <= f64::from(width)
            });
            page.click("button", "More");
            page.run_js("document.querySelector('.sheet').scrollTop = 1e4");
            let actions = page.find("toolbar", if selected.starts_with("link") { "n1 n3" } else { "n2" }).bounds();
            assert!(
                actions[1] + actions[3] <= right_and_bottom(&page, ".sheet").1,
                "the last action is reachable: {here}"
            );
            page.run_js("document.querySelector('.sheet').scrollTop = 0");
            page.click("button", "More");
        }
        page.assert_fits_width();
        let stage = page.find("main", "Cluster").bounds();
        assert!(stage[3] >= 200.0, "{stage:?} at {width}x{height}");
        page.screenshot(&format!("low-{width}x{height}"));
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_menu_opens_at_its_top_and_starts_presentation_mode() {
    let page = Page::open(Device::PHONE).with_timeout_secs(40);
    page.click("button", "Menu");
    page.find("dialog", "Scenarios");
    assert_eq!(page.run_js("return document.querySelector('.panel-body').scrollTop"), 0);
    page.click("button", "Present");
    page.find("button", "Exit");
    page.assert_fits_width();
    page.screenshot("present-phone");
    page.click("button", "Exit");
    page.find("button", "Menu");
}
