//! Rows of ownership and progress: in the dock what is so, and in the side beside it what each node believes.

use describe::{Certainty, Time, TrackKind};
use itertools::Itertools;
use worker_api::{TimelineView, TrackInterval};
use yew::{Html, classes, html};

use crate::state::seen::Seen;
use crate::words::digits;
use crate::words::{Words, fill};

/// How far back the side looks.
const WINDOW: u64 = 10_000_000;
/// The least share of the window, in hundredths, for what lasts.
const JUST_BEGUN: f64 = 14.0;
/// Rows that the dock has room for.
const ROWS: usize = 4;

fn class(bar: &TrackInterval) -> &'static str {
    match bar.value.certainty {
        Certainty::Settled => "settled",
        Certainty::InProgress => "open",
        Certainty::Uncertain => "uncertain",
        Certainty::Waiting => "waiting",
        Certainty::Rejected => "undone",
    }
}

/// A row's name and its bars.
pub type Row<'a> = (String, Vec<&'a TrackInterval>);

/// The rows of what is so that matter most at an instant, each with its bars, oldest row first: what goes on, then what was
/// last, then what comes next.
pub fn truths(timeline: &TimelineView, now: Time) -> Vec<Row<'_>> {
    let rows = rows_of(timeline, TrackKind::Authoritative);
    let apart = |(_, bars): &Row| {
        let begins = bars.iter().map(|bar| bar.from).min().unwrap_or_default();
        let ends = bars.iter().map(|bar| bar.to.unwrap_or(Time(u64::MAX))).max().unwrap_or_default();
        match (begins > now, ends > now) {
            (true, _) => (2, begins.since(now)),
            (_, true) => (0, now.since(begins)),
            _ => (1, now.since(ends)),
        }
    };
    let nearest = rows.iter().map(apart).zip(0..).sorted_by_key(|(apart, _)| *apart).collect_vec();
    let chosen: Vec<usize> = nearest.into_iter().take(ROWS).map(|(_, place)| place).collect();
    rows.into_iter().zip(0..).filter(|(_, place)| chosen.contains(place)).map(|(row, _)| row).collect()
}

/// What there is a level of, oldest row first.
pub fn levels(timeline: &TimelineView) -> Vec<Row<'_>> {
    rows_of(timeline, TrackKind::Level)
}

fn rows_of(timeline: &TimelineView, view: TrackKind) -> Vec<Row<'_>> {
    let mut rows: Vec<Row> = Vec::new();
    for bar in timeline.intervals.iter().filter(|bar| bar.value.kind == view) {
        let name = if bar.value.track.is_empty() { bar.value.subject.as_str() } else { &bar.value.track };
        match rows.iter_mut().find(|(known, _)| known == name) {
            Some((_, bars)) => bars.push(bar),
            None => rows.push((name.to_owned(), vec![bar])),
        }
    }
    rows
}

/// One row's bars; `place` gives the left edge and the width of a stretch.
pub fn row(bars: &[&TrackInterval], end: Time, place: impl Fn(Time, Time) -> String) -> Html {
    let bar = |bar: &&TrackInterval| {
        let to = bar.to.unwrap_or(end);
        let title =
            format!("{} · {} s, {}", bar.value.label, digits::stamp(bar.from), digits::span_text(to.since(bar.from)));
        html! {
            <div class={classes!("tenure", class(bar), bar.to.is_none().then_some("lasting"))} style={place(bar.from, to)} {title}>
                <span>{ bar.value.label.as_str() }</span>
            </div>
        }
    };
    html! { <>{ for bars.iter().map(bar) }</> }
}

/// Who has it and who believes so, a section for each subject about which somebody may believe something.
pub fn ownership(seen: &Seen, words: &'static Words) -> Html {
    let mut subjects: Vec<&str> = Vec::new();
    for bar in seen.timeline.intervals.iter().filter(|bar| bar.value.kind == TrackKind::Belief) {
        if !subjects.contains(&bar.value.subject.as_str()) {
            subjects.push(&bar.value.subject);
        }
    }
    html! { <>{ for subjects.into_iter().take(3).map(|subject| section(seen, subject, words)) }</> }
}

fn section(seen: &Seen, subject: &str, words: &'static Words) -> Html {
    let now = seen.frame.at.time;
    let from = Time(now.0.saturating_sub(WINDOW));
    let length = now.since(from).0.max(1) as f64;
    let share = |time: Time| (time.max(from).min(now).since(from).0 as f64 / length * 100.0).clamp(0.0, 100.0);
    // What has only just begun is wide enough to be read.
    let left = |a: Time, b: Time| if b == now { share(a).min(100.0 - JUST_BEGUN) } else { share(a) };
    let place = |a: Time, b: Time| format!("left:{:.2}%;width:{:.2}%", left(a, b), share(b) - left(a, b));
    // What lies ahead of the playhead is not shown, nor what is too long ago.
    let shown =
        |bar: &&TrackInterval| bar.value.subject == subject && bar.from < now && bar.to.is_none_or(|to| to > from);
    let bars: Vec<&TrackInterval> = seen.timeline.intervals.iter().filter(shown).collect();
    let truth: Vec<&TrackInterval> =
        bars.iter().copied().filter(|bar| bar.value.kind == TrackKind::Authoritative).collect();
    let believed = |row: &str| -> Vec<&TrackInterval> {
        let of_row = |bar: &&&TrackInterval| bar.value.kind == TrackKind::Belief && bar.value.track == row;
        bars.iter().filter(of_row).copied().collect()
    };
    let mut rows: Vec<&str> = Vec::new();
    let everyone = seen.timeline.intervals.iter().filter(|bar| bar.value.subject == subject);
    for bar in everyone.filter(|bar| bar.value.kind == TrackKind::Belief) {
        if !rows.contains(&bar.value.track.as_str()) {
            rows.push(&bar.value.track);
        }
    }
    rows.sort_by_key(|row| (row.len(), *row));
    let washes = overlaps(&bars, now);
    html! {
        <section class="ownership" aria-label={fill(words.who_holds, &[&subject])}>
            <div class="line-head"><span>{ fill(words.who_holds, &[&subject]) }</span><span class="right">{ fill(words.the_last, &[&digits::span_text(now.since(from))]) }</span></div>
            <div class="tenure-table">
                <b>{ words.truth }</b><div class="tenure-row">{ row(&truth, now, place) }</div>
                { for rows.iter().map(|name| html! { <><span>{ *name }</span><div class="tenure-row">{ row(&believed(name), now, place) }</div></> }) }
                <div class="washes">{ for washes.into_iter().map(|(a, b)| html! { <i style={place(a, b)} title={words.two_believe}></i> }) }</div>
            </div>
        </section>
    }
}

/// The stretches in which more than one believes at once.
fn overlaps(bars: &[&TrackInterval], now: Time) -> Vec<(Time, Time)> {
    let beliefs =
        bars.iter().filter(|bar| bar.value.kind == TrackKind::Belief && bar.value.certainty != Certainty::InProgress);
    let edges = beliefs.flat_map(|bar| [(bar.from, 1), (bar.to.unwrap_or(now).min(now), -1)]);
    // Whoever stops at an instant does so before another begins.
    let edges = edges.sorted_by_key(|(time, change)| time.0 * 2 + u64::from(*change > 0)).collect_vec();
    let (mut many, mut began, mut found) = (0, None, Vec::new());
    for (time, change) in edges {
        many += change;
        match (many > 1, began) {
            (true, None) => began = Some(time),
            (false, Some(from)) => {
                if from < time {
                    found.push((from, time));
                }
                began = None;
            }
            _ => {}
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use describe::TrackValue;

    use super::*;

    fn bar(row: &str, from: u64, to: Option<u64>) -> TrackInterval {
        let tenure = TrackValue {
            subject: "printer".into(),
            track: row.to_owned().into(),
            label: "#1".into(),
            certainty: Certainty::Settled,
            kind: if row.is_empty() { TrackKind::Authoritative } else { TrackKind::Belief },
        };
        TrackInterval { value: tenure, from: Time(from), to: to.map(Time) }
    }

    #[test]
    fn two_believe_where_two_bars_overlap() {
        let bars = [
            bar("", 0, None),
            bar("c1", 0, Some(10)),
            bar("c2", 10, Some(20)),
            bar("c1", 15, None),
            bar("c3", 30, None),
        ];
        let all: Vec<&TrackInterval> = bars.iter().collect();
        assert_eq!(overlaps(&all, Time(40)), [(Time(15), Time(20)), (Time(30), Time(40))]);
    }

    #[test]
    fn the_dock_has_the_rows_around_the_playhead() {
        let tenures = (0..9).map(|i| TrackInterval {
            value: TrackValue {
                track: format!("T{i}").into(),
                kind: TrackKind::Authoritative,
                ..bar("", 0, None).value
            },
            ..bar("", i * 10, (i != 1).then_some(i * 10 + 15))
        });
        let timeline =
            TimelineView { intervals: tenures.chain([bar("c1", 9, None)]).collect(), ..TimelineView::default() };
        let names = |now| truths(&timeline, Time(now)).into_iter().map(|(name, _)| name).collect::<Vec<_>>().join(" ");
        assert_eq!(names(52), "T1 T3 T4 T5", "T1 lasts");
        assert_eq!((names(0), names(500)), ("T0 T1 T2 T3".to_owned(), "T1 T6 T7 T8".to_owned()));
    }
}
