//! The current "Why?" question and its answer so far.

use worker_api::Diagnostic;
use worker_api::frame::Position;
use worker_api::why::{Explanation, Question};

#[derive(Clone, Debug, PartialEq)]
pub struct WhyState {
    pub question: Question,
    pub at: Position,
    /// The branch that the question is about. The causes in the answer refer to its schedule.
    pub branch: u32,
    pub answer: Option<Box<Explanation>>,
    pub is_finished: bool,
    pub error: Option<Diagnostic>,
}
