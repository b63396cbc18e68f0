//! Gives the views access to Zab's state, in Zab itself and in the systems that embed it.

use std::sync::Arc;

use sim::{NodeId, Protocol, World};

use super::machine::KeyValue;
use super::{Config, Machine, Members, Stable, Zab};

/// A system that runs Zab.
pub trait ZabSystem: Protocol {
    type Machine: Machine;

    fn zab_config(config: &Self::Config) -> &Config;
    fn zab_stable(stable: &Self::Stable) -> &Stable<Self::Machine>;
}

impl ZabSystem for Zab {
    type Machine = KeyValue;

    fn zab_config(config: &Config) -> &Config {
        config
    }

    fn zab_stable(stable: &Stable) -> &Stable {
        stable
    }
}

/// The newest configuration that is active on any server's disk.
pub fn active_members<P: ZabSystem>(world: &World<P>) -> Arc<Members> {
    let config = P::zab_config(world.config());
    let known = config.server_ids().filter_map(|id: NodeId| P::zab_stable(world.host(id).disk.stable()).members());
    let newest = known.max_by_key(|members| members.version).map(Arc::clone);
    newest.unwrap_or_else(|| Arc::new(Members::initial(config)))
}
