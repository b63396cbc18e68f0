//! Holds the simulation to the behaviour that was recorded from real servers. docs/conformance.md describes the method,
//! the recordings and the annotations in the scripts.

#[path = "../../baselines/conformance/src/comparison.rs"]
mod comparison;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::{env, fs};

use engine::script::Script;
use engine::system::RecordOptions;

use comparison::{
    Group, Sample, agree, align_columns, cell, known_served_difference, measurements, parse_recording, summarize,
};

const SEEDS: u64 = 24;
const RESULTS_PAGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/conformance-results.md");
/// The systems that `netsplit serve` runs, with the products' names.
const SERVED: [(&str, &str); 2] = [("etcd", "etcd"), ("zookeeper", "ZooKeeper")];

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

/// The samples from `netsplit serve` are recorded too, because measuring them takes minutes and real clients.
#[test]
fn the_recorded_results_of_serve_match_the_real_servers() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    for (system, product) in SERVED {
        let [real, served] =
            ["", "-serve"].map(|side| read(&root.join(format!("tests/data/conformance/{system}{side}.tsv"))));
        let (_, differences) = comparison::compare_served(product, &real, &served);
        assert!(differences.is_empty(), "measurement | real | served\n{}", differences.join("\n"));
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
    let version = comparison::version(&recording);
    let mut scripts: Vec<String> = fs::read_dir(data.join(system))
        .expect("a folder of scripts")
        .map(|entry| read(&entry.expect("a directory entry").path()))
        .collect();
    let served = SERVED.contains(&(system, product)).then(|| read(&data.join(format!("{system}-serve.tsv"))));
    let served = served.as_deref().map(parse_recording);

    let (heading, rule, blank) = if served.is_some() { (" `netsplit serve` |", "---|", " |") } else { ("", "", "") };
    let mut table =
        format!("| Measurement | {product} {version} | Simulation | Result |{heading}\n|---|---|---|---|{rule}\n");
    let mut errors = Vec::new();
    for (experiment, real) in parse_recording(&recording) {
        let script = scripts.iter().position(|script| script.starts_with(&format!("# {experiment}\n")));
        let script = scripts.swap_remove(script.unwrap_or_else(|| panic!("no script has the title `{experiment}`")));
        let simulated: Vec<Sample> = (1..=SEEDS).flat_map(|seed| simulate(&script, seed)).collect();
        writeln!(table, "| **{experiment}** | | | |{blank}").unwrap();
        for name in measurements(real.iter().chain(&simulated)) {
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
            write!(table, "| {row} | {result} |").unwrap();
            if let Some(served) = &served {
                let samples = served.iter().find(|(title, _)| *title == experiment);
                let served = samples.map(|(_, samples)| summarize(samples, name)).unwrap_or_default();
                let difference = known_served_difference(experiment, name).filter(|_| !agree(&real, &served));
                let note = difference.map(|reason| format!("<br>**Known difference.** {reason}")).unwrap_or_default();
                write!(table, " {}{note} |", cell(&served)).unwrap();
            }
            table.push('\n');
        }
    }
    assert!(scripts.is_empty(), "scripts without a recording: {scripts:?}");
    println!("\n{}", align_columns(&table));
    if new_results.is_none() {
        errors.extend(check_table(system, &table).err());
    }
    assert!(errors.is_empty(), "measurement | real | simulated\n{}", errors.join("\n"));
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

/// Checks a system's table in the manual, or rewrites it if UPDATE_EXPECT is set.
fn check_table(system: &str, table: &str) -> Result<(), String> {
    static PAGE_LOCK: Mutex<()> = Mutex::new(());
    let _guard = PAGE_LOCK.lock();
    let page = read(Path::new(RESULTS_PAGE));
    let (start, end) = (format!("<!-- {system} -->\n"), format!("<!-- /{system} -->"));
    let no_markers = || format!("{RESULTS_PAGE} lacks the markers of {system}");
    let (before, rest) = page.split_once(&start).ok_or_else(no_markers)?;
    let (current, after) = rest.split_once(&end).ok_or_else(no_markers)?;
    let expected = format!("\n{table}\n");
    if current == expected {
        Ok(())
    } else if env::var_os("UPDATE_EXPECT").is_some() {
        fs::write(RESULTS_PAGE, [before, &start, &expected, &end, after].concat()).map_err(|error| error.to_string())
    } else {
        Err(format!("the table of {system} in {RESULTS_PAGE} is out of date; UPDATE_EXPECT=1 rewrites it"))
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
