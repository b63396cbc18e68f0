//! One node: what stands at it and in the inspector.

use describe::{NodeView, Row, Strip};
use raft::describe::nodes::{disk_view, server_view};
use raft::replicated::leader;
use sim::{NodeId, World};
use swim::Status;
use swim::describe::nodes::{accusations, detail};
use text::{Text, text};

use super::locks;
use crate::client::Client;
use crate::resource::Resource;
use crate::server::Server;
use crate::{Consul, Node, Role};

/// Keys that the inspector lists.
const KEYS: usize = 8;

pub fn view(world: &World<Consul>, id: NodeId) -> NodeView {
    let mut view = by_role(world, id);
    let member = |id| world.node(id).and_then(Node::member);
    if let Some(own) = member(id) {
        view.streams.extend(accusations(own, world.roster().ids().filter_map(member)));
        if view.detail.is_empty() {
            view.detail = detail(world, own);
        }
    }
    view
}

fn by_role(world: &World<Consul>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Server(server)) => member_view(world, server),
        Some(Node::Client(client)) => services::describe::view(world, id, client_view(world, id, client)),
        Some(Node::Resource(resource)) => resource_view(world, resource),
        None => match world.roster().get(id).role {
            Role::Server => disk_view(world, id),
            Role::Client => plain("client"),
            Role::Resource => plain("resource"),
            Role::Service(role) => services::describe::plain(role),
        },
    }
}

fn plain(role: &'static str) -> NodeView {
    NodeView { label: role.into(), role: role.to_owned(), ..NodeView::default() }
}

/// Whom gossip takes for gone without a farewell.
fn failed(world: &World<Consul>, member: &swim::Agent) -> String {
    let everyone = world.roster().ids().filter(|id| id.0 < world.config().gossip.agents);
    let failed = everyone.filter(|id| member.peer(*id).status == Status::Failed);
    failed.map(|id| world.roster().name(id)).collect::<Vec<_>>().join(" ")
}

fn member_view(world: &World<Consul>, server: &Server) -> NodeView {
    let store = &server.raft.machine;
    let mut view = server_view(world, &server.raft);
    let mut rows = vec![Row::new("index", store.index)];
    rows.extend(store.keys.iter().take(KEYS).map(|(key, entry)| Row::new(format!("{key} ="), entry.value.clone())));
    let failed = failed(world, &server.member);
    if !failed.is_empty() {
        rows.push(Row::new("failed members", failed));
    }
    rows.append(&mut view.rows);
    let leads = leader(world).is_some_and(|leader| leader.me == server.raft.me);
    NodeView { rows, queues: if leads { locks::queues(world, server) } else { Vec::new() }, ..view }
}

fn client_view(world: &World<Consul>, id: NodeId, client: &Client) -> NodeView {
    let link = if client.is_connected { "connected to" } else { "server (not connected)" };
    let mut rows = vec![Row::new(link, Text::data(world.roster().name(client.home)))];
    for local in &client.registrations {
        let state = match (local.is_wanted, local.is_known, local.registration.is_passing) {
            (false, ..) => "deregistering",
            (_, false, _) => "not yet synced to the catalog",
            (_, _, true) => "passing",
            (_, _, false) => "critical",
        };
        rows.push(Row::new(Text::verbatim(&local.registration.service), state));
    }
    for follower in &client.followers {
        rows.push(Row::new(
            text!("watch on `{query}`", query = Text::verbatim(follower.request.to_string())),
            text!("index {index}", index = follower.index),
        ));
    }
    let failed = failed(world, &client.member);
    if !failed.is_empty() {
        rows.push(Row::new("failed members", failed));
    }
    if let Some(session) = client.session.id {
        rows.push(Row::new("session", session));
    }
    let beliefs = locks::beliefs(world, id, client);
    let (label, role) = match (client.locks.first(), beliefs.first()) {
        (None, _) => (text!("client"), "client"),
        (Some(lock), None) if locks::is_delayed(world, &lock.name) => (text!("waiting: lock-delay"), "waiter"),
        (_, None) => (text!("waiting"), "waiter"),
        (_, Some(belief)) => (text!("holds {token}", token = belief.token.as_deref().unwrap_or_default()), "holder"),
    };
    NodeView { rows, beliefs, label, role: role.to_owned(), ..NodeView::default() }
}

fn resource_view(world: &World<Consul>, resource: &Resource) -> NodeView {
    let token = |token: u64| format!("#{token}");
    let highest = token(resource.fence.highest);
    let mut strip = Strip::of(&resource.fence, token, |id| world.roster().name(id));
    strip.note = text!("highest token seen: {highest}");
    NodeView {
        label: text!("highest token {highest}"),
        strip: Some(strip),
        rows: vec![Row::new("highest token", highest)],
        ..plain("resource")
    }
}
