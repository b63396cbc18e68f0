//! axe-core finds no accessibility violation in the page's main states.

use std::fmt::Write as _;
use std::{env, fs};

use serde_json::Value;

use crate::page::{Device, Page};

/// Fails with each violated rule and the elements that violate it.
#[track_caller]
pub fn assert_accessible(page: &Page, state: &str) {
    let file = env::var("NETSPLIT_AXE").expect("`cargo xtask e2e` says where axe-core is");
    page.run_js(&fs::read_to_string(&file).unwrap_or_else(|error| panic!("{file}: {error}")));
    let found = page.run_js_async(
        "const done = arguments[arguments.length - 1];
         // An element that is still fading in has not reached its final contrast.
         const fading = document.getAnimations().filter((one) => one.effect.getComputedTiming().iterations !== Infinity);
         Promise.allSettled(fading.map((one) => one.finished)).then(() =>
             axe.run(document, { resultTypes: ['violations'] })).then(
             (result) => done(result.violations.map((rule) => ({
                 rule: rule.id, help: rule.help,
                 at: rule.nodes.map((node) => node.html + ' — ' + (node.any[0]?.message ?? node.all[0]?.message ?? node.none[0]?.message ?? '')),
             }))),
             (error) => done('' + error))",
    );
    let violations = found.as_array().unwrap_or_else(|| panic!("axe did not run: {found}"));
    if violations.is_empty() {
        return;
    }
    let mut text = format!("{state}:");
    for violation in violations {
        let _ = write!(text, "\n  {}: {}", violation["rule"], violation["help"]);
        for node in violation["at"].as_array().into_iter().flatten().take(4) {
            let _ = write!(text, "\n    {}", node.as_str().unwrap_or_default().replace('\n', " "));
        }
    }
    panic!("{text}");
}

fn check_main_states(view: Device, name: &str) {
    let page = Page::open_paused(view);
    assert_accessible(&page, &format!("{name}, at rest"));
    page.find("button", "n2, …").click();
    assert_accessible(&page, &format!("{name}, a node selected"));
    page.press("i");
    page.press("Escape");
    page.wait_until("n2 is cut off", |page| page.has("button", "link n1 n2, cut"));
    assert_accessible(&page, &format!("{name}, parted"));
    page.press("?");
    assert_accessible(&page, &format!("{name}, the keys"));
    page.press("Escape");
    for panel in ["Scenarios", "Options"] {
        if view.is_phone {
            page.click("button", "Menu");
        }
        if !view.is_phone || panel == "Options" {
            page.click("button", panel);
        }
        assert_accessible(&page, &format!("{name}, {panel}"));
        page.press("Escape");
    }
    for key in ["2", "4", "6"] {
        page.press(key);
        assert_accessible(&page, &format!("{name}, drawer {key}"));
        page.press(key);
    }
    page.press("9");
    assert_accessible(&page, &format!("{name}, a hunt to be begun"));
    page.choose("Seeded bug", "ack_before_sync");
    page.click("button", "Find a bug");
    page.find("button", "Replay");
    assert_accessible(&page, &format!("{name}, what a hunt found"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn no_axe_violations_on_a_desktop() {
    check_main_states(Device::DESKTOP, "desktop, light");
    check_main_states(Device::DESKTOP.dark(), "desktop, dark");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn no_axe_violations_on_a_phone() {
    check_main_states(Device::PHONE, "phone, light");
    check_main_states(Device::PHONE.dark(), "phone, dark");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn no_axe_violations_on_a_projector() {
    let page = Page::open_paused(Device::PROJECTOR);
    page.press("p");
    page.find("button", "Exit");
    assert_accessible(&page, "projector");
    let size: Value = page.run_js("return getComputedStyle(document.querySelector('.caption-band span')).fontSize");
    let pixels: f64 = size.as_str().unwrap_or_default().trim_end_matches("px").parse().unwrap_or_default();
    assert!(pixels >= 32.0, "{size}");
}
