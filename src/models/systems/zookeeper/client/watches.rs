//! The client's side of watches (`ZKWatchManager`).

use machines::key_value::Word;
use sim::fingerprint::hash_of;
use text::Text;
use zab::Zxid;

use super::Client;
use super::recipe::hide_unique_prefixes;
use crate::message::Message;
use crate::tree::{EventType, Request, Response};
use crate::watches::WatchMode;
use crate::{Ctx, Output, config};

/// A registered watch, which the client restores after each reconnect.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Watch {
    pub path: Word,
    pub mode: WatchMode,
    /// The [`digest`] of the reply that set the watch. Only the invariants use it.
    digest: u64,
}

/// Identifies the state of the znode that a reply shows.
fn digest(response: &Response) -> u64 {
    match response {
        Response::Data { stat, .. } | Response::Stat(stat) => stat.mzxid,
        Response::Children(names) | Response::ChildrenWithStat(names, _) => hash_of(names),
        _ => 0,
    }
}

impl Client {
    /// Registers the watch that a request has set. If a one-time watch is still there, the reply must not show a
    /// change.
    pub(super) fn register_watch(&mut self, request: &Request, response: &Response, zxid: Zxid, ctx: &mut Ctx<'_>) {
        let Some((path, mode)) = request.read_path().zip(WatchMode::set_by(request, response)) else { return };
        let digest = digest(response);
        let is_same = |watch: &&Watch| match mode {
            WatchMode::Data | WatchMode::Exist => matches!(watch.mode, WatchMode::Data | WatchMode::Exist),
            _ => watch.mode == mode,
        };
        match self.watches.iter().filter(|watch| watch.path == *path).find(is_same) {
            Some(watch) if mode.is_one_time() => {
                ctx.output(Output::WatchChecked { path: path.clone(), is_notified: watch.digest == digest });
            }
            None if request.watched_path().is_some() => {
                ctx.output(Output::WatchSet { path: path.clone(), mode, zxid });
                self.watches.push(Watch { path: path.clone(), mode, digest });
            }
            _ => {}
        }
    }

    /// Restores the watches on a new connection. One-time watches fire for changes after `last_zxid_seen`.
    pub(super) fn set_watches(&mut self, ctx: &mut Ctx<'_>) {
        if !self.watches.is_empty() {
            let watches = self.watches.iter().map(|watch| (watch.path.clone(), watch.mode)).collect();
            self.send(Message::SetWatches { last_zxid_seen: self.last_zxid_seen, watches }, ctx);
        }
    }

    /// An event does not advance `last_zxid_seen`, because its transaction may have further events
    /// (`SendThread.readResponse`).
    pub(super) fn on_watch_event(&mut self, path: &Word, event_type: EventType, zxid: Zxid, ctx: &mut Ctx<'_>) {
        if self.config.bugs.event_advances_zxid {
            self.last_zxid_seen = self.last_zxid_seen.max(zxid);
        }
        self.watches.retain(|watch| !(watch.mode.is_one_time() && watch.mode.covers(&watch.path, path, event_type)));
        self.notifications += 1;
        ctx.output(Output::WatchFired { path: path.clone(), event_type, zxid });
        let (event, path_text) = (Text::verbatim(event_type.name()), Text::verbatim(hide_unique_prefixes(path)));
        ctx.note(
            "{0} receives watch event {1} for {2}",
            [ctx.me().into(), event.clone().into(), path_text.clone().into()],
        );
        ctx.mark_as(config::WATCH_FIRED, "watch fired: {0} {1}", [event.into(), path_text.into()]);
        self.wake_recipes(path, ctx);
        self.invalidate_caches(path, ctx);
    }
}
