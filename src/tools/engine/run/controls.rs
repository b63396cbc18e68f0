//! The system's experiments and membership changes.

use describe::Describe;
use describe::experiments::{Experiment, running_clients};
use describe::resizing::Resizing;
use sim::{NoEffect, NodeId, NodeKind};
use text::{Text, text};
use worker_api::controls::{ClusterControls, ServerChange};

use super::Run;
use crate::command::NodeSelector;
use crate::frame::network_faults;
use crate::{ClusterControl, ExperimentInfo};

/// A fault on all links is recorded link by link, which is too slow for more nodes.
const MAX_NODES_FOR_NETWORK_FAULTS: usize = 64;

impl<P: Describe> ClusterControl for Run<P> {
    fn controls(&self) -> ClusterControls {
        let server_change = match P::RESIZING {
            Resizing::Fixed => None,
            Resizing::Restart { option } => Some(ServerChange { option: option.to_owned(), restarts: true }),
            Resizing::Membership(change) => Some(ServerChange { option: change.option.to_owned(), restarts: false }),
        };
        let has_network = (2..=MAX_NODES_FOR_NETWORK_FAULTS).contains(&self.world.roster().len());
        ClusterControls {
            experiments: self.experiments().iter().map(|experiment| experiment.label.into()).collect(),
            has_faults: !self.all_repairs().is_empty() || !self.application_repairs().is_empty(),
            traffic: self.calls().map(|calls| (calls.controls)(&self.world)),
            servers: self.members(),
            server_change,
            client_count: self.client_count(),
            network: has_network.then(|| network_faults(&self.world)),
        }
    }

    fn experiment(&self, index: u32) -> Option<ExperimentInfo> {
        let Experiment { label, requirement, has_workload, .. } = *self.experiments().get(index as usize)?;
        Some(ExperimentInfo { label, requirement, has_workload })
    }

    fn experiment_script(&self, index: u32) -> Option<String> {
        (self.experiments().get(index as usize)?.script)(&self.world)
    }

    fn members(&self) -> Vec<String> {
        let roster = self.world.roster();
        let members = match P::RESIZING {
            Resizing::Membership(change) => (change.members)(&self.world),
            Resizing::Fixed | Resizing::Restart { .. } => roster.of_kind(NodeKind::Server).collect(),
        };
        members.into_iter().map(|id| roster.name(id).to_owned()).collect()
    }

    fn membership_script(&self, server: &str, is_joining: bool) -> Option<String> {
        let Resizing::Membership(change) = P::RESIZING else { return None };
        let script = if is_joining { change.add } else { change.remove };
        script(&self.world, self.world.roster().find(server)?)
    }
}

impl<P: Describe> Run<P> {
    fn experiments(&self) -> &'static [Experiment<P>] {
        match &P::CALLS {
            Some(calls) if (calls.is_subject)(&self.world) => &calls.experiments,
            _ => P::EXPERIMENTS,
        }
    }

    /// Returns `None` if there are callers or external clients, because a new client would take one of their names.
    fn client_count(&self) -> Option<u32> {
        let clients = (P::BACKGROUND_WORKLOAD?.clients)(&self.world);
        let is_last = self.world.roster().of_kind(NodeKind::Client).last()? == *clients.last()?;
        is_last.then(|| self.world.present_nodes().filter(|id| clients.contains(id)).count() as u32)
    }

    /// Refuses a simulated client's request that names a server beyond the roster, and says how to get that server.
    pub(super) fn require_known_servers(&self, client: NodeId, request: &str) -> Result<(), NoEffect> {
        let Resizing::Membership(change) = P::RESIZING else { return Ok(()) };

        // A word that may as well be `x` is a key or a value.
        let is_unknown_server = |word: &&str| {
            word.starts_with(NodeKind::Server.letter())
                && NodeSelector::looks_like_node(word)
                && self.world.roster().find(word).is_none()
                && Self::parse_input(&request.replace(word, "x")).is_err()
        };
        match request.split(' ').find(is_unknown_server) {
            Some(server) if running_clients(&self.world).contains(&client) => Err(NoEffect(text!(
                "there is no server {server}; raise the option `{option}`, or choose Cluster, Add a server on the page",
                option = Text::verbatim(change.option)
            ))),
            _ => Ok(()),
        }
    }
}
