//! Chooses the instance for an attempt. The balancer picks among those that are not tried, ejected or held back by their
//! slow start.

use sim::Time;
use sim::random::mix;

use super::{Caller, Progress, Target};
use crate::balancer::Policy;
use crate::{Ctx, Output};

impl Caller {
    /// Returns an index into the targets, or `None` if none is usable.
    pub(super) fn choose_target(&mut self, key: u16, progress: Progress, ctx: &mut Ctx<'_>) -> Option<usize> {
        let now = ctx.monotonic();
        let is_usable = |target: &Target| !progress.has_tried(target.address) && !self.is_ejected(target, now);
        let skips_some = !self.targets.iter().all(is_usable);
        let mut eligible = self.indexes_of(|target| is_usable(target) && self.has_allowance(target, now));
        let has_choice = !eligible.is_empty();
        if !has_choice {
            eligible = self.indexes_of(is_usable);
        }

        // Skipping an instance moves only its own keys, as in `ngx_http_upstream_get_hash_peer`.
        let owner = (skips_some && self.config.policy == Policy::Modulo)
            .then(|| (mix(key.into()) % self.targets.len() as u64) as u32);
        let sample = |bound| ctx.random("balancer", bound);
        let index = match owner.filter(|owner| eligible.contains(owner)) {
            Some(owner) => owner,
            None => self.balancer.choose(&mut self.endpoints, &eligible, key.into(), sample)?,
        } as usize;

        if has_choice {
            self.advance_slow_start(index, eligible.len() as u64, ctx);
        }
        Some(index)
    }

    fn indexes_of(&self, matches: impl Fn(&Target) -> bool) -> Vec<u32> {
        (0..).zip(&self.targets).filter(|(_, target)| matches(target)).map(|(index, _)| index).collect()
    }

    /// As in nginx, a sole instance is never ejected.
    pub fn is_ejected(&self, target: &Target, now: Time) -> bool {
        self.targets.len() > 1
            && self.config.remedies.0.ejection.is_some_and(|ejection| target.health.0.is_ejected(ejection, now))
    }

    /// The progress of an instance's slow start in thousandths, or `None` once it has ended.
    pub fn slow_start_progress(&self, target: &Target, now: Time) -> Option<u64> {
        let elapsed = now.since(target.discovered_at?).0 * 1_000;
        elapsed.checked_div(self.config.warm_up.0).filter(|share| *share < 1_000)
    }

    fn has_allowance(&self, target: &Target, now: Time) -> bool {
        let is_new = self.slow_start_progress(target, now).is_some() && !self.config.bugs.no_slow_start;
        !is_new || (target.requests_sent + 1) * 1_000 <= target.allowance
    }

    /// Credits every target with its share of one request, and charges the chosen one.
    fn advance_slow_start(&mut self, chosen: usize, eligible_count: u64, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let even = 1_000 / eligible_count;
        for index in 0..self.targets.len() {
            let progress = self.slow_start_progress(&self.targets[index], now).unwrap_or(1_000);
            let target = &mut self.targets[index];
            target.even_share += even;
            target.allowance += even * progress / 1_000;
        }

        self.targets[chosen].requests_sent += 1;
        let target = &self.targets[chosen];
        if self.slow_start_progress(target, now).is_some_and(|progress| progress < 500) {
            let respects_warm_up = target.requests_sent * 1_000 <= target.even_share / 2 + 3_000;
            ctx.output(Output::SentToNewInstance { address: target.address, respects_warm_up });
        }
    }
}
