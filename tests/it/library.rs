//! The example in docs/library.md, which uses Netsplit from another project's tests.

use engine::{script::Script, system::RecordOptions};
use recordings::{Kind, Verdict};

#[test]
fn our_register_is_linearizable() {
    let recorded = r#"
        {"process": 0, "type": "invoke", "f": "write", "value": 3}
        {"process": 1, "type": "invoke", "f": "read"}
        {"process": 0, "type": "ok", "f": "write", "value": 3}
        {"process": 1, "type": "ok", "f": "read", "value": 3}
    "#;
    let account = recordings::parse(recorded, None).expect("it is a history");
    let premises = recordings::infer_assumptions(account.format, Kind::Register, None, &account.history);
    let verdict =
        recordings::check_history(&account.history, Kind::Register, &premises, &mut |_| true).expect("understood");
    assert_eq!(verdict.verdict, Verdict::Holds);
}

#[test]
fn a_crashed_leader_loses_no_write() {
    let script =
        "system zab\nuntil synced x4\nc1 put x 1\nuntil c1 done\ncrash leader\nuntil established\nexpect lost 0\n";
    let played =
        catalogue::play(&Script::parse(script).expect("it reads"), RecordOptions::default()).expect("it plays");
    assert!(played.ok(), "{:?}", played.failures);
}

#[test]
fn the_manual_shows_this() {
    let (_, shown) = include_str!("library.rs").split_once("\n\n").expect("code follows");
    let (shown, _) = shown.split_once("\n#[test]\nfn the_manual_shows_this").expect("up to here");
    assert!(include_str!("../../docs/library.md").contains(shown.trim()), "docs/library.md shows something else");
}
