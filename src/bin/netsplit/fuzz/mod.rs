//! `netsplit fuzz`: runs seeds on all cores until one violates a property.

mod merge;

use std::io::ErrorKind;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Args;
use engine::system::{Settings, setup_script};
use lab::assess::base_settings;
use lab::fuzz::{FailingRun, Failure, Fuzzer};
use netsplit::parallel_fuzz::run_seeds_until;
use serde_json::{Value, json};
use worker_api::fuzz_stats::CountsByName;
use worker_api::seed_queue::FuzzCheckpoint;

use crate::error::BadInput;
use crate::import::STANDARD_INPUT;
use crate::jobs;
use crate::run::{Overrides, find_system, read_input};
use crate::terminal::{BAD, GOOD, UNDECIDED, print, progress_bar, spinner, styled};

#[derive(Args)]
pub struct FuzzArgs {
    /// A system from `netsplit list`; or a script, configuration file or SYSTEM/SCENARIO, whose options and zones are kept
    #[arg(value_name = "SYSTEM|FILE", required_unless_present = "merge")]
    target: Option<String>,
    #[command(flatten)]
    overrides: Overrides,
    /// The seeds to run; B is excluded
    #[arg(long, value_name = "A..B", default_value = "1..100001")]
    seeds: String,
    /// Number of threads [default: one per core]
    #[arg(long, value_name = "N")]
    jobs: Option<u64>,
    /// Run only shard I of N equal shards of the seeds; number them 0 to N-1, or 1 to N
    #[arg(long, value_name = "I/N")]
    shard: Option<String>,
    /// Save progress to this file, and continue from it if it exists
    #[arg(long, value_name = "FILE")]
    resume: Option<String>,
    /// Stop after this many seconds; with --resume, the same command continues
    #[arg(long, value_name = "SECONDS", value_parser = parse_seconds)]
    time_limit: Option<Duration>,
    /// Also check every invariant from scratch after each event, to test the digests that make it incremental
    #[arg(long)]
    audit: bool,
    /// Run nothing, and combine the JSON reports of all shards; `-` is standard input
    #[arg(long, value_name = "FILE", num_args = 1.., conflicts_with_all = ["target", "options", "bugs", "seeds", "jobs", "shard", "resume", "time_limit", "audit"])]
    merge: Vec<String>,
    /// Print a JSON report
    #[arg(long)]
    json: bool,
}

pub fn fuzz(args: &FuzzArgs) -> Result<ExitCode, BadInput> {
    let Some(target) = &args.target else {
        let report = merge::merge(&args.merge)?;
        print_report(&report, args.json);
        return Ok(if report["violation"].is_null() { ExitCode::SUCCESS } else { ExitCode::FAILURE });
    };
    let (mut fuzzer, subject) = configure(target, &args.overrides)?;
    fuzzer.settings.audits_inputs = args.audit;
    let shard = args.shard.as_deref().map(Shard::parse).transpose()?;
    let seeds = parse_seeds(&args.seeds)?;
    let (from, to) = shard.map_or(seeds, |shard| shard.select(seeds));
    // Identifies the arguments that a shard's report or a resume file belongs to.
    let key =
        format!("{subject} {} {} {}", args.overrides.options.join(" "), args.overrides.bugs.join(" "), args.seeds);
    let resume_key = format!("{key} {}", args.shard.as_deref().unwrap_or("0/1"));
    let started = Instant::now();
    let (from, earlier) = match &args.resume {
        Some(path) => load_resume_file(path, &resume_key, from)?,
        None => (from, Totals::default()),
    };
    let seconds = || earlier.seconds + started.elapsed().as_secs_f64();
    let save = |checkpoint: FuzzCheckpoint| {
        let Some(path) = &args.resume else { return Ok(()) };
        let state = json!({
            "hunt": resume_key, "next": checkpoint.next_seed, "runs": earlier.runs + checkpoint.runs,
            "counted": earlier.meaningful_runs + checkpoint.meaningful_runs,
            "events": earlier.events + checkpoint.events, "seconds": seconds(),
            "known_problems": sum_counts(earlier.known_problems.clone(), checkpoint.known_problems),
        });
        replace_file(path, &format!("{state}\n")).map_err(|error| BadInput::io("write", path, &error))
    };
    // Fail early if the resume file cannot be written.
    save(FuzzCheckpoint { next_seed: from, ..FuzzCheckpoint::default() })?;
    let mut saved = Ok(());
    let progress = progress_bar(to.saturating_sub(from), "seeds");
    let deadline = args.time_limit.and_then(|limit| started.checked_add(limit));
    let outcome = run_seeds_until(&fuzzer, from..to, jobs(args.jobs), deadline, &mut |checkpoint| {
        progress.set_position(checkpoint.runs);
        saved = save(checkpoint);
    });
    drop(progress);
    let (runs, meaningful_runs) =
        (earlier.runs + outcome.stats.runs, earlier.meaningful_runs + outcome.stats.meaningful_runs);
    let seconds = seconds();
    let counterexample = outcome.failure.map(|failure| shrink(&failure, &fuzzer));
    let violation = counterexample.as_ref().map(|counterexample| {
        let property = counterexample.violation.property;
        json!({
            "property": fuzzer.system.released_property_name(property), "property_name": property,
            "seed": counterexample.seed, "says": counterexample.violation.message,
            "script": counterexample.script(&fuzzer), "entries": counterexample.command_count(),
        })
    });
    let bugs: Vec<&str> = fuzzer.settings.bugs().collect();
    let bugs = (!bugs.is_empty()).then(|| bugs.join(","));
    let mut report = json!({
        "system": fuzzer.system.name(), "flaw": bugs, "runs": runs, "counted": meaningful_runs,
        "events": earlier.events + outcome.stats.events, "seconds": seconds, "violation": violation,
        "known_problems": sum_counts(earlier.known_problems.clone(), outcome.stats.known_problems),
    });
    if let Some(Shard { index, count }) = shard {
        report["shard"] = json!({"index": index, "count": count, "of": key});
    }
    print_report(&report, args.json);
    // A counterexample takes precedence over a failure to save progress.
    if counterexample.is_some() { Ok(ExitCode::FAILURE) } else { saved.map(|()| ExitCode::SUCCESS) }
}

/// Shrinks the failure, and shows the violated property and the progress meanwhile.
fn shrink(failure: &Failure, fuzzer: &Fuzzer) -> FailingRun {
    let spinner = spinner("runs");
    failure.shrink_with_progress(fuzzer.system, &mut |progress| {
        let (seed, property, commands) = (failure.seed, failure.property(), progress.plan.steps.len());
        spinner.set_message(format!("to shrink seed {seed}, which violates {property}: {commands} commands"));
        spinner.set_position(progress.attempts.into());
    })
}

/// Returns the fuzzer, and a text that identifies its system or cluster.
fn configure(target: &str, overrides: &Overrides) -> Result<(Fuzzer, String), BadInput> {
    let system = find_system(target);
    let is_file = target == STANDARD_INPUT || target.contains(['/', '.']) || Path::new(target).is_file();
    if system.is_ok() || !is_file {
        let system = system?;
        let mut settings = Settings::defaults(system.options());
        overrides.apply(system, &mut settings)?;
        let fixed = overrides.options.iter().filter_map(|option| Some(option.split_once('=')?.0.to_owned()));
        return Ok((Fuzzer { system, settings, fixed_options: fixed.collect() }, target.to_owned()));
    }
    let script = read_input(target)?.script;
    let (system, mut settings) = base_settings(catalogue::SYSTEMS, &script)
        .map_err(|diagnostic| BadInput::in_file(target, &script.source, diagnostic))?;
    overrides.apply(system, &mut settings)?;
    if !system.is_fuzzable(&settings) {
        anstream::eprintln!(
            "warning: with these options, some properties may be violated by design or never be exercised"
        );
    }
    let subject = setup_script(system, &settings);
    Ok((Fuzzer::for_cluster(system, settings), subject))
}

fn print_report(report: &Value, is_json: bool) {
    if is_json {
        return print(&format!("{report}\n"));
    }
    let violation = &report["violation"];
    let problems = known_problems(report);
    // The report of a shard from an earlier release has only `property`.
    let verdict = match violation["property_name"].as_str().or(violation["property"].as_str()) {
        Some(property) => styled(BAD, format!("seed {} violates {property}", violation["seed"])),
        None if problems.is_empty() => styled(GOOD, "no property violated"),
        None => styled(UNDECIDED, "no property violated, except by known problems"),
    };
    let seconds = report["seconds"].as_f64().unwrap_or_default();
    print(&format!("# {} runs ({} non-trivial) in {seconds:.1} s: {verdict}\n", report["runs"], report["counted"]));
    for (name, count) in problems {
        print(&format!("# runs with the known problem {name}: {count}\n"));
    }
    if let Some(script) = violation["script"].as_str() {
        print(&format!("\n{script}"));
    }
}

/// Reads the counts of a report or a resume file. Those of earlier releases have none.
fn known_problems(report: &Value) -> CountsByName {
    serde_json::from_value(report["known_problems"].clone()).unwrap_or_default()
}

fn sum_counts(mut sums: CountsByName, counts: CountsByName) -> CountsByName {
    for (name, count) in counts {
        let sum = sums.entry(name).or_default();
        *sum = sum.saturating_add(count);
    }
    sums
}

fn parse_seeds(text: &str) -> Result<(u64, u64), BadInput> {
    let range = text.split_once("..").and_then(|(from, to)| Some((from.parse::<u64>().ok()?, to.parse::<u64>().ok()?)));
    range.filter(|(from, to)| from < to).ok_or_else(|| {
        BadInput::new(format!("--seeds {text}"), "invalid range of seeds", "write --seeds 1..1001 for a thousand seeds")
    })
}

fn parse_seconds(text: &str) -> Result<Duration, &'static str> {
    let limit = text.parse().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    limit.filter(|limit| !limit.is_zero()).ok_or("expected a positive number of seconds, such as 60 or 0.5")
}

/// Writes through a temporary file, so that an interruption cannot leave half of the contents.
fn replace_file(path: &str, contents: &str) -> std::io::Result<()> {
    let temporary = format!("{path}.tmp");
    std::fs::write(&temporary, contents)?;
    std::fs::rename(&temporary, path)
}

/// One of `count` equal parts of the seeds.
#[derive(Clone, Copy)]
struct Shard {
    /// From 0.
    index: u64,
    count: u64,
}

impl Shard {
    fn parse(text: &str) -> Result<Shard, BadInput> {
        let parts = text.split_once('/').and_then(|(i, n)| Some((i.parse::<u64>().ok()?, n.parse::<u64>().ok()?)));
        let (index, count) = parts.filter(|(index, count)| *count > 0 && index <= count).ok_or_else(|| {
            let hint = "write --shard 0/4, 1/4, 2/4 and 3/4 for four shards";
            BadInput::new(format!("--shard {text}"), "invalid shard", hint)
        })?;
        Ok(Shard { index: index % count, count })
    }

    fn select(self, (from, to): (u64, u64)) -> (u64, u64) {
        let boundary = |index: u64| from + (u128::from(to - from) * u128::from(index) / u128::from(self.count)) as u64;
        (boundary(self.index), boundary(self.index + 1))
    }
}

/// The totals of earlier invocations, from the resume file.
#[derive(Default)]
struct Totals {
    runs: u64,
    meaningful_runs: u64,
    events: u64,
    seconds: f64,
    known_problems: CountsByName,
}

/// Returns the next seed and the totals so far. A missing file means a fresh start.
fn load_resume_file(path: &str, resume_key: &str, from: u64) -> Result<(u64, Totals), BadInput> {
    let text = match std::fs::read_to_string(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok((from, Totals::default())),
        read => read.map_err(|error| BadInput::io("read", path, &error))?,
    };
    let invalid = |message: &'static str| BadInput::new(path, message, "give another file, or remove this one");
    let state: serde_json::Value = serde_json::from_str(&text).map_err(|_| invalid("not a fuzzer resume file"))?;
    if state["hunt"].as_str() != Some(resume_key) {
        return Err(invalid("this resume file is for another system, settings or seeds"));
    }
    let number = |name: &str| state[name].as_u64().ok_or_else(|| invalid("not a fuzzer resume file"));
    let seconds = state["seconds"].as_f64().unwrap_or_default();
    // Files of the first release have no event count.
    let events = state["events"].as_u64().unwrap_or_default();
    Ok((
        number("next")?.max(from),
        Totals {
            runs: number("runs")?,
            meaningful_runs: number("counted")?,
            events,
            seconds,
            known_problems: known_problems(&state),
        },
    ))
}
