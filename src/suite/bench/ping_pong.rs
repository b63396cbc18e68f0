//! A minimal protocol for measuring the kernel: pairs of nodes bounce messages back and forth.

use sim::{
    BootInfo, Context, Event, NodeId, NodeKind, OptionRange, OptionSpec, Protocol, ProtocolTypes, Roster, Route,
    Settings, Span, StateValue,
};

/// Selects the kernel features that a benchmark uses.
pub trait Variant: StateValue + Copy {
    /// Whether each received message also resets a timer.
    const RESETS_TIMER: bool;
    const ROUTE: Route;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Streams;
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Datagrams;
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct StreamsWithTimer;

impl Variant for Streams {
    const RESETS_TIMER: bool = false;
    const ROUTE: Route = Route::Stream(0);
}

impl Variant for Datagrams {
    const RESETS_TIMER: bool = false;
    const ROUTE: Route = Route::Datagram;
}

impl Variant for StreamsWithTimer {
    const RESETS_TIMER: bool = true;
    const ROUTE: Route = Route::Stream(0);
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PingPong<S>(S);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Ping {
    pub number: u32,
    pub hits: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    hits: u64,
    /// The peer to which this node sends the first messages, and their number.
    initiates: Option<(NodeId, u32)>,
}

impl<S: Variant> ProtocolTypes for PingPong<S> {
    type Message = Ping;
    type Timer = ();
    type Record = ();
    type Input = String;
    type Output = ();
    type Operation = String;
    type Response = String;
    const MESSAGES: &'static [&'static str] = &["Ping"];

    fn message_kind(_: &Ping) -> u8 {
        0
    }

    fn route(_: &Ping) -> Route {
        S::ROUTE
    }

    fn timer_name((): &()) -> String {
        "timeout".to_owned()
    }
}

impl<S: Variant> Protocol for PingPong<S> {
    const NAME: &'static str = "ping_pong";
    const TITLE: &'static str = "Ping-pong";
    const SUMMARY: &'static str = "Pairs of nodes bounce messages.";

    type Role = ();
    /// The number of nodes, and of messages in flight per pair.
    type Config = (u16, u32);
    type Node = Node;
    type Stable = ();
    type Ghost = ();

    const OPTIONS: &'static [OptionSpec] = &[
        OptionSpec { name: "nodes", title: "Nodes", default: "2", range: OptionRange::Number { from: 2, to: 50 } },
        OptionSpec {
            name: "pings",
            title: "Pings per pair",
            default: "1",
            range: OptionRange::Number { from: 1, to: 1_000 },
        },
    ];

    fn configure(settings: &Settings) -> (u16, u32) {
        (settings.number("nodes") as u16, settings.number("pings") as u32)
    }

    fn roster((nodes, _): &(u16, u32)) -> Roster<()> {
        let mut roster = Roster::default();
        for _ in 0..*nodes {
            roster.add(NodeKind::Server, ());
        }
        roster
    }

    /// Pairs consecutive nodes. With an odd number of nodes, the last is paired with the first.
    fn boot(setup: BootInfo<'_, Self>, (): &(), ctx: &mut Context<'_, Self>) -> Node {
        let (nodes, pings) = *setup.config;
        let initiates = ctx.me().0.is_multiple_of(2).then_some((NodeId((ctx.me().0 + 1) % nodes), pings));
        if let Some((peer, _)) = initiates {
            ctx.connect(peer, 0);
        }
        Node { hits: 0, initiates }
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        match event {
            Event::Message { from, body: Ping { number, hits } } => {
                node.hits += 1;
                ctx.send(from, Ping { number, hits: hits + 1 });
                if S::RESETS_TIMER {
                    ctx.set_timer((), Span::seconds(1));
                }
            }
            Event::Connected { peer, .. } => {
                let initiated = node.initiates.filter(|(other, _)| *other == peer);
                for number in 0..initiated.map_or(0, |(_, pings)| pings) {
                    ctx.send(peer, Ping { number, hits: 0 });
                }
            }
            _ => {}
        }
    }

    fn replay((): &mut (), (): &()) {}

    fn parse_input(text: &str) -> Result<String, text::Text> {
        Ok(text.to_owned())
    }
}
