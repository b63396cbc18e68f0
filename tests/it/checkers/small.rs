//! Small histories that each test one rule, written as log lines. Absent keys and initial registers are nil.

use checkers::models::{self, ConsistencyModel, ModelKind};
use checkers::report::Verdict;
use recordings::{Format, ParsedHistory};

#[track_caller]
fn assert_verdict(kind: ModelKind, consistency: ConsistencyModel, verdict: Verdict, lines: &[&str]) {
    let ParsedHistory { history, format, .. } =
        recordings::parse(&lines.join("\n"), Some(Format::JepsenLog)).expect("a history");
    let assumptions = recordings::infer_assumptions(format, kind, None, &history);
    let report = models::check(&history, kind, &assumptions, consistency, &mut |_| true)
        .expect("the model supports all operations");
    assert_eq!(report.verdict, verdict, "{lines:#?}");
}

/// Checks a sequence of completed operations of one client.
#[track_caller]
fn assert_single_client(kind: ModelKind, verdict: Verdict, operations: &[&str]) {
    let lines =
        operations.iter().flat_map(|operations| [format!("0 :invoke {operations}"), format!("0 :ok {operations}")]);
    let lines: Vec<String> = lines.collect();
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    assert_verdict(kind, ConsistencyModel::Linearizable, verdict, &lines);
}

#[test]
fn a_multi_register_read_is_atomic() {
    assert_single_client(ModelKind::MultiRegister, Verdict::Holds, &[":write {y 2}", ":read {x nil, y 2}"]);
    assert_single_client(ModelKind::MultiRegister, Verdict::Violated, &[":write {y 2}", ":read {x nil, y nil}"]);
}

#[test]
fn an_indeterminate_cas_reveals_no_append_order() {
    assert_verdict(
        ModelKind::KeyValue,
        ConsistencyModel::Linearizable,
        Verdict::Holds,
        &[
            r#"0 :invoke :append ["x" "a;"]"#,
            r#"1 :invoke :append ["x" "b;"]"#,
            r#"2 :invoke :cas ["x" ["b;a;" "z;"]]"#,
            r#"3 :invoke :cas ["x" ["z;" "y;"]]"#,
            r#"0 :ok :append ["x" "a;"]"#,
            r#"1 :ok :append ["x" "b;"]"#,
            r#"4 :invoke :get ["x" nil]"#,
            r#"4 :ok :get ["x" "a;b;"]"#,
        ],
    );
}

#[test]
fn an_absent_key_reads_as_the_empty_string() {
    for (verdict, operations) in [
        (Verdict::Holds, [r#":cas ["x" [nil "1"]]"#, r#":get ["x" "1"]"#]),
        (Verdict::Holds, [r#":cas ["x" ["" "1"]]"#, r#":get ["x" "1"]"#]),
        (Verdict::Violated, [r#":cas ["x" ["1" "2"]]"#, r#":get ["x" "2"]"#]),
        (Verdict::Violated, [r#":cas ["x" [nil "1"]]"#, r#":cas ["x" [nil "2"]]"#]),
        (Verdict::Holds, [r#":cas ["x" [nil ""]]"#, r#":cas ["x" [nil "2"]]"#]),
        (Verdict::Holds, [r#":put ["x" ""]"#, r#":get ["x" nil]"#]),
    ] {
        assert_single_client(ModelKind::KeyValue, verdict, &operations);
    }
}

#[test]
fn unknown_initial_balances_must_be_consistent() {
    for (verdict, operations) in [
        (Verdict::Holds, &[":txn [[:r a 10]]", ":txn [[:r b 10]]"][..]),
        (Verdict::Violated, &[":txn [[:r a 10]]", ":txn [[:r a 11]]"]),
        (Verdict::Violated, &[":txn [[:w a 5]]", ":read {a 3, b 1}"]),
        (Verdict::Holds, &[":txn [[:w a 5] [:r a 5]]"]),
        (Verdict::Holds, &[":txn [[:r a 1] [:w a 5] [:r a 5]]", ":read {a 5}"]),
        (Verdict::Violated, &[":txn [[:w a 5] [:r a 4]]"]),
        (Verdict::Violated, &[":txn [[:r a 1] [:r a 2]]"]),
        (Verdict::Holds, &[":transfer {:from a, :to b, :amount 5}", ":read {a 0, b 5}"]),
        (Verdict::Violated, &[":transfer {:from a, :to b, :amount 5}", ":read {a -1}"]),
        (Verdict::Violated, &[":txn [[:w b 0]]", ":transfer {:from a, :to b, :amount 5}", ":read {b 4}"]),
    ] {
        assert_single_client(ModelKind::Bank, verdict, operations);
    }
}

/// 2 is dequeued before the dequeue of 1 is called, although 1 was enqueued first.
#[test]
fn only_linearizability_respects_real_time() {
    let lines = [
        "0 :invoke :enqueue 1",
        "0 :ok :enqueue 1",
        "0 :invoke :enqueue 2",
        "0 :ok :enqueue 2",
        "1 :invoke :dequeue nil",
        "1 :ok :dequeue 2",
        "2 :invoke :dequeue nil",
        "2 :ok :dequeue 1",
    ];
    assert_verdict(ModelKind::Queue, ConsistencyModel::Linearizable, Verdict::Violated, &lines);
    assert_verdict(ModelKind::Queue, ConsistencyModel::SequentiallyConsistent, Verdict::Holds, &lines);
}
