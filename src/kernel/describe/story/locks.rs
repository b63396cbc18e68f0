//! The steps and the diagram of a lock that expires, and of the resource that checks its fencing tokens.

use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::consensus::RESUMED;
use super::{Aftermath, Step};
use crate::diagram::{Diagram, Tile, TileRow};
use crate::service::can_talk;
use crate::{Admission, Certainty, Describe, Holder, LockView, ResourceWrite};

const MAX_WRITES: usize = 3;
const SILENT: &str = "silent client";
const EXPIRED: &str = "expired";

/// The parts of the story that depend on the system.
pub struct LockWording {
    /// Pairs each milestone by which the servers take a lock away with the sentence about it, given the client.
    pub expiries: &'static [(&'static str, SentenceAbout)],
    /// The renewal that an unresponsive holder misses.
    pub renewal: Text,
    /// The sentence for the handover to the next client, given its name and token.
    pub handover: fn(&str, Text) -> Text,
}

pub type SentenceAbout = fn(&str) -> Text;

impl LockWording {
    /// The wording for a lease and a queue.
    pub fn leased(expiries: &'static [(&'static str, SentenceAbout)]) -> LockWording {
        LockWording {
            expiries,
            renewal: text!("it cannot renew its lease"),
            handover: |client, token| text!("{client} gets the lock next, with the higher token {token}"),
        }
    }
}

pub fn lease_expired(client: &str) -> Text {
    text!("{client}'s lease runs out, so the server takes its claim away without asking")
}

/// Returns `None` unless a holder or a waiter has fallen silent, or a former holder is back.
pub fn steps<P: Describe>(run: &Aftermath<'_, P>, wording: &LockWording) -> Option<Vec<Step>> {
    let locks = P::locks(run.world);
    if locks.is_empty() {
        return None;
    }

    let has_fallen_silent = |id: &NodeId| is_silent(run.world, *id) && !is_silent(run.before, *id);
    let silent = run.actors(SILENT).map(|actors| actors[0]);
    let Some(client) = silent.or_else(|| locks.iter().flat_map(queue).find(has_fallen_silent)) else {
        let mut clients = run.world.roster().of_kind(NodeKind::Client);
        let stale =
            clients.find(|id| is_stale(run.before, *id) && is_silent(run.before, *id) && !is_silent(run.world, *id))?;
        return Some(stale_holder(run, stale));
    };

    if let Some(lock) = locks.iter().find(|lock| queue(lock).any(|id| id == client)).filter(|_| !run.has_told(EXPIRED))
    {
        return Some(silent_client(run, lock, client, wording));
    }

    let mut expiries = wording.expiries.iter();
    let (expiry, sentence) = expiries.find_map(|(milestone, sentence)| Some((run.first(milestone)?, sentence)))?;
    let mut steps = vec![Step::new(EXPIRED, [client, expiry.node], sentence(run.name(client))).decisive()];

    let former = P::locks(run.before).into_iter().find(|lock| queue(lock).any(|id| id == client));
    let lock = locks.iter().find(|lock| former.as_ref().is_none_or(|former| former.resource == lock.resource))?;
    steps.extend(handover(run, lock, client, wording));
    if !is_silent(run.world, client) {
        steps.extend(stale_holder(run, client));
    }
    Some(steps)
}

/// Adds to the end of a cluster's story that the holder has kept its lock, if it has.
pub fn with_kept_lock<P: Describe>(run: &Aftermath<'_, P>, mut steps: Vec<Step>) -> Vec<Step> {
    let holder = |world| P::locks(world).into_iter().flat_map(|lock| lock.holders).next().map(|it| (it.name, it.token));
    if let Some(outcome) = steps.iter_mut().find(|step| step.kind == RESUMED).and_then(|step| step.outcome.as_mut())
        && let Some((client, _)) = holder(run.world).filter(|now| holder(run.before).as_ref() == Some(now))
    {
        *outcome =
            text!("{outcome}; {client} kept the lock, because it is in the replicated log", outcome = outcome.clone());
    }
    steps
}

/// The clients of a lock, starting with its holders.
fn queue(lock: &LockView) -> impl Iterator<Item = NodeId> {
    lock.holders.iter().map(|holder| holder.node).chain(lock.waiters.iter().map(|waiter| waiter.node)).flatten()
}

/// Whether a client is stopped, or reaches none of the servers that work.
fn is_silent<P: Describe>(world: &World<P>, client: NodeId) -> bool {
    let serving = P::service(world).serving;
    !world.host(client).is_up() || !serving.is_empty() && !serving.iter().any(|id| can_talk(world, client, *id))
}

fn is_stale<P: Describe>(world: &World<P>, client: NodeId) -> bool {
    P::node_view(world, client).beliefs.iter().any(|belief| belief.certainty == Certainty::Uncertain)
}

fn silent_client<P: Describe>(run: &Aftermath<'_, P>, lock: &LockView, id: NodeId, wording: &LockWording) -> Vec<Step> {
    let client = run.name(id);
    if !is_silent(run.world, id) {
        let text = text!("{client} is back before the servers have given up on it");
        return vec![Step::new("in time", [id], text).ending(text!("{client} kept its place"))];
    }

    let is_first = |lock: &LockView| lock.holders.iter().any(|holder| holder.node == Some(id));
    let fault = run.silence(id);
    if P::locks(run.before).iter().any(is_first) {
        let text = text!("{fault} while it holds the lock, so {renewal}", renewal = wording.renewal);
        return vec![Step::new(SILENT, [id], text).while_true()];
    }

    let text = text!("{fault}, but keeps its place in the lock's queue");
    let mut steps = vec![Step::new(SILENT, [id], text).while_true()];
    if is_first(lock) {
        let text = text!("{client}'s turn comes, but it does not hear of it. Nobody can use the lock");
        steps.push(Step::new("missed turn", [id], text).while_true());
    }
    steps
}

fn handover<P: Describe>(
    run: &Aftermath<'_, P>,
    lock: &LockView,
    former: NodeId,
    wording: &LockWording,
) -> Option<Step> {
    let Holder { name: client, node: Some(id), token, certainty: Certainty::Settled, .. } = lock.holders.first()?
    else {
        return None;
    };
    let has_held = P::locks(run.before)
        .iter()
        .flat_map(|lock| &lock.holders)
        .any(|old| (old.node, &old.token) == (Some(*id), token));
    if has_held || P::node_view(run.world, *id).beliefs.is_empty() {
        return None;
    }

    let text = (wording.handover)(client, Text::verbatim(token.as_deref().unwrap_or_default()));
    let outcome = text!("{client} got the lock after {time}", time = run.elapsed());
    // A former holder that does not know yet may still write.
    Some(Step { is_last: !is_stale(run.world, former), ..Step::new("handover", [*id], text).with_outcome(outcome) })
}

fn stale_holder<P: Describe>(run: &Aftermath<'_, P>, id: NodeId) -> Vec<Step> {
    let (world, client) = (run.world, run.name(id));
    for target in world.roster().of_kind(NodeKind::Resource) {
        let resource = run.name(target);
        if world.network().in_flight(id, target).next().is_some() {
            let text = text!("{client} is back, and sends its write with the token of the lock that it has lost");
            return vec![Step::new("late write", [id, target], text)];
        }

        let is_written = run.actors("late write").is_some_and(|actors| actors[1] == target);
        let Some(write) = is_written.then(|| writes(world, target).pop()).flatten() else { continue };
        let token = Text::verbatim(&write.label);
        let text = match write.admission {
            Admission::Rejected => text!("{resource} has already seen a higher token, so it refuses {token}"),
            Admission::Violation => text!("{resource} does not check the old token {token}, and overwrites newer data"),
            Admission::Accepted => text!("{resource} has not seen a higher token yet, so it accepts {token}"),
        };
        let outcome = match write.admission {
            Admission::Rejected => text!("{client}'s late write was refused"),
            _ => text!("{client}'s late write was accepted"),
        };
        return vec![Step::new("fenced", [target, id], text).decisive().ending(outcome)];
    }

    if is_stale(world, id) {
        let text = text!("{client} is back, and still believes that it holds the lock");
        return vec![Step::new("unaware", [id], text).while_true()];
    }
    let text = text!("{client} finds out that its claim has expired");
    vec![Step::new("aware", [id], text).ending(text!("{client} must ask for the lock again"))]
}

fn writes<P: Describe>(world: &World<P>, resource: NodeId) -> Vec<ResourceWrite> {
    P::node_view(world, resource).resource_log.map(|log| log.writes).unwrap_or_default()
}

/// Shows the first lock's queue in the first row, and then the writes to its resource. `None` if no lock has been used.
pub fn diagram<P: Describe>(world: &World<P>) -> Option<Diagram> {
    let lock = P::locks(world).into_iter().next()?;
    let resource =
        world.roster().of_kind(NodeKind::Resource).find(|id| P::node_view(world, *id).resource_log.is_some());
    let rows = [queue_row(&lock)].into_iter().chain(resource.map(|id| write_row(&writes(world, id))));
    Some(Diagram { shows_lock: true, ..Diagram::new(rows) })
}

fn queue_row(lock: &LockView) -> TileRow {
    let holders = lock.holders.iter().map(|holder| {
        let token = Text::verbatim(holder.token.as_deref().unwrap_or_default());
        let detail = match (holder.certainty, holder.node) {
            (Certainty::Settled, _) => text!("holds {token}"),
            (_, Some(_)) => text!("granted {token}"),
            (_, None) => Text::default(),
        };
        Tile {
            node: holder.node,
            gauge: holder.gauge.clone(),
            ..Tile::new(Text::verbatim(&holder.name), detail, holder.certainty)
        }
    });
    let free = lock.holders.is_empty().then(|| Tile::new(text!("free"), Text::default(), Certainty::Waiting));
    let waiters = lock.waiters.iter().map(|waiter| Tile {
        node: waiter.node,
        arrow: Some(Text::default()),
        ..Tile::new(Text::verbatim(&waiter.name), text!("waits"), Certainty::InProgress)
    });

    let caption = text!("Lock on {resource}: holder and queue", resource = Text::verbatim(&lock.resource));
    TileRow { is_queue: true, ..TileRow::new(caption, holders.chain(free).chain(waiters)) }
}

fn write_row(writes: &[ResourceWrite]) -> TileRow {
    let tile = |write: &ResourceWrite| {
        let (detail, certainty) = match write.admission {
            Admission::Accepted => (text!("accepted"), Certainty::InProgress),
            Admission::Rejected => (text!("too old: refused"), Certainty::Rejected),
            Admission::Violation => (text!("old, yet accepted"), Certainty::Settled),
        };
        Tile {
            is_harmful: write.admission == Admission::Violation,
            ..Tile::new(Text::verbatim(&write.label), detail, certainty)
        }
    };
    let newest = &writes[writes.len().saturating_sub(MAX_WRITES)..];
    TileRow::new(text!("Tokens of the writes to the resource"), newest.iter().map(tile))
}
