//! What one state cannot tell, remembered for the claims.

use litemap::LiteMap;
use machines::key_value::Word;
use services::Address;
use sim::{Judgements, NodeId, Span, Time, What, Witness};
use text::{Text, text};

use super::Consul;
use super::store::{Store, Turn};

/// What nodes tell the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    Raft(raft::Output<Store>),
    Service(services::Output),
    /// A server does not tell callers of this instance any more.
    Dropped(Address),
    /// A server has performed that somebody has a key or that nobody has, at this time of its clock.
    LockChanged {
        turn: Turn,
        at: Time,
        leader_term: Option<u32>,
    },
    /// The resource took a write of somebody who has had the lock since this index, or refused it.
    Written {
        since: u64,
        is_accepted: bool,
    },
}

/// The claims that are judged here, as things happen.
#[derive(Clone, Copy)]
pub enum Judged {
    Holders,
    Indexes,
    Delays,
    Accepted,
    Refused,
}

/// A key that a leader has to leave alone.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Delay {
    leader: NodeId,
    term: u32,
    key: Word,
    until: Time,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub raft: raft::Ghost,
    pub services: services::Ghost,
    /// The newest turn of each key.
    turns: LiteMap<Word, Turn>,
    delays: Vec<Delay>,
    /// Of the holders whose writes the resource took, the latest.
    latest: u64,
    pub judgements: Judgements,
}

impl Ghost {
    pub fn witness(&mut self, seen: &Witness<'_, Consul>) {
        self.raft.witness(seen);
        self.services.witness(seen);
        let What::Output { output } = seen.what else { return };
        let node = seen.node;
        match output {
            Output::Raft(_) | Output::Service(_) => {}
            Output::Dropped(address) => self.services.on_dropped(*address, seen.now),
            Output::LockChanged { turn, at, leader_term } => {
                if let Some(term) = leader_term {
                    self.on_leaders_turn(node, *term, turn, *at);
                }
                self.on_turn(node, turn);
            }
            Output::Written { since, is_accepted: false } => {
                let latest = self.latest;
                self.judge(Judged::Refused, *since < latest, node, || {
                    text!("rejected a write from the holder that locked at index {since}, although the latest writer locked at index {latest}")
                });
            }
            Output::Written { since, is_accepted: true } => {
                let latest = self.latest;
                self.judge(Judged::Accepted, *since >= latest, node, || {
                    text!("accepted a write from the holder that locked at index {since} after one from the holder that locked at index {latest}")
                });
                self.latest = latest.max(*since);
            }
        }
    }

    fn judge(&mut self, claim: Judged, holds: bool, node: NodeId, says: impl FnOnce() -> Text) {
        self.judgements.judge(claim as u8, holds, &[node], says);
    }

    /// The first server to perform something tells what it was.
    fn on_turn(&mut self, node: NodeId, turn: &Turn) {
        let known = self.turns.get(&turn.key).cloned();
        if known.as_ref().is_some_and(|known| known.at >= turn.at) {
            return;
        }
        self.turns.insert(turn.key.clone(), turn.clone());
        // What was before a restore counts no more.
        let known = known.filter(|known| known.at.0 == turn.at.0);
        let Some((before, holder)) = known.and_then(|known| known.held) else { return };
        let Some((locked, session)) = turn.held else { return };
        let is_given = holder.is_none() || session.is_none() || holder == session;
        self.judge(Judged::Holders, is_given, node, || {
            text!("granted key {key} to a second session while the first still held it", key = turn.key)
        });
        self.judge(Judged::Indexes, locked >= before, node, || {
            text!("the LockIndex of key {key} went back from {before} to {locked}", key = turn.key)
        });
    }

    fn on_leaders_turn(&mut self, leader: NodeId, term: u32, turn: &Turn, at: Time) {
        let place = self.delays.iter().position(|delay| delay.leader == leader && delay.key == turn.key);
        let delay = place.map(|place| self.delays.remove(place)).filter(|delay| delay.term == term);
        if turn.delay > 0 {
            let (key, until) = (turn.key.clone(), at + Span::seconds(turn.delay));
            self.delays.push(Delay { leader, term, key, until });
        } else if let Some(delay) = delay {
            let is_taken = matches!(turn.held, Some((_, Some(_))));
            self.judge(Judged::Delays, !is_taken || at >= delay.until, leader, || {
                text!(
                    "granted key {key} {early} before its lock-delay ended",
                    key = turn.key,
                    early = delay.until.since(at)
                )
            });
            if !is_taken {
                self.delays.push(delay);
            }
        }
    }
}
