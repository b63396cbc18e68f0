//! The legend of an exported picture, which has no page around it to explain its symbols.

use describe::{CellState, Epoch, LogCell, MessageView};
use ui_strings::Strings;
use worker_api::frame::Frame;

use super::message::draw_glyph;
use super::partition::draw_wall;
use super::strip::draw_log_cell;
use crate::brush::{Align, Brush};
use crate::placement::geometry::{Area, Segment, point};
use crate::strings::StageStrings;

const SYMBOL_PX: f64 = 20.0;
const GAP_PX: f64 = 18.0;

enum Symbol<'a> {
    Wall,
    Cell(CellState, Option<Epoch>),
    Message(&'a MessageView),
}

/// Explains the symbols of `frame` in one centred line, as far as they fit.
pub fn draw_legend(brush: &Brush, frame: &Frame, area: Area, strings: &Strings) {
    let (font, y) = (brush.palette.sans(400, 12.0), area.centre().y);
    let width = |label: &str| SYMBOL_PX + 6.0 + brush.measure(label, font) + GAP_PX;
    let mut total = -GAP_PX;
    let fits = |(_, label): &(Symbol, &str)| {
        let fits = total + width(label) <= area.w;
        total += if fits { width(label) } else { 0.0 };
        fits
    };
    let entries: Vec<(Symbol, &str)> = entries(frame, StageStrings::of(strings)).into_iter().take_while(fits).collect();
    let mut x = area.centre().x - total / 2.0;
    for (symbol, label) in entries {
        let at = point(x + SYMBOL_PX / 2.0, y);
        match symbol {
            Symbol::Wall => draw_wall(brush, Segment { a: point(x, y), b: point(x + SYMBOL_PX, y) }, 3.0),
            Symbol::Cell(state, epoch) => {
                let cell = LogCell {
                    label: String::new(),
                    summary: String::new(),
                    title: "".into(),
                    command: None,
                    epoch,
                    state,
                };
                draw_log_cell(brush, &cell, Area::around(at, SYMBOL_PX / 2.0, 7.0), 10.0, false);
            }
            Symbol::Message(view) => draw_glyph(brush, at, point(1.0, 0.0), 11.0, view, 1),
        }
        brush.text(label, point(x + SYMBOL_PX + 6.0, y + 4.3), font, &brush.palette.text_secondary, Align::Left);
        x += width(label);
    }
}

fn entries<'a>(frame: &'a Frame, words: &'static StageStrings) -> Vec<(Symbol<'a>, &'a str)> {
    let mut entries = Vec::new();
    if !frame.status.sides.is_empty() {
        entries.push((Symbol::Wall, words.partition));
    }
    if let Some(cell) =
        frame.nodes.iter().filter_map(|node| node.view.log.as_ref()?.cells.last()).max_by_key(|cell| cell.epoch)
    {
        entries.push((Symbol::Cell(CellState::Committed, cell.epoch), words.committed));
        entries.push((Symbol::Cell(CellState::Durable, cell.epoch), words.stored));
    }
    for line in &frame.legend {
        let mut views = frame.in_flight.iter().map(|message| &message.view);
        let view = views.find(|view| (view.shape, view.fill) == (line.shape, line.fill));
        entries.extend(view.map(|view| (Symbol::Message(view), line.label.as_str())));
    }
    entries
}
