//! Events in the format of etcd-io/raft's trace validation (`state_trace.go` and `tla/`), so that its TLA+
//! specification can check a run. They are emitted only with `option tla on`.

use std::fmt;

use sim::NodeId;
use text::Inspect;

use super::ghost::Output;
use super::machine::Machine;
use super::members::{Change, ChangeStep};
use super::message::Message;
use super::server::{Ctx, Server, ServerState};

/// One step of a server, with its state (`TracingEvent`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "TraceEvent")]
pub struct TlaEvent {
    name: &'static str,
    node: NodeId,
    term: u32,
    vote: Option<NodeId>,
    commit: u64,
    role: &'static str,
    last: u64,
    voters: Vec<NodeId>,
    outgoing: Vec<NodeId>,
    about: TlaPayload,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
enum TlaPayload {
    State,
    Message(TracedMessage),
    ChangeProposed(Change),
    ChangeApplied,
}

/// The fields of a message that the specification checks.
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

    /// `None` for messages that the specification does not model.
    fn from_message<M: Machine>(from: NodeId, to: NodeId, body: &Message<M>) -> Option<TracedMessage> {
        let message = |kind, term| TracedMessage::new(kind, from, to, term);
        Some(match body {
            Message::Vote { term, last, is_pre: false, .. } => {
                TracedMessage { log_term: last.term, index: last.index, ..message("MsgVote", *term) }
            }
            Message::VoteResp { term, is_pre: false, granted } => {
                TracedMessage { reject: !granted, ..message("MsgVoteResp", *term) }
            }
            Message::App { term, prev, entries, commit } => TracedMessage {
                entries: entries.len() as u64,
                log_term: prev.term,
                index: prev.index,
                commit: *commit,
                ..message("MsgApp", *term)
            },
            Message::AppResp { term, index, hint } => {
                TracedMessage { index: *index, reject: hint.is_some(), ..message("MsgAppResp", *term) }
            }
            Message::Heartbeat { term, commit, .. } => {
                TracedMessage { commit: *commit, ..message("MsgHeartbeat", *term) }
            }
            Message::HeartbeatResp { term, .. } => message("MsgHeartbeatResp", *term),
            _ => return None,
        })
    }

    /// The name of the event for sending or receiving this message.
    fn event_name(&self, is_received: bool) -> &'static str {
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
    #[cold]
    fn push_tla_event(&mut self, name: &'static str, about: TlaPayload) {
        let role = match self.state {
            ServerState::Follower => "StateFollower",
            ServerState::Candidate(_) => "StateCandidate",
            ServerState::Leader(_) => "StateLeader",
        };
        self.tla_events.push(TlaEvent {
            name,
            node: self.me,
            term: self.term,
            vote: self.vote,
            commit: self.committed,
            role,
            last: self.log.last_index(),
            voters: self.members.voters.clone(),
            outgoing: self.members.outgoing.clone(),
            about,
        });
    }

    #[inline]
    pub fn trace_state(&mut self, name: &'static str) {
        if self.config.traces_tla {
            self.push_tla_event(name, TlaPayload::State);
        }
    }

    pub fn trace_change_proposed(&mut self, change: &Change) {
        if self.config.traces_tla {
            self.push_tla_event("ChangeConf", TlaPayload::ChangeProposed(change.clone()));
        }
    }

    pub fn trace_change_applied(&mut self) {
        if self.config.traces_tla {
            self.push_tla_event("ApplyConfChange", TlaPayload::ChangeApplied);
        }
    }

    #[inline]
    pub fn trace_sent(&mut self, to: NodeId, body: &Message<M>) {
        if self.config.traces_tla {
            self.trace_message(TracedMessage::from_message(self.me, to, body), false);
        }
    }

    #[inline]
    pub fn trace_received(&mut self, from: NodeId, body: &Message<M>) {
        if self.config.traces_tla {
            self.trace_message(TracedMessage::from_message(from, self.me, body), true);
        }
    }

    /// A snapshot is traced as an append of all the entries that it covers.
    pub fn trace_snapshot(&mut self, from: NodeId, to: NodeId, entries: u64) {
        if self.config.traces_tla {
            let message = TracedMessage { entries, ..TracedMessage::new("MsgSnap", from, to, self.term) };
            self.trace_message(Some(message), to == self.me);
        }
    }

    fn trace_message(&mut self, message: Option<TracedMessage>, is_received: bool) {
        if let Some(message) = message {
            self.push_tla_event(message.event_name(is_received), TlaPayload::Message(message));
        }
    }

    pub fn output_tla_events(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.config.traces_tla {
            for event in self.tla_events.drain(..) {
                ctx.output(Output::Trace(Box::new(event)));
            }
        }
    }
}

/// etcd numbers servers from 1, and uses 0 for none.
fn tla_id(id: Option<NodeId>) -> u16 {
    id.map_or(0, |id| id.0 + 1)
}

fn tla_id_list(ids: &[NodeId]) -> String {
    let names: Vec<String> = ids.iter().map(|id| format!("\"{}\"", tla_id(Some(*id)))).collect();
    format!("[{}]", names.join(","))
}

/// The line's `event`, in JSON.
impl fmt::Display for TlaEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TlaEvent { name, term, commit, role, last, .. } = self;
        let (node, vote) = (tla_id(Some(self.node)), tla_id(self.vote));
        write!(f, "{{\"name\":\"{name}\",\"nid\":\"{node}\",")?;
        write!(f, "\"state\":{{\"term\":{term},\"vote\":\"{vote}\",\"commit\":{commit}}},")?;
        write!(f, "\"role\":\"{role}\",\"log\":{last},")?;
        write!(f, "\"conf\":[{},{}]", tla_id_list(&self.voters), tla_id_list(&self.outgoing))?;
        match &self.about {
            TlaPayload::State => {}
            TlaPayload::Message(message) => write!(f, ",\"msg\":{message}")?,
            TlaPayload::ChangeProposed(change) => {
                let steps = change.0.iter().map(|step| {
                    let (action, id) = match step {
                        ChangeStep::AddVoter(id) => ("AddNewServer", id),
                        ChangeStep::AddLearner(id) => ("AddLearner", id),
                        ChangeStep::Remove(id) => ("RemoveServer", id),
                    };
                    format!("{{\"nid\":\"{}\",\"action\":\"{action}\"}}", tla_id(Some(*id)))
                });
                let steps: Vec<String> = steps.collect();
                write!(f, ",\"prop\":{{\"cc\":{{\"changes\":[{}]}}}}", steps.join(","))?;
            }
            TlaPayload::ChangeApplied => {
                write!(f, ",\"prop\":{{\"cc\":{{\"newconf\":{}}}}}", tla_id_list(&self.voters))?
            }
        }
        f.write_str("}")
    }
}

impl fmt::Display for TracedMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TracedMessage { kind, term, entries, log_term, index, commit, reject, .. } = self;
        let (from, to) = (tla_id(Some(self.from)), tla_id(Some(self.to)));
        write!(f, "{{\"type\":\"{kind}\",\"term\":{term},\"from\":\"{from}\",\"to\":\"{to}\",\"entries\":{entries},")?;
        write!(f, "\"logTerm\":{log_term},\"index\":{index},\"commit\":{commit},")?;
        write!(f, "\"vote\":\"0\",\"reject\":{reject},\"rejectHint\":0}}")
    }
}
