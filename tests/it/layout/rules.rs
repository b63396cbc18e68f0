//! The geometric rules of one picture of the stage. Each returns a description of its first violation.

use std::cell::{Cell, RefCell};

use itertools::Itertools;
use stage::canvas::{Canvas, Numbers, Op};
use stage::links::drawn_links;
use stage::paint::{Painter, RenderOptions};
use stage::palette::Palette;
use stage::placement::geometry::Area;
use stage::placement::layout::{Layout, NodePlacement, Screen};
use stage::placement::menu::{MenuLayout, ROW_PITCH_PX, TOUCH_ROW_PITCH_PX};
use stage::selection::{Selection, node_name};
use ui_strings::Strings;
use worker_api::frame::Frame;

use super::motion::crossed_wall;

/// Records where text is drawn. Widths are estimated; the browser's are used in the same way to shorten text.
#[derive(Default)]
struct TextRecorder {
    /// The size of the current font, and whether it is monospaced.
    font: Cell<(f64, bool)>,
    /// The part of a text's width that is left of its anchor.
    align: Cell<f64>,
    texts: RefCell<Vec<(String, Area)>>,
}

impl Canvas for TextRecorder {
    fn call(&self, op: Op, [x, y, ..]: Numbers, text: &str) {
        match op {
            Op::Font => {
                let size = text.split(' ').find_map(|word| word.strip_suffix("px")?.parse().ok());
                self.font.set((size.expect("a font has a size"), text.ends_with("mono")));
            }
            Op::Align => self.align.set(match text {
                "left" => 0.0,
                "center" => 0.5,
                _ => 1.0,
            }),
            Op::FillText => {
                let (w, size) = (self.text_width(text), self.font.get().0);
                let area = Area { x: x - w * self.align.get(), y: y - 0.78 * size, w, h: 0.95 * size };
                self.texts.borrow_mut().push((text.to_owned(), area));
            }
            _ => {}
        }
    }

    fn text_width(&self, text: &str) -> f64 {
        let (size, is_mono) = self.font.get();
        let latin = if is_mono { 0.6 } else { 0.56 };
        size * text.chars().map(|char| if char >= '\u{3000}' { 1.0 } else { latin }).sum::<f64>()
    }

    fn set_scale(&self, _: f64) {}

    fn clear(&self, _: Area) {}
}

pub struct Picture<'a> {
    frame: &'a Frame,
    pub layout: Layout,
    texts: Vec<(String, Area)>,
}

impl Picture<'_> {
    /// Paints a paused frame, which has the most labels.
    pub fn paint<'a>(
        frame: &'a Frame,
        (screen, width, height): (Screen, f64, f64),
        strings: &'static Strings,
    ) -> Picture<'a> {
        let (canvas, mut painter) = (TextRecorder::default(), Painter::new(Palette::from_variables(str::to_owned)));
        painter.resize(width, height, 1.0);
        painter.paint(&canvas, frame, &RenderOptions { screen, ..RenderOptions::new(strings) }, 0.0);
        Picture { frame, layout: painter.layout().clone(), texts: canvas.texts.into_inner() }
    }

    fn stage(&self) -> Area {
        Area { x: 0.0, y: 0.0, w: self.layout.width, h: self.layout.height }
    }

    fn name(&self, placement: &NodePlacement) -> &str {
        node_name(self.frame, placement.id)
    }

    /// The nodes and the panels, with their names.
    fn objects(&self) -> Vec<(&str, Area)> {
        let nodes = self.layout.placements.iter().map(|placement| (self.name(placement), placement.area()));
        nodes.chain(self.layout.panels.iter().map(|(_, area)| ("a panel", *area))).collect()
    }

    /// No text or object overlaps another or leaves the stage, and no text crosses the edge of an object.
    pub fn clutter(&self) -> Option<String> {
        let (objects, stage) = (self.objects(), self.stage());
        let texts: Vec<(&str, Area)> = self.texts.iter().map(|(text, area)| (text.as_str(), *area)).collect();
        if let Some((name, _)) = objects.iter().chain(&texts).find(|(_, area)| !stage.contains(area)) {
            return Some(format!("{name} is clipped"));
        }
        let pairs = || objects.iter().tuple_combinations().chain(texts.iter().tuple_combinations());
        if let Some((one, other)) = pairs().find(|(one, other)| one.1.gap(&other.1) < -0.01) {
            return Some(format!("{} overlaps {}", one.0, other.0));
        }
        // A warning sign is part of the badge on a node's corner.
        let labels = texts.iter().filter(|(text, _)| *text != "!");
        let mut pairs = labels.cartesian_product(&objects);
        let (text, object) = pairs.find(|(text, object)| text.1.gap(&object.1) < 0.0 && !object.1.contains(&text.1))?;
        Some(format!("`{}` crosses the edge of {}", text.0, object.0))
    }

    /// No line between two cards passes behind a third node.
    pub fn hidden_line(&self) -> Option<String> {
        let is_card = |id| self.layout.placement(id).is_some_and(|placement| placement.card.is_some());
        let links = drawn_links(self.frame, &self.layout, None).into_iter().map(|drawn| (drawn.link.a, drawn.link.b));
        links.filter(|&(a, b)| is_card(a) && is_card(b) && self.layout.placements.len() <= 24).find_map(|(a, b)| {
            let path = self.layout.link_path(a, b).expect("both ends are visible");
            let mut others = self.layout.placements.iter().filter(|other| ![a, b].contains(&other.id));
            let other = others.find(|other| path.segments().any(|segment| other.blocks(&segment, 0.0)))?;
            Some(format!(
                "{}-{} passes behind {}",
                node_name(self.frame, a),
                node_name(self.frame, b),
                self.name(other)
            ))
        })
    }

    /// Each node is within its zone and its side, and within no other.
    pub fn misplaced_node(&self) -> Option<String> {
        let Picture { frame, layout, .. } = self;
        let is_misplaced = |node: &&NodePlacement| {
            let zone = frame.zones.iter().position(|zone| zone.members.contains(&node.id));
            let touched = layout.regions.iter().filter(|region| region.area.overlap(&node.area()) > 0.0).collect_vec();
            let is_in_its_zone = match touched[..] {
                [] => zone.is_none(),
                [region] => zone == Some(region.zone.into()) && region.area.contains(&node.area()),
                _ => false,
            };

            let side = frame.status.sides.iter().position(|side| side.members.contains(&node.id));
            let is_on_its_side = |at| layout.side_at(at).is_some_and(|area| area.index == side);
            !is_in_its_zone || !layout.walls.is_empty() && !node.area().corners().into_iter().all(is_on_its_side)
        };
        let node = layout.placements.iter().find(is_misplaced)?;
        Some(format!("{} is in the wrong zone or on the wrong side", self.name(node)))
    }

    /// The menus of the first and the last node, of a link and of the zones stay on the stage. Their lists keep
    /// clear of the selection.
    pub fn clipped_menu(&self) -> Option<String> {
        let Picture { frame, layout, .. } = self;
        let nodes = [layout.placements.first(), layout.placements.last()].into_iter().flatten();
        let links = drawn_links(frame, layout, None).into_iter().take(1);
        let selections = nodes.map(|placement| Selection::Node(placement.id));
        let selections = selections.chain(links.map(|drawn| Selection::Link(drawn.link.a, drawn.link.b)));
        let selections = selections.chain(layout.regions.iter().map(|region| Selection::Zone(region.zone)));
        selections.zip([ROW_PITCH_PX, TOUCH_ROW_PITCH_PX].into_iter().cycle()).find_map(|(selection, pitch)| {
            let menu = MenuLayout::of(layout, frame, selection, (200.0, 6.0 * pitch)).expect("it has a menu");
            let lists = [1, 12, 40].map(|count| menu.list_area(menu.target, count, pitch));
            let clipped = lists.iter().chain([&menu.area]).find(|area| !self.stage().contains(area));
            let covering = lists.iter().find(|list| **list != menu.area && list.overlap(&menu.target) > 0.0);
            Some(format!("the menu of {selection:?} has {:?}", clipped.or(covering)?))
        })
    }

    pub fn violation(&self) -> Option<String> {
        self.clutter()
            .or_else(|| self.hidden_line())
            .or_else(|| self.misplaced_node())
            .or_else(|| crossed_wall(self.frame, &self.layout))
            .or_else(|| self.clipped_menu())
    }
}
