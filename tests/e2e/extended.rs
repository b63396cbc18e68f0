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
fn the_selections_card_stays_between_the_stage_and_the_playback_controls() {
    let page = Page::open(phone(390, 844));
    page.find("button", "n2, …");
    page.click("button", "Pause");
    for (width, height) in SIZES {
        page.emulate(phone(width, height));
        for selected in ["n2, …", "link n1 n3…"] {
            page.find("button", selected).focus();
            page.press("Enter");
            let here = format!("{selected} at {width}x{height}");
            page.wait_until(&format!("the card of {here}"), |page| {
                let (dock, card) = (page.find("toolbar", "Timeline").bounds(), right_and_bottom(page, ".stage-card"));
                dock[1] + dock[3] <= f64::from(height) && card.1 <= dock[1] && card.0 <= f64::from(width)
            });
            page.click("button", "More");
            let last_action = ".action-row-more > :last-child";
            page.run_js(&format!("document.querySelector('{last_action}').scrollIntoView({{ block: 'nearest' }})"));
            let [last, card] = [last_action, ".stage-card"].map(|part| right_and_bottom(&page, part).1);
            assert!(last <= card, "the last action is reachable: {here}");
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
    page.wait_until("the bar is hidden", |page| !page.has("button", "Share"));
    page.assert_fits_width();
}
