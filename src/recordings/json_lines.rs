//! An object a line; or all of them in one list, or on several lines each, or as the `"history"` of something larger.

use std::collections::{BTreeMap, BTreeSet};

use checkers::history::{Complaint, Phase, Place};
use checkers::value::Value;
use serde_json::Value as Json;
use serde_json::value::RawValue;
use text::{Text, text};

use super::Lines;
use super::calls::{Calls, Draft, no_function};
use super::edn::is_nemesis;
use super::intervals;
use super::nemesis::{self, Deed};

fn line_hint() -> Text {
    let example = Text::verbatim(r#"{"process": 0, "type": "invoke", "f": "write", "value": 3}"#);
    text!("a line looks like {example}; `type` is invoke, ok, fail or info")
}

pub(super) fn missing_field(name: &str) -> Text {
    text!("missing field `{name}`", name = Text::verbatim(name))
}

/// Each object, and where it begins.
type Objects = Vec<(Json, Place)>;

fn no_json(error: &serde_json::Error, begins: Place) -> Complaint {
    let column = error.column() as u32;
    let column = if error.line() == 1 { begins.column - 1 + column } else { column };
    let place = Place { line: begins.line + error.line() as u32 - 1, column, entry: 0 };
    let message = if error.is_eof() { "unexpected end of input" } else { "invalid JSON" };
    Complaint::new(place, message, line_hint())
}

fn by_line(text: &str) -> Result<Objects, Complaint> {
    let mut objects = Objects::new();
    for (line, number) in text.lines().zip(1..).filter(|(line, _)| !line.trim().is_empty()) {
        let place = Place { line: number, ..Place::BEGINNING };
        match serde_json::from_str(line) {
            Ok(json) => objects.push((json, place)),
            Err(_) if nemesis::is_nemesis(line) => {}
            Err(error) => return Err(no_json(&error, place)),
        }
    }
    Ok(objects)
}

/// Objects with anything that separates them in between, in a text that begins at this place.
fn one_after_the_other(text: &str, mut place: Place) -> Result<Objects, Complaint> {
    let (mut objects, mut rest) = (Objects::new(), text);
    loop {
        let next = rest.trim_start_matches(|c: char| c.is_whitespace() || [',', '[', ']'].contains(&c));
        place = place.after(&rest[..rest.len() - next.len()]);
        let mut stream = serde_json::Deserializer::from_str(next).into_iter();
        match stream.next() {
            None => return Ok(objects),
            Some(Ok(json)) => objects.push((json, place)),
            Some(Err(error)) => return Err(no_json(&error, place)),
        }
        let passed = stream.byte_offset();
        place = place.after(&next[..passed]);
        rest = &next[passed..];
    }
}

/// The list of `{"history": [ … ]}`, whatever else is in there.
fn within(text: &str) -> Option<&str> {
    const NAMES: [&str; 4] = ["history", "operations", "events", "entries"];
    let whole: BTreeMap<String, &RawValue> =
        serde_json::Deserializer::from_str(text.trim_start()).into_iter().next()?.ok()?;
    let list = NAMES.iter().find_map(|name| whole.get(*name))?.get();
    (!whole.contains_key("process") && list.starts_with('[')).then_some(list)
}

fn objects(text: &str) -> Result<Objects, Complaint> {
    if let Some(list) = within(text) {
        let before = &text[..list.as_ptr() as usize - text.as_ptr() as usize];
        return one_after_the_other(list, Place::BEGINNING.after(before));
    }
    let first = text.lines().map(str::trim).find(|line| !line.is_empty()).unwrap_or_default();
    let is_whole = first.starts_with('[') || first == "{" || first.starts_with('{') && first.ends_with(',');
    if is_whole { one_after_the_other(text, Place::BEGINNING) } else { by_line(text) }
}

/// What is under a name, in whichever case that is written.
pub(super) fn field<'j>(json: &'j Json, name: &str) -> Option<&'j Json> {
    json.get(name).or_else(|| {
        json.as_object()?.iter().find(|(other, _)| other.eq_ignore_ascii_case(name)).map(|(_, value)| value)
    })
}

/// Where all have a number of their own, that is their order.
fn sort_by_index(objects: &mut Objects) {
    let index = |(json, _): &(Json, Place)| field(json, "index").and_then(Json::as_i64);
    let numbers: BTreeSet<i64> = objects.iter().filter_map(index).collect();
    if numbers.len() == objects.len() {
        objects.sort_by_key(index);
    }
}

/// What clients and nemesis did.
pub(super) fn lines(text: &str) -> Result<Lines, Complaint> {
    let mut objects = objects(text)?;
    // It tells of the test.
    let is_header = |json: &Json| {
        let tells = ["process", "type", "f"].into_iter().any(|name| field(json, name).is_some());
        json.is_object() && !tells && !intervals::is_whole(json)
    };
    if objects.len() > 1 && is_header(&objects[0].0) {
        objects.remove(0);
    }
    if objects.first().is_some_and(|(json, _)| intervals::is_whole(json)) {
        return intervals::lines(&objects);
    }
    sort_by_index(&mut objects);
    let mut lines = Lines::default();
    let mut calls = Calls::default();
    let mut now = None;
    for ((json, place), number) in objects.iter().zip(1..) {
        let (field, place) = (|name: &str| field(json, name), *place);
        let missing = |name: &str| Complaint::new(place, missing_field(name), line_hint());
        let read = |json: &Json| value(json, place);
        let process = read(field("process").ok_or_else(|| missing("process"))?)?;
        if is_nemesis(&process) {
            let function =
                field("f").map(|function| function.as_str().map_or_else(|| function.to_string(), str::to_owned));
            let (value, at) = (field("value").map_or(Ok(Value::Nil), read)?, lines.entries.len() as u32);
            lines.deeds.extend(function.map(|function| Deed { function, value, at, line: place.line }));
            continue;
        }
        let phase = field("type").and_then(Json::as_str).ok_or_else(|| missing("type"))?;
        let phase = Phase::named(phase.trim().trim_start_matches(':'))
            .ok_or_else(|| Complaint::new(place, text!("unknown type `{phase}`"), line_hint()))?;
        let function = field("f").and_then(Json::as_str).map(|function| function.trim().trim_start_matches(':').into());
        let (key, said) = (field("key").map(read).transpose()?, field("value").map(read).transpose()?);
        let time = if field("index").is_some() { None } else { field("time").and_then(Json::as_i64) };
        if let (Some(before), Some(time)) = (now, time)
            && time < before
        {
            let message = text!("time goes backwards, from {before} to {time}");
            let hint = "lines must be in chronological order; if the clocks differ, number the lines with `index`";
            return Err(Complaint::new(place, message, hint));
        }
        now = time.or(now);
        let draft = Draft { process, phase, function, key, value: said, time, place };
        lines.numbers.push(number);
        lines.entries.push(calls.entry(draft).ok_or_else(|| no_function(place, line_hint()))?);
    }
    name_by_numbers(&mut lines);
    Ok(lines)
}

/// JSON has no numbers as names: `{"1": 50}` is about 1, unless the history has a text "1" elsewhere.
pub(super) fn name_by_numbers(lines: &mut Lines) {
    let mut texts = BTreeSet::new();
    lines.entries.iter().for_each(|entry| collect_texts(&entry.value, &mut texts));
    let renamed: Vec<Option<Value>> = lines.entries.iter().map(|entry| with_numbers(&entry.value, &texts)).collect();
    for (entry, renamed) in lines.entries.iter_mut().zip(renamed) {
        entry.value = renamed.unwrap_or_else(|| entry.value.clone());
    }
}

fn collect_texts(value: &Value, texts: &mut BTreeSet<Value>) {
    match value {
        Value::Text(text) if whole(text).is_some() => drop(texts.insert(value.clone())),
        Value::List(items) => items.iter().for_each(|item| collect_texts(item, texts)),
        Value::Map(pairs) => pairs.iter().for_each(|(_, value)| collect_texts(value, texts)),
        _ => {}
    }
}

/// A number as JSON would write it.
fn whole(text: &str) -> Option<i64> {
    text.parse().ok().filter(|number: &i64| number.to_string() == text)
}

/// None where nothing changes.
fn with_numbers(value: &Value, texts: &BTreeSet<Value>) -> Option<Value> {
    let inside = |value: &Value| with_numbers(value, texts);
    match value {
        Value::List(items) => {
            let changed: Vec<Option<Value>> = items.iter().map(inside).collect();
            let items = || items.iter().zip(&changed).map(|(item, new)| new.clone().unwrap_or_else(|| item.clone()));
            changed.iter().any(Option::is_some).then(|| Value::list(items()))
        }
        Value::Map(pairs) => Some(Value::map(pairs.iter().map(|(name, value)| {
            let number = name.as_name().and_then(whole).filter(|_| !texts.contains(name));
            (number.map_or_else(|| name.clone(), Value::Int), inside(value).unwrap_or_else(|| value.clone()))
        }))),
        _ => None,
    }
}

/// From here on not every whole number is a floating-point number.
const WHOLE: f64 = 9_007_199_254_740_992.0;

pub(super) fn value(json: &Json, place: Place) -> Result<Value, Complaint> {
    Ok(match json {
        Json::Null => Value::Nil,
        Json::Bool(truth) => Value::Bool(*truth),
        Json::Number(number) if number.is_f64() && number.as_f64().is_some_and(|number| number.abs() >= WHOLE) => {
            let message = text!("{number} cannot be represented exactly");
            return Err(Complaint::new(place, message, "quote numbers that exceed 64 bits"));
        }
        Json::Number(number) => {
            // Some tools write 50 as 50.0.
            let whole = || number.as_f64().filter(|number| number.fract() == 0.0 && number.abs() < WHOLE);
            let whole = number.as_i64().or_else(|| whole().map(|number| number as i64));
            whole.map_or_else(|| Value::Word(number.to_string().into()), Value::Int)
        }
        Json::String(text) => Value::text(text),
        Json::Array(items) => Value::list(items.iter().map(|item| value(item, place)).collect::<Result<Vec<_>, _>>()?),
        Json::Object(fields) => {
            let fields = fields.iter().map(|(name, field)| Ok((Value::text(name), value(field, place)?)));
            Value::map(fields.collect::<Result<Vec<_>, Complaint>>()?)
        }
    })
}

#[cfg(test)]
mod tests {
    use super::lines;

    #[test]
    fn what_tools_add_says_nothing() {
        let plain = r#"{"process": 0, "type": "ok", "f": "write", "value": 50}"#;
        let call = plain.replace("ok", "invoke") + "\n";
        let read = |text: &str| lines(text).map(|lines| format!("{:?}", lines.entries)).expect(text);
        let expected = read(&(call.clone() + plain));
        for (from, to) in [("50", "50.0"), ("\"ok\"", "\" ok \""), ("\"write\"", "\"write \""), ("\"ok\"", "\":OK\"")] {
            assert_eq!(read(&(call.clone() + &plain.replace(from, to))), expected, "{to}");
        }
        assert_ne!(read(&(call + &plain.replace("50", "50.5"))), expected);
    }
}
