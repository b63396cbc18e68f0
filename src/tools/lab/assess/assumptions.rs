//! What a report was measured on, and what it assumes.

use sim::{NodeId, Span};
use text::{Text, text};
use worker_api::deployment::Deployment;

use super::Report;
use super::experiment::RESTART_DOWNTIME;
use super::findings::sentence;
use super::format::duration;
use super::sweep::PAUSE_GAP;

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
            let servers = cluster.own_names(servers);
            parts.push(text!("zone {zone} ({servers})", zone = Text::verbatim(&zone)));
        }
        if cluster.zones().is_empty() && !cluster.deployment.names.is_empty() {
            parts.push(text!("members: {names}", names = cluster.own_names(cluster.servers())));
        }
        let (done, seeds) = (self.seeds_done(), self.assessment.seeds);
        // One workload may be ahead of another.
        let most = self.rows.iter().map(|row| row.runs.len() + row.skipped).max().unwrap_or_default();
        parts.push(if done == seeds as usize {
            text!("runs per failure: {seeds}")
        } else {
            let done = Text::data(if most > done { format!("{done}–{most}") } else { done.to_string() });
            text!("runs per failure so far: {done} of {seeds}")
        });
        parts
    }

    /// The names of the settings in the files that the runs do not use, in a sentence.
    pub fn ignored_settings(&self) -> Option<Text> {
        let ignored = &self.cluster().deployment.ignored;
        let names = Text::list(ignored.iter().map(Text::verbatim));
        (!ignored.is_empty())
            .then(|| text!("The runs do not use these, because the model has no counterpart for them: {names}."))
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
        let start = duration(settings.span("start_time"));
        let mut texts = vec![
            text!(
                "These are simulated runs of a re-implementation, not measurements of your servers. CPU time, data size and load are not modelled. A server is assumed to start in {start} (option start_time)."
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
            text!("In a rolling restart, each server is restarted after {downtime}, and the next one follows {step} after it runs and there is a leader."),
            text!("A run's outage is the longest time from any client's request until that or a later request of the client succeeds. It is accurate to {interval}, and includes disruptions by the repair."),
        ]);
        if self.seeds_done() < RUNS_FOR_P99 {
            texts.push(text!("With fewer than 100 runs, p99 is the worst run."));
        }
        if cluster.deployment != Deployment::default() {
            texts.push(text!(
                "A pass does not validate the files: only some of the product's start-up checks are repeated."
            ));
        }
        let renamed = cluster.members().filter(|(node, name)| node != name);
        let renamed: Vec<Text> = renamed.map(|(node, name)| Text::verbatim(format!("{node} = {name}"))).collect();
        if !renamed.is_empty() {
            texts.push(text!("Scripts and linked runs number the members: {names}.", names = Text::list(renamed)));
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

    /// How the sweep's two measures are defined, and the number of its runs. Empty without a sweep.
    pub fn sweep_method(&self) -> Text {
        let Some(sweep) = &self.assessment.sweep else { return Text::default() };
        let (pause, gap) = (duration(sweep.pause), duration(PAUSE_GAP));
        let elections = if sweep.pause == Span::ZERO {
            text!("Needless elections are those that latency, jitter and packet loss cause while no server fails")
        } else {
            text!(
                "Needless elections are counted while no server fails, but the leader pauses every {gap} for a random time of up to {pause}"
            )
        };
        let (done, seeds) = (self.sweep_seeds_done(), self.assessment.seeds);
        let sample = if done == seeds as usize {
            text!("Runs per value: {seeds}, separate from those of the failures above")
        } else {
            text!(
                "Runs per value so far: {done} of {seeds}. Until all are done, the medians are rough, and no worst case or recommendation is given"
            )
        };
        let failover = text!("Failover is the time from the leader's power loss to a new leader");
        sentence(Text::sentences([failover, elections, sample]))
    }
}
