//! Zones: their latencies, commands and conditions on them, their errors, and that they survive every way of copying a run.

use catalogue::SYSTEMS;
use engine::play::Playback;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings};
use lab::session::Session;
use sim::{NodeId, Span, TopologyPreset};
use worker_api::frame::{Frame, Position};
use worker_api::{Diagnostic, Reply, Request, RunSource, View};

const THREE_ZONES: &str = "system etcd\noption members 5\noption clients 2\n\
    zone a n1 n2 c1\nzone US-East-1b n3 n4 c2\nzone c n5\nrtt a us-east-1b 30ms\nrtt c a 150ms\nrtt a a 400us\n";

fn try_play(text: &str) -> Result<Playback, Diagnostic> {
    catalogue::play(&Script::parse(text)?, RecordOptions { hash: true, ..RecordOptions::default() })
}

/// Plays `lines`, separated by semicolons, on the three zones. All expectations must hold.
fn play(lines: &str) -> Playback {
    let played = try_play(&format!("{THREE_ZONES}{}\n", lines.replace("; ", "\n"))).expect("a valid script");
    assert!(played.ok(), "{:?}\n{}", played.failures, played.transcript);
    played
}

/// The latencies of the messages from n1 to the server with this index during the first election.
fn latencies(setup: &str, to: u16) -> Vec<u64> {
    let mut engine = play(&format!("{setup}fire n1 election")).engine;
    let mut seen = Vec::new();
    for _ in 0..300 {
        let messages = engine.frame().in_flight.into_iter();
        let on_link = messages.filter(|message| (message.from, message.to) == (NodeId(0), NodeId(to)));
        seen.extend(on_link.filter_map(|message| Some(message.arrives_at?.since(message.sent_at).0)));
        engine.step();
    }
    assert!(!seen.is_empty(), "n1 sends nothing to node {to}");
    seen
}

#[test]
fn a_message_takes_half_the_round_trip_time_even_after_heal() {
    for (to, one_way) in [(1, 200), (2, 15_000), (4, 75_000)] {
        let seen = latencies("slow a c 1s; heal; ", to);
        // The rest is the transmission time.
        assert!(seen.iter().all(|latency| (one_way..one_way + 20).contains(latency)), "{seen:?}");
    }
}

#[test]
fn a_long_link_has_little_relative_jitter() {
    let seen = latencies("option jitter on; ", 4);
    assert!(seen.iter().all(|latency| (73_800..81_100).contains(latency)), "{seen:?}");
    assert!(seen.iter().any(|latency| latency.abs_diff(75_000) > 100), "{seen:?}");
}

#[test]
fn zones_without_round_trip_times_do_not_change_a_run() {
    let hash = |zones: &str| {
        let text = format!("system raft\noption jitter on\n{zones}run 3s\ncrash leader\nrun 3s\n");
        try_play(&text).expect("valid").engine.trace_hash()
    };
    assert_eq!(hash(""), hash("zone a n1\nzone b n2 n3\n"));
    assert_ne!(hash(""), hash("zone a n1\nzone b n2 n3\nrtt a b 9ms\n"));
}

fn cut_links(frame: &Frame) -> Vec<String> {
    let name = |id: NodeId| &frame.nodes[usize::from(id.0)].name;
    let cut = frame.links.iter().filter(|link| link.a_to_b.is_cut && link.b_to_a.is_cut);
    cut.map(|link| format!("{}-{}", name(link.a), name(link.b))).collect()
}

#[test]
fn only_links_that_leave_a_zone_are_cut() {
    let cut = |lines: &str| cut_links(&play(lines).engine.frame());
    assert_eq!(cut("cut a c"), ["n1-n5", "n2-n5", "n5-c1"]);
    assert_eq!(cut("isolate a"), cut("partition n1 n2 c1 | n3 n4 n5 c2 r1"));
    assert_eq!(cut("isolate a"), cut("partition a | us-east-1b c r1"));
    assert_eq!(cut("isolate a"), cut("cut a all"));
    assert_eq!(cut("isolate a; rejoin a"), [""; 0]);
}

#[test]
fn a_fault_on_a_zone_is_one_fault() {
    for (line, description, heal_command) in [
        ("crash a power", "zone a loses power", "restart a"),
        ("pause us-east-1b", "zone us-east-1b is paused", "resume us-east-1b"),
        ("isolate a", "zone a is isolated", "rejoin a"),
        ("slow a c 5ms", "The link between zone a and zone c has 5ms of extra latency", "slow a c 0s"),
        ("lose a -> n5 30%", "The link from zone a to n5 drops 30% of packets", "lose a -> n5 0%"),
        ("slow-disk a 50ms", "zone a's disk syncs take 50ms longer", "slow-disk a 0s"),
    ] {
        let faults = play(&format!("run 1s; {line}; run 1s; {heal_command}")).engine.timeline_data().faults;
        let [bar] = &faults[..] else { panic!("{line}: {faults:?}") };
        assert_eq!((bar.label.as_str(), bar.description.as_str()), (line, description));
        assert_eq!((bar.heal_command.as_str(), bar.to.is_some()), (heal_command, true));
    }
    assert!(play("run 1s").engine.timeline_data().faults.is_empty());
}

#[test]
fn conditions_and_workloads_apply_to_the_members() {
    play(
        "fire n1 election; until leader a; workload a writes every 1s; until c1 ok; expect c2 idle; crash a; \
         expect a is down; expect c1 is down; expect c is not down; until leader c; restart a; \
         expect a is not down",
    );
    let played = try_play(&format!("{THREE_ZONES}crash n1\nexpect a is down\nexpect a is not down\n")).expect("valid");
    assert_eq!(played.failures.len(), 2);
    assert!(played.failures[0].1.contains("; n2 is "), "{:?}", played.failures);
}

#[test]
fn an_invalid_zone_is_reported_with_its_place() {
    for (line, column, message) in [
        ("zone b n2 n9", 11, "unknown node `n9`"),
        ("zone b n2 N1", 11, "n1 is already in zone a"),
        ("zone b follower", 8, "the role `follower` does not name one node for the whole run"),
        ("zone n2 n3", 6, "the zone name `n2` looks like a node"),
        ("zone follower n2", 6, "`follower` is a role and cannot name a zone"),
        ("zone all n2", 6, "`all` is a keyword and cannot name a zone"),
        ("zone crash n2", 6, "`crash` is a keyword and cannot name a zone"),
        ("zone 1a n2", 6, "invalid zone name `1a`"),
        ("zone", 5, "expected a zone name"),
        ("rtt a b 30ms", 7, "unknown zone `b`"),
        ("rtt a 30ms", 7, "`rtt` takes two zones and a duration"),
        ("rtt a a 0s", 9, "a round-trip time must be from 2us to 20s"),
        ("crash b", 7, "unknown node, zone or role `b`"),
    ] {
        let error = try_play(&format!("system raft\nzone a n1\n{line}\n")).map(|_| ()).expect_err(line);
        assert_eq!((error.line, error.column, error.message.as_str()), (3, column, message));
        assert!(!error.hint.is_empty(), "{line}");
    }
}

#[test]
fn every_system_runs_every_preset_from_its_own_script() {
    for system in SYSTEMS {
        for preset in TopologyPreset::ALL {
            let mut settings = Settings::defaults(system.options());
            settings.topology = preset.topology(&system.roster(&settings));
            let zone = &settings.topology.zones()[0].name;
            let lines = format!("run 1s\ncrash {zone} power\nexpect {zone} is down\nrun 1s\nrestart {zone}\nrun 1s\n");
            let played = try_play(&(system::setup_script(*system, &settings) + &lines)).expect("a valid script");
            assert!(played.ok(), "{} {preset:?}: {:?}", system.name(), played.failures);
            assert_eq!((&played.settings, &played.engine.frame().topology()), (&settings, &settings.topology));
        }
    }
}

fn view(session: &mut Session, request: Request) -> View {
    match session.handle(request) {
        Reply::View(view) => *view,
        other => panic!("{other:?}"),
    }
}

#[test]
fn zones_survive_branches_fewer_nodes_and_export() {
    let mut session = Session::new(SYSTEMS);
    let text = format!("{THREE_ZONES}run 1s\ncrash c\nrun 1s\n");
    view(&mut session, Request::Open { source: RunSource::Script { text } });
    view(&mut session, Request::Execute { at: Position::default(), line: "pause a".to_owned() });
    let smaller = view(&mut session, Request::Configure { line: "option members 3".to_owned(), amend: false });
    let topology = smaller.frame.topology();
    let members: Vec<String> = topology.zones().iter().map(|zone| zone.nodes.join(" ")).collect();
    assert_eq!(members, ["n1 n2 c1", "n3 c2", ""]);
    assert_eq!(topology.rtt("a", "c"), Some(Span::millis(150)));
    let Reply::Script { text } = session.handle(Request::Script) else { panic!("a script") };
    let exported = try_play(&text).expect("a valid script");
    assert_eq!(exported.settings.topology, topology);
    assert!(exported.transcript.contains("no effect: zone c has no nodes"), "{}", exported.transcript);
}
