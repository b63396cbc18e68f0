//! "What would end this?": heals faults on a copy of the run, and simulates until the outage ends.

use engine::action_text::describe_line;
use engine::command::Command;
use engine::lexer::Lexer;
use sim::Span;
use text::{Text, text};
use worker_api::FaultBar;
use worker_api::frame::Frame;
use worker_api::outage::{HealOutcome, Outage, WhatIf};

use super::watch::{StepFilter, WaitKey};
use super::{HORIZON, MAX_STEPS};
use crate::timeline::Timeline;

/// Further faults are healed only together with others.
const MAX_SINGLE_FAULTS: usize = 8;
/// Repairs that do not help are listed only up to this many rows in total.
const MAX_ROWS: usize = 4;

/// An active fault, and the command that heals it.
struct Repair {
    fault: Text,
    command: String,
    /// Whether the fault stops a node or a link, as opposed to degrading it.
    is_severe: bool,
}

/// The repairs for [`Outage::to_repair`], the helpful ones first. If no single one helps, the first is a minimal
/// combination that does, if there is one.
///
/// A forecast includes the later entries of the schedule, because they are kept when the user makes the repair.
pub fn what_ifs(timeline: &Timeline, frame: &Frame) -> Vec<WhatIf> {
    let Some(outage) = &Outage::to_repair(frame) else { return Vec::new() };
    // A node's wait may end without the thing that it was for: a candidate that rejoins gets a leader, not votes.
    let restored = match outage.waiter {
        Some(waiter) => text!("{waiter} continues", waiter = timeline.engine().node_name(waiter)),
        None => outage.missing.clone(),
    };
    let mut forecaster = Forecaster { timeline, outage, restored, filter: StepFilter::new(frame), scripted_end: None };
    if timeline.schedule().has_entries_after(frame.at) {
        forecaster.scripted_end = forecaster.time_to_recover(&[]);
    }
    let all = repairs(timeline);
    let what_if = |repairs: &[&Repair]| WhatIf {
        fault: Text::join("{first}; {next}", repairs.iter().map(|repair| repair.fault.clone())),
        heal_command: repairs.iter().map(|repair| repair.command.as_str()).collect::<Vec<_>>().join("\n"),
        outcome: forecaster.outcome(repairs),
        at: frame.at,
    };
    let (mut rows, mut unhelpful) = (Vec::new(), Vec::new());
    for repair in all.iter().take(MAX_SINGLE_FAULTS) {
        let row = what_if(&[repair]);
        if helps(&row.outcome) {
            rows.push(row);
        } else if repair.is_severe {
            unhelpful.push(row);
        }
    }
    if rows.is_empty() && all.len() > 1 {
        let mut needed: Vec<&Repair> = all.iter().collect();
        if helps(&forecaster.outcome(&needed)) {
            for index in (0..needed.len()).rev() {
                let repair = needed.remove(index);
                if needed.is_empty() || !helps(&forecaster.outcome(&needed)) {
                    needed.insert(index, repair);
                }
            }
            rows.push(what_if(&needed));
        }
    }
    unhelpful.truncate(MAX_ROWS.saturating_sub(rows.len()));
    rows.extend(unhelpful);
    rows
}

fn helps(outcome: &HealOutcome) -> bool {
    matches!(outcome, HealOutcome::Recovers { .. })
}

/// The repairs of all active faults, those of severe faults first.
fn repairs(timeline: &Timeline) -> Vec<Repair> {
    let active = timeline.engine().timeline_data().faults.into_iter().filter(|fault| fault.to.is_none());
    let repairs = active.filter_map(|FaultBar { line, heal_command, .. }| {
        let command = if heal_command.is_empty() { restart_command(&line)? } else { heal_command };
        let is_mild = matches!(
            Command::parse(&mut Lexer::new(&line)),
            Ok(Command::Slow { .. }
                | Command::Lose { percent: ..100, .. }
                | Command::DuplicateRandomly { .. }
                | Command::LimitBandwidth { .. }
                | Command::SkewClock { .. }
                | Command::SlowDisk { .. })
        );
        Some(Repair { fault: describe_line(&line, timeline.engine().topology()), command, is_severe: !is_mild })
    });
    let (mut severe, mild): (Vec<Repair>, Vec<Repair>) = repairs.partition(|repair| repair.is_severe);
    severe.extend(mild);
    severe
}

/// The healing command for a bar such as `n3 down`, which a failpoint caused.
fn restart_command(part: &str) -> Option<String> {
    match part.split_once(' ')? {
        (name, "down") => Some(format!("restart {name}")),
        (name, "paused") => Some(format!("resume {name}")),
        _ => None,
    }
}

struct Forecaster<'a> {
    timeline: &'a Timeline,
    outage: &'a Outage,
    /// What a helpful repair is said to bring.
    restored: Text,
    filter: StepFilter,
    /// The time after which the script's own later commands end the outage, if they do.
    scripted_end: Option<Span>,
}

impl Forecaster<'_> {
    fn outcome(&self, repairs: &[&Repair]) -> HealOutcome {
        let mut healed = self.timeline.engine().fork_headless();
        commands(repairs).for_each(|command| drop(healed.execute(&command)));
        let is_same = |other: &Outage| (&other.missing, other.waiter) == (&self.outage.missing, self.outage.waiter);
        let remaining = healed.outages().into_iter().find(is_same);
        // If no quorum is possible even now and no command follows, there is nothing to simulate.
        let is_last = self.timeline.executed_entries() == self.timeline.schedule().len();
        let is_hopeless = remaining.is_some() && self.outage.waiter.is_none() && is_last;
        let after = if is_hopeless { None } else { self.time_to_recover(repairs) };
        match (after, remaining) {
            (Some(after), _) if self.scripted_end.is_none_or(|end| after < end) => {
                HealOutcome::Recovers { restored: self.restored.clone(), after }
            }
            (_, Some(remaining)) => HealOutcome::StillUnavailable { reason: remaining.reason },
            (Some(_), None) => {
                HealOutcome::StillUnavailable { reason: text!("the script ends the outage just as soon") }
            }
            (None, None) => {
                HealOutcome::StillUnavailable { reason: text!("no recovery within {HORIZON} of simulated time") }
            }
        }
    }

    /// Makes the repairs on a copy of the run, and returns the time until the outage ends.
    fn time_to_recover(&self, repairs: &[&Repair]) -> Option<Span> {
        let (key, start) = (WaitKey::of_outage(self.outage), self.timeline.position().time);
        let mut replay = self.timeline.headless_replay();
        commands(repairs).for_each(|command| drop(replay.engine_mut().execute(&command)));
        if !key.is_active(replay.engine()) {
            return Some(Span::ZERO);
        }
        for _ in 0..MAX_STEPS {
            let first = replay.engine().segment().next_index();
            let now = replay.step(start + HORIZON)?;
            if self.filter.may_have_ended(&key, replay.engine(), first) && !key.is_active(replay.engine()) {
                return Some(now.since(start));
            }
        }
        None
    }
}

fn commands(repairs: &[&Repair]) -> impl Iterator<Item = Command> {
    repairs.iter().filter_map(|repair| Command::parse(&mut Lexer::new(&repair.command)).ok())
}
