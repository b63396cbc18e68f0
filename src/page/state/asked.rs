//! What a person wants to know the cause of, and what is known of it.

use worker_api::Problem;
use worker_api::frame::Position;
use worker_api::why::{Answer, Question};

#[derive(Clone, Debug, PartialEq)]
pub struct Asked {
    pub question: Question,
    pub at: Position,
    /// In which branch: what is left out is left out of its schedule.
    pub branch: u32,
    pub answer: Option<Box<Answer>>,
    pub is_over: bool,
    pub problem: Option<Problem>,
}
