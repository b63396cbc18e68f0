//! The interface of a run in wall-clock time, which has no end and serves real clients.

use std::any::Any;

use sim::{Health, LinkFaults, NoEffect, NodeId};

use crate::command::Command;
use crate::erased::ErasedEvent;

/// Connects a run to the outside, and keeps its memory bounded. None of this changes the trace.
pub trait LiveRunning {
    /// Starts collecting [`LiveChanges`], and stops updating the ghost state and checking invariants. For a headless run.
    fn go_live(&mut self);
    fn take_live_changes(&mut self) -> LiveChanges;
    /// Discards everything that grows with the run: the compact trace, the timeline, the narration and the client history.
    fn discard_history(&mut self);
    /// Stops computing the trace hash, which formats every trace entry.
    fn stop_hashing(&mut self);
    /// Replaces the roles in a command by the nodes that have them now. A replay has ghost state, and might resolve them
    /// differently.
    ///
    /// # Errors
    /// No running node has a role.
    fn resolve_roles(&self, command: &mut Command) -> Result<(), NoEffect>;
    fn health(&self, node: NodeId) -> Health;
    fn link_faults(&self, from: NodeId, to: NodeId) -> LinkFaults;
    /// The labels of the faults that have not been healed.
    fn active_faults(&self) -> Vec<String>;
    /// The run's [`sim::World`].
    fn world(&self) -> &dyn Any;
}

/// The events of a live run that matter outside it.
#[derive(Debug, Default)]
pub struct LiveChanges {
    /// Each [external output](sim::Protocol::is_external) with its node, in order.
    pub outputs: Vec<(NodeId, Box<dyn Any + Send>)>,
    /// A node for each crash or exit.
    pub crashed: Vec<NodeId>,
    /// Whether the health of a node or the faults of a link may have changed.
    pub has_new_fault: bool,
}

impl LiveChanges {
    pub(crate) fn observe(&mut self, node: NodeId, event: &ErasedEvent) {
        if matches!(event, ErasedEvent::Crashed { .. }) {
            self.crashed.push(node);
        }
        self.has_new_fault |=
            matches!(event, ErasedEvent::Crashed { .. } | ErasedEvent::Paused | ErasedEvent::Fault { .. });
    }
}

impl Clone for LiveChanges {
    /// Returns no changes, so that a fork does not deliver an output twice.
    fn clone(&self) -> LiveChanges {
        LiveChanges::default()
    }
}
