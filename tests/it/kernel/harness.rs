//! A test harness for a world of scripted nodes.

use sim::{
    Action, Completion, CrashKind, Fault, NETWORK_OPTIONS, NoEffect, NodeId, Observer, PacketId, Protocol, QueuedEvent,
    Settings, Span, Time, TraceEntry, TraceEvent, World,
};
use text::Text;

use super::scripted::{Command, Commands, Observed, Scripted};

pub struct Harness {
    pub world: World<Scripted>,
    pub trace: Trace,
}

/// Records every trace entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trace(pub Vec<TraceLine>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceLine {
    pub number: u32,
    pub cause: u32,
    pub time: Time,
    pub node: u16,
    pub text: String,
}

impl<P: Protocol> Observer<P> for Trace {
    const READS_NOTES: bool = true;

    fn observe(&mut self, entry: TraceEntry<'_, P>) {
        let text = match entry.event {
            TraceEvent::Booted => "booted".to_owned(),
            TraceEvent::Sent { packet_id: packet, to, body } => {
                format!("sent to {} #{} {body:?}", to.0 + 1, packet.number)
            }
            TraceEvent::Unsent { to, body } => format!("unsent to {} {body:?}", to.0 + 1),
            TraceEvent::Delivered { packet_id: packet, from, body } => {
                format!("got from {} #{} {body:?}", from.0 + 1, packet.number)
            }
            TraceEvent::Dropped { packet_id: packet, body, reason, .. } => {
                format!("dropped #{} {body:?}: {reason}", packet.number)
            }
            TraceEvent::TimerFired { timer } => format!("fired {timer:?}"),
            TraceEvent::Wrote { record, .. } => format!("wrote {record:?}"),
            TraceEvent::SyncRequested { file } => format!("synced {file}"),
            TraceEvent::Durable { file, upto } => format!("durable {file} {upto}"),
            TraceEvent::Connected { peer, .. } => format!("connected {}", peer.0 + 1),
            TraceEvent::Disconnected { peer, reason, .. } => format!("lost {} {}", peer.0 + 1, reason.as_str()),
            TraceEvent::Input { .. } => "offered".to_owned(),
            TraceEvent::Invoked { operation, .. } => format!("invoked {}", operation.number),
            TraceEvent::Completed { operation, completion: Completion::Indeterminate(_) } => {
                format!("unknown {}", operation.number)
            }
            TraceEvent::Completed { operation, .. } => format!("completed {}", operation.number),
            TraceEvent::Output { output } => format!("output {output:?}"),
            TraceEvent::Milestone { milestone, .. } => format!("marked {milestone}"),
            TraceEvent::Note { template, args, .. } => format!("{template} {args:?}"),
            TraceEvent::Crashed { kind } => kind.to_string(),
            TraceEvent::Paused => "paused".to_owned(),
            TraceEvent::Resumed => "resumed".to_owned(),
            TraceEvent::Fault { .. } => "faulted".to_owned(),
            TraceEvent::AssertionFailed { reason } => format!("broken {reason}"),
        };
        let TraceEntry { number, cause, time, node, .. } = entry;
        self.0.push(TraceLine { number, cause, time, node: node.0 + 1, text });
    }
}

pub fn settings<P: Protocol>(options: &[(&str, &str)]) -> Settings {
    let mut settings = Settings::defaults(P::options());
    for (name, value) in options {
        let spec = NETWORK_OPTIONS.iter().chain(P::options()).find(|spec| spec.name == *name).expect("a known option");
        settings.set(spec, value).expect("a fitting value");
    }
    settings
}

pub const fn ms(n: u64) -> Span {
    Span::millis(n)
}

/// Returns the id of a node numbered from 1.
pub fn n(number: u16) -> NodeId {
    NodeId(number - 1)
}

impl Harness {
    /// Defaults to 1 ms of network latency, 5 ms per sync and no jitter.
    pub fn new(options: &[(&str, &str)]) -> Harness {
        let defaults = [("latency", "1ms"), ("disk", "5ms"), ("jitter", "off")];
        let mut trace = Trace::default();
        let world = World::new(&settings::<Scripted>(&[&defaults, options].concat()), &mut trace);
        Harness { world, trace }
    }

    /// Starts three nodes and connects the first two.
    pub fn connected(options: &[(&str, &str)]) -> Harness {
        let mut harness = Harness::new(options);
        harness.command(1, [Command::Connect(2)]);
        harness.run_for(ms(10));
        assert_eq!(harness.events(1), [Observed::Connected(2)]);
        assert_eq!(harness.events(2), [Observed::Connected(1)]);
        harness
    }

    pub fn apply(&mut self, action: Action<Scripted>) -> Result<(), NoEffect> {
        self.world.apply(action, &mut self.trace)
    }

    pub fn command(&mut self, node: u16, commands: impl Into<Vec<Command>>) {
        let input = Commands(commands.into());
        self.apply(Action::Input { node: n(node), input }).expect("a node that is up hears");
    }

    #[track_caller]
    pub fn fault(&mut self, fault: Fault) {
        self.apply(Action::Fault(fault)).expect("the fault has an effect");
    }

    pub fn no_effect_reason(&mut self, fault: Fault) -> Text {
        let before = self.trace.clone();
        let NoEffect(reason) = self.apply(Action::Fault(fault)).expect_err("the fault has no effect");
        assert_eq!(self.trace, before, "what has no effect leaves no trace");
        reason
    }

    pub fn cut(&mut self, from: u16, to: u16) {
        self.fault(Fault::Cut { from: n(from), to: n(to) });
    }

    pub fn heal(&mut self, from: u16, to: u16) {
        self.fault(Fault::Heal { from: n(from), to: n(to) });
    }

    pub fn crash(&mut self, node: u16, kind: CrashKind) {
        self.fault(Fault::Crash { node: n(node), kind });
    }

    pub fn restart(&mut self, node: u16) {
        self.fault(Fault::Restart { node: n(node) });
    }

    pub fn pause(&mut self, node: u16) {
        self.fault(Fault::Pause { node: n(node) });
    }

    pub fn resume(&mut self, node: u16) {
        self.fault(Fault::Resume { node: n(node) });
    }

    pub fn delay(&mut self, from: u16, to: u16, by: Span) {
        self.fault(Fault::Delay { from: n(from), to: n(to), by });
    }

    pub fn deliver(&mut self, from: u16, to: u16, number: u32) -> Result<(), NoEffect> {
        self.apply(Action::Queued(QueuedEvent::Arrive(PacketId { from: n(from), to: n(to), number })))
    }

    /// Runs the events that are due within `span`, and asserts that each has an effect.
    pub fn run_for(&mut self, span: Span) {
        let end = self.world.now() + span;
        while self.world.next_event_time().is_some_and(|time| time <= end) {
            let action = self.world.pop_event().expect("something is due");
            self.world.apply(action.clone(), &mut self.trace).unwrap_or_else(|reason| panic!("{action:?}: {reason:?}"));
        }
        self.world.advance_to(end);
        assert_eq!(self.world.now(), end);
    }

    pub fn now(&self) -> Span {
        self.world.now().since(Time::ZERO)
    }

    /// Returns the events that a node has observed since it booted.
    pub fn events(&self, node: u16) -> Vec<Observed> {
        self.timed_events(node).into_iter().map(|(_, observed)| observed).collect()
    }

    /// Like `events`, with times on the node's monotonic clock.
    pub fn timed_events(&self, node: u16) -> Vec<(Time, Observed)> {
        self.world.node(n(node)).expect("the node is up").events.clone()
    }

    /// Returns the numbers of the messages that a node received.
    pub fn received(&self, node: u16) -> Vec<u32> {
        let number = |observed| match observed {
            Observed::Word(_, number) | Observed::Freight(_, number) | Observed::Card(_, number) => Some(number),
            _ => None,
        };
        self.events(node).into_iter().filter_map(number).collect()
    }

    /// Returns the world time of the first matching trace entry.
    pub fn time_of(&self, node: u16, text: &str) -> Option<Time> {
        self.find(node, text).map(|trace| trace.time)
    }

    pub fn find(&self, node: u16, text: &str) -> Option<&TraceLine> {
        self.trace.0.iter().find(|trace| trace.node == node && trace.text.starts_with(text))
    }
}
