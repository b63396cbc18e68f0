//! The part of the trace that one client operation caused: its entries, messages and disk writes.

use describe::{NodeId, OperationId, Time};
use stage::followed_operation::{CausedMessage, FollowedOperation};
use worker_api::frame::{Frame, InFlightMessage, OperationFrame, Outcome, Position};
use worker_api::{Pace, TraceKind, TraceLine};

use super::{CausalCone, TraceCache, receiver};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OperationTrace {
    pub id: OperationId,
    pub invocation: TraceLine,
    pub completion: Option<TraceLine>,
    /// The non-routine messages, in the order in which they were sent.
    pub messages: Vec<CausedMessage>,
    writes: Vec<DiskWrite>,
    /// The caused entries, and the causes of the invocation.
    pub cone: CausalCone,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct DiskWrite {
    node: NodeId,
    entry: u32,
    from: Time,
    to: Option<Time>,
}

impl OperationTrace {
    /// Returns `None` if the operation's invocation is not in the cache.
    pub fn extract(trace: &TraceCache, id: OperationId) -> Option<OperationTrace> {
        let is_own = |entry: &&TraceLine| entry.node == id.client && entry.detail == id.number;
        let invocation = trace.all().rev().find(|entry| entry.kind == TraceKind::Invoke && is_own(entry))?;
        let completion =
            trace.after(invocation.number).find(|entry| entry.kind == TraceKind::Complete && is_own(entry));
        let mut operation_trace = OperationTrace {
            id,
            invocation: invocation.clone(),
            completion: completion.cloned(),
            messages: Vec::new(),
            writes: Vec::new(),
            cone: trace.causal_past(invocation.number),
        };
        // The client's other effects in the invoking step belong to the operation, up to its next invocation.
        let mut in_invoking_step = invocation.cause > 0;
        for entry in trace.after(invocation.number) {
            in_invoking_step &= entry.kind != TraceKind::Invoke || entry.cause != invocation.cause;
            // After the completion, exclude the client's reaction to it and any timers that fire.
            let is_after_completion = completion.is_some_and(|end| {
                entry.number > end.number && (entry.cause == end.cause || entry.kind == TraceKind::Fire)
            });
            let is_caused = entry.cause >= invocation.number && operation_trace.cone.contains(entry.cause)
                || in_invoking_step && entry.cause == invocation.cause;
            if is_caused && !is_after_completion {
                operation_trace.cone.numbers.push(entry.number);
                operation_trace.record_start(trace, entry);
            }
            operation_trace.record_end(entry);
        }
        Some(operation_trace)
    }

    fn record_start(&mut self, trace: &TraceCache, entry: &TraceLine) {
        let TraceLine { number, node, at, .. } = *entry;
        match entry.kind {
            TraceKind::Send if !entry.is_routine => self.messages.push(CausedMessage {
                name: trace.message_name(entry).unwrap_or_default().to_owned(),
                from: node,
                to: receiver(entry),
                entry: number,
                sent: at,
                ended: None,
                message_id: entry.detail,
            }),
            TraceKind::Sync => self.writes.push(DiskWrite { node, entry: number, from: at.time, to: None }),
            _ => {}
        }
    }

    fn record_end(&mut self, entry: &TraceLine) {
        let arrived = entry.kind == TraceKind::Deliver;
        if arrived || entry.kind == TraceKind::Drop {
            let mut open = self.messages.iter_mut().filter(|message| message.message_id == entry.detail);
            if let Some(message) = open.find(|message| message.ended.is_none()) {
                message.ended = Some((entry.at, arrived));
            }
        }
        let is_ended = |write: &&mut DiskWrite| {
            let is_done = entry.kind == TraceKind::Durable && entry.cause == write.entry;
            write.to.is_none() && (is_done || entry.kind == TraceKind::Crash && entry.node == write.node)
        };
        self.writes.iter_mut().filter(is_ended).for_each(|write| write.to = Some(entry.at.time));
    }

    /// Returns the part that the stage shows.
    pub fn followed(&self) -> FollowedOperation {
        FollowedOperation { client: self.id.client, messages: self.messages.clone() }
    }

    /// Reconstructs the operation's state at `now`, even after frames have stopped listing it.
    pub fn frame(&self, now: Position) -> Option<OperationFrame> {
        let completion = self.completion.as_ref().filter(|entry| entry.at <= now);
        let outcome = completion.map_or(Outcome::Pending, TraceLine::outcome);
        let result = completion.and_then(|entry| entry.operation.clone());
        (self.invocation.at <= now).then(|| OperationFrame {
            id: self.id,
            process: None,
            request: self.invocation.operation.as_deref().unwrap_or_default().to_owned(),
            outcome,
            result,
            invoked_at: self.invocation.at.time,
            completed_at: completion.map(|entry| entry.at.time),
        })
    }

    /// Adjusts `pace` so that the operation's messages and disk writes play at the unaccelerated rate. The result's
    /// `until` is cut at the next start or end of one.
    pub fn pace(&self, frame: &Frame, pace: Pace) -> Pace {
        if !pace.is_burst {
            return pace;
        }
        let finished =
            self.messages.iter().filter_map(|message| Some((message.sent.time, Some(message.ended?.0.time))));
        let is_caused = |flight: &InFlightMessage| self.messages.iter().any(|message| message.message_id == flight.id);
        // A message with no known end counts only if it has an arrival time, that is, it is not stalled or held.
        let in_flight = frame.in_flight.iter().filter(|flight| flight.arrives_at.is_some() && is_caused(flight));
        let written = self.writes.iter().map(|write| (write.from, write.to));
        let (now, mut fresh, mut until) = (frame.at.time, false, pace.until);
        for (from, to) in finished.chain(in_flight.map(|flight| (flight.sent_at, flight.arrives_at))).chain(written) {
            fresh |= from <= now && to.is_none_or(|to| now < to);
            for boundary in [Some(from), to].into_iter().flatten().filter(|boundary| *boundary > now) {
                until = until.min(boundary);
            }
        }
        Pace { rate: if fresh { pace.initial_rate } else { pace.rate }, until, ..pace }
    }
}

#[cfg(test)]
mod tests {
    use describe::{Epoch, Fill, MessageView, Shape};
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::{PaceSegment, TimelineView, TraceChunk};

    use super::*;

    const CLIENT: NodeId = NodeId(2);
    const SERVER: NodeId = NodeId(0);
    const OPERATION: OperationId = OperationId { client: CLIENT, number: 7 };

    struct Lines(Vec<TraceLine>);

    impl Lines {
        fn add(&mut self, cause: u32, time: u64, node: NodeId, kind: TraceKind, detail: u64) -> u32 {
            let number = self.0.len() as u32 + 1;
            let (subtype, bytes, is_routine, strings) = (0, 10, false, String::new());
            let at = Position { time: Time(time), seq: number };
            self.0.push(TraceLine {
                number,
                cause,
                at,
                node,
                kind,
                subtype,
                detail,
                bytes,
                is_routine,
                text: strings.into(),
                operation: None,
            });
            number
        }

        fn into_cache(self) -> TraceCache {
            let mut trace = TraceCache::default();
            let known = PaceSegment { until: Time(9_999), screen_ms: 1, is_idle: false, is_burst: true };
            trace.sync(
                &TimelineView { revision: 1, pacing: vec![known], ..TimelineView::default() },
                Position::default(),
            );
            trace.append(TraceChunk {
                revision: 1,
                entries: self.0,
                has_more: false,
                message_names: vec!["ASK".into()],
            });
            trace
        }
    }

    /// A request, a disk write and a response. Also returns the numbers of the entries that the operation caused.
    fn request_and_response() -> (Lines, Vec<u32>) {
        let mut lines = Lines(Vec::new());
        let offer = lines.add(0, 100, CLIENT, TraceKind::Offer, 0);
        let mut caused = vec![lines.add(offer, 100, CLIENT, TraceKind::Invoke, OPERATION.number)];
        caused.push(lines.add(offer, 100, CLIENT, TraceKind::Send, 51));
        lines.add(0, 150, SERVER, TraceKind::Send, 52);
        let at_server = lines.add(caused[1], 200, SERVER, TraceKind::Deliver, 51);
        let sync = lines.add(at_server, 200, SERVER, TraceKind::Sync, 0);
        let durable = lines.add(sync, 300, SERVER, TraceKind::Durable, 0);
        let reply = lines.add(durable, 300, SERVER, TraceKind::Send, 53);
        let answer = lines.add(reply, 400, CLIENT, TraceKind::Deliver, 53);
        caused.extend([at_server, sync, durable, reply, answer]);
        (lines, caused)
    }

    #[wasm_bindgen_test]
    fn the_trace_spans_invocation_to_completion() {
        let (mut lines, mut caused) = request_and_response();
        let answer = caused[caused.len() - 1];
        caused.push(lines.add(answer, 400, CLIENT, TraceKind::Complete, OPERATION.number));
        // The next operation, and a timer that the request has set.
        lines.add(answer, 400, CLIENT, TraceKind::Invoke, OPERATION.number + 1);
        lines.add(answer, 400, CLIENT, TraceKind::Send, 54);
        let timer = lines.add(caused[2], 500, SERVER, TraceKind::Fire, 0);
        lines.add(timer, 500, SERVER, TraceKind::Send, 55);
        let operation_trace =
            OperationTrace::extract(&lines.into_cache(), OPERATION).expect("the operation was invoked");
        assert_eq!(operation_trace.cone.numbers, [&[1], &caused[..]].concat());
        let flights: Vec<(u64, Option<u64>)> = operation_trace
            .messages
            .iter()
            .map(|message| (message.message_id, message.ended.map(|(at, _)| at.time.0)))
            .collect();
        assert_eq!(flights, [(51, Some(200)), (53, Some(400))]);
        let next = OperationId { number: OPERATION.number + 1, ..OPERATION };
        assert!(OperationTrace::extract(&TraceCache::default(), next).is_none());
    }

    #[wasm_bindgen_test]
    fn timers_of_a_pending_operation_belong_to_it() {
        let (mut lines, caused) = request_and_response();
        let timer = lines.add(caused[0], 500, CLIENT, TraceKind::Fire, 0);
        lines.add(timer, 500, CLIENT, TraceKind::Send, 56);
        let operation_trace =
            OperationTrace::extract(&lines.into_cache(), OPERATION).expect("the operation was invoked");
        assert_eq!(operation_trace.messages.iter().map(|message| message.message_id).collect::<Vec<_>>(), [51, 53, 56]);
        assert_eq!(operation_trace.messages[2].ended, None);
    }

    #[wasm_bindgen_test]
    fn caused_messages_play_at_the_unaccelerated_rate() {
        let (lines, _) = request_and_response();
        let operation_trace =
            OperationTrace::extract(&lines.into_cache(), OPERATION).expect("the operation was invoked");
        let accelerated =
            Pace { rate: 16, initial_rate: 1, until: Time(700), is_idle: false, is_burst: true, is_finished: false };
        let at = |time: u64, pace: Pace| {
            let frame = Frame { at: Position { time: Time(time), seq: 9 }, ..Frame::default() };
            let Pace { rate, until, .. } = operation_trace.pace(&frame, pace);
            (rate, until.0)
        };
        assert_eq!(at(50, accelerated), (16, 100), "before it");
        assert_eq!(at(100, accelerated), (1, 200), "the request");
        assert_eq!(at(250, accelerated), (1, 300), "the disk");
        assert_eq!(at(300, accelerated), (1, 400), "the answer");
        assert_eq!(at(400, accelerated), (16, 700), "after it");
        assert_eq!(at(150, Pace { until: Time(160), ..accelerated }), (1, 160), "it stops at the end of the burst");
        assert_eq!(at(150, Pace { is_burst: false, ..accelerated }), (16, 700), "an idle period keeps its pace");
    }

    #[wasm_bindgen_test]
    fn an_undelivered_message_slows_playback_only_if_it_will_arrive() {
        let (mut lines, _) = request_and_response();
        lines.0.truncate(3);
        let operation_trace =
            OperationTrace::extract(&lines.into_cache(), OPERATION).expect("the operation was invoked");
        let accelerated =
            Pace { rate: 16, initial_rate: 1, until: Time(700), is_idle: false, is_burst: true, is_finished: false };
        let pace = |arrives_at: Option<Time>| {
            let view = MessageView {
                label: String::new(),
                shape: Shape::Proposal,
                fill: Fill::Request,
                epoch: None::<Epoch>,
                rows: Vec::new(),
            };
            let (from, to, sent_at, script_name) = (CLIENT, SERVER, Time(100), String::new());
            let flight = InFlightMessage {
                id: 51,
                from,
                to,
                sent_at,
                arrives_at,
                stalled_index: None,
                bytes: 1,
                view,
                script_name,
                is_held: false,
            };
            let frame = Frame { at: Position { time: Time(120), seq: 9 }, in_flight: vec![flight], ..Frame::default() };
            operation_trace.pace(&frame, accelerated)
        };
        assert_eq!(pace(Some(Time(200))), Pace { rate: 1, until: Time(200), ..accelerated });
        assert_eq!(pace(None), accelerated);
    }

    #[wasm_bindgen_test]
    fn the_operation_frame_is_rebuilt_from_the_trace() {
        let (mut lines, caused) = request_and_response();
        lines.0[1].operation = Some("put x 1".into());
        let end = lines.add(caused[caused.len() - 1], 400, CLIENT, TraceKind::Complete, OPERATION.number);
        lines.0[end as usize - 1].operation = Some("ok".into());
        let operation_trace =
            OperationTrace::extract(&lines.into_cache(), OPERATION).expect("the operation was invoked");
        let at = |time| operation_trace.frame(Position { time: Time(time), seq: 99 });
        assert_eq!(at(50), None);
        let pending = at(300).expect("the operation was invoked");
        assert_eq!(
            (pending.request.as_str(), pending.outcome, pending.completed_at),
            ("put x 1", Outcome::Pending, None)
        );
        let done = at(400).expect("the operation has completed");
        assert_eq!(
            (done.outcome, done.result.as_deref(), done.completed_at),
            (Outcome::Ok, Some("ok"), Some(Time(400)))
        );
    }
}
