//! Table tests of the pure functions.

use std::collections::VecDeque;
use std::sync::Arc;

use litemap::LiteMap;
use machines::key_value::{KeyValue, Op};
use sim::ChunkedLog;
use sim::{NodeId, Settings};

use crate::change::Change;
use crate::config::{self, Config};
use crate::discovery::{EpochAcceptance, epoch_acceptance, epoch_to_propose, is_more_recent};
use crate::election::{Ballot, ServerState, Vote, check_leader, total_order_predicate, votes_agree};
use crate::log::{Log, log_of};
use crate::members::{Members, QuorumConfigs};
use crate::synchronization::{LeaderHistory, SyncPlan, decode_snapshot, plan_sync};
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
            assert_eq!(total_order_predicate(*one, *other), i > j, "{one:?} {other:?}");
        }
    }
}

#[test]
fn looking_votes_must_be_equal_and_others_compare_leader_and_epoch() {
    let ballot = |state, round, vote| Ballot { vote, round, state };
    let (a, later, newer) = (vote(1, (1, 5), 2), vote(1, (1, 9), 2), vote(2, (1, 5), 2));
    for (one, other, expected) in [
        (ballot(ServerState::Looking, 1, a), ballot(ServerState::Looking, 1, a), true),
        (ballot(ServerState::Looking, 1, a), ballot(ServerState::Looking, 2, a), false),
        (ballot(ServerState::Looking, 1, a), ballot(ServerState::Following, 1, later), false),
        (ballot(ServerState::Following, 1, a), ballot(ServerState::Leading, 3, later), true),
        (ballot(ServerState::Following, 1, a), ballot(ServerState::Leading, 1, newer), false),
    ] {
        assert_eq!((votes_agree(&one, &other), votes_agree(&other, &one)), (expected, expected), "{one:?} {other:?}");
    }
}

#[test]
fn check_leader_needs_a_leading_vote_from_the_leader() {
    let ballot = |state| Ballot { vote: vote(1, (1, 1), 2), round: 1, state };
    for (state, expected) in [(None, false), (Some(ServerState::Following), false), (Some(ServerState::Leading), true)]
    {
        let ballots: LiteMap<NodeId, Ballot> = state.map(|state| (NodeId(2), ballot(state))).into_iter().collect();
        assert_eq!(check_leader(&ballots, NodeId(2), NodeId(0), true), expected);
    }
    assert!(check_leader(&LiteMap::new(), NodeId(2), NodeId(2), true));
    assert!(!check_leader(&LiteMap::new(), NodeId(2), NodeId(2), false));
}

#[test]
fn a_quorum_is_more_than_half() {
    for (voters, needed) in [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3), (6, 4), (7, 4), (9, 5)] {
        let members = members(&[("voters", &voters.to_string())]);
        let have = |count| members.has_quorum(&|id| id.0 < count);
        assert!(have(needed) && !have(needed - 1), "{voters}");
        assert_eq!(members.votes_needed(&|id| id.0 < 1), u32::from(needed) - 1);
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
    assert_eq!((heavy.votes_needed(&|_| false), heavy.votes_needed(&|id| id.0 > 2)), (2, 1));
    let light = members(&[("voters", "5"), ("weightless", "2")]);
    assert!(light.has_quorum(&|id| id.0 < 2) && !light.has_quorum(&|id| id.0 > 1));
    assert!(members(&[("voters", "1"), ("weightless", "8")]).has_quorum(&|_| true), "one voter keeps its weight");
    // Two of three in two of three groups are four of nine.
    let groups = members(&[("voters", "9"), ("groups", "3")]);
    assert!(groups.has_quorum(&|id| [0, 1, 3, 4].contains(&id.0)));
    assert!(!groups.has_quorum(&|id| [0, 1, 2, 3, 6].contains(&id.0)));
    assert_eq!(groups.votes_needed(&|_| false), 4);
}

#[test]
fn a_reconfig_needs_a_quorum_of_both_configurations() {
    let old = members(&[("voters", "3")]);
    let change = Change::parse("add n4 add n5 remove n1").expect("a valid change");
    let new = old.with_change(&change, Zxid::new(1, 4));
    assert_eq!(new.to_string(), "n2, n3, n4, n5");
    let mut quorum_configs = QuorumConfigs { current: Arc::new(old), last_seen: Arc::new(new) };
    assert_eq!(quorum_configs.voters().len(), 5);
    let has = |quorum_configs: &QuorumConfigs, ids: &[u16]| quorum_configs.has_quorum(&|id| ids.contains(&id.0));
    assert!(!has(&quorum_configs, &[0, 1]) && !has(&quorum_configs, &[1, 3, 4]) && has(&quorum_configs, &[1, 2, 3]));
    quorum_configs.current = Arc::clone(&quorum_configs.last_seen);
    assert!(has(&quorum_configs, &[1, 3, 4]) && quorum_configs.pending().is_none());
}

#[test]
fn epochs_only_grow() {
    for (accepted, expected) in [(vec![], 1), (vec![0, 0, 0], 1), (vec![3, 1], 4), (vec![u32::MAX], u32::MAX)] {
        assert_eq!(epoch_to_propose(accepted), expected);
    }
    for (accepted, announced, expected) in [
        (0, 1, EpochAcceptance::New),
        (4, 4, EpochAcceptance::AlreadyAccepted),
        (5, 4, EpochAcceptance::Rejected),
        (3, 9, EpochAcceptance::New),
    ] {
        assert_eq!(epoch_acceptance(accepted, announced), expected);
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

fn plan(disk: &Log, first_in_memory: u64, size_limit_bytes: u64, peer: (u32, u32)) -> SyncPlan {
    let mut committed = ChunkedLog::starting_at(first_in_memory);
    for (_, txn) in disk.iter_from(first_in_memory) {
        committed.push(txn.clone());
    }
    // A new file begins with each epoch.
    let files = VecDeque::from([1, 4]);
    let history =
        LeaderHistory { committed: &committed, disk, processed: disk.last().zxid, files: &files, size_limit_bytes };
    plan_sync(&history, Zxid::new(peer.0, peer.1))
}

/// The leader has 1:1 to 1:3, 3:1, 3:2.
#[test]
fn the_sync_plan_depends_on_the_learners_last_zxid() {
    let log = log_of(&[(1, 1), (1, 2), (1, 3), (3, 1), (3, 2)]);
    let z = Zxid::new;
    let diff = |e, c| SyncPlan::Diff { after: z(e, c) };
    let trunc = |e, c| SyncPlan::Trunc { to: z(e, c) };
    for (first_in_memory, limit, peer, expected) in [
        // 1: equal.
        (1, 0, (3, 2), diff(3, 2)),
        // 2: ahead of the leader. The zxid that opens an epoch is not truncated.
        (1, 0, (3, 9), trunc(3, 2)),
        (1, 0, (4, 1), trunc(3, 2)),
        (1, 0, (4, 0), SyncPlan::Snap),
        // 3: within the in-memory commit log.
        (1, 0, (1, 1), diff(1, 1)),
        (1, 0, (1, 3), diff(1, 3)),
        (1, 0, (1, 7), SyncPlan::Snap),
        (1, 0, (2, 5), SyncPlan::Snap),
        (1, 0, (2, 0), diff(2, 0)),
        // 4: older than the commit log, but in the on-disk log.
        (5, 0, (1, 2), diff(1, 2)),
        (5, 0, (1, 7), SyncPlan::Snap),
        // Whole files count, except the one with the last common transaction.
        (5, 128, (1, 2), diff(1, 2)),
        (5, 127, (1, 2), SyncPlan::Snap),
        // 5: older than the on-disk log.
        (1, 0, (0, 0), SyncPlan::Snap),
        (5, 0, (0, 0), SyncPlan::Snap),
    ] {
        assert_eq!(plan(&log, first_in_memory, limit, peer), expected, "{first_in_memory} {limit} {peer:?}");
    }
    let with_gap = log_of(&[(1, 1), (1, 3)]);
    assert_eq!(plan(&with_gap, 1, 0, (1, 2)), trunc(1, 1), "TRUNC to the previous zxid of the same epoch");
    let mut purged = log.clone();
    purged.purge(2);
    assert_eq!(plan(&purged, 3, 0, (1, 2)), SyncPlan::Snap, "purged");
    assert_eq!(plan(&Log::default(), 1, 0, (0, 0)), diff(0, 0), "both logs are empty");
    assert_eq!(plan(&Log::default(), 1, 0, (1, 4)), trunc(0, 0), "the whole log is truncated");
}

#[test]
fn a_corrupt_snapshot_is_rejected() {
    let mut machine = KeyValue::default();
    for key in ["x", "y", "z"] {
        machine.apply(&Op::Put { key: key.into(), value: "1".into() });
    }
    let (bytes, checksum) = (machine.encode(), machine.digest());
    assert_eq!(decode_snapshot(&bytes, checksum), Some(machine));
    for end in 0..bytes.len() - 1 {
        assert_eq!(decode_snapshot::<KeyValue>(&bytes[..end], checksum), None, "cut at {end}");
    }
    let mut corrupt = bytes;
    corrupt[2] ^= 1;
    assert_eq!(decode_snapshot::<KeyValue>(&corrupt, checksum), None);
}
