//! Which of some transfers make up for a difference between balances.

use super::deduction::{Claim, Span, Transfer};

/// A transfer that may have come before a read or not.
#[derive(Clone)]
pub(super) struct Open {
    pub read: usize,
    pub transfer: usize,
    span: Span,
    /// What choosing it moves.
    pub flow: Transfer,
    /// One that is equal and can always go first.
    after: Option<usize>,
    /// Whether a choice that fits leaves it out, and whether one takes it.
    seen: [bool; 2],
    taken: bool,
}

/// All choices that make up for a difference, as far as they tell something.
pub(super) struct Choices {
    need: Vec<i64>,
    /// What the accounts can still lose and gain.
    room: Vec<[i64; 2]>,
    open: Vec<Open>,
    left: u32,
    found: bool,
    /// Nothing is to be learned any more.
    over: bool,
}

impl Open {
    pub fn new((read, transfer): (usize, usize), span: Span, flow: Transfer) -> Open {
        Open { read, transfer, span, flow, after: None, seen: [false; 2], taken: false }
    }
}

/// Of more nothing is tried.
const MOST_OPEN: usize = 500;

impl Choices {
    pub fn new(need: Vec<i64>, open: Vec<Open>, effort: u32) -> Choices {
        let effort = if open.len() > MOST_OPEN { 0 } else { effort };
        let room = room(&open, need.len());
        let mut choices = Choices { need, room, open, left: effort, found: false, over: false };
        if (0..choices.need.len()).all(|account| choices.can_be_met(account)) {
            choices.open = in_turn(choices.open, choices.need.len());
            choices.go_on(0);
        }
        choices
    }

    /// How many were not tried of those that might have been.
    pub fn left(&self) -> u32 {
        self.left
    }

    /// None fits.
    pub fn is_wrong(&self) -> bool {
        !self.found && self.left > 0
    }

    /// What is the same in all choices.
    pub fn forced(&self) -> impl Iterator<Item = Claim> {
        let whole = self.found && self.left > 0 && !self.over;
        let forced = self.open.iter().filter(move |open| whole && open.seen[0] != open.seen[1]);
        forced.map(|open| Claim { read: open.read, transfer: open.transfer, came: open.seen[1] })
    }

    fn can_be_met(&self, account: usize) -> bool {
        let [loss, gain] = self.room[account];
        (-loss..=gain).contains(&self.need[account])
    }

    fn go_on(&mut self, next: usize) {
        if self.left == 0 || self.over {
            return;
        }
        self.left -= 1;
        let Some(open) = self.open.get(next) else { return self.note() };
        let Transfer { from, to, amount } = open.flow;
        let is_late = open.after.is_some_and(|other| !self.open[other].taken);
        self.room[from][0] -= amount;
        self.room[to][1] -= amount;
        for taken in [false, true] {
            if taken && is_late {
                continue;
            }
            let moved = if taken { amount } else { 0 };
            self.need[from] += moved;
            self.need[to] -= moved;
            self.open[next].taken = taken;
            if self.can_be_met(from) && self.can_be_met(to) {
                self.go_on(next + 1);
            }
            self.need[from] -= moved;
            self.need[to] += moved;
        }
        self.room[from][0] += amount;
        self.room[to][1] += amount;
    }

    /// All differences are made up for.
    fn note(&mut self) {
        self.found = true;
        for open in &mut self.open {
            open.seen[usize::from(open.taken)] = true;
        }
        self.over = !self.open.is_empty() && self.open.iter().all(|open| open.seen == [true; 2]);
    }
}

/// What so many accounts can lose and gain.
pub(super) fn room(open: &[Open], accounts: usize) -> Vec<[i64; 2]> {
    let mut room = vec![[0; 2]; accounts];
    for Open { flow, .. } in open {
        room[flow.from][0] += flow.amount;
        room[flow.to][1] += flow.amount;
    }
    room
}

/// Account after account, the one with the fewest first, so that it shows early what does not fit.
fn in_turn(mut open: Vec<Open>, accounts: usize) -> Vec<Open> {
    open.sort_by_key(|open| (open.read, open.flow, open.span.call, open.span.end()));
    let mut turn: Vec<Open> = Vec::new();
    while !open.is_empty() {
        let mut counts = vec![0; accounts];
        open.iter().flat_map(|open| [open.flow.from, open.flow.to]).for_each(|account| counts[account] += 1);
        let touched = (0..accounts).filter(|&account| counts[account] > 0);
        let fewest = touched.min_by_key(|&account| counts[account]).expect("each has two");
        let (here, rest): (Vec<Open>, Vec<Open>) =
            open.into_iter().partition(|open| open.flow.from == fewest || open.flow.to == fewest);
        open = rest;
        for mut one in here {
            let can_go_first = |other: &Open| {
                (other.read, other.flow) == (one.read, one.flow)
                    && other.span.call <= one.span.call
                    && other.span.end() <= one.span.end()
            };
            one.after = turn.iter().rposition(can_go_first);
            turn.push(one);
        }
    }
    turn
}
