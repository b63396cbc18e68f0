//! Names requests so that they can be recognised in another run.

use sim::{Span, Time};

/// The operation under which a watch event is logged.
pub const WATCH_EVENT: &str = "event";

/// A longer path segment that has a digit is taken to be generated.
const MAX_LITERAL_SEGMENT: usize = 8;
const MAX_SEGMENT: usize = 40;
const MAX_SEGMENTS: usize = 8;

/// A request of the application, or a watch event that was sent to it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Request {
    /// The application's node, such as `c1`.
    pub client: String,
    /// The other end of the connection.
    pub member: String,
    pub sent_at: Time,
    pub operation: String,
    /// The operation and its masked key, such as `create /lock/*`.
    pub label: String,
    pub is_write: bool,
    /// If the request opens a session or a lease: the silence after which that has certainly expired.
    pub expires_after: Option<Span>,
}

impl Request {
    /// A read. `key` is empty if the operation has none.
    pub fn new(client: &str, operation: &str, key: &str) -> Request {
        let label = if key.is_empty() { operation.to_owned() } else { format!("{operation} {}", mask(key)) };
        Request { client: client.into(), operation: operation.into(), label, ..Request::default() }
    }

    pub fn is_event(&self) -> bool {
        self.operation == WATCH_EVENT
    }
}

/// Replaces by `*` the path segments that probably differ between runs (ids, UUIDs, sequence numbers), and those that
/// would need quotes.
fn mask(key: &str) -> String {
    let is_masked = |segment: &str| {
        let is_generated = segment.contains(|char: char| char.is_ascii_digit())
            && (segment.len() > MAX_LITERAL_SEGMENT || segment.chars().all(|char| char.is_ascii_hexdigit()));
        let is_plain = segment.chars().all(|char| char.is_alphanumeric() || "-_.:@=+,".contains(char));
        is_generated || !is_plain || segment.len() > MAX_SEGMENT
    };
    let segments = key.splitn(MAX_SEGMENTS, '/').map(|segment| if is_masked(segment) { "*" } else { segment });
    segments.collect::<Vec<_>>().join("/")
}

/// Selects one request of a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Trigger {
    pub client: String,
    /// A request's label, or an operation alone, which matches any key.
    pub pattern: String,
    /// Counts the client's matching requests, from 1.
    pub nth: u32,
}

impl Trigger {
    pub fn is_event(&self) -> bool {
        self.pattern.split(' ').next() == Some(WATCH_EVENT)
    }
}

/// Finds a trigger's request among those of a run.
#[derive(Debug, Default)]
pub struct TriggerCounter(u32);

impl TriggerCounter {
    /// Counts the next request, and returns whether it is the trigger's.
    pub fn is_due(&mut self, trigger: &Trigger, request: &Request) -> bool {
        let is_match =
            request.client == trigger.client && [&request.label, &request.operation].contains(&&trigger.pattern);
        self.0 = self.0.saturating_add(is_match.into());
        is_match && self.0 == trigger.nth
    }
}
