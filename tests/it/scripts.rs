//! Script semantics: settings, limits and diagnostics.

use engine::command::{Command, NodeSelector, VERBS};
use engine::lexer::Lexer;
use engine::play::{MAX_EVENTS, play_with_limit};
use engine::script::{Condition, Script, Statement};
use engine::system::{RecordOptions, Settings, scenario};
use lab::session::Session;
use sim::{NodeId, Span, Time};
use text::Text;
use worker_api::frame::Position;
use worker_api::{Reply, Request, RunSource, share};

fn failures(text: &str, max_events: u64) -> Vec<(u32, Text)> {
    let script = Script::parse(text).expect("parses");
    let (system, settings) = catalogue::settings(&script).expect("valid settings");
    play_with_limit(&script, system, settings, RecordOptions::default(), max_events).expect("plays").failures
}

#[test]
fn the_event_limit_is_reported_once() {
    let text = "system replication\nworkload c1 writes every 1ms\nrun 1s\nrun 100s\nrun 100s\nuntil promoted\n";
    let failures = failures(text, 20_000);
    assert_eq!(failures, [(4, "stopped at the limit of 20000 events".into())]);
}

#[test]
fn a_time_in_the_past_is_an_error() {
    let script = Script::parse("system replication\nrun 5s\nat 5s\n  at 1s\ncrash n1\nrun 1s\n").expect("parses");
    let error = catalogue::play(&script, RecordOptions::default()).map(|_| ()).expect_err("time goes backwards");
    assert_eq!((error.line, error.column), (4, 3));
    assert_eq!(error.message, "1s is in the past: the run is already at 5.000 s");
}

/// The failed expectation's text contains the violated property's name, which must not suppress the violation.
#[test]
fn a_violation_is_reported_despite_other_failures() {
    let text = "system replication\noption mode asynchronous\nflaw ack_before_sync\nuntil backup joined x2\n\
        slow-disk n1 200ms\ncrash n1 power before APPEND\nc1 put x 1\nuntil c1 ok\nrestart n1\nrun 1s\n\
        expect c1 ok acknowledged_writes_survive\n";
    let failures = failures(text, MAX_EVENTS);
    assert!(failures.iter().any(|(line, reason)| *line == 0 && reason.contains("is violated at")), "{failures:?}");
}

#[test]
fn the_opening_scenario_is_in_the_catalogue() {
    let (system, name) = catalogue::OPENING;
    assert!(scenario(catalogue::find(system).expect("a known system"), name).is_ok());
}

#[test]
fn an_invalid_setting_is_reported_at_its_column() {
    for (text, line, column) in [
        ("# é\n  system  replicaton\n", 2, 11),
        ("# é\nsystem é\n", 2, 8),
        ("system replication\n  option  latncy 5ms\n", 2, 11),
        ("system replication\noption latency  fast\n", 2, 17),
        ("system replication\n flaw  nothing on\n", 2, 8),
    ] {
        let error = catalogue::settings(&Script::parse(text).expect("parses")).err().expect(text);
        assert_eq!((error.line, error.column), (line, column), "{text}: {error:?}");
    }
}

#[test]
fn an_unknown_name_is_reported_at_its_column() {
    for (line, column) in [("crash n9", 7), ("  cut n1 N9", 10), ("until promotd", 7), ("c1 push x", 4)] {
        let script = Script::parse(&format!("system replication\n{line}\n")).expect("parses");
        let error = catalogue::play(&script, RecordOptions::default()).map(|_| ()).expect_err(line);
        assert_eq!(error.column, column, "{line}: {error:?}");
    }
}

fn error(text: &str) -> (u32, String) {
    let result = Script::parse(text).and_then(|script| catalogue::play(&script, RecordOptions::default()).map(|_| ()));
    let error = result.expect_err(text);
    (error.line, error.hint.to_string())
}

#[test]
fn an_invalid_command_has_a_hint() {
    for (line, hint) in [
        ("crash primry", "did you mean `primary`?"),
        ("until leader promoted", "for example: until promoted"),
        ("explode n1", "common commands: crash, restart, pause, partition, heal, run, until, expect"),
        ("put x 1", "start a client command with the client's name, as in `c1 get x`"),
        ("crash n9", "did you mean `n1`?"),
        ("deliver n1 -> n2 Apend", "did you mean `APPEND`?"),
        ("until c1 ok", "send a request before this line"),
        ("c1 put x 1; crash n1", "write one command per line"),
    ] {
        assert_eq!(error(&format!("system replication\n{line}\n")), (2, hint.to_owned()), "{line}");
    }
    assert_eq!(error("system ZK\n"), (1, "did you mean `zookeeper`?".to_owned()));
}

#[test]
fn scripts_are_case_insensitive() {
    let text = "System Replication\nuntil Backup Joined x2\nCrash PRIMARY before append\nC1 put x 1\nuntil C1 Indeterminate\nexpect N1 is down\n";
    assert_eq!(failures(text, MAX_EVENTS), []);
}

#[test]
fn up_and_crashed_are_states_of_the_process() {
    let text = "system raft\nexpect n1 is up\nexpect n1 is not crashed\npause n1\nexpect n1 is not up\n\
                crash n1\nexpect n1 is crashed\nexpect n1 is not up\n";
    assert_eq!(failures(text, MAX_EVENTS), []);
}

#[test]
fn the_only_server_answers_to_its_role_while_it_is_down() {
    let text = "system lock_queue\ncrash server\nexpect server is down\nrestart server\nexpect n1 is up\n";
    assert_eq!(failures(text, MAX_EVENTS), []);
}

#[test]
fn a_time_without_a_unit_is_in_milliseconds() {
    let script = Script::parse("system zab\noption tick_time 1500\noption Chance LOWEST\n").expect("parses");
    let (_, settings) = catalogue::settings(&script).expect("valid settings");
    assert_eq!((settings.text("tick_time"), settings.text("chance")), ("1500ms", "lowest"));
}

#[test]
fn an_ineffective_command_is_reported() {
    for line in [
        "slow n1 n2 0s",
        "lose n1 n2 0%",
        "bandwidth n1 n2 off",
        "slow-disk n1 0s",
        "clock n1 rate 0ppm",
        "heal",
        "restart n1",
    ] {
        let script = Script::parse(&format!("system replication\n{line}\n")).expect("parses");
        let played =
            catalogue::play(&script, RecordOptions::default()).unwrap_or_else(|error| panic!("{line}: {error:?}"));
        assert!(played.transcript.contains("no effect: "), "{line}: {}", played.transcript);
    }
}

#[test]
fn a_voided_guarantee_neither_holds_nor_is_violated() {
    let text = "system replication\nuntil backup joined x2\nn2 promote\nuntil promoted\n\
        expect linearizable holds\nexpect linearizable violated\nexpect linearizable unchecked\n";
    let text = text.replacen('\n', "\noption mode asynchronous\n", 1);
    let failures = failures(&text, MAX_EVENTS);
    let lines: Vec<u32> = failures.iter().map(|(line, _)| *line).collect();
    assert_eq!(lines, [6, 7], "{failures:?}");
    assert!(failures[0].1.contains("not checked after"), "{failures:?}");
}

/// Plays a script that must pass, and returns its transcript.
fn transcript(text: &str) -> String {
    let script = Script::parse(text).expect("parses");
    let played = catalogue::play(&script, RecordOptions::default()).unwrap_or_else(|error| panic!("{text}: {error:?}"));
    assert!(played.ok(), "{:?}\n{}", played.failures, played.transcript);
    played.transcript
}

const READY: &str = "system replication\nuntil backup joined x2\n";

#[test]
fn a_quoted_value_may_contain_spaces() {
    let transcript = transcript(&format!(
        "{READY}c1 put x \"hello world\"\nuntil c1 ok\nc1 get x\nuntil c1 ok\nexpect c1 ok \"hello world\"\n\
         c1 put y \"1\"\nuntil c1 ok\nc1 cas y 1 2\nuntil c1 ok\nexpect c1 ok ok\n"
    ));
    for line in ["> c1 put x \"hello world\"", "c1 put x \"hello world\" -> ok", "c1 get x -> \"hello world\""] {
        assert!(transcript.lines().any(|other| other == line), "{line}\n{transcript}");
    }
}

#[test]
fn a_quoted_value_survives_a_link() {
    let text = format!("{READY}c1 put x \"a  b\"\nrun 1s\n");
    let mut session = Session::new(catalogue::SYSTEMS);
    session.handle(Request::Open { source: RunSource::Script { text } });
    let reply = session.handle(Request::Link { at: Position::at(Time(1_000_000)), selection: None });
    let Reply::Link { script } = reply else { panic!("{reply:?}") };
    let shared = share::unpack(&share::pack(&script)).expect("unpacks");
    assert!(transcript(&shared).contains("c1 put x \"a  b\" -> ok"), "{shared}");
}

#[test]
fn released_scripts_with_quote_characters_still_play() {
    for value in ["\"a\"", "\"a", "{\"k\":1}", "\"\""] {
        transcript(&format!(
            "{READY}c1 put x {value}\nuntil c1 done\nc1 get x\nuntil c1 done\nexpect c1 done {value}\n"
        ));
    }
    transcript(&format!("{READY}c1 put x \"a\nuntil c1 done\nc1 cas x \"a b\"\nuntil c1 done\nexpect c1 done ok\n"));
}

#[test]
fn responses_match_in_current_and_released_wording() {
    transcript(&format!(
        "{READY}c1 get x\nuntil c1 ok\nexpect c1 ok not found\nexpect c1 done nothing\n\
         c1 put x 1\nuntil c1 ok\nc1 cas x 2 3\nuntil c1 ok\nexpect c1 ok mismatch, found 1\nexpect c1 done no, it is 1\n\
         c1 put x 2\ncrash c1\nexpect c1 indeterminate the client crashed\nexpect c1 unknown its client went down\n"
    ));
}

#[test]
fn hours_are_a_unit_of_time() {
    let script = Script::parse("system replication\nrun 1h\n").expect("parses");
    assert_eq!(script.statements, [(2, Statement::Run(Span::seconds(3_600)))]);
}

#[test]
fn every_documented_client_command_parses() {
    for system in catalogue::SYSTEMS {
        let engine = system.start(&Settings::defaults(system.options()), RecordOptions::default());
        let has_clients = !system.workloads().is_empty();
        assert!(!has_clients || !system.commands().is_empty(), "{}", system.name());
        for (line, description) in system.commands() {
            // The example's own nodes may exist only with other options.
            let first = engine.node_name(NodeId(0));
            let node = NodeSelector::new(&first);
            let command = match Command::parse(&mut Lexer::new(line)) {
                Ok(Command::Input { text, .. }) => Command::Input { node, text },
                Ok(Command::RestartWithFlags { flags, .. }) => {
                    let words = flags
                        .split(' ')
                        .map(|word| if NodeSelector::looks_like_node(word) { first.as_str() } else { word });
                    let mut words: Vec<&str> = words.collect();
                    words.dedup();
                    Command::RestartWithFlags { node, flags: words.join(" ") }
                }
                _ => panic!("{line}"),
            };
            assert_eq!(engine.validate_command(&command), Ok(()), "{}: {line}", system.name());
            assert!(!description.is_empty(), "{}: {line}", system.name());
        }
    }
}

#[test]
fn the_worker_of_each_system_links_the_checker_that_it_needs() {
    for system in catalogue::SYSTEMS {
        // No scenario has external clients, for which some systems have a guarantee.
        let external = format!("system {}\noption {} 1", system.name(), sim::EXTERNAL_CLIENTS);
        let external = catalogue::settings(&Script::parse(&external).expect("a script")).ok();
        let scenarios = system.scenarios().iter();
        let scenarios =
            scenarios.map(|(name, text)| catalogue::settings(&Script::parse(text).expect(name)).expect(name));
        let models = scenarios.chain(external).filter_map(|(_, settings)| {
            Some(system.start(&settings, RecordOptions::default()).timeline_data().guarantee?.model)
        });
        let mut models: Vec<_> = models.collect();
        models.dedup();
        assert_eq!(models, Vec::from_iter(system.checker_model()), "{}", system.name());
    }
}

#[test]
fn lines_may_end_in_a_carriage_return() {
    let script = Script::parse("system replication\nrun 1s\n");
    assert_eq!(Script::parse("system replication\rrun 1s\r\n"), script);
}

/// Plays lines that are separated by semicolons, and asserts that each has an effect and that the expectations hold.
#[track_caller]
fn assert_plays(lines: &str) {
    let played = netsplit::play(&lines.replace("; ", "\n")).expect("valid");
    assert!(played.ok() && !played.transcript.contains("no effect"), "{lines}\n{}", played.transcript);
}

#[test]
fn a_node_is_down_only_after_it_has_exited() {
    for system in ["etcd", "nacos"] {
        assert_plays(&format!(
            "system {system}; until elected; c1 put x 1; until c1 ok; run 1s; stop n2; expect n2 is shutting down; \
             expect n2 is not down; until n2 is down; wipe n2"
        ));
    }
}

#[test]
fn a_role_is_the_state_of_a_node_that_is_not_down() {
    assert_plays(
        "system raft; fire n1 election; until elected; run 1s; expect n1 is leader; expect n2 is follower; \
         expect n2 is not leader; pause n1; expect n1 is paused; expect n1 is not down; expect n2 is not paused",
    );
    assert_plays("system replication; run 1s; expect n1 is primary; crash n1; expect n1 is not primary");
}

#[test]
fn a_role_does_not_match_another_word_of_the_status() {
    assert_plays(
        "system zab; option voters 3; option observers 1; expect n4 is observer; expect n4 is looking; expect n4 is not follower",
    );
    assert_plays(
        "system raft; option voters 3; option spares 1; expect n1 is no leader; expect n1 is not leader; expect n4 is not member",
    );
    assert_plays("system lock_queue; crash broker; run 1s; expect server is no broker; expect server is not broker");
    assert_plays("system replication; run 1s; expect n1 is leader; expect n2 is not leader; expect leader is primary");
}

#[test]
fn states_and_counters_are_case_insensitive() {
    assert_plays(
        "system raft; isolate n1; fire n1 election; expect n1 is precandidate; expect n1 is PreCandidate; \
         expect n1 is Candidate; expect n1 IS NOT Leader; crash n1; expect n1 is DOWN",
    );
    assert_plays("system replication; run 1s; c1 put x 1; until c1 ok; expect n1 has Applied 1");
}

#[test]
fn a_misspelled_state_or_role_is_an_error() {
    for (line, name) in [
        ("expect n1 is not folower", "follower"),
        ("expect n1 is not Leadr", "leader"),
        ("until n1 is dwon", "down"),
        ("expect n1 is not pasued", "paused"),
        ("leadr put x 1", "leader"),
    ] {
        assert_eq!(error(&format!("system raft\n{line}\n")), (2, format!("did you mean `{name}`?")), "{line}");
    }
}

#[test]
fn no_word_of_a_status_is_taken_for_a_misspelling() {
    for system in catalogue::SYSTEMS {
        for (name, text) in system.scenarios().iter().step_by(crate::search_size(4, 1) as usize) {
            let script = Script::parse(text).expect(name);
            let engine = catalogue::play(&script, RecordOptions::default()).expect(name).engine;
            for node in engine.frame().nodes {
                for word in node.view.description().split([' ', ',']).filter(|word| !word.is_empty()) {
                    let condition = Condition::from_text(&format!("{} is {word}", node.name)).expect(word);
                    assert_eq!(engine.validate_condition(&condition), Ok(()), "{}/{name}", system.name());
                }
            }
        }
    }
}

#[test]
fn no_milestone_is_taken_for_another_condition() {
    for name in catalogue::SYSTEMS.iter().flat_map(|system| system.milestone_names()) {
        let condition = Condition::from_text(name);
        assert!(matches!(condition, Ok(Condition::Milestone { .. } | Condition::Leader { .. })), "{name}");
    }
}

#[test]
fn a_failed_condition_says_what_the_node_is() {
    for (lines, reason) in [
        ("system raft; crash n1; expect n1 is up", "n1 is down"),
        ("system lock_queue; crash n1; expect n1 is up", "n1 is down (lock server)"),
        ("system replication; run 1s; pause n1; expect n1 is up", "n1 is paused (primary)"),
        ("system etcd; run 3s; c1 lock p; until c1 ok; expect c1 is not holder", "c1 is client (role `holder`)"),
    ] {
        let failures = failures(&lines.replace("; ", "\n"), MAX_EVENTS);
        assert!(matches!(&failures[..], [(_, text)] if text.ends_with(&format!("`: {reason}"))), "{failures:?}");
    }
}

/// A setup, a role that only one node has in it, that node, and another node.
const FIXED_ROLES: &[(&str, &str, &str, &str)] = &[
    ("system nacos; option storage mysql", "mysql", "r1", "n1"),
    ("system nacos; option storage mysql; option instances 1; option database 4", "mysql", "r2", "n1"),
    ("system nacos; option storage mysql; option instances 1; option database 4", "database", "r1", "n1"),
    ("system etcd; option instances 1; option database 4", "database", "r2", "n1"),
    ("system consul; option instances 1; option standby 0", "instance", "i1", "n1"),
    ("system zookeeper; option clients 1; option instances 1; option callers 1", "caller", "c2", "n1"),
    ("system zookeeper", "resource", "r1", "n1"),
    ("system two_phase_commit", "coordinator", "t1", "n1"),
    ("system lock_queue", "broker", "b1", "n1"),
    ("system lock_queue", "server", "n1", "b1"),
    ("system lock_service", "resource", "r1", "n1"),
];

/// Every line of docs/reference/scripts.md that takes a node. `X` is the node under test, and `Y` another one.
const LINES_WITH_A_NODE: &str = "zone a X Y; rtt a a 1ms; run 1s; expect X is up; \
    expect X idle; save-disk X; pause X; resume X; clock X +1ms; clock X rate 5ppm; slow-disk X 1ms; disk-error X; \
    disk-error X off; cut X -> Y; heal X -> Y; isolate X; rejoin X; partition X | Y; heal X | Y; slow X Y 1ms; \
    lose X Y 1%; duplicate X Y 1%; bandwidth X Y 50000; reset X Y; forget X Y; hold X -> Y; release X -> Y; \
    deliver X -> Y MESSAGE; drop Y -> X MESSAGE; duplicate X -> Y MESSAGE; fire X election; persist X FILE; \
    workload X KIND every 1h; workload X off; crash X before sync; pause X before write; heal; run 1s; stop X; \
    crash X power; until X is down; isolate X; rejoin X; restore-disk X; wipe X; restart X; expect X is not down; \
    remove-node X; add-node X";

#[test]
fn a_fixed_role_does_what_the_name_does_in_every_line() {
    for (setup, role, node, other) in FIXED_ROLES {
        let script = Script::parse(&setup.replace("; ", "\n")).expect(setup);
        let (system, _) = catalogue::settings(&script).expect(setup);
        let file = if ["nacos", "etcd", "consul"].contains(&system.name()) { "wal" } else { "log" };
        let play = |name: &str| {
            let lines = LINES_WITH_A_NODE.replace('X', name).replace('Y', other).replace("FILE", file);
            let lines = lines.replace("MESSAGE", system.message_names()[0]).replace("KIND", system.workloads()[0].0);
            let played = netsplit::play(&format!("{setup}; {lines}").replace("; ", "\n")).expect(name);
            assert!(played.ok(), "{setup}: {name}\n{}", played.transcript);
            let ineffective = played.transcript.matches("no effect").count();
            (played.settings.topology.to_string(), ineffective, played.engine.fingerprint())
        };
        assert_eq!(play(role), play(node), "{setup}: {role}");
    }
}

#[test]
fn the_lines_with_a_node_cover_every_verb() {
    for (verb, _) in VERBS.iter().filter(|(verb, _)| *verb != "say") {
        assert!(
            LINES_WITH_A_NODE
                .split("; ")
                .any(|line| line.starts_with(&format!("{verb} X")) || line.starts_with(&format!("{verb} Y"))),
            "{verb}"
        );
    }
}

#[test]
fn a_fixed_role_of_several_nodes_selects_the_first_that_is_not_down() {
    assert_plays("system mutex; crash machine; restart machine; expect n1 is up");
    assert_plays("system swim; crash agent; crash agent; expect n1 is down; expect n2 is down; expect n3 is up");
    assert_plays("system zookeeper; crash server; expect n1 is down; expect n2 is server");
}

#[test]
fn a_role_can_be_the_addressee_or_an_argument_of_a_command() {
    for lines in [
        "system two_phase_commit; c1 begin transfer a b 1 via coordinator; run 1s; Coordinator give up; run 1s; \
         expect n1 is aborted",
        "system two_phase_commit; participant vote no; client transfer a b 1; until client failed",
        "system replication; until backup joined x2; crash n1; backup promote; until promoted; run 5s; c1 use primary; \
         c1 put x primary; until c1 ok; c1 get x; until c1 ok; expect c1 ok primary",
        "system raft; fire n1 election; run 1s; c1 transfer follower; run 1s; expect leader n2; c1 use N3",
        "system raft; fire n1 election; run 1s; crash n3; restart n3 --peers leader follower n3",
        "system etcd; option instances 1; option callers 1; run 5s; caller call; until caller ok",
    ] {
        assert_plays(lines);
    }
    assert!(transcript("system raft\nc1 use leader\n").contains("no effect: no running node has the role `leader`"));
    assert_eq!(error("system raft\nzone east c1\neast put x 1\n").0, 3);
}

#[test]
fn every_role_can_start_a_line() {
    for role in catalogue::SYSTEMS.iter().flat_map(|system| system.roles()) {
        assert!(
            matches!(Command::parse(&mut Lexer::new(&format!("{role} get x"))), Ok(Command::Input { .. })),
            "{role}"
        );
    }
}

#[test]
fn zookeeper_reports_a_release_as_it_was_written() {
    let text = transcript("system zookeeper\nc1 lock p\nuntil c1 ok\nc1 unlock p\nuntil c1 ok\n");
    assert!(text.contains("c1 unlock p -> ok"), "{text}");
}

#[test]
fn every_system_lists_the_traffic_property_with_its_exemption() {
    for system in catalogue::SYSTEMS {
        let name = "traffic_is_bounded";
        let description = system.property_description(name).expect("a description");
        assert!(system.vocabulary().properties.contains(&(name.to_owned(), description.into())));
        let frame = system.start(&Settings::defaults(system.options()), RecordOptions::default()).frame();
        assert!(frame.properties.iter().any(|property| property.name == name && property.description == description));
    }
}
