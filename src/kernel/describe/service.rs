//! Which servers serve clients now, as facts from which the engine builds the status sentence.

use sim::{NodeId, NodeKind, Protocol, World};
use text::{Text, text};

/// The state of a system's service. The engine adds the faults, the locks and the violated invariants.
///
/// Its texts are clauses in everyday words, without a capital or a full stop.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServiceState {
    /// The members of the cluster, running or not. The links between them define the sides of a partition.
    pub servers: Vec<NodeId>,
    /// The servers through which a write or a lock request can succeed now.
    pub serving: Vec<NodeId>,
    /// Further servers that answer some requests on their own, such as those of another datacenter.
    pub independent: Vec<NodeId>,
    /// Nodes that are not expected to run, so that it is no fault if they are down.
    pub spares: Vec<NodeId>,
    /// A client without an entry can use any server.
    pub routes: Vec<ClientRoute>,
    /// The clients that have lost their connection and know it.
    pub reconnecting: Vec<NodeId>,
    /// The clients that reach a server which cannot serve them, and have no reason to try another.
    pub stuck: Vec<NodeId>,
    /// Whether a client needs its own link to the leader, because followers redirect requests instead of forwarding them.
    pub redirects_to_leader: bool,
    /// Present if a quorum elects a leader.
    pub election: Option<Election>,
    /// Replaces the clause that names the serving servers.
    pub summary: Option<Text>,
    /// What is wrong, apart from the faults themselves.
    pub problem: Option<Problem>,
    /// A side of a partition gets the label of the first of these nodes that it contains.
    pub side_labels: Vec<(NodeId, Text)>,
    /// `None` if the system's locks are internal, and are left out of the sentence.
    pub lock_expiry: Option<LockExpiry>,
}

/// The servers that a client can use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientRoute {
    pub client: NodeId,
    pub servers: Vec<NodeId>,
    /// Whether it needs a link to each of them, rather than to any one.
    pub needs_all: bool,
}

/// The leadership of a cluster that needs a quorum.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Election {
    /// As in [`ClusterView::leader`](crate::ClusterView::leader). It may be paused.
    pub leader: Option<NodeId>,
    /// The other servers that consider themselves leader.
    pub deposed: Vec<NodeId>,
    /// Whether any running server reaches a quorum.
    pub has_quorum: bool,
    /// The effect of having no working leader: `writes must wait`.
    pub outage: Text,
}

/// A condition that only the system can recognize, such as a blocked transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    pub description: Text,
    /// Whether it endangers data, as two leaders do.
    pub is_harmful: bool,
}

impl Problem {
    pub fn new(description: Text) -> Problem {
        Problem { description, is_harmful: false }
    }

    pub fn harmful(description: Text) -> Problem {
        Problem { description, is_harmful: true }
    }
}

/// What frees the lock of a holder that has gone silent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockExpiry {
    Lease,
    Session,
}

/// The inputs of [`ServiceState::elected`].
pub struct Quorum<'a> {
    pub members: Vec<NodeId>,
    pub leader: Option<NodeId>,
    /// Whether a server considers itself leader.
    pub claims_to_lead: &'a dyn Fn(NodeId) -> bool,
    /// Whether the first server is a working follower of the second.
    pub follows: &'a dyn Fn(NodeId, NodeId) -> bool,
    /// Whether the servers that a predicate selects are a quorum.
    pub is_quorum: &'a dyn Fn(&Selection<'_>) -> bool,
    /// Like `is_quorum`, by the configuration that one server has.
    pub is_quorum_for: &'a dyn Fn(NodeId, &Selection<'_>) -> bool,
}

/// A set of nodes, as a predicate.
pub type Selection<'a> = dyn Fn(NodeId) -> bool + 'a;

impl ServiceState {
    /// A service in which every running server serves.
    pub fn of_running<P: Protocol>(world: &World<P>) -> ServiceState {
        let is_server = |id: &NodeId| {
            matches!(world.roster().get(*id).kind, NodeKind::Server | NodeKind::Broker | NodeKind::Coordinator)
        };
        let servers: Vec<NodeId> = world.present_nodes().filter(is_server).collect();
        let serving = servers.iter().copied().filter(|id| world.host(*id).is_up()).collect();
        ServiceState { servers, serving, lock_expiry: Some(LockExpiry::Lease), ..ServiceState::default() }
    }

    /// A service in which the leader and its followers serve, while they are a quorum.
    pub fn elected<P: Protocol>(world: &World<P>, quorum: Quorum<'_>) -> ServiceState {
        let Quorum { members, leader, claims_to_lead, follows, is_quorum, is_quorum_for } = quorum;
        let all_servers = || world.roster().of_kind(NodeKind::Server);
        let select = |matches: &Selection<'_>| {
            all_servers().filter(|id| members.contains(id) && matches(*id)).collect::<Vec<_>>()
        };
        let works_for = |id, leader| can_talk(world, id, leader) && (id == leader || follows(id, leader));
        let serves = |id| leader.is_some_and(|leader| works_for(id, leader));
        let serving = if is_quorum(&serves) { select(&serves) } else { Vec::new() };
        let electable = select(&|id| is_quorum(&|other| can_talk(world, id, other)));
        let claimants = all_servers().filter(|id| Some(*id) != leader && claims_to_lead(*id));
        // Two leaders can both have a quorum only if their configurations differ.
        let (rivals, deposed): (Vec<NodeId>, Vec<NodeId>) =
            claimants.partition(|id| is_quorum_for(*id, &|other| works_for(other, *id)));
        let split_brain = leader.zip(rivals.first().copied()).filter(|_| !serving.is_empty()).map(|(a, b)| {
            Problem::harmful(text!(
                "two leaders accept writes: {names}",
                names = server_list(world, &[a.min(b), a.max(b)])
            ))
        });
        let independent: Vec<NodeId> =
            all_servers().filter(|id| rivals.iter().any(|rival| works_for(*id, *rival))).collect();
        let servers: Vec<NodeId> =
            all_servers().filter(|id| members.contains(id) || independent.contains(id)).collect();
        let waiting = electable.iter().filter(|_| serving.is_empty()).map(|id| (*id, text!("awaiting a leader")));
        ServiceState {
            side_labels: waiting.collect(),
            election: Some(Election {
                leader,
                deposed,
                has_quorum: !electable.is_empty(),
                outage: text!("writes must wait"),
            }),
            spares: all_servers().filter(|id| !servers.contains(id)).collect(),
            servers,
            independent,
            problem: split_brain,
            serving,
            lock_expiry: Some(LockExpiry::Lease),
            ..ServiceState::default()
        }
    }

    /// Keeps only the servers that consider themselves leader as serving. No quorum stops several from doing so.
    #[must_use]
    pub fn led_without_quorum<P: Protocol>(self, world: &World<P>, claims_to_lead: &Selection<'_>) -> ServiceState {
        let leaders: Vec<NodeId> = self.serving.iter().copied().filter(|id| claims_to_lead(*id)).collect();
        let (names, count) = (server_list(world, &leaders), leaders.len());
        let (summary, problem) = match count {
            0 if self.serving.is_empty() => (None, Some(Problem::new(text!("no server is running")))),
            0 => (None, Some(Problem::new(text!("no leader has been elected yet")))),
            1 => (Some(text!("{leader} is the only leader", leader = names)), None),
            2 => (None, Some(Problem::harmful(text!("two leaders: {names}")))),
            3..=MAX_NAMES => (None, Some(Problem::harmful(text!("{count} leaders: {names}")))),
            _ => (None, Some(Problem::harmful(text!("{count} servers act as the leader")))),
        };
        let led = leaders.iter().map(|id| (*id, text!("led by {leader}", leader = world.roster().name(*id))));
        let side_labels = led.chain(self.serving.iter().map(|id| (*id, text!("no leader")))).collect();
        ServiceState { serving: leaders, summary, problem, side_labels, ..self }
    }

    /// Replaces [`Election::outage`].
    #[must_use]
    pub fn with_outage(self, outage: Text) -> ServiceState {
        ServiceState { election: self.election.map(|election| Election { outage, ..election }), ..self }
    }
}

/// Whether both nodes are running, and messages pass between them in both directions.
pub fn can_talk<P: Protocol>(world: &World<P>, a: NodeId, b: NodeId) -> bool {
    let passes = |from, to| {
        let faults = world.network().faults(from, to);
        !faults.cut && !faults.held
    };
    world.host(a).is_up() && world.host(b).is_up() && (a == b || passes(a, b) && passes(b, a))
}

/// A longer list is replaced by a count.
pub const MAX_NAMES: usize = 4;

/// Formats `n1, n2 and n3`. A long list becomes `counted(length)`.
pub fn name_list(names: impl IntoIterator<Item = impl std::fmt::Display>, counted: fn(usize) -> Text) -> Text {
    let names: Vec<_> = names.into_iter().collect();
    match names.as_slice() {
        [] => Text::default(),
        [one] => Text::data(one),
        many if many.len() > MAX_NAMES => counted(many.len()),
        [others @ .., last] => {
            text!("{others} and {last}", others = Text::list(others.iter().map(Text::data)), last = Text::data(last))
        }
    }
}

/// Like [`name_list`], for servers.
pub fn server_list<P: Protocol>(world: &World<P>, ids: &[NodeId]) -> Text {
    name_list(ids.iter().map(|id| world.roster().name(*id)), |count| text!("{count} servers"))
}
