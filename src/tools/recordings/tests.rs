//! Tests of the crate's public functions, from a file's text to its verdict.

use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use worker_api::history::CheckOptions;

use crate::file::{FileReport, check_file_with};
use crate::{
    Format, History, ModelKind, NilReads, Outcome, Value, Verdict, decode, default_initial, parse, parse_initial,
    resolve_names,
};

/// Process, type, function and value. The value is valid EDN.
type Event<'a> = (usize, &'a str, &'a str, String);

fn render(events: &[Event], format: Format, newline: &str) -> String {
    let line = |(process, phase, function, value): &Event| match format {
        Format::JepsenLog => format!("INFO  jepsen.util - {process}\t:{phase}\t:{function}\t{value}{newline}"),
        Format::JsonLines => {
            let value = value.replace("nil", "null").replace(' ', ", ");
            format!(r#"{{"process": {process}, "type": "{phase}", "f": "{function}", "value": {value}}}{newline}"#)
        }
        Format::JepsenEdn => format!("{{:process {process}, :type :{phase}, :f :{function}, :value {value}}}{newline}"),
        Format::PorcupineKv => {
            format!("{{:process {process}, :type :{phase}, :f :{function}, :key :k, :value {value}}}{newline}")
        }
    };
    events.iter().map(line).collect()
}

/// Successful operations of process 0, one after another, written as `write 4; read nil`.
fn sequential(operations: &str, format: Format) -> String {
    let events = operations.split("; ").flat_map(|operation| {
        let (function, value) = operation.split_once(' ').expect("a function and a value");
        ["invoke", "ok"].map(|phase| (0, phase, function, value.to_owned()))
    });
    render(&events.collect::<Vec<_>>(), format, "\n")
}

fn check_text(text: &str, model: Option<&str>, initial: Option<&str>, nil_reads: Option<NilReads>) -> FileReport {
    let options = CheckOptions { model: model.map(str::to_owned), format: None, initial: initial.map(str::to_owned) };
    check_file_with(text, &options, nil_reads, &mut |_, _| true)
        .unwrap_or_else(|diagnostic| panic!("{text}\n{diagnostic:?}"))
}

#[test]
fn a_lost_write_is_found_in_every_format() {
    for operations in ["write 4; read nil", "write [0 4]; read [0 nil]", "write 4; cas [4 5]; read nil"] {
        for format in [Format::JepsenEdn, Format::JepsenLog, Format::JsonLines] {
            let file = check_text(&sequential(operations, format), None, None, None);
            assert_eq!(file.report.verdict, Verdict::Violated, "{operations} as {format:?}");
        }
    }
}

#[test]
fn a_verdict_that_depends_on_the_convention_names_the_flag() {
    use NilReads::{Empty, Unknown};
    use Verdict::{Holds, Violated};
    for (operations, initial, nil_reads, verdict, flag) in [
        ("write 4; read nil", None, None, Violated, Some("--nil-reads unknown")),
        ("write 4; read nil", None, Some(Unknown), Holds, None),
        ("write 4; read nil", Some("0"), None, Holds, Some("--nil-reads empty")),
        ("write 0; write 4; read nil", None, None, Holds, Some("--nil-reads empty")),
        ("write 0; write 4; read nil", None, Some(Empty), Violated, None),
        ("write 0; write 4; read nil", Some("nil"), None, Violated, Some("--nil-reads unknown")),
        ("cas [0 4]; read 4", None, None, Holds, Some("--nil-reads empty")),
        ("read 0; write 4; read 4", None, None, Holds, Some("--initial nil")),
        ("read 0; write 4; read nil", Some("0"), Some(Empty), Violated, None),
        ("txn [[:w 0 4]]; txn [[:r 0 nil]]", None, None, Violated, Some("--nil-reads unknown")),
        ("txn [[:w 1 0]]; txn [[:r 1 nil]]", None, None, Holds, Some("--nil-reads empty")),
        ("read nil; write 4; read 4", None, None, Holds, None),
        ("write 0; write 4; read 4", None, None, Holds, None),
        ("write 0; write 4; read 0", None, None, Violated, None),
    ] {
        let file = check_text(&sequential(operations, Format::JepsenEdn), None, initial, nil_reads);
        let found = file.assumption.as_ref().map(|assumption| assumption.flag.as_str());
        assert_eq!((file.report.verdict, found), (verdict, flag), "{operations}, {initial:?}, {nil_reads:?}");
        assert!(flag.is_none_or(|flag| file.notes[0].contains(flag)), "{:?}", file.notes);
    }
}

#[test]
fn a_list_of_micro_operations_is_a_transaction() {
    let spellings = [
        (Format::JepsenEdn, ":f :txn, ", ""),
        (Format::JepsenEdn, ":txn", "nil"),
        (Format::JepsenLog, ":txn", ""),
        (Format::JepsenLog, ":txn", "nil"),
        (Format::JsonLines, r#""f": "txn", "#, ""),
    ];
    for (operations, kind, verdict) in [
        (r#"txn [["w" 1 8] ["w" 2 9]]; txn [["r" 2 9]]"#, ModelKind::MultiRegister, Verdict::Holds),
        (r#"txn [["w" 1 8] ["w" 2 9]]; txn [["r" 2 8]]"#, ModelKind::MultiRegister, Verdict::Violated),
        (r#"txn [["append" 1 8]]; txn [["r" 1 [8]]]"#, ModelKind::ListAppend, Verdict::Holds),
    ] {
        for (format, function, replacement) in spellings {
            let text = sequential(operations, format).replace(function, replacement);
            let file = check_text(&text, None, None, None);
            assert_eq!((file.kind, file.report.verdict), (kind, verdict), "{text}");
        }
    }
    for text in ["{:process 0, :type :invoke, :value [1 2]}", "0 :invoke nil [1 2]"] {
        assert!(parse(text, None).is_err_and(|diagnostic| diagnostic.message.contains("missing function")), "{text}");
    }
}

#[test]
fn a_history_of_only_faults_passes_with_a_warning() {
    for text in [
        "{:process :nemesis, :type :info, :f :kill}",
        "INFO jepsen.util - :nemesis :info :kill nil",
        r#"{"process": "nemesis", "type": "info", "f": "kill"}"#,
    ] {
        for model in ModelKind::ALL.map(|kind| Some(kind.name())).into_iter().chain([None]) {
            let file = check_text(text, model, None, None);
            assert_eq!((file.report.verdict, file.parsed.faults.len()), (Verdict::Holds, 1), "{text} {model:?}");
            assert!(matches!(&file.notes[..], [note] if note.contains("no client operation")), "{:?}", file.notes);
        }
    }
}

#[test]
fn a_lone_cr_ends_a_line() {
    assert_eq!(decode(b"a\rb\r\nc\n".to_vec()), Ok("a\nb\nc\n".to_owned()));
    assert_eq!(decode(b"a\rb\r\n\xe9".to_vec()).map_err(|diagnostic| diagnostic.line), Err(3));
}

#[test]
fn initial_values_are_parsed_and_validated() {
    for (kind, text, shown) in [
        (ModelKind::Register, "3", "3"),
        (ModelKind::CasRegister, " nil ", "nil"),
        (ModelKind::MultiRegister, "{:x 1}", "{:x 1}"),
        (ModelKind::KeyValue, "{\"a\" \"b\"}", "{\"a\" \"b\"}"),
        (ModelKind::Queue, "[1 2]", "[1 2]"),
        (ModelKind::Bank, "{0 10, 1 20}", "{0 10, 1 20}"),
    ] {
        assert_eq!(parse_initial(text, kind).map(|value| value.to_string()), Ok(shown.to_owned()), "{text}");
    }
    for (kind, text, column, message) in [
        (ModelKind::Register, "", 1, "unexpected end"),
        (ModelKind::Register, "1x", 1, "invalid number"),
        (ModelKind::Register, "[1 2", 5, "unexpected end"),
        (ModelKind::Register, "[1] 2", 5, "more than one value"),
        (ModelKind::KeyValue, "3", 1, "keys to values"),
        (ModelKind::Queue, "{}", 1, "queued values"),
        (ModelKind::Bank, "7", 1, "account balances"),
        (ModelKind::FencedLock, "99", 1, "cannot start with 99"),
    ] {
        let diagnostic = parse_initial(text, kind).expect_err(text);
        assert!(diagnostic.message.contains(message) && !diagnostic.hint.is_empty(), "{text}: {diagnostic:?}");
        assert_eq!((diagnostic.line, diagnostic.column), (1, column), "{text}");
    }
}

#[test]
fn the_default_initial_value_can_be_passed_explicitly() {
    for format in Format::ALL {
        for kind in ModelKind::ALL {
            let Some(value) = default_initial(format, kind, &History::default()) else { continue };
            assert_eq!(parse_initial(&value.to_string(), kind), Ok(value), "{kind:?}");
        }
    }
}

#[test]
fn a_markdown_code_fence_is_ignored() {
    let entry = r#"{"process": 0, "type": "invoke", "f": "read"}"#;
    for text in [format!("```json\n{entry}\n```\n"), format!("```\n[{entry}]\n```"), format!("{entry}\n")] {
        let parsed = parse(&text, None).unwrap_or_else(|diagnostic| panic!("{text}: {diagnostic:?}"));
        assert_eq!(parsed.history.operations.len(), 1, "{text}");
    }
}

#[test]
fn an_unknown_model_or_format_lists_the_known_ones() {
    let options = |model: &str, format: &str| CheckOptions {
        model: Some(model.to_owned()),
        format: Some(format.to_owned()),
        initial: None,
    };
    assert_eq!(resolve_names(&options("kv", "jsonl")), Ok((Some(ModelKind::KeyValue), Some(Format::JsonLines))));
    assert!(resolve_names(&options("kv", "xml")).is_err_and(|diagnostic| diagnostic.hint.contains("jepsen-log")));
    assert!(resolve_names(&options("tree", "jsonl")).is_err_and(|diagnostic| diagnostic.hint.contains("mutex")));
    assert_eq!(resolve_names(&CheckOptions::default()), Ok((None, None)));
}

/// A well-formed history of up to three concurrent processes. It need not be linearizable.
fn events() -> impl Strategy<Value = Vec<Event<'static>>> {
    let step =
        (0..3_usize, select(&["read", "write", "cas"][..]), select(&["ok", "ok", "fail", "info"][..]), -2..9_i64);
    prop::collection::vec(step, 1..20).prop_map(|steps| {
        let mut pending: [Option<(&str, String)>; 3] = Default::default();
        let event = |(process, function, phase, number): (usize, &'static str, &'static str, i64)| {
            if let Some((function, argument)) = pending[process].take() {
                return (process, phase, function, if function == "read" { number.to_string() } else { argument });
            }
            let argument = match function {
                "read" => "nil".to_owned(),
                "write" => number.to_string(),
                _ => format!("[{number} 1]"),
            };
            pending[process] = Some((function, argument.clone()));
            (process, "invoke", function, argument)
        };
        steps.into_iter().map(event).collect()
    })
}

fn formats() -> impl Strategy<Value = Format> {
    select(Format::ALL.to_vec())
}

/// Process, call time, and return time if there is one.
type Interval = (usize, u32, Option<u32>);

/// The operations of up to three processes, not sorted by time.
fn intervals() -> impl Strategy<Value = Vec<Interval>> {
    let step = (0..3_usize, 1..4_u32, prop::option::weighted(0.8, 0..6_u32));
    prop::collection::vec(step, 1..12).prop_map(|steps| {
        let mut clocks = [0; 3];
        let interval = |(process, pause, duration): (usize, u32, Option<u32>)| {
            let call = clocks[process] + pause;
            clocks[process] = call + duration.unwrap_or(0);
            (process, call, duration.map(|duration| call + duration))
        };
        steps.into_iter().map(interval).collect()
    })
}

/// One JSON object per operation. Each writes its own index.
fn render_intervals(intervals: &[Interval]) -> String {
    let line = |(index, (process, call, ret)): (usize, &Interval)| {
        let end = ret.map(|ret| format!(r#", "return": {ret}"#)).unwrap_or_default();
        format!("{{\"process\": {process}, \"f\": \"write\", \"value\": {index}, \"call\": {call}{end}}}\n")
    };
    intervals.iter().enumerate().map(line).collect()
}

fn valid_files() -> impl Strategy<Value = String> {
    prop_oneof![
        4 => (events(), formats()).prop_map(|(events, format)| render(&events, format, "\n")),
        1 => intervals().prop_map(|intervals| render_intervals(&intervals)),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_generated_history_is_read_back(
        events in events(),
        format in formats(),
        newline in select(&["\n", "\r\n", "\r"][..]),
        bom in select(&["", "\u{feff}"][..]),
        trailer in select(&["", "\n"][..]),
    ) {
        let parsed = parse(&format!("{bom}{}{trailer}", render(&events, format, newline)), None).expect("it is valid");
        prop_assert_eq!((parsed.format, parsed.history.events as usize), (format, events.len()));
        prop_assert_eq!(parsed.history.operations.len(), events.iter().filter(|event| event.1 == "invoke").count());
        let with_key = |value: &str| if format == Format::PorcupineKv { format!("[:k {value}]") } else { value.to_owned() };
        for operation in &parsed.history.operations {
            let index = operation.called_at as usize;
            let (process, _, function, argument) = &events[index];
            prop_assert_eq!((&operation.process, &*operation.function), (&Value::Int(*process as i64), *function));
            prop_assert_eq!((operation.input.to_string(), operation.position.line), (with_key(argument), operation.called_at + 1));
            let completion = events.iter().zip(0..).skip(index + 1).find(|(event, _)| event.0 == *process);
            match (&operation.outcome, completion) {
                (Outcome::Ok { at, value }, Some(((_, "ok", _, result), index))) => {
                    prop_assert_eq!((*at, value.to_string()), (index, with_key(result)));
                }
                (Outcome::Failed { at }, Some(((_, "fail", ..), index))) => prop_assert_eq!(*at, index),
                (Outcome::Indeterminate, None | Some(((_, "info", ..), _))) => {}
                mismatch => prop_assert!(false, "{:?}", mismatch),
            }
        }
    }

    #[test]
    fn whole_operations_keep_their_real_time_order(intervals in intervals()) {
        let mut operations = parse(&render_intervals(&intervals), None).expect("it is valid").history.operations;
        prop_assert_eq!(operations.len(), intervals.len());
        operations.sort_by_key(|operation| operation.input.as_int());
        for (operation, (process, _, ret)) in operations.iter().zip(&intervals) {
            prop_assert_eq!(&operation.process, &Value::Int(*process as i64));
            let returned_at = if let Outcome::Ok { at, .. } = operation.outcome { Some(at) } else { None };
            prop_assert_eq!(returned_at.is_some(), ret.is_some());
            for (other, (_, call, _)) in operations.iter().zip(&intervals) {
                prop_assert_eq!(returned_at.is_some_and(|at| at < other.called_at), ret.is_some_and(|ret| ret < *call));
            }
        }
    }

    #[test]
    fn a_damaged_history_gives_a_verdict_or_a_diagnostic(
        file in valid_files(),
        edits in prop::collection::vec((any::<prop::sample::Index>(), 0..4_usize, r#"[\[\]{}()":;#\\ \r\nN0é]{0,2}"#), 1..4),
    ) {
        let mut chars: Vec<char> = file.chars().collect();
        for (at, removed, inserted) in edits {
            let at = at.index(chars.len());
            chars.splice(at..chars.len().min(at + removed), inserted.chars());
        }
        let text: String = chars.into_iter().collect();
        if let Err(diagnostic) = check_file_with(&text, &CheckOptions::default(), None, &mut |_, explored| explored < 10_000) {
            prop_assert!(!diagnostic.hint.is_empty(), "{:?}", diagnostic);
            prop_assert!(diagnostic.line as usize <= text.split(['\n', '\r']).count(), "{:?}", diagnostic);
        }
    }
}
