//! Compares two sets of samples. tests/it/conformance.rs includes this file.

use std::collections::BTreeSet;

/// The largest gap between two time ranges that still counts as an overlap, in seconds. It covers what the real side
/// adds: starting a client process, polling, and scheduling delays.
const TOLERANCE: f64 = 0.3;
/// By how many standard errors two medians, or two shares, may differ by chance.
const MAX_STANDARD_ERRORS: f64 = 2.5;
/// The standard error of a median relative to that of a mean, for a normal distribution: the root of pi / 2.
const MEDIAN_ERROR_FACTOR: f64 = 1.253;
/// The largest share of one side's samples whose outcomes the other side never had. Samples are small, and can miss a
/// rare outcome.
const MAX_UNMATCHED_SHARE: f64 = 0.25;

/// The difference between two medians that is put down to the same overhead, in seconds. It is less than `TOLERANCE`,
/// because the slowest samples do not move a median, and it depends on the client.
fn median_tolerance(system: &str) -> f64 {
    match system {
        // Every request starts etcdctl.
        "etcd" => 0.15,
        // Requests go through a pipe to a JVM, and its output is polled.
        "zookeeper" => 0.1,
        _ => 0.05,
    }
}

/// Errors are compared by the first of these that they contain, because the products wrap them in text that depends on
/// the route of the request. Any other error is compared in full.
const ERRORS: [&str; 6] = [
    "context deadline exceeded",
    "No cluster leader",
    "leadership lost while committing log",
    "connection refused",
    "stream closed",
    "EOF",
];

/// The experiments that do not run against `netsplit serve`, by the start of their titles.
const REAL_ONLY: [&str; 2] = ["Wipe ", "Add "];

pub struct Sample {
    measurement: String,
    outcome: String,
    seconds: Option<f64>,
}

impl Sample {
    pub fn new(measurement: &str, outcome: &str, seconds: Option<f64>) -> Sample {
        let outcome = ERRORS.into_iter().find(|error| outcome.contains(error)).unwrap_or(outcome);
        Sample { measurement: measurement.to_owned(), outcome: outcome.to_owned(), seconds }
    }
}

/// The samples of each experiment, in the order of the file.
pub fn parse_recording(recording: &str) -> Vec<(&str, Vec<Sample>)> {
    let rows = recording.lines().filter(|line| !line.starts_with('#'));
    let rows: Vec<Vec<&str>> = rows.map(|line| line.split('\t').collect()).collect();
    let sample = |row: &Vec<&str>| {
        let [_, measurement, _, outcome, seconds] = row[..] else { panic!("expected five columns: {row:?}") };
        Sample::new(measurement, outcome, (seconds != "-").then(|| seconds.parse().expect("seconds")))
    };
    rows.chunk_by(|a, b| a[0] == b[0]).map(|rows| (rows[0][0], rows.iter().map(sample).collect())).collect()
}

/// The samples of one measurement that have the same outcome.
pub struct Group<'a> {
    pub outcome: &'a str,
    pub count: usize,
    /// In seconds and ascending. Empty if the measurement has no time.
    pub times: Vec<f64>,
}

impl Group<'_> {
    fn range(&self) -> Option<(f64, f64)> {
        Some((*self.times.first()?, *self.times.last()?))
    }

    fn median(&self) -> Option<f64> {
        let last = self.times.len().checked_sub(1)?;
        Some(f64::midpoint(self.times[last / 2], self.times[last.div_ceil(2)]))
    }

    fn shifted(&self, seconds: f64) -> Self {
        Group { times: self.times.iter().map(|time| time + seconds).collect(), ..*self }
    }

    /// The sum of the squared deviations from the mean time.
    fn squared_deviations(&self) -> f64 {
        let mean = self.times.iter().sum::<f64>() / self.count as f64;
        self.times.iter().map(|time| (time - mean).powi(2)).sum()
    }
}

pub fn summarize<'a>(samples: &'a [Sample], measurement: &str) -> Vec<Group<'a>> {
    let mut samples: Vec<&Sample> = samples.iter().filter(|sample| sample.measurement == measurement).collect();
    samples.sort_by_key(|sample| &sample.outcome);
    let groups = samples.chunk_by(|a, b| a.outcome == b.outcome).map(|samples| {
        let mut times: Vec<f64> = samples.iter().filter_map(|sample| sample.seconds).collect();
        times.sort_by(f64::total_cmp);
        Group { outcome: &samples[0].outcome, count: samples.len(), times }
    });
    groups.collect()
}

fn total(groups: &[Group]) -> usize {
    groups.iter().map(|group| group.count).sum()
}

/// How two sides differ, in the order in which that is checked.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Mismatch {
    /// One side has a common outcome that the other never had.
    Outcomes,
    /// The times of a shared outcome do not overlap.
    Ranges,
    /// A shared outcome is more frequent on one side than chance explains.
    Shares,
    /// The median times of a shared outcome are further apart than chance and the tolerance explain.
    Medians,
}

impl Mismatch {
    pub fn name(self) -> &'static str {
        match self {
            Mismatch::Outcomes => "outcomes",
            Mismatch::Ranges => "ranges",
            Mismatch::Shares => "shares",
            Mismatch::Medians => "medians",
        }
    }
}

/// The first check that the two sides fail, or `None` if they agree.
pub fn mismatch(system: &str, real: &[Group], simulated: &[Group]) -> Option<Mismatch> {
    let is_covered = |side: &[Group], other: &[Group]| {
        let unmatched = side.iter().filter(|group| other.iter().all(|other| other.outcome != group.outcome));
        unmatched.map(|group| group.count).sum::<usize>() as f64 <= MAX_UNMATCHED_SHARE * total(side) as f64
    };
    let shared = || real.iter().filter_map(|a| Some((a, simulated.iter().find(|b| a.outcome == b.outcome)?)));
    if !is_covered(real, simulated) || !is_covered(simulated, real) {
        Some(Mismatch::Outcomes)
    } else if !shared().all(|(a, b)| ranges_overlap(a, b)) {
        Some(Mismatch::Ranges)
    } else if !shared().all(|(a, b)| shares_agree([a.count, b.count], [total(real), total(simulated)])) {
        Some(Mismatch::Shares)
    } else if !shared().all(|(a, b)| medians_agree(a, b, median_tolerance(system))) {
        Some(Mismatch::Medians)
    } else {
        None
    }
}

fn ranges_overlap(a: &Group, b: &Group) -> bool {
    match (a.range(), b.range()) {
        (Some(a), Some(b)) => a.0 <= b.1 + TOLERANCE && b.0 <= a.1 + TOLERANCE,
        (a, b) => a.is_none() && b.is_none(),
    }
}

/// The standard error of the difference between the means of two samples of these sizes.
fn standard_error(variance: f64, sizes: [usize; 2]) -> f64 {
    (variance / sizes[0] as f64 + variance / sizes[1] as f64).sqrt()
}

/// A two-proportion z-test. A difference of up to `MAX_UNMATCHED_SHARE` always passes, as for a rare outcome.
fn shares_agree(counts: [usize; 2], totals: [usize; 2]) -> bool {
    let [a, b] = [0, 1].map(|side| counts[side] as f64 / totals[side] as f64);
    let pooled = (counts[0] + counts[1]) as f64 / (totals[0] + totals[1]) as f64;
    (a - b).abs() <= MAX_UNMATCHED_SHARE.max(MAX_STANDARD_ERRORS * standard_error(pooled * (1.0 - pooled), totals))
}

/// Whether the medians are within the tolerance and the sampling error, which is estimated from the pooled variance.
fn medians_agree(a: &Group, b: &Group, tolerance: f64) -> bool {
    let Some((median_a, median_b)) = a.median().zip(b.median()) else { return true };
    let variance = (a.squared_deviations() + b.squared_deviations()) / (a.count + b.count - 2).max(1) as f64;
    let error = MEDIAN_ERROR_FACTOR * standard_error(variance, [a.count, b.count]);
    (median_a - median_b).abs() <= tolerance + MAX_STANDARD_ERRORS * error
}

/// A mismatch that a script or serve-differences.tsv declares.
pub struct KnownDifference<'a> {
    /// The first check that fails.
    check: Mismatch,
    /// For `Ranges` and `Medians`: the real median minus the simulated one, in seconds.
    size: Option<f64>,
    reason: &'a str,
}

impl<'a> KnownDifference<'a> {
    /// Parses a check: `outcomes`, `shares`, or `ranges` or `medians` with a size, as in `medians +0.25s`. Panics on
    /// anything else.
    pub fn new(check: &str, reason: &'a str) -> Self {
        let seconds = |size: &str| size.strip_suffix('s')?.parse::<f64>().ok().filter(|size| size.is_finite());
        let (name, size) = check.split_once(' ').map_or((check, None), |(name, size)| (name, Some(seconds(size))));
        let (check, size) = match (name, size) {
            ("outcomes", None) => (Mismatch::Outcomes, None),
            ("shares", None) => (Mismatch::Shares, None),
            ("ranges", Some(size @ Some(_))) => (Mismatch::Ranges, size),
            ("medians", Some(size @ Some(_))) => (Mismatch::Medians, size),
            _ => panic!("expected `outcomes`, `shares`, or a size as in `ranges -1s` or `medians +0.25s`: `{check}`"),
        };
        KnownDifference { check, size, reason }
    }

    /// Whether the two sides differ, and exactly as declared.
    pub fn explains(&self, system: &str, real: &[Group], simulated: &[Group]) -> bool {
        mismatch(system, real, simulated) == Some(self.check) && self.allows(system, real, simulated)
    }

    /// For a difference in time, whether all checks pass once its size is added to the simulated times. For any other,
    /// whether no check fails or the declared one is the first that does.
    pub fn allows(&self, system: &str, real: &[Group], simulated: &[Group]) -> bool {
        let Some(size) = self.size else {
            return mismatch(system, real, simulated).is_none_or(|found| found == self.check);
        };
        let shifted: Vec<Group> = simulated.iter().map(|group| group.shifted(size)).collect();
        mismatch(system, real, &shifted).is_none()
    }

    /// The text for the table.
    pub fn note(&self) -> String {
        let size = self.size.map(|size| format!(" by {size:+} s")).unwrap_or_default();
        format!("**The {} differ{size}.** {}", self.check.name(), self.reason)
    }
}

/// Describes a mismatch for an error, with the size of the difference for each shared outcome that has times.
pub fn describe_mismatch(found: Mismatch, real: &[Group], simulated: &[Group]) -> String {
    let size = |a: &Group| {
        let b = simulated.iter().find(|b| a.outcome == b.outcome)?;
        Some(format!("; `{}` by {:+.2}s", a.outcome, a.median()? - b.median()?))
    };
    format!("the {} differ{}", found.name(), real.iter().filter_map(size).collect::<String>())
}

pub fn cell(groups: &[Group]) -> String {
    let describe = |group: &Group| {
        let times = group.range().zip(group.median()).map(|((min, max), median)| [min, max, median]);
        let time = match times.map(|times| times.map(|time| format!("{time:.1}"))) {
            Some([min, max, _]) if min == max => format!(" after {min} s"),
            Some([min, max, median]) => format!(" after {min} to {max} s, median {median} s"),
            None => String::new(),
        };
        format!("`{}`{time} ({}/{})", group.outcome, group.count, total(groups))
    };
    groups.iter().map(describe).collect::<Vec<_>>().join("<br>")
}

/// Lays out the Markdown table for a terminal, with one line per outcome.
pub fn align_columns(table: &str) -> String {
    let table = table.replace(['`', '*'], "");
    let mut lines: Vec<Vec<&str>> = Vec::new();
    for row in table.lines().filter_map(|line| line.strip_prefix("| ")) {
        let cells: Vec<Vec<&str>> = row.split('|').take(4).map(|cell| cell.trim().split("<br>").collect()).collect();
        if cells[1] == [""] {
            lines.push(vec![""; 4]);
        }
        let height = cells.iter().map(Vec::len).max().unwrap_or(0);
        lines.extend((0..height).map(|line| cells.iter().map(|cell| *cell.get(line).unwrap_or(&"")).collect()));
    }
    let [a, b, c] = [0, 1, 2].map(|column| lines.iter().map(|line| line[column].len()).max().unwrap_or(0));
    let align = |line: &Vec<&str>| format!("{:a$}  {:b$}  {:c$}  {}", line[0], line[1], line[2], line[3]);
    lines.iter().map(|line| align(line).trim_end().to_owned() + "\n").collect()
}

/// The names of the measurements, in the order of their first samples.
pub fn measurements<'a>(samples: impl Iterator<Item = &'a Sample>) -> Vec<&'a str> {
    let mut seen = BTreeSet::new();
    samples.map(|sample| sample.measurement.as_str()).filter(|name| seen.insert(*name)).collect()
}

/// Whether an experiment also runs against `netsplit serve`.
pub fn is_served(experiment: &str) -> bool {
    !REAL_ONLY.iter().any(|start| experiment.starts_with(start))
}

/// Compares the selected experiments of a recording from `netsplit serve` with one from real servers. Returns a
/// Markdown table, and the rows with a difference that is not in `known`, the text of serve-differences.tsv.
pub fn compare_served(
    system: &str,
    real: &str,
    served: &str,
    known: &str,
    is_selected: impl Fn(&str) -> bool,
) -> (String, Vec<String>) {
    let mut table =
        format!("| Measurement | {system} {} | `netsplit serve` | Result |\n|---|---|---|---|\n", version(real));
    let (served, mut differences) = (parse_recording(served), Vec::new());
    for (experiment, real) in
        parse_recording(real).into_iter().filter(|(title, _)| is_served(title) && is_selected(title))
    {
        let served = served.iter().find(|(name, _)| *name == experiment).map_or(&[][..], |(_, samples)| samples);
        table += &format!("| **{experiment}** | | | |\n");
        for name in measurements(real.iter().chain(served)) {
            let (real, served) = (summarize(&real, name), summarize(served, name));
            let row = format!("{name} | {} | {}", cell(&real), cell(&served));
            let result = match mismatch(system, &real, &served) {
                None => "agrees".to_owned(),
                Some(found) => served_difference_note(known, [system, experiment, name], &real, &served)
                    .unwrap_or_else(|| {
                        differences.push(format!("{experiment}: {row}: {}", describe_mismatch(found, &real, &served)));
                        "**differs**".to_owned()
                    }),
            };
            table += &format!("| {row} | {result} |\n");
        }
    }
    (table, differences)
}

/// The note for the table, if a line of `known` explains a mismatch between `netsplit serve` and the real servers.
/// `key` is the system, the experiment and the measurement.
pub fn served_difference_note(known: &str, key: [&str; 3], real: &[Group], served: &[Group]) -> Option<String> {
    let start = key.join("\t") + "\t";
    let (check, reason) = known.lines().find_map(|line| line.strip_prefix(&start)?.split_once('\t'))?;
    let difference = KnownDifference::new(check, reason);
    difference.explains(key[0], real, served).then(|| difference.note())
}

/// The version of the product that a recording was made with.
pub fn version(recording: &str) -> &str {
    recording.lines().find_map(|line| line.strip_prefix("# version ")).expect("a version line")
}

/// Describes the failures among many requests, exactly if there is at most one.
pub fn failed_share(failed: u64, total: u64) -> String {
    if failed <= 1 { format!("{failed} fail") } else { format!("1 in {} fails", (total + failed / 2) / failed) }
}
