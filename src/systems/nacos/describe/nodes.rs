//! One node: what stands at it and in the inspector.

use describe::{NodeView, Row};
use raft::describe::nodes::{disk_view, server_view};
use sim::{NodeId, World};
use text::{Text, text};

use super::locks;
use crate::client::Client;
use crate::naming::Listing;
use crate::server::Server;
use crate::{Nacos, Node, Role};

pub fn view(world: &World<Nacos>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Server(server)) => server_with_clients(world, server),
        Some(Node::Client(client)) => services::describe::view(world, id, client_view(world, id, client)),
        None => match world.roster().get(id).role {
            Role::Server => disk_view(world, id),
            Role::Client => plain("client"),
            Role::Service(role) => services::describe::plain(role),
        },
    }
}

fn plain(role: &'static str) -> NodeView {
    NodeView { label: role.into(), role: role.to_owned(), ..NodeView::default() }
}

fn server_with_clients(world: &World<Nacos>, server: &Server) -> NodeView {
    let mut view = server_view(world, &server.raft);
    let mut rows: Vec<Row> = Vec::new();
    for (service, instances) in &server.naming.views {
        rows.push(Row::new(Text::verbatim(service), instances.len()));
    }
    for (key, value) in &server.configurations {
        rows.push(Row::new(format!("{key} ="), Text::data(value)));
    }
    rows.extend(distro::describe::rows(world, &server.distro));
    rows.append(&mut view.rows);
    let all: usize = server.naming.views.values().map(Vec::len).sum();
    let queues = if server.raft.is_leader() { locks::queues(world, server) } else { Vec::new() };
    let detail = if all == 1 { text!("1 instance") } else { text!("{all} instances") };
    NodeView { detail, queues, rows, ..view }
}

fn client_view(world: &World<Nacos>, id: NodeId, client: &Client) -> NodeView {
    let link = if client.is_connected { "connected to" } else { "target server" };
    let mut rows = vec![Row::new(link, Text::data(world.roster().name(client.home)))];
    for one in &client.publications {
        let state = match (one.is_wanted, one.is_known) {
            (true, false) => "registering",
            (true, true) => "registered",
            (false, _) => "deregistering",
        };
        rows.push(Row::new(Text::verbatim(&one.service), state));
    }
    for followed in &client.followed {
        let known = followed.listing.as_ref().map_or_else(|| text!("not received yet"), Listing::text);
        rows.push(Row::new(Text::verbatim(format!("{} =", followed.service)), known));
    }
    for listened in &client.listened {
        let value = listened.value.as_ref().map_or_else(|| text!("not found"), Text::data);
        rows.push(Row::new(format!("{} =", listened.key), value));
    }
    let beliefs = locks::beliefs(world, client, id);
    let waits = client.locks.len() > beliefs.len();
    let role = if waits {
        "waiter"
    } else if beliefs.is_empty() {
        "client"
    } else {
        "holder"
    };
    NodeView { role: role.to_owned(), beliefs, rows, ..plain("client") }
}
