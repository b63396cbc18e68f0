//! The start of an initial member that has no WAL (`bootstrapNewClusterNoWAL`). It still has the flag
//! `--initial-cluster-state=new`, so it asks its peers whether it has run before, and exits if it has.

use sim::{Event, NodeId, Span};

use super::{Replica, Server};
use crate::message::Message;
use crate::{Config, Ctx, Etcd, Input, Stable, Timer};

/// How long a member waits for its peers (`BootstrapTimeoutEffective`).
const BOOTSTRAP_TIMEOUT: Span = Span::seconds(1);

/// A member that waits for a peer's member list. It serves no requests and takes no part in Raft.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Bootstrap {
    config: Config,
    stable: Stable,
}

impl Bootstrap {
    /// Asks the other initial members. Returns `None` if the member starts without that check: it has a WAL, it has no
    /// peers, or it is a spare, which has `--initial-cluster-state=existing`.
    pub fn start(config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Option<Bootstrap> {
        let me = ctx.me();
        let initial = || config.raft.initial_voters(me);
        if !stable.lacks_wal() || initial().count() == 1 || !initial().any(|id| id == me) {
            return None;
        }
        ctx.broadcast(initial().filter(|id| *id != me), Message::GetMembers);
        ctx.set_timer(Timer::Bootstrap, BOOTSTRAP_TIMEOUT);
        Some(Bootstrap { config, stable: stable.clone() })
    }

    /// Handles one event. Returns the running member once it may start.
    pub fn step(&self, event: Event<Etcd>, ctx: &mut Ctx<'_>) -> Option<Server> {
        match event {
            Event::Message { body: Message::Members { is_bootstrapped: true }, .. } => {
                ctx.report("{0} exits: member {0} has already been bootstrapped", [ctx.me().into()]);
                ctx.report(
                    "{0} must be replaced: run `member remove {0}` and `member add {0}`, then restart it with an empty disk",
                    [ctx.me().into()],
                );
                ctx.exit();
            }
            Event::Message { body: Message::Members { is_bootstrapped: false }, .. }
            | Event::Timer(Timer::Bootstrap)
            | Event::Input(Input::JoinExisting) => {
                ctx.cancel_timer(Timer::Bootstrap);
                return Some(Server::boot(self.config, &self.stable, ctx));
            }
            Event::Input(Input::Stop) => ctx.exit(),
            _ => {}
        }
        None
    }
}

/// Whether `peer` knows `id` as a member that has run before (`isMemberBootstrapped`). The initial members count as
/// started, and one that was removed and added again is a new member.
pub fn is_bootstrapped(peer: &Replica, id: NodeId) -> bool {
    peer.members.contains(id)
        && !peer.members.readded.contains(&id)
        && peer.config.initial_voters(peer.me).any(|initial| initial == id)
}
