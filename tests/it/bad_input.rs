//! Feeds ten thousand mutated scripts and links to the parsers, and plays those that parse. Nothing may panic. Junk and
//! oversized files are refused at a stated limit.

use std::io::Write as _;
use std::panic::catch_unwind;

use catalogue::SYSTEMS;
use engine::play::play_with_limit;
use engine::script::Script;
use engine::system::RecordOptions;
use flate2::Compression;
use flate2::write::GzEncoder;
use sim::random::{below, fold};
use sim::{Span, Time};
use worker_api::share;

use crate::command_line::{netsplit, write_script};
use crate::released::code_lines;
use crate::search_size;

/// Large numbers, and the limits of the integer types.
const EXTREME_NUMBERS: [&str; 7] =
    ["0", "9999", "65535", "999999999", "4294967295", "9223372036854775807", "18446744073709551615"];

/// A run that reaches the event limit with less simulated time than this per event is a livelock.
const MIN_MEAN_INTERVAL: Span = Span::micros(10);

/// More than any scenario needs. A mutation can turn a short wait into one that runs for millions of events.
const MAX_EVENTS: u64 = 1_000_000;
/// A lower limit, because a large share of the scripts with an extreme number reach it.
const MAX_EXTREME_EVENTS: u64 = 30_000;

fn mutate(text: &str, seed: u64) -> String {
    let mut chars: Vec<char> = text.chars().collect();
    let sample = |i: u64, bound: usize| below(fold(&[seed, i]), bound.max(1) as u64) as usize;
    let tokens = [
        "n1",
        "n99",
        "->",
        "|",
        "99999999999999999999",
        "0s",
        "\"",
        "crash",
        "at 1s #4294967295",
        "until",
        "é",
        "\u{0}",
        "-1",
        "#",
        "hold",
        "1e9s",
    ];
    for round in 0..=sample(0, 4) as u64 {
        let at = sample(round * 7 + 1, chars.len());
        match sample(round * 7 + 2, 5) {
            0 if !chars.is_empty() => {
                chars.remove(at.min(chars.len() - 1));
            }
            1 => {
                let token = tokens[sample(round * 7 + 3, tokens.len())];
                chars.splice(at..at, token.chars());
            }
            2 => {
                let end = (at + sample(round * 7 + 4, 12)).min(chars.len());
                chars.drain(at..end);
            }
            3 => {
                let end = (at + sample(round * 7 + 5, 30)).min(chars.len());
                let piece: Vec<char> = chars[at..end].to_vec();
                let to = sample(round * 7 + 6, chars.len());
                chars.splice(to..to, piece);
            }
            _ => chars.truncate(at),
        }
    }
    chars.into_iter().collect()
}

/// Returns every scenario's script, without its transcript.
fn sources() -> Vec<String> {
    let texts = SYSTEMS.iter().flat_map(|system| system.scenarios()).map(|(_, text)| *text);
    texts.map(|text| text.split("\n---").next().unwrap_or("").to_owned()).collect()
}

#[test]
fn mutated_scripts_are_rejected_with_a_location() {
    let sources = sources();
    let (mut rejected, mut parsed) = (0, 0);
    for seed in 0..10_000 {
        let text = mutate(&sources[seed as usize % sources.len()], seed);
        match Script::parse(&text) {
            Err(error) => {
                assert!(!error.message.is_empty(), "{text}");
                assert!(error.line as usize <= text.lines().count().max(1), "{error:?}");
                rejected += 1;
            }
            Ok(_) => parsed += 1,
        }
    }
    assert!(
        rejected > 500 && parsed > 500,
        "{rejected} rejected, {parsed} parsed: the mutations are too strong or too weak"
    );
}

/// Plays a script up to an event limit. Returns whether it was valid.
fn play_bounded(text: &str, max_events: u64) -> bool {
    let play = || {
        let script = Script::parse(text).ok()?;
        let (system, settings) = catalogue::settings(&script).ok()?;
        let playback = play_with_limit(&script, system, settings, RecordOptions::default(), max_events).ok()?;
        Some((playback.engine.event_count(), playback.end.time))
    };
    let Some((events, end)) = catch_unwind(play).unwrap_or_else(|_| panic!("this script panics:\n{text}")) else {
        return false;
    };
    assert!(events < max_events || end > Time::ZERO + Span(MIN_MEAN_INTERVAL.0 * events), "a livelock:\n{text}");
    true
}

#[test]
fn mutated_scripts_that_parse_play_without_panic() {
    let sources = sources();
    let mut played = 0;
    for seed in 0..5_000 {
        let source = &sources[seed as usize % sources.len()];
        let text = mutate(source, seed + 50_000);
        // A mutation within a comment leaves the scenario's own run, which its system's tests play.
        if code_lines(&text) != code_lines(source) && play_bounded(&text, MAX_EVENTS) {
            played += 1;
        }
    }
    assert!(played > 100, "{played}");
}

/// Replaces one number of a script, such as a time, a count, a value or an option, by an extreme one.
fn with_extreme_number(source: &str, seed: u64) -> String {
    let text = code_lines(source).join("\n");
    let starts_word = |at: usize| text[..at].ends_with(' ');
    let starts = text.match_indices(|char: char| char.is_ascii_digit()).map(|(at, _)| at);
    let starts: Vec<usize> = starts.filter(|at| starts_word(*at)).collect();
    let Some(&start) = starts.get(below(fold(&[seed, 1]), starts.len().max(1) as u64) as usize) else { return text };
    let rest = text[start..].trim_start_matches(|char: char| char.is_ascii_digit() || char == '.');
    let number = EXTREME_NUMBERS[below(fold(&[seed, 2]), EXTREME_NUMBERS.len() as u64) as usize];
    format!("{}{number}{rest}", &text[..start])
}

#[test]
fn scripts_with_extreme_numbers_play_without_panic() {
    let sources = sources();
    let count = search_size(1, 10) * sources.len() as u64;
    let is_played = |seed: &u64| {
        play_bounded(&with_extreme_number(&sources[*seed as usize % sources.len()], *seed), MAX_EXTREME_EVENTS)
    };
    let played = (0..count).filter(is_played).count() as u64;
    assert!(played > count / 5, "only {played} of {count} scripts are valid");
}

#[test]
fn mutated_links_are_rejected_with_a_hint() {
    let links: Vec<String> = sources().iter().map(|text| share::pack(text)).collect();
    let mut rejected = 0;
    for seed in 0..10_000 {
        let link = mutate(&links[seed as usize % links.len()], seed);
        match share::unpack(&link) {
            Err(error) => {
                assert!(!error.message.is_empty() && !error.hint.is_empty());
                rejected += 1;
            }
            Ok(text) => drop(Script::parse(&text)),
        }
    }
    assert!(rejected > 5_000, "{rejected}");
}

/// Runs a subcommand on a file that starts with `content` and is padded with zeros to `length`. Returns its error.
fn refusal(command: &str, content: &[u8], length: u64) -> String {
    let path = write_script(&format!("oversized-{command}"), "");
    let mut file = std::fs::File::create(&path).expect("a temporary file");
    file.write_all(content).and_then(|()| file.set_len(length.max(content.len() as u64))).expect("it can be written");
    let output = netsplit(&[command, &path]);
    std::fs::remove_file(&path).expect("it can be removed");
    let error = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(output.status.code() == Some(2) && error.len() < 1_000, "{:?}: {error:.1000}", output.status);
    error
}

/// `start`, followed by this many MiB of zeros, as concatenated gzip members.
fn gzipped_zeros(start: &[u8], mebibytes: usize) -> Vec<u8> {
    let gzip = |bytes: &[u8]| {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(bytes).and_then(|()| encoder.finish()).expect("in memory")
    };
    [gzip(start), gzip(&vec![0; 1 << 20]).repeat(mebibytes)].concat()
}

#[test]
fn check_refuses_junk_by_its_start_and_a_large_file_by_its_length() {
    let junk = "no history starts in the first 8 MiB";
    assert!(refusal("check", b"junk", 100 << 20).contains(junk));
    assert!(refusal("check", b"[{[{[{", 100 << 20).contains(junk));
    assert!(refusal("check", &gzipped_zeros(b"", 2_000), 0).contains(junk));
    assert!(refusal("check", &vec![b'x'; 1 << 20], 0).contains(":1:1: error: unrecognised file format"));
    assert!(refusal("check", b"{:process 0", (1 << 30) + 1).contains("the history is larger than 1024 MiB"));
}

#[test]
fn play_refuses_a_large_file_also_after_decompression() {
    let too_large = "the file is larger than 1 MiB";
    assert!(refusal("play", b"system raft\n", 100 << 20).contains(too_large));
    assert!(refusal("play", &gzipped_zeros(b"system raft\n", 2_000), 0).contains(too_large));
    let session = b"system etcd\noption external_clients 1\n";
    assert!(refusal("play", session, (128 << 20) + 1).contains("the recorded session is larger than 128 MiB"));
}
