//! Compares two sets of samples. tests/it/conformance.rs includes this file.

use std::collections::BTreeSet;

/// The largest gap between two time ranges that still counts as an overlap, in seconds. It covers what the real side
/// adds: starting a client process, polling, and scheduling delays.
const TOLERANCE: f64 = 0.3;
/// The largest share of one side's samples whose outcomes the other side never had. Samples are small, and can miss a
/// rare outcome.
const MAX_UNMATCHED_SHARE: f64 = 0.25;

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

/// The measurements in which `netsplit serve` may differ from real servers: experiment, measurement and reason.
const SERVED_DIFFERENCES: [(&str, &str, &str); 1] = [(
    "Kill the leader",
    "Set by a follower's client, at 0.1 s",
    "The Java client fails its queued requests 0.1 s after its connection closes. Real followers close it a little later \
     than Netsplit's, where this request can miss that moment and be sent after reconnecting. At 0.3 s, both sides have \
     both outcomes.",
)];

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
    pub range: Option<(f64, f64)>,
}

pub fn summarize<'a>(samples: &'a [Sample], measurement: &str) -> Vec<Group<'a>> {
    let mut samples: Vec<&Sample> = samples.iter().filter(|sample| sample.measurement == measurement).collect();
    samples.sort_by_key(|sample| &sample.outcome);
    let groups = samples.chunk_by(|a, b| a.outcome == b.outcome).map(|samples| {
        let times = || samples.iter().filter_map(|sample| sample.seconds);
        let range = times().reduce(f64::min).zip(times().reduce(f64::max));
        Group { outcome: &samples[0].outcome, count: samples.len(), range }
    });
    groups.collect()
}

fn total(groups: &[Group]) -> usize {
    groups.iter().map(|group| group.count).sum()
}

/// Whether both sides have the same outcomes, apart from rare ones, and each shared outcome has overlapping times.
pub fn agree(real: &[Group], simulated: &[Group]) -> bool {
    let is_covered = |side: &[Group], other: &[Group]| {
        let unmatched = side.iter().filter(|group| other.iter().all(|other| other.outcome != group.outcome));
        unmatched.map(|group| group.count).sum::<usize>() as f64 <= MAX_UNMATCHED_SHARE * total(side) as f64
    };
    let overlap = |a: &Group, b: &Group| match (a.range, b.range) {
        (Some(a), Some(b)) => a.0 <= b.1 + TOLERANCE && b.0 <= a.1 + TOLERANCE,
        (a, b) => a.is_none() && b.is_none(),
    };
    is_covered(real, simulated)
        && is_covered(simulated, real)
        && real.iter().all(|a| simulated.iter().all(|b| a.outcome != b.outcome || overlap(a, b)))
}

pub fn cell(groups: &[Group]) -> String {
    let describe = |group: &Group| {
        let time = match group.range.map(|(min, max)| (format!("{min:.1}"), format!("{max:.1}"))) {
            Some((min, max)) if min == max => format!(" after {min} s"),
            Some((min, max)) => format!(" after {min} to {max} s"),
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

/// Compares a recording from `netsplit serve` with one from real servers. Returns a Markdown table, and the rows with
/// an unknown difference.
pub fn compare_served(product: &str, real: &str, served: &str) -> (String, Vec<String>) {
    let mut table =
        format!("| Measurement | {product} {} | `netsplit serve` | Result |\n|---|---|---|---|\n", version(real));
    let (served, mut differences) = (parse_recording(served), Vec::new());
    for (experiment, real) in parse_recording(real) {
        let served = served.iter().find(|(name, _)| *name == experiment).map_or(&[][..], |(_, samples)| samples);
        table += &format!("| **{experiment}** | | | |\n");
        for name in measurements(real.iter().chain(served)) {
            let (real, served) = (summarize(&real, name), summarize(served, name));
            let row = format!("{name} | {} | {}", cell(&real), cell(&served));
            let result = match (agree(&real, &served), known_served_difference(experiment, name)) {
                (true, _) => "agrees".to_owned(),
                (false, Some(reason)) => format!("**Known difference.** {reason}"),
                (false, None) => {
                    differences.push(format!("{experiment}: {row}"));
                    "**differs**".to_owned()
                }
            };
            table += &format!("| {row} | {result} |\n");
        }
    }
    (table, differences)
}

/// The reason why `netsplit serve` may differ from the real servers in a measurement.
pub fn known_served_difference(experiment: &str, measurement: &str) -> Option<&'static str> {
    SERVED_DIFFERENCES.iter().find(|known| (known.0, known.1) == (experiment, measurement)).map(|known| known.2)
}

/// The version of the product that a recording was made with.
pub fn version(recording: &str) -> &str {
    recording.lines().find_map(|line| line.strip_prefix("# version ")).expect("a version line")
}
