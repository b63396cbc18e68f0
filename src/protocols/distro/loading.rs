//! A server that starts knows nobody, and copies all that another one knows: the first that answers. It serves clients meanwhile, and
//! that one may have just started itself.

use sim::NodeId;

use super::config::{self, PATIENCE};
use super::message::Copy;
use super::{Ctx, Datum, Message, Output, Replica, Timer};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Loading {
    pub is_done: bool,
    asked: Option<NodeId>,
}

impl<D: Datum> Replica<D> {
    /// Asks the next of the others; when none has answered, all of them again later.
    pub(super) fn load(&mut self, ctx: &mut Ctx<'_, D>) {
        if self.loading.is_done {
            return;
        }
        let before = self.loading.asked;
        self.loading.asked = self.members.others().find(|other| before.is_none_or(|before| *other > before));
        match self.loading.asked {
            Some(next) => {
                ctx.send(next, Message::SnapshotRequest);
                ctx.set_timer(Timer::Load, PATIENCE);
            }
            None if self.config.servers == 1 => self.loading.is_done = true,
            None => {
                ctx.note("{0} cannot load a snapshot from any peer and will retry", [self.me.into()]);
                ctx.set_timer(Timer::Load, self.config.load_retry);
            }
        }
    }

    pub(super) fn on_loaded(&mut self, from: NodeId, copies: Vec<Copy<D>>, ctx: &mut Ctx<'_, D>) {
        if self.loading.is_done || self.loading.asked != Some(from) {
            return;
        }
        self.loading = Loading { is_done: true, asked: None };
        ctx.cancel_timer(Timer::Load);
        if !copies.is_empty() {
            ctx.note("{0} loads a full snapshot from {1}", [self.me.into(), from.into()]);
            ctx.mark_as(config::LOADED, "snapshot loaded from {0}", [from.into()]);
        }
        for copy in copies {
            let (id, is_own) = (copy.id, self.answers_for(copy.id));
            if !is_own {
                self.take(copy, ctx);
            } else if self.config.flaws.snapshot_over_own {
                let is_new = self.clients.get(&id).is_some_and(|client| client.data != copy.data);
                self.take(copy, ctx);
                if is_new {
                    ctx.note(
                        "{0} overwrites the data of its own client with the snapshot from {1}",
                        [self.me.into(), from.into()],
                    );
                    ctx.output(Output::Overwritten(id));
                    self.spread(id, ctx);
                }
            }
        }
    }
}
