//! Calls from callers to the instances of a service. In a run that has both, the calls are the subject of the stage, the
//! status, the timeline and the experiments, and the system's servers are only their registry.

use serde::{Deserialize, Serialize};
use sim::{NodeId, Protocol, Span, Time, World};
use text::Text;

use crate::board::Status;
use crate::experiments::Experiment;
use crate::story::{Aftermath, Step};

/// The names of a call's two messages.
pub const CALL_MESSAGES: [&str; 2] = ["Call", "CallResponse"];

/// How a system presents its calls. The other functions are used only if `is_subject` holds.
pub struct CallHooks<P: Protocol> {
    /// Must not change during a run.
    pub is_subject: fn(&World<P>) -> bool,
    /// Whether the registry's servers matter now, so that they must be shown one by one.
    pub involves_servers: fn(&World<P>) -> bool,
    pub view: fn(&World<P>) -> CallsView,
    /// The calls that a node has completed since it started.
    pub counts: fn(&World<P>, NodeId) -> CallCounts,
    /// The clauses of the status sentence.
    pub status: fn(&World<P>) -> Vec<CallClause>,
    /// Returns `None` if the fault concerns only the registry's own protocol.
    pub steps: fn(&Aftermath<'_, P>) -> Option<Vec<Step>>,
    pub experiments: [Experiment<P>; 3],
    pub controls: fn(&World<P>) -> TrafficControls,
    /// The input with which `heal all` ends a fault of the application on a node.
    pub repair: fn(&World<P>, NodeId) -> Option<P::Input>,
}

pub struct CallClause {
    /// `Critical` if no call succeeds.
    pub status: Status,
    pub text: Text,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallsView {
    /// The instances that the registry lists; `None` if none of its servers is running.
    pub registered: Option<Vec<NodeId>>,
    /// See [`CallHooks::involves_servers`].
    pub involves_servers: bool,
    /// The running callers.
    pub callers: Vec<CallerView>,
    /// All instances, and their database.
    pub instances: Vec<InstanceView>,
    /// Present while the balancer hashes keys.
    pub ring: Option<KeyRing>,
    pub autoscaler: Option<AutoscalerView>,
}

impl CallsView {
    pub fn instance(&self, id: NodeId) -> Option<&InstanceView> {
        self.instances.iter().find(|instance| instance.id == id)
    }

    pub fn caller(&self, id: NodeId) -> Option<&CallerView> {
        self.callers.iter().find(|caller| caller.id == id)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallerView {
    pub id: NodeId,
    pub breaker: Option<BreakerState>,
    /// The ages of a few calls that have just failed.
    pub drops: Vec<Span>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BreakerState {
    Closed,
    Open { seconds_left: u32 },
    HalfOpen,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InstanceView {
    pub id: NodeId,
    /// The attempts of the last second, and those that failed in it.
    pub rate: u32,
    pub failing: u32,
    pub workers: Workers,
    /// False while it is off, starting or draining.
    pub is_serving: bool,
    pub is_bottleneck: bool,
    pub is_slowed: bool,
    /// Whether a caller skips it because of its failures.
    pub is_ejected: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Workers {
    /// For each worker, the percentage of its request that is left; 0 if it is idle.
    Each(Vec<u8>),
    /// The utilization in percent, where requests are too short or too many to follow.
    Mean(u8),
}

/// Keys and their instances, compared with the list before its last change. A full turn is 65,536.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyRing {
    pub rule: Text,
    /// The virtual nodes, each with whether its instance has just come or gone. Empty for modulo hashing.
    pub points: Vec<(u16, bool)>,
    /// An evenly spaced sample.
    pub keys: Vec<RingKey>,
    /// The last change, and the percentage of all keys that it moved.
    pub change: Option<(Text, u8)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RingKey {
    pub position: u16,
    pub owner: NodeId,
    pub moved_from: Option<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AutoscalerView {
    /// Active and queued requests per worker at the last poll; `None` without an answer.
    pub load_percent: Option<u32>,
    pub target_percent: u32,
    /// `None` while the autoscaler is down.
    pub desired_instances: Option<u32>,
    pub starting: Vec<NodeId>,
}

/// The settings of the traffic that the user can change in a running cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrafficControls {
    /// The names of the running callers.
    pub callers: Vec<String>,
    /// The calls per second of all callers.
    pub rate: u64,
    pub policy: String,
    /// Each policy's name in scripts, and its label.
    pub policies: Vec<(String, Text)>,
    /// The number of instances that are starting or serving.
    pub instance_count: u32,
    /// The instances to start and to drain next.
    pub standby: Option<String>,
    pub newest: Option<String>,
}

impl TrafficControls {
    /// The name of both the option and the callers' command.
    pub const POLICY: &str = "balancer";
    pub const STANDBY_OPTION: &str = "standby";
    /// They take the place of [`Controls::MAIN_OPTIONS`](crate::Controls::MAIN_OPTIONS).
    pub const MAIN_OPTIONS: [&str; 5] = ["rate", Self::POLICY, "retry_on", "max_fails", "breaker"];

    /// Returns the script lines that divide a total rate among the callers.
    pub fn set_rate(&self, total: u64) -> String {
        let count = self.callers.len() as u64;
        let line = |(caller, index): (&String, u64)| format!("{caller} rate {}", (total + count - 1 - index) / count);
        self.callers.iter().zip(0..).map(line).collect::<Vec<_>>().join("\n")
    }

    pub fn set_policy(&self, policy: &str) -> String {
        self.callers.iter().map(|caller| format!("{caller} {} {policy}", Self::POLICY)).collect::<Vec<_>>().join("\n")
    }
}

/// Completed calls. A call counts once, however often it was retried.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallCounts {
    pub succeeded: u64,
    pub failed: u64,
    /// Of the successful calls, including their retries.
    pub total_latency: Span,
}

impl CallCounts {
    #[must_use]
    pub fn plus(self, other: CallCounts) -> CallCounts {
        CallCounts {
            succeeded: self.succeeded + other.succeeded,
            failed: self.failed + other.failed,
            total_latency: self.total_latency + other.total_latency,
        }
    }

    /// Returns the increase, which is none after a crash has reset the counts.
    #[must_use]
    pub fn since(self, earlier: CallCounts) -> CallCounts {
        CallCounts {
            succeeded: self.succeeded.saturating_sub(earlier.succeeded),
            failed: self.failed.saturating_sub(earlier.failed),
            total_latency: Span(self.total_latency.0.saturating_sub(earlier.total_latency.0)),
        }
    }

    pub fn total(self) -> u64 {
        self.succeeded + self.failed
    }

    pub fn mean_latency(self) -> Option<Span> {
        self.total_latency.0.checked_div(self.succeeded).map(Span)
    }
}

/// The calls of a run over time. Adjacent bars are merged as the run grows, so their number is bounded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallHistory {
    pub bar_width: Span,
    pub bars: Vec<CallCounts>,
}

impl Default for CallHistory {
    fn default() -> CallHistory {
        CallHistory { bar_width: Span::seconds(1), bars: Vec::new() }
    }
}

impl CallHistory {
    const MAX_BARS: u64 = 160;

    pub fn add(&mut self, now: Time, counts: CallCounts) {
        while now.0 / self.bar_width.0 >= Self::MAX_BARS {
            self.bar_width = self.bar_width.times(2);
            self.bars = self.bars.chunks(2).map(sum).collect();
        }

        let index = (now.0 / self.bar_width.0) as usize;
        self.bars.resize(self.bars.len().max(index + 1), CallCounts::default());
        self.bars[index] = self.bars[index].plus(counts);
    }

    /// Returns the bars that are complete at a time.
    #[must_use]
    pub fn until(&self, end: Time) -> CallHistory {
        let bars = self.bars.iter().take((end.0 / self.bar_width.0) as usize).copied().collect();
        CallHistory { bars, ..*self }
    }

    pub fn total(&self) -> CallCounts {
        sum(&self.bars)
    }
}

fn sum(bars: &[CallCounts]) -> CallCounts {
    bars.iter().copied().fold(CallCounts::default(), CallCounts::plus)
}
