//! A parent protocol that embeds a child.

use std::fmt;

use sim::{
    Action, BootInfo, Context, CrashKind, Embeds, EmbedsInput, Event, Fault, Interrupt, NodeId, NodeKind, Protocol,
    ProtocolTypes, Roster, Route, Settings, Time, World,
};
use text::{Inspect, Text};

use super::harness::{ms, n, settings};

/// On input, writes the number, sends `First`, emits an output and sends `Second`. Sends `Last` once the write is durable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Child {
    last_record: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
enum ChildMessage {
    First(u32),
    Second(u32),
    Last(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Number(u32);

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl ProtocolTypes for Child {
    type Message = ChildMessage;
    type Timer = ();
    type Record = u32;
    type Input = Number;
    type Output = u32;
    type Operation = Number;
    type Response = Number;
    const MESSAGES: &'static [&'static str] = &["First", "Second", "Last"];

    fn message_kind(message: &ChildMessage) -> u8 {
        match message {
            ChildMessage::First(_) => 0,
            ChildMessage::Second(_) => 1,
            ChildMessage::Last(_) => 2,
        }
    }
    fn route(_: &ChildMessage) -> Route {
        Route::Datagram
    }
    fn timer_name((): &()) -> String {
        "timer".to_owned()
    }
}

const NEIGHBOUR: NodeId = NodeId(1);

impl Child {
    fn step(&mut self, event: Event<Child>, ctx: &mut Context<'_, Child>) {
        match event {
            Event::Input(Number(number)) => {
                self.last_record = ctx.write(number);
                ctx.send(NEIGHBOUR, ChildMessage::First(number));
                ctx.output(number);
                ctx.broadcast([NEIGHBOUR], ChildMessage::Second(number));
                ctx.sync(0);
                ctx.set_timer((), ms(50));
            }
            Event::Durable { file: 0, upto } if upto == self.last_record => {
                ctx.send(NEIGHBOUR, ChildMessage::Last(upto))
            }
            _ => {}
        }
    }
}

/// Owns file 0, gives the child file 1, and sends a `Report` to its neighbour for each of the child's outputs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Parent;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
enum ParentMessage {
    Child(ChildMessage),
    Report(u32),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct ParentNode {
    child: Child,
    received: Vec<ParentMessage>,
    timers_fired: u32,
}

impl ProtocolTypes for Parent {
    type Message = ParentMessage;
    type Timer = ();
    type Record = u32;
    type Input = Number;
    type Output = ();
    type Operation = Number;
    type Response = Number;
    const MESSAGES: &'static [&'static str] = &["Report", "First", "Second", "Last"];
    const FILES: &'static [&'static str] = &["parent", "child"];

    fn message_kind(message: &ParentMessage) -> u8 {
        match message {
            ParentMessage::Report(_) => 0,
            ParentMessage::Child(child_message) => 1 + Child::message_kind(child_message),
        }
    }
    fn route(_: &ParentMessage) -> Route {
        Route::Datagram
    }
    fn timer_name((): &()) -> String {
        "timer".to_owned()
    }
}

sim::embed! {
    impl Embeds<Child> for Parent {
        file_base: 1,
        message: ParentMessage::Child,
        timer: same,
        record: same,
        operation: same,
        response: same,
        input: same,
    }
}

impl Protocol for Parent {
    const NAME: &'static str = "parent";
    const TITLE: &'static str = "Parent";
    const SUMMARY: &'static str = "A protocol with an embedded child.";

    type Role = ();
    type Config = ();
    type Node = ParentNode;
    type Stable = Vec<u32>;
    type Ghost = ();

    fn configure(_: &Settings) {}
    fn roster((): &()) -> Roster<()> {
        let mut roster = Roster::default();
        roster.add(NodeKind::Server, ());
        roster.add(NodeKind::Server, ());
        roster
    }
    fn boot(_: BootInfo<'_, Self>, _: &Vec<u32>, _: &mut Context<'_, Self>) -> ParentNode {
        ParentNode { child: Child::default(), received: Vec::new(), timers_fired: 0 }
    }

    fn step(node: &mut ParentNode, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        let event = match event {
            Event::Message { body, .. } => return node.received.push(body),
            Event::Input(number) => Event::Input(number),
            Event::Durable { file: 1, upto } => Event::Durable { file: 0, upto },
            Event::Timer(()) => {
                node.timers_fired += 1;
                return;
            }
            _ => return,
        };
        let ParentNode { child, .. } = node;
        ctx.embed(|ctx| child.step(event, ctx), |number, ctx| ctx.send(NEIGHBOUR, ParentMessage::Report(number)));
    }

    fn replay(stable: &mut Vec<u32>, record: &u32) {
        stable.push(*record);
    }
    fn parse_input(text: &str) -> Result<Number, Text> {
        text.parse().map(Number).map_err(|_| "a number".into())
    }
}

fn world_after_input(interrupt: Option<(&'static str, Interrupt)>) -> World<Parent> {
    let options = [("latency", "1ms"), ("disk", "5ms"), ("jitter", "off")];
    let mut world = World::<Parent>::new(&settings::<Parent>(&options), &mut ());
    if let Some((before, interrupt)) = interrupt {
        let failpoint = Fault::SetFailpoint { node: n(1), before, nth: 1, interrupt };
        world.apply(Action::Fault(failpoint), &mut ()).expect("the failpoint is set");
    }
    world.apply(Action::Input { node: n(1), input: Number(7) }, &mut ()).expect("it is up");
    run(&mut world);
    world
}

fn run(world: &mut World<Parent>) {
    while world.next_event_time().is_some_and(|time| time <= Time::ZERO + ms(1_000)) {
        let action = world.pop_event().expect("something is due");
        world.apply(action, &mut ()).expect("it has an effect");
    }
}

fn received(world: &World<Parent>) -> Vec<ParentMessage> {
    world.node(n(2)).expect("the neighbour is up").received.clone()
}

const FIRST: ParentMessage = ParentMessage::Child(ChildMessage::First(7));
const SECOND: ParentMessage = ParentMessage::Child(ChildMessage::Second(7));
const LAST: ParentMessage = ParentMessage::Child(ChildMessage::Last(1));

#[test]
fn child_effects_are_wrapped_in_order() {
    let world = world_after_input(None);
    assert_eq!(received(&world), [FIRST, ParentMessage::Report(7), SECOND, LAST], "an output keeps its position");
    assert_eq!(*world.host(n(1)).disk.stable(), [7]);
    assert_eq!(world.node(n(1)).expect("up").timers_fired, 1);
}

#[test]
fn a_crash_between_child_effects_keeps_only_the_earlier_ones() {
    for (before, left) in [
        ("write", vec![]),
        ("First", vec![]),
        ("Report", vec![FIRST]),
        ("Second", vec![FIRST, ParentMessage::Report(7)]),
        ("sync", vec![FIRST, ParentMessage::Report(7), SECOND]),
        ("Last", vec![FIRST, ParentMessage::Report(7), SECOND]),
    ] {
        let world = world_after_input(Some((before, Interrupt::Crash(CrashKind::Process))));
        assert_eq!(received(&world), left, "crash before {before}");
        assert_eq!(world.host(n(1)).disk.stable().len(), usize::from(before == "Last"), "crash before {before}");
        assert!(world.node(n(1)).is_none());
    }
}

#[test]
fn a_pause_between_two_effects_of_a_child_only_delays_the_second() {
    let mut world = world_after_input(Some(("Second", Interrupt::Pause)));
    assert_eq!(received(&world), [FIRST, ParentMessage::Report(7)]);
    world.apply(Action::Fault(Fault::Resume { node: n(1) }), &mut ()).expect("it was paused");
    run(&mut world);
    assert_eq!(received(&world), [FIRST, ParentMessage::Report(7), SECOND, LAST]);
}

#[test]
fn only_the_childs_variant_is_unwrapped() {
    let as_message = <Parent as Embeds<Child>>::as_message;
    assert_eq!(as_message(&FIRST), Some(&ChildMessage::First(7)));
    assert_eq!(as_message(&ParentMessage::Report(7)), None);
    assert_eq!(<Parent as EmbedsInput<Child>>::as_input(&Number(7)), Some(&Number(7)));
}
