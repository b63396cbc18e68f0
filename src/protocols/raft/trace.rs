//! Steps in the words of etcd's trace validation (etcd-io/raft, `state_trace.go` and `tla/`): a specification that others wrote
//! can judge each of them. They are told only where the option `tla` asks for it.

use std::fmt;

use sim::NodeId;
use text::Inspect;

use super::ghost::Output;
use super::machine::Machine;
use super::members::{Change, Step};
use super::message::Message;
use super::server::{Ctx, Phase, Server};

/// What a server did, and how it stands.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct TraceEvent {
    name: &'static str,
    node: NodeId,
    term: u32,
    vote: Option<NodeId>,
    commit: u64,
    role: &'static str,
    last: u64,
    voters: Vec<NodeId>,
    outgoing: Vec<NodeId>,
    about: About,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
enum About {
    State,
    Message(TracedMessage),
    ChangeProposed(Change),
    ChangeApplied,
}

/// A message, with the fields that the specification looks at.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
struct TracedMessage {
    kind: &'static str,
    from: NodeId,
    to: NodeId,
    term: u32,
    entries: u64,
    log_term: u32,
    index: u64,
    commit: u64,
    reject: bool,
}

impl TracedMessage {
    fn new(kind: &'static str, from: NodeId, to: NodeId, term: u32) -> TracedMessage {
        TracedMessage { kind, from, to, term, entries: 0, log_term: 0, index: 0, commit: 0, reject: false }
    }

    /// None for what the specification does not know.
    fn of<M: Machine>(from: NodeId, to: NodeId, body: &Message<M>) -> Option<TracedMessage> {
        let letter = |kind, term| TracedMessage::new(kind, from, to, term);
        Some(match body {
            Message::Vote { term, last, is_pre: false, .. } => {
                TracedMessage { log_term: last.term, index: last.index, ..letter("MsgVote", *term) }
            }
            Message::VoteResp { term, is_pre: false, granted } => {
                TracedMessage { reject: !granted, ..letter("MsgVoteResp", *term) }
            }
            Message::App { term, prev, entries, commit } => TracedMessage {
                entries: entries.len() as u64,
                log_term: prev.term,
                index: prev.index,
                commit: *commit,
                ..letter("MsgApp", *term)
            },
            Message::AppResp { term, index, hint } => {
                TracedMessage { index: *index, reject: hint.is_some(), ..letter("MsgAppResp", *term) }
            }
            Message::Heartbeat { term, commit, .. } => {
                TracedMessage { commit: *commit, ..letter("MsgHeartbeat", *term) }
            }
            Message::HeartbeatResp { term, .. } => letter("MsgHeartbeatResp", *term),
            _ => return None,
        })
    }

    /// What the step of sending it is called, or that of receiving it.
    fn step(&self, is_received: bool) -> &'static str {
        match (self.kind, is_received) {
            ("MsgVote", false) => "SendRequestVoteRequest",
            ("MsgVote", true) => "ReceiveRequestVoteRequest",
            ("MsgVoteResp", false) => "SendRequestVoteResponse",
            ("MsgVoteResp", true) => "ReceiveRequestVoteResponse",
            ("MsgAppResp" | "MsgHeartbeatResp", false) => "SendAppendEntriesResponse",
            ("MsgAppResp" | "MsgHeartbeatResp", true) => "ReceiveAppendEntriesResponse",
            (_, false) => "SendAppendEntriesRequest",
            (_, true) => "ReceiveAppendEntriesRequest",
        }
    }
}

impl<M: Machine> Server<M> {
    fn note_down(&mut self, name: &'static str, about: About) {
        let role = match self.phase {
            Phase::Follower => "StateFollower",
            Phase::Candidate(_) => "StateCandidate",
            Phase::Leader(_) => "StateLeader",
        };
        self.trace.push(TraceEvent {
            name,
            node: self.me,
            term: self.term,
            vote: self.vote,
            commit: self.committed,
            role,
            last: self.log.last().index,
            voters: self.members.voters.clone(),
            outgoing: self.members.outgoing.clone(),
            about,
        });
    }

    pub fn trace_state(&mut self, name: &'static str) {
        if self.config.tla {
            self.note_down(name, About::State);
        }
    }

    pub fn trace_change_proposed(&mut self, change: &Change) {
        if self.config.tla {
            self.note_down("ChangeConf", About::ChangeProposed(change.clone()));
        }
    }

    pub fn trace_change_applied(&mut self) {
        if self.config.tla {
            self.note_down("ApplyConfChange", About::ChangeApplied);
        }
    }

    pub fn trace_sent(&mut self, to: NodeId, body: &Message<M>) {
        if self.config.tla {
            self.note_letter(TracedMessage::of(self.me, to, body), false);
        }
    }

    pub fn trace_received(&mut self, from: NodeId, body: &Message<M>) {
        if self.config.tla {
            self.note_letter(TracedMessage::of(from, self.me, body), true);
        }
    }

    /// A state counts as a message with all entries up to a place.
    pub fn trace_snapshot(&mut self, from: NodeId, to: NodeId, entries: u64) {
        if self.config.tla {
            let letter = TracedMessage { entries, ..TracedMessage::new("MsgSnap", from, to, self.term) };
            self.note_letter(Some(letter), to == self.me);
        }
    }

    fn note_letter(&mut self, letter: Option<TracedMessage>, is_received: bool) {
        if let Some(letter) = letter {
            self.note_down(letter.step(is_received), About::Message(letter));
        }
    }

    pub fn speak(&mut self, ctx: &mut Ctx<'_, M>) {
        for told in std::mem::take(&mut self.trace) {
            ctx.output(Output::Trace(Box::new(told)));
        }
    }
}

/// Servers are numbered from 1; 0 is nobody.
fn number(id: Option<NodeId>) -> u16 {
    id.map_or(0, |id| id.0 + 1)
}

fn list(ids: &[NodeId]) -> String {
    let names: Vec<String> = ids.iter().map(|id| format!("\"{}\"", number(Some(*id)))).collect();
    format!("[{}]", names.join(","))
}

/// The line's `event`, in JSON.
impl fmt::Display for TraceEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TraceEvent { name, term, commit, role, last, .. } = self;
        let (node, vote) = (number(Some(self.node)), number(self.vote));
        write!(f, "{{\"name\":\"{name}\",\"nid\":\"{node}\",")?;
        write!(f, "\"state\":{{\"term\":{term},\"vote\":\"{vote}\",\"commit\":{commit}}},")?;
        write!(f, "\"role\":\"{role}\",\"log\":{last},")?;
        write!(f, "\"conf\":[{},{}]", list(&self.voters), list(&self.outgoing))?;
        match &self.about {
            About::State => {}
            About::Message(letter) => write!(f, ",\"msg\":{letter}")?,
            About::ChangeProposed(change) => {
                let steps = change.0.iter().map(|step| {
                    let (action, id) = match step {
                        Step::AddVoter(id) => ("AddNewServer", id),
                        Step::AddLearner(id) => ("AddLearner", id),
                        Step::Remove(id) => ("RemoveServer", id),
                    };
                    format!("{{\"nid\":\"{}\",\"action\":\"{action}\"}}", number(Some(*id)))
                });
                let steps: Vec<String> = steps.collect();
                write!(f, ",\"prop\":{{\"cc\":{{\"changes\":[{}]}}}}", steps.join(","))?;
            }
            About::ChangeApplied => write!(f, ",\"prop\":{{\"cc\":{{\"newconf\":{}}}}}", list(&self.voters))?,
        }
        f.write_str("}")
    }
}

impl fmt::Display for TracedMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TracedMessage { kind, term, entries, log_term, index, commit, reject, .. } = self;
        let (from, to) = (number(Some(self.from)), number(Some(self.to)));
        write!(f, "{{\"type\":\"{kind}\",\"term\":{term},\"from\":\"{from}\",\"to\":\"{to}\",\"entries\":{entries},")?;
        write!(f, "\"logTerm\":{log_term},\"index\":{index},\"commit\":{commit},")?;
        write!(f, "\"vote\":\"0\",\"reject\":{reject},\"rejectHint\":0}}")
    }
}
