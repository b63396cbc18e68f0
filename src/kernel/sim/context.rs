//! The API that a node calls during a step. Calls are recorded as effects and applied in order after the step.

use std::fmt::Display;

use serde::{Deserialize, Serialize};
use text::Inspect;

use super::clock::Clock;
use super::effect_buffers::EffectBuffers;
use super::embed::Embeds;
use super::id::NodeId;
use super::presence::Presence;
use super::protocol::{Protocol, ProtocolTypes};
use super::random::{self, KeyedRng};
use super::time::{Span, Time};
use super::trace::{NoteArg, NoteDetail};

/// A side effect requested by a node. See the [`Context`] method that records it.
///
/// Effects are moved often, so the large payloads of rare variants are boxed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect<K: ProtocolTypes> {
    Send { to: NodeId, body: K::Message },
    Connect { peer: NodeId, channel: u8 },
    Close { peer: NodeId, channel: u8 },
    SetTimer { timer: K::Timer, after: Span },
    CancelTimer { timer: K::Timer },
    Write { file: u8, record: K::Record },
    Sync { file: u8 },
    Output(K::Output),
    Invoke { operation: OperationId, body: Box<K::Operation> },
    Complete { operation: OperationId, completion: Box<Completion<K::Response>> },
    Mark(&'static str),
    Note { template: &'static str, args: Vec<NoteArg> },
    AssertionFailed { reason: &'static str },
    Exit,
    MarkAs { milestone: &'static str, template: &'static str, args: Vec<NoteArg> },
    Report { template: &'static str, args: Vec<NoteArg> },
    KeepAlive { peer: NodeId, channel: u8, after: Span },
}

/// Identifies an operation in the client history. Numbers are per client and survive restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Inspect)]
pub struct OperationId {
    pub client: NodeId,
    pub number: u64,
}

/// The result of an operation, like Jepsen's `:ok`, `:fail` and `:info`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Completion<A> {
    #[inspect(name = "Done")]
    Ok(A),
    /// The operation did not and will not take effect.
    #[inspect(name = "Refused")]
    Failed(&'static str),
    /// The operation may have taken effect, or may still do so.
    #[inspect(name = "Unknown")]
    Indeterminate(&'static str),
}

/// The state shared by a step's context and the contexts of its embedded children.
pub(super) struct StepState<'a> {
    pub me: NodeId,
    pub presence: &'a Presence,
    pub now: Time,
    pub clock: Clock,
    pub seed: u64,
    /// Whether `random` always returns 0, as in model checking.
    pub always_lowest: bool,
    pub note_detail: NoteDetail,
    pub child_buffers: &'a mut EffectBuffers,
    pub rng: &'a mut KeyedRng,
    pub last_operation: &'a mut u64,
    /// The number of records written by this incarnation, per file.
    pub records_written: &'a mut Vec<u64>,
    /// Returns the bytes queued on a connection beyond the send window.
    pub unsent_bytes: &'a dyn Fn(NodeId, u8) -> u64,
}

/// A node's only interface to the world: clocks, randomness, network, timers, disk and trace.
pub struct Context<'a, K: ProtocolTypes> {
    state: StepState<'a>,
    effects: Vec<Effect<K>>,
    file_base: u8,
    channel_base: u8,
}

impl<'a, K: ProtocolTypes> Context<'a, K> {
    #[inline]
    pub(super) fn new(state: StepState<'a>, buffer: Vec<Effect<K>>) -> Self {
        Context { state, effects: buffer, file_base: 0, channel_base: 0 }
    }

    #[inline]
    pub(super) fn into_effects(self) -> Vec<Effect<K>> {
        self.effects
    }

    /// Returns this node's id.
    #[inline]
    pub fn me(&self) -> NodeId {
        self.state.me
    }

    /// Tells which nodes exist, as an address list that the operator maintains does. It says nothing about their health.
    #[inline]
    pub fn presence(&self) -> &Presence {
        self.state.presence
    }

    /// Returns this node's monotonic clock, on which its timers run.
    #[inline]
    pub fn monotonic(&self) -> Time {
        self.state.clock.monotonic(self.state.now)
    }

    /// Returns this node's wall clock in microseconds. It can be offset and can step.
    pub fn wall(&self) -> i64 {
        self.state.clock.wall(self.state.now)
    }

    /// Sends a message by its [`ProtocolTypes::route`]. It is dropped if it is addressed to this node, or if it is a
    /// stream message and the connection is not open.
    pub fn send(&mut self, to: NodeId, body: K::Message) {
        self.effects.push(Effect::Send { to, body });
    }

    /// Sends a message to each of the given nodes, in order.
    pub fn broadcast(&mut self, to: impl IntoIterator<Item = NodeId>, body: K::Message) {
        for to in to {
            self.effects.push(Effect::Send { to, body: body.clone() });
        }
    }

    /// Opens a connection; the result is `Event::Connected` or `Event::Disconnected`. Does nothing if the connection is
    /// already open or opening.
    pub fn connect(&mut self, peer: NodeId, channel: u8) {
        let channel = self.channel_base + channel;
        self.effects.push(Effect::Connect { peer, channel });
    }

    /// Closes this end. Data within the send window is still delivered, and then the peer is notified. The node
    /// receives no more messages on this connection, not even those that arrived while it was paused.
    pub fn close(&mut self, peer: NodeId, channel: u8) {
        let channel = self.channel_base + channel;
        self.effects.push(Effect::Close { peer, channel });
    }

    /// Turns on TCP keepalive at this end of an open connection, until it closes; call it on `Event::Connected`.
    ///
    /// A dead connection is reported as `Event::Disconnected` this long after its last traffic. While it is alive and
    /// idle, it is probed at this period, and an answered probe counts as traffic.
    pub fn keep_alive(&mut self, peer: NodeId, channel: u8, after: Span) {
        let channel = self.channel_base + channel;
        self.effects.push(Effect::KeepAlive { peer, channel, after });
    }

    /// Returns the bytes queued on a connection beyond the send window. While this is positive, a real `write` blocks.
    pub fn unsent_bytes(&self, peer: NodeId, channel: u8) -> u64 {
        (self.state.unsent_bytes)(peer, self.channel_base + channel)
    }

    /// Sets a timer on the monotonic clock. Setting a pending timer again reschedules it.
    pub fn set_timer(&mut self, timer: K::Timer, after: Span) {
        self.effects.push(Effect::SetTimer { timer, after });
    }

    /// Cancels a timer, if it is pending.
    pub fn cancel_timer(&mut self, timer: K::Timer) {
        self.effects.push(Effect::CancelTimer { timer });
    }

    /// Appends a record to its file. It survives a crash once a later [`Context::sync`] completes.
    ///
    /// Returns the record's number among this incarnation's writes to the file, from 1, to compare with `Event::Durable`.
    pub fn write(&mut self, record: K::Record) -> u64 {
        let file = self.file_base + K::file(&record);
        self.effects.push(Effect::Write { file, record });
        let index = usize::from(file);
        if self.state.records_written.len() <= index {
            self.state.records_written.resize(index + 1, 0);
        }
        self.state.records_written[index] += 1;
        self.state.records_written[index]
    }

    /// Requests an fsync of a file; `Event::Durable` reports completion. Requests during a sync are coalesced.
    pub fn sync(&mut self, file: u8) {
        let file = self.file_base + file;
        self.effects.push(Effect::Sync { file });
    }

    /// Emits an output to the parent protocol or, from a root protocol, to the trace and the ghost state.
    pub fn output(&mut self, output: K::Output) {
        self.effects.push(Effect::Output(output));
    }

    /// Returns a uniform sample from `0..bound`. Each node and `purpose` has its own random stream.
    pub fn random(&mut self, purpose: &'static str, bound: u64) -> u64 {
        if self.state.always_lowest {
            return 0;
        }
        let name = random::hash_name(purpose);
        let stream = || random::fold(&[2, u64::from(self.state.presence.stable_id(self.state.me)), name]);
        random::below(self.state.rng.sample(self.state.seed, name, stream, self.state.now), bound)
    }

    /// Records the invocation of an operation in the client history.
    pub fn invoke(&mut self, body: K::Operation) -> OperationId {
        self.invoke_as(*self.state.last_operation + 1, body)
    }

    /// Like [`Context::invoke`], with a number that this client has not used yet. If several processes of one client run
    /// concurrently, numbers that do not depend on their order keep equivalent states equal for the model checker.
    pub fn invoke_as(&mut self, number: u64, body: K::Operation) -> OperationId {
        *self.state.last_operation = number.max(*self.state.last_operation);
        let operation = OperationId { client: self.state.me, number };
        self.effects.push(Effect::Invoke { operation, body: Box::new(body) });
        operation
    }

    /// Returns the highest operation number that this client has used, across restarts.
    pub fn last_operation_number(&self) -> u64 {
        *self.state.last_operation
    }

    /// Records the result of an operation in the client history.
    pub fn complete(&mut self, operation: OperationId, completion: Completion<K::Response>) {
        self.effects.push(Effect::Complete { operation, completion: Box::new(completion) });
    }

    /// Records that a milestone from [`Protocol::MILESTONES`] was reached.
    pub fn mark(&mut self, milestone: &'static str) {
        self.effects.push(Effect::Mark(milestone));
    }

    /// Whether the arguments of notes are read. If not, a node need not build them.
    #[inline]
    pub fn notes_enabled(&self) -> bool {
        self.state.note_detail == NoteDetail::Full
    }

    /// Formats a value as an argument of a note, unless no one reads it.
    pub fn arg(&self, value: impl Display) -> NoteArg {
        if self.notes_enabled() { value.to_string().into() } else { NoteArg::Number(0) }
    }

    /// Like [`Context::mark`]; the transcript and the timeline show this sentence instead of the milestone's name.
    #[inline(never)]
    pub fn mark_as<const N: usize>(&mut self, milestone: &'static str, template: &'static str, args: [NoteArg; N]) {
        if self.notes_enabled() {
            self.effects.push(Effect::MarkAs { milestone, template, args: args.into() });
        } else {
            self.mark(milestone);
        }
    }

    /// Like [`Context::note`], but always shown in the transcript. For events that a scripted client receives.
    #[inline(never)]
    pub fn report<const N: usize>(&mut self, template: &'static str, args: [NoteArg; N]) {
        if let Some(args) = self.state.note_detail.retain(args) {
            self.effects.push(Effect::Report { template, args });
        }
    }

    /// Adds a sentence to the trace. `{0}`, `{1}` refer to the arguments; the template is formatted only when it is read.
    #[inline(never)]
    pub fn note<const N: usize>(&mut self, template: &'static str, args: [NoteArg; N]) {
        if let Some(args) = self.state.note_detail.retain(args) {
            self.effects.push(Effect::Note { template, args });
        }
    }

    /// Asserts a condition. A failure is recorded as a violation; it does not panic.
    #[inline]
    pub fn expect(&mut self, condition: bool, reason: &'static str) {
        if !condition {
            self.effects.push(Effect::AssertionFailed { reason });
        }
    }

    /// Exits the process after the earlier effects. The host closes its connections, and later effects are discarded.
    pub fn exit(&mut self) {
        self.effects.push(Effect::Exit);
    }

    /// Runs a step of a child protocol. The child's effects are wrapped in the parent's types, in order. `on_output` is
    /// called for each output at its position among those effects.
    pub fn embed<C: ProtocolTypes>(
        &mut self,
        step: impl FnOnce(&mut Context<'_, C>),
        mut on_output: impl FnMut(C::Output, &mut Context<'_, K>),
    ) where
        K: Embeds<C>,
    {
        let mut child = self.child_context::<C>();
        step(&mut child);
        let mut effects = child.effects;
        self.wrap_effects::<C>(&mut effects, &mut on_output);
        if let Some(slot) = self.state.child_buffers.slot() {
            *slot = effects;
        }
    }

    #[inline]
    fn child_context<C: ProtocolTypes>(&mut self) -> Context<'_, C>
    where
        K: Embeds<C>,
    {
        let effects = self.state.child_buffers.slot().map(std::mem::take).unwrap_or_default();
        let state = StepState {
            me: self.state.me,
            presence: self.state.presence,
            now: self.state.now,
            clock: self.state.clock,
            seed: self.state.seed,
            always_lowest: self.state.always_lowest,
            note_detail: self.state.note_detail,
            child_buffers: self.state.child_buffers,
            rng: self.state.rng,
            last_operation: self.state.last_operation,
            records_written: self.state.records_written,
            unsent_bytes: self.state.unsent_bytes,
        };
        Context {
            state,
            effects,
            file_base: self.file_base + K::FILE_BASE,
            channel_base: self.channel_base + K::CHANNEL_BASE,
        }
    }

    /// Moves a child's effects to this context. It takes a trait object so that it is compiled once per child.
    fn wrap_effects<C: ProtocolTypes>(&mut self, effects: &mut Vec<Effect<C>>, on_output: &mut OutputHandler<'_, C, K>)
    where
        K: Embeds<C>,
    {
        for effect in effects.drain(..) {
            let wrapped = match effect {
                Effect::Output(output) => {
                    on_output(output, self);
                    continue;
                }
                Effect::Send { to, body } => Effect::Send { to, body: K::wrap_message(body) },
                Effect::Connect { peer, channel } => Effect::Connect { peer, channel },
                Effect::Close { peer, channel } => Effect::Close { peer, channel },
                Effect::SetTimer { timer, after } => Effect::SetTimer { timer: K::wrap_timer(timer), after },
                Effect::CancelTimer { timer } => Effect::CancelTimer { timer: K::wrap_timer(timer) },
                Effect::Write { file, record } => Effect::Write { file, record: K::wrap_record(record) },
                Effect::Sync { file } => Effect::Sync { file },
                Effect::Invoke { operation, body } => {
                    Effect::Invoke { operation, body: Box::new(K::wrap_operation(*body)) }
                }
                Effect::Complete { operation, completion } => Effect::Complete {
                    operation,
                    completion: Box::new(match *completion {
                        Completion::Ok(response) => Completion::Ok(K::wrap_response(response)),
                        Completion::Failed(reason) => Completion::Failed(reason),
                        Completion::Indeterminate(reason) => Completion::Indeterminate(reason),
                    }),
                },
                Effect::Mark(milestone) => Effect::Mark(milestone),
                Effect::Note { template, args } => Effect::Note { template, args },
                Effect::AssertionFailed { reason } => Effect::AssertionFailed { reason },
                Effect::Exit => Effect::Exit,
                Effect::KeepAlive { peer, channel, after } => Effect::KeepAlive { peer, channel, after },
                Effect::MarkAs { milestone, template, args } => Effect::MarkAs { milestone, template, args },
                Effect::Report { template, args } => Effect::Report { template, args },
            };
            self.effects.push(wrapped);
        }
    }
}

/// Handles an output of the child protocol `C` in its parent `K`.
type OutputHandler<'f, C, K> = dyn FnMut(<C as ProtocolTypes>::Output, &mut Context<'_, K>) + 'f;

impl<P: Protocol> Effect<P> {
    /// Returns the name that `crash n2 before NAME` matches: a message name, `write`, `sync` or `answer`.
    pub(super) fn name(&self) -> Option<&'static str> {
        match self {
            Effect::Send { body, .. } => P::MESSAGES.get(usize::from(P::message_kind(body))).copied(),
            Effect::Write { .. } => Some("write"),
            Effect::Sync { .. } => Some("sync"),
            Effect::Complete { .. } => Some("answer"),
            _ => None,
        }
    }
}
