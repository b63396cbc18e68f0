//! Faults on the timeline: their heal commands, edits of their intervals, and regressions under specific faults.

use catalogue::SYSTEMS;
use engine::script::Script;
use engine::system::RecordOptions;
use lab::session::Session;
use lab::testing::play;
use sim::{Span, Time};
use worker_api::frame::Position;
use worker_api::{FaultBar, Reply, Request, RunSource, ScheduleEdit, View};

use crate::command_line::{netsplit, write_script};

fn view(session: &mut Session, request: Request) -> View {
    match session.handle(request) {
        Reply::View(view) => *view,
        other => panic!("a view was expected: {other:?}"),
    }
}

fn open_script(text: &str) -> (Session, View) {
    let mut session = Session::new(SYSTEMS);
    let view = view(&mut session, Request::Open { source: RunSource::Script { text: text.to_owned() } });
    (session, view)
}

fn bar<'a>(view: &'a View, line: &str) -> &'a FaultBar {
    view.timeline.faults.iter().find(|bar| bar.line == line).unwrap_or_else(|| panic!("{line}"))
}

#[test]
fn a_heal_command_names_the_resolved_nodes() {
    for (line, heal_command) in [
        ("crash leader", "restart n5"),
        ("stop leader", "restart n5"),
        ("pause leader", "resume n5"),
        ("isolate leader", "rejoin n5"),
        ("slow leader n1 20ms", "slow n5 n1 0s"),
        ("bandwidth leader -> n1 900", "bandwidth n5 -> n1 off"),
        ("partition leader | n1 n2", "heal n5 | n1 n2"),
        ("slow-disk leader 20ms", "slow-disk n5 0s"),
        ("clock leader rate 200ppm", "clock n5 rate 0ppm"),
    ] {
        let (mut session, initial) = open_script(&format!("system zab\nuntil established\nrun 1s\n{line}\nrun 30s\n"));
        let fault = bar(&initial, line);
        assert_eq!((fault.to, fault.heal_command.as_str()), (None, heal_command));
        assert_eq!(fault.label, format!("{line}: n5"), "the label names the resolved node");
        let at = Time(initial.timeline.end.0 - 1_000_000);
        let changes = vec![ScheduleEdit::Insert { at, line: fault.heal_command.clone() }];
        let ended = view(&mut session, Request::Edit { changes });
        assert_eq!(bar(&ended, line).to, Some(at), "{line}");
        assert!(ended.notice.is_some_and(|notice| !notice.contains("No effect")), "{line}");
    }
}

#[test]
fn an_ineffective_edit_is_reported() {
    let (mut session, opened) = open_script("system zab\nuntil established\nrun 1s\ncrash n1\nrun 5s\n");
    let at = Time(opened.timeline.end.0 - 1_000_000);
    let edited =
        view(&mut session, Request::Edit { changes: vec![ScheduleEdit::Insert { at, line: "restart n2".to_owned() }] });
    let notice = edited.notice.expect("a notice about the edit");
    assert!(notice.contains("No effect: n2 is not down") && notice.contains("new branch"), "{notice}");
    assert_eq!(edited.frame.at, Position::default());
    assert!(edited.schedule.iter().any(|entry| entry.no_effect.is_some()), "the command is after the playhead");
}

/// One `heal` ends three faults. Each can be ended on its own, earlier or later.
#[test]
fn faults_with_a_shared_end_can_be_healed_separately() {
    let mut session = Session::new(SYSTEMS);
    let source = RunSource::Scenario { system: "two_phase_commit".to_owned(), name: "blocked".to_owned() };
    let initial = view(&mut session, Request::Open { source });
    let healed = |bar: &&FaultBar| bar.ended_by.as_ref().is_some_and(|(line, _)| line == "heal");
    let bars: Vec<FaultBar> = initial.timeline.faults.iter().filter(healed).cloned().collect();
    let heal_commands: Vec<&str> = bars.iter().map(|bar| bar.heal_command.as_str()).collect();
    assert_eq!(heal_commands, ["heal t1 n1", "heal t1 n2", "heal n1 n2 | n3"]);
    let (was, heal) = (bars[2].to.expect("it ends"), bars[2].ended_by.clone().expect("it ends").1);
    let insert = |at: Time, bar: &FaultBar| ScheduleEdit::Insert { at, line: bar.heal_command.clone() };
    let later = was + Span::millis(500);
    let sooner = was - Span::millis(500);
    let alone = vec![insert(sooner, &bars[2])];
    let after = vec![
        ScheduleEdit::Remove { entry: heal },
        insert(was, &bars[0]),
        insert(was, &bars[1]),
        insert(later, &bars[2]),
    ];
    for (changes, to) in [(alone, sooner), (after, later)] {
        let edited = view(&mut session, Request::Edit { changes });
        let ends = bars.iter().map(|fault| bar(&edited, &fault.line).to).collect::<Vec<_>>();
        assert_eq!(ends, [Some(was), Some(was), Some(to)]);
        view(&mut session, Request::Undo);
    }
}

#[test]
fn a_crash_ends_a_pause() {
    let text = "system replication\nrun 1s\npause n1\nrun 1s\ncrash n1\nrun 1s\nrestart n1\nrun 1s\n";
    let (_, view) = open_script(text);
    let paused = bar(&view, "pause n1");
    assert_eq!(
        (paused.to, paused.ended_by.as_ref().map(|(line, _)| line.as_str())),
        (Some(Time(2_000_000)), Some("crash n1"))
    );
    assert_eq!(bar(&view, "crash n1").to, Some(Time(3_000_000)));
}

/// Requests that fall into the hold are skipped; later ones keep their schedule.
#[test]
fn a_workload_resumes_after_a_hold() {
    for (text, invoked_at) in [
        ("system replication\nworkload c1 writes every 2s\nrun 3s\nhold\nrun 10s\nrelease\nrun 5s\n", [2, 14, 16, 18]),
        // The release coincides with a scheduled request.
        ("system replication\nworkload c1 writes every 2s\nrun 3s\nhold\nrun 9s\nrelease\nrun 5s\n", [2, 12, 14, 16]),
    ] {
        let script = Script::parse(text).expect("parses");
        let played =
            catalogue::play(&script, RecordOptions { trace: true, ..RecordOptions::default() }).expect("plays");
        assert!(played.ok(), "{:?}", played.failures);
        let invoked = played.engine.trace().iter().filter(|line| line.kind == worker_api::TraceKind::Invoke);
        assert_eq!(invoked.map(|line| line.at.time.0 / 1_000_000).collect::<Vec<_>>(), invoked_at, "{text}");
    }
}

#[test]
fn a_correct_suspicion_is_no_violation_if_the_prober_crashes_in_that_step() {
    let text = "system swim\nseed 71583\noption agents 4\nrun 1s\nn3 leave\ncrash n1 power before Ping #3\nisolate n4\nrun 10s\n";
    let played = catalogue::play(&Script::parse(text).expect("a script"), RecordOptions::default()).expect("a run");
    assert_eq!(played.engine.first_violated(), None);
}

#[test]
fn a_member_that_left_and_cannot_rejoin_need_not_be_seen_alive() {
    let text = "system swim\noption agents 4\nn1 leave\ncrash n3 torn before Ping\nn2 leave\nn3 leave\nrun 30s\nrestart n3\nrun 363s\n\
                expect n4 has left 3\nexpect live_members_are_seen_alive holds\n";
    assert!(netsplit(&["play", &write_script("no seed", text)]).status.success());
}

#[test]
fn a_server_that_rejoins_through_an_outdated_peer_overrides_its_forced_leave() {
    let text = "system consul\noption clients 0\noption servers 5\ncrash n4\ncrash n1\nrun 10s\ncrash n3\ncrash n2\nrun 10s\n\
                restart n3\nrestart n2\nrun 20s\ncrash n5\nrestart n1\nrestart n4\nrestart n5\nrun 60s\n\
                n2 members\nexpect n2 ok 5 alive, 0 failed, 0 left\nexpect gossip_reaches_the_catalog holds\n";
    play(catalogue::find("consul").expect("a system"), text);
}

#[test]
fn a_client_keeps_its_lease_after_a_bandwidth_limit_has_healed() {
    let text = "system etcd\nseed 3\noption clients 1\noption heartbeat 25ms\noption members 4\nrun 10s\nbandwidth n2 n1 500\n\
                c1 get y\nc1 put z e5\nc1 put x e9\nrun 10s\nc1 put x e1\nheal\nrun 10s\nc1 put z e1001\nc1 get x\nrun 10s\n\
                c1 lock printer\nrun 20s\nc1 unlock printer\nuntil c1 ok\nexpect healthy_clients_keep_leases holds\n";
    let played = play(catalogue::find("etcd").expect("a system"), text);
    assert!(played.engine.properties().iter().all(|property| property.violation.is_none()));
}

#[test]
fn a_cluster_serves_soon_after_a_bandwidth_limit_has_healed() {
    let text = "system etcd\nseed 4\noption members 2\nrun 15s\nworkload on\nbandwidth n2 -> n1 500\nrun 5min\n\
                workload off\nheal\nrun 20s\nc1 put x 1\nuntil c1 ok within 1s\n";
    play(catalogue::find("etcd").expect("a system"), text);
}

#[test]
fn a_server_that_serf_keeps_as_leaving_is_a_known_problem() {
    let text = "system consul\nseed 5\noption clients 0\npause n1\nrun 30s\ncrash n2\nrestart n2\nrun 10s\nresume n1\nrun 60s\n\
                n2 members\nexpect n2 ok 2 alive, 0 failed, 1 left\nexpect known problem member_stuck_leaving\n";
    play(catalogue::find("consul").expect("a system"), text);
}

#[test]
fn a_resumed_client_gets_no_watch_event_from_the_connection_that_it_closes() {
    let text = "system etcd\noption members 5\nrun 10s\nc3 watch y\nrun 10s\npause n3\nrun 20s\npause c3 before Watch\nrun 10s\n\
                c3 watch z\nc1 put y f6\nrun 70s\nresume n3\nrun 10s\nresume c3\nrun 10s\n\
                expect watches_miss_no_event holds\n";
    play(catalogue::find("etcd").expect("a system"), text);
}

/// A wiped server could complete the quorum of a former voter that has missed its removal.
#[test]
fn the_fuzzer_wipes_no_disk_once_the_voters_have_changed() {
    let expendable_after = |downtime: &str| {
        let text = format!(
            "system consul\nrun 30s\ncrash n3\nrun {downtime}\nrestart n3\nrun 120s\nexpect all_servers_catch_up holds\n"
        );
        play(catalogue::find("consul").expect("a system"), &text).engine.expendable_disks().len()
    };
    assert_eq!(expendable_after("100ms"), 3);
    assert_eq!(expendable_after("120s"), 0, "Autopilot has removed n3 and added it again");
}
