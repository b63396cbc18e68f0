//! A shortcut for protocols whose nodes are identical servers without clients or disks.
//!
//! Implement [`SimpleNode`] for the state of one node. [`Cluster`] then implements [`Protocol`] and
//! [`Describe`](crate::Describe). `docs/contributing/new-system.md` walks through an example.

use std::convert::Infallible;
use std::marker::PhantomData;

use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, OptionSpec, Property, Protocol, ProtocolTypes, Roster,
    Route, SeededBug, Settings, StateValue, World,
};
use text::{Inspect, Text, text};

use crate::diagram::Diagram;
use crate::experiments::Experiment;
use crate::resizing::Resizing;
use crate::story::{Aftermath, Step};
use crate::{
    Availability, ClusterView, Controls, Epoch, Fill, FuzzHints, HistoryChecking, LegendLine, MessageView,
    ModelCheckHints, NodeView, Panels, Requirement, RoleStyle, ServiceState, Shape, Translation, gauges,
};

/// The volatile state and the behaviour of one server. Messages are datagrams, and a crash loses all state.
pub trait SimpleNode: StateValue {
    /// The identifier in scripts, links and the command line.
    const NAME: &'static str;
    /// The name in the menu.
    const TITLE: &'static str;
    /// One sentence for the menu.
    const SUMMARY: &'static str;
    /// The options. The first is the number of servers.
    const OPTIONS: &'static [OptionSpec];
    /// The scenarios; see [`scenarios!`](crate::scenarios). The page opens the first.
    const SCENARIOS: &'static [(&'static str, &'static str)];
    /// The names of the messages, indexed by [`SimpleNode::message_kind`].
    const MESSAGES: &'static [&'static str];

    const PROPERTIES: &'static [Property<Cluster<Self>>] = &[];
    const MILESTONES: &'static [Milestone] = &[];
    const SEEDED_BUGS: &'static [SeededBug] = &[];
    /// The values of [`NodeView::role`], which scripts can use in place of a node's name.
    const ROLES: &'static [&'static str] = &[];
    /// Whether the protocol elects a leader. If several running nodes are shown as [`RoleStyle::Leader`], the one with
    /// the highest epoch, and then the highest id, counts as the leader.
    const HAS_LEADER: bool = true;
    /// How the leader is chosen, as a clause for "Why?".
    const ELECTION_RULE: &'static str = "";
    /// The experiments that the page offers.
    const EXPERIMENTS: &'static [Experiment<Cluster<Self>>] = &[];
    /// The Chinese translation tables.
    const CHINESE: &'static [&'static str] = &[];

    type Message: StateValue + Inspect;
    type Timer: StateValue + Ord;

    /// Returns the message's index in [`SimpleNode::MESSAGES`].
    fn message_kind(message: &Self::Message) -> u8;

    /// Whether this is background traffic, such as a heartbeat. Playback neither slows down nor waits for it.
    fn is_routine(_message: &Self::Message) -> bool {
        false
    }

    /// Returns a timer's name in scripts and on the stage.
    fn timer_name(timer: &Self::Timer) -> &'static str;

    /// Starts the process, both at time zero and after a crash.
    fn boot(settings: &Settings, ctx: &mut Context<'_, Cluster<Self>>) -> Self;

    /// Handles a message or a timer.
    fn step(&mut self, event: Event<Cluster<Self>>, ctx: &mut Context<'_, Cluster<Self>>);

    /// Describes the node. Gauges for its first two pending timers are added automatically.
    fn view(&self, roster: &Roster<()>) -> NodeView;

    /// See [`ClusterView::diagram`].
    fn diagram(_world: &World<Cluster<Self>>) -> Option<Diagram> {
        None
    }

    /// See [`ClusterView::steps`].
    fn steps(_run: &Aftermath<'_, Cluster<Self>>) -> Vec<Step> {
        Vec::new()
    }
}

/// The system that consists of servers running `N`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Cluster<N>(PhantomData<N>);

impl<N: SimpleNode> ProtocolTypes for Cluster<N> {
    type Message = N::Message;
    type Timer = N::Timer;
    type Record = Infallible;
    type Input = Infallible;
    type Output = Infallible;
    type Operation = Infallible;
    type Response = Infallible;

    const MESSAGES: &'static [&'static str] = N::MESSAGES;

    fn message_kind(message: &N::Message) -> u8 {
        N::message_kind(message)
    }

    fn route(_message: &N::Message) -> Route {
        Route::Datagram
    }

    fn is_routine(message: &N::Message) -> bool {
        N::is_routine(message)
    }

    fn timer_name(timer: &N::Timer) -> String {
        N::timer_name(timer).to_owned()
    }
}

impl<N: SimpleNode> Protocol for Cluster<N> {
    const NAME: &'static str = N::NAME;
    const TITLE: &'static str = N::TITLE;
    const SUMMARY: &'static str = N::SUMMARY;
    const OPTIONS: &'static [OptionSpec] = N::OPTIONS;
    const SEEDED_BUGS: &'static [SeededBug] = N::SEEDED_BUGS;
    const MILESTONES: &'static [Milestone] = N::MILESTONES;
    const PROPERTIES: &'static [Property<Self>] = N::PROPERTIES;

    type Role = ();
    type Config = Settings;
    type Node = N;
    type Stable = ();
    type Ghost = ();

    fn configure(settings: &Settings) -> Settings {
        settings.clone()
    }

    fn roster(settings: &Settings) -> Roster<()> {
        let mut roster = Roster::default();
        for _ in 0..settings.number(N::OPTIONS[0].name) {
            roster.add(NodeKind::Server, ());
        }
        roster
    }

    fn boot(info: BootInfo<'_, Self>, _stable: &(), ctx: &mut Context<'_, Self>) -> N {
        N::boot(info.config, ctx)
    }

    fn step(node: &mut N, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        node.step(event, ctx);
    }

    fn replay(_stable: &mut (), record: &Infallible) {
        match *record {}
    }

    fn parse_input(_text: &str) -> Result<Infallible, Text> {
        Err(text!("this system has no client commands"))
    }
}

impl<N: SimpleNode> ClusterView for Cluster<N> {
    const ROLES: &'static [&'static str] = N::ROLES;
    const HAS_LEADER: bool = N::HAS_LEADER;
    const ELECTION_RULE: &'static str = N::ELECTION_RULE;

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        let Some(node) = world.node(id) else { return NodeView { label: text!("no state"), ..NodeView::default() } };
        NodeView { gauges: gauges(world, id, |timer| Some(N::timer_name(timer))), ..node.view(world.roster()) }
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &N::Message) -> MessageView {
        let label = N::MESSAGES[usize::from(N::message_kind(body))].to_owned();
        let shape = if N::is_routine(body) { Shape::Routine } else { Shape::Proposal };
        MessageView { label, shape, fill: Fill::Request, epoch: None, rows: Vec::new() }
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        N::diagram(world)
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        N::steps(run)
    }

    fn legend() -> Vec<LegendLine> {
        vec![
            LegendLine { shape: Shape::Proposal, fill: Fill::Request, label: text!("protocol message") },
            LegendLine { shape: Shape::Routine, fill: Fill::Request, label: text!("background message") },
        ]
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let running = world.roster().ids().filter(|id| world.host(*id).is_up());
        let views = running.filter_map(|id| Some((id, world.node(id)?.view(world.roster()))));
        let leaders = views.filter(|(_, view)| view.role_style == RoleStyle::Leader).map(|(id, view)| (id, view.epoch));
        leaders.max_by_key(|&(id, epoch)| (epoch, id))
    }
}

impl<N: SimpleNode> Availability for Cluster<N> {
    fn service(world: &World<Self>) -> ServiceState {
        let service = ServiceState::of_running(world);
        let leads = |id| world.node(id).is_some_and(|node| node.view(world.roster()).role_style == RoleStyle::Leader);
        if N::HAS_LEADER { service.led_without_quorum(world, &leads) } else { service }
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        let leader = || Requirement::one_of("leader", world.roster().ids(), Self::leader(world).is_some());
        N::HAS_LEADER.then(leader).into_iter().collect()
    }
}

impl<N: SimpleNode> Controls for Cluster<N> {
    const SCENARIOS: &'static [(&'static str, &'static str)] = N::SCENARIOS;
    const EXPERIMENTS: &'static [Experiment<Self>] = N::EXPERIMENTS;
    const RESIZING: Resizing<Self> = Resizing::Restart { option: N::OPTIONS[0].name };

    fn has_disk(_world: &World<Self>, _id: NodeId) -> bool {
        false
    }
}

impl<N: SimpleNode> Translation for Cluster<N> {
    const CHINESE: &'static [&'static str] = N::CHINESE;
}

impl<N: SimpleNode> Panels for Cluster<N> {}
impl<N: SimpleNode> FuzzHints for Cluster<N> {}
impl<N: SimpleNode> ModelCheckHints for Cluster<N> {}
impl<N: SimpleNode> HistoryChecking for Cluster<N> {}
