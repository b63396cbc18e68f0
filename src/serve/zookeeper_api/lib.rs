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
#[cfg(test)]
mod tests;

use std::any::Any;
use std::sync::Arc;

use live::{Cluster, FrontEnd, Listener, OutputHandler, Relays};
use sim::{NodeId, Protocol};
use zookeeper::{Output, ZooKeeper};

use crate::four_letter::Statistics;
use crate::handshake::Passwords;
use crate::pool::Pool;

/// The front end of `netsplit serve zookeeper`.
pub struct ZooKeeperApi;

/// The state that all connections to one server share.
struct Member {
    cluster: Cluster,
    pool: Arc<Pool>,
    passwords: Passwords,
    port: u16,
    statistics: Statistics,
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

    fn default_options(&self) -> &'static [(&'static str, &'static str)] {
        &[("clients", "0")]
    }

    fn start(&self, cluster: Cluster, listeners: Vec<Listener>) -> OutputHandler {
        let sender = cluster.clone();
        let pool = Arc::new(Pool::new(cluster.relays(), Box::new(move |relay, line| sender.send(relay, line))));
        let passwords = Passwords::default();
        for mut listener in listeners {
            let member = Arc::new(Member {
                cluster: cluster.clone(),
                pool: Arc::clone(&pool),
                passwords: passwords.clone(),
                port: listener.endpoint().address.port(),
                statistics: Statistics::default(),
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
