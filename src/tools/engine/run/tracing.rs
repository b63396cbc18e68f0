//! Access to a run's trace and transcript.

use describe::Describe;
use sim::Time;
use worker_api::TraceLine;

use super::Run;
use crate::recorder::Transcript;
use crate::trace::TraceSegment;
use crate::{Signal, Tracing};

impl<P: Describe> Tracing for Run<P> {
    fn segment(&self) -> &TraceSegment {
        &self.recorder.trace.segment
    }

    fn begin_segment(&mut self) {
        self.recorder.trace.segment = TraceSegment::starting_at(u64::from(self.world.trace_len()) + 1);
        self.world.share();
    }

    fn skip_trace(&mut self) {
        self.recorder.delivered_kinds.get_or_insert_with(|| vec![false; P::MESSAGES.len()]);
    }

    fn delivered_kinds(&self) -> Vec<u8> {
        let kinds = self.recorder.delivered_kinds.iter().flatten().zip(0..=u8::MAX);
        kinds.filter_map(|(is_delivered, kind)| is_delivered.then_some(kind)).collect()
    }

    fn enable_signals(&mut self) {
        self.recorder.signals.get_or_insert_default();
    }

    fn take_signals(&mut self, into: &mut Vec<Signal>) {
        into.clear();
        if let Some(signals) = &mut self.recorder.signals {
            std::mem::swap(signals, into);
        }
    }

    fn enable_trace(&mut self) {
        self.recorder.trace.lines.get_or_insert_default();
    }

    fn take_trace(&mut self) -> Vec<TraceLine> {
        self.recorder.trace.lines.as_mut().map(std::mem::take).unwrap_or_default()
    }

    fn trace(&self) -> &[TraceLine] {
        self.recorder.trace.lines.as_deref().unwrap_or_default()
    }

    fn trace_hash(&self) -> u64 {
        self.recorder.trace.hash.unwrap_or_default()
    }

    fn message_names(&self) -> &'static [&'static str] {
        P::MESSAGES
    }

    fn enable_transcript(&mut self, shows_notes: bool, shows_messages: bool) {
        let lines = self.recorder.transcript.take().map(|transcript| transcript.lines).unwrap_or_default();
        self.recorder.transcript = Some(Box::new(Transcript { shows_notes, shows_messages, lines }));
    }

    fn take_transcript(&mut self) -> Vec<(Time, String)> {
        self.recorder.transcript.as_mut().map(|transcript| std::mem::take(&mut transcript.lines)).unwrap_or_default()
    }
}
