//! Ends the replay of a successful attempt on the event that met its goal.

use engine::MilestoneCounts;
use engine::command::Command;
use engine::play::Playback;
use engine::schedule::ScheduleEntry;
use engine::script::{Condition, Statement};
use engine::system::RecordOptions;
use sim::Span;
use worker_api::course::Language;
use worker_api::frame::Position;

use super::Goal;
use super::rules::parse_statement;
use crate::timeline::Timeline;

/// The replay ends within two of these intervals after the event, so that its effect is visible.
const INTERVAL: Span = Span::millis(100);

/// Adds the goal's last condition as the closing caption. If that is an event, the run ends soon after it, but not before
/// `start` or its last command.
pub(super) fn end_on_goal(playback: &mut Playback, start: Position, goal: &Goal, language: Language) {
    let Some(line) = goal.lines.iter().rfind(|line| line.is_condition() && !line.label.english.is_empty()) else {
        return;
    };

    if let Ok(Some(Statement::Expect(event @ (Condition::Milestone { .. } | Condition::LostWrites(1..))))) =
        parse_statement(&line.text)
    {
        let engine =
            playback.system.start(&playback.settings, RecordOptions { headless: true, ..RecordOptions::default() });
        let mut replay = Timeline::new(engine, playback.schedule.clone()).replay_from_cursor();
        let mut time = playback.schedule.iter().map(|entry| entry.at).fold(start, Ord::max).time;
        while time < playback.end.time && !replay.run_to(time).satisfies(&event, &MilestoneCounts::default()) {
            time += INTERVAL;
        }
        playback.end = playback.end.min(Position::at(time + INTERVAL));
    }

    let caption = Command::Say(line.label.get(language).replace('"', "'"));
    playback.schedule.insert(ScheduleEntry { at: playback.end, command: caption });
}
