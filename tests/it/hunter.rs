//! What a page asks of engines that hunt: seeds in slices, and a find made small, that plays and stands shortly before what it
//! shows.

use std::cell::Cell;
use std::ops::Range;
use std::rc::Rc;

use catalogue::SYSTEMS;
use engine::script::Script;
use engine::system::RecordOptions;
use lab::fuzz::Fuzzer;
use lab::worker::Worker;
use worker_api::fuzz::{BatchResult, Counterexample, FuzzTarget};
use worker_api::seed_queue::SeedQueue;
use worker_api::{Reply, Request, decode, encode};

/// A clock that moves on by so much whenever it is read.
fn hunter(microseconds: u64) -> Worker {
    let now = Rc::new(Cell::new(0));
    Worker::new(SYSTEMS, move || now.replace(now.get() + microseconds))
}

fn quarry(system: &str, flaw: &str) -> FuzzTarget {
    FuzzTarget { system: system.to_owned(), bugs: vec![flaw.to_owned()], ..FuzzTarget::default() }
}

/// Asked and answered as between two threads.
fn ask(hunter: &mut Worker, request: &Request, told: &mut Vec<Reply>) -> Reply {
    let carried = |reply: &Reply| decode::<Reply>(&encode(reply)).expect("a reply can be read");
    let request = decode(&encode(request)).expect("a request can be read");
    let last = hunter.handle(request, &mut |reply| told.push(carried(&reply)));
    assert!(last.is_final() && !told.iter().any(Reply::is_final));
    carried(&last)
}

fn attempt(hunter: &mut Worker, quarry: &FuzzTarget, seeds: Range<u64>) -> BatchResult {
    match ask(hunter, &Request::Fuzz { target: quarry.clone(), seeds }, &mut Vec::new()) {
        Reply::FuzzBatch(tried) => tried,
        other => panic!("{other:?}"),
    }
}

#[test]
fn slices_come_to_what_one_search_comes_to() {
    let quarry = quarry("lock_queue", "no_fencing");
    let hunt = Fuzzer::new(SYSTEMS, &quarry).expect("it exists");
    let least = (1..600).find(|seed| hunt.run(*seed).violation.is_some()).expect("one violates a claim");
    // A slice is one run long, a few, or has no end.
    let tallies = [1_000_000, 30_000, 0].map(|microseconds| {
        let mut hunter = hunter(microseconds);
        let mut seeds = SeedQueue::new(1..600);
        let mut part = seeds.take(25);
        let mut slices = 0;
        while !seeds.is_finished() {
            let given = part.clone().expect("there is more to do");
            let tried = attempt(&mut hunter, &quarry, given.clone());
            assert!(tried.seeds.start == given.start && tried.seeds.end > given.start && tried.seeds.end <= given.end);
            slices += 1;
            part = seeds.remainder(tried.seeds.end..given.end);
            seeds.record_batch(tried.seeds, tried.stats, tried.has_violation);
            part = part.or_else(|| seeds.take(25));
        }
        assert_eq!((seeds.failing_seed(), seeds.stats().runs), (Some(least), least));
        if microseconds == 1_000_000 {
            assert_eq!(slices, least, "a slice is over as soon as it has been long enough");
        }
        seeds.stats().clone()
    });
    assert!(tallies.iter().all(|tally| *tally == tallies[0]));
    let tally = &tallies[0];
    assert!(
        tally.meaningful_runs > 0
            && tally.meaningful_runs <= tally.runs
            && tally.events > 0
            && !tally.faults.is_empty()
    );
    assert_eq!(tally.messages.len(), hunt.system.message_names().len());
    assert_eq!(tally.milestones.len(), hunt.system.milestone_names().len());
    assert!(tally.messages.values().all(|runs| *runs <= tally.runs) && tally.messages.values().any(|runs| *runs > 0));
    assert!(tally.milestones.values().any(|runs| *runs > 0));
}

#[test]
fn a_find_is_made_small_and_opens_shortly_before_the_violation() {
    let quarry = quarry("lock_queue", "no_fencing");
    let hunt = Fuzzer::new(SYSTEMS, &quarry).expect("it exists");
    let seed = (1..600).find(|seed| hunt.run(*seed).violation.is_some()).expect("one violates a claim");
    let mut told = Vec::new();
    let Reply::Shrunk(Some(find)) =
        ask(&mut hunter(50_000), &Request::Shrink { target: quarry.clone(), seed }, &mut told)
    else {
        panic!("it violates a claim")
    };
    let finds: Vec<(u32, Counterexample)> = told
        .into_iter()
        .map(|reply| match reply {
            Reply::ShrinkProgress { attempts, counterexample: find } => (attempts, *find),
            other => panic!("{other:?}"),
        })
        .collect();
    assert!(finds.len() > 2, "it says how far it has come");
    assert_eq!(finds[0].0, 0, "and has something to show from the beginning");
    assert!(finds.is_sorted_by(|(one, _), (next, _)| one < next));
    assert!(find.command_count < finds[0].1.command_count);
    for find in finds.iter().map(|(_, find)| find).chain([&*find]) {
        let script = Script::parse(&find.script).unwrap_or_else(|problem| panic!("{problem:?}\n{}", find.script));
        let played = catalogue::play(&script, RecordOptions::default()).expect("it plays");
        assert!(played.ok(), "{:?}\n{}", played.failures, find.script);
        let at = played
            .engine
            .properties()
            .into_iter()
            .find_map(|claim| claim.violation.filter(|_| claim.name == find.property));
        let (before, at) = (script.playhead.expect("it stands somewhere"), at.expect("it is violated").at);
        assert!(before < at && at.time.since(before.time).0 < 10_000_000, "{before:?} {at:?}");
    }
    let harmless = Request::Shrink { target: FuzzTarget { bugs: Vec::new(), ..quarry }, seed };
    assert_eq!(ask(&mut hunter(1), &harmless, &mut Vec::new()), Reply::Shrunk(None));
}

#[test]
fn what_does_not_exist_is_refused_with_a_hint() {
    let mut hunter = hunter(1);
    for quarry in [
        quarry("nowhere", "none"),
        quarry("zab", "vote_by_it"),
        FuzzTarget {
            system: "zab".to_owned(),
            options: vec![("voters".to_owned(), "none".to_owned())],
            bugs: Vec::new(),
        },
    ] {
        for request in
            [Request::Fuzz { target: quarry.clone(), seeds: 1..2 }, Request::Shrink { target: quarry.clone(), seed: 1 }]
        {
            let Reply::Error(problem) = ask(&mut hunter, &request, &mut Vec::new()) else { panic!("{quarry:?}") };
            assert!(!problem.message.is_empty());
        }
    }
}
