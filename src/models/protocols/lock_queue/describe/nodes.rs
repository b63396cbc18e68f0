//! Node views for the stage and the inspector.

use describe::{Datum, NodeView, Row};
use sim::{NodeId, World};
use text::{Text, text};

use super::ownership::queues;
use super::shared_views::{client_view, lessor_gauges, resource_data, resource_view, table_rows};
use crate::broker::Broker;
use crate::node::Node;
use crate::server::Server;
use crate::{LockQueue, Role};

pub fn view(world: &World<LockQueue>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Client(client)) => client_view(world, id, client),
        Some(Node::Broker(broker)) => broker_view(broker),
        Some(Node::Server(server)) => server_view(world, id, server),
        Some(Node::Resource(resource)) => resource_view(world, id, resource),
        None => disk_view(world, id),
    }
}

fn broker_view(broker: &Broker) -> NodeView {
    let (stored, unacked) = (broker.queue.len(), broker.unacked_count());
    let label = match stored {
        0 => text!("broker"),
        1 => text!("broker, 1 queued"),
        count => text!("broker, {count} queued"),
    };
    let mut rows = vec![
        Row::new("consumer", if broker.consumer.is_some() { "connected" } else { "none" }),
        Row::new("unacked", unacked),
        Row::new("ready", stored.saturating_sub(unacked)),
    ];
    rows.extend(
        broker
            .queue
            .commands()
            .take(6)
            .map(|(_, command)| Row::new(Text::verbatim(command.name()), Text::data(command.request()))),
    );
    NodeView {
        hidden_label: label,
        rows,
        data: vec![Datum::labelled(text!("messages"), stored)],
        ..NodeView::of_role("broker")
    }
}

fn server_view(world: &World<LockQueue>, id: NodeId, server: &Server) -> NodeView {
    let mut rows = table_rows(world, &server.table);
    rows.push(Row::new("broker", if server.is_consuming { "connected" } else { "reconnecting" }));
    NodeView {
        label: text!("lock server"),
        hidden_label: if server.is_consuming { "lock server" } else { "lock server, no broker" }.into(),
        role: "server".to_owned(),
        gauges: lessor_gauges(world, id),
        rows,
        queues: queues(world),
        ..NodeView::default()
    }
}

/// Returns the view of a crashed node, from its disk.
fn disk_view(world: &World<LockQueue>, id: NodeId) -> NodeView {
    let stable = world.host(id).disk.stable();
    let (role, label, rows) = match world.roster().get(id).role {
        Role::Client => ("client", text!("client"), vec![Row::new("incarnation", stable.incarnation)]),
        Role::Broker => ("broker", text!("broker"), vec![Row::new("messages on disk", stable.queue.len())]),
        Role::Server => (
            "server",
            text!("lock server"),
            vec![Row::new("last token on disk", format!("#{}", stable.table.last_token()))],
        ),
        Role::Resource => {
            let rows = vec![Row::new("highest token on disk", format!("#{}", stable.resource.highest))];
            ("resource", Text::verbatim(world.config().resource_name(id)), rows)
        }
    };
    let view = NodeView { label, role: role.to_owned(), rows, ..NodeView::default() };
    match world.roster().get(id).role {
        Role::Client => NodeView { endpoint: Some(world.config().broker()), ..view },
        Role::Broker => NodeView { data: vec![Datum::labelled(text!("messages"), stable.queue.len())], ..view },
        Role::Server => view,
        Role::Resource => {
            NodeView { data: resource_data(stable.resource.value.as_ref()), ..view }.with_short_label("resource")
        }
    }
}
