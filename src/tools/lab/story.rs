//! Finds the story of a fault by replaying the run from just before it. See [`describe::story`] for its steps.
//!
//! A further fault ends the story and starts its own, so every sentence is true of the run as it happens. A repair that
//! comes while the story unfolds is part of it.

use engine::StoryProgress;
use engine::command::Command;
use sim::Span;
use worker_api::story::Story;

use crate::timeline::Timeline;

/// Later events are not told.
const HORIZON: Span = Span::seconds(60);
const MAX_STEPS: u32 = 30_000;
/// Without events, the clock advances by this much between looks.
const TICK: Span = Span::millis(100);

/// The kind of a command that has a story.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Trigger {
    Fault,
    Repair,
}

/// Classifies a schedule entry. Requests, manual scheduling and commands without effect have no story.
pub fn trigger(timeline: &Timeline, index: usize) -> Option<Trigger> {
    use Command::*;
    match &timeline.schedule().get(index).filter(|_| timeline.ineffective(index as u32).is_none())?.command {
        Restart { .. } | Resume { .. } | Rejoin { .. } | HealLink(_) | HealPartition(_) | HealAll | RecoverAll => {
            Some(Trigger::Repair)
        }
        Hold(_)
        | Release(_)
        | Deliver(_)
        | Fire { .. }
        | Persist { .. }
        | SaveDisk { .. }
        | AddNode { .. }
        | RemoveNode { .. } => None,
        Input { text, .. } => timeline.engine().is_intervention(text).then_some(Trigger::Fault),
        command => command.is_fault().then_some(Trigger::Fault),
    }
}

/// The index at which the last action of a kind begins, up to the entry `last`. Commands at one position are one action.
pub fn latest(timeline: &Timeline, kind: Trigger, last: usize) -> Option<usize> {
    let entries = timeline.schedule().entries();
    let mut matching = (0..=last).rev().filter(|index| trigger(timeline, *index) == Some(kind)).peekable();
    let at = entries[*matching.peek()?].at;
    matching.take_while(|index| entries[*index].at == at).last()
}

/// Returns the story to which the trigger `index` belongs.
pub fn story_of(timeline: &Timeline, index: usize) -> Option<Story> {
    let of_fault = latest(timeline, Trigger::Fault, index).and_then(|fault| tell(timeline, fault));
    let story = match of_fault {
        Some((story, last_trigger)) if last_trigger >= index => story,
        _ => tell(timeline, latest(timeline, Trigger::Repair, index)?)?.0,
    };
    (!story.steps.is_empty()).then_some(story)
}

/// Returns the story that begins with an entry, and the index of the last trigger in it.
fn tell(timeline: &Timeline, first: usize) -> Option<(Story, usize)> {
    let entries = timeline.schedule().entries();
    let start = entries[first].at;
    let mut replay = timeline.replay_before_command(first)?;
    replay.engine_mut().begin_story(&entries[first].command);

    let mut last_trigger = first;
    let mut progress = StoryProgress::Unfolding;
    for _ in 0..MAX_STEPS {
        // Two steps that are true at once get positions a microsecond apart.
        let tick = if progress == StoryProgress::NewStep { Span(1) } else { TICK };
        let until = replay.engine().position().time + tick;
        if let Some((index, kind)) = replay.due_entry(until).and_then(|index| Some((index, trigger(timeline, index)?)))
        {
            let is_unfolding = matches!(progress, StoryProgress::NewStep | StoryProgress::Unfolding);
            let continues = match entries[index].at == start {
                true => Some(kind) == trigger(timeline, first),
                false => kind == Trigger::Repair && is_unfolding,
            };
            if !continues {
                break;
            }
            last_trigger = index;
        }
        if replay.step(until).is_none() {
            replay.engine_mut().advance(until);
        }

        // The page cannot stop between the commands of one position.
        let here = replay.engine().position();
        if replay.due_entry(here.time).is_none() {
            progress = replay.engine_mut().narrate();
        }
        if progress == StoryProgress::Finished || progress == StoryProgress::Quiet && here.time > start.time + HORIZON {
            break;
        }
    }
    Some((replay.engine().story(), last_trigger))
}
