//! The diagram of a write's replicas, and the stories of a lost primary, lost backups and a promotion.

use describe::diagram::{Diagram, Tile, TileRow};
use describe::story::consensus::entry_name;
use describe::story::{Aftermath, Step};
use describe::{Certainty, Datum};
use machines::Machine;
use machines::key_value::KeyValue;
use sim::{NodeId, World};
use text::{Text, text};

use super::{is_primary, server};
use crate::Replication;
use crate::config::{
    BACKUP_JOINED, PROMOTED, SEMI_SYNC_OFF, SUPERSEDED, SUSPECTED, WRITE_COMMITTED, WRITE_REJECTED, WRITES_DISCARDED,
};
use crate::node::Server;
use crate::properties::servers;

type Run<'a> = Aftermath<'a, Replication>;

fn primaries(world: &World<Replication>) -> impl Iterator<Item = &Server> {
    servers(world).filter_map(|id| server(world, id)).filter(|server| is_primary(server))
}

fn last_write(server: &Server) -> String {
    let log = server.journal.log();
    log.get(log.last().index).map(|entry| KeyValue::summarize(&entry.op).to_string()).unwrap_or_default()
}

/// The servers that have a server's last write on disk.
fn copies(world: &World<Replication>, owner: &Server) -> Vec<NodeId> {
    let last = owner.journal.log().last();
    servers(world).filter(|id| last.index > 0 && world.host(*id).disk.stable().log.contains(last)).collect()
}

pub fn diagram(world: &World<Replication>) -> Diagram {
    let needed = usize::from(world.config().required_acks()) + 1;
    let absent = |id| Tile::of_node(world, id, Text::verbatim(Datum::ABSENT), Certainty::Waiting);
    let row = |own: &Server| {
        let copies = copies(world, own);
        let tile = |id| match copies.contains(&id) {
            true => Tile::of_node(world, id, Text::verbatim(last_write(own)), Certainty::Settled),
            false => absent(id),
        };
        let (primary, count) = (world.roster().name(own.me), copies.len());
        let caption = text!("{primary}'s last write: {count} stored. A reply needs {needed}");
        TileRow::new(caption, servers(world).map(tile)).needing(needed)
    };
    if primaries(world).next().is_some() {
        return Diagram::new(primaries(world).map(row));
    }

    let tile = |id| match server(world, id) {
        Some(backup) => Tile::of_node(world, id, Text::verbatim(last_write(backup)), Certainty::InProgress),
        None => absent(id),
    };
    Diagram::new([TileRow::new(text!("No primary. Each backup's last write"), servers(world).map(tile))])
}

pub fn steps(run: &Run<'_>) -> Vec<Step> {
    if let Some(event) = run.first(PROMOTED) {
        return promotion(run, event.node);
    }

    let former = primaries(run.before).filter(|it| run.before.host(it.me).is_up()).max_by_key(|it| it.promotion.number);
    let Some(id) = former.map(|server| server.me) else { return rejoining(run) };
    let lost: Vec<NodeId> = servers(run.world).filter(|backup| run.has_lost(id, *backup)).collect();
    match server(run.world, id).filter(|_| run.world.host(id).is_up()) {
        None => lost_primary(run, id),
        Some(_) if lost.is_empty() => rejoining(run),
        Some(primary) => {
            let text = text!(
                "The primary, {primary}, can no longer copy writes to {backups}",
                primary = run.name(id),
                backups = run.names(&lost)
            );
            let loss = Step::new("backups lost", lost.into_iter().chain([id]), text).while_true();
            [loss].into_iter().chain(next_write(run, primary)).collect()
        }
    }
}

fn lost_primary(run: &Run<'_>, id: NodeId) -> Vec<Step> {
    let text = text!("{fault}, and only a primary accepts writes", fault = run.silence(id));
    let mut steps = vec![Step::new("primary lost", [id], text).while_true()];
    if let Some(event) = run.first(SUSPECTED).filter(|_| primaries(run.world).all(|server| server.me == id)) {
        let text = text!(
            "{backup} misses {primary}'s heartbeats, but cannot tell a crash from a cut link",
            backup = run.name(event.node),
            primary = run.name(id)
        );
        steps.push(Step::new("suspected", [event.node, id], text));

        let text = text!("The backups hold no election, so none takes over by itself");
        let outcome = text!("no writes until you promote a backup or bring {primary} back", primary = run.name(id));
        steps.push(
            Step::new("no failover", servers(run.world).filter(|other| *other != id), text).decisive().ending(outcome),
        );
    }
    steps
}

/// The steps of the first writes after the fault.
fn next_write(run: &Run<'_>, own: &Server) -> Vec<Step> {
    let has_reached = |milestone| run.all(milestone).any(|event| event.node == own.me);
    let (primary, write) = (run.name(own.me), entry_name(&last_write(own)));
    let last = own.journal.log().last();
    let is_new = !run.before.host(own.me).disk.stable().log.contains(last);
    let copies = copies(run.world, own);

    let mut steps = Vec::new();
    if is_new && own.committed < last.index && copies == [own.me] && run.world.config().required_acks() > 0 {
        let text = text!("{primary} stores {write}, but waits for a backup's copy before it answers");
        steps.push(Step::new("waiting", [own.me], text).while_true().decisive());
    }
    if has_reached(SEMI_SYNC_OFF) {
        steps.push(Step::new(
            "fallback",
            [own.me],
            text!("The wait times out, so {primary} goes on without its backups"),
        ));
    }
    if has_reached(WRITE_REJECTED) {
        let text = text!("{primary} has too few backups, so it refuses writes rather than risk losing them");
        steps.push(
            Step::new("refused", [own.me], text)
                .decisive()
                .ending(text!("{primary} accepts no writes until its backups return")),
        );
    }
    if is_new && own.committed == last.index && has_reached(WRITE_COMMITTED) {
        let (count, all) = (copies.len(), run.world.config().server_count());
        let text = text!("{primary} acknowledges {write} with {count} of {all} copies");
        steps.push(Step::new("acknowledged", copies, text).ending(text!("{primary} accepts writes")));
    }
    steps
}

fn promotion(run: &Run<'_>, id: NodeId) -> Vec<Step> {
    let primary = run.name(id);
    let mut steps = vec![
        Step::new(
            "promoted",
            [id],
            text!("{primary} is promoted by command. No vote checks that it is the only primary"),
        )
        .decisive(),
    ];

    let rival =
        primaries(run.world).find(|other| other.me != id && !describe::service::can_talk(run.world, id, other.me));
    if let Some(rival) = rival {
        let text = text!(
            "{old} does not hear of the promotion, and still considers itself the primary",
            old = run.name(rival.me)
        );
        let outcome = text!("{old} and {primary} both act as the primary", old = run.name(rival.me));
        steps.push(Step::new("rival", [rival.me], text).while_true().decisive().with_outcome(outcome));
        steps.extend(next_write(run, rival).into_iter().take(1).map(|step| Step {
            kind: "rival's write",
            is_last: false,
            ..step
        }));
    }
    if let Some(backup) = run.all(BACKUP_JOINED).find(|event| event.node == id).and_then(|event| event.subject()) {
        steps.push(Step::new(
            "joined",
            [backup, id],
            text!("{backup} now copies from {primary}", backup = run.name(backup)),
        ));
    }
    steps.extend(
        server(run.world, id)
            .into_iter()
            .flat_map(|own| next_write(run, own))
            .filter(|step| step.kind == "acknowledged"),
    );
    steps
}

fn rejoining(run: &Run<'_>) -> Vec<Step> {
    let mut steps = Vec::new();
    for event in run.milestones {
        let node = run.name(event.node);
        match (event.milestone, event.subject()) {
            (SUPERSEDED, _) => steps.push(Step::new(
                "superseded",
                [event.node],
                text!("{node} learns of a later promotion, and becomes a backup"),
            )),
            (WRITES_DISCARDED, _) => {
                let text = text!("{node} discards the writes that the new primary does not have");
                steps.push(Step::new("discarded", [event.node], text).decisive());
            }
            (BACKUP_JOINED, Some(backup)) => {
                let text = text!("{backup} now copies from {primary}", backup = run.name(backup), primary = node);
                steps.push(Step::new("joined", [backup, event.node], text));
                let writes = server(run.world, event.node).into_iter().flat_map(|own| next_write(run, own));
                steps.extend(writes.filter(|step| step.kind == "acknowledged"));
            }
            _ => {}
        }
    }
    steps
}
