//! One module for each kind of element on the stage.
//!
//! Each channel has one meaning. Hue is the epoch. The fault colour marks an injected fault, and the harm colour a lost
//! write, a second lock holder or a violated invariant; both always come with a shape. Filled means agreed, hollow
//! stored, and dashed uncertain.

mod armed;
pub(crate) mod call;
mod card;
mod data;
mod diagram;
mod dot;
mod header;
mod instance;
mod key_ring;
pub mod legend;
pub(crate) mod link;
pub(crate) mod matrix;
pub mod message;
pub(crate) mod node;
pub mod operation;
pub mod panel;
pub(crate) mod partition;
mod service_panel;
mod strip;
pub(crate) mod stroke;
mod symbols;
pub mod tally;
pub(crate) mod threads;
pub mod traffic;
pub(crate) mod zone;

use worker_api::frame::Frame;

use crate::brush::{Align, Brush};
use crate::font::Font;
use crate::paint::RenderOptions;
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::Layout;
use crate::strings::StageStrings;

/// The inputs that all elements of one picture share.
#[derive(Clone, Copy)]
pub(crate) struct Scene<'a> {
    pub brush: &'a Brush<'a>,
    pub layout: &'a Layout,
    pub frame: &'a Frame,
    pub options: &'a RenderOptions,
}

impl Scene<'_> {
    fn words(&self) -> &'static StageStrings {
        StageStrings::of(self.options.strings)
    }

    /// Writes a label beside the first of some `(point, direction)` pairs where it is on the stage and covers nothing in
    /// `taken`, and adds the label's area to `taken`. Draws nothing if no position is free.
    fn label_beside(
        &self,
        text: &str,
        font: Font,
        colour: &str,
        places: impl IntoIterator<Item = (Point, Point)>,
        taken: &mut Vec<Area>,
    ) {
        let (half_width, size) = (self.brush.measure(text, font) / 2.0, font.size_px());
        let stage = Area { x: 0.0, y: 0.0, w: self.layout.width, h: self.layout.height };
        let beside = |(at, direction): (Point, Point)| {
            let right = direction.right();
            let reach = size + right.x.abs() * half_width + right.y.abs() * size * 0.6;
            Area::around(at.plus(right, reach), half_width, size * 0.6)
        };
        let is_free = |area: &Area| stage.contains(area) && taken.iter().all(|other| other.gap(area) > 2.0);
        if let Some(area) = places.into_iter().map(beside).find(is_free) {
            self.brush.outlined_text(text, area.centre().plus(point(0.0, size), 0.36), font, colour, Align::Centre);
            taken.push(area);
        }
    }
}
