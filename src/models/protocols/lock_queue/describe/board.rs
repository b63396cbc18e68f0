//! The board: the locks, the writes that each resource accepted or rejected, and the broker's queue.

use describe::board::{Cell, Section, Status, TableRow};
use describe::lock_section;
use machines::fence::FencedWrite;
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::ownership::{all_beliefs, queues, token_label};
use crate::LockQueue;
use crate::leased::LeasedLocks;
use crate::node::Node;

const MAX_WRITES_SHOWN: usize = 4;
const MAX_MESSAGES_SHOWN: usize = 3;

/// Returns the sections that all systems with leased locks have: the locks, then each resource.
pub fn sections<S: LeasedLocks>(world: &World<S>) -> Vec<Section> {
    let resources = world.roster().of_kind(NodeKind::Resource).map(|id| writes(world, id));
    let all_free = || Section::table("Locks", &[], Vec::new()).or_else("no lock is held");
    let locks = lock_section(&queues(world), &all_beliefs(world)).unwrap_or_else(all_free);
    [locks].into_iter().chain(resources).collect()
}

fn writes<S: LeasedLocks>(world: &World<S>, id: NodeId) -> Section {
    let config = S::lock_config(world.config());
    let title = text!("Writes to {resource}", resource = Text::verbatim(config.resource_name(id)));
    let columns = ["client", "token", "value", "result"];
    let Some(resource) = world.node(id).and_then(S::resource) else {
        return Section::table(title, &columns, Vec::new()).or_else("the resource is down");
    };
    // Several resources share the space of one.
    let shown = (MAX_WRITES_SHOWN / usize::from(config.resources)).max(2);
    let rows = resource.fence.writes.iter().skip(resource.fence.writes.len().saturating_sub(shown)).map(write_row);
    Section::table(title, &columns, rows.collect())
        .with_note(text!("highest token seen: #{highest}", highest = resource.fence.highest))
        .or_else("no writes")
}

fn write_row(write: &FencedWrite) -> TableRow {
    let result = match (write.is_accepted, write.token < write.highest) {
        (true, false) => Cell::status(Status::Ok, "accepted"),
        (true, true) => Cell::status(Status::Critical, "stale, accepted"),
        (false, _) => Cell::status(Status::Warning, "stale, rejected"),
    };
    TableRow::new([
        Cell::node(NodeId(write.from)),
        Cell::code(token_label(write.token)),
        Cell::code(&write.value),
        result,
    ])
}

/// Returns the oldest messages in the broker's queue, from its disk while it is down.
pub(super) fn broker_queue(world: &World<LockQueue>) -> Section {
    let id = world.config().broker();
    let broker = match world.node(id) {
        Some(Node::Broker(broker)) => Some(broker),
        _ => None,
    };
    let queue = broker.map_or(&world.host(id).disk.stable().queue, |broker| &broker.queue);
    let rows = queue.commands().take(MAX_MESSAGES_SHOWN).map(|(number, command)| {
        let state = if broker.is_some_and(|broker| broker.is_unacked(number)) { "unacked" } else { "ready" };
        let client = Cell::node(NodeId(command.request().client));
        TableRow::new([Cell::code(number), Cell::code(command.name()), client, Cell::text(state)])
            .dimmed_if(broker.is_none())
    });
    Section::table("Broker queue", &["delivery tag", "message", "client", "state"], rows.collect())
        .with_note(text!("{count} queued", count = queue.len()))
        .or_else("empty")
}
