//! The sentences that the text and the JSON result share.

use std::time::Duration;

use fault_search::{Counterexample, Coverage, Failure, Fault, Report, Run, Verdict, sentence};

use super::TestArgs;

pub fn headline(report: &Report, args: &TestArgs) -> String {
    let coverage = &report.coverage;
    let ending = |run: &Run| run.failure.map(Failure::description).unwrap_or_default();
    match &report.verdict {
        Verdict::Passed if args.faults.is_empty() => {
            let runs = counted(coverage.runs() - coverage.missed_runs, "run");
            match coverage.unreachable() {
                0 => format!("the command passed {runs} with faults"),
                count => format!("the command passed {runs} with faults; unreachable single faults: {count}"),
            }
        }
        Verdict::Passed => format!("the command passed when {}", sentence(&args.faults)),
        Verdict::Incomplete => incomplete_headline(coverage),
        Verdict::Failed(Counterexample { run, .. }) => {
            format!("the command {} when {}", ending(run), sentence(&run.log.faults()))
        }
        Verdict::Flaky(Counterexample { run, .. }) if run.log.injections.is_empty() => {
            format!("the command passes in some runs, but {} without any fault", ending(run))
        }
        Verdict::Flaky(Counterexample { run, .. }) => {
            format!("the command {} in a run with faults, but too rarely to blame them", ending(run))
        }
        Verdict::FailsWithoutFaults(run) => format!("the command {} without any fault", ending(run)),
        Verdict::NoRequests(_) => "the command passed, but sent no request to the cluster".to_owned(),
        Verdict::NotInjected if args.faults.is_empty() => {
            "the command passed, but no run got all its faults".to_owned()
        }
        Verdict::NotInjected => "the command passed, but not every fault was injected".to_owned(),
        Verdict::Aborted(_) => format!("no failure in {} with faults", counted(coverage.runs(), "run")),
    }
}

fn incomplete_headline(coverage: &Coverage) -> String {
    let total = counted(coverage.single_faults(), "single fault");
    let headline = format!("no run failed, but the search tried only {} of {total}", coverage.tried());

    let missing = coverage.kinds.iter().filter(|kind| kind.tried == 0 && kind.total() > 0);
    let names: Vec<&str> = missing.map(|missing| missing.kind.name()).collect();
    if names.is_empty() { headline } else { format!("{headline}; never tried: {}", names.join(", ")) }
}

pub fn hint(report: &Report, args: &TestArgs) -> Option<&'static str> {
    let coverage = &report.coverage;
    let is_search = args.faults.is_empty();
    Some(match &report.verdict {
        Verdict::FailsWithoutFaults(run) | Verdict::NoRequests(run) if run.log.requests.is_empty() => {
            "it must connect to $NETSPLIT_ENDPOINTS, and must not use a cached result (`go test -count=1`)"
        }
        verdict if verdict.run().is_some_and(Run::has_timed_out) => {
            "if the command is slow and not stuck, as with a long backoff, raise --timeout"
        }
        Verdict::Flaky(found) if found.run.log.injections.is_empty() => {
            "make it pass reliably first; if its runs share a file or a port, use $NETSPLIT_RUN_DIR or --jobs 1"
        }
        Verdict::Flaky(_) => "it may be a rare race or unrelated to the faults: read the output, or raise --repeat",
        Verdict::Failed(found) if is_search && found.evidence.repeats == 0 => {
            "the failure was not repeated, so it may not be due to these faults"
        }
        Verdict::Incomplete if coverage.untried() > 0 && (args.time_limit.is_some() || args.runs.is_some()) => {
            "raise or omit --time-limit and --runs; a fault that would outlast the time limit is skipped"
        }
        Verdict::Incomplete if coverage.untried() > 0 => {
            "an expiry this long needs a --time-limit that covers it; or shorten the TTL or session timeout"
        }
        Verdict::NotInjected if is_search && coverage.single_faults() == 0 => {
            "the kinds in --only apply to none of its requests"
        }
        Verdict::Incomplete | Verdict::NotInjected => "the request that a fault is aimed at must occur in every run",
        Verdict::Passed if is_search && coverage.combination_runs == 0 && args.runs.is_none() => {
            "combinations of faults get only the time that single faults leave; --time-limit gives more"
        }
        _ => return None,
    })
}

/// The shell command that makes one run with these faults.
pub fn repeat_command(faults: &[Fault], timeout: Duration, args: &TestArgs) -> String {
    let mut words = args.cluster.words();
    words.extend(["--timeout".to_owned(), timeout.as_secs_f64().to_string()]);
    words.extend(faults.iter().flat_map(|fault| ["--fault".to_owned(), fault.to_string()]));
    words.push("--".to_owned());
    let words: Vec<String> = words.iter().chain(&args.command).map(|word| quote(word)).collect();
    format!("netsplit test {}", words.join(" "))
}

pub fn quote(word: &str) -> String {
    // Quoting fails only for a NUL, which no argument contains.
    shlex::try_quote(word).map_or_else(|_| word.to_owned(), Into::into)
}

pub fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Rounds an estimate up to a whole number of a suitable unit.
pub fn rounded_time(time: Duration) -> String {
    match time.as_millis().div_ceil(1_000) {
        seconds @ ..120 => format!("{seconds} s"),
        seconds @ 120..7_200 => format!("{} min", seconds.div_ceil(60)),
        seconds => format!("{} h", seconds.div_ceil(3_600)),
    }
}
