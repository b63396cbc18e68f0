//! What is too much to be shown one by one: calls between nodes, the load that they are, what became of them over time, and tables.

use serde::{Deserialize, Serialize};
use sim::{NodeId, Span};
use text::Text;

/// What a node has to do, and what it can.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Load {
    pub working: u32,
    pub capacity: u32,
    pub waiting: u32,
    /// How many may wait.
    pub room: u32,
}

/// Calls from a node to another, where they are many.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stream {
    pub to: NodeId,
    /// In a second.
    pub rate: u32,
    /// Of those, how many were not answered.
    pub failing: u32,
}

impl Stream {
    /// Nothing flows: a node suspects another that has not answered it.
    pub fn accusing(to: NodeId) -> Stream {
        Stream { to, rate: 0, failing: 0 }
    }

    pub fn is_accusation(&self) -> bool {
        self.rate == 0
    }
}

/// What became of something over time: a bar for each stretch of it, from the beginning on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Course {
    pub title: Text,
    pub width: Span,
    /// What is counted: what went well first.
    pub parts: Vec<Text>,
    /// A number for each part.
    pub bars: Vec<Vec<u32>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table {
    pub title: Text,
    pub columns: Vec<Text>,
    /// The first cell says what a row is about.
    pub rows: Vec<Vec<Text>>,
    /// It is seen beside the stage, and not among the charts.
    pub is_beside: bool,
}
