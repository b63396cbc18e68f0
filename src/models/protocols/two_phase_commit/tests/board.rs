//! The board's votes and balances.

use describe::Panels;
use describe::board::{Cell, SectionBody, Status};
use sim::{CrashKind, NodeId, Span};

use super::Run;
use crate::TwoPhaseCommit;

fn rows(run: &Run, section: usize) -> Vec<Vec<Cell>> {
    let SectionBody::Table { rows, .. } = TwoPhaseCommit::board(&run.world).remove(section).body else {
        panic!("section {section} is not a table")
    };
    rows.into_iter().map(|row| row.cells).collect()
}

#[test]
fn votes_and_pending_balances_stay_visible_while_servers_are_down() {
    let mut run = Run::new(1, &[("jitter", "off")], &[]);
    run.input(4, "begin transfer a b 30");
    run.run_for(Span::millis(100));
    run.input(4, "prepare");
    run.run_for(Span::millis(100));
    run.crash(0, CrashKind::PowerLoss);
    run.crash(2, CrashKind::PowerLoss);

    let coordinator = vec![
        Cell::code("tx1"),
        Cell::node(NodeId(0)),
        Cell::text("coordinator"),
        Cell::status(Status::Absent, "no record"),
    ];
    let in_doubt = |id| {
        vec![
            Cell::Empty,
            Cell::node(NodeId(id)),
            Cell::status(Status::Ok, "yes"),
            Cell::status(Status::Warning, "in doubt"),
        ]
    };
    assert_eq!(rows(&run, 0), [coordinator, in_doubt(1), in_doubt(2)]);
    let accounts = rows(&run, 1);
    assert_eq!(accounts[0][2..4], [Cell::Number(100), Cell::Number(70)]);
    assert_eq!(accounts[1][2..4], [Cell::Number(100), Cell::Number(130)]);
    assert_eq!(accounts[2][2..4], [Cell::Number(100), Cell::Empty]);
}
