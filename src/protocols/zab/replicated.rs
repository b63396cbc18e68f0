//! Gives the views access to Zab's state, in Zab itself and in the systems that embed it.

use std::sync::Arc;

use sim::{NodeId, Protocol, World};

use super::machine::KeyValue;
use super::{Config, Machine, Members, Stable, Zab};

pub trait Replicated: Protocol {
    type Machine: Machine;

    fn zab(config: &Self::Config) -> &Config;
    fn disk(stable: &Self::Stable) -> &Stable<Self::Machine>;
}

impl Replicated for Zab {
    type Machine = KeyValue;

    fn zab(config: &Config) -> &Config {
        config
    }

    fn disk(stable: &Stable) -> &Stable {
        stable
    }
}

/// The newest configuration that is active on any server's disk.
pub fn members<P: Replicated>(world: &World<P>) -> Arc<Members> {
    let config = P::zab(world.config());
    let known = config.server_ids().filter_map(|id: NodeId| P::disk(world.host(id).disk.stable()).members());
    let newest = known.max_by_key(|members| members.version).map(Arc::clone);
    newest.unwrap_or_else(|| Arc::new(Members::initial(config)))
}
