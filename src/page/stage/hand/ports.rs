//! The four ports of a link at hand: each end's way out and way in. A click cuts that direction alone, or mends it.

use describe::NodeId;
use worker_api::frame::{Frame, LinkFrame, NodeAction};
use yew::{Callback, Html, html};

use crate::intent::{Intent, verbs};
use crate::stage::place::geometry::Point;
use crate::stage::place::layout::Layout;
use crate::stage::place::reach::BEYOND_PORTS;
use crate::state::selection::name;
use crate::words::{Words, fill};

/// How far beside its lane a port lies, so that it can be hit without the other.
const ASIDE: f64 = 10.0;
const INWARD: f64 = 9.0;
/// A port and a message side by side.
const ROOM: f64 = 20.0;

/// Those under which nothing lies that is `taken`.
pub fn ports(
    frame: &Frame,
    layout: &Layout,
    link: &LinkFrame,
    taken: &[Point],
    words: &Words,
    on: &Callback<Intent>,
) -> Html {
    let ways = [(link.a, link.b, link.a_to_b.is_cut), (link.b, link.a, link.b_to_a.is_cut)];
    html! {
        <>
            { for ways.into_iter().filter_map(|way| ports_of(frame, layout, way, taken, words, on)) }
        </>
    }
}

/// The way out at its sender and the way in at its receiver.
fn ports_of(
    frame: &Frame,
    layout: &Layout,
    (from, to, cut): (NodeId, NodeId, bool),
    taken: &[Point],
    words: &Words,
    on: &Callback<Intent>,
) -> Option<Html> {
    // A short lane has room for the scissors alone; its verbs say the rest.
    let lane = layout.lane(from, to).filter(|lane| lane.length() >= 2.0 * BEYOND_PORTS)?;
    let direction = lane.direction();
    let aside = |at: Point| at.plus(direction.right(), ASIDE);
    let (sender, receiver) = (name(frame, from), name(frame, to));
    let NodeAction { label, command: line, .. } = verbs::of_way(sender, receiver, cut, words);
    let turn = direction.y.atan2(direction.x).to_degrees();
    let port = |at: Point, end: &str, words: &str| {
        if taken.iter().any(|other| other.distance(at) < ROOM) {
            return Html::default();
        }
        let act = line.clone();
        let label = format!("{label}, {}", fill(words, &[&end]));
        html! {
            <button class={if cut { "port cut" } else { "port" }} style={format!("left:{:.1}px;top:{:.1}px", at.x, at.y)} title={label.clone()}
                aria-label={label} onclick={Intent::Act(act.clone()).on_click(on)}>
                <svg width="12" height="12" viewBox="-6 -6 12 12" style={format!("transform:rotate({turn:.0}deg)")} aria-hidden="true"><path d="M-3 -3.6 3.4 0-3 3.6z" /></svg>
            </button>
        }
    };
    Some(html! {
        <>
            { port(aside(lane.a.plus(direction, INWARD)), sender, words.way_out) }
            { port(aside(lane.b.plus(direction, -INWARD)), receiver, words.way_in) }
        </>
    })
}
