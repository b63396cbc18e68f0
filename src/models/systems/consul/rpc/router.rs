//! The choice of a server (`router.Manager`).

use sim::NodeId;

/// The known servers of one datacenter. All requests go to the first, until a request to it fails.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ServerList(pub Vec<NodeId>);

impl ServerList {
    /// The server for the next request (`FindServer`).
    pub fn find_server(&self) -> Option<NodeId> {
        self.0.first().copied()
    }

    /// Appends or removes a server (`AddServer`, `RemoveServer`).
    pub fn set_listed(&mut self, server: NodeId, is_listed: bool) {
        if !is_listed {
            self.0.retain(|other| *other != server);
        } else if !self.0.contains(&server) {
            self.0.push(server);
        }
    }

    /// Moves a server to the end if it is the first (`NotifyFailedServer`).
    pub fn notify_failed(&mut self, server: NodeId) {
        if self.find_server() == Some(server) {
            self.0.remove(0);
            self.0.push(server);
        }
    }

    /// Rotates the list until it starts with `server`. Returns false if the server is not listed.
    pub fn prefer(&mut self, server: NodeId) -> bool {
        let is_listed = self.0.contains(&server);
        while let Some(first) = self.find_server().filter(|first| is_listed && *first != server) {
            self.notify_failed(first);
        }
        is_listed
    }
}
