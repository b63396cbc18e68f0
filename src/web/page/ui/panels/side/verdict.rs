//! The counts of invariants, and the verdict line of a figure. Safety alone is not success, because a stalled system
//! violates nothing: the line gets a tick only if an invariant was really checked and the system serves its clients.

use ui_strings::{Strings, fill};
use worker_api::frame::{Frame, PropertyFrame, PropertyKind};
use worker_api::why::Question;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::panel::DrawerView;
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::{Icon, icon};

/// The state of a run in which no invariant is violated.
#[derive(Debug, PartialEq)]
enum Health {
    /// Something is wrong that no invariant covers.
    Degraded(String),
    /// No invariant has been exercised yet, or one no longer applies.
    Inconclusive,
    Ok,
}

fn health(strings: &Strings, frame: &Frame) -> Health {
    let blocked = frame.waits.iter().filter(|wait| wait.blocked_reason.is_some()).count();
    let [checked, _, inapplicable] = coverage_counts(frame);
    if let Some(reason) = &frame.stats.unavailable {
        Health::Degraded(reason.to_string())
    } else if frame.stats.lost_writes > 0 {
        Health::Degraded(fill(strings.acknowledged_writes_lost, &[&frame.stats.lost_writes]))
    } else if let Some(problem) = frame.properties.iter().find_map(|property| property.known_problem.as_ref()) {
        Health::Degraded(problem.summary.to_string())
    } else if blocked > 0 {
        Health::Degraded(fill(strings.blocked_count, &[&blocked]))
    } else if !frame.outages.is_empty() {
        Health::Degraded(strings.cannot_proceed.to_owned())
    } else if checked == 0 || inapplicable > 0 {
        Health::Inconclusive
    } else {
        Health::Ok
    }
}

/// The properties that are checked during a run. Liveness properties are not: they need only hold in the end.
fn invariants(frame: &Frame) -> impl Iterator<Item = &PropertyFrame> {
    frame.properties.iter().filter(|property| property.kind != PropertyKind::Eventually)
}

/// Counts the invariants that were checked, that were not yet exercised, and that no longer apply.
fn coverage_counts(frame: &Frame) -> [usize; 3] {
    let applicable = || invariants(frame).filter(|property| property.unchecked_reason.is_none());
    let checked = applicable().filter(|property| property.times_exercised > 0).count();
    [checked, applicable().count() - checked, invariants(frame).count() - applicable().count()]
}

/// Returns a text such as `1 checked, 21 not yet exercised`.
fn coverage(strings: &Strings, frame: &Frame) -> String {
    let templates = [strings.invariants_checked, strings.invariants_unexercised, strings.invariants_inapplicable];
    let counts = coverage_counts(frame).into_iter().enumerate().filter(|&(index, count)| index == 0 || count > 0);
    counts.map(|(index, count)| fill(templates[index], &[&count])).collect::<Vec<_>>().join(strings.comma)
}

/// Says how many invariants are violated, or else how many were checked.
pub fn safety_summary(strings: &Strings, frame: &Frame) -> String {
    match frame.properties.iter().filter(|property| property.violation.is_some()).count() {
        0 if invariants(frame).count() == 0 => strings.no_invariants.into(),
        0 => format!("{}{}", strings.no_invariant_violated, fill(strings.parenthesized, &[&coverage(strings, frame)])),
        violated => fill(strings.invariants_violated, &[&violated, &frame.properties.len()]),
    }
}

/// A click seeks to the first violation or, without one, toggles the Invariants view.
pub fn verdict_bar(strings: &'static Strings, frame: &Frame, on_intent: &Callback<Intent>) -> Html {
    let violated = frame.properties.iter().filter_map(|property| Some((&property.name, property.violation.as_ref()?)));
    if let Some((name, first)) = violated.min_by_key(|(_, violation)| violation.at) {
        return html! {
            <div class="verdict violated">
                { icon(Icon::Warning) }
                <button onclick={Intent::Seek(first.at).on_click(on_intent)} title={first.message.to_string()}>
                    <span class="verdict-headline">{ with_code(&first.message) }</span>
                    <span class="coverage">{ safety_summary(strings, frame) }</span>
                </button>
                <button
                    class="button-outlined"
                    onclick={Intent::AskWhy(Some(Question::Property(name.clone()))).on_click(on_intent)}
                >
                    { strings.why }
                </button>
            </div>
        };
    }
    let (safe, covered) = if invariants(frame).count() == 0 {
        (strings.no_invariants, String::new())
    } else {
        (strings.no_invariant_violated, coverage(strings, frame))
    };
    let (class, symbol, headline, detail) = match health(strings, frame) {
        Health::Degraded(reason) => ("verdict degraded", "M9 4.8v5M9 12.9v.1", reason, safety_summary(strings, frame)),
        Health::Inconclusive => ("verdict inconclusive", "M5.5 9h7", safe.to_owned(), covered),
        Health::Ok => ("verdict", "M5.2 9.4l2.6 2.7 5.1-5.8", safe.to_owned(), covered),
    };
    html! {
        <button
            {class}
            title={detail.clone()}
            onclick={Intent::ToggleDrawer(DrawerView::Properties).on_click(on_intent)}
        >
            <svg width="18" height="18" viewBox="0 0 18 18" aria-hidden="true">
                <circle cx="9" cy="9" r="8.2" />
                <path d={symbol} />
            </svg>
            <span><span class="verdict-headline">{ headline }</span><span class="coverage">{ detail }</span></span>
        </button>
    }
}

#[cfg(test)]
mod tests {
    use describe::{NodeId, WaitsFor};
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn frame(times_exercised: &[u64]) -> Frame {
        let property = |&times_exercised| PropertyFrame {
            name: String::new(),
            description: "".into(),
            kind: PropertyKind::Always,
            times_exercised,
            violation: None,
            unchecked_reason: None,
            known_problem: None,
        };
        Frame { properties: times_exercised.iter().map(property).collect(), ..Frame::default() }
    }

    #[wasm_bindgen_test]
    fn liveness_properties_are_not_counted_as_invariants() {
        let mut frame = frame(&[0, 3]);
        frame.properties[0].kind = PropertyKind::Eventually;
        assert_eq!(safety_summary(&EN, &frame), "No invariant violated (1 checked)");
        frame.properties.pop();
        assert_eq!(safety_summary(&EN, &frame), EN.no_invariants);
        assert_eq!(health(&EN, &frame), Health::Inconclusive);
    }

    #[wasm_bindgen_test]
    fn only_a_checked_and_serving_system_gets_a_tick() {
        assert_eq!(health(&EN, &frame(&[3, 0])), Health::Ok);
        assert_eq!(health(&EN, &frame(&[0, 0])), Health::Inconclusive);
        let mut leaderless = frame(&[3, 0, 0]);
        leaderless.stats.unavailable = Some("No leader".into());
        assert_eq!(health(&EN, &leaderless), Health::Degraded("No leader".into()));
        assert_eq!(safety_summary(&EN, &leaderless), "No invariant violated (1 checked, 2 not yet exercised)");
        let mut lossy = frame(&[3]);
        lossy.stats.lost_writes = 2;
        assert_eq!(health(&EN, &lossy), Health::Degraded("2 acknowledged writes lost".into()));
        let mut blocked = frame(&[3]);
        blocked.waits.push(WaitsFor { blocked_reason: Some("".into()), ..WaitsFor::new(NodeId(0), "a vote", None) });
        assert_eq!(health(&EN, &blocked), Health::Degraded("1 blocked".into()));
    }
}
