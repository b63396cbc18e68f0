//! Describes commands and faults as sentences, for the narration and the timeline.

use sim::{CrashKind, Fault, Interrupt, NodeId, Span, Topology};
use text::{Text, text};

use crate::command::{Command, LinkSelector, MessageSelector, NodeSelector};
use crate::erased::NameTable;
use crate::lexer::Lexer;

/// Describes a script line as a sentence. Returns the line itself if it is not a fault command.
pub fn describe_line(line: &str, topology: &Topology) -> Text {
    let command = Command::parse(&mut Lexer::new(line));
    command.ok().and_then(|command| describe_command(&command, topology)).unwrap_or_else(|| Text::verbatim(line))
}

/// Describes a fault of the trace in the same words as the command that injects only that fault.
pub(crate) fn describe_fault(fault: &Fault, names: &NameTable) -> Text {
    let selector = |id: NodeId| NodeSelector::new(names.node(id));
    let link = |from, to| LinkSelector { a: selector(from), b: selector(to), one_way: true };
    let command = match *fault {
        Fault::Crash { node, kind } => Command::Crash { node: selector(node), kind },
        Fault::Restart { node } => Command::Restart { node: selector(node) },
        Fault::RestartWithFlags { node, ref flags } => {
            Command::RestartWithFlags { node: selector(node), flags: flags.clone() }
        }
        Fault::Stop { node } => Command::Stop { node: selector(node) },
        Fault::Pause { node } => Command::Pause { node: selector(node) },
        Fault::Resume { node } => Command::Resume { node: selector(node) },
        Fault::Cut { from, to } => Command::Cut(link(from, to)),
        Fault::Heal { from, to } => Command::HealLink(link(from, to)),
        Fault::Delay { from, to, by } => Command::Slow { link: link(from, to), by },
        Fault::PacketLoss { from, to, percent } => Command::Lose { link: link(from, to), percent },
        Fault::Duplication { from, to, percent } => Command::DuplicateRandomly { link: link(from, to), percent },
        Fault::LimitBandwidth { from, to, bandwidth } => Command::LimitBandwidth { link: link(from, to), bandwidth },
        Fault::Reset { a, b } => Command::Reset { a: selector(a), b: selector(b) },
        Fault::Blackhole { a, b } => Command::Forget { a: selector(a), b: selector(b) },
        Fault::Drop(packet_id) | Fault::Duplicate(packet_id) => {
            let name = format!("#{}", packet_id.number);
            let message = MessageSelector { from: selector(packet_id.from), to: selector(packet_id.to), name, nth: 1 };
            if matches!(fault, Fault::Drop(_)) { Command::Drop(message) } else { Command::Duplicate(message) }
        }
        Fault::Hold => Command::Hold(None),
        Fault::Release => Command::Release(None),
        Fault::HoldLink { from, to } => Command::Hold(Some(link(from, to))),
        Fault::ReleaseLink { from, to } => Command::Release(Some(link(from, to))),
        Fault::StepClock { node, by_micros } => Command::StepClock { node: selector(node), by_micros },
        Fault::SkewClock { node, ppm } => Command::SkewClock { node: selector(node), ppm },
        Fault::SlowDisk { node, by } => Command::SlowDisk { node: selector(node), by },
        Fault::FailDisk { node, fails } => Command::FailDisk { node: selector(node), fails },
        Fault::Wipe { node, file } => {
            let file = file.and_then(|file| names.files.get(usize::from(file)));
            Command::Wipe { node: selector(node), file: file.map(ToString::to_string) }
        }
        Fault::AddNode { node } => Command::AddNode { node: selector(node) },
        Fault::RemoveNode { node } => Command::RemoveNode { node: selector(node) },
        Fault::SaveDisk { node } => Command::SaveDisk { node: selector(node) },
        Fault::RestoreDisk { node } => Command::RestoreDisk { node: selector(node) },
        Fault::SetFailpoint { node, before, nth, interrupt } => {
            let pause = interrupt == Interrupt::Pause;
            Command::SetFailpoint {
                node: selector(node),
                pause,
                kind: CrashKind::Process,
                before: before.to_owned(),
                nth,
            }
        }
        Fault::ClearFailpoints => return text!("Pending crashes and pauses are cancelled"),
    };
    describe_command(&command, &Topology::default()).unwrap_or_default()
}

fn describe_command(command: &Command, topology: &Topology) -> Option<Text> {
    let node_text = |selector| selector_text(selector, topology);
    let link_text = |link| link_text(link, topology);
    let message_text = |message| message_text(message, topology);
    Some(match command {
        Command::Crash { node, kind: CrashKind::Process } => text!("{node} crashes", node = node_text(node)),
        Command::Crash { node, kind: CrashKind::PowerLoss } => text!("{node} loses power", node = node_text(node)),
        Command::Crash { node, kind: CrashKind::TornWrite } => {
            text!("{node} loses power during a write", node = node_text(node))
        }
        Command::Restart { node } => text!("{node} restarts", node = node_text(node)),
        Command::RestartWithFlags { node, flags } => {
            text!("{node} restarts with `{flags}`", node = node_text(node), flags = Text::verbatim(flags))
        }
        Command::Stop { node } => text!("{node} begins an orderly shutdown", node = node_text(node)),
        Command::Pause { node } => text!("{node} is paused", node = node_text(node)),
        Command::Resume { node } => text!("{node} resumes", node = node_text(node)),
        Command::Isolate { node } => text!("{node} is isolated", node = node_text(node)),
        Command::Rejoin { node } => text!("{node} is reconnected", node = node_text(node)),
        Command::Cut(link) => text!("{link} is cut", link = link_text(link)),
        Command::HealLink(link) => text!("{link} is healed", link = link_text(link)),
        Command::Partition(sides) => text!("The network is partitioned: {sides}", sides = sides_text(sides)),
        Command::HealPartition(sides) => text!("The partition is healed: {sides}", sides = sides_text(sides)),
        Command::HealAll => text!("All network and disk faults are healed"),
        Command::RecoverAll => text!("All faults are healed"),
        Command::AddNode { node } => text!("{node} starts as a new node", node = node_text(node)),
        Command::RemoveNode { node } => text!("{node} is decommissioned", node = node_text(node)),
        Command::Slow { link, by: Span::ZERO } => text!("{link} has normal latency again", link = link_text(link)),
        Command::Slow { link, by } => text!("{link} has {by} of extra latency", link = link_text(link)),
        Command::Lose { link, percent: 0 } => text!("{link} stops dropping packets", link = link_text(link)),
        Command::Lose { link, percent } => text!("{link} drops {percent}% of packets", link = link_text(link)),
        Command::DuplicateRandomly { link, percent: 0 } => {
            text!("{link} stops duplicating packets", link = link_text(link))
        }
        Command::DuplicateRandomly { link, percent } => {
            text!("{link} duplicates {percent}% of packets", link = link_text(link))
        }
        Command::LimitBandwidth { link, bandwidth: None } => {
            text!("{link} has full bandwidth again", link = link_text(link))
        }
        Command::LimitBandwidth { link, bandwidth: Some(bytes) } => {
            text!("{link} is limited to {bytes} bytes/s", link = link_text(link))
        }
        Command::Reset { a, b } => {
            text!("The connections between {a} and {b} are reset", a = node_text(a), b = node_text(b))
        }
        Command::Forget { a, b } => {
            text!("The connections between {a} and {b} are silently dropped", a = node_text(a), b = node_text(b))
        }
        Command::Drop(message) => text!("{message} is dropped", message = message_text(message)),
        Command::Duplicate(message) => text!("{message} is duplicated", message = message_text(message)),
        Command::Deliver(message) => text!("{message} is delivered", message = message_text(message)),
        Command::Hold(None) => text!("All events are put on hold"),
        Command::Hold(Some(link)) => text!("{link} is put on hold", link = link_text(link)),
        Command::Release(None) => text!("All events on hold are released"),
        Command::Release(Some(link)) => text!("{link} is no longer on hold", link = link_text(link)),
        Command::Fire { node, timer } => {
            text!("{node}'s timer `{timer}` fires", node = node_text(node), timer = Text::verbatim(timer))
        }
        Command::Persist { node, file } => {
            text!("{node} syncs `{file}` to disk", node = node_text(node), file = Text::verbatim(file))
        }
        Command::StepClock { node, by_micros } => clock_step(node_text(node), *by_micros),
        Command::SkewClock { node, ppm } => clock_drift(node_text(node), *ppm),
        Command::SlowDisk { node, by: Span::ZERO } => {
            text!("{node}'s disk has normal latency again", node = node_text(node))
        }
        Command::SlowDisk { node, by } => text!("{node}'s disk syncs take {by} longer", node = node_text(node)),
        Command::FailDisk { node, fails: true } => text!("{node}'s disk writes start failing", node = node_text(node)),
        Command::FailDisk { node, fails: false } => text!("{node}'s disk works again", node = node_text(node)),
        Command::Wipe { node, file: None } => text!("{node}'s disk is wiped", node = node_text(node)),
        Command::Wipe { node, file: Some(file) } => {
            text!("{node}'s file `{file}` is deleted", node = node_text(node), file = Text::verbatim(file))
        }
        Command::SaveDisk { node } => text!("A copy of {node}'s disk is saved", node = node_text(node)),
        Command::RestoreDisk { node } => {
            text!("{node}'s disk is rolled back to its saved copy", node = node_text(node))
        }
        Command::SetFailpoint { node, pause: true, before, nth, .. } => {
            text!("{node} is set to pause before {step}", node = node_text(node), step = numbered_name(before, *nth))
        }
        Command::SetFailpoint { node, before, nth, .. } => {
            text!("{node} is set to crash before {step}", node = node_text(node), step = numbered_name(before, *nth))
        }
        Command::BackgroundWorkload { is_on: true } => text!("the workload starts"),
        Command::BackgroundWorkload { is_on: false } => text!("the workload stops"),
        Command::Input { .. } | Command::Workload { .. } | Command::StopWorkload { .. } | Command::Say(_) => {
            return None;
        }
    })
}

/// Names a selector in a sentence: `n1`, `the leader` or `zone a`.
pub fn selector_text(selector: &NodeSelector, topology: &Topology) -> Text {
    match selector.0.as_str() {
        name if NodeSelector::looks_like_node(name) => Text::data(name),
        zone if topology.zone(zone).is_some() => text!("zone {zone}", zone = Text::verbatim(zone)),
        "all" => text!("any node"),
        "leader" => text!("the leader"),
        role => text!("the {role}", role = Text::verbatim(role)),
    }
}

fn link_text(LinkSelector { a, b, one_way }: &LinkSelector, topology: &Topology) -> Text {
    if a.is_all() && b.is_all() {
        return text!("Every link");
    }
    let (a, b) = (selector_text(a, topology), selector_text(b, topology));
    if *one_way { text!("The link from {a} to {b}") } else { text!("The link between {a} and {b}") }
}

fn message_text(MessageSelector { from, to, name, nth }: &MessageSelector, topology: &Topology) -> Text {
    text!(
        "{message} from {from} to {to}",
        message = numbered_name(name, *nth),
        from = selector_text(from, topology),
        to = selector_text(to, topology)
    )
}

fn numbered_name(name: &str, nth: u32) -> Text {
    Text::verbatim(if nth > 1 { format!("`{name}` #{nth}") } else { format!("`{name}`") })
}

/// Leaves out the resource on the largest side. A gesture puts it there even while the stage does not draw it.
fn sides_text(sides: &[Vec<NodeSelector>]) -> Text {
    let largest = sides.iter().map(Vec::len).max().unwrap_or_default().max(2);
    let side = |side: &Vec<NodeSelector>| {
        let names = side.iter().map(|selector| selector.0.as_str());
        names.filter(|name| *name != "r1" || side.len() < largest).collect::<Vec<_>>().join(" ")
    };
    Text::verbatim(sides.iter().map(side).collect::<Vec<_>>().join(" | "))
}

fn clock_step(node: Text, micros: i64) -> Text {
    let span = Span(micros.unsigned_abs());
    if micros < 0 {
        text!("{node}'s clock jumps back by {span}")
    } else {
        text!("{node}'s clock jumps forward by {span}")
    }
}

fn clock_drift(node: Text, ppm: i32) -> Text {
    let parts = ppm.unsigned_abs();
    // Most scripts use whole percentages.
    let drift = Text::verbatim(if parts.is_multiple_of(10_000) {
        format!("{}%", parts / 10_000)
    } else {
        format!("{parts} ppm")
    });
    match ppm {
        0 => text!("{node}'s clock stops drifting"),
        1.. => text!("{node}'s clock runs {drift} fast"),
        _ => text!("{node}'s clock runs {drift} slow"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::VERBS;

    #[test]
    fn commands_are_described_as_sentences() {
        for (line, expected) in [
            ("crash leader", "the leader crashes"),
            ("cut n1 -> n3", "The link from n1 to n3 is cut"),
            ("partition n1 n2 | n3 c1", "The network is partitioned: n1 n2 | n3 c1"),
            ("drop n1 -> n3 Append #2", "`Append` #2 from n1 to n3 is dropped"),
            ("clock n2 rate -500000ppm", "n2's clock runs 50% slow"),
            ("clock n2 +500ms", "n2's clock jumps forward by 500ms"),
            ("slow n1 n2 0s", "The link between n1 and n2 has normal latency again"),
            ("lose all -> n7 85%", "The link from any node to n7 drops 85% of packets"),
            ("c1 put x 1", "c1 put x 1"),
        ] {
            assert_eq!(describe_line(line, &Topology::default()), expected);
        }
    }

    #[test]
    fn every_fault_has_a_sentence() {
        for (_, example) in VERBS {
            let line = example.split([',', '[', '(']).next().unwrap_or_default();
            let command = Command::parse(&mut Lexer::new(line)).unwrap_or_else(|error| panic!("{line}: {error:?}"));
            assert_eq!(describe_command(&command, &Topology::default()).is_some(), command.is_fault(), "{line}");
        }
    }
}
