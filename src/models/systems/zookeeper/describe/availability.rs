//! Availability: what clients need, and which nodes are waiting for which.

use describe::service::LockExpiry;
use describe::{Availability, ClusterView, Deadline, Requirement, ServiceState, TimerPurpose, WaitsFor, deadlines};
use sim::World;
use text::{Text, text};
use zab::describe::{cluster, requirements};

use super::{home_server, locks};
use crate::client::recipe::{RecipeKind, hide_unique_prefixes};
use crate::properties::{clients, relays};
use crate::{Timer, ZooKeeper};

const OWN_HARMS: &[(&str, &str)] = &[
    ("accepted_zxids_never_decrease", "the resource accepted a write from a former lock holder"),
    ("multi_is_atomic", "a transaction was applied only in part"),
    ("healthy_clients_keep_their_session", "a healthy client lost its session"),
    ("ephemerals_have_a_session", "an ephemeral znode outlived its session"),
    ("sequence_numbers_are_unique", "a sequence number was issued twice"),
    ("disconnected_requests_fail", "a request hung without an error"),
    ("no_client_waits_for_itself", "a client waited for its own lock"),
    ("replies_in_order", "replies arrived out of order"),
];

impl Availability for ZooKeeper {
    const TTL_OPTION: &'static str = "session_timeout";
    const HARMS: &'static [(&'static str, &'static str)] =
        sim::concat_slices![OWN_HARMS, <zab::Zab as Availability>::HARMS, services::describe::HARMS];

    fn service(world: &World<Self>) -> ServiceState {
        let leader = Self::leader(world).map(|(id, _)| id);
        let suspended =
            clients(world).filter(|(_, client)| client.session.id.is_some() && !client.session.is_connected());
        ServiceState {
            reconnecting: suspended.map(|(id, _)| id).collect(),
            lock_expiry: Some(LockExpiry::Session),
            ..cluster::service(world, leader, |id| world.node(id)?.zab())
        }
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let mut waits = Vec::new();
        for (id, client) in clients(world) {
            let server = client.connection.server;
            let is_sent = client.queue.first().map_or(client.session.is_connected(), |packet| packet.is_sent);
            let has_pending_recipe = client.recipes.iter().any(|recipe| recipe.operation.is_some());
            match client.queue.first() {
                Some(packet) if is_sent => {
                    let target = text!(
                        "a reply to `{request}`",
                        request = Text::verbatim(hide_unique_prefixes(&packet.call.to_string()))
                    );
                    waits.push(WaitsFor::new(id, target, [server]));
                }
                packet if !is_sent && (packet.is_some() || has_pending_recipe) => {
                    waits.push(WaitsFor::new(id, text!("a connection to the ensemble"), [server]));
                }
                _ => {}
            }
            for recipe in &client.recipes {
                let Some(path) = recipe.awaited_path() else { continue };
                let name = &recipe.name;
                let target = match recipe.kind {
                    RecipeKind::LeaderLatch => text!("leader latch {name}"),
                    RecipeKind::Barrier(_) => text!("barrier {name}"),
                    RecipeKind::Queue => text!("an item in queue {name}"),
                    RecipeKind::Lock | RecipeKind::ReadLock | RecipeKind::Group => text!("lock {name}"),
                };
                let wait = WaitsFor::new(id, target, locks::blocker(world, path, id));
                let is_lock = !matches!(recipe.kind, RecipeKind::Barrier(_) | RecipeKind::Queue);
                waits.push(if is_lock { wait.for_lock(name) } else { wait });
            }
        }
        for (id, relay) in relays(world) {
            if let Some((pending, handshake)) = relay.pending.front().zip(relay.handshake) {
                let target = text!("a reply to `{request}`", request = Text::verbatim(&pending.call));
                waits.push(WaitsFor::new(id, target, [handshake.server]));
            }
        }
        let servers = world.roster().ids().filter_map(|id| world.node(id)?.zab());
        waits.extend(cluster::server_waits(world, &|client| home_server(world, client), servers));
        waits
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        requirements::leader_quorum(world, Self::leader(world).is_some())
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Zab(timer) => requirements::timer_purpose(timer),
            Timer::Read => Some(TimerPurpose::new("the client read timeout expires", "session_timeout")),
            Timer::Retry => Some(TimerPurpose::fixed("the next server is tried")),
            Timer::Write(_) => Some(TimerPurpose::fixed("the write to the resource times out")),
            Timer::ReadOnly => Some(TimerPurpose::fixed("read-only mode starts")),
            Timer::Cleanup => Some(TimerPurpose::fixed("pending requests fail with ConnectionLoss")),
            Timer::SessionLost => Some(TimerPurpose::new("Curator gives up the session", "session_timeout")),
            Timer::Recipe(_) => Some(TimerPurpose::fixed("Curator tries the request")),
            Timer::SessionCheck | Timer::Ping | Timer::Isro | Timer::Service(_) => None,
        })
    }
}
