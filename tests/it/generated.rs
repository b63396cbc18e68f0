//! The generated parts of index.html are committed, so that trunk needs no native build. These tests keep them current:
//! `UPDATE_EXPECT=1 cargo test --test it generated` rewrites them.

use catalogue::{OPENING, SIDE_BY_SIDE, SYSTEMS};
use engine::system;
use expect_test::expect_file;
use lab::session::Session;
use stage::placement::layout::Screen;
use stage::svg::render_svg;
use worker_api::frame::Position;
use worker_api::{Reply, Request, RunSource};

/// Stage sizes that fit most screens, by their CSS class.
const STAGES: [(&str, Screen, (f64, f64)); 2] =
    [("wide", Screen::Desktop, (1_440.0, 660.0)), ("narrow", Screen::Phone, (390.0, 470.0))];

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
fn the_first_picture_is_the_opening_scenario_at_its_first_successful_request() {
    let (system, scenario) = OPENING;
    let text = system::scenario(catalogue::find(system).expect("a system"), scenario).expect("a scenario");
    let mut session = Session::new(SYSTEMS);
    let mut view = |request| match session.handle(request) {
        Reply::View(view) => view,
        other => panic!("{other:?}"),
    };
    let opened = view(Request::Open { source: RunSource::Script { text: text.to_owned() } });
    let frame = view(Request::Seek { to: Position::at(opened.timeline.writes[0]) }).frame;
    let pictures = STAGES
        .map(|(name, screen, size)| format!("<div class=\"{name}\">{}</div>\n", render_svg(&frame, screen, size)));
    let (title, caption) = (escaped(&system::title(text, scenario)), escaped(&system::caption(text)));
    let html = format!("{}<p><b>{title}</b> {caption}</p>\n", pictures.concat());
    expect_file!["../../static/generated/opening.html"].assert_eq(&html);
}
