//! Table-driven tests of the lock table.

use super::Notification::{Cancelled, Free, Lost, NotHolder, Queued, Released, Renewed, TimedOut};
use super::*;

const DEFAULT_RULES: Rules =
    Rules { wakes_all: false, forgets_requests: false, trusts_releases: false, keeps_timed_out: false };

fn id(client: u16, number: u32) -> RequestId {
    RequestId { client, incarnation: 1, number }
}

/// Applies a script of `client verb [token]` steps and returns the notifications, each with its client (from 1).
fn play(table: &mut LockTable, rules: Rules, script: &str) -> Vec<(u16, Notification)> {
    let mut notifications = Vec::new();
    for line in script.split(';') {
        let words: Vec<&str> = line.split_whitespace().collect();
        let client = words[0].parse::<u16>().expect("a client") - 1;
        let (request, resource) = (id(client, words.get(3).map_or(1, |n| n.parse().expect("n"))), Word::from("a"));
        let token = words.get(2).map_or(0, |token| token.parse().expect("a token"));
        let op = match words[1] {
            "acquire" => Op::Acquire { request, resource, wait: None, lease: 10 },
            "accept" => Op::Accept { request, resource, token },
            "release" => Op::Release { request, resource, token },
            "cancel" => Op::Cancel { request, resource },
            "confirm" => Op::Confirm { upto: request },
            "timeout" => Op::TimeOut { request, resource },
            "expire" => Op::Expire { request, resource, token },
            "pass" => Op::ExpireOffer { request, resource, token },
            other => panic!("{other}"),
        };
        for outcome in table.apply(&op, rules).0 {
            if let Outcome::Notify { request, notification, .. } = outcome {
                notifications.push((request.client + 1, notification));
            }
        }
    }
    notifications
}

fn granted(token: u64) -> Notification {
    Notification::Granted { token, lease: 10 }
}

#[test]
fn operations_produce_the_expected_notifications() {
    for (script, notifications) in [
        (
            "1 acquire; 1 accept 1; 1 release 1",
            vec![(1, granted(1)), (1, Renewed { token: 1 }), (1, Released { token: 1 })],
        ),
        (
            "1 acquire; 2 acquire; 3 acquire; 1 release 1",
            vec![
                (1, granted(1)),
                (2, Queued { place: 1 }),
                (3, Queued { place: 2 }),
                (1, Released { token: 1 }),
                (2, granted(2)),
                (3, Queued { place: 1 }),
            ],
        ),
        // Duplicates are answered but not executed again.
        ("1 acquire; 1 acquire", vec![(1, granted(1)), (1, granted(1))]),
        ("1 acquire; 2 acquire; 2 acquire", vec![(1, granted(1)), (2, Queued { place: 1 }), (2, Queued { place: 1 })]),
        (
            "1 acquire; 1 release 1; 1 release 1",
            vec![(1, granted(1)), (1, Released { token: 1 }), (1, Released { token: 1 })],
        ),
        // After a confirmation the request is forgotten, and a late duplicate is ignored.
        ("1 acquire; 1 release 1; 1 confirm; 1 acquire", vec![(1, granted(1)), (1, Released { token: 1 })]),
        // A release by a former holder is rejected.
        (
            "1 acquire; 2 acquire; 1 accept 1; 1 expire 1; 1 release 1",
            vec![
                (1, granted(1)),
                (2, Queued { place: 1 }),
                (1, Renewed { token: 1 }),
                (1, Lost { token: 1 }),
                (2, granted(2)),
                (1, NotHolder { token: 1 }),
            ],
        ),
        // Only an unacknowledged offer can be passed on, and only a held lock can expire.
        (
            "1 acquire; 2 acquire; 1 expire 1; 1 pass 1; 2 accept 2; 2 pass 2",
            vec![
                (1, granted(1)),
                (2, Queued { place: 1 }),
                (1, Lost { token: 1 }),
                (2, granted(2)),
                (2, Renewed { token: 2 }),
            ],
        ),
        // A timed-out waiter is never granted the lock, and a request cancelled in advance is not queued.
        (
            "1 acquire; 2 acquire; 2 timeout; 1 release 1; 2 acquire",
            vec![(1, granted(1)), (2, Queued { place: 1 }), (2, TimedOut), (1, Released { token: 1 }), (2, TimedOut)],
        ),
        ("1 cancel; 1 acquire", vec![(1, Cancelled), (1, Cancelled)]),
        (
            "1 acquire; 2 acquire; 1 cancel",
            vec![(1, granted(1)), (2, Queued { place: 1 }), (1, Cancelled), (2, granted(2))],
        ),
    ] {
        assert_eq!(play(&mut LockTable::default(), DEFAULT_RULES, script), notifications, "{script}");
    }
}

#[test]
fn with_wake_all_the_first_retry_gets_the_lock() {
    let rules = Rules { wakes_all: true, ..DEFAULT_RULES };
    let notifications =
        play(&mut LockTable::default(), rules, "1 acquire; 2 acquire; 3 acquire; 1 release 1; 3 acquire; 2 acquire");
    let expected = [(2, Free), (3, Free), (3, granted(2)), (2, Queued { place: 1 })];
    assert!(notifications.ends_with(&expected), "{notifications:?}");
}

#[test]
fn confirmed_requests_are_garbage_collected() {
    let mut table = LockTable::default();
    play(&mut table, DEFAULT_RULES, "1 acquire; 1 release 1");
    assert_eq!(table.tracked_requests(), 1);
    play(&mut table, DEFAULT_RULES, "1 confirm");
    assert_eq!(table.tracked_requests(), 0);
}

#[test]
fn a_deadlock_cycle_is_found() {
    let mut table = LockTable::default();
    let mut acquire = |client, number, resource: &str| {
        let op = Op::Acquire { request: id(client, number), resource: resource.into(), wait: None, lease: 10 };
        table.apply(&op, DEFAULT_RULES);
    };
    acquire(0, 1, "a");
    acquire(1, 1, "b");
    acquire(0, 2, "b");
    acquire(2, 1, "a");
    acquire(1, 2, "a");
    assert_eq!(table.find_cycle(1), Some(vec![(1, Word::from("a")), (0, Word::from("b"))]));
    assert_eq!(table.find_cycle(2), None);
}
