//! "What would end this?": heals each active fault on a copy of the run, and simulates until the outage ends.

use engine::Engine;
use engine::action_text::describe_line;
use engine::command::Command;
use engine::lexer::Lexer;
use sim::Span;
use text::{Text, text};
use worker_api::FaultBar;
use worker_api::why::{HealOutcome, Outage, WhatIf};

/// The limits of each copy's simulation.
const HORIZON: Span = Span::seconds(60);
const MAX_EVENTS: u32 = 20_000;
/// Further faults are ignored.
const MAX_FAULTS: usize = 6;

/// The effect of healing each active fault on the first outage. If none helps alone, adds the effect of healing all.
pub fn what_ifs(engine: &dyn Engine) -> Vec<WhatIf> {
    let Some(outage) = engine.outages().into_iter().next() else { return Vec::new() };
    let mut active: Vec<(Text, String)> = Vec::new();
    for FaultBar { line, heal_command, .. } in
        engine.timeline_data().faults.into_iter().filter(|fault| fault.to.is_none())
    {
        let heal_command = if heal_command.is_empty() { restart_command(&line) } else { Some(heal_command) };
        active.extend(heal_command.map(|heal_command| (describe_line(&line), heal_command)));
    }
    active.truncate(MAX_FAULTS);
    let all: Vec<&str> = active.iter().map(|(_, heal_command)| heal_command.as_str()).collect();
    let all = (text!("All of these faults"), all.join("\n"));
    let what_if = |(fault, heal_command): (Text, String)| {
        let outcome = simulate_healing(engine, &heal_command, &outage);
        WhatIf { fault, heal_command, outcome }
    };
    let mut results: Vec<WhatIf> = active.into_iter().map(what_if).collect();
    let helps = |what_if: &WhatIf| matches!(what_if.outcome, HealOutcome::Recovers { .. });
    if results.len() > 1 && !results.iter().any(helps) {
        results.push(what_if(all));
    }
    results
}

/// The healing command for a bar such as `n3 down`, which a failpoint caused.
fn restart_command(part: &str) -> Option<String> {
    match part.split_once(' ')? {
        (name, "down") => Some(format!("restart {name}")),
        (name, "paused") => Some(format!("resume {name}")),
        _ => None,
    }
}

/// Executes `lines` on a copy of the run, and reports whether the outage ends.
fn simulate_healing(engine: &dyn Engine, lines: &str, outage: &Outage) -> HealOutcome {
    let mut fork = engine.fork();
    for line in lines.lines() {
        if let Ok(command) = Command::parse(&mut Lexer::new(line)) {
            let _no_effect = fork.execute(&command);
        }
    }
    let start = fork.position().time;
    let remaining_outage = |fork: &dyn Engine| {
        let mut outages = fork.outages().into_iter();
        outages.find(|other| (&other.missing, other.waiter) == (&outage.missing, outage.waiter))
    };
    // An outage that survives the healing cannot end by waiting.
    if let Some(outage) = remaining_outage(fork.as_ref()) {
        return HealOutcome::StillUnavailable { reason: outage.reason };
    }
    for _ in 0..MAX_EVENTS {
        if !fork.is_outage_active(outage) {
            return HealOutcome::Recovers {
                restored: outage.missing.clone(),
                after: fork.position().time.since(start),
            };
        }
        if fork.next_event_time().is_none_or(|next| next > start + HORIZON) || !fork.step() {
            break;
        }
    }
    HealOutcome::StillUnavailable { reason: text!("no recovery within {HORIZON} of simulated time") }
}
