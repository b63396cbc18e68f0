//! Nobody gives what he does not have: of an order that explains all reads, one in which there is always enough.

use std::collections::VecDeque;

use super::deduction::{Bank, Deed, Span};
use crate::history::EventNumber;

/// How many transfers between two reads may turn out to come too early.
const MOST_MISTAKES: u32 = 10_000;

impl Bank {
    fn span(&self, deed: Deed) -> Span {
        match deed {
            Deed::Transfer(transfer) => self.transfers[transfer].0,
            Deed::Read(read) => self.reads[read].0,
        }
    }

    fn can(&self, deed: Deed, balances: &[i64]) -> bool {
        match deed {
            Deed::Transfer(transfer) => {
                let moves = self.transfers[transfer].1;
                balances[moves.from] >= moves.amount
            }
            Deed::Read(read) => self.reads[read].1 == balances,
        }
    }

    fn perform(&self, deed: Deed, balances: &mut [i64]) {
        if let Deed::Transfer(transfer) = deed {
            self.transfers[transfer].1.perform(balances);
        }
    }

    fn undo(&self, deed: Deed, balances: &mut [i64]) {
        if let Deed::Transfer(transfer) = deed {
            self.transfers[transfer].1.turned().perform(balances);
        }
    }
}

/// The same deeds with each read after the same transfers; those between two reads may change places.
pub(super) fn arrange(bank: &Bank, start: &[i64], order: &[Deed]) -> Option<Vec<Deed>> {
    if start.iter().any(|balance| *balance < 0) {
        return None;
    }
    let moves = |deed: &Deed| matches!(*deed, Deed::Transfer(transfer) if bank.transfers[transfer].1.matters());
    let idle = order.iter().copied().filter(|deed| matches!(deed, Deed::Transfer(_)) && !moves(deed));
    let (idle, mut balances, mut done) = (idle.collect(), start.to_vec(), Vec::new());
    for part in order.split_inclusive(|deed| matches!(deed, Deed::Read(_))) {
        done.extend(in_turn(bank, part.iter().copied().filter(moves).collect(), &mut balances)?);
        if let Some(&read @ Deed::Read(_)) = part.last() {
            done.push(Some(read).filter(|&read| bank.can(read, &balances))?);
        }
    }
    with_idle(bank, start.to_vec(), done, idle)
}

/// Transfers as early as they can be.
fn in_turn(bank: &Bank, mut left: VecDeque<Deed>, balances: &mut [i64]) -> Option<Vec<Deed>> {
    left.make_contiguous().sort_unstable();
    let (mut done, mut from, mut mistakes) = (Vec::new(), 0, 0);
    while !left.is_empty() {
        let end = first_end(bank, &left);
        let mut open = (from..left.len()).take_while(|&place| bank.span(left[place]).call <= end);
        if let Some(place) = open.find(|&place| bank.can(left[place], balances)) {
            let deed = left.remove(place).expect("it is there");
            bank.perform(deed, balances);
            done.push((place, deed));
            from = 0;
        } else {
            mistakes += 1;
            let (place, deed) = done.pop().filter(|_| mistakes < MOST_MISTAKES)?;
            bank.undo(deed, balances);
            left.insert(place, deed);
            from = place + 1;
        }
    }
    Some(done.into_iter().map(|(_, deed)| deed).collect())
}

/// When the first of some must have returned, in the order of their calls.
fn first_end(bank: &Bank, deeds: &VecDeque<Deed>) -> EventNumber {
    let mut end = EventNumber::MAX;
    for span in deeds.iter().map(|&deed| bank.span(deed)) {
        if span.call > end {
            break;
        }
        end = end.min(span.end());
    }
    end
}

/// What changes nothing comes where there is as much as it claims to move.
fn with_idle(bank: &Bank, mut balances: Vec<i64>, row: Vec<Deed>, mut idle: VecDeque<Deed>) -> Option<Vec<Deed>> {
    idle.make_contiguous().sort_unstable();
    // Of each place in the row, when the first of what comes later has returned.
    let mut ends = vec![EventNumber::MAX; row.len() + 1];
    for place in (0..row.len()).rev() {
        ends[place] = ends[place + 1].min(bank.span(row[place]).end());
    }
    let mut all = Vec::new();
    for (place, end) in ends.into_iter().enumerate() {
        loop {
            let end = end.min(first_end(bank, &idle));
            let mut open = (0..idle.len()).take_while(|&one| bank.span(idle[one]).call <= end);
            let Some(next) = open.find(|&one| bank.can(idle[one], &balances)) else { break };
            all.extend(idle.remove(next));
        }
        if let Some(deed) = row.get(place) {
            if first_end(bank, &idle) < bank.span(*deed).call {
                return None;
            }
            bank.perform(*deed, &mut balances);
            all.push(*deed);
        }
    }
    idle.is_empty().then_some(all)
}
