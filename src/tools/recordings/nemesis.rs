//! Derives faults from the entries of the process `nemesis`. They are not checked, so a malformed one is skipped.

use checkers::history::EventNumber;
use checkers::value::Value;

/// An entry of the nemesis.
#[derive(Clone, Debug)]
pub(crate) struct NemesisEvent {
    pub function: String,
    pub value: Value,
    /// The number of client events before it.
    pub at: EventNumber,
    pub line: u32,
}

/// A fault, and the part of the history during which it was active.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The nemesis's function and value.
    pub description: String,
    pub line: u32,
    /// The numbers of client events before its start and before its end; `to` is `None` if it never ended.
    pub from: EventNumber,
    pub to: Option<EventNumber>,
}

/// Each word that ends a fault, with the words that start such a fault. A fault without any of them is instantaneous.
const ENDS: &[(&str, &[&str])] = &[
    ("stop", &["start"]),
    ("heal", &["start", "partition", "split", "cut", "isolate"]),
    ("resume", &["pause", "suspend"]),
    ("start", KILLS),
    ("restart", KILLS),
    ("recover", KILLS),
    ("fast", &["slow"]),
    ("reset", &["bump", "strobe", "skew"]),
];
const KILLS: &[&str] = &["kill", "crash"];
const MAX_DESCRIPTION_CHARS: usize = 160;

/// Whether the text of a malformed entry is the nemesis's.
pub(super) fn is_nemesis(text: &str) -> bool {
    let names_nemesis =
        |rest: &str| rest.trim_start_matches(|char: char| !char.is_alphanumeric()).starts_with("nemesis");
    text.split("process").skip(1).any(names_nemesis)
}

/// Pairs the events that start faults with those that end them.
pub(super) fn faults(events: &[NemesisEvent]) -> Vec<Fault> {
    // In a history with kills, `start` is a restart; otherwise it starts a fault.
    let restarts = events.iter().any(|event| has_any_word(&event.function, KILLS));
    let mut faults: Vec<Fault> = Vec::new();
    let mut open: Vec<(usize, &NemesisEvent)> = Vec::new();
    let mut events = events.iter().peekable();
    while let Some(event) = events.next() {
        // Jepsen usually logs each action twice: its invocation and its result.
        let completion = events.next_if(|next| next.function == event.function).unwrap_or(event);
        if let Some(end) = FaultEnd::of(&event.function, restarts) {
            let same = |start: &NemesisEvent| end.ends(&start.function) && start.value == event.value;
            let has_matching_value = !event.value.is_nil() && open.iter().any(|(_, start)| same(start));
            open.retain(|&(fault, start)| {
                let ends = if has_matching_value { same(start) } else { end.ends(&start.function) };
                if ends {
                    faults[fault].to = Some(completion.at);
                }
                !ends
            });
            continue;
        }
        let lasts = ENDS.iter().any(|(_, starts)| has_any_word(&event.function, starts));
        if lasts {
            open.push((faults.len(), event));
        }
        let to = (!lasts).then_some(completion.at);
        faults.push(Fault { description: describe(event, completion), line: event.line, from: event.at, to });
    }
    faults
}

struct FaultEnd<'f> {
    starts: &'static [&'static str],
    /// The other words of its name, which the fault must have too: `partition` in `stop-partition`.
    rest: Vec<&'f str>,
}

impl FaultEnd<'_> {
    fn of(function: &str, restarts: bool) -> Option<FaultEnd<'_>> {
        let is_end = |name: &str| name != "start" || restarts && function == "start";
        let (end, starts) =
            name_words(function).find_map(|name| ENDS.iter().find(|(end, _)| *end == name && is_end(end)))?;
        Some(FaultEnd { starts, rest: name_words(function).filter(|name| name != end).collect() })
    }

    fn ends(&self, function: &str) -> bool {
        self.rest.iter().all(|name| has_any_word(function, &[name]))
            && (!self.rest.is_empty() || has_any_word(function, self.starts))
    }
}

fn name_words(function: &str) -> impl Iterator<Item = &str> {
    function.split(|char: char| !char.is_alphanumeric()).filter(|name| !name.is_empty())
}

fn has_any_word(function: &str, of: &[&str]) -> bool {
    name_words(function).any(|name| of.contains(&name))
}

fn describe(event: &NemesisEvent, completion: &NemesisEvent) -> String {
    let value = if completion.value.is_nil() { &event.value } else { &completion.value };
    let description = match value {
        Value::Nil => event.function.clone(),
        Value::Text(text) => format!("{} {text}", event.function),
        value => format!("{} {value}", event.function),
    };
    match description.char_indices().nth(MAX_DESCRIPTION_CHARS) {
        Some((end, _)) => format!("{} …", &description[..end]),
        None => description,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Events are written `function` or `function value`, with one client event between any two.
    fn faults_of(events: &[&str]) -> Vec<(String, u32, Option<u32>)> {
        let event = |(at, event): (u32, &&str)| {
            let (function, value) = event.split_once(' ').map_or((*event, Value::Nil), |(f, v)| (f, Value::text(v)));
            NemesisEvent { function: function.to_owned(), value, at, line: at + 1 }
        };
        let events: Vec<NemesisEvent> = (0..).zip(events).map(event).collect();
        faults(&events).into_iter().map(|fault| (fault.description, fault.from, fault.to)).collect()
    }

    #[test]
    fn starts_are_paired_with_ends() {
        type Expected = &'static [(&'static str, u32, Option<u32>)];
        let table: [(&[&str], Expected); 11] = [
            (&[], &[]),
            // Each action is logged twice.
            (&["start", "start Cut off n1", "stop", "stop whole"], &[("start Cut off n1", 0, Some(3))]),
            (&["start", "stop", "start"], &[("start", 0, Some(1)), ("start", 2, None)]),
            (&["stop", "heal", "resume"], &[]),
            (
                &["start-partition", "kill", "start", "stop-partition"],
                &[("start-partition", 0, Some(3)), ("kill", 1, Some(2))],
            ),
            (&["partition n1", "stop-kill", "heal"], &[("partition n1", 0, Some(2))]),
            (&["kill n1", "pause n2", "resume", "restart"], &[("kill n1", 0, Some(3)), ("pause n2", 1, Some(2))]),
            // The value selects which kill ends.
            (
                &["kill n1", "bump-clock", "kill n2", "start n1"],
                &[("kill n1", 0, Some(3)), ("bump-clock", 1, None), ("kill n2", 2, None)],
            ),
            (
                &["bump-clock", "strobe-clock", "reset-clock"],
                &[("bump-clock", 0, Some(2)), ("strobe-clock", 1, Some(2))],
            ),
            // Faults that have no ending word are instantaneous.
            (
                &["truncate-file", "truncate-file n3", "leave"],
                &[("truncate-file n3", 0, Some(1)), ("leave", 2, Some(2))],
            ),
            (&["--", "start-"], &[("--", 0, Some(0)), ("start-", 1, None)]),
        ];
        for (events, expected) in table {
            let expected: Vec<_> =
                expected.iter().map(|&(description, from, to)| (description.to_owned(), from, to)).collect();
            assert_eq!(faults_of(events), expected, "{events:?}");
        }
        assert!(faults_of(&[&format!("start {}", "é".repeat(300))])[0].0.chars().count() < 170);
    }

    #[test]
    fn malformed_nemesis_entries_are_recognised() {
        for line in [r#"{"process": "nemesis", x"#, "{:type :info :process :nemesis :f", "{:process nemesis-2"] {
            assert!(is_nemesis(line), "{line}");
        }
        for line in [r#"{"process": 1, "value": "nemesis"}"#, "{:process 0", "nemesis"] {
            assert!(!is_nemesis(line), "{line}");
        }
    }
}
