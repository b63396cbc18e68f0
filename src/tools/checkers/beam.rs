//! Beam search for a linearization. It processes the returns in order, and after each keeps only the configurations
//! that used the fewest indeterminate operations. It usually succeeds if there are many valid orders, but cannot refute.

use std::collections::{BTreeMap, VecDeque};

use super::linearizability::{KeepGoing, POLL_INTERVAL};
use super::model::{InternedCase, LookupMap, OpId, StateId, TimedOp, TransitionTable};
use super::visited::{MAX_MEMORY_WORDS, is_subset};

/// A bit set of slots. A completed operation occupies a slot from its call to its return.
type Slots = u128;
type StepId = u32;

#[derive(Clone)]
struct Configuration {
    state: StateId,
    /// The operations that were called but are not linearized yet.
    pending: Slots,
    /// The pool of each linearized indeterminate operation, sorted.
    used_pools: Vec<u32>,
    last_step: Option<StepId>,
}

/// A node in the tree of partial orders.
struct Step {
    parent: Option<StepId>,
    timed_op: u32,
}

/// The indeterminate operations called so far that are equal, and therefore interchangeable.
struct Pool {
    op: OpId,
    members: Vec<u32>,
}

struct Beam<'m> {
    timed_ops: Vec<TimedOp<OpId>>,
    table: TransitionTable<'m>,
    /// The operation in flight in each slot.
    slots: Vec<Option<u32>>,
    pools: Vec<Pool>,
    steps: Vec<Step>,
    explored: u64,
}

/// The number of configurations explored at a return, per configuration kept.
const TRIES_PER_WIDTH: usize = 256;

/// Returns a linearization, if one is found while keeping `width` configurations at each return.
pub(super) fn find_order(
    case: &dyn InternedCase,
    partition: usize,
    width: usize,
    explored: &mut u64,
    keep_going: KeepGoing,
) -> Option<Vec<u32>> {
    let (timed_ops, table) = case.intern(Some(partition));
    let mut beam =
        Beam { timed_ops, table, slots: Vec::new(), pools: Vec::new(), steps: Vec::new(), explored: *explored };
    let found = beam.run(width, keep_going);
    *explored = beam.explored;
    found
}

impl Beam<'_> {
    fn run(&mut self, width: usize, keep_going: KeepGoing) -> Option<Vec<u32>> {
        let mut events: Vec<(u32, bool, u32)> = Vec::new();
        for (timed_op, number) in self.timed_ops.iter().zip(0..) {
            events.push((timed_op.call, false, number));
            events.extend(timed_op.ret.map(|ret| (ret, true, number)));
        }
        events.sort();
        let mut frontier =
            vec![Configuration { state: TransitionTable::START, pending: 0, used_pools: Vec::new(), last_step: None }];
        for (_, is_return, timed_op) in events {
            if is_return {
                let slot =
                    self.slots.iter().position(|open| *open == Some(timed_op)).expect("a return follows its call");
                frontier = self.pass_return(slot, frontier, width, keep_going);
                self.slots[slot] = None;
                if frontier.is_empty() {
                    return None;
                }
            } else {
                self.on_call(timed_op, &mut frontier)?;
            }
        }
        let mut last = frontier[0].last_step;
        let mut order = Vec::new();
        while let Some(step) = last {
            let Step { parent, timed_op } = self.steps[step as usize];
            order.push(self.timed_ops[timed_op as usize].operation);
            last = parent;
        }
        order.reverse();
        Some(order)
    }

    /// Registers a call. Returns `None` if all slots are taken.
    fn on_call(&mut self, timed_op: u32, frontier: &mut [Configuration]) -> Option<()> {
        let TimedOp { op, ret, .. } = self.timed_ops[timed_op as usize];
        if ret.is_none() {
            match self.pools.iter_mut().find(|pool| pool.op == op) {
                Some(pool) => pool.members.push(timed_op),
                None => self.pools.push(Pool { op, members: vec![timed_op] }),
            }
            return Some(());
        }
        let slot = self.slots.iter().position(Option::is_none).unwrap_or(self.slots.len());
        if slot == Slots::BITS as usize {
            return None;
        }
        self.slots.resize(self.slots.len().max(slot + 1), None);
        self.slots[slot] = Some(timed_op);
        for config in frontier {
            config.pending |= 1 << slot;
            self.apply_reads(config);
        }
        Some(())
    }

    fn record_step(&mut self, config: &mut Configuration, timed_op: u32) {
        let step = self.steps.len() as StepId;
        self.steps.push(Step { parent: config.last_step, timed_op });
        config.last_step = Some(step);
    }

    /// Linearizes each pending read-only operation that is valid in the current state.
    fn apply_reads(&mut self, config: &mut Configuration) {
        for slot in 0..self.slots.len() {
            let Some(timed_op) = self.slots[slot].filter(|_| config.pending & 1 << slot != 0) else { continue };
            let op = self.timed_ops[timed_op as usize].op;
            if self.table.traits(op).is_read_only && self.table.step(config.state, op) == Some(config.state) {
                config.pending &= !(1 << slot);
                self.record_step(config, timed_op);
            }
        }
    }

    /// Returns up to `width` successors of the frontier in which the operation in `slot` is linearized.
    fn pass_return(
        &mut self,
        slot: usize,
        frontier: Vec<Configuration>,
        width: usize,
        keep_going: KeepGoing,
    ) -> Vec<Configuration> {
        let mut passed = Vec::new();
        let mut seen: LookupMap<(StateId, Slots), Vec<Vec<u32>>> = LookupMap::default();
        let returning = self.timed_ops[self.slots[slot].expect("the slot is occupied") as usize].op;
        // Best first: by indeterminate operations used, plus the estimated distance to the returning operation.
        let mut queue: BTreeMap<(u32, u32), VecDeque<Configuration>> = BTreeMap::new();
        let mut enqueue = |queue: &mut BTreeMap<(u32, u32), VecDeque<Configuration>>,
                           table: &TransitionTable,
                           config: Configuration| {
            let others = seen.entry((config.state, config.pending)).or_default();
            if others.iter().any(|other| is_subset(other, &config.used_pools)) {
                return;
            }
            others.push(config.used_pools.clone());
            let distance =
                if config.pending & 1 << slot == 0 { 0 } else { table.estimate_distance(config.state, returning) };
            queue.entry((config.used_pools.len() as u32 + distance, distance)).or_default().push_back(config);
        };
        frontier.into_iter().for_each(|config| enqueue(&mut queue, &self.table, config));
        let mut budget = width * TRIES_PER_WIDTH;
        while let Some(mut first) = queue.first_entry() {
            let Some(from) = first.get_mut().pop_front() else {
                first.remove();
                continue;
            };
            if from.pending & 1 << slot == 0 {
                passed.push(from);
                if passed.len() == width {
                    break;
                }
                continue;
            }
            for (state, timed_op, source) in self.moves(&from) {
                self.explored += 1;
                if budget == 0 {
                    return passed;
                }
                if self.explored.is_multiple_of(POLL_INTERVAL)
                    && (!keep_going(self.explored) || self.table.size_in_words() + self.steps.len() > MAX_MEMORY_WORDS)
                {
                    return Vec::new();
                }
                budget -= 1;
                let mut config = Configuration { state, ..from.clone() };
                match source {
                    MoveSource::Slot(slot) => config.pending &= !(1 << slot),
                    MoveSource::Pool(pool) => {
                        config.used_pools.insert(config.used_pools.partition_point(|other| *other <= pool), pool)
                    }
                }
                self.record_step(&mut config, timed_op);
                self.apply_reads(&mut config);
                enqueue(&mut queue, &self.table, config);
            }
        }
        passed
    }

    fn moves(&mut self, from: &Configuration) -> Vec<(StateId, u32, MoveSource)> {
        let mut moves = Vec::new();
        for slot in 0..self.slots.len() {
            let Some(timed_op) = self.slots[slot].filter(|_| from.pending & 1 << slot != 0) else { continue };
            let state = self.table.step(from.state, self.timed_ops[timed_op as usize].op);
            moves.extend(state.map(|state| (state, timed_op, MoveSource::Slot(slot))));
        }
        for (pool, number) in self.pools.iter().zip(0..) {
            let used_count = from.used_pools.iter().filter(|other| **other == number).count();
            let Some(&timed_op) = pool.members.get(used_count) else { continue };
            let state = self.table.step(from.state, pool.op).filter(|state| *state != from.state);
            moves.extend(state.map(|state| (state, timed_op, MoveSource::Pool(number))));
        }
        moves
    }
}

enum MoveSource {
    Slot(usize),
    Pool(u32),
}

#[cfg(test)]
mod tests {
    use sim::random::fold;

    use super::*;
    use crate::linearizability;
    use crate::model::{CheckCase, Model, is_linearization};
    use crate::report::Verdict;

    const ACCOUNTS: usize = 4;
    type Balances = [i64; ACCOUNTS];

    /// A bank whose reads return all balances.
    struct Bank;

    #[derive(Clone, Copy, PartialEq, Eq, Hash)]
    enum Op {
        Read(Balances),
        Transfer(usize, usize, i64),
    }

    impl Model for Bank {
        type Op = Op;
        type State = Balances;

        fn initial(&self) -> Balances {
            [20; ACCOUNTS]
        }

        fn step(&self, state: &Balances, op: &Op) -> Option<Balances> {
            match *op {
                Op::Read(seen) => (seen == *state).then_some(seen),
                Op::Transfer(from, to, amount) => {
                    let mut next = *state;
                    next[from] -= amount;
                    next[to] += amount;
                    (next[from] >= 0).then_some(next)
                }
            }
        }

        fn is_read_only(&self, op: &Op) -> bool {
            matches!(op, Op::Read(_))
        }

        fn converges(&self, _op: &Op) -> bool {
            false
        }

        fn estimate_distance(&self, state: &Balances, op: &Op) -> u32 {
            let Op::Read(seen) = op else { return 0 };
            let differ = state.iter().zip(seen).filter(|(balance, other)| balance != other).count() as u32;
            differ.div_ceil(2)
        }
    }

    /// Generates a history in which each operation takes effect between its call and return, and an indeterminate one
    /// possibly never. With `is_corrupted`, some reads return wrong balances.
    fn random_history(seed: u64, operations: u32, is_corrupted: bool) -> Vec<TimedOp<Op>> {
        let mut counter = 0;
        let mut sample = |below: u64| {
            counter += 1;
            fold(&[seed, counter]) % below
        };
        let clients = 2 + sample(4) as usize;
        let mut timed_ops: Vec<TimedOp<Op>> = Vec::new();
        let mut state = Bank.initial();
        // Each client's current operation, and whether it has been applied.
        let mut open: Vec<Option<(usize, bool)>> = vec![None; clients];
        for event in 0..operations * 3 {
            let client = sample(clients as u64) as usize;
            match open[client] {
                None => {
                    let from = sample(ACCOUNTS as u64) as usize;
                    let to = (from + 1 + sample(ACCOUNTS as u64 - 1) as usize) % ACCOUNTS;
                    let op =
                        if sample(2) == 0 { Op::Read(state) } else { Op::Transfer(from, to, 1 + sample(4) as i64) };
                    open[client] = Some((timed_ops.len(), false));
                    timed_ops.push(TimedOp { operation: event, session: 0, op, call: event, ret: None });
                }
                Some((timed_op, false)) => {
                    let may_be_lost = sample(12) == 0;
                    if let Op::Read(seen) = &mut timed_ops[timed_op].op {
                        *seen = state;
                        if is_corrupted && sample(15) == 0 {
                            seen.swap(0, 1);
                        }
                    }
                    let next = Bank.step(&state, &timed_ops[timed_op].op).filter(|_| !may_be_lost || sample(2) == 0);
                    // A transfer that would overdraw is not applied.
                    let is_done = next.is_some() || matches!(timed_ops[timed_op].op, Op::Read(_));
                    state = next.unwrap_or(state);
                    open[client] = (!may_be_lost).then_some((timed_op, is_done));
                }
                Some((timed_op, true)) => {
                    timed_ops[timed_op].ret = Some(event);
                    open[client] = None;
                }
            }
        }
        timed_ops.retain(|timed_op| timed_op.ret.is_some() || !matches!(timed_op.op, Op::Read(_)));
        timed_ops
    }

    #[test]
    fn every_order_found_is_a_linearization() {
        let (mut legal, mut found, mut illegal) = (0, 0, 0);
        for seed in 0..2_000 {
            let case = CheckCase { model: Bank, partitions: vec![random_history(seed, 3 + seed as u32 % 20, true)] };
            let order = find_order(&case, 0, 8, &mut 0, &mut |_| true);
            assert!(
                order.as_ref().is_none_or(|order| is_linearization(&Bank, &case.partitions[0], order)),
                "seed {seed}: {order:?}"
            );
            if case.partitions[0].iter().all(|timed_op| timed_op.ret.is_some()) {
                continue;
            }
            let holds = linearizability::check(&case, &mut |_| true).verdict == Verdict::Holds;
            assert!(holds || order.is_none(), "seed {seed}: {order:?}");
            *(if holds { &mut legal } else { &mut illegal }) += 1;
            found += u32::from(order.is_some());
        }
        assert!(illegal > 100 && found * 10 > legal * 9, "{found} of {legal} legal, {illegal} illegal");
    }

    #[test]
    fn finds_an_order_for_most_linearizable_histories() {
        let found = (0..20).filter(|&seed| {
            let case = CheckCase { model: Bank, partitions: vec![random_history(seed, 250, false)] };
            let order = find_order(&case, 0, 64, &mut 0, &mut |_| true);
            assert!(
                order.as_ref().is_none_or(|order| is_linearization(&Bank, &case.partitions[0], order)),
                "seed {seed}: {order:?}"
            );
            order.is_some()
        });
        let found = found.count();
        assert!(found >= 15, "{found} of 20");
    }
}
