//! Tests of the store on its own.

use super::*;

pub fn store_after(lines: &[&str]) -> Store {
    let mut store = Store::default();
    for line in lines {
        store.apply(&Request::parse(line).expect(line));
    }
    store
}

#[test]
fn requests_return_responses_and_revisions() {
    let mut store = Store::default();
    for (line, expected, revision) in [
        ("get x", "not found", 1),
        ("put x 1", "ok", 2),
        ("put x 2", "ok", 3),
        ("get x --rev=2", "1", 3),
        ("get x --rev=0", "2", 3),
        ("get x --rev=9", "required revision is a future revision", 3),
        ("del y", "deleted 0", 3),
        ("txn create y = 0, version x = 2 then put y 7, get x else get y", "then: ok, 2", 4),
        ("txn create y = 0 then put y 8 else get y", "else: 7", 4),
        ("txn mod x = 3 then put z 1, put z 2", "duplicate key given in txn request", 4),
        ("lease grant 2", "lease 1 for 2 s", 4),
        ("put l 1 --lease=1", "ok", 5),
        ("put m 1 --lease=9", "requested lease not found", 5),
        ("lease revoke 1", "ok", 6),
        ("get l", "not found", 6),
        ("lease revoke 1", "requested lease not found", 6),
        ("compact 4", "ok", 6),
        ("get x --rev=3", "required revision has been compacted", 6),
        ("get x --rev=4", "2", 6),
        ("compact 4", "required revision has been compacted", 6),
        ("del x --prefix", "deleted 1", 7),
        ("put x 9", "ok", 8),
        ("txn create q = 0 then put q 1, get q", "then: ok, 1", 9),
        ("snapshot restore", "no snapshot was saved", 9),
    ] {
        let response = store.apply(&Request::parse(line).expect(line));
        assert_eq!((response.to_string().as_str(), response.revision), (expected, revision), "{line}");
    }
    let x = store.get(b"x").expect("x exists");
    assert_eq!((x.create_revision, x.mod_revision, x.version), (8, 8, 1), "a deletion resets the version");
}

#[test]
fn compaction_keeps_the_state_and_the_tombstone_at_its_revision() {
    // keyIndex's own example: put, put, delete, put, delete.
    let lines = ["put x 1", "put x 2", "del x", "put x 3", "del x"];
    for (revision, kept) in [(3, vec![3, 4, 5, 6]), (5, vec![5, 6]), (6, vec![6])] {
        let mut store = store_after(&lines);
        store.apply(&Request::Compact { revision, drops_tombstone: false });
        let changes = store.changes(&Keys::exact("x"), 0);
        assert_eq!(changes.iter().map(|change| change.revision).collect::<Vec<_>>(), kept);
    }
    let mut store = store_after(&[&lines[..], &["put y 1"]].concat());
    store.apply(&Request::Compact { revision: 7, drops_tombstone: false });
    assert!(store.changes(&Keys::exact("x"), 0).is_empty());
    assert_eq!(store.bytes, store_after(&["put y 1"]).bytes);
}

#[test]
fn an_alarm_refuses_only_requests_that_need_space() {
    let mut store = store_after(&["put x 1"]);
    store.apply(&Request::AlarmActivate(NodeId(1)));
    for (line, expected) in [
        ("put x 2", "database space exceeded"),
        ("alarm list", "memberID:n2 alarm:NOSPACE"),
        ("get x", "1"),
        ("del x", "deleted 1"),
        ("alarm disarm", "ok"),
    ] {
        assert_eq!(store.apply(&Request::parse(line).expect(line)).to_string(), expected);
    }
    assert_eq!(store.apply(&Request::parse("put x 2").expect("valid")).to_string(), "ok");
}
