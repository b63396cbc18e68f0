//! Deduces from the balances which transfers preceded each read. A read reflects a transfer in both accounts or in neither.
//! Among a few dozen concurrent transfers usually only one subset fits, so no search over orders is needed.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::overdrafts::avoid_overdrafts;
use super::subset_sum::{Candidate, SubsetSum};
use crate::history::EventNumber;
use crate::models::bits::set_bits;
use itertools::Itertools;

/// A transfer between accounts, which are indexes into a read's balances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Transfer {
    pub from: usize,
    pub to: usize,
    pub amount: i64,
}

/// The bounds of an operation's linearization point. Without `ret`, the operation may never take effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Interval {
    pub call: EventNumber,
    pub ret: Option<EventNumber>,
}

impl Interval {
    pub fn end(&self) -> EventNumber {
        self.ret.unwrap_or(EventNumber::MAX)
    }

    pub fn doubled_midpoint(&self) -> i64 {
        i64::from(self.call) + i64::from(self.end())
    }

    fn raise_call(&mut self, other: EventNumber) {
        self.call = self.call.max(other);
    }

    fn lower_return(&mut self, other: EventNumber) {
        self.ret = Some(self.end().min(other)).filter(|end| *end < EventNumber::MAX);
    }
}

/// A history in which every read returns all accounts. Both lists are sorted by call.
pub(super) struct BankHistory {
    pub transfers: Vec<(Interval, Transfer)>,
    pub reads: Vec<(Interval, Vec<i64>)>,
    /// The initial balances, if they are known.
    pub initial: Option<Vec<i64>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum BankOp {
    Transfer(usize),
    Read(usize),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum BankOutcome {
    /// A linearization.
    Order(Vec<BankOp>),
    /// No subset of the transfers explains this read.
    UnexplainedRead(usize),
}

/// The steps of a subset-sum search per read: in the first pass, and after propagation has stalled.
pub(super) const SUBSET_SUM_BUDGETS: [u32; 2] = [1_000, 10_000];
/// The total steps before the history is left to the general search.
const TOTAL_BUDGET: u64 = 60_000_000;
/// The memory limit for all read views, in 64-bit words.
const MAX_MEMORY_WORDS: usize = 1 << 24;

/// The transfers that are known to precede a read, and those that are undecided.
pub(super) struct ReadView {
    /// The transfers that are concurrent with the read.
    concurrent: Vec<usize>,
    /// The words of the bit sets that contain them. All transfers in earlier words precede the read, and none in later ones.
    words: Range<usize>,
    preceding: Vec<u64>,
    undecided: Vec<u64>,
    undecided_transfers: usize,
    /// The read's balances, minus the effect of the transfers that precede it.
    unexplained: Vec<i64>,
    /// The number of conflicts at this read.
    pub weight: u32,
}

/// A constraint solver over the facts "this transfer precedes that read".
pub(super) struct Solver<'b> {
    bank: &'b BankHistory,
    /// The intervals, narrowed by the facts known so far.
    pub transfers: Vec<Interval>,
    pub reads: Vec<Interval>,
    pub views: Vec<ReadView>,
    /// The bit set of the transfers that change a balance.
    moving: Vec<u64>,
    /// For each transfer, the reads that are concurrent with it.
    concurrent_reads: Vec<Vec<usize>>,
    /// For each read, the first read that had not returned when it was called.
    first_concurrent_read: Vec<usize>,
    /// The read that all others are compared with, if the initial balances are unknown.
    pub base: Option<usize>,
    /// The operations whose intervals were narrowed since they were last propagated, with their intervals at that time.
    narrowed: BTreeMap<BankOp, Interval>,
    /// The reads with new facts since they were last compared with other reads, and since their last subset-sum search.
    changed_reads: BTreeSet<usize>,
    unsolved_reads: BTreeSet<usize>,
    /// The undo log, most recent last.
    trail: Vec<Change>,
}

enum Change {
    Transfer(usize, Interval),
    Read(usize, Interval),
    Assigned(Precedence),
}

/// Whether a transfer precedes a read.
#[derive(Clone, Copy)]
pub(super) struct Precedence {
    pub read: usize,
    pub transfer: usize,
    pub precedes: bool,
}

pub(super) enum SolverError {
    /// The current facts contradict this read.
    UnexplainedRead(usize),
    BudgetExhausted,
}

/// The remaining number of steps.
pub(super) struct Budget<'k> {
    remaining: u64,
    keep_going: &'k mut dyn FnMut() -> bool,
}

impl Budget<'_> {
    pub fn spend(&mut self, tries: usize) -> Result<(), SolverError> {
        self.remaining = self.remaining.saturating_sub(tries as u64);
        if self.remaining > 0 && (self.keep_going)() { Ok(()) } else { Err(SolverError::BudgetExhausted) }
    }
}

/// Returns `None` if the solver cannot decide the history.
pub(super) fn solve(bank: &BankHistory, keep_going: &mut dyn FnMut() -> bool) -> Option<BankOutcome> {
    let mut solver = Solver::new(bank)?;
    let budget = &mut Budget { remaining: TOTAL_BUDGET, keep_going };
    match solver.propagate(SUBSET_SUM_BUDGETS.len(), budget).and_then(|()| solver.search(budget)) {
        Ok(()) => avoid_overdrafts(bank, solver.initial_balances(), &solver.order()).map(BankOutcome::Order),
        Err(SolverError::UnexplainedRead(read)) => Some(BankOutcome::UnexplainedRead(read)),
        Err(SolverError::BudgetExhausted) => None,
    }
}

fn bit(transfer: usize) -> u64 {
    1 << (transfer % 64)
}

impl ReadView {
    /// Returns the transfers that may or may not precede the read.
    pub fn undecided_transfers(&self) -> impl Iterator<Item = usize> {
        let word = |transfer: usize| self.undecided[transfer / 64 - self.words.start];
        self.concurrent.iter().copied().filter(move |&transfer| word(transfer) & bit(transfer) != 0)
    }

    pub fn has_undecided(&self) -> bool {
        self.undecided_transfers > 0
    }

    /// Returns the given words of `preceding` and `undecided`.
    fn slices(&self, words: Range<usize>) -> (&[u64], &[u64]) {
        let positions = words.start - self.words.start..words.end - self.words.start;
        (self.preceding.get(positions.clone()).unwrap_or_default(), self.undecided.get(positions).unwrap_or_default())
    }

    /// Records a fact about an undecided transfer, or retracts it.
    fn toggle(&mut self, transfer: usize, precedes: bool, flow: Transfer) {
        let position = transfer / 64 - self.words.start;
        self.undecided[position] ^= bit(transfer);
        let is_undecided = self.undecided[position] & bit(transfer) != 0;
        self.undecided_transfers =
            if is_undecided { self.undecided_transfers + 1 } else { self.undecided_transfers - 1 };
        if precedes {
            self.preceding[position] ^= bit(transfer);
            (if is_undecided { flow } else { flow.reversed() }).apply(&mut self.unexplained);
        }
    }
}

impl<'b> Solver<'b> {
    /// Returns `None` if the views would need too much memory.
    fn new(bank: &'b BankHistory) -> Option<Solver<'b>> {
        let (transfers, reads) = (&bank.transfers, &bank.reads);
        let all: Vec<usize> =
            (0..transfers.len()).filter(|&transfer| transfers[transfer].1.changes_balances()).collect();
        let mut moving = vec![0; transfers.len().div_ceil(64)];
        all.iter().for_each(|&transfer| moving[transfer / 64] |= bit(transfer));
        let returned = all.iter().copied().sorted_by_key(|&transfer| transfers[transfer].0.end()).collect_vec();
        let (mut returned, mut called) = (returned.into_iter().peekable(), all.into_iter().peekable());
        // The transfers that returned before the current read's call: their bit set, and their net effect.
        let mut done = vec![0; moving.len()];
        let mut moved = vec![0; reads.first().map_or(0, |(_, balances)| balances.len())];
        let mut in_flight: Vec<usize> = Vec::new();
        let mut concurrent_reads = vec![Vec::new(); transfers.len()];
        let (mut views, mut memory_left, mut first_concurrent_read) = (Vec::new(), MAX_MEMORY_WORDS, Vec::new());
        for (position, (read, balances)) in reads.iter().enumerate() {
            while let Some(transfer) = returned.next_if(|&transfer| transfers[transfer].0.end() < read.call) {
                transfers[transfer].1.apply(&mut moved);
                done[transfer / 64] |= bit(transfer);
            }
            in_flight
                .extend(std::iter::from_fn(|| called.next_if(|&transfer| transfers[transfer].0.call < read.end())));
            in_flight.retain(|&transfer| transfers[transfer].0.end() > read.call);
            let first = first_concurrent_read.last().copied().unwrap_or_default();
            first_concurrent_read
                .push((first..position).find(|&other| reads[other].0.end() >= read.call).unwrap_or(position));
            let here = in_flight.iter().copied().filter(|&transfer| transfers[transfer].0.call < read.end());
            let here: Vec<usize> = here.collect();
            let next = transfers.partition_point(|(interval, _)| interval.call < read.end());
            let words = here.first().unwrap_or(&next) / 64..next.div_ceil(64);
            memory_left = memory_left.checked_sub(2 * (here.len() + words.len()))?;
            let mut undecided = vec![0; words.len()];
            for &transfer in &here {
                undecided[transfer / 64 - words.start] |= bit(transfer);
                concurrent_reads[transfer].push(position);
            }
            let preceding = done[words.clone()].to_vec();
            let unexplained = balances.iter().zip(&moved).map(|(balances, moved)| balances - moved).collect();
            views.push(ReadView {
                undecided_transfers: here.len(),
                concurrent: here,
                words,
                preceding,
                undecided,
                unexplained,
                weight: 0,
            });
        }
        let least_concurrent = (0..views.len()).min_by_key(|&read| views[read].concurrent.len());
        Some(Solver {
            bank,
            transfers: transfers.iter().map(|(interval, _)| *interval).collect(),
            reads: reads.iter().map(|(interval, _)| *interval).collect(),
            moving,
            concurrent_reads,
            base: least_concurrent.filter(|_| bank.initial.is_none()),
            first_concurrent_read,
            narrowed: reads.iter().enumerate().map(|(read, (interval, _))| (BankOp::Read(read), *interval)).collect(),
            changed_reads: (0..views.len()).collect(),
            unsolved_reads: (0..views.len()).collect(),
            views,
            trail: Vec::new(),
        })
    }

    /// For one word of transfers, returns those that precede a read and those that are undecided.
    fn word(&self, read: usize, word: usize) -> (u64, u64) {
        let ReadView { words, preceding, undecided, .. } = &self.views[read];
        match word {
            _ if word < words.start => (self.moving[word], 0),
            _ if word < words.end => (preceding[word - words.start], undecided[word - words.start]),
            _ => (0, 0),
        }
    }

    /// Whether a transfer precedes a read, or `None` if that is undecided.
    fn precedes(&self, read: usize, transfer: usize) -> Option<bool> {
        let (precedes, undecided) = self.word(read, transfer / 64);
        (undecided & bit(transfer) == 0).then_some(precedes & bit(transfer) != 0)
    }

    /// Records a fact and narrows the intervals. Fails if it contradicts a known fact.
    pub fn assign(&mut self, fact: Precedence) -> Result<(), SolverError> {
        let Precedence { read, transfer, precedes } = fact;
        match self.precedes(read, transfer) {
            Some(known) if known != precedes => return Err(SolverError::UnexplainedRead(read)),
            Some(_) => return Ok(()),
            None => {}
        }
        self.views[read].toggle(transfer, precedes, self.bank.transfers[transfer].1);
        self.trail.push(Change::Assigned(fact));
        self.changed_reads.insert(read);
        if self.base == Some(read) {
            self.unsolved_reads = (0..self.reads.len()).collect();
        }
        self.unsolved_reads.insert(read);
        self.narrow(fact)
    }

    /// Returns a point for [`Solver::undo`]. Propagation must be complete.
    pub fn mark(&self) -> usize {
        self.trail.len()
    }

    pub fn undo(&mut self, mark: usize) {
        for change in self.trail.drain(mark..).rev() {
            match change {
                Change::Transfer(transfer, interval) => self.transfers[transfer] = interval,
                Change::Read(read, interval) => self.reads[read] = interval,
                Change::Assigned(Precedence { read, transfer, precedes }) => {
                    self.views[read].toggle(transfer, precedes, self.bank.transfers[transfer].1);
                }
            }
        }
        self.narrowed.clear();
        self.changed_reads.clear();
        self.unsolved_reads.clear();
    }

    /// Propagates facts to a fixed point, with the first `efforts` of the subset-sum budgets.
    pub fn propagate(&mut self, efforts: usize, budget: &mut Budget<'_>) -> Result<(), SolverError> {
        for effort in &SUBSET_SUM_BUDGETS[..efforts] {
            if *effort > SUBSET_SUM_BUDGETS[0] {
                self.unsolved_reads = (0..self.reads.len()).filter(|&read| self.views[read].has_undecided()).collect();
            }
            loop {
                if let Some((operation, before)) = self.narrowed.pop_first() {
                    self.propagate_interval(operation, before, budget)?;
                } else if let Some(read) = self.changed_reads.pop_first() {
                    budget.spend(self.views[read].words.len())?;
                    self.propagate_inclusion(read)?;
                } else if let Some(read) = self.unsolved_reads.pop_first() {
                    let (need, candidates) = self.difference(read);
                    let choices = SubsetSum::new(need, candidates, *effort);
                    budget.spend((*effort - choices.budget()) as usize + self.views[read].concurrent.len())?;
                    if choices.is_infeasible() {
                        return Err(SolverError::UnexplainedRead(read));
                    }
                    choices.forced().try_for_each(|fact| self.assign(fact))?;
                } else {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Propagates the narrowing of an interval that was `before`.
    fn propagate_interval(
        &mut self,
        operation: BankOp,
        before: Interval,
        budget: &mut Budget<'_>,
    ) -> Result<(), SolverError> {
        match operation {
            BankOp::Transfer(transfer) => {
                let now = self.transfers[transfer];
                // Only reads in the parts that were cut off are affected.
                for (from, to) in [(before.call, now.call), (now.end(), before.end())] {
                    if from < to {
                        let near = self.reads_in(from, to);
                        let position = |read| self.concurrent_reads[transfer].partition_point(|other| *other < read);
                        let positions = position(near.start)..position(near.end);
                        budget.spend(positions.len() / 8)?;
                        positions.into_iter().try_for_each(|position| {
                            self.compare_intervals(self.concurrent_reads[transfer][position], transfer)
                        })?;
                    }
                }
                Ok(())
            }
            BankOp::Read(read) => {
                budget.spend(self.views[read].concurrent.len() / 8)?;
                (0..self.views[read].concurrent.len())
                    .try_for_each(|position| self.compare_intervals(read, self.views[read].concurrent[position]))
            }
        }
    }

    /// Returns a superset of the reads that were in flight between two events.
    fn reads_in(&self, from: EventNumber, to: EventNumber) -> Range<usize> {
        let called = |before: EventNumber| self.bank.reads.partition_point(|(interval, _)| interval.call < before);
        let last = called(from).saturating_sub(1);
        self.first_concurrent_read.get(last).copied().unwrap_or_default()..called(to.saturating_add(1))
    }

    /// Derives the order of a read and a transfer from their intervals, or narrows the intervals by their known order.
    fn compare_intervals(&mut self, read: usize, transfer: usize) -> Result<(), SolverError> {
        let (interval, other) = (self.reads[read], self.transfers[transfer]);
        match self.precedes(read, transfer) {
            Some(precedes) => self.narrow(Precedence { read, transfer, precedes }),
            None if other.end() < interval.call => self.assign(Precedence { read, transfer, precedes: true }),
            None if other.call > interval.end() => self.assign(Precedence { read, transfer, precedes: false }),
            None => Ok(()),
        }
    }

    /// Narrows two intervals so that the earlier operation ends no later, and the later one starts no earlier, than the other.
    fn narrow(&mut self, Precedence { read, transfer, precedes }: Precedence) -> Result<(), SolverError> {
        let (mut interval, mut other) = (self.reads[read], self.transfers[transfer]);
        let (earlier, later) = if precedes { (&mut other, &mut interval) } else { (&mut interval, &mut other) };
        earlier.lower_return(later.end());
        later.raise_call(earlier.call);
        if earlier.call > earlier.end() || later.call > later.end() {
            return Err(SolverError::UnexplainedRead(read));
        }
        if other != self.transfers[transfer] {
            let before = std::mem::replace(&mut self.transfers[transfer], other);
            self.trail.push(Change::Transfer(transfer, before));
            self.narrowed.entry(BankOp::Transfer(transfer)).or_insert(before);
        }
        if interval != self.reads[read] {
            let before = std::mem::replace(&mut self.reads[read], interval);
            self.trail.push(Change::Read(read, before));
            self.narrowed.entry(BankOp::Read(read)).or_insert(before);
        }
        Ok(())
    }

    /// Applies the rule that the later of two reads reflects all transfers that the earlier one does.
    fn propagate_inclusion(&mut self, read: usize) -> Result<(), SolverError> {
        let reads = &self.bank.reads;
        let interval = reads[read].0;
        let earlier =
            (self.first_concurrent_read[read]..read).rev().filter(|&other| reads[other].0.end() > interval.call);
        let later = (read + 1..reads.len()).take_while(|&other| reads[other].0.call < interval.end());
        for other in earlier.chain(later) {
            let (here, there) = (&self.views[read].words, &self.views[other].words);
            let words = here.start.min(there.start)..here.end.max(there.end);
            let (first, second) = match (self.has_more(other, read), self.has_more(read, other)) {
                (true, true) => return Err(SolverError::UnexplainedRead(read)),
                (true, false) => (read, other),
                (false, true) => (other, read),
                (false, false) => continue,
            };
            for word in words {
                let ((early, early_undecided), (late, undecided)) = (self.word(first, word), self.word(second, word));
                let facts = [(second, true, early & undecided), (first, false, early_undecided & !late & !undecided)];
                for (read, precedes, transfers) in facts {
                    for transfer in set_bits(word..word + 1, |_| transfers) {
                        self.assign(Precedence { read, transfer, precedes })?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Whether some transfer precedes one read and certainly does not precede the other.
    fn has_more(&self, one: usize, other: usize) -> bool {
        let (here, there) = (&self.views[one], &self.views[other]);
        let first = here.words.start.max(there.words.start);
        let last = here.words.end.min(there.words.end).max(first);
        let more = |word: usize| {
            let ((preceding, _), (others, undecided)) = (self.word(one, word), self.word(other, word));
            preceding & !others & !undecided
        };
        let (preceding, _) = here.slices(first..last);
        let (others, undecided) = there.slices(first..last);
        let both = preceding.iter().zip(others).zip(undecided);
        // No early exit, so that the loop is vectorized.
        both.fold(0, |all, ((preceding, others), undecided)| all | preceding & !others & !undecided) != 0
            || (here.words.start.min(there.words.start)..first).any(|word| more(word) != 0)
            || (last..here.words.end.max(there.words.end)).any(|word| more(word) != 0)
    }

    /// Returns the initial balances, as given or as the base read implies them.
    fn initial_balances(&self) -> &[i64] {
        let read = self.base.map(|base| &self.views[base].unexplained);
        self.bank.initial.as_ref().or(read).map_or(&[], |balances| balances)
    }

    /// Returns the part of a read's balances that is still unexplained, and the transfers that may explain it.
    pub fn difference(&self, read: usize) -> (Vec<i64>, Vec<Candidate>) {
        let need = self.views[read]
            .unexplained
            .iter()
            .zip(self.initial_balances())
            .map(|(balance, initial)| balance - initial)
            .collect();
        let sites = match self.base {
            None => vec![(read, false)],
            Some(base) if base != read => vec![(read, false), (base, true)],
            // The base read is trivially consistent with itself.
            Some(_) => Vec::new(),
        };
        let mut candidates = Vec::new();
        for (site, reversed) in sites {
            candidates.extend(self.views[site].undecided_transfers().map(|transfer| {
                let (interval, flow) = self.bank.transfers[transfer];
                Candidate::new((site, transfer), interval, if reversed { flow.reversed() } else { flow })
            }));
        }
        (need, candidates)
    }

    /// Orders the operations by their earliest times. Among ties, reads that reflect fewer transfers come first.
    fn order(&self) -> Vec<BankOp> {
        let count = |view: &ReadView| {
            let earlier = self.moving[..view.words.start].iter();
            earlier.chain(&view.preceding).map(|word| word.count_ones()).sum::<u32>()
        };
        let counts: Vec<u32> = self.views.iter().map(count).collect();
        let stage = |transfer: usize| {
            let later =
                self.concurrent_reads[transfer].iter().filter(|&&read| self.precedes(read, transfer) == Some(true));
            later.map(|&read| counts[read]).min().unwrap_or(u32::MAX)
        };
        let done = (0..self.transfers.len()).filter(|&transfer| self.transfers[transfer].ret.is_some());
        let transfers =
            done.map(|transfer| (self.transfers[transfer].call, stage(transfer), 0, BankOp::Transfer(transfer)));
        let reads = (0..self.reads.len()).map(|read| (self.reads[read].call, counts[read], 1, BankOp::Read(read)));
        let operations =
            transfers.chain(reads).sorted_by_key(|&(call, stage, kind, _)| (call, stage, kind)).collect_vec();
        operations.into_iter().map(|(.., operation)| operation).collect()
    }
}

impl Transfer {
    pub fn changes_balances(&self) -> bool {
        self.from != self.to && self.amount != 0
    }

    pub fn reversed(self) -> Transfer {
        Transfer { from: self.to, to: self.from, ..self }
    }

    pub fn apply(&self, balances: &mut [i64]) {
        balances[self.from] -= self.amount;
        balances[self.to] += self.amount;
    }
}
