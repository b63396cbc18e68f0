//! The diagrams and stories of watches and locks.

use describe::diagram::Diagram;
use describe::service::can_talk;
use describe::story::locks::{self, LockWording};
use describe::story::registry::Copies;
use describe::story::{Aftermath, Step, subject_or_cluster};
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::{clients, newest_member};
use crate::Etcd;
use crate::client::watch::{Watch, WatchKind};
use crate::config::LEASE_EXPIRED;

pub fn diagram(world: &World<Etcd>) -> Diagram {
    let watched = || Copies::of(world).filter(|copies| !copies.watchers.is_empty()).map(|copies| copies.diagram(world));
    raft::describe::story::diagram(world, || locks::diagram(world).or_else(watched))
}

pub fn steps(run: &Aftermath<'_, Etcd>) -> Vec<Step> {
    let wording = LockWording::leased(&[(LEASE_EXPIRED, locks::lease_expired)]);
    let watcher = || {
        clients(run.world).find_map(|(id, client)| {
            watcher_steps(run, id, client.watches.iter().find(|watch| watch.kind == WatchKind::Plain)?)
        })
    };
    subject_or_cluster(locks::steps(run, &wording).or_else(watcher), raft::describe::story::steps(run))
}

/// Returns `None` unless the watcher has lost or regained all members.
fn watcher_steps(run: &Aftermath<'_, Etcd>, id: NodeId, watch: &Watch) -> Option<Vec<Step>> {
    let is_connected = |world: &World<Etcd>| world.roster().of_kind(NodeKind::Server).any(|it| can_talk(world, id, it));
    let member = newest_member(run.world).filter(|_| is_connected(run.before) != is_connected(run.world))?;
    let missed = member.raft.machine.key_values_in(&watch.keys).find(|pair| pair.mod_revision >= watch.next_revision);
    let client = run.name(id);

    if is_connected(run.world) {
        let text = text!("{client} can reach the servers again");
        let mut steps = vec![Step::new("watcher back", [id], text).while_true()];
        if let Some(server) = watch.member() {
            let text = text!(
                "{client}'s watch continues at {server}, after the last revision that it saw",
                server = run.name(server)
            );
            steps.push(Step::new("watch resumed", [id, server], text).decisive());
            if missed.is_none() {
                let outcome = text!("the watch caught up in {time}", time = run.elapsed());
                steps.push(
                    Step::new("watch current", [id], text!("{client} has received the events up to the newest value"))
                        .ending(outcome),
                );
            }
        }
        return Some(steps);
    }

    let text = text!("{fault}, but its watch reports no error. It only goes quiet", fault = run.silence(id));
    let mut steps = vec![Step::new("watcher lost", [id], text).while_true()];
    if let Some(pair) = missed {
        let (key, value) = (Text::verbatim(pair.key.brief()), Text::verbatim(pair.value.brief()));
        let text = text!("The servers change {key} to {value}, but the event does not get to {client}");
        steps.push(Step::new("missed event", [member.raft.me, id], text).decisive());

        let text = text!("{client} remembers the last revision that it saw, so it can resume there later");
        let outcome = text!("{client}'s view of {key} is stale until it reconnects");
        steps
            .extend((pair.mod_revision > watch.next_revision).then(|| Step::new("behind", [id], text).ending(outcome)));
    }
    Some(steps)
}
