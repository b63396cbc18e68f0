//! Leader election after a crash and after isolation, driven by clicks and observed through accessible names.

use crate::page::{Device, Page};

/// Returns the first server whose status starts with `status`, such as `n5` for `n5, leading, epoch 1`.
pub fn node_with_status(page: &Page, status: &str) -> Option<String> {
    let names = page.all("button").into_iter().map(|element| element.name);
    names.filter(|name| name.starts_with('n')).find_map(|name| {
        let (node, rest) = name.split_once(", ")?;
        rest.starts_with(status).then(|| node.to_owned())
    })
}

pub fn status_contains(page: &Page, node: &str, text: &str) -> bool {
    let (start, names) = (format!("{node}, "), page.all("button"));
    names.iter().any(|element| element.name.starts_with(&start) && element.name.contains(text))
}

fn leader(page: &Page) -> Option<String> {
    node_with_status(page, "leading, epoch")
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_crashed_leader_is_replaced() {
    let page = Page::open_at(Device::DESKTOP, "").with_timeout_secs(60);
    page.wait_until("votes are cast", |page| node_with_status(page, "looking, round 1, votes").is_some());
    page.screenshot("election-1-votes");
    page.wait_until("a leader is elected", |page| leader(page).is_some());
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    let first = leader(&page).expect("a leader");
    page.screenshot("election-2-a-leader");

    page.click("button", &format!("{first}, …"));
    page.click("button", "Crash");
    page.wait_until("it is down", |page| status_contains(page, &first, "down"));
    page.screenshot("election-3-it-is-down");
    page.press("Escape");
    page.wait_until("another node is the leader", |page| leader(page).is_some_and(|now| now != first));
    let second = leader(&page).expect("a leader");
    assert!(status_contains(&page, &second, "epoch 2"), "a new leader has a new epoch");

    page.click("button", &format!("{first}, …"));
    page.click("button", "Restart");
    page.press("Escape");
    page.wait_until("the old leader is a follower", |page| {
        status_contains(page, &first, &format!("following {second}, epoch 2"))
    });
    page.screenshot("election-4-it-follows");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn an_isolated_leader_rejoins_as_a_follower() {
    let page = Page::open_at(Device::DESKTOP, "").with_timeout_secs(60);
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    let first = leader(&page).expect("a leader");
    page.click("button", &format!("{first}, …"));
    page.click("button", "Isolate");
    page.press("Escape");
    page.wait_until("another node is the leader", |page| leader(page).is_some_and(|now| now != first));
    let second = leader(&page).expect("a leader");
    page.screenshot("election-5-two-sides");
    page.click("button", &format!("{first}, …"));
    page.click("button", "Reconnect");
    page.press("Escape");
    page.wait_until("the old leader is a follower", |page| {
        status_contains(page, &first, &format!("following {second}, epoch 2"))
    });
    assert!(page.text().contains("0 lost"), "no acknowledged write was lost");
    page.screenshot("election-6-one-again");
}
