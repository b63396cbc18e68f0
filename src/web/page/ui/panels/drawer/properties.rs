//! The Invariants view: each property and its status at the playhead.

use ui_strings::{Strings, fill, format};
use worker_api::frame::{PropertyFrame, PropertyKind, Violation};
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::glossary_text::GlossaryText;

pub fn property_list(strings: &'static Strings, view: &SharedView, on_intent: &Callback<Intent>) -> Html {
    if view.frame.properties.is_empty() {
        return html! { <p class="muted padded">{ strings.no_invariants }</p> };
    }
    html! {
        <ul class="properties" tabindex="0" aria-label={strings.view_properties}>
            {
                for view.frame
                    .properties
                    .iter()
                    .map(|property| property_row(property, future_violation(view, property), strings, on_intent))
            }
        </ul>
    }
}

/// Returns a known later violation of a property that still holds at the playhead.
fn future_violation<'a>(view: &'a SharedView, property: &PropertyFrame) -> Option<&'a Violation> {
    let found = view.timeline.violations.iter().find(|(name, _)| *name == property.name);
    found.map(|(_, violation)| violation).filter(|_| property.violation.is_none())
}

fn property_row(
    property: &PropertyFrame,
    future: Option<&Violation>,
    strings: &'static Strings,
    on_intent: &Callback<Intent>,
) -> Html {
    let kind = match property.kind {
        PropertyKind::Always => strings.always,
        PropertyKind::Sometimes => strings.sometimes,
        PropertyKind::Eventually => strings.eventually,
    };
    let is_vacuous = property.times_exercised == 0;
    let (class, verdict) = match (&property.violation, is_vacuous) {
        (Some(_), _) => ("violated", strings.property_violated),
        (None, _) if property.known_problem.is_some() => ("known-problem", strings.property_known_problem),
        (None, _) if property.unchecked_reason.is_some() => ("vacuous", strings.property_inapplicable),
        (None, true) => ("vacuous", strings.property_unexercised),
        (None, false) => ("holds", strings.property_holds),
    };
    let times_checked = if property.known_problem.is_some() {
        String::new()
    } else if is_vacuous {
        format!(" · {}", strings.never_checked)
    } else {
        format!(" · {}", fill(strings.times_checked, &[&property.times_exercised]))
    };
    html! {
        <li {class} key={property.name.clone()}>
            <i aria-hidden="true"></i>
            <div>
                <p><GlossaryText text={property.description.to_string()} /></p>
                <p class="muted"><code>{ &property.name }</code>{ format!(" · {kind}{times_checked}") }</p>
                if let Some(reason) = &property.unchecked_reason { <p>{ reason.as_str() }</p> }
                if let Some(problem) = &property.known_problem {
                    <p><code>{ &problem.name }</code>{ strings.colon }{ &problem.explanation }</p>
                }
                if let Some(violation) = property.violation.as_ref().or(future) {
                    <p class={property.violation.is_some().then_some("violation-text")}>
                        { fill(
                            if future.is_some() { strings.violated_later } else { strings.violated_at },
                            &[&format::timestamp(violation.at.time)],
                        ) }
                        { strings.colon }
                        { &violation.message }
                    </p>
                    <button
                        class="button-outlined"
                        onclick={{ let to = violation.at; Intent::Seek(to).on_click(on_intent) }}
                    >
                        { format!("{} {} s", strings.show_violation, format::timestamp(violation.at.time)) }
                    </button>
                    { " " }
                    <button class="button-outlined" onclick={Intent::ShowCause(violation.at).on_click(on_intent)}>
                        { strings.why }
                    </button>
                }
            </div>
            <span class="property-status">{ verdict }</span>
        </li>
    }
}
