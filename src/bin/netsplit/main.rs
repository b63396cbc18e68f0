//! The `netsplit` command: one module per subcommand.

mod assess;
mod bench;
mod check;
mod compare;
mod error;
mod fuzz;
mod import;
mod list;
mod model_check;
mod open;
mod play;
mod run;
mod scorecard;
mod serve;
mod terminal;
mod test;
mod trace;
mod why;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{CommandFactory as _, Parser, Subcommand, ValueEnum};
use clap_complete::Shell;
use netsplit::parallel_fuzz::jobs;

use error::BadInput;

/// The version with its commit, from build.rs.
const VERSION: &str = env!("NETSPLIT_VERSION");

/// Simulations spend a tenth of their time in the system allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// A deterministic simulator, fuzzer and checker for distributed coordination protocols.
#[derive(Parser)]
#[command(
    version = VERSION,
    after_help = "Exit codes: 0 success; 1 an expectation or invariant was violated; 2 invalid input; 3 no verdict: `check` ran out of time, or `test` could not test the command."
)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Serve the page and open it in a browser
    Open(open::OpenArgs),
    /// Run a simulated etcd or ZooKeeper cluster in real time, for real clients
    Serve(serve::ServeArgs),
    /// Run a command under many faults of etcd or ZooKeeper, and report the smallest set that makes it fail
    Test(test::TestArgs),
    /// List the systems, or the commands, options, invariants and scenarios of one system
    List(list::ListArgs),
    /// Convert the configuration files of an etcd, Consul, Nacos or ZooKeeper cluster into a script
    Import(import::ImportArgs),
    /// Run a script and print its transcript; also grades a challenge's solution, or checks a chapter or a challenge
    Play(play::PlayArgs),
    /// Print every event of a run, with its cause
    Trace {
        #[command(flatten)]
        run: run::RunArgs,
        /// Output format
        #[arg(long, value_enum, default_value_t = trace::Format::Text)]
        format: trace::Format,
    },
    /// Explain the outcome of a run by re-running it without each fault and setting
    Why(why::WhyArgs),
    /// Report how a cluster copes with each failure, and whether its timeouts are right
    Assess(assess::AssessArgs),
    /// Compare two runs, or compare the data stores under one network partition (CAP)
    Compare(compare::CompareArgs),
    /// Model-check a system: search all interleavings breadth-first, within limits
    Explore(model_check::ModelCheckArgs),
    /// Run random fault schedules until an invariant is violated, then shrink the counterexample
    #[command(alias = "hunt")]
    Fuzz(fuzz::FuzzArgs),
    /// Measure how soon the fuzzer finds each seeded bug
    Scorecard(scorecard::ScorecardArgs),
    /// Measure the speed of the simulator on this machine
    Bench(bench::BenchArgs),
    /// Check whether a recorded history is linearizable
    #[command(alias = "judge")]
    Check(check::CheckArgs),
    /// Write the man pages and shell completions into a folder
    #[command(hide = true)]
    Manual { folder: PathBuf },
}

fn main() -> ExitCode {
    let outcome = match Cli::parse().command {
        Command::Open(args) => open::open(&args),
        Command::Serve(args) => serve::serve(&args),
        Command::Test(args) => test::test(&args),
        Command::Import(args) => import::import(&args),
        Command::List(args) => list::list(&args),
        Command::Play(args) => play::play(&args),
        Command::Trace { run, format } => trace::trace(&run, format),
        Command::Why(args) => why::why(&args),
        Command::Assess(args) => assess::assess(&args),
        Command::Compare(args) => compare::compare(&args),
        Command::Explore(args) => model_check::model_check(&args),
        Command::Fuzz(args) => fuzz::fuzz(&args),
        Command::Scorecard(args) => scorecard::scorecard(&args),
        Command::Bench(args) => Ok(bench::bench(&args)),
        Command::Check(args) => check::check(&args),
        Command::Manual { folder } => manual(&folder),
    };
    outcome.unwrap_or_else(|error| error.report())
}

fn manual(folder: &Path) -> Result<ExitCode, BadInput> {
    let bad = |error: std::io::Error| BadInput::io("write", &folder.display().to_string(), &error);
    let mut cli = Cli::command();
    clap_mangen::generate_to(cli.clone(), folder).map_err(bad)?;
    for shell in Shell::value_variants() {
        clap_complete::generate_to(*shell, &mut cli, "netsplit", folder).map_err(bad)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn millis(micros: u64) -> f64 {
    micros as f64 / 1_000.0
}
