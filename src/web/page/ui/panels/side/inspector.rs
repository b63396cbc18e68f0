//! The inspector: details of the selected node, link, group, operation or message.

use describe::{BelievedLock, Certainty, Gauge, LockView, RoleStyle, Row, Span, Tally, Time, Vote};
use itertools::Itertools;
use stage::descriptions::{clock_skew_text, role_text};
use stage::draw::tally::vote_order;
use stage::links::link_between;
use stage::node_set::NodeSet;
use stage::selection::{Selection, node_name, node_names};
use stage::tint::{epoch_label, tint_index};
use stage::zones::{zone_rows, zone_title};
use ui_strings::format::{duration, timestamp};
use ui_strings::{Strings, fill};
use worker_api::frame::{
    Frame, Health, InFlightMessage, LinkDirection, LinkFrame, LinkState, NodeFrame, OperationFrame,
};
use worker_api::why::Question;
use yew::{Callback, Html, html};

use super::operation::{find_operation, operation_body, operation_row, operation_title};
use super::threads::thread_list;
use super::wait_graph::unblock_hints;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::trace_cache::operation::OperationTrace;
use crate::ui::panels::log_cells::{LogCells, lost_writes};
use crate::ui::widgets::glossary_text::GlossaryText;
use crate::ui::widgets::glyphs::message_glyph;
use crate::ui::widgets::icons::{Icon, icon};

pub fn inspector(
    strings: &'static Strings,
    view: &SharedView,
    selection: Selection,
    operation_trace: Option<&OperationTrace>,
    omits_headline: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    let frame = &view.frame;
    let body = match selection {
        Selection::Node(id) => {
            frame.nodes.get(usize::from(id.0)).map(|node| node_body(frame, node, strings, on_intent))
        }
        Selection::Link(a, b) => Some(link_body(frame, &link_between(frame, a, b), strings)),
        Selection::Group(group) => Some(group_body(frame, group, strings)),
        Selection::Zone(index) => {
            frame.zones.get(usize::from(index)).map(|zone| definition_list(zone_rows(frame, zone, strings).into_iter()))
        }
        Selection::Operation(id) => Some(find_operation(frame, operation_trace, id).map_or_else(
            || html! { <p class="muted">{ strings.does_not_exist }</p> },
            |operation| operation_body(frame, &operation, operation_trace, strings, on_intent),
        )),
        Selection::Message(number) => {
            let message = frame.in_flight.iter().find(|message| message.id == number);
            Some(message.map_or_else(
                || html! { <p class="muted">{ strings.delivered }</p> },
                |message| message_body(message, strings, on_intent),
            ))
        }
    };
    html! {
        <section class="inspector" aria-label={selection.to_text(frame)}>
            if !omits_headline { { headline(strings, view, selection, operation_trace, on_intent) } }
            { body }
        </section>
    }
}

/// The selection's title line and its buttons.
pub fn headline(
    strings: &'static Strings,
    view: &SharedView,
    selection: Selection,
    operation_trace: Option<&OperationTrace>,
    on_intent: &Callback<Intent>,
) -> Html {
    let frame = &view.frame;
    let title = match selection {
        Selection::Node(id) => frame.nodes.get(usize::from(id.0)).map(|node| node_title(node, strings)),
        Selection::Link(a, b) => Some(html! {
            <>
                <strong>{ format!("{} – {}", node_name(frame, a), node_name(frame, b)) }</strong>
                <span class="muted">{ strings.link }</span>
            </>
        }),
        Selection::Zone(index) => frame.zones.get(usize::from(index)).map(|zone| {
            html! {
                <>
                    <strong>{ zone_title(zone, strings) }</strong>
                    <span class="muted">{ fill(strings.node_count, &[&zone.members.len()]) }</span>
                </>
            }
        }),
        Selection::Group(group) => Some(html! {
            <>
                <strong>{ fill(strings.node_count, &[&group.len()]) }</strong>
                <span class="muted">{ node_names(frame, &group.iter().collect::<Vec<_>>()) }</span>
            </>
        }),
        Selection::Operation(id) => {
            find_operation(frame, operation_trace, id).map(|operation| operation_title(frame, &operation, strings))
        }
        Selection::Message(number) => frame
            .in_flight
            .iter()
            .find(|message| message.id == number)
            .map(|message| message_title(frame, message, strings)),
    };
    html! {
        <div class="inspector-header">
            { title }
            <span class="spacer"></span>
            { why_button(strings, selection, on_intent) }
            { copy_button(strings, selection, on_intent) }
            <button
                class="button-plain"
                aria-label={strings.deselect}
                title={format!("{} (Esc)", strings.deselect)}
                onclick={Intent::Select(None).on_click(on_intent)}
            >
                { icon(Icon::Cross) }
            </button>
        </div>
    }
}

fn why_button(strings: &'static Strings, selection: Selection, on_intent: &Callback<Intent>) -> Html {
    let question = match selection {
        Selection::Node(id) => Question::Node(id),
        Selection::Operation(id) => Question::Operation(id),
        _ => return Html::default(),
    };
    html! {
        <button
            class="button-plain"
            aria-label={strings.explain_selection}
            title={strings.explain_selection}
            onclick={Intent::AskWhy(Some(question)).on_click(on_intent)}
        >
            { icon(Icon::Why) }
        </button>
    }
}

/// Copies the selected node's state as text.
fn copy_button(strings: &'static Strings, selection: Selection, on_intent: &Callback<Intent>) -> Html {
    let Selection::Node(id) = selection else { return Html::default() };
    html! {
        <button
            class="button-plain"
            aria-label={strings.copy_state}
            title={strings.copy_state}
            onclick={Intent::CopyNodeState(id).on_click(on_intent)}
        >
            { icon(Icon::Copy) }
        </button>
    }
}

fn node_title(node: &NodeFrame, strings: &Strings) -> Html {
    let view = &node.view;
    let crown = match view.role_style {
        RoleStyle::Leader => {
            html! { <span class={format!("crown epoch-text-{}", tint_index(view.epoch))}>{ icon(Icon::Crown) }</span> }
        }
        RoleStyle::UnconfirmedLeader => {
            html! {
                <span class={format!("crown epoch-text-{}", tint_index(view.epoch))}>{ icon(Icon::CrownHollow) }</span>
            }
        }
        _ => Html::default(),
    };
    html! {
        <>
            { crown }
            <strong>{ &node.name }</strong>
            <span class="muted"><GlossaryText text={role_with_detail(node, strings)} /></span>
            if let Some(epoch) = view.epoch {
                <span class={format!("epoch-chip epoch-{}", tint_index(Some(epoch)))}>
                    { epoch_label(epoch) }
                    if view.has_stale_epoch { { " ▼" } }
                </span>
            }
        </>
    }
}

/// Returns a status such as `following n5, SNAP 40 %`.
fn role_with_detail(node: &NodeFrame, strings: &Strings) -> String {
    let role = role_text(node, strings);
    match node.view.detail.as_str() {
        detail if !detail.is_empty() && node.health == Health::Up => format!("{role}, {detail}"),
        _ => role,
    }
}

fn node_body(frame: &Frame, node: &NodeFrame, strings: &'static Strings, on_intent: &Callback<Intent>) -> Html {
    let view = &node.view;
    let operations: Vec<&OperationFrame> =
        frame.operations.iter().filter(|operation| operation.id.client == node.id).collect();
    html! {
        <>
            if let Some(log) = &view.log {
                <LogCells
                    key={node.name.clone()}
                    {strings}
                    log={log.clone()}
                    lost_writes={lost_writes(frame)}
                    max_cells={6}
                    at={frame.at}
                />
            }
            { unblock_hints(frame, node.id, None, strings) }
            { for view.queues.iter().map(|queue| queue_row(queue, frame.at.time, strings)) }
            { for view.beliefs.iter().map(|belief| belief_row(belief, frame.at.time, strings)) }
            { thread_list(&view.threads, strings) }
            { for view.tallies.iter().map(|tally| tally_row(frame, tally, strings)) }
            if !view.gauges.is_empty() {
                <ul class="gauges">{ for view.gauges.iter().map(|gauge| gauge_row(gauge, frame.at.time, strings)) }</ul>
            }
            if !operations.is_empty() {
                <ul class="operations">
                    { for operations.iter().rev().take(6).map(|operation| operation_row(operation, on_intent)) }
                </ul>
            }
            { definition_list(view.rows.iter().cloned().chain(host_rows(node, strings))) }
        </>
    }
}

/// One row per member, with its role and epoch.
fn group_body(frame: &Frame, group: NodeSet, strings: &Strings) -> Html {
    let members = group.iter().filter_map(|id| frame.nodes.get(usize::from(id.0)));
    definition_list(members.map(|node| {
        let epoch = node.view.epoch.map(|epoch| format!(", {}", epoch_label(epoch))).unwrap_or_default();
        Row::new(node.name.clone(), format!("{}{epoch}", role_text(node, strings)))
    }))
}

/// A lock's holders with their remaining time, and its wait queue.
fn queue_row(queue: &LockView, now: Time, strings: &Strings) -> Html {
    let time_left =
        |gauge: &Option<Gauge>| Some(fill(strings.time_left, &[&duration(gauge.as_ref()?.ends_at.since(now))]));
    let holders = queue.holders.iter().map(|holder| {
        let relation = if holder.certainty == Certainty::Waiting { strings.offered_to } else { strings.held_by };
        let token = holder.token.as_deref().unwrap_or_default();
        let left = time_left(&holder.gauge).map(|left| format!(", {left}")).unwrap_or_default();
        format!("{relation} {} {token}{left}", holder.name)
    });
    let holders: Vec<String> = holders.collect();
    html! {
        <section class="wait-queue" aria-label={fill(strings.lock_of, &[&queue.resource])}>
            <p>
                <b>{ fill(strings.lock_of, &[&queue.resource]) }</b>
                { " " }
                { if holders.is_empty() { strings.lock_free.to_string() } else { holders.join("; ") } }
            </p>
            if !queue.waiters.is_empty() {
                <ol>
                    { for queue.waiters.iter().map(|waiter| html! {
                        <li>
                            { &waiter.name }
                            if let Some(left) = time_left(&waiter.gauge) { <small>{ left }</small> }
                        </li>
                    }) }
                </ol>
            }
        </section>
    }
}

fn belief_row(belief: &BelievedLock, now: Time, strings: &Strings) -> Html {
    let verb = match belief.certainty {
        Certainty::Settled => strings.holds,
        Certainty::Waiting => strings.grant_pending,
        _ => strings.believes,
    };
    let until = belief.gauge.as_ref().map(|gauge| duration(gauge.ends_at.since(now)));
    html! {
        <p class="lock-belief">
            <b>{ verb }</b>
            { format!(" {} {}", belief.resource, belief.token.as_deref().unwrap_or_default()) }
            if let Some(until) = until { <small>{ until }</small> }
        </p>
    }
}

/// Returns the rows that do not depend on the protocol: clock skew, unsynced writes and the receive queue.
fn host_rows(node: &NodeFrame, strings: &Strings) -> Vec<Row> {
    let mut rows = Vec::new();
    rows.extend(clock_skew_text(node).map(|skew| Row::new(strings.clock_row, skew)));
    if node.unsynced_records > 0 {
        rows.push(Row::new(strings.disk_row, fill(strings.unsynced, &[&node.unsynced_records])));
    }
    if node.inbox_len > 0 {
        rows.push(Row::new(strings.inbox_row, fill(strings.inbox_waiting, &[&node.inbox_len])));
    }
    rows
}

pub fn definition_list(rows: impl Iterator<Item = Row>) -> Html {
    html! {
        <dl class="detail-list">
            { for rows.map(|row| html! {
                <div><dt><GlossaryText text={row.label.to_string()} /></dt><dd>{ row.value.as_str() }</dd></div>
            }) }
        </dl>
    }
}

/// A vote count: the granted votes first, with a mark at the quorum size.
fn tally_row(frame: &Frame, tally: &Tally, strings: &Strings) -> Html {
    let granted = tally.votes.iter().filter(|(_, vote)| *vote == Vote::Granted).count();
    let mut votes = tally.votes.iter().copied().collect_vec();
    votes.sort_by_key(|(_, vote)| vote_order(*vote));
    let quorum_label = fill(strings.votes_needed, &[&tally.needed]);

    let items = votes.iter().enumerate().map(|(i, (id, vote))| {
        let class = match vote {
            Vote::Granted => "granted",
            Vote::Pending => "pending",
            Vote::Rejected => "rejected",
        };
        html! {
            <>
                <li {class}><i></i>{ node_name(frame, *id) }</li>
                if i + 1 == tally.needed as usize {
                    <li
                        class="quorum-mark"
                        title={quorum_label.clone()}
                        aria-label={quorum_label.clone()}
                    ></li>
                }
            </>
        }
    });

    html! {
        <div class="vote-tally">
            <div class="section-header">
                <span><GlossaryText text={tally.title.to_string()} /></span>
                <span class="section-note">{ fill(strings.of, &[&granted, &votes.len()]) }</span>
            </div>
            <ul>{ for items }</ul>
        </div>
    }
}

fn gauge_row(gauge: &Gauge, now: Time, strings: &Strings) -> Html {
    let left = gauge.ends_at.since(now);
    let fraction = if gauge.span.0 == 0 { 0.0 } else { (left.0 as f64 / gauge.span.0 as f64).clamp(0.0, 1.0) };
    let circumference = 37.7;
    html! {
        <li>
            <svg width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
                <circle class="ring-track" cx="8" cy="8" r="6" />
                <circle
                    class="arc"
                    cx="8"
                    cy="8"
                    r="6"
                    transform="rotate(-90 8 8)"
                    stroke-dasharray={format!("{:.2} {circumference}", fraction * circumference)}
                />
            </svg>
            <span><GlossaryText text={gauge.label.to_string()} /></span>
            <span class="detail-value">{ fill(strings.in_duration, &[&duration(left)]) }</span>
        </li>
    }
}

fn link_body(frame: &Frame, link: &LinkFrame, strings: &'static Strings) -> Html {
    let (a, b) = (node_name(frame, link.a), node_name(frame, link.b));
    let state = match link.state {
        LinkState::Idle => strings.link_idle,
        LinkState::Opening => strings.link_opening,
        LinkState::Open => strings.link_open,
        LinkState::HalfOpen => strings.link_half_open,
        LinkState::Lost => strings.link_lost,
    };
    let directions = [(a, b, &link.a_to_b), (b, a, &link.b_to_a)];
    let directions = directions
        .into_iter()
        .map(|(from, to, direction)| Row::new(format!("{from} → {to}"), direction_status(direction, strings)));
    definition_list(std::iter::once(Row::new(strings.connection, state)).chain(directions))
}

fn direction_status(direction: &LinkDirection, strings: &Strings) -> String {
    let mut parts = Vec::new();
    if direction.is_cut {
        parts.push(strings.cut_both.to_string());
    }
    if direction.stalled > 0 {
        parts.push(fill(strings.stalled, &[&direction.stalled]));
    }
    if direction.extra_delay > Span::ZERO {
        parts.push(format!("+{}", duration(direction.extra_delay)));
    }
    if direction.loss_percent > 0 {
        parts.push(format!("−{} %", direction.loss_percent));
    }
    if direction.duplicate_percent > 0 {
        parts.push(format!("×2 {} %", direction.duplicate_percent));
    }
    if let Some(bytes) = direction.bandwidth {
        parts.push(format!("{} kB/s", bytes.div_ceil(1000)));
    }
    if direction.is_held {
        parts.push(strings.held.into());
    }
    if parts.is_empty() { strings.direction_open.into() } else { parts.join(strings.comma) }
}

fn message_title(frame: &Frame, message: &InFlightMessage, strings: &Strings) -> Html {
    let ends = fill(strings.from_to, &[&node_name(frame, message.from), &node_name(frame, message.to)]);
    html! {
        <>
            <span class={format!("message-glyph epoch-text-{}", tint_index(message.view.epoch))}>
                { message_glyph(message.view.shape, message.view.fill) }
            </span>
            <strong class="mono">{ &message.view.label }</strong>
            <span class="muted">{ ends }</span>
        </>
    }
}

fn message_body(message: &InFlightMessage, strings: &'static Strings, on_intent: &Callback<Intent>) -> Html {
    let arrives = match (message.arrives_at, message.stalled_index) {
        (Some(at), _) => format!("{} s", timestamp(at)),
        (None, Some(_)) => strings.behind_cut.into(),
        (None, None) => strings.held.into(),
    };
    let details = [
        Row::new(strings.sent, format!("{} s", timestamp(message.sent_at))),
        Row::new(strings.arrives, arrives),
        Row::new(strings.bytes, format!("{} B", message.bytes)),
    ];
    html! {
        <>
            { definition_list(message.view.rows.iter().cloned().chain(details)) }
            <p class="drawer-row">
                <button class="button-outlined" onclick={Intent::ExplainMessage(message.id).on_click(on_intent)}>
                    { strings.why }
                </button>
            </p>
        </>
    }
}
