//! The data tree, sessions and watches.

use machines::Machine;
use sim::{Completion, CrashKind, Fault, NodeId, Span};

use super::Run;
use crate::config::{LOCK_ACQUIRED, WATCH_FIRED};
use crate::tree::{DataTree, Request, Txn};

fn tree(lines: &[&str]) -> (DataTree, Vec<String>) {
    let mut tree = DataTree::default();
    let responses = lines.iter().zip(1..).map(|(line, zxid)| {
        let txn = Txn::from(Request::parse(line).expect(line));
        if txn.request.is_read() { tree.read(&txn) } else { tree.apply_at(zxid, &txn) }.to_string()
    });
    let responses = responses.collect();
    (tree, responses)
}

/// `DataTree.createNode`, as measured on 3.8.0: sequence numbers are not reused, and cversion counts creations and
/// deletions.
#[test]
fn sequence_numbers_are_not_reused() {
    let lines = ["create /a", "create -s /a/n", "create -s /a/n", "delete /a/n0000000000", "create -s /a/n", "stat /a"];
    let (tree, responses) = tree(&lines);
    assert_eq!(responses[1..5], ["/a/n0000000000", "/a/n0000000001", "ok", "/a/n0000000002"]);
    let node = tree.get("/a").expect("/a exists");
    assert_eq!((2 * node.next_sequence - node.num_children, node.num_children), (4, 2));
}

#[test]
fn invalid_requests_return_zookeepers_error_codes() {
    for (lines, last) in [
        (&["get /x"][..], "NoNode"),
        (&["create /x/y"], "NoNode"),
        (&["create /x", "create /x"], "NodeExists"),
        (&["delete /"], "BadArguments"),
        (&["multi create /x, delete /"], "2: BadArguments"),
        (&["create -t 1000 /t"], "Unimplemented"),
        (&["create /x", "create /x/y", "delete /x"], "NotEmpty"),
        (&["create /x 1", "set -v 1 /x 2"], "BadVersion"),
        (&["create /x 1", "set -v 0 /x 2", "set -v 0 /x 3"], "BadVersion"),
        (&["create -e /x", "create /x/y"], "NoChildrenForEphemerals"),
        (&["create /x 1", "multi set /x 2, create /x"], "2: NodeExists"),
        (&["create /x 1", "multi set /x 2, create /x", "get /x"], "1"),
        (&["create /x 1", "multi set /x 2, create /y", "ls /"], "[x, y]"),
    ] {
        assert_eq!(tree(lines).1.last().map(String::as_str), Some(last), "{lines:?}");
    }
}

#[test]
fn a_truncated_snapshot_has_another_digest() {
    let (tree, _) = tree(&["create /x 1", "create -s /x/n- 2", "create -c /c"]);
    let bytes = tree.encode();
    assert_eq!(DataTree::decode(&bytes).digest(), tree.digest());
    for end in 0..bytes.len() {
        assert_ne!(DataTree::decode(&bytes[..end]).digest(), tree.digest(), "cut at {end}");
    }
}

/// A session lasts its timeout plus up to one tick. Closing it ends it at once.
#[test]
fn an_ephemeral_znode_is_deleted_when_its_session_ends() {
    for (closes, min_ms, max_ms) in [(true, 0, 100), (false, 9_000, 13_000)] {
        let mut run = Run::new(1, &[("session_timeout", "10s")], &[]);
        run.run_for(Span::seconds(1));
        run.input(3, "create -e /x");
        run.run_for(Span::seconds(2));
        run.input(4, "stat -w /x");
        run.run_for(Span::seconds(1));
        let from = run.world.now();
        if closes {
            run.input(3, "close")
        } else {
            run.crash(3, CrashKind::Process)
        }
        while run.milestone_count_at(4, WATCH_FIRED) == 0 && run.world.now().since(from) < Span::seconds(60) {
            run.run_for(Span::millis(10));
        }
        let elapsed = run.world.now().since(from);
        assert!((Span::millis(min_ms)..Span::millis(max_ms)).contains(&elapsed), "{closes} {elapsed:?}\n{run}");
        run.assert_invariants();
    }
}

/// `ClientCnxn.close`: a close during a connection attempt is sent on the new connection.
#[test]
fn a_session_can_be_closed_while_switching_servers() {
    let mut run = Run::new(1, &[("clients", "1")], &[]);
    run.run_for(Span::seconds(1));
    run.input(3, "create -e /x");
    run.run_for(Span::seconds(1));
    for command in ["use n2", "close"] {
        run.input(3, command);
    }
    run.run_for(Span::seconds(1));
    run.input(3, "get /x");
    run.run_for(Span::seconds(1));
    assert_eq!(run.completions()[1..], [Completion::Failed("NoNode")], "{run}");
    run.assert_invariants();
}

/// Pipelined requests are answered in order, and each watch is set before the next change.
#[test]
fn a_watch_is_registered_before_the_next_transaction_is_applied() {
    let mut run = Run::new(1, &[("servers", "1"), ("clients", "1")], &[]);
    run.run_for(Span::seconds(1));
    for line in ["create /n", "ls -w /n", "create -s /n/i-", "ls -w /n", "create -s /n/i-", "ls -w /n"] {
        run.input(1, line);
    }
    run.run_for(Span::seconds(1));
    assert_eq!(run.milestone_count(WATCH_FIRED), 2, "{run}");
    run.assert_invariants();
}

/// Releasing a lock while its create is pending leaves no znode, even if the connection breaks.
#[test]
fn a_cancelled_acquire_leaves_no_znode() {
    for breaks in [false, true] {
        let mut run = Run::new(1, &[("clients", "2")], &[]);
        run.run_for(Span::seconds(1));
        run.input(3, "create /printer");
        run.run_for(Span::seconds(1));
        run.input(3, "lock printer");
        if breaks {
            run.run_for(Span::millis(1));
            run.fault(Fault::Reset { a: NodeId(0), b: NodeId(3) });
        }
        run.input(3, "leave printer");
        run.run_for(Span::seconds(5));
        run.input(3, "lock printer");
        run.run_for(Span::seconds(1));
        assert_eq!(run.milestone_count(LOCK_ACQUIRED), 1, "{run}");
        run.assert_invariants();
    }
}

/// A leftover watch fires while the recipe has a request pending. The recipe must not send a second one.
#[test]
fn a_recipe_has_one_pending_request() {
    let mut run = Run::new(1, &[("clients", "2"), ("servers", "1")], &[]);
    run.run_for(Span::seconds(1));
    for (client, command) in [(1, "lock printer"), (2, "lock printer"), (2, "leave printer")] {
        run.input(client, command);
        run.run_for(Span::seconds(1));
    }
    run.input(2, "lock printer");
    run.run_for(Span::millis(2));
    run.input(1, "leave printer");
    run.run_for(Span::seconds(1));
    assert_eq!(run.milestone_count(LOCK_ACQUIRED), 2, "{run}");
    run.assert_invariants();
}
