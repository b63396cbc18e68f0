//! Metrics that a system defines itself: time series and tables.

use describe::{Table, Time, TimeSeries};
use text::Text;
use ui_strings::format;
use worker_api::frame::Frame;
use yew::{Html, html};

use super::charts::{BAR_COUNT, BAR_PITCH, CHART_HEIGHT, chart, playhead_line};
use crate::model::axis::TimeAxis;

/// A stacked bar chart, with a legend that gives the total of each series.
pub fn time_series_chart(series: &TimeSeries, axis: &TimeAxis, playhead: f64) -> Html {
    let TimeSeries { title, bucket_width, series, buckets } = series;
    let max = buckets.iter().map(|bar| bar.iter().sum()).max().unwrap_or(0).max(1);
    let x_of = |index: usize| axis.fraction_at(Time(bucket_width.0 * index as u64)) * BAR_COUNT as f64 * BAR_PITCH;
    let mut paths = vec![String::new(); series.len()];
    for (index, bar) in buckets.iter().enumerate() {
        let (left, mut base) = (x_of(index), CHART_HEIGHT);
        let bar_width = (x_of(index + 1) - left - 0.6).max(0.6);
        for (path, &count) in paths.iter_mut().zip(bar).filter(|(_, count)| **count > 0) {
            let height = f64::from(count) / f64::from(max) * (CHART_HEIGHT - 4.0);
            path.push_str(&format!("M{left:.1} {base:.1}v-{height:.1}h{bar_width:.1}v{height:.1}z"));
            base -= height;
        }
    }
    let shapes =
        paths.into_iter().enumerate().map(|(part, path)| html! { <path class={series_class(part)} d={path} /> });
    let shapes: Vec<Html> = shapes.collect();
    let legend = series.iter().enumerate().map(|(part, description)| {
        let count: u32 = buckets.iter().filter_map(|bar| bar.get(part)).sum();
        html! {
            <li>
                <svg class="chart" viewBox="0 0 10 10" aria-hidden="true">
                    <path class={series_class(part)} d="M1 1h8v8h-8z" />
                </svg>
                { description }
                <b>{ count }</b>
            </li>
        }
    });
    html! {
        <figure>
            <figcaption class="section-header">{ title.as_str() }</figcaption>
            { chart(title, format!("{max} / {}", format::duration(*bucket_width)), axis, html! {
                <>{ for shapes }{ playhead_line(playhead) }</>
            }) }
            <ul class="chart-legend">{ for legend }</ul>
        </figure>
    }
}

fn series_class(part: usize) -> String {
    format!("series-{part}")
}

pub fn metric_tables(frame: &Frame) -> Html {
    frame.tables.iter().map(table).collect()
}

/// The table can scroll, so it is focusable for keyboard users.
fn table(table: &Table) -> Html {
    let row = |cells: &Vec<Text>| {
        let cells = cells.iter().enumerate().map(|(column, cell)| {
            if column == 0 {
                html! { <th scope="row">{ cell.as_str() }</th> }
            } else {
                html! { <td>{ cell.as_str() }</td> }
            }
        });
        html! { <tr>{ for cells }</tr> }
    };
    html! {
        <div class="counter-table" tabindex="0">
            <table>
                <caption>{ table.title.as_str() }</caption>
                <thead>
                    <tr>
                        { for table.columns.iter().map(|column| html! { <th scope="col">{ column.as_str() }</th> }) }
                    </tr>
                </thead>
                <tbody>{ for table.rows.iter().map(row) }</tbody>
            </table>
        </div>
    }
}
