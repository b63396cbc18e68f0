//! Netsplit as a library: a deterministic simulator, fuzzer and checker for distributed coordination protocols.
//!
//! - [`play`] runs a script against a simulated system.
//! - [`fuzz`] runs random fault schedules until a property is violated, and shrinks the counterexample.
//! - [`check`] decides whether a history recorded from a real system is linearizable.
//!
//! The results of `play` and `fuzz` depend only on their arguments. Invalid input gives a [`Diagnostic`] with a position and
//! a hint; a violation is a result, not an error.

pub mod parallel_fuzz;

use std::ops::Range;
use std::time::{Duration, Instant};

pub use engine::play::Playback;
use engine::script::Script;
use engine::system::RecordOptions;
use lab::fuzz::Fuzzer;
pub use recordings::Verdict;
pub use recordings::file::FileReport;
pub use text::Diagnostic;
pub use worker_api::fuzz::{Counterexample, FuzzTarget};
pub use worker_api::fuzz_stats::FuzzStats;
pub use worker_api::history::CheckOptions;

/// The time after which [`check`] gives up.
pub const CHECK_TIME_LIMIT: Duration = Duration::from_secs(60);

/// Plays a script to its end, like `netsplit play`. Failed expectations are reported in the result.
///
/// ```
/// let script = "
///     system zab
///     until synced x4
///     c1 put x 1
///     until c1 ok
///     crash leader
///     until established
///     expect lost 0
/// ";
/// let playback = netsplit::play(script)?;
/// assert!(playback.ok(), "{}", playback.transcript);
/// # Ok::<(), netsplit::Diagnostic>(())
/// ```
///
/// # Errors
/// The first invalid line of the script.
pub fn play(script: &str) -> Result<Playback, Diagnostic> {
    catalogue::play(&Script::parse(script)?, RecordOptions::default())
}

/// The result of [`fuzz`].
#[derive(Clone, Debug)]
pub struct FuzzReport {
    /// The number of runs, and their coverage.
    pub stats: FuzzStats,
    /// The shrunk run of the smallest seed that violates a property.
    pub counterexample: Option<Counterexample>,
}

/// Runs one random fault schedule per seed, on all cores, until one violates a property, like `netsplit fuzz`.
///
/// ```
/// use netsplit::FuzzTarget;
///
/// let target = FuzzTarget { system: "replication".into(), bugs: vec!["ack_before_sync".into()], options: vec![] };
/// let counterexample = netsplit::fuzz(&target, 1..1_000)?.counterexample.expect("the seeded bug is found");
/// assert_eq!(counterexample.property, "acknowledged_writes_survive");
///
/// // The counterexample is a script that expects its violation.
/// assert!(netsplit::play(&counterexample.script)?.ok());
/// # Ok::<(), netsplit::Diagnostic>(())
/// ```
///
/// # Errors
/// The target has an unknown system, option or seeded bug, or an invalid combination of options.
pub fn fuzz(target: &FuzzTarget, seeds: Range<u64>) -> Result<FuzzReport, Diagnostic> {
    let fuzzer = Fuzzer::new(catalogue::SYSTEMS, target)?;
    let outcome = parallel_fuzz::run_seeds(&fuzzer, seeds, parallel_fuzz::jobs(None), &mut |_| {});
    let failing_run = outcome.failure.map(|failure| failure.shrink(fuzzer.system));
    let counterexample = failing_run.map(|run| lab::counterexample(&fuzzer, &run));
    Ok(FuzzReport { stats: outcome.stats, counterexample })
}

/// Checks whether a recorded history is linearizable, like `netsplit check`. The format, model and initial value are inferred
/// unless `options` gives them. After [`CHECK_TIME_LIMIT`], the verdict is [`Verdict::Unknown`].
///
/// ```
/// use netsplit::{CheckOptions, Verdict};
///
/// // The read starts after the write of 4 has returned, and still sees 3.
/// let history = r#"
///     {"process": 0, "type": "invoke", "f": "write", "value": 3}
///     {"process": 0, "type": "ok"}
///     {"process": 0, "type": "invoke", "f": "write", "value": 4}
///     {"process": 0, "type": "ok"}
///     {"process": 1, "type": "invoke", "f": "read"}
///     {"process": 1, "type": "ok", "value": 3}
/// "#;
/// let report = netsplit::check(history, &CheckOptions::default())?;
/// assert_eq!(report.verdict(), Verdict::Violated);
/// # Ok::<(), netsplit::Diagnostic>(())
/// ```
///
/// # Errors
/// The first error in the history or in `options`.
pub fn check(history: &str, options: &CheckOptions) -> Result<FileReport, Diagnostic> {
    let start = Instant::now();
    recordings::file::check_file(history, options, &mut |_, _| start.elapsed() < CHECK_TIME_LIMIT)
}
