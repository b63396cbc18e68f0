//! The follower's election timer (§5.2) and the leader's quorum check (dissertation, §6.2), under each rule set.

use sim::{Span, Time};

use super::config::Config;
use super::machine::Machine;
use super::server::{Ctx, Server, ServerState};
use super::{Rules, Timer};

/// SOFAJRaft's `maxElectionDelayMs`.
const MAX_ELECTION_DELAY: Span = Span::seconds(1);
/// hashicorp/raft's `minCheckInterval`.
const MIN_CHECK_INTERVAL: Span = Span::millis(10);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct ElectionTimer {
    /// etcd: the offset of this process's ticker, which starts at an arbitrary instant.
    tick_phase: Span,
    /// etcd: `randomizedElectionTimeout`, sampled in whole ticks at each change of role or term.
    randomized_timeout: Span,
    /// hashicorp/raft and SOFAJRaft: the next expiry of the free-running timer that can start an election.
    next_check: Time,
    /// One minimum election timeout after the last contact with a leader.
    lease_end: Time,
}

impl ElectionTimer {
    pub fn new<M: Machine>(config: &Config, ctx: &mut Ctx<'_, M>) -> ElectionTimer {
        ElectionTimer { tick_phase: Span(ctx.random("tick", tick(config).0)), ..ElectionTimer::default() }
    }
}

fn tick(config: &Config) -> Span {
    config.heartbeat_interval.min(config.election_timeout).max(Span(1))
}

/// One period of the free-running timer (`randomTimeout` in both libraries).
fn random_timeout<M: Machine>(config: &Config, ctx: &mut Ctx<'_, M>) -> Span {
    let minimum = config.election_timeout.max(Span(1));
    let spread = if config.rules == Rules::Jraft { MAX_ELECTION_DELAY } else { minimum };
    minimum + Span(ctx.random("election", spread.0))
}

impl<M: Machine> Server<M> {
    /// Samples a new election timeout and starts it.
    pub(crate) fn restart_election_timer(&mut self, ctx: &mut Ctx<'_, M>) {
        let (config, timer) = (&self.config, &mut self.election_timer);
        if config.rules == Rules::Etcd {
            let ticks = ctx.random("election", config.election_ticks());
            timer.randomized_timeout = config.election_timeout + config.heartbeat_interval.times(ticks);
        } else {
            timer.next_check = ctx.monotonic() + random_timeout(config, ctx);
        }
        self.reset_election_timer(ctx);
    }

    /// Postpones the election after contact with the leader or a granted vote.
    ///
    /// etcd counts ticks since the last contact (`tickElection`). The other two never reset their timer: at each expiry
    /// they start an election if the last contact is a full timeout ago (`runFollower`, `handleElectionTimeout`).
    /// Expiries that would do nothing are skipped here, so [`Timer::Election`] always starts an election.
    pub(crate) fn reset_election_timer(&mut self, ctx: &mut Ctx<'_, M>) {
        let (config, timer, now) = (&self.config, &mut self.election_timer, ctx.monotonic());
        if config.rules == Rules::Etcd {
            let since_tick = (now.0 + tick(config).0 - timer.tick_phase.0) % tick(config).0;
            timer.lease_end = now + Span(config.election_timeout.0.saturating_sub(since_tick));
            ctx.set_timer(Timer::Election, Span(timer.randomized_timeout.0.saturating_sub(since_tick)));
            return;
        }
        timer.lease_end = now + config.election_timeout;
        timer.next_check = timer.next_check.max(now);
        while timer.next_check < timer.lease_end {
            timer.next_check += random_timeout(config, ctx);
        }
        ctx.set_timer(Timer::Election, timer.next_check.since(now));
    }

    /// Starts the next period after the election timer has expired.
    pub(crate) fn rearm_election_timer(&mut self, ctx: &mut Ctx<'_, M>) {
        match self.config.rules {
            // `electionElapsed` keeps growing at a non-voter, so it does not ignore candidates.
            Rules::Etcd if !self.is_promotable() => {
                ctx.set_timer(Timer::Election, self.election_timer.randomized_timeout);
            }
            Rules::Etcd => self.reset_election_timer(ctx),
            Rules::Hashicorp | Rules::Jraft => self.restart_election_timer(ctx),
        }
    }

    /// Whether this server is the leader, or heard from it within the minimum election timeout (dissertation, §4.2.3).
    pub(crate) fn has_live_leader(&self, now: Time) -> bool {
        self.is_leader() || (self.lead.is_some() && now < self.election_timer.lease_end)
    }

    /// The time until the leader's lease runs out: zero if a quorum has not responded within `config.lease`.
    pub(crate) fn lease_remaining(&self, now: Time) -> Span {
        let contact = |id| if id == self.me { now.0 } else { self.progress(id).map_or(0, |peer| peer.last_contact.0) };
        (Time(self.members.quorum_value(&contact).min(now.0)) + self.config.leader_lease).since(now)
    }

    /// etcd checks the quorum once per election timeout (`tickHeartbeat`), and has no separate lease.
    pub(crate) fn arm_check_quorum(&self, ctx: &mut Ctx<'_, M>) {
        let after = match self.config.rules {
            Rules::Etcd => self.config.election_timeout,
            Rules::Hashicorp => match self.lease_remaining(ctx.monotonic()) {
                Span::ZERO => self.config.leader_lease,
                remaining => remaining.max(MIN_CHECK_INTERVAL),
            },
            Rules::Jraft => Span(self.config.election_timeout.0.div_ceil(2)),
        };
        ctx.set_timer(Timer::CheckQuorum, after);
    }

    /// Steps down without a quorum. etcd looks for responses since the previous check (`MsgCheckQuorum`). The other two
    /// look at the time of each follower's last response (`checkLeaderLease`, `checkDeadNodes`).
    pub(crate) fn on_check_quorum(&mut self, ctx: &mut Ctx<'_, M>) {
        self.arm_check_quorum(ctx);
        let has_lease = self.lease_remaining(ctx.monotonic()) > Span::ZERO;
        let ServerState::Leader(leader) = &mut self.state else { return };
        let has_quorum = if self.config.rules == Rules::Etcd {
            let is_active = |id| id == self.me || leader.followers.get(&id).is_some_and(|peer| peer.recent_active);
            let has_quorum = self.members.has_quorum(&is_active);
            for (_, progress) in leader.followers.iter_mut() {
                progress.recent_active = false;
            }
            leader.transferee = None;
            has_quorum
        } else {
            has_lease
        };
        if self.config.check_quorum && !has_quorum && !self.is_outside_config() {
            if self.config.rules == Rules::Etcd {
                ctx.note("{0} has lost its quorum and steps down (CheckQuorum)", [self.me.into()]);
            } else {
                ctx.note("{0} has not heard from a quorum within its leader lease and steps down", [self.me.into()]);
            }
            self.become_follower(self.term, None, ctx);
        }
    }
}
