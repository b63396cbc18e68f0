//! The board: a system's own data, shown next to the cluster like an operator's console.
//!
//! A system returns its sections from [`Panels::board`](crate::Panels::board), most important first.

use serde::{Deserialize, Serialize};
use sim::{NodeId, Span, Time};
use text::{Text, text};

use crate::{Epoch, Gauge, LogView, ThreadView};

/// One titled part of the board. Its title identifies it, so put changing values in the note.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    pub title: Text,
    /// A few words to the right of the title: `revision 4`, `as seen by n2`.
    pub note: Text,
    pub body: SectionBody,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SectionBody {
    Table {
        /// The column headers; empty for a list of labels and values.
        columns: Vec<Text>,
        rows: Vec<TableRow>,
        /// Shown while there are no rows: `no keys`.
        placeholder: Text,
    },
    Logs(Vec<ReplicaLog>),
    Ring(HashRing),
    Programs(Vec<ThreadView>),
}

impl Section {
    /// Creates a table, or a tree if rows are [indented](TableRow::indented). Five short columns fit.
    pub fn table(title: impl Into<Text>, columns: &[&'static str], rows: Vec<TableRow>) -> Section {
        let columns = columns.iter().map(|column| Text::from(*column)).collect();
        Section::new(title.into(), SectionBody::Table { columns, rows, placeholder: Text::default() })
    }

    /// Creates one row of cells per log, with equal positions aligned.
    pub fn logs(title: impl Into<Text>, logs: Vec<ReplicaLog>) -> Section {
        Section::new(title.into(), SectionBody::Logs(logs))
    }

    pub fn ring(title: impl Into<Text>, ring: HashRing) -> Section {
        Section::new(title.into(), SectionBody::Ring(ring))
    }

    /// Creates program listings side by side, each with its next line marked.
    pub fn programs(title: impl Into<Text>, threads: Vec<ThreadView>) -> Section {
        Section::new(title.into(), SectionBody::Programs(threads))
    }

    fn new(title: Text, body: SectionBody) -> Section {
        Section { title, note: Text::default(), body }
    }

    #[must_use]
    pub fn with_note(self, note: impl Into<Text>) -> Section {
        Section { note: note.into(), ..self }
    }

    /// Limits a table to `max_rows` rows. If it has more, the last row says how many are left out.
    #[must_use]
    pub fn truncated(mut self, max_rows: usize) -> Section {
        if let SectionBody::Table { rows, .. } = &mut self.body
            && rows.len() > max_rows
        {
            let count = rows.drain(max_rows.saturating_sub(1)..).count();
            rows.push(TableRow::new([Cell::text(text!("{count} more"))]).dimmed_if(true));
        }
        self
    }

    /// Sets the text that a table shows while it has no rows.
    #[must_use]
    pub fn or_else(mut self, text: impl Into<Text>) -> Section {
        if let SectionBody::Table { placeholder, .. } = &mut self.body {
            *placeholder = text.into();
        }
        self
    }
}

/// A row of a table. The first cell is its header. If there are fewer cells than columns, the last one spans the rest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableRow {
    pub cells: Vec<Cell>,
    /// The level in a tree, from 0.
    pub depth: u8,
    pub emphasis: Emphasis,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Emphasis {
    #[default]
    Normal,
    /// The row to look at, such as the lock holder or the balancer's latest choice.
    Highlighted,
    /// Deleted, expired or unreachable.
    Dimmed,
}

impl TableRow {
    pub fn new(cells: impl Into<Vec<Cell>>) -> TableRow {
        TableRow { cells: cells.into(), ..TableRow::default() }
    }

    #[must_use]
    pub fn indented(self, depth: u8) -> TableRow {
        TableRow { depth, ..self }
    }

    #[must_use]
    pub fn highlighted_if(self, condition: bool) -> TableRow {
        if condition { TableRow { emphasis: Emphasis::Highlighted, ..self } } else { self }
    }

    #[must_use]
    pub fn dimmed_if(self, condition: bool) -> TableRow {
        if condition { TableRow { emphasis: Emphasis::Dimmed, ..self } } else { self }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cell {
    #[default]
    Empty,
    /// Translated words.
    Text(Text),
    /// A key, value or id, in monospace and never translated. Long ones are shortened in the middle.
    Code(String),
    /// A right-aligned number.
    Number(i64),
    /// A coloured glyph with a label, which may be empty if the column's meaning is clear.
    Status(Status, Text),
    /// Node names that select their node when clicked. The page marks the leader and nodes that are down or paused.
    Nodes(Vec<NodeId>),
    Epoch(Epoch),
    /// The time left of `span`, as a shrinking bar. Both are in world time.
    Countdown {
        ends_at: Time,
        span: Span,
    },
    /// A strip of the node's health since the start of the run, from the health tracks whose subject is the node's name.
    /// The node was healthy wherever it has none.
    HealthHistory(NodeId),
    /// A load bar, labelled `value/max`. It has a warning colour when it is full.
    Bar {
        value: u32,
        max: u32,
    },
}

impl Cell {
    pub fn text(text: impl Into<Text>) -> Cell {
        Cell::Text(text.into())
    }

    pub fn code(value: impl ToString) -> Cell {
        Cell::Code(value.to_string())
    }

    /// Saturates at `i64::MAX`.
    pub fn number(number: impl TryInto<i64>) -> Cell {
        Cell::Number(number.try_into().unwrap_or(i64::MAX))
    }

    pub fn status(status: Status, label: impl Into<Text>) -> Cell {
        Cell::Status(status, label.into())
    }

    pub fn node(id: NodeId) -> Cell {
        Cell::Nodes(vec![id])
    }

    pub fn nodes(ids: impl IntoIterator<Item = NodeId>) -> Cell {
        Cell::Nodes(ids.into_iter().collect())
    }

    pub fn countdown(gauge: &Gauge) -> Cell {
        Cell::Countdown { ends_at: gauge.ends_at, span: gauge.span }
    }
}

/// A health or result, shown by both colour and glyph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Status {
    /// A green tick: passing, yes, committed.
    Ok,
    /// An amber triangle: suspect, stale, in doubt.
    Warning,
    /// A red cross: critical, no, aborted.
    Critical,
    /// A hollow circle: starting, waiting, not voted yet.
    Pending,
    /// A grey dash: absent, left, unknown.
    Absent,
}

/// One server's log. The page adds the node's role, epoch and health.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaLog {
    pub node: NodeId,
    /// The newest eight or so cells are shown. Labels of up to four characters fit best.
    pub log: LogView,
    /// One or two labelled positions: `commit` 4, `applied` 3.
    pub positions: Vec<(Text, String)>,
}

/// A consistent-hashing ring. Positions are fractions of a full turn, in units of 1/65,536, clockwise from the top.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HashRing {
    /// The virtual nodes, sorted by position. Each owns the arc that ends at it.
    pub points: Vec<(u16, NodeId)>,
    /// The positions of keys, drawn as dots.
    pub keys: Vec<u16>,
    /// A key to point at, such as the latest request's, with its name.
    pub current: Option<(u16, String)>,
}
