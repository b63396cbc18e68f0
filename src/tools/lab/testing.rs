//! Helpers for the tests of a system's own crate. They panic with a readable message on failure.
//!
//! [`system_tests!`](crate::system_tests) defines the tests that every system should have.

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::{env, fs};

pub use engine::Engine;
pub use engine::play::Playback;
pub use engine::system::{System, SystemAdapter};
pub use worker_api::fuzz_stats::FuzzStats;

use engine::command::Command;
use engine::lexer::Lexer;
use engine::script::{Script, Statement};
use engine::system::RecordOptions;
use sim::Span;
use sim::rng::Rng;
use text::Diagnostic;
use worker_api::fuzz::FuzzTarget;

use crate::fuzz::{Failure, Fuzzer, Plan, PlanStep, Search, StepKind, max_events, run_for};

/// Defines the standard tests of a system, given the path of its type: `lab::system_tests!(raft::Raft);`.
///
/// The tests play the files in the crate's `scenarios` folder and fuzz a few seeds. With `UPDATE_EXPECT=1`, they
/// rewrite the scenarios' transcripts. The macro also defines the constant `SYSTEM`, for further tests in the same
/// module.
#[macro_export]
macro_rules! system_tests {
    ($system:ty) => {
        const SYSTEM: &dyn $crate::testing::System = &$crate::testing::SystemAdapter::<$system>::new();

        #[test]
        fn scenarios_match_their_transcripts() {
            let folder = $crate::testing::scenario_folder(file!());
            $crate::testing::check_scenario_list(SYSTEM, &folder);
            $crate::testing::check_scenarios(SYSTEM, &folder);
        }

        #[test]
        fn fuzzing_finds_no_violation() {
            $crate::testing::fuzz(SYSTEM, 1..4);
        }
    };
}

/// The number of commands that [`fuzz_with_commands`] adds to each plan.
const EXTRA_COMMANDS: u32 = 30;

/// The nearest `scenarios` folder beside or above a source file.
///
/// `file` is a value of `file!()`, which is relative to the workspace's root.
pub fn scenario_folder(file: &str) -> PathBuf {
    let package = env::current_dir().expect("cargo runs a test in its package's folder");
    let source = package.ancestors().map(|root| root.join(file)).find(|path| path.is_file());
    let source = source.unwrap_or_else(|| panic!("{file} is not in the workspace of {}", package.display()));
    let folder = source.ancestors().map(|folder| folder.join("scenarios")).find(|folder| folder.is_dir());
    folder.unwrap_or_else(|| panic!("there is no `scenarios` folder for {file}"))
}

/// Asserts that the files in `folder` are exactly the system's scenarios.
pub fn check_scenario_list(system: &dyn System, folder: &Path) {
    let listed: BTreeSet<String> = system.scenarios().iter().map(|(name, _)| format!("{name}.txt")).collect();
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let found: BTreeSet<String> = entries
        .map(|entry| entry.expect("the folder is readable").file_name().to_string_lossy().into_owned())
        .collect();
    assert_eq!(listed, found, "the `SCENARIOS` of {} differ from the files in {}", system.name(), folder.display());
}

/// Asserts that each scenario in `folder` passes and produces the transcript in its file.
///
/// With `UPDATE_EXPECT` set, rewrites the transcripts instead. A failed `expect` line is always an error.
pub fn check_scenarios(system: &'static dyn System, folder: &Path) {
    let should_update = env::var_os("UPDATE_EXPECT").is_some();
    let mut failures = Vec::new();
    for (name, _) in system.scenarios() {
        let path = folder.join(format!("{name}.txt"));
        let text = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let (script, playback) = match try_play(system, &text) {
            Ok(played) => played,
            Err(error) => {
                failures.push(format!("{}:{}", path.display(), describe_error(&error)));
                continue;
            }
        };
        let contents = playback.file_contents(&script);
        if !playback.ok() {
            failures.push(format!("{}: {}", path.display(), describe_failures(&playback)));
        } else if contents != text && should_update {
            fs::write(&path, contents).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        } else if contents != text {
            failures.push(format!("{} has a different transcript now:\n{}", path.display(), playback.transcript));
        }
    }
    assert!(
        failures.is_empty(),
        "{}\n\nUPDATE_EXPECT=1 rewrites transcripts, never expectations.",
        failures.join("\n\n")
    );
}

/// Plays a script, and asserts that its expectations hold and that it violates no property unexpectedly.
#[track_caller]
pub fn play(system: &'static dyn System, script: &str) -> Playback {
    let (_, playback) = try_play(system, script).unwrap_or_else(|error| panic!("{}", describe_error(&error)));
    assert!(playback.ok(), "{}", describe_failures(&playback));
    playback
}

/// Runs the plans that the fuzzer samples in advance for the seeds ([`Fuzzer::plan`]), and asserts that no property is violated.
#[track_caller]
pub fn fuzz(system: &'static dyn System, seeds: Range<u64>) -> FuzzStats {
    fuzz_with(system, &[], seeds)
}

/// Like [`fuzz`], with some options fixed.
#[track_caller]
pub fn fuzz_with(system: &'static dyn System, options: &[(&str, &str)], seeds: Range<u64>) -> FuzzStats {
    fuzz_each(system, options, seeds, |_, _| {})
}

/// Like [`fuzz_with`], and calls `inspect` with each seed and the final state of its headless run.
#[track_caller]
pub fn fuzz_each(
    system: &'static dyn System,
    options: &[(&str, &str)],
    seeds: Range<u64>,
    inspect: impl FnMut(u64, &mut dyn Engine),
) -> FuzzStats {
    fuzz_with_commands(system, options, &[], seeds, inspect)
}

/// Like [`fuzz_each`], with lines sampled from `commands` inserted at random places before the healing phase.
///
/// Use it for inputs that no workload sends. A command is skipped in a run that lacks a node that it names.
#[track_caller]
pub fn fuzz_with_commands(
    system: &'static dyn System,
    options: &[(&str, &str)],
    commands: &[&str],
    seeds: Range<u64>,
    mut inspect: impl FnMut(u64, &mut dyn Engine),
) -> FuzzStats {
    let fuzzer = fuzzer(system, options, None);
    let commands: Vec<Command> = commands.iter().map(|line| parse_command(line)).collect();
    let mut stats = FuzzStats::default();
    for seed in seeds {
        let mut plan = fuzzer.plan(seed);
        insert_commands(&mut plan, &commands, &mut Rng::new(!seed));
        // With the higher limit, so that `inspect` does not get a run that was abandoned before healing.
        let (result, mut engine) = plan.run_once(system, max_events(true));
        fuzzer.add_stats(&mut stats, &plan, &result);
        if let Some(failure) = Failure::new(seed, plan, result) {
            let failing = failure.shrink(system);
            panic!("seed {seed} violates {}:\n\n{}", failing.violation.property, failing.script(&fuzzer));
        }
        inspect(seed, engine.as_mut());
    }
    stats
}

/// Fuzzes with a seeded bug enabled, and returns the property that the first failing seed violates.
pub fn find_violation(system: &'static dyn System, seeded_bug: &str, mut seeds: Range<u64>) -> Option<&'static str> {
    let mut search = Search::new(fuzzer(system, &[], Some(seeded_bug)));
    seeds.find_map(|seed| Some(search.run(seed, &mut FuzzStats::default())?.property()))
}

/// Continues a run with commands and `run` lines, and asserts that no invariant is violated and that the client history
/// stays valid. Commands without effect are ignored.
#[track_caller]
pub fn continue_with(engine: &mut dyn Engine, lines: &str) {
    let script = Script::parse(&format!("system any\n{lines}")).unwrap_or_else(|error| panic!("{error}:\n{lines}"));
    for (_, statement) in &script.statements {
        match statement {
            Statement::Command(command) => {
                engine.validate_command(command).unwrap_or_else(|error| panic!("`{command}`: {error}"));
                let _no_effect = engine.execute(command);
            }
            Statement::Run(span) => {
                let is_complete = run_for(engine, *span, max_events(true));
                assert!(is_complete || engine.first_violated().is_some(), "the run exceeds the event limit");
            }
            other => panic!("only commands and `run` are supported, not {other:?}"),
        }
        assert_eq!(engine.first_violated(), None, "an invariant is violated during:\n{lines}");
    }
    assert_eq!(engine.check_history(), None, "the client history is invalid after:\n{lines}");
}

fn try_play(system: &'static dyn System, text: &str) -> Result<(Script, Playback), Diagnostic> {
    let script = Script::parse(text)?;
    let playback = engine::play::play(&[system], &script, RecordOptions::default())?;
    Ok((script, playback))
}

fn fuzzer(system: &'static dyn System, options: &[(&str, &str)], seeded_bug: Option<&str>) -> Fuzzer {
    let target = FuzzTarget {
        system: system.name().to_owned(),
        options: options.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect(),
        bugs: seeded_bug.map(str::to_owned).into_iter().collect(),
    };
    Fuzzer::new(&[system], &target).unwrap_or_else(|error| panic!("{error} ({})", error.hint))
}

fn parse_command(line: &str) -> Command {
    Command::parse(&mut Lexer::new(line)).unwrap_or_else(|error| panic!("`{line}`: {error}"))
}

/// Each new step splits the gap before an existing one, so the times of the other steps stay the same.
fn insert_commands(plan: &mut Plan, commands: &[Command], rng: &mut Rng) {
    if commands.is_empty() {
        return;
    }
    for _ in 0..EXTRA_COMMANDS {
        let healing = plan.steps.iter().position(|step| step.kind == StepKind::Healing).expect("a sampled plan heals");
        let index = rng.below(healing as u64 + 1) as usize;
        let next = &mut plan.steps[index];
        let gap = Span(rng.below(next.gap.0 + 1));
        next.gap = Span(next.gap.0 - gap.0);
        plan.steps.insert(index, PlanStep { gap, command: rng.choose(commands).clone(), kind: StepKind::Request });
    }
}

fn describe_error(error: &Diagnostic) -> String {
    format!("{}:{}: {} ({})", error.line, error.column, error.message, error.hint)
}

fn describe_failures(playback: &Playback) -> String {
    let failures: Vec<String> =
        playback.failures.iter().map(|(line, message)| format!("line {line}: {message}")).collect();
    format!("{}\n{}", failures.join("\n"), playback.transcript)
}
