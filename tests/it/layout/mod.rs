//! The stage has no clutter: its geometry in every scenario and course figure, at several instants, on all common screens.

pub mod motion;
mod rules;

use catalogue::SYSTEMS;
use course::CHAPTERS;
use engine::script::Script;
use engine::system::RecordOptions;
use figure_spec::FigureSpec;
use figure_spec::course::Disclosure;
use figure_spec::crop::Crop;
use lab::session::Session;
use sim::{Time, TopologyPreset};
use stage::placement::layout::{Layout, Roster, Screen};
use ui_strings::{EN, ZH};
use worker_api::course::Language;
use worker_api::frame::{Frame, Position};
use worker_api::{Reply, Request, RunSource, View};

use self::motion::unexplained_move;
use self::rules::Picture;
use crate::course::{figures, spec};
use crate::search_size;

pub type Stage = (Screen, f64, f64);

/// The default level on a desktop, a phone and a laptop; Details; and a projector.
pub const PAGE_STAGES: [Stage; 5] = [
    (Screen::Desktop, 1_440.0, 660.0),
    (Screen::Phone, 390.0, 470.0),
    (Screen::Desktop, 1_366.0, 412.0),
    (Screen::Desktop, 1_020.0, 580.0),
    (Screen::Projector, 1_920.0, 820.0),
];
const FIGURE_STAGES: [Stage; 2] = [(Screen::Desktop, 700.0, 380.0), (Screen::Phone, 360.0, 430.0)];

/// Returns a line for each stage on which a frame breaks a rule. The stages alternate between the languages.
fn violations(name: &str, frame: &Frame, stages: &[Stage]) -> Vec<String> {
    let check = |(stage, strings): (&Stage, _)| {
        let violation = Picture::paint(frame, *stage, strings).violation()?;
        Some(format!("{name} at {} on {stage:?}: {violation}", frame.at.to_script()))
    };
    stages.iter().zip([&EN, &EN, &ZH].into_iter().cycle()).filter_map(check).collect()
}

fn view(session: &mut Session, request: Request) -> Box<View> {
    match session.handle(request) {
        Reply::View(view) => view,
        other => panic!("{other:?}"),
    }
}

/// Checks a run just after its first faults, and at evenly spaced instants from `start` to its end.
fn check_run(name: &str, source: RunSource, start: Time, crop: &Crop, stages: &[Stage]) -> Vec<String> {
    let mut session = Session::without_look_ahead(SYSTEMS);
    let timeline = view(&mut session, Request::Open { source }).timeline;
    let (count, length) = (search_size(2, 12), timeline.end.since(start).0);
    let even = (0..=count).map(|step| Time(start.0 + length * step / count));
    let after_faults = timeline.faults.iter().take(search_size(1, 4) as usize).map(|fault| Time(fault.from.0 + 700));
    let mut times: Vec<Time> = even.chain(after_faults).collect();
    times.sort();
    let frames = times.into_iter().map(|time| view(&mut session, Request::Seek { to: Position::at(time) }).frame);
    let mut earlier = Vec::new();
    let check = |mut frame: Frame| {
        crop.apply(&mut frame);
        let mut failures = violations(name, &frame, stages);

        let (screen, width, height) = stages[0];
        let layout = Layout::for_roster(screen, &Roster::of(&frame), width, height);
        let now = (frame, layout);
        let moved = earlier.iter().find_map(|before| unexplained_move(before, &now));
        failures.extend(moved.map(|failure| format!("{name} at {}: {failure}", now.0.at.to_script())));
        earlier.push(now);
        failures
    };
    frames.flat_map(check).collect()
}

fn assert_none(failures: &[String]) {
    assert!(failures.is_empty(), "{} pictures:\n{}", failures.len(), failures.join("\n"));
}

#[test]
fn every_scenario_is_free_of_clutter() {
    let (mut failures, stages) = (Vec::new(), &PAGE_STAGES[..search_size(3, 5) as usize]);
    for system in SYSTEMS {
        for (name, text) in system.scenarios().iter().step_by(search_size(3, 1) as usize) {
            let source = RunSource::Script { text: (*text).to_owned() };
            failures.extend(check_run(
                &format!("{}/{name}", system.name()),
                source,
                Time::ZERO,
                &Crop::default(),
                stages,
            ));
        }
    }
    assert_none(&failures);
}

#[test]
fn every_course_figure_is_free_of_clutter() {
    let mut failures = Vec::new();
    for (figure, _) in CHAPTERS.iter().flat_map(|chapter| figures(chapter.name, Language::English)) {
        let FigureSpec { source, crop, .. } = spec(&figure, Disclosure::Whole);
        failures.extend(check_run(&figure.name, source, figure.start.time, &crop, &FIGURE_STAGES));
    }
    assert_none(&failures);
}

/// Each distinct set of nodes, with the idle ones shown, gets the next preset. In every fifth, the last node has no zone.
#[test]
fn every_cluster_is_free_of_clutter_in_zones() {
    let (mut rosters, mut failures) = (Vec::new(), Vec::new());
    for (name, text) in SYSTEMS.iter().flat_map(|system| system.scenarios()) {
        let (system, mut settings) =
            catalogue::settings(&Script::parse(text).expect("parses")).expect("valid settings");
        let mut frame = system.start(&settings, RecordOptions::default()).frame();
        frame.nodes.iter_mut().for_each(|node| node.view.is_idle = false);
        if rosters.contains(&Roster::of(&frame)) {
            continue;
        }
        rosters.push(Roster::of(&frame));
        settings.topology = TopologyPreset::ALL[rosters.len() % TopologyPreset::ALL.len()].topology(&frame.roster());
        if let Some(last) = frame.nodes.last().filter(|_| rosters.len() % 5 == 0) {
            settings.topology.unassign(&last.name);
        }
        frame.zones = system.start(&settings, RecordOptions::default()).frame().zones;
        failures.extend(violations(&format!("{}/{name} in zones", system.name()), &frame, &PAGE_STAGES));
    }
    assert_none(&failures);
}

#[test]
fn three_zones_have_all_their_round_trip_times() {
    let (system, mut settings) = catalogue::settings(&Script::parse("system raft").expect("parses")).expect("valid");
    let roster = system.start(&settings, RecordOptions::default()).frame().roster();
    for preset in TopologyPreset::ALL {
        settings.topology = preset.topology(&roster);
        let frame = system.start(&settings, RecordOptions::default()).frame();
        let (zones, layout) = (frame.zones.len(), Picture::paint(&frame, PAGE_STAGES[0], &EN).layout);
        assert_eq!(layout.rtt_labels.len(), zones * (zones - 1) / 2, "{preset:?}");
    }
}
