//! Callers and instances of a service: what becomes of calls is told over time and in tables; and so is what registries know.

use crate::page::{Page, View};

const SERVICE: &str = "system etcd\noption clients 0\noption instances 3\noption callers 1\noption rate 50\nrun 6s\n";
const FIRST_ROW: &str = "return [...document.querySelectorAll('.side .counted tbody tr:first-child > *')].map((cell) => cell.textContent).join('|')";

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn calls_are_told_by_instance() {
    for (view, name) in [(View::DESKTOP, "services-1-desktop"), (View::PHONE, "services-2-phone")] {
        let page = Page::open_script(view, SERVICE).patient(40);
        page.find("button", "i3, …");
        page.press("5");
        let table = page.find("table", "Requests per instance");
        let rows = table.text();
        assert!(["i1", "i2", "i3"].iter().all(|instance| rows.contains(instance)), "{rows}");
        page.fits();
        page.screenshot(name);
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn servers_that_differ_are_marked_and_a_judge_says_what_a_client_missed() {
    let script = "system nacos\noption judged on\nrun 1s\nc1 register a\nrun 3s\nc1 register b\nrun 100ms\nc2 instance b c1\nrun 100ms\n";
    let page = Page::open_script(View::DESKTOP, script).patient(40);
    page.wait_for_text("no valid order of the operations explains");
    page.wait_until("the differing instance is first", |page| page.run(FIRST_ROW) == "≠ b c1|✓|–|–|n1");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_failed_host_stands_first_in_the_catalog() {
    let script = "system consul\nrun 12s\nc3 register web\nrun 1s\ncrash c3 power\nrun 30s\n";
    let page = Page::open_script(View::DESKTOP, script).patient(40);
    page.wait_until("c3 is first", |page| page.run(FIRST_ROW) == "c3|✕ critical|web: critical");
}
