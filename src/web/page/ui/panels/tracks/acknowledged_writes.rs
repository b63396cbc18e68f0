//! The track of acknowledged writes: squares in their epoch's color, with the number of replicas if there is space.

use describe::{AckedWrite, Time};
use stage::tint::tint_index;
use yew::{Html, html};

use crate::model::axis::TimeAxis;
use crate::model::shared_view::SharedView;

const SQUARE_WIDTH_PX: f64 = 13.0;
const TICK_WIDTH_PX: f64 = 4.0;

pub fn acknowledged_writes(view: &SharedView, axis: &TimeAxis, width: f64) -> Html {
    let entries = &view.frame.stats.acked_writes;
    let x_of = |time: Time| axis.fraction_at(time) * width;
    // One path per color, because an element per write would be slow.
    let mut paths: [String; 6] = Default::default();
    let mut numbers = Vec::new();
    let mut last = f64::MIN;
    for (i, entry) in entries.iter().enumerate() {
        let x = x_of(entry.at);
        let next = entries.get(i + 1).map_or(f64::MAX, |next| x_of(next.at));
        let has_room = next - x > SQUARE_WIDTH_PX + 2.0 && x - last > SQUARE_WIDTH_PX + 2.0;
        if x - last < 2.0 && !entry.is_lost {
            continue;
        }
        let box_width = if has_room { SQUARE_WIDTH_PX } else { TICK_WIDTH_PX.min((next - x - 1.0).max(1.5)) };
        paths[path_index(entry)].push_str(&format!("M{:.1} 8h{box_width:.1}v13h-{box_width:.1}z", x - box_width / 2.0));
        if has_room {
            let class = format!("write-label-{}", path_index(entry));
            numbers.push(html! {
                <text {class} x={format!("{x:.1}")} y="18.4">
                    { if entry.is_lost { "✕".to_owned() } else { entry.replicas.to_string() } }
                </text>
            });
        }
        last = x;
    }
    // Future writes, and writes that the frame does not track, have only a time.
    let known: Vec<Time> = entries.iter().map(|entry| entry.at).collect();
    let mut rest = String::new();
    let mut last = f64::MIN;
    for &write in view.timeline.writes.iter().filter(|write| known.binary_search(write).is_err()) {
        let x = x_of(write);
        if x - last >= 3.0 {
            rest.push_str(&format!("M{:.1} 11h3v7h-3z", x - 1.5));
            last = x;
        }
    }
    html! {
        <svg aria-hidden="true">
            <path class="ok" d={rest} />
            { for paths.into_iter().enumerate().filter(|(_, path)| !path.is_empty()).map(|(i, path)| html! {
                <path class={format!("write-fill-{i}")} d={path} />
            }) }
            { for numbers }
        </svg>
    }
}

/// Returns 0 to 4 for the epoch colors, and 5 for a lost write.
fn path_index(entry: &AckedWrite) -> usize {
    if entry.is_lost { 5 } else { tint_index(entry.epoch) }
}
