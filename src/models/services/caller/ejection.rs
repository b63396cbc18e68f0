//! Passive ejection, as in nginx's `ngx_http_upstream_get_peer` and `ngx_http_upstream_free_round_robin_peer`.

use sim::Time;

use crate::AttemptOutcome;
use crate::config::Ejection;

/// One caller's record of the failures of one instance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct PeerHealth {
    fails: u32,
    failed_at: Time,
    /// The time of the last failure, or of the trial after it.
    checked_at: Time,
}

impl PeerHealth {
    pub fn is_ejected(&self, ejection: Ejection, now: Time) -> bool {
        self.fails >= ejection.max_fails && now.since(self.checked_at) <= ejection.fail_timeout
    }

    /// The first request after the timeout is a trial. The instance stays ejected until that succeeds.
    pub fn on_chosen(&mut self, ejection: Ejection, now: Time) {
        if now.since(self.checked_at) > ejection.fail_timeout {
            self.checked_at = now;
        }
    }

    /// A rejection is an answer, which `proxy_next_upstream` does not count as a failure by default.
    pub fn record(&mut self, outcome: AttemptOutcome, now: Time) {
        if matches!(outcome, AttemptOutcome::Failed | AttemptOutcome::TimedOut) {
            *self = PeerHealth { fails: self.fails + 1, failed_at: now, checked_at: now };
        } else if self.failed_at < self.checked_at {
            self.fails = 0;
        }
    }
}
