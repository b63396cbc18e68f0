//! The exact layout on phones, in short windows and on a projector. Only `cargo xtask test --all` runs these tests.

use crate::page::{Device, Page};

/// Phones in both orientations, and windows as short as at 200 % zoom.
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
    let page = Page::open(phone(390, 844));
    page.find("button", "n2, …");
    page.click("button", "Pause");
    for (width, height) in SIZES {
        page.emulate(phone(width, height));
        for selected in ["n2, …", "link n1 n3…"] {
            page.find("button", selected).focus();
            page.press("Enter");
            let here = format!("{selected} at {width}x{height}");
            page.wait_until(&format!("the sheet of {here}"), |page| {
                let (dock, sheet) =
                    (page.find("toolbar", "Timeline").bounds(), right_and_bottom(page, ".bottom-sheet"));
                let above = if width > height { dock[1] } else { right_and_bottom(page, ".tracks").1 - 72.0 };
                dock[1] + dock[3] <= f64::from(height) && sheet.1 <= above + 1.0 && sheet.0 <= f64::from(width)
            });
            page.click("button", "More");
            page.run_js("document.querySelector('.bottom-sheet').scrollTop = 1e4");
            let actions = page.find("toolbar", if selected.starts_with("link") { "n1 n3" } else { "n2" }).bounds();
            assert!(
                actions[1] + actions[3] <= right_and_bottom(&page, ".bottom-sheet").1,
                "the last action is reachable: {here}"
            );
            page.run_js("document.querySelector('.bottom-sheet').scrollTop = 0");
            page.click("button", "More");
        }
        page.assert_fits_width();
        let stage = page.find("main", "Cluster").bounds();
        assert!(stage[3] >= 200.0, "{stage:?} at {width}x{height}");
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_page_fits_a_phone_and_a_desktop_in_light_and_dark() {
    let page = Page::open(Device::PHONE);
    for view in
        [Device::PHONE, Device::PHONE.dark(), Device::DESKTOP, Device::DESKTOP.dark(), Device::DESKTOP.reduced_motion()]
    {
        page.emulate(view);
        page.find("heading", "Netsplit");
        page.assert_fits_width();
        assert_eq!(page.run_js("return innerWidth"), view.width, "{view:?}");
        assert_eq!(page.run_js("return devicePixelRatio"), view.density, "{view:?}");
        assert_eq!(page.run_js("return matchMedia('(prefers-color-scheme: dark)').matches"), view.dark, "{view:?}");
        assert_eq!(
            page.run_js("return matchMedia('(prefers-reduced-motion)').matches"),
            view.reduced_motion,
            "{view:?}"
        );
    }
    assert!(page.unnamed_controls().is_empty());
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_presentation_fits_a_projector_and_its_text_is_large() {
    let page = Page::open_paused(Device::PROJECTOR);
    page.press("p");
    page.find("button", "Exit");
    page.assert_fits_width();
    let size = "return parseFloat(getComputedStyle(document.querySelector('.projector-caption span')).fontSize)";
    assert!(page.run_js(size).as_f64() >= Some(32.0), "the caption has {} px", page.run_js(size));
    let labels = page.run_js("return document.querySelectorAll('.projector-ruler span').length");
    assert!(labels.as_u64().is_some_and(|count| count <= 6), "{labels}");
    let smallest = page.run_js(
        "const hasText = (e) => [...e.childNodes].some((n) => n.nodeType == 3 && n.textContent.trim());
         const isShown = (e) => e.getClientRects().length && !e.closest('.visually-hidden, kbd, svg');
         const texts = [...document.querySelectorAll('.presenting *')].filter((e) => hasText(e) && isShown(e));
         return Math.min(...texts.map((e) => parseFloat(getComputedStyle(e).fontSize) * e.currentCSSZoom))",
    );
    assert!(smallest.as_f64() >= Some(24.0), "the smallest text has {smallest} px");

    page.go("index.html#both=etcd/deposed_by_a_guest~etcd/guest_asks_first");
    page.wait_for_text("pre_vote on");
    page.press("p");
    page.wait_until("the bar is hidden", |page| !page.has("button", "Present"));
    page.assert_fits_width();
}
