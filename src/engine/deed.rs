//! What was done to the cluster, as a sentence for people: the line of script says it for the program.

use sim::{CrashKind, Fault, Interrupt, NodeId, Span};
use text::{Text, text};

use crate::command::{Command, LinkPick, MessagePick, Pick};
use crate::entry::Names;
use crate::words::Line;

/// The sentence of a line that was carried out; the line itself where it has none.
pub fn deed(line: &str) -> Text {
    let command = Command::parse(&mut Line::new(line));
    command.ok().and_then(|command| sentence(&command)).unwrap_or_else(|| Text::verbatim(line))
}

/// Describes a fault of the trace in the same words as the command that injects only that fault.
pub(crate) fn fault_sentence(fault: &Fault, names: &Names) -> Text {
    let pick = |id: NodeId| Pick::new(names.node(id));
    let link = |from, to| LinkPick { a: pick(from), b: pick(to), one_way: true };
    let command = match *fault {
        Fault::Crash { node, kind: how } => Command::Crash { node: pick(node), how },
        Fault::Restart { node } => Command::Restart { node: pick(node) },
        Fault::RestartWithFlags { node, ref flags } => {
            Command::RestartWithFlags { node: pick(node), flags: flags.clone() }
        }
        Fault::Stop { node } => Command::Stop { node: pick(node) },
        Fault::Pause { node } => Command::Pause { node: pick(node) },
        Fault::Resume { node } => Command::Resume { node: pick(node) },
        Fault::Cut { from, to } => Command::Cut(link(from, to)),
        Fault::Heal { from, to } => Command::Mend(link(from, to)),
        Fault::Delay { from, to, by } => Command::Slow { link: link(from, to), by },
        Fault::PacketLoss { from, to, percent } => Command::Lose { link: link(from, to), percent },
        Fault::Duplication { from, to, percent } => Command::Double { link: link(from, to), percent },
        Fault::LimitBandwidth { from, to, bandwidth } => Command::Narrow { link: link(from, to), bandwidth },
        Fault::Reset { a, b } => Command::Reset { a: pick(a), b: pick(b) },
        Fault::Blackhole { a, b } => Command::Forget { a: pick(a), b: pick(b) },
        Fault::Drop(flight) | Fault::Duplicate(flight) => {
            let name = format!("#{}", flight.number);
            let message = MessagePick { from: pick(flight.from), to: pick(flight.to), name, nth: 1 };
            if matches!(fault, Fault::Drop(_)) { Command::Drop(message) } else { Command::Duplicate(message) }
        }
        Fault::Hold => Command::Hold(None),
        Fault::Release => Command::Release(None),
        Fault::HoldLink { from, to } => Command::Hold(Some(link(from, to))),
        Fault::ReleaseLink { from, to } => Command::Release(Some(link(from, to))),
        Fault::StepClock { node, by_micros } => Command::StepClock { node: pick(node), by_micros },
        Fault::SkewClock { node, ppm } => Command::SkewClock { node: pick(node), ppm },
        Fault::SlowDisk { node, by } => Command::SlowDisk { node: pick(node), by },
        Fault::FailDisk { node, fails } => Command::FailDisk { node: pick(node), fails },
        Fault::Wipe { node, file } => {
            let file = file.and_then(|file| names.files.get(usize::from(file)));
            Command::Wipe { node: pick(node), file: file.map(ToString::to_string) }
        }
        Fault::SetFailpoint { node, before, nth, interrupt } => {
            let pause = interrupt == Interrupt::Pause;
            Command::Arm { node: pick(node), pause, how: CrashKind::Process, before: before.to_owned(), nth }
        }
        Fault::ClearFailpoints => return text!("Pending crashes and pauses are cancelled"),
    };
    sentence(&command).unwrap_or_default()
}

fn sentence(command: &Command) -> Option<Text> {
    Some(match command {
        Command::Crash { node, how: CrashKind::Process } => text!("{node} crashes", node = who(node)),
        Command::Crash { node, how: CrashKind::PowerLoss } => text!("{node} loses power", node = who(node)),
        Command::Crash { node, how: CrashKind::TornWrite } => {
            text!("{node} loses power during a write", node = who(node))
        }
        Command::Restart { node } => text!("{node} restarts", node = who(node)),
        Command::RestartWithFlags { node, flags } => {
            text!("{node} restarts with `{flags}`", node = who(node), flags = Text::verbatim(flags))
        }
        Command::Stop { node } => text!("{node} begins an orderly shutdown", node = who(node)),
        Command::Pause { node } => text!("{node} is paused", node = who(node)),
        Command::Resume { node } => text!("{node} resumes", node = who(node)),
        Command::Isolate { node } => text!("{node} is isolated", node = who(node)),
        Command::Rejoin { node } => text!("{node} is reconnected", node = who(node)),
        Command::Cut(link) => text!("{link} is cut", link = path(link)),
        Command::Mend(link) => text!("{link} is healed", link = path(link)),
        Command::Partition(sides) => text!("The network is partitioned: {sides}", sides = apart(sides)),
        Command::Unite(sides) => text!("The partition is healed: {sides}", sides = apart(sides)),
        Command::Heal => text!("All network and disk faults are healed"),
        Command::Slow { link, by: Span::ZERO } => text!("{link} has normal latency again", link = path(link)),
        Command::Slow { link, by } => text!("{link} has {by} of extra latency", link = path(link)),
        Command::Lose { link, percent: 0 } => text!("{link} stops dropping packets", link = path(link)),
        Command::Lose { link, percent } => text!("{link} drops {percent}% of packets", link = path(link)),
        Command::Double { link, percent: 0 } => text!("{link} stops duplicating packets", link = path(link)),
        Command::Double { link, percent } => text!("{link} duplicates {percent}% of packets", link = path(link)),
        Command::Narrow { link, bandwidth: None } => text!("{link} has full bandwidth again", link = path(link)),
        Command::Narrow { link, bandwidth: Some(bytes) } => {
            text!("{link} is limited to {bytes} bytes/s", link = path(link))
        }
        Command::Reset { a, b } => text!("The connections between {a} and {b} are reset", a = who(a), b = who(b)),
        Command::Forget { a, b } => {
            text!("The connections between {a} and {b} are silently dropped", a = who(a), b = who(b))
        }
        Command::Drop(message) => text!("{message} is dropped", message = letter(message)),
        Command::Duplicate(message) => text!("{message} is duplicated", message = letter(message)),
        Command::Deliver(message) => text!("{message} is delivered", message = letter(message)),
        Command::Hold(None) => text!("All events are put on hold"),
        Command::Hold(Some(link)) => text!("{link} is put on hold", link = path(link)),
        Command::Release(None) => text!("All events on hold are released"),
        Command::Release(Some(link)) => text!("{link} is no longer on hold", link = path(link)),
        Command::Fire { node, timer } => {
            text!("{node}'s timer `{timer}` fires", node = who(node), timer = Text::verbatim(timer))
        }
        Command::Persist { node, file } => {
            text!("{node} syncs `{file}` to disk", node = who(node), file = Text::verbatim(file))
        }
        Command::StepClock { node, by_micros } => clock_step(who(node), *by_micros),
        Command::SkewClock { node, ppm } => clock_drift(who(node), *ppm),
        Command::SlowDisk { node, by: Span::ZERO } => text!("{node}'s disk has normal latency again", node = who(node)),
        Command::SlowDisk { node, by } => text!("{node}'s disk syncs take {by} longer", node = who(node)),
        Command::FailDisk { node, fails: true } => text!("{node}'s disk writes start failing", node = who(node)),
        Command::FailDisk { node, fails: false } => text!("{node}'s disk works again", node = who(node)),
        Command::Wipe { node, file: None } => text!("{node}'s disk is wiped", node = who(node)),
        Command::Wipe { node, file: Some(file) } => {
            text!("{node}'s file `{file}` is deleted", node = who(node), file = Text::verbatim(file))
        }
        Command::Arm { node, pause: true, before, nth, .. } => {
            text!("{node} is set to pause before {step}", node = who(node), step = which(before, *nth))
        }
        Command::Arm { node, before, nth, .. } => {
            text!("{node} is set to crash before {step}", node = who(node), step = which(before, *nth))
        }
        Command::Input { .. } | Command::Workload { .. } | Command::Rest { .. } | Command::Say(_) => return None,
    })
}

/// A node by its name, or by the part that it plays.
fn who(pick: &Pick) -> Text {
    match pick.0.as_str() {
        name if Pick::looks_like_node(name) => Text::data(name),
        "all" => text!("any node"),
        "leader" => text!("the leader"),
        role => text!("the {role}", role = Text::verbatim(role)),
    }
}

fn path(LinkPick { a, b, one_way }: &LinkPick) -> Text {
    let (a, b) = (who(a), who(b));
    if *one_way { text!("The link from {a} to {b}") } else { text!("The link between {a} and {b}") }
}

fn letter(MessagePick { from, to, name, nth }: &MessagePick) -> Text {
    text!("{message} from {from} to {to}", message = which(name, *nth), from = who(from), to = who(to))
}

fn which(name: &str, nth: u32) -> Text {
    Text::verbatim(if nth > 1 { format!("`{name}` #{nth}") } else { format!("`{name}`") })
}

fn apart(sides: &[Vec<Pick>]) -> Text {
    let side = |side: &Vec<Pick>| side.iter().map(|pick| pick.0.as_str()).collect::<Vec<_>>().join(" ");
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
    fn what_is_done_reads_as_a_sentence() {
        for (line, sentence) in [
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
            assert_eq!(deed(line), sentence);
        }
    }

    /// Whatever changes what nodes and links can do has one.
    #[test]
    fn every_fault_has_a_sentence() {
        for (_, example) in VERBS {
            let line = example.split([',', '[', '(']).next().unwrap_or_default();
            let command = Command::parse(&mut Line::new(line)).unwrap_or_else(|wrong| panic!("{line}: {wrong:?}"));
            assert_eq!(sentence(&command).is_some(), command.is_fault(), "{line}");
        }
    }
}
