//! Recognizes the activity of an embedded consensus protocol that the run has not needed yet, and the replication
//! within a registry whose servers are not the subject.

use describe::Describe;
use sim::{NodeKind, Roster, TraceEntry, TraceEvent};

#[derive(Clone, Debug, Default)]
pub struct Background {
    /// True until the run first needs a leader.
    pub is_enabled: bool,
    /// True while calls are the subject, and the registry has had no fault.
    pub hides_registry: bool,
    /// Whether the entry that is being recorded is such activity.
    pub is_current: bool,
    /// The number of the last entry that the consensus protocol handled. Its effects have it as their cause.
    trigger: Option<u32>,
}

impl Background {
    pub fn new(is_enabled: bool) -> Background {
        Background { is_enabled, ..Background::default() }
    }

    /// Sets `is_current` for the entry that is about to be recorded.
    pub fn classify<P: Describe>(&mut self, entry: &TraceEntry<'_, P>, roster: &Roster<()>) {
        let is_server = |id| roster.get(id).kind == NodeKind::Server;
        let is_replication = || match entry.event {
            TraceEvent::Delivered { .. } | TraceEvent::Durable { .. } | TraceEvent::Connected { .. } => {
                is_server(entry.node)
            }
            _ => false,
        };

        let is_consensus =
            self.is_enabled && P::is_consensus_event(&entry.event) || self.hides_registry && is_replication();
        self.is_current = match entry.event {
            TraceEvent::Delivered { .. }
            | TraceEvent::TimerFired { .. }
            | TraceEvent::Durable { .. }
            | TraceEvent::Connected { .. }
            | TraceEvent::Disconnected { .. } => {
                self.trigger = is_consensus.then_some(entry.number);
                is_consensus
            }
            TraceEvent::Crashed { .. } | TraceEvent::Paused | TraceEvent::AssertionFailed { .. } => false,
            _ => is_consensus || self.trigger == Some(entry.cause),
        };
    }
}
