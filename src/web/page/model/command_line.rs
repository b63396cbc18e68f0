//! Interprets a typed script line: a command, a setting, or a line that moves the playhead.

use describe::{Span, Time};
use stage::selection::Selection;
use worker_api::NEW_CLUSTER;
use worker_api::frame::{Frame, Position};

use crate::model::intent::Intent;
use crate::model::panel::DrawerView;

/// Verbs of the script language that a system may also use for a client. Without a node they keep the former meaning.
const SHARED_VERBS: [&str; 6] = ["drop", "hold", "release", "reset", "resume", "stop"];

/// Why a line has no intent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineError {
    /// `select` is not followed by an object of the run.
    InvalidSelection,
    /// `run` or `at` is not followed by a time.
    InvalidTime,
}

/// The state of the run that is needed to interpret a line.
pub struct LineContext<'a> {
    pub frame: &'a Frame,
    /// Client commands as script lines, such as `c1 put x 1`. A line that starts with `put` is then sent by c1.
    pub examples: &'a [String],
}

/// Returns the intent that carries out `line`. The worker validates commands, settings and conditions.
pub fn intent_for_line(line: &str, context: &LineContext) -> Result<Intent, LineError> {
    let line = line.trim();
    let (word, rest) = line.split_once(' ').map_or((line, ""), |(word, rest)| (word, rest.trim()));
    let word = word.to_lowercase();
    Ok(match word.as_str() {
        "option" | "flaw" | "bug" | "seed" | "zone" | "rtt" => Intent::ChangeSetting(format!("{word} {rest}")),
        "until" => Intent::RunUntil(rest.split(" within ").next().unwrap_or_default().to_owned()),
        "run" => {
            let span = Span::parse(rest).ok_or(LineError::InvalidTime)?;
            Intent::Seek(Position::at(Time(context.frame.at.time.0.saturating_add(span.0))))
        }
        "at" | "playhead" => Intent::Seek(parse_position(rest).ok_or(LineError::InvalidTime)?),
        "settle" => Intent::RunUntil("settled".to_owned()),
        "expect" => Intent::Expect(rest.to_owned()),
        "system" => Intent::OpenScenario { system: rest.to_lowercase(), name: NEW_CLUSTER.to_owned() },
        // The Events view is the page's transcript.
        "show" => Intent::OpenDrawer(DrawerView::Events),
        "select" => Intent::Select(Some(Selection::parse(rest, context.frame).ok_or(LineError::InvalidSelection)?)),
        _ => Intent::RunCommand(match client_for(&word, context.examples) {
            Some(client) => format!("{client} {line}"),
            None => line.to_owned(),
        }),
    })
}

/// Parses `2.5s` or `2.5s #3`.
fn parse_position(text: &str) -> Option<Position> {
    let (time, seq) = text.split_once('#').unwrap_or((text, "0"));
    Some(Position { time: Time(Span::parse(time.trim())?.0), seq: seq.parse().ok()? })
}

/// Returns the position in a script's last `playhead` line.
pub fn saved_playhead(script: &str) -> Option<Position> {
    script.lines().rev().find_map(|line| parse_position(line.trim().strip_prefix("playhead ")?))
}

/// Returns the node of the first example with this verb.
fn client_for<'a>(verb: &str, examples: &'a [String]) -> Option<&'a str> {
    let client = |example: &'a String| {
        let mut words = example.split(' ');
        words.next().filter(|_| words.next() == Some(verb))
    };
    examples.iter().find_map(client).filter(|_| !SHARED_VERBS.contains(&verb))
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn intent(line: &str) -> Result<Intent, LineError> {
        let examples = ["c1 put x 1".to_owned(), "c1 release printer".to_owned()];
        let frame = Frame { at: Position::at(Time(1_000_000)), ..Frame::default() };
        intent_for_line(line, &LineContext { frame: &frame, examples: &examples })
    }

    #[wasm_bindgen_test]
    fn a_client_command_needs_no_client() {
        let command = |line: &str| Ok(Intent::RunCommand(line.into()));
        assert_eq!(intent("c2 put x 2"), command("c2 put x 2"));
        assert_eq!(intent(" put x 2 "), command("c1 put x 2"));
        assert_eq!(intent("release n1 n2"), command("release n1 n2"));
    }

    #[wasm_bindgen_test]
    fn settings_and_times_have_their_own_intents() {
        assert_eq!(intent("Option mode synchronous"), Ok(Intent::ChangeSetting("option mode synchronous".into())));
        assert_eq!(intent("until elected within 5s"), Ok(Intent::RunUntil("elected".into())));
        assert_eq!(intent("run 2s"), Ok(Intent::Seek(Position::at(Time(3_000_000)))));
        assert_eq!(intent("at 2ms #3"), Ok(Intent::Seek(Position { time: Time(2_000), seq: 3 })));
        assert_eq!(intent("run away"), Err(LineError::InvalidTime));
        assert_eq!(intent("expect lost 0"), Ok(Intent::Expect("lost 0".into())));
        assert_eq!(intent("settle within 5s"), Ok(Intent::RunUntil("settled".into())));
        assert_eq!(intent("select n9"), Err(LineError::InvalidSelection));
    }
}
