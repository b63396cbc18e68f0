//! What a report was measured on, and what it assumes.

use sim::{NodeId, Span};
use text::{Text, text};

use super::experiment::RESTART_DOWNTIME;
use super::findings::sentence;
use super::format::duration;
use super::sweep::PAUSE_GAP;
use super::{Report, Sweep};

/// Below this many runs, p99 is the maximum.
const RUNS_FOR_P99: usize = 100;

impl Report<'_> {
    /// The system, its zones and the number of runs, as separate phrases.
    pub fn summary(&self) -> Vec<Text> {
        let cluster = self.cluster();
        let (system, count) = (Text::from(cluster.system.title()), cluster.voters().len());
        let mut parts = vec![text!("{system}, voters: {count}")];
        for zone in cluster.zones() {
            let servers = cluster.servers().filter(|id| cluster.zone_of(*id) == Some(zone.as_str()));
            let servers = Text::list(servers.map(|id| Text::data(cluster.name(id))));
            parts.push(text!("zone {zone} ({servers})", zone = Text::verbatim(&zone)));
        }
        let (done, seeds) = (self.seeds_done(), self.assessment.seeds);
        parts.push(if done == seeds as usize {
            text!("runs per failure: {seeds}")
        } else {
            text!("runs per failure so far: {done} of {seeds}")
        });
        parts
    }

    pub fn assumptions(&self) -> Vec<Text> {
        let cluster = self.cluster();
        let (settings, timing) = (&cluster.settings, cluster.timing);
        let writer = |id: &NodeId| match cluster.zone_of(*id) {
            Some(zone) => text!("{client} in zone {zone}", client = cluster.name(*id), zone = Text::verbatim(zone)),
            None => Text::data(cluster.name(*id)),
        };
        let (clients, interval) = (Text::list(cluster.writers.iter().map(writer)), duration(timing.interval));
        let (rtt, fsync) = (duration(cluster.longest_rtt()), duration(settings.span("disk")));
        let (length, limit, step) = (duration(timing.duration), duration(timing.limit()), duration(timing.step));
        let (downtime, timeout) = (duration(RESTART_DOWNTIME), duration(settings.span("transport_timeout")));
        let mut texts = vec![
            text!(
                "These are simulated runs of a re-implementation, not measurements of your servers. CPU time, data size and load are not modelled, so a restart takes no time to load data."
            ),
            text!(
                "The longest round trip between voters is {rtt}, and an fsync takes {fsync} (medians). A silent connection breaks after {timeout}."
            ),
        ];
        if settings.is("jitter", "on") {
            texts
                .push(text!("Network and disk latency have random jitter, and each seed fails at a different moment."));
        }
        texts.push(text!("Each client ({clients}) sends a write every {interval}. Clients inside a lost or isolated zone are not counted."));
        if cluster.profile.workloads.iter().any(|workload| workload.locks.is_some()) {
            texts.push(text!("Each client also takes a lock before the failure. It counts as lost if the client no longer holds it at the end."));
        }
        texts.extend([
            text!("A failure lasts {length}, or up to {limit} while the cluster may still recover, and is then repaired. Recovery is full if requests no longer fail before the repair, and partial if only some succeed. Failed requests and latency cover the first {length}."),
            text!("In a rolling restart, each server is down for {downtime}, and the next one follows {step} after there is a leader again."),
            text!("A run's outage is the longest time from any client's request until that or a later request of the client succeeds. It is accurate to {interval}, and includes disruptions by the repair."),
        ]);
        if self.seeds_done() < RUNS_FOR_P99 {
            texts.push(text!("With fewer than 100 runs, p99 is the worst run."));
        }
        let own = cluster.profile.assumptions.iter().map(|assumption| Text::from(*assumption));
        texts.extend(own.chain(cluster.notes.iter().cloned()).map(sentence));
        texts
    }

    /// The title and the URL of the manual's comparison between the model and the product.
    pub fn evidence(&self, site: &str) -> (Text, String) {
        let page = self.cluster().profile.evidence;
        let title = if page.ends_with("#conformance") {
            text!("Conformance table: the model against the real product")
        } else {
            text!("How the model was validated")
        };
        (title, format!("{site}?manual={page}"))
    }

    /// The product's tuning advice.
    pub fn advice(&self) -> Vec<Text> {
        self.cluster().profile.tuning.advice.iter().map(|advice| sentence(Text::from(*advice))).collect()
    }
}

impl Sweep {
    /// How the sweep's two measures are defined.
    pub fn method(&self) -> Text {
        if self.pause == Span::ZERO {
            return text!(
                "Failover is the time from the leader's power loss to a new leader. Needless elections are those that latency, jitter and packet loss cause while no server fails."
            );
        }
        let (pause, gap) = (duration(self.pause), duration(PAUSE_GAP));
        text!(
            "Failover is the time from the leader's power loss to a new leader. Needless elections are counted while no server fails, but the leader pauses every {gap} for a random time of up to {pause}."
        )
    }
}
