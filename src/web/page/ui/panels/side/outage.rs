//! Outages: the unavailable services, the reasons, and the predicted effect of healing each fault.

use describe::Span;
use stage::selection::node_name;
use ui_strings::format::duration;
use ui_strings::{Strings, fill};
use worker_api::frame::Frame;
use worker_api::outage::{HealOutcome, Outage, WhatIf};
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::ui::widgets::glossary_text::with_code;

const MAX_ROWS: usize = 2;

/// Lists the reasons for which parties are stuck and the repairs. The frame has only waits that were confirmed to last.
pub fn outages(strings: &'static Strings, frame: &Frame, what_ifs: &[WhatIf], on_intent: &Callback<Intent>) -> Html {
    // A total outage explains all other waits, and a protocol's own reason is more specific than an outage's.
    let mut reasons: Vec<&str> = Vec::new();
    for reason in frame.waits.iter().filter_map(|wait| wait.blocked_reason.as_deref()) {
        if frame.cluster_outage().is_none() && !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }
    let is_blocked = !reasons.is_empty();
    if !is_blocked {
        let is_shown = |outage: &&Outage| frame.cluster_outage().is_none() || outage.waiter.is_none();
        reasons.extend(frame.outages.iter().filter(is_shown).map(|outage| outage.description.as_str()));
    }
    if reasons.is_empty() {
        return Html::default();
    }
    let (helpful, unhelpful): (Vec<&WhatIf>, Vec<&WhatIf>) =
        what_ifs.iter().partition(|what_if| matches!(what_if.outcome, HealOutcome::Recovers { .. }));
    let repairs = |what_ifs: &[&WhatIf]| {
        html! {
            <ul class="outage-faults">
                { for what_ifs.iter().map(|what_if| heal_row(strings, frame, what_if, on_intent)) }
            </ul>
        }
    };
    html! {
        <section class="outage">
            { for reasons.iter().take(MAX_ROWS).map(|reason| html! {
                <p>if is_blocked { <strong>{ strings.blocked }{ strings.colon }</strong> }{ with_code(reason) }</p>
            }) }
            if !helpful.is_empty() {
                { repairs(&helpful) }
                if !unhelpful.is_empty() {
                    <details>
                        <summary>{ fill(strings.unhelpful_repairs, &[&unhelpful.len()]) }</summary>
                        { repairs(&unhelpful) }
                    </details>
                }
            } else if !unhelpful.is_empty() {
                { repairs(&unhelpful) }
            }
        </section>
    }
}

fn heal_row(strings: &'static Strings, frame: &Frame, what_if: &WhatIf, on_intent: &Callback<Intent>) -> Html {
    let actions = frame.nodes.iter().flat_map(|node| &node.actions);
    let action_label =
        actions.into_iter().find(|action| action.command == what_if.heal_command).map(|action| action.label.as_str());
    let (helps, result) = match &what_if.outcome {
        // A duration is exact only for the position at which it was simulated.
        HealOutcome::Recovers { .. } if what_if.at != frame.at => (true, strings.would_resolve.to_owned()),
        HealOutcome::Recovers { restored: recovered, after: Span::ZERO } => {
            (true, fill(strings.recovers_immediately, &[recovered]))
        }
        HealOutcome::Recovers { restored: recovered, after } => {
            (true, fill(strings.recovers_after, &[recovered, &duration(*after)]))
        }
        HealOutcome::StillUnavailable { reason } => (false, fill(strings.would_not_help, &[reason])),
    };
    html! {
        <li class={if helps { "helps" } else { "" }}>
            <span>{ with_code(&what_if.fault) }</span>
            <button
                class="button-outlined"
                title={what_if.heal_command.clone()}
                onclick={Intent::RunCommand(what_if.heal_command.clone()).on_click(on_intent)}
            >
                { action_label.unwrap_or(strings.heal) }
            </button>
            <span class="heal-effect">{ with_code(&result) }</span>
        </li>
    }
}

/// Lists the next timeouts that will end a wait, with the options that control them as tooltips.
pub fn deadlines(strings: &'static Strings, frame: &Frame) -> Html {
    let mut next: Vec<_> = frame.deadlines.iter().filter(|deadline| deadline.ends_at > frame.at.time).collect();
    next.sort_by_key(|deadline| deadline.ends_at);
    let row = |deadline: &&describe::Deadline| {
        let left = duration(deadline.ends_at.since(frame.at.time));
        html! {
            <p
                title={
                    deadline
                        .option
                        .as_ref()
                        .map(|option| format!("{}{}{option}", strings.deadline_option, strings.colon))
                }
            >
                { fill(strings.deadline, &[&node_name(frame, deadline.node), &deadline.action, &left]) }
            </p>
        }
    };
    html! { <>{ for next.iter().take(MAX_ROWS).map(row) }</> }
}
