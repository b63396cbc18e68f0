//! A lock service's locks on the board and in the timeline.

use sim::NodeId;
use text::{Text, text};

use crate::board::{Cell, Section, Status, TableRow};
use crate::{BelievedLock, Certainty, Gauge, Holder, LockView, TrackKind, TrackValue};

const MAX_ROWS: usize = 8;

/// Lists the holders and waiters of each lock, and the clients that wrongly believe they hold one.
///
/// Returns `None` if there are none.
pub fn lock_section(queues: &[LockView], beliefs: &[(NodeId, BelievedLock)]) -> Option<Section> {
    let mut rows = Vec::new();
    for queue in queues {
        for holder in &queue.holders {
            let is_held = holder.certainty == Certainty::Settled;
            let state = if is_held {
                Cell::status(Status::Ok, text!("holder"))
            } else if holder.node.is_some() {
                Cell::status(Status::Pending, text!("offered"))
            } else {
                Cell::status(Status::Absent, text!("blocked"))
            };
            let client = client_cell(holder.node, &holder.name);
            let row = lock_row(&queue.resource, client, state, holder.token.as_deref(), holder.gauge.as_ref());
            rows.push(row.highlighted_if(is_held));
        }
        for waiter in &queue.waiters {
            let state = Cell::status(Status::Pending, text!("waiter"));
            rows.push(lock_row(
                &queue.resource,
                client_cell(waiter.node, &waiter.name),
                state,
                None,
                waiter.gauge.as_ref(),
            ));
        }
    }
    let stale_beliefs = beliefs.iter().filter(|(id, belief)| {
        let mut holders =
            queues.iter().filter(|queue| queue.resource == belief.resource).flat_map(|queue| &queue.holders);
        belief.certainty == Certainty::Uncertain && holders.all(|holder| holder.node != Some(*id))
    });
    for (id, belief) in stale_beliefs {
        let state = Cell::status(Status::Warning, text!("stale holder"));
        rows.push(lock_row(&belief.resource, Cell::node(*id), state, belief.token.as_deref(), None));
    }
    let columns = ["lock", "client", "state", "token", "expires in"];
    (!rows.is_empty()).then(|| Section::table(text!("Locks"), &columns, rows).truncated(MAX_ROWS))
}

fn client_cell(node: Option<NodeId>, name: &str) -> Cell {
    node.map_or_else(|| Cell::code(name), Cell::node)
}

fn lock_row(lock: &str, client: Cell, state: Cell, token: Option<&str>, expiry: Option<&Gauge>) -> TableRow {
    let (token, expiry) = (token.map_or(Cell::Empty, Cell::code), expiry.map_or(Cell::Empty, Cell::countdown));
    TableRow::new([Cell::code(lock), client, state, token, expiry])
}

/// Returns a timeline track for each lock, with its first holder.
pub fn lock_tracks(queues: &[LockView]) -> Vec<TrackValue> {
    let track = |queue: &LockView| {
        let Holder { name, token, certainty, .. } = queue.holders.first()?;
        Some(TrackValue {
            subject: queue.resource.clone(),
            track: Text::default(),
            label: Text::verbatim(token.as_ref().map_or_else(|| name.clone(), |token| format!("{name} {token}"))),
            certainty: *certainty,
            kind: TrackKind::Authoritative,
        })
    };
    queues.iter().filter_map(track).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::board::SectionBody;

    #[test]
    fn only_a_stale_holder_gets_an_extra_row() {
        let holder = Holder {
            name: "c2".into(),
            node: Some(NodeId(2)),
            token: None,
            certainty: Certainty::Settled,
            gauge: None,
        };
        let queues = LockView::from_fifo([("printer".to_owned(), holder)]);
        let belief =
            BelievedLock { resource: "printer".into(), token: None, certainty: Certainty::Uncertain, gauge: None };
        let section = lock_section(&queues, &[(NodeId(1), belief.clone()), (NodeId(2), belief)]).unwrap();
        let SectionBody::Table { rows, .. } = section.body else { panic!("expected a table") };
        let clients: Vec<&Cell> = rows.iter().map(|row| &row.cells[1]).collect();
        assert_eq!(clients, [&Cell::node(NodeId(2)), &Cell::node(NodeId(1))]);
    }
}
