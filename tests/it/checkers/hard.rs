//! Histories that a naive search cannot finish. The budgets count configurations, not time.

use checkers::generator::{HistoryGenerator, INITIAL_BALANCE, contended_register, corrupt, entry};
use checkers::history::{History, HistoryEntry, Phase};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::report::{CheckReport, Verdict};
use checkers::value::Value;

fn check(generator: &HistoryGenerator, entries: Vec<HistoryEntry>) -> CheckReport {
    let initial = match generator.kind {
        ModelKind::Register | ModelKind::CasRegister | ModelKind::MultiRegister => Some(Value::Int(0)),
        ModelKind::Bank => Some(Value::list((0..generator.size).map(|_| Value::Int(INITIAL_BALANCE)))),
        _ => None,
    };
    let history = History::from_entries(entries).expect("well formed");
    let assumptions = Assumptions { initial, ..Assumptions::default() };
    let limit = if std::env::var("NETSPLIT_HISTORY").is_ok() { 4_000_000 } else { u64::MAX };
    models::check(&history, generator.kind, &assumptions, ConsistencyModel::Linearizable, &mut |explored| {
        explored < limit
    })
    .expect("the model supports all operations")
}

/// Checks a valid and a corrupted history for the first seed, and in the long test for every seed.
#[track_caller]
fn assert_within_budget(generator: &HistoryGenerator, seeds: std::ops::Range<u64>, budget: u64) {
    for seed in seeds.take(crate::search_size(1, u64::MAX) as usize) {
        for (good, verdict) in [(true, Verdict::Holds), (false, Verdict::Violated)] {
            let entries = generator.generate(seed);
            let start = std::time::Instant::now();
            let report = check(generator, if good { entries } else { corrupt(generator.kind, entries) });
            let summary = format!(
                "{:?} {} clients, {} operations, {} % unknown, size {}, seed {seed}: {:?}, {} tried",
                generator.kind,
                generator.clients,
                generator.operations,
                generator.timeout_percent,
                generator.size,
                report.verdict,
                report.explored
            );
            if std::env::var("NETSPLIT_HISTORY").is_ok() {
                println!("{summary}, {:?}", start.elapsed());
                continue;
            }
            assert_eq!(report.verdict, verdict, "{summary}");
            assert!(report.explored <= budget, "{summary}");
        }
    }
}

#[test]
fn thousands_of_operations() {
    for (kind, budget) in [
        (ModelKind::Register, 60_000),
        (ModelKind::CasRegister, 60_000),
        (ModelKind::MultiRegister, 100_000),
        (ModelKind::KeyValue, 200_000),
        (ModelKind::Queue, 2_000),
        (ModelKind::Mutex, 60_000),
        (ModelKind::FencedLock, 60_000),
        (ModelKind::Bank, 200_000),
    ] {
        assert_within_budget(
            &HistoryGenerator { kind, clients: 5, operations: 2_000, timeout_percent: 0, size: 5 },
            1..4,
            budget,
        );
    }
}

/// The transfers before each read must be deduced from the balances: there are too many subsets to try.
#[test]
fn banks_of_dozens_of_clients() {
    let cases = [(12, 1_000, 0, 3), (20, 1_000, 0, 3), (30, 1_000, 0, 8), (20, 1_000, 2, 8), (50, 400, 0, 8)];
    for &(clients, operations, timeout_percent, size) in &cases[..crate::search_size(1, 5) as usize] {
        assert_within_budget(
            &HistoryGenerator { kind: ModelKind::Bank, clients, operations, timeout_percent, size },
            1..3,
            100_000,
        );
    }
}

/// Hundreds of transfers may precede each read; the checker assumes the fewest that explain it.
#[test]
fn banks_with_hundreds_of_indeterminate_operations() {
    assert_within_budget(
        &HistoryGenerator { kind: ModelKind::Bank, clients: 10, operations: 5_000, timeout_percent: 5, size: 8 },
        1..4,
        100_000,
    );
}

/// Propagating the order that reads imply leaves few choices.
#[test]
fn multi_registers_of_dozens_of_clients() {
    for (clients, operations, timeout_percent) in [(20, 1_000, 0), (20, 500, 2), (40, 500, 0)] {
        assert_within_budget(
            &HistoryGenerator { kind: ModelKind::MultiRegister, clients, operations, timeout_percent, size: 5 },
            1..4,
            100_000,
        );
    }
}

/// Without the append order that reads reveal, these take millions of configurations.
#[test]
fn appends_of_dozens_of_clients() {
    assert_within_budget(
        &HistoryGenerator { kind: ModelKind::KeyValue, clients: 50, operations: 2_000, timeout_percent: 0, size: 10 },
        1..4,
        60_000,
    );
}

/// The read is refuted without trying the orders of twelve appends. The prefix is not reported as the shortest.
#[test]
fn a_read_of_a_value_that_was_never_written() {
    let text = |text: &str| Value::list([Value::text("x"), Value::text(text)]);
    let append = |phase: Phase| (0..12).map(move |process| (process, phase, "append", text(&format!("{process},"))));
    let read = [
        (20, Phase::Invoke, "get", Value::list([Value::text("x"), Value::Nil])),
        (20, Phase::Ok, "get", text("nobody's")),
    ];
    let all = append(Phase::Invoke).chain(append(Phase::Ok)).chain(read);
    let entries = all.map(|(process, phase, function, value)| entry(process, phase, function, value)).collect();
    let report = check(
        &HistoryGenerator { kind: ModelKind::KeyValue, clients: 0, operations: 0, timeout_percent: 0, size: 0 },
        entries,
    );
    assert!(report.verdict == Verdict::Violated && report.explored < 100_000, "{report:?}");
    let violation = report.violation.expect("violated");
    assert_eq!((violation.operation, violation.prefix, violation.is_shortest), (12, 26, false));
}

/// These are refuted by the relaxed search.
#[test]
fn hundreds_of_indeterminate_operations() {
    assert_within_budget(
        &HistoryGenerator { kind: ModelKind::CasRegister, clients: 5, operations: 1_000, timeout_percent: 20, size: 5 },
        1..3,
        300_000,
    );
    assert_within_budget(
        &HistoryGenerator {
            kind: ModelKind::CasRegister,
            clients: 20,
            operations: 3_000,
            timeout_percent: 5,
            size: 30,
        },
        1..3,
        2_000_000,
    );
    assert_within_budget(
        &HistoryGenerator { kind: ModelKind::KeyValue, clients: 20, operations: 1_000, timeout_percent: 20, size: 5 },
        2..4,
        60_000,
    );
}

/// Unique values need no search.
#[test]
fn queues_of_dozens_of_clients() {
    for (clients, operations, timeout_percent) in [(5, 400, 10), (20, 5_000, 0), (50, 5_000, 10)] {
        assert_within_budget(
            &HistoryGenerator { kind: ModelKind::Queue, clients, operations, timeout_percent, size: 5 },
            1..4,
            operations,
        );
    }
}

/// Pairing finds an order in linear time, and an excess dequeue is refuted by counting.
#[test]
fn queues_with_repeated_values() {
    let generator =
        HistoryGenerator { kind: ModelKind::Queue, clients: 5, operations: 2_000, timeout_percent: 0, size: 5 };
    let mut entries = generator.generate(1);
    for entry in &mut entries {
        entry.value = entry.value.as_int().map_or(Value::Nil, |number| Value::Int(number % 20));
    }
    let good = check(&generator, entries.clone());
    assert!(good.verdict == Verdict::Holds && good.explored <= 2_000, "{good:?}");
    entries.push(entry(-1, Phase::Invoke, "dequeue", Value::Nil));
    entries.push(entry(-1, Phase::Ok, "dequeue", Value::Int(20)));
    let bad = check(&generator, entries);
    assert!(bad.verdict == Verdict::Violated && bad.explored <= 400_000, "{:?}, {}", bad.verdict, bad.explored);
}

/// A naive search would try every subset of these writes.
#[test]
fn dozens_of_indeterminate_writes() {
    let write = |process, value| entry(process, Phase::Invoke, "write", Value::Int(value));
    let mut entries: Vec<HistoryEntry> = (0..60).map(|number| write(number, number % 30 + 1)).collect();
    for (value, process) in [(3, 100), (4, 101), (3, 102), (3, 103)] {
        entries.push(entry(process, Phase::Invoke, "read", Value::Nil));
        entries.push(entry(process, Phase::Ok, "read", Value::Int(value)));
    }
    let generator =
        HistoryGenerator { kind: ModelKind::Register, clients: 0, operations: 0, timeout_percent: 0, size: 0 };
    let good = check(&generator, entries.clone());
    assert!(good.verdict == Verdict::Holds && good.explored < 200, "{good:?}");
    for (value, process) in [(4, 104), (3, 105)] {
        entries.push(entry(process, Phase::Invoke, "read", Value::Nil));
        entries.push(entry(process, Phase::Ok, "read", Value::Int(value)));
    }
    let bad = check(&generator, entries);
    assert!(bad.verdict == Verdict::Violated && bad.explored < 5_000, "{bad:?}");
    assert_eq!(bad.violation.expect("violated").operation, 65, "3 was written twice, and seen for the third time");
}

#[test]
fn contended_registers() {
    let generator =
        HistoryGenerator { kind: ModelKind::Register, clients: 0, operations: 0, timeout_percent: 0, size: 0 };
    for (clients, operations, unknown, budget) in
        [(20, 4_000, 0, 150_000), (40, 2_000, 0, 400_000), (20, 2_000, 5, 400_000)]
    {
        for seed in 1..4 {
            let entries = contended_register(clients, operations, unknown, seed);
            let good = check(&generator, entries.clone());
            let summary = format!("{clients} clients, {unknown} % unknown, seed {seed}: {} tried", good.explored);
            println!("{summary}");
            assert!(good.verdict == Verdict::Holds && good.explored < budget, "{:?}, {summary}", good.verdict);
            let bad = check(&generator, corrupt(generator.kind, entries));
            let summary =
                format!("corrupted, {clients} clients, {unknown} % unknown, seed {seed}: {} tried", bad.explored);
            println!("{summary}");
            assert!(bad.verdict == Verdict::Violated && bad.explored < budget, "{:?}, {summary}", bad.verdict);
        }
    }
}

/// Growing states must share their memory.
#[test]
fn tens_of_thousands_of_sequential_operations() {
    let operation = |function: &str, input: Value, output: Value| {
        [entry(0, Phase::Invoke, function, input), entry(0, Phase::Ok, function, output)]
    };
    let numbers = || (0..20_000).map(Value::Int);
    let puts = numbers().map(|number| operation("enqueue", number.clone(), number));
    let takes = numbers().map(|number| operation("dequeue", Value::Nil, number));
    let appends = numbers().map(|number| Value::list([Value::text("x"), Value::text(&format!("{number};"))]));
    let appends = appends.map(|input| operation("append", input.clone(), input));
    for (kind, entries) in [
        (ModelKind::Queue, puts.chain(takes).flatten().collect()),
        (ModelKind::KeyValue, appends.flatten().collect::<Vec<HistoryEntry>>()),
    ] {
        let report = check(&HistoryGenerator { kind, clients: 0, operations: 0, timeout_percent: 0, size: 0 }, entries);
        assert_eq!(report.verdict, Verdict::Holds, "{kind:?}");
    }
}

#[test]
fn a_cancelled_check_is_unknown() {
    let generator =
        HistoryGenerator { kind: ModelKind::CasRegister, clients: 40, operations: 4_000, timeout_percent: 2, size: 10 };
    let history = History::from_entries(generator.generate(5)).expect("well formed");
    let assumptions = Assumptions { initial: Some(Value::Int(0)), ..Assumptions::default() };
    let report = models::check(&history, generator.kind, &assumptions, ConsistencyModel::Linearizable, &mut |_| false);
    assert_eq!(report.expect("the model supports all operations").verdict, Verdict::Unknown);
}

/// A manual benchmark:
/// `NETSPLIT_HISTORY="register 20 2000 3 10" cargo test --release --test it benchmark_generated -- --nocapture`.
/// The arguments are the model, clients, operations, percentage of timeouts, and size.
#[test]
fn benchmark_generated_histories() {
    let Ok(settings) = std::env::var("NETSPLIT_HISTORY") else { return };
    for setting in settings.split(',') {
        let mut words = setting.split_whitespace();
        let kind = words.next().and_then(ModelKind::from_name).expect("a model");
        let numbers: Vec<u64> = words.map(|word| word.parse().expect("a number")).collect();
        let [clients, operations, timeout_percent, size] = numbers[..] else { panic!("{setting}: four numbers") };
        assert_within_budget(&HistoryGenerator { kind, clients, operations, timeout_percent, size }, 1..4, 0);
    }
}
