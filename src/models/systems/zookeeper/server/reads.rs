//! The effects of reads on a server's watches (`FinalRequestProcessor`).

use sim::NodeId;
use zab::Zxid;

use crate::tree::{Request, Response};
use crate::watches::{WatchManager, WatchMode};
use crate::{Config, Ctx, Message};

/// A read that has been served, and whose reply is about to be sent.
pub struct ServedRead<'a> {
    pub client: NodeId,
    pub xid: u64,
    pub request: &'a Request,
    pub response: &'a Response,
}

/// Sets, restores or removes the watches that a read names.
pub fn update_watches(read: &ServedRead<'_>, watches: &mut WatchManager, config: &Config, ctx: &mut Ctx<'_>) {
    let ServedRead { client, xid, request, response } = *read;
    match (request, response) {
        (Request::SetWatches { watches: restored, .. }, Response::MissedEvents(missed)) => {
            for ((path, mode), missed) in restored.iter().cloned().zip(missed) {
                match missed.filter(|_| !config.bugs.restores_watches_without_firing) {
                    Some(event_type) => ctx.send(client, Message::Event { path, event_type, zxid: Zxid::ZERO }),
                    None => watches.add(client, path, mode),
                }
            }
        }
        (Request::RemoveWatches { path, watcher_type, only_checks }, _) => {
            if !watches.on_path(path).any(|(owner, mode)| owner == client && watcher_type.includes(mode)) {
                ctx.send(client, Message::NoWatcher { xid });
            } else if !only_checks {
                watches.remove(client, path, *watcher_type);
            }
        }
        _ => {
            if let Some((path, mode)) = request.watched_path().zip(WatchMode::set_by(request, response)) {
                watches.add(client, path.clone(), mode);
            }
        }
    }
}
