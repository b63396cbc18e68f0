//! A minimal protocol for measuring the kernel: pairs of nodes bounce messages back and forth.

use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, OptionRange, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings, Span, StateValue,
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
pub struct Ball {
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
    type Message = Ball;
    type Timer = ();
    type Record = ();
    type Input = String;
    type Output = ();
    type Operation = String;
    type Response = String;
    const MESSAGES: &'static [&'static str] = &["Ball"];

    fn message_kind(_: &Ball) -> u8 {
        0
    }

    fn route(_: &Ball) -> Route {
        S::ROUTE
    }

    fn timer_name((): &()) -> String {
        "patience".to_owned()
    }
}

impl<S: Variant> Protocol for PingPong<S> {
    const NAME: &'static str = "volley";
    const TITLE: &'static str = "Volley";
    const SUMMARY: &'static str = "Neighbours send a ball to and fro.";
    const SAMPLE_INPUT: &'static str = "";
    const WORKLOADS: &'static [(&'static str, &'static str)] = &[];

    type Role = ();
    /// The number of nodes, and of messages in flight per pair.
    type Config = (u16, u32);
    type Node = Node;
    type Stable = ();
    type Ghost = ();

    fn options() -> &'static [OptionSpec] {
        const {
            &[
                OptionSpec {
                    name: "players",
                    title: "Players",
                    default: "2",
                    range: OptionRange::Number { from: 2, to: 50 },
                },
                OptionSpec {
                    name: "balls",
                    title: "Balls of each pair",
                    default: "1",
                    range: OptionRange::Number { from: 1, to: 1_000 },
                },
            ]
        }
    }

    fn seeded_bugs() -> &'static [SeededBug] {
        &[]
    }

    fn milestones() -> &'static [Milestone] {
        &[]
    }

    fn properties() -> &'static [Property<Self>] {
        &[]
    }

    fn configure(settings: &Settings) -> (u16, u32) {
        (settings.number("players") as u16, settings.number("balls") as u32)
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
            Event::Message { from, body: Ball { number, hits } } => {
                node.hits += 1;
                ctx.send(from, Ball { number, hits: hits + 1 });
                if S::RESETS_TIMER {
                    ctx.set_timer((), Span::seconds(1));
                }
            }
            Event::Connected { peer, .. } => {
                let initiated = node.initiates.filter(|(other, _)| *other == peer);
                for number in 0..initiated.map_or(0, |(_, pings)| pings) {
                    ctx.send(peer, Ball { number, hits: 0 });
                }
            }
            _ => {}
        }
    }

    fn replay((): &mut (), (): &()) {}

    fn parse_input(text: &str) -> Result<String, text::Text> {
        Ok(text.to_owned())
    }

    fn workload(_: &str, _: NodeId, _: u64, _: u64) -> Option<String> {
        None
    }
}
