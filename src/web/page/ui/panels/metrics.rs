//! A system's own metrics: the main ones in large type, and the others below.

use describe::Span;
use ui_strings::format;
use worker_api::frame::{MetricFrame, MetricValue};
use yew::{Html, classes, html};

use crate::model::shared_view::SharedView;

/// Splits a value into its number and its unit, such as `2.86` and `s`.
fn value_and_unit(value: &MetricValue) -> (String, String) {
    match value {
        MetricValue::Count(count) => (count.to_string(), String::new()),
        MetricValue::Text(text) => (text.to_string(), String::new()),
        MetricValue::Duration { elapsed, .. } if elapsed.0 == 0 => ("0".to_string(), "s".to_string()),
        MetricValue::Duration { elapsed, .. } => {
            let (number, unit) = format::duration_parts(*elapsed);
            (number, unit.to_string())
        }
    }
}

/// Formats a value with its unit.
pub fn metric_text(value: &MetricValue) -> String {
    let (number, unit) = value_and_unit(value);
    format!("{number} {unit}").trim_end().to_string()
}

fn is_violation(metric: &MetricFrame) -> bool {
    metric.is_bad && !matches!(metric.value, MetricValue::Count(0) | MetricValue::Text(_))
}

/// The side panel hides a metric with this class.
fn zero_class(metric: &MetricFrame) -> Option<&'static str> {
    matches!(metric.value, MetricValue::Count(0) | MetricValue::Duration { elapsed: Span::ZERO, .. })
        .then_some("zero-metric")
}

pub fn metric_list(view: &SharedView) -> Html {
    let metrics = &view.frame.stats.metrics;
    let (main, rest): (Vec<_>, Vec<_>) = metrics.iter().partition(|metric| metric.is_main);
    let big = |metric: &&MetricFrame| {
        let (number, unit) = value_and_unit(&metric.value);
        let class =
            classes!("metric", matches!(metric.value, MetricValue::Text(_)).then_some("textual"), zero_class(metric));
        html! {
            <div {class}>
                <dt class="caption">{ metric.label.as_str() }</dt>
                <dd class="metric-value">{ number }if !unit.is_empty() { <small>{ format!(" {unit}") }</small> }</dd>
            </div>
        }
    };
    let small = |metric: &&MetricFrame| {
        let (number, unit) = value_and_unit(&metric.value);
        let class = if is_violation(metric) { "violation-text" } else { "" };
        html! {
            <div class={zero_class(metric)}>
                <dt>{ metric.label.as_str() }</dt>
                <dd {class}>{ number }{ " " }{ unit }</dd>
            </div>
        }
    };
    html! {
        <>
            <dl class="metrics">{ for main.iter().map(big) }</dl>
            if !rest.is_empty() { <dl class="metric-rows">{ for rest.iter().map(small) }</dl> }
        </>
    }
}

/// The main metrics, one per row.
pub fn main_metric_rows(view: &SharedView, class: &'static str) -> Html {
    let main = view.frame.stats.metrics.iter().filter(|metric| metric.is_main);
    let row = |metric: &MetricFrame| {
        let (number, unit) = value_and_unit(&metric.value);
        let text_class = matches!(metric.value, MetricValue::Text(_)).then_some("textual");
        html! {
            <div class={classes!(class, zero_class(metric))}>
                <span class="row-label">{ metric.label.as_str() }</span>
                <b class={text_class}>{ number }{ " " }{ unit }</b>
            </div>
        }
    };
    html! { <>{ for main.map(row) }</> }
}
