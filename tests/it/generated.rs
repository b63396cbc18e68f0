//! The generated parts of index.html are committed, so that trunk needs no native build. These tests keep them current:
//! `UPDATE_EXPECT=1 cargo test --test it generated` rewrites them.

use catalogue::{OPENING, SIDE_BY_SIDE, SYSTEMS};
use engine::script::Script;
use engine::system::{self, RecordOptions};
use expect_test::expect_file;
use stage::placement::layout::Screen;
use stage::svg::render_svg;

/// Stage sizes that fit most screens, by their CSS class.
const STAGES: [(&str, Screen, (f64, f64)); 2] =
    [("wide", Screen::Desktop, (1_000.0, 620.0)), ("narrow", Screen::Phone, (390.0, 400.0))];

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

#[test]
fn the_site_element_lists_the_catalogue() {
    let (system, scenario) = OPENING;
    let systems: Vec<&str> = SYSTEMS.iter().map(|system| system.name()).collect();
    let element = format!(
        "<div id=\"site\" hidden data-opening=\"{system}/{scenario}\" data-systems=\"{}\" data-pairs=\"{}\"></div>\n",
        systems.join(" "),
        SIDE_BY_SIDE.map(|[left, right]| format!("{left}~{right}")).join(" ")
    );
    expect_file!["../../static/generated/site.html"].assert_eq(&element);
}

#[test]
fn the_first_picture_is_the_first_frame_of_the_opening_scenario() {
    let (system, scenario) = OPENING;
    let text = system::scenario(catalogue::find(system).expect("a system"), scenario).expect("a scenario");
    let (system, settings) = catalogue::settings(&Script::parse(text).expect("a script")).expect("valid settings");
    let frame = system.start(&settings, RecordOptions::default()).frame();
    let pictures = STAGES
        .map(|(name, screen, size)| format!("<div class=\"{name}\">{}</div>\n", render_svg(&frame, screen, size)));
    let (title, caption) = (escaped(&system::title(text, scenario)), escaped(&system::caption(text)));
    let html = format!("{}<p><b>{title}</b> {caption}</p>\n", pictures.concat());
    expect_file!["../../static/generated/opening.html"].assert_eq(&html);
}
