//! The smallest system that embeds Distro.

use std::fmt;

use sim::{
    BootInfo, Context, Event, Milestone, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes, Roster,
    Route, SeededBug, Settings,
};

use crate::{
    Attachment, ClientId, Config, Distro, DistroSystem, Ghost, Message, Nothing, Output, Replica, Timer, config,
    properties,
};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TestSystem;

type Inner = Distro<String>;

/// A client's action at this server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    Open(u64),
    Publish(u64, String),
    Close(u64),
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self:?}")
    }
}

impl ProtocolTypes for TestSystem {
    type Message = Message<String>;
    type Timer = Timer;
    type Record = Nothing;
    type Input = Input;
    type Output = Output;
    type Operation = Nothing;
    type Response = Nothing;

    const MESSAGES: &'static [&'static str] = Inner::MESSAGES;

    fn message_kind(message: &Message<String>) -> u8 {
        message.kind()
    }

    fn route(message: &Message<String>) -> Route {
        Inner::route(message)
    }

    fn timer_name(timer: &Timer) -> String {
        Inner::timer_name(timer)
    }
}

sim::embed! {
    impl Embeds<Inner> for TestSystem {
        message: same,
        timer: same,
        record: same,
        operation: same,
        response: same,
        output: same,
    }
}

impl Protocol for TestSystem {
    const NAME: &'static str = "distro";
    const TITLE: &'static str = "";
    const SUMMARY: &'static str = "";
    const SAMPLE_INPUT: &'static str = "open 1";

    type Role = ();
    type Config = Config;
    type Node = Replica<String>;
    type Stable = ();
    type Ghost = Ghost;

    const OPTIONS: &'static [OptionSpec] =
        sim::concat_slices![[OptionSpec::number("servers", "3", 1, 7, "Number of servers")], config::OPTIONS];
    const SEEDED_BUGS: &'static [SeededBug] = &config::SEEDED_BUGS;
    const MILESTONES: &'static [Milestone] = &config::MILESTONES;
    const PROPERTIES: &'static [Property<TestSystem>] = &properties::properties();

    fn configure(settings: &Settings) -> Config {
        Config::new(settings, settings.number("servers") as u16)
    }

    fn roster(config: &Config) -> Roster<()> {
        let mut roster = Roster::default();
        (0..config.servers).for_each(|_| _ = roster.add(NodeKind::Server, ()));
        roster
    }

    fn boot(setup: BootInfo<'_, TestSystem>, (): &(), ctx: &mut Context<'_, TestSystem>) -> Replica<String> {
        let mut replica = None;
        ctx.embed::<Inner>(|ctx| replica = Some(Replica::boot(*setup.config, ctx)), |output, ctx| ctx.output(output));
        replica.expect("a booted replica")
    }

    fn step(node: &mut Replica<String>, event: Event<TestSystem>, ctx: &mut Context<'_, TestSystem>) {
        let client = ctx.me();
        let id = |number| ClientId { client, server: None, number };
        ctx.embed::<Inner>(
            |ctx| match event {
                Event::Message { from, body } => node.step(Event::Message { from, body }, ctx),
                Event::Timer(timer) => node.step(Event::Timer(timer), ctx),
                Event::Input(Input::Open(number)) => node.add_client(id(number), Attachment::Local, ctx),
                Event::Input(Input::Publish(number, data)) => node.publish(id(number), data, ctx),
                Event::Input(Input::Close(number)) => node.remove_client(id(number), ctx),
                _ => {}
            },
            |output, ctx| ctx.output(output),
        );
    }

    fn replay((): &mut (), record: &Nothing) {
        match *record {}
    }

    fn parse_input(text: &str) -> Result<Input, text::Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let number = |word: &str| word.parse::<u64>().map_err(|_| text::Text::data(text));
        match words[..] {
            ["open", client] => Ok(Input::Open(number(client)?)),
            ["publish", client, data] => Ok(Input::Publish(number(client)?, data.to_owned())),
            ["close", client] => Ok(Input::Close(number(client)?)),
            _ => Err(text::Text::data(text)),
        }
    }

    fn observe(ghost: &mut Ghost, seen: Observation<'_, TestSystem>) {
        ghost.observe(&seen);
    }
}

impl DistroSystem for TestSystem {
    type ClientData = String;

    fn distro_config(config: &Config) -> &Config {
        config
    }

    fn distro_replica(node: &Replica<String>) -> Option<&Replica<String>> {
        Some(node)
    }

    fn distro_ghost(ghost: &Ghost) -> &Ghost {
        ghost
    }
}
