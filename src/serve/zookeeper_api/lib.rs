//! ZooKeeper's client protocol, in front of the simulated ensemble.
//!
//! Each TCP connection takes a relay node from a pool (`pool`). Its requests are decoded (`jute`, `request`) into
//! script lines for that relay, and the relay's deliveries are encoded (`reply`) in order (`client`). A connection can
//! instead carry one four-letter command (`four_letter`).
//!
//! Record layouts and numbers are those of `zookeeper.jute`, `ZooDefs` and `KeeperException.Code` in
//! <https://github.com/apache/zookeeper> (3.9).

mod client;
mod four_letter;
mod handshake;
mod jute;
mod op_code;
mod pool;
mod reply;
mod request;
mod summary;
#[cfg(test)]
mod tests;

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::Arc;

use live::{Cluster, FrontEnd, Listener, MessageNames, OutputHandler, Relays, WatchEvent};
use sim::{NodeId, Protocol};
use zookeeper::relay::Command;
use zookeeper::{Output, ZooKeeper};

use crate::four_letter::Statistics;
use crate::handshake::Passwords;
use crate::pool::{Pool, Route};

/// The front end of `netsplit serve zookeeper`.
pub struct ZooKeeperApi;

/// The state that all connections of one application to one server share.
struct Member {
    cluster: Cluster,
    pool: Arc<Pool>,
    passwords: Passwords,
    application: NodeId,
    port: u16,
    /// Shared with the other applications.
    statistics: Arc<Statistics>,
}

impl FrontEnd for ZooKeeperApi {
    fn system(&self) -> &'static str {
        ZooKeeper::NAME
    }

    fn default_port(&self) -> u16 {
        2181
    }

    fn relays(&self) -> Relays {
        Relays::Pool { default_size: 32 }
    }

    fn messages(&self) -> &'static MessageNames {
        &summary::MESSAGES
    }

    fn default_options(&self) -> &'static [(&'static str, &'static str)] {
        &[("clients", "0")]
    }

    fn watch_events(&self, world: &dyn Any, member: NodeId, relay: NodeId) -> Vec<WatchEvent> {
        world.downcast_ref().map(|world| summary::watch_events(world, member, relay)).unwrap_or_default()
    }

    fn start(&self, cluster: Cluster, listeners: Vec<Listener>) -> OutputHandler {
        let sender = cluster.clone();
        let send = move |route: Route, command: &Command| {
            sender.send(route.relay, command.to_string(), || summary::summarize(command, route, sender.settings()));
        };
        let pool = Arc::new(Pool::new(cluster.relays(), cluster.applications(), Box::new(send)));
        let passwords = Passwords::default();
        let mut statistics: BTreeMap<NodeId, Arc<Statistics>> = BTreeMap::new();
        for mut listener in listeners {
            let endpoint = listener.endpoint();
            let member = Arc::new(Member {
                cluster: cluster.clone(),
                pool: Arc::clone(&pool),
                passwords: passwords.clone(),
                application: endpoint.relay,
                port: endpoint.address.port(),
                statistics: Arc::clone(statistics.entry(endpoint.member).or_default()),
            });
            tokio::spawn(async move {
                loop {
                    // An error only ends its own connection.
                    tokio::spawn(handshake::serve(listener.accept().await, Arc::clone(&member)));
                }
            });
        }
        Box::new(move |relay: NodeId, output: Box<dyn Any + Send>| {
            if let Ok(Output::External { connection, delivery }) = output.downcast::<Output>().map(|output| *output) {
                pool.deliver(relay, connection, delivery);
            }
        })
    }
}
