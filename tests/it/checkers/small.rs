//! Small histories, a reason each. As lines of a log: what is absent, and what a register holds at the start, is nil.

use checkers::models::{self, ConsistencyModel, ModelKind};
use checkers::report::Verdict;
use recordings::{Format, ParsedHistory};

#[track_caller]
fn check(kind: ModelKind, property: ConsistencyModel, ruling: Verdict, lines: &[&str]) {
    let ParsedHistory { history, format, .. } =
        recordings::parse(&lines.join("\n"), Some(Format::JepsenLog)).expect("a history");
    let premises = recordings::infer_assumptions(format, kind, None, &history);
    let verdict = models::check(&history, kind, &premises, property, &mut |_| true).expect("understood");
    assert_eq!(verdict.verdict, ruling, "{lines:#?}");
}

/// Of one client: what it does, with the answers.
#[track_caller]
fn alone(kind: ModelKind, ruling: Verdict, done: &[&str]) {
    let lines = done.iter().flat_map(|done| [format!("0 :invoke {done}"), format!("0 :ok {done}")]);
    let lines: Vec<String> = lines.collect();
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    check(kind, ConsistencyModel::Linearizable, ruling, &lines);
}

#[test]
fn registers_are_together_in_what_was_answered() {
    alone(ModelKind::MultiRegister, Verdict::Holds, &[":write {y 2}", ":read {x nil, y 2}"]);
    alone(ModelKind::MultiRegister, Verdict::Violated, &[":write {y 2}", ":read {x nil, y nil}"]);
}

#[test]
fn what_a_cas_expected_was_there_only_if_it_happened() {
    check(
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
fn what_is_absent_reads_as_the_empty_text() {
    for (ruling, done) in [
        (Verdict::Holds, [r#":cas ["x" [nil "1"]]"#, r#":get ["x" "1"]"#]),
        (Verdict::Holds, [r#":cas ["x" ["" "1"]]"#, r#":get ["x" "1"]"#]),
        (Verdict::Violated, [r#":cas ["x" ["1" "2"]]"#, r#":get ["x" "2"]"#]),
        (Verdict::Violated, [r#":cas ["x" [nil "1"]]"#, r#":cas ["x" [nil "2"]]"#]),
        (Verdict::Holds, [r#":cas ["x" [nil ""]]"#, r#":cas ["x" [nil "2"]]"#]),
        (Verdict::Holds, [r#":put ["x" ""]"#, r#":get ["x" nil]"#]),
    ] {
        alone(ModelKind::KeyValue, ruling, &done);
    }
}

#[test]
fn some_balances_there_were_at_the_start() {
    for (ruling, done) in [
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
        alone(ModelKind::Bank, ruling, done);
    }
}

/// 2 is taken before anybody asks for 1, which stood before it.
#[test]
fn real_time_counts_where_it_is_promised() {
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
    check(ModelKind::Queue, ConsistencyModel::Linearizable, Verdict::Violated, &lines);
    check(ModelKind::Queue, ConsistencyModel::SequentiallyConsistent, Verdict::Holds, &lines);
}
