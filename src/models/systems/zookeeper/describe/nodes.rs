//! The label and the inspector rows of one node.

use describe::{LogProgress, LogView, NodeView, ResourceLog, RoleStyle, Row, fence_data};
use sim::{NodeId, World};
use text::{Text, text};
use zab::Zxid;
use zab::describe::cluster::{role_summary, voter_rows};
use zab::describe::log::log_view;
use zab::describe::nodes::{gauge_label, with_election};
use zab::describe::{committed_label, epoch};

use super::locks;
use crate::client::Client;
use crate::client::connection::State;
use crate::client::recipe::{Phase, hide_unique_prefixes};
use crate::properties::leader;
use crate::relay::{self, Relay};
use crate::resource::Resource;
use crate::server::{ReadOnlyMode, Server};
use crate::{Node, Role, Timer, ZooKeeper};

pub fn node_view(world: &World<ZooKeeper>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Server(server)) => server_view(world, id, server),
        Some(Node::Client(client)) => services::describe::node_view(world, id, client_view(world, id, client)),
        Some(Node::Resource(resource)) => resource_view(world, id, resource),
        Some(Node::Relay(relay)) => relay_view(world, id, relay),
        None => {
            let role = match world.roster().get(id).role {
                Role::Server => "server",
                Role::Client | Role::Relay => "client",
                Role::Resource => "resource",
                Role::Service(role) => return services::describe::role_view(role),
            };
            let last_zxid = world.host(id).disk.stable().zab.last().zxid;
            let rows = if role == "server" { vec![Row::new("last zxid on disk", last_zxid)] } else { Vec::new() };
            NodeView { label: role.into(), role: role.to_owned(), rows, ..NodeView::default() }
        }
    }
}

fn server_view(world: &World<ZooKeeper>, id: NodeId, server: &Server) -> NodeView {
    let name = |id: NodeId| world.roster().name(id);
    let newest = leader(world).map_or(0, |(_, server)| server.zab.journal.current_epoch());
    let epoch_number = server.zab.epoch();
    let has_stale_epoch = epoch_number < newest;
    let (mut label, role, role_style) = role_summary(&server.zab, epoch_number, has_stale_epoch, &name);
    if server.read_only == ReadOnlyMode::Serving {
        label = text!("read-only");
    }
    let tree = &server.zab.machine;
    let is_leader = leader(world).is_some_and(|(leader, _)| leader == id);
    let mut rows = vec![
        Row::new("applied", server.zab.applied.zxid),
        Row::new("znodes", tree.nodes.len() - 1),
        Row::new("sessions", tree.sessions.len()),
        Row::new("watches on this server", server.watches.iter().count()),
    ];
    rows.extend(voter_rows(&server.zab));
    let view = NodeView {
        label,
        role: role.to_owned(),
        role_style,
        epoch: Some(epoch(epoch_number)),
        has_stale_epoch,
        last: Some(server.zab.journal.log().last().zxid.to_string()),
        committed: committed_label(&server.zab),
        log: Some(with_plain_titles(log_view(&server.zab))),
        progress: vec![LogProgress { stage: "nodes".to_owned(), upto: tree.nodes.len() as u64 - 1 }],
        queues: if is_leader { locks::queues(world) } else { Vec::new() },
        rows,
        gauges: describe::gauges(world, id, |timer| match timer {
            Timer::Zab(timer) => gauge_label(timer),
            _ => None,
        }),
        ..NodeView::default()
    };
    let view = with_election(world, &server.zab, view);
    if server.read_only == ReadOnlyMode::Serving { view.with_short_label("read-only") } else { view }
}

/// Hides the unique prefixes of lock znodes in the titles of a log's cells.
pub fn with_plain_titles(mut log: LogView) -> LogView {
    for cell in &mut log.cells {
        cell.title = Text::verbatim(hide_unique_prefixes(&cell.title));
    }
    log
}

fn client_view(world: &World<ZooKeeper>, id: NodeId, client: &Client) -> NodeView {
    let session = &client.session;
    let is_connected = session.is_connected();
    let (label, role_style) = match (is_connected, session.id) {
        (true, _) if session.is_read_only => ("connected, read-only", RoleStyle::Observer),
        (true, _) => ("connected", RoleStyle::Follower),
        (_, Some(_)) => ("suspended", RoleStyle::Looking),
        _ if session.is_expired => ("expired", RoleStyle::Observer),
        _ if client.connection.state == State::Closed => ("client", RoleStyle::Follower),
        _ => ("connecting", RoleStyle::Looking),
    };
    let beliefs = locks::beliefs(world, id, client);
    let is_waiting = client.recipes.iter().any(|recipe| !matches!(recipe.phase, Phase::Held | Phase::Deleting));
    let role = match (beliefs.is_empty(), is_waiting) {
        (false, _) => "holder",
        (true, true) => "waiter",
        (true, false) => "client",
    };
    let mut rows = vec![Row::new(
        if is_connected { "connected to" } else { "next server" },
        Text::data(world.roster().name(client.connection.server)),
    )];
    rows.extend(session.id.map(|id| Row::new("session", id)));
    rows.push(Row::new("last zxid seen", client.last_zxid_seen));
    rows.push(Row::new("notifications", client.notifications));
    rows.extend(
        client
            .watches
            .iter()
            .take(6)
            .map(|watch| Row::new("watching", Text::verbatim(hide_unique_prefixes(&watch.path)))),
    );
    for cache in &client.caches {
        let copy =
            cache.value.as_ref().map_or_else(|| text!("not found"), |copy| Text::list(copy.iter().map(Text::verbatim)));
        rows.push(Row::new(Text::verbatim(format!("{} =", cache.path)), copy));
    }
    NodeView {
        label: short_label(label).into(),
        hidden_label: label.into(),
        endpoint: Some(client.connection.server),
        data: super::data::cached(client),
        role: role.to_owned(),
        role_style,
        session: locks::client_session_gauge(world, id, client),
        beliefs,
        rows,
        ..NodeView::default()
    }
}

/// Replaces Curator's name for a connection state by a plain one.
fn short_label(state: &'static str) -> &'static str {
    match state {
        "connected" => "client",
        "connected, read-only" => "read-only",
        "suspended" => "disconnected",
        "expired" => "session expired",
        _ => state,
    }
}

fn relay_view(world: &World<ZooKeeper>, id: NodeId, relay: &Relay) -> NodeView {
    let view = NodeView { label: text!("external client"), role: "client".to_owned(), ..NodeView::default() };
    let Some(handshake) = relay.handshake else { return NodeView { is_idle: true, ..view } };
    let newest = super::newest_server(world);
    let has_ended = |session| newest.is_some_and(|(_, server)| !server.zab.machine.sessions.contains_key(&session));
    let (label, role_style) = match (relay.state, relay.session) {
        (relay::State::Connected, Some(_)) => ("connected", RoleStyle::Follower),
        (relay::State::Connected, None) => ("connected, read-only", RoleStyle::Observer),
        (relay::State::Connecting | relay::State::Handshake, _) => ("connecting", RoleStyle::Looking),
        (relay::State::Closed, Some(session)) if has_ended(session) => ("expired", RoleStyle::Observer),
        (relay::State::Closed, Some(_)) => ("suspended", RoleStyle::Looking),
        (relay::State::Closed, None) => ("disconnected", RoleStyle::Observer),
    };
    let mut rows = Vec::new();
    if relay.state == relay::State::Connected {
        rows.push(Row::new("connected to", Text::data(world.roster().name(handshake.server))));
        rows.push(Row::new("requests in flight", relay.pending.len()));
    }
    rows.extend(relay.session.map(|session| Row::new("session", session)));
    let queues = locks::queues(world);
    let is_holder = queues.iter().any(|queue| queue.holders.iter().any(|holder| holder.node == Some(id)));
    NodeView {
        label: short_label(label).into(),
        hidden_label: label.into(),
        endpoint: Some(handshake.server),
        detail: view.label.clone(),
        role: if is_holder { "holder" } else { "client" }.to_owned(),
        role_style,
        session: newest.zip(relay.session).and_then(|(newest, session)| locks::session_gauge(world, newest, session)),
        rows,
        ..view
    }
}

fn resource_view(world: &World<ZooKeeper>, id: NodeId, resource: &Resource) -> NodeView {
    let zxid = |token: u64| format!("#{}", Zxid::from_u64(token));
    let highest = zxid(resource.fence.highest);
    let mut log = ResourceLog::from_fence(&resource.fence, zxid, |id| world.roster().name(id));
    log.note = text!("highest fencing token seen: {highest}");
    NodeView {
        label: text!("resource"),
        detail: text!("fencing token {highest}"),
        is_idle: !world.has_been_addressed(id),
        role: "resource".to_owned(),
        resource_log: Some(log),
        data: fence_data(&resource.fence),
        rows: vec![Row::new("highest fencing token", highest)],
        ..NodeView::default()
    }
}
