//! One node: what stands at it and in the inspector.

use describe::{CellState, Gauge, LogCell, LogPointer, LogView, NodeView, PeerStatus, RoleStyle, Row, Tally, Vote};
use sim::{NodeId, World};
use text::{Text, text};

use super::term;
use crate::client::Client;
use crate::election::VoteTracker;
use crate::leader::Leader;
use crate::log::{Entry, Log};
use crate::progress::ProgressState;
use crate::replicated::Replicated;
use crate::server::{Node, Phase, Server};
use crate::{Machine, Raft, Role, Rules, Timer};

/// Keys that the inspector lists.
const KEYS: usize = 6;

pub fn view(world: &World<Raft>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Server(server)) => {
            let mut view = server_view(world, server);
            view.rows.extend(
                server.machine.iter().take(KEYS).map(|(key, value)| Row::new(format!("{key} ="), Text::data(value))),
            );
            if server.machine.len() > KEYS as u64 {
                view.rows.push(Row::new("more keys", server.machine.len() - KEYS as u64));
            }
            view
        }
        Some(Node::Client(client)) => client_view(world, id, client),
        None if world.roster().get(id).role == Role::Server => disk_view(world, id),
        None => NodeView { label: text!("client"), role: "client".to_owned(), ..NodeView::default() },
    }
}

pub fn gauges<P: Replicated>(world: &World<P>, id: NodeId) -> Vec<Gauge> {
    let label = |timer: &Timer| match timer {
        Timer::Election => Some("election timeout"),
        Timer::Quorum if P::raft(world.config()).rules == Rules::Etcd => Some("CheckQuorum timer"),
        Timer::Quorum => Some("leader lease check"),
        Timer::Transfer => Some("leadership transfer timeout"),
        Timer::Request(_) => Some("request timeout"),
        Timer::Heartbeat | Timer::Read | Timer::Retry | Timer::Deadline | Timer::Link | Timer::Stop => None,
    };
    describe::gauges(world, id, |timer| label(P::timer(timer)?))
}

pub fn server_view<P: Replicated>(world: &World<P>, server: &Server<P::Machine>) -> NodeView {
    let newest = P::remembered(world.ghost()).newest().map_or(0, |reign| reign.term);
    let behind = server.term < newest;
    let name = |id: NodeId| world.roster().name(id);
    let is_member = server.members.everyone().contains(&server.me);
    let (label, role, standing) = match (&server.phase, server.lead) {
        (Phase::Leader(_), _) if behind => {
            (text!("stale, t{term}", term = server.term), "old", RoleStyle::UnconfirmedLeader)
        }
        (Phase::Leader(_), _) => (text!("leading"), "leader", RoleStyle::Leader),
        (Phase::Candidate(VoteTracker { is_pre: true, .. }), _) => {
            (text!("PreCandidate"), "candidate", RoleStyle::Looking)
        }
        (Phase::Candidate(_), _) => (text!("candidate, t{term}", term = server.term), "candidate", RoleStyle::Looking),
        _ if !is_member => (text!("not a member"), "spare", RoleStyle::Observer),
        _ if server.members.learners.contains(&server.me) => (text!("learner"), "learner", RoleStyle::Observer),
        (_, Some(leader)) => (text!("following {leader}", leader = name(leader)), "follower", RoleStyle::Follower),
        _ => (text!("no leader"), "follower", RoleStyle::Follower),
    };
    let incoming = server.incoming.as_ref().map(crate::snapshots::Incoming::percent);
    NodeView {
        label,
        detail: incoming.map_or_else(Text::default, |percent| text!("snapshot {percent} %")),
        role: role.to_owned(),
        role_style: incoming.map_or(standing, RoleStyle::Joining),
        epoch: Some(term(server.term)),
        has_stale_epoch: behind,
        last: Some(server.log.last().index.to_string()),
        committed: Some(server.committed.to_string()),
        log: Some(pointed_lane(server)),
        rows: rows(world, server),
        tallies: tallies(server),
        peers: petals(server),
        gauges: gauges(world, server.me),
        ..NodeView::default()
    }
}

/// Its log, with the places up to which it is committed and durable.
fn pointed_lane<M: Machine>(server: &Server<M>) -> LogView {
    let mut lane = cells(&server.log, |index| {
        if index <= server.applied {
            CellState::Applied
        } else if index <= server.committed {
            CellState::Committed
        } else if index <= server.disk.durable {
            CellState::Durable
        } else {
            CellState::Volatile
        }
    });
    for (index, label) in [(server.committed, "committed"), (server.disk.durable, "durable")] {
        if index > lane.offset {
            lane.pointers.push(LogPointer { cell: (index - lane.offset - 1) as u32, label: label.into() });
        }
    }
    lane
}

fn cells<M: Machine>(log: &Log<M>, state: impl Fn(u64) -> CellState) -> LogView {
    let cell = |(index, entry): (u64, &Entry<M>)| LogCell {
        label: index.to_string(),
        title: entry.request.as_ref().map_or_else(|| text!("no-op entry"), |request| Text::verbatim(request.words())),
        epoch: Some(term(entry.term)),
        state: state(index),
    };
    let base = log.base().index;
    LogView::tail(log.last().index, base, base, |before| log.iter_from(before + 1).map(cell).collect())
}

fn rows<P: Replicated>(world: &World<P>, server: &Server<P::Machine>) -> Vec<Row> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let names = |ids: &[NodeId]| ids.iter().map(|id| name(*id)).collect::<Vec<String>>().join(" ");
    let mut rows = vec![
        Row::new("term", server.term),
        Row::new("voted for", server.vote.map_or_else(|| text!("none"), |id| name(id).into())),
        Row::new("last log index", server.log.last().index),
        Row::new("commit index", server.committed),
        Row::new("disk", text!("synced up to index {index}", index = server.disk.durable)),
        Row::new("voters", names(&server.members.voters)),
    ];
    if server.members.is_joint() {
        rows.push(Row::new("outgoing voters", names(&server.members.outgoing)));
    }
    if !server.members.learners.is_empty() {
        rows.push(Row::new("learners", names(&server.members.learners)));
    }
    if server.snapshot.place.index > 0 {
        rows.push(Row::new("snapshot index", server.snapshot.place.index));
    }
    if let Phase::Leader(leader) = &server.phase {
        rows.extend(leader_rows(world, leader));
    }
    rows
}

fn leader_rows<P: Replicated>(world: &World<P>, leader: &Leader) -> Vec<Row> {
    let row = |(id, progress): (&NodeId, &crate::progress::Progress)| {
        let words = match progress.state {
            ProgressState::Probe => text!("probing at index {index}", index = progress.next - 1),
            ProgressState::Replicate => text!(
                "match index {index}, {count} in flight",
                index = progress.matched,
                count = progress.inflight.len()
            ),
            ProgressState::Snapshot(upto) => text!("sending snapshot at index {upto}"),
        };
        Row::new(Text::data(world.roster().name(*id)), words)
    };
    leader.followers.iter().map(row).collect()
}

/// Whom it has asked for a vote, or how it leads on each of the others.
fn petals<M: Machine>(server: &Server<M>) -> Vec<(NodeId, PeerStatus)> {
    match &server.phase {
        Phase::Candidate(VoteTracker { votes, .. }) => {
            let others = server.members.electorate().into_iter().filter(|id| *id != server.me);
            let petal = |id| match votes.get(&id) {
                Some(true) => PeerStatus::Vote(Vote::Granted),
                Some(false) => PeerStatus::Vote(Vote::Rejected),
                None => PeerStatus::Vote(Vote::Pending),
            };
            others.map(|id| (id, petal(id))).collect()
        }
        Phase::Leader(leader) => {
            let flow = |progress: &crate::progress::Progress| match progress.state {
                ProgressState::Probe => describe::ReplicationState::Probe,
                ProgressState::Replicate => describe::ReplicationState::Replicate,
                ProgressState::Snapshot(_) => describe::ReplicationState::Snapshot,
            };
            leader.followers.iter().map(|(id, progress)| (*id, PeerStatus::Replication(flow(progress)))).collect()
        }
        Phase::Follower => Vec::new(),
    }
}

fn tallies<M: Machine>(server: &Server<M>) -> Vec<Tally> {
    let voters = server.members.electorate();
    let needed = voters.len() as u32 / 2 + 1;
    let tally = |title: Text, vote: &dyn Fn(NodeId) -> Vote| {
        vec![Tally { title, needed, votes: voters.iter().map(|id| (*id, vote(*id))).collect() }]
    };
    match &server.phase {
        Phase::Candidate(VoteTracker { is_pre, votes }) => {
            let title = if *is_pre { text!("pre-votes") } else { text!("votes in t{term}", term = server.term) };
            tally(title, &|id| match votes.get(&id) {
                Some(true) => Vote::Granted,
                Some(false) => Vote::Rejected,
                None => Vote::Pending,
            })
        }
        Phase::Leader(leader) if server.log.last().index > server.committed => {
            let next = server.committed + 1;
            let has = |id| match leader.followers.get(&id) {
                Some(progress) => progress.matched >= next,
                None => leader.own_match >= next,
            };
            let vote = |id| if has(id) { Vote::Granted } else { Vote::Pending };
            tally(text!("entry {next} needs {needed} of {voters} acks", voters = voters.len()), &vote)
        }
        _ => Vec::new(),
    }
}

/// What the disk of a server that is down would tell.
pub fn disk_view<P: Replicated>(world: &World<P>, id: NodeId) -> NodeView {
    let stable = P::disk(world.host(id).disk.stable());
    let newest = P::remembered(world.ghost()).newest().map_or(0, |reign| reign.term);
    let vote = stable.state.vote.map_or_else(|| text!("none"), |id| Text::data(world.roster().name(id)));
    NodeView {
        label: text!("down"),
        role: "follower".to_owned(),
        epoch: Some(term(stable.state.term)),
        has_stale_epoch: stable.state.term < newest,
        last: Some(stable.log.last().index.to_string()),
        log: Some(cells(&stable.log, |_| CellState::Durable)),
        rows: vec![
            Row::new("persisted term", stable.state.term),
            Row::new("persisted vote", vote),
            Row::new("last persisted index", stable.log.last().index),
        ],
        ..NodeView::default()
    }
}

fn client_view(world: &World<Raft>, id: NodeId, client: &Client) -> NodeView {
    let link = if client.is_connected { "connected to" } else { "endpoint" };
    let mut rows = vec![Row::new(link, Text::data(world.roster().name(client.home)))];
    if !client.requests.is_empty() {
        rows.push(Row::new("pending requests", client.requests.len()));
    }
    let gauges = gauges(world, id);
    NodeView { label: text!("client"), role: "client".to_owned(), rows, gauges, ..NodeView::default() }
}
