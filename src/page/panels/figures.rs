//! The protocol's own readout: what the experiment is about, large, and below it what else is counted.

use worker_api::frame::{MetricFrame, MetricValue};
use yew::{Html, html};

use crate::state::seen::Seen;
use crate::words::digits;

/// A figure in two parts, the second of which is smaller: `2.86` and `s`.
fn parts(value: &MetricValue) -> (String, String) {
    match value {
        MetricValue::Count(count) => (count.to_string(), String::new()),
        MetricValue::Text(words) => (words.to_string(), String::new()),
        MetricValue::Duration { elapsed: passed, .. } if passed.0 == 0 => ("0".to_string(), "s".to_string()),
        MetricValue::Duration { elapsed: passed, .. } => {
            let (number, unit) = digits::span(*passed);
            (number, unit.to_string())
        }
    }
}

/// A figure's value in one piece.
pub fn figure_text(value: &MetricValue) -> String {
    let (number, unit) = parts(value);
    format!("{number} {unit}").trim_end().to_string()
}

fn is_violation(figure: &MetricFrame) -> bool {
    figure.is_bad && !matches!(figure.value, MetricValue::Count(0) | MetricValue::Text(_))
}

pub fn figures(seen: &Seen) -> Html {
    let figures = &seen.frame.stats.metrics;
    let (main, rest): (Vec<_>, Vec<_>) = figures.iter().partition(|figure| figure.is_main);
    let big = |figure: &&MetricFrame| {
        let (number, unit) = parts(&figure.value);
        let class = if matches!(figure.value, MetricValue::Text(_)) { "figure said" } else { "figure" };
        html! {
            <div {class}>
                <dt class="caption">{ figure.label.as_str() }</dt>
                <dd class="big">{ number }if !unit.is_empty() { <small>{ format!(" {unit}") }</small> }</dd>
            </div>
        }
    };
    let small = |figure: &&MetricFrame| {
        let (number, unit) = parts(&figure.value);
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

/// The large ones, a row each.
pub fn figures_in_a_row(seen: &Seen, class: &'static str) -> Html {
    let main = seen.frame.stats.metrics.iter().filter(|figure| figure.is_main);
    let row = |figure: &MetricFrame| {
        let (number, unit) = parts(&figure.value);
        let said = matches!(figure.value, MetricValue::Text(_)).then_some("said");
        html! { <div {class}><span class="who">{ figure.label.as_str() }</span><b class={said}>{ number }{ " " }{ unit }</b></div> }
    };
    html! { <>{ for main.map(row) }</> }
}
