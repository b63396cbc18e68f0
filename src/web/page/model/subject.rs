//! Chooses the one thing that the slim timeline follows: calls, a lock, transactions, the leader or a node's health.

use describe::board::Status;
use describe::{Certainty, TrackKind};
use worker_api::{TrackInterval, View};

pub enum Subject<'a> {
    Calls,
    Leader,
    /// The intervals of one lock, of all transactions, or of one node's health.
    Intervals(Vec<&'a TrackInterval>),
    None,
}

/// Whether the leader is worth a lane. Without voters it is only if the system has nothing else to show.
pub fn has_leader_track(view: &View) -> bool {
    let stats = &view.frame.stats;
    stats.leaderless.is_some() && (stats.voters > 0 || stats.metrics.is_empty() && view.timeline.intervals.is_empty())
}

pub fn subject(view: &View) -> Subject<'_> {
    if view.frame.calls.is_some() {
        return Subject::Calls;
    }

    let intervals = || view.timeline.intervals.iter();
    let is_owned = |bar: &&TrackInterval| bar.value.kind == TrackKind::Authoritative;
    if let Some(first) = intervals().find(is_owned) {
        let mut bars: Vec<_> =
            intervals().filter(is_owned).filter(|bar| bar.value.subject == first.value.subject).collect();
        // Transactions overlap in one lane, and one that is in doubt must lie on top.
        bars.sort_by_key(|bar| bar.value.certainty == Certainty::Uncertain);
        return Subject::Intervals(bars);
    }
    // The health of a node is the subject once something has gone wrong with it.
    let is_ill = |bar: &&TrackInterval| matches!(bar.value.kind, TrackKind::Health(Status::Warning | Status::Critical));
    match intervals().rfind(is_ill) {
        _ if has_leader_track(view) => Subject::Leader,
        Some(ill) => Subject::Intervals(
            intervals()
                .filter(|bar| matches!(bar.value.kind, TrackKind::Health(_)))
                .filter(|bar| (&bar.value.subject, &bar.value.track) == (&ill.value.subject, &ill.value.track))
                .collect(),
        ),
        None => Subject::None,
    }
}
