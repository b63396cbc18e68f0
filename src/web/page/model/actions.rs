//! The actions that apply to a selection. An action's shortcut is derived from its script command.

use itertools::iproduct;
use stage::cut_gesture;
use stage::links::link_between;
use stage::node_set::NodeSet;
use stage::selection::{Selection, node_name};
use stage::strings::StageStrings;
use text::Text;
use ui_strings::{Strings, fill, string_table};
use worker_api::View;
use worker_api::frame::{Frame, Health, InFlightMessage, LinkFrame, NodeAction};

use crate::model::live::LiveStrings;

string_table! {
    struct ActionStrings {
        not_held: "the message is not held", "该消息未被拦截";
    }
}

/// Returns the actions for a selection in `view`, including disabled ones.
pub fn for_selection(view: &View, selection: Selection, strings: &Strings) -> Vec<NodeAction> {
    let mut actions = for_frame(&view.frame, selection, strings);
    let own = LiveStrings::of(strings);
    for action in actions.iter_mut().filter(|_| view.live.is_some()) {
        if command(action) == "hold" {
            action.disabled_reason = Some(Text::verbatim(own.no_hold));
        } else if matches!(selection, Selection::Message(_)) {
            action.disabled_reason = Some(Text::verbatim(own.no_message_actions));
        }
    }
    actions
}

fn for_frame(frame: &Frame, selection: Selection, strings: &Strings) -> Vec<NodeAction> {
    let found = match selection {
        Selection::Node(id) => frame.nodes.get(usize::from(id.0)).map(|node| node.actions.clone()),
        Selection::Link(a, b) => Some(for_link(frame, &link_between(frame, a, b), strings)),
        Selection::Message(number) => frame
            .in_flight
            .iter()
            .find(|message| message.id == number)
            .map(|message| for_message(frame, message, strings)),
        Selection::Zone(index) => frame.zones.get(usize::from(index)).map(|zone| zone.actions.clone()),
        Selection::Operation(_) => None,
        Selection::Group(group) => Some(for_group(frame, group, strings)),
    };
    found.unwrap_or_default()
}

fn action(label: &str, command: String, is_primary: bool) -> NodeAction {
    NodeAction { label: Text::verbatim(label), command, disabled_reason: None, is_primary }
}

pub fn for_link(frame: &Frame, link: &LinkFrame, strings: &Strings) -> Vec<NodeAction> {
    let (a, b) = (node_name(frame, link.a), node_name(frame, link.b));
    let (out, back) = (link.a_to_b, link.b_to_a);
    let both = |(label, command): (&str, &str), rest: &str, primary| {
        action(label, format!("{command} {a} {b}{rest}"), primary)
    };
    vec![
        both(if out.is_cut && back.is_cut { (strings.heal, "heal") } else { (strings.cut, "cut") }, "", true),
        for_direction(a, b, out.is_cut, strings),
        for_direction(b, a, back.is_cut, strings),
        if out.extra_delay.0 > 0 {
            both((strings.remove_latency, "slow"), " 0s", false)
        } else {
            both((strings.add_latency, "slow"), " 20ms", false)
        },
        both(if out.is_held { (strings.release, "release") } else { (strings.hold, "hold") }, "", false),
        both((strings.reset_connection, "reset"), "", false),
        both((strings.drop_connections, "forget"), "", false),
        if out.loss_percent > 0 {
            both((strings.remove_loss, "lose"), " 0%", false)
        } else {
            both((strings.add_loss, "lose"), " 30%", false)
        },
    ]
}

/// Returns the action that cuts one direction of a link, or heals it if `cut` is set.
pub fn for_direction(from: &str, to: &str, cut: bool, strings: &Strings) -> NodeAction {
    let (template, command) = if cut { (strings.heal_direction, "heal") } else { (strings.cut_direction, "cut") };
    action(&fill(template, &[&from, &to]), format!("{command} {from} -> {to}"), true)
}

fn for_message(frame: &Frame, message: &InFlightMessage, strings: &Strings) -> Vec<NodeAction> {
    let direction = format!("{} -> {}", node_name(frame, message.from), node_name(frame, message.to));
    let on_message = |label, command| action(label, format!("{command} {direction} {}", message.script_name), true);
    let link = |label, command| action(label, format!("{command} {direction}"), true);
    let not_held = (!message.is_held).then(|| Text::verbatim(ActionStrings::of(strings).not_held));
    vec![
        if message.is_held { link(strings.release_link, "release") } else { link(strings.hold, "hold") },
        NodeAction { disabled_reason: not_held, ..on_message(strings.deliver, "deliver") },
        on_message(strings.drop, "drop"),
        on_message(strings.duplicate, "duplicate"),
    ]
}

/// Whether all links between the two sides of a `partition` command are cut already.
fn is_in_effect(frame: &Frame, partition: &str) -> bool {
    let Some((one, other)) = partition.split_once('|') else { return false };
    let members = |side: &str| -> Vec<_> {
        frame.nodes.iter().filter(|node| side.split(' ').any(|name| name == node.name)).map(|node| node.id).collect()
    };
    let mut links = iproduct!(members(one), members(other)).map(|(a, b)| link_between(frame, a.min(b), a.max(b)));
    links.all(|link| link.a_to_b.is_cut && link.b_to_a.is_cut)
}

fn for_group(frame: &Frame, group: NodeSet, strings: &Strings) -> Vec<NodeAction> {
    let each = |command: &str, applies: fn(Health) -> bool| {
        let matching =
            group.iter().filter(|id| frame.nodes.get(usize::from(id.0)).is_some_and(|node| applies(node.health)));
        matching.map(|id| format!("{command} {}", node_name(frame, id))).collect::<Vec<_>>().join("\n")
    };
    let action = |label: &str, line: String, reason: &str| {
        let disabled_reason = line.is_empty().then(|| Text::verbatim(reason));
        NodeAction { disabled_reason, ..action(label, line, true) }
    };
    let is_down = |health: Health| health.is_down();
    let all = |applies: fn(Health) -> bool| {
        group.iter().all(|id| frame.nodes.get(usize::from(id.0)).is_some_and(|node| applies(node.health)))
    };
    let partition = cut_gesture::partition_command(frame, group).unwrap_or_default();
    let mut actions = vec![if frame.status.sides.len() > 1 && is_in_effect(frame, &partition) {
        action(StageStrings::of(strings).heal_partition, cut_gesture::heal_partition_command(frame), "")
    } else {
        action(strings.partition_from_rest, partition, strings.no_other_nodes)
    }];
    actions.push(if all(is_down) {
        action(strings.restart_all, each("restart", is_down), "")
    } else {
        action(
            strings.crash_all,
            each("crash", |health| matches!(health, Health::Up | Health::Paused)),
            strings.all_down,
        )
    });
    actions.push(if all(|health| health == Health::Paused) {
        action(strings.resume_all, each("resume", |health| health == Health::Paused), "")
    } else {
        action(strings.pause_all, each("pause", |health| health == Health::Up), strings.all_down)
    });
    actions
}

/// Returns the command's first word, such as `crash` for `crash n2`.
pub fn command(action: &NodeAction) -> &str {
    action.command.split(' ').next().unwrap_or_default()
}

/// Returns an action's shortcuts. The first is shown on its button.
fn keys(action: &NodeAction) -> &'static [&'static str] {
    let word_count = action.command.lines().next().unwrap_or_default().split(' ').count();
    match command(action) {
        // Only the basic forms have a shortcut; `crash n2 power` and `cut n1 -> n3` do not.
        "crash" | "restart" if word_count == 2 => &["K"],
        "pause" | "resume" if word_count == 2 => &["Z"],
        "isolate" | "rejoin" if word_count == 2 => &["I"],
        "cut" | "heal" if word_count == 3 => &["X"],
        // Partitioning a group corresponds to isolating one node.
        "partition" => &["X", "I"],
        _ => &[],
    }
}

pub fn key(action: &NodeAction) -> Option<&'static str> {
    keys(action).first().copied()
}

/// Finds the action with this shortcut, preferring an enabled one.
pub fn by_key<'a>(actions: &'a [NodeAction], pressed: &str) -> Option<&'a NodeAction> {
    let matching = || actions.iter().filter(|action| keys(action).iter().any(|key| key.eq_ignore_ascii_case(pressed)));
    matching().find(|action| action.disabled_reason.is_none()).or_else(|| matching().next())
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn action(line: &str, disabled_reason: bool) -> NodeAction {
        let disabled_reason = disabled_reason.then(|| "not now".into());
        NodeAction { label: Text::verbatim(line), command: line.into(), disabled_reason, is_primary: true }
    }

    #[wasm_bindgen_test]
    fn a_key_prefers_an_enabled_action() {
        let actions = [action("crash n1", true), action("restart n1", false)];
        assert_eq!(by_key(&actions, "k").unwrap().command, "restart n1");
        assert_eq!(by_key(&actions[..1], "k").unwrap().command, "crash n1");
        assert!(by_key(&actions, "q").is_none());
    }

    #[wasm_bindgen_test]
    fn only_plain_forms_have_a_key() {
        assert!(by_key(&[action("cut n1 -> n3", false)], "x").is_none());
        assert!(by_key(&[action("crash n1 power", false)], "k").is_none());
        assert!(by_key(&[action("restart n1 --force-new-cluster", false)], "k").is_none());
    }
}
