//! Histories in JSON: one object per line, an array of objects, or the `"history"` of a larger object.

use std::collections::{BTreeMap, BTreeSet};

use checkers::history::{Phase, SourcePosition};
use checkers::value::Value;
use serde_json::Value as Json;
use serde_json::value::RawValue;
use text::{Diagnostic, Text, text};

use super::calls::{PendingCalls, RawEntry, no_function};
use super::edn::is_nemesis;
use super::intervals;
use super::nemesis::{self, NemesisEvent};
use super::parse::Events;

fn line_hint() -> Text {
    let example = Text::verbatim(r#"{"process": 0, "type": "invoke", "f": "write", "value": 3}"#);
    text!("a line looks like {example}; `type` is invoke, ok, fail or info")
}

pub(super) fn missing_field(name: &str) -> Text {
    text!("missing field `{name}`", name = Text::verbatim(name))
}

/// Each object with its position.
type Objects = Vec<(Json, SourcePosition)>;

fn syntax_error(error: &serde_json::Error, start: SourcePosition) -> Diagnostic {
    let column = error.column() as u32;
    let column = if error.line() == 1 { start.column - 1 + column } else { column };
    let position = SourcePosition { line: start.line + error.line() as u32 - 1, column, entry: 0 };
    let message = if error.is_eof() { "unexpected end of input" } else { "invalid JSON" };
    position.error(message, line_hint())
}

fn by_line(text: &str) -> Result<Objects, Diagnostic> {
    let mut objects = Objects::new();
    for (line, number) in text.lines().zip(1..).filter(|(line, _)| !line.trim().is_empty()) {
        let position = SourcePosition { line: number, ..SourcePosition::START };
        match serde_json::from_str(line) {
            Ok(json) => objects.push((json, position)),
            Err(_) if nemesis::is_nemesis(line) => {}
            Err(error) => return Err(syntax_error(&error, position)),
        }
    }
    Ok(objects)
}

/// Parses objects separated by whitespace, commas or brackets. `place` is the position of `text` in the file.
fn concatenated(text: &str, mut position: SourcePosition) -> Result<Objects, Diagnostic> {
    let (mut objects, mut rest) = (Objects::new(), text);
    loop {
        let next = rest.trim_start_matches(|c: char| c.is_whitespace() || [',', '[', ']'].contains(&c));
        position = position.after(&rest[..rest.len() - next.len()]);
        let mut stream = serde_json::Deserializer::from_str(next).into_iter();
        match stream.next() {
            None => return Ok(objects),
            Some(Ok(json)) => objects.push((json, position)),
            Some(Err(error)) => return Err(syntax_error(&error, position)),
        }
        let consumed = stream.byte_offset();
        position = position.after(&next[..consumed]);
        rest = &next[consumed..];
    }
}

/// The array in `{"history": [ … ]}`; other fields are ignored.
fn nested_history(text: &str) -> Option<&str> {
    const NAMES: [&str; 4] = ["history", "operations", "events", "entries"];
    let object: BTreeMap<String, &RawValue> =
        serde_json::Deserializer::from_str(text.trim_start()).into_iter().next()?.ok()?;
    let list = NAMES.iter().find_map(|name| object.get(*name))?.get();
    (!object.contains_key("process") && list.starts_with('[')).then_some(list)
}

fn objects(text: &str) -> Result<Objects, Diagnostic> {
    if let Some(list) = nested_history(text) {
        let before = &text[..list.as_ptr() as usize - text.as_ptr() as usize];
        return concatenated(list, SourcePosition::START.after(before));
    }
    let first = text.lines().map(str::trim).find(|line| !line.is_empty()).unwrap_or_default();
    let is_multiline = first.starts_with('[') || first == "{" || first.starts_with('{') && first.ends_with(',');
    if is_multiline { concatenated(text, SourcePosition::START) } else { by_line(text) }
}

/// Looks up a field, ignoring case.
pub(super) fn field<'j>(json: &'j Json, name: &str) -> Option<&'j Json> {
    json.get(name).or_else(|| {
        json.as_object()?.iter().find(|(other, _)| other.eq_ignore_ascii_case(name)).map(|(_, value)| value)
    })
}

/// Sorts by "index" if every object has a distinct one.
fn sort_by_index(objects: &mut Objects) {
    let index = |(json, _): &(Json, SourcePosition)| field(json, "index").and_then(Json::as_i64);
    let numbers: BTreeSet<i64> = objects.iter().filter_map(index).collect();
    if numbers.len() == objects.len() {
        objects.sort_by_key(index);
    }
}

pub(super) fn parse(text: &str) -> Result<Events, Diagnostic> {
    let mut objects = objects(text)?;
    // A metadata object may precede the history.
    let is_header = |json: &Json| {
        let is_entry = ["process", "type", "f"].into_iter().any(|name| field(json, name).is_some());
        json.is_object() && !is_entry && !intervals::is_interval(json)
    };
    if objects.len() > 1 && is_header(&objects[0].0) {
        objects.remove(0);
    }
    if objects.first().is_some_and(|(json, _)| intervals::is_interval(json)) {
        return intervals::parse(&objects);
    }
    sort_by_index(&mut objects);
    let mut events = Events::default();
    let mut calls = PendingCalls::default();
    let mut now = None;
    for ((json, position), number) in objects.iter().zip(1..) {
        let (field, position) = (|name: &str| field(json, name), *position);
        let missing = |name: &str| position.error(missing_field(name), line_hint());
        let read = |json: &Json| value(json, position);
        let process = read(field("process").ok_or_else(|| missing("process"))?)?;
        if is_nemesis(&process) {
            let function =
                field("f").map(|function| function.as_str().map_or_else(|| function.to_string(), str::to_owned));
            let (value, at) = (field("value").map_or(Ok(Value::Nil), read)?, events.entries.len() as u32);
            events.nemesis_events.extend(function.map(|function| NemesisEvent {
                function,
                value,
                at,
                line: position.line,
            }));
            continue;
        }
        let phase = field("type").and_then(Json::as_str).ok_or_else(|| missing("type"))?;
        let phase = Phase::from_name(phase.trim().trim_start_matches(':'))
            .ok_or_else(|| position.error(text!("unknown type `{phase}`"), line_hint()))?;
        let function = field("f").and_then(Json::as_str).map(|function| function.trim().trim_start_matches(':').into());
        let (key, payload) = (field("key").map(read).transpose()?, field("value").map(read).transpose()?);
        let time = if field("index").is_some() { None } else { field("time").and_then(Json::as_i64) };
        if let (Some(before), Some(time)) = (now, time)
            && time < before
        {
            let message = text!("time goes backwards, from {before} to {time}");
            let hint = "lines must be in chronological order; if the clocks differ, number the lines with `index`";
            return Err(position.error(message, hint));
        }
        now = time.or(now);
        let raw_entry = RawEntry { process, phase, function, key, value: payload, time, position };
        events.numbers.push(number);
        events.entries.push(calls.entry(raw_entry).ok_or_else(|| no_function(position, line_hint()))?);
    }
    restore_numeric_keys(&mut events);
    Ok(events)
}

/// JSON keys are strings, so the key in `{"1": 50}` becomes the number 1, unless the history has "1" as a value.
pub(super) fn restore_numeric_keys(events: &mut Events) {
    let mut strings = BTreeSet::new();
    events.entries.iter().for_each(|entry| collect_numeric_strings(&entry.value, &mut strings));
    let renamed: Vec<Option<Value>> =
        events.entries.iter().map(|entry| with_numeric_keys(&entry.value, &strings)).collect();
    for (entry, renamed) in events.entries.iter_mut().zip(renamed) {
        entry.value = renamed.unwrap_or_else(|| entry.value.clone());
    }
}

fn collect_numeric_strings(value: &Value, strings: &mut BTreeSet<Value>) {
    match value {
        Value::Text(text) if parse_integer(text).is_some() => drop(strings.insert(value.clone())),
        Value::List(items) => items.iter().for_each(|item| collect_numeric_strings(item, strings)),
        Value::Map(pairs) => pairs.iter().for_each(|(_, value)| collect_numeric_strings(value, strings)),
        _ => {}
    }
}

/// Parses an integer in canonical form: not "01" or "+1".
fn parse_integer(text: &str) -> Option<i64> {
    text.parse().ok().filter(|number: &i64| number.to_string() == text)
}

/// Returns `None` if the value contains no map.
fn with_numeric_keys(value: &Value, strings: &BTreeSet<Value>) -> Option<Value> {
    let inside = |value: &Value| with_numeric_keys(value, strings);
    match value {
        Value::List(items) => {
            let changed: Vec<Option<Value>> = items.iter().map(inside).collect();
            let items = || items.iter().zip(&changed).map(|(item, new)| new.clone().unwrap_or_else(|| item.clone()));
            changed.iter().any(Option::is_some).then(|| Value::list(items()))
        }
        Value::Map(pairs) => Some(Value::map(pairs.iter().map(|(name, value)| {
            let number = name.as_name().and_then(parse_integer).filter(|_| !strings.contains(name));
            (number.map_or_else(|| name.clone(), Value::Int), inside(value).unwrap_or_else(|| value.clone()))
        }))),
        _ => None,
    }
}

/// 2^53: from here on, an f64 cannot represent every integer.
const MAX_EXACT_INTEGER: f64 = 9_007_199_254_740_992.0;

pub(super) fn value(json: &Json, position: SourcePosition) -> Result<Value, Diagnostic> {
    Ok(match json {
        Json::Null => Value::Nil,
        Json::Bool(boolean) => Value::Bool(*boolean),
        Json::Number(number)
            if number.is_f64() && number.as_f64().is_some_and(|number| number.abs() >= MAX_EXACT_INTEGER) =>
        {
            let message = text!("{number} cannot be represented exactly");
            return Err(position.error(message, "quote numbers that exceed 64 bits"));
        }
        Json::Number(number) => {
            // Some tools write 50 as 50.0.
            let integer = || number.as_f64().filter(|number| number.fract() == 0.0 && number.abs() < MAX_EXACT_INTEGER);
            let integer = number.as_i64().or_else(|| integer().map(|number| number as i64));
            integer.map_or_else(|| Value::Symbol(number.to_string().into()), Value::Int)
        }
        Json::String(text) => Value::text(text),
        Json::Array(items) => {
            Value::list(items.iter().map(|item| value(item, position)).collect::<Result<Vec<_>, _>>()?)
        }
        Json::Object(fields) => {
            let fields = fields.iter().map(|(name, field)| Ok((Value::text(name), value(field, position)?)));
            Value::map(fields.collect::<Result<Vec<_>, Diagnostic>>()?)
        }
    })
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn spelling_variants_parse_the_same() {
        let plain = r#"{"process": 0, "type": "ok", "f": "write", "value": 50}"#;
        let call = plain.replace("ok", "invoke") + "\n";
        let read = |text: &str| parse(text).expect(text).entries;
        let expected = read(&(call.clone() + plain));
        for (from, to) in [("50", "50.0"), ("\"ok\"", "\" ok \""), ("\"write\"", "\"write \""), ("\"ok\"", "\":OK\"")] {
            assert_eq!(read(&(call.clone() + &plain.replace(from, to))), expected, "{to}");
        }
        assert_ne!(read(&(call + &plain.replace("50", "50.5"))), expected);
    }
}
