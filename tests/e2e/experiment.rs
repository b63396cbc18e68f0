//! The main user journey: from the first write, through injecting faults, to sharing a link.

use crate::page::{Device, Page};

/// Opens the replication scenario and waits for its first acknowledged write. The run keeps playing.
fn open_after_first_write() -> Page {
    let page = Page::open(Device::DESKTOP).with_timeout_secs(40);
    page.wait_until("n1 leads", |page| page.has("button", "n1, primary…"));
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    page
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn faults_are_injected_by_clicking_and_shared_as_a_link() {
    let page = open_after_first_write();
    page.screenshot("1-a-write-is-acknowledged");

    // Pause, then crash the primary.
    page.click("button", "Pause");
    page.click("button", "n1, primary…");
    page.screenshot("2-the-primary-is-selected");
    page.click("button", "Crash");
    page.wait_until("n1 is down", |page| {
        page.all("button").iter().any(|element| element.name.starts_with("n1,") && element.name.ends_with("down"))
    });

    // The operator promotes a backup.
    page.click("button", "n2, …");
    page.click("button", "Promote");
    page.press("Escape");
    page.click("button", "Play");
    page.wait_until("n2 leads", |page| page.has("button", "n2, primary…"));
    page.click("button", "Pause");
    page.screenshot("3-a-backup-was-promoted");

    // Cut a link by clicking it.
    page.click("button", "link n2 n3");
    page.click("button", "Cut");
    page.wait_until("the link is cut", |page| page.has("button", "link n2 n3, cut"));
    page.screenshot("4-a-link-is-cut");

    // Stepping back undoes the cut.
    page.press("ArrowLeft");
    page.wait_until("the cut lies ahead", |page| !page.has("button", "link n2 n3, cut"));
    page.press("ArrowRight");
    page.wait_until("the cut is back", |page| page.has("button", "link n2 n3, cut"));

    // The link opens the same position in another tab, paused.
    page.click("button", "Share");
    page.wait_until("the link is in the address", |page| page.address().contains("#v1."));
    let (instant, names) = (page.clock(), node_names(&page));
    let fragment = page.address().split_once('#').map(|(_, fragment)| format!("#{fragment}")).unwrap_or_default();
    let other = Page::open_at(Device::DESKTOP, &fragment).with_timeout_secs(40);
    other.wait_until("the run is open", |page| page.has("button", "n1, …"));
    assert_eq!((other.clock(), node_names(&other)), (instant, names));
    // The other tab may have computed further, and a longer timeline has fewer clickable markers. So only the markers
    // that both have are compared.
    let (here, there) = (marker_names(&page), marker_names(&other));
    let common = |these: &[String], those: &[String]| -> Vec<String> {
        these.iter().filter(|mark| those.contains(mark)).cloned().collect()
    };
    assert_eq!(common(&here, &there), common(&there, &here));
    assert!(common(&here, &there).len() > 3, "{here:?} and {there:?}");
    other.find("button", "link n2 n3, cut");
    assert!(other.has("button", "Play"), "a link opens paused");
    other.screenshot("5-the-same-instant-elsewhere");
}

fn node_names(page: &Page) -> Vec<String> {
    let is_node = |name: &str| {
        name.split_once(", ").is_some_and(|(node, _)| {
            node.starts_with(['n', 'c']) && node.len() > 1 && node[1..].chars().all(|c| c.is_ascii_digit())
        })
    };
    page.all("button").into_iter().map(|element| element.name).filter(|name| is_node(name)).collect()
}

/// Returns the names of the timeline's clickable markers, which include their times.
fn marker_names(page: &Page) -> Vec<String> {
    page.all("button").into_iter().map(|element| element.name).filter(|name| name.contains(" · ")).collect()
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn faults_are_injected_by_keyboard() {
    let page = open_after_first_write();
    page.press("Space");
    page.find("button", "n1, primary…").focus();
    page.press("Enter");
    page.press("k");
    page.wait_until("n1 is down", |page| {
        node_names(page).iter().any(|name| name.starts_with("n1,") && name.ends_with("down"))
    });
    page.press("k");
    page.wait_until("n1 is up again", |page| {
        node_names(page).iter().any(|name| name.starts_with("n1,") && !name.ends_with("down"))
    });
    page.press("i");
    page.wait_until("n1 is cut off", |page| page.has("button", "link n1 n2, cut"));
    page.press("h");
    page.wait_until("all faults are healed", |page| !page.has("button", "link n1 n2, cut"));
    page.press("Escape");
    // The focus is still on n1, where Space would click it.
    page.find("button", "Play").focus();
    page.press("Space");
    page.wait_until("it plays", |page| page.has("button", "Pause"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_script_error_has_a_location_and_a_hint_and_keeps_the_run() {
    let page = open_after_first_write();
    page.press("Space");
    page.press("6");
    let script = page.find("textbox", "Script of this branch");
    page.wait_until("the script is shown", |_| script.value().contains("system "));
    page.fill("textbox", "Script of this branch", "system replication\ncrsh n1\n");
    page.click("button", "Run");
    page.wait_for_text("Line 2, column 1");
    page.wait_for_text("did you mean `crash`?");
    assert!(page.has("button", "n1, primary…"), "the run at hand is kept");
    page.screenshot("6-a-mistake-has-a-place");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_broken_link_is_reported_and_a_run_still_opens() {
    let page = Page::open_at(Device::DESKTOP, "#v1.broken").with_timeout_secs(40);
    page.wait_for_text("This link cannot be opened");
    page.wait_until("a run is open", |page| page.has("button", "n1, …"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn node_actions_are_reachable_on_a_phone() {
    let page = Page::open(Device::PHONE.dark()).with_timeout_secs(40);
    page.wait_until("n1 leads", |page| page.has("button", "n1, primary…"));
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept") || page.has("button", "Pause"));
    page.click("button", "Pause");
    page.click("button", "n1, primary…");
    page.screenshot("7-phone-in-the-dark");
    let action = page.find("button", "Crash");
    let [_, _, width, height] = action.bounds();
    assert!(width >= 44.0 && height >= 44.0, "{width} by {height}");
    action.click();
    page.wait_until("n1 is down", |page| {
        node_names(page).iter().any(|name| name.starts_with("n1,") && name.ends_with("down"))
    });
    page.assert_fits_width();
}
