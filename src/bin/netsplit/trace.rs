//! `netsplit trace`: every event of a run, for people and for the tools of others.

use std::io::{self, BufWriter, Write};
use std::process::ExitCode;

use clap::ValueEnum;
use engine::system::Keep;
use serde_json::{Map, Value, json};
use worker_api::{Code, TraceLine};

use crate::error::BadInput;
use crate::millis;
use crate::run::RunArgs;

/// Added to the numbers of lines, so that all are as long.
const FIRST: u64 = 1_000_000_000;
const TLA: &str = "tla=on";

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// One line per event
    Text,
    /// One JSON object per event
    Json,
    /// With vector clocks, for ShiViz: `(?<host>\S*) (?<clock>{.*?}) (?<event>.*)`
    Shiviz,
    /// For the TLA+ trace validation of etcd-io/raft
    EtcdRaft,
}

pub fn trace(run: &RunArgs, format: Format) -> Result<ExitCode, BadInput> {
    let mut run = run.clone();
    if format == Format::EtcdRaft {
        // The specification knows neither preliminary votes nor what a leader is told that was deposed meanwhile.
        run.overrides.options.extend([TLA, "pre_vote=off", "check_quorum=off"].map(str::to_owned));
    }
    let (played, _) = run.play(Keep { trace: true, ..Keep::default() }).map_err(|bad| {
        if bad.source.ends_with(TLA) {
            return BadInput::new(&run.script, "the etcd-raft format is only for Raft runs", "try `raft/opening`");
        }
        bad
    })?;
    let name = |line: &TraceLine| played.engine.node_name(line.node);
    let mut out = BufWriter::new(io::stdout().lock());
    let mut clocks = Clocks::default();
    let mut say = |line: &TraceLine| match format {
        Format::Text => {
            let TraceLine { number, cause, at, code, words, .. } = line;
            let (time, word) = (at.time.to_string(), code.word());
            writeln!(out, "{number:>7} {cause:>7}  {time:<12}  {:<4} {word:<9} {words}", name(line))
        }
        Format::Json => {
            let event = json!({
                "number": line.number, "cause": line.cause, "at_ms": millis(line.at.time.0), "node": name(line),
                "event": line.code.word(), "says": line.words,
            });
            writeln!(out, "{event}")
        }
        Format::Shiviz => {
            let clock = clocks.tick(line, &name(line));
            writeln!(out, "{} {} {} {}", name(line), Value::Object(clock), line.code.word(), line.words)
        }
        Format::EtcdRaft if line.code == Code::Output && line.words.starts_with("{\"name\"") => {
            // Its script sorts lines by their text behind the second colon.
            let order = FIRST + u64::from(line.number);
            writeln!(
                out,
                "{{\"level\":\"debug\",\"ts\":{order},\"msg\":\"trace\",\"tag\":\"trace\",\"event\":{}}}",
                line.words
            )
        }
        Format::EtcdRaft => Ok(()),
    };
    // A reader that has gone away is not an error.
    let _closed = played.engine.trace().iter().try_for_each(&mut say).and_then(|()| out.flush());
    Ok(ExitCode::SUCCESS)
}

/// Vector clocks: what each node has heard of, directly or not.
#[derive(Default)]
struct Clocks {
    /// Of the newest line of each node, and of every line.
    newest: Vec<(String, Vec<u32>)>,
    lines: Vec<Vec<u32>>,
}

impl Clocks {
    /// The clock of the next line, which comes after its cause and after whatever its node did before.
    fn tick(&mut self, line: &TraceLine, name: &str) -> Map<String, Value> {
        let place = self.newest.iter().position(|(other, _)| other == name).unwrap_or_else(|| {
            self.newest.push((name.to_owned(), Vec::new()));
            self.newest.len() - 1
        });
        let mut clock = self.newest[place].1.clone();
        let cause = (line.cause as usize).checked_sub(1).and_then(|cause| self.lines.get(cause));
        clock.resize(clock.len().max(cause.map_or(0, Vec::len)).max(place + 1), 0);
        for (own, heard) in clock.iter_mut().zip(cause.into_iter().flatten()) {
            *own = (*own).max(*heard);
        }
        clock[place] += 1;
        self.newest[place].1.clone_from(&clock);
        self.lines.push(clock.clone());
        let heard = self.newest.iter().zip(clock).filter(|(_, count)| *count > 0);
        heard.map(|((name, _), count)| (name.clone(), count.into())).collect()
    }
}
