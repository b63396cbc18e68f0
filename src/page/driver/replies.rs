//! What comes of the engine's replies.

use std::rc::Rc;

use worker_api::{Reply, Request, RunSource, View, share};

use super::{Driver, Report, Said};
use crate::animation::performance_now;
use crate::state::Compared;

impl Driver {
    pub(super) fn hear(&self, bytes: &[u8]) {
        let heard = self.conversation.engine.borrow_mut().as_mut().and_then(|engine| engine.take(bytes));
        if let Some((request, reply)) = heard {
            self.take(&request, reply);
        }
    }

    fn take(&self, request: &Request, mut reply: Reply) {
        self.desk.language.translate_reply(&mut reply);
        self.number_past(&mut reply);
        if matches!(request, Request::Open { .. }) && self.conversation.opening.replace(false) {
            // What was asked for meanwhile was asked of nobody.
            self.forget_reading();
        }
        match reply {
            Reply::View(view) => self.show(request, *view),
            Reply::Script { text } => {
                *self.conversation.script.borrow_mut() = text.clone();
                self.report(Report::Script(text));
            }
            Reply::Link { script } if self.is_photographing() => self.caption_plate(share::pack(&script)),
            Reply::Link { script } => self.report(Report::Link(share::pack(&script))),
            Reply::Transcript { text } => self.report(Report::Transcript(text)),
            Reply::Trace(part) => {
                self.reading.fetching.set(false);
                self.reading.trail.borrow_mut().take(part);
                self.point();
                self.follow();
                self.picture.dirty.set(true);
                self.chrome.unpublished.set(true);
                self.fetch();
            }
            Reply::History { revision, history: hearing } => {
                self.reading.listener.borrow_mut().heard(revision, hearing.event_count, performance_now());
                self.report(Report::Hearing(hearing));
            }
            Reply::WhatIfs(prospects) => self.report(Report::Prospects(prospects)),
            Reply::SeedOutcomes(outcomes) => {
                if self.reading.sampling.get() {
                    let until = outcomes.until;
                    let more = outcomes.completed < outcomes.total;
                    self.reading.sampling.set(more);
                    self.report(Report::Outcomes(Some(outcomes)));
                    if more {
                        self.ask(Request::SampleSeeds { until });
                    }
                }
            }
            Reply::BranchComparison(comparison) => {
                if let Request::CompareBranches { left, right } = request {
                    let compared = Compared { left: *left, right: *right, comparison: *comparison };
                    self.report(Report::Compared(Rc::new(compared)));
                }
            }
            // Nothing of the kind is asked of who runs something.
            Reply::FuzzBatch(_)
            | Reply::ShrinkProgress { .. }
            | Reply::Shrunk(_)
            | Reply::WhyProgress(_)
            | Reply::Explanation(_)
            | Reply::CheckProgress { .. }
            | Reply::CheckedRecording(_)
            | Reply::RunComparison { .. }
            | Reply::File { .. } => {}
            Reply::Error(problem) => {
                match request {
                    Request::Open { .. } => self.enter(None),
                    Request::Advance { .. } => self.play(false),
                    Request::RunUntil { .. } => self.clock.looking.set(false),
                    Request::SampleSeeds { .. } => self.sample(false),
                    Request::Trace { .. } => self.reading.fetching.set(false),
                    Request::History => self.reading.listener.borrow_mut().forget(),
                    _ => {}
                }
                self.report(Report::Refused { request: Box::new(request.clone()), problem });
            }
        }
    }

    fn show(&self, request: &Request, view: View) {
        let view = Rc::new(view);
        let before = self.shown.replace(Some(view.clone()));
        let is_opened = matches!(request, Request::Open { .. });
        if let Some(before) = &before {
            if violations(&view) > violations(before) {
                // A broken claim stops the clock and shows itself.
                self.play(false);
            }
            if view.timeline.revision != before.timeline.revision {
                // What was counted under many seeds, and what was pointed at, is of another past.
                self.reading.sampling.set(false);
                self.reading.pointing.set(None);
            }
        }
        self.tell();
        self.picture.dirty.set(true);
        self.chrome.unpublished.set(true);
        if view.is_seeking_condition && self.clock.looking.get() {
            self.ask(request.clone());
        }
        self.fetch();
        self.foresee();
        let of_edit = match request {
            Request::Open { source } => matches!(source, RunSource::Counterexample { .. }),
            request => matches!(request, Request::Execute { .. } | Request::Edit { .. } | Request::Configure { .. }),
        };
        let said = view.notice.as_ref().map(|notice| Said { words: notice.to_string(), of_edit });
        if matches!(request, Request::Open { source: RunSource::Script { .. } }) {
            self.report(Report::Ran);
        }
        if matches!(request, Request::Configure { .. }) {
            self.report(Report::Conditions);
        }
        let routine = matches!(request, Request::Advance { .. });
        if routine {
            self.arrived(&view);
        }
        if !routine {
            let changed = !matches!(
                request,
                Request::Seek { .. }
                    | Request::Step { .. }
                    | Request::StepMark { .. }
                    | Request::StepBurst { .. }
                    | Request::RunUntil { .. }
            );
            if changed {
                self.clock.metronome.borrow_mut().rest();
                self.ask(Request::Script);
            }
            if matches!(request, Request::Seek { .. }) && self.is_photographing() {
                return self.expose();
            }
            self.publish(said);
            if is_opened {
                self.enter(before.as_deref());
            }
        } else if said.is_some() {
            self.publish(said);
        }
    }
}

fn violations(view: &View) -> usize {
    view.frame.properties.iter().filter(|claim| claim.violation.is_some()).count()
}
