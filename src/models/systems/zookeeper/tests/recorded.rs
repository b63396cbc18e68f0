//! Replays requests recorded from a real server, and compares replies and events. To record them again, run
//! `cargo run --bin record_zookeeper` in `baselines`.

use machines::Machine;

use crate::tree::{DataTree, EventType, Request, Txn};

const RECORDED: &str = include_str!("recorded.txt");

#[test]
fn replies_and_events_match_a_real_server() {
    let (mut tree, mut zxid, mut compared) = (DataTree::default(), 0, 0);
    let mut events = Vec::new();
    for line in RECORDED.lines().filter(|line| !line.starts_with('#')) {
        let (request, expected) = line.split_once(" -> ").expect(line);
        if request == "event" {
            assert!(!events.is_empty(), "{line}");
            assert_eq!(events.remove(0), expected, "{line}");
            continue;
        }
        let txn = Txn { session: 0, ..Txn::from(Request::parse(request).expect(request)) };
        let response = if txn.request.is_read() {
            tree.read(&txn)
        } else {
            zxid += 1;
            tree.apply_at(zxid, &txn)
        };
        let response =
            if let crate::tree::Response::Multi(_) = response { "done".to_owned() } else { response.to_record_line(0) };
        assert_eq!(response, expected, "{line}");
        compared += 1;
        for change in std::mem::take(&mut tree.pending_changes) {
            let name = match change.event_type {
                EventType::NodeCreated => "created",
                EventType::NodeDeleted => "deleted",
                EventType::NodeDataChanged => "changed",
                EventType::NodeChildrenChanged => continue,
            };
            events.push(format!("{name} {}", change.path));
        }
    }
    assert!(events.is_empty(), "unexpected events: {events:?}");
    assert!(compared >= 600);
}
