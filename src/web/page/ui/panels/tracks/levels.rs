//! A numeric level over time, such as a queue's length, as a step chart.

use describe::Time;
use worker_api::TrackInterval;
use yew::{Html, html};

use super::markers::text_width;
use crate::model::axis::TimeAxis;

/// The y of the value zero and of the maximum, within the track.
const ZERO_Y: f64 = 21.0;
const MAX_Y: f64 = 6.0;

/// Draws one level up to `end`. Between its intervals the value is zero.
pub fn step_chart(bars: &[&TrackInterval], end: Time, axis: &TimeAxis, width: f64) -> Html {
    let amount = |bar: &TrackInterval| f64::from(bar.value.label.parse::<u32>().unwrap_or_default());
    let max = bars.iter().map(|bar| amount(bar)).fold(1.0, f64::max);
    let mut path = format!("M0 {ZERO_Y}");
    let mut numbers = Vec::new();
    let mut previous_end = Time::ZERO;
    for bar in bars {
        let to = bar.to.unwrap_or(end);
        let (left, right) = (axis.fraction_at(bar.from) * width, axis.fraction_at(to) * width);
        let y = ZERO_Y - amount(bar) / max * (ZERO_Y - MAX_Y);
        if bar.from > previous_end {
            path.push_str(&format!("V{ZERO_Y}"));
        }
        path.push_str(&format!("H{left:.1}V{y:.1}H{right:.1}"));
        if right - left > text_width(&bar.value.label) + 4.0 {
            numbers.push(html! {
                <text x={format!("{:.1}", left + 3.0)} y={format!("{:.1}", y + 9.5)}>{ bar.value.label.as_str() }</text>
            });
        }
        previous_end = to;
    }
    if previous_end < end {
        path.push_str(&format!("V{ZERO_Y}H{:.1}", axis.fraction_at(end) * width));
    }
    html! { <svg class="level-chart" aria-hidden="true"><path d={path} />{ for numbers }</svg> }
}
