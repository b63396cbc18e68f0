//! Invariants that depend on time. Each applies only if the network is fast enough for the client to meet it.

use sim::{Health, LinkFaults, NodeId, NodeKind, PropertyResult, Span, World};
use text::{Text, text};

use super::{clients, leader};
use crate::client::connection::{MAX_BACKOFF, SPIN_DELAY};
use crate::{Node, ZooKeeper};

/// How long delayed packets and disk syncs may still be in flight after a fault has healed.
const DRAIN_TIME: Span = Span::seconds(5);
/// A generous bound on the network and disk round trips of one handshake, including jitter.
const HANDSHAKE_STEPS: u64 = 20;

/// A session must not time out, at the leader or in its client, if that client has had time to find a serving server.
pub fn healthy_clients_keep_their_session(world: &World<ZooKeeper>) -> PropertyResult {
    for (_, node, session) in world.ghost().expirations.iter().filter(|(at, ..)| *at == world.now()) {
        let is_server = world.config().zab.is_server(*node);
        let owner = clients(world).find(|(_, client)| client.session.id == Some(*session)).map(|(id, _)| id);
        // A client cannot keep a session that the leader has already ended. The leader's expiry was checked then.
        let is_open = || leader(world).is_some_and(|(_, leader)| leader.zab.machine.sessions.contains_key(session));
        let client = if is_server { owner } else { Some(*node).filter(|_| is_open()) };
        if let Some(client) = client.filter(|client| could_renew(world, *client)) {
            let message = text!(
                "session {session} of {client} expired although {client} could reach a healthy quorum",
                client = world.roster().name(client)
            );
            return PropertyResult::Violated { message, nodes: vec![client] };
        }
    }
    if clients(world).any(|(_, client)| client.session.id.is_some()) {
        PropertyResult::Holds
    } else {
        PropertyResult::Vacuous
    }
}

/// Whether a healthy quorum has been reachable for at least as long as `client` needs in the worst case to connect to
/// it.
fn could_renew(world: &World<ZooKeeper>, client: NodeId) -> bool {
    let (config, network_config, ghost) = (world.config(), world.network_config(), world.ghost());
    let Some((leader_id, leader)) = leader(world) else { return false };
    let is_serving = |id| world.node(id).and_then(Node::zab).is_some_and(|zab| zab.is_serving());
    let has_quorum = leader.zab.journal.quorum_configs().has_quorum(&is_serving);
    let timeout = config.negotiated_timeout(config.session_timeout);
    let connect_timeout = Span(timeout.0 / u64::from(config.zab.server_count()));
    let handshake = (network_config.latency.median() + network_config.disk_latency.median()).times(HANDSHAKE_STEPS);
    let is_fast_enough = network_config.loss_percent == 0 && handshake < connect_timeout.min(Span(timeout.0 / 3));
    if !has_quorum || !is_fast_enough || world.is_held() || !is_healthy(world, client) {
        return false;
    }
    let mut failover = MAX_BACKOFF + SPIN_DELAY + handshake;
    for server in world.roster().of_kind(NodeKind::Server) {
        let is_reachable = is_fault_free(world, client, server);
        if is_serving(server) {
            let has_leader =
                world.node(server).and_then(Node::zab).and_then(|zab| zab.known_leader()) == Some(leader_id);
            if !(has_leader && is_reachable && is_healthy(world, server) && is_fault_free(world, server, leader_id)) {
                return false;
            }
        } else {
            let refuses = is_reachable && matches!(world.host(server).health, Health::Up | Health::Crashed);
            failover = failover + MAX_BACKOFF + if refuses { handshake } else { connect_timeout };
        }
    }
    let detection = timeout.times(2) + config.zab.sync_timeout() + DRAIN_TIME;
    world.now().since(ghost.last_failover) > failover
        && ghost.last_fault.is_none_or(|at| world.now().since(at) > detection + failover)
}

fn is_healthy(world: &World<ZooKeeper>, id: NodeId) -> bool {
    let host = world.host(id);
    host.is_up() && host.clock.ppm == 0 && host.extra_sync_latency() == Span::ZERO && !host.is_disk_failing()
}

fn is_fault_free(world: &World<ZooKeeper>, a: NodeId, b: NodeId) -> bool {
    a == b || [(a, b), (b, a)].iter().all(|(from, to)| world.network().faults(*from, *to) == LinkFaults::default())
}

/// A request of a suspended client leaves the queue by the end of the next connection attempt.
pub fn disconnected_requests_fail(world: &World<ZooKeeper>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for (id, client) in clients(world).filter(|(_, client)| client.session.suspended_at.is_some()) {
        let Some(packet) = client.queue.iter().find(|packet| packet.is_from_user()) else { continue };
        result = PropertyResult::Holds;
        let limit = MAX_BACKOFF + SPIN_DELAY + client.connect_timeout(world.presence());
        let host = world.host(id);
        let has_run = host.is_up() && !world.is_held() && world.now().since(world.ghost().last_stall) > limit;
        let waited = host.clock.monotonic(world.now()).since(packet.queued_at);
        if waited > limit && has_run && host.clock.ppm == 0 && !client.is_closing() {
            let message = text!(
                "{client} has kept `{request}` queued through a failed connection attempt",
                client = world.roster().name(id),
                request = Text::verbatim(&packet.call)
            );
            return PropertyResult::Violated { message, nodes: vec![id] };
        }
    }
    result
}
