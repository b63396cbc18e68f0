//! The label and the inspector rows of one node.

use describe::{CellState, Gauge, LogCell, LogPointer, LogView, NodeView, RoleStyle, Row, Tally, Vote};
use sim::{NodeId, World};
use text::{Text, text};

use super::term;
use crate::client::Client;
use crate::election::VoteTracker;
use crate::embedding::RaftSystem;
use crate::leader::Leader;
use crate::log::{Entry, Log};
use crate::progress::ProgressState;
use crate::server::{Node, Server, ServerState};
use crate::{Machine, Raft, Role, Rules, Timer};

/// Keys that the inspector lists.
const MAX_LISTED_KEYS: usize = 6;

pub fn node_view(world: &World<Raft>, id: NodeId) -> NodeView {
    match world.node(id) {
        Some(Node::Server(server)) => {
            let mut view = server_view(world, server);
            view.rows.extend(
                server
                    .machine
                    .iter()
                    .take(MAX_LISTED_KEYS)
                    .map(|(key, value)| Row::new(format!("{key} ="), Text::data(value))),
            );
            if server.machine.len() > MAX_LISTED_KEYS as u64 {
                view.rows.push(Row::new("more keys", server.machine.len() - MAX_LISTED_KEYS as u64));
            }
            view
        }
        Some(Node::Client(client)) => client_view(world, id, client),
        None if world.roster().get(id).role == Role::Server => disk_view(world, id),
        None => NodeView::of_role("client"),
    }
}

/// The node's Raft timers that are shown as gauges.
pub fn gauges<P: RaftSystem>(world: &World<P>, id: NodeId) -> Vec<Gauge> {
    let label = |timer: &Timer| match timer {
        Timer::Election => Some("election timeout"),
        Timer::CheckQuorum if P::raft_config(world.config()).rules == Rules::Etcd => Some("CheckQuorum timer"),
        Timer::CheckQuorum => Some("leader lease check"),
        Timer::Transfer => Some("leadership transfer timeout"),
        Timer::Request(_) => Some("request timeout"),
        Timer::Heartbeat | Timer::ReadIndex | Timer::Retry | Timer::Deadline | Timer::Link | Timer::Stop => None,
    };
    describe::gauges(world, id, |timer| label(P::as_timer(timer)?))
}

/// The view of a running server, in any system that embeds Raft.
pub fn server_view<P: RaftSystem>(world: &World<P>, server: &Server<P::Machine>) -> NodeView {
    let newest_term = P::raft_ghost(world.ghost()).latest_leadership().map_or(0, |leadership| leadership.term);
    let has_stale_epoch = server.term < newest_term;
    let name = |id: NodeId| world.roster().name(id);
    let is_member = server.members.all_members().contains(&server.me);
    let (label, role, role_style) = match (&server.state, server.lead) {
        (ServerState::Leader(_), _) if has_stale_epoch => {
            (text!("stale, t{term}", term = server.term), "old", RoleStyle::UnconfirmedLeader)
        }
        (ServerState::Leader(_), _) => (text!("leading"), "leader", RoleStyle::Leader),
        (ServerState::Candidate(VoteTracker { is_pre: true, .. }), _) => {
            (text!("PreCandidate"), "candidate", RoleStyle::Looking)
        }
        (ServerState::Candidate(_), _) => {
            (text!("candidate, t{term}", term = server.term), "candidate", RoleStyle::Looking)
        }
        _ if !is_member => (text!("not a member"), "spare", RoleStyle::Observer),
        _ if server.members.learners.contains(&server.me) => (text!("learner"), "learner", RoleStyle::Observer),
        (_, Some(leader)) => (text!("following {leader}", leader = name(leader)), "follower", RoleStyle::Follower),
        _ => (text!("no leader"), "follower", RoleStyle::Follower),
    };
    let short_label = match role {
        "old" => text!("stale leader"),
        "leader" => text!("leader"),
        "candidate" => text!("candidate"),
        "follower" => text!("follower"),
        _ => label.clone(),
    };
    let incoming = server.incoming_snapshot.as_ref().map(crate::snapshots::IncomingSnapshot::percent);
    NodeView {
        label: short_label,
        hidden_label: label,
        detail: incoming.map_or_else(Text::default, |percent| text!("snapshot {percent} %")),
        role: role.to_owned(),
        role_style: incoming.map_or(role_style, RoleStyle::Joining),
        epoch: Some(term(server.term)),
        has_stale_epoch,
        last: Some(server.log.last().index.to_string()),
        committed: Some(server.committed.to_string()),
        log: Some(log_with_pointers(server).with_truncation(world, server.me, server.truncation.0.as_deref())),
        rows: rows(world, server),
        tallies: tallies(server),
        is_candidate: matches!(server.state, ServerState::Candidate(_)),
        gauges: gauges(world, server.me),
        ..NodeView::default()
    }
}

/// The log, with markers for the commit index and the last durable entry.
pub(super) fn log_with_pointers<M: Machine>(server: &Server<M>) -> LogView {
    let mut log_view = cells(&server.log, |index| {
        if index <= server.applied {
            CellState::Applied
        } else if index <= server.committed {
            CellState::Committed
        } else if index <= server.disk.durable_index {
            CellState::Durable
        } else {
            CellState::Volatile
        }
    });
    for (index, label) in [(server.committed, "committed"), (server.disk.durable_index, "durable")] {
        if index > log_view.offset {
            log_view.pointers.push(LogPointer { cell: (index - log_view.offset - 1) as u32, label: label.into() });
        }
    }
    log_view
}

pub(super) fn cells<M: Machine>(log: &Log<M>, state: impl Fn(u64) -> CellState) -> LogView {
    let cell = |(index, entry): (u64, &Entry<M>)| LogCell {
        summary: LogCell::summarize(&super::state::summary(entry)),
        label: index.to_string(),
        title: entry
            .request
            .as_ref()
            .map_or_else(|| text!("no-op entry"), |request| Text::verbatim(request.brief_label())),
        command: entry.request.as_ref().map(|request| request.brief_label()),
        epoch: Some(term(entry.term)),
        state: state(index),
    };
    let base = log.base().index;
    LogView::tail(log.last().index, base, base, |before| log.iter_from(before + 1).map(cell).collect())
}

fn rows<P: RaftSystem>(world: &World<P>, server: &Server<P::Machine>) -> Vec<Row> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let names = |ids: &[NodeId]| ids.iter().map(|id| name(*id)).collect::<Vec<String>>().join(" ");
    let mut rows = vec![
        Row::new("term", server.term),
        Row::new("voted for", server.vote.map_or_else(|| text!("none"), |id| name(id).into())),
        Row::new("last log index", server.log.last().index),
        Row::new("commit index", server.committed),
        Row::new("applied index", server.applied),
        Row::new("disk", text!("synced up to index {index}", index = server.disk.durable_index)),
        Row::new("voters", names(&server.members.voters)),
    ];
    if server.members.is_joint() {
        rows.push(Row::new("outgoing voters", names(&server.members.outgoing)));
    }
    if !server.members.learners.is_empty() {
        rows.push(Row::new("learners", names(&server.members.learners)));
    }
    if server.snapshot.last_included.index > 0 {
        rows.push(Row::new("snapshot index", server.snapshot.last_included.index));
    }
    if let ServerState::Leader(leader) = &server.state {
        rows.extend(leader_rows(world, leader));
    }
    rows
}

fn leader_rows<P: RaftSystem>(world: &World<P>, leader: &Leader) -> Vec<Row> {
    let row = |(id, progress): (&NodeId, &crate::progress::Progress)| {
        let label = match progress.state {
            ProgressState::Probe => text!("probing at index {index}", index = progress.next - 1),
            ProgressState::Replicate => text!(
                "match index {index}, {count} in flight",
                index = progress.matched,
                count = progress.inflight.len()
            ),
            ProgressState::Snapshot(upto) => text!("sending snapshot at index {upto}"),
        };
        Row::new(Text::data(world.roster().name(*id)), label)
    };
    leader.followers.iter().map(row).collect()
}

fn tallies<M: Machine>(server: &Server<M>) -> Vec<Tally> {
    let voters = server.members.all_voters();
    let needed = voters.len() as u32 / 2 + 1;
    let tally = |title: Text, vote: &dyn Fn(NodeId) -> Vote| {
        vec![Tally { title, needed, votes: voters.iter().map(|id| (*id, vote(*id))).collect() }]
    };
    match &server.state {
        ServerState::Candidate(VoteTracker { is_pre, votes }) => {
            let title = if *is_pre { text!("pre-votes") } else { text!("votes in t{term}", term = server.term) };
            tally(title, &|id| match votes.get(&id) {
                Some(true) => Vote::Granted,
                Some(false) => Vote::Rejected,
                None => Vote::Pending,
            })
        }
        ServerState::Leader(leader) if server.log.last().index > server.committed => {
            let next = server.committed + 1;
            let has_entry = |id| match leader.followers.get(&id) {
                Some(progress) => progress.matched >= next,
                None => leader.own_match >= next,
            };
            let vote = |id| if has_entry(id) { Vote::Granted } else { Vote::Pending };
            tally(text!("entry {next} needs {needed} of {voters} acks", voters = voters.len()), &vote)
        }
        _ => Vec::new(),
    }
}

/// The view of a crashed server, from its disk.
pub fn disk_view<P: RaftSystem>(world: &World<P>, id: NodeId) -> NodeView {
    let stable = P::raft_stable(world.host(id).disk.stable());
    let newest_term = P::raft_ghost(world.ghost()).latest_leadership().map_or(0, |leadership| leadership.term);
    let vote = stable.hard_state.vote.map_or_else(|| text!("none"), |id| Text::data(world.roster().name(id)));
    NodeView {
        label: text!("down"),
        role: "follower".to_owned(),
        epoch: Some(term(stable.hard_state.term)),
        has_stale_epoch: stable.hard_state.term < newest_term,
        last: Some(stable.log.last().index.to_string()),
        log: Some(cells(&stable.log, |_| CellState::Durable)),
        rows: vec![
            Row::new("persisted term", stable.hard_state.term),
            Row::new("persisted vote", vote),
            Row::new("last persisted index", stable.log.last().index),
        ],
        ..NodeView::default()
    }
}

fn client_view(world: &World<Raft>, id: NodeId, client: &Client) -> NodeView {
    let link = if client.is_connected { "connected to" } else { "endpoint" };
    let mut rows = vec![Row::new(link, Text::data(world.roster().name(client.server)))];
    if !client.requests.is_empty() {
        rows.push(Row::new("pending requests", client.requests.len()));
    }
    let gauges = gauges(world, id);
    NodeView { rows, gauges, endpoint: Some(client.server), ..NodeView::of_role("client") }
}
