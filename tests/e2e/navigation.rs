//! The user's run survives opening other runs, going back and reloading.

use crate::page::{Device, Page};

fn title(page: &Page) -> String {
    page.run_js("return document.querySelector('.top-bar .title').innerText").as_str().unwrap_or_default().to_string()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn each_run_is_an_entry_of_the_browsers_history() {
    let page = Page::open_paused(Device::DESKTOP);
    let mine = title(&page);
    page.find("button", "n3, …").focus();
    page.press("k");
    page.wait_for_text("n3 crashes");
    let instant = page.clock();
    page.click("button", "Scenarios");
    page.find("searchbox", "Search scenarios").focus();
    page.type_text("two primaries");
    page.find("button", "Split brain: two…");
    // Tab leads from the search field to the best match.
    page.press("Tab");
    page.press("Enter");
    page.wait_for_text("Opened another run; yours is saved");
    assert!(page.address().ends_with("#replication/two_primaries") && title(&page) != mine);
    page.back();
    page.wait_until("the user's run is back", |page| title(page) == mine && page.has_status("n3", "down"));
    assert_eq!(page.clock(), instant);
    page.run_js("history.forward()");
    page.wait_until("the other run is back", |page| title(page) == "Split brain: two primaries accept writes");
    page.back();
    page.wait_until("the user's run is back again", |page| page.has_status("n3", "down"));
    page.reload();
    page.wait_until("the run survives a reload", |page| page.has_status("n3", "down") && title(page) == mine);
}
