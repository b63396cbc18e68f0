//! `crash … before` and `pause … before` on a live cluster: what `answer` means, and which of them can never trigger.

use engine::command::{Command, NodeSelector};
use sim::NodeKind;
use text::Diagnostic;

use crate::cluster::ClusterInfo;

/// In the kernel, this step completes a client's operation, so a member never takes it.
const ANSWER: &str = "answer";
const DISK_STEPS: [&str; 2] = ["write", "sync"];

/// Replaces a member's `answer` by the message that carries its replies, which a replay understands too. Roles must be
/// resolved.
pub(crate) fn resolve_answer(command: &mut Command, info: &ClusterInfo) {
    if let Command::SetFailpoint { node, before, .. } = command
        && before.eq_ignore_ascii_case(ANSWER)
        && info.roster.find(&node.0).is_none_or(|id| info.members.contains(&id))
    {
        info.messages.reply.clone_into(before);
    }
}

/// Returns the error for a failpoint on a step that the node never takes.
pub(crate) fn refusal(node: &NodeSelector, before: &str, info: &ClusterInfo) -> Option<Diagnostic> {
    let messages = info.messages;
    // The step `write` is not the message `WRITE`.
    let is_disk_step = DISK_STEPS.contains(&before);
    let is_in = |names: &[&str]| !is_disk_step && names.iter().any(|name| name.eq_ignore_ascii_case(before));
    let id = info.roster.find(&node.0);
    let has_simulated_clients = info.roster.len() > info.members.len() + info.relays.len();
    // A role or a zone may stand for a simulated client, if there is one.
    let is_member = id.map_or(!has_simulated_clients, |id| info.members.contains(&id));
    let (reason, hint) = if is_disk_step && id.is_some_and(|id| info.roster.get(id).kind == NodeKind::Client) {
        ("is a client and has no disk", format!("use a member, as in `crash n1 before {before}`"))
    } else if id.is_some_and(|id| info.relays.contains(&id)) && !is_in(messages.from_relays) && !is_in(&[ANSWER]) {
        (
            "is an external client",
            format!("use `{ANSWER}`, or one of its messages: {}", messages.from_relays.join(", ")),
        )
    } else if is_member && is_in(messages.never_from_members) {
        ("is a member, and no member sends this message", member_hint(info))
    } else if is_member && !has_simulated_clients && is_in(messages.to_simulated_clients) {
        ("sends this message only to simulated clients", member_hint(info))
    } else {
        return None;
    };
    Some(Diagnostic::new(format!("`before {before}` can never trigger: {node} {reason}"), hint))
}

fn member_hint(info: &ClusterInfo) -> String {
    format!("use `{ANSWER}`, or a message to real clients: {}", info.messages.to_relays.join(", "))
}
