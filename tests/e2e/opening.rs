//! Loading and reloading the page.

use std::fs;

use catalogue::OPENING;
use engine::system::RecordOptions;
use sim::Settings;

use crate::page::{Device, Page};
use crate::site::dist;

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_cluster_is_drawn_before_any_wasm_loads() {
    let page = fs::read_to_string(dist().join("index.html")).expect("index.html is text");
    let (_, first) = page.split_once("id=\"first\"").expect("it has a place for the first picture");
    let (first, _) = first.split_once("id=\"loading\"").expect("index.html has a loading notice");
    let system = catalogue::find(OPENING.0).expect("it is there");
    let frame = system.start(&Settings::defaults(system.options()), RecordOptions::default()).frame();
    assert!(frame.nodes.len() > 3);
    for node in &frame.nodes {
        assert!(first.contains(&format!(">{}</text>", node.name)), "{} is missing", node.name);
    }
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_page_opens_and_its_worker_answers() {
    let page = Page::open(Device::DESKTOP);
    page.find("heading", "Netsplit");
    page.find("button", "n1, …");
    page.wait_until("the loading notices are gone", |page| {
        !page.text().contains("Starting the simulator") && !page.text().contains("Loading Netsplit")
    });
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_file_from_the_command_line_is_opened() {
    let page = Page::open_at(Device::DESKTOP, "?given=an%20incident.txt");
    page.wait_for_text("n1: write rejected");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_manual_is_behind_the_question_mark() {
    let page = Page::open_paused(Device::DESKTOP);
    page.press("?");
    let address = page.find("link", "Manual").attribute("href").expect("a link leads somewhere");
    page.go(&address);
    page.find("heading", "Using the page");
    page.click("link", "Scripts");
    page.find("heading", "The script language");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_reload_keeps_the_run_theme_and_language() {
    let page = Page::open(Device::DESKTOP).with_timeout_secs(40);
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    page.press("Space");
    page.find("button", "n3, …").focus();
    page.press("k");
    let is_down = |page: &Page, word: &str| {
        page.all("button").iter().any(|element| element.name.starts_with("n3") && element.name.ends_with(word))
    };
    page.wait_until("n3 is down", |page| is_down(page, "down"));
    let before = page.find("timer", "…").text();
    page.click("button", "Light or dark theme");
    page.click("button", "中文");
    page.reload();
    page.wait_until("n3 is down still", |page| is_down(page, "宕机"));
    assert_eq!(page.find("timer", "…").text().lines().next(), before.lines().next());
    assert_eq!(page.run_js("return document.documentElement.lang"), "zh-Hans");
    assert_eq!(page.run_js("return document.documentElement.dataset.theme"), "dark");
    page.go("index.html");
    page.wait_until("another visit begins with the opening", |page| page.has("button", "n5…"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn it_fits_a_phone_and_a_desktop_in_light_and_dark() {
    let page = Page::open(Device::PHONE);
    for view in
        [Device::PHONE, Device::PHONE.dark(), Device::DESKTOP, Device::DESKTOP.dark(), Device::DESKTOP.reduced_motion()]
    {
        page.emulate(view);
        page.find("heading", "Netsplit");
        page.assert_fits_width();
        assert_eq!(page.run_js("return innerWidth"), view.width, "{view:?}");
        assert_eq!(page.run_js("return devicePixelRatio"), view.density, "{view:?}");
        assert_eq!(page.run_js("return matchMedia('(prefers-color-scheme: dark)').matches"), view.dark, "{view:?}");
        assert_eq!(
            page.run_js("return matchMedia('(prefers-reduced-motion)').matches"),
            view.reduced_motion,
            "{view:?}"
        );
    }
    assert!(page.unnamed_controls().is_empty());
}
