//! Describes requests and messages to `live`, which aims faults at them.

use live::{MessageNames, RequestSummary, WatchEvent};
use sim::{NodeId, Settings, Span, World};
use zab::Call;
use zookeeper::relay::{Command, Handshake};
use zookeeper::tree::Request;
use zookeeper::{Config, Message, ZooKeeper};

use crate::pool::Route;

pub const MESSAGES: MessageNames = MessageNames {
    reply: "REPLY",
    from_relays: &["CLIENT_REQUEST", "ADDWATCH", "RESUME", "PING_SESSION"],
    to_relays: &["REPLY", "EVENT", "RESUMED", "PONG"],
    to_simulated_clients: &["MODE"],
    never_from_members: &[
        "CLIENT_REQUEST",
        "ADDWATCH",
        "RESUME",
        "PING_SESSION",
        "SETWATCHES",
        "ISRO",
        "WRITE",
        "WRITTEN",
        "Call",
        "CallResponse",
        "LoadRequest",
        "Load",
        "Start",
        "Drain",
    ],
};

pub fn watch_events(world: &World<ZooKeeper>, member: NodeId, relay: NodeId) -> Vec<WatchEvent> {
    let events = world.network().in_flight(member, relay).filter_map(|message| {
        let Message::Event { path, .. } = &**message.body else { return None };
        Some(WatchEvent { id: message.id.packed(), key: path.to_string() })
    });
    events.collect()
}

/// Returns `None` for a ping and a disconnect.
pub fn summarize(command: &Command, route: Route, settings: &Settings) -> Option<RequestSummary> {
    let read = |operation: &str, path: &str| RequestSummary {
        application: route.application,
        member: route.server,
        operation: operation.to_owned(),
        key: path.to_owned(),
        is_write: false,
        reply: MESSAGES.reply,
        expires_after: None,
    };
    Some(match command {
        Command::Connect(Handshake { session: Some(_), .. }) => {
            RequestSummary { reply: "RESUMED", ..read("reconnect", "") }
        }
        Command::Connect(Handshake { timeout, .. }) => {
            let expires_after = Some(expires_after(*timeout, &Config::new(settings)));
            RequestSummary { is_write: true, expires_after, ..read("createSession", "") }
        }
        Command::Request { call: Call::Op(txn), .. } => {
            let (operation, path) = operation_and_path(&txn.request);
            RequestSummary { is_write: !txn.request.is_read(), ..read(operation, path) }
        }
        Command::Request { call: Call::Sync, .. } => read("sync", ""),
        _ => return None,
    })
}

/// A follower reports a heartbeat up to half a tick late, the leader rounds the deadline up to a tick, and it checks
/// deadlines every half tick.
fn expires_after(timeout: Span, config: &Config) -> Span {
    Span(config.negotiated_timeout(timeout).0 + config.zab.tick_time.times(2).0)
}

/// The names are those of `ZooDefs.OpCode`.
fn operation_and_path(request: &Request) -> (&'static str, &str) {
    match request {
        Request::Create { path, .. } => ("create", path),
        Request::Delete { path, .. } => ("delete", path),
        Request::Set { path, .. } => ("setData", path),
        Request::Check { path, .. } => ("check", path),
        Request::Get { path, .. } => ("getData", path),
        Request::Exists { path, .. } => ("exists", path),
        Request::Children { path, .. } => ("getChildren", path),
        Request::AddWatch { path, .. } => ("addWatch", path),
        Request::GetAcl { path } => ("getACL", path),
        Request::SetAcl { path, .. } => ("setACL", path),
        Request::Ephemerals { prefix } => ("getEphemerals", prefix),
        Request::Descendants { path } => ("getAllChildrenNumber", path),
        Request::RemoveWatches { path, only_checks: true, .. } => ("checkWatches", path),
        Request::RemoveWatches { path, .. } => ("removeWatches", path),
        Request::Multi(parts) => ("multi", first_path(parts)),
        Request::MultiRead(parts) => ("multiRead", first_path(parts)),
        Request::SetWatches { .. } => ("setWatches", ""),
        Request::CreateSession { .. } => ("createSession", ""),
        Request::CloseSession { .. } => ("closeSession", ""),
    }
}

fn first_path(parts: &[Request]) -> &str {
    parts.first().map_or("", |part| operation_and_path(part).1)
}
