//! Filters for the event list.

use ui_strings::Strings;
use worker_api::{TraceKind, TraceLine};

use super::TraceCache;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraceFilter {
    pub text: String,
    pub node: Option<u16>,
    pub category: EventCategory,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EventCategory {
    /// Everything except routine traffic, timers, and the start of disk writes and syncs.
    #[default]
    Interesting,
    All,
    Messages,
    Timers,
    Disk,
    Clients,
    Notes,
    Faults,
}

impl EventCategory {
    pub const ALL: [EventCategory; 8] = [
        EventCategory::Interesting,
        EventCategory::All,
        EventCategory::Messages,
        EventCategory::Timers,
        EventCategory::Disk,
        EventCategory::Clients,
        EventCategory::Notes,
        EventCategory::Faults,
    ];

    fn contains(self, entry: &TraceLine) -> bool {
        match self {
            EventCategory::All => true,
            EventCategory::Interesting => {
                !entry.is_routine && !matches!(entry.kind, TraceKind::Fire | TraceKind::Write | TraceKind::Sync)
            }
            EventCategory::Messages => entry.kind.is_message(),
            EventCategory::Timers => entry.kind == TraceKind::Fire,
            EventCategory::Disk => matches!(entry.kind, TraceKind::Write | TraceKind::Sync | TraceKind::Durable),
            EventCategory::Clients => matches!(entry.kind, TraceKind::Offer | TraceKind::Invoke | TraceKind::Complete),
            EventCategory::Notes => {
                matches!(entry.kind, TraceKind::Mark | TraceKind::Note | TraceKind::Output | TraceKind::AssertionFailed)
            }
            EventCategory::Faults => matches!(
                entry.kind,
                TraceKind::Fault
                    | TraceKind::Crash
                    | TraceKind::Pause
                    | TraceKind::Resume
                    | TraceKind::Boot
                    | TraceKind::Disconnect
                    | TraceKind::Connect
                    | TraceKind::Drop
            ),
        }
    }
}

impl TraceFilter {
    /// Returns the numbers of the matching entries, ascending. `node_names` is indexed by node id.
    pub fn apply(&self, trace: &TraceCache, node_names: &[String], strings: &Strings) -> Vec<u32> {
        let text = self.text.trim().to_lowercase();
        let is_match = |entry: &&TraceLine| {
            self.category.contains(entry)
                && self.node.is_none_or(|node| entry.node.0 == node)
                && (text.is_empty() || matches_text(trace, entry, node_names, strings, &text))
        };
        trace.entries().iter().filter(is_match).map(|entry| entry.number).collect()
    }
}

/// Whether each word of `text` occurs in the entry's line or equals its node's name.
fn matches_text(trace: &TraceCache, entry: &TraceLine, node_names: &[String], strings: &Strings, text: &str) -> bool {
    let name = node_names.get(usize::from(entry.node.0));
    let line =
        format!("{} {} {}", strings.event_name(entry.kind), trace.message_name(entry).unwrap_or_default(), entry.text);
    let line = line.to_lowercase();
    text.split_whitespace().all(|word| line.contains(word) || name.is_some_and(|name| name == word))
}

#[cfg(test)]
mod tests {
    use describe::{NodeId, Time};
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::frame::Position;
    use worker_api::{TimelineView, TraceChunk};

    use super::*;

    fn trace() -> TraceCache {
        let line = |number: u32, node: u16, kind, is_routine, text: &str| TraceLine {
            number,
            cause: 0,
            at: Position { time: Time(u64::from(number)), seq: 1 },
            node: NodeId(node),
            kind,
            subtype: 0,
            detail: 0,
            bytes: 0,
            is_routine,
            text: text.to_owned().into(),
            operation: None,
        };
        let mut trace = TraceCache::default();
        trace.sync(&TimelineView { revision: 1, ..TimelineView::default() }, Position::default());
        trace.append(TraceChunk {
            revision: 1,
            entries: vec![
                line(1, 0, TraceKind::Send, false, "to n2 put x"),
                line(2, 0, TraceKind::Send, true, "to n2 are you there"),
                line(3, 1, TraceKind::Deliver, false, "from n1 put x"),
                line(4, 1, TraceKind::Fire, false, "tick"),
                line(5, 1, TraceKind::Crash, false, ""),
            ],
            has_more: false,
            message_names: vec!["APPEND".into()],
        });
        trace
    }

    #[wasm_bindgen_test]
    fn text_node_and_category_filters_combine() {
        let node_names = ["n1".to_string(), "n2".into()];
        let pass = |text: &str, node, category| {
            TraceFilter { text: text.into(), node, category }.apply(&trace(), &node_names, &EN)
        };
        assert_eq!(pass("", None, EventCategory::Interesting), [1, 3, 5]);
        assert_eq!(pass("", None, EventCategory::All).len(), 5);
        assert_eq!(pass("append", None, EventCategory::All), [1, 2, 3]);
        assert_eq!(pass("PUT X", Some(1), EventCategory::Messages), [3]);
        assert_eq!(pass("n2", None, EventCategory::Faults), [5]);
        assert_eq!(pass("deliver append", None, EventCategory::All), [3], "as the line reads");
        assert_eq!(pass("append n1", None, EventCategory::All), [1, 2, 3], "n1 sent or is named");
        assert_eq!(pass("no such words", None, EventCategory::All), [0; 0]);
    }
}
