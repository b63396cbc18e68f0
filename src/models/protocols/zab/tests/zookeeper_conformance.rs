//! Behaviour that follows ZooKeeper's source, where an alternative would also be safe.

use sim::{CrashKind, Fault, NodeId, Span};

use super::{Run, went_back_to_looking};
use crate::config::{ELECTED, LEARNER_LOST, LEFT, SNAPSHOT_TAKEN};
use crate::properties::{established_leader, server};
use crate::zxid::Zxid;

const SECOND: Span = Span::seconds(1);

fn sent(run: &Run, message: &str) -> u64 {
    run.trace.sent.get(message).copied().unwrap_or_default()
}

fn is_serving(run: &Run, id: u16) -> bool {
    server(&run.world, NodeId(id)).is_some_and(crate::server::Server::is_serving)
}

fn write(run: &mut Run, client: u16, times: u64, pause: Span) {
    for value in 0..times {
        run.input(client, &format!("put k{} {value}", value % 7));
        run.run_for(pause);
    }
}

/// `LearnerHandler.SyncLimitCheck.start`: syncLimit applies only after a follower has acknowledged NEWLEADER.
#[test]
fn a_follower_with_a_slow_disk_rejoins_under_load() {
    let mut run = Run::new(1, &[("voters", "3"), ("tick_time", "500ms")], &[]);
    run.run_for(SECOND);
    run.crash(0, CrashKind::Process);
    run.fault(Fault::SlowDisk { node: NodeId(0), by: Span::millis(1_100) });
    write(&mut run, 3, 5, Span::millis(100));
    run.restart(0);
    write(&mut run, 3, 100, Span::millis(100));
    assert!(is_serving(&run, 0), "{run}");
    assert_eq!(run.milestone_count(LEARNER_LOST), 1, "only at the crash\n{run}");
    run.assert_invariants();
}

/// `Leader.startZkServer`: an established leader's last zxid is the beginning of its epoch.
#[test]
fn a_server_that_joins_an_empty_ensemble_gets_a_snap() {
    let mut run = Run::new(1, &[("voters", "3")], &[]);
    run.crash(0, CrashKind::Process);
    run.run_for(SECOND);
    assert_eq!(sent(&run, "SNAP"), 0);
    run.restart(0);
    run.run_for(SECOND);
    assert_eq!(sent(&run, "SNAP"), 1, "{run}");
    let processed = |id| server(&run.world, NodeId(id)).map(|server| server.last_processed_zxid);
    assert_eq!(processed(2), Some(Zxid::new(1, 0)), "the leader is at the start of its epoch");
    assert_eq!(processed(1), Some(Zxid::ZERO));
    run.assert_invariants();
}

/// `ZooKeeperServer.shutdown(false)` keeps the commit log in memory, and `Leader.lead` saves a snapshot.
#[test]
fn a_follower_slightly_behind_a_new_leader_gets_a_diff() {
    let mut run = Run::new(1, &[("snap_count", "2")], &[]);
    run.run_for(SECOND);
    write(&mut run, 5, 4, Span::millis(50));
    run.crash(0, CrashKind::Process);
    write(&mut run, 6, 4, Span::millis(50));
    let saved = run.milestone_count_at(3, SNAPSHOT_TAKEN);
    run.crash(4, CrashKind::Process);
    run.run_for(SECOND.times(2));
    assert_eq!(established_leader(&run.world), Some((NodeId(3), 2)), "{run}");
    assert!(run.milestone_count_at(3, SNAPSHOT_TAKEN) >= saved);
    let (diffs, snaps) = (sent(&run, "DIFF"), sent(&run, "SNAP"));
    run.restart(0);
    run.run_for(SECOND);
    assert_eq!((sent(&run, "DIFF"), sent(&run, "SNAP")), (diffs + 1, snaps), "{run}");
    run.assert_invariants();
}

/// `LearnerHandler.run`: initLimit is a read timeout, and starts after the snapshot has been written to the socket.
#[test]
fn a_snapshot_transfer_may_outlast_init_limit() {
    let options = [
        ("voters", "3"),
        ("tick_time", "500ms"),
        ("init_limit", "4"),
        ("send_window", "400"),
        ("snapshot_chunk", "100"),
        ("commit_log", "1"),
    ];
    let mut run = Run::new(1, &options, &[]);
    run.crash(0, CrashKind::Process);
    run.run_for(SECOND);
    for key in 0..12 {
        run.input(3, &format!("put k{key} {}", "a".repeat(150)));
        run.run_for(Span::millis(50));
    }
    run.fault(Fault::LimitBandwidth { from: NodeId(2), to: NodeId(0), bandwidth: Some(400) });
    run.restart(0);
    run.run_for(SECOND.times(15));
    assert!(is_serving(&run, 0), "{run}");
    assert_eq!(sent(&run, "SNAP"), 1, "{run}");
    run.assert_invariants();
}

/// `CommitProcessor`: a leader's own client has `sync` answered like a read, without a quorum.
#[test]
fn sync_at_the_leader_needs_no_quorum() {
    let mut run = Run::new(1, &[("voters", "3")], &[]);
    run.run_for(SECOND);
    run.input(3, "use n3");
    run.input(4, "use n3");
    run.input(4, "get x");
    run.run_for(SECOND);
    run.set_partitioned(&[2], &[0, 1], true);
    run.input(3, "put x 1");
    run.run_for(Span::millis(100));
    let before = run.responses().len();
    run.input(4, "sync");
    run.run_for(Span::millis(100));
    assert_eq!(run.responses().len(), before + 1, "{run}");
}

/// `Leader.getEpochToPropose`: observers count for the epoch, and not for the quorum.
#[test]
fn the_new_epoch_exceeds_the_accepted_epochs_of_observers() {
    let mut run = Run::new(1, &[("voters", "3"), ("observers", "1")], &[]);
    run.run_for(SECOND);
    for id in 0..4 {
        run.crash(id, CrashKind::Process);
    }
    for id in 0..3 {
        run.fault(Fault::Wipe { node: NodeId(id), file: None });
    }
    for id in 0..4 {
        run.restart(id);
    }
    while run.milestone_count_at(2, ELECTED) < 2 {
        run.run_for(Span(50));
    }
    // The observer registers first.
    for id in 0..2 {
        run.fault(Fault::Delay { from: NodeId(id), to: NodeId(2), by: Span::millis(50) });
    }
    run.run_for(SECOND.times(2));
    assert_eq!(established_leader(&run.world), Some((NodeId(2), 2)), "{run}");
}

/// `Learner.LeaderConnector`: five tries, a tenth of a second apart.
#[test]
fn a_learner_tries_five_times_to_connect() {
    let mut run = Run::new(1, &[("voters", "3")], &[]);
    while run.note_count_at(0, "{0} becomes a follower of {1}") == 0 {
        run.run_for(Span(50));
    }
    run.crash(2, CrashKind::Process);
    let (crashed_at, departures) = (run.world.now(), run.milestone_count_at(0, LEFT));
    while run.milestone_count_at(0, LEFT) == departures {
        run.run_for(Span::millis(1));
    }
    let took = run.world.now().since(crashed_at);
    assert!((Span::millis(300)..Span::millis(500)).contains(&took), "{took:?}\n{run}");
}

/// `Learner.syncWithLeader` in 3.9.2 fails on a COMMIT for a proposal that it has already logged.
#[test]
fn a_commit_during_synchronization_fails_a_3_9_2_learner() {
    for (release, fails) in [("3.9.3", false), ("3.9.2", true)] {
        let mut run = Run::new(1, &[("voters", "3"), ("release", release), ("disk", "20ms")], &[]);
        run.run_for(SECOND);
        for after in 0..40 {
            run.crash(0, CrashKind::Process);
            run.restart(0);
            run.run_for(Span(after * 500));
            write(&mut run, 4, 1, SECOND);
        }
        let reason =
            "a COMMIT arrived during synchronization for a proposal that it had already logged (ZOOKEEPER-4394)";
        assert_eq!(went_back_to_looking(&run, reason), fails, "{release}\n{run}");
    }
}
