//! Locks, as they were made anew after Nacos 3.1: whoever has one is known, may take it again, and is followed by who waited longest. Time
//! is no matter of the log: what is not renewed is ended by an entry of its own.

use litemap::LiteMap;
use machines::key_value::Word;
use sim::NodeId;
use text::Inspect;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Locks {
    pub held: LiteMap<Word, Lock>,
    /// Counts all that were ever given.
    granted: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Lock {
    pub holder: Claimant,
    pub token: u64,
    /// In the order in which they asked.
    pub waiting: Vec<Claimant>,
    /// The flaw: when it ends, by the clock of the server that was asked.
    pub ends: i64,
}

/// A client, and each request by which it has taken the lock: it gives it back as often.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Claimant {
    pub client: NodeId,
    pub requests: Vec<u64>,
}

/// What became of a lock, for the claims.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum News {
    Granted {
        to: NodeId,
        token: u64,
    },
    /// By a client, or because nobody had renewed it.
    Released {
        token: u64,
        by: Option<NodeId>,
    },
}

impl Locks {
    /// The token under which the client has it, or none where it waits.
    pub fn take(&mut self, name: &Word, client: NodeId, request: u64, ends: i64, news: &mut Vec<News>) -> Option<u64> {
        let claimant = Claimant { client, requests: vec![request] };
        let Some(lock) = self.held.get_mut(name) else {
            return Some(self.give(name, claimant, Vec::new(), ends, news));
        };
        let is_holder = lock.holder.client == client;
        let known =
            if is_holder { Some(&mut lock.holder) } else { lock.waiting.iter_mut().find(|one| one.client == client) };
        match known {
            Some(known) if known.requests.contains(&request) => {}
            Some(known) => known.requests.push(request),
            None => lock.waiting.push(claimant),
        }
        is_holder.then_some(lock.token)
    }

    fn give(&mut self, name: &Word, holder: Claimant, waiting: Vec<Claimant>, ends: i64, news: &mut Vec<News>) -> u64 {
        self.granted += 1;
        let token = self.granted;
        news.push(News::Granted { to: holder.client, token });
        self.held.insert(name.clone(), Lock { holder, token, waiting, ends });
        token
    }

    /// Whether the client had it, or waited for it, by this request.
    pub fn give_back(
        &mut self,
        name: &Word,
        client: NodeId,
        request: u64,
        checks_owner: bool,
        news: &mut Vec<News>,
    ) -> bool {
        let Some(lock) = self.held.get_mut(name) else { return false };
        let token = lock.token;
        if !checks_owner {
            return self.release(name, token, Some(client), news);
        }
        let everyone = [&mut lock.holder].into_iter().chain(&mut lock.waiting);
        let Some(claimant) = everyone.into_iter().find(|one| one.client == client) else { return false };
        let before = claimant.requests.len();
        claimant.requests.retain(|known| *known != request);
        let was_known = claimant.requests.len() < before;
        lock.waiting.retain(|waiting| !waiting.requests.is_empty());
        if lock.holder.requests.is_empty() {
            self.release(name, token, Some(client), news);
        }
        was_known
    }

    pub fn of(&self, client: NodeId) -> impl Iterator<Item = (&Word, &Lock)> {
        self.held.iter().filter(move |(_, lock)| lock.holder.client == client)
    }

    /// It is over, if it is still the same; the next in line has it.
    pub fn release(&mut self, name: &Word, token: u64, by: Option<NodeId>, news: &mut Vec<News>) -> bool {
        let Some(lock) = self.held.get(name).filter(|lock| lock.token == token) else { return false };
        let (mut waiting, ends) = (lock.waiting.clone(), lock.ends);
        self.held.remove(name);
        news.push(News::Released { token, by });
        if !waiting.is_empty() {
            let next = waiting.remove(0);
            self.give(name, next, waiting, ends, news);
        }
        true
    }

    /// The flaw: whoever applies the entry looks at its own clock.
    pub fn end_by_clock(&mut self, name: &Word, clock: i64, news: &mut Vec<News>) {
        if let Some(lock) = self.held.get(name).filter(|lock| clock >= lock.ends) {
            let token = lock.token;
            self.release(name, token, None, news);
        }
    }

    pub fn encode(&self) -> String {
        let claimant = |one: &Claimant| {
            let requests: Vec<String> = one.requests.iter().map(ToString::to_string).collect();
            format!(" {}:{}", one.client.0, requests.join(","))
        };
        let mut text = format!("locks {}\n", self.granted);
        for (name, lock) in &self.held {
            text += &format!("lock {name} {} {}", lock.token, lock.ends);
            text.extend([&lock.holder].into_iter().chain(&lock.waiting).map(claimant));
            text.push('\n');
        }
        text
    }

    /// One line of the above.
    pub fn read(&mut self, words: &[&str]) -> Option<()> {
        match words {
            ["locks", granted] => self.granted = granted.parse().ok()?,
            ["lock", name, token, ends, claimants @ ..] => {
                let claimant = |text: &&str| {
                    let (client, requests) = text.split_once(':')?;
                    let requests = requests.split(',').map(|request| request.parse().ok()).collect::<Option<_>>()?;
                    Some(Claimant { client: NodeId(client.parse().ok()?), requests })
                };
                let mut waiting = claimants.iter().map(claimant).collect::<Option<Vec<Claimant>>>()?;
                let holder = (!waiting.is_empty()).then(|| waiting.remove(0))?;
                let lock = Lock { holder, token: token.parse().ok()?, waiting, ends: ends.parse().ok()? };
                self.held.insert((*name).into(), lock);
            }
            _ => {}
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_asks_first_has_it_and_may_take_it_again() {
        let (mut locks, mut news, printer) = (Locks::default(), Vec::new(), Word::from("printer"));
        let mut take = |client, request| locks.take(&printer, NodeId(client), request, 0, &mut news);
        assert_eq!(
            [take(1, 1), take(2, 1), take(3, 1), take(1, 2), take(1, 2)],
            [Some(1), None, None, Some(1), Some(1)]
        );
        let mut copy = Locks::default();
        locks.encode().lines().for_each(|line| copy.read(&line.split(' ').collect::<Vec<_>>()).expect("it reads"));
        assert_eq!(copy, locks);
        let mut back = |client, request| locks.give_back(&printer, NodeId(client), request, true, &mut news);
        assert_eq!([back(4, 1), back(1, 2), back(1, 2), back(3, 1), back(1, 1)], [false, true, false, true, true]);
        assert_eq!(locks.held.get(&printer).map(|lock| (lock.holder.client, lock.token)), Some((NodeId(2), 2)));
        assert!(!locks.release(&printer, 1, None, &mut news) && locks.release(&printer, 2, None, &mut news));
        assert!(locks.held.is_empty());
    }
}
