//! A seeded, random user breaks each system through the page's requests. After each action, the status is compared with
//! a separate replay of the run. `NETSPLIT_SYSTEM=NAME` tests only one system.

mod calls;
mod motion;
pub mod story;

use catalogue::SYSTEMS;
use describe::{Certainty, RoleStyle, TrackKind};
use engine::Engine;
use engine::command::Command;
use engine::lexer::Lexer;
use engine::script::Script;
use engine::system::RecordOptions;
use lab::session::Session;
use lab::timeline::Timeline;
use sim::rng::Rng;
use sim::{NodeId, NodeKind, Span};
use stage::cut_gesture::cut_along;
use stage::links::{self, drawn_links, link_between};
use stage::placement::layout::{Layout, Roster, Screen};
use worker_api::frame::{Frame, Health, NodeFrame, Outcome, Position, PropertyKind};
use worker_api::status::StatusLevel;
use worker_api::{NEW_CLUSTER, Reply, Request, RunSource, View};

use crate::search_size;
use crate::status::describe;

/// Clients time out, reconnect and outlast a dead holder's lease within this time.
const RECOVERY_TIME: Span = Span::seconds(90);
/// The time for which a cluster that is reported as unavailable must not serve, unless the report ends.
const OUTAGE_TIME: Span = Span::seconds(2);
const MAX_WORDS: usize = 36;

type Check = Result<(), String>;

fn ensure(holds: bool, failure: &str) -> Check {
    if holds { Ok(()) } else { Err(failure.to_owned()) }
}

/// The stage at the default level of a desktop window.
fn layout(frame: &Frame) -> Layout {
    Layout::for_roster(Screen::Desktop, &Roster::of(frame), 1_440.0, 660.0)
}

/// The links that the stage draws.
fn cuttable_links(frame: &Frame) -> Vec<(NodeId, NodeId)> {
    drawn_links(frame, &layout(frame), None).iter().map(|drawn| (drawn.link.a, drawn.link.b)).collect()
}

/// The commands of a short stroke across a link.
fn stroke_across(frame: &Frame, a: NodeId, b: NodeId) -> Option<String> {
    let layout = layout(frame);
    let path = layout.link_path(a, b)?;
    let (at, direction) = path.locate(path.length() * 0.47);
    Some(cut_along(frame, &layout, &[-3.0, 3.0].map(|by| at.plus(direction.right(), by)))?.commands)
}

fn node(frame: &Frame, id: NodeId) -> &NodeFrame {
    &frame.nodes[usize::from(id.0)]
}

fn visible(frame: &Frame) -> impl Iterator<Item = &NodeFrame> {
    frame.nodes.iter().filter(|node| !node.view.is_idle)
}

fn is_cut(frame: &Frame, a: NodeId, b: NodeId) -> bool {
    let mut links = frame.links.iter().filter(|link| (link.a, link.b) == (a.min(b), a.max(b)));
    links.any(|link| link.a_to_b.is_cut || link.b_to_a.is_cut)
}

struct User {
    system: &'static str,
    session: Session,
    view: View,
    rng: Rng,
    /// Whether the user has destroyed data or changed the membership, from which a cluster need not recover.
    has_done_lasting_damage: bool,
}

impl User {
    fn open(system: &'static str, scenario: &str, seed: u64) -> User {
        User::open_in(Session::without_look_ahead(SYSTEMS), system, scenario, seed)
    }

    fn open_in(mut session: Session, system: &'static str, scenario: &str, seed: u64) -> User {
        let source = RunSource::FreePlay { system: system.to_owned(), name: scenario.to_owned() };
        let Reply::View(view) = session.handle(Request::Open { source }) else { panic!("{system}/{scenario}") };
        let rng =
            Rng::new(sim::random::fold(&[seed, sim::random::hash_name(system), sim::random::hash_name(scenario)]));
        let mut user = User { system, session, view: *view, rng, has_done_lasting_damage: false };
        user.wait(user.view.timeline.end.since(user.view.frame.at.time));
        user
    }

    fn request(&mut self, request: Request) {
        let description = format!("{request:?}");
        match self.session.handle(request) {
            Reply::View(view) => self.view = *view,
            reply => panic!("{}: {description}: {reply:?}", self.system),
        }
    }

    fn execute(&mut self, line: String) {
        self.request(Request::Execute { at: self.view.frame.at, line });
    }

    fn wait(&mut self, span: Span) {
        self.request(Request::Seek { to: Position::at(self.view.frame.at.time + span).max(self.view.frame.at) });
    }

    fn script(&mut self) -> String {
        let Reply::Script { text } = self.session.handle(Request::Script) else { panic!("not a script") };
        text
    }

    fn act(&mut self) {
        let frame = &self.view.frame;
        let line = match self.rng.below(16) {
            0..=4 => self.node_action(true),
            5 => self.node_action(false),
            6 | 7 => {
                let links = cuttable_links(frame);
                (!links.is_empty()).then(|| {
                    let (a, b) = *self.rng.choose(&links);
                    let verb = if is_cut(frame, a, b) { "heal" } else { "cut" };
                    let arrow = if self.rng.chance(20) { " ->" } else { "" };
                    format!("{verb} {}{arrow} {}", node(frame, a).name, node(frame, b).name)
                })
            }
            8 => {
                let (left, right): (Vec<&str>, Vec<&str>) =
                    visible(frame).map(|node| node.name.as_str()).partition(|_| self.rng.chance(40));
                (!left.is_empty() && !right.is_empty())
                    .then(|| format!("partition {} | {}", left.join(" "), right.join(" ")))
            }
            9 => Some("heal".to_owned()),
            10 if self.view.undo.is_some() => return self.request(Request::Undo),
            11 => self.view.workload.as_ref().map(|switch| switch.command.clone()),
            _ => None,
        };
        match line {
            Some(line) => self.execute(line),
            None => {
                let span = Span(self.rng.log_uniform(Span::millis(20).0, Span::seconds(20).0));
                self.wait(span);
            }
        }
    }

    fn node_action(&mut self, is_primary: bool) -> Option<String> {
        let nodes: Vec<&NodeFrame> = visible(&self.view.frame).collect();
        let offered = self.rng.choose(&nodes).actions.iter().filter(|action| action.disabled_reason.is_none());
        let commands: Vec<&String> =
            offered.filter(|action| action.is_primary == is_primary).map(|action| &action.command).collect();
        let command = (!commands.is_empty()).then(|| (*self.rng.choose(&commands)).clone())?;
        self.has_done_lasting_damage |=
            command.starts_with("wipe") || command.contains(" --") || command.ends_with(" leave");
        Some(command)
    }

    /// Replays the exported script up to the position on screen.
    fn replay(&mut self) -> Box<dyn Engine> {
        let script = Script::parse(&self.script()).expect("an exported script is valid");
        let playback =
            catalogue::play(&script, RecordOptions { headless: true, ..RecordOptions::default() }).expect("it plays");
        let mut timeline =
            Timeline::new(playback.system.start(&playback.settings, RecordOptions::default()), playback.schedule);
        timeline.seek(self.view.frame.at, u64::MAX);
        timeline.engine().fork()
    }

    fn check_status(&mut self) -> Check {
        let run = self.replay();
        let frame = &self.view.frame;
        check_faults(frame)?;
        check_sides(frame)?;
        check_leader(frame, run.as_ref())?;
        check_holder(frame, run.as_ref())?;
        check_harm(frame, run.as_ref())?;
        if self.has_done_lasting_damage { Ok(()) } else { check_service(self.system, frame, run) }
    }

    fn check_links(&mut self) -> Check {
        for (a, b) in cuttable_links(&self.view.frame) {
            let ends = format!("{} {}", node(&self.view.frame, a).name, node(&self.view.frame, b).name);
            self.execute(format!("cut {ends}"));
            ensure(is_cut(&self.view.frame, a, b), &format!("`cut {ends}` cuts nothing"))?;
            check_faults(&self.view.frame)?;
            self.execute(format!("heal {ends}"));
            ensure(!is_cut(&self.view.frame, a, b), &format!("`heal {ends}` heals nothing"))?;
            // A link that was drawn only for its fault is gone now.
            if cuttable_links(&self.view.frame).contains(&(a, b)) {
                self.execute(stroke_across(&self.view.frame, a, b).ok_or(format!("a stroke misses {ends}"))?);
                ensure(is_cut(&self.view.frame, a, b), &format!("a stroke across {ends} does not cut it"))?;
                self.request(Request::Undo);
                ensure(!is_cut(&self.view.frame, a, b), &format!("Undo does not heal a stroke across {ends}"))?;
            }
        }
        Ok(())
    }

    /// Undoes every active fault, promotes a backup if there is no primary, and turns the workload on.
    fn repair(&mut self) {
        self.execute("heal".to_owned());
        let repairs = ["Stop disk errors", "Restore disk speed", "Stop clock drift", "Restart", "Resume"];
        for repair in repairs {
            let actions = self.view.frame.nodes.iter().flat_map(|node| &node.actions);
            let lines: Vec<String> =
                actions.filter(|action| action.label == repair).map(|action| action.command.clone()).collect();
            lines.into_iter().for_each(|line| self.execute(line));
        }
        self.rejoin_stuck_members();
        let frame = &self.view.frame;
        let promotions =
            frame.nodes.iter().flat_map(|node| &node.actions).filter(|action| action.command.ends_with(" promote"));
        let promotion =
            promotions.filter(|action| action.disabled_reason.is_none()).map(|action| action.command.clone()).next();
        if let Some(line) = promotion.filter(|_| frame.stats.leader.is_none()) {
            self.execute(line);
        }
        if let Some(switch) = self.view.workload.clone().filter(|switch| !switch.is_on) {
            self.execute(switch.command);
        }
    }

    /// A member that Serf lists as leaving stays so until it joins again, so an operator restarts the followers.
    fn rejoin_stuck_members(&mut self) {
        let frame = self.view.frame.clone();
        let mut problems = frame.properties.iter().filter_map(|property| property.known_problem.as_ref());
        if problems.any(|problem| problem.name == "member_stuck_leaving") {
            for node in visible(&frame).filter(|node| node.view.role_style != RoleStyle::Leader) {
                self.execute(format!("crash {}", node.name));
                self.execute(format!("restart {}", node.name));
            }
        }
    }

    /// Repairs again after each wait, because a failpoint may still be armed.
    fn check_recovery(&mut self) -> Check {
        let deadline = self.view.frame.at.time + RECOVERY_TIME;
        while self.view.frame.at.time < deadline {
            self.repair();
            let succeeded = self.view.frame.stats.operations[0];
            self.wait(Span::seconds(5));
            let frame = &self.view.frame;
            let has_resumed = probe_requests(self.system, 0).is_empty() || frame.stats.operations[0] > succeeded;
            if has_resumed && matches!(frame.status.level, StatusLevel::Healthy | StatusLevel::Harmed) {
                return self.check_status();
            }
        }
        Err("the cluster or its workload does not recover".to_owned())
    }
}

/// The words before each occurrence of `phrase` in the sentence.
fn subjects<'a>(frame: &'a Frame, phrase: &str) -> Vec<&'a str> {
    let sentence = frame.status.sentence.as_str();
    sentence.match_indices(phrase).filter_map(|(index, _)| sentence[..index].rsplit(' ').next()).collect()
}

fn check_faults(frame: &Frame) -> Check {
    let status = &frame.status;
    let words: Vec<&str> = status.sentence.split(|char: char| !char.is_alphanumeric()).collect();
    ensure(status.sentence.split(' ').count() <= MAX_WORDS, "the sentence is too long")?;
    let is_named = |node: &NodeFrame| words.contains(&node.name.as_str());
    ensure(!frame.nodes.iter().any(|node| node.view.is_idle && is_named(node)), "a hidden node is named")?;
    for node in visible(frame) {
        let says = |phrase| subjects(frame, phrase).contains(&node.name.as_str());
        ensure(!says(" is down") && !says(" are down") || node.health.is_down(), "a running node is called down")?;
        ensure(
            !says(" is paused") && !says(" are paused") || node.health == Health::Paused,
            "a node is wrongly called paused",
        )?;
        let has_cut = visible(frame).any(|other| is_cut(frame, node.id, other.id));
        ensure(!says(" is cut off") && !says(" are cut off") || has_cut, "a connected node is called cut off")?;
        let serves = [" keeps serving", " keep serving", " is serving", " are serving"].into_iter().any(says);
        ensure(!serves || node.health == Health::Up, "a stopped node is said to serve")?;
        let has_left = node.health.is_down() && !frame.membership.is_empty();
        let is_faulty = has_cut || node.health != Health::Up && !has_left;
        ensure(!is_faulty || status.level != StatusLevel::Healthy, "the status is calm during a fault")?;
    }
    Ok(())
}

fn check_sides(frame: &Frame) -> Check {
    let sides = &frame.status.sides;
    let side_of = |id| sides.iter().position(|side| side.members.contains(&id));
    let servers: Vec<&NodeFrame> = frame.nodes.iter().filter(|node| node.kind == NodeKind::Server).collect();
    for node in visible(frame) {
        let count = sides.iter().filter(|side| side.members.contains(&node.id)).count();
        let reaches = |other: &NodeId| !links::is_cut(&link_between(frame, node.id, *other));
        let reached = sides.iter().filter(|side| side.members.iter().any(reaches)).count();
        ensure(
            count == 1 || count == 0 && (sides.is_empty() || reached > 1),
            "a node is neither on one side nor a bridge",
        )?;
        let is_isolated =
            frame.nodes.len() > 1 && frame.nodes.iter().all(|other| other.id == node.id || !reaches(&other.id));
        ensure(!is_isolated || sides.iter().any(|side| side.members == [node.id]), "an isolated node is no side")?;
    }
    for (a, b) in servers.iter().flat_map(|a| servers.iter().map(move |b| (a.id, b.id))) {
        ensure(side_of(a) == side_of(b) || is_cut(frame, a, b), "a wall separates connected servers")?;
    }
    ensure(sides.iter().all(|side| side.label.split(' ').count() <= 4), "a side's label is too long")
}

fn check_leader(frame: &Frame, run: &dyn Engine) -> Check {
    let leader = run.leader().map(|id| run.node_name(id));
    let claims = [" leads", " now leads", " is the leader", " is the only leader"]
        .map(|phrase| subjects(frame, phrase))
        .concat();
    let named: Vec<&str> =
        claims.into_iter().filter(|word| frame.nodes.iter().any(|node| node.name == *word)).collect();
    ensure(named.iter().all(|name| Some(*name) == leader.as_deref()), "the wrong leader is named")?;
    let denies =
        ["No leader", "No quorum", "no leader yet"].iter().any(|phrase| frame.status.sentence.contains(phrase));
    ensure(!denies || leader.is_none(), "the leader is denied")?;
    let crowned = frame.nodes.iter().find(|node| node.view.role_style == RoleStyle::Leader);
    let is_calm = frame.status.level == StatusLevel::Healthy;
    ensure(!is_calm || crowned.is_none_or(|node| frame.status.sentence.contains(&node.name)), "the leader is not named")
}

/// The holder must agree with the timeline, and with the client whose belief the servers confirm.
fn check_holder(frame: &Frame, run: &dyn Engine) -> Check {
    let phrases = [
        " holds the lock",
        " still holds the lock",
        " is down but still holds the lock",
        " is paused but still holds the lock",
        " is cut off but still holds the lock",
    ];
    let claims = phrases.map(|phrase| subjects(frame, phrase)).concat();
    let named = frame.nodes.iter().find(|node| node.kind == NodeKind::Client && claims.contains(&node.name.as_str()));
    let is_sure = |node: &&NodeFrame| node.view.beliefs.iter().any(|belief| belief.certainty == Certainty::Settled);
    let believer = frame.nodes.iter().find(is_sure).filter(|_| run.leader().is_some() && frame.locks.len() == 1);
    let is_calm = frame.status.level == StatusLevel::Healthy;
    if let Some(believer) = believer.filter(|_| is_calm || named.is_some()) {
        ensure(named.is_some_and(|named| named.id == believer.id), "the holder is not named")?;
    }
    let intervals = run.timeline_data().intervals;
    let mut tracks = intervals.iter().filter(|bar| bar.to.is_none() && bar.value.kind == TrackKind::Authoritative);
    let recorded =
        tracks.find_map(|bar| frame.nodes.iter().find(|node| bar.value.label.split(' ').next() == Some(&node.name)));
    ensure(named.zip(recorded).is_none_or(|(named, recorded)| named.id == recorded.id), "the wrong holder is named")
}

fn check_harm(frame: &Frame, run: &dyn Engine) -> Check {
    let writes = run.acked_writes();
    let is_reported =
        ["write was lost", "writes were lost"].iter().any(|phrase| frame.status.sentence.contains(phrase));
    ensure(!is_reported || writes.lost > 0, "no write was lost")?;
    ensure(is_reported || writes.entries.iter().all(|write| write.replicas > 0), "a lost write is not reported")?;
    let is_violated = run.first_violated().is_some()
        || frame
            .properties
            .iter()
            .any(|property| property.kind == PropertyKind::Always && property.violation.is_some());
    let count = |matches: &dyn Fn(&NodeFrame) -> bool| frame.nodes.iter().filter(|node| matches(node)).count();
    let leaders = count(&|node| {
        node.health == Health::Up && matches!(node.view.role_style, RoleStyle::Leader | RoleStyle::UnconfirmedLeader)
    });
    let holders = count(&|node| !node.view.beliefs.is_empty());
    let is_harmed = frame.status.level == StatusLevel::Harmed;
    ensure(is_harmed || !is_violated && !is_reported, "harm is not reported")?;
    ensure(!is_harmed || is_violated || is_reported || leaders > 1 || holders > 1, "there is no harm")
}

/// The inputs with which a client tests the service. The last one is the request that must succeed.
fn probe_requests(system: &str, number: u64) -> Vec<String> {
    match system {
        "raft" | "zab" | "replication" | "etcd" | "consul" => vec![format!("put probe {number}")],
        "zookeeper" => vec![format!("create /probe{number} 1")],
        "nacos" => vec![format!("register probe{number}")],
        "two_phase_commit" => vec!["transfer a b 1".to_owned()],
        "lock_queue" | "lock_service" => vec!["unlock printer".to_owned(), "lock printer".to_owned()],
        _ => Vec::new(),
    }
}

fn execute(run: &mut dyn Engine, line: &str) {
    let command = Command::parse(&mut Lexer::new(line)).expect("a valid line");
    run.validate_command(&command).unwrap_or_else(|error| panic!("{line}: {error:?}"));
    let _no_effect = run.execute(&command);
}

/// Whether a client is on a side that cannot serve, and has no link out of it.
fn is_stranded(frame: &Frame, client: NodeId) -> bool {
    let own = frame.status.sides.iter().find(|side| side.members.contains(&client) && !side.can_serve);
    own.is_some_and(|own| visible(frame).all(|node| own.members.contains(&node.id) || is_cut(frame, client, node.id)))
}

/// Lets every client send requests on a copy of the run. They must succeed if the status says that clients are served,
/// and must not while it says that none is.
fn check_service(system: &str, frame: &Frame, mut run: Box<dyn Engine>) -> Check {
    let (start, level) = (frame.at.time, frame.status.level);
    let is_client = |node: &&NodeFrame| node.kind == NodeKind::Client && node.health == Health::Up;
    let mut waiting: Vec<&NodeFrame> = frame.nodes.iter().filter(is_client).collect();
    let is_limited = |frame: &Frame| ["cannot commit", "blocked"].iter().any(|it| frame.status.sentence.contains(it));
    if waiting.is_empty()
        || probe_requests(system, 0).is_empty()
        || level == StatusLevel::Harmed
        || is_limited(frame) && level == StatusLevel::Degraded
    {
        return Ok(());
    }
    let (limit, interval) = if level == StatusLevel::Unavailable {
        (OUTAGE_TIME, Span::millis(100))
    } else {
        (RECOVERY_TIME, Span::millis(500))
    };
    let crashed = |frame: &Frame| frame.nodes.iter().filter(|node| node.health.is_down()).count();
    let mut now = frame.clone();
    for round in 0..limit.0 / interval.0 {
        for client in &waiting {
            let is_busy = now
                .operations
                .iter()
                .any(|operation| operation.id.client == client.id && operation.outcome == Outcome::Pending);
            if round % 4 == 0 && (!is_busy || round % 20 == 0) {
                for input in probe_requests(system, start.0 + round * 10 + u64::from(client.id.0)) {
                    execute(run.as_mut(), &format!("{} {input}", client.name));
                }
            }
        }
        let until = now.at.time + interval;
        while run.run_until(until, &mut |_, _| false) {}
        run.advance(until);
        now = run.frame();
        let verb = probe_requests(system, 0)
            .pop()
            .and_then(|input| Some(input.split_once(' ')?.0.to_owned()))
            .expect("a probe");
        let is_served = |client: &&NodeFrame| {
            now.operations.iter().any(|operation| {
                operation.id.client == client.id
                    && operation.outcome == Outcome::Ok
                    && operation.invoked_at >= start
                    && operation.request.starts_with(&verb)
            })
        };
        let has_success = waiting.iter().any(is_served);
        let is_stranded_throughout =
            |client: &&NodeFrame| is_stranded(frame, client.id) && is_stranded(&now, client.id);
        ensure(
            !waiting.iter().copied().filter(is_served).any(|client| is_stranded_throughout(&client)),
            "a side serves although it cannot",
        )?;
        waiting.retain(|client| !is_served(client));
        let is_unavailable = now.status.level == StatusLevel::Unavailable;
        match level {
            StatusLevel::Unavailable if !is_unavailable => return Ok(()),
            StatusLevel::Unavailable => ensure(!has_success, "a request succeeds during an outage")?,
            // A failpoint or a timeout has changed the situation, and the status has followed.
            _ if now.status.level > level => return Ok(()),
            _ if is_limited(&now) && crashed(&now) > crashed(frame) => return Ok(()),
            StatusLevel::Healthy if !waiting.is_empty() && verb != "lock" => {}
            _ if has_success => return Ok(()),
            _ => {}
        }
    }
    let names: Vec<&str> = waiting.iter().map(|client| client.name.as_str()).collect();
    ensure(level == StatusLevel::Unavailable, &format!("{names:?} are never served; then: {}", describe(&now)))
}

fn play(user: &mut User, checks_links: bool) -> Check {
    if checks_links {
        user.check_links()?;
    }
    for _ in 0..search_size(12, 30) {
        user.act();
        user.check_status()?;
    }
    if user.has_done_lasting_damage { Ok(()) } else { user.check_recovery() }
}

fn failures(system: &'static str) -> Vec<String> {
    let mut failures = Vec::new();
    for (seed, scenario) in (0..search_size(1, 8)).flat_map(|seed| [(seed, "opening"), (seed, NEW_CLUSTER)]) {
        let mut user = User::open(system, scenario, seed);
        if let Err(failure) = play(&mut user, seed == 0) {
            let (status, at) = (describe(&user.view.frame), user.view.frame.at.to_script());
            failures.push(format!("{system}/{scenario}, seed {seed}, at {at}: {failure}\n{status}\n{}", user.script()));
        }
    }
    failures
}

/// Plays all systems at once.
fn assert_no_failures(failures: fn(&'static str) -> Vec<String>) {
    let only = std::env::var("NETSPLIT_SYSTEM").ok();
    let systems =
        SYSTEMS.iter().map(|system| system.name()).filter(|name| only.as_deref().is_none_or(|only| only == *name));
    let failures: Vec<String> = std::thread::scope(|scope| {
        let users: Vec<_> = systems.map(|system| scope.spawn(move || failures(system))).collect();
        users.into_iter().flat_map(|user| user.join().expect("the session does not panic")).collect()
    });
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

#[test]
fn the_status_is_true_whatever_a_user_does() {
    assert_no_failures(failures);
}
