//! Replays requests recorded from a real server, and compares replies and events. To record them again, run `cargo run --bin
//! record_zookeeper` in `baselines`.

use machines::Machine;

use crate::tree::{Request, Tree, Txn, What};

const RECORDED: &str = include_str!("recorded.txt");

#[test]
fn replies_and_events_match_a_real_server() {
    let (mut tree, mut zxid, mut compared) = (Tree::default(), 0, 0);
    let mut events = Vec::new();
    for line in RECORDED.lines().filter(|line| !line.starts_with('#')) {
        let (words, expected) = line.split_once(" -> ").expect(line);
        if words == "event" {
            assert!(!events.is_empty(), "{line}");
            assert_eq!(events.remove(0), expected, "{line}");
            continue;
        }
        let txn = Txn { session: 0, ..Txn::from(Request::parse(words).expect(words)) };
        let answer = if txn.request.is_read() {
            tree.read(&txn)
        } else {
            zxid += 1;
            tree.apply_at(zxid, &txn)
        };
        let answer = if let crate::tree::Body::Multi(_) = answer { "done".to_owned() } else { answer.facts(0) };
        assert_eq!(answer, expected, "{line}");
        compared += 1;
        for change in std::mem::take(&mut tree.news) {
            let told = match change.what {
                What::Created => "created",
                What::Deleted => "deleted",
                What::Data => "changed",
                What::Children => continue,
            };
            events.push(format!("{told} {}", change.path));
        }
    }
    assert!(events.is_empty(), "more was told: {events:?}");
    assert!(compared >= 600);
}
