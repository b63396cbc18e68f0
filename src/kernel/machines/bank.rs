//! Bank accounts with transfers, writes and reads: the state of two-phase commit's participants.

use std::fmt;

use litemap::LiteMap;
use text::{Inspect, Text, text};

pub const INITIAL_BALANCE: i64 = 100;
/// The largest amount or balance that a transaction may name.
const MAX_AMOUNT: i64 = 1_000_000;

/// An account, named by a letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Account(pub u8);

/// An atomic operation on one or more accounts.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Transaction {
    Transfer {
        from: Account,
        to: Account,
        amount: i64,
    },
    /// Sets some accounts, and may read others.
    Write {
        values: Vec<(Account, i64)>,
        read: Vec<Account>,
    },
    Read(Vec<Account>),
}

/// The part of a transaction that affects one account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Step {
    /// Fails if the balance would become negative.
    Add(i64),
    Set(i64),
    Get,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Cell")]
pub struct AccountState {
    pub balance: i64,
    /// The number of changes so far.
    pub version: u32,
}

/// A planned change that has not been applied yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Change {
    pub account: Account,
    pub after: AccountState,
    pub by: i64,
    /// Whether it is part of a transfer, which conserves the total.
    pub moves: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Bank {
    /// The accounts that have changed; the others have the initial balance.
    cells: LiteMap<Account, AccountState>,
}

/// A withdrawal would make a balance negative.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is not enough money")]
pub struct InsufficientFunds;

impl Bank {
    pub fn state(&self, account: Account) -> AccountState {
        self.cells.get(&account).copied().unwrap_or(AccountState { balance: INITIAL_BALANCE, version: 0 })
    }

    /// Computes the change that a step would make; `None` for a read.
    ///
    /// # Errors
    /// The balance would become negative.
    pub fn plan(&self, account: Account, step: Step) -> Result<Option<Change>, InsufficientFunds> {
        let AccountState { balance, version } = self.state(account);
        let (after, moves) = match step {
            Step::Get => return Ok(None),
            Step::Set(value) => (value, false),
            Step::Add(amount) if balance + amount < 0 => return Err(InsufficientFunds),
            Step::Add(amount) => (balance + amount, true),
        };
        let new_state = AccountState { balance: after, version: version + 1 };
        Ok(Some(Change { account, after: new_state, by: after - balance, moves }))
    }

    pub fn apply(&mut self, change: &Change) {
        self.cells.insert(change.account, change.after);
    }
}

impl Account {
    /// # Errors
    /// The text is not a single letter from a to z.
    pub fn parse(text: &str) -> Result<Account, Text> {
        match text.as_bytes() {
            [letter @ b'a'..=b'z'] => Ok(Account(letter - b'a')),
            _ => Err(text!("invalid account `{text}`: an account is one letter from a to z")),
        }
    }
}

impl Transaction {
    /// Returns the steps, sorted by account.
    pub fn steps(&self) -> Vec<(Account, Step)> {
        let mut steps = self.statements();
        steps.sort_by_key(|(account, _)| *account);
        steps
    }

    /// Returns the steps in the order in which they were written.
    pub fn statements(&self) -> Vec<(Account, Step)> {
        match self {
            Transaction::Transfer { from, to, amount } => vec![(*from, Step::Add(-amount)), (*to, Step::Add(*amount))],
            Transaction::Write { values, read } => {
                let set = values.iter().map(|(account, value)| (*account, Step::Set(*value)));
                set.chain(read.iter().map(|account| (*account, Step::Get))).collect()
            }
            Transaction::Read(accounts) => accounts.iter().map(|account| (*account, Step::Get)).collect(),
        }
    }

    /// Parses the script syntax, such as `transfer a b 30`.
    ///
    /// # Errors
    /// The syntax is invalid, or an account appears twice.
    pub fn parse(text: &str) -> Result<Transaction, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let (verb, rest) = words.split_first().unwrap_or((&"", &[]));
        let transaction = match (*verb, rest) {
            ("transfer", [from, to, amount]) => {
                let (from, to, amount) = (Account::parse(from)?, Account::parse(to)?, parse_amount(amount)?);
                if from == to || amount == 0 {
                    return Err(text!("a transfer needs two different accounts and an amount above zero"));
                }
                Transaction::Transfer { from, to, amount }
            }
            ("write", rest) => {
                let read_index = rest.iter().position(|word| *word == "read");
                let (set, read) = rest.split_at(read_index.unwrap_or(rest.len()));
                if set.is_empty() || !set.len().is_multiple_of(2) || read.len() == 1 {
                    return Err(text!("invalid transaction `{text}`: expected `write a 1 b 2` or `write a 1 read b`"));
                }
                let pairs = set.chunks(2).map(|pair| Ok((Account::parse(pair[0])?, parse_amount(pair[1])?)));
                let values = pairs.collect::<Result<_, Text>>()?;
                Transaction::Write { values, read: parse_accounts(read.get(1..).unwrap_or_default())? }
            }
            ("read", rest) if !rest.is_empty() => Transaction::Read(parse_accounts(rest)?),
            _ => {
                return Err(text!(
                    "invalid transaction `{text}`: expected `transfer a b 30`, `write a 1 b 2` or `read a b`"
                ));
            }
        };
        let steps = transaction.steps();
        match steps.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            Some(pair) => Err(text!("account {account} appears twice", account = pair[0].0)),
            None => Ok(transaction),
        }
    }
}

fn parse_accounts(words: &[&str]) -> Result<Vec<Account>, Text> {
    words.iter().map(|word| Account::parse(word)).collect()
}

fn parse_amount(text: &str) -> Result<i64, Text> {
    match text.parse::<i64>() {
        Ok(amount) if (0..=MAX_AMOUNT).contains(&amount) => Ok(amount),
        _ => Err(text!("invalid amount `{text}`: expected an integer from 0 to {max}", max = MAX_AMOUNT)),
    }
}

text::inspect_as_display!(Account);

impl fmt::Display for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", char::from(b'a' + self.0 % 26))
    }
}

impl fmt::Display for Transaction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Transaction::Transfer { from, to, amount } => write!(f, "transfer {from} {to} {amount}"),
            Transaction::Write { values, read } => {
                f.write_str("write")?;
                values.iter().try_for_each(|(account, value)| write!(f, " {account} {value}"))?;
                f.write_str(if read.is_empty() { "" } else { " read" })?;
                read.iter().try_for_each(|account| write!(f, " {account}"))
            }
            Transaction::Read(accounts) => {
                f.write_str("read")?;
                accounts.iter().try_for_each(|account| write!(f, " {account}"))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn transactions_round_trip_through_text() {
        for line in ["transfer a b 30", "write a 1 b 2", "write a 1 read b c", "read a b", "read z"] {
            assert_eq!(Transaction::parse(line).expect(line).to_string(), line);
        }
        let invalid = [
            "",
            "transfer a a 3",
            "transfer a b",
            "transfer a b -1",
            "write",
            "write a",
            "write a 1 read",
            "write read a",
            "write a 1 read a",
            "read",
            "read A",
            "read a a",
            "pay",
        ];
        for line in invalid {
            assert!(Transaction::parse(line).is_err(), "{line}");
        }
    }

    #[test]
    fn a_transfer_keeps_the_sum_and_never_overdraws() {
        let mut bank = Bank::default();
        let sum = |bank: &Bank| (0..3).map(|letter| bank.state(Account(letter)).balance).sum::<i64>();
        for (line, succeeds) in [("transfer a b 30", true), ("transfer a c 71", false), ("transfer b c 130", true)] {
            let transaction = Transaction::parse(line).expect(line);
            let plans: Result<Vec<_>, _> =
                transaction.steps().iter().map(|(account, step)| bank.plan(*account, *step)).collect();
            assert_eq!(plans.is_ok(), succeeds, "{line}");
            plans.iter().flatten().flatten().for_each(|change| bank.apply(change));
            assert_eq!(sum(&bank), 3 * INITIAL_BALANCE, "{line}");
        }
        assert_eq!(bank.state(Account(1)), AccountState { balance: 0, version: 2 });
    }
}
