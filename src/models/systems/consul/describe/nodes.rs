//! A node's label and inspector rows.

use describe::{NodeView, ResourceLog, Row, fence_data};
use raft::describe::nodes::{disk_view, server_view};
use raft::embedding::leader;
use sim::{NodeId, World};
use swim::Status;
use swim::describe::nodes::{detail, suspicion_streams};
use text::{Text, text};

use super::{health, locks};
use crate::client::Client;
use crate::client::lock::Lock;
use crate::resource::Resource;
use crate::server::Server;
use crate::{Consul, Node, Role};

pub fn node_view(world: &World<Consul>, id: NodeId) -> NodeView {
    let mut view = NodeView { status: health::node_status(world, id), ..base_view(world, id) };
    let member = |id| world.node(id).and_then(Node::lan);
    if let Some(agent) = member(id) {
        view.call_streams.extend(suspicion_streams(agent, world.roster().ids().filter_map(member)));
        if view.detail.is_empty() {
            view.detail = detail(world, agent);
        }
    }
    view
}

fn base_view(world: &World<Consul>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Server(server)) => consul_server_view(world, server),
        Some(Node::Client(client)) => services::describe::node_view(world, id, client_view(world, id, client)),
        Some(Node::Resource(resource)) => resource_view(world, id, resource),
        None => match world.roster().get(id).role {
            Role::Server => disk_view(world, id),
            Role::Client => NodeView::of_role("client"),
            Role::Resource => NodeView::of_role("resource"),
            Role::Service(role) => services::describe::role_view(role),
        },
    }
}

/// The names of the members that an agent lists as failed.
fn failed_members(world: &World<Consul>, member: &swim::Agent) -> String {
    let agents = world.roster().ids().filter(|id| id.0 < world.config().lan.agents);
    let failed = agents.filter(|id| member.peer(*id).status == Status::Failed);
    failed.map(|id| world.roster().name(id)).collect::<Vec<_>>().join(" ")
}

fn consul_server_view(world: &World<Consul>, server: &Server) -> NodeView {
    let store = &server.raft.machine;
    let mut view = server_view(world, &server.raft);
    let mut rows = vec![Row::new("store index", store.index), Row::new("keys", store.keys.len())];
    let failed = failed_members(world, &server.lan);
    if !failed.is_empty() {
        rows.push(Row::new("failed members", failed));
    }
    if let Some(remote) = server.remote_servers.find_server() {
        rows.push(Row::new("server in the other datacenter", Text::data(world.roster().name(remote))));
    }
    if server.is_leaving() {
        view.detail = text!("leaving");
    }
    rows.append(&mut view.rows);
    let is_leader = leader(world).is_some_and(|leader| leader.me == server.raft.me);
    NodeView { rows, queues: if is_leader { locks::queues_at(world, server) } else { Vec::new() }, ..view }
}

fn client_view(world: &World<Consul>, id: NodeId, client: &Client) -> NodeView {
    let link = if client.pool.is_connected(client.server) { "connected to" } else { "server (not connected)" };
    let server =
        client.servers.find_server().map_or(text!("No known Consul servers"), |id| Text::data(world.roster().name(id)));
    let mut rows = vec![Row::new(link, server)];
    for local in &client.local.services {
        let state = match (local.is_deleted, local.is_in_sync, local.registration.is_passing) {
            (true, ..) => "deregistering",
            (_, false, _) => "not yet synced to the catalog",
            (_, _, true) => "passing",
            (_, _, false) => "critical",
        };
        rows.push(Row::new(Text::verbatim(&local.registration.service), state));
    }
    for watch in &client.watches {
        rows.push(Row::new(
            text!("watch on `{query}`", query = Text::verbatim(watch.request.to_string())),
            if watch.failures > 0 { text!("backing off") } else { text!("index {index}", index = watch.index) },
        ));
    }
    let failed = failed_members(world, &client.lan);
    if !failed.is_empty() {
        rows.push(Row::new("failed members", failed));
    }
    for session in client.locks.iter().filter_map(Lock::session_id) {
        rows.push(Row::new("session", session));
    }
    let beliefs = locks::beliefs(world, id, client);
    let (label, role) = match (client.locks.first(), beliefs.first()) {
        (None, _) => (text!("client agent"), "client"),
        (Some(lock), None) if locks::is_delayed(world, &lock.key) => (text!("waiting: lock-delay"), "waiter"),
        (_, None) => (text!("waiting"), "waiter"),
        (_, Some(belief)) => (text!("holds {token}", token = belief.token.as_deref().unwrap_or_default()), "holder"),
    };
    let (endpoint, data) = (Some(client.server), super::data::cached(client));
    NodeView { rows, beliefs, label, role: role.to_owned(), endpoint, data, ..NodeView::default() }
        .with_short_label("agent")
}

fn resource_view(world: &World<Consul>, id: NodeId, resource: &Resource) -> NodeView {
    let token = |token: u64| format!("#{token}");
    let highest = token(resource.fence.highest);
    let mut log = ResourceLog::from_fence(&resource.fence, token, |id| world.roster().name(id));
    log.note = text!("highest token seen: {highest}");
    NodeView {
        label: text!("resource"),
        detail: text!("highest token {highest}"),
        is_idle: !world.has_been_addressed(id),
        resource_log: Some(log),
        data: fence_data(&resource.fence),
        rows: vec![Row::new("highest token", highest)],
        ..NodeView::of_role("resource")
    }
}
