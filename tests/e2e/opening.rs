//! The first seconds with the page.

use std::fs;

use catalogue::OPENING;
use engine::system::RecordOptions;
use sim::Settings;

use crate::page::{Page, View};
use crate::site::dist;

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_cluster_is_there_before_any_program() {
    let page = fs::read_to_string(dist().join("index.html")).expect("index.html is text");
    let (_, first) = page.split_once("id=\"first\"").expect("it has a place for the first picture");
    let (first, _) = first.split_once("id=\"loading\"").expect("and says that more comes");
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
    let page = Page::open(View::DESKTOP);
    page.find("heading", "Netsplit");
    page.find("button", "n1, …");
    page.wait_until("the loading notices are gone", |page| {
        !page.text().contains("Starting the simulator") && !page.text().contains("Loading Netsplit")
    });
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn a_file_from_the_command_line_is_opened() {
    let page = Page::open_at(View::DESKTOP, "?given=an%20incident.txt");
    page.wait_for_text("n1: write rejected");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_manual_is_behind_the_question_mark() {
    let page = Page::standing(View::DESKTOP);
    page.press("?");
    let address = page.find("link", "Manual").attribute("href").expect("a link leads somewhere");
    page.go(&address);
    page.find("heading", "Using the page");
    page.click("link", "Scripts");
    page.find("heading", "The script language");
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn loaded_again_it_shows_the_same_instant_as_the_person_likes_it() {
    let page = Page::open(View::DESKTOP).patient(40);
    page.wait_until("a write is acknowledged", |page| page.text().contains("1 kept"));
    page.press("Space");
    page.find("button", "n3, …").focus();
    page.press("k");
    let is_down = |page: &Page, word: &str| {
        page.all("button").iter().any(|thing| thing.name.starts_with("n3") && thing.name.ends_with(word))
    };
    page.wait_until("n3 is down", |page| is_down(page, "down"));
    let before = page.find("timer", "…").text();
    page.click("button", "Light or dark theme");
    page.click("button", "中文");
    page.reload();
    page.wait_until("n3 is down still", |page| is_down(page, "宕机"));
    assert_eq!(page.find("timer", "…").text().lines().next(), before.lines().next());
    assert_eq!(page.run("return document.documentElement.dataset.theme"), "dark");
    page.go("index.html");
    page.wait_until("another visit begins with the opening", |page| page.has("button", "n5…"));
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn it_fits_a_phone_and_a_desktop_in_light_and_dark() {
    let page = Page::open(View::PHONE);
    for view in [View::PHONE, View::PHONE.dark(), View::DESKTOP, View::DESKTOP.dark(), View::DESKTOP.still()] {
        page.look(view);
        page.find("heading", "Netsplit");
        page.fits();
        assert_eq!(page.run("return innerWidth"), view.width, "{view:?}");
        assert_eq!(page.run("return devicePixelRatio"), view.density, "{view:?}");
        assert_eq!(page.run("return matchMedia('(prefers-color-scheme: dark)').matches"), view.dark, "{view:?}");
        assert_eq!(page.run("return matchMedia('(prefers-reduced-motion)').matches"), view.still, "{view:?}");
    }
    assert!(page.nameless().is_empty());
}
