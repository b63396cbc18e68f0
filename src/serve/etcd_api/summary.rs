//! Describes requests and messages to `live`, which aims faults at them.

use etcd::relay::{Call, Input, StreamRequest, StreamResponse};
use etcd::store::Request;
use etcd::{Etcd, Message};
use live::{MessageNames, RequestSummary, WatchEvent};
use sim::{NodeId, Settings, Span, World};

use crate::link::Link;

const STREAM_RESPONSE: &str = "StreamResponse";

pub const MESSAGES: MessageNames = MessageNames {
    reply: "ClientResponse",
    from_relays: &["ClientRequest", "RequireLeader", "OpenStream", "StreamRequest", "RstStream", "Ping"],
    to_relays: &["ClientResponse", STREAM_RESPONSE, "StreamError", "Settings", "PingAck", "GoAway"],
    to_simulated_clients: &["Created", "Events", "Cancelled", "KeepAliveResp"],
    never_from_members: &[
        "ClientRequest",
        "RequireLeader",
        "OpenStream",
        "StreamRequest",
        "RstStream",
        "Ping",
        "Watch",
        "Unwatch",
        "KeepAlive",
        "Write",
        "Written",
        "Call",
        "CallResponse",
        "LoadRequest",
        "Load",
        "Start",
        "Drain",
    ],
};

pub fn watch_events(world: &World<Etcd>, member: NodeId, relay: NodeId) -> Vec<WatchEvent> {
    let events = world.network().in_flight(member, relay).filter_map(|message| {
        let Message::StreamResponse { response: StreamResponse::Events { events, .. }, .. } = &**message.body else {
            return None;
        };
        Some(WatchEvent { id: message.id.packed(), key: String::from_utf8_lossy(&events.first()?.kv.key).into_owned() })
    });
    events.collect()
}

/// Returns `None` for an input that gets no response, or that only tidies up.
pub fn summarize(input: &Input, link: &Link) -> Option<RequestSummary> {
    let read = |operation: &str, key: &[u8], reply| RequestSummary {
        application: link.relay,
        member: link.member,
        operation: operation.to_owned(),
        key: String::from_utf8_lossy(key).into_owned(),
        is_write: false,
        reply,
        expires_after: None,
    };
    Some(match input {
        Input::Call { call: Call::Store(request), .. } => RequestSummary {
            is_write: is_write(request),
            expires_after: expires_after(request, link.cluster.settings()),
            ..read(&operation(request), first_key(request).unwrap_or_default(), MESSAGES.reply)
        },
        Input::Call { call: Call::LocalMemberList, .. } => read("member list", b"", MESSAGES.reply),
        Input::Call { .. } => RequestSummary { is_write: true, ..read("member change", b"", MESSAGES.reply) },
        Input::Send { request: StreamRequest::Watch(watch), .. } => read("watch", &watch.keys.key, STREAM_RESPONSE),
        Input::Send { request: StreamRequest::KeepAlive { .. }, .. } => read("lease keep-alive", b"", STREAM_RESPONSE),
        _ => return None,
    })
}

/// The subcommand of `etcdctl`.
fn operation(request: &Request) -> String {
    let length = if first_key(request).is_some() || matches!(request, Request::Txn { .. }) { 1 } else { 2 };
    let line = format!("{request:#}");
    let words = line.split(' ').take(length).take_while(|word| word.chars().all(char::is_alphabetic));
    words.collect::<Vec<_>>().join(" ")
}

fn first_key(request: &Request) -> Option<&[u8]> {
    match request {
        Request::Range(range) => Some(&range.keys.key),
        Request::Put(put) => Some(&put.key),
        Request::Delete(delete) => Some(&delete.keys.key),
        Request::Txn { when, then, otherwise } => {
            then.iter().chain(otherwise).find_map(first_key).or_else(|| Some(&when.first()?.keys.key))
        }
        _ => None,
    }
}

fn is_write(request: &Request) -> bool {
    match request {
        Request::Txn { then, otherwise, .. } => then.iter().chain(otherwise).any(is_write),
        Request::Range(_) | Request::MemberList | Request::AlarmList => false,
        _ => !request.is_local(),
    }
}

/// A TTL is at least 1.5 election timeouts, in whole seconds. The leader looks for expired leases every 500 ms.
fn expires_after(request: &Request, settings: &Settings) -> Option<Span> {
    let Request::Grant { ttl, .. } = request else { return None };
    let min_ttl = (settings.span("election_timeout").0 * 3 / 2).div_ceil(Span::seconds(1).0);
    Some(Span::seconds(min_ttl.max(*ttl).saturating_add(1)))
}
