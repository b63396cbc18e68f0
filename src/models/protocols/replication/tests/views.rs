//! Node views, waits and acknowledged writes, as shown on the page.

use describe::board::{Cell, SectionBody, Status};
use describe::{Availability, CellState, ClusterView, Controls, Panels, RoleStyle, Vote};
use sim::{CrashKind, Fault, NodeId, Span};
use text::Text;

use super::{Run, SECOND};
use crate::Replication;

fn run(mode: &str) -> Run {
    let mut run = Run::new(1, &[("mode", mode), ("jitter", "off")], &[]);
    run.run_for(SECOND);
    run
}

#[test]
fn a_pending_write_shows_its_missing_acknowledgements() {
    let mut run = run("synchronous");
    run.fault(Fault::SlowDisk { node: NodeId(2), by: SECOND });
    run.input(3, "put x 1");
    run.run_for(Span::millis(100));
    let primary = Replication::node_view(&run.world, NodeId(0));
    assert_eq!((primary.label.as_str(), primary.role_style), ("primary", RoleStyle::Leader));
    assert_eq!((primary.last.as_deref(), primary.committed.as_deref()), (Some("1"), Some("0")));
    let tally = &primary.tallies[0];
    assert_eq!((tally.title.as_str(), tally.needed), ("write 1 needs 3 replicas", 3));
    assert_eq!(tally.votes[2], (NodeId(2), Vote::Pending));
    let backup = Replication::node_view(&run.world, NodeId(2));
    assert_eq!(backup.log.expect("a log").cells[0].state, CellState::Volatile);
    let waits = Replication::waits(&run.world);
    assert_eq!(waits[0].description, "a response to put x 1");
    assert_eq!(waits[1].description, "1 more acknowledgement of write 1");
    assert_eq!(waits[1].nodes().collect::<Vec<_>>(), [NodeId(2)]);
}

#[test]
fn the_older_of_two_primaries_is_shown_as_superseded() {
    let mut run = run("asynchronous");
    run.set_partitioned(&[0, 3], &[1, 2, 4], true);
    run.input(3, "put x 1");
    run.run_for(SECOND.times(3));
    assert_eq!(Replication::acked_writes(&run.world).kept, 1);
    run.input(1, "promote");
    run.run_for(SECOND);
    let old = Replication::node_view(&run.world, NodeId(0));
    assert_eq!(
        (old.full_label().as_str(), old.role_style, old.has_stale_epoch),
        ("primary, superseded", RoleStyle::UnconfirmedLeader, true)
    );
    assert_eq!(
        Replication::leader(&run.world).map(|(id, epoch)| (id, epoch.map(|e| e.number))),
        Some((NodeId(1), Some(2)))
    );
    let ledger = Replication::acked_writes(&run.world);
    assert_eq!((ledger.kept, ledger.lost, ledger.entries[0].replicas, ledger.entries[0].is_lost), (0, 1, 1, true));
    let sides = Replication::node_groups(&run.world).into_iter().map(|side| (side.share, side.label));
    assert_eq!(
        sides.collect::<Vec<_>>(),
        [(Some((1, 3)), "primary n1, writable".into()), (Some((2, 3)), "primary n2, writable".into())]
    );
    let promote = &Replication::node_actions(&run.world, NodeId(0))[0];
    assert_eq!(promote.disabled_reason.as_deref(), Some("n1 is already the primary"));
}

#[test]
fn a_crashed_server_shows_its_disk() {
    let mut run = run("asynchronous");
    run.input(3, "put x 1");
    run.run_for(SECOND);
    run.crash(0, CrashKind::PowerLoss);
    let view = Replication::node_view(&run.world, NodeId(0));
    assert_eq!((view.full_label().as_str(), view.last.as_deref()), ("last role: primary", Some("1")));
    assert_eq!(view.log.expect("a log").cells[0].state, CellState::Durable);
    assert_eq!(Replication::leader(&run.world), None);
}

#[test]
fn a_backup_shows_its_replication_lag() {
    let mut run = run("asynchronous");
    let detail = |run: &Run, id: u16| Replication::node_view(&run.world, NodeId(id)).detail;
    let progress = |run: &Run, id: u16| -> Vec<u64> {
        Replication::node_view(&run.world, NodeId(id)).progress.iter().map(|progress| progress.upto).collect()
    };
    assert_eq!((detail(&run, 0), detail(&run, 2)), (Text::default(), Text::default()), "there is no log yet");
    run.fault(Fault::SlowDisk { node: NodeId(2), by: SECOND });
    for value in 1..=3 {
        run.input(3, &format!("put x {value}"));
        run.run_for(Span::millis(10));
    }
    assert_eq!(detail(&run, 0), "");
    assert_eq!(detail(&run, 2), "flushed 0, applied 0 of 3");
    assert_eq!((progress(&run, 0), progress(&run, 2)), (vec![3, 3, 3], vec![3, 0, 0]));
    run.run_for(SECOND.times(4));
    assert_eq!(detail(&run, 2), "flushed 3, applied 3 of 3");
    let rows = Replication::node_view(&run.world, NodeId(0)).rows;
    let row_of_n3 = rows.into_iter().find(|row| row.label == "n3").expect("the primary lists n3");
    assert_eq!(row_of_n3.value, "sent 3, written 3, flushed 3, applied 3");
    run.crash(0, CrashKind::PowerLoss);
    assert_eq!(detail(&run, 1), "flushed 3, applied 3", "without a primary, only local progress is shown");
}

#[test]
fn divergent_entries_do_not_count_as_progress() {
    let mut run = run("asynchronous");
    run.set_partitioned(&[0], &[1, 2], true);
    for value in 1..=3 {
        run.input(3, &format!("put x {value}"));
        run.run_for(Span::millis(10));
    }
    run.input(1, "promote");
    run.run_for(SECOND);
    run.fault(Fault::SlowDisk { node: NodeId(0), by: SECOND });
    run.set_partitioned(&[0], &[1, 2], false);
    while !Replication::node_view(&run.world, NodeId(0)).full_label().starts_with("backup of n2") {
        run.run_for(Span::millis(1));
    }
    let view = Replication::node_view(&run.world, NodeId(0));
    assert_eq!((view.last.as_deref(), view.progress[0].upto), (Some("3"), 0));
}

#[test]
fn the_board_flags_a_value_that_differs_from_the_primarys() {
    let mut run = run("asynchronous");
    run.set_partitioned(&[0], &[2], true);
    run.input(3, "put x 1");
    run.run_for(SECOND);
    let SectionBody::Table { rows, .. } = Replication::board(&run.world).remove(1).body else { panic!("not a table") };
    let values: Vec<&Cell> = rows.iter().map(|row| &row.cells[1]).collect();
    assert_eq!(values, [&Cell::code(1), &Cell::code(1), &Cell::status(Status::Warning, Text::verbatim("–"))]);
}
