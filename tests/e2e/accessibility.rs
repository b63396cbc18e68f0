//! axe-core finds no accessibility violation in the page's main states.

use std::fmt::Write as _;
use std::{env, fs};

use crate::page::{Device, Page};

/// Fails with each violated rule and the elements that violate it.
#[track_caller]
pub fn assert_accessible(page: &Page, state: &str) {
    let file = env::var("NETSPLIT_AXE").expect("`cargo xtask e2e` says where axe-core is");
    if page.run_js("return !window.axe") == true {
        page.run_js(&fs::read_to_string(&file).unwrap_or_else(|error| panic!("{file}: {error}")));
    }
    let found = page.run_js_async(
        "const done = arguments[arguments.length - 1];
         // An element that is still fading in has not reached its final contrast.
         const isFinite = (animation) => animation.effect.getComputedTiming().iterations !== Infinity;
         const fading = document.getAnimations().filter(isFinite);
         const message = (node) => [...node.any, ...node.all, ...node.none][0]?.message ?? '';
         Promise.allSettled(fading.map((one) => one.finished)).then(() =>
             axe.run(document, { resultTypes: ['violations'] })).then(
             (result) => done(result.violations.map((rule) => ({
                 rule: rule.id, help: rule.help,
                 at: rule.nodes.map((node) => node.html + ' — ' + message(node)),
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
    page.wait_until("n2 is isolated", |page| page.has("button", "link n1 n2, cut"));
    assert_accessible(&page, &format!("{name}, partitioned"));
    page.click("switch", "Details");
    page.find("button", "n2, …").click();
    assert_accessible(&page, &format!("{name}, the default level"));
    page.click("button", "Why?");
    page.wait_until("the answer is complete", |page| page.has("region", "Why?") && !page.has("button", "Stop"));
    assert_accessible(&page, &format!("{name}, an answer"));
    page.press("?");
    assert_accessible(&page, &format!("{name}, the shortcuts"));
    page.press("Escape");
    for buttons in [&["Scenarios"][..], &["Menu", "Options"]] {
        for button in buttons {
            page.click("button", button);
            assert_accessible(&page, &format!("{name}, {button}"));
        }
        page.press("Escape");
    }
    for key in ["2", "4", "6"] {
        page.press(key);
        assert_accessible(&page, &format!("{name}, drawer {key}"));
        page.press(key);
    }
    page.press("9");
    assert_accessible(&page, &format!("{name}, the Fuzz view"));
    page.choose("Seeded bug", "ack_before_sync");
    page.click("button", "Find a bug");
    page.find("button", "Replay");
    assert_accessible(&page, &format!("{name}, a counterexample"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn no_axe_violations_on_a_desktop() {
    check_main_states(Device::DESKTOP, "desktop, light");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn no_axe_violations_on_a_phone() {
    check_main_states(Device::PHONE.dark(), "phone, dark");
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[test]
    #[ignore = "needs the built page: `cargo xtask e2e`"]
    fn no_axe_violations_in_the_other_themes() {
        check_main_states(Device::PHONE, "phone, light");
        check_main_states(Device::DESKTOP.dark(), "desktop, dark");
    }

    #[test]
    #[ignore = "needs the built page: `cargo xtask e2e`"]
    fn no_axe_violations_on_a_projector() {
        let page = Page::open_paused(Device::PROJECTOR);
        page.press("p");
        page.find("button", "Exit");
        assert_accessible(&page, "projector with Details");
        page.press("d");
        assert_accessible(&page, "projector");
    }

    #[test]
    #[ignore = "needs the built page: `cargo xtask e2e`"]
    fn two_runs_are_accessible_on_a_desktop_and_a_phone() {
        let page = Page::open_at(Device::DESKTOP, "#both=etcd/long_pause~consul/paused_holder");
        page.wait_for_text("So far clients got the same responses");
        page.press("End");
        page.click("button", "Pause");
        page.wait_for_text("First difference");
        assert_accessible(&page, "two runs");
        page.click("switch", "Details");
        page.wait_for_text("Up to ");
        assert_accessible(&page, "two runs with Details");
        page.emulate(Device::PHONE);
        assert_accessible(&page, "two runs on a phone");
        page.find("region", "Differences").focus();
        page.press("ArrowRight");
        page.wait_until("the arrow keys scroll the table of differences", |page| {
            page.run_js("return document.activeElement.scrollLeft > 0") == true
        });
    }
}
