//! The leaders of a run over time, and the time without one.

use describe::Epoch;
use sim::{ChunkedLog, NodeId, Span, Time};
use worker_api::LeaderBar;

#[derive(Clone, Debug, Default)]
pub struct LeaderLog {
    pub ended: ChunkedLog<LeaderBar>,
    pub current: Option<LeaderBar>,
    /// Nodes that consider themselves leader without the backing of a quorum.
    pub unconfirmed: Vec<LeaderBar>,
    /// The time from the start to the first leader.
    pub first_election: Option<Span>,
    /// The total length of the finished periods without a leader.
    leaderless: Span,
    /// The length of the latest of them.
    last_leaderless: Span,
    /// When the last leader's bar ended.
    led_until: Time,
}

impl LeaderLog {
    /// Sets the leader. Returns whether it or its epoch has changed.
    pub fn update(&mut self, now: Time, leader: Option<(NodeId, Option<Epoch>)>) -> bool {
        let current = self.current.as_ref().map(|bar| (bar.node, bar.epoch));
        if current == leader {
            return false;
        }
        if current.is_none() {
            self.last_leaderless = self.last_leaderless_span(now);
            self.leaderless = self.leaderless + self.last_leaderless;
            self.first_election.get_or_insert(self.last_leaderless);
        }
        if let Some(mut bar) = self.current.take() {
            bar.to = Some(now);
            self.ended.push(bar);
            self.led_until = now;
        }
        self.current =
            leader.map(|(node, epoch)| LeaderBar { node, epoch, from: now, to: None, is_unconfirmed: false });
        true
    }

    /// Sets the other nodes that consider themselves leader.
    pub fn update_unconfirmed(&mut self, now: Time, leaders: Vec<(NodeId, Option<Epoch>)>) {
        let is_current = |bar: &LeaderBar| leaders.contains(&(bar.node, bar.epoch));
        for bar in self.unconfirmed.extract_if(.., |bar| !is_current(bar)) {
            if bar.from < now {
                self.ended.push(LeaderBar { to: Some(now), ..bar });
            }
        }
        for (node, epoch) in leaders {
            if !self.unconfirmed.iter().any(|bar| (bar.node, bar.epoch) == (node, epoch)) {
                self.unconfirmed.push(LeaderBar { node, epoch, from: now, to: None, is_unconfirmed: true });
            }
        }
    }

    /// The length of the current period without a leader, or else of the latest one.
    pub fn last_leaderless_span(&self, now: Time) -> Span {
        if self.current.is_some() { self.last_leaderless } else { now.since(self.led_until) }
    }

    pub fn total_leaderless(&self, now: Time) -> Span {
        if self.current.is_some() { self.leaderless } else { self.leaderless + self.last_leaderless_span(now) }
    }
}
