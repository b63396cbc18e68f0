//! Holds the simulation to the behaviour that was recorded from real servers. docs/conformance.md describes the method,
//! the recordings and the annotations in the scripts.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs};

use engine::script::Script;
use engine::system::RecordOptions;

const SEEDS: u64 = 24;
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

const TABLE_START: &str = "<!-- conformance -->\n";
const TABLE_END: &str = "<!-- /conformance -->";

#[test]
fn etcd_matches_the_real_servers() {
    check("etcd", "etcd");
}

#[test]
fn zookeeper_matches_the_real_servers() {
    check("zookeeper", "ZooKeeper");
}

#[test]
fn consul_matches_the_real_servers() {
    check("consul", "Consul");
}

struct Sample {
    measurement: String,
    outcome: String,
    seconds: Option<f64>,
}

impl Sample {
    fn new(measurement: &str, outcome: &str, seconds: Option<f64>) -> Sample {
        let outcome = ERRORS.into_iter().find(|error| outcome.contains(error)).unwrap_or(outcome);
        Sample { measurement: measurement.to_owned(), outcome: outcome.to_owned(), seconds }
    }
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn check(system: &str, product: &str) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let data = root.join("tests/data/conformance");
    // `cargo xtask conformance` sets this to compare with results that are not committed.
    let new_results = env::var_os("NETSPLIT_CONFORMANCE_RESULTS").map(PathBuf::from);
    let recording = read(&new_results.as_ref().unwrap_or(&data).join(format!("{system}.tsv")));
    let version = recording.lines().find_map(|line| line.strip_prefix("# version ")).expect("a version line");
    let mut scripts: Vec<String> = fs::read_dir(data.join(system))
        .expect("a folder of scripts")
        .map(|entry| read(&entry.expect("a directory entry").path()))
        .collect();

    let mut table = format!(
        "Generated from runs of {product} {version} and {SEEDS} seeds of the model ([method](../conformance.md)). A cell \
         lists each outcome,\nits time range and its number of samples.\n\n\
         | Measurement | {product} {version} | This model | Result |\n|---|---|---|---|\n"
    );
    let mut errors = Vec::new();
    for (experiment, real) in parse_recording(&recording) {
        let script = scripts.iter().position(|script| script.starts_with(&format!("# {experiment}\n")));
        let script = scripts.swap_remove(script.unwrap_or_else(|| panic!("no script has the title `{experiment}`")));
        let simulated: Vec<Sample> = (1..=SEEDS).flat_map(|seed| simulate(&script, seed)).collect();
        writeln!(table, "| **{experiment}** | | | |").unwrap();
        let mut seen = BTreeSet::new();
        for name in real.iter().chain(&simulated).map(|sample| &sample.measurement).filter(|name| seen.insert(*name)) {
            let [real, simulated] = [&real, &simulated].map(|samples| summarize(samples, name));
            let row = format!("{name} | {} | {}", cell(&real), cell(&simulated));
            let result = match (agree(&real, &simulated), known_difference(&script, name)) {
                (true, None) => "agrees".to_owned(),
                (false, Some(reason)) => format!("**Known difference.** {reason}"),
                (false, None) => {
                    errors.push(format!("{experiment}: {row}"));
                    "**differs**".to_owned()
                }
                (true, Some(_)) => {
                    if new_results.is_none() {
                        errors.push(format!("{experiment}: `{name}` agrees now; remove its known difference"));
                    }
                    "agrees".to_owned()
                }
            };
            writeln!(table, "| {row} | {result} |").unwrap();
        }
    }
    assert!(scripts.is_empty(), "scripts without a recording: {scripts:?}");
    println!("\n{}", align_columns(&table));
    if new_results.is_none() {
        errors.extend(check_page(&root.join(format!("docs/systems/{system}.md")), &table).err());
    }
    assert!(errors.is_empty(), "measurement | real | simulated\n{}", errors.join("\n"));
}

/// The samples of each experiment, in the order of the file.
fn parse_recording(recording: &str) -> Vec<(&str, Vec<Sample>)> {
    let rows = recording.lines().filter(|line| !line.starts_with('#'));
    let rows: Vec<Vec<&str>> = rows.map(|line| line.split('\t').collect()).collect();
    let sample = |row: &Vec<&str>| {
        let [_, measurement, _, outcome, seconds] = row[..] else { panic!("expected five columns: {row:?}") };
        Sample::new(measurement, outcome, (seconds != "-").then(|| seconds.parse().expect("seconds")))
    };
    rows.chunk_by(|a, b| a[0] == b[0]).map(|rows| (rows[0][0], rows.iter().map(sample).collect())).collect()
}

/// Splits a line `# KIND: TEXT`.
fn annotation(line: &str) -> Option<(&str, &str)> {
    line.strip_prefix("# ")?.split_once(": ")
}

fn known_difference<'a>(script: &'a str, measurement: &str) -> Option<&'a str> {
    script.lines().find_map(|line| line.strip_prefix("# difference: ")?.strip_prefix(measurement)?.strip_prefix(" | "))
}

/// Plays a script with one seed and takes the measurements that it is annotated with.
fn simulate(script: &str, seed: u64) -> Vec<Sample> {
    let (setup, rest) = script.split_once("# phase: ").expect("a `phase` annotation");
    let (period, experiment) = rest.split_once("ms\n").expect("a period in ms");
    let phase = period.parse::<u64>().expect("a period in ms") * seed / SEEDS;
    let source = format!("seed {seed}\n{setup}run {phase}ms\nshow times\n{experiment}");
    let parsed = Script::parse(&source).unwrap_or_else(|error| panic!("{error:?}\n{source}"));
    let played =
        catalogue::play(&parsed, RecordOptions::default()).unwrap_or_else(|error| panic!("{error:?}\n{source}"));
    assert!(played.ok(), "{:?}\n{source}---\n{}", played.failures, played.transcript);

    // Only the lines from the fault on begin with a time.
    let timed = played.transcript.lines().filter_map(|line| {
        let (time, text) = line.split_once(' ')?;
        Some((time.parse::<f64>().ok()?, text.trim_start()))
    });
    let transcript: Vec<(f64, &str)> = timed.collect();
    let lines: Vec<&str> = experiment.lines().collect();
    let measure = |(index, line): (usize, &&str)| {
        let (kind, name) = annotation(line)?;
        let complete = |index: usize| {
            let repetition = lines[..index].iter().filter(|line| **line == lines[index]).count();
            completion(&transcript, lines[index], repetition)
        };
        Some(match kind {
            "event" => {
                let (name, text) = name.split_once(" | ").expect("`# event: NAME | TEXT`");
                let event = transcript.iter().find(|(_, line)| !line.starts_with('>') && line.contains(text));
                let seconds = event.map(|(time, _)| time - transcript[0].0);
                Sample::new(name, if event.is_some() { "yes" } else { "no" }, seconds)
            }
            "request" | "outcome" => {
                let (result, latency) = complete(index + 1);
                Sample::new(name, result.err().unwrap_or("ok"), latency.filter(|_| kind == "request"))
            }
            "key" => match complete(index + 1).0 {
                Ok("1") => Sample::new(name, "found", None),
                Ok(_) => Sample::new(name, "not found", None),
                Err(error) => Sample::new(name, error, None),
            },
            "failures" => {
                let requests = (index..lines.len()).filter(|index| lines[*index].contains(" put "));
                Sample::new(name, &format!("{} fail", requests.filter(|at| complete(*at).0.is_err()).count()), None)
            }
            "difference" => return None,
            _ => panic!("unknown annotation: {line}"),
        })
    };
    lines.iter().enumerate().filter_map(measure).collect()
}

/// The response or the error of a client command, and its latency. `repetition` counts earlier identical commands.
fn completion<'a>(
    transcript: &[(f64, &'a str)],
    command: &str,
    repetition: usize,
) -> (Result<&'a str, &'a str>, Option<f64>) {
    let mut starts = (0..transcript.len()).filter(|at| transcript[*at].1.strip_prefix("> ") == Some(command));
    let start = starts.nth(repetition).unwrap_or_else(|| panic!("`{command}` is not in the transcript"));
    let end = transcript[start..].iter().find_map(|(time, line)| {
        let (status, text) = line.strip_prefix(command)?.strip_prefix(' ')?.split_once(' ')?;
        let result = if status == "->" { Ok(text) } else { status.ends_with(':').then_some(Err(text))? };
        Some((result, Some(time - transcript[start].0)))
    });
    end.unwrap_or((Err("no response"), None))
}

/// The samples of one measurement that have the same outcome.
struct Group<'a> {
    outcome: &'a str,
    count: usize,
    range: Option<(f64, f64)>,
}

fn summarize<'a>(samples: &'a [Sample], measurement: &str) -> Vec<Group<'a>> {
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
fn agree(real: &[Group], simulated: &[Group]) -> bool {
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

fn cell(groups: &[Group]) -> String {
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
fn align_columns(table: &str) -> String {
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

/// Checks the generated part of a page of the manual, or rewrites it if UPDATE_EXPECT is set.
fn check_page(path: &Path, table: &str) -> Result<(), String> {
    let page = read(path);
    let no_markers = || format!("{} lacks the conformance markers", path.display());
    let (before, rest) = page.split_once(TABLE_START).ok_or_else(no_markers)?;
    let (current, after) = rest.split_once(TABLE_END).ok_or_else(no_markers)?;
    let expected = format!("{table}\n");
    if current == expected {
        Ok(())
    } else if env::var_os("UPDATE_EXPECT").is_some() {
        fs::write(path, [before, TABLE_START, &expected, TABLE_END, after].concat()).map_err(|error| error.to_string())
    } else {
        Err(format!("the table in {} is out of date; UPDATE_EXPECT=1 rewrites it", path.display()))
    }
}

#[test]
fn the_comparison_rejects_other_outcomes_and_disjoint_times() {
    let group = |outcome, count, min, max| Group { outcome, count, range: Some((min, max)) };
    let real = [group("ok", 8, 1.0, 2.0)];
    assert!(agree(&real, &[group("ok", 24, 2.2, 3.0)]));
    assert!(!agree(&real, &[group("ok", 24, 2.4, 3.0)]));
    assert!(!agree(&real, &[group("ok", 24, 0.0, 0.6)]));
    assert!(!agree(&real, &[group("timeout", 24, 1.0, 2.0)]));
    assert!(agree(&real, &[group("ok", 18, 1.0, 2.0), group("timeout", 6, 7.0, 7.0)]));
    assert!(!agree(&real, &[group("ok", 17, 1.0, 2.0), group("timeout", 7, 7.0, 7.0)]));
    assert!(!agree(&real, &[]) && !agree(&[], &real));
}
