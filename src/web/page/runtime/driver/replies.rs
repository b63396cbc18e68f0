//! Handles the worker's replies.

use std::rc::Rc;

use worker_api::{Reply, Request, RunSource, View, share};

use super::view_decoder::ViewDecoder;
use super::{Driver, DriverEvent, WorkerNotice};
use crate::model::playback::StopReason;
use crate::model::state::ComparisonState;
use crate::platform::animation::performance_now;

impl Driver {
    pub(super) fn decode_reply(&self, request: &Request, bytes: &[u8]) -> Option<Reply> {
        let mut decoder = self.connection.decoder.borrow_mut();
        // Translation changes a view, so its fields cannot be reused.
        if !matches!(request, Request::Advance { .. }) || self.services.translator.is_translating() {
            *decoder = ViewDecoder::default();
            return worker_api::decode(bytes);
        }
        decoder.decode(bytes)
    }

    pub(super) fn handle_reply(&self, request: &Request, mut reply: Reply) {
        if let (Reply::View(view), Some(filter)) = (&mut reply, &*self.frame_filter.borrow()) {
            filter(&mut view.frame);
        }
        self.services.translator.translate_reply(&mut reply);
        self.offset_revision(&mut reply);
        if matches!(request, Request::Open { .. }) && self.connection.is_opening.replace(false) {
            // Requests made while the run was opening were dropped.
            self.reset_queries();
        }
        match reply {
            Reply::View(view) => self.show_view(request, *view),
            Reply::Script { text } => {
                *self.connection.script.borrow_mut() = text.clone();
                self.emit(DriverEvent::Script(text));
            }
            Reply::Link { script } if self.is_capturing() => self.set_screenshot_link(share::pack(&script)),
            Reply::Link { script } => self.emit(DriverEvent::Link(share::pack(&script))),
            Reply::Transcript { text } => self.emit(DriverEvent::Transcript(text)),
            Reply::Trace(part) => {
                self.queries.is_fetching.set(false);
                self.queries.trace.borrow_mut().append(part);
                self.resolve_pending_event();
                self.update_operation_trace();
                self.request_redraw();
                self.publisher.is_stale.set(true);
                self.fetch_trace();
            }
            Reply::History { revision, history } => {
                self.queries.history_poller.borrow_mut().on_response(revision, history.event_count, performance_now());
                self.emit(DriverEvent::History(history));
            }
            Reply::LiveCommand { label, no_effect } => self.send_to_cluster(request.clone(), label, no_effect),
            Reply::ScriptPair([left, right]) => self.open_side_by_side([&left, &right], self.position()),
            Reply::WhatIfs(what_ifs) => self.emit(DriverEvent::WhatIfs(what_ifs)),
            Reply::SeedOutcomes(outcomes) => {
                if self.queries.is_sampling.get() {
                    let until = outcomes.until;
                    let more = outcomes.completed < outcomes.total;
                    self.queries.is_sampling.set(more);
                    self.emit(DriverEvent::Outcomes(Some(outcomes)));
                    if more {
                        self.send(Request::SampleSeeds { until });
                    }
                }
            }
            Reply::BranchComparison(comparison) => {
                if let Request::CompareBranches { left, right } = request {
                    let branches = ComparisonState { left: *left, right: *right, comparison: *comparison };
                    self.emit(DriverEvent::Comparison(Rc::new(branches)));
                }
            }
            // Only background workers send these.
            Reply::FuzzBatch(_)
            | Reply::ShrinkProgress { .. }
            | Reply::Shrunk(_)
            | Reply::WhyProgress(_)
            | Reply::Explanation(_)
            | Reply::CheckProgress { .. }
            | Reply::CheckedRecording(_)
            | Reply::Encoded { .. } => {}
            Reply::Error(error) => {
                self.update_lesson(request, None);
                self.update_live(request, None);
                match request {
                    Request::Open { .. } => self.finish_navigation(None),
                    Request::Advance { .. } => self.stop(StopReason::Interruption),
                    Request::RunUntil { .. } => self.clock.is_searching.set(false),
                    Request::SampleSeeds { .. } => self.set_sampling(false),
                    Request::Trace { .. } => self.queries.is_fetching.set(false),
                    Request::History => self.queries.history_poller.borrow_mut().reset(),
                    _ => {}
                }
                self.emit(DriverEvent::Rejected { request: Box::new(request.clone()), error });
            }
        }
    }

    fn show_view(&self, request: &Request, view: View) {
        let view = Rc::new(view);
        self.connection.decoder.borrow_mut().keep(&view);
        let before = self.current_view.replace(Some(view.clone()));
        let is_opened = matches!(request, Request::Open { .. });
        if let Some(before) = &before {
            if count_violations(&view) > count_violations(before) && !self.live.is_following.get() {
                // Pause on a new violation, so that the user sees it.
                self.stop(StopReason::Violation);
            }
            if view.timeline.revision != before.timeline.revision {
                // The samples and the pending event belong to the previous revision.
                self.queries.is_sampling.set(false);
                self.queries.pending_event.set(None);
            }
        }
        self.update_lesson(request, Some(&view));
        self.update_live(request, Some(&view));
        self.update_trace_limit();
        self.request_redraw();
        self.publisher.is_stale.set(true);
        if view.is_seeking_condition && self.clock.is_searching.get() {
            self.send(request.clone());
        }
        self.fetch_trace();
        // While paused, this waits for an idle worker, so that dragging the playhead stays responsive.
        if self.is_playing() || self.has_external_clock() {
            self.fetch_what_ifs();
        }
        let is_undoable = match request {
            Request::Open { source } => matches!(source, RunSource::Counterexample { .. }),
            request => matches!(
                request,
                Request::Perform { .. } | Request::Execute { .. } | Request::Edit { .. } | Request::Configure { .. }
            ),
        };
        let notice = view.notice.as_ref().map(|notice| WorkerNotice { text: notice.to_string(), is_undoable });
        if matches!(request, Request::Open { source: RunSource::Script { .. } }) {
            self.emit(DriverEvent::ScriptAccepted);
        }
        if matches!(request, Request::Configure { .. }) {
            self.emit(DriverEvent::SettingsChanged);
        }
        let is_advance = matches!(request, Request::Advance { .. });
        if is_advance {
            self.on_advanced(&view, before.as_deref());
        }
        if !is_advance && !matches!(request, Request::Follow { .. }) {
            let changes_script = !matches!(
                request,
                Request::Seek { .. }
                    | Request::ReplayStory { .. }
                    | Request::Step { .. }
                    | Request::StepMark { .. }
                    | Request::StepBurst { .. }
                    | Request::RunUntil { .. }
                    | Request::Expect { .. }
            );
            if changes_script && view.live.is_none() {
                self.clock.accumulator.borrow_mut().reset();
                self.send(Request::Script);
            }
            if matches!(request, Request::Seek { .. }) && self.is_capturing() {
                return self.take_screenshot();
            }
            if !self.is_seeking_lesson_start() || notice.is_some() {
                self.publish(notice);
            }
            if is_opened {
                self.finish_navigation(before.as_deref());
                // After the view, which clears the notices if the resumed run has lost its scenario's name.
                if self.connection.is_recovering.take() {
                    self.emit(DriverEvent::WorkerRestarted);
                }
            }
        } else if notice.is_some() {
            self.publish(notice);
        }
    }
}

pub fn count_violations(view: &View) -> usize {
    view.frame.properties.iter().filter(|property| property.violation.is_some()).count()
}
