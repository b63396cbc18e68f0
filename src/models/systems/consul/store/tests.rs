//! The state store on its own.

use super::*;

fn registration(service: &str, is_passing: bool) -> Registration {
    Registration { service: service.into(), address: "c1".into(), is_passing }
}

fn session(node: &str, behavior: Behavior) -> Request {
    let service = Some("web".into());
    let session = Session { node: node.into(), checks_serf_health: true, service, behavior, ttl: 10, lock_delay: 15 };
    Request::CreateSession(session)
}

fn acquire(key: &str, session: u64) -> Request {
    Request::Acquire { key: key.into(), value: "c1".into(), session }
}

/// A store with a node, a service, and a session that holds a key.
fn store_with_lock(behavior: Behavior) -> (Store, u64) {
    let mut store = Store::default();
    store.apply(&Request::Register { node: "c1".into(), registration: registration("web", true) });
    let ReplyBody::Session(id) = store.apply(&session("c1", behavior)).body else { panic!("{store:?}") };
    assert_eq!(store.apply(&acquire("printer", id)).body, ReplyBody::Acquired(1));
    (store, id)
}

#[test]
fn failing_check_invalidates_session() {
    let reconcile = |status| Request::Reconcile(vec![("c1".into(), status)]);
    for request in [
        reconcile(MemberStatus::Failed),
        reconcile(MemberStatus::Left),
        Request::Register { node: "c1".into(), registration: registration("web", false) },
        Request::Deregister { node: "c1".into(), service: "web".into() },
    ] {
        let (mut store, id) = store_with_lock(Behavior::Release);
        store.apply(&request);
        assert!(store.sessions.is_empty(), "{request}");
        assert!(store.keys.values().all(|entry| entry.session.is_none()), "{request}");
        assert_eq!(store.lock_changes.last().map(|change| change.lock_delay), Some(15), "{request}");
        assert_eq!(store.apply(&acquire("printer", id)).body, ReplyBody::Rejected("invalid session"), "{request}");
        assert!(matches!(store.apply(&session("c1", Behavior::Release)).body, ReplyBody::Rejected(_)), "{request}");
    }
}

#[test]
fn deleting_a_key_resets_lock_index() {
    for (behavior, lock_index) in [(Behavior::Release, 2), (Behavior::Delete, 1)] {
        let (mut store, id) = store_with_lock(behavior);
        store.apply(&Request::DestroySession(id));
        let ReplyBody::Session(id) = store.apply(&session("c1", behavior)).body else { panic!("{store:?}") };
        assert_eq!(store.apply(&acquire("printer", id)).body, ReplyBody::Acquired(lock_index));
        assert_eq!(
            store.apply(&acquire("printer", id)).body,
            ReplyBody::Acquired(lock_index),
            "the holder acquires again"
        );
    }
}

#[test]
fn snapshot_round_trips_and_truncation_is_detected() {
    let (mut store, _) = store_with_lock(Behavior::Delete);
    store.apply(&Request::Save);
    store.apply(&Request::Put { key: "x".into(), value: "1".into(), flags: 42, cas: None });
    store.lock_changes.clear();
    let bytes = store.encode();
    assert_eq!(Store::decode(&bytes), store);
    for length in [0, 3, bytes.len() / 2, bytes.len() - 1] {
        assert_ne!(Store::decode(&bytes[..length]).digest(), store.digest(), "{length}");
    }
}

/// Session ids and the store's index are the exceptions.
#[test]
fn restore_returns_to_the_saved_state() {
    let mut store = Store::default();
    assert_eq!(store.apply(&Request::Restore).body, ReplyBody::Unchanged, "no snapshot was saved");
    let put = |value: &str| Request::Put { key: "x".into(), value: value.into(), flags: 0, cas: None };
    store.apply(&put("1"));
    store.apply(&Request::Save);
    store.apply(&put("2"));
    store.apply(&Request::Register { node: "c1".into(), registration: registration("web", true) });
    let ReplyBody::Session(first) = store.apply(&session("c1", Behavior::Release)).body else { panic!("{store:?}") };
    let before = store.index;
    assert_eq!(store.apply(&Request::Restore).index, before + 1);
    assert_eq!(store.get(&"x".into()).index, 2, "the key has its old index");
    assert_eq!(store.keys[&Word::from("x")].value, Word::from("1"));
    assert!(store.catalog.nodes.is_empty() && store.sessions.is_empty());
    store.apply(&Request::Register { node: "c1".into(), registration: registration("web", true) });
    assert_ne!(store.apply(&session("c1", Behavior::Release)).body, ReplyBody::Session(first));
}

#[test]
fn snapshots_include_node_ids() {
    let mut store = Store::default();
    store.apply(&Request::SetNodeId { server: NodeId(2), node_id: 7 });
    assert_eq!(Store::decode(&store.encode()).node_id(NodeId(2)), 7);
}

#[test]
fn index_grows_only_with_changes() {
    let mut store = Store::default();
    let put = |value: &str, cas| Request::Put { key: "x".into(), value: value.into(), flags: 0, cas };
    for (request, index) in [
        (put("1", None), 2),
        (put("1", None), 2),
        (put("2", Some(1)), 2),
        (put("2", Some(2)), 3),
        (Request::Register { node: "c1".into(), registration: registration("web", true) }, 4),
        (Request::Register { node: "c1".into(), registration: registration("web", true) }, 4),
        (Request::Reconcile(vec![("c1".into(), MemberStatus::Alive)]), 4),
        (Request::Reconcile(vec![("c1".into(), MemberStatus::Failed)]), 5),
    ] {
        assert_eq!(store.apply(&request).index, index, "{request}");
    }
    let health = Request::Instances { service: "web".into(), passing_only: true };
    assert_eq!(store.read(&health), StoreReply { index: 5, body: ReplyBody::Instances(Vec::new()) });
    assert_eq!(store.read(&Request::Get("x".into())).index, 3);
    assert_eq!(store.read(&Request::Get("y".into())).index, 3, "the index of the KV store");
}

#[test]
fn plain_put_resets_lock_index_and_lock_operations_overwrite_flags() {
    let (mut store, id) = store_with_lock(Behavior::Release);
    let key = Word::from("printer");
    let put = Request::Put { key: key.clone(), value: "plain".into(), flags: 42, cas: None };
    let state = |store: &Store| store.keys.get(&key).map(|entry| (entry.lock_index, entry.flags, entry.session));
    store.apply(&put);
    assert_eq!(state(&store), Some((0, 42, Some(id))));
    store.apply(&Request::Release { key: key.clone(), value: "c1".into(), session: id });
    assert_eq!(state(&store), Some((0, LOCK_FLAG_VALUE, None)));
    store.apply(&put);
    assert_eq!(store.apply(&acquire("printer", id)).body, ReplyBody::Acquired(1));
    assert_eq!(state(&store), Some((1, LOCK_FLAG_VALUE, Some(id))));
}

#[test]
fn deleting_a_missing_key_succeeds_with_any_cas_index() {
    assert_eq!(Store::default().apply(&Request::Delete { key: "x".into(), cas: Some(7) }).body, ReplyBody::Done);
}
