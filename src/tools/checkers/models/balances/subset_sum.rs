//! Finds the subsets of some transfers that add up to a given difference in balances.

use super::deduction::{Interval, Precedence, Transfer};

/// A transfer that may or may not precede a read.
#[derive(Clone)]
pub(super) struct Candidate {
    pub read: usize,
    pub transfer: usize,
    interval: Interval,
    /// The effect of including it.
    pub flow: Transfer,
    /// An equal candidate that can always go first, and so must be included before this one.
    dominated_by: Option<usize>,
    /// Whether some solution excludes it, and whether some solution includes it.
    seen_with: [bool; 2],
    taken: bool,
}

/// An enumeration of solutions, which stops when further ones cannot force anything.
pub(super) struct SubsetSum {
    need: Vec<i64>,
    /// The amounts that each account can still lose and gain through the remaining candidates.
    capacity: Vec<[i64; 2]>,
    candidates: Vec<Candidate>,
    budget: u32,
    found: bool,
    /// Whether every candidate was seen both included and excluded, so that none is forced.
    is_saturated: bool,
}

impl Candidate {
    pub fn new((read, transfer): (usize, usize), interval: Interval, flow: Transfer) -> Candidate {
        Candidate { read, transfer, interval, flow, dominated_by: None, seen_with: [false; 2], taken: false }
    }
}

/// With more candidates, the search is skipped.
const MAX_CANDIDATES: usize = 500;

impl SubsetSum {
    /// Runs the search for at most `effort` steps. `need` is the difference in each account.
    pub fn new(need: Vec<i64>, candidates: Vec<Candidate>, effort: u32) -> SubsetSum {
        let effort = if candidates.len() > MAX_CANDIDATES { 0 } else { effort };
        let capacity = capacity(&candidates, need.len());
        let mut choices = SubsetSum { need, capacity, candidates, budget: effort, found: false, is_saturated: false };
        if (0..choices.need.len()).all(|account| choices.can_be_met(account)) {
            choices.candidates = in_search_order(choices.candidates, choices.need.len());
            choices.search(0);
        }
        choices
    }

    /// Returns the unused part of the budget.
    pub fn budget(&self) -> u32 {
        self.budget
    }

    /// Whether the search finished without a solution.
    pub fn is_infeasible(&self) -> bool {
        !self.found && self.budget > 0
    }

    /// Returns the facts that hold in all solutions, if the enumeration was complete.
    pub fn forced(&self) -> impl Iterator<Item = Precedence> {
        let is_exhaustive = self.found && self.budget > 0 && !self.is_saturated;
        let forced = self
            .candidates
            .iter()
            .filter(move |candidate| is_exhaustive && candidate.seen_with[0] != candidate.seen_with[1]);
        forced.map(|candidate| Precedence {
            read: candidate.read,
            transfer: candidate.transfer,
            precedes: candidate.seen_with[1],
        })
    }

    fn can_be_met(&self, account: usize) -> bool {
        let [loss, gain] = self.capacity[account];
        (-loss..=gain).contains(&self.need[account])
    }

    fn search(&mut self, next: usize) {
        if self.budget == 0 || self.is_saturated {
            return;
        }
        self.budget -= 1;
        let Some(candidate) = self.candidates.get(next) else { return self.record_solution() };
        let Transfer { from, to, amount } = candidate.flow;
        let is_late = candidate.dominated_by.is_some_and(|other| !self.candidates[other].taken);
        self.capacity[from][0] -= amount;
        self.capacity[to][1] -= amount;
        for taken in [false, true] {
            if taken && is_late {
                continue;
            }
            let moved = if taken { amount } else { 0 };
            self.need[from] += moved;
            self.need[to] -= moved;
            self.candidates[next].taken = taken;
            if self.can_be_met(from) && self.can_be_met(to) {
                self.search(next + 1);
            }
            self.need[from] -= moved;
            self.need[to] += moved;
        }
        self.capacity[from][0] += amount;
        self.capacity[to][1] += amount;
    }

    fn record_solution(&mut self) {
        self.found = true;
        for candidate in &mut self.candidates {
            candidate.seen_with[usize::from(candidate.taken)] = true;
        }
        self.is_saturated =
            !self.candidates.is_empty() && self.candidates.iter().all(|candidate| candidate.seen_with == [true; 2]);
    }
}

/// Returns the total that each account can lose and gain through the candidates.
pub(super) fn capacity(candidates: &[Candidate], accounts: usize) -> Vec<[i64; 2]> {
    let mut capacity = vec![[0; 2]; accounts];
    for Candidate { flow, .. } in candidates {
        capacity[flow.from][0] += flow.amount;
        capacity[flow.to][1] += flow.amount;
    }
    capacity
}

/// Groups the candidates by account, the account with the fewest first, so that dead ends show early.
fn in_search_order(mut open: Vec<Candidate>, accounts: usize) -> Vec<Candidate> {
    open.sort_by_key(|open| (open.read, open.flow, open.interval.call, open.interval.end()));
    let mut ordered: Vec<Candidate> = Vec::new();
    while !open.is_empty() {
        let mut counts = vec![0; accounts];
        open.iter().flat_map(|open| [open.flow.from, open.flow.to]).for_each(|account| counts[account] += 1);
        let touched = (0..accounts).filter(|&account| counts[account] > 0);
        let fewest = touched.min_by_key(|&account| counts[account]).expect("a candidate touches two accounts");
        let (here, rest): (Vec<Candidate>, Vec<Candidate>) =
            open.into_iter().partition(|open| open.flow.from == fewest || open.flow.to == fewest);
        open = rest;
        for mut candidate in here {
            let can_go_first = |other: &Candidate| {
                (other.read, other.flow) == (candidate.read, candidate.flow)
                    && other.interval.call <= candidate.interval.call
                    && other.interval.end() <= candidate.interval.end()
            };
            candidate.dominated_by = ordered.iter().rposition(can_go_first);
            ordered.push(candidate);
        }
    }
    ordered
}
