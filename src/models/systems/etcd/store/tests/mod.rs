//! Tests of the store on its own.

mod sample;

use sim::rng::Rng;

pub use self::sample::sample_request;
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
fn a_new_store_counts_as_compacted_at_minus_one() {
    let (mut store, compacted) = (store_after(&["put x 1"]), "required revision has been compacted");
    for (line, expected) in [
        ("txn then get x --rev=-1", "then: 1"),
        ("txn then get x --rev=-2", compacted),
        ("compact 0", "ok"),
        ("compact 0", compacted),
        ("txn then put x 2, get x --rev=-1", compacted),
        ("txn then get x else get x --rev=-1", "then: 1"),
        ("get x --rev=-2", "1"),
        ("compact 2", "ok"),
        ("txn then get x --rev=-1", compacted),
    ] {
        assert_eq!(store.apply(&Request::parse(line).expect(line)).to_string(), expected, "{line}");
    }
}

#[test]
fn a_key_that_one_txn_deletes_and_puts_has_a_previous_value_only_in_the_delete_event() {
    let store = store_after(&["put b 1", "txn then del a --from-key, put b 2"]);
    let events = store.events(&Keys::exact("b"), 3, true);
    let previous: Vec<_> = events.iter().map(|event| (event.is_delete, event.prev.is_some())).collect();
    assert_eq!(previous, [(true, true), (false, false)]);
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

#[test]
fn requests_round_trip_through_text() {
    for text in [
        "put x 1",
        "put x 1 --lease=3",
        "put x $'' --prev-kv --ignore-lease",
        "put x --ignore-value",
        "get x",
        "get app/ --prefix --rev=4",
        "get x --consistency=s",
        "get a z --limit=2 --sort-by=MODIFY --order=DESCEND --min-mod-rev=2 --max-create-rev=9 --keys-only",
        "get a --from-key --count-only",
        "del app/ --prefix",
        "del a z --prev-kv",
        "txn create x = 0, mod y = 4 then put x 1, del y else get x",
        "txn version x = 2 then get x",
        "txn value x != a, lease app/ --prefix > 0 then ( txn mod x < 3 then else del x ), get x",
        "compact 5",
        "lease grant 10",
        "lease grant 10 --id=7",
        "lease revoke 1",
        "lease timetolive 1 --keys",
        "lease list",
        "alarm activate NOSPACE",
        "alarm disarm CORRUPT n2",
        "alarm disarm",
        "alarm list",
        "endpoint status",
        "member list",
        "member promote n4",
        "member update n2",
        "defrag",
        "snapshot save",
        "snapshot restore --bump-revision",
    ] {
        assert_eq!(Request::parse(text).expect(text).to_string(), text);
    }
    for invalid in [
        "",
        "put x",
        r"put x $'\q'",
        "get",
        "get a z --prefix",
        "get x --rev=now",
        "get x --sort",
        "get x --order=up",
        "get x --consistency=eventual",
        "txn put x 1",
        "txn size x = 1 then get x",
        "txn mod x >= 1 then get x",
        "txn create x = 0 then compact 3",
        "txn then ( txn then get x",
        &("txn then".to_owned() + &" ( txn then".repeat(10_000)),
        "lease",
        "compact all",
    ] {
        assert!(Request::parse(invalid).is_err(), "{invalid}");
    }
}

#[test]
fn every_request_round_trips_and_no_damaged_one_panics() {
    let mut rng = Rng::new(1);
    for _ in 0..3_000 {
        let request = sample_request(&mut rng, 9);
        let text = request.to_string();
        assert_eq!(Request::parse(&text).as_ref(), Ok(&request), "{text}");
        let mut words: Vec<&str> = text.split_whitespace().collect();
        assert!(words.iter().all(|word| !word.starts_with('"') && *word != "--require-leader"), "{text}");
        words.remove(rng.below(words.len() as u64) as usize);
        if let Ok(other) = Request::parse(&words.join(" ")) {
            assert_eq!(Request::parse(&other.to_string()), Ok(other));
        }
    }
}

#[test]
fn limits_apply_to_nested_operations_and_to_the_size_of_writes() {
    let gets = |count| vec!["get x"; count].join(", ");
    let value = |bytes| "v".repeat(bytes);
    for (text, expected) in [
        (format!("txn then {}", gets(128)), Ok(())),
        (format!("txn then {}", gets(129)), Err(StoreError::TooManyOps)),
        (format!("txn then get x, ( txn then {} )", gets(126)), Ok(())),
        (format!("txn then get x, ( txn then {} )", gets(127)), Err(StoreError::TooManyOps)),
        (format!("put x {}", value(1_572_800)), Ok(())),
        (format!("put x {}", value(1_572_864)), Err(StoreError::RequestTooLarge)),
        (format!("get {}", value(1_572_864)), Ok(())),
    ] {
        assert_eq!(Request::parse(&text).expect("valid syntax").validate(), expected, "{}", text.len());
    }
}

/// Replays the events into a plain map per revision, which every read of a retained revision must then match.
#[test]
fn indexes_agree_with_the_events_and_survive_snapshots() {
    let (mut rng, mut store, all) = (Rng::new(2), Store::default(), Keys::with_prefix(""));
    let mut states = vec![LiteMap::<Bytes, KeyValue>::new(); 2];
    for step in 0..2_000 {
        let from = store.revision + 1;
        store.apply(&sample_request(&mut rng, from - 1));
        if store.revision == from {
            let mut state = states[states.len() - 1].clone();
            for Event { kv, is_delete, .. } in store.events(&all, from, false) {
                if is_delete {
                    state.remove(&kv.key)
                } else {
                    state.insert(kv.key.clone(), kv)
                };
            }
            states.push(state);
        }
        let oldest = store.compacted.max(1);
        let revision = oldest + rng.below(store.revision - oldest + 1);
        let read =
            store.range(&Range { revision: Some(revision.cast_signed()), ..Range::new(all.clone(), Selection::All) });
        assert!(read.pairs.iter().eq(states[revision as usize].values()), "step {step}");
        for Event { kv, prev, .. } in store.events(&all, revision, true) {
            let has_previous = kv.mod_revision > store.compacted && kv.create_revision != kv.mod_revision;
            let before = states[kv.mod_revision as usize - 1].get(&kv.key).filter(|_| has_previous);
            assert_eq!(prev.as_ref(), before, "step {step}");
        }
        let mut leased: Vec<_> = store.key_values().filter_map(|pair| Some((pair.lease?, pair.key))).collect();
        leased.sort();
        assert!(store.history.leased_from(0).eq(&leased));
        assert_eq!(store.key_count(), store.key_values().count() as u64);
        if step % 50 == 0 {
            (store.new_changes, store.last_cost) = (Vec::new(), 0);
            let decoded = Store::decode(&store.encode());
            assert_eq!((&decoded, decoded.digest()), (&store, store.digest()));
            store = decoded;
        }
    }
    assert!(store.revision > 400 && store.compacted > 300);
}

#[test]
fn compaction_frees_the_versions_but_not_in_an_earlier_copy() {
    let (mut store, key) = (Store::default(), Keys::exact("key 0"));
    for number in 0..3_000 {
        store.apply(&Request::put(format!("key {}", number % 300), "value", None));
    }
    let copy = store.clone();
    store.apply(&Request::delete(Keys::with_prefix("key")));
    store.apply(&Request::put("x", "1", None));
    store.apply(&Request::Compact { revision: store.revision, drops_tombstone: false });
    assert_eq!((store.history.version_count, store.history.by_key().count()), (1, 1));
    assert_eq!((copy.key_count(), copy.changes(&key, 0).len()), (300, 10));
}

#[test]
fn keys_named_after_their_lease_are_indexed_until_they_lose_it() {
    let named = |lines: &[&str]| -> Vec<String> {
        let setup = ["lease grant 9", "lease grant 9", "put a/1 v --lease=1", "put b/2 v --lease=1", "put c/1 v"];
        store_after(&[&setup, lines].concat()).named_after_lease().map(|pair| pair.key.to_string()).collect()
    };
    assert_eq!(named(&[]), ["a/1"]);
    assert_eq!(named(&["put b/2 v --lease=2", "compact 4"]), ["a/1", "b/2"]);
    for change in ["put a/1 v", "put a/1 v --lease=2", "del a/1", "lease revoke 1"] {
        assert!(named(&[change]).is_empty(), "{change}");
    }
}
