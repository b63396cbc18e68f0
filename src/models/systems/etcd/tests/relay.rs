//! The relay, as a front end sees it: calls, faults and the client history.

use raft::embedding::leader;
use sim::testing::TestTrace;
use sim::{Action, Completion, CrashKind, Fault, NodeId, Observer, Protocol, Span, TraceEntry, TraceEvent, World};

use super::{N1, N2, N3, cluster};
use crate::relay::{Body, Output, Relay, StreamResponse};
use crate::server::Server;
use crate::store::ResponseBody;
use crate::{Etcd, Node, Outcome, errors};

/// A cluster that n1 leads, with one relay whose outputs are collected.
pub struct FrontEnd {
    pub world: World<Etcd>,
    trace: Trace,
    relay: NodeId,
}

struct Trace {
    inner: TestTrace<Etcd>,
    outputs: Vec<Output>,
}

impl Observer<Etcd> for Trace {
    fn reads_notes(&self) -> bool {
        true
    }

    fn observe(&mut self, entry: TraceEntry<'_, Etcd>) {
        if let TraceEvent::Output { output: crate::Output::External(output) } = &entry.event {
            self.outputs.push(output.clone());
        }
        self.inner.observe(entry);
    }
}

impl FrontEnd {
    pub fn new(options: &[(&str, &str)]) -> FrontEnd {
        let run = cluster(1, &[&[("clients", "0"), ("external_clients", "1")], options].concat());
        let relay = NodeId(run.world.roster().len() as u16 - 1);
        FrontEnd { world: run.world, trace: Trace { inner: run.trace, outputs: Vec::new() }, relay }
    }

    fn apply(&mut self, action: Action<Etcd>) {
        let _no_effect = self.world.apply(action, &mut self.trace);
        assert_eq!(self.trace.inner.failed_assertions, [""; 0]);
    }

    pub fn crash(&mut self, node: u16, kind: CrashKind) {
        self.apply(Action::Fault(Fault::Crash { node: NodeId(node), kind }));
    }

    fn restart(&mut self, node: u16) {
        self.apply(Action::Fault(Fault::Restart { node: NodeId(node) }));
    }

    /// Cuts or heals the link between the relay and a member.
    fn set_cut(&mut self, member: u16, is_cut: bool) {
        for (from, to) in [(self.relay, NodeId(member)), (NodeId(member), self.relay)] {
            self.apply(Action::Fault(if is_cut { Fault::Cut { from, to } } else { Fault::Heal { from, to } }));
        }
    }

    /// Gives the relay some lines at once, runs for `span`, and returns the outputs.
    fn outputs(&mut self, lines: &[&str], span: Span) -> Vec<Output> {
        for line in lines {
            self.apply(Action::Input { node: self.relay, input: Etcd::parse_input(line).expect(line) });
        }
        let end = self.world.now() + span;
        while self.world.next_event_time().is_some_and(|next| next <= end) {
            let action = self.world.pop_event().expect("an event is due");
            self.apply(action);
        }
        self.world.advance_to(end);
        std::mem::take(&mut self.trace.outputs)
    }

    /// Runs for some seconds, and returns the outputs as text.
    pub fn wait(&mut self, seconds: u64) -> Vec<String> {
        self.outputs(&[], Span::seconds(seconds)).iter().map(format_output).collect()
    }

    /// Sends some lines, and returns the outputs of the next 50 ms as text.
    pub fn send(&mut self, lines: &[&str]) -> Vec<String> {
        self.outputs(lines, Span::millis(50)).iter().map(format_output).collect()
    }

    #[track_caller]
    fn response(&mut self, line: &str) -> ResponseBody {
        match &self.outputs(&[line], Span::millis(50))[..] {
            [Output::Rpc { body: Body::Response(_, body), .. }] => body.clone(),
            other => panic!("{line}: {other:?}"),
        }
    }

    fn last_completion(&self) -> Completion<Outcome> {
        self.trace
            .inner
            .events
            .iter()
            .rev()
            .find_map(|event| match &event.kind {
                sim::testing::TestEventKind::Completed(completion) => Some(completion.clone()),
                _ => None,
            })
            .expect("an operation has ended")
    }

    fn relay(&self) -> &Relay {
        let Some(Node::Relay(relay)) = self.world.node(self.relay) else { panic!("the relay is down") };
        relay
    }

    pub fn server(&self, member: u16) -> &Server {
        let Some(Node::Server(server)) = self.world.node(NodeId(member)) else { panic!("the member is down") };
        server
    }
}

/// `ID @REVISION: BODY`, or `ID: ERROR`.
fn format_output(output: &Output) -> String {
    let (id, header, text) = match output {
        Output::GoAway { member } => return format!("n{} goes away", member.0 + 1),
        Output::ConnectionLost { member, .. } => return format!("n{} lost", member.0 + 1),
        Output::Rpc { id, body: Body::Failed(error) } => return format!("{id}: {error}"),
        Output::Rpc { id, body: Body::Response(header, body) } => (id, header, body.to_string()),
        Output::Rpc { id, body: Body::Stream(header, response) } => (id, header, format_stream_response(response)),
    };
    format!("{id} @{}: {text}", header.revision)
}

fn format_stream_response(response: &StreamResponse) -> String {
    match response {
        StreamResponse::Created { watch } => format!("created {watch}"),
        StreamResponse::Canceled { watch } => format!("canceled {watch}"),
        StreamResponse::Compacted { watch, revision } => format!("compacted {watch} at {revision}"),
        StreamResponse::Progress { watch: Some(watch) } => format!("progress {watch}"),
        StreamResponse::Progress { watch: None } => "progress".to_owned(),
        StreamResponse::KeepAlive { lease, ttl } => format!("lease {lease} ttl {ttl}"),
        StreamResponse::Events { watch, events } => events.iter().fold(format!("watch {watch}"), |text, event| {
            let change = if event.is_delete { " deleted".to_owned() } else { format!("={}", event.kv.value) };
            let previous = event.prev.as_ref().map(|pair| format!(" (was {})", pair.value)).unwrap_or_default();
            format!("{text} {}{change}{previous}", event.kv.key)
        }),
    }
}

pub const NOTHING: [&str; 0] = [];

#[test]
fn an_application_keeps_its_data_and_resumes_its_watch_after_a_leader_crash() {
    let mut app = FrontEnd::new(&[]);
    assert_eq!(app.send(&["stream 1 n1 watch", "send 1 watch 0 x"]), ["1 @1: created 0"]);
    assert_eq!(app.send(&["rpc 2 n2 put x a"]), ["1 @2: watch 0 x=a", "2 @2: ok"]);

    app.crash(N1, CrashKind::Process);
    assert_eq!(app.send(&[]), [format!("1: {}", errors::EOF), "n1 lost".to_owned()]);
    assert_eq!(app.send(&["rpc 3 n1 get x"]), [format!("3: {}", errors::CONNECTION_REFUSED), "n1 lost".to_owned()]);
    assert_eq!(app.wait(4), NOTHING, "the relay neither retries nor fails over");

    let outputs = app.outputs(&["rpc 4 n3 put x b"], Span::millis(50));
    let [Output::Rpc { id: 4, body: Body::Response(header, _) }] = outputs[..] else { panic!("{outputs:?}") };
    let term = leader(&app.world).expect("a new leader").term;
    assert_eq!((header.member, header.revision, header.term), (NodeId(N3), 3, term));
    assert_eq!(app.send(&["stream 5 n2 watch", "send 5 watch 0 x --rev=3"]), ["5 @3: created 0", "5 @3: watch 0 x=b"]);

    assert_eq!(app.send(&["cancel 5", "close n3"]), NOTHING);
    assert!(app.relay().rpcs.is_empty() && app.server(N2).streams.is_empty());
}

#[test]
fn calls_wait_for_a_cut_link_to_heal() {
    let mut app = FrontEnd::new(&[]);
    app.send(&["rpc 1 n1 put x 1"]);
    // The connection to n1 is open, and the one to n2 is not.
    app.set_cut(N1, true);
    app.set_cut(N2, true);
    assert_eq!(app.send(&["rpc 2 n1 put x 2", "rpc 3 n2 get y"]), NOTHING);
    assert_eq!(app.wait(10), NOTHING);
    app.set_cut(N1, false);
    assert_eq!(app.wait(1), ["2 @3: ok"]);
    app.set_cut(N2, false);
    assert_eq!(app.wait(2), ["3 @3: not found"]);
}

#[test]
fn a_write_is_indeterminate_only_if_it_was_sent() {
    let mut app = FrontEnd::new(&[]);
    app.send(&["rpc 1 n1 get x"]);
    app.set_cut(N1, true);
    app.set_cut(N2, true);
    app.send(&["rpc 2 n1 put x 1", "cancel 2"]);
    assert_eq!(app.last_completion(), Completion::Indeterminate(errors::CANCELED));
    app.send(&["rpc 3 n1 get x", "cancel 3"]);
    assert_eq!(app.last_completion(), Completion::Failed(errors::CANCELED));
    app.send(&["rpc 4 n2 put y 1", "cancel 4"]);
    assert_eq!(app.last_completion(), Completion::Failed(errors::CANCELED));

    app.set_cut(N2, false);
    app.send(&["rpc 5 n1 put z 1"]);
    assert_eq!(app.wait(21), [format!("5: {}", errors::CONNECTION_TIMED_OUT), "n1 lost".to_owned()]);
    assert_eq!(app.last_completion(), Completion::Indeterminate(errors::CONNECTION_TIMED_OUT));
    assert_eq!(app.send(&["rpc 6 n2 get y"]), ["6 @1: not found"]);
}

#[test]
fn an_idle_watch_learns_that_the_member_has_dropped_its_connection() {
    let mut app = FrontEnd::new(&[]);
    app.send(&["stream 1 n2 watch", "send 1 watch 0 x"]);
    app.set_cut(N2, true);
    app.send(&["rpc 2 n1 put x 1"]);
    assert_eq!(app.wait(22), NOTHING);
    app.set_cut(N2, false);
    assert_eq!(app.wait(10), [format!("1: {}", errors::CONNECTION_RESET), "n2 lost".to_owned()]);
}

#[test]
fn a_new_connection_works_after_a_power_loss() {
    let mut app = FrontEnd::new(&[]);
    app.send(&["rpc 1 n2 put x 1"]);
    app.crash(N2, CrashKind::PowerLoss);
    app.send(&["close n2"]);
    app.restart(N2);
    app.wait(3);
    assert_eq!(app.send(&["rpc 2 n2 get x"]), ["2 @2: 1"]);
}

#[test]
fn a_member_without_a_quorum_returns_its_own_errors() {
    let mut app = FrontEnd::new(&[]);
    app.crash(N2, CrashKind::Process);
    app.crash(N3, CrashKind::Process);
    app.send(&["rpc 1 n1 put x 1"]);
    assert_eq!(app.wait(8), [format!("1: {}", errors::TIMEOUT)]);
    assert_eq!(app.last_completion(), Completion::Indeterminate(errors::TIMEOUT));
    assert_eq!(app.send(&["rpc 2 n1 get x --require-leader"]), [format!("2: {}", errors::NO_LEADER)]);
    assert_eq!(app.send(&["rpc 3 n1 get x --consistency=s", "rpc 4 n1 put x 2"]), ["3 @1: not found"]);
    assert_eq!(app.wait(8), [format!("4: {}", errors::DEADLINE_EXCEEDED)]);
    let ResponseBody::Status(status) = app.response("rpc 5 n1 endpoint status") else { panic!() };
    assert_eq!(status.leader, None);
}

#[test]
fn a_member_that_shuts_down_waits_for_the_open_streams() {
    let mut app = FrontEnd::new(&[]);
    app.send(&["stream 1 n2 watch"]);
    app.apply(Action::Input { node: NodeId(N2), input: crate::Input::Stop });
    assert_eq!(app.wait(1), ["n2 goes away"]);
    assert_eq!(app.send(&["rpc 2 n2 get x"]), [format!("2: {}", errors::CONNECTION_REFUSED)]);
    assert!(app.world.node(NodeId(N2)).is_some());
    app.send(&["cancel 1"]);
    assert!(app.world.node(NodeId(N2)).is_none());
}

#[test]
fn membership_changes_return_the_member_list() {
    let mut app = FrontEnd::new(&[("spares", "1")]);
    let three = "n1 started, n2 started, n3 started";
    app.wait(6);
    assert_eq!(app.response("rpc 1 n2 member list --consistency=s").to_string(), three);
    assert!(app.response("rpc 2 n2 member add n4 --learner").to_string().ends_with("started learner"));
    app.wait(2);
    let ResponseBody::Status(status) = app.response("rpc 3 n4 endpoint status") else { panic!() };
    assert_eq!((status.is_learner, status.leader), (true, Some(NodeId(N1))));
    assert_eq!(app.send(&["rpc 4 n2 member add n4"]), [format!("4: {}", errors::PEER_URL_EXISTS)]);
    assert_eq!(app.response("rpc 5 n2 member promote n4").to_string(), format!("{three}, n4 started"));
    assert_eq!(app.response("rpc 6 n2 member update n4").to_string(), format!("{three}, n4 started"));
    assert_eq!(app.response("rpc 7 n2 member remove n4").to_string(), three);
    assert_eq!(app.wait(1), ["n4 lost"], "a removed member exits");
    for line in ["rpc 8 n2 member remove n99", "rpc 8 n2 member update n99", "rpc 8 n2 member promote n99"] {
        assert_eq!(app.send(&[line]), [format!("8: {}", errors::MEMBER_NOT_FOUND)], "{line}");
    }
    assert_eq!(app.send(&["rpc 9 n2 move-leader n3"]), [format!("9: {}", errors::NOT_LEADER)]);
    app.response("rpc 10 n1 move-leader n3");
    assert_eq!(leader(&app.world).map(|leader| leader.me), Some(NodeId(N3)));
}

#[test]
fn a_follower_asks_the_leader_for_the_remaining_time_of_a_lease() {
    let mut app = FrontEnd::new(&[]);
    app.send(&["rpc 1 n2 lease grant 10"]);
    app.send(&["rpc 2 n2 put x 1 --lease=1"]);
    assert!(app.relay().owns_lease(1));
    app.wait(3);
    assert_eq!(
        app.response("rpc 3 n2 lease timetolive 1 --keys"),
        ResponseBody::TimeToLive { lease: 1, ttl: Some(6), granted_ttl: 10, keys: vec!["x".into()] }
    );
    assert_eq!(app.response("rpc 4 n3 lease list"), ResponseBody::Leases(vec![1]));
    app.wait(8);
    assert!(matches!(app.response("rpc 5 n1 lease timetolive 1"), ResponseBody::TimeToLive { ttl: None, .. }));
}

#[test]
fn a_large_value_takes_time_to_send_and_has_a_limit() {
    let mut app = FrontEnd::new(&[("bandwidth", "10000000")]);
    let put = |id: u64, bytes: usize| format!("rpc {id} n1 put x {}", "v".repeat(bytes));
    assert_eq!(app.send(&[&put(1, 1_000_000)]), NOTHING, "1 MB takes 100 ms on each hop");
    assert_eq!(app.wait(1), ["1 @2: ok"]);
    app.send(&[&put(2, 1_600_000)]);
    assert_eq!(app.wait(1), [format!("2: {}", errors::REQUEST_TOO_LARGE)]);
}

#[test]
fn periodic_compaction_retains_one_period() {
    let mut app = FrontEnd::new(&[("auto_compaction_period", "10s")]);
    app.send(&["rpc 1 n1 put x 1", "rpc 2 n1 put x 2"]);
    app.wait(8);
    app.send(&["rpc 3 n1 put x 3"]);
    assert!(app.server(N2).raft.machine.compacted <= 1);
    app.wait(9);
    assert!(app.server(N2).raft.machine.compacted < 4, "revision 3 was current less than a period ago");
    app.wait(13);
    assert_eq!(app.server(N2).raft.machine.compacted, 4);
}

#[test]
fn revision_compaction_retains_a_number_of_revisions() {
    let mut app = FrontEnd::new(&[("auto_compaction_revisions", "1"), ("members", "1")]);
    app.send(&["rpc 1 n1 put x 1", "rpc 2 n1 put x 2", "rpc 3 n1 put x 3"]);
    app.wait(290);
    assert_eq!(app.server(N1).raft.machine.compacted, 0);
    app.wait(10);
    assert_eq!(app.server(N1).raft.machine.compacted, 3);
}
