//! Model-checks two-phase commit with both tools. Stateright checks the textbook model; Netsplit checks its
//! implementation and projects the states onto that model.

use engine::model_check::Limits;
use engine::system;
use stateright::{Checker, Model};

use crate::two_phase::TwoPhase;
use crate::{print, timed};

pub fn compare() {
    for participants in [3, 4, 5] {
        let (theirs, their_seconds) = timed(|| {
            let checker = TwoPhase { participants }.checker().threads(1).spawn_bfs().join();
            assert!(checker.discoveries().is_empty(), "nothing is violated");
            checker.unique_state_count() as u64
        });
        let (ours, our_seconds) = timed(|| model_check(participants));
        assert_eq!(theirs, ours.distinct, "distinct states of {participants} participants");
        print(
            format_args!("two-phase commit, {participants} participants: {theirs} states"),
            "stateright",
            format_args!("{:.0} a second", theirs as f64 / their_seconds),
            format_args!(
                "{:.0} a second; states of its engine, {:.0} a second",
                ours.distinct as f64 / our_seconds,
                ours.states as f64 / our_seconds
            ),
        );
    }
}

fn model_check(participants: u8) -> engine::model_check::ModelCheckReport {
    let system = catalogue::find_model_checker("two_phase_commit").expect("a system");
    let settings = system::model_check_settings(system, &[("participants", &participants.to_string())]);
    let limits = Limits { projection: Some("twophase"), ..Limits::default() };
    let report = system.model_check(&settings.expect("known options"), &limits, 1, &mut |_| {});
    assert!(report.is_complete && report.violations.is_empty(), "all of them, and nothing is violated");
    report
}
