//! Formats commands in script syntax.

use std::fmt;

use sim::{CrashKind, Span};

use super::{Command, LinkSelector, MessageSelector, NodeSelector};

impl fmt::Display for NodeSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Display for LinkSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}{}", self.a, if self.one_way { " -> " } else { " " }, self.b)
    }
}

impl fmt::Display for MessageSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} -> {} {}", self.from, self.to, self.name)?;
        if self.nth > 1 { write!(f, " #{}", self.nth) } else { Ok(()) }
    }
}

/// Writes the form that [`Command::parse`] reads.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind_suffix = |kind: &CrashKind| match kind {
            CrashKind::Process => "",
            CrashKind::PowerLoss => " power",
            CrashKind::TornWrite => " torn",
        };
        match self {
            Command::Crash { node, kind } => write!(f, "crash {node}{}", kind_suffix(kind)),
            Command::Stop { node } => write!(f, "stop {node}"),
            Command::Restart { node } => write!(f, "restart {node}"),
            Command::RestartWithFlags { node, flags } => write!(f, "restart {node} {flags}"),
            Command::Pause { node } => write!(f, "pause {node}"),
            Command::Resume { node } => write!(f, "resume {node}"),
            Command::Isolate { node } => write!(f, "isolate {node}"),
            Command::Rejoin { node } => write!(f, "rejoin {node}"),
            Command::Cut(link) => write!(f, "cut {link}"),
            Command::HealLink(link) => write!(f, "heal {link}"),
            Command::Partition(sides) | Command::HealPartition(sides) => {
                f.write_str(if matches!(self, Command::Partition(_)) { "partition" } else { "heal" })?;
                for (i, side) in sides.iter().enumerate() {
                    if i > 0 {
                        f.write_str(" |")?;
                    }
                    side.iter().try_for_each(|node| write!(f, " {node}"))?;
                }
                Ok(())
            }
            Command::HealAll => f.write_str("heal"),
            Command::RecoverAll => f.write_str("heal all"),
            Command::Slow { link, by } => write!(f, "slow {link} {by}"),
            Command::Lose { link, percent } => write!(f, "lose {link} {percent}%"),
            Command::DuplicateRandomly { link, percent } => write!(f, "duplicate {link} {percent}%"),
            Command::LimitBandwidth { link, bandwidth: Some(bandwidth) } => write!(f, "bandwidth {link} {bandwidth}"),
            Command::LimitBandwidth { link, bandwidth: None } => write!(f, "bandwidth {link} off"),
            Command::Reset { a, b } => write!(f, "reset {a} {b}"),
            Command::Forget { a, b } => write!(f, "forget {a} {b}"),
            Command::Drop(message) => write!(f, "drop {message}"),
            Command::Duplicate(message) => write!(f, "duplicate {message}"),
            Command::Hold(None) => f.write_str("hold"),
            Command::Hold(Some(link)) => write!(f, "hold {link}"),
            Command::Release(None) => f.write_str("release"),
            Command::Release(Some(link)) => write!(f, "release {link}"),
            Command::Deliver(message) => write!(f, "deliver {message}"),
            Command::Fire { node, timer } => write!(f, "fire {node} {timer}"),
            Command::Persist { node, file } => write!(f, "persist {node} {file}"),
            Command::StepClock { node, by_micros } => {
                let sign = if *by_micros < 0 { '-' } else { '+' };
                write!(f, "clock {node} {sign}{}", Span(by_micros.unsigned_abs()))
            }
            Command::SkewClock { node, ppm } => write!(f, "clock {node} rate {ppm}ppm"),
            Command::SlowDisk { node, by } => write!(f, "slow-disk {node} {by}"),
            Command::FailDisk { node, fails } => write!(f, "disk-error {node}{}", if *fails { "" } else { " off" }),
            Command::Wipe { node, file: None } => write!(f, "wipe {node}"),
            Command::Wipe { node, file: Some(file) } => write!(f, "wipe {node} {file}"),
            Command::AddNode { node } => write!(f, "add-node {node}"),
            Command::RemoveNode { node } => write!(f, "remove-node {node}"),
            Command::SaveDisk { node } => write!(f, "save-disk {node}"),
            Command::RestoreDisk { node } => write!(f, "restore-disk {node}"),
            Command::SetFailpoint { node, pause, kind, before, nth } => {
                let verb = if *pause { "pause" } else { "crash" };
                write!(f, "{verb} {node}{} before {before}", kind_suffix(kind))?;
                if *nth > 1 { write!(f, " #{nth}") } else { Ok(()) }
            }
            Command::Input { node, text } => write!(f, "{node} {text}"),
            Command::Workload { node, kind, every, until } => {
                write!(f, "workload {node} {kind} every {every}")?;
                until.map_or(Ok(()), |time| write!(f, " until {}", Span(time.0)))
            }
            Command::StopWorkload { node } => write!(f, "workload {node} off"),
            Command::BackgroundWorkload { is_on } => write!(f, "workload {}", if *is_on { "on" } else { "off" }),
            Command::Say(text) => write!(f, "say \"{text}\""),
        }
    }
}
