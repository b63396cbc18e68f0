//! Histories of real systems from `tests/data/histories`, whose verdicts are known from Knossos and Porcupine.

use checkers::models::{self, ConsistencyModel, ModelKind};
use checkers::report::{CheckReport, Verdict};
use checkers::value::Value;
use recordings::{Format, ParsedHistory};

use crate::command_line::{json, netsplit};

fn check_sample(file: &str, kind: ModelKind, initial: Option<Value>) -> (CheckReport, Format) {
    let path = format!("{}/tests/data/histories/{file}", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(&path).expect(file);
    let ParsedHistory { history, format, .. } = recordings::parse(&text, None).expect(file);
    let assumptions = recordings::infer_assumptions(format, kind, initial, &history);
    (models::check(&history, kind, &assumptions, ConsistencyModel::Linearizable, &mut |_| true).expect(file), format)
}

#[track_caller]
fn assert_verdict(file: &str, kind: ModelKind, format: Format, verdict: Verdict, explored_at_most: u64) {
    let (report, detected) = check_sample(file, kind, None);
    assert_eq!((report.verdict, detected), (verdict, format), "{file}");
    assert!(report.explored <= explored_at_most, "{file}: {} configurations", report.explored);
}

#[test]
fn etcd_under_jepsen() {
    for (name, verdict) in
        [("000", Verdict::Violated), ("001", Verdict::Violated), ("002", Verdict::Holds), ("005", Verdict::Holds)]
    {
        assert_verdict(&format!("porcupine/etcd_{name}.log"), ModelKind::CasRegister, Format::JepsenLog, verdict, 200);
    }
}

#[test]
fn a_key_value_store() {
    for (name, verdict) in [
        ("c01-ok", Verdict::Holds),
        ("c01-bad", Verdict::Violated),
        ("c10-bad", Verdict::Violated),
        // Some strings are written twice; the order of the others must still be used.
        ("c50-bad-key-9", Verdict::Violated),
    ] {
        assert_verdict(&format!("porcupine/{name}.txt"), ModelKind::KeyValue, Format::PorcupineKv, verdict, 1_000);
    }
}

#[test]
fn knossos_registers() {
    for (name, verdict) in [
        ("good-cas-register-bug", Verdict::Holds),
        ("good-memstress3-0", Verdict::Holds),
        ("bad-cas-failure", Verdict::Violated),
        ("bad-rethink-fail-minimal", Verdict::Violated),
    ] {
        assert_verdict(
            &format!("knossos/cas-register-{name}.edn"),
            ModelKind::CasRegister,
            Format::JepsenEdn,
            verdict,
            1_000,
        );
    }
    let (report, _) =
        check_sample("knossos/cas-register-bad-rethink-fail-minimal.edn", ModelKind::CasRegister, Some(Value::Nil));
    let violation = report.violation.expect("it is violated with the initial value nil too");
    assert_eq!((violation.operation, violation.prefix), (1, 5), "the read of 3 during a write of 4");
}

#[test]
fn an_etcd_lock() {
    assert_verdict("knossos/mutex-bad-etcd.edn", ModelKind::Mutex, Format::JepsenEdn, Verdict::Violated, 2_000);
}

/// Each expected fault has its description and the events at which it starts and ends.
#[track_caller]
fn assert_faults(file: &str, expected: &[(&str, u32, Option<u32>)]) {
    let path = format!("{}/tests/data/histories/{file}", env!("CARGO_MANIFEST_DIR"));
    let parsed = recordings::parse(&std::fs::read_to_string(&path).expect(file), None).expect(file);
    let faults: Vec<_> = parsed.faults.iter().map(|fault| (fault.description.as_str(), fault.from, fault.to)).collect();
    assert_eq!(faults, expected, "{file}");
}

#[test]
fn nemesis_entries_become_faults() {
    let cut = "start Cut off [:n3 #[:n4 :n5 :n1], :n2 #[:n4 :n5 :n1], :n4 #[:n3 :n2], :n5 #[:n3 :n2], :n1 #[:n3 :n2]]";
    assert_faults("knossos/cas-register-bad-cas-failure.edn", &[(cut, 400, Some(582)), (cut, 582, Some(582))]);
    assert_faults(
        "knossos/mutex-bad-etcd.edn",
        &[("start", 169, Some(370)), ("start", 553, Some(729)), ("start", 951, Some(1107))],
    );
    assert_faults("knossos/cas-register-good-memstress3-0.edn", &[]);
}

#[test]
fn the_command_line_names_the_lock_holder() {
    let file = format!("{}/tests/data/histories/knossos/mutex-bad-etcd.edn", env!("CARGO_MANIFEST_DIR"));
    let message = "process 3 has held the lock since line 1095";
    let text = String::from_utf8(netsplit(&["check", &file]).stdout).expect("text");
    assert!(text.lines().any(|line| line == message), "{text}");
    let (json_report, code) = json(&["check", &file, "--json"]);
    assert_eq!((&json_report["conflict"]["says"][0], code), (&message.into(), Some(1)));
    assert_eq!(json_report["conflict"]["operations"].as_array().map(Vec::len), Some(1));
}
