//! The label and the inspector rows of one node.

use describe::{CellState, LogPointer, LogView, NodeView, RoleStyle, Row, Tally, Vote};
use sim::{NodeId, Protocol, World};
use text::{Text, text};

use super::cluster::voter_rows;
use super::log::{cells, log_view};
use super::{committed_label, epoch, highest_epoch};
use crate::client::Client;
use crate::election::{Ballot, Looking, ServerState, votes_agree};
use crate::leader::{Leader, LeaderPhase};
use crate::learner::LearnerStage;
use crate::machine::Machine;
use crate::members::Members;
use crate::server::{Node, Phase, Server};
use crate::{Role, Timer, Zab};

/// Keys that the inspector lists.
const MAX_LISTED_KEYS: usize = 6;

pub fn node_view(world: &World<Zab>, id: NodeId) -> NodeView {
    let mut view = match world.node(id) {
        Some(Node::Server(server)) => server_view(world, server),
        Some(Node::Client(client)) => client_view(world, client),
        None if world.roster().get(id).role != Role::Client => disk_view(world, id),
        None => NodeView::of_role("client"),
    };
    view.gauges = describe::gauges(world, id, gauge_label);
    view
}

/// Adds a server's part in an election to its view, and replaces its label by a plain role.
pub fn with_election<P: Protocol, M: Machine>(world: &World<P>, server: &Server<M>, view: NodeView) -> NodeView {
    let vote_for = match &server.phase {
        Phase::Looking(looking) if server.is_voter() => {
            looking.proposal.filter(|_| looking.is_started).map(|vote| vote.leader)
        }
        _ => None,
    };
    let label = match &server.phase {
        Phase::Leading(_) if !server.is_serving() => "elected",
        Phase::Leading(_) if view.has_stale_epoch => "stale leader",
        Phase::Leading(_) => "leader",
        _ if server.is_spare() => "non-voter",
        _ if !server.is_voter() => "observer",
        Phase::Looking(_) => "voting",
        Phase::Learning(_) => "follower",
    };
    let log = view.log.map(|log| log.with_truncation(world, server.me, server.truncation.0.as_deref()));
    NodeView { tallies: tallies(world, server), vote_for, log, ..view }.with_short_label(label)
}

/// The label of a timer that is shown as a gauge.
pub fn gauge_label(timer: &Timer) -> Option<&'static str> {
    match timer {
        Timer::Finalize => Some("finalizeWait"),
        Timer::Read => Some("leader timeout"),
        Timer::Tick => Some("next ping"),
        Timer::Init => Some("initLimit"),
        Timer::Request => Some("request timeout"),
        // A looking server shows only the `finalizeWait` timer.
        Timer::Notify | Timer::Reply(_) | Timer::Elect(_) | Timer::Reconnect | Timer::Retry => None,
    }
}

fn server_view(world: &World<Zab>, server: &Server) -> NodeView {
    let name = |id: NodeId| world.roster().name(id);
    let server_epoch = server.epoch();
    let has_stale_epoch = server_epoch < highest_epoch(world);
    let is_voter = server.is_voter();
    let (label, role, role_style) = match &server.phase {
        Phase::Looking(_) if server.is_spare() => (text!("looking, no vote"), "observer", RoleStyle::Observer),
        Phase::Looking(_) if !is_voter => (text!("observer, looking"), "observer", RoleStyle::Observer),
        Phase::Looking(_) => (text!("looking, round {round}", round = server.round), "looking", RoleStyle::Looking),
        Phase::Learning(learner) if learner.is_observer => {
            (text!("observing {leader}", leader = name(learner.leader)), "observer", RoleStyle::Observer)
        }
        Phase::Learning(learner) if server.is_spare() => {
            (text!("following {leader}, no vote", leader = name(learner.leader)), "observer", RoleStyle::Observer)
        }
        Phase::Learning(learner) => {
            (text!("following {leader}", leader = name(learner.leader)), "follower", RoleStyle::Follower)
        }
        Phase::Leading(leader) => match leader.phase {
            LeaderPhase::Broadcast if has_stale_epoch => {
                (text!("stale leader, e{epoch}", epoch = server_epoch), "old", RoleStyle::UnconfirmedLeader)
            }
            LeaderPhase::Broadcast => (text!("leading"), "leader", RoleStyle::Leader),
            // It is not established yet, and another server may still become the leader.
            _ => (text!("elected"), "leader", RoleStyle::Looking),
        },
    };
    let (detail, role_style) = progress(world, server, role_style);
    let view = NodeView {
        label,
        detail,
        role: role.to_owned(),
        role_style,
        epoch: Some(epoch(server_epoch)),
        has_stale_epoch,
        last: Some(server.journal.log().last().zxid.to_string()),
        committed: committed_label(server),
        log: Some(log_with_pointers(server)),
        rows: rows(world, server),
        ..NodeView::default()
    };
    with_election(world, server, view)
}

/// A server's progress towards serving: a label and, for a learner, a fraction.
fn progress(world: &World<Zab>, server: &Server, default_style: RoleStyle) -> (Text, RoleStyle) {
    let joining = |percent: u8, label: Text| (label, RoleStyle::Joining(percent));
    match &server.phase {
        Phase::Looking(looking) if !looking.is_started => (text!("flushing its log"), default_style),
        Phase::Looking(_) if !server.is_voter() => (text!("has no vote"), default_style),
        Phase::Looking(looking) => {
            let candidate = looking
                .proposal
                .map(|vote| text!("votes for {candidate}", candidate = world.roster().name(vote.leader)));
            (candidate.unwrap_or_else(|| text!("has no vote")), default_style)
        }
        Phase::Learning(learner) => match learner.stage {
            LearnerStage::Serving => (Text::default(), default_style),
            LearnerStage::Connecting | LearnerStage::Registering => joining(0, text!("connecting")),
            LearnerStage::PersistingEpoch | LearnerStage::AckedEpoch => joining(10, text!("in discovery")),
            LearnerStage::Syncing => match &learner.incoming_snapshot {
                Some(incoming) => joining(incoming.percent(), text!("SNAP {percent} %", percent = incoming.percent())),
                None => joining(30, text!("synchronizing")),
            },
            LearnerStage::Persisting => joining(60, text!("writing to disk")),
            LearnerStage::AckedNewLeader => joining(90, text!("awaiting UPTODATE")),
        },
        Phase::Leading(Leader { designated_leader: Some(successor), .. }) => {
            (text!("handing over to {successor}", successor = world.roster().name(*successor)), default_style)
        }
        Phase::Leading(leader) => match leader.phase {
            LeaderPhase::Broadcast => (Text::default(), default_style),
            LeaderPhase::Synchronization => (text!("synchronizing"), default_style),
            _ => (text!("in discovery"), default_style),
        },
    }
}

/// The log, with markers for the committed and durable positions.
fn log_with_pointers(server: &Server) -> LogView {
    let (log, durable) = (server.journal.log(), server.journal.durable_index());
    let mut view = log_view(server);
    let before = view.offset;
    let mut point = |index: u64, label: &'static str| {
        if index > before {
            view.pointers.push(LogPointer { cell: (index - before - 1) as u32, label: label.into() });
        }
    };
    if let Some(committed) = log.floor(server.committed) {
        point(committed.index, "committed");
    }
    point(durable, "durable");
    view
}

fn rows(world: &World<Zab>, server: &Server) -> Vec<Row> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let journal = &server.journal;
    let mut rows = vec![
        Row::new("acceptedEpoch", journal.accepted_epoch()),
        Row::new("currentEpoch", journal.current_epoch()),
        Row::new("last zxid", journal.log().last().zxid),
        Row::new("committed", server.committed),
        Row::new("applied", server.applied.zxid),
    ];
    rows.extend(voter_rows(server));
    let durable = journal.log().zxid_at(journal.durable_index()).unwrap_or_default();
    rows.push(Row::new("last zxid on disk", durable));
    if journal.snapshot().position.index > 0 {
        rows.push(Row::new("snapshot zxid", journal.snapshot().position.zxid));
    }
    match &server.phase {
        Phase::Looking(looking) => {
            rows.push(Row::new("round", server.round));
            if let Some(vote) = looking.proposal {
                let label = text!(
                    "{candidate} (epoch {epoch}, zxid {zxid})",
                    candidate = name(vote.leader),
                    epoch = vote.epoch,
                    zxid = vote.zxid
                );
                rows.push(Row::new("current vote", label));
            }
            for (peer, ballot) in &looking.received {
                rows.push(Row::new(name(*peer), text!("votes for {candidate}", candidate = name(ballot.vote.leader))));
            }
            for (peer, ballot) in &looking.out_of_election {
                let state = if ballot.state == ServerState::Leading {
                    text!("leading")
                } else {
                    text!("following {leader}", leader = name(ballot.vote.leader))
                };
                rows.push(Row::new(name(*peer), state));
            }
        }
        Phase::Learning(learner) => rows.push(Row::new("leader", name(learner.leader))),
        Phase::Leading(leader) => rows.extend(leader_rows(world, leader)),
    }
    rows.extend(
        server.machine.iter().take(MAX_LISTED_KEYS).map(|(key, value)| Row::new(format!("{key} ="), Text::data(value))),
    );
    if server.machine.len() > MAX_LISTED_KEYS as u64 {
        rows.push(Row::new("more keys", server.machine.len() - MAX_LISTED_KEYS as u64));
    }
    rows
}

fn leader_rows(world: &World<Zab>, leader: &Leader) -> Vec<Row> {
    let mut rows = vec![Row::new("outstanding proposals", leader.outstanding.len()), Row::new("tick", leader.tick)];
    for (peer, handler) in &leader.learners {
        let kind = if handler.is_observer { text!("observer") } else { text!("follower") };
        let state = match (handler.is_up_to_date, handler.is_forwarding, handler.has_registered) {
            (true, ..) => text!("in sync"),
            (_, true, _) => text!("synchronizing"),
            (_, _, true) => text!("in discovery"),
            _ => text!("connected"),
        };
        rows.push(Row::new(Text::data(world.roster().name(*peer)), Text::clauses([kind, state])));
    }
    rows
}

fn tallies<P: Protocol, M: Machine>(world: &World<P>, server: &Server<M>) -> Vec<Tally> {
    let tally = |title: Text, has_voted: &dyn Fn(NodeId) -> bool| {
        server
            .journal
            .quorum_configs()
            .configurations()
            .map(|members| tally(title.clone(), members, has_voted))
            .collect()
    };
    match &server.phase {
        Phase::Looking(Looking { proposal: Some(vote), received, .. }) => {
            let own_ballot = Ballot { vote: *vote, round: server.round, state: ServerState::Looking };
            let title = text!(
                "votes for {candidate} in round {round}",
                candidate = world.roster().name(vote.leader),
                round = server.round
            );
            tally(title, &|id| received.get(&id).is_some_and(|ballot| votes_agree(ballot, &own_ballot)))
        }
        Phase::Leading(leader) => match leader.phase {
            LeaderPhase::Discovery | LeaderPhase::PersistingEpoch => {
                tally(text!("connected voters"), &|id| leader.connecting_followers.contains_key(&id))
            }
            LeaderPhase::AwaitingEpochAcks => tally(text!("ACKEPOCH for epoch {epoch}", epoch = leader.epoch), &|id| {
                leader.electing_followers.contains(&id)
            }),
            LeaderPhase::Synchronization => {
                tally(text!("synchronized in epoch {epoch}", epoch = leader.epoch), &|id| {
                    leader.new_leader_acks.contains(&id)
                })
            }
            LeaderPhase::Broadcast => leader.outstanding.front().map_or_else(Vec::new, |oldest| {
                let ack_tally = |members: &Members| {
                    let title = text!(
                        "{zxid} needs {needed} of {voters} ACKs",
                        zxid = oldest.zxid,
                        needed = members.votes_needed(&|_| false),
                        voters = members.voters.len()
                    );
                    self::tally(title, members, &|id| oldest.acks.contains(&id))
                };
                oldest.quorum_configs.configurations().map(ack_tally).collect()
            }),
        },
        _ => Vec::new(),
    }
}

fn tally(title: Text, members: &Members, has_voted: &dyn Fn(NodeId) -> bool) -> Tally {
    let vote = |id| if has_voted(id) { Vote::Granted } else { Vote::Pending };
    let votes = members.voters.keys().map(|id| (*id, vote(*id))).collect();
    Tally { title, needed: members.votes_needed(&|_| false), votes }
}

/// The view of a crashed server, from its disk.
fn disk_view(world: &World<Zab>, id: NodeId) -> NodeView {
    let stable = world.host(id).disk.stable();
    let role = if stable.quorum_configs(world.config()).current.is_voter(id) { "follower" } else { "observer" };
    NodeView {
        label: text!("down"),
        role: role.to_owned(),
        epoch: Some(epoch(stable.current_epoch)),
        has_stale_epoch: stable.current_epoch < highest_epoch(world),
        last: Some(stable.last().zxid.to_string()),
        log: Some(cells(&stable.log, |_, _| CellState::Durable)),
        rows: vec![
            Row::new("acceptedEpoch on disk", stable.accepted_epoch),
            Row::new("currentEpoch on disk", stable.current_epoch),
            Row::new("last zxid on disk", stable.last().zxid),
            Row::new("snapshot zxid on disk", stable.snapshot.position.zxid),
        ],
        ..NodeView::default()
    }
}

fn client_view(world: &World<Zab>, client: &Client) -> NodeView {
    let link = if client.is_connected { "connected to" } else { "next server" };
    let mut rows = vec![
        Row::new(link, Text::data(world.roster().name(client.server))),
        Row::new("last zxid seen", client.last_zxid_seen),
    ];
    if !client.requests.is_empty() {
        rows.push(Row::new("pending requests", client.requests.len()));
    }
    NodeView { rows, endpoint: Some(client.server), ..NodeView::of_role("client") }
}
