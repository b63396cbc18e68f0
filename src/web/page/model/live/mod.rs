//! The connection to a live cluster (`netsplit serve`).
//!
//! `driver::live` connects the cluster's events to the worker, through a [`feed::Feed`].

pub mod feed;
pub mod strings;

use describe::{Span, Time};
use worker_api::live::LiveProgress;

pub use self::strings::LiveStrings;
use crate::platform::cluster::Endpoint;

/// The state of a run that comes from a live cluster. Such a run holds an application's data, so it is never stored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LiveState {
    pub status: LiveStatus,
    pub endpoints: Vec<Endpoint>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LiveStatus {
    #[default]
    Connected,
    /// The run no longer grows, but commands still reach the cluster.
    RecordingStopped,
    /// The cluster is gone, and the run is an ordinary one.
    Disconnected,
    /// The user has made the run an ordinary one.
    Copied,
}

impl LiveStatus {
    pub fn is_over(self) -> bool {
        matches!(self, LiveStatus::Disconnected | LiveStatus::Copied)
    }
}

/// Whether `time` trails the cluster by more than ordinary playback does.
pub fn is_far_behind(time: Time, live: LiveProgress) -> bool {
    live.edge.since(time) >= Span::seconds(1)
}
