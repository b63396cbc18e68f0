//! Sequential consistency: is there an order of all operations that is valid for the model and respects each session's own
//! order? Real time between sessions does not matter. The property is not compositional, so all partitions are checked
//! together.

use super::linearizability::{KeepGoing, POLL_INTERVAL};
use super::model::{InternedCase, OpId, StateId, TimedOp, TransitionTable};
use super::report::{CheckReport, HistoryViolation, Verdict};
use super::visited::{MAX_MEMORY_WORDS, VisitedSet};

/// Checks all operations of a case by depth-first search.
pub fn check(case: &dyn InternedCase, keep_going: KeepGoing) -> CheckReport {
    let (mut timed_ops, table) = case.intern(None);
    timed_ops.sort_by_key(|timed_op| timed_op.call);
    let mut search = Search::new(&timed_ops, table);
    let verdict = search.run(keep_going);
    let mut report = CheckReport { verdict, explored: search.explored, orders: Vec::new(), violation: None };
    match verdict {
        Verdict::Holds => report.orders = vec![search.order()],
        Verdict::Violated => {
            let is_stuck =
                |timed_op: &&TimedOp<OpId>| timed_op.ret.is_some() && !search.longest.contains(&timed_op.operation);
            let culprit = timed_ops
                .iter()
                .filter(is_stuck)
                .min_by_key(|timed_op| timed_op.ret)
                .expect("some completed operation is not in the order");
            report.violation = Some(HistoryViolation {
                operation: culprit.operation,
                prefix: culprit.ret.map_or(0, |ret| ret + 1),
                is_shortest: false,
                partial_orders: vec![search.longest],
                anomaly: None,
            });
        }
        Verdict::Unknown => (),
    }
    report
}

#[derive(Clone, Copy)]
enum Move {
    /// The next completed operation of a session, by session number.
    Completed(u32),
    Optional(u32),
}

struct Completed {
    operation: u32,
    op: OpId,
    is_read_only: bool,
}

/// An indeterminate operation. It may take effect at any point after its session's earlier operations, or never.
struct Optional {
    operation: u32,
    op: OpId,
    session: usize,
    after: u32,
}

struct Frame {
    last_move: Option<Move>,
    first_move: usize,
    next_move: usize,
}

struct Search<'m> {
    table: TransitionTable<'m>,
    sessions: Vec<Vec<Completed>>,
    done: Vec<u32>,
    optional: Vec<Optional>,
    used: Vec<u32>,
    visited: VisitedSet,
    path: Vec<Frame>,
    moves: Vec<(Move, StateId)>,
    key: Vec<u64>,
    remaining: usize,
    explored: u64,
    longest: Vec<u32>,
}

impl<'m> Search<'m> {
    /// `timed_ops` must be sorted by call.
    fn new(timed_ops: &[TimedOp<OpId>], table: TransitionTable<'m>) -> Search<'m> {
        let mut sessions: Vec<Vec<Completed>> = Vec::new();
        let mut optional = Vec::new();
        let mut remaining = 0;
        for timed_op in timed_ops {
            let session = timed_op.session as usize;
            if sessions.len() <= session {
                sessions.resize_with(session + 1, Vec::new);
            }
            let (op, operation) = (timed_op.op, timed_op.operation);
            if timed_op.ret.is_some() {
                sessions[session].push(Completed { operation, op, is_read_only: table.traits(op).is_read_only });
                remaining += 1;
            } else {
                optional.push(Optional { operation, op, session, after: sessions[session].len() as u32 });
            }
        }
        Search {
            table,
            done: vec![0; sessions.len()],
            sessions,
            optional,
            used: Vec::new(),
            visited: VisitedSet::default(),
            path: Vec::new(),
            moves: Vec::new(),
            key: Vec::new(),
            remaining,
            explored: 0,
            longest: Vec::new(),
        }
    }

    fn run(&mut self, keep_going: KeepGoing) -> Verdict {
        self.enter(None, TransitionTable::START);
        while let Some(frame) = self.path.last_mut() {
            if self.remaining == 0 {
                return Verdict::Holds;
            }
            let Some(&(chosen, state)) = self.moves.get(frame.next_move) else {
                if self.path.len() > self.longest.len() + 1 {
                    self.longest = self.order();
                }
                let frame = self.path.pop().expect("checked above");
                self.moves.truncate(frame.first_move);
                frame.last_move.into_iter().for_each(|chosen| self.undo(chosen));
                continue;
            };
            frame.next_move += 1;
            self.apply(chosen);
            self.explored += 1;
            if self.explored.is_multiple_of(POLL_INTERVAL)
                && (!keep_going(self.explored)
                    || self.visited.size_in_words() + self.table.size_in_words() > MAX_MEMORY_WORDS)
            {
                return Verdict::Unknown;
            }
            self.key.clear();
            self.key.push(u64::from(state));
            self.key.extend(
                self.done
                    .chunks(2)
                    .map(|two| u64::from(two[0]) << 32 | u64::from(two.get(1).copied().unwrap_or_default())),
            );
            if self.visited.insert(&self.key, &self.used) {
                self.enter(Some(chosen), state);
            } else {
                self.undo(chosen);
            }
        }
        Verdict::Violated
    }

    fn enter(&mut self, last_move: Option<Move>, state: StateId) {
        let first_move = self.moves.len();
        self.path.push(Frame { last_move, first_move, next_move: first_move });
        let nexts = self.sessions.iter().zip(&self.done).enumerate();
        for (session, (completed, &done)) in nexts {
            let Some(candidate) = completed.get(done as usize) else { continue };
            let Some(next) = self.table.step(state, candidate.op) else { continue };
            let chosen = (Move::Completed(session as u32), next);
            if candidate.is_read_only && next == state {
                self.moves.truncate(first_move);
                self.moves.push(chosen);
                return;
            }
            self.moves.push(chosen);
        }
        for (index, candidate) in self.optional.iter().enumerate() {
            if self.done[candidate.session] < candidate.after || self.used.contains(&(index as u32)) {
                continue;
            }
            if let Some(next) = self.table.step(state, candidate.op).filter(|&next| next != state) {
                self.moves.push((Move::Optional(index as u32), next));
            }
        }
    }

    fn apply(&mut self, chosen: Move) {
        match chosen {
            Move::Completed(session) => {
                self.done[session as usize] += 1;
                self.remaining -= 1;
            }
            Move::Optional(index) => {
                let position = self.used.partition_point(|&other| other < index);
                self.used.insert(position, index);
            }
        }
    }

    fn undo(&mut self, chosen: Move) {
        match chosen {
            Move::Completed(session) => {
                self.done[session as usize] -= 1;
                self.remaining += 1;
            }
            Move::Optional(index) => self.used.retain(|&other| other != index),
        }
    }

    fn order(&self) -> Vec<u32> {
        let mut done = vec![0; self.sessions.len()];
        let operation = |chosen: Move| match chosen {
            Move::Completed(session) => {
                let position: &mut usize = &mut done[session as usize];
                *position += 1;
                self.sessions[session as usize][*position - 1].operation
            }
            Move::Optional(index) => self.optional[index as usize].operation,
        };
        self.path.iter().filter_map(|frame| frame.last_move).map(operation).collect()
    }
}
