//! Builds a [`Frame`] from the protocol's description of itself and the kernel's state.

use describe::reachability::connected_components;
use describe::{Certainty, Deadline, Describe, RoleStyle, TimeSeries, WaitsFor};
use litemap::LiteMap;
use sim::{
    ConnectionState, Expectation, Failpoint, Health as WorldHealth, Interrupt, KnownProblem, LinkFaults, NodeId,
    NodeKind, World,
};
use text::{Text, text};
use worker_api::controls::NetworkFaults;
use worker_api::frame::{
    ArmedFault, Frame, Health, InFlightMessage, KnownProblemFrame, LinkDirection, LinkFrame, LinkState, NodeFrame,
    PartitionSide, Position, PropertyFrame, PropertyKind, RunStats,
};

use crate::node_actions::node_actions;
use crate::outage::outages;
use crate::recorder::OutcomeCounts;
use crate::run::{Run, is_server};
use crate::status::cluster_status;
use crate::{PropertyChecking as _, PropertyReport, Viewing as _};

pub(super) fn build_frame<P: Describe>(run: &Run<P>) -> Frame {
    let world = &run.world;
    let ids: Vec<NodeId> = world.roster().ids().collect();
    let time_series = P::time_series(world);
    let present: Vec<NodeId> = world.present_nodes().collect();
    let stats = run_stats(run, &present, time_series.first());
    let mut nodes: Vec<NodeFrame> = ids.iter().map(|&id| node_frame(run, id, stats.leader)).collect();
    for (id, data) in P::replica_data(world) {
        nodes[usize::from(id.0)].view.data = data;
    }
    let waits = P::waits(world);
    let membership = P::membership(world);
    let frame = Frame {
        at: Position { time: world.now(), seq: run.recorder.seq },
        outages: outages(world, &waits),
        deadlines: deadlines(world, &nodes, &waits),
        zones: run.zones.frames(&nodes, &|from, to| world.network().faults(from, to).cut),
        nodes,
        links: links(world, &present, !membership.is_empty()),
        in_flight: in_flight_messages(world, &present),
        operations: run.recorder.operations.frames(),
        node_groups: P::node_groups(world),
        waits,
        legend: P::legend(),
        stats,
        properties: property_frames(run.properties(), &run.known_problems()),
        time_series,
        tables: P::tables(world),
        board: P::board(world),
        membership,
        locks: P::locks(world),
        // Where services call each other, the calls are the subject.
        diagram: if world.roster().of_kind(NodeKind::Instance).next().is_none() { P::diagram(world) } else { None },
        calls: run.calls().map(|calls| (calls.view)(world)),
        plan: None,
        status: Default::default(),
    };
    Frame { status: cluster_status(run, &frame), ..frame }
}

/// The deadlines that end a current wait: the waiter's own timeouts, and the expiry of a lock that it waits for.
fn deadlines<P: Describe>(world: &World<P>, nodes: &[NodeFrame], waits: &[WaitsFor]) -> Vec<Deadline> {
    let mut deadlines = P::deadlines(world);
    for node in nodes {
        let holders = node.view.queues.iter().flat_map(|queue| queue.holders.iter().map(move |holder| (queue, holder)));
        deadlines.extend(holders.filter_map(|(queue, holder)| {
            let gauge = holder.gauge.as_ref()?;
            let wait = waits.iter().find(|wait| wait.lock.as_ref() == Some(&queue.resource))?;
            let is_delay = holder.node.is_none() && holder.certainty == Certainty::Waiting;
            let option = if is_delay { P::LOCK_DELAY_OPTION } else { P::TTL_OPTION };
            Some(Deadline {
                node: node.id,
                // A holder without a node is the lease or the delay itself.
                action: if holder.node.is_none() {
                    text!("{timer} expires", timer = gauge.label)
                } else {
                    text!("{holder}'s {timer} expires", holder = holder.name, timer = gauge.label)
                },
                ends_at: gauge.ends_at,
                option: Some(option.to_owned()).filter(|option| !option.is_empty()),
                releases: Some(wait.description.clone()),
            })
        }));
    }
    deadlines.retain(|deadline| {
        waits.iter().any(|wait| match &deadline.releases {
            Some(missing) => wait.description == *missing,
            None => wait.waiter.node == Some(deadline.node),
        })
    });
    deadlines
}

fn property_frames(properties: Vec<PropertyReport>, problems: &[(&str, &KnownProblem)]) -> Vec<PropertyFrame> {
    properties.into_iter().map(|property| property_frame(property, problems)).collect()
}

fn property_frame(property: PropertyReport, problems: &[(&str, &KnownProblem)]) -> PropertyFrame {
    let problem = problems.iter().find(|(name, _)| *name == property.name);
    PropertyFrame {
        known_problem: problem.map(|(_, problem)| KnownProblemFrame {
            name: problem.name.to_owned(),
            summary: problem.summary.into(),
            explanation: problem.explanation.into(),
        }),
        name: property.name.to_owned(),
        description: property.description.into(),
        kind: match property.expectation {
            Expectation::Always => PropertyKind::Always,
            Expectation::Sometimes => PropertyKind::Sometimes,
            Expectation::Eventually => PropertyKind::Eventually,
        },
        times_exercised: property.times_exercised,
        violation: property.violation,
        unchecked_reason: property.unchecked_reason,
    }
}

pub(super) fn node_frame<P: Describe>(run: &Run<P>, id: NodeId, leader: Option<NodeId>) -> NodeFrame {
    let world = &run.world;
    let mut view = P::node_view(world, id);
    // A leader without a quorum is shown as unconfirmed.
    if P::HAS_LEADER && view.role_style == RoleStyle::Leader && leader != Some(id) {
        view.role_style = RoleStyle::UnconfirmedLeader;
        if view.detail.is_empty() {
            view.detail = text!("not backed by a quorum");
        }
    }
    let host = world.host(id);
    let member = world.roster().get(id);
    let is_absent = world.presence().is_absent(id);
    view.is_idle |= is_absent;
    NodeFrame {
        id,
        name: member.name.clone(),
        own_name: None,
        kind: member.kind,
        health: match host.health {
            _ if is_absent => Health::Up,
            WorldHealth::Up => Health::Up,
            WorldHealth::Paused => Health::Paused,
            WorldHealth::Crashed => Health::Crashed,
            WorldHealth::PowerLost => Health::PowerLost,
        },
        clock_offset: host.clock.wall_error_micros(world.now()),
        clock_drift_ppm: host.clock.ppm,
        inbox_len: host.inbox_len(),
        unsynced_records: host.disk.unsynced_count(),
        actions: node_actions(world, id, &view, run.workload_lock_request(id)),
        view,
        armed_faults: world.failpoints().iter().filter(|it| it.node == id).map(|it| armed_fault(world, it)).collect(),
        is_absent,
        is_starting: host.is_starting(),
    }
}

/// Uses the label of the node's menu if that offers the failpoint.
fn armed_fault<P: Describe>(world: &World<P>, failpoint: &Failpoint) -> ArmedFault {
    let step = Text::verbatim(failpoint.before);
    let (command, effect, label) = match failpoint.interrupt {
        Interrupt::Pause => ("pause", Health::Paused, text!("Pause before `{step}`")),
        Interrupt::Crash(_) => ("crash", Health::Crashed, text!("Crash before `{step}`")),
    };

    let mut presets = P::failpoints(world, failpoint.node).iter().filter(|_| failpoint.nth == 1);
    let preset = presets.find(|preset| preset.command == command && preset.before == failpoint.before);
    ArmedFault { effect, label: preset.map_or(label, |preset| preset.label.into()) }
}

/// The added latency and the loss that all links have in common.
pub(super) fn network_faults<P: Describe>(world: &World<P>) -> NetworkFaults {
    let mut common = None;
    for from in world.present_nodes() {
        for to in world.present_nodes().filter(|to| *to != from) {
            let LinkFaults { extra_delay, loss_percent, .. } = world.network().faults(from, to);
            let common = common.get_or_insert(NetworkFaults { extra_delay, loss_percent });
            common.extra_delay = common.extra_delay.min(extra_delay);
            common.loss_percent = common.loss_percent.min(loss_percent);
            if *common == NetworkFaults::default() {
                return *common;
            }
        }
    }
    common.unwrap_or_default()
}

/// From this many nodes on, a membership protocol's frame has only the faulty links, because there can be thousands.
const LARGE_CLUSTER_NODES: usize = 26;

fn links<P: Describe>(world: &World<P>, ids: &[NodeId], has_membership: bool) -> Vec<LinkFrame> {
    let mut links = Vec::new();
    let is_large_cluster = has_membership && ids.len() >= LARGE_CLUSTER_NODES;

    // A fault of the whole network does not make an unused link worth listing.
    let NetworkFaults { extra_delay, loss_percent } = network_faults(world);
    let usual = LinkFaults { extra_delay, loss_percent, ..LinkFaults::default() };
    for (index, &a) in ids.iter().enumerate() {
        for &b in &ids[index + 1..] {
            let faulty =
                [world.network().faults(a, b), world.network().faults(b, a)].iter().any(|faults| *faults != usual);
            if is_large_cluster && !faulty && usual == LinkFaults::default() {
                continue;
            }
            let between_servers = [a, b].iter().all(|id| is_server(world.roster().get(*id).kind));
            let is_up = [a, b].iter().all(|id| world.host(*id).is_up());
            let state = match link_state(world, a, b) {
                LinkState::Idle if between_servers && !is_up => LinkState::Lost,
                state => state,
            };
            if between_servers || state != LinkState::Idle || faulty {
                links.push(LinkFrame {
                    a,
                    b,
                    state,
                    a_to_b: link_direction(world, a, b),
                    b_to_a: link_direction(world, b, a),
                });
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

fn link_direction<P: Describe>(world: &World<P>, from: NodeId, to: NodeId) -> LinkDirection {
    let faults = world.network().faults(from, to);
    LinkDirection {
        is_cut: faults.cut,
        stalled: world.network().in_flight(from, to).filter(|packet_id| packet_id.arrives_at.is_none()).count() as u32,
        extra_delay: faults.extra_delay,
        loss_percent: faults.loss_percent,
        duplicate_percent: faults.duplicate_percent,
        bandwidth: faults.bandwidth,
        is_held: faults.held,
    }
}

pub(super) fn in_flight_messages<P: Describe>(world: &World<P>, ids: &[NodeId]) -> Vec<InFlightMessage> {
    let mut messages = Vec::new();
    for &from in ids {
        for &to in ids {
            let mut stalled = 0;
            let mut names: LiteMap<&str, u32> = LiteMap::new();
            for message in world.network().in_flight(from, to) {
                let name = P::MESSAGES[usize::from(P::message_kind(message.body))];
                let nth = names.entry(name).or_default();
                *nth += 1;
                let stalled_index = message.arrives_at.is_none().then(|| {
                    stalled += 1;
                    stalled - 1
                });
                messages.push(InFlightMessage {
                    id: message.id.packed(),
                    from,
                    to,
                    sent_at: message.sent_at,
                    arrives_at: if world.is_held() { None } else { message.arrives_at },
                    stalled_index,
                    bytes: message.bytes,
                    view: P::message_view(world, from, message.body).abbreviated(),
                    script_name: if *nth > 1 { format!("{name} #{nth}") } else { name.to_owned() },
                    is_held: message.held || world.is_held(),
                });
            }
        }
    }
    messages
}

fn run_stats<P: Describe>(run: &Run<P>, ids: &[NodeId], calls: Option<&TimeSeries>) -> RunStats {
    let world = &run.world;
    let acked_writes = P::acked_writes(world);
    let lost = acked_writes.entries.iter().filter(|write| write.is_lost);
    let operations = &run.recorder.operations;
    RunStats {
        leaderless: P::uses_leader(world).then(|| run.recorder.timeline.leaders.total_leaderless(world.now())),
        last_leaderless: run.recorder.timeline.leaders.last_leaderless_span(world.now()),
        first_election: run.recorder.timeline.leaders.first_election,
        unavailable: unavailability(run, calls),
        operations: [operations.totals.ok, operations.totals.failed, operations.totals.indeterminate],
        calls: calls.map(call_totals).unwrap_or_default(),
        leader: P::leader(world).map(|(id, _)| id),
        sides: sides(world, ids, &operations.counts),
        counted_since: operations.counted_since.clone(),
        lost_operations: run.recorder.client_history.sole_writes_at(lost.map(|write| write.at)),
        acked_writes: acked_writes.entries,
        kept_writes: acked_writes.kept,
        lost_writes: acked_writes.lost,
        voters: acked_writes.voters,
        metrics: run.recorder.timeline.metric_timers.frames(
            world.now(),
            P::metrics(world),
            &run.recorder.milestone_counts,
        ),
    }
}

/// A system whose latest operations have all been unsuccessful this often does not count as serving.
pub(super) const MIN_UNSUCCESSFUL_STREAK: u32 = 3;

/// Why the system is not serving its clients now, if it is not.
fn unavailability<P: Describe>(run: &Run<P>, calls: Option<&TimeSeries>) -> Option<Text> {
    // The last bucket is still filling.
    let recent_calls = calls.and_then(|calls| calls.buckets.iter().rev().nth(1));
    let count = run.recorder.operations.unsuccessful_streak;
    if let Some(requirement) = run.unmet_requirements().into_iter().next() {
        Some(match requirement.reachable_from {
            Some(id) => {
                text!("{node} lacks {missing}", node = run.world.roster().name(id), missing = requirement.description)
            }
            None => text!("No {missing}", missing = requirement.description),
        })
    } else if recent_calls.is_some_and(|counts| counts.first() == Some(&0) && counts.iter().any(|count| *count > 0)) {
        Some(text!("No call between services succeeds"))
    } else if count >= MIN_UNSUCCESSFUL_STREAK {
        Some(text!("The last {count} requests did not succeed"))
    } else {
        (P::uses_leader(&run.world) && P::leader(&run.world).is_none()).then(|| text!("No leader"))
    }
}

/// The sum of each series over the whole run.
fn call_totals(calls: &TimeSeries) -> Vec<(Text, u32)> {
    let total = |index: usize| calls.buckets.iter().map(|bucket| bucket[index]).sum();
    calls.series.iter().enumerate().map(|(index, name)| (name.clone(), total(index))).collect()
}

/// Groups the servers by reachability, and sums the outcomes of the operations sent to each group.
fn sides<P: Describe>(world: &World<P>, ids: &[NodeId], counts: &LiteMap<NodeId, OutcomeCounts>) -> Vec<PartitionSide> {
    let kind = |id: &NodeId| world.roster().get(*id).kind;
    let takes_requests =
        |id: &NodeId| is_server(kind(id)) && (kind(id) != NodeKind::Resource || !P::node_view(world, *id).is_idle);
    let servers: Vec<NodeId> = ids.iter().copied().filter(takes_requests).collect();
    let are_connected = |a, b| world.network().is_connected(a, b);
    let sides = connected_components(&servers, &are_connected);
    let mut result: Vec<PartitionSide> =
        sides.into_iter().map(|members| PartitionSide { members, ok: 0, failed: 0, indeterminate: 0 }).collect();
    for (&target, count) in counts {
        let is_home =
            |server: &NodeId| *server == target || kind(&target) == NodeKind::Client && are_connected(target, *server);
        let home = servers.iter().find(|server| is_home(server));
        let side = result.iter_mut().find(|side| home.is_some_and(|home| side.members.contains(home)));
        if let Some(side) = side {
            side.ok += count.ok;
            side.failed += count.failed;
            side.indeterminate += count.indeterminate;
        }
    }
    result
}
