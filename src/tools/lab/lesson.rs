//! Where a scenario's subject begins, and the rest of its [`Lesson`].

use engine::command::Command;
use engine::pacing::Pacing;
use engine::play::Playback;
use engine::schedule::ScheduleEntry;
use engine::system;
use sim::{Span, Time};
use worker_api::Lesson;
use worker_api::frame::Position;

/// After a quiet period, playback starts this long before a first command that is not a request, in screen time.
const LEAD_IN_MS: u64 = 1_000;

/// `text` is the scenario's file, `playback` its run, and `pacing` that of the whole run.
pub fn lesson(name: &str, text: &str, playback: &Playback, pacing: &Pacing) -> Lesson {
    Lesson {
        start: start(system::start_field(text), playback.schedule.entries(), pacing).min(playback.end),
        end: playback.end,
        description: system::caption(text),
        conclusion: system::conclusion(text),
        next: system::next_scenario(playback.system, name),
        is_unchanged: true,
    }
}

/// Interprets the header's `# Start:` field. Without one, the subject is the first command that is not set-up.
fn start(field: Option<&str>, entries: &[ScheduleEntry], pacing: &Pacing) -> Position {
    if let Some(time) = field.and_then(Span::parse) {
        return Position::at(Time::ZERO + time);
    }
    let first = match field {
        Some("boot") => None,
        Some(words) => entries.iter().find(|entry| format!("{} ", entry.command).starts_with(&format!("{words} "))),
        None => entries.iter().find(|entry| !is_set_up(entry)),
    };
    // A request takes several message delays to have an effect, and those are its lead-in.
    let is_request = |entry: &ScheduleEntry| matches!(entry.command, Command::Input { .. });
    first.map_or_else(
        Position::default,
        |entry| if is_request(entry) { entry.at } else { with_lead_in(entry.at, pacing) },
    )
}

/// Whether a command only prepares the cluster: it forces an election, assigns a client to a server, or makes a fault
/// part of the initial state.
fn is_set_up(entry: &ScheduleEntry) -> bool {
    match &entry.command {
        Command::Fire { .. } => true,
        Command::Input { text, .. } => matches!(text.split(' ').next(), Some("use" | "via")),
        command => command.is_fault() && entry.at.time == Time::ZERO,
    }
}

/// Moves back into the quiet period before `at`. If a burst runs up to `at`, it is the end of the start-up, and is skipped.
fn with_lead_in(at: Position, pacing: &Pacing) -> Position {
    let segments = pacing.segments(at.time);
    let Some((last, earlier)) = segments.split_last().filter(|(last, _)| !last.is_burst) else { return at };
    let length = at.time.since(earlier.last().map_or(Time::ZERO, |segment| segment.until));
    // At most half of the period, so that the last events of the burst before it are past.
    let lead_in = (length.0 * LEAD_IN_MS / u64::from(last.screen_ms).max(1)).min(length.0 / 2);
    if lead_in == 0 { at } else { Position::at(Time(at.time.0 - lead_in)) }
}
