//! Makes messages visible in real time, where most of them arrive within one animation frame.
//!
//! Each is drawn for [`FLIGHT`], after the message that probably caused it. Only the drawing is delayed, not the state.

use describe::Shape;
use engine::Engine;
use sim::{Span, Time};
use worker_api::frame::{Frame, InFlightMessage};

const FLIGHT: Span = Span::millis(240);
/// A message counts as the cause of those that its receiver sends this soon after its arrival.
const CAUSE_WINDOW: Span = Span::millis(25);
/// Under continuous traffic every message has a cause, so a chain restarts when it is this far behind.
const MAX_DELAY: Span = Span::millis(1_500);
const MAX_MESSAGES: usize = 64;
/// Listing the messages in flight costs more than a step, so a busy frame is only sampled.
const MAX_SAMPLES_PER_FRAME: u32 = 48;

#[derive(Default)]
pub(super) struct SlowMessages {
    messages: Vec<SlowMessage>,
    frame_time: Time,
    samples_left: u32,
}

struct SlowMessage {
    /// The message with the times at which it is drawn.
    drawn: InFlightMessage,
    arrived_at: Time,
}

impl SlowMessages {
    /// Call it before the steps that lead to the frame at `time`.
    pub(super) fn begin_frame(&mut self, time: Time) {
        self.messages.retain(|message| message.drawn.arrives_at > Some(time));
        (self.frame_time, self.samples_left) = (time, MAX_SAMPLES_PER_FRAME);
    }

    /// Records the non-routine messages that the last step sent.
    pub(super) fn observe(&mut self, engine: &dyn Engine) {
        let now = engine.position().time;
        if engine.last_activity() != now || now + FLIGHT < self.frame_time || self.samples_left == 0 {
            return;
        }
        self.samples_left -= 1;
        for message in engine.in_flight_messages() {
            if message.sent_at == now && message.view.shape != Shape::Routine {
                self.add(message);
            }
        }
    }

    fn add(&mut self, message: InFlightMessage) {
        let now = message.sent_at;
        let Some(arrived_at) = message.arrives_at.filter(|at| *at < now + FLIGHT) else { return };
        let is_cause = |other: &&SlowMessage| {
            other.drawn.to == message.from && other.arrived_at <= now && now < other.arrived_at + CAUSE_WINDOW
        };
        let after_cause = self.messages.iter().filter(is_cause).filter_map(|cause| cause.drawn.arrives_at).max();
        let sent_at = after_cause.filter(|at| *at < now + MAX_DELAY).unwrap_or(now);
        let overlaps = |SlowMessage { drawn, .. }: &SlowMessage| {
            (drawn.from, drawn.to) == (message.from, message.to) && drawn.sent_at.0.abs_diff(sent_at.0) < FLIGHT.0 / 3
        };
        if self.messages.len() < MAX_MESSAGES && !self.messages.iter().any(overlaps) {
            let drawn = InFlightMessage { sent_at, arrives_at: Some(sent_at + FLIGHT), ..message };
            self.messages.push(SlowMessage { drawn, arrived_at });
        }
    }

    /// Replaces the recorded messages in `frame` by their slow versions.
    pub(super) fn apply(&self, frame: &mut Frame) {
        let drawn = || self.messages.iter().map(|message| &message.drawn);
        frame.in_flight.retain(|message| drawn().all(|slow| slow.id != message.id));
        frame.in_flight.extend(drawn().filter(|slow| slow.sent_at <= frame.at.time).cloned());
    }
}
