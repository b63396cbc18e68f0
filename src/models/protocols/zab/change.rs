//! Reconfig requests and their errors.

use std::fmt;

use sim::NodeId;
use sim::random::below;
use text::{Text, text};

use super::zxid::Zxid;

/// The change of one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum ChangeStep {
    Add(NodeId),
    /// Adds an observer, or turns a voter into one.
    Observe(NodeId),
    Remove(NodeId),
}

/// An incremental `reconfig` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Change {
    pub steps: Vec<ChangeStep>,
    /// The required version of the current configuration.
    pub from: Option<Zxid>,
}

/// Errors, with the names of `KeeperException`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum ReconfigError {
    /// No quorum of the new configuration is synced with the leader.
    NewConfigNoQuorum,
    ReconfigInProgress,
    BadVersion,
    /// Fewer than two voters would remain, or the quorum is hierarchical.
    BadArguments,
}

impl ReconfigError {
    pub fn as_str(self) -> &'static str {
        match self {
            ReconfigError::NewConfigNoQuorum => "NewConfigNoQuorum",
            ReconfigError::ReconfigInProgress => "ReconfigInProgress",
            ReconfigError::BadVersion => "BadVersion",
            ReconfigError::BadArguments => "BadArguments",
        }
    }
}

fn usage() -> Text {
    text!(
        "expected `reconfig add n4`, `reconfig observe n4` or `reconfig remove n2`; changes can be \
         combined, and `-v 1:3` makes them conditional on the config version"
    )
}

impl Change {
    /// Parses the arguments of `reconfig`.
    ///
    /// # Errors
    /// The text is not a valid command. The message lists valid ones.
    pub fn parse(text: &str) -> Result<Change, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let (from, words) = match words[..] {
            ["-v", version, ref rest @ ..] => (Some(parse_zxid(version).ok_or_else(usage)?), rest),
            _ => (None, &words[..]),
        };
        let step = |pair: &[&str]| {
            let id = parse_server(pair.get(1).copied().unwrap_or_default())?;
            match pair[0] {
                "add" => Ok(ChangeStep::Add(id)),
                "observe" => Ok(ChangeStep::Observe(id)),
                "remove" => Ok(ChangeStep::Remove(id)),
                other => Err(text!("unknown reconfig action `{other}`: {usage}", usage = usage())),
            }
        };
        let steps: Vec<ChangeStep> = words.chunks(2).map(step).collect::<Result<_, Text>>()?;
        if steps.is_empty() { Err(usage()) } else { Ok(Change { steps, from }) }
    }

    /// A random change, for workloads.
    pub fn random(bits: u64) -> Change {
        let id = |bits| NodeId(below(bits, 5) as u16);
        let mut steps = vec![if bits & 1 == 0 { ChangeStep::Add(id(bits)) } else { ChangeStep::Remove(id(bits)) }];
        if bits & 2 == 0 {
            steps.push(ChangeStep::Remove(id(bits.rotate_left(16))));
        }
        Change { steps, from: None }
    }

    pub fn servers(&self) -> impl Iterator<Item = NodeId> {
        self.steps.iter().map(|(ChangeStep::Add(id) | ChangeStep::Observe(id) | ChangeStep::Remove(id))| *id)
    }
}

fn parse_zxid(text: &str) -> Option<Zxid> {
    let (epoch, counter) = text.split_once(':')?;
    Some(Zxid::new(epoch.parse().ok()?, counter.parse().ok()?))
}

/// Parses a server's name. Servers come first in the roster, so the name determines the id.
///
/// # Errors
/// The name does not have the form `n2`.
pub fn parse_server(name: &str) -> Result<NodeId, Text> {
    name.strip_prefix('n')
        .and_then(|number| number.parse::<u16>().ok())
        .and_then(|number| number.checked_sub(1))
        .map(NodeId)
        .ok_or_else(|| text!("invalid server `{name}`: expected a name such as `n2`"))
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("reconfig")?;
        if let Some(version) = self.from {
            write!(f, " -v {version}")?;
        }
        for step in &self.steps {
            let (word, id) = match step {
                ChangeStep::Add(id) => ("add", id),
                ChangeStep::Observe(id) => ("observe", id),
                ChangeStep::Remove(id) => ("remove", id),
            };
            write!(f, " {word} n{}", id.0 + 1)?;
        }
        Ok(())
    }
}
