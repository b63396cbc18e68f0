//! The consequences of a fault, as a few sentences with their positions in the run.

use serde::{Deserialize, Serialize};
use sim::NodeId;
use text::Text;

use crate::frame::Position;

/// The whole story of one fault, including the part that is still ahead.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Story {
    /// The position of the fault.
    pub start: Position,
    /// At ascending, distinct positions.
    pub steps: Vec<StoryStep>,
    /// It follows the steps. `None` if another fault comes first.
    pub result: Option<StoryStep>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoryStep {
    pub at: Position,
    /// From here on, the sentence is no longer true.
    pub until: Option<Position>,
    pub text: Text,
    pub actors: Vec<NodeId>,
    /// Whether it names the mechanism that decides the outcome.
    pub is_reason: bool,
}

impl StoryStep {
    pub fn is_true_at(&self, at: Position) -> bool {
        self.at <= at && self.until.is_none_or(|until| at < until)
    }
}

impl Story {
    /// The steps, and then the result.
    pub fn sentences(&self) -> impl DoubleEndedIterator<Item = &StoryStep> {
        self.steps.iter().chain(&self.result)
    }

    /// The last sentence up to a position.
    pub fn latest(&self, at: Position) -> Option<&StoryStep> {
        self.sentences().rfind(|step| step.at <= at)
    }

    /// The first sentence after a position.
    pub fn next(&self, at: Position) -> Option<&StoryStep> {
        self.sentences().find(|step| step.at > at)
    }
}
