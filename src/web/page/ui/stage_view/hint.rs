//! The banner over the stage: a tour hint with an arrow to its target, or the scenario's narration.

use stage::placement::geometry::{Point, Segment, point};
use stage::placement::hit_test::Hit;
use stage::placement::layout::Layout;
use stage::selection::node_name;
use ui_strings::{Strings, fill};
use worker_api::Sentence;
use yew::{Callback, Html, html};

use crate::model::caption::current_narration;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::shared_view::SharedView;
use crate::model::tour::Hint;

/// The y coordinate at which the arrow leaves the hint.
const HINT_BOTTOM_PX: f64 = 56.0;

/// Renders a hint and the marker on its target. On a phone the hint's text replaces the caption instead.
pub fn hint_overlay(
    view: &SharedView,
    layout: &Layout,
    hint: Hint,
    strings: &'static Strings,
    on_intent: &Callback<Intent>,
) -> Html {
    html! {
        <>
            { hint.target().map(|target| target_marker(view, layout, target)) }
            if layout.banner_area().is_some() { { hint_pill(view, hint, strings, on_intent) } }
        </>
    }
}

pub fn hint_pill(view: &SharedView, hint: Hint, strings: &'static Strings, on_intent: &Callback<Intent>) -> Html {
    let frame = &view.frame;
    let text = match hint {
        Hint::Crash { node } if frame.stats.leader == Some(node) => {
            fill(strings.hint_crash_leader, &[&node_name(frame, node)])
        }
        Hint::Crash { node } => fill(strings.hint_crash, &[&node_name(frame, node)]),
        Hint::Cut { a, b } => fill(strings.hint_cut, &[&node_name(frame, a), &node_name(frame, b)]),
        Hint::Heal { node } => fill(strings.hint_heal, &[&node_name(frame, node), &strings.heal_all]),
        Hint::Closing => strings.tour_over.to_owned(),
    };
    let is_closing = hint == Hint::Closing;
    html! {
        <div class="hint" role="note">
            <span>{ text }</span>
            if is_closing { <button class="button-outlined" onclick={Intent::TogglePanel(Panel::Menu).on_click(on_intent)}>{ strings.scenarios }</button> }
            <button class="button-plain" onclick={Intent::SkipTour.on_click(on_intent)}>{ if is_closing { strings.close } else { strings.skip } }</button>
        </div>
    }
}

/// Renders a ring around the target, and an arrow to it if the path is clear.
fn target_marker(view: &SharedView, layout: &Layout, target: Hit) -> Html {
    let links = || view.frame.links.iter().map(|link| (link.a, link.b));
    let (at, radius) = match target {
        Hit::Zone(_) => return Html::default(),
        Hit::Node(id) => match layout.placement(id) {
            Some(placement) => (placement.at, placement.half_size.x + 14.0),
            None => return Html::default(),
        },
        // Point at the scissors for a mouse, and at the link's clearest point for touch.
        Hit::Link(a, b) => {
            match if layout.is_compact { layout.clearest_point(a, b, links()) } else { layout.scissors(a, b) } {
                Some(at) => (at, 18.0),
                None => return Html::default(),
            }
        }
    };
    let from = point(layout.banner_area().map_or(0.0, |banner| banner.x + banner.w / 2.0), HINT_BOTTOM_PX);
    let direction = from.to(at).unit();
    let tip = at.plus(direction, -(radius + 4.0));
    html! {
        <svg class="hint-line" width={layout.width.to_string()} height={layout.height.to_string()} aria-hidden="true">
            <circle cx={px(at.x)} cy={px(at.y)} r={px(radius)} />
            if layout.banner_area().is_some() && from.distance(at) > radius + 30.0 && is_clear(layout, from, tip) { <path d={arrow(from, tip, direction)} /> }
        </svg>
    }
}

/// Whether the arrow misses every node.
fn is_clear(layout: &Layout, from: Point, tip: Point) -> bool {
    let line = Segment { a: from, b: tip };
    layout.placements.iter().all(|placement| line.distance(placement.at) > placement.half_size.x + 6.0)
}

fn arrow(from: Point, tip: Point, direction: Point) -> String {
    let side = |by: f64| tip.plus(direction, -7.0).plus(direction.right(), by);
    let (left, right) = (side(-4.0), side(4.0));
    format!(
        "M{:.1} {:.1}L{:.1} {:.1}M{:.1} {:.1}L{:.1} {:.1}L{:.1} {:.1}",
        from.x, from.y, tip.x, tip.y, left.x, left.y, tip.x, tip.y, right.x, right.y
    )
}

fn px(value: f64) -> String {
    format!("{value:.1}")
}

pub fn narration_pill(view: &SharedView) -> Html {
    let pill =
        |sentence: &Sentence| html! { <p class="stage-caption" key={sentence.at.0}>{ sentence.text.as_str() }</p> };
    current_narration(view).map(pill).unwrap_or_default()
}
