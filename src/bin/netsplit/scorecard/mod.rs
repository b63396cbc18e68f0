//! `netsplit scorecard`: how soon the fuzzer finds each seeded bug, as Markdown.

mod report;

use std::fs::OpenOptions;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use catalogue::SYSTEMS;
use clap::{Args, value_parser};
use engine::system::{self, Settings, System};
use lab::fuzz::Fuzzer;
use netsplit::parallel_fuzz::{run_seeds, run_seeds_until};

use crate::error::BadInput;
use crate::jobs;
use crate::run::find_system;
use crate::terminal::{print, progress_bar, time_limit_bar};
use report::{Attempt, BugScore, CleanRuns, SystemScore};

#[derive(Args)]
pub struct ScorecardArgs {
    /// Only these systems [default: all]
    systems: Vec<String>,
    /// Attempts per seeded bug, each from another starting seed; they end at the first miss
    #[arg(long, default_value_t = 5, value_parser = value_parser!(u64).range(1..=1_000))]
    starts: u64,
    /// Maximum time per attempt
    #[arg(long, value_name = "SECONDS", default_value_t = 60, value_parser = value_parser!(u64).range(1..=86_400))]
    time_limit: u64,
    /// Maximum runs per attempt
    #[arg(long, default_value_t = SEEDS_PER_ATTEMPT, value_parser = value_parser!(u64).range(1..=SEEDS_PER_ATTEMPT))]
    runs: u64,
    /// Also make this many runs per system without any seeded bug
    #[arg(long, default_value_t = 0, value_parser = value_parser!(u64).range(..=1_000_000_000))]
    clean: u64,
    /// Also shrink each bug's first counterexample, and report its length
    #[arg(long)]
    shrink: bool,
    /// Number of threads [default: one per core]
    #[arg(long, value_name = "N")]
    jobs: Option<u64>,
    /// Write the scorecard to this file
    #[arg(long, value_name = "FILE")]
    file: Option<String>,
}

/// The distance between the first seeds of two attempts, so that they share no seed.
const SEEDS_PER_ATTEMPT: u64 = 1_000_000;

pub fn scorecard(args: &ScorecardArgs) -> Result<ExitCode, BadInput> {
    let mut systems = args.systems.iter().map(|name| find_system(name)).collect::<Result<Vec<_>, _>>()?;
    if systems.is_empty() {
        systems.extend(SYSTEMS);
    }
    if let Some(path) = &args.file {
        // Fail before the measurements, and keep the old content until they are complete.
        OpenOptions::new().create(true).append(true).open(path).map_err(|error| BadInput::io("write", path, &error))?;
    }
    let scores: Vec<SystemScore> = systems.into_iter().map(|system| score_system(system, args)).collect();
    let text = report::render(&scores, args);
    match &args.file {
        None => print(&text),
        Some(path) => std::fs::write(path, &text).map_err(|error| BadInput::io("write", path, &error))?,
    }
    Ok(if scores.iter().all(SystemScore::has_passed) { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Prints each row to standard error as soon as it is measured.
fn score_system(system: &'static dyn System, args: &ScorecardArgs) -> SystemScore {
    let fuzzer = Fuzzer { system, settings: Settings::defaults(system.options()), fixed_options: Vec::new() };
    let bugs = system.seeded_bugs().iter().map(|bug| score_bug(fuzzer.clone(), bug.name, args));
    let bugs = bugs.inspect(|score| eprintln!("{}: {}", system.name(), score.row(args.shrink))).collect();
    let clean =
        (args.clean > 0).then(|| run_clean(&fuzzer, args)).inspect(|clean| eprintln!("{}: {clean}", system.name()));
    SystemScore { name: system.name(), bugs, clean }
}

fn score_bug(mut fuzzer: Fuzzer, bug: &'static str, args: &ScorecardArgs) -> BugScore {
    // Cannot fail: the name comes from the system's own list.
    let _infallible = system::set_bug(fuzzer.system, &mut fuzzer.settings, bug, true);
    let limit = Duration::from_secs(args.time_limit);
    let mut score = BugScore { name: bug, attempts: Vec::new(), missed_from: None, commands: None };
    for from in (1..=args.starts).map(|start| start * SEEDS_PER_ATTEMPT) {
        let (started, bar) = (Instant::now(), time_limit_bar(limit).with_message(bug));
        let seeds = from..from + args.runs;
        let outcome = run_seeds_until(&fuzzer, seeds, jobs(args.jobs), Some(started + limit), &mut |_| {
            bar.set_position(started.elapsed().as_millis() as u64);
        });
        let property = outcome.failure.as_ref().map(|failure| failure.property());
        score.attempts.push(Attempt { seconds: started.elapsed().as_secs_f64(), runs: outcome.stats.runs, property });
        match outcome.failure {
            None => {
                score.missed_from = Some(from);
                break;
            }
            Some(failure) if args.shrink && score.commands.is_none() => {
                score.commands = Some(failure.shrink(fuzzer.system).command_count());
            }
            Some(_) => {}
        }
    }
    score
}

fn run_clean(fuzzer: &Fuzzer, args: &ScorecardArgs) -> CleanRuns {
    let bar = progress_bar(args.clean, "seeds");
    let outcome =
        run_seeds(fuzzer, 1..1 + args.clean, jobs(args.jobs), &mut |checkpoint| bar.set_position(checkpoint.runs));
    CleanRuns {
        runs: outcome.stats.runs,
        meaningful_runs: outcome.stats.meaningful_runs,
        known_problems: outcome.stats.known_problems,
        violation: outcome.failure.map(|failure| (failure.seed, failure.property())),
    }
}
