//! etcd's v3 API, over gRPC and the JSON gateway, for a live cluster.
//!
//! `transport` turns HTTP requests into messages, `services` turns messages into a relay's inputs, and `link` carries
//! those to the simulated member and routes its responses back. Everything that depends on the cluster's state is
//! decided by the model, which has no peer URLs, users or roles.

mod errors;
mod json;
mod link;
mod members;
mod metrics;
mod proto;
mod services;
mod subscription;
mod summary;
#[cfg(test)]
mod tests;
mod transport;

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use live::{Cluster, FrontEnd, Listener, MessageNames, OutputHandler, Relays, WatchEvent};
use sim::NodeId;
use tokio::sync::mpsc;

use link::Link;
use members::PeerUrls;
use metrics::Counters;
use services::auth::AuthStore;

/// The release whose behaviour the model follows. Clients such as kube-apiserver choose features by it.
const VERSION: &str = "3.6.0";

/// The largest request that is read: `--max-request-bytes` plus the 512 KiB that etcd allows for gRPC's overhead.
const MAX_MESSAGE_BYTES: usize = etcd::store::MAX_REQUEST_BYTES as usize + 512 * 1024;

/// The front end of `netsplit serve etcd`.
pub struct EtcdApi;

impl FrontEnd for EtcdApi {
    fn system(&self) -> &'static str {
        "etcd"
    }

    fn default_port(&self) -> u16 {
        2379
    }

    fn relays(&self) -> Relays {
        Relays::PerApplication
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
        let peer_urls = Arc::new(PeerUrls::default());
        let auth_store = Arc::new(Mutex::new(AuthStore::default()));
        let mut counters_by_member = BTreeMap::<_, Arc<Counters>>::new();
        let mut links = Vec::new();
        for listener in listeners {
            let endpoint = listener.endpoint();
            let counters = counters_by_member.entry(endpoint.member).or_default().clone();
            let link = Link::new(cluster.clone(), endpoint, peer_urls.clone(), auth_store.clone(), counters);
            links.push(link.clone());
            tokio::spawn(transport::listen(listener, link));
        }
        // One channel for all outputs, so that the engine's thread wakes the runtime once per batch.
        let (sender, outputs) = mpsc::unbounded_channel();
        tokio::spawn(link::route_outputs(outputs, links));
        Box::new(move |relay, output| {
            if let Ok(output) = output.downcast::<etcd::Output>()
                && let etcd::Output::External(output) = *output
            {
                // This fails only while the runtime shuts down.
                let _ = sender.send((relay, output));
            }
        })
    }
}
