//! Calls over time: successes rise from a baseline, failures hang below it, and a line is the latency.

use std::fmt::Write as _;

use describe::Time;
use describe::calls::{CallCounts, CallHistory};
use ui_strings::format::duration;
use ui_strings::{Strings, fill, string_table};
use yew::{Html, html};

/// The height of the part above the baseline, of 100.
const BASELINE: f64 = 62.0;
/// A single failure among thousands of calls stays visible.
const MIN_FAILURE_HEIGHT: f64 = 8.0;

string_table! {
    pub struct CallStrings {
        calls: "Calls", "调用";
        succeeded(1): "ok {}/s", "成功 {}/s";
        failed(1): "failed {}/s", "失败 {}/s";
        latency(1): "latency {}", "延迟 {}";
    }
}

/// `fraction_at` places a time within the chart's width.
pub fn call_chart(history: &CallHistory, fraction_at: impl Fn(Time) -> f64) -> Html {
    let max = |value: fn(&CallCounts) -> u64| history.bars.iter().map(value).fold(1, u64::max) as f64;
    let max_calls = max(|bar| bar.total());
    let max_latency = max(|bar| bar.mean_latency().unwrap_or_default().0);

    let [mut succeeded, mut failed, mut latency] = [const { String::new() }; 3];
    let mut pen = 'M';
    for (bar, index) in history.bars.iter().zip(0..) {
        let [left, right] =
            [index, index + 1].map(|index| (fraction_at(Time(history.bar_width.0 * index)) * 1e4) as i32);
        let add_bar = |path: &mut String, height: f64| {
            _ = write!(path, "M{left} {}v{}H{right}v{}z", BASELINE as i32, height as i32, -height as i32)
        };
        add_bar(&mut succeeded, -BASELINE * bar.succeeded as f64 / max_calls);
        if bar.failed > 0 {
            add_bar(&mut failed, ((100.0 - BASELINE) * bar.failed as f64 / max_calls).max(MIN_FAILURE_HEIGHT));
        }

        let Some(mean) = bar.mean_latency() else {
            pen = 'M';
            continue;
        };
        let y = BASELINE * (1.0 - 0.9 * mean.0 as f64 / max_latency);
        _ = write!(latency, "{pen}{left} {}H{right}", y as i32);
        pen = 'L';
    }

    html! {
        <svg class="call-chart" viewBox="0 0 10000 100" preserveAspectRatio="none" aria-hidden="true">
            <path class="succeeded" d={succeeded} />
            <path class="failed" d={failed} />
            <path class="latency" d={latency} />
        </svg>
    }
}

/// The chart's legend, with the values of the last complete bar before `now`.
pub fn call_legend(strings: &Strings, history: &CallHistory, now: Time) -> Html {
    let own = CallStrings::of(strings);
    let index = (now.0 / history.bar_width.0).saturating_sub(1);
    let bar = history.bars.get(index as usize).copied().unwrap_or_default();
    let rate = |count: u64| (count * 1_000_000).div_ceil(history.bar_width.0);
    let latency = bar.mean_latency().map_or("–".to_owned(), duration);
    html! {
        <div class="call-legend">
            <span class="succeeded">{ fill(own.succeeded, &[&rate(bar.succeeded)]) }</span>
            <span class="failed">{ fill(own.failed, &[&rate(bar.failed)]) }</span>
            <span class="latency">{ fill(own.latency, &[&latency]) }</span>
        </div>
    }
}
