//! Many who watch each other: a ring of them, and beside it room for what each takes each other for.

use describe::NodeKind;

use super::geometry::{Area, point};
use super::layout::{CROWD, DOT, Layout, Screen};
use super::service::{grid, ring};
use super::stations::Pattern;

/// What the ring has of the stage's width.
const RING: f64 = 0.43;
const RING_ON_A_PHONE: f64 = 0.36;
/// Words beside the rows and above the columns, and what the signs mean below.
const ROWS: f64 = 30.0;
const COLUMNS: f64 = 16.0;
const KEY: f64 = 50.0;
/// Beside the ring, where there is room for names.
const NAMES: f64 = 38.0;
const EDGE: f64 = 22.0;

impl Layout {
    /// Where everything stands, if need be beside what so many members take each other for. They are the first nodes.
    pub fn of(screen: Screen, kinds: &[NodeKind], members: u16, width: f64, height: f64) -> Layout {
        let mut layout = Layout::new(screen, kinds, width, height);
        if usize::from(members) >= CROWD && layout.pattern != Pattern::Service {
            layout.assemble(members.into());
        }
        layout
    }

    fn assemble(&mut self, members: usize) {
        let [top, note, foot] = self.free();
        let across = self.width * if self.compact { RING_ON_A_PHONE } else { RING };
        let beside = if self.compact { EDGE } else { NAMES };
        let around = Area { x: beside, y: top, w: across - 2.0 * beside, h: self.height - top - foot - 16.0 };
        let (radius, spots) = ring(&around, members);
        self.radius = radius.min(DOT);
        self.centre = around.middle();
        // Whoever asks them stands among them.
        let (size, others) =
            grid(&Area::around(self.centre, around.w * 0.3, around.h * 0.3), self.places.len() - members);
        for ((place, at), index) in self.places.iter_mut().zip(spots.into_iter().chain(others)).zip(0..) {
            let is_dot = index < members || place.kind != NodeKind::Client;
            place.half = if is_dot { point(self.radius, self.radius) } else { point(29.0 * size, 19.5 * size) };
            (place.at, place.outward) = (at, self.centre.to(at).unit());
            place.bubbles = Area::around(at, 0.0, 0.0);
        }
        let room = Area {
            x: across + ROWS,
            y: note + COLUMNS,
            w: self.width - across - ROWS - 14.0,
            h: self.height - note - foot - COLUMNS - KEY,
        };
        let half = room.w.min(room.h) / 2.0;
        self.matrix = Some(Area::around(room.middle(), half, half));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stage::place::layout::Place;

    #[test]
    fn nothing_stands_on_the_matrix_or_under_the_furniture() {
        for members in [13, 25, 60, 100, 300, 500] {
            for (screen, width, height) in [
                (Screen::Desk, 1040.0, 620.0),
                (Screen::Desk, 1160.0, 600.0),
                (Screen::Desk, 620.0, 620.0),
                (Screen::Projector, 660.0, 390.0),
                (Screen::Phone, 390.0, 400.0),
            ] {
                // Three servers among agents, and somebody who is none.
                let kinds =
                    [vec![NodeKind::Server; 3], vec![NodeKind::Client; members - 3], vec![NodeKind::Resource]].concat();
                let layout = Layout::of(screen, &kinds, members as u16, width, height);
                let matrix = layout.matrix.expect("there are many");
                let says = format!("{members} at {width}x{height}");
                assert!(matrix.w >= 190.0, "{says}: {matrix:?}");
                let furniture = layout.furniture();
                let free = furniture.iter().map(|other| other.gap(&matrix)).fold(f64::MAX, f64::min);
                assert!(free >= 0.0, "{says}: {matrix:?} {furniture:?}");
                for place in &layout.places {
                    let glyph = Place::glyph(place);
                    assert!(glyph.gap(&matrix) > 8.0 && glyph.x > 0.0, "{says}: {glyph:?}");
                    assert!(furniture.iter().all(|other| other.gap(&glyph) > 0.0), "{says}: {glyph:?}");
                }
            }
        }
    }

    #[test]
    fn a_few_stand_as_ever() {
        assert!(Layout::of(Screen::Desk, &[NodeKind::Server; 12], 12, 1040.0, 620.0).matrix.is_none());
    }
}
