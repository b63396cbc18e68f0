//! The table of differences: a row per run, with the first divergences and a summary of each run.

use describe::Time;
use ui_strings::{Strings, fill, format};
use worker_api::comparison::{MilestoneEvent, OperationResult, ReadStaleness, RunDiff, RunSummary, SideSummary};
use worker_api::frame::{Outcome, Position};
use yew::{Callback, Html, html};

use super::strings::SideBySideStrings;
use crate::model::intent::Intent;
use crate::ui::widgets::glyphs::outcome_glyph;

struct Column {
    heading: String,
    cells: [Html; 2],
}

pub fn diff_table(
    strings: &'static Strings,
    own_strings: &'static SideBySideStrings,
    difference: Option<&RunDiff>,
    names: [&str; 2],
    on_intent: &Callback<Intent>,
) -> Html {
    let table = difference.map(|difference| {
        let columns: Vec<Column> = divergence_columns(own_strings, difference, on_intent)
            .into_iter()
            .chain(summary_columns(strings, own_strings, difference))
            .collect();
        let row = |side: usize| {
            html! {
                <tr>
                    <th scope="row">{ names[side] }</th>
                    { for columns.iter().map(|column| html! { <td>{ column.cells[side].clone() }</td> }) }
                </tr>
            }
        };
        html! {
            <table>
                <thead><tr>
                    <th scope="col">{ fill(own_strings.up_to, &[&format::timestamp(difference.until)]) }</th>
                    { for columns.iter().map(|column| html! { <th scope="col">{ &column.heading }</th> }) }
                </tr></thead>
                <tbody>{ row(0) }{ row(1) }</tbody>
            </table>
        }
    });
    let is_identical = difference
        .is_some_and(|difference| difference.first_divergence.is_none() && difference.call_divergence.is_none());
    html! {
        <section class="diff-table" tabindex="0" aria-label={strings.differences}>
            { table.unwrap_or_else(|| html! { <p class="muted">{ own_strings.comparing }</p> }) }
            if is_identical {
                <p class="muted">
                    { own_strings.no_difference }
                    if difference.is_some_and(|difference| difference.milestone_divergence.is_none()) {
                        { " " }
                        { strings.identical_runs_hint }
                    }
                </p>
            }
        </section>
    }
}

/// The first difference alone, in one line, for the default level.
pub fn first_difference(
    strings: &'static Strings,
    own_strings: &'static SideBySideStrings,
    difference: Option<&RunDiff>,
    names: [&str; 2],
    on_intent: &Callback<Intent>,
) -> Html {
    let line = |difference: &RunDiff| {
        // What clients see says more than the order of internal events.
        let visible = RunDiff { milestone_divergence: None, ..difference.clone() };
        let Some(Column { heading, cells }) = divergence_columns(own_strings, &visible, on_intent).into_iter().next()
        else {
            return html! { <p class="muted">{ own_strings.no_difference }</p> };
        };
        let side = |(name, cell): (&str, Html)| html! { <p><span class="muted">{ name }</span>{ cell }</p> };
        html! { <><p>{ heading }</p>{ for names.into_iter().zip(cells).map(side) }</> }
    };
    html! {
        <section class="diff-table" tabindex="0" aria-label={strings.differences}>{ difference.map(line) }</section>
    }
}

/// Returns a column for each kind of first difference. Its cells seek to that time.
fn divergence_columns(
    own_strings: &SideBySideStrings,
    difference: &RunDiff,
    on_intent: &Callback<Intent>,
) -> Vec<Column> {
    let seek_button = |time: Time, label: String| {
        html! {
            <button class="timestamp" onclick={Intent::Seek(Position { time, seq: u32::MAX }).on_click(on_intent)}>
                { label }
            </button>
        }
    };
    let end = |end: &Option<OperationResult>| {
        let Some(end) = end else { return html! { <b>{ own_strings.not_invoked }</b> } };
        let response = if end.outcome == Outcome::Pending { own_strings.no_response } else { &end.response };
        html! {
            <>
                { outcome_glyph(end.outcome) }
                <b>{ response }</b>
                { seek_button(end.at, fill(own_strings.after, &[&format::duration(end.duration)])) }
            </>
        }
    };
    let happened = |one: &Option<MilestoneEvent>| match one {
        Some(one) => {
            html! {
                <><b>{ one.text.as_str() }</b>{ seek_button(one.at, format!("{} s", format::timestamp(one.at))) }</>
            }
        }
        None => html! { <b>{ own_strings.no_such_event }</b> },
    };
    let columns = [
        difference.first_divergence.as_ref().map(|divergence| Column {
            heading: fill(own_strings.first_difference, &[&divergence.client, &divergence.request]),
            cells: divergence.results.each_ref().map(end),
        }),
        difference
            .milestone_divergence
            .as_ref()
            .map(|both| Column { heading: own_strings.next_events.to_owned(), cells: both.each_ref().map(happened) }),
        difference.call_divergence.map(|calls| Column {
            heading: fill(own_strings.successful_requests_at, &[&(calls.at.0 / 1_000_000)]),
            cells: calls.success_percent.map(|percent| seek_button(calls.at, format!("{percent} %"))),
        }),
    ];
    columns.into_iter().flatten().collect()
}

fn summary_columns(strings: &Strings, own_strings: &SideBySideStrings, difference: &RunDiff) -> Vec<Column> {
    let column = |heading: &str, cell: &dyn Fn(&RunSummary) -> Option<Html>| {
        let cells = difference.summaries.each_ref().map(cell);
        let has_value = cells.iter().any(Option::is_some);
        has_value.then(|| Column {
            heading: heading.to_owned(),
            cells: cells.map(|cell| cell.unwrap_or_else(|| "–".into())),
        })
    };
    let has_operations = difference.summaries.iter().any(|summary| summary.operations != [0; 3]);
    let side = |side: &SideSummary| {
        let members = side.members.join(" ");
        html! {
            <>
                <span class="row-label" title={members.clone()}>{ members }</span>
                { outcome_counts(strings, side.operations) }
            </>
        }
    };
    let columns = [
        column(own_strings.successful_requests, &|summary| {
            // The first count is that of the successful requests.
            Some(success_rate((summary.calls.first()?.1, summary.calls.iter().map(|(_, count)| count).sum())).into())
        }),
        column(strings.leaderless_for, &|summary| Some(format::duration(summary.leaderless?).into())),
        column(strings.operations, &|summary| has_operations.then(|| outcome_counts(strings, summary.operations))),
        column(own_strings.in_partition, &|summary| {
            (has_operations && !summary.sides.is_empty()).then(|| summary.sides.iter().map(side).collect())
        }),
        column(own_strings.writes_lost, &|summary| {
            let (lost, all) = summary.lost_writes.filter(|(_, all)| *all > 0)?;
            Some(html! { <span class={(lost > 0).then_some("violation-text")}>{ format!("{lost} / {all}") }</span> })
        }),
        column(own_strings.stale_reads, &|summary| {
            (summary.reads.total > 0).then(|| stale_reads(own_strings, summary.reads).into())
        }),
        column(own_strings.invariants_violated, &|summary| {
            (!summary.violated.is_empty())
                .then(|| html! { <span class="violation-text">{ summary.violated.join("; ") }</span> })
        }),
    ];
    columns.into_iter().flatten().collect()
}

fn outcome_counts(strings: &Strings, operations: [u32; 3]) -> Html {
    let kinds = [
        (Outcome::Ok, strings.ok_count),
        (Outcome::Failed, strings.failed_count),
        (Outcome::Indeterminate, strings.indeterminate_count),
    ];
    let count = |((kind, label), count): ((Outcome, &'static str), u32)| {
        html! {
            <span class="ended" title={label}>
                <span class="visually-hidden">{ label }</span>
                { outcome_glyph(kind) }
                { count }
            </span>
        }
    };
    kinds.into_iter().zip(operations).map(count).collect()
}

pub fn success_rate((ok, all): (u32, u32)) -> String {
    (ok * 100).checked_div(all).map_or_else(|| "–".to_owned(), |percent| format!("{percent} %"))
}

pub fn stale_reads(
    own_strings: &SideBySideStrings,
    ReadStaleness { total, stale, max_staleness }: ReadStaleness,
) -> String {
    if stale == 0 {
        format!("0 / {total}")
    } else {
        fill(own_strings.stale_read_count, &[&stale, &total, &format::duration(max_staleness)])
    }
}
