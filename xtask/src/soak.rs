//! `cargo xtask soak`: fuzzes each system without seeded bugs, for a million seeds. Progress, counterexamples and the table
//! of results are kept in `target/soak`, so the command can be interrupted and repeated.

use std::{
    fs,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};

use crate::{
    Args,
    files::{recreate_dir, write},
    program::{Program, json_output, number},
    run::{TaskResult, io_error},
    target,
};

const DEFAULT_SEEDS: u64 = 1_000_000;
/// The systems take turns of equal length, so that they have had about the same time whenever the soak ends.
const MAX_TURN: Duration = Duration::from_secs(60);
/// A shorter turn is not worth repeating the runs of its campaign, which the fuzzer must do to continue.
const MIN_TURN: Duration = Duration::from_secs(10);

struct Soak {
    program: Program,
    folder: PathBuf,
    seeds: u64,
    jobs: Option<u32>,
}

/// The totals of one system, including earlier invocations.
#[derive(Default)]
struct Progress {
    system: String,
    runs: u64,
    non_trivial_runs: u64,
    seconds: f64,
    /// The runs with each known problem, as a suffix of the result.
    known_problems: String,
    /// The violation or the error that ended the system's soak.
    failure: Option<String>,
}

pub fn soak(mut args: Args) -> TaskResult {
    let restarts = args.flag("--restart");
    let (program, jobs) = (args.value("--program")?, args.positive("--jobs")?);
    let seeds = args.positive("--seeds")?.unwrap_or(DEFAULT_SEEDS);
    let limit = args.positive::<f64>("--minutes")?.map(|minutes| Duration::try_from_secs_f64(minutes * 60.0));
    let limit = limit.transpose().context("--minutes is too large")?;
    let names: Vec<String> = std::iter::from_fn(|| args.positional()).collect();
    args.finish()?;

    let soak =
        Soak { program: Program::find_or_build(program.as_deref())?, folder: target().join("soak"), seeds, jobs };
    let systems = select_systems(&soak.program, names)?;
    let mut systems: Vec<Progress> =
        systems.into_iter().map(|system| Progress { system, ..Progress::default() }).collect();
    if restarts {
        systems.iter().try_for_each(|progress| recreate_dir(&soak.folder.join(&progress.system)))?;
    }
    soak.run(&mut systems, limit)?;
    print!("\n{}", table(&systems, seeds));
    let failed = systems.iter().filter(|progress| progress.failure.is_some()).count();
    ensure!(failed == 0, "{failed} of {} systems failed; see {}", systems.len(), soak.folder.display());
    if systems.iter().any(|progress| progress.is_unfinished(seeds)) {
        println!("\nThe time is up. Repeat the command to continue.");
    }
    Ok(())
}

/// Returns the named systems in the program's order, or all systems if there are no names.
fn select_systems(program: &Program, names: Vec<String>) -> TaskResult<Vec<String>> {
    let list = json_output(&mut program.command(&["list", "--json"]))?;
    let entries = list.as_array().into_iter().flatten();
    let mut systems: Vec<String> = entries.filter_map(|entry| Some(entry["system"].as_str()?.to_owned())).collect();
    for name in &names {
        ensure!(systems.contains(name), "unknown system `{name}`; expected one of {}", systems.join(", "));
    }
    systems.retain(|system| names.is_empty() || names.contains(system));
    Ok(systems)
}

impl Soak {
    /// Gives every system one turn, and then further turns until all have finished or the time is up.
    fn run(&self, systems: &mut [Progress], limit: Option<Duration>) -> TaskResult {
        let started = Instant::now();
        let next_turn = |systems: &[Progress]| {
            let unfinished = systems.iter().filter(|progress| progress.is_unfinished(self.seeds)).count();
            turn_length(limit.map(|limit| limit.saturating_sub(started.elapsed())), unfinished)
        };
        let mut turn = next_turn(systems);
        while let Some(length) = turn {
            for index in 0..systems.len() {
                if systems[index].is_unfinished(self.seeds) {
                    self.take_turn(&mut systems[index], length)?;
                    write(&self.folder.join("results.md"), &table(systems, self.seeds))?;
                }
            }
            turn = next_turn(systems).filter(|length| *length >= MIN_TURN);
        }
        Ok(())
    }

    fn take_turn(&self, progress: &mut Progress, length: Duration) -> TaskResult {
        let folder = self.folder.join(&progress.system);
        fs::create_dir_all(&folder).map_err(|error| io_error(&folder, &error))?;
        // A crash in one system does not end the soak of the others.
        if let Err(error) = self.fuzz(progress, &folder, length) {
            progress.failure = Some(format!("{error:#}"));
        }
        println!("{}: {} of {} seeds; {}", progress.system, progress.runs, self.seeds, progress.result(self.seeds));
        Ok(())
    }

    fn fuzz(&self, progress: &mut Progress, folder: &Path, length: Duration) -> TaskResult {
        let (seeds, seconds) = (format!("1..{}", self.seeds.saturating_add(1)), length.as_secs_f64().to_string());
        let mut fuzz = self.program.command(&["fuzz", &progress.system, "--seeds", &seeds, "--time-limit", &seconds]);
        fuzz.args(self.jobs.map(|jobs| format!("--jobs={jobs}")));
        fuzz.args(["--json", "--resume"]).arg(folder.join(format!("progress-{}.json", self.seeds)));
        let report = json_output(&mut fuzz)?;
        progress.runs = number(&report, "runs")? as u64;
        progress.non_trivial_runs = number(&report, "counted")? as u64;
        progress.seconds = number(&report, "seconds")?;
        let counts = report["known_problems"].as_object().into_iter().flatten();
        progress.known_problems = counts.map(|(name, runs)| format!("; known problem `{name}`: {runs}")).collect();

        let violation = &report["violation"];
        if let (Some(property), Some(script)) = (violation["property"].as_str(), violation["script"].as_str()) {
            let path = folder.join(format!("seed-{}.txt", violation["seed"]));
            write(&path, script)?;
            progress.failure = Some(format!("`{property}` violated: {}", path.display()));
        }
        Ok(())
    }
}

/// Divides the remaining time equally. Returns `None` if no system is unfinished.
fn turn_length(remaining: Option<Duration>, unfinished: usize) -> Option<Duration> {
    let share = remaining.unwrap_or(Duration::MAX).checked_div(unfinished as u32)?;
    Some(share.min(MAX_TURN))
}

impl Progress {
    fn is_unfinished(&self, seeds: u64) -> bool {
        self.failure.is_none() && self.runs < seeds
    }

    fn result(&self, seeds: u64) -> &str {
        self.failure.as_deref().unwrap_or(if self.runs < seeds { "no violation so far" } else { "no violation" })
    }
}

fn table(systems: &[Progress], seeds: u64) -> String {
    let row = |progress: &Progress| {
        let Progress { system, runs, non_trivial_runs, seconds, known_problems, .. } = progress;
        format!(
            "| `{system}` | {runs} | {non_trivial_runs} | {seconds:.0} | {}{known_problems} |\n",
            progress.result(seeds)
        )
    };
    let rows: String = systems.iter().map(row).collect();
    format!("| System | Seeds run | Non-trivial runs | Seconds | Result |\n|---|--:|--:|--:|---|\n{rows}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_remaining_time_is_shared_equally() {
        let seconds = |seconds| Some(Duration::from_secs(seconds));
        assert_eq!(turn_length(seconds(120), 12), seconds(10));
        assert_eq!(turn_length(seconds(3_600), 2), Some(MAX_TURN));
        assert_eq!(turn_length(None, 12), Some(MAX_TURN));
        assert_eq!(turn_length(seconds(6), 12), Some(Duration::from_millis(500)));
        assert_eq!(turn_length(None, 0), None);
    }

    #[test]
    fn the_table_tells_finished_unfinished_and_failed_systems_apart() {
        let progress = |system: &str, runs, failure: Option<&str>| Progress {
            system: system.to_owned(),
            runs,
            failure: failure.map(str::to_owned),
            ..Progress::default()
        };
        let systems = [progress("a", 10, None), progress("b", 4, None), progress("c", 2, Some("`p` violated"))];
        assert_eq!(systems.each_ref().map(|progress| progress.is_unfinished(10)), [false, true, false]);
        let rows = "| `a` | 10 | 0 | 0 | no violation |\n| `b` | 4 | 0 | 0 | no violation so far |\n| `c` | 2 | 0 | 0 | `p` violated |\n";
        assert!(table(&systems, 10).ends_with(rows));
    }
}
