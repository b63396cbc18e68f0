//! What a client can ask to be changed of the members, in the words of `zkCli.sh`, and why that is refused.

use std::fmt;

use sim::NodeId;
use sim::random::below;
use text::{Text, text};

use super::zxid::Zxid;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Step {
    Add(NodeId),
    /// To follow without a vote.
    Observe(NodeId),
    Remove(NodeId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Change {
    pub steps: Vec<Step>,
    /// Only if this is the configuration in force.
    pub from: Option<Zxid>,
}

/// `KeeperException`, by its names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Refusal {
    /// Of the new configuration no quorum is connected.
    NewConfigNoQuorum,
    ReconfigInProgress,
    BadVersion,
    /// Fewer than two would vote, or votes are weighted.
    BadArguments,
}

impl Refusal {
    pub fn words(self) -> &'static str {
        match self {
            Refusal::NewConfigNoQuorum => "NewConfigNoQuorum",
            Refusal::ReconfigInProgress => "ReconfigInProgress",
            Refusal::BadVersion => "BadVersion",
            Refusal::BadArguments => "BadArguments",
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
    /// Reads what stands behind `reconfig`.
    ///
    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Result<Change, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let (from, words) = match words[..] {
            ["-v", version, ref rest @ ..] => (Some(zxid(version).ok_or_else(usage)?), rest),
            _ => (None, &words[..]),
        };
        let step = |pair: &[&str]| {
            let id = server(pair.get(1).copied().unwrap_or_default())?;
            match pair[0] {
                "add" => Ok(Step::Add(id)),
                "observe" => Ok(Step::Observe(id)),
                "remove" => Ok(Step::Remove(id)),
                other => Err(text!("unknown reconfig action `{other}`: {usage}", usage = usage())),
            }
        };
        let steps: Vec<Step> = words.chunks(2).map(step).collect::<Result<_, Text>>()?;
        if steps.is_empty() { Err(usage()) } else { Ok(Change { steps, from }) }
    }

    /// One that a workload asks for.
    pub fn drawn(bits: u64) -> Change {
        let id = |bits| NodeId(below(bits, 5) as u16);
        let mut steps = vec![if bits & 1 == 0 { Step::Add(id(bits)) } else { Step::Remove(id(bits)) }];
        if bits & 2 == 0 {
            steps.push(Step::Remove(id(bits.rotate_left(16))));
        }
        Change { steps, from: None }
    }

    pub fn servers(&self) -> impl Iterator<Item = NodeId> {
        self.steps.iter().map(|(Step::Add(id) | Step::Observe(id) | Step::Remove(id))| *id)
    }
}

fn zxid(text: &str) -> Option<Zxid> {
    let (epoch, counter) = text.split_once(':')?;
    Some(Zxid::new(epoch.parse().ok()?, counter.parse().ok()?))
}

/// Servers come first in the roster, so that a name tells the place.
///
/// # Errors
/// A sentence that says how servers are named.
pub fn server(name: &str) -> Result<NodeId, Text> {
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
                Step::Add(id) => ("add", id),
                Step::Observe(id) => ("observe", id),
                Step::Remove(id) => ("remove", id),
            };
            write!(f, " {word} n{}", id.0 + 1)?;
        }
        Ok(())
    }
}
