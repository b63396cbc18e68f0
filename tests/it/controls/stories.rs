//! The steps, diagrams and results of all experiments, and how playback meets them.

use std::collections::BTreeSet;

use catalogue::SYSTEMS;
use expect_test::expect_file;
use itertools::Itertools;
use lab::session::Session;
use sim::{Span, Time};
use worker_api::controls::{HEAL_ALL, Procedure};
use worker_api::frame::{Frame, Position};
use worker_api::story::Story;
use worker_api::{Request, RunSource};

use super::User;
use crate::chinese::Audit;
use crate::random_user::story::check_step;

/// The scenarios that have the experiments of a service.
const SERVICES: [&str; 4] =
    ["etcd/playground", "zookeeper/instance_dies", "consul/instance_dies", "nacos/instance_dies"];

/// Opens `SYSTEM/SCENARIO`, or a system's opening.
fn open(run: &str) -> User {
    let (system, name) = run.split_once('/').unwrap_or((run, "opening"));
    let source = RunSource::FreePlay { system: system.to_owned(), name: name.to_owned() };
    User::open_in(Session::new(SYSTEMS), source)
}

fn start_experiment(system: &str, index: u32) -> (User, String) {
    let mut user = open(system);
    user.send(Request::Seek { to: Position::at(user.view.timeline.end + Span::millis(3_300)) });
    if user.view.controls.has_faults {
        user.execute(HEAL_ALL);
        user.wait(15);
    }

    let label = user.view.controls.experiments[index as usize].to_string();
    user.perform(Procedure::Experiment(index));
    (user, label)
}

fn story(user: &User) -> Story {
    user.view.story.clone().unwrap_or_default()
}

fn diagram_text(frame: &Frame) -> String {
    let rows = frame.diagram.iter().flat_map(|diagram| &diagram.rows);
    let mut rows = rows.map(|row| row.tiles.iter().map(|tile| format!("[{} {}]", tile.label, tile.detail)).join(""));
    rows.join(" / ")
}

/// Visits each sentence of the story, and returns it with its delay. The decisive ones come with their diagram.
fn read(user: &mut User, audit: &mut Audit, failures: &mut Vec<String>) -> Vec<String> {
    let story = story(user);
    let mut lines = Vec::new();
    for step in story.sentences() {
        user.send(Request::Seek { to: step.at });
        audit.check(&(&step.text, &user.view.frame.diagram), "story", &BTreeSet::new());
        failures.extend(check_step(&user.view, step).err());

        lines.push(format!("{:>7} ms  {}", step.at.time.since(story.start.time).0 / 1_000, step.text));
        if step.is_reason && user.view.frame.diagram.is_some() {
            lines.push(format!("{:14}{}", "", diagram_text(&user.view.frame)));
        }
    }
    lines
}

#[test]
fn each_experiment_is_told_in_three_to_five_true_steps() {
    let mut lines = Vec::new();
    let mut failures = Vec::new();
    for (system, index) in SYSTEMS.iter().map(|system| system.name()).chain(SERVICES).cartesian_product(0..3) {
        let (mut user, label) = start_experiment(system, index);
        let Story { steps, result, .. } = story(&user);
        if !(3..=5).contains(&steps.len()) || result.is_none() || !steps.iter().any(|step| step.is_reason) {
            failures.push(format!("{system}: {label}: the story is incomplete"));
        }

        let mut audit = Audit::new(&[&user.view.run.system]);
        lines.push(format!("{system}: {label}"));
        lines.extend(read(&mut user, &mut audit, &mut failures));
        user.wait(1);
        if user.view.controls.has_faults {
            user.execute(HEAL_ALL);
            lines.push(format!("  {HEAL_ALL}"));
            lines.extend(read(&mut user, &mut audit, &mut failures));
        }
        lines.push(String::new());
        failures.extend(audit.findings());
    }

    expect_file!["stories.txt"].assert_eq(&lines.join("\n"));
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn an_experiment_in_the_first_moment_is_told_truly() {
    let mut failures = Vec::new();
    for (system, index) in SYSTEMS.iter().map(|system| system.name()).cartesian_product(0..3) {
        let mut user = open(system);
        user.perform(Procedure::Experiment(index));
        read(&mut user, &mut Audit::new(&[system]), &mut failures);
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Advances as far as the page may in one request, and returns where that stops.
fn stops(user: &mut User) -> Vec<Position> {
    let advance = || {
        user.send(Request::Advance { to: user.view.next_sentence?.time });
        Some(user.view.frame.at)
    };
    std::iter::from_fn(advance).take(20).collect()
}

#[test]
fn playback_stops_at_every_step_and_every_scripted_caption() {
    let (mut user, _) = start_experiment("zab", 0);
    let later = story(&user).sentences().skip(1).map(|step| step.at).collect_vec();
    assert_eq!((later.len(), stops(&mut user)), (4, later));

    let mut user = open("two_phase_commit");
    let captions =
        user.view.schedule.iter().filter(|entry| entry.caption.is_some()).map(|entry| entry.at).collect_vec();
    assert_eq!((captions.len(), stops(&mut user)), (3, captions));
}

#[test]
fn a_second_fault_replaces_the_steps_that_it_prevents() {
    let (mut user, _) = start_experiment("zab", 0);
    let vote = story(&user).steps[1].clone();
    assert!(vote.text.ends_with("wins: n4."), "{}", vote.text);

    user.send(Request::Seek { to: vote.at });
    user.execute("crash n4");
    let result = story(&user).result.expect("a result").text;
    assert!(result.starts_with("n3 was leading"), "{result}");
}

#[test]
fn the_last_seconds_of_a_lease_play_in_real_time() {
    let (mut user, _) = start_experiment("zookeeper", 0);
    let expiry = story(&user).steps[1].at.time;
    user.send(Request::Seek { to: Position::at(Time(expiry.0 - Span::millis(2_900).0)) });
    assert_eq!(user.view.pace.rate, Span::seconds(1).0);
    assert!(expiry.since(user.view.pace.until) < Span::millis(10));
}

#[test]
fn trying_differently_returns_to_the_moment_before_the_fault() {
    for (system, index) in [("raft", 1), ("zookeeper", 0), ("two_phase_commit", 2)] {
        let (mut user, _) = start_experiment(system, index);
        let Story { start, result, .. } = story(&user);
        user.send(Request::Seek { to: result.expect("a result").at });
        user.perform(Procedure::TryDifferently);
        assert_eq!((user.view.frame.at, user.view.controls.experiments.len()), (start, 3), "{system}");

        user.wait(20);
        assert!(user.view.story.is_none() && user.view.timeline.faults.is_empty(), "{system}");
    }
}
