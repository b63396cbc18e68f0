//! The views of locks and transactions: holders, waiters, stale beliefs and their intervals.

use catalogue::SYSTEMS;
use describe::{Admission, Certainty, Time, TrackKind};
use lab::session::Session;
use text::Text;
use worker_api::frame::{MetricValue, NodeFrame, Position};
use worker_api::{Reply, Request, RunSource, View};

/// Opens a scenario and seeks to its end, so that the whole timeline is known.
fn play_to_end(system: &str, name: &str) -> (Session, View) {
    let mut session = Session::new(SYSTEMS);
    let source = RunSource::Scenario { system: system.into(), name: name.into() };
    let view = request_view(&mut session, Request::Open { source });
    let to = Position { time: view.timeline.end, seq: u32::MAX };
    let view = request_view(&mut session, Request::Seek { to });
    (session, view)
}

fn request_view(session: &mut Session, request: Request) -> View {
    match session.handle(request) {
        Reply::View(view) => *view,
        other => panic!("a view was expected: {other:?}"),
    }
}

fn node<'a>(view: &'a View, name: &str) -> &'a NodeFrame {
    view.frame.nodes.iter().find(|node| node.name == name).unwrap_or_else(|| panic!("{name}"))
}

fn metric<'a>(view: &'a View, label: &str) -> &'a MetricValue {
    let metrics = &view.frame.stats.metrics;
    &metrics.iter().find(|metric| metric.label == label).unwrap_or_else(|| panic!("{label}")).value
}

/// Returns the position of the first mark with this text.
fn mark_position(view: &View, text: &str) -> Position {
    view.timeline.marks.iter().find(|mark| mark.text == text).unwrap_or_else(|| panic!("{text}")).at
}

#[test]
fn a_paused_holder_overlaps_with_the_next_holder() {
    let (mut session, view) = play_to_end("lock_queue", "paused_holder");
    let bars = |view: TrackKind, row: &str, run_view: &View| -> Vec<(Text, Certainty)> {
        let bars = run_view.timeline.intervals.iter().map(|bar| &bar.value);
        let wanted = bars.filter(|interval| interval.kind == view && interval.track == row);
        wanted.map(|interval| (interval.label.clone(), interval.certainty)).collect()
    };
    let truth = bars(TrackKind::Authoritative, "", &view);
    assert!(truth.contains(&("c1 #1".into(), Certainty::Settled)), "{truth:?}");
    assert!(truth.contains(&("c2 #2".into(), Certainty::Settled)), "{truth:?}");
    let believed = bars(TrackKind::Belief, "c1", &view);
    let wanted = [Certainty::Waiting, Certainty::Settled, Certainty::Uncertain];
    assert_eq!(believed, wanted.map(|certainty| ("#1".into(), certainty)));
    let trapped =
        view.timeline.faults.iter().find(|bar| bar.label == "c1 paused").expect("a triggered failpoint is a fault");
    assert!(trapped.to.is_some(), "c1 resumed");
    assert_eq!(*metric(&view, "Stale writes rejected"), MetricValue::Count(1));
    assert_eq!(*metric(&view, "Stale writes accepted"), MetricValue::Count(0));
    assert_eq!(*metric(&view, "Grants"), MetricValue::Count(2));
    let MetricValue::Duration { elapsed, is_running: false } = metric(&view, "Time with two holders") else {
        panic!("it has ended")
    };
    assert!(elapsed.0 > 0);
    let writes = node(&view, "r1").view.resource_log.as_ref().expect("a resource log");
    let last = writes.writes.last().expect("a write");
    assert_eq!((last.label.as_str(), last.admission), ("#1", Admission::Rejected));
    assert_eq!(last.reason.as_deref(), Some("stale #1 < #2: rejected"));
    // At the instant of the pause, c1 holds the lock and c2 is queued.
    let view =
        request_view(&mut session, Request::Seek { to: mark_position(&view, "c1 is set to pause before `WRITE`") });
    let queue = &node(&view, "n1").view.queues[0];
    assert_eq!((queue.resource.as_str(), queue.next_token.as_deref()), ("printer", Some("#2")));
    assert_eq!(queue.holders[0].token.as_deref(), Some("#1"));
    assert!(queue.holders[0].gauge.is_some(), "its lease runs");
    assert_eq!(queue.waiters.iter().map(|ticket| ticket.name.as_str()).collect::<Vec<_>>(), ["c2"]);
    assert_eq!(node(&view, "c1").view.beliefs[0].certainty, Certainty::Settled);
}

#[test]
fn without_fencing_the_stale_write_is_marked_as_a_violation() {
    let (_, view) = play_to_end("lock_queue", "paused_holder_no_fencing");
    let writes = node(&view, "r1").view.resource_log.as_ref().expect("a resource log");
    let bad = writes
        .writes
        .iter()
        .find(|write| write.admission == Admission::Violation)
        .expect("the stale write was accepted");
    assert_eq!(bad.reason.as_deref(), Some("stale #1 < #2: accepted anyway"));
    assert_eq!(*metric(&view, "Stale writes accepted"), MetricValue::Count(1));
}

#[test]
fn the_timeline_has_resource_writes_and_queue_lengths() {
    let (_, view) = play_to_end("lock_queue", "paused_holder_no_fencing");
    let arrivals = view.timeline.arrivals.iter();
    let arrivals: Vec<_> = arrivals.map(|arrival| (arrival.write.label.as_str(), arrival.write.admission)).collect();
    assert_eq!(arrivals, [("#2", Admission::Accepted), ("#1", Admission::Violation)]);
    let (_, view) = play_to_end("lock_queue", "contention");
    let levels = view.timeline.intervals.iter().filter(|bar| bar.value.kind == TrackKind::Level);
    let mut levels: Vec<_> = levels.map(|bar| (bar.from, bar.value.label.as_str())).collect();
    levels.sort();
    let levels: Vec<&str> = levels.into_iter().map(|(_, text)| text).collect();
    assert_eq!(levels, ["1", "2", "3", "4", "3", "2", "1"]);
    assert!(
        view.timeline.intervals.iter().all(|bar| bar.value.kind != TrackKind::Level || bar.to.is_some()),
        "all were served"
    );
}

/// An isolated leader applies its whole log before it starts an election. Uncommitted grants must not appear as holders.
#[test]
fn an_uncommitted_lock_table_has_no_holder() {
    let (_, view) = play_to_end("lock_service", "leader_cut_off");
    let held = view.timeline.intervals.iter().filter(|bar| bar.value.kind == TrackKind::Authoritative);
    let mut held: Vec<_> = held.map(|bar| (bar.from, bar.value.label.as_str())).collect();
    held.sort();
    let held: Vec<&str> = held.into_iter().map(|(_, text)| text).collect();
    assert_eq!(held, ["c1 #1", "c1 #1", "c3 #2"], "offered, held, offered");
}

#[test]
fn only_clients_in_a_wait_cycle_without_a_timeout_are_blocked() {
    let (mut session, view) = play_to_end("lock_queue", "deadlock");
    let to = mark_position(&view, r#"n1: deadlock: c2 waits for lock "printer", c1 waits for lock "scanner""#);
    let waits = request_view(&mut session, Request::Seek { to }).frame.waits;
    assert_eq!(waits.len(), 2, "{waits:?}");
    assert!(waits.iter().all(|wait| wait.blocked_reason.is_none()), "both waits time out: {waits:?}");
    let text = "system lock_queue\noption resources 2\nc1 lock printer\nuntil c1 is holding\nc2 lock scanner\n\
                until c2 is holding\nc1 lock scanner wait 10min\nc2 lock printer wait 10min\nrun 1s\n";
    let source = RunSource::Resume { text: text.to_owned(), at: Position::at(Time(1_000_000)) };
    let view = request_view(&mut session, Request::Open { source });
    let waits = &view.frame.waits;
    assert_eq!(waits.len(), 2, "{waits:?}");
    let description = waits[0].blocked_reason.as_deref().expect("a wait cycle");
    assert!(description.starts_with("deadlock (c1 waits for lock "), "{description}");
    assert_eq!(waits[1].blocked_reason.as_deref(), Some(description));
    let (_, view) = play_to_end("lock_queue", "contention");
    assert!(view.frame.waits.iter().all(|wait| wait.blocked_reason.is_none()));
}

#[test]
fn servers_without_a_quorum_are_blocked_whether_cut_off_or_alone() {
    let mut session = Session::new(SYSTEMS);
    let text = "system zab\nuntil established\nrun 1s\ncrash n1\ncrash n2\nrun 1s\ncrash n3\nrun 20s\n";
    let _opened = request_view(&mut session, Request::Open { source: RunSource::Script { text: text.into() } });
    let mut reasons_after = |seconds: u64| -> Vec<Text> {
        let to = Position { time: Time(seconds * 1_000_000), seq: u32::MAX };
        let waits = request_view(&mut session, Request::Seek { to }).frame.waits;
        waits.into_iter().filter_map(|wait| wait.blocked_reason).collect()
    };
    assert!(reasons_after(2).is_empty(), "three of five are a quorum");
    let reasons = reasons_after(22);
    assert_eq!(reasons.len(), 2, "{reasons:?}");
    assert!(reasons.iter().all(|reason| reason == "n4 and n5 cannot reach a quorum (3 of 5 voters)"), "{reasons:?}");
}

#[test]
fn a_blocked_transaction_names_the_nodes_that_could_resolve_it() {
    let (mut session, view) = play_to_end("two_phase_commit", "blocked");
    let healed = view
        .timeline
        .marks
        .iter()
        .find(|mark| mark.text.starts_with("All network and disk faults"))
        .expect("it heals")
        .at;
    let end = view;
    let before = Position { time: Time(healed.time.0 - 1), seq: u32::MAX };
    let view = request_view(&mut session, Request::Seek { to: before });
    let badge = node(&view, "n1").view.badge.as_ref().expect("in doubt");
    assert_eq!((badge.certainty, badge.label.as_str()), (Certainty::Uncertain, "tx1 in doubt"));
    assert_eq!(badge.detail, "voted yes, locks 1");
    assert!(badge.since.is_some_and(|since| since > Time::ZERO && since < healed.time));
    assert_eq!(node(&view, "n3").view.badge.as_ref().expect("n3 knows the outcome").certainty, Certainty::Settled);
    let description = "n1, n2 voted yes on tx1 and cannot decide unilaterally; coordinator t1 has decided but is down, \
                n3 knows the outcome but is unreachable";
    let waits = &view.frame.waits;
    assert_eq!(
        waits.iter().filter(|wait| wait.blocked_reason.as_deref() == Some(description)).count(),
        2,
        "{waits:#?}"
    );
    let behind = waits.iter().find(|wait| wait.waiter.name == "tx2").expect("tx2 waits as well");
    assert_eq!((behind.waiter.status.as_str(), behind.from[0].name.as_str()), ("needs a", "tx1 at n1"));
    let stuck = waits.iter().find(|wait| wait.waiter.name == "tx1 at n1").expect("tx1 waits at n1");
    let from: Vec<&str> = stuck.from.iter().map(|party| party.status.as_str()).collect();
    assert_eq!(from, ["down", "unreachable"]);
    assert_eq!(*metric(&view, "Locks held in doubt"), MetricValue::Count(2));
    let row: Vec<(&str, Certainty)> =
        end.timeline.intervals.iter().map(|bar| (bar.value.label.as_str(), bar.value.certainty)).collect();
    assert!(row.contains(&("in doubt: n1, n2", Certainty::Uncertain)), "{row:?}");
    assert!(row.contains(&("waiting for a, locked by tx1 on n1", Certainty::Waiting)), "{row:?}");
    assert_eq!(row.last(), Some(&("committed", Certainty::Settled)));
}

#[test]
fn rows_are_bounded_however_long_a_run() {
    let mut session = Session::new(SYSTEMS);
    let text = "system two_phase_commit\nworkload c1 mixed every 50ms\nworkload c2 mixed every 50ms\nrun 60s\n";
    let _opened = request_view(&mut session, Request::Open { source: RunSource::Script { text: text.into() } });
    let to = Position { time: Time(60_000_000), seq: u32::MAX };
    let mut view = request_view(&mut session, Request::Seek { to });
    while view.frame.at.time < to.time {
        view = request_view(&mut session, Request::Seek { to });
    }
    let lasting = view.timeline.intervals.iter().filter(|bar| bar.to.is_none()).count();
    assert!(view.timeline.intervals.len() <= 400 && lasting <= 8, "{lasting} last");
    assert!(matches!(metric(&view, "Commit decisions"), MetricValue::Count(count) if *count > 100));
}

#[test]
fn a_stale_holder_is_still_shown_after_a_leader_change() {
    let (_, view) = play_to_end("lock_service", "two_believe");
    assert_eq!(node(&view, "n2").view.queues[0].holders[0].name, "c2");
    assert!(node(&view, "n1").view.queues.is_empty(), "only the leader grants locks");
    let bars = view.timeline.intervals.iter().map(|bar| &bar.value);
    let uncertain: Vec<_> = bars.filter(|bar| bar.certainty == Certainty::Uncertain).map(|bar| &*bar.track).collect();
    assert!(uncertain.contains(&"c1"), "{uncertain:?}");
    assert_eq!(*metric(&view, "Stale writes rejected"), MetricValue::Count(1));
}

#[test]
fn a_thread_presumed_dead_still_believes_it_holds_the_lock() {
    let (_, view) = play_to_end("mutex", "slow_is_not_dead");
    let bars = view.timeline.intervals.iter().map(|bar| &bar.value);
    let believed: Vec<_> = bars.filter(|bar| bar.kind == TrackKind::Belief).collect();
    let uncertain = |row: &str| believed.iter().any(|bar| bar.track == row && bar.certainty == Certainty::Uncertain);
    assert!(uncertain("n2's t1") && !uncertain("t1"), "{believed:?}");
    assert_eq!(*metric(&view, "Lost updates"), MetricValue::Count(1));
}

#[test]
fn a_waiter_sees_when_the_holders_lease_expires() {
    for system in ["lock_queue", "lock_service", "etcd", "consul", "zookeeper", "nacos"] {
        let script = format!("system {system}\nrun 30s\nc1 lock printer\nuntil c1 ok\nc2 lock printer\nrun 1s\n");
        let frame = netsplit::play(&script).expect("valid").engine.frame();
        let wait = frame.waits.iter().find(|wait| wait.lock.as_deref() == Some("printer")).expect(system);
        let frees_lock = frame.deadlines.iter().any(|deadline| deadline.releases.as_ref() == Some(&wait.description));
        assert!(frees_lock, "{system}: {:?}", frame.deadlines);
    }
}
