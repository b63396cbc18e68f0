//! The words about a node: its role, what else there is to say, and on a large screen its positions, its tally or its disk.

use describe::{Badge, CellState, LogView, NodeKind, NodeView, RoleStyle, Span, Tally, Time};
use worker_api::frame::{Health, NodeFrame};

use super::tally::{draw_tally, figures, given, tally_size};
use crate::stage::brush::{Align, Brush};
use crate::stage::font::Font;
use crate::stage::place::geometry::{Area, Point, Segment, point};
use crate::stage::place::layout::{Layout, Screen};
use crate::stage::place::stations::Pattern;
use crate::words::digits::span_text;
use crate::words::terms::Names;
use crate::words::{Words, fill};

pub struct LabelLook {
    pub selected: bool,
    /// Virtual microseconds for a second of screen; none pass while paused.
    pub rate: f64,
    pub words: &'static Words,
    /// How much is left out, so that everybody's words have room: nothing, up to [`BRIEFEST`].
    pub brief: u8,
}

/// Then the role alone is left.
pub const BRIEFEST: u8 = 4;

impl LabelLook {
    /// Of what is selected all is told beside the stage: it gives way first.
    fn says(&self, row: &Row) -> bool {
        let most = if self.selected && self.brief > 0 { 0 } else { BRIEFEST - 1 - self.brief.saturating_sub(1) };
        row.rank() <= most
    }
}

/// What is written about one node, measured.
pub struct Block<'a> {
    /// The part that it plays, as the glossary has it.
    part: &'a str,
    rows: Vec<Row<'a>>,
    pub size: Point,
    /// A timer in words below it, which comes and goes and moves nothing else.
    timer: Option<String>,
    down: bool,
}

enum Row<'a> {
    Role(String),
    Detail(&'a str),
    Positions(&'a NodeFrame),
    /// With its figures in words.
    Tally(&'a Tally, String),
    Disk(&'a LogView),
    Timer(String),
}

/// What stands on the screen for less than so many seconds is no reading matter.
const LEGIBLE: f64 = 0.5;
const LINE: f64 = 19.0;
/// Cells of a disk that are drawn beside a node that is down: its newest.
const DISK_CELLS: usize = 2;

/// What there is to say about a node; none where its glyph says it all.
pub fn block<'a>(
    brush: &Brush,
    layout: &Layout,
    node: &'a NodeFrame,
    now: Time,
    look: &LabelLook,
) -> Option<Block<'a>> {
    let view = &node.view;
    let down = node.health.is_down();
    // Of servers the rim says that they follow; of whoever plays another part only words do.
    let plain = node.kind == NodeKind::Server
        && layout.has_several_servers()
        && view.role_style == RoleStyle::Follower
        && node.health == Health::Up
        && view.threads.is_empty();
    let unlabelled = match node.kind {
        NodeKind::Client | NodeKind::Instance if layout.pattern == Pattern::Service => {
            !look.selected && !layout.has_few(node.kind)
        }
        NodeKind::Client => layout.pattern != Pattern::Columns || layout.compact,
        _ => false,
    };
    let clock = clock_words(node).filter(|_| !layout.compact);
    if (unlabelled && clock.is_none()) || (layout.compact && plain && !look.selected) {
        return None;
    }
    let projected = layout.screen == Screen::Projector;
    let crowded = layout.has_many() && !look.selected;
    let role = view.badge.as_ref().map_or_else(|| role_words(node, look.words), |emblem| emblem_words(emblem, now));
    let detail = view.badge.as_ref().map_or(&view.detail, |emblem| &emblem.detail);
    let detail = (!detail.is_empty() && node.health == Health::Up).then_some(detail.as_str());
    let mut rows = Vec::new();
    if layout.compact {
        // On a phone a dotted rim says that it looks, and there is room for one line.
        match detail {
            Some(detail) if view.is_voting() || matches!(view.role_style, RoleStyle::Joining(_)) => {
                rows.push(Row::Detail(detail));
            }
            _ => rows.push(Row::Role(role)),
        }
    } else if !unlabelled {
        // Of a caller among instances it is said how much it calls.
        let is_caller = node.kind == NodeKind::Client && layout.pattern == Pattern::Service && detail.is_some();
        rows.extend((!is_caller).then_some(Row::Role(role)));
        // Where many vote, needles and petals say for whom, and the arc that it waits.
        rows.extend(detail.filter(|_| !crowded || !view.is_voting()).map(Row::Detail));
        match (&view.log, view.is_voting()) {
            (Some(lane), _) if down && !lane.cells.is_empty() => rows.push(Row::Disk(lane)),
            (_, true) => {
                rows.extend(
                    view.tallies
                        .first()
                        .filter(|tally| given(tally) > 1)
                        .map(|tally| Row::Tally(tally, figures(tally, look.words))),
                );
                rows.extend((has_positions(view) && !crowded && !projected).then_some(Row::Positions(node)));
            }
            // On a projector the logs stand beside the stage.
            _ if projected => {}
            _ if has_positions(view) => rows.push(Row::Positions(node)),
            _ => {}
        }
    }
    rows.extend(clock.map(Row::Timer));
    let mut timer = timer_words(node, now, look).filter(|_| !layout.compact && !down);
    if look.selected || view.is_voting() {
        // It stays for a while.
        rows.extend(timer.take().filter(|_| !crowded).map(Row::Timer));
    }
    rows.retain(|row| look.says(row));
    let sizes: Vec<Point> = rows.iter().map(|row| row.size(brush, layout)).collect();
    let size =
        point(sizes.iter().map(|size| size.x).fold(0.0, f64::max).ceil(), sizes.iter().map(|size| size.y).sum::<f64>());
    Some(Block { part: &view.role, rows, size, timer: timer.filter(|_| look.brief < 2), down })
}

/// Whether its positions stand beside it; of one that votes only if it has a history, which is what votes go by.
pub fn has_positions(view: &NodeView) -> bool {
    let has_history = || view.log.as_ref().is_some_and(|lane| !lane.cells.is_empty());
    (view.last.is_some() || view.committed.is_some()) && (!view.is_voting() || has_history())
}

pub fn draw_block(brush: &Brush, layout: &Layout, block: &Block, area: Area, align: Align) {
    let palette = brush.palette;
    let x = match align {
        Align::Left => area.x,
        Align::Right => area.x + area.w,
        Align::Middle => area.x + area.w / 2.0,
    };
    let mut top = area.y;
    for row in &block.rows {
        let size = row.size(brush, layout);
        let left = match align {
            Align::Left => x,
            Align::Right => x - size.x,
            Align::Middle => x - size.x / 2.0,
        };
        let base = top + 14.0;
        match row {
            Row::Role(text) => {
                let colour = if block.down { &palette.ink3 } else { &palette.ink };
                brush.text_over(text, point(x, base), role_font(brush, layout), colour, align);
            }
            Row::Detail(text) => brush.text_over(text, point(x, base), detail_font(brush), &palette.ink2, align),
            Row::Positions(node) => draw_positions(brush, node, point(left, base)),
            Row::Tally(tally, figures) => draw_tally(brush, tally, figures, point(left, top + size.y / 2.0)),
            Row::Disk(lane) => draw_disk(brush, lane, point(left, top + size.y / 2.0)),
            Row::Timer(text) => brush.text_over(text, point(x, base), detail_font(brush), &palette.ink3, align),
        }
        top += size.y;
    }
    if let Some(timer) = &block.timer {
        let below = top + LINE < layout.height;
        let y = if below { top + 13.0 } else { area.y - 6.0 };
        // It never leaves the stage.
        let room = layout.width - 8.0 - brush.measure(timer, detail_font(brush));
        let x = if align == Align::Left { x.min(room) } else { x };
        brush.text_over(timer, point(x, y), detail_font(brush), &palette.ink3, align);
    }
}

fn role_font(brush: &Brush, layout: &Layout) -> Font {
    brush.palette.sans(500, if layout.compact { 12.0 } else { 13.0 })
}

fn detail_font(brush: &Brush) -> Font {
    brush.palette.sans(400, 12.0)
}

/// Words in the picture, and where they stand.
#[derive(Clone, Debug, PartialEq)]
pub struct Written {
    pub text: String,
    /// The part that its node plays, where it speaks of that.
    part: String,
    pub area: Area,
}

impl Written {
    /// What the glossary says of it.
    pub fn meaning(&self, names: &Names) -> Option<String> {
        names.explain(&self.text).or_else(|| names.explain(&self.part))
    }
}

/// The lines of a block that are words.
pub fn written(brush: &Brush, layout: &Layout, block: &Block, area: Area, align: Align) -> Vec<Written> {
    let mut top = area.y;
    let mut lines = Vec::new();
    for row in &block.rows {
        let Point { x: w, y: h } = row.size(brush, layout);
        let x = match align {
            Align::Left => area.x,
            Align::Right => area.x + area.w - w,
            Align::Middle => area.x + (area.w - w) / 2.0,
        };
        let text = match row {
            Row::Role(text) => Some((text.as_str(), block.part)),
            Row::Detail(text) => Some((*text, "")),
            _ => None,
        };
        let area = Area { x, y: top, w, h };
        lines.extend(text.map(|(text, part)| Written { text: text.to_owned(), part: part.to_owned(), area }));
        top += h;
    }
    lines
}

/// Dots under what the glossary explains.
pub fn mark_terms(brush: &Brush, lines: &[Written], names: &Names) {
    brush.dash(&[1.0, 2.5]);
    for Written { area, .. } in lines.iter().filter(|line| line.meaning(names).is_some()) {
        let y = area.y + 17.5;
        let line = Segment { a: point(area.x, y), b: point(area.x + area.w, y) };
        brush.line(line, &brush.palette.ink4, 1.0);
    }
    brush.solid();
}

impl Row<'_> {
    /// Which gives way first: the greater.
    fn rank(&self) -> u8 {
        match self {
            Row::Role(_) => 0,
            Row::Detail(_) => 1,
            Row::Tally(..) | Row::Disk(_) => 2,
            Row::Positions(_) | Row::Timer(_) => 3,
        }
    }

    fn size(&self, brush: &Brush, layout: &Layout) -> Point {
        match self {
            Row::Role(text) => point(brush.measure(text, role_font(brush, layout)), LINE),
            Row::Detail(text) => point(brush.measure(text, detail_font(brush)), 18.0),
            // Its figures change all the time.
            Row::Timer(text) => point((brush.measure(text, detail_font(brush)) / 24.0).ceil() * 24.0, 18.0),
            Row::Positions(node) => point(positions_width(brush, node), LINE),
            Row::Tally(tally, figures) => tally_size(brush, tally, figures),
            Row::Disk(lane) => point(disk_width(brush, lane), 26.0),
        }
    }
}

/// The first timer in words: at the selection, once less than a tenth of it is left, and while a vote that has its quorum
/// waits; always only where there is time to read it.
fn timer_words(node: &NodeFrame, now: Time, look: &LabelLook) -> Option<String> {
    let gauge = node.view.gauges.first()?;
    let left = gauge.ends_at.since(now);
    let urgent = left.0 > 0 && left.0 * 10 < gauge.span.0;
    let decided =
        node.view.is_voting() && node.view.tallies.first().is_some_and(|tally| given(tally) >= tally.needed as usize);
    let share = if urgent { 10.0 } else { 1.0 };
    let legible = gauge.span.0 as f64 / share > look.rate * LEGIBLE;
    ((urgent || decided || look.selected) && legible)
        .then(|| format!("{}{}{}", gauge.label, look.words.comma, fill(look.words.time_left, &[&span_text(left)])))
}

/// How the work at a node stands and for how long.
/// How far a clock is off, and how much faster than time it goes: `+180 ms, +200 ppm`.
pub fn clock_words(node: &NodeFrame) -> Option<String> {
    let sign = if node.clock_offset < 0 { "−" } else { "+" };
    let offset =
        (node.clock_offset != 0).then(|| format!("{sign}{}", span_text(Span(node.clock_offset.unsigned_abs()))));
    let rate = (node.clock_drift_ppm != 0).then(|| format!("{:+} ppm", node.clock_drift_ppm));
    let words: Vec<String> = offset.into_iter().chain(rate).collect();
    (!words.is_empty()).then(|| words.join(", "))
}

fn emblem_words(emblem: &Badge, now: Time) -> String {
    let lasts = emblem.since.map(|since| format!(", {}", span_text(now.since(since)))).unwrap_or_default();
    format!("{}{lasts}", emblem.label)
}

pub fn role_words(node: &NodeFrame, words: &Words) -> String {
    match node.health {
        Health::Crashed => words.crashed.into(),
        Health::PowerLost => words.power_lost.into(),
        Health::Paused => format!("{}{}{}", node.view.label, words.comma, words.paused),
        Health::Up => node.view.label.to_string(),
    }
}

const SIGN: f64 = 8.0;
const AFTER_SIGN: f64 = 5.0;
const BETWEEN: f64 = 12.0;

fn positions(node: &NodeFrame) -> impl Iterator<Item = (bool, &String)> {
    [(false, &node.view.last), (true, &node.view.committed)]
        .into_iter()
        .filter_map(|(agreed, text)| Some((agreed, text.as_ref()?)))
}

fn positions_width(brush: &Brush, node: &NodeFrame) -> f64 {
    let font = brush.palette.mono(400, 12.0);
    let widths = positions(node).map(|(_, text)| SIGN + AFTER_SIGN + brush.measure(text, font) + BETWEEN);
    (widths.sum::<f64>() - BETWEEN).max(0.0)
}

/// Its newest entry is not on its disk yet.
fn is_on_its_way(node: &NodeFrame) -> bool {
    let newest = node.view.log.as_ref().and_then(|lane| lane.cells.last());
    newest.is_some_and(|cell| cell.state == CellState::Volatile)
}

/// `▢ last  ■ committed`, in the log cell's own signs.
fn draw_positions(brush: &Brush, node: &NodeFrame, at: Point) {
    let palette = brush.palette;
    let font = palette.mono(400, 12.0);
    let down = node.health.is_down();
    let colour = if down { &palette.down } else { &palette.tint(node.view.epoch).line };
    let mut left = at.x;
    for (agreed, text) in positions(node) {
        brush.rounded(left + 0.7, at.y - 8.7, SIGN - 0.4, SIGN - 0.4, 1.0);
        if agreed {
            brush.fill(colour);
        } else if is_on_its_way(node) {
            brush.dash(&[2.0, 1.6]);
        }
        brush.stroke(colour, 1.5);
        brush.solid();
        brush.text_over(text, point(left + SIGN + AFTER_SIGN, at.y), font, &palette.ink2, Align::Left);
        left += SIGN + AFTER_SIGN + brush.measure(text, font) + BETWEEN;
    }
}

/// The width of the drum before a disk's cells.
const DRUM: f64 = 19.0;

fn newest(lane: &LogView) -> &[describe::LogCell] {
    &lane.cells[lane.cells.len().saturating_sub(DISK_CELLS)..]
}

fn cell_width(brush: &Brush, label: &str) -> f64 {
    (brush.measure(label, brush.palette.mono(500, 11.0)) + 10.0).max(28.0)
}

fn disk_width(brush: &Brush, lane: &LogView) -> f64 {
    DRUM + newest(lane).iter().map(|cell| cell_width(brush, &cell.label) + 4.0).sum::<f64>() - 4.0
}

/// What a node that is down has left: a drum and the newest cells on it.
fn draw_disk(brush: &Brush, lane: &LogView, at: Point) {
    let palette = brush.palette;
    let (w, h, bulge) = (13.0, 12.0, 2.4);
    let middle = at.x + w / 2.0;
    brush.on.begin_path();
    let _ = brush.on.ellipse(middle, at.y - h / 2.0 + bulge, w / 2.0, bulge, 0.0, 0.0, std::f64::consts::TAU);
    brush.on.move_to(at.x, at.y - h / 2.0 + bulge);
    brush.on.line_to(at.x, at.y + h / 2.0 - bulge);
    let _ = brush.on.ellipse_with_anticlockwise(
        middle,
        at.y + h / 2.0 - bulge,
        w / 2.0,
        bulge,
        0.0,
        std::f64::consts::PI,
        0.0,
        true,
    );
    brush.on.line_to(at.x + w, at.y - h / 2.0 + bulge);
    brush.stroke(&palette.down, 1.3);
    let mut left = at.x + DRUM;
    for cell in newest(lane) {
        let tint = palette.tint(cell.epoch);
        let width = cell_width(brush, &cell.label);
        brush.rounded(left, at.y - 9.0, width, 18.0, 2.5);
        brush.fill(&palette.paper);
        if cell.state == CellState::Volatile {
            brush.dash(&[3.0, 2.2]);
        }
        brush.stroke(&tint.line, 1.4);
        brush.solid();
        let middle = point(left + width / 2.0, at.y + 4.0);
        brush.text(&cell.label, middle, palette.mono(500, 11.0), &tint.text, Align::Middle);
        left += width + 4.0;
    }
}
