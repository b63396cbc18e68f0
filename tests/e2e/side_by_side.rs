//! Moving between the page of one run and the page of two, each of which is a document of its own.

use crate::accessibility::assert_accessible;
use crate::page::{Device, Page};

fn down_count(page: &Page) -> usize {
    page.all("button").iter().filter(|element| element.name.ends_with("down")).count()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn from_one_run_to_two_and_back() {
    let page = Page::open_paused(Device::DESKTOP);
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

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[test]
    #[ignore = "needs the built page: `cargo xtask e2e`"]
    fn the_cap_comparison_measures_every_system() {
        let page = Page::open_at(Device::DESKTOP, "#both=partition").with_timeout_secs(90);
        page.wait_until("three stores lead", |page| {
            page.all("link").iter().filter(|link| link.name == "Watch this run").count() == 3
        });
        assert!(page.all("table").is_empty());
        page.click("switch", "Details");
        page.find("button", "Save chart");
        assert_eq!(page.run_js("return document.querySelectorAll('.cap-comparison tbody tr').length"), 12);
        assert_accessible(&page, "the CAP comparison");
        page.wait_for_text("CP writes; sequential reads, can be stale");
        page.emulate(Device::PHONE);
        page.wait_until("the comparison fits a phone", |page| {
            page.run_js(
                "const parts = [...document.querySelectorAll('.cap-comparison, .cap-comparison .table-scroll')];
                 return parts.every((e) => e.scrollWidth <= e.clientWidth)",
            ) == true
        });
        page.emulate(Device::DESKTOP);
        // The last cell with this class in the first row counts the lost writes of asynchronous replication.
        page.leave_by(|| {
            page.run_js(
                "[...document.querySelectorAll('.cap-comparison tbody tr:first-child .violation-text a')].at(-1).click()",
            );
        });
        page.wait_until("the run opens", |page| page.has("main", "Cluster"));
    }

    #[test]
    #[ignore = "needs the built page: `cargo xtask e2e`"]
    fn a_file_with_two_runs_opens_both_at_its_playhead() {
        for (playhead, clock) in [("", 0.0), ("playhead 2.5s", 2.5)] {
            let page = Page::open_paused(Device::DESKTOP);
            let text = format!("system etcd\nrun 5s\n{playhead}\r\n Beside\r\nsystem consul\nrun 5s\n{playhead}");
            let drop_file = format!(
                "const data = new DataTransfer();
                 data.items.add(new File([{text:?}], 'two-runs.txt'));
                 window.dispatchEvent(new DragEvent('drop', {{ dataTransfer: data, cancelable: true, bubbles: true }}))"
            );
            page.leave_by(|| drop(page.run_js(&drop_file)));

            page.find("region", "left run: etcd");
            page.find("region", "right run: Consul");
            page.wait_until("the clock is at the playhead", |page| page.clock() == clock);
        }
    }
}
