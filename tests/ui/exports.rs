//! Exports: a presentation as a link, and an incident report as a file.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

#[wasm_bindgen_test]
async fn an_incident_report_has_pictures_notes_and_links() {
    let page = Page::open_paused().await;
    page.choose_from_menu("Incident report").await;
    page.fill("textbox", "Title", "Outage of <the> cluster").await;
    page.fill("textbox", "Note for this moment", "Before the partition").await;
    page.press("Enter").await;
    page.wait_for_text("Note added at this time").await;
    page.click("button", "Save report").await;
    let saved = String::from_utf8(page.download().await.1).expect("the report is text");
    for part in
        ["<h1>Outage of &lt;the&gt; cluster</h1>", "Before the partition", "src=\"data:image/png;base64,", "#v1."]
    {
        assert!(saved.contains(part), "no {part} in a page of {} bytes", saved.len());
    }
    assert!(!saved.contains("<script"));
}

/// Slow cases, which only `cargo xtask test --all` runs.
mod extended {
    use super::*;

    #[wasm_bindgen_test]
    async fn a_presentation_is_shared_as_a_link_and_stepped_through() {
        let page = Page::open_paused().await;
        let first = page.clock();
        let add = async |page: &Page, note: &str| {
            page.choose_from_menu("Lecture").await;
            page.fill("textbox", "Speaker notes for this moment", note).await;
            page.press("Enter").await;
            page.wait_for_text(note).await;
            page.press("Escape").await;
        };
        add(&page, "Ask who holds it").await;
        page.click("button", "Scenarios").await;
        page.find("searchbox", "Search scenarios").await.focus().await;
        page.type_text("two primaries").await;
        page.press("Enter").await;
        page.wait_until("the second scene plays", |page| {
            page.fragment().ends_with("two_primaries") && page.clock() > 0.001
        })
        .await;
        page.pause().await;
        let second = page.clock();
        add(&page, "Now it is two").await;
        page.choose_from_menu("Lecture").await;
        page.click("button", "Copy link").await;
        page.wait_until("the link is copied", |page| !page.clipboard().is_empty()).await;
        let link = page.clipboard();
        let (_, fragment) = link.split_once('#').expect("the link has a fragment");
        page.run_js("localStorage.clear()");
        page.open_in_new_tab(&format!("#{fragment}")).await;
        page.find("button", "Exit").await;
        // Details show the exact time.
        page.press("d").await;
        page.press("PageDown").await;
        page.press("PageDown").await;
        page.wait_until("the first slide", |page| page.clock() == first && page.has("button", "Play")).await;
        page.press("PageDown").await;
        page.wait_until("the second scene begins", |page| {
            page.clock() == 0.0 && page.fragment().ends_with("two_primaries")
        })
        .await;
        page.press("PageDown").await;
        page.press("PageDown").await;
        page.wait_until("the second scene's slide", |page| page.clock() == second).await;
        page.press("PageUp").await;
        page.wait_until("the second scene begins again", |page| page.clock() == 0.0).await;
    }
}
