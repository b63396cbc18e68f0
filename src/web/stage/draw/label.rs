//! Node labels: the role, a detail line and, if there is space, log positions, a vote tally or the disk's contents.

use describe::{Badge, CellState, LogView, NodeKind, NodeView, RoleStyle, Span, Tally, Time};
use ui_strings::format::duration;
use ui_strings::glossary::Glossary;
use ui_strings::{Strings, fill};
use worker_api::frame::{Health, NodeFrame};

use super::tally::{draw_tally, granted_votes, tally_size, tally_text};
use crate::brush::{Align, Brush};
use crate::font::Font;
use crate::placement::geometry::{Area, Point, Segment, point};
use crate::placement::layout::{Layout, Screen};
use crate::placement::pattern::LayoutPattern;

pub struct LabelOptions {
    pub selected: bool,
    /// Simulated microseconds per real second; 0 while paused.
    pub rate: f64,
    pub strings: &'static Strings,
    /// How much to omit so that all labels fit, from 0 (nothing) to [`MAX_BREVITY`].
    pub brevity: u8,
}

/// At this brevity only the role is shown.
pub const MAX_BREVITY: u8 = 4;

impl LabelOptions {
    /// Whether a row is kept at this brevity. The selected node's label is shortened first, since the inspector shows it.
    fn shows(&self, row: &LabelRow) -> bool {
        let max_rank =
            if self.selected && self.brevity > 0 { 0 } else { MAX_BREVITY - 1 - self.brevity.saturating_sub(1) };
        row.rank() <= max_rank
    }
}

/// The measured label of one node.
pub struct Label<'a> {
    /// The node's role, as a glossary key.
    role: &'a str,
    rows: Vec<LabelRow<'a>>,
    pub size: Point,
    /// Whether the label is dropped before any other is shortened.
    pub is_optional: bool,
    /// A countdown below the label. It is not part of `size`, so that it can appear without moving anything.
    timer: Option<String>,
    down: bool,
}

enum LabelRow<'a> {
    Role(String),
    Detail(&'a str),
    Positions(&'a NodeFrame),
    /// A tally and its text, such as `4 of 5`.
    Tally(&'a Tally, String),
    Disk(&'a LogView),
    Timer(String),
}

/// A countdown that would be visible for less real time than this is omitted.
const MIN_LEGIBLE_SECONDS: f64 = 0.5;
const LINE_HEIGHT_PX: f64 = 19.0;
/// How many of the newest log entries are shown for a node that is down.
const MAX_DISK_CELLS: usize = 2;

/// Builds a node's label, or returns `None` if its glyph is enough.
pub fn build_label<'a>(
    brush: &Brush,
    layout: &Layout,
    node: &'a NodeFrame,
    now: Time,
    options: &LabelOptions,
) -> Option<Label<'a>> {
    let view = &node.view;
    let down = node.health.is_down();
    // The outline already identifies a follower in a group of servers; other roles need text.
    let is_plain_follower = node.kind == NodeKind::Server
        && layout.has_several_servers()
        && view.role_style == RoleStyle::Follower
        && node.health == Health::Up
        && view.threads.is_empty();
    let is_peripheral = matches!(node.kind, NodeKind::Client | NodeKind::Instance);
    let is_service = layout.pattern == LayoutPattern::Service;
    let clock = clock_skew_text(node).filter(|_| !layout.is_compact);
    if is_peripheral && is_service && !layout.has_labels(node.kind) && !options.selected && clock.is_none() {
        return None;
    }
    // In these layouts a client's operations are next to it, so its label has only the role.
    let is_role_only = node.kind == NodeKind::Client && !is_service && layout.pattern != LayoutPattern::Columns;
    let is_optional = clock.is_none()
        && (is_role_only || layout.is_compact && !options.selected && (is_peripheral || is_plain_follower));
    let projected = layout.screen == Screen::Projector;
    let crowded = layout.has_many_servers() && !options.selected;
    let role = view.badge.as_ref().map_or_else(|| role_text(node, options.strings), |badge| badge_text(badge, now));
    let detail = view.badge.as_ref().map_or(&view.detail, |badge| &badge.detail);
    let detail = (!detail.is_empty() && node.health == Health::Up).then_some(detail.as_str());
    let mut rows = Vec::new();
    if layout.is_compact {
        // A compact label has one line. The dotted outline already shows that a node is looking.
        match detail {
            Some(detail) if view.is_voting() || matches!(view.role_style, RoleStyle::Joining(_)) => {
                rows.push(LabelRow::Detail(detail));
            }
            _ => rows.push(LabelRow::Role(role)),
        }
    } else if is_role_only {
        rows.push(LabelRow::Role(role));
    } else {
        match &view.badge {
            // A coordinator's badge does not say that it is the coordinator.
            Some(_) if node.kind == NodeKind::Coordinator => {
                rows.extend([role_text(node, options.strings), role].map(LabelRow::Role));
            }
            _ => rows.push(LabelRow::Role(role)),
        }
        // With many voters, the vote markers and the timer arc replace the detail line.
        rows.extend(detail.filter(|_| !crowded || !view.is_voting()).map(LabelRow::Detail));
        match (&view.log, view.is_voting()) {
            (Some(log), _) if down && !log.cells.is_empty() => rows.push(LabelRow::Disk(log)),
            (_, true) => {
                rows.extend(
                    view.tallies
                        .first()
                        .filter(|tally| granted_votes(tally) > 1)
                        .map(|tally| LabelRow::Tally(tally, tally_text(tally, options.strings))),
                );
                rows.extend((has_positions(view) && !crowded && !projected).then_some(LabelRow::Positions(node)));
            }
            // The projector layout shows the logs next to the stage.
            _ if projected => {}
            _ if has_positions(view) => rows.push(LabelRow::Positions(node)),
            _ => {}
        }
    }
    rows.extend(clock.map(LabelRow::Timer));
    let mut timer = timer_text(node, now, options).filter(|_| !layout.is_compact && !down);
    if !is_role_only && (options.selected || view.is_voting()) {
        // Here the countdown stays for a while, so it gets a row of its own.
        rows.extend(timer.take().filter(|_| !crowded).map(LabelRow::Timer));
    }
    rows.retain(|row| options.shows(row));
    let sizes: Vec<Point> = rows.iter().map(|row| row.size(brush, layout)).collect();
    let size =
        point(sizes.iter().map(|size| size.x).fold(0.0, f64::max).ceil(), sizes.iter().map(|size| size.y).sum::<f64>());
    Some(Label {
        role: &view.role,
        rows,
        size,
        is_optional,
        timer: timer.filter(|_| options.brevity < 2 && !is_optional),
        down,
    })
}

/// Whether to show a node's log positions. A voting node shows them only if its log, on which votes depend, is not empty.
pub fn has_positions(view: &NodeView) -> bool {
    let has_history = || view.log.as_ref().is_some_and(|log| !log.cells.is_empty());
    (view.last.is_some() || view.committed.is_some()) && (!view.is_voting() || has_history())
}

pub fn draw_label(brush: &Brush, layout: &Layout, label: &Label, area: Area, align: Align) {
    let palette = brush.palette;
    let x = match align {
        Align::Left => area.x,
        Align::Right => area.x + area.w,
        Align::Centre => area.x + area.w / 2.0,
    };
    let mut top = area.y;
    for row in &label.rows {
        let size = row.size(brush, layout);
        let left = match align {
            Align::Left => x,
            Align::Right => x - size.x,
            Align::Centre => x - size.x / 2.0,
        };
        let base = top + 14.0;
        match row {
            LabelRow::Role(text) => {
                let colour = if label.down { &palette.text_muted } else { &palette.text };
                brush.outlined_text(text, point(x, base), role_font(brush, layout), colour, align);
            }
            LabelRow::Detail(text) => {
                brush.outlined_text(text, point(x, base), detail_font(brush), &palette.text_secondary, align)
            }
            LabelRow::Positions(node) => draw_positions(brush, node, point(left, base)),
            LabelRow::Tally(tally, count_text) => draw_tally(brush, tally, count_text, point(left, top + size.y / 2.0)),
            LabelRow::Disk(log) => draw_disk(brush, log, point(left, top + size.y / 2.0)),
            LabelRow::Timer(text) => {
                brush.outlined_text(text, point(x, base), detail_font(brush), &palette.text_muted, align)
            }
        }
        top += size.y;
    }
    if let Some(timer) = &label.timer {
        let below = top + LINE_HEIGHT_PX < layout.height;
        let y = if below { top + 13.0 } else { area.y - 6.0 };
        // It never leaves the stage.
        let width = brush.measure(timer, detail_font(brush)) + 8.0;
        let x = match align {
            Align::Left => x.min(layout.width - width),
            Align::Right => x.max(width),
            Align::Centre => x.min(layout.width - width / 2.0).max(width / 2.0),
        };
        brush.outlined_text(timer, point(x, y), detail_font(brush), &palette.text_muted, align);
    }
}

fn role_font(brush: &Brush, layout: &Layout) -> Font {
    brush.palette.sans(500, if layout.is_compact { 12.0 } else { 13.0 })
}

fn detail_font(brush: &Brush) -> Font {
    brush.palette.sans(400, 12.0)
}

/// A line of a label, with its area on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct LabelLine {
    pub text: String,
    /// The node's role if this is the role line, and otherwise empty.
    role: String,
    pub area: Area,
}

impl LabelLine {
    /// Looks up the line's text, or else its role, in the glossary.
    pub fn definition(&self, glossary: &Glossary) -> Option<String> {
        glossary.explain(&self.text).or_else(|| glossary.explain(&self.role))
    }
}

/// Returns the role and detail lines of a label that is drawn in `area`.
pub fn label_lines(brush: &Brush, layout: &Layout, label: &Label, area: Area, align: Align) -> Vec<LabelLine> {
    let mut top = area.y;
    let mut lines = Vec::new();
    for row in &label.rows {
        let Point { x: w, y: h } = row.size(brush, layout);
        let x = match align {
            Align::Left => area.x,
            Align::Right => area.x + area.w - w,
            Align::Centre => area.x + (area.w - w) / 2.0,
        };
        let text = match row {
            LabelRow::Role(text) => Some((text.as_str(), label.role)),
            LabelRow::Detail(text) => Some((*text, "")),
            _ => None,
        };
        let area = Area { x, y: top, w, h };
        lines.extend(text.map(|(text, role)| LabelLine { text: text.to_owned(), role: role.to_owned(), area }));
        top += h;
    }
    lines
}

/// Draws a dotted underline below each line that has a glossary entry.
pub fn underline_terms(brush: &Brush, lines: &[LabelLine], glossary: &Glossary) {
    brush.dash(&[1.0, 2.5]);
    for LabelLine { area, .. } in lines.iter().filter(|line| line.definition(glossary).is_some()) {
        let y = area.y + 17.5;
        let line = Segment { a: point(area.x, y), b: point(area.x + area.w, y) };
        brush.line(line, &brush.palette.text_faint, 1.0);
    }
    brush.solid();
}

impl LabelRow<'_> {
    /// Rows with a higher rank are omitted first.
    fn rank(&self) -> u8 {
        match self {
            LabelRow::Role(_) => 0,
            LabelRow::Detail(_) => 1,
            LabelRow::Tally(..) | LabelRow::Disk(_) => 2,
            LabelRow::Positions(_) | LabelRow::Timer(_) => 3,
        }
    }

    fn size(&self, brush: &Brush, layout: &Layout) -> Point {
        match self {
            LabelRow::Role(text) => point(brush.measure(text, role_font(brush, layout)), LINE_HEIGHT_PX),
            LabelRow::Detail(text) => point(brush.measure(text, detail_font(brush)), 18.0),
            // The width is rounded up, because the digits change constantly.
            LabelRow::Timer(text) => point((brush.measure(text, detail_font(brush)) / 24.0).ceil() * 24.0, 18.0),
            LabelRow::Positions(node) => point(positions_width(brush, node), LINE_HEIGHT_PX),
            LabelRow::Tally(tally, count_text) => tally_size(brush, tally, count_text),
            LabelRow::Disk(log) => point(disk_width(brush, log), 26.0),
        }
    }
}

/// Formats a node's first timer if the node is selected, less than a tenth of the time is left, or its vote has a quorum
/// and is waiting. Returns `None` if playback is too fast to read it.
fn timer_text(node: &NodeFrame, now: Time, options: &LabelOptions) -> Option<String> {
    let gauge = node.view.gauges.first()?;
    let left = gauge.ends_at.since(now);
    let urgent = left.0 > 0 && left.0 * 10 < gauge.span.0;
    let decided = node.view.is_voting()
        && node.view.tallies.first().is_some_and(|tally| granted_votes(tally) >= tally.needed as usize);
    let fraction = if urgent { 10.0 } else { 1.0 };
    let legible = gauge.span.0 as f64 / fraction > options.rate * MIN_LEGIBLE_SECONDS;
    ((urgent || decided || options.selected) && legible).then(|| {
        format!("{}{}{}", gauge.label, options.strings.comma, fill(options.strings.time_left, &[&duration(left)]))
    })
}

/// Formats a node's clock offset and drift, as in `+180 ms, +200 ppm`. Returns `None` if both are zero.
pub fn clock_skew_text(node: &NodeFrame) -> Option<String> {
    let sign = if node.clock_offset < 0 { "−" } else { "+" };
    let offset =
        (node.clock_offset != 0).then(|| format!("{sign}{}", duration(Span(node.clock_offset.unsigned_abs()))));
    let rate = (node.clock_drift_ppm != 0).then(|| format!("{:+} ppm", node.clock_drift_ppm));
    let parts: Vec<String> = offset.into_iter().chain(rate).collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Formats a transaction's state and how long it has lasted.
fn badge_text(badge: &Badge, now: Time) -> String {
    let duration = badge.since.map(|since| format!(", {}", duration(now.since(since)))).unwrap_or_default();
    format!("{}{duration}", badge.label)
}

/// Returns a node's role, or its health if it is down.
pub fn role_text(node: &NodeFrame, strings: &Strings) -> String {
    match node.health {
        Health::Crashed => strings.crashed.into(),
        Health::PowerLost => strings.power_lost.into(),
        Health::Paused => format!("{}{}{}", node.view.label, strings.comma, strings.paused),
        Health::Up => node.view.label.to_string(),
    }
}

const MARKER_PX: f64 = 8.0;
const MARKER_GAP_PX: f64 = 5.0;
const POSITION_GAP_PX: f64 = 12.0;

fn positions(node: &NodeFrame) -> impl Iterator<Item = (bool, &String)> {
    [(false, &node.view.last), (true, &node.view.committed)]
        .into_iter()
        .filter_map(|(is_committed, text)| Some((is_committed, text.as_ref()?)))
}

fn positions_width(brush: &Brush, node: &NodeFrame) -> f64 {
    let font = brush.palette.mono(400, 12.0);
    let widths =
        positions(node).map(|(_, text)| MARKER_PX + MARKER_GAP_PX + brush.measure(text, font) + POSITION_GAP_PX);
    (widths.sum::<f64>() - POSITION_GAP_PX).max(0.0)
}

pub fn has_unsynced_entry(node: &NodeFrame) -> bool {
    let newest = node.view.log.as_ref().and_then(|log| log.cells.last());
    newest.is_some_and(|cell| cell.state == CellState::Volatile)
}

/// Draws `▢ last  ■ committed`, with the same markers as log cells.
fn draw_positions(brush: &Brush, node: &NodeFrame, at: Point) {
    let palette = brush.palette;
    let font = palette.mono(400, 12.0);
    let down = node.health.is_down();
    let colour = if down { &palette.down } else { &palette.tint(node.view.epoch).line };
    let mut left = at.x;
    for (is_committed, text) in positions(node) {
        brush.rounded_rect(left + 0.7, at.y - 8.7, MARKER_PX - 0.4, MARKER_PX - 0.4, 1.0);
        if is_committed {
            brush.fill(colour);
        } else if has_unsynced_entry(node) {
            brush.dash(&[2.0, 1.6]);
        }
        brush.stroke(colour, 1.5);
        brush.solid();
        brush.outlined_text(
            text,
            point(left + MARKER_PX + MARKER_GAP_PX, at.y),
            font,
            &palette.text_secondary,
            Align::Left,
        );
        left += MARKER_PX + MARKER_GAP_PX + brush.measure(text, font) + POSITION_GAP_PX;
    }
}

const DISK_ICON_WIDTH_PX: f64 = 19.0;

fn newest_cells(log: &LogView) -> &[describe::LogCell] {
    &log.cells[log.cells.len().saturating_sub(MAX_DISK_CELLS)..]
}

fn cell_width(brush: &Brush, label: &str) -> f64 {
    (brush.measure(label, brush.palette.mono(500, 11.0)) + 10.0).max(28.0)
}

fn disk_width(brush: &Brush, log: &LogView) -> f64 {
    DISK_ICON_WIDTH_PX + newest_cells(log).iter().map(|cell| cell_width(brush, &cell.label) + 4.0).sum::<f64>() - 4.0
}

/// Draws a disk icon and the newest log entries of a node that is down.
fn draw_disk(brush: &Brush, log: &LogView, at: Point) {
    let palette = brush.palette;
    let (w, h, bulge) = (13.0, 12.0, 2.4);
    let (middle, radii) = (at.x + w / 2.0, point(w / 2.0, bulge));
    brush.canvas.begin_path();
    brush.canvas.ellipse(point(middle, at.y - h / 2.0 + bulge), radii, 0.0..std::f64::consts::TAU, false);
    brush.canvas.move_to(at.x, at.y - h / 2.0 + bulge);
    brush.canvas.line_to(at.x, at.y + h / 2.0 - bulge);
    brush.canvas.ellipse(point(middle, at.y + h / 2.0 - bulge), radii, std::f64::consts::PI..0.0, true);
    brush.canvas.line_to(at.x + w, at.y - h / 2.0 + bulge);
    brush.stroke(&palette.down, 1.3);
    let mut left = at.x + DISK_ICON_WIDTH_PX;
    for cell in newest_cells(log) {
        let tint = palette.tint(cell.epoch);
        let width = cell_width(brush, &cell.label);
        brush.rounded_rect(left, at.y - 9.0, width, 18.0, 2.5);
        brush.fill(&palette.background);
        if cell.state == CellState::Volatile {
            brush.dash(&[3.0, 2.2]);
        }
        brush.stroke(&tint.line, 1.4);
        brush.solid();
        let middle = point(left + width / 2.0, at.y + 4.0);
        brush.text(&cell.label, middle, palette.mono(500, 11.0), &tint.text, Align::Centre);
        left += width + 4.0;
    }
}
