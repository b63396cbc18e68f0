//! The readout: time without a leader, operations per side of a partition, replicas per write, and current waits.

use describe::{AckedWrite, Span, Time, WaitsFor};
use stage::selection::{node_name, node_names};
use stage::tint::{epoch_label, tint_index};
use ui_strings::{Strings, fill, format};
use worker_api::frame::{Frame, Outcome, PartitionSide, RunStats};
use yew::{Html, html};

use super::outage::deadlines;
use super::wait_graph::{needed_parties, party_name};
use crate::model::shared_view::SharedView;
use crate::ui::panels::metrics::{main_metric_rows, metric_list};
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::glyphs::outcome_glyph;

/// Shows the counters that the run has a use for: a run without operations, writes or service calls omits that part.
pub fn readout(strings: &'static Strings, view: &SharedView, is_narrow: bool) -> Html {
    let stats = &view.frame.stats;
    let has_operations = stats.operations != [0; 3];
    let ledger = (!stats.acked_writes.is_empty()).then(|| write_ledger(strings, view));
    if is_narrow {
        return html! {
            <section class="readout">
                { call_counts(strings, stats) }
                if !stats.metrics.is_empty() {
                    { main_metric_rows(view, "summary-row") }
                } else if has_operations {
                    { for stats.sides.iter().map(|side| phone_row(view, side, strings)) }
                    { ledger }
                }
            </section>
        };
    }
    let counted_since = stats.counted_since.as_ref().map(|(_, line)| line.to_string());
    html! {
        <section class="readout">
            { call_counts(strings, stats) }
            if !stats.metrics.is_empty() {
                { metric_list(view) }
            } else if stats.leaderless.is_some() {
                { leader_row(strings, view) }
            }
            if has_operations {
                <table>
                    <thead>
                        <tr>
                            <th title={counted_since}>{ operations_heading(strings, stats) }</th>
                            <th>{ strings.ok_count }</th>
                            <th>{ strings.failed_count }</th>
                            <th>{ strings.indeterminate_count }</th>
                        </tr>
                    </thead>
                    <tbody>{ for stats.sides.iter().map(|side| side_row(view, side, strings)) }</tbody>
                </table>
            }
            { ledger }
        </section>
    }
}

/// The calls between services by outcome. Of the failures, only those that have occurred are listed.
pub fn call_counts(strings: &Strings, stats: &RunStats) -> Html {
    let occurred = stats.calls.iter().enumerate().filter(|(index, (_, count))| *index == 0 || *count > 0);
    html! {
        if !stats.calls.is_empty() {
            <div class="call-counts">
                <div class="caption">{ strings.service_calls }</div>
                <dl>{ for occurred.map(|(index, (outcome, count))| html! {
                    <div class={(index > 0).then_some("failed")}><dt>{ outcome.as_str() }</dt><dd>{ count }</dd></div>
                }) }</dl>
            </div>
        }
    }
}

fn leader_row(strings: &Strings, view: &SharedView) -> Html {
    let (stats, terms) = (&view.frame.stats, leader_terms(view, strings));
    let Some((label, period)) = leaderless_period(view, strings) else {
        return html! {
            <div class="leader-line">
                <span class="caption">{ terms.leader }</span>
                <span>{ leader_name(view, strings) }</span>
            </div>
        };
    };
    let (number, unit) = format::duration_parts(period);
    html! {
        <div class="leader-row">
            <div>
                <div class="caption">{ label }</div>
                <div class="metric-value">{ number }<small>{ format!(" {unit}") }</small></div>
                if let Some(total) = leaderless_after_startup(stats).filter(|total| *total > period) {
                    <div class="caption">{ fill(strings.in_total, &[&format::duration(total)]) }</div>
                }
            </div>
            <div class="current-leader">
                <div class="caption">{ terms.leader }</div>
                <div class="leader-name">{ leader_name(view, strings) }</div>
            </div>
        </div>
    }
}

/// Returns the time without a leader since the first one was elected, or `None` before that.
pub fn leaderless_after_startup(stats: &RunStats) -> Option<Span> {
    Some(Span(stats.leaderless?.0.saturating_sub(stats.first_election?.0)))
}

/// Returns the current period without a leader, or else the last one, with its label. A completed start-up election is
/// not an outage, so it gives `None`.
pub fn leaderless_period(view: &SharedView, strings: &Strings) -> Option<(&'static str, Span)> {
    let (stats, terms) = (&view.frame.stats, leader_terms(view, strings));
    match stats.leader {
        None => Some((terms.current_gap, stats.last_leaderless)),
        Some(_) => (leaderless_after_startup(stats)? > Span::ZERO).then_some((terms.last_gap, stats.last_leaderless)),
    }
}

/// The labels about leadership.
pub struct LeaderTerms {
    pub leader: &'static str,
    pub no_leader: &'static str,
    pub current_gap: &'static str,
    pub last_gap: &'static str,
}

/// Says "primary" for a system whose nodes call themselves primary and backup, and "leader" otherwise.
pub fn leader_terms(view: &SharedView, strings: &Strings) -> LeaderTerms {
    if view.frame.nodes.iter().any(|node| matches!(node.view.role.as_str(), "primary" | "backup")) {
        let (current_gap, last_gap) = (strings.without_primary_for, strings.last_without_primary);
        LeaderTerms { leader: strings.primary, no_leader: strings.no_primary, current_gap, last_gap }
    } else {
        let (current_gap, last_gap) = (strings.leaderless_for, strings.last_leaderless_period);
        LeaderTerms { leader: strings.leader_now, no_leader: strings.no_leader, current_gap, last_gap }
    }
}

pub fn leader_name(view: &SharedView, strings: &Strings) -> Html {
    let Some(id) = view.frame.stats.leader else { return html! { strings.leader_none } };
    let epoch = view.frame.nodes.get(usize::from(id.0)).and_then(|node| node.view.epoch);
    html! {
        <>
            { fill(strings.leads, &[&node_name(&view.frame, id)]) }
            if let Some(epoch) = epoch {
                { strings.comma }
                <span class={format!("epoch-text-{}", tint_index(Some(epoch)))}>{ epoch_label(epoch) }</span>
            }
        </>
    }
}

/// Names a side by its members, or "all nodes" if there is no partition.
fn side_name(view: &SharedView, side: &PartitionSide, strings: &Strings) -> String {
    if view.frame.stats.sides.len() == 1 { strings.all_sides.into() } else { node_names(&view.frame, &side.members) }
}

/// Returns a side's share of the voters, such as `3 of 5`.
fn voter_share(view: &SharedView, side: &PartitionSide, strings: &Strings) -> Option<String> {
    let group = view.frame.node_groups.iter().find(|group| group.members.iter().all(|id| side.members.contains(id)));
    group?.share.map(|(here, all)| fill(strings.of, &[&here, &all]))
}

/// A table row with a side's name, its share of the voters, and its operations by outcome.
pub fn side_row(view: &SharedView, side: &PartitionSide, strings: &Strings) -> Html {
    let cell = |count: u32| html! { <td class={(count == 0).then_some("zero")}>{ count }</td> };
    html! {
        <tr>
            <td>{ side_name(view, side, strings) }<span class="note">{ voter_share(view, side, strings) }</span></td>
            { cell(side.ok) }{ cell(side.failed) }{ cell(side.indeterminate) }
        </tr>
    }
}

fn phone_row(view: &SharedView, side: &PartitionSide, strings: &'static Strings) -> Html {
    let count = |kind: Outcome, count: u32, label: &'static str| {
        html! {
            <span class={if count == 0 { "outcome-count zero" } else { "outcome-count" }}>
                <span class="visually-hidden">{ label }</span>
                { outcome_glyph(kind) }
                <b>{ count }</b>
            </span>
        }
    };
    html! {
        <div class="summary-row">
            <span class="row-label">{ side_name(view, side, strings) }</span>
            { count(Outcome::Ok, side.ok, strings.ok_count) }
            { count(Outcome::Failed, side.failed, strings.failed_count) }
            { count(Outcome::Indeterminate, side.indeterminate, strings.indeterminate_count) }
        </div>
    }
}

/// The number of squares that fit on one line. The newest writes are shown.
const MAX_SQUARES: usize = 20;

fn write_ledger(strings: &'static Strings, view: &SharedView) -> Html {
    let readout = &view.frame.stats;
    let note = fill(strings.kept_lost, &[&readout.kept_writes, &readout.lost_writes]);
    let entries = &readout.acked_writes;
    let shown = &entries[entries.len().saturating_sub(MAX_SQUARES)..];
    // Up to three older lost writes stay visible.
    let old_losses = entries[..entries.len() - shown.len()].iter().filter(|entry| entry.is_lost);
    let oldest: Vec<&AckedWrite> = old_losses.take(3).collect();
    let newest = &shown[oldest.len().min(shown.len())..];
    html! {
        <div class="acked-writes">
            <div class="section-header">
                <span>{ strings.replicas_per_write }</span>
                <span class={if readout.lost_writes > 0 { "section-note violation-text" } else { "section-note" }}>
                    { note }
                </span>
            </div>
            <div class="write-squares">{ for oldest.into_iter().chain(newest).map(write_square) }</div>
        </div>
    }
}

fn write_square(entry: &AckedWrite) -> Html {
    let class = if entry.is_lost {
        "write-square lost".to_string()
    } else {
        format!("write-square epoch-{}", tint_index(entry.epoch))
    };
    let epoch_prefix = entry.epoch.map(|epoch| format!("{} · ", epoch_label(epoch))).unwrap_or_default();
    let title = format!("{epoch_prefix}{} · {} s", entry.label, format::timestamp(entry.at));
    html! { <span {class} {title}>{ if entry.is_lost { "✕".to_string() } else { entry.replicas.to_string() } }</span> }
}

/// While playing, shorter waits are not shown: they are part of every ordinary operation.
const MIN_SHOWN_WAIT: Span = Span(200_000);

/// Each current wait and the time at which it was first seen.
pub type WaitingSince = Vec<(WaitsFor, Time)>;

/// Returns the heading of the operation counts, which says since when they are counted.
pub fn operations_heading(strings: &Strings, readout: &RunStats) -> String {
    readout.counted_since.as_ref().map_or_else(
        || strings.operations.to_string(),
        |(at, _)| fill(strings.operations_since, &[&format!("{} s", format::timestamp(*at))]),
    )
}

/// Updates `since` and returns the waits that have lasted `MIN_SHOWN_WAIT`, or all waits while paused.
pub fn lasting_waits(frame: &Frame, is_playing: bool, since: &mut WaitingSince) -> Vec<WaitsFor> {
    let now = frame.at.time;
    since.retain(|(wait, from)| *from <= now && frame.waits.contains(wait));
    for wait in &frame.waits {
        if !since.iter().any(|(known, _)| known == wait) {
            since.push((wait.clone(), now));
        }
    }
    // Blocked waits are shown by `outages`.
    let lasts = |wait: &WaitsFor, from: Time| {
        wait.blocked_reason.is_none() && (!is_playing || now.since(from) >= MIN_SHOWN_WAIT)
    };
    since.iter().filter(|(wait, from)| lasts(wait, *from)).map(|(wait, _)| wait.clone()).collect()
}

const MAX_WAITS: usize = 3;

/// Lists the waits as sentences. Parties that wait for the same thing share a sentence.
pub fn wait_list(strings: &'static Strings, frame: &Frame, waits: &[WaitsFor]) -> Html {
    if waits.is_empty() {
        return Html::default();
    }
    let mut groups: Vec<Vec<&WaitsFor>> = Vec::new();
    for wait in waits {
        match groups.iter_mut().find(|group| group[0].description == wait.description) {
            Some(group) => group.push(wait),
            None => groups.push(vec![wait]),
        }
    }
    let sentence = |group: &Vec<&WaitsFor>| {
        let first = group[0];
        let waiters: Vec<String> = group.iter().map(|wait| party_name(frame, &wait.waiter)).collect();
        let from: Vec<String> = first.from.iter().map(|from| party_name(frame, from)).collect();
        // A node that waits for its own disk is not said to wait for itself.
        let others: &[String] = if from == waiters { &[] } else { &from };
        if group.len() > 1 {
            fill(strings.are_waiting_for, &[&waiters.join(strings.list_separator), &first.description])
        } else if others.is_empty() {
            fill(strings.is_waiting_for, &[&waiters[0], &first.description])
        } else {
            fill(
                strings.is_waiting_for_from,
                &[&waiters[0], &first.description, &needed_parties(strings, first, others)],
            )
        }
    };
    html! {
        <section class="waits">
            <div class="section-header">
                <span>{ strings.waiting }</span>
                if groups.len() > MAX_WAITS {
                    <span class="section-note">{ fill(strings.of, &[&MAX_WAITS, &groups.len()]) }</span>
                }
            </div>
            { for groups.iter().take(MAX_WAITS).map(|group| html! { <p>{ with_code(&sentence(group)) }</p> }) }
            { deadlines(strings, frame) }
        </section>
    }
}

#[cfg(test)]
mod tests {
    use describe::NodeId;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn short_waits_are_hidden_while_playing() {
        let wait = WaitsFor::new(NodeId(0), "an answer", None);
        let at = |micros: u64| {
            let mut frame = Frame { waits: vec![wait.clone()], ..Frame::default() };
            frame.at.time = Time(micros);
            frame
        };
        let mut since = WaitingSince::new();
        assert!(lasting_waits(&at(0), true, &mut since).is_empty());
        assert_eq!(lasting_waits(&at(3_000), false, &mut since).len(), 1, "paused");
        assert_eq!(lasting_waits(&at(200_000), true, &mut since).len(), 1, "the wait is long enough");
        assert!(lasting_waits(&Frame::default(), true, &mut since).is_empty());
    }
}
