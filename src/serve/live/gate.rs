//! Decides from the simulated faults whether a real socket may pass bytes.

use engine::Engine;
use sim::{Health, NodeId};
use tokio::sync::watch;

use crate::{Cluster, Endpoint};

/// The part of the world's state that sockets depend on. The engine's thread publishes it whenever it changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Status {
    pub leader: Option<NodeId>,
    health: Vec<Health>,
    /// How often each node has gone down. A restart may follow a crash before any task has seen it.
    crash_counts: Vec<u32>,
    /// Whether each link is cut, by sender and then by receiver.
    cuts: Vec<Vec<bool>>,
}

impl Status {
    /// A cluster without faults.
    pub fn new(node_count: usize) -> Status {
        Status {
            leader: None,
            health: vec![Health::Up; node_count],
            crash_counts: vec![0; node_count],
            cuts: vec![vec![false; node_count]; node_count],
        }
    }

    /// Reads the faults from the engine. `crashed` lists the crashes since the last update.
    pub fn update(&mut self, engine: &dyn Engine, crashed: &[NodeId]) {
        for node in crashed {
            self.crash_counts[usize::from(node.0)] += 1;
        }
        for ((health, cuts), from) in self.health.iter_mut().zip(&mut self.cuts).zip(0..) {
            *health = engine.health(NodeId(from));
            for (is_cut, to) in cuts.iter_mut().zip(0..) {
                *is_cut = engine.link_faults(NodeId(from), NodeId(to)).cut;
            }
        }
    }

    pub fn health(&self, node: NodeId) -> Health {
        self.health[usize::from(node.0)]
    }

    fn process(&self, node: NodeId) -> Process {
        Process { node, crash_count: self.crash_counts[usize::from(node.0)] }
    }

    /// Whether the process has died and its host is there to say so.
    fn is_known_dead(&self, process: Process) -> bool {
        match self.health(process.node) {
            Health::Crashed => true,
            Health::PowerLost => false,
            Health::Up | Health::Paused => self.process(process.node) != process,
        }
    }

    fn is_cut(&self, member: NodeId, relay: NodeId, direction: Direction) -> bool {
        let (from, to) = if direction == Direction::Request { (relay, member) } else { (member, relay) };
        self.cuts[usize::from(from.0)][usize::from(to.0)]
    }

    /// Whether connection attempts are refused: the process is dead, and the application can reach its host.
    pub fn refuses(&self, endpoint: &Endpoint) -> bool {
        let is_cut = |direction| self.is_cut(endpoint.member, endpoint.relay, direction);
        self.health(endpoint.member) == Health::Crashed && !is_cut(Direction::Request) && !is_cut(Direction::Response)
    }

    /// A fault of either relay applies.
    fn passage(&self, member: Process, relays: [Process; 2], direction: Direction) -> Passage {
        let is_cut = |direction| relays.iter().any(|relay| self.is_cut(member.node, relay.node, direction));
        let is_up = |process: Process| self.health(process.node) == Health::Up;
        if relays.into_iter().any(|relay| self.is_known_dead(relay)) {
            Passage::Closed
        } else if self.is_known_dead(member) {
            if is_cut(Direction::Response) { Passage::Blocked } else { Passage::Closed }
        } else if is_up(member) && relays.into_iter().all(is_up) && !is_cut(direction) {
            Passage::Open
        } else {
            Passage::Blocked
        }
    }
}

/// One incarnation of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Process {
    node: NodeId,
    crash_count: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Direction {
    /// From the client to the member.
    Request,
    Response,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Passage {
    Open,
    Blocked,
    /// One of the two processes has died.
    Closed,
}

/// The gate of one connection.
#[derive(Clone)]
pub(crate) struct Gate {
    cluster: Cluster,
    member: Process,
    application: Process,
    /// The application's own relay, unless a pool has assigned another.
    relay: Process,
}

impl Gate {
    pub fn new(cluster: &Cluster, endpoint: &Endpoint) -> Gate {
        let status = cluster.status.borrow();
        let (member, relay) = (status.process(endpoint.member), status.process(endpoint.relay));
        Gate { cluster: cluster.clone(), member, application: relay, relay }
    }

    pub fn member(&self) -> NodeId {
        self.member.node
    }

    pub fn set_relay(&mut self, relay: NodeId) {
        self.relay = self.cluster.status.borrow().process(relay);
    }

    pub fn passage(&self, direction: Direction) -> Passage {
        self.cluster.status.borrow().passage(self.member, [self.application, self.relay], direction)
    }

    /// Resolves at the first change of the status after this call.
    pub fn next_change(&self) -> impl Future<Output = ()> + Send + Sync + use<> {
        let mut status: watch::Receiver<Status> = self.cluster.status.clone();
        status.mark_unchanged();
        async move {
            if status.changed().await.is_err() {
                std::future::pending().await
            }
        }
    }

    /// Waits until the passage of responses satisfies `is_wanted`.
    pub async fn wait_for(self, is_wanted: fn(Passage) -> bool) {
        loop {
            let change = self.next_change();
            if is_wanted(self.passage(Direction::Response)) {
                return;
            }
            change.await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Passage::{Blocked, Closed, Open};
    use super::*;

    const MEMBER: NodeId = NodeId(0);
    const APPLICATION: NodeId = NodeId(1);
    const POOLED: NodeId = NodeId(2);

    /// The passage of requests and of responses, for a connection that was accepted before `change`.
    fn passages(relay: NodeId, change: impl Fn(&mut Status)) -> [Passage; 2] {
        let mut status = Status::new(3);
        let (member, relays) = (status.process(MEMBER), [APPLICATION, relay].map(|relay| status.process(relay)));
        change(&mut status);
        [Direction::Request, Direction::Response].map(|direction| status.passage(member, relays, direction))
    }

    fn go_down(status: &mut Status, then: Health) {
        status.crash_counts[0] += 1;
        status.health[0] = then;
    }

    #[test]
    fn a_cut_blocks_one_direction_of_one_relay_or_of_a_whole_application() {
        let cut = |status: &mut Status| status.cuts[2][0] = true;
        assert_eq!(passages(POOLED, cut), [Blocked, Open]);
        assert_eq!(passages(APPLICATION, cut), [Open, Open]);
        for relay in [APPLICATION, POOLED] {
            assert_eq!(passages(relay, |status| status.cuts[0][1] = true), [Open, Blocked]);
        }
    }

    #[test]
    fn a_client_learns_of_a_crash_only_from_a_reachable_host() {
        let relay = APPLICATION;
        assert_eq!(passages(relay, |status| status.health[0] = Health::Paused), [Blocked; 2]);
        assert_eq!(passages(relay, |status| go_down(status, Health::Crashed)), [Closed; 2]);
        assert_eq!(passages(relay, |status| go_down(status, Health::PowerLost)), [Blocked; 2]);
        assert_eq!(passages(relay, |status| go_down(status, Health::Up)), [Closed; 2]);
        let behind_a_cut = |status: &mut Status| {
            status.cuts[0][1] = true;
            go_down(status, Health::Up);
        };
        assert_eq!(passages(relay, behind_a_cut), [Blocked; 2]);
    }
}
