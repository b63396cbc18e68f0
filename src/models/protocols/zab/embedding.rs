//! Gives the views access to Zab's state, in Zab itself and in the systems that embed it.

use std::sync::Arc;

use sim::{NodeId, Protocol, World};

use super::machine::KeyValue;
use super::server::{Node, Server};
use super::{Config, Machine, Members, Stable, Zab};

/// A system that runs Zab.
pub trait ZabSystem: Protocol {
    type Machine: Machine;

    fn zab_config(config: &Self::Config) -> &Config;
    fn zab_stable(stable: &Self::Stable) -> &Stable<Self::Machine>;
    fn zab_server(node: &Self::Node) -> Option<&Server<Self::Machine>>;
}

impl ZabSystem for Zab {
    type Machine = KeyValue;

    fn zab_config(config: &Config) -> &Config {
        config
    }

    fn zab_stable(stable: &Stable) -> &Stable {
        stable
    }

    fn zab_server(node: &Node) -> Option<&Server> {
        match node {
            Node::Server(server) => Some(server),
            _ => None,
        }
    }
}

/// The newest configuration that is active on any server's disk.
pub fn active_members<P: ZabSystem>(world: &World<P>) -> Arc<Members> {
    let config = P::zab_config(world.config());
    let known = config.server_ids().filter_map(|id: NodeId| P::zab_stable(world.host(id).disk.stable()).members());
    let newest = known.max_by_key(|members| members.version).map(Arc::clone);
    newest.unwrap_or_else(|| Arc::new(Members::initial(config)))
}

/// Whether `id` can lose its disk with no committed transaction at risk, as ZooKeeper's Administrator's Guide allows for
/// a corrupt server.
///
/// The other servers must be a quorum and have the same log and epoch. The configuration must be the initial one,
/// because a server with an empty disk assumes it. Observers and spares are excluded: during an election, they and
/// the voters can answer each other's notifications without a pause, which violates the bound on traffic.
pub fn survives_disk_loss<P: ZabSystem>(world: &World<P>, id: NodeId) -> bool {
    let (config, members) = (P::zab_config(world.config()), active_members(world));
    let state = |id: NodeId| {
        let disk = P::zab_stable(world.host(id).disk.stable());
        (disk.accepted_epoch, disk.current_epoch, disk.last().zxid)
    };
    !config.uses_oracle
        && config.server_count() == config.voters
        && *members == Members::initial(config)
        && members.is_voter(id)
        && members.has_quorum(&|other| other != id)
        && config.server_ids().all(|other| state(other) == state(id))
}
