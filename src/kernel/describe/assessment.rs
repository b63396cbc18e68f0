//! The facts about a system that a resilience report needs.
//!
//! A profile is a plain constant, not part of [`Describe`](crate::Describe), so that only the programs that produce
//! reports link it.

use sim::{NodeId, Settings, Span};
use text::Text;

/// With the default of `tcp_retries2`.
pub const LINUX_TRANSPORT_TIMEOUT: (&str, &str) = ("transport_timeout", "15min");

/// How to load a system, hold its locks, count its votes and tune its failure detection.
#[derive(Clone, Copy, Debug)]
pub struct AssessmentProfile {
    /// The system's name in scripts.
    pub system: &'static str,
    /// Every failure is run under each of these.
    pub workloads: &'static [SteadyWorkload],
    /// The option values that remove the nodes that take no part, such as spare servers.
    pub fixed_options: &'static [(&'static str, &'static str)],
    /// Production values for the options whose defaults keep lessons short. The user's own values take precedence.
    pub defaults: &'static [(&'static str, &'static str)],
    /// The milestone that is reached once for each new leader.
    pub elected: &'static str,
    /// The silence after which a follower gives up on its leader.
    pub failure_timeout: fn(&Settings) -> Span,
    /// The option that sets the number of voters. They come first in the roster.
    pub voters_option: &'static str,
    /// `None` if any majority of the voters is a quorum.
    pub is_quorum: Option<QuorumRule>,
    pub tuning: Tuning,
    /// How clients deal with a server that does not answer, as a sentence without a full stop.
    pub clients: fn(&Settings) -> Text,
    /// Accompanies a finding about lost locks. `None` if no workload has locks.
    pub lost_locks: Option<fn(&Settings) -> Guidance>,
    /// A weakness that follows from the settings, and that no failure of the report shows.
    pub risk: fn(&Settings) -> Option<Risk>,
    /// The manual page and section that compare the model with the product: `systems/etcd#conformance`.
    pub evidence: &'static str,
    /// The model's assumptions that affect a report, as sentences without a full stop.
    pub assumptions: &'static [&'static str],
}

/// What a finding rests on and what to do about it, as sentences without a full stop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guidance {
    pub assumption: Text,
    pub next_step: Text,
}

/// See [`AssessmentProfile::risk`].
#[derive(Clone, Debug)]
pub struct Risk {
    /// A sentence without a full stop.
    pub consequence: Text,
    pub guidance: Guidance,
    /// The role of the node outside the cluster that the risk is about, such as a database.
    pub dependency: Option<&'static str>,
}

/// Whether these voters are a quorum.
pub type QuorumRule = fn(&Settings, &[NodeId]) -> bool;

/// A workload that sends one write at every tick.
#[derive(Clone, Copy, Debug)]
pub struct SteadyWorkload {
    /// Its name in a script's `workload` line.
    pub kind: &'static str,
    /// What it writes, if the system has several workloads.
    pub title: &'static str,
    /// Whether its writes go through the replicated log. Only those need a quorum, and are checked for loss.
    pub is_replicated: bool,
    /// If each client also holds a lock (`lock NAME`): a plural noun for the locks and what backs them.
    pub locks: Option<&'static str>,
}

impl SteadyWorkload {
    /// The only workload of a replicated store.
    pub const fn replicated(kind: &'static str, locks: Option<&'static str>) -> SteadyWorkload {
        SteadyWorkload { kind, title: "", is_replicated: true, locks }
    }
}

/// The option that trades failover time against needless elections, and the product's advice on it.
#[derive(Clone, Copy, Debug)]
pub struct Tuning {
    pub option: &'static str,
    /// The default range of a sweep: `500ms..5s`.
    pub range: &'static str,
    /// Sentences without a full stop.
    pub advice: &'static [&'static str],
    /// The URL of the advice's source.
    pub source: &'static str,
    /// Returns how the settings depart from the advice, given the longest round-trip time between servers.
    pub check: fn(&Settings, Span) -> Option<Text>,
    /// Whether the product itself advises this value, given that round-trip time. False if it gives no rule.
    pub is_advised: fn(&Settings, Span) -> bool,
    /// What else changes for the worse if the first settings become the second, which differ only in this option. A value
    /// with side effects is never recommended.
    pub side_effects: fn(&Settings, &Settings) -> Vec<Text>,
    /// The option's value as it is written in the product's configuration.
    pub product_setting: fn(&Settings) -> String,
}
