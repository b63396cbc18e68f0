//! The four port buttons of a highlighted link, one at each end of each lane. A click cuts or heals that direction.

use describe::NodeId;
use stage::placement::geometry::Point;
use stage::placement::hit_test::PORT_CLEARANCE_PX;
use stage::placement::layout::Layout;
use stage::selection::node_name;
use ui_strings::{Strings, Template, fill};
use worker_api::frame::{Frame, LinkFrame, NodeAction};
use yew::{Callback, Html, html};

use crate::model::actions;
use crate::model::intent::Intent;

/// Separates the ports of the two lanes, so that each can be hit.
const LANE_OFFSET_PX: f64 = 10.0;
const END_OFFSET_PX: f64 = 9.0;
const MIN_MESSAGE_DISTANCE_PX: f64 = 20.0;

/// Renders the ports, omitting those that would cover a point in `taken`.
pub fn ports(
    frame: &Frame,
    layout: &Layout,
    link: &LinkFrame,
    taken: &[Point],
    strings: &Strings,
    on_intent: &Callback<Intent>,
) -> Html {
    let directions = [(link.a, link.b, link.a_to_b.is_cut), (link.b, link.a, link.b_to_a.is_cut)];
    html! {
        <>
            {
                for directions
                    .into_iter()
                    .filter_map(|direction| direction_ports(frame, layout, direction, taken, strings, on_intent))
            }
        </>
    }
}

/// Renders the sender's and the receiver's port of one direction.
fn direction_ports(
    frame: &Frame,
    layout: &Layout,
    (from, to, cut): (NodeId, NodeId, bool),
    taken: &[Point],
    strings: &Strings,
    on_intent: &Callback<Intent>,
) -> Option<Html> {
    // A short lane has space only for the scissors. The action menu has the same commands.
    let lane = layout.lane(from, to).filter(|lane| lane.length() >= 2.0 * PORT_CLEARANCE_PX)?;
    let (sender, receiver) = (node_name(frame, from), node_name(frame, to));
    let NodeAction { label, command, .. } = actions::for_direction(sender, receiver, cut, strings);

    let port = |distance: f64, end: &str, template: Template<1>| {
        let (at, direction) = lane.locate(distance);
        let at = at.plus(direction.right(), LANE_OFFSET_PX);
        let angle = direction.y.atan2(direction.x).to_degrees();
        if taken.iter().any(|other| other.distance(at) < MIN_MESSAGE_DISTANCE_PX) {
            return Html::default();
        }
        let command = command.clone();
        let label = format!("{label}, {}", fill(template, &[&end]));
        html! {
            <button
                class={if cut { "link-port cut" } else { "link-port" }}
                style={format!("left:{:.1}px;top:{:.1}px", at.x, at.y)}
                title={label.clone()}
                aria-label={label}
                onclick={Intent::RunCommand(command.clone()).on_click(on_intent)}
            >
                <svg
                    width="12"
                    height="12"
                    viewBox="-6 -6 12 12"
                    style={format!("transform:rotate({angle:.0}deg)")}
                    aria-hidden="true"
                >
                    <path d="M-3 -3.6 3.4 0-3 3.6z" />
                </svg>
            </button>
        }
    };
    Some(html! {
        <>
            { port(END_OFFSET_PX, sender, strings.outbound) }
            { port(lane.length() - END_OFFSET_PX, receiver, strings.inbound) }
        </>
    })
}
