//! The size and the sections of a node's card. Lengths are in pixels at scale 1.

use describe::NodeKind;
use worker_api::stage_plan::CardPlan;

use super::geometry::{Area, Point, point};

/// Further threads appear only on the board and in the inspector.
const MAX_THREADS: usize = 4;

/// The dimensions of one size of card.
#[derive(Debug, PartialEq)]
pub struct Metrics {
    pub width: f64,
    pub padding: f64,
    pub header: f64,
    /// The radius of the shape around the node's name.
    pub emblem: f64,
    pub font: f64,
    pub row: f64,
    pub strip: f64,
    pub max_data_rows: usize,
    pub operation_rows: usize,
    /// A thread's name and state, and then its program.
    pub thread_rows: usize,
    /// The smallest space between two cards that have a link.
    pub gap: Point,
    /// The size of an instance's row, and the length of the links that lead to it.
    pub instance_row: Point,
    pub call_gap: f64,
}

impl Metrics {
    /// The space between neighbours that have no link. It leaves room for a crown or a badge on a card's upper edge.
    pub fn spacing(&self) -> Point {
        point(self.gap.x * 0.6, self.gap.y * 0.7)
    }

    /// The space between the rows of two instances.
    pub fn row_gap(&self) -> f64 {
        self.instance_row.y * 0.24
    }

    pub fn zone_padding(&self) -> f64 {
        self.gap.y * 0.35
    }
}

pub static FULL: Metrics = Metrics {
    width: 172.0,
    padding: 9.0,
    header: 50.0,
    emblem: 16.0,
    font: 13.0,
    row: 19.0,
    strip: 23.0,
    max_data_rows: 3,
    operation_rows: 2,
    thread_rows: 7,
    gap: point(64.0, 40.0),
    instance_row: point(370.0, 42.0),
    call_gap: 210.0,
};

/// For phones, figures and crowded stages.
pub static COMPACT: Metrics = Metrics {
    width: 116.0,
    padding: 5.0,
    header: 35.0,
    emblem: 11.5,
    font: 11.0,
    row: 15.0,
    strip: 17.0,
    max_data_rows: 2,
    operation_rows: 1,
    thread_rows: 6,
    gap: point(24.0, 28.0),
    instance_row: point(196.0, 26.0),
    call_gap: 70.0,
};

/// For a stage that lacks only height, as on a laptop.
pub static LOW: Metrics =
    Metrics { width: 156.0, gap: point(56.0, 28.0), instance_row: point(330.0, 21.0), call_gap: 170.0, ..COMPACT };

/// The sections that the cards of one node kind need.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Content {
    data: usize,
    has_operations: bool,
    /// A log, a resource's writes or a load.
    has_strip: bool,
    threads: usize,
    form: Form,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Form {
    #[default]
    Plain,
    /// A caller or a database, which leaves the width to the instances.
    Narrow,
    /// An instance as one row, with its queue and its workers.
    Row,
}

impl Content {
    /// A replica or a resource has a row for data even if the plan has none, because the user may write to it.
    pub fn of(kind: NodeKind, cards: impl Iterator<Item = CardPlan>, has_calls: bool) -> Content {
        let form = match kind {
            NodeKind::Instance if has_calls => return Content { form: Form::Row, ..Content::default() },
            NodeKind::Client | NodeKind::Resource if has_calls => Form::Narrow,
            _ => Form::Plain,
        };

        let mut all = Content { has_operations: kind == NodeKind::Client, form, ..Content::default() };
        for card in cards {
            let stores_data = kind == NodeKind::Resource && !has_calls || kind == NodeKind::Server && card.has_log;
            all.data = all.data.max(card.data).max(usize::from(stores_data));
            all.has_strip |= card.has_log || card.has_activity || kind == NodeKind::Instance;
            all.threads = all.threads.max(card.threads.min(MAX_THREADS));
        }
        all
    }
}

/// A rectangle with a node's name, role and data.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Card {
    pub metrics: &'static Metrics,
    content: Content,
}

/// The sections of a card on the stage, from the top. Those below the header exclude the padding, and may be empty.
pub struct Sections {
    pub metrics: &'static Metrics,
    pub scale: f64,
    pub header: Area,
    pub data: Rows,
    pub operations: Rows,
    pub strip: Area,
    pub threads: Area,
    pub thread_count: usize,
}

/// Lines of equal height.
#[derive(Clone, Copy)]
pub struct Rows {
    first: Area,
    pub count: usize,
}

impl Sections {
    /// Gives the first of several rows for operations to a client's data, if the card has no row for that.
    pub fn fitted_to(mut self, data_count: usize) -> Sections {
        if data_count > 0 && self.data.count == 0 && self.operations.count > 1 {
            let first = self.operations.first;
            self.data = Rows { first, count: 1 };
            self.operations = Rows { first: first.moved(point(0.0, first.h)), count: self.operations.count - 1 };
        }
        self
    }
}

impl Rows {
    pub fn iter(self) -> impl Iterator<Item = Area> {
        (0..self.count).map(move |index| self.first.moved(point(0.0, self.first.h * index as f64)))
    }
}

impl Card {
    pub fn new(metrics: &'static Metrics, content: Content) -> Card {
        Card { metrics, content }
    }

    pub fn is_row(&self) -> bool {
        self.content.form == Form::Row
    }

    /// The space between it and a wall around it.
    pub fn enclosure_padding(&self) -> f64 {
        if self.is_row() { self.metrics.row_gap() / 2.0 } else { self.metrics.gap.y * 0.24 }
    }

    fn data_rows(&self) -> usize {
        self.content.data.min(self.metrics.max_data_rows)
    }

    fn operation_rows(&self) -> usize {
        match self.content.form {
            _ if !self.content.has_operations => 0,
            Form::Plain => self.metrics.operation_rows,
            Form::Narrow | Form::Row => 1,
        }
    }

    /// The heights of the data, the operations, the strip and the threads.
    fn heights(&self) -> [f64; 4] {
        let Metrics { row, strip, thread_rows, .. } = *self.metrics;
        [
            row * self.data_rows() as f64,
            row * self.operation_rows() as f64,
            if self.content.has_strip { strip } else { 0.0 },
            if self.content.threads > 0 { row * (thread_rows as f64 + 0.6) } else { 0.0 },
        ]
    }

    pub fn size(&self) -> Point {
        let Metrics { width, header, padding, .. } = *self.metrics;
        let body: f64 = self.heights().iter().sum();
        let foot = if body > 0.0 { padding } else { 0.0 };
        match self.content.form {
            Form::Plain => point(width * self.content.threads.max(1) as f64, header + body + foot),
            Form::Narrow => point(width * 0.88, header + body + foot),
            Form::Row => self.metrics.instance_row,
        }
    }

    /// Divides `area`, which is this card at some scale.
    pub fn sections(&self, area: Area) -> Sections {
        let (metrics, scale) = (self.metrics, area.w / self.size().x);
        let header = Area { h: metrics.header * scale, ..area };
        let mut y = area.y + header.h;
        let [data, operations, strip, threads] = self.heights().map(|height| {
            let padding = metrics.padding * scale;
            let section = Area { x: area.x + padding, y, w: area.w - 2.0 * padding, h: height * scale };
            y += section.h;
            section
        });
        let rows = |section: Area, count| Rows { first: Area { h: metrics.row * scale, ..section }, count };
        Sections {
            metrics,
            scale,
            header,
            data: rows(data, self.data_rows()),
            operations: rows(operations, self.operation_rows()),
            strip,
            threads,
            thread_count: self.content.threads,
        }
    }
}
