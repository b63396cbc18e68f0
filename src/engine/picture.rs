//! Makes a frame: what the protocol says of itself, and what the world knows besides.

use describe::reachability::connected_components;
use describe::{Deadline, Describe, RoleStyle, WaitsFor};
use litemap::LiteMap;
use sim::{ConnectionState, Expectation, Health as WorldHealth, LinkFaults, NodeId, NodeKind, World};
use text::{Text, text};
use worker_api::frame::{
    Frame, Health, InFlightMessage, LinkDirection, LinkFrame, LinkState, NodeAction, NodeFrame, PartitionSide,
    Position, PropertyFrame, PropertyKind, RunStats,
};

use crate::chronicle::Counts;
use crate::command::Pick;
use crate::outage::outages;
use crate::run::{Run, is_server};
use crate::{Claim, Engine as _};

pub(super) fn frame<P: Describe>(run: &Run<P>) -> Frame {
    let world = &run.world;
    let ids: Vec<NodeId> = world.roster().ids().collect();
    let readout = readout(run, &ids);
    let nodes: Vec<NodeFrame> = ids.iter().map(|&id| node(world, id, readout.leader)).collect();
    let waits = P::waits(world);
    let opinions = P::membership(world);
    Frame {
        at: Position { time: world.now(), seq: run.chronicle.k },
        outages: outages(world, &waits),
        deadlines: deadlines(world, &nodes, &waits),
        nodes,
        links: links(world, &ids, !opinions.is_empty()),
        in_flight: flights(world, &ids),
        operations: run.chronicle.operations.frames(),
        node_groups: P::node_groups(world),
        waits,
        legend: P::legend(),
        stats: readout,
        properties: run.claims().into_iter().map(claim_frame).collect(),
        time_series: P::time_series(world),
        tables: P::tables(world),
        membership: opinions,
    }
}

/// What ends by itself for those who wait: a time-out of their own, or the hold that somebody has on what they want.
fn deadlines<P: Describe>(world: &World<P>, nodes: &[NodeFrame], waits: &[WaitsFor]) -> Vec<Deadline> {
    let mut deadlines = P::deadlines(world);
    for node in nodes {
        let holders = node.view.queues.iter().flat_map(|queue| queue.holders.iter().map(move |holder| (queue, holder)));
        deadlines.extend(holders.filter_map(|(queue, holder)| {
            let gauge = holder.gauge.as_ref()?;
            let frees = waits.iter().map(|wait| &wait.description).find(|what| {
                what.rsplit(' ').next().map(|last| last.trim_matches(['"', '`'])) == Some(&queue.resource)
            });
            Some(Deadline {
                node: node.id,
                action: if gauge.label.contains(&holder.name) {
                    text!("{timer} expires", timer = gauge.label)
                } else {
                    text!("{holder}'s {timer} expires", holder = holder.name, timer = gauge.label)
                },
                ends_at: gauge.ends_at,
                option: Some(P::TTL_OPTION.to_owned()).filter(|option| !option.is_empty()),
                releases: Some(frees?.clone()),
            })
        }));
    }
    deadlines.retain(|deadline| {
        waits.iter().any(|wait| match &deadline.releases {
            Some(what) => wait.description == *what,
            None => wait.waiter.node == Some(deadline.node),
        })
    });
    deadlines
}

fn claim_frame(claim: Claim) -> PropertyFrame {
    PropertyFrame {
        name: claim.name.to_owned(),
        description: claim.says.into(),
        kind: match claim.expectation {
            Expectation::Always => PropertyKind::Always,
            Expectation::Sometimes => PropertyKind::Sometimes,
            Expectation::Eventually => PropertyKind::Eventually,
        },
        times_exercised: claim.premises,
        violation: claim.violation,
        unchecked_reason: claim.over,
    }
}

fn node<P: Describe>(world: &World<P>, id: NodeId, leads: Option<NodeId>) -> NodeFrame {
    let mut view = P::node_view(world, id);
    // Filled is agreed: whom no quorum follows leads by its own belief.
    if P::HAS_LEADER && view.role_style == RoleStyle::Leader && leads != Some(id) {
        view.role_style = RoleStyle::UnconfirmedLeader;
        if view.detail.is_empty() {
            view.detail = text!("not backed by a quorum");
        }
    }
    let slot = world.host(id);
    let member = world.roster().get(id);
    NodeFrame {
        id,
        name: member.name.clone(),
        kind: member.kind,
        health: match slot.health {
            WorldHealth::Up => Health::Up,
            WorldHealth::Paused => Health::Paused,
            WorldHealth::Crashed => Health::Crashed,
            WorldHealth::PowerLost => Health::PowerLost,
        },
        view,
        clock_offset: slot.clock.wall_error_micros(world.now()),
        clock_drift_ppm: slot.clock.ppm,
        inbox_len: slot.inbox_len(),
        unsynced_records: slot.disk.unsynced_count(),
        actions: node_verbs(world, id),
    }
}

fn verb(word: &'static str, line: String, refused: Option<Text>, primary: bool) -> NodeAction {
    NodeAction { label: word.into(), command: line, disabled_reason: refused, is_primary: primary }
}

fn node_verbs<P: Describe>(world: &World<P>, id: NodeId) -> Vec<NodeAction> {
    let name = world.roster().name(id);
    let health = world.host(id).health;
    let down = matches!(health, WorldHealth::Crashed | WorldHealth::PowerLost);
    let mut verbs = if down {
        vec![verb("Restart", format!("restart {name}"), None, true)]
    } else {
        vec![verb("Crash", format!("crash {name}"), None, true)]
    };
    let is_down = down.then(|| text!("{name} is down"));
    match health {
        WorldHealth::Paused => verbs.push(verb("Resume", format!("resume {name}"), None, true)),
        _ => verbs.push(verb("Pause", format!("pause {name}"), is_down.clone(), true)),
    }
    // Whoever goes by its clock is worth deceiving.
    let believes = !P::node_view(world, id).beliefs.is_empty();
    let step_clock = verb("Clock jump +1 s", format!("clock {name} +1s"), None, believes);
    if believes {
        verbs.push(step_clock.clone());
    }
    let is_cut = |other| world.network().faults(id, other).cut;
    let others = || world.roster().ids().filter(|other| *other != id);
    let is_isolated = others().all(is_cut);
    if !is_isolated {
        verbs.push(verb("Isolate", format!("isolate {name}"), None, true));
    }
    if others().any(is_cut) {
        verbs.push(verb("Reconnect", format!("rejoin {name}"), None, is_isolated));
    }
    for own in P::node_actions(world, id) {
        let refused = is_down.clone().or(own.disabled_reason);
        verbs.push(verb(own.label, format!("{name} {}", own.input), refused, true));
    }
    for trap in P::failpoints(world, id) {
        verbs.push(verb(trap.label, format!("{} {name} before {}", trap.command, trap.before), is_down.clone(), false));
    }
    if down {
        for flags in P::START_FLAGS.iter().filter_map(|(example, _)| start_flags(world, id, example)) {
            let word = text!("Restart with {flags}", flags = Text::verbatim(&flags));
            verbs.push(NodeAction {
                label: word,
                command: format!("restart {name} {flags}"),
                disabled_reason: None,
                is_primary: false,
            });
        }
    } else {
        let is_stopping = world.host(id).is_stopping().then(|| text!("{node} is already shutting down", node = name));
        verbs.push(verb("Orderly shutdown", format!("stop {name}"), is_stopping, false));
    }
    verbs.push(verb("Power loss", format!("crash {name} power"), is_down.clone(), false));
    verbs.push(verb("Power loss with a torn write", format!("crash {name} torn"), is_down, false));
    verbs.push(if world.host(id).extra_sync_latency().0 > 0 {
        verb("Restore disk speed", format!("slow-disk {name} 0s"), None, false)
    } else {
        verb("Slow down the disk", format!("slow-disk {name} 200ms"), None, false)
    });
    verbs.push(if world.host(id).is_disk_failing() {
        verb("Stop disk errors", format!("disk-error {name} off"), None, false)
    } else {
        verb("Fail disk writes", format!("disk-error {name}"), None, false)
    });
    let runs = world.node(id).is_some().then(|| text!("crash the node first"));
    verbs.push(verb("Wipe the disk", format!("wipe {name}"), runs, false));
    verbs.extend(Some(step_clock).filter(|_| !believes));
    let skewed = world.host(id).clock.ppm != 0;
    let rate = if skewed { 0 } else { 100_000 };
    let word = if skewed { "Stop clock drift" } else { "Clock drift +10%" };
    verbs.push(verb(word, format!("clock {name} rate {rate}ppm"), None, false));
    verbs
}

/// Adapts the flags of an example in [`Describe::START_FLAGS`] to a node: a list of nodes becomes this node and the running ones
/// of its kind. Returns `None` if the example is about another kind of node.
fn start_flags<P: Describe>(world: &World<P>, id: NodeId, example: &str) -> Option<String> {
    let roster = world.roster();
    let kind = roster.get(id).kind;
    let mut words = example.split(' ').skip(1);
    if !words.next()?.starts_with(kind.letter()) {
        return None;
    }
    let (nodes, mut flags): (Vec<&str>, Vec<&str>) = words.partition(|word| Pick::looks_like_node(word));
    if !nodes.is_empty() {
        let survives = |other: &NodeId| *other == id || roster.get(*other).kind == kind && world.node(*other).is_some();
        flags.extend(roster.ids().filter(survives).map(|other| roster.name(other)));
    }
    Some(flags.join(" "))
}

/// From so many members on, only links with which something is the matter are told of: there are thousands.
const CROWD: usize = 26;

fn links<P: Describe>(world: &World<P>, ids: &[NodeId], has_opinions: bool) -> Vec<LinkFrame> {
    let mut links = Vec::new();
    let is_crowd = has_opinions && ids.len() >= CROWD;
    for (index, &a) in ids.iter().enumerate() {
        for &b in &ids[index + 1..] {
            let faulty = [world.network().faults(a, b), world.network().faults(b, a)]
                .iter()
                .any(|faults| *faults != LinkFaults::default());
            if is_crowd && !faulty {
                continue;
            }
            let between_servers = [a, b].iter().all(|id| is_server(world.roster().get(*id).kind));
            let is_up = [a, b].iter().all(|id| world.host(*id).is_up());
            let state = match link_state(world, a, b) {
                LinkState::Idle if between_servers && !is_up => LinkState::Lost,
                state => state,
            };
            if between_servers || state != LinkState::Idle || faulty {
                links.push(LinkFrame { a, b, state, a_to_b: lane(world, a, b), b_to_a: lane(world, b, a) });
            }
        }
    }
    links
}

fn link_state<P: Describe>(world: &World<P>, a: NodeId, b: NodeId) -> LinkState {
    let mut best = LinkState::Idle;
    let rank = |state: LinkState| match state {
        LinkState::Idle => 0,
        LinkState::Lost => 1,
        LinkState::HalfOpen => 2,
        LinkState::Opening => 3,
        LinkState::Open => 4,
    };
    for (channel, here, there) in world.network().channels(a, b) {
        let state = match (here, there) {
            (ConnectionState::Open(_), ConnectionState::Open(_)) if world.network().is_blackholed(a, b, channel) => {
                LinkState::HalfOpen
            }
            (ConnectionState::Open(x), ConnectionState::Open(y)) if x == y => LinkState::Open,
            (ConnectionState::Opening(_), _) | (_, ConnectionState::Opening(_)) => LinkState::Opening,
            (ConnectionState::Open(_), _) | (_, ConnectionState::Open(_)) => LinkState::HalfOpen,
            (ConnectionState::Closed, ConnectionState::Closed) => {
                let lost = world.network().last_disconnect(a, b).or(world.network().last_disconnect(b, a));
                if lost.is_some() { LinkState::Lost } else { LinkState::Idle }
            }
        };
        if rank(state) > rank(best) {
            best = state;
        }
    }
    best
}

fn lane<P: Describe>(world: &World<P>, from: NodeId, to: NodeId) -> LinkDirection {
    let faults = world.network().faults(from, to);
    LinkDirection {
        is_cut: faults.cut,
        stalled: world.network().in_flight(from, to).filter(|flight| flight.arrives_at.is_none()).count() as u32,
        extra_delay: faults.extra_delay,
        loss_percent: faults.loss_percent,
        duplicate_percent: faults.duplicate_percent,
        bandwidth: faults.bandwidth,
        is_held: faults.held,
    }
}

fn flights<P: Describe>(world: &World<P>, ids: &[NodeId]) -> Vec<InFlightMessage> {
    let mut flights = Vec::new();
    for &from in ids {
        for &to in ids {
            let mut stalled = 0;
            let mut names: LiteMap<&str, u32> = LiteMap::new();
            for flying in world.network().in_flight(from, to) {
                let name = P::MESSAGES[usize::from(P::message_kind(flying.body))];
                let nth = names.entry(name).or_default();
                *nth += 1;
                let place = flying.arrives_at.is_none().then(|| {
                    stalled += 1;
                    stalled - 1
                });
                flights.push(InFlightMessage {
                    id: flying.id.packed(),
                    from,
                    to,
                    sent_at: flying.sent_at,
                    arrives_at: if world.is_held() { None } else { flying.arrives_at },
                    stalled_index: place,
                    bytes: flying.bytes,
                    view: P::message_view(world, from, flying.body),
                    script_name: if *nth > 1 { format!("{name} #{nth}") } else { name.to_owned() },
                    is_held: flying.held || world.is_held(),
                });
            }
        }
    }
    flights
}

fn readout<P: Describe>(run: &Run<P>, ids: &[NodeId]) -> RunStats {
    let world = &run.world;
    let ledger = P::acked_writes(world);
    let operations = &run.chronicle.operations;
    RunStats {
        leaderless: P::HAS_LEADER.then(|| run.chronicle.leaderless_until(world.now())),
        last_leaderless: run.chronicle.last_outage(world.now()),
        leader: P::leader(world).map(|(id, _)| id),
        sides: sides(world, ids, &operations.counts),
        counted_since: operations.since.clone(),
        acked_writes: ledger.entries,
        kept_writes: ledger.kept,
        lost_writes: ledger.lost,
        voters: ledger.voters,
        metrics: run.chronicle.stretches.frames(world.now(), P::metrics(world), &run.chronicle.reached),
    }
}

/// The servers by who can still reach whom, with what came of the operations that clients asked of them.
fn sides<P: Describe>(world: &World<P>, ids: &[NodeId], counts: &LiteMap<NodeId, Counts>) -> Vec<PartitionSide> {
    let kind = |id: &NodeId| world.roster().get(*id).kind;
    let servers: Vec<NodeId> = ids.iter().copied().filter(|id| is_server(kind(id))).collect();
    let whole = |a, b| world.network().is_connected(a, b);
    let sides = connected_components(&servers, &whole);
    let mut result: Vec<PartitionSide> =
        sides.into_iter().map(|members| PartitionSide { members, ok: 0, failed: 0, indeterminate: 0 }).collect();
    for (&asked, count) in counts {
        let stands_for =
            |server: &NodeId| *server == asked || kind(&asked) == NodeKind::Client && whole(asked, *server);
        let home = servers.iter().find(|server| stands_for(server));
        let side = result.iter_mut().find(|side| home.is_some_and(|home| side.members.contains(home)));
        if let Some(side) = side {
            side.ok += count.answered;
            side.failed += count.refused;
            side.indeterminate += count.unknown;
        }
    }
    result
}
