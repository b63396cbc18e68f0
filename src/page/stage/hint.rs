//! A hint over the stage, with a line to what it speaks of; and a scenario's own words in the same place.

use worker_api::{Sentence, SentenceKind};
use yew::{Callback, Html, html};

use crate::intent::Intent;
use crate::stage::place::geometry::{Point, Segment, point};
use crate::stage::place::layout::Layout;
use crate::stage::place::reach::Hit;
use crate::state::Panel;
use crate::state::opening::Hint;
use crate::state::seen::Seen;
use crate::state::selection::name;
use crate::words::{Words, fill};

/// Where the line leaves the hint: the middle of its lower edge.
const LOWER_EDGE: f64 = 56.0;

/// The pill, and a line from it to what it speaks of; on a phone the pill stands in the place of the caption.
pub fn hint(seen: &Seen, layout: &Layout, hint: Hint, words: &'static Words, on: &Callback<Intent>) -> Html {
    html! {
        <>
            { hint.target().map(|target| pointer(seen, layout, target)) }
            if layout.note().is_some() { { hint_pill(seen, hint, words, on) } }
        </>
    }
}

pub fn hint_pill(seen: &Seen, hint: Hint, words: &'static Words, on: &Callback<Intent>) -> Html {
    let frame = &seen.frame;
    let text = match hint {
        Hint::Crash { node } if frame.stats.leader == Some(node) => {
            fill(words.hint_crash_leader, &[&name(frame, node)])
        }
        Hint::Crash { node } => fill(words.hint_crash, &[&name(frame, node)]),
        Hint::Cut { a, b } => fill(words.hint_cut, &[&name(frame, a), &name(frame, b)]),
        Hint::Heal { node } => fill(words.hint_heal, &[&name(frame, node), &words.heal_all]),
        Hint::Over => words.tour_over.to_owned(),
    };
    let is_over = hint == Hint::Over;
    html! {
        <div class="hint" role="note">
            <span>{ text }</span>
            if is_over { <button class="outlined" onclick={Intent::Open(Panel::Menu).on_click(on)}>{ words.scenarios }</button> }
            <button class="plain" onclick={Intent::SkipOpening.on_click(on)}>{ if is_over { words.close } else { words.skip } }</button>
        </div>
    }
}

/// A ring around the target, and a line to it from the hint.
fn pointer(seen: &Seen, layout: &Layout, target: Hit) -> Html {
    let links = || seen.frame.links.iter().map(|link| (link.a, link.b));
    let (at, reach) = match target {
        Hit::Node(id) => match layout.place(id) {
            Some(place) => (place.at, place.half.x + 14.0),
            None => return Html::default(),
        },
        // Where the mouse finds scissors, and a finger the link.
        Hit::Link(a, b) => match if layout.compact { layout.clearest(a, b, links()) } else { layout.snip(a, b) } {
            Some(at) => (at, 18.0),
            None => return Html::default(),
        },
    };
    let from = point(layout.note().map_or(0.0, |note| note.x + note.w / 2.0), LOWER_EDGE);
    let direction = from.to(at).unit();
    let tip = at.plus(direction, -(reach + 4.0));
    html! {
        <svg class="hint-line" width={layout.width.to_string()} height={layout.height.to_string()} aria-hidden="true">
            <circle cx={px(at.x)} cy={px(at.y)} r={px(reach)} />
            if layout.note().is_some() && from.distance(at) > reach + 30.0 && is_clear(layout, from, tip) { <path d={arrow(from, tip, direction)} /> }
        </svg>
    }
}

/// No other node stands in the line's way.
fn is_clear(layout: &Layout, from: Point, tip: Point) -> bool {
    let line = Segment { a: from, b: tip };
    layout.places.iter().all(|place| line.distance(place.at) > place.half.x + 6.0)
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

/// What the scenario last said, as long as it is among the newest sentences and nothing was done to the cluster since.
pub fn last_said(seen: &Seen) -> Option<&Sentence> {
    let newest = || seen.narration.iter().rev();
    let said = newest().find(|sentence| sentence.kind == SentenceKind::Caption)?;
    (!newest().any(|other| other.kind == SentenceKind::Command && other.at > said.at)).then_some(said)
}

pub fn said(seen: &Seen) -> Html {
    let pill = |sentence: &Sentence| html! { <p class="said-pill" key={sentence.at.0}>{ sentence.text.as_str() }</p> };
    last_said(seen).map(pill).unwrap_or_default()
}
