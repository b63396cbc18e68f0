//! A breadth-first search for registers and similar models. It processes the returns in order, and keeps all
//! configurations that get past each.
//!
//! They are few because most writes are overwritten unread. A write is *covered* if another write was linearized while it was
//! in flight: it needs no position of its own, since it can go directly before that one. Among configurations with the same
//! state, only those that no other dominates are kept:
//! - a covered pending write is better than a linearized one;
//! - a linearized read is better than a pending one;
//! - an unused indeterminate operation is better than a used one.
//!
//! An operation is linearized only when a return requires it. The first return that no configuration passes ends the shortest
//! invalid prefix.

mod frontier;
mod index;
mod orders;
#[cfg(test)]
mod tests;

use crate::linearizability::{KeepGoing, POLL_INTERVAL};
use crate::model::{InternedCase, OpId, StateId, TimedOp, TransitionTable};
use crate::report::HistoryViolation;
use frontier::{Configuration, Frontier, SlotMasks, Slots, StepId, iter_slots, retire_covered};
use index::{Effect, Event, HistoryIndex};

/// The limit on configurations at one return, with and without indeterminate operations. Beyond it, the depth-first search
/// is no worse.
const MAX_CONFIGURATIONS: [usize; 2] = [1 << 9, 1 << 14];
/// How many more uncounted uses than the frontier's minimum a configuration may have, when uses are minimized.
const UNCOUNTED_USE_SLACK: u32 = 2;
/// The number of steps at which dead branches are first discarded.
const STEPS_BEFORE_COMPACTION: usize = 1 << 20;

pub(super) enum SweepOutcome {
    Order(Vec<u32>),
    Violation(HistoryViolation),
    Stopped,
    /// The algorithm does not support the operations, or there are too many configurations.
    Declined,
}

/// Checks one partition. Indeterminate operations are first repeatable without limit, and are counted once overused.
pub(super) fn sweep(
    case: &dyn InternedCase,
    partition: usize,
    explored: &mut u64,
    keep_going: KeepGoing,
) -> SweepOutcome {
    let (timed_ops, table) = case.intern(Some(partition));
    let Some(index) = HistoryIndex::new(timed_ops, table) else { return SweepOutcome::Declined };
    let mut sweep = Sweep::new(index);
    let mut outcome = sweep.run(usize::MAX, explored, keep_going);
    if matches!(outcome, SweepOutcome::Order(_)) && sweep.count_overused_ops() {
        // Minimizing uses usually finds a valid order without counting. That is incomplete, so its failure proves nothing.
        let uncounted = vec![false; sweep.counted.len()];
        let counted = std::mem::replace(&mut sweep.counted, uncounted);
        sweep.minimizes_uses = true;
        let mut minimized = sweep.run(usize::MAX, explored, keep_going);
        while matches!(minimized, SweepOutcome::Order(_)) && sweep.count_overused_ops() {
            minimized = sweep.run(usize::MAX, explored, keep_going);
        }
        if let SweepOutcome::Order(_) | SweepOutcome::Stopped = minimized {
            return minimized;
        }
        sweep.minimizes_uses = false;
        sweep.counted = counted;
        outcome = sweep.run(usize::MAX, explored, keep_going);
    }
    while matches!(outcome, SweepOutcome::Order(_)) && sweep.count_overused_ops() {
        outcome = sweep.run(usize::MAX, explored, keep_going);
    }
    let SweepOutcome::Violation(mut violation) = outcome else { return outcome };
    // The sweep looked ahead and left operations uncounted, so a shorter prefix may be invalid. Repeat with all of them
    // counted and the horizon just past the failure, until the failure no longer moves.
    sweep.counted.fill(true);
    loop {
        let failed_at = sweep.position;
        let SweepOutcome::Violation(shorter) = sweep.run(failed_at + 1, explored, keep_going) else { break };
        violation = shorter;
        if sweep.position >= failed_at {
            violation.is_shortest = true;
            break;
        }
    }
    SweepOutcome::Violation(violation)
}

/// A node in the tree of partial orders: an operation that was linearized just before `event`.
struct Step {
    parent: Option<StepId>,
    timed_op: u32,
    event: u32,
}

/// The indeterminate operations called so far that are equal, and therefore interchangeable.
struct Pool {
    op: OpId,
    members: Vec<u32>,
}

enum MoveSource {
    Slot(usize),
    Pool(u32),
}

struct Sweep {
    index: HistoryIndex,
    horizon: usize,
    /// For each [`OpId`], whether its indeterminate calls are used at most once each. Otherwise they repeat without limit.
    counted: Vec<bool>,
    /// Whether uncounted operations are used as rarely as possible. This may miss valid orders.
    minimizes_uses: bool,
    /// The current limit, if `minimizes_uses` is set.
    max_uncounted_uses: u32,
    /// The event being processed.
    position: usize,
    /// The operation in flight in each slot.
    slots: Vec<Option<u32>>,
    masks: SlotMasks,
    /// The slots of the operations in flight that change the state, earliest return first.
    changing: Vec<usize>,
    pools: Vec<Pool>,
    steps: Vec<Step>,
    /// The last step of the order that was found.
    found: Option<StepId>,
}

impl Sweep {
    fn new(index: HistoryIndex) -> Sweep {
        let counted = vec![false; index.effects.len()];
        Sweep {
            index,
            horizon: usize::MAX,
            counted,
            minimizes_uses: false,
            max_uncounted_uses: 0,
            position: 0,
            slots: Vec::new(),
            masks: SlotMasks::default(),
            changing: Vec::new(),
            pools: Vec::new(),
            steps: Vec::new(),
            found: None,
        }
    }

    /// Runs one sweep. Outputs that are returned at or after `horizon` are not used for pruning.
    fn run(&mut self, horizon: usize, explored: &mut u64, keep_going: KeepGoing) -> SweepOutcome {
        self.horizon = horizon;
        (self.slots, self.masks, self.changing) = Default::default();
        self.masks.minimizes_uses = self.minimizes_uses;
        (self.pools, self.steps) = Default::default();
        let start = Configuration {
            state: TransitionTable::START,
            pending: 0,
            uncovered: 0,
            used_pools: Vec::new(),
            uncounted_uses: 0,
            last_step: None,
            applied: 0,
        };
        let mut frontier = Frontier::default();
        frontier.insert(start, &self.masks);
        let mut compact_at = STEPS_BEFORE_COMPACTION;
        for position in 0..self.index.events.len() {
            self.position = position;
            let Event { timed_op, is_return } = self.index.events[position];
            if !is_return {
                if !self.on_call(timed_op, &mut frontier) {
                    return SweepOutcome::Declined;
                }
                continue;
            }
            let slot = self.slots.iter().position(|open| *open == Some(timed_op)).expect("a return follows its call");
            self.masks.last_readers = self.last_readers();
            self.max_uncounted_uses =
                frontier.all().map(|from| from.uncounted_uses).min().unwrap_or_default() + UNCOUNTED_USE_SLACK;
            let mut passed = Frontier::default();
            let mut visited = Frontier::default();
            for from in frontier.all() {
                if !self.pass_return(slot, from, &mut visited, &mut passed, explored, keep_going) {
                    return SweepOutcome::Stopped;
                }
                if visited.count.max(passed.count)
                    > MAX_CONFIGURATIONS[usize::from(self.pools.is_empty() || self.minimizes_uses)]
                {
                    return SweepOutcome::Declined;
                }
            }
            if passed.count == 0 {
                return SweepOutcome::Violation(self.violation(slot, &visited));
            }
            frontier = passed;
            self.free_slot(slot);
            if self.steps.len() > compact_at {
                self.compact_steps(&mut frontier);
                compact_at = STEPS_BEFORE_COMPACTION.max(self.steps.len() * 2);
            }
        }
        let least = frontier
            .all()
            .min_by_key(|config| config.used_pools.len() + config.uncounted_uses as usize)
            .expect("the frontier is not empty");
        self.found = least.last_step;
        SweepOutcome::Order(self.order(least.last_step, self.index.events.len()))
    }

    /// Returns the effect of the operation in `slot`.
    fn effect_in(&self, slot: usize) -> Option<Effect> {
        self.slots.get(slot)?.map(|timed_op| self.index.effect(timed_op))
    }

    /// Registers a call. Returns false if all slots are taken.
    fn on_call(&mut self, timed_op: u32, frontier: &mut Frontier) -> bool {
        let TimedOp { op, ret, .. } = self.index.timed_ops[timed_op as usize];
        if ret.is_none() {
            match self.pools.iter_mut().find(|pool| pool.op == op) {
                Some(pool) => pool.members.push(timed_op),
                None => self.pools.push(Pool { op, members: vec![timed_op] }),
            }
            return true;
        }
        let slot = self.slots.iter().position(Option::is_none).unwrap_or(self.slots.len());
        if slot == Slots::BITS as usize {
            return false;
        }
        self.slots.resize(self.slots.len().max(slot + 1), None);
        self.slots[slot] = Some(timed_op);
        let bit = 1 << slot;
        let effect = self.index.effect(timed_op);
        if let Effect::Read(_) = effect {
            self.masks.reads |= bit;
        } else {
            let earlier = |&&other: &&usize| {
                self.slots[other]
                    .is_some_and(|open| self.index.return_position(open) < self.index.return_position(timed_op))
            };
            let position = self.changing.iter().take_while(earlier).count();
            self.changing.insert(position, slot);
            if effect.is_blind_write() {
                self.masks.writes |= bit;
            }
        }
        for config in frontier.by_state.iter_mut().flatten() {
            if effect == Effect::Read(config.state) {
                config.applied += 1;
            } else {
                config.pending |= bit;
                config.uncovered |= bit & self.masks.writes;
            }
        }
        true
    }

    fn free_slot(&mut self, slot: usize) {
        self.slots[slot] = None;
        self.masks.reads &= !(1 << slot);
        self.masks.writes &= !(1 << slot);
        self.changing.retain(|other| *other != slot);
    }

    /// Returns the writes in flight that no future call can read, each with the operations in flight that can.
    fn last_readers(&self) -> Vec<(usize, Slots)> {
        let readers_of = |slot: usize| {
            let timed_op = self.slots[slot]?;
            let state = self.index.effect(timed_op).resulting_state()?;
            let uses = self.index.state_uses(state);
            // A write can be read while it is in flight, or later if no other operation must come in between.
            let return_position = self.index.return_position(timed_op);
            let is_seen = |(call, _)| call < return_position || call < self.index.next_return[return_position];
            let is_seen = uses.next_requirement(self.position).is_some_and(is_seen);
            (!uses.has_optional_reader && !is_seen).then(|| (slot, self.slots_requiring(state, !0)))
        };
        iter_slots(self.masks.writes).filter_map(readers_of).collect()
    }

    /// Returns the operations in `pending` that require `state`.
    fn slots_requiring(&self, state: StateId, pending: Slots) -> Slots {
        let requires_state =
            |slot: &usize| self.effect_in(*slot).is_some_and(|effect| effect.required_state() == Some(state));
        iter_slots(pending & !self.masks.writes).filter(requires_state).fold(0, |all, slot| all | 1 << slot)
    }

    /// Whether an operation requires the current state and nothing can produce that state again in time.
    fn must_keep_state(&self, config: &Configuration) -> bool {
        let uses = self.index.state_uses(config.state);
        let later = uses.next_requirement(self.position).map(|(_, return_position)| return_position);
        let now = iter_slots(self.slots_requiring(config.state, config.pending)).filter_map(|slot| self.slots[slot]);
        let first = now.map(|timed_op| self.index.return_position(timed_op)).chain(later).min();
        let Some(ret) = first.filter(|ret| *ret < self.horizon) else { return false };
        let produces_state =
            |effect: Option<Effect>| effect.is_some_and(|effect| effect.resulting_state() == Some(config.state));
        uses.next_producer(self.position).is_none_or(|call| call > ret)
            && !iter_slots(config.pending & !self.masks.reads).any(|slot| produces_state(self.effect_in(slot)))
            && !self.pools.iter().any(|pool| produces_state(Some(self.index.effects[pool.op as usize])))
    }

    /// Whether the current state, so far unread, can be read before it must be overwritten.
    fn may_be_read(&self, config: &Configuration) -> bool {
        let uses = self.index.state_uses(config.state);
        if uses.has_optional_reader || self.slots_requiring(config.state, config.pending) != 0 {
            return true;
        }
        let Some((call, _)) = uses.next_requirement(self.position) else { return false };
        let return_position =
            |slot: usize| self.slots[slot].map_or(usize::MAX, |timed_op| self.index.return_position(timed_op));
        self.index.next_return[self.position] > call
            && iter_slots(config.pending & !self.masks.writes).all(|slot| return_position(slot) > call)
    }

    /// Adds to `passed` the successors of `from` that pass the return in `slot`. Returns false if the check is cancelled.
    fn pass_return(
        &mut self,
        slot: usize,
        from: &Configuration,
        visited: &mut Frontier,
        passed: &mut Frontier,
        explored: &mut u64,
        keep_going: KeepGoing,
    ) -> bool {
        let masks = &self.masks;
        let is_applied = |config: &Configuration| config.pending & (1 << slot) == 0;
        if is_applied(from) {
            passed.insert(from.clone(), masks);
            return true;
        }
        if let Some(config) = retire_covered(from, slot, masks) {
            passed.insert(config, masks);
        }
        if !visited.insert(from.clone(), masks) {
            return true;
        }
        let returning = self.index.events[self.position].timed_op;
        // Each entry also records whether its last step was a write that is still unread.
        let mut open = vec![(from.clone(), false)];
        while let Some((from, is_unread_write)) = open.pop() {
            let must_keep_state = self.must_keep_state(&from);
            for (op, source) in self.moves(&from) {
                let effect = self.index.effects[op as usize];
                let (is_blind_write, state) = match effect {
                    // Do not overwrite an unread write, or a state that is still required.
                    Effect::Write(to) if is_unread_write || must_keep_state && to != from.state => continue,
                    Effect::Write(to) => (true, to),
                    Effect::Cas { from: needed, to } if needed == from.state => (false, to),
                    Effect::Cas { .. } | Effect::Read(_) => continue,
                };
                *explored += 1;
                if explored.is_multiple_of(POLL_INTERVAL) && !keep_going(*explored) {
                    return false;
                }
                let mut config = from.clone();
                config.state = state;
                let timed_op = match source {
                    MoveSource::Slot(slot) => {
                        config.pending &= !(1 << slot);
                        config.uncovered &= !(1 << slot);
                        config.applied += 1;
                        self.slots[slot].expect("the slot is occupied")
                    }
                    MoveSource::Pool(pool) => {
                        if self.counted[op as usize] {
                            config.used_pools.insert(config.used_pools.partition_point(|other| *other <= pool), pool);
                        } else {
                            config.uncounted_uses += 1;
                        }
                        if self.masks.minimizes_uses && config.uncounted_uses > self.max_uncounted_uses {
                            continue;
                        }
                        self.pools[pool as usize].members[0]
                    }
                };
                if is_blind_write {
                    config.uncovered = 0;
                }
                let satisfied_reads = self.slots_requiring(state, config.pending & masks.reads);
                config.pending &= !satisfied_reads;
                config.applied += satisfied_reads.count_ones();
                let is_required = timed_op == returning && from.uncovered & (1 << slot) != 0;
                if is_blind_write && satisfied_reads == 0 && !is_required && !self.may_be_read(&config) {
                    continue;
                }
                config.last_step = Some(self.steps.len() as StepId);
                let is_new = if is_applied(&config) {
                    passed.insert(config, masks)
                } else {
                    let passes =
                        retire_covered(&config, slot, masks).is_some_and(|config| passed.insert(config, masks));
                    let is_new = visited.insert(config.clone(), masks);
                    if is_new {
                        open.push((config, is_blind_write && satisfied_reads == 0));
                    }
                    is_new || passes
                };
                if is_new {
                    self.steps.push(Step { parent: from.last_step, timed_op, event: self.position as u32 });
                }
            }
        }
        true
    }

    /// Returns the possible next operations, only one of each group of equal ones.
    fn moves(&self, from: &Configuration) -> Vec<(OpId, MoveSource)> {
        let mut moves: Vec<(OpId, MoveSource)> = Vec::new();
        for &slot in self.changing.iter().filter(|slot| from.pending & (1 << **slot) != 0) {
            let Some(op) = self.slots[slot].map(|timed_op| self.index.timed_ops[timed_op as usize].op) else {
                continue;
            };
            if !moves.iter().any(|(other, _)| *other == op) {
                moves.push((op, MoveSource::Slot(slot)));
            }
        }
        for (pool, number) in self.pools.iter().zip(0..) {
            let used = from.used_pools.iter().filter(|other| **other == number).count();
            let is_left = used < pool.members.len() || !self.counted[pool.op as usize];
            if is_left && !moves.iter().any(|(other, _)| *other == pool.op) {
                moves.push((pool.op, MoveSource::Pool(number)));
            }
        }
        moves
    }

    /// Discards the steps that lead to no configuration of the frontier, and renumbers the others.
    fn compact_steps(&mut self, frontier: &mut Frontier) {
        let mut kept = vec![false; self.steps.len()];
        for config in frontier.all() {
            let mut last = config.last_step;
            while let Some(step) = last.filter(|step| !std::mem::replace(&mut kept[*step as usize], true)) {
                last = self.steps[step as usize].parent;
            }
        }
        let counted = kept.iter().scan(0, |count, kept| {
            *count += StepId::from(*kept);
            Some(count.saturating_sub(1))
        });
        let new_id: Vec<StepId> = counted.collect();
        let new_id = |step: &mut Option<StepId>| *step = step.map(|step| new_id[step as usize]);
        let mut kept = kept.into_iter();
        self.steps.retain(|_| kept.next() == Some(true));
        self.steps.iter_mut().for_each(|step| new_id(&mut step.parent));
        frontier.by_state.iter_mut().flatten().for_each(|config| new_id(&mut config.last_step));
    }
}
