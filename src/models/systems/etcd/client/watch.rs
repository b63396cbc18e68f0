//! A client's watches (`client/v3/watch.go`): plain ones, list-watch caches, and those of lock waiters.
//!
//! When its connection breaks, a watch is created again on the next endpoint, from the first revision that it has not
//! seen.

use litemap::LiteMap;
use machines::Bytes;
use services::ServiceHost;
use sim::{Completion, NodeId, Unhashed};
use text::Text;

use super::balancer;
use super::unary::APPLICATION_BACKOFF;
use super::{Client, Purpose, mark_switch};
use crate::message::Message;
use crate::relay::{Header, StreamKind, StreamRequest, StreamResponse, WatchOptions, WatchRequest};
use crate::store::{Change, Keys, Range, Request, Response, ResponseBody, Selection, StoreError};
use crate::{Ctx, Output, Timer, config, errors};

/// A watch, which survives reconnections.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Watch {
    id: u64,
    pub keys: Keys,
    /// The revision from which it resumes; 0 until the first response for a watch without a start revision.
    pub next_revision: u64,
    require_leader: bool,
    /// A watch with any option has a stream of its own.
    options: WatchOptions,
    pub kind: WatchKind,
    state: State,
    previous_member: Option<NodeId>,
    /// Kept only for display.
    pub last_event: Unhashed<Option<Change>>,
}

/// The consumer of a watch's events.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum WatchKind {
    Plain,
    Cache(LiteMap<Bytes, Bytes>),
    /// Waits for the key ahead of the lock with this ID.
    Lock(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// Waiting for a ready endpoint.
    Queued,
    Open(NodeId),
    /// A cache waits for its list.
    Listing,
    /// A cache waits before it watches again.
    Backoff,
}

impl Watch {
    /// The member that serves the watch.
    pub fn member(&self) -> Option<NodeId> {
        match self.state {
            State::Open(member) => Some(member),
            State::Queued | State::Listing | State::Backoff => None,
        }
    }
}

/// Adds the events that a client receives to the transcript.
fn report_events(changes: &[Change], ctx: &mut Ctx<'_>) {
    for Change { revision, key, value } in changes {
        let (me, key, revision) = (ctx.me().into(), ctx.arg(key.brief()), (*revision).into());
        match value {
            Some(value) => ctx.report(
                "{0} receives watch event PUT {1} = {2} (revision {3})",
                [me, key, ctx.arg(value.brief()), revision],
            ),
            None => ctx.report("{0} receives watch event DELETE {1} (revision {2})", [me, key, revision]),
        }
    }
}

impl Client {
    fn add_watch(&mut self, keys: Keys, next_revision: u64, require_leader: bool, kind: WatchKind) {
        let id = self.next_id();
        self.watches.push(Watch {
            id,
            keys,
            next_revision,
            require_leader,
            options: WatchOptions::default(),
            kind,
            state: State::Queued,
            previous_member: None,
            last_event: Unhashed(None),
        });
    }

    fn watch_position(&self, id: u64) -> Option<usize> {
        self.watches.iter().position(|watch| watch.id == id)
    }

    pub(super) fn watch(&mut self, keys: Keys, from: u64, options: WatchOptions, require_leader: bool) {
        self.add_watch(keys, from, require_leader, WatchKind::Plain);
        if let Some(watch) = self.watches.last_mut() {
            watch.options = options;
        }
    }

    pub(super) fn cache(&mut self, prefix: Bytes, ctx: &mut Ctx<'_>) {
        self.add_watch(Keys::with_prefix(prefix), 0, true, WatchKind::Cache(LiteMap::new()));
        self.list(self.watches.len() - 1, ctx);
    }

    pub(super) fn watch_predecessor(&mut self, lock: u64, key: Bytes, from: u64) {
        self.add_watch(Keys::exact(key), from, false, WatchKind::Lock(lock));
    }

    pub(super) fn unwatch_predecessor(&mut self, lock: u64, ctx: &mut Ctx<'_>) {
        let Some(position) = self.watches.iter().position(|watch| watch.kind == WatchKind::Lock(lock)) else { return };
        let watch = self.watches.remove(position);
        if let Some(member) = watch.member() {
            ctx.send(member, Message::Unwatch { id: watch.id });
        }
    }

    fn list(&mut self, position: usize, ctx: &mut Ctx<'_>) {
        let watch = &mut self.watches[position];
        watch.state = State::Listing;
        let (range, purpose) = (Range::new(watch.keys.clone(), Selection::All), Purpose::List(watch.id));
        self.request(Request::range(range), purpose, ctx);
    }

    pub(super) fn on_listed(&mut self, id: u64, response: Response, ctx: &mut Ctx<'_>) {
        let Some(watch) = self.watches.iter_mut().find(|watch| watch.id == id) else { return };
        if let (WatchKind::Cache(cache), ResponseBody::Range(result)) = (&mut watch.kind, response.body) {
            *cache = result.pairs.into_iter().map(|pair| (pair.key, pair.value)).collect();
            (watch.next_revision, watch.state) = (response.revision + 1, State::Queued);
            self.update_caller(ctx);
        }
    }

    /// Sends the watches that wait for an endpoint. Watches with the same `require_leader` share a stream, and so a
    /// member.
    pub(super) fn create_watches(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(position) = self.watches.iter().position(|watch| watch.state == State::Queued) {
            let require_leader = self.watches[position].require_leader;
            let mut siblings = self.watches.iter().filter(|other| other.require_leader == require_leader);
            let stream = siblings.find_map(Watch::member);
            let stream = stream.filter(|member| self.balancer.state(*member) == Some(balancer::State::Ready));
            let Some(member) = self.balancer.pick(stream, ctx) else { return };
            let watch = &mut self.watches[position];
            watch.state = State::Open(member);
            mark_switch(watch.previous_member.replace(member), member, ctx);
            let (id, keys, from, options) = (watch.id, watch.keys.clone(), watch.next_revision, watch.options);
            if options == WatchOptions::default() {
                ctx.send(member, Message::Watch { id, keys, from, require_leader });
            } else {
                let request = StreamRequest::Watch(WatchRequest { watch: 0, keys, from, options });
                ctx.send(member, Message::OpenStream { id, kind: StreamKind::Watch, require_leader });
                ctx.send(member, Message::StreamRequest { id, request });
            }
        }
    }

    /// Handles a response to a watch with options. Its events are filtered, so the ghost does not check them.
    pub(super) fn on_stream_response(&mut self, id: u64, header: Header, response: StreamResponse, ctx: &mut Ctx<'_>) {
        let Some(watch) = self.watches.iter_mut().find(|watch| watch.id == id) else { return };
        let me = ctx.me();
        match response {
            StreamResponse::Created { .. } if watch.next_revision == 0 => watch.next_revision = header.revision,
            StreamResponse::Events { events, .. } => {
                for crate::store::Event { kv, is_delete, prev } in events {
                    let (revision, value) = (kv.mod_revision, (!is_delete).then_some(kv.value));
                    watch.next_revision = revision + 1;
                    watch.last_event.0 = Some(Change { revision, key: kv.key, value });
                    report_events(watch.last_event.0.as_slice(), ctx);
                    if let Some(prev) = prev {
                        ctx.report(
                            "{0} receives the previous value {1}",
                            [me.into(), Text::data(prev.value.brief()).into()],
                        );
                    }
                }
            }
            StreamResponse::Progress { .. } => {
                watch.next_revision = header.revision + 1;
                ctx.report("{0} receives a progress notification (revision {1})", [me.into(), header.revision.into()]);
            }
            StreamResponse::Compacted { revision, .. } => {
                ctx.send(header.member, Message::RstStream { xid: id });
                self.on_compacted(id, revision, ctx);
            }
            _ => {}
        }
    }

    pub(super) fn resume_watches(&mut self, member: NodeId) {
        for watch in self.watches.iter_mut().filter(|watch| watch.state == State::Open(member)) {
            watch.state = State::Queued;
        }
    }

    pub(super) fn retry_watch(&mut self, id: u64) {
        if let Some(watch) = self.watches.iter_mut().find(|watch| watch.id == id && watch.state == State::Backoff) {
            watch.state = State::Queued;
        }
    }

    /// A watch without a start revision is bound to the revision of its creation (`serveSubstream`). As in clientv3, it
    /// resumes at that revision and not after it, so it can receive the last change before its creation.
    pub(super) fn on_watch_created(&mut self, id: u64, revision: u64, ctx: &mut Ctx<'_>) {
        let Some(watch) = self.watches.iter_mut().find(|watch| watch.id == id) else { return };
        ctx.output(Output::WatchCreated { id, keys: watch.keys.clone(), from: watch.next_revision, revision });
        if watch.next_revision == 0 && !self.config.bugs.watch_resumes_from_now {
            watch.next_revision = revision;
        }
    }

    pub(super) fn on_events(&mut self, id: u64, revision: u64, changes: Vec<Change>, ctx: &mut Ctx<'_>) {
        let Some(watch) = self.watches.iter_mut().find(|watch| watch.id == id) else { return };
        let (keys, from) = (watch.keys.clone(), std::mem::replace(&mut watch.next_revision, revision + 1));
        let mut woken = None;
        match &mut watch.kind {
            WatchKind::Cache(cache) => {
                for Change { key, value, .. } in &changes {
                    match value {
                        Some(value) => cache.insert(key.clone(), value.clone()),
                        None => cache.remove(key),
                    };
                }
            }
            WatchKind::Lock(lock) if changes.iter().any(|change| change.value.is_none()) => woken = Some(*lock),
            WatchKind::Plain => watch.last_event.0 = changes.last().cloned().or(watch.last_event.0.take()),
            WatchKind::Lock(_) => {}
        }
        if !self.is_caller() {
            report_events(&changes, ctx);
        }
        ctx.output(Output::EventsReceived { id, keys, from, upto: revision, changes });
        self.update_caller(ctx);
        if let Some(lock) = woken {
            self.unwatch_predecessor(lock, ctx);
            self.find_predecessor(lock, ctx);
        }
    }

    /// clientv3 resumes after `Unavailable` errors other than `no leader`. Any other error closes the watch channel.
    pub(super) fn on_watch_error(&mut self, id: u64, error: &'static str, ctx: &mut Ctx<'_>) {
        let Some(position) = self.watch_position(id) else { return };
        let watch = &mut self.watches[position];
        watch.state = State::Queued;
        if error != errors::NO_LEADER && errors::is_unavailable(error) {
            return;
        }
        let (me, keys) = (ctx.me().into(), Text::verbatim(&watch.keys).into());
        match watch.kind {
            WatchKind::Cache(_) => {
                ctx.note("{0}'s watch on `{1}` ends: {2}", [me, keys, Text::verbatim(error).into()]);
                watch.state = State::Backoff;
                ctx.set_timer(Timer::Retry(id), APPLICATION_BACKOFF);
            }
            WatchKind::Plain => {
                ctx.report("{0}'s watch on `{1}` ends: {2}", [me, keys, Text::verbatim(error).into()]);
                self.watches.remove(position);
            }
            WatchKind::Lock(lock) => self.fail_lock(lock, Completion::Failed(error), ctx),
        }
    }

    pub(super) fn on_compacted(&mut self, id: u64, compacted: u64, ctx: &mut Ctx<'_>) {
        let Some(position) = self.watch_position(id) else { return };
        let watch = &self.watches[position];
        ctx.note(
            "{0} needs events from revision {1}, but history before revision {2} is compacted",
            [ctx.me().into(), watch.next_revision.into(), compacted.into()],
        );
        ctx.mark_as(
            config::WATCH_COMPACTED,
            "watch on `{0}` failed: compacted to revision {1}",
            [Text::verbatim(&watch.keys).into(), compacted.into()],
        );
        match watch.kind {
            WatchKind::Cache(_) => self.list(position, ctx),
            WatchKind::Plain => {
                self.watches.remove(position);
            }
            WatchKind::Lock(lock) => self.fail_lock(lock, Completion::Failed(StoreError::Compacted.message()), ctx),
        }
    }
}
