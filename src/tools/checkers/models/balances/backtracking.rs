//! The backtracking search over the facts that propagation leaves undecided.

use std::cmp::Reverse;

use super::deduction::{Budget, Precedence, SUBSET_SUM_BUDGETS, Solver, SolverError, Transfer};
use super::subset_sum::{Candidate, SubsetSum, capacity};
use itertools::Itertools;

/// The number of conflicts before the first restart.
const INITIAL_RESTART_CONFLICTS: u32 = 16;
/// The number of indeterminate transfers that may take effect between two reads.
const MAX_OPTIONAL_TRANSFERS: usize = 3;
/// The steps spent on explaining one read by indeterminate transfers.
const EXPLANATION_BUDGET: u32 = 100_000;

/// A search for a few indeterminate transfers that, with some of the concurrent ones, explain a read.
struct ExplanationSearch {
    candidates: Vec<Candidate>,
    optional: Vec<(usize, Transfer)>,
    /// The amounts that each account can lose and gain through the concurrent transfers.
    capacity: Vec<[i64; 2]>,
    budget: u32,
    /// The number of explanations still to skip, and whether any was found.
    skipped: usize,
    found: bool,
}

impl Solver<'_> {
    /// Decides all remaining facts. A failure after an assumption refutes nothing, and is reported as an exhausted budget.
    pub fn search(&mut self, budget: &mut Budget<'_>) -> Result<(), SolverError> {
        let assumed = self.assume(budget)?;
        match self.backtrack(budget) {
            Err(SolverError::UnexplainedRead(_)) if assumed => Err(SolverError::BudgetExhausted),
            result => result,
        }
    }

    /// Assumes for each read in turn the fewest indeterminate transfers that explain it. Returns false if there were none to
    /// decide.
    fn assume(&mut self, budget: &mut Budget<'_>) -> Result<bool, SolverError> {
        // The base read comes first.
        let reads = (0..self.reads.len())
            .sorted_by_key(|&read| (self.base != Some(read), self.reads[read].end()))
            .collect_vec();
        // For each decision: the read's position, the number of its explanation, and the undo mark.
        let mut decisions: Vec<(usize, usize, usize)> = Vec::new();
        let (mut position, mut tried) = (0, 0);
        while position < reads.len() {
            let read = reads[position];
            let optional: Vec<usize> = self.optional(read).collect();
            let result = if optional.is_empty() {
                Ok(())
            } else if let Some(taken) = self.explanation(read, tried, budget)? {
                decisions.push((position, tried, self.mark()));
                let fact = |transfer| Precedence { read, transfer, precedes: taken.contains(&transfer) };
                let assigned = optional.into_iter().try_for_each(|transfer| self.assign(fact(transfer)));
                assigned.and_then(|()| self.propagate(1, budget))
            } else {
                Err(SolverError::UnexplainedRead(read))
            };
            (position, tried) = match result {
                Ok(()) => (position + 1, 0),
                Err(SolverError::BudgetExhausted) => return Err(SolverError::BudgetExhausted),
                Err(SolverError::UnexplainedRead(_)) => {
                    let (position, tried, mark) = decisions.pop().ok_or(SolverError::BudgetExhausted)?;
                    self.undo(mark);
                    (position, tried + 1)
                }
            };
        }
        Ok(!decisions.is_empty())
    }

    /// Returns the indeterminate transfers that may precede a read.
    fn optional(&self, read: usize) -> impl Iterator<Item = usize> {
        self.views[read].undecided_transfers().filter(|&transfer| self.transfers[transfer].ret.is_none())
    }

    /// Returns indeterminate transfers that explain a read. Explanations are enumerated smallest first, skipping `skipped`.
    fn explanation(
        &self,
        read: usize,
        skipped: usize,
        budget: &mut Budget<'_>,
    ) -> Result<Option<Vec<usize>>, SolverError> {
        let (mut need, candidates) = self.difference(read);
        let is_optional =
            |candidates: &Candidate| candidates.read == read && self.transfers[candidates.transfer].ret.is_none();
        let (indeterminate, candidates): (Vec<Candidate>, Vec<Candidate>) =
            candidates.into_iter().partition(is_optional);
        let mut optional: Vec<(usize, Transfer)> = Vec::new();
        for Candidate { transfer, flow, .. } in indeterminate {
            if optional.iter().all(|(_, other)| *other != flow) {
                optional.push((transfer, flow));
            }
        }
        let capacity = capacity(&candidates, need.len());
        let mut search =
            ExplanationSearch { candidates, optional, capacity, budget: EXPLANATION_BUDGET, skipped, found: false };
        let mut limit = MAX_OPTIONAL_TRANSFERS;
        let mut size = 0;
        let mut taken = None;
        while size <= limit && taken.is_none() {
            taken = search.find(0, size, &mut need);
            size += 1;
            if search.found {
                limit = limit.min(size);
            }
        }
        budget.spend((EXPLANATION_BUDGET - search.budget) as usize)?;
        Ok(taken)
    }

    /// Decides one fact at a time, and flips the last decision on a conflict. After too many conflicts, restarts with the
    /// reads that failed most often.
    fn backtrack(&mut self, budget: &mut Budget<'_>) -> Result<(), SolverError> {
        let mut decisions: Vec<(usize, Precedence)> = Vec::new();
        let (mut conflicts, mut limit) = (0, INITIAL_RESTART_CONFLICTS);
        while let Some(fact) = self.next_decision() {
            budget.spend(self.reads.len())?;
            decisions.push((self.mark(), fact));
            let mut result = self.assign(fact).and_then(|()| self.propagate(1, budget));
            while let Err(SolverError::UnexplainedRead(failed_read)) = result {
                self.views[failed_read].weight += 1;
                conflicts += 1;
                let (mark, fact) = decisions.pop().ok_or(SolverError::UnexplainedRead(failed_read))?;
                self.undo(mark);
                if conflicts > limit
                    && let Some((first, _)) = decisions.first()
                {
                    self.undo(*first);
                    decisions.clear();
                    (conflicts, limit) = (0, limit + limit / 4);
                    result = Ok(());
                } else {
                    result = self
                        .assign(Precedence { precedes: !fact.precedes, ..fact })
                        .and_then(|()| self.propagate(1, budget));
                }
            }
            result?;
        }
        Ok(())
    }

    /// Picks the read with the most conflicts, and the fact about it that the intervals suggest most strongly.
    fn next_decision(&self) -> Option<Precedence> {
        let free = (0..self.reads.len()).filter(|&read| self.views[read].has_undecided());
        let read = free.max_by_key(|&read| (self.views[read].weight, Reverse(read)))?;
        let ahead = |transfer: usize| self.reads[read].doubled_midpoint() - self.transfers[transfer].doubled_midpoint();
        let transfer = self.views[read].undecided_transfers().max_by_key(|&transfer| ahead(transfer).abs())?;
        Some(Precedence { read, transfer, precedes: ahead(transfer) >= 0 })
    }
}

impl ExplanationSearch {
    fn find(&mut self, from: usize, size: usize, need: &mut [i64]) -> Option<Vec<usize>> {
        self.budget = self.budget.saturating_sub(1);
        let missed = need.iter().zip(&self.capacity).filter(|(need, [loss, gain])| !(-loss..=*gain).contains(need));
        // Each transfer can correct at most two accounts.
        if self.budget == 0 || missed.count() > 2 * size {
            return None;
        }
        if size > 0 {
            return (from..self.optional.len()).find_map(|position| {
                let (transfer, flow) = self.optional[position];
                flow.reversed().apply(need);
                let found = self.find(position + 1, size - 1, need);
                flow.apply(need);
                found.map(|others| [others, vec![transfer]].concat())
            });
        }
        let effort = SUBSET_SUM_BUDGETS[0].min(self.budget);
        let choices = SubsetSum::new(need.to_vec(), self.candidates.clone(), effort);
        self.budget -= effort - choices.budget();
        if choices.is_infeasible() {
            return None;
        }
        self.found = true;
        let is_new = self.skipped == 0;
        self.skipped = self.skipped.saturating_sub(1);
        is_new.then(Vec::new)
    }
}
