//! The bounded queue between a member's stream and a client that may read slowly.
//!
//! When the queue is full, a watch that has new events is suspended. It resumes from the store once the client has
//! caught up, like an unsynced watcher in etcd.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use etcd::relay::{Header, StreamResponse};
use etcd::store::{Event, KeyValue};
use tokio::sync::mpsc;

/// Events are queued while the queue holds fewer bytes than this.
pub const MAX_QUEUED_BYTES: usize = 8 << 20;

/// An item of the queue.
#[derive(Debug, PartialEq)]
pub enum Delivery {
    Response(Header, StreamResponse),
    /// The watch's events from this revision on were dropped. The member has been told to cancel the watch.
    Suspended {
        watch: u64,
        revision: u64,
    },
}

/// A delivery or the stream's error, and the bytes that it counts for.
type Item = (Result<Delivery, &'static str>, usize);

pub struct Publisher {
    sender: mpsc::UnboundedSender<Item>,
    queued_bytes: Arc<AtomicUsize>,
    /// The suspended watches whose end the member has not confirmed yet.
    suspended: Vec<u64>,
}

pub struct Subscriber {
    receiver: mpsc::UnboundedReceiver<Item>,
    queued_bytes: Arc<AtomicUsize>,
}

pub fn channel() -> (Publisher, Subscriber) {
    let (sender, receiver) = mpsc::unbounded_channel();
    let queued_bytes = Arc::new(AtomicUsize::new(0));
    (
        Publisher { sender, queued_bytes: queued_bytes.clone(), suspended: Vec::new() },
        Subscriber { receiver, queued_bytes },
    )
}

fn event_bytes(event: &Event) -> usize {
    let payload = |pair: &KeyValue| pair.key.len() + pair.value.len();
    size_of::<Event>() + payload(&event.kv) + event.prev.as_ref().map_or(0, payload)
}

impl Publisher {
    /// Queues a response. Returns a watch that this has suspended, which the caller must cancel at the member.
    pub fn publish(&mut self, header: Header, response: StreamResponse) -> Option<u64> {
        let mut bytes = size_of::<Item>();
        match &response {
            StreamResponse::Events { watch, .. } if self.suspended.contains(watch) => return None,
            StreamResponse::Events { watch, events } if self.is_full() => {
                let revision = events.first()?.kv.mod_revision;
                self.suspended.push(*watch);
                self.push(Ok(Delivery::Suspended { watch: *watch, revision }), bytes);
                return Some(*watch);
            }
            StreamResponse::Events { events, .. } => bytes += events.iter().map(event_bytes).sum::<usize>(),
            StreamResponse::Progress { .. } if self.is_full() => return None,
            StreamResponse::Canceled { watch } | StreamResponse::Compacted { watch, .. } => {
                self.suspended.retain(|suspended| suspended != watch);
            }
            _ => {}
        }
        self.push(Ok(Delivery::Response(header, response)), bytes);
        None
    }

    /// Ends the stream after the queued items.
    pub fn fail(self, error: &'static str) {
        self.push(Err(error), 0);
    }

    fn is_full(&self) -> bool {
        self.queued_bytes.load(Ordering::Relaxed) >= MAX_QUEUED_BYTES
    }

    fn push(&self, delivery: Result<Delivery, &'static str>, bytes: usize) {
        self.queued_bytes.fetch_add(bytes, Ordering::Relaxed);
        // This fails only if the client has gone.
        let _ = self.sender.send((delivery, bytes));
    }
}

impl Subscriber {
    /// Waits for the next item, or for the error that ends the stream. Cancel safe.
    pub async fn receive(&mut self) -> Result<Delivery, &'static str> {
        let (delivery, bytes) = self.receiver.recv().await.ok_or(etcd::errors::CANCELED)?;
        self.queued_bytes.fetch_sub(bytes, Ordering::Relaxed);
        delivery
    }
}
