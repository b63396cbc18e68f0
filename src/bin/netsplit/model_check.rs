//! `netsplit explore`: the model checker.

use std::process::ExitCode;
use std::time::Instant;

use clap::{Args, ValueEnum};
use engine::model_check::{Limits, ModelCheckReport};
use engine::system;
use serde_json::json;

use crate::error::BadInput;
use crate::jobs;
use crate::run::Overrides;
use crate::terminal::{BAD, GOOD, print, progress_bar, spinner, styled};

#[derive(Args)]
pub struct ModelCheckArgs {
    /// The system, as shown by `netsplit list`
    system: String,
    #[command(flatten)]
    overrides: Overrides,
    /// Count distinct states under one of the system's projections
    #[arg(long, value_name = "NAME")]
    projection: Option<String>,
    /// The network model [default: the one that the system is designed for]
    #[arg(long, value_enum)]
    network: Option<Network>,
    /// Maximum depth; the initial state has depth 1
    #[arg(long, value_name = "N")]
    depth: Option<u32>,
    /// Maximum number of states
    #[arg(long, value_name = "N")]
    states: Option<u64>,
    /// Operations per client
    #[arg(long, value_name = "N")]
    operations: Option<u32>,
    /// Maximum number of crashes
    #[arg(long, value_name = "N")]
    crashes: Option<u32>,
    /// Maximum number of connection resets; each loses the messages in flight
    #[arg(long, value_name = "N")]
    resets: Option<u32>,
    /// Maximum number of operator commands, such as promoting a backup
    #[arg(long, value_name = "N", alias = "orders")]
    admin_commands: Option<u32>,
    /// Maximum number of timers that fire
    #[arg(long, value_name = "N")]
    timers: Option<u32>,
    /// Number of threads; the result does not depend on it [default: one per core]
    #[arg(long, value_name = "N")]
    jobs: Option<u64>,
    /// Print a JSON report
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, ValueEnum)]
enum Network {
    /// Each link delivers in order
    Fifo,
    /// Any message in flight may be delivered next
    Unordered,
    /// Any message ever sent may be delivered, any number of times, as in TLA+
    Set,
}

pub fn model_check(args: &ModelCheckArgs) -> Result<ExitCode, BadInput> {
    let bad = |diagnostic| BadInput::of(&args.system, diagnostic);
    let system = catalogue::find_model_checker(&args.system).map_err(bad)?;
    let network = args.network.map(|network| match network {
        Network::Fifo => ("delivery", "fifo"),
        Network::Unordered => ("delivery", "unordered"),
        Network::Set => ("delivery", "set"),
    });
    let mut settings = system::model_check_settings(system, network.as_slice()).map_err(bad)?;
    args.overrides.apply(system, &mut settings)?;
    let default = Limits::default();
    let projection = match &args.projection {
        Some(name) => Some(system.projection(name).map_err(bad)?),
        None => None,
    };
    let limits = Limits {
        depth: args.depth.unwrap_or(default.depth),
        states: args.states.unwrap_or(default.states),
        operations: args.operations.unwrap_or(default.operations),
        crashes: args.crashes.unwrap_or(default.crashes),
        resets: args.resets.unwrap_or(default.resets),
        operator_commands: args.admin_commands.unwrap_or(default.operator_commands),
        timers: args.timers.unwrap_or(default.timers),
        projection,
        verify_steps: false,
    };
    let start = Instant::now();
    // Without a limit on states, their number is not known until the search ends.
    let progress = args.states.map_or_else(|| spinner("states"), |states| progress_bar(states, "states"));
    let report = system.model_check(&settings, &limits, jobs(args.jobs) as usize, &mut |report: &ModelCheckReport| {
        progress.set_position(report.states);
        progress.set_message(format!("(depth {})", report.depth));
    });
    drop(progress);
    let seconds = start.elapsed().as_secs_f64();
    if args.json {
        let violations: Vec<_> = report
            .violations
            .iter()
            .map(|counterexample| {
                json!({
                    "property": system.released_property_name(&counterexample.property),
                    "property_name": counterexample.property, "depth": counterexample.depth,
                    "says": counterexample.message, "script": counterexample.script,
                })
            })
            .collect();
        let summary = json!({
            "system": system.name(), "distinct": report.distinct, "transitions": report.transitions,
            "depth": report.depth, "complete": report.is_complete, "seconds": seconds, "violations": violations,
        });
        print(&format!("{summary}\n"));
    } else {
        let extent = if report.is_complete { "the search is complete" } else { "stopped at a limit" };
        let ModelCheckReport { distinct, transitions, depth, .. } = report;
        print(&format!("{distinct} distinct states, {transitions} transitions, depth {depth}; {extent}\n"));
        if report.violations.is_empty() {
            print(&format!("{}\n", styled(GOOD, "no invariant violated")));
        }
        for counterexample in &report.violations {
            let verdict =
                styled(BAD, format!("{} is violated at depth {}", counterexample.property, counterexample.depth));
            print(&format!("\n{verdict}: {}\n\n{}", counterexample.message, counterexample.script));
        }
    }
    Ok(if report.violations.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
