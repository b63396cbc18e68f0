//! The page's labels, metrics and narration are true of the run that they describe.

use std::collections::BTreeSet;

use catalogue::SYSTEMS;
use describe::{Certainty, MAX_DATA, NodeKind, RoleStyle};
use lab::session::Session;
use worker_api::frame::{Frame, Health, MetricValue, NodeFrame, Position};
use worker_api::{Reply, Request, RunSource, View};

use crate::chinese::play;

fn request_view(session: &mut Session, request: Request) -> View {
    match session.handle(request) {
        Reply::View(view) => *view,
        other => panic!("expected a view: {other:?}"),
    }
}

fn scenario(path: &str) -> &'static str {
    let (system, name) = path.split_once('/').expect("SYSTEM/NAME");
    engine::system::scenario(catalogue::find(system).expect("a system"), name).expect("a scenario")
}

fn last_frame(script: &str) -> Frame {
    play(script, script).engine.frame()
}

/// The views at the first `limit` marks of a script's timeline, and at its end.
fn views(script: &str, limit: usize) -> Vec<View> {
    let mut session = Session::without_look_ahead(SYSTEMS);
    let opened = request_view(&mut session, Request::Open { source: RunSource::Script { text: script.to_owned() } });
    let end = Position { time: play(script, script).engine.frame().at.time, seq: u32::MAX };
    let marks = opened.timeline.marks.iter().map(|mark| mark.at).take(limit);
    marks.chain([end]).map(|to| request_view(&mut session, Request::Seek { to })).collect()
}

fn narration(script: &str) -> String {
    let sentences = views(script, usize::MAX).into_iter().flat_map(|view| view.narration);
    Vec::from_iter(sentences.map(|sentence| sentence.text.to_string()).collect::<BTreeSet<_>>()).join("\n")
}

fn node<'a>(frame: &'a Frame, name: &str) -> &'a NodeFrame {
    frame.nodes.iter().find(|node| node.name == name).expect("a node")
}

fn data(frame: &Frame, name: &str) -> String {
    Vec::from_iter(node(frame, name).view.data.iter().map(|datum| format!("{}={}", datum.key, datum.value))).join(", ")
}

fn primary_actions(frame: &Frame, name: &str) -> Vec<String> {
    let primary = node(frame, name).actions.iter().filter(|action| action.is_primary);
    primary.map(|action| action.label.to_string()).collect()
}

/// The legend lines that name a kind of message, each with the only messages that it may describe.
const NARROW_LEGENDS: &[(&str, &[&str])] = &[
    ("vote request", &["PreVote", "Vote"]),
    ("vote granted", &["PreVoteResp", "VoteResp"]),
    ("vote rejected", &["PreVoteResp", "VoteResp"]),
    ("append rejected", &["AppResp"]),
    ("heartbeat", &["Heartbeat", "LinkHeartbeat", "HEARTBEAT"]),
    ("ping", &["PING"]),
    ("ACK", &["ACK"]),
    ("prepare", &["PREPARE", "PROCEED"]),
    ("no vote", &["VOTE"]),
];

/// Returns a frame's violations of the rules that apply to all systems.
fn frame_errors(frame: &Frame) -> Vec<String> {
    let mut errors = Vec::new();
    let mut check =
        |holds: bool, rule: &str, subject: &str| errors.extend((!holds).then(|| format!("{rule}: {subject}")));
    let length = |text: &str| text.chars().count();
    for message in &frame.in_flight {
        let (view, name) = (&message.view, message.script_name.split(' ').next().unwrap_or_default());
        check(length(&view.label) <= 12, "long message label", &view.label);
        for line in frame.legend.iter().filter(|line| (line.shape, line.fill) == (view.shape, view.fill)) {
            let narrow = NARROW_LEGENDS.iter().find(|(label, _)| line.label == *label);
            check(narrow.is_none_or(|(_, names)| names.contains(&name)), &line.label, name);
        }
    }
    for NodeFrame { id, name, kind, health, view, actions, .. } in &frame.nodes {
        check(length(&view.label) <= 16, "long label", &view.label);
        check(view.data.len() <= MAX_DATA, "too much data", name);
        for datum in &view.data {
            check(length(&datum.key) <= 8 && length(&datum.value) <= 14, "long datum", &datum.key);
        }
        for cell in view.log.iter().flat_map(|log| &log.cells) {
            check(length(&cell.summary) <= 8, "long summary", &cell.summary);
        }
        let needs_endpoint =
            matches!(kind, NodeKind::Client | NodeKind::Instance) && *health == Health::Up && !view.is_idle;
        check(!needs_endpoint || view.endpoint.is_some(), "no endpoint", name);
        let is_standing = view.role_style == RoleStyle::Looking && view.is_voting();
        check(!is_standing || !view.tallies.is_empty(), "a candidate without a tally", name);
        for belief in view.beliefs.iter().filter(|belief| belief.certainty == Certainty::Uncertain) {
            let mut holders =
                frame.locks.iter().filter(|lock| lock.resource == belief.resource).flat_map(|lock| &lock.holders);
            let is_holder = belief.token.is_some()
                && holders.any(|holder| holder.node == Some(*id) && holder.token == belief.token);
            check(!is_holder, "the holder is marked as stale", name);
        }
        let primary = actions.iter().take_while(|action| action.is_primary).count();
        check(
            (3..=5).contains(&primary) && actions[primary..].iter().all(|action| !action.is_primary),
            "primary actions",
            name,
        );
        let has_wipe = actions.iter().any(|action| action.command.starts_with("wipe "));
        check(*kind != NodeKind::Client || !has_wipe, "disk faults on a client", name);
    }
    errors
}

#[test]
fn frames_fit_the_stage_and_match_their_legend() {
    let mut errors = BTreeSet::new();
    for system in SYSTEMS {
        let count = if crate::is_long_test() { usize::MAX } else { 2 };
        let reads = system.scenarios().iter().filter(|(name, _)| *name == "released_late");
        for (name, script) in system.scenarios().iter().take(count).chain(reads) {
            let found = views(script, 40).into_iter().flat_map(|view| frame_errors(&view.frame));
            errors.extend(found.map(|error| format!("{}/{name}: {error}", system.name())));
        }
    }
    assert!(errors.is_empty(), "{errors:#?}");
}

#[test]
fn every_system_names_five_of_its_options() {
    for system in SYSTEMS {
        let known = system.options().iter().filter(|spec| system.main_options().contains(&spec.name));
        assert_eq!(known.count(), system.options().len().min(5), "{}", system.name());
    }
}

const LOCK_SYSTEMS: [&str; 6] = ["lock_queue", "lock_service", "zookeeper", "etcd", "consul", "nacos"];

/// A new cluster in which c1 holds a lock, and c2 and c3 wait.
fn contended(system: &str) -> String {
    let requests = "c1 lock printer\nrun 1s\nc2 lock printer\nrun 200ms\nc3 lock printer\nrun 500ms";
    format!("system {system}\noption clients 3\nrun 20s\n{requests}\n")
}

fn queue(frame: &Frame) -> Vec<&str> {
    let lock = frame.locks.iter().find(|lock| lock.resource == "printer").expect("the lock");
    let nodes = lock.holders.iter().map(|holder| holder.node).chain(lock.waiters.iter().map(|waiter| waiter.node));
    nodes.map(|id| id.map_or("?", |id| frame.nodes[usize::from(id.0)].name.as_str())).collect()
}

#[test]
fn a_lock_shows_its_holder_and_queue_whatever_has_crashed() {
    for system in LOCK_SYSTEMS {
        let servers = if system == "lock_queue" { "crash n1" } else { "crash n1\ncrash n2\ncrash n3" };
        for fault in ["", "crash c1 power", "crash leader", servers] {
            let frame = last_frame(&format!("{}{fault}\n", contended(system)));
            assert_eq!(queue(&frame), ["c1", "c2", "c3"], "{system}: {fault}");
            let beliefs = &node(&frame, "c1").view.beliefs;
            assert!(beliefs.iter().all(|belief| belief.certainty == Certainty::Settled), "{system}: {fault}");
        }
        let released =
            last_frame(&format!("system {system}\nrun 20s\nc1 lock printer\nrun 1s\nc1 unlock printer\nrun 1s\n"));
        assert!(queue(&released).is_empty(), "{system}");
    }
}

#[test]
fn lock_and_unlock_come_first() {
    for system in LOCK_SYSTEMS {
        let frame = last_frame(&format!("system {system}\noption clients 2\nrun 20s\nc1 lock printer\nrun 1s\n"));
        assert_eq!(
            [&primary_actions(&frame, "c1")[3], &primary_actions(&frame, "c2")[3]],
            ["Unlock", "Lock"],
            "{system}"
        );
        assert_eq!(primary_actions(&frame, "n1")[..3], ["Crash", "Pause", "Isolate"], "{system}");
    }
}

#[test]
fn promote_is_shown_at_once_when_the_primary_is_down() {
    let frame = last_frame("system replication\nrun 1s\ncrash n1\n");
    assert_eq!(primary_actions(&frame, "n1"), ["Restart", "Pause", "Isolate", "Promote n2"]);
    assert_eq!(primary_actions(&frame, "n2"), ["Crash", "Pause", "Isolate", "Promote"]);
}

#[test]
fn a_replica_that_misses_a_write_shows_it() {
    for system in ["replication", "raft", "zab", "etcd", "consul", "zookeeper"] {
        let frame = last_frame(&format!("system {system}\nrun 20s\npause n2\nrun 30s\nc1 put x 2\nrun 10s\n"));
        let key = if system == "zookeeper" { "/x" } else { "x" };
        assert_eq!([data(&frame, "n1"), data(&frame, "n2")], [format!("{key}=2"), format!("{key}=–")], "{system}");
        let cells = &node(&frame, "n1").view.log.as_ref().expect("a log").cells;
        assert!(cells.iter().any(|cell| cell.summary == "x=2"), "{system}");
    }
}

#[test]
fn metrics_agree_with_the_conclusions() {
    let count = |path: &str, label: &str| {
        let metrics = last_frame(scenario(path)).stats.metrics;
        metrics.into_iter().find(|metric| metric.label == label).expect("a metric").value
    };
    assert_eq!(count("lock_queue/contention", "Grants"), MetricValue::Count(4));
    assert_eq!(count("swim/no_refutation", "False positives"), MetricValue::Count(1));
    assert_eq!(count("swim/crash", "False positives"), MetricValue::Count(0));
}

#[test]
fn the_narration_names_the_subject_and_claims_no_false_effect() {
    for (path, expected, absent) in [
        ("lock_queue/timed_out_is_granted", "c2 times out", "leaves the queue"),
        ("swim/no_suspicion", "without waiting for a refutation", "not refuted in time"),
        ("zookeeper/configuration", "failed: BadVersion", "may or may not"),
        ("nacos/kind_of_service", "can't register ephemeral instance", "failed"),
        ("zookeeper/opening", "/printer/…lock-0000000000", "c3.1-"),
    ] {
        let text = narration(scenario(path));
        assert!(text.contains(expected) && !text.contains(absent), "{path}:\n{text}");
    }
}

#[test]
fn a_backup_is_told_to_catch_up_only_if_it_is_behind() {
    let text = narration(
        "system replication\nrun 1s\npartition n1 c1 | n2 n3 c2\nc1 put x 1\nrun 1s\nn2 promote\nrun 1s\nheal\nrun 10s\n",
    );
    assert!(text.contains("n1 must discard its later entries") && !text.contains("gets the missing entries"), "{text}");
}

#[test]
fn no_view_has_a_znode_name_with_another_clients_number() {
    for View { frame, .. } in views(&contended("zookeeper"), usize::MAX) {
        let logs = frame.nodes.iter().flat_map(|node| &node.view.log).flat_map(|log| &log.cells);
        let rows = frame
            .nodes
            .iter()
            .map(|node| &node.view.rows)
            .chain(frame.in_flight.iter().map(|message| &message.view.rows));
        let waits = frame.waits.iter().map(|wait| &wait.description);
        for text in logs.map(|cell| &cell.title).chain(rows.flatten().map(|row| &row.value)).chain(waits) {
            assert!(!text.contains("-lock-"), "{text}");
        }
    }
}

#[test]
fn a_registration_that_is_named_like_its_lease_is_no_lock() {
    assert!(last_frame(scenario("etcd/registry")).locks.is_empty());
}

#[test]
fn a_candidate_counts_votes_and_a_follower_shows_its_timeout() {
    for system in ["raft", "zab", "bully", "zookeeper", "lock_service"] {
        let views = views(&format!("system {system}\nrun 20s\ncrash leader power\nrun 20s\n"), usize::MAX);
        let mut nodes = views.iter().flat_map(|view| &view.frame.nodes).map(|node| &node.view);
        assert!(nodes.any(|view| view.role_style == RoleStyle::Looking && !view.tallies.is_empty()), "{system}");
        let mut followers =
            views.last().expect("a view").frame.nodes.iter().filter(|node| node.view.label == "follower");
        assert!(followers.all(|node| !node.view.gauges.is_empty()), "{system}");
    }
}
