//! The expiry of instance metadata (`ExpiredMetadataCleaner`): an operator's edit outlives its instance by a minute.

use machines::key_value::Word;
use sim::Span;

use super::Server;
use crate::Ctx;
use crate::state_machine::Request;

/// How long metadata outlives its instance (`nacos.naming.clean.expired-metadata.expired-time`).
const METADATA_EXPIRY: Span = Span::seconds(60);

impl Server {
    pub(super) fn expire_metadata(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let orphans =
            self.raft.machine.metadata.keys().filter(|(service, address)| self.instance(service, address).is_none());
        let since = |key: &(Word, Word)| self.orphaned_metadata.get(key).copied().unwrap_or(now);
        self.orphaned_metadata = orphans.map(|key| (key.clone(), since(key))).collect();
        if !self.raft.is_leader() {
            return;
        }
        for ((service, address), since) in self.orphaned_metadata.clone() {
            if now.since(since) > METADATA_EXPIRY {
                self.submit(Request::RemoveMetadata { service, address }, ctx);
            }
        }
    }
}
