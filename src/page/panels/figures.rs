//! A system's own metrics: the main ones in large type, and the others below.

use worker_api::frame::{MetricFrame, MetricValue};
use yew::{Html, html};

use crate::state::shared_view::SharedView;
use crate::strings::format;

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
pub fn figure_text(value: &MetricValue) -> String {
    let (number, unit) = value_and_unit(value);
    format!("{number} {unit}").trim_end().to_string()
}

fn is_violation(figure: &MetricFrame) -> bool {
    figure.is_bad && !matches!(figure.value, MetricValue::Count(0) | MetricValue::Text(_))
}

pub fn figures(view: &SharedView) -> Html {
    let figures = &view.frame.stats.metrics;
    let (main, rest): (Vec<_>, Vec<_>) = figures.iter().partition(|figure| figure.is_main);
    let big = |figure: &&MetricFrame| {
        let (number, unit) = value_and_unit(&figure.value);
        let class = if matches!(figure.value, MetricValue::Text(_)) { "figure said" } else { "figure" };
        html! {
            <div {class}>
                <dt class="caption">{ figure.label.as_str() }</dt>
                <dd class="big">{ number }if !unit.is_empty() { <small>{ format!(" {unit}") }</small> }</dd>
            </div>
        }
    };
    let small = |figure: &&MetricFrame| {
        let (number, unit) = value_and_unit(&figure.value);
        let class = if is_violation(figure) { "bad-text" } else { "" };
        html! { <div><dt>{ figure.label.as_str() }</dt><dd {class}>{ number }{ " " }{ unit }</dd></div> }
    };
    html! {
        <>
            <dl class="figures">{ for main.iter().map(big) }</dl>
            if !rest.is_empty() { <dl class="figure-rows">{ for rest.iter().map(small) }</dl> }
        </>
    }
}

/// The main metrics, one per row.
pub fn main_figure_rows(view: &SharedView, class: &'static str) -> Html {
    let main = view.frame.stats.metrics.iter().filter(|figure| figure.is_main);
    let row = |figure: &MetricFrame| {
        let (number, unit) = value_and_unit(&figure.value);
        let text_class = matches!(figure.value, MetricValue::Text(_)).then_some("said");
        html! { <div {class}><span class="who">{ figure.label.as_str() }</span><b class={text_class}>{ number }{ " " }{ unit }</b></div> }
    };
    html! { <>{ for main.map(row) }</> }
}
