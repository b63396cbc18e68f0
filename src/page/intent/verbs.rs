//! What can be done with a selection, and which key and icon a verb has: by the command that it stands for.

use itertools::Itertools;
use text::Text;
use worker_api::frame::{Frame, Health, InFlightMessage, LinkFrame, NodeAction};

use crate::stage::hand::severance;
use crate::state::group::Group;
use crate::state::selection::{Selection, name};
use crate::words::{Words, fill};

/// What can be done with a selection now.
pub fn of(frame: &Frame, selection: Selection, words: &Words) -> Vec<NodeAction> {
    let found = match selection {
        Selection::Node(id) => frame.nodes.get(usize::from(id.0)).map(|node| node.actions.clone()),
        Selection::Link(a, b) => {
            frame.links.iter().find(|link| (link.a, link.b) == (a, b)).map(|link| of_link(frame, link, words))
        }
        Selection::Flight(number) => {
            frame.in_flight.iter().find(|flight| flight.id == number).map(|flight| of_flight(frame, flight, words))
        }
        Selection::Operation(_) => None,
        Selection::Group(group) => Some(of_group(frame, group, words)),
    };
    found.unwrap_or_default()
}

fn verb(word: &str, line: String, primary: bool) -> NodeAction {
    NodeAction { label: Text::verbatim(word), command: line, disabled_reason: None, is_primary: primary }
}

pub fn of_link(frame: &Frame, link: &LinkFrame, words: &Words) -> Vec<NodeAction> {
    let (a, b) = (name(frame, link.a), name(frame, link.b));
    let (out, back) = (link.a_to_b, link.b_to_a);
    let both =
        |(word, command): (&str, &str), rest: &str, primary| verb(word, format!("{command} {a} {b}{rest}"), primary);
    vec![
        both(if out.is_cut && back.is_cut { (words.mend, "heal") } else { (words.cut, "cut") }, "", true),
        of_way(a, b, out.is_cut, words),
        of_way(b, a, back.is_cut, words),
        if out.extra_delay.0 > 0 {
            both((words.no_longer_slow, "slow"), " 0s", true)
        } else {
            both((words.slow, "slow"), " 20ms", true)
        },
        both(if out.is_held { (words.release, "release") } else { (words.hold, "hold") }, "", false),
        both((words.reset_connection, "reset"), "", false),
        both((words.forget_connections, "forget"), "", false),
        if out.loss_percent > 0 {
            both((words.lose_nothing, "lose"), " 0%", false)
        } else {
            both((words.lose, "lose"), " 30%", false)
        },
    ]
}

/// Cuts one direction of a link, or mends it.
pub fn of_way(from: &str, to: &str, cut: bool, words: &Words) -> NodeAction {
    let (template, command) = if cut { (words.mend_way, "heal") } else { (words.cut_way, "cut") };
    verb(&fill(template, &[&from, &to]), format!("{command} {from} -> {to}"), true)
}

fn of_flight(frame: &Frame, flight: &InFlightMessage, words: &Words) -> Vec<NodeAction> {
    let way = format!("{} -> {}", name(frame, flight.from), name(frame, flight.to));
    let it = |word, command| verb(word, format!("{command} {way} {}", flight.script_name), true);
    let link = |word, command| verb(word, format!("{command} {way}"), true);
    let first = if flight.is_held {
        vec![it(words.deliver, "deliver"), link(words.release_link, "release")]
    } else {
        vec![link(words.hold, "hold")]
    };
    [first, vec![it(words.drop, "drop"), it(words.duplicate, "duplicate")]].concat()
}

fn of_group(frame: &Frame, group: Group, words: &Words) -> Vec<NodeAction> {
    let each = |command: &str, fits: fn(Health) -> bool| {
        let fitting =
            group.iter().filter(|id| frame.nodes.get(usize::from(id.0)).is_some_and(|node| fits(node.health)));
        fitting.map(|id| format!("{command} {}", name(frame, id))).collect::<Vec<_>>().join("\n")
    };
    let verb = |word: &str, line: String, why: &str| {
        let refused = line.is_empty().then(|| Text::verbatim(why));
        NodeAction { disabled_reason: refused, ..verb(word, line, true) }
    };
    let is_down = |health: Health| health.is_down();
    let all = |fits: fn(Health) -> bool| {
        group.iter().all(|id| frame.nodes.get(usize::from(id.0)).is_some_and(|node| fits(node.health)))
    };
    let mut verbs =
        vec![verb(words.separate, severance::separate(frame, group).unwrap_or_default(), words.nobody_else)];
    verbs.push(if all(is_down) {
        verb(words.restart_all, each("restart", is_down), "")
    } else {
        verb(words.crash_all, each("crash", |health| matches!(health, Health::Up | Health::Paused)), words.all_down)
    });
    verbs.push(if all(|health| health == Health::Paused) {
        verb(words.resume_all, each("resume", |health| health == Health::Paused), "")
    } else {
        verb(words.pause_all, each("pause", |health| health == Health::Up), words.all_down)
    });
    verbs
}

/// The command's first word: `crash` of `crash n2`.
pub fn command(verb: &NodeAction) -> &str {
    verb.command.split(' ').next().unwrap_or_default()
}

/// The keys that perform it while its object is selected, the one that it shows first.
fn keys(verb: &NodeAction) -> &'static [&'static str] {
    let words = verb.command.lines().next().unwrap_or_default().split(' ').count();
    match command(verb) {
        // The plain form alone: `crash n2 power` and `cut n1 -> n3` have no key of their own.
        "crash" | "restart" if words == 2 => &["K"],
        "pause" | "resume" if words == 2 => &["Z"],
        "isolate" | "rejoin" if words == 2 => &["I"],
        "cut" | "heal" if words == 3 => &["X"],
        // What isolating is for one.
        "partition" => &["X", "I"],
        _ => &[],
    }
}

pub fn key(verb: &NodeAction) -> Option<&'static str> {
    keys(verb).first().copied()
}

pub fn icon(verb: &NodeAction) -> &'static str {
    match command(verb) {
        "crash" => "cross",
        "stop" => "power",
        "restart" | "resume" => "play",
        "pause" => "pause",
        "isolate" => "target",
        "cut" => "scissors",
        "partition" => "separate",
        "heal" | "rejoin" => "mend",
        "drop" => "cross",
        "deliver" => "forward",
        _ => "dot",
    }
}

/// The verb that a key performs, allowed or not.
pub fn by_key<'a>(verbs: &'a [NodeAction], pressed: &str) -> Option<&'a NodeAction> {
    let fitting = || verbs.iter().filter(|verb| keys(verb).iter().any(|key| key.eq_ignore_ascii_case(pressed)));
    fitting().find(|verb| verb.disabled_reason.is_none()).or_else(|| fitting().next())
}

/// The first four, and the rest under "more".
pub fn split(verbs: &[NodeAction]) -> (Vec<NodeAction>, Vec<NodeAction>) {
    let (mut first, mut rest): (Vec<NodeAction>, Vec<NodeAction>) =
        verbs.iter().cloned().partition(|verb| verb.is_primary);
    if first.len() > 4 {
        // What cannot be done now gives way.
        first = first.into_iter().sorted_by_key(|verb| verb.disabled_reason.is_some()).collect_vec();
        rest.splice(0..0, first.split_off(4));
    }
    (first, rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn verb(line: &str, refused: bool) -> NodeAction {
        let refused = refused.then(|| "not now".into());
        NodeAction { label: Text::verbatim(line), command: line.into(), disabled_reason: refused, is_primary: true }
    }

    #[test]
    fn a_key_prefers_what_can_be_done() {
        let verbs = [verb("crash n1", true), verb("restart n1", false)];
        assert_eq!(by_key(&verbs, "k").unwrap().command, "restart n1");
        assert_eq!(by_key(&verbs[..1], "k").unwrap().command, "crash n1");
        assert!(by_key(&verbs, "q").is_none());
    }

    #[test]
    fn only_plain_forms_have_a_key() {
        assert!(by_key(&[verb("cut n1 -> n3", false)], "x").is_none());
        assert!(by_key(&[verb("crash n1 power", false)], "k").is_none());
        assert!(by_key(&[verb("restart n1 --force-new-cluster", false)], "k").is_none());
    }

    #[test]
    fn at_most_four_come_first() {
        let verbs: Vec<NodeAction> = (0..6).map(|i| verb(&format!("v{i}"), false)).collect();
        let (first, rest) = split(&verbs);
        assert_eq!((first.len(), rest.len()), (4, 2));
        assert_eq!(rest[0].command, "v4");
    }
}
