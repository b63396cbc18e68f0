//! `netsplit trace`: prints every event of a run, as text or in the format of another tool.

use std::io::{self, BufWriter, Write};
use std::process::ExitCode;

use clap::ValueEnum;
use engine::system::RecordOptions;
use serde_json::{Map, Value, json};
use worker_api::{TraceKind, TraceLine};

use crate::error::BadInput;
use crate::millis;
use crate::run::RunArgs;

/// Added to event numbers, so that all timestamps have the same number of digits.
const TIMESTAMP_BASE: u64 = 1_000_000_000;
const TLA_OPTION: &str = "tla=on";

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
        // The specification has no PreVote or CheckQuorum.
        run.overrides.options.extend([TLA_OPTION, "pre_vote=off", "check_quorum=off"].map(str::to_owned));
    }
    let (playback, _) = run.play(RecordOptions { trace: true, ..RecordOptions::default() }).map_err(|bad| {
        if bad.origin.ends_with(TLA_OPTION) {
            return BadInput::new(&run.script, "the etcd-raft format is only for Raft runs", "try `raft/opening`");
        }
        bad
    })?;
    let name = |line: &TraceLine| playback.engine.node_name(line.node);
    let mut out = BufWriter::new(io::stdout().lock());
    let mut clocks = VectorClocks::default();
    let mut write_event = |line: &TraceLine| match format {
        Format::Text => {
            let TraceLine { number, cause, at, kind, text, .. } = line;
            let (time, word) = (at.time.to_string(), kind.name());
            writeln!(out, "{number:>7} {cause:>7}  {time:<12}  {:<4} {word:<9} {text}", name(line))
        }
        Format::Json => {
            let event = json!({
                "number": line.number, "cause": line.cause, "at_ms": millis(line.at.time.0), "node": name(line),
                "event": line.kind.name(), "says": line.text,
            });
            writeln!(out, "{event}")
        }
        Format::Shiviz => {
            let clock = clocks.tick(line, &name(line));
            writeln!(out, "{} {} {} {}", name(line), Value::Object(clock), line.kind.name(), line.text)
        }
        Format::EtcdRaft if line.kind == TraceKind::Output && line.text.starts_with("{\"name\"") => {
            // Its validation script sorts lines as text, from the second colon on.
            let order = TIMESTAMP_BASE + u64::from(line.number);
            writeln!(
                out,
                "{{\"level\":\"debug\",\"ts\":{order},\"msg\":\"trace\",\"tag\":\"trace\",\"event\":{}}}",
                line.text
            )
        }
        Format::EtcdRaft => Ok(()),
    };
    // A reader that has gone away is not an error.
    let _closed = playback.engine.trace().iter().try_for_each(&mut write_event).and_then(|()| out.flush());
    Ok(ExitCode::SUCCESS)
}

/// Assigns vector clocks to the events of a trace.
#[derive(Default)]
struct VectorClocks {
    /// Each node's name and current clock.
    nodes: Vec<(String, Vec<u32>)>,
    /// The clock of each event so far.
    events: Vec<Vec<u32>>,
}

impl VectorClocks {
    /// Returns the clock of the next event, which follows its cause and its node's earlier events.
    fn tick(&mut self, line: &TraceLine, name: &str) -> Map<String, Value> {
        let index = self.nodes.iter().position(|(other, _)| other == name).unwrap_or_else(|| {
            self.nodes.push((name.to_owned(), Vec::new()));
            self.nodes.len() - 1
        });
        let mut clock = self.nodes[index].1.clone();
        let cause = (line.cause as usize).checked_sub(1).and_then(|cause| self.events.get(cause));
        clock.resize(clock.len().max(cause.map_or(0, Vec::len)).max(index + 1), 0);
        for (own, inherited) in clock.iter_mut().zip(cause.into_iter().flatten()) {
            *own = (*own).max(*inherited);
        }
        clock[index] += 1;
        self.nodes[index].1.clone_from(&clock);
        self.events.push(clock.clone());
        let nonzero = self.nodes.iter().zip(clock).filter(|(_, count)| *count > 0);
        nonzero.map(|((name, _), count)| (name.clone(), count.into())).collect()
    }
}
