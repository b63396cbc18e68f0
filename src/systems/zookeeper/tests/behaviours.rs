//! What the real service does, one thing at a time.

use machines::Machine;
use sim::{Crash, Fault, NodeId, Span};

use super::Run;
use crate::tree::{Request, Tree, Txn};

fn tree(lines: &[&str]) -> (Tree, Vec<String>) {
    let mut tree = Tree::default();
    let answers = lines.iter().zip(1..).map(|(line, zxid)| {
        let txn = Txn::from(Request::parse(line).expect(line));
        if txn.request.is_read() { tree.read(&txn) } else { tree.apply_at(zxid, &txn) }.to_string()
    });
    let answers = answers.collect();
    (tree, answers)
}

/// `DataTree.createNode`, as ZooKeeper 3.8.0 answered: deletions do not give a number back, and cversion shows all that came or
/// went.
#[test]
fn sequential_nodes_are_numbered_by_all_that_ever_were() {
    let lines = ["create /a", "create -s /a/n", "create -s /a/n", "delete /a/n0000000000", "create -s /a/n", "stat /a"];
    let (tree, answers) = tree(&lines);
    assert_eq!(answers[1..5], ["/a/n0000000000", "/a/n0000000001", "ok", "/a/n0000000002"]);
    let node = tree.get("/a").expect("it is there");
    assert_eq!((2 * node.creations - node.children, node.children), (4, 2));
}

#[test]
fn the_tree_refuses_as_zookeeper_does() {
    for (lines, last) in [
        (&["get /x"][..], "NoNode"),
        (&["create /x/y"], "NoNode"),
        (&["create /x", "create /x"], "NodeExists"),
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
fn a_copy_travels_whole_or_not_at_all() {
    let (tree, _) = tree(&["create /x 1", "create -s /x/n- 2", "create -c /c", "create -t 500 /t"]);
    let bytes = tree.encode();
    assert_eq!(Tree::decode(&bytes).digest(), tree.digest());
    for end in 0..bytes.len() {
        assert_ne!(Tree::decode(&bytes[..end]).digest(), tree.digest(), "cut at {end}");
    }
}

/// A session lasts its time-out, and up to a tick more; closing it ends it at once.
#[test]
fn an_ephemeral_node_goes_with_its_session() {
    for (closes, least, most) in [(true, 0, 100), (false, 9_000, 13_000)] {
        let mut run = Run::new(1, &[("session_timeout", "10s")], &[]);
        run.run(Span::seconds(1));
        run.say(3, "create -e /x");
        run.run(Span::seconds(2));
        run.say(4, "stat -w /x");
        run.run(Span::seconds(1));
        let from = run.world.now();
        if closes {
            run.say(3, "close")
        } else {
            run.crash(3, Crash::Process)
        }
        while run.count("#4 watch fired") == 0 && run.world.now().since(from) < Span::seconds(60) {
            run.run(Span::millis(10));
        }
        let took = run.world.now().since(from);
        assert!((Span::millis(least)..Span::millis(most)).contains(&took), "{closes} {took:?}\n{run}");
        run.holds();
    }
}

/// `ClientCnxn.close`: what is closed while a connection is made is closed there.
#[test]
fn a_session_can_be_closed_on_the_way_to_another_server() {
    let mut run = Run::new(1, &[("clients", "1")], &[]);
    run.run(Span::seconds(1));
    run.say(3, "create -e /x");
    run.run(Span::seconds(1));
    for words in ["use n2", "close"] {
        run.say(3, words);
    }
    run.run(Span::seconds(1));
    run.say(3, "get /x");
    run.run(Span::seconds(1));
    assert_eq!(run.count("Refused(\"NoNode\")"), 1, "{run}");
    run.holds();
}

/// What is asked in one breath is answered in order, and each watch is there before the next change.
#[test]
fn a_watch_is_there_before_the_next_change() {
    let mut run = Run::new(1, &[("servers", "1"), ("clients", "1")], &[]);
    run.run(Span::seconds(1));
    for line in ["create /n", "ls -w /n", "create -s /n/i-", "ls -w /n", "create -s /n/i-", "ls -w /n"] {
        run.say(1, line);
    }
    run.run(Span::seconds(1));
    assert_eq!(run.count("watch fired"), 2, "{run}");
    run.holds();
}

/// Whoever leaves while its node is being created does not leave that behind, whatever becomes of its connection.
#[test]
fn nothing_stays_of_who_leaves() {
    for breaks in [false, true] {
        let mut run = Run::new(1, &[("clients", "2")], &[]);
        run.run(Span::seconds(1));
        run.say(3, "create /printer");
        run.run(Span::seconds(1));
        run.say(3, "lock printer");
        if breaks {
            run.run(Span::millis(1));
            run.fault(Fault::Reset { a: NodeId(0), b: NodeId(3) });
        }
        run.say(3, "leave printer");
        run.run(Span::seconds(5));
        run.say(3, "lock printer");
        run.run(Span::seconds(1));
        assert_eq!(run.count("lock acquired"), 1, "{run}");
        run.holds();
    }
}

/// What waited for a connection in a line goes with the session: the next one would create a node nobody knows of.
#[test]
fn a_line_ends_with_its_session() {
    let mut run = Run::new(1, &[("clients", "2")], &[]);
    run.say(3, "create /printer");
    run.run(Span::seconds(1));
    for server in 0..3 {
        run.fault(Fault::Cut { from: NodeId(server), to: NodeId(3) });
        run.fault(Fault::Cut { from: NodeId(3), to: NodeId(server) });
    }
    run.run(Span::seconds(60));
    run.say(3, "lock printer");
    for server in 0..3 {
        run.fault(Fault::Mend { from: NodeId(server), to: NodeId(3) });
        run.fault(Fault::Mend { from: NodeId(3), to: NodeId(server) });
    }
    run.run(Span::seconds(20));
    run.say(3, "lock printer");
    run.run(Span::seconds(1));
    assert_eq!(run.count("lock acquired"), 1, "{run}");
    run.holds();
}

/// A watch that an earlier wait left behind tells what the client is just asking: it goes on with one of the two.
#[test]
fn a_line_asks_one_thing_at_a_time() {
    let mut run = Run::new(1, &[("clients", "2"), ("servers", "1")], &[]);
    for (client, words) in [(1, "lock printer"), (2, "lock printer"), (2, "leave printer")] {
        run.say(client, words);
        run.run(Span::seconds(1));
    }
    run.say(2, "lock printer");
    run.run(Span::millis(2));
    run.say(1, "leave printer");
    run.run(Span::seconds(1));
    assert_eq!(run.count("lock acquired"), 2, "{run}");
    run.holds();
}
