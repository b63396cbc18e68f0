//! A protocol whose nodes execute the test's commands and record their events.

use std::fmt;

use sim::{
    BootInfo, Context, DisconnectReason, Event, NodeId, NodeKind, NoteArg, OptionRange, OptionSpec, Protocol,
    ProtocolTypes, Roster, Route, Settings, Span, Time,
};
use text::{Inspect, Text};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Scripted;

/// An instruction to a node. Peers are numbered from 1, like their names.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    Connect(u16),
    Close(u16),
    KeepAlive(u16, Span),
    /// A small message over the connection.
    SendStream(u16, u32),
    /// A large message over the connection: peer, number and size in bytes.
    SendLarge(u16, u32, u32),
    SendDatagram(u16, u32),
    SetTimer(&'static str, Span),
    CancelTimer(&'static str),
    Write(u8, u32),
    Sync(u8),
    Sample(&'static str),
    Invoke,
    /// Executes the commands whenever this event occurs.
    On(Observed, Vec<Command>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Commands(pub Vec<Command>);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Observed {
    Connected(u16),
    Disconnected(u16, DisconnectReason),
    Small(u16, u32),
    Large(u16, u32),
    Datagram(u16, u32),
    Fired(&'static str),
    Durable(u8, u64),
    Sampled(u64),
    Written(u64),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Node {
    /// With times on the node's monotonic clock.
    pub events: Vec<(Time, Observed)>,
    triggers: Vec<(Observed, Vec<Command>)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    Small(u32),
    Large(u32, u32),
    Datagram(u32),
}

fn node_number(id: NodeId) -> u16 {
    id.0 + 1
}

impl fmt::Display for Commands {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.0)
    }
}

impl ProtocolTypes for Scripted {
    type Message = Message;
    type Timer = &'static str;
    type Record = (u8, u32);
    type Input = Commands;
    type Output = ();
    type Operation = u64;
    type Response = u64;
    const MESSAGES: &'static [&'static str] = &["Small", "Large", "Datagram"];
    const FILES: &'static [&'static str] = &["log", "votes"];

    fn message_kind(message: &Message) -> u8 {
        match message {
            Message::Small(_) => 0,
            Message::Large(..) => 1,
            Message::Datagram(_) => 2,
        }
    }

    fn route(message: &Message) -> Route {
        match message {
            Message::Small(_) | Message::Large(..) => Route::Stream(0),
            Message::Datagram(_) => Route::Datagram,
        }
    }

    fn size(message: &Message) -> u32 {
        match message {
            Message::Large(_, bytes) => *bytes,
            Message::Small(_) | Message::Datagram(_) => 64,
        }
    }

    fn file(record: &(u8, u32)) -> u8 {
        record.0
    }

    fn timer_name(timer: &&'static str) -> String {
        (*timer).to_owned()
    }
}

impl Node {
    fn execute(&mut self, commands: Vec<Command>, ctx: &mut Context<'_, Scripted>) {
        for command in commands {
            let peer = |node_number: u16| NodeId(node_number - 1);
            match command {
                Command::Connect(to) => ctx.connect(peer(to), 0),
                Command::Close(to) => ctx.close(peer(to), 0),
                Command::KeepAlive(to, after) => ctx.keep_alive(peer(to), 0, after),
                Command::SendStream(to, number) => ctx.send(peer(to), Message::Small(number)),
                Command::SendLarge(to, number, bytes) => ctx.send(peer(to), Message::Large(number, bytes)),
                Command::SendDatagram(to, number) => ctx.send(peer(to), Message::Datagram(number)),
                Command::SetTimer(timer, after) => ctx.set_timer(timer, after),
                Command::CancelTimer(timer) => ctx.cancel_timer(timer),
                Command::Write(file, number) => {
                    let record_number = ctx.write((file, number));
                    self.events.push((ctx.monotonic(), Observed::Written(record_number)));
                }
                Command::Sync(file) => ctx.sync(file),
                Command::Sample(purpose) => {
                    let sampled = ctx.random(purpose, 1_000_000);
                    self.events.push((ctx.monotonic(), Observed::Sampled(sampled)));
                }
                Command::Invoke => {
                    ctx.invoke(0);
                }
                Command::On(trigger, then) => self.triggers.push((trigger, then)),
            }
        }
    }
}

impl Protocol for Scripted {
    const NAME: &'static str = "scripted";
    const TITLE: &'static str = "Scripted";
    const SUMMARY: &'static str = "Nodes that execute commands from a test.";

    type Role = ();
    type Config = (u16, bool);
    type Node = Node;
    type Stable = Vec<(u8, u32)>;
    type Ghost = ();

    const OPTIONS: &'static [OptionSpec] = &[
        OptionSpec {
            name: "nodes",
            title: "Number of nodes",
            default: "3",
            range: OptionRange::Number { from: 1, to: 50 },
        },
        OptionSpec {
            name: "eager",
            title: "Whether each node connects to those after it when it boots",
            default: "no",
            range: OptionRange::Choice(&["yes", "no"]),
        },
    ];

    fn configure(settings: &Settings) -> (u16, bool) {
        (settings.number("nodes") as u16, settings.is("eager", "yes"))
    }

    fn roster((nodes, _): &(u16, bool)) -> Roster<()> {
        let mut roster = Roster::default();
        for _ in 0..*nodes {
            roster.add(NodeKind::Server, ());
        }
        roster
    }

    fn boot(info: BootInfo<'_, Self>, _stable: &Self::Stable, ctx: &mut Context<'_, Self>) -> Node {
        let mut node = Node::default();
        let (nodes, eager) = *info.config;
        if eager {
            let later = node_number(ctx.me()) + 1..=nodes;
            node.execute(later.map(Command::Connect).collect(), ctx);
        }
        node
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        let observed = match event {
            Event::Input(Commands(commands)) => return node.execute(commands, ctx),
            Event::Message { from, body: Message::Small(number) } => Observed::Small(node_number(from), number),
            Event::Message { from, body: Message::Large(number, _) } => Observed::Large(node_number(from), number),
            Event::Message { from, body: Message::Datagram(number) } => Observed::Datagram(node_number(from), number),
            Event::Timer(timer) => Observed::Fired(timer),
            Event::Durable { file, upto } => Observed::Durable(file, upto),
            Event::Connected { peer, .. } => Observed::Connected(node_number(peer)),
            Event::Disconnected { peer, reason, .. } => Observed::Disconnected(node_number(peer), reason),
        };
        ctx.note("observed {0}", [NoteArg::from(format!("{observed:?}"))]);
        node.events.push((ctx.monotonic(), observed.clone()));
        let triggers: Vec<_> = node.triggers.iter().filter(|(trigger, _)| *trigger == observed).cloned().collect();
        for (_, commands) in triggers {
            node.execute(commands, ctx);
        }
    }

    fn replay(stable: &mut Self::Stable, record: &(u8, u32)) {
        stable.push(*record);
    }

    fn parse_input(text: &str) -> Result<Commands, Text> {
        Err(format!("scripted nodes take no text input: {text}").into())
    }
}
