//! Updates the recorder for each trace entry.

use describe::CheckerOp;
use describe::story::Occurrence;
use sim::trace::NoteArg;
use sim::{Completion, Fault, NodeId, NodeKind, OperationId, PacketId, Time};
use text::Text;
use worker_api::MarkKind;
use worker_api::frame::{OperationFrame, Outcome, Position, Violation};

use super::{Recorder, StoredMark};
use crate::client_history::{OperationKey, TracePoint};
use crate::erased::{ErasedEntry, ErasedEvent, ErasedMessage};
use crate::pacing::Consequence;
use crate::quoting::requote;
use crate::recorder::properties::ASSERTIONS_PROPERTY;
use crate::trace_text::{operation_line, request_text};

impl Recorder {
    /// Records one trace entry.
    pub fn observe(&mut self, entry: &ErasedEntry) {
        let ErasedEntry { time, node, .. } = *entry;
        let at = Position { time, seq: self.seq };
        let is_background = self.background.is_current;
        if !self.skips_trace() {
            self.trace.push(entry, at, &self.names, is_background);
        }
        self.changes.are_tracks_stale |= !is_traffic(&entry.event);
        self.changes.is_leader_stale |= may_change_leader(&entry.event);
        if let Some(live) = &mut self.live {
            live.observe(node, &entry.event);
        }
        match &entry.event {
            ErasedEvent::Sent { packet_id, to, body } => self.record_send(time, node, *to, *packet_id, *body),
            ErasedEvent::Delivered { body, .. } => {
                self.note_traffic(time, *body);
                if self.has_viewer && self.names.roster.get(node).kind == NodeKind::Resource {
                    self.changes.visited_resources.push(node);
                }
            }
            ErasedEvent::Dropped { packet_id, body, reason, .. } => self.record_drop(time, *packet_id, *body, reason),
            ErasedEvent::TimerFired { name, is_step: true } => self.record_thread_step(time, node, *name),
            ErasedEvent::Invoked { operation, process, request, checker_op } => {
                let point = TracePoint { at, entry: if entry.cause > 0 { entry.cause } else { entry.number } };
                let key = OperationKey { operation: *operation, process: process.clone() };
                self.record_invocation(point, key, request, checker_op.clone());
            }
            ErasedEvent::Completed { operation, completion, checker_op } => {
                let point = TracePoint { at, entry: entry.number };
                self.record_completion(point, *operation, completion, checker_op.as_ref());
            }
            ErasedEvent::Milestone { milestone, sentence } => {
                *self.milestone_counts.entry(*milestone).or_default() += 1;
                if self.skips_trace() {
                    return;
                }
                if self.recovery_milestones.contains(milestone) {
                    self.timeline.pacing.record_consequence(time, Consequence::Milestone(milestone));
                }
                let (template, args) = sentence.unwrap_or((milestone, &[]));
                if let Some(story) = &mut self.story {
                    story.milestones.push(Occurrence { at: time, node, milestone, args: args.to_vec() });
                }
                let mark = StoredMark::Milestone { at, node, template, args: args.into() };
                self.transcribe(time, |this| this.render_mark(&mark).text.as_str().to_owned());
                if !is_background {
                    self.timeline.marks.push(mark);
                }
            }
            ErasedEvent::Note { template, args, is_report } => {
                if !is_background {
                    self.add_note(time, template, args.to_vec());
                }
                if self.transcript.as_ref().is_some_and(|transcript| transcript.shows_notes || *is_report) {
                    self.transcribe(time, |this| {
                        this.with_node_prefix(node, this.fill_template(template, args)).to_string()
                    });
                }
            }
            ErasedEvent::AssertionFailed { reason } => {
                self.record_assertion_failure(at, self.with_node_prefix(node, Text::from(*reason)), vec![node]);
            }
            ErasedEvent::SyncRequested { file } | ErasedEvent::Durable { file, .. }
                if self.has_viewer && !is_background && !self.background.hides_registry =>
            {
                self.changes.new_syncs.push((node, *file));
            }
            ErasedEvent::Crashed { .. } => self.record_crash(time, node),
            ErasedEvent::Paused => {
                self.timeline.pacing.record_fault(time);
                self.timeline.faults.record_pause(time, self.names.node(node));
                if self.active_command.is_none() {
                    self.add_note(time, "{0} pauses at the chosen step", vec![NoteArg::Node(node)]);
                }
            }
            ErasedEvent::Fault { fault } => self.record_fault(time, fault),
            _ => {}
        }
    }

    fn record_send(&mut self, time: Time, from: NodeId, to: NodeId, packet_id: PacketId, body: &dyn ErasedMessage) {
        self.note_traffic(time, body);
        let has_end = |kind| {
            self.background.hides_registry && [from, to].iter().any(|id| self.names.roster.get(*id).kind == kind)
        };
        let is_hidden = self.background.is_current || has_end(NodeKind::Server);
        if body.is_bulk_traffic() || has_end(NodeKind::Instance) && has_end(NodeKind::Client) && body.is_routine() {
            self.timeline.pacing.record_bulk_traffic(time);
        }
        if self.has_viewer && self.names.roster.get(from).kind == NodeKind::Client {
            self.operations.record_sent(from, to);
        }
        let is_watched =
            || !body.is_routine() || self.timeline.pacing.free_play_start().is_some() && body.carries_request();
        if self.has_viewer && is_watched() && !is_hidden {
            self.changes.new_messages.push((packet_id, body.kind()));
        }
        if self.transcribes_messages() && !body.is_routine() {
            self.transcribe(time, |this| {
                format!("{} -> {} {}", this.node_name(from), this.node_name(to), this.names.render(body))
            });
        }
    }

    fn record_drop(&mut self, time: Time, packet_id: PacketId, body: &dyn ErasedMessage, reason: &str) {
        self.note_traffic(time, body);
        if self.transcribes_messages() {
            self.transcribe(time, |this| {
                let (from, to) = (this.node_name(packet_id.from), this.node_name(packet_id.to));
                format!("{from} -> {to} {} dropped: {reason}", this.names.messages[usize::from(body.kind())])
            });
        }
    }

    fn record_thread_step(&mut self, time: Time, node: NodeId, thread_name: &dyn Fn() -> String) {
        self.last_activity = time;
        if self.active_command.take().is_some() {
            let args = vec![Text::verbatim(thread_name()).into(), NoteArg::Node(node)];
            self.add_note(time, "{0} on {1} runs one step", args);
        }
        if self.has_viewer {
            self.changes.stepped_nodes.push(node);
        }
    }

    pub(super) fn record_assertion_failure(&mut self, at: Position, message: Text, nodes: Vec<NodeId>) {
        self.transcribe(at.time, |_| format!("violated: {message}"));
        self.add_mark(at.time, message.clone(), MarkKind::Violation);
        self.properties.assertion_failure.get_or_insert(Violation { at, message, nodes });
        self.properties.first_violated.get_or_insert(ASSERTIONS_PROPERTY);
    }

    fn record_crash(&mut self, time: Time, node: NodeId) {
        self.client_history.record_crash(node);
        self.timeline.pacing.record_fault(time);
        self.timeline.faults.record_crash(time, self.names.node(node), self.active_command.as_ref());
        let was_stopping = self.stopping.contains(&node);
        self.stopping.retain(|other| *other != node);
        match (&self.active_command, was_stopping) {
            (None, true) => self.add_note(time, "{0} exits", vec![NoteArg::Node(node)]),
            (None, false) => self.add_note(time, "{0} goes down", vec![NoteArg::Node(node)]),
            (Some(_), _) => {}
        }
    }

    fn record_invocation(
        &mut self,
        point: TracePoint,
        key: OperationKey,
        request: &str,
        checker_op: Option<CheckerOp>,
    ) {
        self.operations.record_invoked(OperationFrame {
            id: key.operation,
            process: key.process.clone(),
            request: request_text(key.process.as_deref(), request),
            outcome: Outcome::Pending,
            result: None,
            invoked_at: point.at.time,
            completed_at: None,
        });
        self.client_history.record_call(point, key, request.to_owned(), checker_op);
    }

    fn record_completion(
        &mut self,
        point: TracePoint,
        operation: OperationId,
        completion: &Completion<Text>,
        checker_op: Option<&CheckerOp>,
    ) {
        let time = point.at.time;
        let Some(mut frame) = self.operations.take_pending(operation) else { return };
        let key = OperationKey { operation, process: frame.process.clone() };
        let (outcome, result) = match completion {
            Completion::Ok(result) => {
                self.client_history.record_return(point, key, result.clone(), checker_op.cloned());
                (Outcome::Ok, result.clone())
            }
            Completion::Failed(reason) => {
                self.client_history.record_failure(point, key, reason);
                (Outcome::Failed, Text::from(*reason))
            }
            Completion::Indeterminate(reason) => {
                self.client_history.record_indeterminate(point, key, reason);
                (Outcome::Indeterminate, Text::from(*reason))
            }
        };
        frame.outcome = outcome;
        frame.result = Some(result);
        frame.completed_at = Some(time);
        self.transcribe(time, |this| {
            requote(operation_line(this.node_name(operation.client), &frame).as_str().to_owned())
        });
        let consequence = if outcome == Outcome::Ok { Consequence::Success } else { Consequence::Failure };
        self.timeline.pacing.record_consequence(time, consequence);
        match outcome {
            Outcome::Ok => {
                self.operations.ok_times.push(time);
                // Narrate the result of an operation that took time, unless a note of the protocol has covered it.
                let is_narrated = self.narrates_operations
                    && self.notes.newest_time().is_some_and(|newest| newest >= frame.invoked_at);
                if frame.invoked_at < time && !is_narrated && !self.skips_trace() {
                    let (request, result) = (frame.request.clone(), frame.result.clone().unwrap_or_default());
                    let args = vec![NoteArg::Node(operation.client), Text::verbatim(request).into(), result.into()];
                    self.notes.push_routine(time, "{0}: `{1}` returned {2}", args, &self.timeline.marks);
                }
            }
            Outcome::Failed => self.timeline.pacing.reset_repeats(time),

            Outcome::Indeterminate | Outcome::Pending => {}
        }
        self.narrate_error(time, &frame);
        if let Some(story) = &mut self.story {
            story.completed.push(frame.clone());
        }
        self.operations.record_completed(operation.client, frame);
    }

    /// Narrates why an operation did not succeed, unless a note of the protocol has just done so.
    fn narrate_error(&mut self, time: Time, frame: &OperationFrame) {
        let template = match frame.outcome {
            Outcome::Failed => "{0}: `{1}` failed: {2}",
            Outcome::Indeterminate => "{0}: `{1}` may or may not have been applied: {2}",
            Outcome::Ok | Outcome::Pending => return,
        };
        if self.skips_trace() || self.narrates_operations && self.notes.newest_time() == Some(time) {
            return;
        }
        let reason = frame.result.clone().unwrap_or_default();
        let args = vec![NoteArg::Node(frame.id.client), Text::verbatim(&frame.request).into(), reason.into()];
        self.add_note(time, template, args);
    }

    fn record_fault(&mut self, time: Time, fault: &Fault) {
        self.timeline.pacing.reset_repeats(time);
        self.timeline.pacing.record_fault(time);
        self.changes.has_new_fault = true;
        if let Fault::Stop { node } = fault {
            self.stopping.push(*node);
        }
        let name = |id| self.names.node(id).to_owned();
        self.timeline.faults.record_fault(time, fault, &name, self.active_command.as_ref());
    }

    fn note_traffic(&mut self, time: Time, body: &dyn ErasedMessage) {
        if !body.is_routine() {
            self.last_activity = time;
        }
    }

    fn transcribes_messages(&self) -> bool {
        self.transcript.as_ref().is_some_and(|transcript| transcript.shows_messages)
    }
}

fn may_change_leader(event: &ErasedEvent) -> bool {
    matches!(
        event,
        ErasedEvent::Booted
            | ErasedEvent::Input { .. }
            | ErasedEvent::Milestone { .. }
            | ErasedEvent::Crashed { .. }
            | ErasedEvent::Paused
            | ErasedEvent::Resumed
            | ErasedEvent::Fault { .. }
    )
}

/// Whether an event cannot by itself change a node's visible state. A handler that does change it emits other events
/// too.
fn is_traffic(event: &ErasedEvent) -> bool {
    matches!(
        event,
        ErasedEvent::Sent { .. }
            | ErasedEvent::Unsent { .. }
            | ErasedEvent::Delivered { .. }
            | ErasedEvent::Dropped { .. }
            | ErasedEvent::Wrote { .. }
            | ErasedEvent::SyncRequested { .. }
            | ErasedEvent::Durable { .. }
            | ErasedEvent::Connected { .. }
            | ErasedEvent::Disconnected { .. }
            | ErasedEvent::Note { .. }
    )
}
