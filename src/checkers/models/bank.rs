//! Accounts, transfers between them, and transactions that read and set some of them. Without initial balances, whatever
//! balances there could have been explain a history.

use machines::ledger::Ledger;
use text::text;

use super::super::history::{Complaint, EventNumber, History};
use super::super::model::{Case, Insight, Model, Task};
use super::super::value::Value;
use super::conflict::Cells;
use super::following::Reads;
use super::multi_register::{self, Part};
use super::sums;
use super::{Assumptions, Seen, parts};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Op {
    Transaction(Vec<Part<i64>>),
    Transfer { from: Value, to: Value, amount: i64 },
}

pub(super) struct Accounts {
    initial: Ledger<Value>,
}

impl Model for Accounts {
    type Op = Op;
    type State = Ledger<Value>;

    fn initial(&self) -> Ledger<Value> {
        self.initial.clone()
    }

    fn step(&self, state: &Ledger<Value>, op: &Op) -> Option<Ledger<Value>> {
        let mut next = state.clone();
        let fits = match op {
            Op::Transfer { from, to, amount } => next.transfer(from, to, *amount),
            Op::Transaction(parts) => parts.iter().all(|part| match part {
                Part::Read(account, balance) => next.read(account, *balance),
                Part::Write(account, balance) => {
                    next.set(account, *balance);
                    true
                }
            }),
        };
        fits.then_some(next)
    }

    fn settles(&self, op: &Op) -> bool {
        matches!(op, Op::Transaction(_))
    }

    fn observes(&self, op: &Op) -> bool {
        matches!(op, Op::Transaction(parts) if parts.iter().all(Part::is_read))
    }

    fn insight(&self, tasks: &[Task<Op>], keep_going: &mut dyn FnMut() -> bool) -> Option<Insight> {
        if let Some((operation, until)) = self.unbalanced(tasks) {
            return Some(Insight::Illegal(operation, until, None));
        }
        sums::insight(self, tasks, keep_going)
    }

    /// A transfer changes two accounts.
    fn apart(&self, state: &Ledger<Value>, op: &Op) -> u32 {
        let Op::Transaction(parts) = op else { return 0 };
        let differs =
            |part: &&Part<i64>| matches!(part, Part::Read(account, balance) if !state.may_hold(account, *balance));
        (parts.iter().filter(differs).count() as u32).div_ceil(2)
    }

    fn words(&self, state: &Ledger<Value>) -> usize {
        8 + state.len() as usize * 6
    }
}

impl Accounts {
    /// Transfers leave the sum of all accounts that they touch as it is: it is the same whenever all of these are read.
    fn unbalanced(&self, tasks: &[Task<Op>]) -> Option<(u32, EventNumber)> {
        let (mut known, sums) = self.sums(tasks)?;
        let other = sums.into_iter().find(|(_, _, sum)| *known.get_or_insert(*sum) != *sum);
        other.map(|(until, operation, _)| (operation, until))
    }

    /// What all accounts that were touched hold together, where a read found something else: that sum, who had read it if it
    /// was not known from the start, and what this one read.
    pub(super) fn other_sum(&self, tasks: &[Task<Op>], operation: u32) -> Option<(i64, Option<u32>, i64)> {
        let (known, sums) = self.sums(tasks)?;
        let (_, _, read) = *sums.iter().find(|(_, reader, _)| *reader == operation)?;
        let (_, first, sum) = *sums.first()?;
        let (sum, by) = known.map_or((sum, Some(first)), |known| (known, None));
        (sum != read).then_some((sum, by, read))
    }

    /// The sum of all accounts that transfers touch, if it is known from the start, and as it was read: when, by whom and how much,
    /// in the order of returns. None where accounts are also set.
    fn sums(&self, tasks: &[Task<Op>]) -> Option<Sums> {
        let mut moved: Vec<&Value> = Vec::new();
        let mut reads: Vec<(EventNumber, u32, &[Part<i64>])> = Vec::new();
        for Task { operation, op, until, .. } in tasks {
            match op {
                Op::Transfer { from, to, .. } => moved.extend([from, to]),
                Op::Transaction(parts) if parts.iter().all(Part::is_read) => {
                    reads.extend(until.map(|until| (until, *operation, &parts[..])));
                }
                Op::Transaction(_) => return None,
            }
        }
        moved.sort();
        moved.dedup();
        reads.sort_by_key(|(until, ..)| *until);
        let known = moved.iter().map(|account| self.initial.known_balance(account)).sum::<Option<i64>>();
        let sums = reads.into_iter().filter_map(|(until, operation, parts)| {
            let held = |account: &&Value| {
                parts.iter().find_map(|part| match part {
                    Part::Read(other, balance) if other == *account => Some(*balance),
                    _ => None,
                })
            };
            Some((until, operation, moved.iter().map(held).sum::<Option<i64>>()?))
        });
        let sums = sums.collect();
        Some((known, sums))
    }
}

type Sums = (Option<i64>, Vec<(EventNumber, u32, i64)>);

/// A cell an account.
impl Cells for Accounts {
    fn finds(&self, op: &Op) -> Vec<(Value, Option<Value>)> {
        match op {
            Op::Transaction(parts) => {
                multi_register::found(parts).map(|(account, sum)| (account.clone(), Some(Value::Int(*sum)))).collect()
            }
            // There has to be enough.
            Op::Transfer { from, to, amount } if *amount >= 0 && self.initial.may_exist(to) => {
                vec![(from.clone(), None)]
            }
            Op::Transfer { .. } => Vec::new(),
        }
    }

    fn held(&self, state: &Ledger<Value>, cell: &Value) -> Option<Value> {
        state.known_balance(cell).map(Value::Int)
    }

    fn may_leave(&self, op: &Op, cell: &Value, value: &Value) -> Option<bool> {
        match op {
            Op::Transfer { from, to, .. } => (from == cell || to == cell).then_some(true),
            Op::Transaction(parts) => parts.iter().rev().find_map(|part| match part {
                Part::Write(account, sum) if account == cell => Some(Value::Int(*sum) == *value),
                _ => None,
            }),
        }
    }
}

const HINT: &str = "the bank model supports read (a map from account to balance), transfer (a map with :from, :to and :amount) and txn ([[:read a 1] [:write b 2]])";

impl Reads for Accounts {
    fn read(seen: &Seen) -> Option<(Value, Op)> {
        read(seen).ok()?.map(|op| (Value::Nil, op))
    }
}

pub(super) fn case(history: &History, premises: &Assumptions) -> Result<Case<Accounts>, Complaint> {
    Ok(Case { model: model(premises)?, parts: parts(history, |seen| Ok(read(seen)?.map(|op| ((), op))))? })
}

pub(super) fn model(premises: &Assumptions) -> Result<Accounts, Complaint> {
    let initial = match &premises.initial {
        None | Some(Value::Nil) => Ledger::unknown(),
        Some(value) => Ledger::new(balances(value).ok_or_else(|| {
            Complaint::new(
                Default::default(),
                text!("expected account balances, found {value}"),
                "use a map from account to balance",
            )
        })?),
    };
    Ok(Accounts { initial })
}

fn read(seen: &Seen) -> Result<Option<Op>, Complaint> {
    match &*seen.operation.function {
        "read" => match seen.answered {
            None | Some(Value::Nil) => Ok(None),
            Some(value) => {
                let reads = balances(value)
                    .ok_or_else(|| seen.complains(text!("expected account balances, found {value}"), HINT))?;
                let reads = reads.into_iter().map(|(account, balance)| Part::Read(account, balance));
                Ok(Some(Op::Transaction(reads.collect())))
            }
        },
        "txn" => {
            let amount = |balance: Value| {
                balance
                    .as_int()
                    .ok_or_else(|| seen.complains(text!("expected an integer balance, found {balance}"), HINT))
            };
            let parts = multi_register::read(seen, true)?.into_iter().map(|part| {
                Ok(match part {
                    Part::Read(account, balance) => Part::Read(account, amount(balance)?),
                    Part::Write(account, balance) => Part::Write(account, amount(balance)?),
                })
            });
            let parts: Vec<_> = parts.collect::<Result<_, Complaint>>()?;
            Ok((!parts.is_empty()).then_some(Op::Transaction(parts)))
        }
        "transfer" => {
            let asked = &seen.operation.asked;
            let field = |name| asked.field(name).or_else(|| asked.field(&format!(":{name}")));
            let whole = (field("from"), field("to"), field("amount").and_then(Value::as_int));
            let (Some(from), Some(to), Some(amount)) = whole else {
                return Err(seen.complains(text!("expected a transfer with from, to and amount, found {asked}"), HINT));
            };
            Ok(Some(Op::Transfer { from: from.clone(), to: to.clone(), amount }))
        }
        _ => Err(seen.unknown_function(HINT)),
    }
}

/// `{account balance, …}`, or a list of balances whose accounts are numbered from 0.
fn balances(value: &Value) -> Option<Vec<(Value, i64)>> {
    if let Some(list) = value.as_list() {
        return list.iter().zip(0..).map(|(balance, account)| Some((Value::Int(account), balance.as_int()?))).collect();
    }
    value.as_map()?.iter().map(|(account, balance)| Some((account.clone(), balance.as_int()?))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(operation: u32, at: EventNumber, balances: &[(i64, i64)]) -> Task<Op> {
        let parts = balances.iter().map(|(account, balance)| Part::Read(Value::Int(*account), *balance));
        Task { operation, session: 0, op: Op::Transaction(parts.collect()), call: at, until: Some(at + 1) }
    }

    fn transfer(operation: u32, from: i64, to: i64) -> Task<Op> {
        let op = Op::Transfer { from: Value::Int(from), to: Value::Int(to), amount: 5 };
        Task { operation, session: 0, op, call: 0, until: None }
    }

    #[test]
    fn what_is_there_in_all_neither_grows_nor_shrinks() {
        let open = Accounts { initial: Ledger::unknown() };
        let known =
            Accounts { initial: Ledger::new([(1, 10), (2, 10), (3, 0)].map(|(id, sum)| (Value::Int(id), sum))) };
        let moved = || vec![transfer(0, 1, 2), transfer(1, 2, 1)];
        let with = |reads: &[Task<Op>]| moved().into_iter().chain(reads.iter().cloned()).collect::<Vec<_>>();
        let fair = with(&[read(2, 10, &[(1, 15), (2, 5)]), read(3, 20, &[(1, 10), (2, 10), (3, 7)])]);
        assert_eq!((open.unbalanced(&fair), known.unbalanced(&fair)), (None, None), "nothing moves 3's");
        let unfair = with(&[read(2, 10, &[(1, 15), (2, 6)]), read(3, 20, &[(1, 10), (2, 10)])]);
        assert_eq!(open.unbalanced(&unfair), Some((3, 21)), "one of two is wrong");
        assert_eq!(known.unbalanced(&unfair), Some((2, 11)));
        let partly = with(&[read(2, 10, &[(1, 15)]), read(3, 20, &[(1, 10), (2, 10)])]);
        assert_eq!(open.unbalanced(&partly), None);
    }
    /// What a few clients see, each doing its transfer or read at some moment while it is open; where an answer is to be wrong,
    /// two balances have changed places.
    fn history(seed: u64, operations: u64, is_wrong: bool) -> Vec<Task<Op>> {
        let mut drawn = 0;
        let mut draw = |below: u64| {
            drawn += 1;
            sim::random::fold(&[seed, drawn]) % below
        };
        let mut state = Ledger::new((0..3).map(|account| (Value::Int(account), 6)));
        let (mut tasks, mut open): (Vec<Task<Op>>, Vec<(usize, bool)>) = (Vec::new(), Vec::new());
        for event in 0..operations as u32 * 3 {
            if open.len() < 5 && draw(3) == 0 {
                let account = |number| Value::Int(number as i64);
                let (from, to, amount) = (account(draw(3)), account(draw(3)), 1 + draw(2) as i64);
                let op = if draw(3) == 0 { Op::Transaction(Vec::new()) } else { Op::Transfer { from, to, amount } };
                open.push((tasks.len(), false));
                tasks.push(Task { operation: event, session: 0, op, call: event, until: None });
                continue;
            }
            let Some(place) = (draw(5) as usize).checked_rem(open.len()) else { continue };
            let (task, is_done) = open[place];
            if is_done {
                tasks[task].until = Some(event);
                open.remove(place);
            } else if let Op::Transaction(parts) = &mut tasks[task].op {
                let mut seen: Vec<i64> = state.balances().map(|(_, balance)| balance).collect();
                if is_wrong && draw(4) == 0 {
                    seen.swap(0, 1);
                }
                *parts = (0..).zip(seen).map(|(account, balance)| Part::Read(Value::Int(account), balance)).collect();
                open[place].1 = true;
            } else if let Op::Transfer { from, to, amount } = &tasks[task].op {
                // Whoever has too little waits, and at the end perhaps nobody is told.
                open[place].1 = state.transfer(from, to, *amount);
            }
        }
        tasks.retain(|task| task.until.is_some() || matches!(task.op, Op::Transfer { .. }));
        tasks
    }

    #[test]
    fn what_balances_tell_is_what_a_search_finds() {
        use crate::linearizability;
        use crate::model::explains;
        use crate::report::Verdict;

        let (mut legal, mut illegal, mut told) = (0, 0, 0);
        for seed in 0..3_000 {
            let known = Ledger::new((0..3).map(|account| (Value::Int(account), 6)));
            let initial = if seed % 2 == 0 { known } else { Ledger::unknown() };
            let case = Case { model: Accounts { initial }, parts: vec![history(seed, 4 + seed % 14, seed % 3 > 0)] };
            let holds = linearizability::judge(&case, &mut |_| true).verdict == Verdict::Holds;
            *(if holds { &mut legal } else { &mut illegal }) += 1;
            match sums::insight(&case.model, &case.parts[0], &mut || true) {
                Some(Insight::Order(order)) => {
                    assert!(holds && explains(&case.model, &case.parts[0], &order), "seed {seed}: {order:?}");
                }
                Some(Insight::Illegal(..)) => assert!(!holds, "seed {seed}"),
                None => continue,
            }
            told += 1;
        }
        assert!(legal > 500 && illegal > 500 && told > 2_000, "{legal} legal, {illegal} illegal, {told} told");
    }
}
