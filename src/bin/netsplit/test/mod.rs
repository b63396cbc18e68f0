//! `netsplit test`: runs a command under many faults, and reports the smallest set that makes it fail. The search is in
//! the crate `fault_search`. See `docs/tasks/test.md`.

mod files;
mod json;
mod process;
mod report;
mod summary;
mod tester;

use std::io;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use clap::Args;
use fault_search::{Fault, FaultKind, Options};
use sim::NodeKind;

use self::tester::CommandTester;
use crate::error::BadInput;
use crate::serve::interruption;
use crate::serve::target::{ClusterArgs, Target};

/// A run mostly waits for timeouts, so even a small machine can make several at once.
const MIN_DEFAULT_JOBS: u64 = 4;
const MAX_DEFAULT_JOBS: u64 = 16;
const MAX_SECONDS: f64 = 1e6;

/// Set by Ctrl-C, SIGTERM, SIGHUP and SIGQUIT.
static IS_INTERRUPTED: AtomicBool = AtomicBool::new(false);

#[derive(Args)]
#[command(
    after_help = "The command finds the cluster in $NETSPLIT_ENDPOINTS, or in {endpoints} among its arguments. It fails \
                        if it exits with a code other than 0, or times out.\n\n\
                        Exit codes: 0 the command passed every single fault; 1 a fault makes it fail; 2 invalid input; \
                        3 single faults remain untried, or the command is flaky or cannot be tested; 130 interrupted."
)]
pub struct TestArgs {
    #[command(flatten)]
    cluster: ClusterArgs,
    /// Start no run with faults after this many seconds [default: until every single fault has been tried]
    #[arg(long, value_name = "SECONDS", value_parser = parse_seconds)]
    time_limit: Option<Duration>,
    /// Make at most this many runs with faults
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    runs: Option<u32>,
    /// A run fails after this many seconds, plus the duration of its faults [default: from the runs without faults]
    #[arg(long, value_name = "SECONDS", value_parser = parse_seconds)]
    timeout: Option<Duration>,
    /// The number of runs at a time [default: one per core, from 4 to 16]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=256))]
    jobs: Option<u64>,
    /// Try only these faults: lose-reply, lose-event, crash-before, crash-after, expire, isolate, lose-request, lag,
    /// crash-member, isolate-member
    #[arg(long, value_name = "KIND,...", value_delimiter = ',')]
    only: Vec<FaultKind>,
    /// How often to repeat a failure, beside as many runs without faults; more follow if the result is unclear
    #[arg(long, value_name = "N", default_value_t = 4)]
    repeat: u8,
    /// Do not search: run once with this fault, such as 'lose-reply c1 create /lock/* #2' (repeatable)
    #[arg(long = "fault", value_name = "FAULT", conflicts_with_all = ["time_limit", "runs", "jobs", "only", "repeat"])]
    faults: Vec<Fault>,
    /// The folder for the recording and the output of a failed run. They contain the application's data
    #[arg(long, value_name = "FOLDER", default_value = "netsplit-failure")]
    output: PathBuf,
    /// Print the result as one line of JSON
    #[arg(long)]
    json: bool,
    /// The command to test, and its arguments
    #[arg(last = true, required = true, value_name = "COMMAND")]
    command: Vec<String>,
}

fn parse_seconds(text: &str) -> Result<Duration, &'static str> {
    let seconds = text.parse().ok().filter(|seconds| (0.001..=MAX_SECONDS).contains(seconds));
    seconds.map(Duration::from_secs_f64).ok_or("expected a number of seconds from 0.001 to 1000000")
}

pub fn test(args: &TestArgs) -> Result<ExitCode, BadInput> {
    let target = Target::load(&args.cluster)?;
    check_clients(&args.faults, &target)?;
    check_members(&args.faults, &target)?;
    watch_signals().map_err(|error| BadInput::io("handle signals", "netsplit test", &error))?;
    let options = Options {
        kinds: if args.only.is_empty() { FaultKind::ALL.to_vec() } else { args.only.clone() },
        jobs: args.jobs.unwrap_or_else(|| crate::jobs(None).clamp(MIN_DEFAULT_JOBS, MAX_DEFAULT_JOBS)) as usize,
        time_limit: args.time_limit,
        max_runs: args.runs.map_or(usize::MAX, |runs| runs as usize),
        timeout: args.timeout,
        repeats: args.repeat.into(),
        seed: target.settings.seed,
    };
    let (start, orphans) = (Instant::now(), process::Orphans::adopt());
    let tester = CommandTester::new(&target, args);
    let report = if args.faults.is_empty() {
        fault_search::search(&tester, &options)
    } else {
        fault_search::replay(&tester, &options, &args.faults)
    };
    drop((tester, orphans));
    report::show(&report, args, start.elapsed())
}

/// Checks that each fault names an application.
fn check_clients(faults: &[Fault], target: &Target) -> Result<(), BadInput> {
    let roster = target.system.roster(&target.settings);
    let relays = roster.ids().skip(roster.len() - target.settings.external_clients());
    let names: Vec<&str> = relays.take(target.applications).map(|id| roster.name(id)).collect();
    let Some(fault) = faults.iter().find(|fault| !names.contains(&fault.trigger.client.as_str())) else {
        return Ok(());
    };
    let message = format!("unknown application `{}`", fault.trigger.client);
    Err(BadInput::new("--fault", message, format!("available: {}; --clients N adds more", names.join(", "))))
}

/// Checks that the members that faults name exist.
fn check_members(faults: &[Fault], target: &Target) -> Result<(), BadInput> {
    let roster = target.system.roster(&target.settings);
    let names: Vec<&str> = roster.of_kind(NodeKind::Server).map(|id| roster.name(id)).collect();
    let mut members = faults.iter().filter_map(|fault| fault.member.as_deref());
    let Some(member) = members.find(|member| !names.contains(member)) else { return Ok(()) };
    Err(BadInput::new("--fault", format!("unknown member `{member}`"), format!("available: {}", names.join(", "))))
}

/// Starts a thread that sets [`IS_INTERRUPTED`]. The handlers are installed before this returns.
fn watch_signals() -> io::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let context = runtime.handle().enter();
    runtime.spawn(set_interrupted(interruption()?));
    // The command has its own process group, so it does not get the terminal's signals.
    #[cfg(unix)]
    {
        use tokio::signal::unix::{SignalKind, signal};

        for kind in [SignalKind::hangup(), SignalKind::quit()] {
            let mut signals = signal(kind)?;
            runtime.spawn(set_interrupted(async move { signals.recv().await.unwrap_or_default() }));
        }
    }
    drop(context);
    thread::spawn(move || runtime.block_on(std::future::pending::<()>()));
    Ok(())
}

async fn set_interrupted(signal: impl Future<Output = ()>) {
    signal.await;
    IS_INTERRUPTED.store(true, Ordering::Relaxed);
}
