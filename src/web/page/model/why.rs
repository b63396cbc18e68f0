//! The current "Why?" question and its answer so far.

use worker_api::frame::Position;
use worker_api::status::ClusterStatus;
use worker_api::why::{Explanation, Question};
use worker_api::{Diagnostic, View};

#[derive(Clone, Debug, PartialEq)]
pub struct WhyState {
    pub question: Question,
    pub at: Position,
    /// The branch and the timeline revision that the question is about. The causes in the answer refer to its schedule.
    version: (u32, u32),
    /// The cluster's status at `at`.
    status: ClusterStatus,
    pub answer: Option<Box<Explanation>>,
    pub is_finished: bool,
    pub error: Option<Diagnostic>,
}

impl WhyState {
    /// An unanswered question about the position of `view`.
    pub fn new(question: Question, view: &View) -> WhyState {
        WhyState {
            question,
            at: view.frame.at,
            version: (view.timeline.branch, view.timeline.revision),
            status: view.frame.status.clone(),
            answer: None,
            is_finished: false,
            error: None,
        }
    }

    /// Whether `view` shows another run, or a later time at which the status differs. Rewinding keeps the answer, so
    /// that its events can be visited.
    pub fn is_outdated_by(&self, view: &View) -> bool {
        self.version != (view.timeline.branch, view.timeline.revision)
            || view.frame.at > self.at && view.frame.status != self.status
    }
}
