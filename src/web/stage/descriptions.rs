//! Nodes, links and operations in words, for screen readers and for text that is copied.

use describe::{Epoch, EpochKind, Span};
use ui_strings::format::duration;
use ui_strings::{Strings, fill};
use worker_api::frame::{Frame, Health, LinkFrame, NodeFrame, OperationFrame, Outcome};

use crate::draw::threads::accessible_text;
use crate::selection::node_name;
use crate::strings::StageStrings;

/// Describes a node for screen readers, as in `n3, primary, epoch 4`.
pub fn node_description(node: &NodeFrame, strings: &Strings) -> String {
    let mut parts = vec![node.name.clone()];
    parts.extend(node.own_name.clone());
    // Avoid saying "down" twice: the health is appended below.
    if !node.view.label.is_empty() && node.view.label != strings.down {
        parts.push(node.view.full_label().to_string());
    }
    if !node.view.detail.is_empty() && node.health == Health::Up {
        parts.push(node.view.detail.to_string());
    }
    if let Some(epoch) = node.view.epoch {
        parts.push(epoch_text(epoch, strings));
    }
    match node.health {
        Health::Up => {}
        Health::Paused => parts.push(strings.paused.into()),
        Health::Crashed if node.is_starting => parts.push(strings.node_starting.into()),
        Health::Crashed | Health::PowerLost => parts.push(strings.down.into()),
    }
    parts.extend(node.armed_faults.iter().map(|fault| fill(StageStrings::of(strings).armed, &[&fault.label])));
    parts.extend(node.view.threads.iter().filter(|program| program.current.is_some()).map(accessible_text));
    parts.join(strings.comma)
}

/// Formats a node's clock offset and drift, as in `+180 ms, +200 ppm`. Returns `None` if both are zero.
pub fn clock_skew_text(node: &NodeFrame) -> Option<String> {
    let sign = if node.clock_offset < 0 { "−" } else { "+" };
    let offset =
        (node.clock_offset != 0).then(|| format!("{sign}{}", duration(Span(node.clock_offset.unsigned_abs()))));
    let rate = (node.clock_drift_ppm != 0).then(|| format!("{:+} ppm", node.clock_drift_ppm));
    let parts: Vec<String> = offset.into_iter().chain(rate).collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Returns a node's role, or its health if it is down.
pub fn role_text(node: &NodeFrame, strings: &Strings) -> String {
    match node.health {
        Health::Crashed if node.is_starting => strings.node_starting.into(),
        Health::Crashed => strings.crashed.into(),
        Health::PowerLost => strings.power_lost.into(),
        Health::Paused => format!("{}{}{}", node.view.full_label(), strings.comma, strings.paused),
        Health::Up => node.view.full_label().to_string(),
    }
}

pub(crate) fn epoch_text(epoch: Epoch, strings: &Strings) -> String {
    let of = match epoch.kind {
        EpochKind::Epoch => strings.epoch,
        EpochKind::Term => strings.term,
        EpochKind::Promotion => strings.promotion,
    };
    fill(of, &[&epoch.number])
}

/// Describes an operation for screen readers, as in `operation put x 1 of c1, pending`.
pub fn operation_description(frame: &Frame, operation: &OperationFrame, strings: &Strings) -> String {
    let OperationFrame { id, request, outcome, .. } = operation;
    fill(strings.operation, &[request, &node_name(frame, id.client), &outcome_text(*outcome, strings)])
}

pub fn outcome_text(outcome: Outcome, strings: &Strings) -> &'static str {
    match outcome {
        Outcome::Pending => strings.pending,
        Outcome::Ok => strings.outcome_ok,
        Outcome::Failed => strings.failed_count,
        Outcome::Indeterminate => strings.outcome_indeterminate,
    }
}

/// Describes a link for screen readers, as in `link n1 n3, cut from n1 to n3`.
pub fn link_description(frame: &Frame, link: &LinkFrame, strings: &Strings) -> String {
    let (a, b) = (node_name(frame, link.a), node_name(frame, link.b));
    let state = match (link.a_to_b.is_cut, link.b_to_a.is_cut) {
        (false, false) => String::new(),
        (true, true) => format!(", {}", strings.cut_both),
        (true, false) => format!(", {}", fill(strings.cut_from, &[&a, &b])),
        (false, true) => format!(", {}", fill(strings.cut_from, &[&b, &a])),
    };
    format!("{} {a} {b}{state}", strings.link)
}
