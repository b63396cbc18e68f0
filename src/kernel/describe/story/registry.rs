//! The steps and the diagram of a value that clients watch, such as a service's instances.

use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::{Aftermath, Step};
use crate::diagram::{Diagram, Tile, TileRow};
use crate::service::can_talk;
use crate::{Certainty, Datum, Describe};

/// The copies of one key.
pub struct Copies {
    pub key: Text,
    pub servers: Vec<(NodeId, String)>,
    pub watchers: Vec<(NodeId, String)>,
}

impl Copies {
    /// Follows the first key on a client's card, or else on a server's.
    pub fn of<P: Describe>(world: &World<P>) -> Option<Copies> {
        let clients = world.roster().of_kind(NodeKind::Client).map(|id| (id, P::node_view(world, id).data));
        let clients: Vec<(NodeId, Vec<Datum>)> = clients.collect();
        let servers = P::replica_data(world);
        let key = clients.iter().chain(&servers).find_map(|(_, data)| data.first())?.key.clone();

        let value = |data: &[Datum]| data.iter().find(|datum| datum.key == key).map(|datum| datum.value.clone());
        // A full card may have no space for the key. Otherwise the server does not have it.
        let stored = |data: &[Datum]| value(data).or((data.len() < crate::MAX_DATA).then(|| Datum::ABSENT.to_owned()));
        Some(Copies {
            servers: servers.iter().filter_map(|(id, data)| Some((*id, stored(data)?))).collect(),
            watchers: clients.iter().filter_map(|(id, data)| Some((*id, value(data)?))).collect(),
            key,
        })
    }

    /// Fills the copies that agree with the leader, or else with all servers.
    pub fn diagram<P: Describe>(&self, world: &World<P>) -> Diagram {
        let leader = P::leader(world).filter(|_| P::uses_leader(world)).map(|(id, _)| id);
        let common = self.servers.first().filter(|(_, value)| self.servers.iter().all(|(_, other)| other == value));
        let usual = self.servers.iter().find(|(id, _)| Some(*id) == leader).or(common);
        let tile = |(id, value): &(NodeId, String)| {
            let is_usual = usual.is_some_and(|(_, usual)| usual == value);
            Tile::of_node(
                world,
                *id,
                value_text(value),
                if is_usual { Certainty::Settled } else { Certainty::Uncertain },
            )
        };

        let key = &self.key;
        Diagram::new([
            TileRow::new(text!("The servers' copies of {key}"), self.servers.iter().map(tile)),
            TileRow::new(text!("The watchers' copies"), self.watchers.iter().map(tile)),
        ])
    }
}

/// Formats a value, which may be an empty list or a deleted key.
pub fn value_text(value: &str) -> Text {
    if value == Datum::ABSENT { text!("none") } else { Text::verbatim(value) }
}

/// The nodes among `copies` whose list has an instance.
pub fn listing(copies: &[(NodeId, String)], instance: &str) -> Vec<NodeId> {
    copies.iter().filter(|(_, list)| list.split(' ').any(|name| name == instance)).map(|(id, _)| *id).collect()
}

/// Tells how a silent instance leaves the lists; `None` if there is none. `detection` returns the steps up to its removal.
pub fn lost_instance<P: Describe>(
    run: &Aftermath<'_, P>,
    detection: impl Fn(NodeId) -> Vec<Step>,
) -> Option<Vec<Step>> {
    let is_silent =
        |world: &World<P>, id| !world.roster().of_kind(NodeKind::Server).any(|server| can_talk(world, id, server));
    let mut clients = run.world.roster().of_kind(NodeKind::Client);
    let id = clients.find(|id| is_silent(run.world, *id) && !is_silent(run.before, *id))?;
    let instance = run.name(id);
    let before = Copies::of(run.before).filter(|copies| !listing(&copies.servers, instance).is_empty())?;

    let (servers, watchers) = Copies::of(run.world).map(|now| (now.servers, now.watchers)).unwrap_or_default();
    let outdated = listing(&servers, instance);
    let mut steps = Vec::new();
    if !outdated.is_empty() {
        let text = text!(
            "{fault}, but the servers do not know, and still list it for {service}",
            fault = run.silence(id),
            service = before.key
        );
        steps.push(Step::new("still listed", outdated.iter().copied().chain([id]), text).while_true());
    }
    steps.extend(detection(id));

    let others: Vec<_> = watchers.into_iter().filter(|(watcher, _)| *watcher != id).collect();
    let outcome = text!("{instance} stayed listed for {time}", time = run.elapsed());
    match others.first() {
        _ if !outdated.is_empty() || !listing(&others, instance).is_empty() => {}
        Some((watcher, _)) => {
            let text = text!(
                "{watcher} watches {service}, so it is sent the new list, without {instance}",
                watcher = run.name(*watcher),
                service = before.key
            );
            steps.push(Step::new("notified", [*watcher], text).ending(outcome));
        }
        None => {
            let text = text!("The change has reached every running server, so none lists {instance}");
            steps.push(Step::new("unlisted", servers.iter().map(|(id, _)| *id), text).ending(outcome));
        }
    }
    Some(steps)
}
