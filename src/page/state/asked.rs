//! What a person wants to know the cause of, and what is known of it.

use worker_api::Diagnostic;
use worker_api::frame::Position;
use worker_api::why::{Explanation, Question};

#[derive(Clone, Debug, PartialEq)]
pub struct Asked {
    pub question: Question,
    pub at: Position,
    /// In which branch: what is left out is left out of its schedule.
    pub branch: u32,
    pub answer: Option<Box<Explanation>>,
    pub is_over: bool,
    pub problem: Option<Diagnostic>,
}
