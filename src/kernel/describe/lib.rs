//! View models: the plain data by which a protocol presents its state.
//!
//! A system implements the traits below. The engine adds the kernel's state (health, packets in flight, cut links), and
//! the page draws the result. Only the first two have required items; the others can be implemented as `{}`.
//!
//! | Trait | Job |
//! |---|---|
//! | [`ClusterView`] | A [`NodeView`] per node and a [`MessageView`] per message; the [`diagram`] and the [`story`] |
//! | [`Controls`] | Scenarios, commands, node menus, [`experiments`] and [`resizing`] |
//! | [`Panels`] | The [`board`], timeline tracks, metrics, charts and tables |
//! | [`Availability`] | The [`ServiceState`] for the status sentence; waits, requirements and deadlines for outages |
//! | [`HistoryChecking`] | The consistency guarantee to clients |
//! | [`FuzzHints`], [`ModelCheckHints`] | Faults, settings and inputs to explore |
//! | [`Translation`] | Translation tables |
//!
//! A protocol without clients or disks implements only [`simple::SimpleNode`] instead.
//!
//! Views are pure functions of the world, so looking at a run never changes it. They contain no colours, pixels or HTML,
//! and no type here is specific to one protocol.

pub mod assessment;
mod availability;
pub mod board;
pub mod calls;
mod cluster_view;
mod controls;
mod data;
pub mod diagram;
pub mod experiments;
mod fuzz_hints;
mod history_checking;
mod lock_views;
mod log;
mod membership;
mod message;
mod model_check_hints;
mod node;
mod ownership;
mod panels;
pub mod reachability;
mod requirements;
pub mod resizing;
#[doc(hidden)]
pub mod scenario;
pub mod service;
pub mod simple;
mod state_section;
mod stores;
pub mod story;
mod tracks;
mod traffic;
mod translation;
mod waiting;

pub use checker_types::{Assumptions, ConsistencyModel, ModelKind};
pub use sim::{NodeId, NodeKind, OperationId, Span, Time};

pub use self::availability::Availability;
pub use self::cluster_view::{ClusterView, NodeGroup, role_of_kind};
pub use self::controls::{Controls, FailpointPreset, LockUse, NodeAction};
pub use self::data::{RECENT_ENTRIES, Replica, VisibleData, fence_data, replica_data};
pub use self::fuzz_hints::FuzzHints;
pub use self::history_checking::{CheckerOp, Guarantee, HistoryChecking};
pub use self::lock_views::{lock_section, lock_tracks};
pub use self::log::{CellState, LogCell, LogPointer, LogView, Truncation};
pub use self::membership::{MemberStatus, MembershipMatrix};
pub use self::message::{Fill, LegendLine, MessageView, Shape};
pub use self::model_check_hints::ModelCheckHints;
pub use self::node::{
    Datum, Epoch, EpochKind, Gauge, LogProgress, MAX_DATA, NodeView, RoleStyle, Row, Tally, ThreadView, Vote, gauges,
};
pub use self::ownership::{
    Admission, Badge, BelievedLock, Certainty, Holder, LockView, ResourceLog, ResourceWrite, Waiter, with_free_locks,
};
pub use self::panels::{AckedWrite, AckedWrites, Panels};
pub use self::requirements::{Deadline, Requirement, TimerPurpose, deadlines};
pub use self::service::ServiceState;
pub use self::state_section::state_section;
pub use self::stores::{StoreGuarantee, StoreMode, key_value_operation};
pub use self::tracks::{Metric, MetricSource, TrackKind, TrackValue};
pub use self::traffic::{CallStream, Load, Table, TimeSeries};
pub use self::translation::Translation;
pub use self::waiting::{Party, WaitsFor};

/// A system that the engine can run and present. Implemented for every type that has all the supertraits.
pub trait Describe:
    ClusterView + Controls + Panels + Availability + HistoryChecking + FuzzHints + ModelCheckHints + Translation
{
}

impl<P> Describe for P where
    P: ClusterView + Controls + Panels + Availability + HistoryChecking + FuzzHints + ModelCheckHints + Translation
{
}
