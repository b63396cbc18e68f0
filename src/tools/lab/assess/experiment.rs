//! Runs the failures of one seed. They share the start-up: an election, the clients' locks, and a healthy period.

use std::collections::BTreeSet;

use describe::Certainty;
use describe::assessment::SteadyWorkload;
use serde::{Deserialize, Serialize};
use sim::{NodeId, Span, Time};

use super::requests::{Outage, Recovery, Requests, Share, percentile};
use super::runner::Runner;
use super::{Cluster, Failure};

/// How long a server stays down in a rolling restart.
pub(super) const RESTART_DOWNTIME: Span = Span::seconds(2);

/// The measurements of one run. They cover the clients outside the failed zone, unless stated otherwise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Measurement {
    pub seed: u32,
    pub failed_at: Time,
    pub repaired_at: Time,
    /// The state just before the repair.
    pub recovery: Recovery,
    /// The state at the end of the run.
    pub recovery_after_repair: Recovery,
    pub outage: Outage,
    pub failed_requests: Share,
    /// The failed requests of the clients inside the failed zone.
    pub failed_inside: Share,
    /// The median.
    pub latency_before: Option<Span>,
    /// The median and p99.
    pub latency_during: Option<(Span, Span)>,
    /// When each lost write was acknowledged, to any client.
    pub lost_writes: Vec<Time>,
    pub lost_locks: Share,
    /// The statements that replay the run.
    pub statements: String,
}

/// Returns one run per failure, or `None` where there was no leader or the fault had no effect.
pub(super) fn run_all(
    cluster: &Cluster,
    workload: &SteadyWorkload,
    failures: &[Failure],
    seed: u32,
) -> Vec<Option<Measurement>> {
    let healthy = start_up(cluster, workload, seed);
    let run = |failure: &Failure| {
        let (runner, leader) = healthy.as_ref()?;
        let experiment =
            Experiment { cluster, workload, runner: runner.fork(), observers: Vec::new(), writes: BTreeSet::new() };
        experiment.run(failure, *leader, seed)
    };
    failures.iter().map(run).collect()
}

/// Returns the run just before its failure, and its leader.
fn start_up(cluster: &Cluster, workload: &SteadyWorkload, seed: u32) -> Option<(Runner, NodeId)> {
    let timing = cluster.timing;
    let mut runner = Runner::boot(cluster.system, &cluster.settings, seed);
    runner.wait_for_leader(timing.limit())?;
    runner.run_for(timing.step);
    for client in cluster.writers.iter().map(|id| cluster.name(*id)) {
        if workload.locks.is_some() {
            runner.execute(&format!("{client} lock job-{client}"))?;
        }
        runner.execute(&format!("workload {client} {} every {}", workload.kind, timing.interval))?;
    }
    // The failure comes at a random phase of the heartbeats, renewals and requests.
    runner.run_for(timing.step.times(2) + runner.random_span(0, timing.step));
    let leader = runner.wait_for_leader(timing.limit())?;
    Some((runner, leader))
}

struct Experiment<'a> {
    cluster: &'a Cluster,
    workload: &'a SteadyWorkload,
    runner: Runner,
    /// The writers outside the failed zone.
    observers: Vec<NodeId>,
    /// The acknowledged writes that a quorum lacked when they were last listed, by time and label.
    writes: BTreeSet<(Time, String)>,
}

impl Experiment<'_> {
    fn run(mut self, failure: &Failure, leader: NodeId, seed: u32) -> Option<Measurement> {
        let (cluster, timing) = (self.cluster, self.cluster.timing);
        let fault = failure.fault(cluster, leader, seed);
        let lost = fault.as_ref().map_or(&[][..], |fault| &fault.lost);
        let (inside, outside): (Vec<NodeId>, Vec<NodeId>) = cluster.writers.iter().partition(|id| lost.contains(id));
        self.observers = outside;
        let holders = self.lock_holders();
        let failed_at = self.runner.now();
        match &fault {
            Some(fault) => {
                fault.inject.lines().try_for_each(|line| self.runner.execute(line))?;
                self.run_for(timing.duration);
            }
            None => self.restart_in_turn(),
        }
        let during = failed_at..self.runner.now();
        let can_recover = cluster.has_quorum_without(lost) || !self.workload.is_replicated;
        let recovery = self.wait_for_recovery(if can_recover { timing.duration } else { Span::ZERO });
        let repaired_at = self.runner.now();
        if let Some(fault) = &fault {
            fault.repair.lines().try_for_each(|line| self.runner.execute(line))?;
            self.wait_for_start();
            // A node that returns can disrupt the cluster a second time.
            self.run_for(timing.step);
        }
        let recovery_after_repair = self.wait_for_recovery(timing.limit());

        let (mut requests, mut inside) = (self.requests(&self.observers), self.requests(&inside));
        // The request before the failure may have been in flight.
        let outage = requests.worst_outage(failed_at - timing.interval, repaired_at);
        requests.discard_repaired(repaired_at);
        inside.discard_repaired(repaired_at);
        let latencies = requests.latencies(&during);
        let still_holding = self.lock_holders();
        let lost_locks = holders.iter().filter(|id| !still_holding.contains(id)).count();
        Some(Measurement {
            seed,
            failed_at,
            repaired_at,
            recovery,
            recovery_after_repair,
            outage,
            failed_requests: requests.failed(&during),
            failed_inside: inside.failed(&during),
            latency_before: percentile(&requests.latencies(&(failed_at - timing.step..failed_at)), 50),
            latency_during: percentile(&latencies, 50).zip(percentile(&latencies, 99)),
            lost_writes: self.writes.iter().map(|(at, _)| *at).collect(),
            lost_locks: Share { count: lost_locks as u64, total: holders.len() as u64 },
            statements: self.runner.into_script(),
        })
    }

    /// Restarts one server after the other, as an operator does who waits for a leader in between.
    fn restart_in_turn(&mut self) {
        let (cluster, timing) = (self.cluster, self.cluster.timing);
        for id in cluster.servers() {
            let name = cluster.name(id);
            self.runner.execute(&format!("stop {name}"));
            // A server that does not exit in time is killed by the restart.
            let deadline = self.runner.now() + timing.duration;
            while self.runner.now() < deadline && !self.runner.engine.node_frame(id).health.is_down() {
                self.runner.run_for(timing.interval);
            }
            self.run_for(RESTART_DOWNTIME);
            self.runner.execute(&format!("restart {name}"));
            self.wait_for_start();
            self.runner.wait_for_leader(timing.limit());
            self.run_for(timing.step);
        }
    }

    /// Gives the servers that were just restarted their time to start.
    fn wait_for_start(&mut self) {
        if self.cluster.servers().any(|id| self.runner.engine.node_frame(id).health.is_down()) {
            self.run_for(self.cluster.settings.span("start_time"));
        }
    }

    /// Runs until every request succeeds, for at most `limit`.
    fn wait_for_recovery(&mut self, limit: Span) -> Recovery {
        let deadline = self.runner.now() + limit;
        loop {
            let recovery = self.requests(&self.observers).recovery();
            if recovery == Recovery::Full || self.runner.now() >= deadline {
                return recovery;
            }
            self.run_for(self.cluster.timing.step);
        }
    }

    /// Runs in steps, because a system lists only its most recent writes.
    fn run_for(&mut self, span: Span) {
        let end = self.runner.now() + span;
        while self.runner.now() < end {
            self.runner.run_for(end.since(self.runner.now()).min(self.cluster.timing.step.times(2)));
            for write in self.runner.engine.acked_writes().entries {
                if write.is_lost {
                    self.writes.insert((write.at, write.label));
                } else {
                    self.writes.remove(&(write.at, write.label));
                }
            }
        }
    }

    fn requests(&self, clients: &[NodeId]) -> Requests {
        Requests::of(self.runner.engine.as_ref(), clients, self.cluster.timing)
    }

    /// The observers that hold their lock, by their own view and by the servers'.
    fn lock_holders(&self) -> Vec<NodeId> {
        let holds = |id: &NodeId| {
            let beliefs = self.runner.engine.node_frame(*id).view.beliefs;
            beliefs.iter().any(|belief| belief.certainty == Certainty::Settled)
        };
        self.observers.iter().copied().filter(holds).collect()
    }
}
