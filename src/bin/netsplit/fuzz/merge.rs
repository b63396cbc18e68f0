//! `netsplit fuzz --merge`: combines the JSON reports of shards.

use std::collections::BTreeMap;
use std::io;

use serde_json::{Value, json};

use super::{known_problems, sum_counts};
use crate::error::BadInput;
use crate::import::STANDARD_INPUT;
use crate::run::read_text;

/// An error lists at most this many missing shards.
const MAX_LISTED_SHARDS: usize = 10;

/// Returns a report on all seeds, with the violation of the smallest failing seed. A file has one report per line. A
/// shard that was run twice counts once.
///
/// # Errors
/// A line is not a shard's report, the reports are from different commands, or a shard is missing and none of the
/// others found a violation.
pub fn merge(paths: &[String]) -> Result<Value, BadInput> {
    let mut shards: BTreeMap<u64, Value> = BTreeMap::new();
    for path in paths {
        let text = if path == STANDARD_INPUT {
            io::read_to_string(io::stdin()).map_err(|error| BadInput::io("read", path, &error))?
        } else {
            read_text(path)?
        };
        for (line, number) in text.lines().zip(1_u64..).filter(|(line, _)| !line.trim().is_empty()) {
            let place = || format!("{path}:{number}");
            let (index, report) = parse_report(line).ok_or_else(|| {
                BadInput::new(place(), "not the report of a shard", "run each shard with --shard I/N and --json")
            })?;
            let is_other =
                |first: &Value| ["of", "count"].iter().any(|key| first["shard"][key] != report["shard"][key]);
            if shards.values().next().is_some_and(is_other) {
                let hint = "give every shard the same system or file, options, --seeds and N";
                return Err(BadInput::new(place(), "this report is from another command than the earlier ones", hint));
            }
            shards.insert(index, report);
        }
    }
    let Some(first) = shards.values().next() else {
        return Err(BadInput::new("--merge", "the input has no reports", "run each shard with --shard I/N and --json"));
    };
    let violations = shards.values().map(|report| &report["violation"]).filter(|violation| !violation.is_null());
    let violation = violations.min_by_key(|violation| violation["seed"].as_u64());
    let count = first["shard"]["count"].as_u64().unwrap_or_default();
    if violation.is_none() && (shards.len() as u64) < count {
        let missing = (0..count).filter(|index| !shards.contains_key(index)).take(MAX_LISTED_SHARDS);
        let missing: Vec<String> = missing.map(|index| format!("--shard {index}/{count}")).collect();
        let message = format!("only {} of {count} shards have a report", shards.len());
        return Err(BadInput::new("--merge", message, format!("add the reports of {}", missing.join(", "))));
    }
    let total = |key: &str| shards.values().filter_map(|report| report[key].as_u64()).fold(0, u64::saturating_add);
    let seconds: f64 = shards.values().filter_map(|report| report["seconds"].as_f64()).sum();
    Ok(json!({
        "system": first["system"], "flaw": first["flaw"], "runs": total("runs"), "counted": total("counted"),
        "events": total("events"), "seconds": seconds, "violation": violation,
        "known_problems": shards.values().map(known_problems).reduce(sum_counts),
    }))
}

/// Returns a shard's index and its report.
fn parse_report(line: &str) -> Option<(u64, Value)> {
    let report: Value = serde_json::from_str(line).ok()?;
    let index = report["shard"]["index"].as_u64()?;
    let violation = report.get("violation")?;
    let is_valid = index < report["shard"]["count"].as_u64()?
        && report["runs"].is_u64()
        && report["counted"].is_u64()
        && (violation.is_null() || violation["seed"].is_u64());
    is_valid.then_some((index, report))
}
