//! The diagrams of the lock and the broker, and the stories of their faults.

use describe::Certainty;
use describe::diagram::{Diagram, Tile, TileRow};
use describe::story::locks::{self, LockWording};
use describe::story::{Aftermath, Step};
use sim::{NodeId, World};
use text::{Text, text};

use crate::LockQueue;
use crate::config::{GAVE_UP, HELD, LEASE_EXPIRED, OFFER_EXPIRED, RECOVERED};
use crate::node::Node;

const MAX_REQUESTS: usize = 5;

pub fn wording() -> LockWording {
    LockWording::leased(&[
        (LEASE_EXPIRED, locks::lease_expired),
        (OFFER_EXPIRED, |client| text!("{client} does not confirm the grant in time, so it loses its turn")),
    ])
}

fn requests(world: &World<LockQueue>) -> Vec<Tile> {
    let broker = world.config().broker();
    let queue = match world.node(broker) {
        Some(Node::Broker(broker)) => &broker.queue,
        _ => &world.host(broker).disk.stable().queue,
    };
    let tiles = queue.commands().map(|(_, command)| {
        let name = Text::verbatim(command.name().to_lowercase());
        Tile::of_node(world, NodeId(command.request().client), name, Certainty::InProgress)
    });
    tiles.collect()
}

pub(super) fn diagram(world: &World<LockQueue>) -> Diagram {
    let requests = requests(world);
    let caption = text!("Requests inside the broker: {count}", count = requests.len());
    let broker = TileRow::new(caption, requests.into_iter().take(MAX_REQUESTS));
    let Some(mut diagram) = locks::diagram(world) else { return Diagram::new([broker]) };
    diagram.rows.push(TileRow { is_optional: world.host(world.config().server()).is_up(), ..broker });
    diagram
}

pub(super) fn steps(run: &Aftermath<'_, LockQueue>) -> Vec<Step> {
    let (broker, server) = (run.world.config().broker(), run.world.config().server());
    if run.has_lost(broker, server) {
        outage(run, broker, server)
    } else if run.has_regained(broker, server) {
        recovery(run, broker, server)
    } else {
        locks::steps(run, &wording()).unwrap_or_default()
    }
}

fn outage(run: &Aftermath<'_, LockQueue>, broker: NodeId, server: NodeId) -> Vec<Step> {
    let has_broker = run.world.host(broker).is_up();
    let culprit = if has_broker { server } else { broker };
    let text = text!("{fault}, and has no replica. Nobody grants or renews the lock", fault = run.silence(culprit));
    let mut steps = vec![Step::new("outage", [culprit], text).while_true().decisive()];

    if has_broker && requests(run.world).len() > requests(run.before).len() {
        let text = text!("The broker keeps the clients' requests until the lock server takes them");
        steps.push(Step::new("backlog", [broker], text).while_true());
    }

    let outcome = text!("no client gets the lock until {node} is back", node = run.name(culprit));
    if let Some(event) = run.first(GAVE_UP) {
        let text = text!("{client} cannot renew its lease, so it stops using the lock", client = run.name(event.node));
        steps.push(Step::new("gave up", [event.node], text).ending(outcome));
    } else if super::ownership::all_beliefs(run.world).is_empty() && (run.has_told("backlog") || !has_broker) {
        let text = text!("No client is using the lock now, but it cannot be passed on");
        steps.push(Step::new("stalled", run.world.roster().of_kind(sim::NodeKind::Client), text).ending(outcome));
    }
    steps
}

fn recovery(run: &Aftermath<'_, LockQueue>, broker: NodeId, server: NodeId) -> Vec<Step> {
    let mut steps = Vec::new();
    let node = run.name(server);
    if run.first(RECOVERED).is_some() {
        steps.push(Step::new("recovered", [server], text!("{node} reads the holder and the queue from its disk")));
    }
    if matches!(run.world.node(broker), Some(Node::Broker(broker)) if broker.unacked_count() > 0) {
        steps.push(Step::new("delivered", [broker, server], text!("The broker delivers requests to {node} again")));
    }
    if let Some(id) = run.first(HELD).and_then(|event| event.subject()) {
        let client = run.name(id);
        let outcome = text!("{client} got the lock after {time}", time = run.elapsed());
        steps.push(
            Step::new("granted", [id, server], text!("The queue moves again, and {client} gets the lock"))
                .ending(outcome),
        );
    }
    steps
}
