//! A watch stream, with the test in the member's place.

use etcd::relay::{Header, StreamRequest, StreamResponse};
use etcd::store::{Event, KeyValue};
use futures_util::FutureExt;
use sim::NodeId;

use super::{from_json, to_json};
use crate::proto::watch::WatchResponse;
use crate::services::watches::Watches;
use crate::subscription::{self, Delivery, MAX_QUEUED_BYTES};

const HEADER: Header = Header { member: NodeId(0), revision: 9, term: 2 };

fn receive(watches: &mut Watches, response: StreamResponse) -> Option<StreamRequest> {
    watches.on_delivery(Delivery::Response(HEADER, response))
}

fn responses(watches: &mut Watches) -> Vec<WatchResponse> {
    std::iter::from_fn(|| watches.take_response()).collect()
}

/// Sends a request, confirms it if it reaches the member, and returns the response without its header.
fn exchange(watches: &mut Watches, request: &str) -> String {
    let confirmation = match watches.on_request(from_json(request)) {
        Some(StreamRequest::Watch(request)) => Some(StreamResponse::Created { watch: request.watch }),
        Some(StreamRequest::Unwatch { watch }) => Some(StreamResponse::Canceled { watch }),
        Some(_) => Some(StreamResponse::Progress { watch: None }),
        None => None,
    };
    assert_eq!(confirmation.and_then(|confirmation| receive(watches, confirmation)), None);
    assert!(watches.is_ready());
    responses(watches).into_iter().map(|response| to_json(&WatchResponse { header: None, ..response })).collect()
}

fn events(revisions: std::ops::Range<u64>, value_bytes: usize) -> StreamResponse {
    let event = |revision| {
        let (key, value) = ("a".into(), vec![0; value_bytes].into());
        let kv = KeyValue { key, value, create_revision: 1, mod_revision: revision, version: 1, lease: None };
        Event { kv, is_delete: false, prev: None }
    };
    StreamResponse::Events { watch: 0, events: revisions.map(event).collect() }
}

#[test]
fn ids_are_chosen_by_the_client_or_the_server() {
    let mut watches = Watches::default();
    let rejection =
        |reason| format!(r#"{{"watch_id":"-1","created":true,"canceled":true,"cancel_reason":"{reason}"}}"#);
    for (request, response) in [
        (r#"{"create_request":{"watch_id":1}}"#, r#"{"watch_id":"1","created":true}"#),
        (r#"{"create_request":{}}"#, r#"{"created":true}"#),
        (r#"{"create_request":{}}"#, r#"{"watch_id":"2","created":true}"#),
        (r#"{"create_request":{"watch_id":2}}"#, &rejection("mvcc: duplicate watch ID provided on the WatchStream")),
        (r#"{"create_request":{"key":"Yg==","range_end":"YQ=="}}"#, &rejection("mvcc: watcher range is empty")),
        (r#"{"cancel_request":{"watch_id":2}}"#, r#"{"watch_id":"2","canceled":true}"#),
        (r#"{"cancel_request":{"watch_id":2}}"#, ""),
        (r#"{"progress_request":{}}"#, r#"{"watch_id":"-1"}"#),
    ] {
        assert_eq!(exchange(&mut watches, request), response, "{request}");
    }
}

#[test]
fn compaction_ends_a_watch_whose_cancellation_is_pending() {
    let mut watches = Watches::default();
    exchange(&mut watches, r#"{"create_request":{}}"#);
    watches.on_request(from_json(r#"{"cancel_request":{}}"#));
    assert!(!watches.is_ready());
    receive(&mut watches, StreamResponse::Compacted { watch: 0, revision: 4 });
    assert!(watches.is_ready());
    assert!(matches!(responses(&mut watches)[..], [WatchResponse { canceled: true, compact_revision: 4, .. }]));
}

#[test]
fn large_responses_are_fragmented_on_request() {
    for (allows_fragments, expected) in [(true, &[(2, true), (1, false)][..]), (false, &[(3, false)])] {
        let mut watches = Watches::default();
        exchange(&mut watches, &format!(r#"{{"create_request":{{"fragment":{allows_fragments}}}}}"#));
        receive(&mut watches, events(2..5, 1_000_000));
        let sizes: Vec<_> = responses(&mut watches).iter().map(|part| (part.events.len(), part.fragment)).collect();
        assert_eq!(sizes, expected);
    }
}

#[test]
fn a_slow_watcher_resumes_at_the_first_dropped_revision() {
    let mut watches = Watches::default();
    exchange(&mut watches, r#"{"create_request":{}}"#);
    let (mut publisher, mut subscriber) = subscription::channel();
    let mut drain = |watches: &mut Watches| -> Vec<StreamRequest> {
        let deliveries = std::iter::from_fn(|| subscriber.receive().now_or_never());
        deliveries.filter_map(|delivery| watches.on_delivery(delivery.expect("open"))).collect()
    };

    assert_eq!(publisher.publish(HEADER, events(2..3, MAX_QUEUED_BYTES)), None);
    assert_eq!(publisher.publish(HEADER, events(3..5, 1)), Some(0));
    assert_eq!(drain(&mut watches), []);
    // The member has not seen the cancellation yet. The client must get neither these events nor progress past them.
    assert_eq!(publisher.publish(HEADER, events(5..6, 1)), None);
    publisher.publish(HEADER, StreamResponse::Progress { watch: None });
    publisher.publish(HEADER, StreamResponse::Canceled { watch: 0 });
    assert!(matches!(&drain(&mut watches)[..], [StreamRequest::Watch(request)] if request.from == 3));
    publisher.publish(HEADER, StreamResponse::Created { watch: 0 });
    publisher.publish(HEADER, events(3..6, 1));
    assert_eq!(drain(&mut watches), []);

    let revisions = |response: WatchResponse| -> Vec<i64> {
        response.events.into_iter().filter_map(|event| Some(event.kv?.mod_revision)).collect()
    };
    assert_eq!(responses(&mut watches).into_iter().map(revisions).collect::<Vec<_>>(), [vec![2], vec![3, 4, 5]]);
}
