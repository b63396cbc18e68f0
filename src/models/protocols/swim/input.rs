//! Commands, and the operations that the history records.

use std::fmt::{self, Display, Formatter};

use sim::NodeId;
use sim::random::below;
use text::{Text, text};

use super::message::EventName;

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Input {
    /// Counts the members by status.
    Members,
    /// Broadcasts a user event.
    Event(EventName),
    Leave,
    /// Rejoins after a leave.
    Join,
    /// Broadcasts a leave intent on behalf of a member.
    ForceLeave(NodeId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Operation {
    Members,
    Event(EventName),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Response {
    Members { alive: u32, failed: u32, left: u32 },
    Sent,
}

pub const WORKLOADS: &[(&str, &str)] =
    &[("members", "Lists the members known to the agent"), ("events", "Broadcasts a user event")];

pub const COMMANDS: &[(&str, &str)] = &[
    ("n1 members", "Count the alive, failed and left members known to the agent"),
    ("n1 event deploy", "Broadcast a user event to all agents"),
    ("n1 leave", "Leave the cluster gracefully"),
    ("n1 join", "Rejoin the cluster after leaving"),
    ("n1 force-leave n3", "Mark a failed member as left"),
];

const EVENTS: [&str; 4] = ["deploy", "reload", "flush", "rotate"];

pub fn workload(kind: &str, bits: u64) -> Option<Input> {
    match kind {
        "members" => Some(Input::Members),
        "events" => EventName::new(EVENTS[below(bits, EVENTS.len() as u64) as usize]).map(Input::Event),
        _ => None,
    }
}

impl Input {
    /// Parses a script command.
    ///
    /// # Errors
    /// Returns a diagnostic that lists the valid commands.
    pub fn parse(text: &str) -> Result<Input, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        match words[..] {
            ["members"] => Ok(Input::Members),
            ["event", name] => EventName::new(name).map(Input::Event).ok_or_else(|| {
                text!("invalid event name `{name}`: use up to 8 letters, digits or hyphens, such as `deploy`")
            }),
            ["leave"] => Ok(Input::Leave),
            ["join"] => Ok(Input::Join),
            ["force-leave", agent] => {
                let number = agent.strip_prefix('n').and_then(|number| number.parse::<u16>().ok());
                let number = number.filter(|number| *number > 0);
                let about =
                    number.ok_or_else(|| text!("invalid agent name `{agent}`: expected a name such as `n3`"))?;
                Ok(Input::ForceLeave(NodeId(about - 1)))
            }
            _ => Err(text!(
                "unknown command `{text}`: expected `members`, `event deploy`, `leave`, `join` or `force-leave n3`"
            )),
        }
    }
}

impl Display for Input {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Input::Members => f.write_str("members"),
            Input::Event(name) => write!(f, "event {name}"),
            Input::Leave => f.write_str("leave"),
            Input::Join => f.write_str("join"),
            Input::ForceLeave(about) => write!(f, "force-leave n{}", about.0 + 1),
        }
    }
}

impl Display for Operation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Members => f.write_str("members"),
            Operation::Event(name) => write!(f, "event {name}"),
        }
    }
}

impl Response {
    /// The response as it is shown to the user.
    pub fn text(&self) -> Text {
        match *self {
            Response::Members { alive, failed, left } => text!("{alive} alive, {failed} failed, {left} left"),
            Response::Sent => text!("sent"),
        }
    }
}

impl Display for Response {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}
