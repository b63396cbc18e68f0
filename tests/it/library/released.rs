use engine::{script::Script, system::Keep};
use recordings::{Kind, Ruling};

#[test]
fn our_register_is_linearizable() {
    let recorded = r#"
        {"process": 0, "type": "invoke", "f": "write", "value": 3}
        {"process": 1, "type": "invoke", "f": "read"}
        {"process": 0, "type": "ok", "f": "write", "value": 3}
        {"process": 1, "type": "ok", "f": "read", "value": 3}
    "#;
    let account = recordings::read(recorded, None).expect("it is a history");
    let premises = recordings::premises(account.format, Kind::Register, None, &account.history);
    let verdict = recordings::judge(&account.history, Kind::Register, &premises, &mut |_| true).expect("understood");
    assert_eq!(verdict.ruling, Ruling::Holds);
}

#[test]
fn a_crashed_leader_loses_no_write() {
    let script =
        "system zab\nuntil synced x4\nc1 put x 1\nuntil c1 done\ncrash leader\nuntil established\nexpect lost 0\n";
    let played = catalogue::play(&Script::parse(script).expect("it reads"), Keep::default()).expect("it plays");
    assert!(played.ok(), "{:?}", played.failures);
}
