//! Holds the simulation to the behaviour that was recorded from real servers. docs/systems/conformance.md describes the
//! method, the recordings and the annotations in the scripts.

#[path = "../../baselines/conformance/src/comparison.rs"]
mod comparison;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::{env, fs};

use engine::script::Script;
use engine::system::RecordOptions;

use comparison::{
    Group, KnownDifference, Mismatch, Sample, align_columns, cell, describe_mismatch, is_served, measurements,
    mismatch, parse_recording, served_difference_note, summarize,
};

const SEEDS: u64 = 24;
const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/conformance");
const RESULTS_PAGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/generated/conformance-results.md");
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

#[test]
fn nginx_matches_the_callers_with_its_settings() {
    check("nginx", "nginx");
}

/// The samples from `netsplit serve` are recorded too, because measuring them takes minutes and real clients.
#[test]
fn the_recorded_results_of_serve_match_the_real_servers() {
    for (system, _) in SERVED {
        let [real, served] = ["", "-serve"].map(|side| read(&Path::new(DATA).join(format!("{system}{side}.tsv"))));
        let (_, differences) = comparison::compare_served(system, &real, &served, &serve_differences(), |_| true);
        assert!(differences.is_empty(), "measurement | real | served\n{}", differences.join("\n"));
    }
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn serve_differences() -> String {
    read(&Path::new(DATA).join("serve-differences.tsv"))
}

fn read_scripts(system: &str) -> Vec<String> {
    let entries = fs::read_dir(Path::new(DATA).join(system)).expect("a folder of scripts");
    entries.map(|entry| read(&entry.expect("a directory entry").path())).collect()
}

/// Removes the script of an experiment from `scripts`.
fn take_script(scripts: &mut Vec<String>, experiment: &str) -> String {
    let index = scripts.iter().position(|script| script.starts_with(&format!("# {experiment}\n")));
    scripts.swap_remove(index.unwrap_or_else(|| panic!("no script has the title `{experiment}`")))
}

fn check(system: &str, product: &str) {
    let data = PathBuf::from(DATA);
    // `cargo xtask conformance` sets this to compare with results that are not committed.
    let new_results = env::var_os("NETSPLIT_CONFORMANCE_RESULTS").map(PathBuf::from);
    let recording = read(&new_results.as_ref().unwrap_or(&data).join(format!("{system}.tsv")));
    let version = comparison::version(&recording);
    let mut scripts = read_scripts(system);
    let served = SERVED.contains(&(system, product)).then(|| read(&data.join(format!("{system}-serve.tsv"))));
    let served = served.as_deref().map(parse_recording);

    let (heading, rule, blank) = if served.is_some() { (" `netsplit serve` |", "---|", " |") } else { ("", "", "") };
    let mut table =
        format!("| Measurement | {product} {version} | Simulation | Result |{heading}\n|---|---|---|---|{rule}\n");
    let mut errors = Vec::new();
    for (experiment, real) in parse_recording(&recording) {
        let script = take_script(&mut scripts, experiment);
        let simulated = simulate_all_seeds(&script);
        writeln!(table, "| **{experiment}** | | | |{blank}").unwrap();
        for name in measurements(real.iter().chain(&simulated)) {
            let [real, simulated] = [&real, &simulated].map(|samples| summarize(samples, name));
            let row = format!("{name} | {} | {}", cell(&real), cell(&simulated));
            let result = match (mismatch(system, &real, &simulated), known_difference(&script, name)) {
                (None, None) => "agrees".to_owned(),
                (Some(_), Some(known)) if known.explains(system, &real, &simulated) => known.note(),
                (Some(found), _) => {
                    errors.push(format!("{experiment}: {row}: {}", describe_mismatch(found, &real, &simulated)));
                    "**differs**".to_owned()
                }
                (None, Some(_)) => {
                    if new_results.is_none() {
                        errors.push(format!("{experiment}: `{name}` agrees now; remove its known difference"));
                    }
                    "agrees".to_owned()
                }
            };
            write!(table, "| {row} | {result} |").unwrap();
            if let Some(served) = &served {
                write!(table, " {} |", served_cell(system, served, experiment, name, &real)).unwrap();
            }
            table.push('\n');
        }
    }
    println!("\n{}", align_columns(&table));
    if new_results.is_none() {
        assert!(scripts.is_empty(), "scripts without a recording: {scripts:?}");
        errors.extend(check_table(system, &table).err());
    }
    assert!(errors.is_empty(), "measurement | real | simulated\n{}", errors.join("\n"));
}

fn served_cell(
    system: &str,
    recording: &[(&str, Vec<Sample>)],
    experiment: &str,
    measurement: &str,
    real: &[Group],
) -> String {
    if !is_served(experiment) {
        return "not run".to_owned();
    }
    let samples = recording.iter().find(|(title, _)| *title == experiment);
    let served = samples.map(|(_, samples)| summarize(samples, measurement)).unwrap_or_default();
    let note = served_difference_note(&serve_differences(), [system, experiment, measurement], real, &served);
    cell(&served) + &note.map(|note| format!("<br>{note}")).unwrap_or_default()
}

/// Splits a line `# KIND: TEXT`.
fn annotation(line: &str) -> Option<(&str, &str)> {
    line.strip_prefix("# ")?.split_once(": ")
}

/// The difference that a script declares for a measurement.
fn known_difference<'a>(script: &'a str, measurement: &str) -> Option<KnownDifference<'a>> {
    let declared = |line: &'a str| line.strip_prefix("# difference: ")?.strip_prefix(measurement)?.strip_prefix(" | ");
    let (check, reason) = script.lines().find_map(declared)?.split_once(" | ").expect("`NAME | CHECK | REASON`");
    Some(KnownDifference::new(check, reason))
}

fn simulate_all_seeds(script: &str) -> Vec<Sample> {
    (1..=SEEDS).flat_map(|seed| simulate(script, seed)).collect()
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
        let complete = |index: usize| completion(from_command(&transcript, &lines, index), lines[index]);
        Some(match kind {
            "event" => {
                let (name, text) = name.split_once(" | ").expect("`# event: NAME | TEXT`");
                let command = lines[..index].iter().rposition(|line| !line.starts_with('#'));
                let transcript = from_command(&transcript, &lines, command.expect("a command before the event"));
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
            "calls" => {
                let calls = played.engine.timeline_data().calls.total();
                assert!(calls.total() > 100, "too few calls in\n{source}");
                Sample::new(name, &comparison::failed_share(calls.failed, calls.total()), None)
            }
            "difference" => return None,
            _ => panic!("unknown annotation: {line}"),
        })
    };
    lines.iter().enumerate().filter_map(measure).collect()
}

/// The transcript from the echo of the command in `lines[index]` on.
fn from_command<'a, 'b>(transcript: &'b [(f64, &'a str)], lines: &[&str], index: usize) -> &'b [(f64, &'a str)] {
    let command = lines[index];
    let repetition = lines[..index].iter().filter(|line| **line == command).count();
    let mut echoes = (0..transcript.len()).filter(|at| transcript[*at].1.strip_prefix("> ") == Some(command));
    &transcript[echoes.nth(repetition).unwrap_or_else(|| panic!("`{command}` is not in the transcript"))..]
}

/// The response or the error of the client command that `transcript` begins with, and its latency.
fn completion<'a>(transcript: &[(f64, &'a str)], command: &str) -> (Result<&'a str, &'a str>, Option<f64>) {
    let end = transcript.iter().find_map(|(time, line)| {
        let (status, text) = line.strip_prefix(command)?.strip_prefix(' ')?.split_once(' ')?;
        let result = if status == "->" { Ok(text) } else { status.ends_with(':').then_some(Err(text))? };
        Some((result, Some(time - transcript[0].0)))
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

/// Models with one wrong option: the system, the option, and an experiment that must notice it. Each main timeout is
/// 25% too short and too long, or as near to that as an integer option allows. The short test takes the first five.
const WRONG_MODELS: [(&str, &str, &str); 21] = [
    ("etcd", "election_timeout 1250ms", "Kill both followers"),
    ("zookeeper", "session_timeout 12500ms", "Pause a follower just after a request"),
    ("zookeeper", "session_timeout 14s", "Kill a session holder"),
    ("consul", "pre_vote on", "Kill the leader"),
    ("consul", "lock_delay 12s", "Kill a lock holder and its agent; a waiter comes at 9 s"),
    ("etcd", "election_timeout 750ms", "Kill both followers"),
    ("etcd", "election_timeout 1500ms", "Kill the leader"),
    ("etcd", "ttl 7500ms", "Kill a lease holder"),
    ("etcd", "ttl 12500ms", "Kill a lease holder"),
    ("zookeeper", "session_timeout 7500ms", "Kill a session holder"),
    ("zookeeper", "tick_time 1500ms", "Cut off a follower"),
    ("zookeeper", "tick_time 2500ms", "Cut off a follower"),
    ("zookeeper", "sync_limit 4", "Cut off a follower"),
    ("zookeeper", "sync_limit 6", "Cut off a follower"),
    ("consul", "raft_multiplier 4", "Kill both followers"),
    ("consul", "raft_multiplier 6", "Kill both followers"),
    ("consul", "raft_multiplier 7", "Kill both followers"),
    ("consul", "lock_delay 11250ms", "Kill a lock holder and its agent; a waiter comes at 9 s"),
    ("consul", "lock_delay 18750ms", "Kill a lock holder and its agent"),
    ("consul", "session_ttl 11250ms", "Kill a lock holder but not its agent"),
    ("consul", "session_ttl 18750ms", "Kill a lock holder but not its agent"),
];

#[test]
fn a_model_with_a_wrong_timeout_is_rejected() {
    let mut accepted = Vec::new();
    let count = if crate::is_long_test() { WRONG_MODELS.len() } else { 5 };
    for (system, option, experiment) in &WRONG_MODELS[..count] {
        let recording = read(&Path::new(DATA).join(format!("{system}.tsv")));
        let (_, real) =
            parse_recording(&recording).into_iter().find(|(title, _)| title == experiment).expect(experiment);
        let script = take_script(&mut read_scripts(system), experiment);
        let simulated = simulate_all_seeds(&with_option(&script, option));
        let is_rejected = measurements(real.iter()).into_iter().any(|name| {
            let [real, simulated] = [&real, &simulated].map(|samples| summarize(samples, name));
            // A wrong model has the known differences too. They neither count against it nor may cancel its error.
            match known_difference(&script, name) {
                Some(known) => !known.allows(system, &real, &simulated),
                None => mismatch(system, &real, &simulated).is_some(),
            }
        });
        if !is_rejected {
            accepted.push(format!("{system} with `{option}`, in `{experiment}`"));
        }
    }
    assert!(accepted.is_empty(), "these wrong models agree with the real servers:\n{}", accepted.join("\n"));
}

/// Sets an option, given as `NAME VALUE`, in place of any value that the script has for it.
fn with_option(script: &str, option: &str) -> String {
    let (name, _) = option.split_once(' ').expect("`NAME VALUE`");
    let lines = script.lines().filter(|line| !line.starts_with(&format!("option {name} ")));
    lines
        .map(
            |line| if line.starts_with("system ") { format!("{line}\noption {option}\n") } else { format!("{line}\n") },
        )
        .collect()
}

/// `count` samples with times that are spread evenly from `min` to `max`.
fn group(outcome: &str, count: usize, min: f64, max: f64) -> Group<'_> {
    let times = (0..count).map(|index| min + (max - min) * index as f64 / (count - 1).max(1) as f64).collect();
    Group { outcome, count, times }
}

#[test]
fn the_comparison_rejects_other_outcomes_and_disjoint_times() {
    let real = [group("ok", 8, 1.0, 2.0)];
    assert_eq!(mismatch("etcd", &real, &[group("ok", 24, 2.4, 3.0)]), Some(Mismatch::Ranges));
    assert_eq!(mismatch("etcd", &real, &[group("ok", 24, 0.0, 0.6)]), Some(Mismatch::Ranges));
    assert_eq!(mismatch("etcd", &real, &[group("timeout", 24, 1.0, 2.0)]), Some(Mismatch::Outcomes));
    assert_eq!(mismatch("etcd", &real, &[group("ok", 18, 1.0, 2.0), group("timeout", 6, 7.0, 7.0)]), None);
    assert_eq!(
        mismatch("etcd", &real, &[group("ok", 17, 1.0, 2.0), group("timeout", 7, 7.0, 7.0)]),
        Some(Mismatch::Outcomes)
    );
    assert_eq!([mismatch("etcd", &real, &[]), mismatch("etcd", &[], &real)], [Some(Mismatch::Outcomes); 2]);
}

#[test]
fn the_comparison_rejects_other_medians_although_the_ranges_overlap() {
    let real = [group("ok", 8, 1.0, 2.0)];
    assert_eq!(mismatch("etcd", &real, &[group("ok", 24, 1.3, 2.3)]), None);
    assert_eq!(mismatch("etcd", &real, &[group("ok", 24, 1.7, 2.7)]), Some(Mismatch::Medians));
    assert_eq!(mismatch("etcd", &real, &[group("ok", 24, 2.2, 3.0)]), Some(Mismatch::Medians));
    // Without spread, only the tolerance is left.
    assert_eq!(mismatch("etcd", &[group("ok", 8, 7.1, 7.1)], &[group("ok", 24, 7.0, 7.0)]), None);
    assert_eq!(mismatch("etcd", &[group("ok", 8, 7.2, 7.2)], &[group("ok", 24, 7.0, 7.0)]), Some(Mismatch::Medians));
    assert_eq!(mismatch("etcd", &[group("ok", 1, 7.1, 7.1)], &[group("ok", 1, 7.0, 7.0)]), None);
}

#[test]
fn a_known_difference_in_time_explains_only_its_size() {
    let real = [group("ok", 8, 5.0, 5.0)];
    let explains =
        |check, time| KnownDifference::new(check, "").explains("consul", &real, &[group("ok", 24, time, time)]);
    assert!(explains("medians +0.25s", 4.75) && explains("medians +0.25s", 4.78));
    assert!(!explains("medians +0.25s", 4.85) && !explains("medians +0.25s", 5.25));
    assert!(explains("ranges -2s", 7.0));
    assert!(!explains("ranges -2s", 7.1) && !explains("ranges -2s", 3.0));
    // The size is right, but another check is the first to fail, or none fails.
    assert!(!explains("medians -2s", 7.0) && !explains("medians +0s", 5.0));
    assert_eq!(KnownDifference::new("medians +0.25s", "Why.").note(), "**The medians differ by +0.25 s.** Why.");
}

#[test]
fn an_error_that_cancels_a_known_difference_in_time_is_rejected() {
    let (real, known) = ([group("ok", 8, 5.0, 5.0)], KnownDifference::new("medians +0.25s", ""));
    assert!(known.allows("consul", &real, &[group("ok", 24, 4.75, 4.75)]));
    assert!(!known.allows("consul", &real, &[group("ok", 24, 5.0, 5.0)]));
}

#[test]
fn a_known_difference_in_time_does_not_explain_other_shares() {
    let side = |ok, timeouts, time| [group("ok", ok, time, time), group("timeout", timeouts, time, time)];
    let known = KnownDifference::new("ranges +2s", "");
    assert!(known.explains("etcd", &side(6, 2, 3.0), &side(18, 6, 1.0)));
    assert!(!known.explains("etcd", &side(6, 2, 3.0), &side(4, 20, 1.0)));
}

#[test]
#[should_panic(expected = "a size as in")]
fn a_known_difference_in_time_needs_a_size() {
    KnownDifference::new("medians", "");
}

#[test]
fn the_comparison_rejects_other_shares_of_the_same_outcomes() {
    let side = |ok, timeouts| [group("ok", ok, 1.0, 1.0), group("timeout", timeouts, 7.0, 7.0)];
    assert_eq!(mismatch("etcd", &side(6, 2), &side(12, 12)), None);
    assert_eq!(mismatch("etcd", &side(6, 2), &side(4, 20)), Some(Mismatch::Shares));
    // More samples show a smaller difference.
    assert_eq!(mismatch("etcd", &side(5, 3), &side(7, 17)), None);
    assert_eq!(mismatch("etcd", &side(20, 12), &side(28, 68)), Some(Mismatch::Shares));
}
