//! Watches from a client's side. It never sees news of a node that it watches before it is told of them, and this is where that is
//! looked at.

use machines::key_value::Word;
use sim::fingerprint::hash_of;
use text::Text;
use zab::Zxid;

use super::Client;
use crate::message::Message;
use crate::tree::{Body, Request, What};
use crate::watches::Mode;
use crate::{Ctx, Output, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Watch {
    pub path: Word,
    pub mode: Mode,
    /// What its client was shown when it was set.
    shown: u64,
}

/// What an answer shows of a node: equal for equal states of it.
fn shown(answer: &Body) -> u64 {
    match answer {
        Body::Data { stat, .. } | Body::Stat(stat) => stat.modified,
        Body::Children(names) => hash_of(names),
        _ => 0,
    }
}

impl Client {
    /// Looks whether an answer has news that a watch should have told before, and keeps the watch that this read leaves.
    pub(super) fn compare(&mut self, request: &Request, answer: &Body, ctx: &mut Ctx<'_>) {
        let (Request::Get { path, .. } | Request::Exists { path, .. } | Request::Children { path, .. }) = request
        else {
            return;
        };
        let Some(mode) = Mode::left_by(request, answer) else { return };
        let now = shown(answer);
        let is_about =
            |watch: &&Watch| watch.path == *path && (watch.mode == Mode::Children) == (mode == Mode::Children);
        if let Some(watch) = self.watches.iter().find(|watch| watch.mode.is_once() && is_about(watch)) {
            ctx.output(Output::WatchChecked { path: path.clone(), is_notified: watch.shown == now });
        } else if request.watched().is_some() {
            self.watches.push(Watch { path: path.clone(), mode, shown: now });
        }
    }

    pub(super) fn add_watch(&mut self, path: Word, mode: Mode, ctx: &mut Ctx<'_>) {
        self.watches.push(Watch { path: path.clone(), mode, shown: 0 });
        if self.link == super::session::Link::Connected {
            ctx.send(self.home, Message::AddWatch { path, mode });
        } else {
            // It is told with all others when there is a connection.
            self.go_on(ctx);
        }
    }

    /// All of them, at a server that does not know them: it tells at once what has changed since (`SendThread.primeConnection`).
    pub(super) fn set_watches(&self, last_zxid_seen: Zxid, ctx: &mut Ctx<'_>) {
        if !self.watches.is_empty() {
            let watches = self.watches.iter().map(|watch| (watch.path.clone(), watch.mode)).collect();
            ctx.send(self.home, Message::SetWatches { last_zxid_seen, watches });
        }
    }

    pub(super) fn on_event(&mut self, path: &Word, what: What, ctx: &mut Ctx<'_>) {
        let is_over = |watch: &Watch| watch.mode.is_once() && watch.mode.covers(&watch.path, path, what);
        self.watches.retain(|watch| !is_over(watch));
        let (event, at) = (Text::verbatim(what.event_type()), Text::verbatim(path));
        ctx.note("{0} receives watch event {1} for {2}", [ctx.me().into(), event.clone().into(), at.clone().into()]);
        ctx.mark_as(config::WATCH_FIRED, "watch fired: {0} {1}", [event.into(), at.into()]);
        self.on_line_changed(path, ctx);
        self.on_follow_changed(path, ctx);
    }
}
