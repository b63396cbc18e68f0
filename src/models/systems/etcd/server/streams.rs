//! The gRPC streams that clients open explicitly, with all options of the API: watch streams (`v3rpc/watch.go`) and
//! keep-alive streams (`LeaseServer.leaseKeepAlive`).
//!
//! A watcher catches up in the step that creates it, so every watcher is synced between steps.

use std::collections::VecDeque;

use sim::{NodeId, Span};

use super::Server;
use super::forwarding::{LeaderOp, Origin};
use crate::message::Message;
use crate::relay::{Header, StreamKind, StreamRequest, StreamResponse, WatchOptions, WatchRequest};
use crate::store::{Event, Keys, Store};
use crate::{Ctx, Timer, config, errors};

/// The most revisions in one watch response (`watchBatchMaxRevs`).
const MAX_BATCH_REVISIONS: usize = 1_000;

/// An open stream.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Stream {
    pub client: NodeId,
    id: u64,
    kind: StreamKind,
    pub(super) require_leader: bool,
    pub watchers: Vec<StreamWatcher>,
    /// The leases to renew. The first one is in progress.
    renewals: VecDeque<u64>,
}

/// One watch on a stream.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StreamWatcher {
    id: u64,
    pub keys: Keys,
    options: WatchOptions,
    /// The requested start revision, or 0.
    start: u64,
    /// The first revision that has not been sent.
    pub next_revision: u64,
    /// It has had an event since the last progress interval.
    had_event: bool,
}

impl StreamWatcher {
    /// Returns the events that pass the watch's filters, or the compaction revision if they are gone.
    fn take_events(&mut self, store: &Store) -> Result<Vec<Event>, u64> {
        if self.next_revision < store.compacted {
            return Err(store.compacted);
        }
        if self.next_revision > store.revision {
            return Ok(Vec::new());
        }
        let WatchOptions { prev_kv, no_put, no_delete, .. } = self.options;
        let mut events = store.events(&self.keys, self.next_revision, prev_kv);
        events.retain(|event| !if event.is_delete { no_delete } else { no_put });
        self.next_revision = store.revision + 1;
        self.had_event |= !events.is_empty();
        Ok(events)
    }

    /// A watch that starts in the future gets no progress notification (`progressIfSync`).
    fn has_started(&self, header: Header) -> bool {
        self.start <= header.revision
    }
}

impl Stream {
    fn respond(&self, header: Header, response: StreamResponse, ctx: &mut Ctx<'_>) {
        ctx.send(self.client, Message::StreamResponse { id: self.id, header, response });
    }

    fn origin(&self) -> Origin {
        Origin::Stream { client: self.client, id: self.id }
    }

    /// Brings the watchers up to the store's revision, and cancels those that need compacted revisions.
    fn sync_watchers(&mut self, store: &Store, header: Header, ctx: &mut Ctx<'_>) {
        let (client, id) = (self.client, self.id);
        self.watchers.retain_mut(|watcher| {
            let watch = watcher.id;
            let mut respond = |response| ctx.send(client, Message::StreamResponse { id, header, response });
            match watcher.take_events(store) {
                Ok(events) => {
                    split_batches(events, |events| respond(StreamResponse::Events { watch, events }));
                    true
                }
                Err(revision) => {
                    respond(StreamResponse::Compacted { watch, revision });
                    false
                }
            }
        });
    }
}

/// Splits events into non-empty batches of whole revisions.
fn split_batches(events: Vec<Event>, mut on_batch: impl FnMut(Vec<Event>)) {
    let (mut batch, mut revisions) = (Vec::<Event>::new(), 0);
    for event in events {
        if batch.last().is_none_or(|last| last.kv.mod_revision != event.kv.mod_revision) {
            if revisions == MAX_BATCH_REVISIONS {
                on_batch(std::mem::take(&mut batch));
                revisions = 0;
            }
            revisions += 1;
        }
        batch.push(event);
    }
    if !batch.is_empty() {
        on_batch(batch);
    }
}

impl Server {
    fn stream_position(&self, client: NodeId, id: u64) -> Option<usize> {
        self.streams.iter().position(|stream| (stream.client, stream.id) == (client, id))
    }

    pub(super) fn open_stream(
        &mut self,
        client: NodeId,
        id: u64,
        kind: StreamKind,
        require_leader: bool,
        ctx: &mut Ctx<'_>,
    ) {
        if let Err(error) = self.check_stream(require_leader) {
            return ctx.send(client, Message::StreamError { id, error });
        }
        let (watchers, renewals) = (Vec::new(), VecDeque::new());
        self.streams.push(Stream { client, id, kind, require_leader, watchers, renewals });
        if kind == StreamKind::Watch {
            self.schedule_progress(client, id, ctx);
        }
    }

    pub(super) fn on_stream_request(&mut self, client: NodeId, id: u64, request: StreamRequest, ctx: &mut Ctx<'_>) {
        let Some(position) = self.stream_position(client, id) else { return };
        let header = self.header();
        let stream = &mut self.streams[position];
        match (stream.kind, request) {
            (StreamKind::Watch, StreamRequest::Watch(WatchRequest { watch, keys, from, options })) => {
                if stream.watchers.iter().any(|watcher| watcher.id == watch) {
                    return ctx.note("{0} ignores the command: ID {1} is in use", [ctx.me().into(), watch.into()]);
                }
                let next_revision = if from == 0 { header.revision + 1 } else { from };
                let watcher = StreamWatcher { id: watch, keys, options, start: from, next_revision, had_event: false };
                stream.watchers.push(watcher);
                stream.respond(header, StreamResponse::Created { watch }, ctx);
                stream.sync_watchers(&self.raft.machine, header, ctx);
            }
            (StreamKind::Watch, StreamRequest::Unwatch { watch }) => {
                let Some(position) = stream.watchers.iter().position(|watcher| watcher.id == watch) else { return };
                stream.watchers.remove(position);
                stream.respond(header, StreamResponse::Canceled { watch }, ctx);
            }
            (StreamKind::Watch, StreamRequest::Progress)
                if !stream.watchers.is_empty() && stream.watchers.iter().all(|watcher| watcher.has_started(header)) =>
            {
                stream.respond(header, StreamResponse::Progress { watch: None }, ctx);
            }
            (StreamKind::KeepAlive, StreamRequest::KeepAlive { lease }) => {
                stream.renewals.push_back(lease);
                if stream.renewals.len() == 1 {
                    self.call_leader(Origin::Stream { client, id }, LeaderOp::Renew(lease), ctx);
                }
            }
            _ => {}
        }
    }

    /// Responds to a stream's current renewal, and starts its next one.
    pub(super) fn on_stream_renewed(&mut self, client: NodeId, id: u64, ttl: u64, ctx: &mut Ctx<'_>) {
        let Some(position) = self.stream_position(client, id) else { return };
        let header = self.header();
        let stream = &mut self.streams[position];
        let Some(lease) = stream.renewals.pop_front() else { return };
        stream.respond(header, StreamResponse::KeepAlive { lease, ttl }, ctx);
        if let Some(&next) = stream.renewals.front() {
            self.call_leader(Origin::Stream { client, id }, LeaderOp::Renew(next), ctx);
        }
    }

    /// Sends the new events. Costs nothing unless the store has changed, and then one comparison per watcher and event.
    pub(super) fn sync_streams(&mut self, ctx: &mut Ctx<'_>) {
        let store = &self.raft.machine;
        if std::mem::replace(&mut self.synced_revision, store.revision) == store.revision || self.streams.is_empty() {
            return;
        }
        let header = self.header();
        for stream in &mut self.streams {
            stream.sync_watchers(&self.raft.machine, header, ctx);
        }
    }

    /// Each stream has its own ticker, with up to 10% jitter (`GetProgressReportInterval`).
    fn schedule_progress(&self, client: NodeId, id: u64, ctx: &mut Ctx<'_>) {
        let interval = self.config.progress_notify_interval;
        let jitter = Span(ctx.random("progress", interval.0 / 10));
        ctx.set_timer(Timer::Progress(client, id), interval + jitter);
    }

    /// Notifies the watchers that asked for it and have had no event during the interval.
    pub(super) fn notify_progress(&mut self, client: NodeId, id: u64, ctx: &mut Ctx<'_>) {
        let Some(position) = self.stream_position(client, id) else { return };
        let header = self.header();
        for watcher in &mut self.streams[position].watchers {
            let had_event = std::mem::take(&mut watcher.had_event);
            if watcher.options.progress_notify && !had_event && watcher.has_started(header) {
                let response = StreamResponse::Progress { watch: Some(watcher.id) };
                ctx.send(client, Message::StreamResponse { id, header, response });
            }
        }
        self.schedule_progress(client, id, ctx);
    }

    /// Ends the matching streams. Without an error, the client has closed them and is not told.
    pub(super) fn end_streams(
        &mut self,
        is_ended: &dyn Fn(&Stream) -> bool,
        error: Option<&'static str>,
        ctx: &mut Ctx<'_>,
    ) {
        while let Some(position) = self.streams.iter().position(is_ended) {
            let stream = self.streams.remove(position);
            self.forwarding.cancel(|origin| origin == stream.origin());
            ctx.cancel_timer(Timer::Progress(stream.client, stream.id));
            if error == Some(errors::NO_LEADER) && stream.kind == StreamKind::Watch {
                ctx.mark_as(config::WATCH_CANCELED, "watch of {0} canceled: no leader", [stream.client.into()]);
            }
            if let Some(error) = error {
                ctx.send(stream.client, Message::StreamError { id: stream.id, error });
            }
        }
    }

    pub(super) fn end_stream(&mut self, client: NodeId, id: u64, error: Option<&'static str>, ctx: &mut Ctx<'_>) {
        self.end_streams(&|stream| (stream.client, stream.id) == (client, id), error, ctx);
    }
}
