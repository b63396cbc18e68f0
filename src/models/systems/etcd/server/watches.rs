//! A member's watchers. Each receives the changes to its keys once and in order, as far as this member has applied
//! them.

use sim::NodeId;

use super::Server;
use crate::message::Message;
use crate::store::Keys;
use crate::{Ctx, config, errors};

/// The member's side of one watch.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Watcher {
    pub client: NodeId,
    pub id: u64,
    pub keys: Keys,
    /// The first revision that has not been sent.
    pub next_revision: u64,
    pub require_leader: bool,
}

impl Server {
    pub(super) fn create_watcher(&mut self, mut watcher: Watcher, ctx: &mut Ctx<'_>) {
        let Watcher { client, id, require_leader, .. } = watcher;
        // Watches with the same context metadata share a stream, and only a new stream is checked.
        let has_stream =
            self.watchers.iter().any(|other| (other.client, other.require_leader) == (client, require_leader));
        if let (false, Err(error)) = (has_stream, self.check_stream(require_leader)) {
            if error == errors::NO_LEADER {
                ctx.mark_as(config::WATCH_CANCELED, "watch of {0} canceled: no leader", [client.into()]);
            }
            return ctx.send(client, Message::StreamError { id, error });
        }
        let revision = self.raft.machine.revision;
        if watcher.next_revision == 0 {
            watcher.next_revision = revision + 1;
        }
        ctx.send(client, Message::Created { id, revision });
        self.watchers.push(watcher);
    }

    pub(super) fn send_events(&mut self, ctx: &mut Ctx<'_>) {
        let store = &self.raft.machine;
        self.watchers.retain_mut(|Watcher { client, id, keys, next_revision, .. }| {
            if *next_revision < store.compacted {
                ctx.send(*client, Message::Cancelled { id: *id, compacted: store.compacted });
                return false;
            }
            if *next_revision <= store.revision {
                let changes = store.changes(keys, *next_revision);
                *next_revision = store.revision + 1;
                if !changes.is_empty() {
                    ctx.send(*client, Message::Events { id: *id, revision: store.revision, changes });
                }
            }
            true
        });
    }

    pub(super) fn cancel_watchers(
        &mut self,
        is_canceled: fn(&Watcher) -> bool,
        error: &'static str,
        ctx: &mut Ctx<'_>,
    ) {
        for watcher in self.watchers.iter().filter(|watcher| is_canceled(watcher)) {
            ctx.send(watcher.client, Message::StreamError { id: watcher.id, error });
        }
        self.watchers.retain(|watcher| !is_canceled(watcher));
    }
}
