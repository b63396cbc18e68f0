//! Wing and Gong's depth-first search ("Testing and Verifying Concurrent Objects", 1993) with Lowe's cache
//! of visited configurations ("Testing for Linearizability", 2017). Five
//! reductions prune the search; each skips only orders that have an equivalent one:
//! - a read-only operation is linearized as soon as it is valid;
//! - among equal operations, the one that returns first is linearized first;
//! - an indeterminate operation is *optional*: it is linearized only if it changes the state, and directly before an
//!   operation that it does not commute with;
//! - of two adjacent operations that commute, the one that returns first goes first, so an operation is delayed until it is
//!   needed (Lowe's just-in-time linearization, here for any model);
//! - of two configurations with the same state and completed operations, the one that used fewer optional ones dominates.
//!
//! With indeterminate operations, the exact search alternates with a *relaxed* one in which each may be repeated without
//! limit. That has far fewer configurations, and if it finds no order there is none. An order that it finds is either valid,
//! or overuses some operations, which are counted from then on.

use super::{KeepGoing, MAX_PARTIAL_ORDERS, POLL_INTERVAL};
use crate::model::{InternedCase, OpId, OpTraits, StateId, TimedOp, TransitionTable};
use crate::pending_list::PendingList;
use crate::report::HistoryViolation;
use crate::visited::{MAX_MEMORY_WORDS, VisitedSet};

/// The configurations spent on finding a shorter prefix or longer partial orders.
const REFINEMENT_BUDGET: u64 = 200_000;
/// The first budget of the exact and the relaxed search when they alternate. It quadruples in each round.
const INITIAL_SLICE: u64 = 16;
/// The number of operations in flight at a violation for which a partial order is recorded.
const MAX_PENDING_ORDERS: usize = 64;

/// Searches a refuted partition again, to record the longest orders that reach the failing return `last`.
pub(super) fn describe_violation(
    case: &dyn InternedCase,
    partition: usize,
    last: u32,
    explored_before: u64,
    keep_going: KeepGoing,
) -> HistoryViolation {
    let mut search = Search::new(case, partition, Some(last));
    let limit = if search.pools.is_empty() { u64::MAX } else { REFINEMENT_BUDGET };
    search.search_exact(limit, explored_before, keep_going);
    let culprit =
        search.completed.iter().find(|completed| completed.ret == last).expect("the prefix ends with a return");
    let operation = culprit.operation;
    let partial_orders = search.longest.orders();
    HistoryViolation { operation, prefix: last + 1, is_shortest: false, partial_orders, anomaly: None }
}

/// Returns the longest partial orders that reach the failing return `last`, as found within a small budget.
pub(crate) fn longest_orders(
    case: &dyn InternedCase,
    partition: usize,
    last: u32,
    keep_going: KeepGoing,
) -> Vec<Vec<u32>> {
    let mut search = Search::new(case, partition, Some(last));
    search.search_exact(REFINEMENT_BUDGET / 4, 0, keep_going);
    search.longest.orders()
}

pub(super) enum SearchOutcome {
    Order(Vec<u32>),
    /// No order gets past the return at event `prefix`.
    NoOrder {
        prefix: u32,
        /// Whether some order gets past all earlier returns.
        is_shortest: bool,
    },
    BudgetExhausted,
    Stopped,
}

/// Iterative deepening: the number of optional operations allowed in each round, so that orders with few are found first.
fn round_limits() -> impl Iterator<Item = usize> {
    (0..4).chain((2..20).map(|double| 1 << double)).chain([usize::MAX])
}

#[derive(Clone, Copy)]
enum Move {
    /// A completed operation, by index.
    Completed(u32),
    /// The next unused operation of a pool, by pool index.
    Optional(u32),
}

struct Completed {
    operation: u32,
    op: OpId,
    ret: u32,
    is_read_only: bool,
    priority: u64,
}

/// Equal indeterminate operations. They are used in the order of their calls.
struct Pool {
    op: OpId,
    /// Whether each member may be used only once. False in the relaxed search.
    is_counted: bool,
    /// The number of its first member among all optional operations.
    first: u32,
    /// The call and operation index of each member.
    members: Vec<(u32, u32)>,
    used: u32,
}

/// A configuration on the search stack.
struct Frame {
    last_move: Option<Move>,
    previous_state: StateId,
    state: StateId,
    /// The earliest return of an operation that is not linearized yet.
    bound: u32,
    /// The number of calls before `bound`.
    calls_before_bound: u32,
    first_move: usize,
    next_move: usize,
    are_pools_listed: bool,
    /// Whether a valid read-only operation makes all other moves redundant.
    is_forced: bool,
}

/// The search of one partition.
pub(super) struct Search<'m> {
    table: TransitionTable<'m>,
    completed: Vec<Completed>,
    pending: PendingList,
    pools: Vec<Pool>,
    /// The numbers of the optional operations in use, sorted.
    used: Vec<u32>,
    /// The limit on optional operations in this round, and whether it pruned a move.
    max_used: usize,
    hit_max_used: bool,
    visited: VisitedSet,
    path: Vec<Frame>,
    moves: Vec<(Move, StateId)>,
    window: Vec<u32>,
    key: Vec<u64>,
    pub explored: u64,
    furthest: u32,
    /// If set, records the longest orders that reach this event.
    record_at: Option<u32>,
    /// If set, an order that reaches this event counts as a success.
    goal: Option<u32>,
    longest: LongestOrders,
}

impl<'m> Search<'m> {
    pub fn new(case: &'m dyn InternedCase, partition: usize, record_at: Option<u32>) -> Search<'m> {
        let (timed_ops, table) = case.intern(Some(partition));
        let mut completed = Vec::new();
        let mut intervals = Vec::new();
        let mut pools: Vec<Pool> = Vec::new();
        for timed_op in &timed_ops {
            let op = timed_op.op;
            if let Some(ret) = timed_op.ret {
                let OpTraits { is_read_only, priority, .. } = table.traits(op);
                completed.push(Completed { operation: timed_op.operation, op, ret, is_read_only, priority });
                intervals.push((timed_op.call, ret));
            } else {
                let member = (timed_op.call, timed_op.operation);
                match pools.iter_mut().find(|pool| pool.op == op) {
                    Some(pool) => pool.members.push(member),
                    None => pools.push(Pool { op, is_counted: true, first: 0, members: vec![member], used: 0 }),
                }
            }
        }
        let mut first = 0;
        for pool in &mut pools {
            pool.first = first;
            first += pool.members.len() as u32;
        }
        Search {
            table,
            completed,
            pending: PendingList::new(&intervals),
            pools,
            used: Vec::new(),
            max_used: usize::MAX,
            hit_max_used: false,
            visited: VisitedSet::default(),
            path: Vec::new(),
            moves: Vec::new(),
            window: Vec::new(),
            key: Vec::new(),
            explored: 0,
            furthest: 0,
            longest: LongestOrders { overall: Vec::new(), per_pending_op: pending_at(&timed_ops, record_at) },
            record_at,
            goal: None,
        }
    }

    /// Searches until `limit` configurations are explored. `explored_before` is added to the counts given to `keep_going`.
    pub fn run(&mut self, limit: u64, explored_before: u64, keep_going: KeepGoing) -> SearchOutcome {
        if self.pools.is_empty() {
            return self.search_round(limit, explored_before, keep_going);
        }
        // Most linearizable histories need almost no backtracking.
        let greedy_budget = self.completed.len() as u64 * 2;
        match self.search_round(greedy_budget.min(limit), explored_before, keep_going) {
            SearchOutcome::BudgetExhausted if greedy_budget < limit => (),
            outcome => return outcome,
        }
        let mut is_unlimited: Vec<bool> = self.pools.iter().map(|pool| self.table.traits(pool.op).converges).collect();
        let mut slice = INITIAL_SLICE;
        loop {
            if !is_unlimited.contains(&true) {
                return self.search_exact(limit, explored_before, keep_going);
            }
            let outcome = self.search_exact((self.explored + slice).min(limit), explored_before, keep_going);
            if !matches!(outcome, SearchOutcome::BudgetExhausted) || self.explored > limit {
                return outcome;
            }
            let outcome =
                self.search_relaxed(&mut is_unlimited, (self.explored + slice).min(limit), explored_before, keep_going);
            match outcome {
                SearchOutcome::NoOrder { prefix, .. } => {
                    return self.find_shortest_prefix(prefix, limit, explored_before, keep_going);
                }
                SearchOutcome::BudgetExhausted if self.explored <= limit => slice *= 4,
                outcome => return outcome,
            }
        }
    }

    fn restart(&mut self) {
        while !self.path.is_empty() {
            self.leave();
        }
        self.visited = VisitedSet::default();
        self.furthest = 0;
    }

    /// Searches with each optional operation used at most once.
    fn search_exact(&mut self, limit: u64, explored_before: u64, keep_going: KeepGoing) -> SearchOutcome {
        self.restart();
        for max_used in round_limits() {
            (self.max_used, self.hit_max_used) = (max_used, false);
            self.visited.next_round();
            match self.search_round(limit, explored_before, keep_going) {
                SearchOutcome::NoOrder { .. } if self.hit_max_used => (),
                outcome => return outcome,
            }
        }
        SearchOutcome::NoOrder { prefix: self.furthest, is_shortest: true }
    }

    /// Searches with unlimited use of the pools marked in `is_unlimited`, and unmarks those that an order overuses.
    fn search_relaxed(
        &mut self,
        is_unlimited: &mut [bool],
        limit: u64,
        explored_before: u64,
        keep_going: KeepGoing,
    ) -> SearchOutcome {
        self.max_used = usize::MAX;
        loop {
            self.restart();
            for (pool, is_unlimited) in self.pools.iter_mut().zip(&*is_unlimited) {
                pool.is_counted = !is_unlimited;
            }
            let outcome = self.search_round(limit, explored_before, keep_going);
            if matches!(outcome, SearchOutcome::Order(_)) {
                let overused = self.overused_pools();
                if !overused.is_empty() {
                    overused.into_iter().for_each(|pool| is_unlimited[pool as usize] = false);
                    continue;
                }
            }
            self.restart();
            self.pools.iter_mut().for_each(|pool| pool.is_counted = true);
            return outcome;
        }
    }

    /// Returns the pools that the current path uses more often than they have members, or before a member's call.
    fn overused_pools(&self) -> Vec<u32> {
        let mut used = vec![0; self.pools.len()];
        let steps = self.path.iter().zip(self.path.iter().skip(1));
        let overused = steps.filter_map(|(from, frame)| {
            let Some(Move::Optional(pool)) = frame.last_move else { return None };
            let position: &mut usize = &mut used[pool as usize];
            *position += 1;
            let member = self.pools[pool as usize].members.get(*position - 1);
            member.is_none_or(|(call, _)| *call > from.bound).then_some(pool)
        });
        overused.collect()
    }

    /// Given that no order passes the return at `prefix`, looks for an earlier return that none passes. Keeps `prefix` if
    /// the budget runs out.
    fn find_shortest_prefix(
        &mut self,
        prefix: u32,
        limit: u64,
        explored_before: u64,
        keep_going: KeepGoing,
    ) -> SearchOutcome {
        self.goal = Some(prefix);
        let outcome =
            self.search_exact(self.explored.saturating_add(REFINEMENT_BUDGET).min(limit), explored_before, keep_going);
        self.goal = None;
        self.restart();
        match outcome {
            // Some order reaches it, so it is the first.
            SearchOutcome::Order(_) => SearchOutcome::NoOrder { prefix, is_shortest: true },
            SearchOutcome::NoOrder { .. } => outcome,
            SearchOutcome::BudgetExhausted | SearchOutcome::Stopped => {
                SearchOutcome::NoOrder { prefix, is_shortest: false }
            }
        }
    }

    fn search_round(&mut self, limit: u64, explored_before: u64, keep_going: KeepGoing) -> SearchOutcome {
        if self.enter(None, TransitionTable::START, TransitionTable::START) {
            return SearchOutcome::Order(self.order());
        }
        while let Some(last) = self.path.len().checked_sub(1) {
            let Some((chosen, state)) = self.next_move(last) else {
                self.leave();
                continue;
            };
            let from = &self.path[last];
            let (previous_state, calls_before_bound, is_forced) = (from.state, from.calls_before_bound, from.is_forced);
            self.apply(chosen);
            self.explored += 1;
            if self.explored > limit {
                self.undo(chosen);
                return SearchOutcome::BudgetExhausted;
            }
            if self.explored.is_multiple_of(POLL_INTERVAL)
                && (!keep_going(explored_before + self.explored)
                    || self.visited.size_in_words() + self.table.size_in_words() > MAX_MEMORY_WORDS)
            {
                return SearchOutcome::Stopped;
            }
            if !is_forced && !self.visit(chosen, state, calls_before_bound) {
                self.undo(chosen);
            } else if self.enter(Some(chosen), previous_state, state) {
                return SearchOutcome::Order(self.order());
            }
        }
        SearchOutcome::NoOrder { prefix: self.furthest, is_shortest: true }
    }

    /// Pushes a configuration. Returns true if all completed operations are linearized, or the goal is reached.
    fn enter(&mut self, last_move: Option<Move>, previous_state: StateId, state: StateId) -> bool {
        let bound = self.pending.window(&mut self.window);
        let first_move = self.moves.len();
        let calls_before_bound = bound.map_or(0, |last| self.pending.called_before(last));
        let bound = bound.map(|last| self.completed[last as usize].ret);
        let frame = Frame {
            last_move,
            previous_state,
            state,
            bound: bound.unwrap_or_default(),
            calls_before_bound,
            first_move,
            next_move: first_move,
            are_pools_listed: false,
            is_forced: false,
        };
        self.path.push(frame);
        let Some(bound) = bound.filter(|bound| self.goal.is_none_or(|goal| *bound < goal)) else { return true };
        self.furthest = self.furthest.max(bound);
        if self.record_at == Some(bound) {
            self.record_if_longest();
        }
        self.list_completed();
        false
    }

    fn leave(&mut self) {
        let frame = self.path.pop().expect("the path is not empty");
        self.moves.truncate(frame.first_move);
        if let Some(chosen) = frame.last_move {
            self.undo(chosen);
        }
    }

    fn next_move(&mut self, last: usize) -> Option<(Move, StateId)> {
        if self.path[last].next_move == self.moves.len() && !self.path[last].are_pools_listed {
            self.path[last].are_pools_listed = true;
            self.list_optional();
        }
        let frame = &mut self.path[last];
        let chosen = self.moves.get(frame.next_move).copied();
        frame.next_move += 1;
        chosen
    }

    /// Lists the moves of completed operations, by priority and then by earliest return.
    fn list_completed(&mut self) {
        let was_forced = self.path.len() > 1 && self.path[self.path.len() - 2].is_forced;
        let frame = self.path.last_mut().expect("the path is not empty");
        let state = frame.state;
        for &index in &self.window {
            let candidate = &self.completed[index as usize];
            if candidate.is_read_only && self.table.step(state, candidate.op) == Some(state) {
                (frame.is_forced, frame.are_pools_listed) = (true, true);
                self.moves.push((Move::Completed(index), state));
                return;
            }
        }
        // The previous operation and its return, for the commutativity reduction.
        let last_move = frame.last_move.filter(|_| !was_forced).map(|chosen| match chosen {
            Move::Optional(pool) => (self.pools[pool as usize].op, u32::MAX),
            Move::Completed(index) => (self.completed[index as usize].op, self.completed[index as usize].ret),
        });
        let previous_state = frame.previous_state;
        self.window.sort_by_key(|&index| {
            let candidate = &self.completed[index as usize];
            (candidate.priority, candidate.ret)
        });
        for (position, &index) in self.window.iter().enumerate() {
            let candidate = &self.completed[index as usize];
            let same = |&&other: &&u32| self.completed[other as usize].op == candidate.op;
            if self.window[..position].iter().any(|other| same(&other)) {
                continue;
            }
            let Some(next) = self.table.step(state, candidate.op) else { continue };
            if let Some((last_move, ret)) = last_move.filter(|(_, ret)| candidate.ret < *ret)
                && let Some(without) = self.table.step(previous_state, candidate.op)
                && (ret == u32::MAX && without == next || self.table.step(without, last_move) == Some(next))
            {
                continue;
            }
            self.moves.push((Move::Completed(index), next));
        }
    }

    /// Lists the moves of optional operations that would change the state.
    fn list_optional(&mut self) {
        if self.pools.is_empty() {
            return;
        }
        self.pending.window(&mut self.window);
        let frame = self.path.last().expect("the path is not empty");
        for (index, pool) in self.pools.iter().enumerate() {
            let next = if pool.is_counted { pool.used as usize } else { 0 };
            let Some(&(call, _)) = pool.members.get(next) else { continue };
            if call > frame.bound
                || self.window.iter().any(|&completed| self.completed[completed as usize].op == pool.op)
            {
                continue;
            }
            let Some(next) = self.table.step(frame.state, pool.op).filter(|&next| next != frame.state) else {
                continue;
            };
            if self.used.len() >= self.max_used {
                self.hit_max_used = true;
                return;
            }
            if let Some(Move::Optional(last)) = frame.last_move
                && let Some(without) = self.table.step(frame.previous_state, pool.op)
            {
                let swapped = (index as u32) < last;
                let last = self.pools[last as usize].op;
                if without == next || swapped && self.table.step(without, last) == Some(next) {
                    continue;
                }
            }
            self.moves.push((Move::Optional(index as u32), next));
        }
    }

    fn apply(&mut self, chosen: Move) {
        match chosen {
            Move::Completed(index) => self.pending.lift(index),
            Move::Optional(pool) => {
                let pool = &mut self.pools[pool as usize];
                let number = pool.first + pool.used;
                pool.used += 1;
                if !pool.is_counted {
                    return;
                }
                let position = self.used.partition_point(|&other| other < number);
                self.used.insert(position, number);
            }
        }
    }

    fn undo(&mut self, chosen: Move) {
        match chosen {
            Move::Completed(index) => self.pending.unlift(index),
            Move::Optional(pool) => {
                let pool = &mut self.pools[pool as usize];
                pool.used -= 1;
                let number = pool.first + pool.used;
                if pool.is_counted {
                    self.used.retain(|&other| other != number);
                }
            }
        }
    }

    /// Marks a configuration as visited; returns false if it was. A last move that could have been delayed restricts the
    /// next moves, so it is part of the key.
    fn visit(&mut self, chosen: Move, state: StateId, calls_before_bound: u32) -> bool {
        self.key.clear();
        self.pending.write_key(state, calls_before_bound, &mut self.key);
        let bound = self.path.last().map_or(0, |from| from.bound);
        if let Move::Completed(index) = chosen
            && self.completed[index as usize].ret > bound
        {
            if self.visited.contains(&self.key, &self.used) {
                return false;
            }
            self.key[0] |= 1 << 63;
            self.key.push(u64::from(index));
        }
        self.visited.insert(&self.key, &self.used)
    }

    fn order(&self) -> Vec<u32> {
        let mut used = vec![0; self.pools.len()];
        let operation = |chosen: Move| match chosen {
            Move::Completed(index) => Some(self.completed[index as usize].operation),
            Move::Optional(pool) => {
                let position: &mut usize = &mut used[pool as usize];
                *position += 1;
                // `None` if the pool is overused.
                self.pools[pool as usize].members.get(*position - 1).map(|(_, operation)| *operation)
            }
        };
        self.path.iter().filter_map(|frame| frame.last_move).filter_map(operation).collect()
    }

    fn record_if_longest(&mut self) {
        let length = self.path.len() - 1;
        let pending = &self.pending;
        let is_better = |(index, order): &(u32, Vec<u32>)| order.len() < length && pending.is_lifted(*index);
        let is_wanted = self.longest.would_keep(length) || self.longest.per_pending_op.iter().any(is_better);
        if !is_wanted {
            return;
        }
        let order = self.order();
        for (index, longest) in &mut self.longest.per_pending_op {
            if longest.len() < length && self.pending.is_lifted(*index) {
                longest.clone_from(&order);
            }
        }
        self.longest.add(order);
    }
}

/// The longest partial orders that reach a given return.
struct LongestOrders {
    /// Longest last.
    overall: Vec<Vec<u32>>,
    /// For each operation in flight at that return, by its index among the completed ones: the longest order with it.
    per_pending_op: Vec<(u32, Vec<u32>)>,
}

impl LongestOrders {
    fn would_keep(&self, length: usize) -> bool {
        let longest = self.overall.last().map_or(0, Vec::len);
        length > longest || length == longest && self.overall.len() < MAX_PARTIAL_ORDERS
    }

    fn add(&mut self, order: Vec<u32>) {
        if self.would_keep(order.len()) {
            self.overall.push(order);
            if self.overall.len() > MAX_PARTIAL_ORDERS {
                self.overall.remove(0);
            }
        }
    }

    /// Returns the distinct orders, longest first.
    fn orders(self) -> Vec<Vec<u32>> {
        let mut orders = self.overall;
        orders.reverse();
        let mut per_pending_op: Vec<Vec<u32>> = self.per_pending_op.into_iter().map(|(_, order)| order).collect();
        per_pending_op.sort_by_key(|order| std::cmp::Reverse(order.len()));
        for order in per_pending_op {
            if !order.is_empty() && !orders.contains(&order) {
                orders.push(order);
            }
        }
        orders
    }
}

/// Returns the completed operations that are in flight at `bound`, each with an empty order.
fn pending_at(timed_ops: &[TimedOp<OpId>], bound: Option<u32>) -> Vec<(u32, Vec<u32>)> {
    let Some(bound) = bound else { return Vec::new() };
    let returned = timed_ops.iter().filter_map(|timed_op| Some((timed_op.call, timed_op.ret?)));
    let open = (0..).zip(returned).filter(|(_, (call, ret))| *call < bound && bound < *ret);
    open.map(|(index, _)| (index, Vec::new())).take(MAX_PENDING_ORDERS).collect()
}
