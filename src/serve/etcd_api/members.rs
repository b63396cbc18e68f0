//! The IDs and URLs under which clients know the simulated servers.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use etcd::relay::Header;
use sim::NodeId;

use crate::proto::ResponseHeader;

/// "netsplit" in ASCII.
const CLUSTER_ID: u64 = u64::from_be_bytes(*b"netsplit");

/// Stands for every ID that belongs to no server.
const NO_SUCH_MEMBER: NodeId = NodeId(998);

/// The member ID of a server: 1 for n1, and so on.
pub fn member_id(server: NodeId) -> u64 {
    u64::from(server.0) + 1
}

/// The server with this member ID, or a node that no cluster contains.
pub fn server_of(id: u64) -> NodeId {
    let index = id.checked_sub(1).and_then(|index| u16::try_from(index).ok());
    index.map_or(NO_SUCH_MEMBER, |index| NodeId(index.min(NO_SUCH_MEMBER.0)))
}

pub fn member_name(server: NodeId) -> String {
    format!("n{}", member_id(server))
}

pub fn response_header(Header { member, revision, term }: Header) -> Option<ResponseHeader> {
    Some(ResponseHeader {
        cluster_id: CLUSTER_ID,
        member_id: member_id(member),
        revision: revision as i64,
        raft_term: term.into(),
    })
}

/// The peer URLs that clients have given to members. They are only labels: peers use the simulated network.
#[derive(Default)]
pub struct PeerUrls(Mutex<BTreeMap<NodeId, Vec<String>>>);

impl PeerUrls {
    pub fn get(&self, server: NodeId) -> Vec<String> {
        self.lock().get(&server).cloned().unwrap_or_else(|| vec![default_peer_url(server)])
    }

    pub fn set(&self, server: NodeId, urls: Vec<String>) {
        self.lock().insert(server, urls);
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<NodeId, Vec<String>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub fn default_peer_url(server: NodeId) -> String {
    format!("http://{}:2380", member_name(server))
}

/// Whether a URL has a scheme that etcd supports, a host and a port, and no path (`types.NewURLs`).
pub fn is_valid_peer_url(url: &str) -> bool {
    match url.trim().split_once("://") {
        Some(("http" | "https", address)) => {
            address.rsplit_once(':').is_some_and(|(host, port)| !host.contains('/') && port.parse::<u16>().is_ok())
        }
        Some(("unix" | "unixs", _)) => true,
        _ => false,
    }
}
