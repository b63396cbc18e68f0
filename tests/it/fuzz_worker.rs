//! Fuzzing through the worker API, as the page does it: seeds in batches, and shrinking with progress replies.

use std::cell::Cell;
use std::ops::Range;
use std::rc::Rc;

use catalogue::SYSTEMS;
use engine::script::Script;
use engine::system::RecordOptions;
use lab::fuzz::{Fuzzer, Search};
use lab::worker::Worker;
use worker_api::fuzz::{BatchResult, Counterexample, FuzzSubject, FuzzTarget};
use worker_api::fuzz_stats::FuzzStats;
use worker_api::seed_queue::SeedQueue;
use worker_api::{Reply, Request, decode, encode};

/// Returns a worker whose clock advances by `microseconds` on each read.
fn worker(microseconds: u64) -> Worker {
    let now = Rc::new(Cell::new(0));
    Worker::new(SYSTEMS, move || now.replace(now.get() + microseconds))
}

fn target(system: &str, bug: &str) -> FuzzTarget {
    FuzzTarget { system: system.to_owned(), bugs: vec![bug.to_owned()], ..FuzzTarget::default() }
}

/// Passes the request and all replies through the wire encoding.
fn send(worker: &mut Worker, request: &Request, progress: &mut Vec<Reply>) -> Reply {
    let round_trip = |reply: &Reply| decode::<Reply>(&encode(reply)).expect("a reply can be read");
    let request = decode(&encode(request)).expect("a request can be read");
    let last = worker.handle(request, &mut |reply| progress.push(round_trip(&reply)));
    assert!(last.is_final() && !progress.iter().any(Reply::is_final));
    round_trip(&last)
}

fn run_batch(worker: &mut Worker, target: &FuzzTarget, seeds: Range<u64>) -> BatchResult {
    match send(worker, &Request::Fuzz { subject: FuzzSubject::System(target.clone()), seeds }, &mut Vec::new()) {
        Reply::FuzzBatch(batch) => batch,
        other => panic!("{other:?}"),
    }
}

fn first_failing_seed(fuzzer: &Fuzzer) -> u64 {
    let mut search = Search::new(fuzzer.clone());
    (1..600).find(|seed| search.run(*seed, &mut FuzzStats::default()).is_some()).expect("a seed violates a property")
}

#[test]
fn a_worker_replays_the_start_of_a_campaign_in_time_slices() {
    let target = FuzzTarget { system: "mutex".to_owned(), ..FuzzTarget::default() };
    let mut in_order = worker(0);
    run_batch(&mut in_order, &target, 1..20);
    let expected = run_batch(&mut in_order, &target, 20..21);
    let mut slow = worker(1_000_000);
    for _ in 1..20 {
        assert_eq!(run_batch(&mut slow, &target, 20..21).seeds, 20..20);
    }
    assert_eq!(run_batch(&mut slow, &target, 20..21), expected);
}

#[test]
fn the_result_does_not_depend_on_the_batch_size() {
    let target = target("lock_queue", "no_fencing");
    let fuzzer = Fuzzer::new(SYSTEMS, &target).expect("it exists");
    let first_failing = first_failing_seed(&fuzzer);
    // With these clocks a batch has one run, a few runs, or no time limit.
    let all_stats = [1_000_000, 30_000, 0].map(|microseconds| {
        let mut worker = worker(microseconds);
        let mut seeds = SeedQueue::new(1..600);
        let mut part = seeds.take(25);
        let mut slices = 0;
        while !seeds.is_finished() {
            let given = part.clone().expect("there is more to do");
            let batch = run_batch(&mut worker, &target, given.clone());
            assert!(batch.seeds.start == given.start && batch.seeds.end > given.start && batch.seeds.end <= given.end);
            slices += 1;
            part = seeds.remainder(batch.seeds.end..given.end);
            seeds.record_batch(batch.seeds, batch.stats, batch.has_violation);
            part = part.or_else(|| seeds.take(25));
        }
        assert_eq!((seeds.failing_seed(), seeds.stats().runs), (Some(first_failing), first_failing));
        if microseconds == 1_000_000 {
            assert_eq!(slices, first_failing, "a batch ends once its time is used up");
        }
        seeds.stats().clone()
    });
    assert!(all_stats.iter().all(|stats| *stats == all_stats[0]));
    let stats = &all_stats[0];
    assert!(
        stats.meaningful_runs > 0
            && stats.meaningful_runs <= stats.runs
            && stats.events > 0
            && !stats.faults.is_empty()
    );
    assert_eq!(stats.messages.len(), fuzzer.system.message_names().len());
    assert_eq!(stats.milestones.len(), fuzzer.system.milestone_names().len());
    assert!(stats.messages.values().all(|runs| *runs <= stats.runs) && stats.messages.values().any(|runs| *runs > 0));
    assert!(stats.milestones.values().any(|runs| *runs > 0));
}

#[test]
fn a_counterexample_is_shrunk_and_opens_shortly_before_the_violation() {
    let target = target("lock_queue", "no_fencing");
    let fuzzer = Fuzzer::new(SYSTEMS, &target).expect("it exists");
    let seed = first_failing_seed(&fuzzer);
    let mut progress = Vec::new();
    let Reply::Shrunk(Some(counterexample)) = send(
        &mut worker(50_000),
        &Request::Shrink { subject: FuzzSubject::System(target.clone()), seed },
        &mut progress,
    ) else {
        panic!("the seed violates a property")
    };
    let counterexamples: Vec<(u32, Counterexample)> = progress
        .into_iter()
        .map(|reply| match reply {
            Reply::ShrinkProgress { attempts, counterexample } => (attempts, *counterexample),
            other => panic!("{other:?}"),
        })
        .collect();
    assert!(counterexamples.len() > 2, "shrinking reports progress");
    assert_eq!(counterexamples[0].0, 0, "the first reply has the unshrunk counterexample");
    assert!(counterexamples.is_sorted_by(|(one, _), (next, _)| one < next));
    assert!(counterexample.command_count < counterexamples[0].1.command_count);
    for counterexample in counterexamples.iter().map(|(_, counterexample)| counterexample).chain([&*counterexample]) {
        let script = Script::parse(&counterexample.script)
            .unwrap_or_else(|error| panic!("{error:?}\n{}", counterexample.script));
        let played = catalogue::play(&script, RecordOptions::default()).expect("it plays");
        assert!(played.ok(), "{:?}\n{}", played.failures, counterexample.script);
        let at = played
            .engine
            .properties()
            .into_iter()
            .find_map(|property| property.violation.filter(|_| property.name == counterexample.property_name));
        let (before, at) = (script.playhead.expect("the script has a playhead"), at.expect("it is violated").at);
        assert!(before < at && at.time.since(before.time).0 < 10_000_000, "{before:?} {at:?}");
    }
    let without_bug = Request::Shrink { subject: FuzzSubject::System(FuzzTarget { bugs: Vec::new(), ..target }), seed };
    assert_eq!(send(&mut worker(1), &without_bug, &mut Vec::new()), Reply::Shrunk(None));
}

#[test]
fn an_invalid_target_is_rejected() {
    let mut worker = worker(1);
    for target in [
        target("nowhere", "none"),
        target("zab", "vote_by_it"),
        FuzzTarget {
            system: "zab".to_owned(),
            options: vec![("voters".to_owned(), "none".to_owned())],
            bugs: Vec::new(),
        },
    ] {
        for request in [
            Request::Fuzz { subject: FuzzSubject::System(target.clone()), seeds: 1..2 },
            Request::Shrink { subject: FuzzSubject::System(target.clone()), seed: 1 },
        ] {
            let Reply::Error(error) = send(&mut worker, &request, &mut Vec::new()) else { panic!("{target:?}") };
            assert!(!error.message.is_empty());
        }
    }
}
