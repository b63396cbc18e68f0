//! The instance lists and configurations that the stage shows at servers and at their subscribers.

use describe::{Datum, MAX_DATA, Replica, VisibleData};
use raft::describe::state::recent_operations;
use sim::{NodeId, World};

use crate::Nacos;
use crate::client::Client;
use crate::disk::Configurations;
use crate::node::servers;
use crate::server::Server;
use crate::state_machine::StateMachine;

/// A service's value is the list of its healthy instances that are online.
impl VisibleData for Server {
    fn visible_keys(&self) -> impl Iterator<Item = String> {
        self.registry.services.keys().chain(self.configurations.keys()).map(ToString::to_string)
    }

    fn visible_value(&self, key: &str) -> Option<String> {
        let Some(instances) = self.registry.services.get(key) else {
            return self.configurations.get(key).map(ToString::to_string);
        };
        let usable = instances.iter().filter(|instance| instance.is_healthy && instance.is_enabled);
        Some(Datum::list(usable.map(|instance| &instance.address)))
    }
}

pub fn replica_data(world: &World<Nacos>) -> Vec<(NodeId, Vec<Datum>)> {
    let replicas = servers(world)
        .map(|(id, server)| Replica::new::<StateMachine>(id, server, recent_operations(&server.raft.log)));
    describe::replica_data(&replicas.collect::<Vec<_>>())
}

pub fn configurations(configurations: &Configurations) -> impl Iterator<Item = Datum> {
    configurations.iter().take(MAX_DATA).map(|(key, value)| Datum::new(key, value))
}

/// A client's cached instance lists and configurations.
pub fn cached(client: &Client) -> Vec<Datum> {
    let lists = client.subscriptions.iter().filter_map(|subscription| {
        let addresses = subscription.cached.as_ref()?.selected().map(|instance| &instance.address);
        Some(Datum::new(&subscription.service, Datum::list(addresses)))
    });
    lists.chain(configurations(&client.snapshot)).take(MAX_DATA).collect()
}
