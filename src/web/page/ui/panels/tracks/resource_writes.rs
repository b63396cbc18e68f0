//! The track of writes to external resources, as squares that are labeled if there is space. Rejected writes are hollow
//! and crossed.

use describe::Admission;
use stage::selection::node_name;
use ui_strings::{Strings, fill, format};
use yew::{Html, html};

use super::markers::text_width;
use crate::model::axis::TimeAxis;
use crate::model::shared_view::SharedView;

const TICK_WIDTH_PX: f64 = 4.0;
const LABEL_PADDING_PX: f64 = 6.0;

pub fn resource_writes(view: &SharedView, axis: &TimeAxis, width: f64) -> Html {
    let writes = &view.timeline.arrivals;
    let mut squares = Vec::new();
    let mut last = f64::MIN;
    for (i, timed) in writes.iter().enumerate() {
        let x = axis.fraction_at(timed.at) * width;
        let next = writes.get(i + 1).map_or(f64::MAX, |next| axis.fraction_at(next.at) * width);
        let write = &timed.write;
        let class = match write.admission {
            Admission::Accepted => "accepted",
            Admission::Rejected => "rejected",
            Admission::Violation => "violating",
        };
        // Of overlapping writes, accepted ones are skipped so that the others stay visible.
        if x - last < 2.0 && write.admission == Admission::Accepted {
            continue;
        }
        let box_width = text_width(&write.label) + LABEL_PADDING_PX;
        let has_room = next - x > box_width / 2.0 + TICK_WIDTH_PX && x - last > box_width / 2.0 + 2.0;
        let box_width = if has_room { box_width } else { TICK_WIDTH_PX };
        let description = write.reason.as_deref().unwrap_or(&write.title);
        let title = format!(
            "{}: {} · {description} · {} s",
            node_name(&view.frame, timed.node),
            write.label,
            format::timestamp(timed.at)
        );
        squares.push(html! {
            <g {class}>
                <title>{ title }</title>
                <rect
                    x={format!("{:.1}", x - box_width / 2.0)}
                    y="7"
                    width={format!("{box_width:.1}")}
                    height="16"
                    rx="3"
                />
                if has_room { <text x={format!("{x:.1}")} y="18.6">{ &write.label }</text> }
                if class == "rejected" { <path d={format!("M{:.1} 4l6 6m0-6l-6 6", x + box_width / 2.0 - 3.0)} /> }
            </g>
        });
        last = x + box_width / 2.0;
    }
    html! { <svg class="resource-writes" aria-hidden="true">{ for squares }</svg> }
}

/// Returns the track's name, which names the resource if there is only one.
pub fn track_title(view: &SharedView, strings: &Strings) -> String {
    let nodes = || view.timeline.arrivals.iter().map(|write| write.node);
    match nodes().next() {
        Some(first) if nodes().all(|node| node == first) => {
            fill(strings.track_writes_to, &[&node_name(&view.frame, first)])
        }
        _ => strings.track_writes.to_owned(),
    }
}
