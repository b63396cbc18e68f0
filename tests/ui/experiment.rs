//! The main user journey: from the first write, through injecting faults, to sharing a link.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::harness::Page;

#[wasm_bindgen_test]
async fn faults_are_injected_by_clicking_and_shared_as_a_link() {
    let page = Page::open_paused().await;
    page.click("button", "n1, primary…").await;
    page.click("button", "Crash").await;
    page.wait_until("n1 is down", |page| page.has_status("n1", "down")).await;

    // The operator promotes a backup.
    page.click("button", "n2, …").await;
    page.click("button", "Promote").await;
    page.press("Escape").await;
    page.click("button", "Play").await;
    page.find("button", "n2, primary…").await;
    page.pause().await;

    // Cut a link by clicking it.
    page.click("button", "link n2 n3").await;
    page.click("button", "Cut").await;
    page.find("button", "link n2 n3, cut").await;

    // Stepping back undoes the cut.
    page.press("ArrowLeft").await;
    page.wait_until("the cut lies ahead", |page| !page.has("button", "link n2 n3, cut")).await;
    page.press("ArrowRight").await;
    page.find("button", "link n2 n3, cut").await;

    // The link opens the same position in another tab, paused. Details has the markers to compare.
    page.show_details().await;
    page.click("button", "Share").await;
    page.wait_until("the link is in the address", |page| page.fragment().contains("#v1.")).await;
    let (instant, names) = (page.clock(), node_names(&page));
    let here = marker_names(&page);
    assert!(page.clipboard().ends_with(&page.fragment()), "the link is copied");
    page.open_in_new_tab(&page.fragment()).await;
    page.wait_for_run().await;
    assert_eq!((page.clock(), node_names(&page)), (instant, names));
    // The other tab may have computed further, and a longer timeline has fewer clickable markers. So only the markers
    // that both have are compared.
    let there = marker_names(&page);
    let common = |these: &[String], those: &[String]| -> Vec<String> {
        these.iter().filter(|mark| those.contains(mark)).cloned().collect()
    };
    assert_eq!(common(&here, &there), common(&there, &here));
    assert!(common(&here, &there).len() > 3, "{here:?} and {there:?}");
    page.find("button", "link n2 n3, cut").await;
    assert!(page.has("button", "Play"), "a link opens paused");
}

fn node_names(page: &Page) -> Vec<String> {
    let is_node = |name: &str| {
        name.split_once(", ").is_some_and(|(node, _)| {
            node.starts_with(['n', 'c']) && node.len() > 1 && node[1..].chars().all(|c| c.is_ascii_digit())
        })
    };
    page.names("button").into_iter().filter(|name| is_node(name)).collect()
}

/// Returns the names of the timeline's clickable markers, which include their times.
fn marker_names(page: &Page) -> Vec<String> {
    page.names("button").into_iter().filter(|name| name.contains(" · ")).collect()
}

#[wasm_bindgen_test]
async fn faults_are_injected_by_keyboard() {
    let page = Page::open().await;
    page.find("button", "Pause").await;
    page.press("Space").await;
    page.find("button", "Play").await;
    page.find("button", "n1, primary…").await.focus().await;
    page.press("Enter").await;
    page.press("k").await;
    page.wait_until("n1 is down", |page| page.has_status("n1", "down")).await;
    page.press("k").await;
    page.wait_until("n1 is up again", |page| !page.has_status("n1", "down")).await;
    page.press("i").await;
    page.find("button", "link n1 n2, cut").await;
    page.press("h").await;
    page.wait_until("all faults are healed", |page| !page.has("button", "link n1 n2, cut")).await;
    page.press("Escape").await;
    assert!(page.focused_name().starts_with("n1, "));
    page.press("Space").await;
    page.find("button", "Pause").await;
    assert!(!page.is_pressed("n1, …"), "Space does not select the focused node");
}

#[wasm_bindgen_test]
async fn a_script_that_is_run_after_a_pause_plays_under_a_readable_title() {
    let page = Page::open_paused().await;
    page.press("6").await;
    page.fill("textbox", "Script of this branch", "system replication\nrun 1s\n").await;
    page.click("button", "Run").await;
    page.find("button", "Pause").await;
    page.find("heading", "Untitled run").await;
}

#[wasm_bindgen_test]
async fn a_script_error_has_a_location_and_a_hint_and_keeps_the_run() {
    let page = Page::open_paused().await;
    page.press("6").await;
    let script = page.find("textbox", "Script of this branch").await;
    page.wait_until("the script is shown", |_| script.value().contains("system ")).await;
    page.fill("textbox", "Script of this branch", "system replication\ncrsh n1\n").await;
    page.click("button", "Run").await;
    page.wait_for_text("Line 2, column 1").await;
    page.wait_for_text("did you mean `crash`?").await;
    assert!(page.has("button", "n1, primary…"), "the current run is kept");
}

#[wasm_bindgen_test]
async fn a_broken_link_is_reported_and_a_run_still_opens() {
    let page = Page::open_at("#v1.broken").await;
    page.wait_for_text("This link cannot be opened").await;
    page.find("button", "n1, …").await;
}
