//! Script semantics: settings, limits and diagnostics.

use engine::command::{Command, NodeSelector};
use engine::lexer::Lexer;
use engine::play::{MAX_EVENTS, play_with_limit};
use engine::script::{Script, Statement};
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
fn a_fixed_role_names_a_node_that_is_down() {
    for (setup, name) in [
        ("system nacos; option storage mysql", "mysql"),
        ("system nacos; option instances 1; option database 4", "database"),
        ("system two_phase_commit", "coordinator"),
        ("system lock_queue", "broker"),
        ("system lock_service", "resource"),
    ] {
        let lines = "run 1s; crash X; expect X is down; isolate X; rejoin X; restart X; expect X is not down";
        assert_plays(&format!("{setup}; {}", lines.replace('X', name)));
    }
}
