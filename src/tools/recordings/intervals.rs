//! JSON entries that describe a whole operation with its call and return times, as in Porcupine:
//! `{"ClientId": 0, "Input": {"Op": "put", "Key": "k", "Value": "a"}, "Call": 100, "Output": {}, "Return": 400}`.

use std::collections::BTreeMap;

use checkers::history::{Phase, SourcePosition};
use checkers::value::Value;
use serde_json::Value as Json;
use text::{Diagnostic, Text, text};

use super::calls::{PendingCalls, RawEntry, no_function};
use super::json_lines::{field, missing_field, restore_numeric_keys, value};
use super::parse::Events;

const PROCESS: &[&str] = &["process", "clientid", "client_id", "client"];
const FUNCTION: &[&str] = &["op", "f"];
const CALL: &[&str] = &["call", "start"];
const RETURN: &[&str] = &["return", "end"];
fn entry_hint() -> Text {
    let example = Text::verbatim(r#"{"process": 0, "f": "write", "value": 3, "call": 100, "return": 200}"#);
    text!("an operation looks like {example}; its result goes in `output`")
}

/// In billionths of the file's unit, because times may have fractions.
type Instant = i128;

fn first_field<'j>(json: &'j Json, names: &[&str]) -> Option<&'j Json> {
    names.iter().find_map(|name| field(json, name)).filter(|value| !value.is_null())
}

pub(super) fn is_interval(json: &Json) -> bool {
    field(json, "type").is_none() && first_field(json, CALL).is_some() && first_field(json, PROCESS).is_some()
}

fn instant(json: &Json) -> Option<Instant> {
    const UNIT: i128 = 1_000_000_000;
    json.as_i64().map(|integer| i128::from(integer) * UNIT).or_else(|| Some((json.as_f64()? * UNIT as f64) as i128))
}

/// An operation with its call and return times.
struct Interval {
    process: Value,
    function: Option<std::sync::Arc<str>>,
    key: Option<Value>,
    argument: Option<Value>,
    result: Option<Value>,
    call: Instant,
    returned: Option<Instant>,
    position: SourcePosition,
    number: u32,
}

impl Interval {
    fn read(json: &Json, position: SourcePosition, number: u32) -> Result<Interval, Diagnostic> {
        let error = |message: Text| position.error(message, entry_hint());
        let read = |json: Option<&Json>| json.map(|json| value(json, position)).transpose();
        let time = |names: &[&str]| {
            let field = first_field(json, names);
            field.map(|time| instant(time).ok_or_else(|| error(text!("invalid time {time}")))).transpose()
        };
        let input = first_field(json, &["input"]).filter(|input| input.is_object()).unwrap_or(json);
        let output = first_field(json, &["output"]);
        let process = read(first_field(json, PROCESS))?.ok_or_else(|| error(missing_field("process")))?;
        let call = time(CALL)?.ok_or_else(|| error(missing_field("call")))?;
        let returned = time(RETURN)?;
        if returned.is_some_and(|returned| returned < call) {
            return Err(error(text!("time goes backwards: the operation returns before it is called")));
        }
        let result = match output {
            Some(object @ Json::Object(_)) => first_field(object, &["value"]),
            other => other,
        };
        let function = first_field(input, FUNCTION).or_else(|| first_field(json, FUNCTION)).and_then(Json::as_str);
        Ok(Interval {
            process,
            function: function.map(Into::into),
            key: read(first_field(input, &["key"]))?,
            argument: read(first_field(input, &["value"]))?,
            result: read(result)?,
            call,
            returned,
            position,
            number,
        })
    }
}

/// Splits the operations into events, ordered by time. Operations that meet at one instant are concurrent, unless they belong to
/// the same process.
pub(super) fn parse(objects: &[(Json, SourcePosition)]) -> Result<Events, Diagnostic> {
    let intervals = objects.iter().zip(1..).map(|((json, position), number)| Interval::read(json, *position, number));
    let mut operations = intervals.collect::<Result<Vec<_>, _>>()?;
    operations.sort_by_key(|operation| (operation.call, operation.returned.unwrap_or(Instant::MAX)));
    let mut last: BTreeMap<&Value, (Instant, u32)> = BTreeMap::new();
    // Ties are broken by a rank: first calls, then returns, then the next operations of the processes that returned.
    let mut timeline = Vec::new();
    for operation in &operations {
        let previous = last.get(&operation.process).copied();
        if let Some((Instant::MAX, _)) = previous {
            // The process's previous operation never returned, so it is indeterminate.
            timeline.push(((operation.call, 0), Phase::Info, operation));
        }
        let rank = previous.filter(|(end, _)| *end == operation.call).map_or(1, |(_, rank)| rank + 1);
        timeline.push(((operation.call, rank), Phase::Invoke, operation));
        let end = match operation.returned {
            Some(returned) => (returned, if returned == operation.call { rank + 1 } else { 2 }),
            None => (Instant::MAX, 0),
        };
        if operation.returned.is_some() {
            timeline.push((end, Phase::Ok, operation));
        }
        last.insert(&operation.process, end);
    }
    timeline.sort_by_key(|(at, ..)| *at);
    let (mut events, mut calls) = (Events::default(), PendingCalls::default());
    for (_, phase, operation) in timeline {
        let Interval { process, function, key, argument, result, position, number, .. } = operation;
        let value = if phase == Phase::Invoke { argument } else { result };
        let function = if phase == Phase::Invoke { function.clone() } else { None };
        let (process, key, value) = (process.clone(), key.clone(), value.clone());
        let raw_entry = RawEntry { process, phase, function, key, value, time: None, position: *position };
        events.numbers.push(*number);
        events.entries.push(calls.entry(raw_entry).ok_or_else(|| no_function(*position, entry_hint()))?);
    }
    restore_numeric_keys(&mut events);
    Ok(events)
}
