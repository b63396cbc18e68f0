//! Recordings of real systems, with verdicts known from where they come from: tests/data/histories.

use checkers::models::{self, ConsistencyModel, ModelKind};
use checkers::report::{CheckReport, Verdict};
use checkers::value::Value;
use recordings::{Format, ParsedHistory};

use crate::command_line::{json, netsplit};

fn judge(file: &str, kind: ModelKind, initial: Option<Value>) -> (CheckReport, Format) {
    let path = format!("{}/tests/data/histories/{file}", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(&path).expect(file);
    let ParsedHistory { history, format, .. } = recordings::parse(&text, None).expect(file);
    let premises = recordings::infer_assumptions(format, kind, initial, &history);
    (models::check(&history, kind, &premises, ConsistencyModel::Linearizable, &mut |_| true).expect(file), format)
}

#[track_caller]
fn check(file: &str, kind: ModelKind, format: Format, ruling: Verdict, explored_at_most: u64) {
    let (verdict, told) = judge(file, kind, None);
    assert_eq!((verdict.verdict, told), (ruling, format), "{file}");
    assert!(verdict.explored <= explored_at_most, "{file}: {} configurations", verdict.explored);
}

#[test]
fn etcd_under_jepsen() {
    for (name, ruling) in
        [("000", Verdict::Violated), ("001", Verdict::Violated), ("002", Verdict::Holds), ("005", Verdict::Holds)]
    {
        check(&format!("porcupine/etcd_{name}.log"), ModelKind::CasRegister, Format::JepsenLog, ruling, 200);
    }
}

#[test]
fn a_store_by_its_keys() {
    for (name, ruling) in [
        ("c01-ok", Verdict::Holds),
        ("c01-bad", Verdict::Violated),
        ("c10-bad", Verdict::Violated),
        // Some texts are written twice, which says nothing against what the others tell.
        ("c50-bad-key-9", Verdict::Violated),
    ] {
        check(&format!("porcupine/{name}.txt"), ModelKind::KeyValue, Format::PorcupineKv, ruling, 1_000);
    }
}

#[test]
fn registers_of_knossos() {
    for (name, ruling) in [
        ("good-cas-register-bug", Verdict::Holds),
        ("good-memstress3-0", Verdict::Holds),
        ("bad-cas-failure", Verdict::Violated),
        ("bad-rethink-fail-minimal", Verdict::Violated),
    ] {
        check(&format!("knossos/cas-register-{name}.edn"), ModelKind::CasRegister, Format::JepsenEdn, ruling, 1_000);
    }
    let (verdict, _) =
        judge("knossos/cas-register-bad-rethink-fail-minimal.edn", ModelKind::CasRegister, Some(Value::Nil));
    let illegal = verdict.violation.expect("it is bad from nil, too");
    assert_eq!((illegal.operation, illegal.prefix), (1, 5), "the read of 3 beside a write of 4");
}

#[test]
fn a_lock_of_etcd() {
    check("knossos/mutex-bad-etcd.edn", ModelKind::Mutex, Format::JepsenEdn, Verdict::Violated, 2_000);
}

/// What was broken from which call or return to which.
#[track_caller]
fn check_faults(file: &str, expected: &[(&str, u32, Option<u32>)]) {
    let path = format!("{}/tests/data/histories/{file}", env!("CARGO_MANIFEST_DIR"));
    let account = recordings::parse(&std::fs::read_to_string(&path).expect(file), None).expect(file);
    let faults: Vec<_> =
        account.faults.iter().map(|fault| (fault.description.as_str(), fault.from, fault.to)).collect();
    assert_eq!(faults, expected, "{file}");
}

#[test]
fn what_the_nemesis_did() {
    let cut = "start Cut off [:n3 #[:n4 :n5 :n1], :n2 #[:n4 :n5 :n1], :n4 #[:n3 :n2], :n5 #[:n3 :n2], :n1 #[:n3 :n2]]";
    check_faults("knossos/cas-register-bad-cas-failure.edn", &[(cut, 400, Some(582)), (cut, 582, Some(582))]);
    check_faults(
        "knossos/mutex-bad-etcd.edn",
        &[("start", 169, Some(370)), ("start", 553, Some(729)), ("start", 951, Some(1107))],
    );
    check_faults("knossos/cas-register-good-memstress3-0.edn", &[]);
}

#[test]
fn who_has_the_lock_is_told_at_the_command_line() {
    let file = format!("{}/tests/data/histories/knossos/mutex-bad-etcd.edn", env!("CARGO_MANIFEST_DIR"));
    let says = "process 3 has held the lock since line 1095";
    let text = String::from_utf8(netsplit(&["check", &file]).stdout).expect("text");
    assert!(text.lines().any(|line| line == says), "{text}");
    let (report, code) = json(&["check", &file, "--json"]);
    assert_eq!((&report["conflict"]["says"][0], code), (&says.into(), Some(1)));
    assert_eq!(report["conflict"]["operations"].as_array().map(Vec::len), Some(1));
}
