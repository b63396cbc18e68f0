//! The clients of a guided run. Each one sends the requests of a workload in order, also during faults.

use engine::SignalKind;
use engine::command::Command;
use engine::system::System;
use sim::rng::Rng;
use sim::{NodeId, Span, Time};

use super::cluster::Cluster;
use super::coverage::Event;
use super::sample_workload;

/// How long a closed-loop client waits for a response before it sends its next request.
const RESPONSE_TIMEOUT: Span = Span::seconds(60);
const MAX_REQUESTS: u64 = 63;
/// Clients skip requests while this many operations are pending or indeterminate: checking a history takes time exponential in
/// their number.
const MAX_IN_DOUBT: u32 = 12;

#[derive(Clone, Default)]
pub struct Clients {
    clients: Vec<Client>,
    /// The mean time between a client's requests.
    think_time: Span,
    /// The share of requests that follow the previous one at once.
    burst_percent: u64,
    is_closed_loop: bool,
    pending_operations: u32,
}

#[derive(Clone)]
struct Client {
    id: NodeId,
    workload: &'static str,
    sent: u64,
    /// The client stops once it has sent this many requests, and keeps its locks.
    limit: u64,
    next_at: Time,
    awaits_response: bool,
}

impl Clients {
    /// Most runs give all clients the same workload, so that they contend.
    pub fn new(system: &dyn System, cluster: &Cluster, rng: &mut Rng) -> Clients {
        let (shared, is_mixed) = (sample_workload(system, rng), rng.chance(30));
        let clients = cluster.requesters.iter().filter_map(|(id, _)| {
            let workload = if is_mixed && rng.chance(60) { sample_workload(system, rng) } else { shared }?;
            Some(Client { id: *id, workload, sent: 0, limit: 0, next_at: Time::MAX, awaits_response: false })
        });
        Clients { clients: clients.collect(), ..Clients::default() }
    }

    /// Samples the pace of the requests for a fault phase that starts now and lasts about `duration`.
    pub fn start(&mut self, now: Time, duration: Span, rng: &mut Rng) {
        let stops_early = rng.chance(25);
        let per_client = (rng.log_uniform(16, MAX_REQUESTS) / self.clients.len().max(1) as u64).max(2);
        self.think_time = Span(duration.0 / per_client);
        self.burst_percent = *rng.choose(&[0, 20, 50]);
        self.is_closed_loop = rng.chance(70);
        for client in &mut self.clients {
            client.limit = client.sent + if stops_early { 1 + rng.below(3) } else { 2 * per_client };
            if !(client.awaits_response && self.is_closed_loop && client.next_at > now) {
                (client.next_at, client.awaits_response) = (now + Span(1 + rng.below(self.think_time.0 / 2)), false);
            }
        }
    }

    /// The time of the next request, or [`Time::MAX`].
    pub fn next_at(&self) -> Time {
        self.active().map(|client| client.next_at).min().unwrap_or(Time::MAX)
    }

    fn active(&self) -> impl Iterator<Item = &Client> {
        self.clients.iter().filter(|client| client.sent < client.limit)
    }

    /// Returns a request that is due. `indeterminate` is the number of operations that have ended that way.
    pub fn take_due(
        &mut self,
        now: Time,
        indeterminate: u32,
        system: &dyn System,
        cluster: &Cluster,
        rng: &mut Rng,
    ) -> Option<Command> {
        let next_at = now + self.sample_think_time(rng);
        let client = self.clients.iter_mut().find(|client| client.sent < client.limit && client.next_at <= now)?;
        (client.next_at, client.awaits_response) = (next_at, false);
        if system.checker_model().is_some() && self.pending_operations + indeterminate >= MAX_IN_DOUBT {
            client.limit -= 1;
            return None;
        }
        client.next_request(system, cluster, rng)
    }

    /// Returns the next request of every client, whether or not it is due.
    pub fn take_round(&mut self, system: &dyn System, cluster: &Cluster, rng: &mut Rng) -> Vec<Command> {
        self.clients.iter_mut().filter_map(|client| client.next_request(system, cluster, rng)).collect()
    }

    /// Makes the next request of each client that awaits no response due within a few milliseconds.
    pub fn hurry(&mut self, now: Time, rng: &mut Rng) {
        for client in self.clients.iter_mut().filter(|client| !client.awaits_response) {
            client.next_at = client.next_at.min(now + sample_moment(rng));
        }
    }

    /// Returns whether the time of a request has changed.
    pub fn observe(&mut self, now: Time, event: &Event, rng: &mut Rng) -> bool {
        match event.signal {
            SignalKind::Invoked => self.pending_operations += 1,
            SignalKind::Completed { .. } => self.pending_operations = self.pending_operations.saturating_sub(1),
            _ => {}
        }
        let delay = match event.signal {
            SignalKind::Invoked if self.is_closed_loop => RESPONSE_TIMEOUT,
            SignalKind::Completed { .. } | SignalKind::Booted if self.is_closed_loop => self.sample_think_time(rng),
            _ => return false,
        };
        let Some(client) = self.clients.iter_mut().find(|client| client.id == event.node) else { return false };
        (client.next_at, client.awaits_response) = (now + delay, event.signal == SignalKind::Invoked);
        true
    }

    fn sample_think_time(&self, rng: &mut Rng) -> Span {
        if rng.chance(self.burst_percent) { sample_moment(rng) } else { Span(1 + rng.below(2 * self.think_time.0)) }
    }
}

impl Client {
    fn next_request(&mut self, system: &dyn System, cluster: &Cluster, rng: &mut Rng) -> Option<Command> {
        self.sent += 1;
        let text = system.workload_input(self.workload, self.id, self.sent, rng.next_u64())?;
        Some(Command::Input { node: cluster.selector(self.id), text })
    }
}

fn sample_moment(rng: &mut Rng) -> Span {
    Span(1 + rng.below(3_000))
}
