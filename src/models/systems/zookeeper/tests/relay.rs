//! External clients. Nodes 3 and 4 are relays, and n3 is the leader.

use machines::Machine;
use sim::{Action, Completion, CrashKind, NodeId, Observer, Span, TraceEntry, TraceEvent};

use crate::relay::Delivery;
use crate::tree::{DataTree, Request, Txn};
use crate::{Input, Output, ZooKeeper};

/// Collects the deliveries of all relays, in short.
#[derive(Default)]
struct Deliveries(Vec<String>);

impl Observer<ZooKeeper> for Deliveries {
    fn reads_notes(&self) -> bool {
        false
    }

    fn observe(&mut self, entry: TraceEntry<'_, ZooKeeper>) {
        let TraceEvent::Output { output: Output::External { delivery, .. } } = entry.event else { return };
        self.0.push(match delivery {
            Delivery::Connected { session: Some(session), timeout } => format!("session {session} {timeout}"),
            Delivery::Connected { session: None, .. } => "read-only".to_owned(),
            Delivery::Reply { xid, response, .. } => format!("{xid}: {response}"),
            Delivery::Event { path, event_type, .. } => format!("{} {path}", event_type.name()),
            Delivery::Pong { .. } => "pong".to_owned(),
            Delivery::Expired => "expired".to_owned(),
            Delivery::Closed => "closed".to_owned(),
        });
    }
}

fn cluster(read_only: &str) -> super::Run {
    super::cluster(1, &[("clients", "0"), ("external_clients", "2"), ("read_only", read_only)])
}

/// Sends the lines at once, and returns what real clients receive within 100 ms.
fn exchange(run: &mut super::Run, relay: u16, lines: &[&str]) -> Vec<String> {
    let (mut world, mut deliveries) = (run.world.clone(), Deliveries::default());
    let end = world.now() + Span::millis(100);
    for line in lines {
        run.input(relay, line);
        let input = Input::parse(line).expect(line);
        assert!(world.apply(Action::Input { node: NodeId(relay), input }, &mut deliveries).is_ok());
    }
    while world.next_event_time().is_some_and(|time| time <= end) {
        let action = world.pop_event().expect("servers always have timers");
        assert!(world.apply(action, &mut deliveries).is_ok());
    }
    run.run_for(Span::millis(100));
    run.assert_invariants();
    deliveries.0
}

#[test]
fn pipelined_requests_are_answered_in_order_with_events_before_replies() {
    let mut run = cluster("off");
    assert_eq!(exchange(&mut run, 3, &["connect n1 id 1 timeout 1s"]), ["session 1 4s"]);
    let lines = [
        r"request 1 create -e /a␣b $'\x00\xff'",
        "request 2 get -w /a␣b",
        "request 3 sync",
        "request 4 checkWatches data /a␣b",
        "request 5 set /a␣b -s",
        "request 6 removeWatches any /a␣b",
        "request 7 multiRead ls /, get /missing",
        "request 8 getEphemerals /a",
        "request 9 delete /zookeeper/quota",
        "request 10 closeSession",
    ];
    let expected = [
        "1: /a b",
        r"2: $'\x00\xff'",
        "3: ok",
        "4: ok",
        "NodeDataChanged /a b",
        "5: version 1",
        "6: NoWatcher",
        "7: [a b, zookeeper], NoNode",
        "8: [/a b]",
        "9: BadArguments",
        "10: ok",
        "closed",
    ];
    assert_eq!(exchange(&mut run, 3, &lines), expected);
}

#[test]
fn a_session_moves_with_its_watches_and_a_follower_reports_its_expiry() {
    let mut run = cluster("off");
    exchange(&mut run, 3, &["connect n1 id 1 timeout 4s"]);
    exchange(&mut run, 3, &["request 1 create /x", "request 2 create -e /e"]);
    assert_eq!(exchange(&mut run, 3, &["request 3 set /x 1", "disconnect"]), ["closed"]);
    assert_eq!(run.completions_at(3).last(), Some(&Completion::Indeterminate("ConnectionLoss")));
    assert_eq!(exchange(&mut run, 3, &["connect n2 id 2 timeout 4s session 1 zxid 9:9"]), ["closed"]);
    assert_eq!(exchange(&mut run, 3, &["connect n2 id 3 timeout 4s session 1 zxid 1:3"]), ["session 1 4s"]);
    let restored = exchange(&mut run, 3, &["request -8 setWatches 1:3 data /x data /e", "request 4 delete /e", "ping"]);
    assert_eq!(restored, ["NodeDataChanged /x", "-8: ok", "NodeDeleted /e", "4: ok", "pong"]);
    run.run_for(Span::seconds(8));
    assert_eq!(exchange(&mut run, 4, &["connect n1 id 4 timeout 4s session 1"]), ["expired", "closed"]);
}

#[test]
fn a_server_without_a_quorum_serves_only_read_only_clients() {
    for (read_only, expected) in [("off", "closed"), ("on", "read-only")] {
        let mut run = cluster(read_only);
        [1, 2].into_iter().for_each(|server| run.crash(server, CrashKind::Process));
        run.run_for(Span::seconds(5));
        assert_eq!(exchange(&mut run, 3, &["connect n1 id 1 timeout 4s"]), ["closed"]);
        assert_eq!(exchange(&mut run, 3, &["connect n1 id 2 timeout 4s read-only"]), [expected]);
    }
}

fn apply(tree: &mut DataTree, line: &str) -> String {
    let txn = Txn { session: 0, ..Request::parse_exact(line).expect(line).into() };
    if txn.request.is_read() { tree.read(&txn) } else { tree.apply_at(1, &txn) }.to_string()
}

#[test]
fn snapshots_and_rollbacks_keep_bytes_null_acls_and_ephemerals() {
    let mut tree = DataTree::default();
    for line in [r"create /a $'\xff\xfe'", "create --null -e /a/b", "create --acl ip:::1:r /a.b x", "create /a0"] {
        apply(&mut tree, line);
    }
    tree.pending_changes.clear();
    assert_eq!(DataTree::decode(&tree.encode()), tree);
    let before = tree.clone();
    assert_eq!(
        apply(&mut tree, "multi delete /a/b, create -s -e /a/, set /a 1, create /a/b, delete /a"),
        "5: NotEmpty"
    );
    assert_eq!(tree, before);
    for (line, expected) in [
        ("ls /", "[a, a.b, a0]"),
        ("getAllChildrenNumber /", "4"),
        ("getAllChildrenNumber /a", "1"),
        ("getAcl /a.b", "ip:::1:r"),
        ("setAcl -v 1 --acl world:anyone:r /a", "BadVersion"),
    ] {
        assert_eq!(apply(&mut tree, line), expected, "{line}");
    }
}
