//! Outages and "Why?": the missing requirement, the effect of healing, and causes tested by re-running.

use super::page::{Device, Page};

/// Two of three servers are up, but the link between them is cut.
const OUTAGE: &str =
    "system zab\noption voters 3\noption clients 1\nuntil established\ncrash n3\nuntil established\ncut n1 n2\nrun 60s";

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_outage_is_shown_first_and_healed_by_a_button() {
    for (view, picture) in [(Device::DESKTOP, "why-1-missing"), (Device::PHONE, "why-1-missing-phone")] {
        let page = Page::open_script(view, OUTAGE).with_timeout_secs(40);
        page.wait_for_text("No leader: n1 and n2 would be a quorum but cannot reach each other; n3 is down");
        page.wait_for_text("The link between n1 and n2 is cut");
        page.wait_until("the effect of healing is predicted", |page| page.text().contains("leader after"));
        page.find("button", "Restart");
        page.screenshot(picture);
        page.click("button", "Heal");
        page.press("Space");
        page.wait_until("a leader is elected", |page| !page.text().contains("No leader"));
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_cause_is_tested_and_its_rerun_opens_as_a_branch() {
    let page = Page::open_script(Device::DESKTOP, OUTAGE).with_timeout_secs(40);
    page.wait_for_text("No leader:");
    page.press("w");
    page.find("region", "Why?");
    page.wait_for_text("Causes (tested by re-running");
    page.wait_for_text("n3 crashes");
    page.screenshot("why-2-proven");
    page.click("button", "If the link between n1 and n2 had not been cut…");
    page.wait_for_text("Created a new branch; the previous one is kept");
    page.wait_until("the branch has no fault to heal", |page| !page.has("button", "Heal"));
    page.press("Escape");
    page.wait_until("the answer is closed", |page| !page.has("region", "Why?"));
}
