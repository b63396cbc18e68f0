//! The bank model: transfers between accounts, and transactions that read and set balances. If the initial balances are not
//! given, a history is valid if it is valid for some initial balances.

use machines::ledger::Ledger;
use text::{Diagnostic, text};

use super::Assumptions;
use super::balances;
use super::conflict::Cells;
use super::incremental::ParseOp;
use super::multi_register::{self, MicroOp};
use super::recorded::{RecordedOp, partition};
use crate::history::{EventNumber, History};
use crate::model::{CheckCase, Deduction, Model, TimedOp};
use crate::value::Value;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Op {
    Transaction(Vec<MicroOp<i64>>),
    Transfer { from: Value, to: Value, amount: i64 },
}

pub(super) struct BankModel {
    initial: Ledger<Value>,
}

impl Model for BankModel {
    type Op = Op;
    type State = Ledger<Value>;

    fn initial(&self) -> Ledger<Value> {
        self.initial.clone()
    }

    fn step(&self, state: &Ledger<Value>, op: &Op) -> Option<Ledger<Value>> {
        let mut next = state.clone();
        let fits = match op {
            Op::Transfer { from, to, amount } => next.transfer(from, to, *amount),
            Op::Transaction(micro_ops) => micro_ops.iter().all(|micro_op| match micro_op {
                MicroOp::Read(account, balance) => next.read(account, *balance),
                MicroOp::Write(account, balance) => {
                    next.set(account, *balance);
                    true
                }
            }),
        };
        fits.then_some(next)
    }

    fn converges(&self, op: &Op) -> bool {
        matches!(op, Op::Transaction(_))
    }

    fn is_read_only(&self, op: &Op) -> bool {
        matches!(op, Op::Transaction(micro_ops) if micro_ops.iter().all(MicroOp::is_read))
    }

    fn deduce(&self, timed_ops: &[TimedOp<Op>], keep_going: &mut dyn FnMut() -> bool) -> Option<Deduction> {
        if let Some((operation, ret)) = self.find_wrong_total(timed_ops) {
            return Some(Deduction::Violation(operation, ret, None));
        }
        balances::deduce(self, timed_ops, keep_going)
    }

    /// A transfer changes two accounts.
    fn estimate_distance(&self, state: &Ledger<Value>, op: &Op) -> u32 {
        let Op::Transaction(micro_ops) = op else { return 0 };
        let differs = |micro_op: &&MicroOp<i64>| matches!(micro_op, MicroOp::Read(account, balance) if !state.may_hold(account, *balance));
        (micro_ops.iter().filter(differs).count() as u32).div_ceil(2)
    }

    fn size_in_words(&self, state: &Ledger<Value>) -> usize {
        8 + state.len() as usize * 6
    }
}

impl BankModel {
    /// Finds the first read with a wrong total. Transfers preserve the total of the accounts that they touch.
    fn find_wrong_total(&self, timed_ops: &[TimedOp<Op>]) -> Option<(u32, EventNumber)> {
        let (mut known, totals) = self.totals(timed_ops)?;
        let other = totals.into_iter().find(|(_, _, sum)| *known.get_or_insert(*sum) != *sum);
        other.map(|(ret, operation, _)| (operation, ret))
    }

    /// If `operation` read a wrong total, returns the expected total, the read that established it (`None` if it follows
    /// from the initial balances), and the total that was read.
    pub(super) fn total_mismatch(&self, timed_ops: &[TimedOp<Op>], operation: u32) -> Option<(i64, Option<u32>, i64)> {
        let (known, totals) = self.totals(timed_ops)?;
        let (_, _, read) = *totals.iter().find(|(_, reader, _)| *reader == operation)?;
        let (_, first, sum) = *totals.first()?;
        let (sum, by) = known.map_or((sum, Some(first)), |known| (known, None));
        (sum != read).then_some((sum, by, read))
    }

    /// Returns the totals of the accounts that transfers touch, or `None` if some transaction sets a balance.
    fn totals(&self, timed_ops: &[TimedOp<Op>]) -> Option<Totals> {
        let mut touched: Vec<&Value> = Vec::new();
        let mut reads: Vec<(EventNumber, u32, &[MicroOp<i64>])> = Vec::new();
        for TimedOp { operation, op, ret, .. } in timed_ops {
            match op {
                Op::Transfer { from, to, .. } => touched.extend([from, to]),
                Op::Transaction(micro_ops) if micro_ops.iter().all(MicroOp::is_read) => {
                    reads.extend(ret.map(|ret| (ret, *operation, &micro_ops[..])));
                }
                Op::Transaction(_) => return None,
            }
        }
        touched.sort();
        touched.dedup();
        reads.sort_by_key(|(ret, ..)| *ret);
        let known = touched.iter().map(|account| self.initial.known_balance(account)).sum::<Option<i64>>();
        let totals = reads.into_iter().filter_map(|(ret, operation, micro_ops)| {
            let held = |account: &&Value| {
                micro_ops.iter().find_map(|micro_op| match micro_op {
                    MicroOp::Read(other, balance) if other == *account => Some(*balance),
                    _ => None,
                })
            };
            Some((ret, operation, touched.iter().map(held).sum::<Option<i64>>()?))
        });
        let totals = totals.collect();
        Some((known, totals))
    }
}

/// The initial total if it is known, and the return, operation and total of each full read, sorted by return.
type Totals = (Option<i64>, Vec<(EventNumber, u32, i64)>);

/// Each account is a cell.
impl Cells for BankModel {
    fn requirements(&self, op: &Op) -> Vec<(Value, Option<Value>)> {
        match op {
            Op::Transaction(micro_ops) => multi_register::external_reads(micro_ops)
                .map(|(account, sum)| (account.clone(), Some(Value::Int(*sum))))
                .collect(),
            // It needs sufficient funds, not one particular balance.
            Op::Transfer { from, to, amount } if *amount >= 0 && self.initial.may_exist(to) => {
                vec![(from.clone(), None)]
            }
            Op::Transfer { .. } => Vec::new(),
        }
    }

    fn value_of(&self, state: &Ledger<Value>, cell: &Value) -> Option<Value> {
        state.known_balance(cell).map(Value::Int)
    }

    fn may_write(&self, op: &Op, cell: &Value, value: &Value) -> Option<bool> {
        match op {
            Op::Transfer { from, to, .. } => (from == cell || to == cell).then_some(true),
            Op::Transaction(micro_ops) => micro_ops.iter().rev().find_map(|micro_op| match micro_op {
                MicroOp::Write(account, sum) if account == cell => Some(Value::Int(*sum) == *value),
                _ => None,
            }),
        }
    }
}

const USAGE_HINT: &str = "the bank model supports read (a map from account to balance), transfer (a map with :from, :to and :amount) and txn ([[:read a 1] [:write b 2]])";

impl ParseOp for BankModel {
    fn parse_op(recorded: &RecordedOp) -> Option<(Value, Op)> {
        parse_op(recorded).ok()?.map(|op| (Value::Nil, op))
    }
}

pub(super) fn build_case(history: &History, assumptions: &Assumptions) -> Result<CheckCase<BankModel>, Diagnostic> {
    Ok(CheckCase {
        model: model(assumptions)?,
        partitions: partition(history, |recorded| Ok(parse_op(recorded)?.map(|op| ((), op))))?,
    })
}

pub(super) fn model(assumptions: &Assumptions) -> Result<BankModel, Diagnostic> {
    let initial = match &assumptions.initial {
        None | Some(Value::Nil) => Ledger::unknown(),
        Some(value) => Ledger::new(parse_balances(value).ok_or_else(|| {
            Diagnostic::new(text!("expected account balances, found {value}"), "use a map from account to balance")
        })?),
    };
    Ok(BankModel { initial })
}

fn parse_op(recorded: &RecordedOp) -> Result<Option<Op>, Diagnostic> {
    match &*recorded.operation.function {
        "read" => match recorded.output {
            None | Some(Value::Nil) => Ok(None),
            Some(value) => {
                let reads = parse_balances(value)
                    .ok_or_else(|| recorded.error(text!("expected account balances, found {value}"), USAGE_HINT))?;
                let reads = reads.into_iter().map(|(account, balance)| MicroOp::Read(account, balance));
                Ok(Some(Op::Transaction(reads.collect())))
            }
        },
        "txn" => {
            let amount = |balance: Value| {
                balance
                    .as_int()
                    .ok_or_else(|| recorded.error(text!("expected an integer balance, found {balance}"), USAGE_HINT))
            };
            let micro_ops = multi_register::parse_op(recorded, true)?.into_iter().map(|micro_op| {
                Ok(match micro_op {
                    MicroOp::Read(account, balance) => MicroOp::Read(account, amount(balance)?),
                    MicroOp::Write(account, balance) => MicroOp::Write(account, amount(balance)?),
                })
            });
            let micro_ops: Vec<_> = micro_ops.collect::<Result<_, Diagnostic>>()?;
            Ok((!micro_ops.is_empty()).then_some(Op::Transaction(micro_ops)))
        }
        "transfer" => {
            let input = &recorded.operation.input;
            let field = |name| input.field(name).or_else(|| input.field(&format!(":{name}")));
            let fields = (field("from"), field("to"), field("amount").and_then(Value::as_int));
            let (Some(from), Some(to), Some(amount)) = fields else {
                return Err(
                    recorded.error(text!("expected a transfer with from, to and amount, found {input}"), USAGE_HINT)
                );
            };
            Ok(Some(Op::Transfer { from: from.clone(), to: to.clone(), amount }))
        }
        _ => Err(recorded.unknown_function(USAGE_HINT)),
    }
}

/// Parses `{account balance, …}`, or a list of balances whose accounts are numbered from 0.
fn parse_balances(value: &Value) -> Option<Vec<(Value, i64)>> {
    if let Some(list) = value.as_list() {
        return list.iter().zip(0..).map(|(balance, account)| Some((Value::Int(account), balance.as_int()?))).collect();
    }
    value.as_map()?.iter().map(|(account, balance)| Some((account.clone(), balance.as_int()?))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_op(operation: u32, at: EventNumber, balances: &[(i64, i64)]) -> TimedOp<Op> {
        let micro_ops = balances.iter().map(|(account, balance)| MicroOp::Read(Value::Int(*account), *balance));
        TimedOp { operation, session: 0, op: Op::Transaction(micro_ops.collect()), call: at, ret: Some(at + 1) }
    }

    fn transfer(operation: u32, from: i64, to: i64) -> TimedOp<Op> {
        let op = Op::Transfer { from: Value::Int(from), to: Value::Int(to), amount: 5 };
        TimedOp { operation, session: 0, op, call: 0, ret: None }
    }

    #[test]
    fn transfers_preserve_the_total() {
        let open = BankModel { initial: Ledger::unknown() };
        let known =
            BankModel { initial: Ledger::new([(1, 10), (2, 10), (3, 0)].map(|(id, sum)| (Value::Int(id), sum))) };
        let touched = || vec![transfer(0, 1, 2), transfer(1, 2, 1)];
        let with = |reads: &[TimedOp<Op>]| touched().into_iter().chain(reads.iter().cloned()).collect::<Vec<_>>();
        let balanced = with(&[parse_op(2, 10, &[(1, 15), (2, 5)]), parse_op(3, 20, &[(1, 10), (2, 10), (3, 7)])]);
        assert_eq!(
            (open.find_wrong_total(&balanced), known.find_wrong_total(&balanced)),
            (None, None),
            "no transfer touches account 3"
        );
        let unbalanced = with(&[parse_op(2, 10, &[(1, 15), (2, 6)]), parse_op(3, 20, &[(1, 10), (2, 10)])]);
        assert_eq!(open.find_wrong_total(&unbalanced), Some((3, 21)), "one of two is wrong");
        assert_eq!(known.find_wrong_total(&unbalanced), Some((2, 11)));
        let partly = with(&[parse_op(2, 10, &[(1, 15)]), parse_op(3, 20, &[(1, 10), (2, 10)])]);
        assert_eq!(open.find_wrong_total(&partly), None);
    }
    /// Generates a history in which each operation takes effect between its call and return. With `is_corrupted`, some reads
    /// have two balances swapped.
    fn random_history(seed: u64, operations: u64, is_corrupted: bool) -> Vec<TimedOp<Op>> {
        let mut counter = 0;
        let mut sample = |below: u64| {
            counter += 1;
            sim::random::fold(&[seed, counter]) % below
        };
        let mut state = Ledger::new((0..3).map(|account| (Value::Int(account), 6)));
        let (mut timed_ops, mut open): (Vec<TimedOp<Op>>, Vec<(usize, bool)>) = (Vec::new(), Vec::new());
        for event in 0..operations as u32 * 3 {
            if open.len() < 5 && sample(3) == 0 {
                let account = |number| Value::Int(number as i64);
                let (from, to, amount) = (account(sample(3)), account(sample(3)), 1 + sample(2) as i64);
                let op = if sample(3) == 0 { Op::Transaction(Vec::new()) } else { Op::Transfer { from, to, amount } };
                open.push((timed_ops.len(), false));
                timed_ops.push(TimedOp { operation: event, session: 0, op, call: event, ret: None });
                continue;
            }
            let Some(position) = (sample(5) as usize).checked_rem(open.len()) else { continue };
            let (timed_op, is_done) = open[position];
            if is_done {
                timed_ops[timed_op].ret = Some(event);
                open.remove(position);
            } else if let Op::Transaction(micro_ops) = &mut timed_ops[timed_op].op {
                let mut balances: Vec<i64> = state.balances().map(|(_, balance)| balance).collect();
                if is_corrupted && sample(4) == 0 {
                    balances.swap(0, 1);
                }
                *micro_ops =
                    (0..).zip(balances).map(|(account, balance)| MicroOp::Read(Value::Int(account), balance)).collect();
                open[position].1 = true;
            } else if let Op::Transfer { from, to, amount } = &timed_ops[timed_op].op {
                // A transfer without funds is retried, and may remain indeterminate.
                open[position].1 = state.transfer(from, to, *amount);
            }
        }
        timed_ops.retain(|timed_op| timed_op.ret.is_some() || matches!(timed_op.op, Op::Transfer { .. }));
        timed_ops
    }

    #[test]
    fn deduction_agrees_with_the_search() {
        use crate::linearizability;
        use crate::model::is_linearization;
        use crate::report::Verdict;

        let (mut legal, mut illegal, mut decided) = (0, 0, 0);
        for seed in 0..3_000 {
            let known = Ledger::new((0..3).map(|account| (Value::Int(account), 6)));
            let initial = if seed % 2 == 0 { known } else { Ledger::unknown() };
            let case = CheckCase {
                model: BankModel { initial },
                partitions: vec![random_history(seed, 4 + seed % 14, seed % 3 > 0)],
            };
            let holds = linearizability::check(&case, &mut |_| true).verdict == Verdict::Holds;
            *(if holds { &mut legal } else { &mut illegal }) += 1;
            match balances::deduce(&case.model, &case.partitions[0], &mut || true) {
                Some(Deduction::Order(order)) => {
                    assert!(
                        holds && is_linearization(&case.model, &case.partitions[0], &order),
                        "seed {seed}: {order:?}"
                    );
                }
                Some(Deduction::Violation(..)) => assert!(!holds, "seed {seed}"),
                None => continue,
            }
            decided += 1;
        }
        assert!(legal > 500 && illegal > 500 && decided > 2_000, "{legal} legal, {illegal} illegal, {decided} decided");
    }
}
