//! Anomalies in sets and lists are reported with their names and operations.

use checkers::generator::HistoryGenerator;
use checkers::history::{History, HistoryEntry, Phase};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::report::Verdict;
use checkers::value::Value;
use recordings::file::check_file;
use worker_api::history::CheckOptions;

/// A line is `process: ops` for a complete transaction, `process( ops` for its call, `process) ops` for its return, or
/// `process! ops` for a failed one. An op is `a key element` or `r key elements…`.
fn edn_history(lines: &[&str]) -> String {
    let micro_op = |micro_op: &str| {
        let words: Vec<&str> = micro_op.split_whitespace().collect();
        match words[..] {
            ["a", key, element] => format!("[:append {key} {element}]"),
            ["r", key, ref list @ ..] => format!("[:r {key} [{}]]", list.join(" ")),
            _ => panic!("{micro_op}"),
        }
    };
    let entry = |process: &str, phase: &str, micro_ops: &str| {
        let micro_ops: Vec<String> = micro_ops.split(',').map(micro_op).collect();
        format!("{{:process {process}, :type :{phase}, :f :txn, :value [{}]}}\n", micro_ops.join(" "))
    };
    let line = |line: &&str| {
        let (process, rest) = line.split_at(1);
        let (mark, micro_ops) = rest.split_at(1);
        let phases: &[&str] = match mark {
            "(" => &["invoke"],
            ")" => &["ok"],
            "!" => &["invoke", "fail"],
            _ => &["invoke", "ok"],
        };
        phases.iter().map(|phase| entry(process, phase, micro_ops)).collect::<String>()
    };
    lines.iter().map(line).collect()
}

/// The anomaly's name, and the operations that form it.
fn anomaly(text: &str) -> Option<(String, Vec<u32>)> {
    let file = check_file(text, &CheckOptions::default(), &mut |_, _| true)
        .unwrap_or_else(|diagnostic| panic!("{diagnostic:?}\n{text}"));
    let anomaly = file.report.violation.and_then(|violation| violation.anomaly);
    assert_eq!(anomaly.is_some(), file.report.verdict == Verdict::Violated, "{text}");
    let mut operations: Vec<u32> =
        anomaly.iter().flat_map(|anomaly| &anomaly.steps).map(|step| step.operation).collect();
    operations.sort_unstable();
    anomaly.map(|anomaly| (anomaly.name.to_string(), operations))
}

#[test]
fn list_anomalies_have_elles_names() {
    let table: [(&[&str], &str, &[u32]); 15] = [
        (&["0: a 1 1", "0: r 1 1", "1: a 1 2", "0: r 1 1 2"], "", &[]),
        // Their appends are interleaved in opposite orders.
        (
            &["0( a 1 1, a 2 1", "1( a 1 2, a 2 2", "0) a 1 1, a 2 1", "1) a 1 2, a 2 2", "2: r 1 1 2, r 2 2 1"],
            "G0",
            &[0, 1],
        ),
        (&["0! a 1 1", "1: r 1 1"], "G1a", &[0, 1]),
        (&["0( a 1 1, a 1 2", "1: r 1 1", "0) a 1 1, a 1 2"], "G1b", &[0, 1]),
        // Each read the other's append.
        (&["0( a 1 1, r 2", "1( a 2 1, r 1", "0) a 1 1, r 2 1", "1) a 2 1, r 1 1"], "G1c", &[0, 1]),
        // It saw one append of a transaction, and not the other.
        (&["0( a 1 1, a 2 1", "1: r 1 1, r 2", "0) a 1 1, a 2 1"], "G-single-item", &[0, 1]),
        // Write skew.
        (&["0( r 1, a 2 1", "1( r 2, a 1 1", "0) r 1, a 2 1", "1) r 2, a 1 1"], "G2-item", &[0, 1]),
        // A long fork: each of two reads has an append that the other lacks.
        (
            &["0( a 1 1", "1( a 2 1", "2: r 1 1, r 2", "3: r 1, r 2 1", "0) a 1 1", "1) a 2 1"],
            "G-nonadjacent-item",
            &[0, 1, 2, 3],
        ),
        (&["0: a 1 1", "1: r 1"], "G-single-item-realtime", &[0, 1]),
        (&["0: a 1 1", "0: a 1 2", "0: r 1 2 1"], "G0-realtime", &[0, 1]),
        (&["0: r 1 1 1", "0: a 1 1"], "duplicate-elements", &[0]),
        (&["0: a 1 1", "0: r 1 1 7"], "garbage-read", &[1]),
        (&["0( a 1 1", "1( a 1 2", "2: r 1 1 2", "3: r 1 2", "0) a 1 1", "1) a 1 2"], "incompatible-order", &[2, 3]),
        (&["0: a 1 1, r 1"], "internal", &[0]),
        (&["0: r 1 1, a 1 1"], "future-read", &[0]),
    ];
    for (lines, name, operations) in table {
        let expected = (!name.is_empty()).then(|| (name.to_owned(), operations.to_vec()));
        assert_eq!(anomaly(&edn_history(lines)), expected, "{lines:?}");
    }
}

#[test]
fn set_anomalies_are_named() {
    let entry = |process: u32, phase: &str, function: &str, value: &str| {
        format!("{{:process {process}, :type :{phase}, :f :{function}, :value {value}}}\n")
    };
    let add = |value: &str| entry(0, "invoke", "add", value) + &entry(0, "ok", "add", value);
    let read = |value: &str| entry(1, "invoke", "read", "nil") + &entry(1, "ok", "read", value);
    let open = entry(2, "invoke", "add", "8") + &entry(3, "invoke", "add", "9");
    for (text, name, operations) in [
        (add("1") + &add("2") + &read("#{1 2}"), "", vec![]),
        (open.clone() + &add("1") + &read("#{1}") + &read("[9 1]"), "", vec![]),
        (add("1") + &add("2") + &read("#{2}"), "lost element", vec![0, 2]),
        (add("1") + &read("[1 1]"), "doubled element", vec![1]),
        (add("1") + &read("[1 5]"), "unexpected element", vec![1]),
        (open.clone() + &add("1") + &read("[1 8]") + &read("[1 9]"), "contradicting reads", vec![3, 4]),
        (open + &add("1") + &read("[1 8 9]") + &read("[1 9]"), "contradicting reads", vec![3, 4]),
    ] {
        let expected = (!name.is_empty()).then(|| (name.to_owned(), operations));
        assert_eq!(anomaly(&text), expected, "{text}");
    }
}

/// Removes the second element from the last long read.
fn drop_an_element(mut entries: Vec<HistoryEntry>) -> Vec<HistoryEntry> {
    let is_long = |value: &Value| value.as_list().is_some_and(|list| list.len() > 3);
    let without = |value: &Value| {
        let list = value.as_list().unwrap_or_default();
        Value::list([&list[..1], &list[2..]].concat())
    };
    for entry in entries.iter_mut().rev().filter(|entry| entry.phase == Phase::Ok) {
        if &*entry.function == "read" && is_long(&entry.value) {
            entry.value = without(&entry.value);
            return entries;
        }
        if let Some([micro_op]) = entry.value.as_list()
            && let Some([function, key, read]) = micro_op.as_list()
            && is_long(read)
        {
            entry.value = Value::list([Value::list([function.clone(), key.clone(), without(read)])]);
            return entries;
        }
    }
    panic!("the history has no read to corrupt")
}

#[test]
fn long_histories_need_no_search() {
    for kind in [ModelKind::Set, ModelKind::ListAppend] {
        let generator = HistoryGenerator { kind, clients: 20, operations: 2_000, timeout_percent: 10, size: 100 };
        for seed in 1..4 {
            let entries = generator.generate(seed);
            let verdict = |entries| {
                let history = History::from_entries(entries).expect("well formed");
                let model = kind;
                models::check(
                    &history,
                    model,
                    &Assumptions::default(),
                    ConsistencyModel::Linearizable,
                    &mut |explored| explored < 100_000,
                )
                .expect("the model supports all operations")
                .verdict
            };
            assert_eq!(verdict(entries.clone()), Verdict::Holds, "{kind:?} {seed}");
            assert_eq!(verdict(drop_an_element(entries)), Verdict::Violated, "{kind:?} {seed}");
        }
    }
}
