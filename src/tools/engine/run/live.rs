//! Support for a run in wall-clock time.

use std::any::Any;

use describe::Describe;
use sim::{Health, LinkFaults, NoEffect, NodeId};

use super::Run;
use crate::command::Command;
use crate::{LiveChanges, LiveRunning, Tracing as _};

impl<P: Describe> LiveRunning for Run<P> {
    fn go_live(&mut self) {
        self.checks_invariants = false;
        self.world.disable_ghost();
        self.recorder.live = Some(LiveChanges::default());
    }

    fn take_live_changes(&mut self) -> LiveChanges {
        self.recorder.live.as_mut().map(std::mem::take).unwrap_or_default()
    }

    fn discard_history(&mut self) {
        self.begin_segment();
        self.recorder.discard_history();
    }

    fn stop_hashing(&mut self) {
        self.recorder.trace.hash = None;
    }

    fn resolve_roles(&self, command: &mut Command) -> Result<(), NoEffect> {
        for selector in command.selectors_mut() {
            if !selector.is_all() && self.zones.members(selector).is_none() {
                self.world.roster().name(self.resolve_node(selector)?).clone_into(&mut selector.0);
            }
        }
        Ok(())
    }

    fn health(&self, node: NodeId) -> Health {
        self.world.host(node).health
    }

    fn link_faults(&self, from: NodeId, to: NodeId) -> LinkFaults {
        self.world.network().faults(from, to)
    }

    fn active_faults(&self) -> Vec<String> {
        self.recorder.timeline.faults.active().map(|bar| bar.label.clone()).collect()
    }

    fn world(&self) -> &dyn Any {
        &self.world
    }
}
