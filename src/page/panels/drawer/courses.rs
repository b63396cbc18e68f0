//! What a system counts by itself: over time, on the timeline's own axis, and in tables.

use describe::{Table, Time, TimeSeries};
use text::Text;
use worker_api::frame::Frame;
use yew::{Html, html};

use super::charts::{BARS, HIGH, PITCH, chart, line_at};
use crate::axis::Axis;
use crate::words::digits;

/// Bars upon each other, and below them what each part is and how many there are of it in all.
pub fn course(course: &TimeSeries, axis: &Axis, playhead: f64) -> Html {
    let TimeSeries { title, bucket_width: width, series: parts, buckets: bars } = course;
    let most = bars.iter().map(|bar| bar.iter().sum()).max().unwrap_or(0).max(1);
    let place = |index: usize| axis.at(Time(width.0 * index as u64)) * BARS as f64 * PITCH;
    let mut paths = vec![String::new(); parts.len()];
    for (index, bar) in bars.iter().enumerate() {
        let (left, mut base) = (place(index), HIGH);
        let wide = (place(index + 1) - left - 0.6).max(0.6);
        for (path, &count) in paths.iter_mut().zip(bar).filter(|(_, count)| **count > 0) {
            let high = f64::from(count) / f64::from(most) * (HIGH - 4.0);
            path.push_str(&format!("M{left:.1} {base:.1}v-{high:.1}h{wide:.1}v{high:.1}z"));
            base -= high;
        }
    }
    let drawn = paths.into_iter().enumerate().map(|(part, path)| html! { <path class={class(part)} d={path} /> });
    let drawn: Vec<Html> = drawn.collect();
    let key = parts.iter().enumerate().map(|(part, says)| {
        let count: u32 = bars.iter().filter_map(|bar| bar.get(part)).sum();
        html! {
            <li><svg class="chart" viewBox="0 0 10 10" aria-hidden="true"><path class={class(part)} d="M1 1h8v8h-8z" /></svg>{ says }<b>{ count }</b></li>
        }
    });
    html! {
        <figure>
            <figcaption class="line-head">{ title.as_str() }</figcaption>
            { chart(title, format!("{most} / {}", digits::span_text(*width)), html! { <>{ for drawn }{ line_at(playhead) }</> }) }
            <ul class="key">{ for key }</ul>
        </figure>
    }
}

fn class(part: usize) -> String {
    format!("part{part}")
}

/// Those beside the stage, or those among the charts.
pub fn tables(frame: &Frame, is_beside: bool) -> Html {
    html! { <>{ for frame.tables.iter().filter(|one| one.is_next_to_stage == is_beside).map(table) }</> }
}

/// It scrolls by itself, which the keyboard must be able to do as well.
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
        <div class="counted" tabindex="0">
            <table>
                <caption>{ table.title.as_str() }</caption>
                <thead><tr>{ for table.columns.iter().map(|column| html! { <th scope="col">{ column.as_str() }</th> }) }</tr></thead>
                <tbody>{ for table.rows.iter().map(row) }</tbody>
            </table>
        </div>
    }
}
