//! `netsplit assess`: a resilience report for a cluster.

mod cluster;
mod json;
mod placement;
mod table;

use std::fs::File;
use std::io::Write as _;
use std::process::ExitCode;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use clap::Args;
use lab::assess::html::Renderer;
use lab::assess::{Assessment, JobResult, Report, Sweep, Verdict};
use netsplit::parallel_fuzz::jobs;
use text::Catalog;
use worker_api::assess::{DEFAULT_PAUSE, DEFAULT_SEEDS, SweepSpec};

use crate::error::BadInput;
use crate::run::{Overrides, duration};
use crate::terminal::{print, progress_bar};

/// How often the results so far are shown.
const REFRESH_INTERVAL: Duration = Duration::from_millis(250);
const EXIT_UNDETERMINED: u8 = 3;

#[derive(Args)]
#[command(
    after_help = "Exit codes: 0 the loss of any single server, host or zone is survived; 1 it is not; 2 invalid input; \
                  3 the files leave something open, or were not fully understood."
)]
pub struct AssessArgs {
    /// The configuration files of one cluster, a script with its options and zones, or SYSTEM/SCENARIO
    #[arg(value_name = "FILE", required = true)]
    files: Vec<String>,
    #[command(flatten)]
    overrides: Overrides,
    /// The zone of each server, as `a,a,b` in the order of the files or as `NAME=ZONE,…`; or `none` to run no zone failure
    #[arg(long, value_name = "ZONES")]
    zones: Vec<String>,
    /// The machine of each server, written like the zones; or `separate` if they share none beyond what the files say
    #[arg(long, value_name = "HOSTS")]
    hosts: Vec<String>,
    /// Declare that the input that was not understood at this place does not change the cluster (repeatable)
    #[arg(long, value_name = "FILE[:LINE]")]
    reviewed: Vec<String>,
    /// Run each failure, and each value of the sweep, with this many seeds
    #[arg(long, value_name = "N", default_value_t = DEFAULT_SEEDS, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    seeds: u32,
    /// Also compare values of an option, such as `election_timeout=500ms..5s` [default: the system's own timeout]
    #[arg(long, value_name = "OPTION=FROM..TO", num_args = 0..=1, default_missing_value = "")]
    sweep: Option<String>,
    /// The longest pause of the leader in the sweep, such as your worst GC pause; `0s` for none [default: 1s]
    #[arg(long, value_name = "TIME", requires = "sweep")]
    pause: Option<String>,
    /// Print a JSON report
    #[arg(long)]
    json: bool,
    /// Also write the report, with charts, as one self-contained HTML file
    #[arg(long, value_name = "FILE")]
    html: Option<String>,
    /// The address of the page that links open; the default is that of `netsplit open`
    #[arg(long, value_name = "URL", default_value = "http://127.0.0.1:8080/")]
    site: String,
    /// The number of threads [default: one per core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=1_024))]
    jobs: Option<u64>,
}

pub fn assess(args: &AssessArgs) -> Result<ExitCode, BadInput> {
    let assessment = plan(args)?;
    // Fail before the runs if the file cannot be written.
    let create = |path: &String| File::create(path).map_err(|error| BadInput::io("write", path, &error));
    let file = args.html.as_ref().map(create).transpose()?;
    let results = run_jobs(&assessment, jobs(args.jobs));
    let report = Report::new(&assessment, &results);
    if args.json {
        print(&format!("{}\n", json::report(&report, &args.site)));
    } else {
        print(&table::report(&report, &args.site));
    }
    if let Some((path, mut file)) = args.html.as_ref().zip(file) {
        let renderer = Renderer { report: &report, site: &args.site, catalog: &Catalog::default(), language_tag: "en" };
        file.write_all(renderer.document().as_bytes()).map_err(|error| BadInput::io("write", path, &error))?;
    }
    Ok(match report.verdict() {
        Verdict::Survives => ExitCode::SUCCESS,
        Verdict::Fails => ExitCode::FAILURE,
        Verdict::Undetermined | Verdict::Incomplete => ExitCode::from(EXIT_UNDETERMINED),
    })
}

fn plan(args: &AssessArgs) -> Result<Assessment, BadInput> {
    let cluster = cluster::read(args)?;
    let pause = args.pause.as_deref().map_or(Ok(DEFAULT_PAUSE), |pause| duration("pause", pause))?;
    let sweep = |range: &String| {
        Sweep::new(&cluster, &SweepSpec { range: range.clone(), pause })
            .map_err(|diagnostic| BadInput::of(format!("--sweep {range}").trim_end(), diagnostic))
    };
    let sweep = args.sweep.as_ref().map(sweep).transpose()?;
    Ok(Assessment::new(cluster, args.seeds, sweep))
}

/// Runs all jobs. A terminal shows the table so far below the progress bar, where it stays after Ctrl-C.
fn run_jobs(assessment: &Assessment, threads: u64) -> Vec<JobResult> {
    let (jobs, next) = (&assessment.jobs(), &AtomicUsize::new(0));
    let progress = progress_bar(jobs.len() as u64, "batches");
    let mut results = Vec::new();
    std::thread::scope(|scope| {
        let (sender, receiver) = mpsc::channel();
        for sender in std::iter::repeat_n(sender, threads as usize) {
            scope.spawn(move || {
                while let Some(job) = jobs.get(next.fetch_add(1, Ordering::Relaxed))
                    && sender.send(assessment.run(*job)).is_ok()
                {}
            });
        }
        let mut shown_at: Option<Instant> = None;
        for result in receiver {
            results.push(result);
            if !progress.is_hidden() && shown_at.is_none_or(|at| at.elapsed() > REFRESH_INTERVAL) {
                progress.set_message(format!("\n{}", table::preview(&Report::new(assessment, &results))));
                shown_at = Some(Instant::now());
            }
            progress.inc(1);
        }
    });
    results
}
