//! The board: scheduling threads, and the tables of service discovery.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;
pub const SERVICE: &str =
    "system etcd\noption clients 0\noption instances 3\noption callers 1\noption rate 50\nrun 6s\n";

/// Returns the table rows that match `selector`, one per line, with `|` between the cells.
fn table_rows(page: &Page, selector: &str) -> String {
    let rows = page.run_js(&format!(
        "const cells = (row) => [...row.cells].map((cell) => cell.textContent).join('|');
         return [...document.querySelectorAll('{selector}')].map(cells).join('\\n')"
    ));
    rows.as_string().unwrap_or_default()
}

#[wasm_bindgen_test]
async fn the_user_schedules_threads_while_the_clock_is_held() {
    let page = Page::open_script("system mutex\nhold\nn1 t1 lock a; add\nn1 t2 lock a\n").await;
    page.show_details().await;
    page.click("button", "Step t2").await;
    page.wait_for_text("t2 holds lock a").await;
    page.click("button", "Step t1").await;
    page.wait_for_text("blocked on lock a").await;
}

#[wasm_bindgen_test]
async fn requests_are_counted_per_instance() {
    let page = Page::open_script(SERVICE).await;
    page.find("button", "i3, …").await;
    page.press("5").await;
    let table = page.find("table", "Requests per instance").await;
    let rows = table.text();
    assert!(["i1", "i2", "i3"].iter().all(|instance| rows.contains(instance)), "{rows}");
    page.assert_fits_width();
}

#[wasm_bindgen_test]
async fn divergent_servers_are_marked_and_the_checker_reports_a_stale_read() {
    let script = "system nacos\noption judged on\nrun 1s\nc1 register a\nrun 3s\n\
                  c1 register b\nrun 100ms\nc2 instance b c1\nrun 100ms\n";
    let page = Page::open_script(script).await;
    page.press("4").await;
    page.wait_for_text("no valid order of the operations explains").await;
    page.wait_until("the differing instance is highlighted", |page| {
        table_rows(page, "tr.highlighted") == "c1|ok|absent|absent|n1"
    })
    .await;
}

#[wasm_bindgen_test]
async fn a_failed_host_is_critical_in_the_catalog() {
    let script = "system consul\nrun 12s\nc3 register web\nrun 1s\ncrash c3 power\nrun 30s\n";
    let page = Page::open_script(script).await;
    page.show_details().await;
    page.wait_until("c3 is critical", |page| table_rows(page, "tr:has(.indent)") == "c3|critical|passing|").await;
    assert_eq!(table_rows(&page, "tr:has(.board-history .status-critical)"), "c3|client|failed|critical|");
}
