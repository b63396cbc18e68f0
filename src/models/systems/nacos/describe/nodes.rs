//! A node's label on the stage and its rows in the inspector.

use describe::{NodeView, Row};
use raft::describe::nodes::{disk_view, server_view};
use sim::{NodeId, World};
use text::{Text, text};

use super::{data, locks, uses_raft};
use crate::client::Client;
use crate::client::locks::Lock;
use crate::client::registrations::Registration;
use crate::disk::Configurations;
use crate::naming::ServiceInfo;
use crate::server::Server;
use crate::{Nacos, Node, Role};

pub fn node_view(world: &World<Nacos>, id: NodeId) -> NodeView {
    let view = base_view(world, id);
    if hides_raft(world, id) { without_raft(world, id, view) } else { view }
}

fn hides_raft(world: &World<Nacos>, id: NodeId) -> bool {
    world.roster().get(id).role == Role::Server && !uses_raft(world)
}

/// Includes the Raft role that [`without_raft`] hides.
pub fn condition_label(world: &World<Nacos>, id: NodeId) -> Text {
    let description = base_view(world, id).description();
    if hides_raft(world, id) { Text::clauses([node_view(world, id).label, description]) } else { description }
}

/// Hides a server's Raft state, which has no effect on ephemeral instances. Scripts can still refer to it.
fn without_raft(world: &World<Nacos>, id: NodeId, view: NodeView) -> NodeView {
    let NodeView { label, detail, role, rows, .. } = view;
    let label = if matches!(world.node(id), Some(Node::Server(_))) { text!("server") } else { label };
    NodeView { label, detail, role, rows, ..NodeView::default() }
}

fn base_view(world: &World<Nacos>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Server(server)) => nacos_server_view(world, server),
        Some(Node::Client(client)) => services::describe::node_view(world, id, client_view(world, id, client)),
        Some(Node::Starting(_)) => NodeView { label: "starting".into(), ..disk_view(world, id) },
        Some(Node::Mysql(mysql)) => {
            let data = data::configurations(&mysql.rows).collect();
            NodeView { rows: configuration_rows(&mysql.rows).collect(), data, ..NodeView::of_role("mysql") }
        }
        None => match world.roster().get(id).role {
            Role::Server => disk_view(world, id),
            Role::Mysql => NodeView::of_role("mysql"),
            Role::Client => NodeView::of_role("client"),
            Role::Service(role) => services::describe::role_view(role),
        },
    }
}

fn configuration_rows(configurations: &Configurations) -> impl Iterator<Item = Row> {
    configurations.iter().map(|(key, value)| Row::new(Text::verbatim(format!("{key} =")), Text::data(value)))
}

fn nacos_server_view(world: &World<Nacos>, server: &Server) -> NodeView {
    let mut view = server_view(world, &server.raft);
    let mut rows: Vec<Row> = Vec::new();
    for (service, instances) in &server.registry.services {
        rows.push(Row::new(Text::verbatim(service), instances.len()));
    }
    rows.extend(configuration_rows(&server.configurations));
    rows.extend(distro::describe::rows(world, &server.distro));
    rows.append(&mut view.rows);
    let all: usize = server.registry.services.values().map(Vec::len).sum();
    let queues = if server.raft.is_leader() { locks::queues_at(world, server) } else { Vec::new() };
    let detail = match all {
        _ if server.is_stopping => text!("shutting down"),
        1 => text!("1 instance"),
        _ => text!("{all} instances"),
    };
    NodeView { detail, queues, rows, ..view }
}

pub fn registration_state(registration: &Registration) -> Text {
    match (registration.is_expected, registration.is_registered) {
        (true, false) => text!("registering"),
        (true, true) => text!("registered"),
        (false, _) => text!("deregistering"),
    }
}

fn client_view(world: &World<Nacos>, id: NodeId, client: &Client) -> NodeView {
    let link = if client.connections.contains(&client.server) { "connected to" } else { "target server" };
    let mut rows = vec![Row::new(link, Text::data(world.roster().name(client.server)))];
    if world.config().is_grpc {
        rows.push(Row::new("client status", Text::verbatim(client.rpc.status.name())));
    }
    for registration in &client.registrations {
        rows.push(Row::new(Text::verbatim(&registration.service), registration_state(registration)));
    }
    for subscription in &client.subscriptions {
        let cached = subscription.cached.as_ref().map_or_else(|| text!("not received yet"), ServiceInfo::text);
        rows.push(Row::new(Text::verbatim(format!("{} =", subscription.service)), cached));
    }
    rows.extend(configuration_rows(&client.snapshot));
    for listener in client.listeners.iter().filter(|listener| !client.snapshot.contains_key(&listener.key)) {
        rows.push(Row::new(Text::verbatim(format!("{} =", listener.key)), text!("not found")));
    }
    let beliefs = locks::beliefs(world, client, id);
    let is_waiting = client.locks.iter().any(Lock::is_awaited);
    let role = if is_waiting {
        "waiter"
    } else if beliefs.is_empty() {
        "client"
    } else {
        "holder"
    };
    let label = match (client.registrations.is_empty(), client.subscriptions.is_empty()) {
        (false, _) => text!("provider"),
        (true, false) => text!("consumer"),
        (true, true) => text!("client"),
    };
    let (endpoint, data) = (Some(client.server), data::cached(client));
    NodeView { label, role: role.to_owned(), beliefs, rows, endpoint, data, ..NodeView::default() }
}
