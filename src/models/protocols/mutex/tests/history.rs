//! The history that threads observe: its operation ids, and its linearizability as a mutex.
//!
//! The random programs here complement the fuzzer, whose workloads never use `try`, `consistent`, `interrupt` or `kill`
//! and which runs only one machine.

use std::collections::BTreeMap;

use checkers::history::{History, Operation, Outcome, SourcePosition};
use checkers::models;
use checkers::report::Verdict;
use checkers::value::Value;
use describe::HistoryChecking;
use sim::rng::Rng;
use sim::testing::HistoryEvent;
use sim::{Completion, CrashKind, NodeId, PropertyResult, Span};

use super::Run;
use crate::{Mutex, Node, config};

/// Well-behaved programs: lock a guards the variable, and is always taken before lock b.
const PROGRAMS: &[&str] = &[
    "lock a; add; unlock a",
    "lock a; add; unlock a",
    "lock a; consistent a; add; work 4ms; add; unlock a",
    "lock a for 6ms; consistent a; add; unlock a",
    "try a; add; unlock a",
    "lock a; lock b; add; unlock b; unlock a",
    "lock a; lock b for 3ms; add; unlock b; add; unlock a",
    "lock b; work 5ms; unlock b",
    "lock a; unlock a; unlock a",
];

fn run_random_programs(seed: u64, machines: u16) -> Run {
    let mut rng = Rng::new(seed);
    let options = [
        ("machines", if machines == 1 { "1" } else { "2" }),
        ("threads", *rng.choose(&["2", "3", "4", "6"])),
        ("handover", *rng.choose(&["fair", "barging"])),
        ("reentrant", *rng.choose(&["on", "off"])),
        ("detection", *rng.choose(&["on", "off"])),
        ("processes", *rng.choose(&["one", "each"])),
        ("scheduling", *rng.choose(&["drawn", "drawn", "even"])),
        ("wake", *rng.choose(&["1us", "3ms", "20ms"])),
    ];
    let mut run = Run::new(seed, &options, &[]);
    let threads = u64::from(run.world.config().threads);
    for _ in 0..120 {
        let node = if machines == 1 { 0 } else { rng.below(2) as u16 };
        let thread = 1 + rng.below(threads);
        match rng.below(14) {
            0 => run.input(node, &format!("t{thread} interrupt")),
            1 => run.input(node, &format!("t{thread} kill")),
            2 if rng.below(20) == 0 => {
                run.crash(node, CrashKind::Process);
                run.restart(node);
            }
            _ => {
                let program = *rng.choose(PROGRAMS);
                run.input(node, &format!("t{thread} {program}"));
            }
        }
        run.run_for(Span::micros(rng.below(9_000)));
    }
    run.run_for(Span::seconds(60));
    run
}

/// Returns the history for the checker, and the number of operations without a completion. Asserts that every
/// operation id is invoked once and completed at most once, even across kills and restarts.
fn history(run: &Run) -> (History, usize) {
    let (mut history, mut invoked) = (History::default(), BTreeMap::new());
    for (operation, event) in &run.trace.history {
        let at = history.events;
        history.events += 1;
        match event {
            HistoryEvent::Invoked(body) => {
                let op = Mutex::checker_op(body, None);
                let index = op.is_some().then_some(history.operations.len());
                assert!(invoked.insert(*operation, Some((body, index))).is_none(), "{operation:?} was invoked twice");
                history.operations.extend(op.map(|op| Operation {
                    process: Value::text(&format!("t{} of n{} since {}", body.thread, body.machine, body.boot_time)),
                    function: op.function.into(),
                    input: op.value,
                    called_at: at,
                    outcome: Outcome::Indeterminate,
                    position: SourcePosition::default(),
                }));
            }
            HistoryEvent::Completed(completion) => {
                let (body, index) =
                    invoked.get_mut(operation).and_then(Option::take).expect("a completion follows its invocation");
                let Some(operation) = index.map(|index| &mut history.operations[index]) else { continue };
                match completion {
                    Completion::Ok(response) => {
                        let op = Mutex::checker_op(body, Some(response)).expect("its invocation was converted");
                        operation.function = op.function.into();
                        operation.outcome = Outcome::Ok { at, value: op.value };
                    }
                    Completion::Failed(_) => operation.outcome = Outcome::Failed { at },
                    Completion::Indeterminate(_) => {}
                }
            }
        }
    }
    (history, invoked.values().flatten().count())
}

fn verdict(run: &Run) -> Verdict {
    let guarantee = Mutex::guarantee(&run.world).expect("local locks have a guarantee");
    let keep_going = &mut |tried| tried < 200_000;
    let report =
        models::check(&history(run).0, guarantee.model, &guarantee.assumptions, guarantee.consistency, keep_going);
    report.expect("the history is well-formed").verdict
}

#[test]
fn random_programs_are_linearizable_and_terminate() {
    let (mut acquired, mut blocked, mut gave_up, mut died) = (0, 0, 0, 0);
    for seed in 0..300 {
        let run = run_random_programs(seed, 1);
        run.assert_invariants();
        assert_eq!((verdict(&run), history(&run).1), (Verdict::Holds, 0), "{run}");
        let served = run.check_property("every_waiter_is_served");
        assert!(!matches!(served, PropertyResult::Violated { .. }), "{served:?}\n{run}");
        let Some(Node(machine)) = run.world.node(NodeId(0)) else { panic!("n1 is down") };
        assert!(machine.threads.iter().all(|thread| !thread.is_busy()), "{run}");
        acquired += run.milestone_count(config::ACQUIRED);
        blocked += run.milestone_count(config::BLOCKED);
        gave_up += run.milestone_count(config::GAVE_UP);
        died += run.milestone_count(config::OWNER_DIED);
    }
    assert!(acquired > 1_000 && blocked > 200 && gave_up > 50 && died > 10, "{acquired} {blocked} {gave_up} {died}");
}

#[test]
fn each_machine_has_its_own_linearizable_locks() {
    for seed in 0..100 {
        assert_eq!(verdict(&run_random_programs(seed, 2)), Verdict::Holds, "seed {seed}");
    }
    let shared = Run::new(1, &[("machines", "2"), ("locks", "first")], &[]);
    assert_eq!(Mutex::guarantee(&shared.world), None);
}

/// A blocked lock call is invoked long before it completes, so the intervals overlap.
#[test]
fn an_operation_lasts_as_long_as_its_thread_waits() {
    let mut run = Run::new(1, &[], &[]);
    for thread in 1..=3 {
        run.input(0, &format!("t{thread} lock a; work 5ms; unlock a"));
    }
    run.run_for(Span::seconds(1));
    let (history, open) = history(&run);
    assert_eq!(open, 0);
    let spans = history.operations.iter().map(|operation| match &operation.outcome {
        Outcome::Ok { at, .. } => (&*operation.function, operation.called_at, *at),
        other => panic!("{other:?}"),
    });
    let spans: Vec<(&str, u32, u32)> = spans.collect();
    assert_eq!(
        spans,
        [
            ("acquire", 0, 1),
            ("acquire", 2, 6),
            ("acquire", 3, 9),
            ("release", 4, 5),
            ("release", 7, 8),
            ("release", 10, 11),
        ]
    );
}

#[test]
fn the_checker_detects_seeded_lock_bugs() {
    for (bug, programs) in [
        ("test_then_set", ["lock a; add; unlock a", "lock a; add; unlock a"]),
        ("unlock_by_anyone", ["lock a; work 20ms; unlock a", "work 5ms; unlock a"]),
    ] {
        for (bugs, expected) in [(&[bug][..], Verdict::Violated), (&[], Verdict::Holds)] {
            let mut run = Run::new(1, &[], bugs);
            run.input(0, &format!("t1 {}", programs[0]));
            run.input(0, &format!("t2 {}", programs[1]));
            run.run_for(Span::seconds(1));
            assert_eq!(verdict(&run), expected, "{bug}");
        }
    }
}

#[test]
fn operation_ids_do_not_depend_on_the_schedule() {
    let numbers = |first: u8, second: u8| {
        let mut run = Run::new(1, &[("threads", "2")], &[]);
        run.input(0, &format!("t{first} lock a; unlock a"));
        run.run_for(Span::micros(500));
        run.input(0, &format!("t{second} lock a; unlock a"));
        run.run_for(Span::seconds(1));
        run.input(0, "t1 add");
        run.run_for(Span::seconds(1));
        let invoked = run.trace.history.iter().filter_map(|(operation, event)| match event {
            HistoryEvent::Invoked(body) => Some((operation.number, format!("t{} {body}", body.thread + 1))),
            HistoryEvent::Completed(_) => None,
        });
        invoked.collect::<BTreeMap<u64, String>>()
    };
    let by_id = numbers(1, 2);
    assert_eq!(by_id, numbers(2, 1));
    let labels: Vec<(u64, &str)> = by_id.iter().map(|(number, label)| (*number, label.as_str())).collect();
    let first = [(1, "t1 lock a"), (2, "t2 lock a"), (3, "t1 unlock a"), (4, "t2 unlock a")];
    assert_eq!(labels, [&first[..], &[(5, "t1 r = x"), (7, "t1 x = r + 1")]].concat());
}

/// Both threads have seen the lock free, and the state is the same whichever saw it first.
#[test]
fn the_order_of_pending_invocations_does_not_affect_the_fingerprint() {
    let state = |first: u8, second: u8| {
        let mut run = Run::new(1, &[("threads", "2")], &["test_then_set"]);
        run.input(0, &format!("t{first} lock a; unlock a"));
        run.run_for(Span::micros(500));
        run.input(0, &format!("t{second} lock a; unlock a"));
        run.run_for(Span::micros(1_200));
        assert_eq!(run.trace.history.len(), 2, "two invocations and no completion");
        run.world.fingerprint()
    };
    assert_eq!(state(1, 2), state(2, 1));
}
