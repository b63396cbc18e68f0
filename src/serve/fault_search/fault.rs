//! A fault that is aimed at one request: its spelling, its description and its script lines.

use std::fmt;
use std::str::FromStr;

use sim::Span;

use crate::{Trigger, WATCH_EVENT};

/// Starts the script line that announces a fault.
pub const CAPTION_START: &str = "say \"Fault: ";

/// The time for a reply that has reached its external client to be written to the real socket.
const REPLY_WRITE_TIME: Span = Span::millis(20);
const MAX_DURATION: Span = Span::seconds(1_000_000);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum FaultKind {
    /// The connection is reset after the member has served the request.
    LoseReply,
    /// The leader crashes while the request is on its way.
    CrashBefore,
    /// The leader crashes while the reply is on its way.
    CrashAfter,
    /// The client gets the reply, and is then isolated until its sessions and leases have expired.
    Expire,
    /// The client is isolated while the request is on its way.
    Isolate,
    /// The connection is reset before the request reaches the member.
    LoseRequest,
    /// The connection is reset while a watch event is on its way.
    LoseEvent,
    /// The member that the request is on its way to crashes.
    CrashMember,
    /// The member that the request is on its way to is cut off from the other members, but not from clients.
    IsolateMember,
    /// The same for a named member, which therefore misses the write.
    Lag,
}

impl FaultKind {
    /// In the order in which they are tried.
    pub const ALL: [FaultKind; 10] = [
        FaultKind::LoseReply,
        FaultKind::LoseEvent,
        FaultKind::CrashBefore,
        FaultKind::CrashAfter,
        FaultKind::Expire,
        FaultKind::Isolate,
        FaultKind::LoseRequest,
        FaultKind::Lag,
        FaultKind::CrashMember,
        FaultKind::IsolateMember,
    ];

    pub fn name(self) -> &'static str {
        match self {
            FaultKind::LoseReply => "lose-reply",
            FaultKind::CrashBefore => "crash-before",
            FaultKind::CrashAfter => "crash-after",
            FaultKind::Expire => "expire",
            FaultKind::Isolate => "isolate",
            FaultKind::LoseRequest => "lose-request",
            FaultKind::LoseEvent => "lose-event",
            FaultKind::CrashMember => "crash-member",
            FaultKind::IsolateMember => "isolate-member",
            FaultKind::Lag => "lag",
        }
    }

    /// Whether the fault is injected when the member sends its reply, as opposed to when the client sends the request.
    pub fn waits_for_reply(self) -> bool {
        matches!(self, FaultKind::LoseReply | FaultKind::CrashAfter | FaultKind::Expire)
    }

    fn has_duration(self) -> bool {
        !matches!(self, FaultKind::LoseReply | FaultKind::LoseRequest | FaultKind::LoseEvent)
    }

    fn usage(self) -> String {
        let operation = if self == FaultKind::LoseEvent { WATCH_EVENT } else { "create" };
        let member = if self == FaultKind::Lag { " on n3" } else { "" };
        let duration = if self.has_duration() { " for 5s" } else { "" };
        format!("expected a fault such as `{} c1 {operation} /lock/* #2{member}{duration}`", self.name())
    }
}

impl FromStr for FaultKind {
    type Err = String;

    fn from_str(name: &str) -> Result<FaultKind, String> {
        FaultKind::ALL.into_iter().find(|kind| kind.name() == name).ok_or_else(|| {
            format!("unknown fault `{name}`; available: {}", FaultKind::ALL.map(FaultKind::name).join(", "))
        })
    }
}

/// Displayed and parsed as `KIND CLIENT REQUEST #N [on MEMBER] [for TIME]`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fault {
    pub kind: FaultKind,
    pub trigger: Trigger,
    /// The member that lags; `None` for the other kinds.
    pub member: Option<String>,
    /// The time until the restart or the end of the isolation; zero for a lost message.
    pub duration: Span,
}

/// The state of the cluster when a fault is injected.
pub struct Site<'a> {
    /// The external client that carries the request.
    pub relay: &'a str,
    /// The member that the request was sent to.
    pub member: &'a str,
    /// All members.
    pub members: &'a [&'a str],
    pub leader: Option<&'a str>,
    /// The time until the reply arrives, if it is on its way.
    pub reply_delay: Span,
}

impl Fault {
    /// A clause such as "the reply to c1's 2nd `create /lock/*` was lost".
    pub fn description(&self) -> String {
        let Fault { kind, trigger: Trigger { client, pattern, nth }, member, duration } = self;
        let own_request = format!("{} `{pattern}`", ordinal(*nth));
        let request = format!("{client}'s {own_request}");
        match kind {
            FaultKind::LoseReply => format!("the reply to {request} was lost"),
            FaultKind::LoseRequest => format!("{request} was lost before it reached the server"),
            FaultKind::LoseEvent => format!("{client}'s watch broke, and its {own_request} was lost"),
            FaultKind::CrashMember => format!("{client}'s server crashed just before its {own_request}"),
            FaultKind::IsolateMember => {
                format!("{client}'s server was cut off from its peers for {duration} during its {own_request}")
            }
            FaultKind::Lag => {
                let member = member.as_deref().unwrap_or_default();
                format!("{member} lagged behind its peers for {duration}, starting with {request}")
            }
            FaultKind::CrashBefore => format!("the leader crashed just before {request}"),
            FaultKind::CrashAfter => format!("the leader crashed just after {request}"),
            FaultKind::Isolate => format!("{client} was isolated for {duration} during its {own_request}"),
            FaultKind::Expire => format!(
                "{client} was isolated for {duration} after its {own_request}, long enough for its session or lease \
                 to expire"
            ),
        }
    }

    /// The script lines that inject and later heal the fault. `None` if it needs a leader or a peer and there is none.
    pub fn script(&self, site: &Site<'_>) -> Option<String> {
        let (client, duration) = (&self.trigger.client, self.duration);
        let isolation = format!("isolate {client}\nrun {duration}\nrejoin {client}");
        let crash = |member: &str| format!("crash {member}\nrun {duration}\nrestart {member}");

        let lines = match self.kind {
            FaultKind::LoseReply | FaultKind::LoseRequest | FaultKind::LoseEvent => {
                format!("reset {} {}", site.relay, site.member)
            }
            FaultKind::CrashBefore | FaultKind::CrashAfter => crash(site.leader?),
            FaultKind::CrashMember => crash(site.member),
            FaultKind::IsolateMember | FaultKind::Lag => {
                let member = self.member.as_deref().unwrap_or(site.member);
                let peers: Vec<&str> = site.members.iter().copied().filter(|peer| *peer != member).collect();
                let sides = (!peers.is_empty()).then(|| format!("{member} | {}", peers.join(" ")))?;
                format!("partition {sides}\nrun {duration}\nheal {sides}")
            }
            FaultKind::Isolate => isolation,
            // The one-way cut lets the reply through, but not the next request.
            FaultKind::Expire => {
                format!("cut {client} -> all\nrun {}\n{isolation}", Span(site.reply_delay.0 + REPLY_WRITE_TIME.0))
            }
        };
        Some(format!("{CAPTION_START}{}\"\n{lines}", self.description()))
    }
}

/// Describes faults that happened in this order, as one clause.
pub fn sentence(faults: &[Fault]) -> String {
    faults.iter().map(Fault::description).collect::<Vec<_>>().join(", and then ")
}

fn ordinal(number: u32) -> String {
    let suffix = match (number % 10, number % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{number}{suffix}")
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Trigger { client, pattern, nth } = &self.trigger;
        write!(f, "{} {client} {pattern} #{nth}", self.kind.name())?;
        if let Some(member) = &self.member {
            write!(f, " on {member}")?;
        }
        if self.kind.has_duration() { write!(f, " for {}", self.duration) } else { Ok(()) }
    }
}

impl FromStr for Fault {
    type Err = String;

    fn from_str(text: &str) -> Result<Fault, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let kind: FaultKind = words.first().copied().unwrap_or_default().parse()?;
        let usage = || kind.usage();

        let (words, duration) = match (&words[1..], kind.has_duration()) {
            ([words @ .., "for", time], true) => (words, Span::parse(time).filter(|time| *time <= MAX_DURATION)),
            (words, has_duration) => (words, (!has_duration).then_some(Span::ZERO)),
        };
        let (words, member) = match (words, kind) {
            ([words @ .., "on", member], FaultKind::Lag) => (words, Some((*member).to_owned())),
            (_, FaultKind::Lag) => return Err(usage()),
            _ => (words, None),
        };

        let [client, pattern @ .., nth] = words else { return Err(usage()) };
        let nth = nth.strip_prefix('#').and_then(|nth| nth.parse().ok()).filter(|nth| *nth > 0).ok_or_else(usage)?;
        if pattern.is_empty() || text.contains(['"', '\\']) {
            return Err(usage());
        }
        let trigger = Trigger { client: (*client).to_owned(), pattern: pattern.join(" "), nth };
        if trigger.is_event() != (kind == FaultKind::LoseEvent) {
            return Err(usage());
        }

        Ok(Fault { kind, trigger, member, duration: duration.ok_or_else(usage)? })
    }
}
