//! Entries that tell a whole operation, with the times of its call and its return, as Porcupine's operations do:
//! `{"ClientId": 0, "Input": {"Op": "put", "Key": "k", "Value": "a"}, "Call": 100, "Output": {}, "Return": 400}`.

use std::collections::BTreeMap;

use checkers::history::{Complaint, Phase, Place};
use checkers::value::Value;
use serde_json::Value as Json;
use text::{Text, text};

use super::Lines;
use super::calls::{Calls, Draft, no_function};
use super::json_lines::{field, missing_field, name_by_numbers, value};

const PROCESS: &[&str] = &["process", "clientid", "client_id", "client"];
const FUNCTION: &[&str] = &["op", "f"];
const CALL: &[&str] = &["call", "start"];
const RETURN: &[&str] = &["return", "end"];
fn entry_hint() -> Text {
    let example = Text::verbatim(r#"{"process": 0, "f": "write", "value": 3, "call": 100, "return": 200}"#);
    text!("an operation looks like {example}; its result goes in `output`")
}

/// Billionths of the recorder's unit: times may have fractions.
type Instant = i128;

fn any<'j>(json: &'j Json, names: &[&str]) -> Option<&'j Json> {
    names.iter().find_map(|name| field(json, name)).filter(|value| !value.is_null())
}

pub(super) fn is_whole(json: &Json) -> bool {
    field(json, "type").is_none() && any(json, CALL).is_some() && any(json, PROCESS).is_some()
}

fn instant(json: &Json) -> Option<Instant> {
    const UNIT: i128 = 1_000_000_000;
    json.as_i64().map(|whole| i128::from(whole) * UNIT).or_else(|| Some((json.as_f64()? * UNIT as f64) as i128))
}

/// An operation, and between which instants it was under way.
struct Whole {
    process: Value,
    function: Option<std::sync::Arc<str>>,
    key: Option<Value>,
    asked: Option<Value>,
    answered: Option<Value>,
    call: Instant,
    returned: Option<Instant>,
    place: Place,
    number: u32,
}

impl Whole {
    fn read(json: &Json, place: Place, number: u32) -> Result<Whole, Complaint> {
        let wrong = |message: Text| Complaint::new(place, message, entry_hint());
        let read = |json: Option<&Json>| json.map(|json| value(json, place)).transpose();
        let time = |names: &[&str]| {
            let said = any(json, names);
            said.map(|time| instant(time).ok_or_else(|| wrong(text!("invalid time {time}")))).transpose()
        };
        let input = any(json, &["input"]).filter(|input| input.is_object()).unwrap_or(json);
        let output = any(json, &["output"]);
        let process = read(any(json, PROCESS))?.ok_or_else(|| wrong(missing_field("process")))?;
        let call = time(CALL)?.ok_or_else(|| wrong(missing_field("call")))?;
        let returned = time(RETURN)?;
        if returned.is_some_and(|returned| returned < call) {
            return Err(wrong(text!("time goes backwards: the operation returns before it is called")));
        }
        let answer = match output {
            Some(object @ Json::Object(_)) => any(object, &["value"]),
            other => other,
        };
        let function = any(input, FUNCTION).or_else(|| any(json, FUNCTION)).and_then(Json::as_str);
        Ok(Whole {
            process,
            function: function.map(Into::into),
            key: read(any(input, &["key"]))?,
            asked: read(any(input, &["value"]))?,
            answered: read(answer)?,
            call,
            returned,
            place,
            number,
        })
    }
}

/// Their calls and returns, in the order of their times. What happened in one instant overlaps, save what one process did.
pub(super) fn lines(objects: &[(Json, Place)]) -> Result<Lines, Complaint> {
    let whole = objects.iter().zip(1..).map(|((json, place), number)| Whole::read(json, *place, number));
    let mut operations = whole.collect::<Result<Vec<_>, _>>()?;
    operations.sort_by_key(|operation| (operation.call, operation.returned.unwrap_or(Instant::MAX)));
    let mut last: BTreeMap<&Value, (Instant, u32)> = BTreeMap::new();
    // An instant has turns: first calls, then returns, then what their processes did next.
    let mut events = Vec::new();
    for operation in &operations {
        let before = last.get(&operation.process).copied();
        if let Some((Instant::MAX, _)) = before {
            // Nobody knows what became of it, and its process went on.
            events.push(((operation.call, 0), Phase::Info, operation));
        }
        let turn = before.filter(|(end, _)| *end == operation.call).map_or(1, |(_, turn)| turn + 1);
        events.push(((operation.call, turn), Phase::Invoke, operation));
        let end = match operation.returned {
            Some(returned) => (returned, if returned == operation.call { turn + 1 } else { 2 }),
            None => (Instant::MAX, 0),
        };
        if operation.returned.is_some() {
            events.push((end, Phase::Ok, operation));
        }
        last.insert(&operation.process, end);
    }
    events.sort_by_key(|(at, ..)| *at);
    let (mut lines, mut calls) = (Lines::default(), Calls::default());
    for (_, phase, operation) in events {
        let Whole { process, function, key, asked, answered, place, number, .. } = operation;
        let value = if phase == Phase::Invoke { asked } else { answered };
        let function = if phase == Phase::Invoke { function.clone() } else { None };
        let (process, key, value) = (process.clone(), key.clone(), value.clone());
        let draft = Draft { process, phase, function, key, value, time: None, place: *place };
        lines.numbers.push(*number);
        lines.entries.push(calls.entry(draft).ok_or_else(|| no_function(*place, entry_hint()))?);
    }
    name_by_numbers(&mut lines);
    Ok(lines)
}
