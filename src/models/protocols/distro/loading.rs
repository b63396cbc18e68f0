//! Startup (`DistroLoadDataTask`): a server loads a snapshot from the first peer that responds, which may have just
//! started too. It serves clients meanwhile.

use sim::NodeId;

use super::config::{self, SYNC_TIMEOUT};
use super::message::SyncData;
use super::{ClientData, Ctx, Message, Output, Replica, Timer};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SnapshotLoad {
    pub is_done: bool,
    source: Option<NodeId>,
}

impl<D: ClientData> Replica<D> {
    /// Requests a snapshot from the next peer that is UP. After the last one, starts over later.
    pub(super) fn request_snapshot(&mut self, ctx: &mut Ctx<'_, D>) {
        if self.loading.is_done {
            return;
        }
        let before = self.loading.source;
        self.loading.source =
            self.members.peers().find(|peer| self.members.is_up(*peer) && before.is_none_or(|before| *peer > before));
        match self.loading.source {
            Some(next) => {
                ctx.send(next, Message::SnapshotRequest);
                ctx.set_timer(Timer::Load, SYNC_TIMEOUT);
            }
            None if self.config.servers == 1 => self.loading.is_done = true,
            None => {
                ctx.note("{0} cannot load a snapshot from any peer and will retry", [self.me.into()]);
                ctx.set_timer(Timer::Load, self.config.load_retry_delay);
            }
        }
    }

    pub(super) fn on_snapshot(&mut self, from: NodeId, copies: Vec<SyncData<D>>, ctx: &mut Ctx<'_, D>) {
        if self.loading.is_done || self.loading.source != Some(from) {
            return;
        }
        self.loading = SnapshotLoad { is_done: true, source: None };
        ctx.cancel_timer(Timer::Load);
        if !copies.is_empty() {
            ctx.note("{0} loads a full snapshot from {1}", [self.me.into(), from.into()]);
            ctx.mark_as(config::LOADED, "snapshot loaded from {0}", [from.into()]);
        }
        for copy in copies {
            let (id, is_own) = (copy.id, self.is_responsible(copy.id));
            if !is_own {
                self.apply_sync(copy, ctx);
            } else if self.config.bugs.snapshot_over_own {
                let is_new = self.clients.get(&id).is_some_and(|client| client.data != copy.data);
                self.apply_sync(copy, ctx);
                if is_new {
                    ctx.note(
                        "{0} overwrites the data of its own client with the snapshot from {1}",
                        [self.me.into(), from.into()],
                    );
                    ctx.output(Output::Overwritten(id));
                    self.schedule_sync(id, ctx);
                }
            }
        }
    }
}
