//! A film strip of each experiment, played in real time: the offer, each step and the result. `cargo xtask shots --films`.

use std::{env, fs, thread, time::Duration};

use crate::{
    page::{Device, Page},
    site::site_attribute,
    webdriver::screenshot_folder,
};

const LAPTOP: Device = Device { width: 1366, height: 680, ..Device::DESKTOP };
/// The time in which cards and highlights come to rest.
const SETTLING: Duration = Duration::from_millis(800);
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
    let mut shoot = || {
        thread::sleep(SETTLING);
        let file = format!("{name}-{:02}", frames.len());
        page.screenshot(&file);
        frames.push(format!("<img src=\"{file}.png\" alt=\"{file}\">"));
    };
    let counter = |page: &Page| page.run_js("return document.querySelector('.story b')?.textContent ?? ''");

    shoot();
    let mut shown = counter(page);
    page.click("button", label);
    loop {
        page.wait_until("the next sentence appears", |page| {
            // Playback stops at a violation.
            if page.has("button", "Continue") {
                page.click("button", "Continue");
            }
            ![shown.clone(), "".into()].contains(&counter(page))
        });
        shown = counter(page);
        shoot();
        if shown == "Result" {
            break;
        }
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
