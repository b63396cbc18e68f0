//! A film strip of each experiment, for reviewing motion: the offer, the fault and the healing. `cargo xtask shots --films`.

use std::{env, fs, thread, time::Duration};

use crate::{
    page::{Device, Page},
    site::site_attribute,
    webdriver::screenshot_folder,
};

const LAPTOP: Device = Device { width: 1366, height: 680, ..Device::DESKTOP };
/// The real time before each frame. Short intervals catch the cards while they move.
const FAULT_INTERVALS_MS: [u64; 8] = [200, 600, 1_500, 2_000, 2_000, 3_000, 3_000, 4_000];
const HEALING_INTERVALS_MS: [u64; 3] = [200, 1_500, 4_000];
const HEAD: &str = "<!doctype html><meta charset=utf-8><title>Film strips</title>\
    <style>p{display:grid;grid-template-columns:repeat(3,1fr);gap:6px}img{width:100%;outline:1px solid}</style>";

/// Opens a system in free play, and returns the labels of its experiments.
fn open(page: &Page, system: &str) -> Vec<String> {
    let labels = |page: &Page| -> Vec<String> {
        let script = "return [...document.querySelectorAll('.experiments button')].map(button => button.textContent)";
        serde_json::from_value(page.run_js(script)).expect("a list of strings")
    };

    page.go("figure.html");
    page.go(&format!("?details=off#{system}/opening"));
    page.wait_until("experiments are on offer", |page| !labels(page).is_empty());
    page.press("End");
    labels(page)
}

/// Plays an experiment, and returns its frames as HTML.
fn film(page: &Page, name: &str, label: &str) -> String {
    let mut frames = Vec::new();
    let mut shoot_after = |millis: u64| {
        thread::sleep(Duration::from_millis(millis));
        let file = format!("{name}-{:02}", frames.len());
        page.screenshot(&file);
        frames.push(format!("<img src=\"{file}.png\" alt=\"{file}\">"));
    };

    shoot_after(1_000);
    page.click("button", label);
    FAULT_INTERVALS_MS.into_iter().for_each(&mut shoot_after);
    if page.has("button", "Heal all") {
        page.click("button", "Heal all");
        HEALING_INTERVALS_MS.into_iter().for_each(&mut shoot_after);
    }
    frames.concat()
}

#[test]
#[ignore = "asserts nothing: `cargo xtask shots --films`"]
fn pictures_of_experiments() {
    let systems = site_attribute("data-systems").expect("the site lists them");
    let wanted = env::var("NETSPLIT_SHOTS").unwrap_or_default();
    let page = Page::open_at(LAPTOP, "");

    let mut lines = vec![HEAD.to_owned()];
    for system in systems.split(' ').filter(|system| system.contains(&wanted)) {
        for (label, number) in open(&page, system).iter().zip(1..) {
            open(&page, system);
            let frames = film(&page, &format!("film-{system}-{number}"), label);
            lines.push(format!("<h2>{system}: {label}</h2><p>{frames}</p>"));
        }
    }
    fs::write(screenshot_folder().join("films.html"), lines.join("\n")).expect("the strips can be saved");
}
