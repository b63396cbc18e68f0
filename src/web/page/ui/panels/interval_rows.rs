//! Rows of intervals, such as a lock's holders or a transaction's phases. The timeline shows the actual state, and the
//! side panel compares it with each node's belief.

use describe::board::Status;
use describe::{Certainty, Time, TrackKind};
use itertools::Itertools;
use ui_strings::{Strings, fill, format};
use worker_api::{TimelineView, TrackInterval};
use yew::{Html, classes, html};

use crate::model::shared_view::SharedView;

/// The length of the past that the side panel shows.
const WINDOW_MICROS: u64 = 10_000_000;
/// An interval that has just begun is drawn at least this wide, so that its label is readable.
const MIN_OPEN_WIDTH_PERCENT: f64 = 14.0;

fn certainty_class(bar: &TrackInterval) -> &'static str {
    if let TrackKind::Health(status) = bar.value.kind {
        return match status {
            Status::Ok => "health status-ok",
            Status::Warning => "health status-warning",
            Status::Critical => "health status-critical",
            Status::Pending => "health status-pending",
            Status::Absent => "health status-absent",
        };
    }
    match bar.value.certainty {
        Certainty::Settled => "settled",
        Certainty::InProgress => "open",
        Certainty::Uncertain => "uncertain",
        Certainty::Waiting => "waiting",
        Certainty::Rejected => "undone",
    }
}

/// A row's name and its intervals.
pub type IntervalRow<'a> = (String, Vec<&'a TrackInterval>);

/// Returns up to `max_rows` rows of actual state, in order of first appearance. Rows that are active at `now` are
/// preferred, then those that ended most recently, then those that start soonest.
pub fn actual_rows(timeline: &TimelineView, now: Time, max_rows: usize) -> Vec<IntervalRow<'_>> {
    let rows = rows_of(timeline, |kind| match kind {
        TrackKind::Authoritative => true,
        // Every node is absent at start-up, which is not worth a row.
        TrackKind::Health(status) => status != Status::Absent,
        TrackKind::Belief | TrackKind::Level => false,
    });
    let distance = |(_, bars): &IntervalRow| {
        let start = bars.iter().map(|bar| bar.from).min().unwrap_or_default();
        let end = bars.iter().map(|bar| bar.to.unwrap_or(Time(u64::MAX))).max().unwrap_or_default();
        match (start > now, end > now) {
            (true, _) => (2, start.since(now)),
            (_, true) => (0, now.since(start)),
            _ => (1, now.since(end)),
        }
    };
    let mut nearest = rows.iter().map(distance).zip(0..).collect_vec();
    nearest.sort_by_key(|(distance, _)| *distance);
    let chosen: Vec<usize> = nearest.into_iter().take(max_rows).map(|(_, index)| index).collect();
    rows.into_iter().zip(0..).filter(|(_, index)| chosen.contains(index)).map(|(row, _)| row).collect()
}

/// Returns the rows of numeric levels, in order of first appearance.
pub fn level_rows(timeline: &TimelineView) -> Vec<IntervalRow<'_>> {
    rows_of(timeline, |kind| kind == TrackKind::Level)
}

fn rows_of(timeline: &TimelineView, is_wanted: fn(TrackKind) -> bool) -> Vec<IntervalRow<'_>> {
    let mut rows: Vec<IntervalRow> = Vec::new();
    for bar in timeline.intervals.iter().filter(|bar| is_wanted(bar.value.kind)) {
        let name = if bar.value.track.is_empty() { bar.value.subject.as_str() } else { &bar.value.track };
        match rows.iter_mut().find(|(known, _)| known == name) {
            Some((_, bars)) => bars.push(bar),
            None => rows.push((name.to_owned(), vec![bar])),
        }
    }
    rows
}

/// Renders one row. `style_of` returns the CSS position and width of an interval.
pub fn interval_bars(bars: &[&TrackInterval], end: Time, style_of: impl Fn(Time, Time) -> String) -> Html {
    let bar = |bar: &&TrackInterval| {
        let to = bar.to.unwrap_or(end);
        let title = format!(
            "{} · {} s, {}",
            bar.value.label,
            format::timestamp(bar.from),
            format::duration(to.since(bar.from))
        );
        html! {
            <div
                class={classes!("interval", certainty_class(bar), bar.to.is_none().then_some("ongoing"))}
                style={style_of(bar.from, to)}
                {title}
            >
                <span>{ bar.value.label.as_str() }</span>
            </div>
        }
    };
    html! { <>{ for bars.iter().map(bar) }</> }
}

/// Compares the actual holder with each node's belief, for the first three subjects that have beliefs.
pub fn ownership_sections(view: &SharedView, strings: &'static Strings) -> Html {
    let mut subjects: Vec<&str> = Vec::new();
    for bar in view.timeline.intervals.iter().filter(|bar| bar.value.kind == TrackKind::Belief) {
        if !subjects.contains(&bar.value.subject.as_str()) {
            subjects.push(&bar.value.subject);
        }
    }
    html! { <>{ for subjects.into_iter().take(3).map(|subject| ownership_section(view, subject, strings)) }</> }
}

fn ownership_section(view: &SharedView, subject: &str, strings: &'static Strings) -> Html {
    let now = view.frame.at.time;
    let from = Time(now.0.saturating_sub(WINDOW_MICROS));
    let length = now.since(from).0.max(1) as f64;
    let percent = |time: Time| (time.max(from).min(now).since(from).0 as f64 / length * 100.0).clamp(0.0, 100.0);
    let left = |a: Time, b: Time| if b == now { percent(a).min(100.0 - MIN_OPEN_WIDTH_PERCENT) } else { percent(a) };
    let style_of = |a: Time, b: Time| format!("left:{:.2}%;width:{:.2}%", left(a, b), percent(b) - left(a, b));
    // Only intervals that overlap the window before the playhead are shown.
    let shown =
        |bar: &&TrackInterval| bar.value.subject == subject && bar.from < now && bar.to.is_none_or(|to| to > from);
    let bars: Vec<&TrackInterval> = view.timeline.intervals.iter().filter(shown).collect();
    let actual: Vec<&TrackInterval> =
        bars.iter().copied().filter(|bar| bar.value.kind == TrackKind::Authoritative).collect();
    let believed = |name: &str| -> Vec<&TrackInterval> {
        let of_row = |bar: &&&TrackInterval| bar.value.kind == TrackKind::Belief && bar.value.track == name;
        bars.iter().filter(of_row).copied().collect()
    };
    let mut rows: Vec<&str> = Vec::new();
    let of_subject = view.timeline.intervals.iter().filter(|bar| bar.value.subject == subject);
    for bar in of_subject.filter(|bar| bar.value.kind == TrackKind::Belief) {
        if !rows.contains(&bar.value.track.as_str()) {
            rows.push(&bar.value.track);
        }
    }
    rows.sort_by_key(|name| (name.len(), *name));
    let conflicts = conflicting_beliefs(&bars, now);
    html! {
        <section class="ownership" aria-label={fill(strings.holder_of, &[&subject])}>
            <div class="section-header">
                <span>{ fill(strings.holder_of, &[&subject]) }</span>
                <span class="section-note">{ fill(strings.last_duration, &[&format::duration(now.since(from))]) }</span>
            </div>
            <div class="interval-table">
                <b>{ strings.actual }</b>
                <div class="interval-row">{ interval_bars(&actual, now, style_of) }</div>
                { for rows.iter().map(|name| html! {
                    <>
                        <span>{ *name }</span>
                        <div class="interval-row">{ interval_bars(&believed(name), now, style_of) }</div>
                    </>
                }) }
                <div class="fault-shading">
                    { for conflicts.into_iter().map(|(a, b)| html! {
                        <i style={style_of(a, b)} title={strings.conflicting_beliefs}></i>
                    }) }
                </div>
            </div>
        </section>
    }
}

/// Returns the periods in which more than one node believes that it is the holder.
fn conflicting_beliefs(bars: &[&TrackInterval], now: Time) -> Vec<(Time, Time)> {
    let beliefs =
        bars.iter().filter(|bar| bar.value.kind == TrackKind::Belief && bar.value.certainty != Certainty::InProgress);
    let edges = beliefs.flat_map(|bar| [(bar.from, 1), (bar.to.unwrap_or(now).min(now), -1)]);
    // At equal times, ends sort before starts.
    let mut edges = edges.collect_vec();
    edges.sort_by_key(|(time, change)| time.0 * 2 + u64::from(*change > 0));
    let (mut believers, mut start, mut found) = (0, None, Vec::new());
    for (time, change) in edges {
        believers += change;
        match (believers > 1, start) {
            (true, None) => start = Some(time),
            (false, Some(from)) => {
                if from < time {
                    found.push((from, time));
                }
                start = None;
            }
            _ => {}
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use describe::TrackValue;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn bar(row: &str, from: u64, to: Option<u64>) -> TrackInterval {
        let value = TrackValue {
            subject: "printer".into(),
            track: row.to_owned().into(),
            label: "#1".into(),
            certainty: Certainty::Settled,
            kind: if row.is_empty() { TrackKind::Authoritative } else { TrackKind::Belief },
        };
        TrackInterval { value, from: Time(from), to: to.map(Time) }
    }

    #[wasm_bindgen_test]
    fn overlapping_beliefs_are_conflicts() {
        let bars = [
            bar("", 0, None),
            bar("c1", 0, Some(10)),
            bar("c2", 10, Some(20)),
            bar("c1", 15, None),
            bar("c3", 30, None),
        ];
        let all: Vec<&TrackInterval> = bars.iter().collect();
        assert_eq!(conflicting_beliefs(&all, Time(40)), [(Time(15), Time(20)), (Time(30), Time(40))]);
    }

    #[wasm_bindgen_test]
    fn the_rows_nearest_the_playhead_are_chosen() {
        let intervals = (0..9).map(|i| TrackInterval {
            value: TrackValue {
                track: format!("T{i}").into(),
                kind: TrackKind::Authoritative,
                ..bar("", 0, None).value
            },
            ..bar("", i * 10, (i != 1).then_some(i * 10 + 15))
        });
        let timeline =
            TimelineView { intervals: intervals.chain([bar("c1", 9, None)]).collect(), ..TimelineView::default() };
        let names =
            |now| actual_rows(&timeline, Time(now), 4).into_iter().map(|(name, _)| name).collect::<Vec<_>>().join(" ");
        assert_eq!(names(52), "T1 T3 T4 T5", "T1 is still active");
        assert_eq!((names(0), names(500)), ("T0 T1 T2 T3".to_owned(), "T1 T6 T7 T8".to_owned()));
    }
}
