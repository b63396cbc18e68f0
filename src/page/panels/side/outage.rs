//! Outages: the unavailable services, the reasons, and the predicted effect of healing each fault.

use describe::Span;
use worker_api::frame::Frame;
use worker_api::why::{HealOutcome, Outage, Question, WhatIf};
use yew::{Callback, Html, html};

use crate::intent::Intent;
use crate::panels::icon;
use crate::state::selection::node_name;
use crate::strings::format::duration;
use crate::strings::{Strings, fill};

const MAX_ROWS: usize = 2;

pub fn outages(strings: &'static Strings, frame: &Frame, what_ifs: &[WhatIf], on_intent: &Callback<Intent>) -> Html {
    if frame.outages.is_empty() {
        return Html::default();
    }
    // During a total outage, the outages of single clients add no information.
    let is_total = frame.cluster_outage().is_some();
    let shown: Vec<&Outage> =
        frame.outages.iter().filter(|outage| !is_total || outage.waiter.is_none()).take(MAX_ROWS).collect();
    html! {
        <section class="blocked" role="status">
            { for shown.iter().enumerate().map(|(index, outage)| html! {
                <p class={if index == 0 { "first" } else { "" }}>{ outage.description.as_str() }</p>
            }) }
            if !what_ifs.is_empty() { <ul class="mends">{ for what_ifs.iter().map(|what_if| heal_row(strings, frame, what_if, on_intent)) }</ul> }
            <button class="outlined" onclick={Intent::AskWhy(Some(Question::Service)).on_click(on_intent)}>{ icon("why") }{ strings.why }</button>
        </section>
    }
}

fn heal_row(strings: &'static Strings, frame: &Frame, what_if: &WhatIf, on_intent: &Callback<Intent>) -> Html {
    let actions = frame.nodes.iter().flat_map(|node| &node.actions);
    let action_label =
        actions.clone().find(|action| action.command == what_if.heal_command).map(|action| action.label.as_str());
    let (helps, result) = match &what_if.outcome {
        HealOutcome::Recovers { restored: recovered, after: Span::ZERO } => {
            (true, fill(strings.recovers_immediately, &[recovered]))
        }
        HealOutcome::Recovers { restored: recovered, after } => {
            (true, fill(strings.recovers_after, &[recovered, &duration(*after)]))
        }
        HealOutcome::StillUnavailable { reason } => (false, fill(strings.would_not_help, &[reason])),
    };
    html! {
        <li class={if helps { "good" } else { "" }}>
            <span class="broken">{ what_if.fault.as_str() }</span>
            <button class="outlined" title={what_if.heal_command.clone()} onclick={Intent::RunCommand(what_if.heal_command.clone()).on_click(on_intent)}>{ action_label.unwrap_or(strings.heal) }</button>
            <span class="brings">{ result }</span>
        </li>
    }
}

/// Lists the next timeouts that will end a wait, and the options that control them.
pub fn deadlines(strings: &'static Strings, frame: &Frame) -> Html {
    let mut next: Vec<_> = frame.deadlines.iter().filter(|deadline| deadline.ends_at > frame.at.time).collect();
    next.sort_by_key(|deadline| deadline.ends_at);
    let row = |deadline: &&describe::Deadline| {
        let left = duration(deadline.ends_at.since(frame.at.time));
        html! {
            <p>{ fill(strings.deadline, &[&node_name(frame, deadline.node), &deadline.action, &left]) }
                if let Some(option) = &deadline.option { { " " }<code title={strings.deadline_option}>{ option }</code> }</p>
        }
    };
    html! { <>{ for next.iter().take(MAX_ROWS).map(row) }</> }
}
