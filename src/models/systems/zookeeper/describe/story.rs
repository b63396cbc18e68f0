//! The diagram and the story of the lock recipe.

use describe::diagram::Diagram;
use describe::story::locks::{self, LockWording};
use describe::story::{Aftermath, Step, subject_or_cluster};
use sim::World;
use text::{Text, text};

use super::locks::all_locks;
use super::newest_server;
use crate::ZooKeeper;
use crate::client::recipe::{lock_znode_name, sequence_number};
use crate::config::{SESSION_TIMED_OUT, WATCH_FIRED};
use crate::properties::clients;
use crate::tree::parent;

pub fn diagram(world: &World<ZooKeeper>) -> Diagram {
    zab::describe::story::diagram(world, || znode_diagram(world))
}

/// Shows the lock's queue as znodes. An arrow is drawn only where a client really waits for the znode before its own.
fn znode_diagram(world: &World<ZooKeeper>) -> Option<Diagram> {
    let mut diagram = locks::diagram(world)?;
    let directory = format!("/{}", all_locks(world).first()?.resource);
    let paths = newest_server(world)?.1.zab.machine.ephemerals().map(|(_, path)| &**path);
    let mut paths: Vec<&str> =
        paths.filter(|path| lock_znode_name(path).is_some() && parent(path) == directory).collect();
    paths.sort_by_key(|path| sequence_number(path));

    let queue = &mut diagram.rows[0];
    queue.caption = text!("Znodes in {path}: the lowest has the lock", path = Text::verbatim(&directory));
    for (index, (tile, path)) in queue.tiles.iter_mut().zip(&paths).enumerate() {
        let recipes = clients(world).filter(|(id, _)| Some(*id) == tile.node).flat_map(|(_, client)| &client.recipes);
        let mut awaited = recipes.filter_map(|recipe| recipe.awaited_path());
        let is_watching = index > 0 && awaited.any(|path| **path == *paths[index - 1]);
        drop(awaited);

        tile.arrow = is_watching.then(|| text!("watches"));
        tile.detail = Text::verbatim(format!("lock-{:0>2}", sequence_number(path).trim_start_matches('0')));
    }
    Some(diagram)
}

pub fn steps(run: &Aftermath<'_, ZooKeeper>) -> Vec<Step> {
    let mut wording = LockWording {
        expiries: &[(SESSION_TIMED_OUT, |client| text!("{client}'s session expires, so the servers delete its znode"))],
        renewal: text!("its session gets no heartbeats"),
        handover: |client, token| text!("{client}'s znode is now the lowest, so it holds the lock, with token {token}"),
    };
    let mut since_expiry = run.milestones.iter().skip_while(|event| event.milestone != SESSION_TIMED_OUT);
    if since_expiry.any(|event| event.milestone == WATCH_FIRED) {
        wording.handover = |client, token| {
            text!("{client}'s watch fires. Its znode is now the lowest, so it holds the lock, with token {token}")
        };
    }
    subject_or_cluster(locks::steps(run, &wording), locks::with_kept_lock(run, zab::describe::story::steps(run)))
}
