//! A node's health from the start of the run to the playhead, as a strip on a linear time axis.

use describe::board::Status;
use describe::{NodeId, Time, TrackKind};
use ui_strings::{fill, format};
use worker_api::TrackInterval;
use yew::{Html, html};

use super::Context;
use super::strings::BoardStrings;
use super::table::status_class;

/// The strip is a thin line while the node is healthy, and a bar, taller for a worse status, while it is not.
pub fn health_history(context: &Context, id: NodeId) -> Html {
    let Some(node) = context.frame.nodes.get(usize::from(id.0)) else { return Html::default() };
    let now = context.frame.at.time;
    let periods = unhealthy_periods(context.intervals, &node.name, now);
    let percent = |time: Time| time.min(now).0 as f64 * 100.0 / now.0.max(1) as f64;
    let bar = |(status, interval): &(Status, &TrackInterval)| {
        let (from, to) = (percent(interval.from), percent(interval.to.unwrap_or(now)));
        let style = format!("right:{:.1}%;width:{:.1}%", 100.0 - to, to - from);
        let title = format!("{} · {} s", interval.value.label, format::timestamp(interval.from));
        html! { <i class={status_class(*status)} {style} {title}></i> }
    };
    let failures = periods.iter().filter(|(status, _)| *status == Status::Critical).count();
    let label = fill(BoardStrings::of(context.strings).critical_periods, &[&failures]);
    html! {
        <b class="board-history" role="img" aria-label={label.clone()} title={label}>{ for periods.iter().map(bar) }</b>
    }
}

/// Returns the intervals of the node's health track that have begun by `now`.
fn unhealthy_periods<'a>(intervals: &'a [TrackInterval], name: &str, now: Time) -> Vec<(Status, &'a TrackInterval)> {
    let period = |interval: &'a TrackInterval| match interval.value.kind {
        TrackKind::Health(status) if interval.value.subject == name && interval.from <= now => Some((status, interval)),
        _ => None,
    };
    intervals.iter().filter_map(period).collect()
}
