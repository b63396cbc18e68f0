//! Free play: the background workloads, the speed on screen, and the order of the user's actions.

use catalogue::SYSTEMS;
use lab::session::Session;
use sim::{NodeKind, Span, Time};
use worker_api::frame::{Outcome, Position};
use worker_api::{NEW_CLUSTER, Reply, Request, RunSource, View, encode, share};

use crate::search_size;

/// The page shows every segment for at least one frame.
const FRAME_MS: u64 = 17;
/// The most screen time between two looks at the run.
const LOOK_MS: u64 = 500;
const LOCK_WORKLOADS: [&str; 3] = ["lock_queue", "lock_service", "zookeeper"];

/// Plays a session at the automatic speed, as the page does, and adds up the screen time.
struct Player {
    session: Session,
    view: View,
    screen_ms: u64,
}

impl Player {
    fn open(source: RunSource) -> Player {
        let mut session = Session::new(SYSTEMS);
        let Reply::View(view) = session.handle(Request::Open { source }) else { panic!("the run does not open") };
        Player { session, view: *view, screen_ms: 0 }
    }

    /// Opens a scenario as the main page does, and goes to the end of its script.
    fn start(system: &str, name: &str) -> Player {
        let mut player = Player::open(RunSource::FreePlay { system: system.to_owned(), name: name.to_owned() });
        if let Some(lesson) = &player.view.run.lesson {
            player.send(Request::Seek { to: lesson.end });
        }
        player
    }

    fn send(&mut self, request: Request) {
        match self.session.handle(request) {
            Reply::View(view) => self.view = *view,
            other => panic!("{}: {other:?}", self.view.run.system),
        }
    }

    fn execute(&mut self, line: &str) {
        self.send(Request::Execute { at: self.view.frame.at, line: line.to_owned() });
    }

    fn now(&self) -> Time {
        self.view.frame.at.time
    }

    fn skip(&mut self, seconds: u64) {
        self.send(Request::Seek { to: Position::at(self.now() + Span::seconds(seconds)) });
    }

    /// Plays to the end of the current segment, but for at most `max_ms`.
    fn advance(&mut self, max_ms: u64) {
        let (from, pace) = (self.now(), self.view.pace);
        assert!(pace.until > from, "{}: the segment at {from} is empty", self.view.run.system);
        self.send(Request::Advance { to: pace.until.min(from + Span((pace.rate * max_ms / 1_000).max(1))) });
        self.screen_ms += (self.now().since(from).0 * 1_000 / pace.rate).max(FRAME_MS);
    }

    /// Plays for at most `limit_ms`, and returns the screen time after which `is_done` holds.
    fn play_until(&mut self, limit_ms: u64, mut is_done: impl FnMut(&View) -> bool) -> Option<u64> {
        let from = self.screen_ms;
        while !is_done(&self.view) {
            if self.screen_ms - from >= limit_ms {
                return None;
            }
            self.advance(LOOK_MS);
        }
        Some(self.screen_ms - from)
    }

    fn play(&mut self, screen_ms: u64) {
        self.play_until(screen_ms, |_| false);
    }

    fn successes_since(&self, since: Time) -> usize {
        self.view.timeline.writes.iter().filter(|at| **at > since).count()
    }

    fn names(&self, is_wanted: impl Fn(NodeKind) -> bool) -> Vec<String> {
        self.view.frame.nodes.iter().filter(|node| is_wanted(node.kind)).map(|node| node.name.clone()).collect()
    }

    fn link(&mut self) -> RunSource {
        let request = Request::Link { at: self.view.frame.at, selection: None };
        let Reply::Link { script } = self.session.handle(request) else { panic!("no link") };
        RunSource::Link { fragment: share::pack(&script) }
    }

    fn reload(&mut self) -> RunSource {
        let Reply::Script { text } = self.session.handle(Request::Script) else { panic!("no script") };
        RunSource::Resume { text, at: self.view.frame.at }
    }
}

/// The systems that have clients' requests. Bully has only heartbeats.
fn systems_with_requests() -> impl Iterator<Item = &'static str> {
    SYSTEMS.iter().map(|system| system.name()).filter(|name| *name != "bully")
}

fn holder(view: &View) -> Option<String> {
    Some(view.frame.locks.first()?.holders.first()?.name.clone())
}

fn waiters(view: &View) -> Vec<String> {
    view.frame.locks.iter().flat_map(|lock| &lock.waiters).map(|waiter| waiter.name.clone()).collect()
}

fn leader(view: &View) -> Option<String> {
    let bar = view.timeline.leaders.iter().rfind(|bar| bar.to.is_none() && !bar.is_unconfirmed)?;
    Some(view.frame.nodes[usize::from(bar.node.0)].name.clone())
}

fn assert_none(failures: &[String]) {
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

#[test]
fn every_opening_and_new_cluster_keeps_serving_requests() {
    for (system, name) in systems_with_requests().flat_map(|system| [(system, "opening"), (system, NEW_CLUSTER)]) {
        let mut player = Player::start(system, name);
        player.skip(10);
        let since = player.now();
        player.skip(20);
        let View { frame, run, workload, undo, .. } = &player.view;
        assert!(player.successes_since(since) >= 4, "{system}/{name}");
        assert!(workload.as_ref().is_some_and(|switch| switch.is_on), "{system}/{name}");
        assert!(undo.is_none() && run.lesson.as_ref().is_none_or(|lesson| lesson.is_unchanged), "{system}/{name}");
        assert!(frame.properties.iter().all(|property| property.violation.is_none()), "{system}/{name}");
        let is_harmed = |outcome| matches!(outcome, Outcome::Failed | Outcome::Indeterminate);
        assert!(!frame.operations.iter().any(|operation| is_harmed(operation.outcome)), "{system}/{name}");
    }
}

#[test]
fn only_free_play_adds_the_workload() {
    let (system, name) = ("etcd".to_owned(), "opening".to_owned());
    let mut figure = Player::open(RunSource::Scenario { system, name });
    figure.skip(10);
    let switch = figure.view.workload.clone().expect("the switch is offered");
    assert!(!switch.is_on && figure.successes_since(figure.now() - Span::seconds(5)) == 0);
    figure.execute(&switch.command);
    figure.skip(10);
    assert!(figure.successes_since(figure.now() - Span::seconds(5)) > 0);
    assert_eq!(Player::start("bully", "opening").view.workload, None);
}

#[test]
fn the_workload_suits_every_cluster_size() {
    for system in systems_with_requests() {
        let mut sizes = vec!["option clients 1", "option clients 8", "option threads 1", "option machines 2"];
        sizes.extend(["option participants 1", "option clients 0", "option instances 2\noption callers 1"]);
        for line in sizes {
            let mut player = Player::start(system, NEW_CLUSTER);
            let request = Request::Configure { line: line.to_owned(), amend: false };
            if matches!(player.session.handle(request), Reply::View(_)) {
                player.skip(8);
                let since = player.now();
                player.skip(8);
                let has_clients = line != "option clients 0";
                assert_eq!(player.successes_since(since) > 0, has_clients, "{system}: {line}");
                assert_eq!(player.view.workload.is_some(), has_clients, "{system}: {line}");
            }
        }
    }
}

#[test]
fn the_lock_goes_round_and_is_free_once_the_workload_is_off() {
    for system in LOCK_WORKLOADS.into_iter().chain(["mutex"]) {
        let mut player = Player::start(system, NEW_CLUSTER);
        let (mut holders, mut seconds_with_queue) = (Vec::new(), 0);
        for _ in 0..20 {
            player.skip(1);
            holders.extend(holder(&player.view));
            seconds_with_queue += u32::from(!waiters(&player.view).is_empty());
        }
        holders.dedup();
        assert!((4..=8).contains(&holders.len()) && seconds_with_queue >= 15, "{system}: {holders:?}");
        player.execute("workload off");
        player.skip(10);
        assert_eq!((holder(&player.view), waiters(&player.view)), (None, Vec::new()), "{system}");
    }
}

#[test]
fn the_workload_resumes_after_faults_and_no_requests_pile_up() {
    let mut failures = Vec::new();
    for system in systems_with_requests() {
        for (fault, recovery) in [("isolate", "rejoin"), ("crash", "restart"), ("pause", "resume")] {
            for hits_clients in [false, true] {
                let mut player = Player::start(system, "opening");
                let nodes = player.names(|kind| (kind == NodeKind::Client) == hits_clients);
                let lines = |verb| nodes.iter().map(|node| format!("{verb} {node}")).collect::<Vec<_>>().join("\n");
                if nodes.is_empty() {
                    continue;
                }
                player.skip(5);
                player.execute(&lines(fault));
                player.skip(search_size(25, 300));
                let pending = player.view.frame.operations.iter().filter(|op| op.outcome == Outcome::Pending).count();
                player.execute(&lines(recovery));
                // A restarted server of a primary-backup pair does not promote itself.
                if system == "replication" && !hits_clients {
                    player.execute("n1 promote");
                }
                player.skip(search_size(40, 120));
                if pending > 3 || player.successes_since(player.now() - Span::seconds(10)) == 0 {
                    failures.push(format!(
                        "{system}: {fault} {nodes:?}: {pending} pending, {:?}",
                        player.view.frame.operations
                    ));
                }
            }
        }
    }
    assert_none(&failures);
}

#[test]
fn an_early_action_starts_the_workload_at_once_and_can_be_undone() {
    let mut player = Player::open(RunSource::FreePlay { system: "zookeeper".to_owned(), name: "opening".to_owned() });
    let (schedule, lesson) = (player.view.schedule.clone(), player.view.run.lesson.clone().expect("a lesson"));
    player.send(Request::Seek { to: lesson.start });
    player.execute("crash n2");
    let lines: Vec<&str> = player.view.schedule.iter().map(|entry| entry.line.as_str()).collect();
    assert!(lines.ends_with(&["workload on", "crash n2"]) && lines.len() < schedule.len(), "{lines:?}");
    assert_eq!(player.view.timeline.branches.len(), 1);
    player.send(Request::Undo);
    assert_eq!((player.view.schedule, player.view.run.lesson), (schedule, Some(lesson)));
}

/// A client that is releasing the lock cannot request it until the release is answered.
#[test]
fn lock_is_offered_on_clients_that_the_workload_uses() {
    for system in LOCK_WORKLOADS {
        let mut player = Player::start(system, NEW_CLUSTER);
        for _ in 0..12 {
            player.play(2_300);
            let frame = &player.view.frame;
            for client in frame.nodes.iter().filter(|node| node.kind == NodeKind::Client) {
                let line = format!("{} lock printer", client.name);
                // A holder shows Unlock and its failpoint at once, and has Lock under More.
                let is_holder = !client.view.beliefs.is_empty();
                let mut enabled = client.actions.iter().filter(|action| action.disabled_reason.is_none());
                let is_offered = enabled.any(|action| action.command == line && (action.is_primary || is_holder));
                let mut pending = frame.operations.iter().filter(|operation| operation.outcome == Outcome::Pending);
                let is_releasing = pending
                    .any(|operation| operation.id.client == client.id && operation.request.starts_with("unlock"));
                assert!(is_offered || is_releasing, "{system} at {}: {line}", player.now());
            }
        }
        assert!(holder(&player.view).is_some() || !waiters(&player.view).is_empty(), "{system}");
    }
}

#[test]
fn the_first_of_two_lock_requests_wins_and_keeps_the_lock() {
    let mut failures = Vec::new();
    for system in LOCK_WORKLOADS.into_iter().chain(["etcd", "consul", "nacos"]) {
        // The user begins at different points of the workload, and pauses between the requests or not.
        for (wait_ms, gap_ms) in [(0, 0), (0, 3_000), (1_500, 1_000), (9_000, 3_000), (14_000, 0), (17_000, 12_000)] {
            let mut player = Player::start(system, NEW_CLUSTER);
            player.play(wait_ms);
            for client in ["c1", "c2"] {
                player.execute(&format!("{client} lock printer"));
                player.play(gap_ms);
            }
            for seconds in [1, 12] {
                player.skip(seconds);
                let (holder, waiters) = (holder(&player.view), waiters(&player.view));
                if holder.as_deref() != Some("c1") || waiters.first().is_some_and(|first| first != "c2") {
                    failures.push(format!("{system}, after {wait_ms} ms, {gap_ms} ms apart: {holder:?}, {waiters:?}"));
                }
            }
            player.execute("c1 unlock printer");
            player.skip(8);
            if holder(&player.view).as_deref() != Some("c2") {
                failures.push(format!("{system}, after {wait_ms} ms, {gap_ms} ms apart: c2 does not follow"));
            }
        }
    }
    assert_none(&failures);
}

#[test]
fn a_request_follows_the_effect_of_the_one_before() {
    let cases = [
        (&["replication", "raft", "zab", "zookeeper", "etcd", "consul", "nacos"][..], "c1 put y 7", "c2 get y", "7"),
        (&["two_phase_commit"], "c1 write a 7", "c2 read a", "7"),
        (&["mutex"], "n1 t2 lock b", "n1 t1 try b", "EBUSY"),
    ];
    for (systems, first, second, expected) in cases {
        for system in systems {
            let mut player = Player::start(system, NEW_CLUSTER);
            player.execute(first);
            player.execute(second);
            player.skip(2);
            let mut operations = player.view.frame.operations.iter();
            let last =
                operations.rfind(|operation| operation.result.as_ref().is_some_and(|text| text.contains(expected)));
            assert!(last.is_some(), "{system}: {:?}", player.view.frame.operations);
        }
    }
}

#[test]
fn a_healthy_cluster_never_outruns_real_time_and_its_requests_can_be_watched() {
    for system in SYSTEMS.iter().map(|system| system.name()) {
        let mut player = Player::start(system, NEW_CLUSTER);
        player.skip(20);
        for is_on in [true, false] {
            let (from, mut flights_ms) = (player.now(), Vec::new());
            player.play_until(15_000, |view| {
                assert!(view.pace.rate <= 1_000_000 && !view.pace.is_idle, "{system}: {:?}", view.pace);
                let flights = view.frame.in_flight.iter().filter(|_| view.pace.is_burst);
                let flights = flights.filter_map(|message| Some(message.arrives_at?.since(message.sent_at)));
                flights_ms.extend(flights.map(|flight| flight.0 * 1_000 / view.pace.rate));
                false
            });
            flights_ms.sort_unstable();
            let (median_ms, length) = (flights_ms.get(flights_ms.len() / 2).copied(), player.now().since(from));
            println!("{system}, on: {is_on}: 15 s on screen are {length}; a message takes {median_ms:?} ms");
            assert!(length >= Span::seconds(2), "{system}: the clock stands still");
            assert!(median_ms.is_none_or(|ms| ms >= 190), "{system}: {median_ms:?}");
            assert!(!is_on || median_ms.is_some() || ["bully", "mutex"].contains(&system), "{system}");
            player.execute("workload off");
            player.skip(10);
        }
    }
}

/// A node that the user harms.
#[derive(Clone, Copy, Debug)]
enum Victim {
    Leader,
    Holder,
    Named(&'static str),
}

/// The expected consequence of a fault.
#[derive(Clone, Copy, Debug)]
enum Consequence {
    NewLeader,
    NextHolder,
    /// A mark on the timeline with these words.
    Mark(&'static str),
    UnsuccessfulRequest,
}

/// The system, a request that prepares the case, the victim, and the consequence of crashing or isolating it.
const FAULT_CASES: &[(&str, &str, Victim, Consequence)] = &[
    ("replication", "", Victim::Leader, Consequence::Mark("suspect")),
    ("mutex", "", Victim::Named("n1"), Consequence::UnsuccessfulRequest),
    ("lock_queue", "", Victim::Holder, Consequence::NextHolder),
    ("two_phase_commit", "", Victim::Named("t1"), Consequence::UnsuccessfulRequest),
    ("two_phase_commit", "", Victim::Named("n1"), Consequence::UnsuccessfulRequest),
    ("bully", "", Victim::Leader, Consequence::Mark("elected")),
    ("raft", "", Victim::Leader, Consequence::NewLeader),
    ("zab", "", Victim::Leader, Consequence::NewLeader),
    ("swim", "", Victim::Named("n2"), Consequence::Mark("declares n2 dead")),
    ("lock_service", "", Victim::Leader, Consequence::NewLeader),
    ("lock_service", "", Victim::Holder, Consequence::NextHolder),
    ("zookeeper", "", Victim::Leader, Consequence::NewLeader),
    ("zookeeper", "", Victim::Holder, Consequence::NextHolder),
    ("etcd", "", Victim::Leader, Consequence::NewLeader),
    ("etcd", "lock printer", Victim::Holder, Consequence::NextHolder),
    ("consul", "", Victim::Leader, Consequence::NewLeader),
    ("consul", "", Victim::Named("c1"), Consequence::Mark("serfHealth")),
    ("consul", "lock printer", Victim::Holder, Consequence::NextHolder),
    ("nacos", "", Victim::Named("c1"), Consequence::Mark("removed")),
    ("nacos", "", Victim::Named("n1"), Consequence::Mark("switched")),
    ("nacos", "lock printer", Victim::Leader, Consequence::NewLeader),
    ("nacos", "lock printer", Victim::Holder, Consequence::NextHolder),
];

#[test]
fn the_consequence_of_a_fault_is_on_screen_within_ten_seconds() {
    let mut failures = Vec::new();
    for (&(system, request, victim, consequence), seconds) in
        FAULT_CASES.iter().flat_map(|case| (0..search_size(1, 8)).map(move |offset| (case, 12 + offset)))
    {
        // A single machine has no links.
        for fault in ["crash", "isolate"].into_iter().filter(|fault| system != "mutex" || *fault == "crash") {
            let mut player = Player::start(system, "opening");
            player.skip(seconds);
            if !request.is_empty() {
                player.execute(&format!("c1 {request}"));
                player.execute(&format!("c2 {request}"));
                player.skip(1);
            }
            let node = match victim {
                Victim::Leader => leader(&player.view).expect("a leader"),
                Victim::Holder => holder(&player.view).expect("a holder"),
                Victim::Named(name) => name.to_owned(),
            };
            let since = player.now();
            // A process crash closes a Nacos client's connection, which removes its instances at once and without a mark.
            let is_silent = fault == "crash" && matches!(consequence, Consequence::Mark("removed"));
            player.execute(&format!("{fault} {node}{}", if is_silent { " power" } else { "" }));
            let mut flight_ms = None;
            let screen_ms = player.play_until(30_000, |view| {
                let is_done = match consequence {
                    Consequence::NewLeader => leader(view).is_some_and(|leader| leader != node),
                    Consequence::NextHolder => {
                        holder(view).is_some_and(|holder| holder != node && holder.starts_with('c'))
                    }
                    Consequence::Mark(words) => {
                        view.timeline.marks.iter().any(|mark| mark.at.time > since && mark.text.contains(words))
                    }
                    Consequence::UnsuccessfulRequest => view
                        .frame
                        .operations
                        .iter()
                        .any(|operation| operation.completed_at >= Some(since) && operation.outcome != Outcome::Ok),
                };
                // The speed of the last burst before it. `initial_rate` shows a message for 700 ms.
                if view.pace.is_burst && !is_done {
                    flight_ms = Some(700 * view.pace.initial_rate / view.pace.rate);
                }
                is_done
            });
            let (length, case) = (player.now().since(since), format!("{system}: {fault} {node}: {consequence:?}"));
            println!("{case} after {length}, {screen_ms:?} ms on screen; a message takes {flight_ms:?} ms");
            let is_election = matches!(consequence, Consequence::NewLeader);
            if screen_ms.is_none_or(|ms| ms > 10_000) || is_election && flight_ms.is_none_or(|ms| ms < 150) {
                failures.push(format!("{case} after {screen_ms:?} ms; a message takes {flight_ms:?} ms"));
            }
        }
    }
    assert_none(&failures);
}

#[test]
fn a_link_and_a_reload_reproduce_free_play() {
    for (system, name) in [("zookeeper", "opening"), ("raft", "opening"), ("consul", NEW_CLUSTER)] {
        let mut player = Player::start(system, name);
        for line in ["c1 put x 7", "isolate c2", "workload off", "workload on"] {
            player.play(3_000);
            player.execute(line);
        }
        player.skip(5);
        for source in [player.link(), player.reload()] {
            let copy = Player::open(source).view;
            assert_eq!((copy.notice, &copy.workload), (None, &player.view.workload), "{system}");
            assert!(copy.frame == player.view.frame, "{system}");
        }
    }
}

/// A healthy cluster never outruns real time, so an hour of the run covers an hour on screen.
#[test]
fn a_long_run_stays_within_its_limits() {
    let seconds = search_size(60, 3_600);
    for system in SYSTEMS.iter().map(|system| system.name()) {
        let mut player = Player::start(system, "opening");
        let mut sizes = Vec::new();
        for _ in 0..4 {
            let until = player.now() + Span::seconds(seconds / 4);
            while player.now() < until {
                player.send(Request::Seek { to: Position::at(until) });
            }
            sizes.push((encode(&player.view.frame).len(), encode(&player.view).len()));
        }
        let RunSource::Link { fragment } = player.link() else { panic!("a link") };
        let text = share::unpack(&fragment).expect("it unpacks");
        let script = engine::script::Script::parse(&text).expect("it parses");
        let playback = catalogue::play(&script, engine::system::RecordOptions::default()).expect("it plays");
        let events_per_hour = playback.engine.event_count() * 3_600 / seconds;
        println!("{system}: {events_per_hour} events per hour; bytes of frame and view: {sizes:?}");
        assert!(playback.ok(), "{system}: {:?}", playback.failures);
        // Half of the limit in a browser.
        assert!(events_per_hour < 750_000, "{system}: {events_per_hour}");
        assert!(sizes.iter().all(|(frame, view)| *frame < 60_000 && *view < 200_000), "{system}: {sizes:?}");
        if crate::is_long_test() {
            // The timeline's lists may still be filling up to their limits, but the frame's are full.
            assert!(sizes[3].0 < sizes[1].0 * 5 / 4, "{system}: {sizes:?}");
            for source in [RunSource::Link { fragment }, player.reload()] {
                assert_eq!(Player::open(source).view.frame.at, player.view.frame.at, "{system}");
            }
        }
    }
}

#[test]
fn an_edited_script_without_a_title_still_has_one() {
    let mut player = Player::start("replication", "opening");
    player.send(Request::Open { source: RunSource::Script { text: "system replication\nrun 1s\n".to_owned() } });
    assert_eq!(player.view.run.caption, "Untitled run");
}
