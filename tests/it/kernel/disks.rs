//! Durability, syncs and disk faults.

use sim::{CrashKind, Fault};

use super::harness::{Harness, Traced, ms, n};
use super::scripted::{Command::*, Observed};

fn durable(harness: &Harness) -> Vec<(u8, u64)> {
    let upto = |observed| match observed {
        Observed::Durable(file, upto) => Some((file, upto)),
        _ => None,
    };
    harness.events(1).into_iter().filter_map(upto).collect()
}

#[test]
fn a_record_is_durable_when_its_sync_completes() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [Write(0, 7), Write(0, 8), Sync(0), Write(0, 9)]);
    harness.run_for(ms(4));
    assert_eq!(durable(&harness), []);
    assert!(harness.world.host(n(1)).disk.stable().is_empty());
    harness.run_for(ms(1));
    assert_eq!(durable(&harness), [(0, 2)], "a sync does not cover later writes");
    assert_eq!(*harness.world.host(n(1)).disk.stable(), [(0, 7), (0, 8)]);
    let numbers = harness.events(1).into_iter().take(3).collect::<Vec<_>>();
    assert_eq!(numbers, [Observed::Written(1), Observed::Written(2), Observed::Written(3)]);
    let (synced, completed) = (
        harness.find(1, Traced::SyncRequested(0)).expect("a trace entry"),
        harness.find(1, Traced::Durable(0, 2)).expect("a trace entry"),
    );
    assert_eq!(completed.cause, synced.number);
}

#[test]
fn a_crash_loses_the_unsynced_suffix_of_each_file() {
    for (kind, survives) in [
        (CrashKind::Process, vec![(1, 1), (0, 10)]),
        (CrashKind::PowerLoss, vec![(1, 1), (0, 10)]),
        (CrashKind::TornWrite, vec![(1, 1), (0, 10), (0, 11), (0, 12), (1, 2)]),
    ] {
        let mut harness = Harness::new(&[]);
        harness.command(1, [Write(1, 1), Sync(1)]);
        harness.run_for(ms(1));
        harness.command(1, [Write(0, 10), Sync(0)]);
        harness.run_for(ms(9));
        harness.command(1, [Write(0, 11), Write(0, 12), Write(0, 13), Write(1, 2), Write(1, 3)]);
        harness.crash(1, kind);
        assert_eq!(*harness.world.host(n(1)).disk.stable(), survives, "{kind}");
        harness.restart(1);
        assert_eq!(*harness.world.host(n(1)).disk.stable(), survives, "{kind}");
    }
}

#[test]
fn a_crash_aborts_a_pending_sync() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [Write(0, 1), Sync(0)]);
    harness.run_for(ms(4));
    harness.crash(1, CrashKind::PowerLoss);
    harness.restart(1);
    harness.command(1, [Write(0, 2)]);
    harness.run_for(ms(100));
    assert_eq!(harness.events(1), [Observed::Written(1)], "record numbers restart, and the sync never completes");
    assert!(harness.world.host(n(1)).disk.stable().is_empty());
}

#[test]
fn syncs_requested_during_a_sync_are_coalesced() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [Write(0, 1), Sync(0), Write(0, 2), Sync(0), Write(0, 3), Sync(0)]);
    harness.run_for(ms(2));
    harness.command(1, [Write(0, 4), Sync(0), Write(1, 1), Sync(1)]);
    harness.run_for(ms(100));
    assert_eq!(durable(&harness), [(0, 1), (1, 1), (0, 4)], "files do not wait for one another");
    let causes: Vec<u32> =
        harness.entries(|event| matches!(event, Traced::Durable(0, _))).map(|entry| entry.cause).collect();
    let requested: Vec<u32> =
        harness.entries(|event| *event == Traced::SyncRequested(0)).map(|entry| entry.number).collect();
    assert_eq!(causes, [requested[0], requested[1]], "the cause is the first request");
}

#[test]
fn a_slow_disk_delays_syncs_until_healed() {
    let mut harness = Harness::new(&[]);
    harness.fault(Fault::SlowDisk { node: n(1), by: ms(95) });
    harness.command(1, [Write(0, 1), Sync(0)]);
    harness.run_for(ms(99));
    assert_eq!(durable(&harness), []);
    harness.fault(Fault::SlowDisk { node: n(1), by: ms(0) });
    harness.run_for(ms(1));
    assert_eq!(durable(&harness), [(0, 1)]);
    harness.command(1, [Write(0, 2), Sync(0)]);
    harness.run_for(ms(5));
    assert_eq!(durable(&harness), [(0, 1), (0, 2)]);
}

#[test]
fn a_sync_completes_while_the_process_is_paused() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [Write(0, 1), Sync(0)]);
    harness.pause(1);
    harness.run_for(ms(100));
    assert_eq!(harness.world.host(n(1)).disk.stable().len(), 1);
    assert_eq!(durable(&harness), []);
    harness.resume(1);
    assert_eq!(durable(&harness), [(0, 1)]);
}

#[test]
fn a_process_exits_on_a_disk_error() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [Write(0, 7), Sync(0)]);
    harness.run_for(ms(5));
    harness.fault(Fault::FailDisk { node: n(1), fails: true });
    harness.command(1, [Write(0, 8), Sync(0)]);
    harness.run_for(ms(5));
    assert!(harness.world.node(n(1)).is_none());
    assert_eq!(*harness.world.host(n(1)).disk.stable(), [(0, 7)]);
}

#[test]
fn the_disk_of_a_crashed_node_can_be_wiped() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [Write(0, 7), Sync(0)]);
    harness.run_for(ms(5));
    harness.fault(Fault::Crash { node: n(1), kind: CrashKind::PowerLoss });
    harness.fault(Fault::Wipe { node: n(1), file: None });
    assert!(harness.world.host(n(1)).disk.stable().is_empty());
}
