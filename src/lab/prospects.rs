//! "What would end this?": each fault that lasts is mended on a copy of the run, which goes on until what was missing is there.

use engine::Engine;
use engine::action_text::describe_line;
use engine::command::Command;
use engine::lexer::Lexer;
use sim::Span;
use text::{Text, text};
use worker_api::FaultBar;
use worker_api::why::{HealOutcome, Outage, WhatIf};

/// How far ahead it is looked, and what one copy may carry out.
const AHEAD: Span = Span::seconds(60);
const MOST_EVENTS: u32 = 20_000;
/// More are not told apart.
const MOST_FAULTS: usize = 6;

/// What the end of each fault would bring. Where no single one brings anything, all of them are tried together.
pub fn prospects(engine: &dyn Engine) -> Vec<WhatIf> {
    let Some(outage) = engine.outages().into_iter().next() else { return Vec::new() };
    let mut lasting: Vec<(Text, String)> = Vec::new();
    for FaultBar { line, heal_command: remedy, .. } in
        engine.timeline_data().faults.into_iter().filter(|fault| fault.to.is_none())
    {
        let remedy = if remedy.is_empty() { restart(&line) } else { Some(remedy) };
        lasting.extend(remedy.map(|remedy| (describe_line(&line), remedy)));
    }
    lasting.truncate(MOST_FAULTS);
    let all: Vec<&str> = lasting.iter().map(|(_, remedy)| remedy.as_str()).collect();
    let all = (text!("All of these faults"), all.join("\n"));
    let prospect = |(fault, line): (Text, String)| {
        let brings = after(engine, &line, &outage);
        WhatIf { fault, heal_command: line, outcome: brings }
    };
    let mut prospects: Vec<WhatIf> = lasting.into_iter().map(prospect).collect();
    let helps = |prospect: &WhatIf| matches!(prospect.outcome, HealOutcome::Recovers { .. });
    if prospects.len() > 1 && !prospects.iter().any(helps) {
        prospects.push(prospect(all));
    }
    prospects
}

/// `n3 down`, where a node died by a trap that was set for it.
fn restart(part: &str) -> Option<String> {
    match part.split_once(' ')? {
        (name, "down") => Some(format!("restart {name}")),
        (name, "paused") => Some(format!("resume {name}")),
        _ => None,
    }
}

/// What comes of it if these lines are carried out now.
fn after(engine: &dyn Engine, lines: &str, outage: &Outage) -> HealOutcome {
    let mut ahead = engine.fork();
    for line in lines.lines() {
        if let Ok(command) = Command::parse(&mut Lexer::new(line)) {
            let _no_effect = ahead.execute(&command);
        }
    }
    let begun = ahead.position().time;
    let still = |ahead: &dyn Engine| {
        let mut outages = ahead.outages().into_iter();
        outages.find(|other| (&other.missing, other.waiter) == (&outage.missing, outage.waiter))
    };
    // What stands in the way stays there until somebody takes it away.
    if let Some(outage) = still(ahead.as_ref()) {
        return HealOutcome::StillUnavailable { reason: outage.reason };
    }
    for _ in 0..MOST_EVENTS {
        if !ahead.is_outage_active(outage) {
            return HealOutcome::Recovers {
                restored: outage.missing.clone(),
                after: ahead.position().time.since(begun),
            };
        }
        if ahead.next_event_time().is_none_or(|next| next > begun + AHEAD) || !ahead.step() {
            break;
        }
    }
    HealOutcome::StillUnavailable { reason: text!("no recovery within {AHEAD} of simulated time") }
}
