//! Model-checks every system, verifying each memoized step against the kernel.

use catalogue::{SYSTEMS, find_model_checker};
use engine::model_check::{Limits, ModelCheckReport};
use engine::system::{System, model_check_settings};

use crate::search_size;

/// The delivery order, the connection model and the number of resets. The first three cover every value of each.
const NETWORKS: [(&str, &str, u32); 6] = [
    ("fifo", "given", 1),
    ("set", "given", 0),
    ("unordered", "handshake", 1),
    ("fifo", "given", 0),
    ("fifo", "handshake", 0),
    ("unordered", "given", 0),
];

fn model_check(system: &dyn System, options: &[(&str, &str)], limits: &Limits) -> ModelCheckReport {
    let system = find_model_checker(system.name()).expect("a known system");
    let settings = model_check_settings(system, options).expect("known options");
    system.model_check(&settings, limits, 1, &mut |_| {})
}

#[test]
fn memoized_steps_match_the_kernel() {
    for system in SYSTEMS {
        for &(delivery, connections, resets) in &NETWORKS[..search_size(3, 6) as usize] {
            let limits = Limits {
                states: search_size(40, 1_500),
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
        let cases = [("fifo", system.seeded_bugs().first()), ("unordered", None), ("fifo", None)];
        for &(delivery, bug) in &cases[..search_size(1, 3) as usize] {
            let limits = Limits {
                states: search_size(60, 1_000),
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
            let report = |jobs| system.model_check(&settings, &limits, jobs, &mut |_| {});
            let single_threaded = report(1);
            for jobs in 2..=search_size(2, 3) as usize {
                assert_eq!(single_threaded, report(jobs), "{} {delivery} with {jobs} jobs", system.name());
            }
        }
    }
}
