//! Reconstructs linearizations from the sweep's steps, and the longest partial orders after a failure.

use super::frontier::{Configuration, Frontier, StepId};
use super::index::{Effect, Event};
use super::{Step, Sweep};
use crate::linearizability::MAX_PARTIAL_ORDERS;
use crate::model::{OpId, TimedOp, TransitionTable};
use crate::report::HistoryViolation;

/// One step of an order, with the writes that it covers and the reads of its result.
#[derive(Default)]
struct Segment {
    is_blind_write: bool,
    covered: Vec<u32>,
    order: Vec<u32>,
}

impl Sweep {
    /// Marks as counted the operations that the found order uses too often or before their calls. Returns false if none.
    pub(super) fn count_overused_ops(&mut self) -> bool {
        let overused: Vec<OpId> = self
            .path_to(self.found)
            .filter(|(step, done)| {
                done.is_none_or(|timed_op| {
                    self.index.timed_ops[timed_op as usize].call > self.index.event_number(step.event as usize)
                })
            })
            .map(|(step, _)| self.index.op(step.timed_op))
            .collect();
        overused.iter().for_each(|op| self.counted[*op as usize] = true);
        !overused.is_empty()
    }

    /// Returns the steps up to `last`, each with the operation that it uses, or `None` if its pool is exhausted.
    fn path_to(&self, last: Option<StepId>) -> impl Iterator<Item = (&Step, Option<u32>)> {
        let step = |step: StepId| &self.steps[step as usize];
        let mut steps: Vec<&Step> = std::iter::successors(last.map(step), |child| child.parent.map(step)).collect();
        steps.reverse();
        let mut used = vec![0; self.pools.len()];
        steps.into_iter().map(move |step| {
            let TimedOp { op, ret, .. } = self.index.timed_ops[step.timed_op as usize];
            let pool = self.pools.iter().position(|pool| ret.is_none() && pool.op == op);
            let timed_op = pool.map_or(Some(step.timed_op), |pool| {
                used[pool] += 1;
                self.pools[pool].members.get(used[pool] - 1).copied()
            });
            (step, timed_op)
        })
    }

    /// Describes the failure at the return in `slot`.
    pub(super) fn violation(&self, slot: usize, visited: &Frontier) -> HistoryViolation {
        let masks = &self.masks;
        let mut all: Vec<&Configuration> = visited.all().collect();
        all.sort_by_key(|config| std::cmp::Reverse(config.length(masks)));
        let longest = all[0].length(masks);
        let mut chosen: Vec<Option<StepId>> = Vec::new();
        for config in all.iter().take_while(|config| config.length(masks) == longest).take(MAX_PARTIAL_ORDERS) {
            chosen.push(config.last_step);
        }
        let open = (0..self.slots.len()).filter(|other| *other != slot && self.slots[*other].is_some());
        chosen.extend(
            open.filter_map(|slot| all.iter().find(|config| config.includes(slot, masks)))
                .map(|config| config.last_step),
        );
        let mut partial_orders: Vec<Vec<u32>> = Vec::new();
        for last in chosen {
            let order = self.order(last, self.position);
            if !partial_orders.contains(&order) {
                partial_orders.push(order);
            }
        }
        let timed_op = &self.index.timed_ops[self.index.events[self.position].timed_op as usize];
        let prefix = timed_op.ret.expect("the event is a return") + 1;
        HistoryViolation { operation: timed_op.operation, prefix, is_shortest: false, partial_orders, anomaly: None }
    }

    /// Expands the steps up to the event `end` into an order. Reads go as early as they are valid, and covered writes
    /// directly before the write that covers them.
    pub(super) fn order(&self, last: Option<StepId>, end: usize) -> Vec<u32> {
        let mut steps: Vec<(&Step, Option<u32>)> = self.path_to(last).collect();
        steps.reverse();
        let mut state = TransitionTable::START;
        let mut segments = vec![Segment::default()];
        // The operations in flight that have no position yet, each with the first segment after its call.
        let mut open: Vec<(u32, usize)> = Vec::new();
        for position in 0..=end {
            while let Some((step, timed_op)) =
                steps.pop_if(|(step, _)| step.event as usize == position || position == end)
            {
                let effect = self.index.effect(step.timed_op);
                state = effect.resulting_state().unwrap_or(state);
                open.retain(|(other, _)| Some(*other) != timed_op);
                let seen = open.extract_if(.., |(other, _)| self.index.effect(*other) == Effect::Read(state));
                let order = timed_op.into_iter().chain(seen.map(|(other, _)| other)).collect();
                segments.push(Segment { is_blind_write: effect.is_blind_write(), covered: Vec::new(), order });
            }
            let Some(&Event { timed_op, is_return }) = self.index.events.get(position).filter(|_| position < end)
            else {
                break;
            };
            if is_return {
                let covered = open.extract_if(.., |(other, _)| *other == timed_op);
                self.place_covered_writes(covered.collect(), &mut segments);
            } else if self.index.effect(timed_op) == Effect::Read(state) {
                segments.last_mut().expect("the list starts with one element").order.push(timed_op);
            } else if self.index.timed_ops[timed_op as usize].ret.is_some() {
                open.push((timed_op, segments.len()));
            }
        }
        self.place_covered_writes(open, &mut segments);
        let order = segments.into_iter().flat_map(|segment| segment.covered.into_iter().chain(segment.order));
        order.map(|timed_op| self.index.timed_ops[timed_op as usize].operation).collect()
    }

    /// Puts each write before the last blind write that was linearized since its call, if there is one.
    fn place_covered_writes(&self, writes: Vec<(u32, usize)>, segments: &mut [Segment]) {
        for (timed_op, called) in
            writes.into_iter().filter(|(timed_op, _)| self.index.effect(*timed_op).is_blind_write())
        {
            if let Some(segment) = segments[called..].iter_mut().rev().find(|segment| segment.is_blind_write) {
                segment.covered.push(timed_op);
            }
        }
    }
}
