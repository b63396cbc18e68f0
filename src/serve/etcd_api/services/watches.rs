//! The watches of one stream: their IDs, the order of confirmations, fragments, and resuming after a suspension.

use std::collections::{BTreeMap, VecDeque};

use etcd::relay::{self, Header, StreamRequest, StreamResponse, WatchOptions};
use etcd::store::{self, Keys, StoreError};
use prost::Message;

use super::kv::key_value;
use crate::MAX_MESSAGE_BYTES;
use crate::members::response_header;
use crate::proto::watch::{
    EVENT_DELETE, EVENT_PUT, Event, FILTER_NO_DELETE, FILTER_NO_PUT, WatchCreateRequest, WatchRequest, WatchResponse,
};
use crate::subscription::Delivery;

/// The ID in a response that refers to no watch, or to all (`InvalidWatchID`).
const NO_WATCH: i64 = -1;
/// Asks the server to choose the ID (`AutoWatchID`).
const AUTO_ID: i64 = 0;
/// More than the tag and the length of an event, or the other fields of a response, can take.
const FRAMING_BYTES: usize = 64;

const EMPTY_RANGE: &str = "mvcc: watcher range is empty";
const DUPLICATE_ID: &str = "mvcc: duplicate watch ID provided on the WatchStream";

struct Watch {
    /// The request to the member. A suspension moves its start revision.
    request: relay::WatchRequest,
    allows_fragments: bool,
    /// Events were dropped, and the member has not confirmed the watch that replaces this one.
    is_suspended: bool,
}

/// A request that the member has yet to confirm.
#[derive(Clone, Copy, PartialEq)]
enum Pending {
    Create(u64),
    Cancel(u64),
}

/// The state of a watch stream. Its methods return the request, if any, to send to the member.
#[derive(Default)]
pub struct Watches {
    watches: BTreeMap<u64, Watch>,
    next_id: u64,
    pending: Option<Pending>,
    responses: VecDeque<WatchResponse>,
}

impl Watches {
    /// Whether the next request may be read. Requests are served one at a time, because clients match confirmations
    /// to requests by their order.
    pub fn is_ready(&self) -> bool {
        self.pending.is_none()
    }

    /// Takes the next response for the client. The caller adds the header to a rejection.
    pub fn take_response(&mut self) -> Option<WatchResponse> {
        self.responses.pop_front()
    }

    pub fn on_request(&mut self, request: WatchRequest) -> Option<StreamRequest> {
        match request {
            WatchRequest { create_request: Some(request), .. } => match self.create(request) {
                Ok(request) => Some(StreamRequest::Watch(request)),
                Err(reason) => {
                    self.responses.push_back(WatchResponse {
                        watch_id: NO_WATCH,
                        created: true,
                        canceled: true,
                        cancel_reason: reason.to_owned(),
                        ..WatchResponse::default()
                    });
                    None
                }
            },
            WatchRequest { cancel_request: Some(request), .. } => {
                let watch = self.watches.get(&(request.watch_id as u64))?.request.watch;
                self.pending = Some(Pending::Cancel(watch));
                Some(StreamRequest::Unwatch { watch })
            }
            WatchRequest { progress_request, .. } => progress_request.map(|_| StreamRequest::Progress),
        }
    }

    fn create(&mut self, request: WatchCreateRequest) -> Result<relay::WatchRequest, &'static str> {
        let from = u64::try_from(request.start_revision).map_err(|_| StoreError::Compacted.message())?;
        let key = if request.key.is_empty() { vec![0] } else { request.key };
        if !matches!(request.range_end[..], [] | [0]) && key >= request.range_end {
            return Err(EMPTY_RANGE);
        }
        let watch = match request.watch_id {
            AUTO_ID => self.allocate_id(),
            id if self.watches.contains_key(&(id as u64)) => return Err(DUPLICATE_ID),
            id => id as u64,
        };
        let options = WatchOptions {
            prev_kv: request.prev_kv,
            progress_notify: request.progress_notify,
            no_put: request.filters.contains(&FILTER_NO_PUT),
            no_delete: request.filters.contains(&FILTER_NO_DELETE),
        };
        let keys = Keys::from_wire(key.into(), request.range_end.into());
        let created = relay::WatchRequest { watch, keys, from, options };
        self.watches
            .insert(watch, Watch { request: created.clone(), allows_fragments: request.fragment, is_suspended: false });
        self.pending = Some(Pending::Create(watch));
        Ok(created)
    }

    fn allocate_id(&mut self) -> u64 {
        while self.watches.contains_key(&self.next_id) {
            self.next_id += 1;
        }
        self.next_id += 1;
        self.next_id - 1
    }

    pub fn on_delivery(&mut self, delivery: Delivery) -> Option<StreamRequest> {
        match delivery {
            Delivery::Response(header, response) => self.on_response(header, response),
            Delivery::Suspended { watch, revision } => {
                let watch = self.watches.get_mut(&watch)?;
                watch.request.from = revision;
                watch.is_suspended = true;
                None
            }
        }
    }

    fn on_response(&mut self, header: Header, response: StreamResponse) -> Option<StreamRequest> {
        let about = |watch: u64| WatchResponse {
            header: response_header(header),
            watch_id: watch as i64,
            ..Default::default()
        };
        match response {
            StreamResponse::Created { watch } => {
                self.watches.get_mut(&watch)?.is_suspended = false;
                self.pending.take_if(|pending| *pending == Pending::Create(watch))?;
                self.responses.push_back(WatchResponse { created: true, ..about(watch) });
            }
            StreamResponse::Events { watch, events } => {
                let limit = if self.watches.get(&watch)?.allows_fragments { MAX_MESSAGE_BYTES } else { usize::MAX };
                let mut fragments = split_events(&events, limit).into_iter().peekable();
                while let Some(events) = fragments.next() {
                    let fragment = fragments.peek().is_some();
                    self.responses.push_back(WatchResponse { events, fragment, ..about(watch) });
                }
            }
            // Progress must not pass the events that a suspended watch has yet to receive.
            StreamResponse::Progress { watch: Some(watch) } if !self.watches.get(&watch)?.is_suspended => {
                self.responses.push_back(about(watch));
            }
            StreamResponse::Progress { watch: None } if !self.watches.values().any(|watch| watch.is_suspended) => {
                self.responses.push_back(about(NO_WATCH as u64));
            }
            StreamResponse::Canceled { watch } => {
                if self.pending.take_if(|pending| *pending == Pending::Cancel(watch)).is_none() {
                    return Some(StreamRequest::Watch(self.watches.get(&watch)?.request.clone()));
                }
                self.watches.remove(&watch);
                self.responses.push_back(WatchResponse { canceled: true, ..about(watch) });
            }
            StreamResponse::Compacted { watch, revision } => {
                self.watches.remove(&watch)?;
                self.pending.take_if(|pending| *pending == Pending::Cancel(watch));
                self.responses.push_back(WatchResponse {
                    header: response_header(Header { revision: 0, ..header }),
                    canceled: true,
                    compact_revision: revision as i64,
                    ..about(watch)
                });
            }
            StreamResponse::Progress { .. } | StreamResponse::KeepAlive { .. } => {}
        }
        None
    }
}

/// Splits events into groups that fit in `limit` bytes. A larger event gets a group of its own.
fn split_events(events: &[store::Event], limit: usize) -> Vec<Vec<Event>> {
    let mut groups: Vec<Vec<Event>> = Vec::new();
    let mut group_bytes = 0;
    for store::Event { kv, is_delete, prev } in events {
        let kind = if *is_delete { EVENT_DELETE } else { EVENT_PUT };
        let event = Event { kind, kv: Some(key_value(kv)), prev_kv: prev.as_ref().map(key_value) };
        let bytes = event.encoded_len() + FRAMING_BYTES;
        group_bytes += bytes;
        match groups.last_mut() {
            Some(group) if group_bytes < limit => group.push(event),
            _ => {
                groups.push(vec![event]);
                group_bytes = bytes;
            }
        }
    }
    groups
}
