//! The three hints of the tour: each waits for its event, and none is shown to returning users.

use crate::page::{Device, Page};

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn three_hints_wait_for_their_events() {
    let page = Page::open_at(Device::DESKTOP, "").with_timeout_secs(60);
    page.wait_for_text("A write is committed. Crash the leader: select n5.");
    page.screenshot("hint-1-crash-the-leader");
    page.click("button", "Pause");
    page.click("button", "n5, …");
    page.press("k");
    page.wait_until("acting dismisses", |page| !page.text().contains("Crash the leader"));
    page.press("Escape");
    page.press("Space");
    page.wait_for_text("The cluster recovered. Now cut the link");
    page.screenshot("hint-2-cut-a-link");
    page.press("Space");
    page.find("button", "n4, …").hover();
    page.press("i");
    page.press("Space");
    page.wait_for_text("n4 has no quorum, so it cannot commit conflicting writes. Press “Heal all”.");
    page.screenshot("hint-3-heal");
    page.click("button", "Heal all");
    page.wait_for_text("All network and disk faults are healed");
    page.click("button", "Close");
    page.wait_for_text("End of the tour.");
    page.screenshot("hint-4-over");
    page.go("index.html");
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    assert!(!page.has("button", "Skip"), "not again in the same browser");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn hints_can_be_skipped_and_a_link_has_none() {
    let page = Page::open_at(Device::PHONE, "").with_timeout_secs(60);
    page.wait_for_text("Crash the leader");
    page.assert_fits_width();
    page.screenshot("hint-on-a-phone");
    page.click("button", "Skip");
    page.wait_until("it is gone", |page| !page.has("button", "Skip"));
    let other = Page::open(Device::DESKTOP).with_timeout_secs(40);
    other.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    assert!(!other.has("button", "Skip"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn opening_another_run_ends_the_hints() {
    let page = Page::open_at(Device::DESKTOP, "").with_timeout_secs(60);
    page.wait_for_text("Crash the leader: select n5.");
    page.press("Space");
    page.press("6");
    page.fill("textbox", "Script of this branch", "system zab\nuntil synced x4\nc1 put x 1\nuntil c1 done\nrun 1s");
    page.click("button", "Run");
    page.wait_until("another run is open", |page| {
        !page.text().contains("Leader election in a five-server ZooKeeper ensemble")
    });
    page.click("button", "Play");
    page.wait_for_text("1 kept");
    assert!(!page.has("button", "Skip"));
}
