//! Where two runs part and what each has come to: a row for each run, and a column for all that either has something to say of.

use describe::Time;
use worker_api::comparison::{MilestoneEvent, OperationResult, ReadStaleness, RunDiff, RunSummary, SideSummary};
use worker_api::frame::{Outcome, Position};
use yew::{Callback, Html, html};

use super::words::Words as Own;
use crate::intent::Intent;
use crate::panels::outcome;
use crate::words::{Words, digits, fill};

struct Column {
    head: String,
    cells: [Html; 2],
}

pub fn difference(
    words: &'static Words,
    own: &'static Own,
    found: Option<&RunDiff>,
    names: [&str; 2],
    on: &Callback<Intent>,
) -> Html {
    let table = found.map(|found| {
        let columns: Vec<Column> = partings(own, found, on).into_iter().chain(figures(words, own, found)).collect();
        let row = |side: usize| html! {
            <tr><th scope="row">{ names[side] }</th>{ for columns.iter().map(|column| html! { <td>{ column.cells[side].clone() }</td> }) }</tr>
        };
        html! {
            <table>
                <thead><tr>
                    <th scope="col">{ fill(own.up_to, &[&digits::stamp(found.until)]) }</th>
                    { for columns.iter().map(|column| html! { <th scope="col">{ &column.head }</th> }) }
                </tr></thead>
                <tbody>{ row(0) }{ row(1) }</tbody>
            </table>
        }
    });
    let is_alike = found.is_some_and(|found| found.first_divergence.is_none() && found.call_divergence.is_none());
    html! {
        <section class="differs" tabindex="0" aria-label={words.what_differs}>
            { table.unwrap_or_else(|| html! { <p class="dim">{ own.comparing }</p> }) }
            if is_alike { <p class="dim">{ own.alike }</p> }
        </section>
    }
}

/// The first differences; each leads to its instant.
fn partings(own: &Own, found: &RunDiff, on: &Callback<Intent>) -> Vec<Column> {
    let go = |time: Time, says: String| {
        html! { <button class="when" onclick={Intent::Seek(Position { time, seq: u32::MAX }).on_click(on)}>{ says }</button> }
    };
    let end = |end: &Option<OperationResult>| {
        let Some(end) = end else { return html! { <b>{ own.never_asked }</b> } };
        let said = if end.outcome == Outcome::Pending { own.no_answer } else { &end.response };
        html! { <>{ outcome(end.outcome) }<b>{ said }</b>{ go(end.at, fill(own.after, &[&digits::span_text(end.duration)])) }</> }
    };
    let happened = |one: &Option<MilestoneEvent>| match one {
        Some(one) => html! { <><b>{ one.text.as_str() }</b>{ go(one.at, format!("{} s", digits::stamp(one.at))) }</> },
        None => html! { <b>{ own.nothing_more }</b> },
    };
    let columns = [
        found.first_divergence.as_ref().map(|parted| Column {
            head: fill(own.parted, &[&parted.client, &parted.request]),
            cells: parted.results.each_ref().map(end),
        }),
        found
            .milestone_divergence
            .as_ref()
            .map(|both| Column { head: own.happened.to_owned(), cells: both.each_ref().map(happened) }),
        found.call_divergence.map(|calls| Column {
            head: fill(own.calls_parted, &[&(calls.at.0 / 1_000_000)]),
            cells: calls.success_percent.map(|share| go(calls.at, format!("{share} %"))),
        }),
    ];
    columns.into_iter().flatten().collect()
}

fn figures(words: &Words, own: &Own, found: &RunDiff) -> Vec<Column> {
    let column = |head: &str, cell: &dyn Fn(&RunSummary) -> Option<Html>| {
        let cells = found.summaries.each_ref().map(cell);
        let is_said = cells.iter().any(Option::is_some);
        is_said.then(|| Column { head: head.to_owned(), cells: cells.map(|cell| cell.unwrap_or_else(|| "–".into())) })
    };
    let is_asked = found.summaries.iter().any(|account| account.operations != [0; 3]);
    let side = |side: &SideSummary| {
        let members = side.members.join(" ");
        html! { <><span class="who" title={members.clone()}>{ members }</span>{ counts(words, side.operations) }</> }
    };
    let columns = [
        column(own.calls, &|account| {
            // What went well is counted first.
            Some(share((account.calls.first()?.1, account.calls.iter().map(|(_, count)| count).sum())).into())
        }),
        column(words.without_leader, &|account| Some(digits::span_text(account.leaderless?).into())),
        column(words.operations, &|account| is_asked.then(|| counts(words, account.operations))),
        column(own.in_partition, &|account| {
            (is_asked && !account.sides.is_empty()).then(|| account.sides.iter().map(side).collect())
        }),
        column(own.lost, &|account| {
            let (lost, all) = account.lost_writes.filter(|(_, all)| *all > 0)?;
            Some(html! { <span class={(lost > 0).then_some("bad-text")}>{ format!("{lost} / {all}") }</span> })
        }),
        column(own.old_reads, &|account| (account.reads.total > 0).then(|| old(own, account.reads).into())),
        column(own.broken, &|account| {
            (!account.violated.is_empty())
                .then(|| html! { <span class="bad-text">{ account.violated.join("; ") }</span> })
        }),
    ];
    columns.into_iter().flatten().collect()
}

fn counts(words: &Words, operations: [u32; 3]) -> Html {
    let kinds = [
        (Outcome::Ok, words.answered),
        (Outcome::Failed, words.refused_count),
        (Outcome::Indeterminate, words.unknown_count),
    ];
    let count = |((kind, says), count): ((Outcome, &'static str), u32)| {
        html! { <span class="ended" title={says}><span class="unseen">{ says }</span>{ outcome(kind) }{ count }</span> }
    };
    kinds.into_iter().zip(operations).map(count).collect()
}

pub fn share((answered, all): (u32, u32)) -> String {
    (answered * 100).checked_div(all).map_or_else(|| "–".to_owned(), |share| format!("{share} %"))
}

pub fn old(own: &Own, ReadStaleness { total: all, stale: old, max_staleness: oldest }: ReadStaleness) -> String {
    if old == 0 { format!("0 / {all}") } else { fill(own.old, &[&old, &all, &digits::span_text(oldest)]) }
}
