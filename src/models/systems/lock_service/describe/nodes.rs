//! Node views for the stage and the inspector.

use describe::{NodeView, Row};
use lock_queue::describe::ownership::queues;
use lock_queue::describe::shared_views::{client_view, lessor_gauges, resource_data, resource_view, table_rows};
use lock_queue::leased::LeasedLocks;
use sim::{NodeId, World};
use text::{Text, text};
use zab::describe::cluster::role_summary;
use zab::describe::log::log_view;
use zab::describe::nodes::{gauge_label, with_election};
use zab::describe::{committed_label, epoch};

use crate::properties::leader;
use crate::server::Server;
use crate::{LockService, Node, Role, Timer};

pub fn view(world: &World<LockService>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Client(client)) => client_view(world, id, &client.inner),
        Some(Node::Server(server)) => server_view(world, id, server),
        Some(Node::Resource(resource)) => resource_view(world, id, resource),
        None => disk_view(world, id),
    }
}

fn server_view(world: &World<LockService>, id: NodeId, server: &Server) -> NodeView {
    let name = |id: NodeId| world.roster().name(id);
    let newest = leader(world).map_or(0, |(_, number)| number);
    let number = server.zab.epoch();
    let has_stale_epoch = number < newest;
    let (label, role, role_style) = role_summary(&server.zab, number, has_stale_epoch, &name);
    let is_lessor = <LockService as LeasedLocks>::lessor_node(world) == Some(id);
    let mut rows = table_rows(world, &server.zab.machine);
    rows.push(Row::new("last applied zxid", Text::data(server.zab.applied.zxid)));
    let zab_gauges = describe::gauges(world, id, |timer| match timer {
        Timer::Zab(timer) => gauge_label(timer),
        Timer::Lock(_) => None,
    });
    let view = NodeView {
        label,
        role: role.to_owned(),
        role_style,
        epoch: Some(epoch(number)),
        has_stale_epoch,
        gauges: if is_lessor { lessor_gauges(world, id) } else { zab_gauges },
        queues: if is_lessor { queues(world) } else { Vec::new() },
        last: Some(server.zab.journal.log().last().zxid.to_string()),
        committed: committed_label(&server.zab),
        log: Some(log_view(&server.zab)),
        rows,
        ..NodeView::default()
    };
    with_election(world, &server.zab, view)
}

/// Returns the view of a crashed node, from its disk.
fn disk_view(world: &World<LockService>, id: NodeId) -> NodeView {
    let stable = world.host(id).disk.stable();
    let (role, label, row) = match world.roster().get(id).role {
        Role::Client => ("client", text!("client"), Row::new("incarnation", stable.locks.incarnation)),
        Role::Server => ("server", text!("server"), Row::new("last logged zxid", Text::data(stable.zab.last().zxid))),
        Role::Resource => {
            let row = Row::new("highest token on disk", format!("#{}", stable.locks.resource.highest));
            ("resource", Text::verbatim(world.config().locks.resource_name(id)), row)
        }
    };
    let data = resource_data(stable.locks.resource.value.as_ref());
    NodeView { hidden_label: label, rows: vec![row], data, ..NodeView::of_role(role) }
}
