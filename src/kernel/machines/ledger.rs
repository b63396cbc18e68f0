//! The checker's model of bank accounts: transfers conserve the total, and balances are never negative. Initial balances
//! may be unknown; an operation is then allowed if some initial balances allow it.

use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ledger<K> {
    /// Whether unlisted accounts exist, with any non-negative balance.
    allows_unknown_accounts: bool,
    accounts: BTreeMap<K, Balance>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Balance {
    Exactly(i64),
    /// A lower bound for an account that was never read or set. For unlisted accounts the bound is zero.
    AtLeast(i64),
}

impl<K: Ord + Clone> Ledger<K> {
    /// Creates a ledger with exactly these accounts.
    pub fn new(balances: impl IntoIterator<Item = (K, i64)>) -> Ledger<K> {
        let mut accounts = BTreeMap::new();
        accounts.extend(balances.into_iter().map(|(account, balance)| (account, Balance::Exactly(balance))));
        Ledger { allows_unknown_accounts: false, accounts }
    }

    /// Creates a ledger in which any account may exist, with any non-negative balance.
    pub fn unknown() -> Ledger<K> {
        Ledger { allows_unknown_accounts: true, accounts: BTreeMap::new() }
    }

    /// Returns the balances that are known exactly.
    pub fn balances(&self) -> impl Iterator<Item = (&K, i64)> {
        self.accounts.iter().filter_map(|(account, balance)| match balance {
            Balance::Exactly(balance) => Some((account, *balance)),
            Balance::AtLeast(_) => None,
        })
    }

    /// Returns the number of accounts with a known balance or lower bound.
    pub fn len(&self) -> u64 {
        self.accounts.len() as u64
    }

    pub fn is_empty(&self) -> bool {
        self.accounts.is_empty()
    }

    pub fn may_exist(&self, account: &K) -> bool {
        self.allows_unknown_accounts || self.accounts.contains_key(account)
    }

    /// Returns whether the account can have this balance, and if so fixes it.
    pub fn read(&mut self, account: &K, balance: i64) -> bool {
        if let Some(known) = self.known_balance(account) {
            return known == balance;
        }
        let is_possible = self.may_hold(account, balance);
        if is_possible {
            self.set(account, balance);
        }
        is_possible
    }

    pub fn known_balance(&self, account: &K) -> Option<i64> {
        match self.accounts.get(account) {
            Some(Balance::Exactly(known)) => Some(*known),
            _ => None,
        }
    }

    pub fn may_hold(&self, account: &K, balance: i64) -> bool {
        match self.accounts.get(account) {
            Some(Balance::Exactly(known)) => *known == balance,
            Some(Balance::AtLeast(least)) => *least <= balance,
            None => self.allows_unknown_accounts && balance >= 0,
        }
    }

    pub fn set(&mut self, account: &K, balance: i64) {
        self.accounts.insert(account.clone(), Balance::Exactly(balance));
    }

    /// Transfers an amount if both accounts may exist and the source may cover it. Returns whether it did.
    pub fn transfer(&mut self, from: &K, to: &K, amount: i64) -> bool {
        let exist = self.may_exist(from) && self.may_exist(to);
        let overflows =
            |(Balance::Exactly(balance) | Balance::AtLeast(balance)): &Balance| balance.checked_add(amount).is_none();
        if !exist || amount < 0 || from != to && self.accounts.get(to).is_some_and(overflows) {
            return false;
        }
        let left = match self.accounts.get(from) {
            Some(Balance::Exactly(balance)) if *balance < amount => return false,
            Some(Balance::Exactly(balance)) => Balance::Exactly(balance - amount),
            Some(Balance::AtLeast(least)) => Balance::AtLeast((least - amount).max(0)),
            None => Balance::AtLeast(0),
        };
        self.accounts.insert(from.clone(), left);
        let (Balance::Exactly(balance) | Balance::AtLeast(balance)) =
            self.accounts.entry(to.clone()).or_insert(Balance::AtLeast(0));
        *balance += amount;
        for account in [from, to] {
            if self.accounts.get(account) == Some(&Balance::AtLeast(0)) {
                self.accounts.remove(account);
            }
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::Ledger;

    #[test]
    fn transfers_conserve_the_total() {
        let mut ledger = Ledger::new([("a", 10), ("b", 0)]);
        assert!(ledger.transfer(&"a", &"b", 7) && !ledger.transfer(&"a", &"b", 4) && !ledger.transfer(&"a", &"c", 1));
        assert!(ledger.transfer(&"a", &"a", 3) && !ledger.transfer(&"a", &"a", 4) && !ledger.transfer(&"b", &"a", -1));
        assert_eq!(ledger, Ledger::new([("a", 3), ("b", 7)]));
        assert!(ledger.read(&"b", 7) && !ledger.read(&"b", 0) && !ledger.read(&"c", 0));
        assert!(Ledger::new([("a", 1), ("b", i64::MAX)]).transfer(&"b", &"b", 1));
        assert!(!Ledger::new([("a", 1), ("b", i64::MAX)]).transfer(&"a", &"b", 1));
    }

    #[test]
    fn a_set_balance_is_read_back() {
        let mut ledger = Ledger::new([("a", 10)]);
        ledger.set(&"b", 5);
        assert!(ledger.read(&"a", 10) && ledger.read(&"b", 5) && !ledger.read(&"b", 0));
    }

    #[test]
    fn initial_balances_are_inferred_from_later_reads() {
        let after = |balance: i64| {
            let mut ledger = Ledger::unknown();
            let moved =
                ledger.transfer(&"a", &"b", 5) && ledger.transfer(&"b", &"a", 2) && ledger.transfer(&"a", &"a", 4);
            assert!(moved && ledger.balances().next().is_none());
            ledger.read(&"a", balance).then_some(ledger)
        };
        assert_eq!((after(3), after(0)), (None, None), "the last transfer needs a balance of 4");
        assert_eq!(after(7).map(|mut ledger| ledger.read(&"b", 2)), Some(false), "b received 5 and sent 2");
        let mut ledger = after(4).expect("the lowest possible balance");
        assert!(ledger.read(&"a", 4) && !ledger.read(&"a", 9), "the read fixed the balance");
        assert!(ledger.read(&"b", 3) && ledger.read(&"c", 0), "other balances are still unknown");
        assert!(!ledger.read(&"d", -1), "balances are never negative");
    }
}
