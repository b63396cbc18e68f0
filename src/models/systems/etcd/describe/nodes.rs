//! The view of one node, on the stage and in the inspector.

use describe::{LogProgress, NodeView, ResourceLog, Row, fence_data};
use raft::describe::nodes::{disk_view, server_view};
use raft::embedding::leader;
use sim::{NodeId, World};
use text::{Text, text};

use super::locks;
use crate::client::Client;
use crate::client::balancer::State;
use crate::client::lock::Phase;
use crate::client::watch::WatchKind;
use crate::relay::{ConnectionState, Relay, RpcKind, StreamKind};
use crate::resource::Resource;
use crate::server::Server;
use crate::server::bootstrap::is_bootstrapped;
use crate::store::{Alarm, AlarmKind};
use crate::{Etcd, Node, Role};

/// The maximum number of cached keys that the inspector lists.
const MAX_KEYS: usize = 8;

pub fn node_view(world: &World<Etcd>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Server(server)) => member_view(world, server),
        Some(Node::Client(client)) => services::describe::node_view(world, id, client_view(world, id, client)),
        Some(Node::Resource(resource)) => resource_view(world, id, resource),
        Some(Node::Relay(relay)) => relay_view(world, relay),
        Some(Node::Bootstrap(_)) => NodeView { label: text!("starting"), ..disk_view(world, id) },
        None => match world.roster().get(id).role {
            Role::Server => stopped_member_view(world, id),
            Role::Client => NodeView::of_role("client"),
            Role::Resource => NodeView::of_role("resource"),
            Role::Relay => external_client_view(),
            Role::Service(role) => services::describe::role_view(role),
        },
    }
}

fn member_view(world: &World<Etcd>, server: &Server) -> NodeView {
    let store = &server.raft.machine;
    let mut view = server_view(world, &server.raft);
    let mut rows = vec![Row::new("revision", store.revision), Row::new("compact revision", store.compacted)];
    rows.push(Row::new(
        "DB size",
        text!("{size} of {quota}", size = byte_size(server.backend.size), quota = byte_size(world.config().quota)),
    ));
    rows.extend(store.alarms.iter().map(|alarm| Row::new("alarm", alarm_text(alarm))));
    rows.push(Row::new("keys", store.key_count()));
    rows.append(&mut view.rows);
    let is_leader = leader(world).is_some_and(|leader| leader.me == server.raft.me);
    NodeView {
        progress: vec![LogProgress { stage: "revision".to_owned(), upto: store.revision }],
        detail: match server.shutdown {
            Some(_) => text!("shutting down"),
            None if store.alarms.is_empty() => view.detail,
            None if store.alarms.iter().all(|alarm| alarm.kind == AlarmKind::NoSpace) => text!("NOSPACE alarm"),
            None => text!("CORRUPT alarm"),
        },
        queues: if is_leader { locks::queues_at(world, server) } else { Vec::new() },
        rows,
        ..view
    }
}

/// Says how to replace a member that would exit again after a restart, because it has lost log entries.
fn stopped_member_view(world: &World<Etcd>, id: NodeId) -> NodeView {
    let (mut view, stable) = (disk_view(world, id), world.host(id).disk.stable());
    let cannot_rejoin = leader(world).is_some_and(|leader| {
        let matched = leader.progress(id).map_or(0, |progress| progress.matched);
        matched > stable.raft.log.last_index() || (stable.lacks_wal() && is_bootstrapped(leader, id))
    });
    if cannot_rejoin {
        let name = world.roster().name(id);
        let steps = text!("run `member remove {name}` and `member add {name}`, then restart it with an empty disk");
        view.detail = text!("lost its log");
        view.rows.insert(0, Row::new("to replace this member", steps));
    }
    view
}

fn alarm_text(alarm: &Alarm) -> Text {
    let kind = if alarm.kind == AlarmKind::NoSpace { "NOSPACE" } else { "CORRUPT" };
    Text::verbatim(alarm.member.map_or_else(|| kind.to_owned(), |id| format!("{kind} n{}", u32::from(id.0) + 1)))
}

/// Formats a size in the largest binary unit that divides it exactly.
fn byte_size(bytes: u64) -> Text {
    let units = [(30, "GiB"), (20, "MiB"), (10, "KiB")];
    let unit = units.into_iter().find(|(shift, _)| bytes > 0 && bytes.trailing_zeros() >= *shift);
    let (shift, name) = unit.unwrap_or((0, "B"));
    Text::verbatim(format!("{} {name}", bytes >> shift))
}

fn client_view(world: &World<Etcd>, id: NodeId, client: &Client) -> NodeView {
    let beliefs = locks::beliefs(world, id, client);
    let role = match client.locks.last() {
        Some(lock) if lock.phase == Phase::Held => "holder",
        Some(_) => "waiter",
        None => "client",
    };
    let name = |id: NodeId| Text::data(world.roster().name(id));
    let mut rows = Vec::new();
    for endpoint in &client.balancer.endpoints {
        let state = match endpoint.state {
            State::Idle => "IDLE",
            State::Connecting => "CONNECTING",
            State::Ready => "READY",
            State::Draining => "DRAINING",
            State::TransientFailure => "TRANSIENT_FAILURE",
        };
        rows.push(Row::new(text!("endpoint {member}", member = name(endpoint.member)), Text::verbatim(state)));
    }
    rows.extend(client.session.lease.map(|lease| Row::new("session lease", lease)));
    rows.extend(client.session.member().map(|member| Row::new("keep-alive stream", name(member))));
    for watch in &client.watches {
        rows.extend(watch.member().map(|member| Row::new("watch stream", name(member))));
        match &watch.kind {
            WatchKind::Cache(cache) => {
                rows.push(Row::new("cache revision", watch.next_revision.saturating_sub(1)));
                let keys = cache.iter().take(MAX_KEYS);
                rows.extend(keys.map(|(key, value)| Row::new(format!("{key} ="), Text::data(value))));
            }
            WatchKind::Plain | WatchKind::Lock(_) => rows.push(Row::new("watching", Text::verbatim(&watch.keys))),
        }
    }
    // Requests rotate over the endpoints, so the first usable one stands for all.
    let endpoint =
        client.balancer.ready_endpoints().chain(&client.balancer.endpoints).next().map(|endpoint| endpoint.member);
    let data = super::data::cached(client);
    NodeView { label: text!("client"), role: role.to_owned(), beliefs, rows, endpoint, data, ..NodeView::default() }
}

fn external_client_view() -> NodeView {
    NodeView { label: text!("external client"), role: "external".to_owned(), ..NodeView::default() }
}

fn relay_view(world: &World<Etcd>, relay: &Relay) -> NodeView {
    let mut rows = Vec::new();
    for (member, connection) in &relay.connections {
        let state = match connection.state {
            ConnectionState::Connecting => "CONNECTING",
            ConnectionState::Ready => "READY",
            ConnectionState::Draining => "DRAINING",
        };
        let member = Text::data(world.roster().name(*member));
        rows.push(Row::new(text!("endpoint {member}"), Text::verbatim(state)));
    }
    let streams = |kind| relay.rpcs.values().filter(|rpc| rpc.kind == RpcKind::Stream(kind)).count();
    let (watches, keep_alives) = (streams(StreamKind::Watch), streams(StreamKind::KeepAlive));
    rows.extend([
        Row::new("RPCs started", relay.started),
        Row::new("pending requests", relay.rpcs.len() - watches - keep_alives),
        Row::new("watch streams", watches),
        Row::new("keep-alive streams", keep_alives),
    ]);
    let detail = if relay.connections.is_empty() { text!("not connected") } else { Text::default() };
    NodeView { detail, rows, endpoint: relay.connections.keys().next().copied(), ..external_client_view() }
}

fn resource_view(world: &World<Etcd>, id: NodeId, resource: &Resource) -> NodeView {
    let revision = |token: u64| format!("#{token}");
    let highest = revision(resource.fence.highest);
    let mut log = ResourceLog::from_fence(&resource.fence, revision, |id| world.roster().name(id));
    log.note = text!("highest fencing token: {highest}");
    NodeView {
        label: text!("resource"),
        detail: text!("highest token {highest}"),
        is_idle: !world.has_been_addressed(id),
        role: "resource".to_owned(),
        resource_log: Some(log),
        data: fence_data(&resource.fence),
        rows: vec![Row::new("highest fencing token", highest)],
        ..NodeView::default()
    }
}
