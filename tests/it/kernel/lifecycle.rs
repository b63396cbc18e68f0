//! Option validation, start flags and orderly shutdown, from scripts down to the node.

use engine::command::Command;
use engine::play::{Playback, play};
use engine::script::Script;
use engine::system::{RecordOptions, Settings, SystemAdapter, Systems};
use lab::fuzz::Fuzzer;
use lab::session::Session;
use sim::{DisconnectReason, Fault, Health, Time};
use worker_api::why::Question;
use worker_api::{Diagnostic, Reply, Request, RunSource};

use super::daemon::Daemon;
use super::harness::{Harness, ms, n};
use super::scripted::Observed;

static SYSTEMS: Systems = &[&SystemAdapter::<Daemon>::new()];

fn try_play(lines: &str) -> Result<Playback, Diagnostic> {
    play(SYSTEMS, &Script::parse(&format!("system daemon\n{lines}"))?, RecordOptions::default())
}

#[track_caller]
fn played(lines: &str) -> Playback {
    let played = try_play(lines).expect("a valid script");
    assert!(played.ok(), "{:?}\n{}", played.failures, played.transcript);
    played
}

#[test]
fn stop_is_a_process_crash_by_default() {
    let mut harness = Harness::connected(&[]);
    harness.fault(Fault::Stop { node: n(2) });
    assert_eq!(harness.world.host(n(2)).health, Health::Crashed);
    harness.run_for(ms(5));
    assert_eq!(harness.events(1).last(), Some(&Observed::Disconnected(2, DisconnectReason::Closed)));
    assert_eq!(harness.no_effect_reason(Fault::Stop { node: n(2) }), "n2 is already down");
    let flags = "--anything".to_owned();
    assert_eq!(
        harness.no_effect_reason(Fault::RestartWithFlags { node: n(2), flags }),
        "this system has no start flags"
    );
}

#[test]
fn a_stopped_node_runs_until_it_exits_and_has_one_fault_bar() {
    let played = played("run 1s\nstop leader\nstop n1\nexpect n1 is not down\nuntil n1 is down\nrun 1s\nrestart n1\n");
    assert!(played.transcript.contains("n1 is already shutting down"), "{}", played.transcript);
    let bars = played.engine.timeline_data().faults;
    let [bar] = &bars[..] else { panic!("{bars:?}") };
    assert_eq!((bar.from, bar.to, bar.heal_command.as_str()), (Time(1_000_000), Some(Time(3_000_000)), "restart n1"));
    assert!(played.engine.narration(10).iter().any(|sentence| sentence.text.contains("n1 exits")));
}

#[test]
fn a_paused_node_shuts_down_after_it_resumes() {
    played("pause n1\nstop n1\nrun 5s\nexpect n1 is paused\nresume n1\nrun 2s\nexpect n1 is down\n");
}

#[test]
fn restart_kills_a_node_that_is_still_shutting_down() {
    let played = played("run 1s\nstop n1\nrun 500ms\nrestart n1\nrun 5s\nexpect n1 is not down\n");
    assert!(played.transcript.contains("n1 has not finished shutting down and is killed"), "{}", played.transcript);
    assert!(played.engine.timeline_data().faults.iter().all(|bar| bar.to == Some(Time(1_500_000))));
}

#[test]
fn start_flags_are_the_first_event_of_that_process_only() {
    // Without handshakes, booting produces `Connected` events at the same instant.
    played(
        "option connections given\ncrash n1\nrestart n1  --peers  n1 n3\nexpect n1 is --peers n1 n3\n\
         crash n1\nrestart n1\nexpect n1 is plain\n",
    );
}

#[test]
fn bad_start_flags_are_script_errors() {
    let error = try_play("restart n1 --force\n").err().expect("an unknown flag");
    assert_eq!((error.line, error.message.as_str()), (2, "unknown flag"));
    assert_eq!(error.hint, "for example: restart n1 --peers n1 n2");
    assert_eq!(try_play("restart n1 --peers n9\n").err().expect("an unknown node").message, "unknown node `n9`");
}

#[test]
fn the_node_menu_offers_stop_while_running_and_start_flags_while_down() {
    let frame = played("crash n1\ncrash n2\n").engine.frame();
    let offers = |node: usize, line: &str| frame.nodes[node].actions.iter().any(|verb| verb.command == line);
    assert!(offers(1, "restart n2 --peers n2 n3") && !offers(1, "stop n2"));
    assert!(offers(2, "stop n3") && !offers(2, "restart n3 --peers n3"));
}

#[test]
fn options_are_validated_together_and_the_error_points_at_a_line() {
    played("option timeout 50ms\noption heartbeat 10ms\n");
    let error = try_play("option timeout 50ms\noption latency 1ms\n").err().expect("an invalid timeout");
    assert_eq!((error.line, error.column), (2, 16));
    assert_eq!(error.message, "invalid option `timeout`: must exceed the heartbeat");
    assert_eq!(try_play("seed 2\noption heartbeat 1s\n").err().expect("an invalid heartbeat").line, 3);
}

#[test]
fn a_session_keeps_its_run_when_a_setting_is_refused() {
    let mut session = Session::new(SYSTEMS);
    let text = "system daemon\nrun 1s\nforget n1 all\nstop n1\nrun 2s\nrestart n1 --peers n1\n".to_owned();
    assert!(matches!(session.handle(Request::Open { source: RunSource::Script { text } }), Reply::View(_)));
    let link = |session: &mut Session| match session.handle(Request::Link { at: Default::default(), selection: None }) {
        Reply::Link { script } => script,
        other => panic!("{other:?}"),
    };
    let before = link(&mut session);
    assert!(["forget n1 all\n", "stop n1\n", "restart n1 --peers n1\n"].iter().all(|line| before.contains(line)));
    let reply = session.handle(Request::Configure { line: "option timeout 50ms".to_owned(), amend: false });
    assert!(matches!(reply, Reply::Error(_)), "{reply:?}");
    assert_eq!(link(&mut session), before);
}

#[test]
fn why_names_the_shutdown_and_tries_no_invalid_configuration() {
    let played = played("option heartbeat 10ms\noption timeout 50ms\nrun 1s\nstop n1\nrun 2s\n");
    let answer = lab::why::explain(played, None, &Question::Service, &mut |_| true).expect("an answer");
    assert!(
        answer.counterfactuals[0].description.starts_with("If n1 had not been shut down at 1s"),
        "{:?}",
        answer.counterfactuals
    );
    assert!(
        answer.counterfactuals.iter().all(|proof| !proof.description.contains("`heartbeat`")),
        "{:?}",
        answer.counterfactuals
    );
}

#[test]
fn the_fuzzer_injects_the_optional_faults_and_samples_only_valid_settings() {
    let system = SYSTEMS[0];
    let fuzzer = Fuzzer { system, settings: Settings::defaults(system.options()), fixed_options: Vec::new() };
    let plans: Vec<_> = (0..100).map(|seed| fuzzer.plan(seed)).collect();
    assert!(plans.iter().all(|plan| system.validate(&plan.settings).is_ok()));
    let commands = || plans.iter().flat_map(|plan| &plan.steps).map(|cue| &cue.command);
    assert!(commands().any(|command| matches!(command, Command::Stop { .. })));
    assert!(commands().any(|command| matches!(command, Command::Forget { .. })));
}
