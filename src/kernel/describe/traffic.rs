//! Aggregate views of frequent requests: flows, load, time series and tables.

use serde::{Deserialize, Serialize};
use sim::{NodeId, Span};
use text::Text;

/// A node's active and queued requests, with their limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Load {
    pub active: u32,
    pub capacity: u32,
    pub queued: u32,
    pub queue_capacity: u32,
}

/// A flow of requests from one node to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallStream {
    pub to: NodeId,
    /// Requests per second.
    pub rate: u32,
    /// The part of `rate` that fails.
    pub failing: u32,
}

impl CallStream {
    /// A flow without requests, which shows that the node suspects an unresponsive peer.
    pub fn suspicion(to: NodeId) -> CallStream {
        CallStream { to, rate: 0, failing: 0 }
    }

    pub fn is_suspicion(&self) -> bool {
        self.rate == 0
    }
}

/// A stacked bar chart over time, from the start of the run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimeSeries {
    pub title: Text,
    pub bucket_width: Span,
    /// The name of each series, successes first.
    pub series: Vec<Text>,
    /// Per bucket, one count for each series.
    pub buckets: Vec<Vec<u32>>,
}

/// A table in the Charts view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table {
    pub title: Text,
    pub columns: Vec<Text>,
    /// The first cell is the row's header.
    pub rows: Vec<Vec<Text>>,
}
