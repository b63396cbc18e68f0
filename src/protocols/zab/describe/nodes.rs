//! The label and the inspector rows of one node.

use describe::{CellState, Gauge, LogPointer, LogView, NodeView, RoleStyle, Row, Tally, Vote};
use sim::{NodeId, World};
use text::{Text, text};

use super::lanes::{cells, lane};
use super::standing::voters;
use super::{committed, epoch, highest};
use crate::client::Client;
use crate::election::{Ballot, Looking, State, agree};
use crate::leader::{Leader, Step};
use crate::learner::Stage;
use crate::members::Members;
use crate::server::{Node, Phase, Server};
use crate::{Role, Timer, Zab};

/// Keys that the inspector lists.
const KEYS: usize = 6;

pub fn view(world: &World<Zab>, id: NodeId) -> NodeView {
    let mut view = match world.node(id) {
        Some(Node::Server(server)) => server_view(world, server),
        Some(Node::Client(client)) => client_view(world, client),
        None if world.roster().get(id).role != Role::Client => disk_view(world, id),
        None => NodeView { label: text!("client"), role: "client".to_owned(), ..NodeView::default() },
    };
    view.gauges = gauges(world, id);
    view
}

fn gauges(world: &World<Zab>, id: NodeId) -> Vec<Gauge> {
    let label = |timer: &Timer| match timer {
        Timer::Finalize => Some("finalizeWait"),
        Timer::Read => Some("leader timeout"),
        Timer::Tick => Some("next ping"),
        Timer::Init => Some("initLimit"),
        Timer::Request => Some("request timeout"),
        // A looking server shows only the `finalizeWait` timer.
        Timer::Notify | Timer::Elect(_) | Timer::Reconnect | Timer::Retry => None,
    };
    describe::gauges(world, id, label)
}

fn server_view(world: &World<Zab>, server: &Server) -> NodeView {
    let name = |id: NodeId| world.roster().name(id);
    let number = server.epoch();
    let behind = number < highest(world);
    let votes = server.is_voter();
    let (label, role, standing) = match &server.phase {
        Phase::Looking(_) if server.is_spare() => (text!("looking, no vote"), "observer", RoleStyle::Observer),
        Phase::Looking(_) if !votes => (text!("observer, looking"), "observer", RoleStyle::Observer),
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
        Phase::Leading(leader) => match leader.step {
            Step::Broadcast if behind => {
                (text!("stale leader, e{epoch}", epoch = number), "old", RoleStyle::UnconfirmedLeader)
            }
            Step::Broadcast => (text!("leading"), "leader", RoleStyle::Leader),
            // It is not established yet, and another server may still become the leader.
            _ => (text!("elected"), "leader", RoleStyle::Looking),
        },
    };
    let (detail, standing) = progress(world, server, standing);
    NodeView {
        label,
        detail,
        role: role.to_owned(),
        role_style: standing,
        epoch: Some(epoch(number)),
        has_stale_epoch: behind,
        last: Some(server.journal.log().last().zxid.to_string()),
        committed: committed(server),
        log: Some(pointed_lane(server)),
        rows: rows(world, server),
        tallies: tallies(world, server),
        vote_for: match &server.phase {
            Phase::Looking(looking) if votes => looking.proposal.filter(|_| looking.is_started).map(|vote| vote.leader),
            _ => None,
        },
        ..NodeView::default()
    }
}

/// A server's progress towards serving: a label and, for a learner, a fraction.
fn progress(world: &World<Zab>, server: &Server, settled: RoleStyle) -> (Text, RoleStyle) {
    let joining = |share: u8, what: Text| (what, RoleStyle::Joining(share));
    match &server.phase {
        Phase::Looking(looking) if !looking.is_started => (text!("flushing its log"), settled),
        Phase::Looking(_) if !server.is_voter() => (text!("has no vote"), settled),
        Phase::Looking(looking) => {
            let candidate = looking
                .proposal
                .map(|vote| text!("votes for {candidate}", candidate = world.roster().name(vote.leader)));
            (candidate.unwrap_or_else(|| text!("has no vote")), settled)
        }
        Phase::Learning(learner) => match learner.stage {
            Stage::Serving => (Text::default(), settled),
            Stage::Connecting | Stage::Registering => joining(0, text!("connecting")),
            Stage::Promising | Stage::Promised => joining(10, text!("in discovery")),
            Stage::Syncing => match &learner.incoming {
                Some(incoming) => joining(incoming.percent(), text!("SNAP {percent} %", percent = incoming.percent())),
                None => joining(30, text!("synchronizing")),
            },
            Stage::Saving => joining(60, text!("writing to disk")),
            Stage::Entered => joining(90, text!("awaiting UPTODATE")),
        },
        Phase::Leading(Leader { successor: Some(successor), .. }) => {
            (text!("handing over to {successor}", successor = world.roster().name(*successor)), settled)
        }
        Phase::Leading(leader) => match leader.step {
            Step::Broadcast => (Text::default(), settled),
            Step::Synchronization => (text!("synchronizing"), settled),
            _ => (text!("in discovery"), settled),
        },
    }
}

/// The log, with markers for the committed and durable positions.
fn pointed_lane(server: &Server) -> LogView {
    let (log, durable) = (server.journal.log(), server.journal.durable());
    let mut lane = lane(server);
    let before = lane.offset;
    let mut point = |index: u64, label: &'static str| {
        if index > before {
            lane.pointers.push(LogPointer { cell: (index - before - 1) as u32, label: label.into() });
        }
    };
    if let Some(committed) = log.floor(server.committed) {
        point(committed.index, "committed");
    }
    point(durable, "durable");
    lane
}

fn rows(world: &World<Zab>, server: &Server) -> Vec<Row> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let journal = &server.journal;
    let mut rows = vec![
        Row::new("acceptedEpoch", journal.accepted()),
        Row::new("currentEpoch", journal.current()),
        Row::new("last zxid", journal.log().last().zxid),
        Row::new("committed", server.committed),
        Row::new("applied", server.applied.zxid),
    ];
    rows.extend(voters(server));
    let durable = journal.log().zxid_at(journal.durable()).unwrap_or_default();
    rows.push(Row::new("last zxid on disk", durable));
    if journal.snapshot().place.index > 0 {
        rows.push(Row::new("snapshot zxid", journal.snapshot().place.zxid));
    }
    match &server.phase {
        Phase::Looking(looking) => {
            rows.push(Row::new("round", server.round));
            if let Some(vote) = looking.proposal {
                let words = text!(
                    "{candidate} (epoch {epoch}, zxid {zxid})",
                    candidate = name(vote.leader),
                    epoch = vote.epoch,
                    zxid = vote.zxid
                );
                rows.push(Row::new("current vote", words));
            }
            for (peer, ballot) in &looking.received {
                rows.push(Row::new(name(*peer), text!("votes for {candidate}", candidate = name(ballot.vote.leader))));
            }
            for (peer, ballot) in &looking.settled {
                let state = if ballot.state == State::Leading {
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
    rows.extend(server.machine.iter().take(KEYS).map(|(key, value)| Row::new(format!("{key} ="), Text::data(value))));
    if server.machine.len() > KEYS as u64 {
        rows.push(Row::new("more keys", server.machine.len() - KEYS as u64));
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

fn tallies(world: &World<Zab>, server: &Server) -> Vec<Tally> {
    let tally = |title: Text, given: &dyn Fn(NodeId) -> bool| {
        server.journal.electorate().configurations().map(|members| tally(title.clone(), members, given)).collect()
    };
    match &server.phase {
        Phase::Looking(Looking { proposal: Some(vote), received, .. }) => {
            let mine = Ballot { vote: *vote, round: server.round, state: State::Looking };
            let title = text!(
                "votes for {candidate} in round {round}",
                candidate = world.roster().name(vote.leader),
                round = server.round
            );
            tally(title, &|id| received.get(&id).is_some_and(|ballot| agree(ballot, &mine)))
        }
        Phase::Leading(leader) => match leader.step {
            Step::Discovery | Step::Promising => {
                tally(text!("connected voters"), &|id| leader.accepted.contains_key(&id))
            }
            Step::Electing => {
                tally(text!("ACKEPOCH for epoch {epoch}", epoch = leader.epoch), &|id| leader.promised.contains(&id))
            }
            Step::Synchronization => {
                tally(text!("synchronized in epoch {epoch}", epoch = leader.epoch), &|id| leader.entered.contains(&id))
            }
            Step::Broadcast => leader.outstanding.front().map_or_else(Vec::new, |oldest| {
                let needs = |members: &Members| {
                    let title = text!(
                        "{zxid} needs {needed} of {voters} ACKs",
                        zxid = oldest.zxid,
                        needed = members.lacking(&|_| false),
                        voters = members.voters.len()
                    );
                    self::tally(title, members, &|id| oldest.acks.contains(&id))
                };
                oldest.electorate.configurations().map(needs).collect()
            }),
        },
        _ => Vec::new(),
    }
}

fn tally(title: Text, members: &Members, given: &dyn Fn(NodeId) -> bool) -> Tally {
    let vote = |id| if given(id) { Vote::Granted } else { Vote::Pending };
    let votes = members.voters.keys().map(|id| (*id, vote(*id))).collect();
    Tally { title, needed: members.lacking(&|_| false), votes }
}

/// The view of a crashed server, from its disk.
fn disk_view(world: &World<Zab>, id: NodeId) -> NodeView {
    let stable = world.host(id).disk.stable();
    let role = if stable.electorate(world.config()).current.is_voter(id) { "follower" } else { "observer" };
    NodeView {
        label: text!("down"),
        role: role.to_owned(),
        epoch: Some(epoch(stable.current)),
        has_stale_epoch: stable.current < highest(world),
        last: Some(stable.last().zxid.to_string()),
        log: Some(cells(&stable.log, |_, _| CellState::Durable)),
        rows: vec![
            Row::new("acceptedEpoch on disk", stable.accepted),
            Row::new("currentEpoch on disk", stable.current),
            Row::new("last zxid on disk", stable.last().zxid),
            Row::new("snapshot zxid on disk", stable.snapshot.place.zxid),
        ],
        ..NodeView::default()
    }
}

fn client_view(world: &World<Zab>, client: &Client) -> NodeView {
    let link = if client.is_connected { "connected to" } else { "next server" };
    let mut rows = vec![
        Row::new(link, Text::data(world.roster().name(client.home))),
        Row::new("last zxid seen", client.last_zxid_seen),
    ];
    if !client.requests.is_empty() {
        rows.push(Row::new("pending requests", client.requests.len()));
    }
    NodeView { label: text!("client"), role: "client".to_owned(), rows, ..NodeView::default() }
}
