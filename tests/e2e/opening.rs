//! Loading and reloading the page.

use std::fs;

use crate::page::{Device, Page};
use crate::site::dist;

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_cluster_is_drawn_before_any_wasm_loads_and_then_comes_alive() {
    let index = fs::read_to_string(dist().join("index.html")).expect("index.html is text");
    let (_, picture) = index.split_once("id=\"first-picture\"").expect("index.html has a place for the first picture");
    let (picture, _) = picture.split_once("id=\"loading\"").expect("index.html has a loading notice");

    let page = Page::open_at(Device::DESKTOP, "");
    page.find("heading", "Netsplit");
    page.find("button", "n1, …");
    page.wait_until("the loading notices are gone", |page| {
        !page.text().contains("Starting the simulator") && !page.text().contains("Loading Netsplit")
    });
    let buttons = page.all("button");
    let names = buttons.iter().filter_map(|button| Some(button.name.split_once(", ")?.0));
    let nodes: Vec<&str> = names.filter(|name| name.len() == 2).collect();
    assert!(nodes.len() > 3, "{nodes:?}");
    for node in nodes {
        assert!(picture.contains(&format!(">{node}</text>")), "{node} is missing");
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_file_from_the_command_line_is_opened() {
    let page = Page::open_at(Device::DESKTOP, "?given=an%20incident.txt");
    page.wait_for_text("n1: write rejected");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_help_names_the_version_and_links_to_the_manual() {
    let page = Page::open(Device::DESKTOP);
    page.find("button", "n1, …");
    page.press("?");
    let address = page.find("link", "Manual").attribute("href").expect("a link leads somewhere");
    let text = page.text();
    assert!(text.lines().any(|line| line.starts_with("Netsplit ") && line.ends_with(')')), "no version in {text}");
    page.go(&address);
    page.find("heading", "Using the page");
    page.wait_until("a picture has loaded", |page| {
        page.run_js("return document.querySelector('.manual img').naturalWidth > 0") == true
    });
    page.click("link", "Scripts");
    page.find("heading", "The script language");

    // Released addresses of a page and of a section that have moved.
    page.go("?manual=tutorial");
    page.find("heading", "Tutorial: lose a write");
    page.go("?manual=systems/raft#exemptions");
    page.find("heading", "Appendix: exemptions");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_reload_keeps_the_run_theme_and_language() {
    let page = Page::open_paused(Device::DESKTOP);
    page.find("button", "n3, …").focus();
    page.press("k");
    let is_down = |page: &Page, word: &str| {
        page.all("button").iter().any(|element| element.name.starts_with("n3") && element.name.ends_with(word))
    };
    page.wait_until("n3 is down", |page| is_down(page, "down"));
    let before = page.find("timer", "…").text();
    page.choose_from_menu("Light or dark theme");
    page.choose_from_menu("中文");
    page.reload();
    page.wait_until("n3 is still down", |page| is_down(page, "宕机"));
    assert_eq!(page.find("timer", "…").text().lines().next(), before.lines().next());
    assert_eq!(page.run_js("return document.documentElement.lang"), "zh-Hans");
    assert_eq!(page.run_js("return document.documentElement.dataset.theme"), "dark");
    page.go("index.html");
    page.wait_until("another visit begins with the opening", |page| page.has("button", "n5…"));
}
