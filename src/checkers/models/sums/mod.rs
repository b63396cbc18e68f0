//! A bank's operations as balances and what moved them, from which an order follows mostly without a search.

mod choices;
mod deduction;
mod funds;
mod guesses;

use super::super::model::{Insight, Model, Task};
use super::super::value::Value;
use super::bank::{Accounts, Op};
use super::multi_register::Part;
use deduction::{Bank, Deed, Finding, Span, Transfer, find};
use itertools::Itertools;

/// Sums of so much never overflow.
const MOST: i64 = 1 << 40;

/// Works out from the balances which transfers came before each read, where all reads are of all accounts.
pub(super) fn insight(model: &Accounts, tasks: &[Task<Op>], keep_going: &mut dyn FnMut() -> bool) -> Option<Insight> {
    let mut accounts: Vec<&Value> = Vec::new();
    for task in tasks {
        match &task.op {
            Op::Transfer { from, to, .. } => accounts.extend([from, to]),
            Op::Transaction(parts) => accounts.extend(parts.iter().map(Part::key)),
        }
    }
    accounts.sort();
    accounts.dedup();
    let place = |account: &Value| accounts.binary_search(&account).expect("it is one of them");
    let tasks = tasks.iter().sorted_by_key(|task| task.call).collect_vec();
    let (mut transfers, mut reads) = (Vec::new(), Vec::new());
    // The tasks of both.
    let (mut moving, mut reading) = (Vec::new(), Vec::new());
    for task in tasks {
        let span = Span { call: task.call, until: task.until };
        match &task.op {
            Op::Transfer { from, to, amount } => {
                let amount = Some(*amount).filter(|amount| (0..MOST).contains(amount))?;
                transfers.push((span, Transfer { from: place(from), to: place(to), amount }));
                moving.push(task);
            }
            Op::Transaction(parts) => {
                let mut seen = vec![None; accounts.len()];
                for part in parts {
                    let Part::Read(account, balance) = part else { return None };
                    seen[place(account)] = Some(*balance).filter(|balance| (0..MOST).contains(balance));
                }
                reads.push((span, seen.into_iter().collect::<Option<Vec<i64>>>()?));
                reading.push(task);
            }
        }
    }
    let initial = model.initial();
    let initial: Option<Vec<i64>> = accounts.iter().map(|account| initial.known_balance(account)).collect();
    // Whoever was never read may have had enough.
    let initial = initial.or(Some(vec![MOST; accounts.len()]).filter(|_| reads.is_empty()));
    let operation = |deed: Deed| match deed {
        Deed::Transfer(place) => moving[place].operation,
        Deed::Read(place) => reading[place].operation,
    };
    Some(match find(&Bank { transfers, reads, initial }, keep_going)? {
        Finding::Wrong(read) => Insight::Illegal(reading[read].operation, reading[read].until?, None),
        Finding::Order(order) => Insight::Order(order.into_iter().map(operation).collect()),
    })
}
