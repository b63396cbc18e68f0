//! The random user plays with a service on each registry. The status is compared with the callers' own counters.

use catalogue::SYSTEMS;
use lab::session::Session;
use sim::{Span, Time};
use worker_api::Request;
use worker_api::controls::{HEAL_ALL, Procedure};
use worker_api::frame::{Frame, Health, Position};
use worker_api::status::StatusLevel;

use super::{Check, User, check_faults, ensure, motion, story};
use crate::layout::PAGE_STAGES;
use crate::search_size;

const RUNS: [(&str, &str); 6] = [
    ("etcd", "playground"),
    ("etcd", "passive_ejection"),
    ("etcd", "circuit_breaker"),
    ("zookeeper", "rolling_restart"),
    ("consul", "instance_dies"),
    ("nacos", "served_for_fifteen"),
];

fn use_traffic_controls(user: &mut User) {
    let Some(controls) = user.view.controls.traffic.clone().filter(|it| !it.callers.is_empty()) else { return };
    let line = match (user.rng.below(4), &controls.newest) {
        (0, _) => controls.set_rate(*user.rng.choose(&[2, 10, 30, 100])),
        (1, _) => controls.set_policy(&user.rng.choose(&controls.policies).0),
        (2, Some(instance)) => format!("{instance} drain"),
        _ => return user.request(Request::Perform { at: user.view.frame.at, procedure: Procedure::AddInstance }),
    };
    user.execute(line);
}

/// Whether a counter of a caller that is sending has risen.
fn has_risen(before: &Frame, now: &Frame, counter: &str) -> bool {
    let callers =
        before.nodes.iter().zip(&now.nodes).filter(|(_, now)| now.health == Health::Up && now.view.detail != "0 req/s");
    let mut counters = callers.flat_map(|(before, now)| before.view.progress.iter().zip(&now.view.progress));
    counters.any(|(before, now)| now.stage == counter && now.upto > before.upto)
}

/// Watches undisturbed for five seconds, and checks the status at their end.
fn check_calls(user: &mut User) -> Check {
    let start = user.view.frame.clone();
    let [recent, now] = [4_200_000, 5_000_000].map(|micros| {
        user.request(Request::Seek { to: Position::at(Time(start.at.time.0 + micros)) });
        user.view.frame.clone()
    });
    check_faults(&now)?;

    let says = |phrase| now.status.sentence.to_lowercase().contains(phrase);
    ensure(says("calls fail") || !has_risen(&recent, &now, "lost"), "failures are not reported")?;
    ensure(!says("calls fail") || has_risen(&start, &now, "lost"), "no call has failed")?;
    ensure(!says("all calls succeed") || has_risen(&start, &now, "answered"), "no call has succeeded")?;
    let is_unavailable = now.status.level == StatusLevel::Unavailable;
    ensure(!is_unavailable || !has_risen(&recent, &now, "answered"), "a call succeeds during an outage")
}

fn play(user: &mut User) -> Check {
    user.check_links()?;
    for _ in 0..search_size(10, 20) {
        if user.rng.chance(35) {
            use_traffic_controls(user)
        } else {
            user.act()
        }
        check_calls(user)?;
    }
    if user.has_done_lasting_damage {
        return Ok(());
    }

    user.execute(HEAL_ALL.to_owned());
    user.request(Request::Perform { at: user.view.frame.at, procedure: Procedure::AddInstance });
    user.execute(user.view.controls.traffic.as_ref().expect("a service").set_rate(2));
    // Nacos keeps the instances of a lost server for three minutes.
    user.wait(Span::seconds(240));
    ensure(user.view.frame.status.sentence.ends_with("ll calls succeed."), "the service does not recover")
}

fn assert_holds(session: fn() -> Session, check: fn(&mut User) -> Check) {
    for ((system, scenario), seed) in itertools::iproduct!(RUNS, 0..search_size(1, 3)) {
        let mut user = User::open_in(session(), system, scenario, seed);
        if let Err(failure) = check(&mut user) {
            let status = user.view.frame.status.sentence.clone();
            panic!("{system}/{scenario}, seed {seed}: {failure}\n{status}\n{}", user.script());
        }
    }
}

#[test]
fn the_status_of_the_calls_is_true_whatever_a_user_does() {
    assert_holds(|| Session::without_look_ahead(SYSTEMS), play);
}

#[test]
fn every_step_about_calls_is_true_whatever_a_user_does() {
    assert_holds(|| Session::new(SYSTEMS), story::read_and_interrupt);
}

#[test]
fn the_playground_stays_put_and_its_walls_are_true() {
    for (seed, stage) in (0..).zip(&PAGE_STAGES[..4]) {
        motion::watch(User::open("etcd", "playground", seed), *stage).unwrap_or_else(|failure| panic!("{failure}"));
    }
}
