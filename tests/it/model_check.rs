//! Model-checks every system, verifying each memoized step against the kernel.

use catalogue::{SYSTEMS, find_model_checker};
use engine::model_check::{Limits, ModelCheckReport};
use engine::system::{System, model_check_settings};

fn model_check(system: &dyn System, options: &[(&str, &str)], limits: &Limits) -> ModelCheckReport {
    let system = find_model_checker(system.name()).expect("a known system");
    let settings = model_check_settings(system, options).expect("known options");
    system.model_check(&settings, limits, 1, &mut |_| {})
}

#[test]
fn memoized_steps_match_the_kernel() {
    for system in SYSTEMS {
        for (delivery, connections, resets) in [
            ("fifo", "given", 0),
            ("unordered", "given", 0),
            ("set", "given", 0),
            ("fifo", "handshake", 0),
            ("fifo", "given", 1),
            ("unordered", "handshake", 1),
        ] {
            let limits = Limits {
                states: crate::search_size(400, 1_500),
                operations: 2,
                crashes: 1,
                resets,
                operator_commands: 1,
                timers: 2,
                verify_steps: true,
                ..Limits::default()
            };
            let options = [("delivery", delivery), ("connections", connections)];
            let report = model_check(*system, &options, &limits);
            assert!(report.states == limits.states || report.is_complete, "{} {delivery}", system.name());
            assert!(report.violations.is_empty(), "{} {delivery}: {:?}", system.name(), report.violations);
        }
    }
}

/// States with the same key may differ in their counters, so this also checks that the choice of which one to expand is
/// deterministic.
#[test]
fn the_report_is_the_same_for_any_number_of_threads() {
    for system in SYSTEMS {
        for (delivery, bug) in [("fifo", None), ("unordered", None), ("fifo", system.seeded_bugs().first())] {
            let limits = Limits {
                states: crate::search_size(300, 1_000),
                operations: 2,
                crashes: 1,
                resets: 1,
                operator_commands: 1,
                timers: 2,
                verify_steps: true,
                ..Limits::default()
            };
            let system = find_model_checker(system.name()).expect("a known system");
            let mut settings = model_check_settings(system, &[("delivery", delivery)]).expect("known options");
            if let Some(bug) = bug {
                settings.set_bug(bug, true);
            }
            let [one, two, three] = [1, 2, 3].map(|jobs| system.model_check(&settings, &limits, jobs, &mut |_| {}));
            assert_eq!(one, two, "{} {delivery}", system.name());
            assert_eq!(one, three, "{} {delivery}", system.name());
        }
    }
}
