//! The Charts view: operations, messages and leaderless periods on a linear time axis, and a sweep over 100 seeds.

use std::rc::Rc;

use describe::{Span, Time};
use ui_strings::{Strings, fill, format};
use worker_api::{SampledOutcome, SeedOutcomes};
use yew::{Callback, Html, html};

use super::system_metrics::{metric_tables, time_series_chart};
use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::subject::has_leader_track;
use crate::model::trace_cache::histogram::{Bucket, bucket_seconds, buckets};
use crate::runtime::driver::Driver;
use crate::ui::panels::side::{leader_terms, leaderless_after_startup};

pub const BAR_COUNT: usize = 80;
pub const CHART_HEIGHT: f64 = 60.0;
/// The distance between bars, in SVG units. A chart is `BAR_COUNT * BAR_PITCH` wide.
pub const BAR_PITCH: f64 = 5.0;

/// A series' CSS class, and the function that reads its count.
type Series = (&'static str, fn(&Bucket) -> u32);

pub fn charts(
    strings: &'static Strings,
    driver: &Rc<Driver>,
    view: &SharedView,
    outcomes: Option<&SeedOutcomes>,
    on_intent: &Callback<Intent>,
) -> Html {
    let now = view.frame.at.time;
    // On the stretched axis, a constant load would look like a spike and a collapse.
    let axis = TimeAxis::new(TimeScale::Linear, &view.timeline, now);
    let trace = driver.trace();
    let bars = buckets(&trace, &axis, BAR_COUNT);
    let playhead = axis.fraction_at(now) * BAR_COUNT as f64 * BAR_PITCH;
    let total = |series: fn(&Bucket) -> u32| bars.iter().map(series).sum::<u32>();
    let operations: [Series; 3] =
        [("ok", |bar| bar.ok), ("failed", |bar| bar.failed), ("indeterminate", |bar| bar.indeterminate)];
    let (ok, failed, indeterminate) = (total(operations[0].1), total(operations[1].1), total(operations[2].1));
    let operation_totals = format!(
        "{ok} {}, {failed} {}, {indeterminate} {}",
        strings.ok_count, strings.failed_count, strings.indeterminate_count
    );
    let operation_totals = fill(strings.in_total, &[&operation_totals]);
    let rate = |index: usize, series: fn(&Bucket) -> u32| {
        f64::from(series(&bars[index])) / bucket_seconds(&axis, index, BAR_COUNT)
    };
    let notable: Vec<f64> = (0..BAR_COUNT).map(|index| rate(index, |bar| bar.messages)).collect();
    let periodic: Vec<f64> = (0..BAR_COUNT).map(|index| rate(index, |bar| bar.routine)).collect();
    let message_totals = format!("{} · {} {}", total(|bar| bar.messages), total(|bar| bar.routine), strings.periodic);
    let message_totals = fill(strings.in_total, &[&message_totals]);
    html! {
        <div class="charts scroll-area">
            { for view.frame.time_series.iter().map(|series| time_series_chart(series, &axis, playhead)) }
            if ok + failed + indeterminate > 0 || view.frame.time_series.is_empty() {
                <figure>
                    <figcaption class="section-header">
                        <span>{ strings.operations }</span>
                        <span class="section-note">{ operation_totals.clone() }</span>
                    </figcaption>
                    { stacked_bar_chart(&bars, &operations, &axis, playhead, &operation_totals) }
                </figure>
            }
            if !view.frame.links.is_empty() {
                <figure>
                    <figcaption class="section-header">
                        <span>{ strings.messages_per_second }</span>
                        <span class="section-note">{ message_totals.clone() }</span>
                    </figcaption>
                    { message_rate_chart(&notable, &periodic, &axis, playhead, &message_totals) }
                    <p class="caption">{ strings.logarithmic }</p>
                </figure>
            }
            if has_leader_track(view) {
                <figure>
                    <figcaption class="section-header">
                        <span>{ leader_terms(view, strings).current_gap }</span>
                        <span class="section-note">
                            {
                                leaderless_after_startup(&view.frame.stats)
                                    .map(|span| fill(strings.after_startup, &[&format::duration(span)]))
                            }
                        </span>
                    </figcaption>
                    { leaderless_chart(view, &axis, playhead, strings) }
                </figure>
            }
            { metric_tables(&view.frame) }
            { seed_sweep(strings, view, outcomes, on_intent) }
        </div>
    }
}

/// The frame of a chart. `peak` labels the value at full height.
pub fn chart(label: &str, peak: String, axis: &TimeAxis, content: Html) -> Html {
    let width = BAR_COUNT as f64 * BAR_PITCH;
    // The shift keeps the first and the last label inside the axis.
    let ticks = axis.ticks(TimeScale::Linear, width, &[]).into_iter().map(|tick| {
        let percent = tick.at / width * 100.0;
        let shift = if percent < 1.0 {
            0
        } else if percent > 97.0 {
            100
        } else {
            50
        };
        html! {
            <span style={format!("left:{percent:.1}%;transform:translateX(-{shift}%)")}>{ tick.label }{ " s" }</span>
        }
    });
    html! {
        <div class="plot">
            <svg
                class="chart"
                viewBox={format!("0 0 {} {CHART_HEIGHT}", BAR_COUNT as f64 * BAR_PITCH)}
                preserveAspectRatio="none"
                role="img"
                aria-label={label.to_owned()}
            >
                { content }
            </svg>
            <span class="peak">{ peak }</span>
            <div class="chart-ticks" aria-hidden="true">{ for ticks }</div>
        </div>
    }
}

pub fn playhead_line(x: f64) -> Html {
    html! { <path class="now" d={format!("M{x:.1} 0V{CHART_HEIGHT}")} /> }
}

/// Operations as stacked bars, with one path per outcome.
fn stacked_bar_chart(bars: &[Bucket], series_list: &[Series; 3], axis: &TimeAxis, playhead: f64, label: &str) -> Html {
    let all = |bar: &Bucket| series_list.iter().map(|(_, series)| series(bar)).sum::<u32>();
    let max = f64::from(bars.iter().map(all).max().unwrap_or(0).max(1));
    let mut base = vec![0.0; bars.len()];
    let paths = series_list.iter().map(|(class, series)| {
        let mut path = String::new();
        for (i, bar) in bars.iter().enumerate() {
            let height = f64::from(series(bar)) / max * (CHART_HEIGHT - 4.0);
            if height > 0.0 {
                path.push_str(&format!(
                    "M{:.1} {:.1}v-{height:.1}h{}v{height:.1}z",
                    i as f64 * BAR_PITCH,
                    CHART_HEIGHT - base[i],
                    BAR_PITCH - 1.0
                ));
                base[i] += height;
            }
        }
        html! { <path class={*class} d={path} /> }
    });
    let paths: Vec<Html> = paths.collect();
    let bucket = format::duration(Span(axis.length() as u64 / BAR_COUNT as u64));
    chart(label, format!("{max} / {bucket}"), axis, html! { <>{ for paths }{ playhead_line(playhead) }</> })
}

/// Messages per second, on a logarithmic scale from 1 to the peak.
fn message_rate_chart(notable: &[f64], periodic: &[f64], axis: &TimeAxis, playhead: f64, label: &str) -> Html {
    let peak = notable.iter().chain(periodic).copied().fold(10.0, f64::max);
    let max = peak.log10();
    let path = |values: &[f64], shift: f64| -> String {
        let bar = |(i, rate): (usize, &f64)| {
            let height = (rate.max(1.0).log10() / max * (CHART_HEIGHT - 4.0)).max(0.0);
            (height > 0.3)
                .then(|| format!("M{:.1} {CHART_HEIGHT}v-{height:.1}h2v{height:.1}z", i as f64 * BAR_PITCH + shift))
        };
        values.iter().enumerate().filter_map(bar).collect()
    };
    chart(
        label,
        format!("{peak:.0}/s"),
        axis,
        html! {
            <>
                <path class="routine" d={path(periodic, 2.0)} />
                <path class="ok" d={path(notable, 0.0)} />
                { playhead_line(playhead) }
            </>
        },
    )
}

fn leaderless_chart(view: &SharedView, axis: &TimeAxis, playhead: f64, strings: &Strings) -> Html {
    let x_of = |fraction: f64| fraction * BAR_COUNT as f64 * BAR_PITCH;
    let known_until = view.timeline.pacing.last().map_or(view.frame.at.time, |last| last.until);
    // A gap lasts from the end of one leader's term to the start of the next.
    let terms = view.timeline.leaders.iter().filter(|bar| !bar.is_unconfirmed);
    let starts = terms.clone().map(|bar| bar.from).chain([known_until]);
    let ends = std::iter::once(Time::ZERO).chain(terms.map(|bar| bar.to.unwrap_or(known_until)));
    let gaps = ends.zip(starts).filter(|(from, to)| from < to).map(|(from, to)| {
        let (from, to) = (x_of(axis.fraction_at(from)), x_of(axis.fraction_at(to)));
        html! { <path class="ok" d={format!("M{from:.1} 22h{:.1}v16h-{:.1}z", to - from, to - from)} /> }
    });
    let gaps: Vec<Html> = gaps.collect();
    chart(
        strings.leaderless_for,
        String::new(),
        axis,
        html! {
            <>
                <path class="baseline" d={format!("M0 30H{}", BAR_COUNT as f64 * BAR_PITCH)} />
                { for gaps }
                { playhead_line(playhead) }
            </>
        },
    )
}

/// Replays the same schedule with 100 seeds and shows the distribution of outcomes.
fn seed_sweep(
    strings: &'static Strings,
    view: &SharedView,
    outcomes: Option<&SeedOutcomes>,
    on_intent: &Callback<Intent>,
) -> Html {
    let until = format::seconds_millis(view.frame.at.time);
    html! {
        <section class="seed-sweep">
            <h3>{ strings.sweep_title }</h3>
            <p class="muted">{ fill(strings.sweep_note, &[&until]) }</p>
            { match outcomes {
                Some(outcomes) if outcomes.completed < outcomes.total => html! {
                    <div class="drawer-row">
                        <progress
                            max={outcomes.total.to_string()}
                            value={outcomes.completed.to_string()}
                            aria-label={strings.sweep_title}
                        ></progress>
                        <span class="mono">{ format!("{} / {}", outcomes.completed, outcomes.total) }</span>
                        <button class="button-outlined" onclick={Intent::StopSampling.on_click(on_intent)}>
                            { strings.stop }
                        </button>
                    </div>
                },
                _ => html! {
                    <button class="button-outlined" onclick={Intent::StartSampling.on_click(on_intent)}>
                        { strings.sweep_start }
                    </button>
                },
            } }
            if let Some(outcomes) = outcomes { { outcome_distribution(strings, outcomes, on_intent) } }
        </section>
    }
}

fn outcome_distribution(strings: &'static Strings, outcomes: &SeedOutcomes, on_intent: &Callback<Intent>) -> Html {
    let total = f64::from(outcomes.completed.max(1));
    let quantile =
        |percentile: usize| outcomes.leaderless.get((outcomes.leaderless.len().max(1) - 1) * percentile / 100).copied();
    html! {
        <>
            <ul class="outcomes">
                { for outcomes.outcomes.iter().map(|outcome| {
                    let seed = outcome.seed;
                    let is_bad = !outcome.violated.is_empty() || outcome.has_lost_write;
                    html! {
                        <li class={is_bad.then_some("violated")}>
                            <span
                                class="outcome-bar"
                                style={format!("width:{:.1}%", f64::from(outcome.count) / total * 100.0)}
                                aria-hidden="true"
                            ></span>
                            <b>{ outcome.count }</b>
                            <span>{ describe_outcome(strings, outcome) }</span>
                            <button
                                class="button-plain"
                                onclick={
                                    Intent::ChangeSetting(format!("option jitter on\nseed {seed}"))
                                        .on_click(on_intent)
                                }
                            >
                                { fill(strings.show_seed, &[&seed]) }
                            </button>
                        </li>
                    }
                }) }
            </ul>
            if let (Some(min), Some(median), Some(max)) = (quantile(0), quantile(50), quantile(100)) {
                <p class="muted">
                    { fill(
                        strings.leaderless_spread,
                        &[&format::duration(min), &format::duration(median), &format::duration(max)],
                    ) }
                </p>
            }
        </>
    }
}

/// Describes an outcome, such as `no violation, n5 leads, still waiting`.
fn describe_outcome(strings: &Strings, outcome: &SampledOutcome) -> String {
    let mut parts = Vec::new();
    if outcome.violated.is_empty() {
        parts.push(strings.no_violation.to_owned());
    } else {
        parts.push(format!(
            "{}{}{}",
            strings.property_violated,
            strings.colon,
            outcome.violated.join(strings.list_separator)
        ));
    }
    if outcome.has_lost_write {
        parts.push(strings.writes_lost.to_owned());
    }
    if let Some(leader) = &outcome.leader {
        parts.push(fill(strings.leads, &[leader]));
    }
    if outcome.has_waiter {
        parts.push(strings.still_waiting.to_owned());
    }
    parts.join(strings.comma)
}
