//! Two runs side by side, and the CAP comparison.

use crate::accessibility::assert_accessible;
use crate::page::{Device, Page};

const PRE_VOTE: &str = "#both=etcd/deposed_by_a_guest~etcd/guest_asks_first";
const LOCKS: &str = "#both=etcd/long_pause~consul/paused_holder";

/// Opens two runs and pauses them at the end of the longer one.
fn open_paused_at_end(view: Device, address: &str) -> Page {
    let page = Page::open_at(view, address).with_timeout_secs(60);
    page.wait_until("both run", |page| {
        page.run_js("return document.querySelectorAll('.half .pin').length > 8") == true
    });
    page.press("End");
    page.press("Space");
    page.wait_until("the run is paused", |page| page.has("button", "Play") || page.has("button", "播放"));
    page
}

fn down_count(page: &Page) -> usize {
    page.all("button").iter().filter(|element| element.name.ends_with("down")).count()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn differing_options_and_events_are_shown() {
    let page = open_paused_at_end(Device::DESKTOP, PRE_VOTE);
    page.find("region", "left run: etcd");
    page.find("region", "right run: etcd");
    page.wait_for_text("n3: campaigns");
    for text in [
        "pre_vote off",
        "pre_vote on",
        "Next events",
        "So far clients got the same responses in both runs, within one second.",
    ] {
        page.wait_for_text(text);
    }
    assert!(page.unnamed_controls().is_empty(), "{:?}", page.unnamed_controls());
    assert_accessible(&page, "two runs");
    page.screenshot("pair-1-settings");
    page.press("p");
    page.emulate(Device::PROJECTOR);
    page.assert_fits_width();
    page.screenshot("pair-2-projector");
    page.press("Escape");
    page.wait_until("the bar is back", |page| page.has("button", "Present"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_fault_is_mirrored_and_a_link_has_both_runs() {
    let page = open_paused_at_end(Device::DESKTOP, "#both=etcd/opening~consul/opening");
    page.find("button", "n1, …").focus();
    page.press("k");
    page.wait_until("the leader is down in both runs", |page| down_count(page) == 2);
    page.press("Control+z");
    page.wait_until("undo restores both leaders", |page| down_count(page) == 0);
    page.find("button", "n1, …").focus();
    page.press("k");
    page.wait_until("both leaders are down again", |page| down_count(page) == 2);
    page.click("button", "Share");
    page.wait_until("the address has both", |page| page.address().contains("~v1."));
    let (address, clock) = (page.address(), page.clock());
    let other = Page::open_at(Device::DESKTOP.dark(), address.trim_start_matches('/')).with_timeout_secs(60);
    other.wait_until("both are as they were left", |page| down_count(page) == 2);
    assert_eq!(other.clock(), clock);
    other.screenshot("pair-3-shared-dark");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn from_one_run_to_two_and_back() {
    let page = Page::open_paused(Device::DESKTOP).with_timeout_secs(60);
    page.find("button", "n3, …").focus();
    page.press("k");
    page.wait_for_text("n3 crashes");
    page.click("button", "Scenarios");
    page.leave_by(|| page.click("link", "Compare side by side"));
    page.wait_until("the run is there twice", |page| down_count(page) == 2);
    page.leave_by(|| page.click("link", "Open separately"));
    page.wait_until("the single-run page is open", |page| page.has("main", "Cluster") && down_count(page) == 1);
    page.back();
    page.wait_until("the side-by-side page is back", |page| down_count(page) == 2);
    page.back();
    page.wait_until("the original page is back", |page| page.has("main", "Cluster") && down_count(page) == 1);
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_file_with_two_runs_opens_both() {
    let page = Page::open_paused(Device::DESKTOP).with_timeout_secs(60);
    page.leave_by(|| {
    page.run_js(
        "const data = new DataTransfer();
         data.items.add(new File(['system etcd\\nrun 5s\\n\\r\\n Beside\\r\\nsystem consul\\nrun 5s\\n'], 'two-runs.txt'));
         window.dispatchEvent(new DragEvent('drop', { dataTransfer: data, cancelable: true, bubbles: true }))",
    );
    });
    page.find("region", "left run: etcd");
    page.find("region", "right run: Consul");
    assert_eq!(page.clock(), 0.0);
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_cap_comparison_measures_every_system() {
    let page = Page::open_at(Device::DESKTOP, "#both=partition").with_timeout_secs(90);
    page.find("button", "Save chart");
    assert_eq!(page.run_js("return document.querySelectorAll('.partition tbody tr').length"), 12);
    assert_accessible(&page, "one partition");
    page.screenshot("pair-4-partition");
    page.wait_for_text("CP writes; sequential reads, can be stale");
    page.emulate(Device::PHONE);
    page.wait_until("the comparison fits a phone", |page| {
        page.run_js("return [...document.querySelectorAll('.partition, .partition .wide')].every((e) => e.scrollWidth <= e.clientWidth)") == true
    });
    page.emulate(Device::DESKTOP);
    // The last cell with this class in the first row counts the lost writes of asynchronous replication.
    page.leave_by(|| {
        page.run_js("[...document.querySelectorAll('.partition tbody tr:first-child .bad-text a')].at(-1).click()");
    });
    page.wait_until("the run opens", |page| page.has("main", "Cluster"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn two_runs_on_a_phone_and_in_chinese() {
    let page = open_paused_at_end(Device::PHONE, LOCKS);
    page.assert_fits_width();
    assert_accessible(&page, "two runs on a phone");
    page.screenshot("pair-5-phone");
    page.wait_for_text("Up to ");
    page.find("region", "Differences").focus();
    page.press("ArrowRight");
    page.wait_until("the arrow keys scroll the table of differences", |page| {
        page.run_js("return document.querySelector('.differs').scrollLeft > 0") == true
    });
    let page = open_paused_at_end(Device::DESKTOP.dark(), LOCKS);
    page.click("button", "中文");
    page.find("region", "左侧运行：etcd");
    page.wait_for_text("GC 停顿导致丢锁，fencing token 拦住迟到的写入");
    page.screenshot("pair-6-chinese-dark");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_difference_is_updated_while_playing() {
    let page = Page::open_at(Device::DESKTOP, LOCKS).with_timeout_secs(60);
    page.wait_for_text("Up to ");
    page.press("End");
    page.wait_for_text("First difference: c2 lock printer");
    assert!(page.has("button", "Pause"));
}
