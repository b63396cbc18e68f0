//! Service discovery in the page: the tables of requests per instance and of each registry's contents.

use crate::page::{Device, Page};

const SERVICE: &str = "system etcd\noption clients 0\noption instances 3\noption callers 1\noption rate 50\nrun 6s\n";
const FIRST_ROW_JS: &str = "return [...document.querySelectorAll('.side .counted tbody tr:first-child > *')].map((cell) => cell.textContent).join('|')";

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn requests_are_counted_per_instance() {
    for (view, name) in [(Device::DESKTOP, "services-1-desktop"), (Device::PHONE, "services-2-phone")] {
        let page = Page::open_script(view, SERVICE).with_timeout_secs(40);
        page.find("button", "i3, …");
        page.press("5");
        let table = page.find("table", "Requests per instance");
        let rows = table.text();
        assert!(["i1", "i2", "i3"].iter().all(|instance| rows.contains(instance)), "{rows}");
        page.assert_fits_width();
        page.screenshot(name);
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn divergent_servers_are_marked_and_the_checker_reports_a_stale_read() {
    let script = "system nacos\noption judged on\nrun 1s\nc1 register a\nrun 3s\nc1 register b\nrun 100ms\nc2 instance b c1\nrun 100ms\n";
    let page = Page::open_script(Device::DESKTOP, script).with_timeout_secs(40);
    page.wait_for_text("no valid order of the operations explains");
    page.wait_until("the differing instance is first", |page| page.run_js(FIRST_ROW_JS) == "≠ b c1|✓|–|–|n1");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_failed_host_is_listed_first_in_the_catalog() {
    let script = "system consul\nrun 12s\nc3 register web\nrun 1s\ncrash c3 power\nrun 30s\n";
    let page = Page::open_script(Device::DESKTOP, script).with_timeout_secs(40);
    page.wait_until("c3 is first", |page| page.run_js(FIRST_ROW_JS) == "c3|✕ critical|web: critical");
}
