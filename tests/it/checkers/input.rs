//! Parsing of history files, and its diagnostics.

use checkers::generator::XorShift;
use checkers::models::{self, ConsistencyModel, ModelKind};
use checkers::report::Verdict;
use recordings::{Format, ParsedHistory};
use text::Diagnostic;

fn check(text: &str, kind: ModelKind) -> Result<(Verdict, Format), Diagnostic> {
    let ParsedHistory { history, format, .. } = recordings::parse(text, None)?;
    let assumptions = recordings::infer_assumptions(format, kind, None, &history);
    let report = models::check(&history, kind, &assumptions, ConsistencyModel::Linearizable, &mut |_| true);
    Ok((report?.verdict, format))
}

#[test]
fn a_completion_inherits_the_key() {
    let written = r#"{"process":0,"type":"invoke","f":"write","key":"x","value":"1"}
{"process":0,"type":"ok","f":"write"}
{"process":0,"type":"invoke","f":"read","key":"x"}
"#;
    for (value, verdict) in [("\"1\"", Verdict::Holds), ("\"2\"", Verdict::Violated)] {
        let text = format!("{written}{{\"process\":0,\"type\":\"ok\",\"f\":\"read\",\"value\":{value}}}");
        assert_eq!(check(&text, ModelKind::Register), Ok((verdict, Format::JsonLines)), "{value}");
    }
}

#[test]
fn numbers_that_would_be_rounded_are_rejected() {
    let line = r#"{"process":0,"type":"invoke","f":"write","value":99999999999999999999}"#;
    let diagnostic = check(line, ModelKind::Register).expect_err("the number exceeds 64 bits");
    assert!((diagnostic.line, diagnostic.hint.contains("quote numbers")) == (1, true), "{diagnostic:?}");
    let list = format!("[{}]", line.replace("99999999999999999999", "1"));
    assert_eq!(check(&list, ModelKind::Register), Ok((Verdict::Holds, Format::JsonLines)), "an array is accepted too");
}

#[test]
fn formats_are_detected_and_checked() {
    use Format::{JepsenEdn, JepsenLog, JsonLines, PorcupineKv};
    use Verdict::{Holds, Violated};
    for (text, kind, format, verdict) in [
        (
            "; a comment\n({:process 0 :type :invoke :f :read} {:process 0, :type :ok, :f :read, :value 0})",
            ModelKind::Register,
            JepsenEdn,
            Holds,
        ),
        (
            "{:process 0 :type :invoke :f :read}\n{:process 0, :type :ok, :f :read, :value 1}",
            ModelKind::Register,
            JepsenEdn,
            Violated,
        ),
        (
            "[#jepsen.history.Op{:index 0, :process 0 :type :invoke :f :read}\n #jepsen.history.Op{:index 1, :process 0 :type :ok :f :read :value nil}]",
            ModelKind::Register,
            JepsenEdn,
            Holds,
        ),
        (
            "{:process :nemesis :type :info :f :start :value #{:n1 \"\\u0041\\b\"}} {:process 0 :type :invoke :f :write :value 5N} {:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value 5}",
            ModelKind::Register,
            JepsenEdn,
            Holds,
        ),
        (
            "[{:process 0 :type :invoke :f :write :value [:x 1]} {:process 0 :type :ok :f :write :value [:x 1]} {:process 0 :type :invoke :f :read :value [:y nil]} {:process 0 :type :ok :f :read :value [:y 0]}]",
            ModelKind::CasRegister,
            JepsenEdn,
            Holds,
        ),
        (
            "[{:process 0 :type :invoke :f :write :value [:x 1]} {:process 0 :type :ok :f :write :value [:x 1]} {:process 0 :type :invoke :f :read :value [:x nil]} {:process 0 :type :ok :f :read :value [:x 0]}]",
            ModelKind::CasRegister,
            JepsenEdn,
            Violated,
        ),
        (
            "[{:process 0, :type :invoke, :f :txn, :value [[:write :x 1] [:read :y nil]]}\n{:process 0, :type :ok, :f :txn, :value [[:write :x 1] [:read :y 0]]}]",
            ModelKind::MultiRegister,
            JepsenEdn,
            Holds,
        ),
        (
            "2014-05-01 12:00:00,123 INFO  jepsen.util - 3 :invoke :read nil\nsomething else\nINFO jepsen.util - 3\t:ok\t:read\t1\t:hint 0\nINFO jepsen.util - :nemesis :info :start nil",
            ModelKind::Register,
            JepsenLog,
            Violated,
        ),
        (
            "[2018-10-02 14:03:17] INFO jepsen.util - 3 :invoke :cas [1 2]\nINFO  jepsen.util - 3 \t:info :cas \t:timed-out",
            ModelKind::CasRegister,
            JepsenLog,
            Holds,
        ),
        (
            "INFO  jepsen.util - 3 \t:invoke :read \tnil \t:hint 0\r\nINFO  jepsen.util - 3 \t:ok :read \tnil \t:hint 0\r\n",
            ModelKind::Register,
            JepsenLog,
            Holds,
        ),
        (
            "\nlein test etcd\nINFO  jepsen.util - 3\t:invoke\t:read\tnil\nINFO  jepsen.util - 3\t:ok\t:read\t1\n\nFollowed by inconsistent operation:\n3\t:invoke\t:read\t1\n\nWorld with fixed history:\n3\t:invoke\t:read\t1",
            ModelKind::Register,
            JepsenLog,
            Violated,
        ),
        ("3\t:invoke\t:read\tnil\n3\t:ok\t:read\tnil\n", ModelKind::Register, JepsenLog, Holds),
        // Jepsen's test of etcd: [key [version value]].
        (
            "{:process 0 :type :invoke :f :write :value [7 [nil 3]]} {:process 0 :type :ok :f :write :value [7 [1 3]]} {:process 0 :type :invoke :f :cas :value [7 [nil [3 4]]]} {:process 0 :type :ok :f :cas :value [7 [2 [3 4]]]} {:process 0 :type :invoke :f :read :value [7 [nil nil]]} {:process 0 :type :ok :f :read :value [7 [2 4]]}",
            ModelKind::CasRegister,
            JepsenEdn,
            Holds,
        ),
        (
            "{:process 0 :type :invoke :f :write :value [nil 3]} {:process 0 :type :ok :f :write :value [1 3]} {:process 0 :type :invoke :f :read :value [nil nil]} {:process 0 :type :ok :f :read :value [0 nil]}",
            ModelKind::CasRegister,
            JepsenEdn,
            Violated,
        ),
        (
            "{:process 0 :type :invoke :f :cas :value [nil 1]} {:process 0 :type :ok :f :cas :value [nil 1]}",
            ModelKind::CasRegister,
            JepsenEdn,
            Holds,
        ),
        (
            "{:process 0 :type :invoke :f :write :value [[:w 9 2] [:w 8 1]]} {:process 0 :type :ok :f :write :value [[:w 9 2] [:w 8 1]]} {:process 0 :type :invoke :f :read :value [[:r 9 nil]]} {:process 0 :type :ok :f :read :value [[:r 9 1]]}",
            ModelKind::MultiRegister,
            JepsenEdn,
            Violated,
        ),
        (
            "{:process 0 :type :invoke :f :enqueue :value 1} {:process 0 :type :ok :f :enqueue :value 1} {:process 0 :type :invoke :f :enqueue :value 2} {:process 0 :type :ok :f :enqueue :value 2} {:process 1 :type :invoke :f :drain} {:process 1 :type :ok :f :drain :value [1 2]}",
            ModelKind::Queue,
            JepsenEdn,
            Holds,
        ),
        (
            "{:process 0 :type :invoke :f :enqueue :value 1} {:process 0 :type :ok :f :enqueue :value 1} {:process 1 :type :invoke :f :drain} {:process 1 :type :ok :f :drain :value [1 1]}",
            ModelKind::Queue,
            JepsenEdn,
            Violated,
        ),
        (
            "[\n  {\n    \"process\": 0, \"type\": \":invoke\",\n    \"f\": \":write\", \"value\": 3\n  },\n  {\"process\": 0, \"type\": \":ok\", \"f\": \":write\", \"value\": 3}\n]",
            ModelKind::Register,
            JsonLines,
            Holds,
        ),
        (
            "INFO jepsen.util - 0 :invoke :read nil\rINFO jepsen.util - 0 :ok :read 7\r",
            ModelKind::Register,
            JepsenLog,
            Violated,
        ),
        (
            r#"{:process 0, :type :invoke, :f :put, :key "a", :value "x \"y\" z"}
{:process 0, :type :ok, :f :put, :key "a", :value "x \"y\" z"}
{:process 0, :type :invoke, :f :get, :key "a", :value nil}
{:process 0, :type :ok, :f :get, :key "a", :value "x \"y\" z"}"#,
            ModelKind::KeyValue,
            PorcupineKv,
            Holds,
        ),
        (
            "{\"process\": \"c1\", \"type\": \"invoke\", \"f\": \"enqueue\", \"value\": 1}\n\n{\"process\": \"c2\", \"type\": \"invoke\", \"f\": \"dequeue\"}\n{\"process\": \"c2\", \"type\": \"ok\", \"f\": \"dequeue\", \"value\": 1}",
            ModelKind::Queue,
            JsonLines,
            Holds,
        ),
        (
            "{ \"process\":1,\"type\":\"invoke\",\"f\":\"get\",\"key\":\"a\"}\n{\"process\":1,\"type\":\"ok\",\"f\":\"get\",\"key\":\"a\",\"value\":\"b\"}",
            ModelKind::KeyValue,
            JsonLines,
            Violated,
        ),
        (
            "{:process 0 :type :invoke :f :acquire} {:process 0 :type :ok :f :acquire} {:process 1 :type :invoke :f :release} {:process 1 :type :ok :f :release}",
            ModelKind::Mutex,
            JepsenEdn,
            Violated,
        ),
        (
            "{:process 0 :type :invoke :f :transfer :value {:from 0 :to 1 :amount 4}} {:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value {0 10, 1 0}} {:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value {0 6, 1 4}}",
            ModelKind::Bank,
            JepsenEdn,
            Holds,
        ),
    ] {
        assert_eq!(check(text, kind), Ok((verdict, format)), "{text}");
    }
}

#[test]
fn errors_have_positions_and_hints() {
    let edn = "{:process 0 :type :invoke :f :read}\n";
    let log = "INFO jepsen.util - 0 :invoke :read nil\n";
    let json = "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"time\":5}\n";
    for (text, line, column, message) in [
        (String::new(), 1, 1, "unrecognised file format"),
        ("\n\nhello".to_owned(), 3, 1, "unrecognised file format"),
        ("[]".to_owned(), 1, 1, "no operations found"),
        (format!("{edn}{edn}"), 2, 1, "before its read (line 1) has completed"),
        (format!("[{edn}"), 2, 1, "the `[` on line 1 is not closed"),
        (format!("{edn}{{:process 0 :type"), 2, 18, "unexpected end of input"),
        (format!("{edn} {{:process 1 :type :ok :f :read}}"), 2, 2, "without invoking it"),
        (format!("{edn}{{:process 0 :type :okay :f :read}}"), 2, 1, "unknown type :okay"),
        (format!("{edn}{{:process 0 :type :ok :f :write}}"), 2, 1, "completes write"),
        (format!("{edn}{{:type :ok :f :write}}"), 2, 1, "missing field :process"),
        (format!("{edn}7"), 2, 1, "expected an operation"),
        (format!("{edn}{{:process 0 :type :ok :f :read :value \"a\\q\"}}"), 2, 42, "escape"),
        (format!("{edn}}}"), 2, 1, "unmatched `}`"),
        (format!("{edn}{{:process 0\n :type : :f :read}}"), 3, 8, "invalid keyword"),
        (format!("{edn}{{:process 0\r\n :type :ok :f \\reads}}"), 3, 15, "invalid character"),
        (format!("{edn}{{:process 0 :type :ok\n :f #{{1 1}}}}"), 3, 10, "duplicate element"),
        (format!("{edn}{{:process 0 :type :ok :value # 1}}"), 2, 31, "invalid tag"),
        (
            "{:process 0 :index 4 :type :invoke :f :read}\n{:process 0 :index 3 :type :ok :f :read}".to_owned(),
            2,
            1,
            "out of order",
        ),
        (
            "{:process 0 :time 4 :type :invoke :f :read}\n{:process 0 :time 3 :type :ok :f :read}".to_owned(),
            2,
            1,
            "time goes backwards",
        ),
        ("{:process 0 :type :invoke :f :dance}".to_owned(), 1, 1, "no function `dance`"),
        ("{:process 0 :type :invoke :f :cas :value 3}".to_owned(), 1, 1, "[from to]"),
        (format!("{log}INFO jepsen.util - 0 :ok"), 2, 25, "missing function"),
        (format!("{log}INFO jepsen.util - 0 :ok :read"), 2, 31, "missing value"),
        (format!("{log}INFO jepsen.util - 0 :ok :read [1"), 2, 34, "unexpected end of input"),
        (format!("{log}INFO jepsen.util - 0"), 2, 21, "missing type"),
        (format!("{json}{{\"process\":0,"), 2, 13, "unexpected end of input"),
        (format!("{json}{{\"process\":0}}"), 2, 1, "missing field `type`"),
        (format!("{json}{{\"process\":0,\"type\":\"ok\",\"f\":\"read\",\"time\":4}}"), 2, 1, "time goes backwards"),
    ] {
        let diagnostic = check(&text, ModelKind::CasRegister).expect_err(&text);
        assert!(diagnostic.message.contains(message), "{text}: {diagnostic:?}");
        assert_eq!((diagnostic.line, diagnostic.column), (line, column), "{text}: {diagnostic:?}");
        assert!(!diagnostic.hint.is_empty(), "{text}: {diagnostic:?}");
    }
}

/// A malformed nemesis entry does not prevent the check, and is shown as a fault if possible.
#[test]
fn malformed_nemesis_entries_are_not_errors() {
    let edn = |line: &str| {
        format!(
            "[{{:process 0 :type :invoke :f :read}}\n{line}\n {{:process 0 :type :ok :f :read :value 0}}\n{line}]\n"
        )
    };
    let log = |line: &str| format!("jepsen.util - 0 :invoke :write 1\n{line}\njepsen.util - 0 :ok :write 1\n{line}");
    let json = |line: &str| {
        format!(
            "{{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":1}}\n{line}\n{{\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":1}}\n{line}"
        )
    };
    for (text, faults) in [
        (edn("{:process :nemesis :type :info :f :start}"), 1),
        (edn("{:process :nemesis :index 7 :time -5 :f :kill :value {:n1 #{:a}}}"), 1),
        (edn("{:process :nemesis}"), 0),
        (edn("{:process :nemesis :type :oops :f nil :value #object[x 0x1f \"y\"]}"), 1),
        (edn("{:process :nemesis, :type :info,\n :f :start, :value\n  {:n1 1, :n1 2}}"), 0),
        (edn("{:process :nemesis :type :info :f :start :value 1x2}"), 0),
        (edn("{:process :nemesis :type :info :f : :value #{a a}}"), 0),
        (log("jepsen.util - :nemesis :info :start-partition {:n1 1x"), 1),
        (log("jepsen.util - :nemesis :info"), 0),
        (log("jepsen.util - :nemesis"), 0),
        (json(r#"{"process": "nemesis", "f": "partition", "time": "soon"}"#), 1),
        (json(r#"{"process": "nemesis", "type": 5, "f": ["a"]}"#), 1),
        (json(r#"{"process": "nemesis", "f": "#), 0),
    ] {
        let parsed = recordings::parse(&text, None).unwrap_or_else(|diagnostic| panic!("{text}\n{diagnostic:?}"));
        assert_eq!((parsed.history.operations.len(), parsed.faults.len()), (1, faults), "{text}");
    }
}

const NOISE: &[u8] = b"[]{}()\";:#nil019 \\-";

/// Every truncated or mutated sample gives a verdict or a diagnostic.
#[test]
fn damaged_histories_do_not_panic() {
    let samples = [
        ("knossos/cas-register-bad-rethink-fail-minimal.edn", ModelKind::CasRegister),
        ("knossos/cas-register-good-cas-register-bug.edn", ModelKind::CasRegister),
        ("porcupine/etcd_002.log", ModelKind::CasRegister),
        ("porcupine/c01-bad.txt", ModelKind::KeyValue),
    ];
    let mut rng = XorShift::new(7);
    for (file, kind) in samples {
        let path = format!("{}/tests/data/histories/{file}", env!("CARGO_MANIFEST_DIR"));
        let text = std::fs::read(path).expect(file);
        for _ in 0..2_500 {
            let mut mutant = text.clone();
            mutant.truncate(1 + rng.below(text.len() as u64) as usize);
            for _ in 0..rng.below(4) {
                let at = rng.below(mutant.len() as u64) as usize;
                match rng.below(3) {
                    0 => mutant[at] = NOISE[rng.below(NOISE.len() as u64) as usize],
                    1 => drop(mutant.drain(at..(at + rng.below(9) as usize).min(mutant.len()))),
                    _ => mutant.insert(at, rng.below(128) as u8),
                }
                if mutant.is_empty() {
                    mutant.push(b' ');
                }
            }
            let text = String::from_utf8_lossy(&mutant);
            if let Ok(ParsedHistory { history, format, .. }) = recordings::parse(&text, None) {
                let assumptions = recordings::infer_assumptions(format, kind, None, &history);
                let _report =
                    models::check(&history, kind, &assumptions, ConsistencyModel::Linearizable, &mut |explored| {
                        explored < 10_000
                    });
            }
        }
    }
}

#[test]
fn utf16_is_decoded() {
    let wide = |mark: u16, bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
        std::iter::once(mark).chain("é\n".encode_utf16()).flat_map(bytes).collect()
    };
    assert_eq!(recordings::decode(wide(0xfeff, u16::to_le_bytes)), Ok("é\n".to_owned()));
    assert_eq!(recordings::decode(wide(0xfeff, u16::to_be_bytes)), Ok("é\n".to_owned()));
    assert_eq!(recordings::decode(b"a\nb\n\xe9".to_vec()).map_err(|diagnostic| diagnostic.line), Err(3));
}
