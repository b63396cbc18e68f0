//! Table tests of the pure functions.

use std::collections::VecDeque;
use std::sync::Arc;

use litemap::LiteMap;
use machines::key_value::{KeyValue, Op};
use sim::ChunkedLog;
use sim::{NodeId, Settings};

use crate::change::Change;
use crate::config::{self, Config};
use crate::discovery::{Acceptance, acceptance, is_more_recent, next_epoch};
use crate::election::{Ballot, State, Vote, agree, beats, is_confirmed};
use crate::log::{Log, log_of};
use crate::members::{Electorate, Members};
use crate::synchronization::{History, Plan, open_snapshot, sync_decision};
use crate::zxid::Zxid;

fn vote(epoch: u32, zxid: (u32, u32), leader: u16) -> Vote {
    Vote { leader: NodeId(leader), zxid: Zxid::new(zxid.0, zxid.1), epoch }
}

#[test]
fn votes_are_ordered_by_epoch_then_history_then_id() {
    let ascending = [
        vote(0, (0, 0), 0),
        vote(0, (0, 0), 4),
        vote(0, (1, 1), 0),
        vote(1, (0, 0), 0),
        vote(1, (1, 7), 3),
        vote(1, (1, 8), 0),
        vote(2, (1, 1), 0),
        vote(2, (1, 1), 1),
    ];
    for (i, one) in ascending.iter().enumerate() {
        for (j, other) in ascending.iter().enumerate() {
            assert_eq!(beats(*one, *other), i > j, "{one:?} {other:?}");
        }
    }
}

#[test]
fn looking_votes_must_be_equal_and_settled_ones_agree_on_leader_and_epoch() {
    let ballot = |state, round, vote| Ballot { vote, round, state };
    let (a, later, newer) = (vote(1, (1, 5), 2), vote(1, (1, 9), 2), vote(2, (1, 5), 2));
    for (one, other, expected) in [
        (ballot(State::Looking, 1, a), ballot(State::Looking, 1, a), true),
        (ballot(State::Looking, 1, a), ballot(State::Looking, 2, a), false),
        (ballot(State::Looking, 1, a), ballot(State::Following, 1, later), false),
        (ballot(State::Following, 1, a), ballot(State::Leading, 3, later), true),
        (ballot(State::Following, 1, a), ballot(State::Leading, 1, newer), false),
    ] {
        assert_eq!((agree(&one, &other), agree(&other, &one)), (expected, expected), "{one:?} {other:?}");
    }
}

#[test]
fn a_leader_is_joined_only_when_it_says_so_itself() {
    let says = |state| Ballot { vote: vote(1, (1, 1), 2), round: 1, state };
    for (state, expected) in [(None, false), (Some(State::Following), false), (Some(State::Leading), true)] {
        let ballots: LiteMap<NodeId, Ballot> = state.map(|state| (NodeId(2), says(state))).into_iter().collect();
        assert_eq!(is_confirmed(&ballots, NodeId(2), NodeId(0), true), expected);
    }
    assert!(is_confirmed(&LiteMap::new(), NodeId(2), NodeId(2), true));
    assert!(!is_confirmed(&LiteMap::new(), NodeId(2), NodeId(2), false));
}

#[test]
fn a_quorum_is_more_than_half() {
    for (voters, needed) in [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3), (6, 4), (7, 4), (9, 5)] {
        let members = members(&[("voters", &voters.to_string())]);
        let have = |count| members.has_quorum(&|id| id.0 < count);
        assert!(have(needed) && !have(needed - 1), "{voters}");
        assert_eq!(members.lacking(&|id| id.0 < 1), u32::from(needed) - 1);
    }
}

fn members(options: &[(&str, &str)]) -> Members {
    let mut settings = Settings::defaults(config::OPTIONS);
    for (name, value) in options {
        let spec = config::OPTIONS.iter().find(|spec| spec.name == *name).expect(name);
        settings.set(spec, value).expect(value);
    }
    Members::initial(&Config::new(&settings))
}

/// `QuorumHierarchical`.
#[test]
fn votes_have_weights_and_count_in_groups() {
    let heavy = members(&[("voters", "5"), ("heavy", "2")]);
    assert!(heavy.has_quorum(&|id| id.0 < 2) && !heavy.has_quorum(&|id| id.0 >= 2));
    assert_eq!((heavy.lacking(&|_| false), heavy.lacking(&|id| id.0 > 2)), (2, 1));
    let light = members(&[("voters", "5"), ("weightless", "2")]);
    assert!(light.has_quorum(&|id| id.0 < 2) && !light.has_quorum(&|id| id.0 > 1));
    assert!(members(&[("voters", "1"), ("weightless", "8")]).has_quorum(&|_| true), "somebody decides");
    // Two of three in two of three groups are four of nine.
    let groups = members(&[("voters", "9"), ("groups", "3")]);
    assert!(groups.has_quorum(&|id| [0, 1, 3, 4].contains(&id.0)));
    assert!(!groups.has_quorum(&|id| [0, 1, 2, 3, 6].contains(&id.0)));
    assert_eq!(groups.lacking(&|_| false), 4);
}

#[test]
fn while_members_change_both_configurations_have_to_agree() {
    let old = members(&[("voters", "3")]);
    let change = Change::parse("add n4 add n5 remove n1").expect("it is one");
    let new = old.after(&change, Zxid::new(1, 4));
    assert_eq!(new.to_string(), "n2, n3, n4, n5");
    let mut electorate = Electorate { current: Arc::new(old), last_seen: Arc::new(new) };
    assert_eq!(electorate.voters().len(), 5);
    let has = |electorate: &Electorate, ids: &[u16]| electorate.has_quorum(&|id| ids.contains(&id.0));
    assert!(!has(&electorate, &[0, 1]) && !has(&electorate, &[1, 3, 4]) && has(&electorate, &[1, 2, 3]));
    electorate.current = Arc::clone(&electorate.last_seen);
    assert!(has(&electorate, &[1, 3, 4]) && electorate.pending().is_none());
}

#[test]
fn epochs_only_grow() {
    for (accepted, expected) in [(vec![], 1), (vec![0, 0, 0], 1), (vec![3, 1], 4), (vec![u32::MAX], u32::MAX)] {
        assert_eq!(next_epoch(accepted), expected);
    }
    for (accepted, announced, expected) in
        [(0, 1, Acceptance::New), (4, 4, Acceptance::Again), (5, 4, Acceptance::Refused), (3, 9, Acceptance::New)]
    {
        assert_eq!(acceptance(accepted, announced), expected);
    }
    let z = Zxid::new;
    for (follower, leader, expected) in [
        ((1, z(1, 5)), (1, z(1, 5)), false),
        ((1, z(1, 6)), (1, z(1, 5)), true),
        ((1, z(1, 9)), (2, z(1, 5)), false),
        ((3, z(1, 1)), (2, z(2, 5)), true),
    ] {
        assert_eq!(is_more_recent(follower, leader), expected);
    }
}

fn decide(disk: &Log, first_in_memory: u64, limit: u64, peer: (u32, u32)) -> Plan {
    let mut committed = ChunkedLog::starting_at(first_in_memory);
    for (_, txn) in disk.iter_from(first_in_memory) {
        committed.push(txn.clone());
    }
    // A new file begins with each epoch.
    let files = VecDeque::from([1, 4]);
    let history = History { committed: &committed, disk, processed: disk.last().zxid, files: &files, limit };
    sync_decision(&history, Zxid::new(peer.0, peer.1))
}

/// The leader has 1:1 to 1:3, 3:1, 3:2.
#[test]
fn a_learner_is_synchronized_by_where_its_history_ends() {
    let log = log_of(&[(1, 1), (1, 2), (1, 3), (3, 1), (3, 2)]);
    let z = Zxid::new;
    let diff = |e, c| Plan::Diff { after: z(e, c) };
    let trunc = |e, c| Plan::Trunc { to: z(e, c) };
    for (first_in_memory, limit, peer, expected) in [
        // 1: equal.
        (1, 0, (3, 2), diff(3, 2)),
        // 2: ahead of the leader. The zxid that opens an epoch is not truncated.
        (1, 0, (3, 9), trunc(3, 2)),
        (1, 0, (4, 1), trunc(3, 2)),
        (1, 0, (4, 0), Plan::Snap),
        // 3: within the in-memory commit log.
        (1, 0, (1, 1), diff(1, 1)),
        (1, 0, (1, 3), diff(1, 3)),
        (1, 0, (1, 7), Plan::Snap),
        (1, 0, (2, 5), Plan::Snap),
        (1, 0, (2, 0), diff(2, 0)),
        // 4: older than the commit log, but in the on-disk log.
        (5, 0, (1, 2), diff(1, 2)),
        (5, 0, (1, 7), Plan::Snap),
        // Whole files count, except the one with the last common transaction.
        (5, 128, (1, 2), diff(1, 2)),
        (5, 127, (1, 2), Plan::Snap),
        // 5: older than the on-disk log.
        (1, 0, (0, 0), Plan::Snap),
        (5, 0, (0, 0), Plan::Snap),
    ] {
        assert_eq!(decide(&log, first_in_memory, limit, peer), expected, "{first_in_memory} {limit} {peer:?}");
    }
    let holed = log_of(&[(1, 1), (1, 3)]);
    assert_eq!(decide(&holed, 1, 0, (1, 2)), trunc(1, 1), "within an epoch it goes back to the one before");
    let mut purged = log.clone();
    purged.forget_upto(2);
    assert_eq!(decide(&purged, 3, 0, (1, 2)), Plan::Snap, "purged");
    assert_eq!(decide(&Log::default(), 1, 0, (0, 0)), diff(0, 0), "nobody has anything");
    assert_eq!(decide(&Log::default(), 1, 0, (1, 4)), trunc(0, 0), "all that it has is void");
}

#[test]
fn a_damaged_snapshot_is_refused() {
    let mut machine = KeyValue::default();
    for key in ["x", "y", "z"] {
        machine.apply(&Op::Put { key: key.into(), value: "1".into() });
    }
    let (bytes, checksum) = (machine.encode(), machine.digest());
    assert_eq!(open_snapshot(&bytes, checksum), Some(machine));
    for end in 0..bytes.len() - 1 {
        assert_eq!(open_snapshot::<KeyValue>(&bytes[..end], checksum), None, "cut at {end}");
    }
    let mut wrong = bytes;
    wrong[2] ^= 1;
    assert_eq!(open_snapshot::<KeyValue>(&wrong, checksum), None);
}
