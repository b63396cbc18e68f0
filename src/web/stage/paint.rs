//! Paints one frame of the stage, layer by layer. It runs in the animation frame, outside the virtual DOM. On screen,
//! the layers go into a display list, which repaints only the changed areas.

use std::cell::RefCell;
use std::rc::Rc;

use describe::NodeId;
use ui_strings::Strings;
use ui_strings::glossary::Glossary;
use worker_api::frame::Frame;

use super::brush::Brush;
use super::display_list::DisplayList;
use super::palette::Palette;
use super::transitions::Transitions;
use crate::canvas::Canvas;
use crate::draw::label::LabelLine;
use crate::draw::matrix::draw_matrix;
use crate::draw::partition;
use crate::draw::stroke::draw_stroke;
use crate::draw::traffic::{advance_dash_offset, draw_streams};
use crate::draw::zone::{draw_regions, draw_zone_labels};
use crate::followed_operation::FollowedOperation;
use crate::layers::Layers;
use crate::placement::arrangement::Arrangement;
use crate::placement::geometry::{Area, Point};
use crate::placement::hit_test::Hit;
use crate::placement::layout::{Layout, Roster, Screen, magnification};
use crate::selection::Selection;

/// Everything besides the frame that affects the painted image.
#[derive(Clone, PartialEq)]
pub struct RenderOptions {
    pub selection: Option<Selection>,
    pub followed_operation: Option<Rc<FollowedOperation>>,
    pub hover: Option<Hit>,
    pub is_moving: bool,
    /// Disables transitions and moving dashes.
    pub reduced_motion: bool,
    /// Simulated microseconds per real second; 0 while paused.
    pub rate: f64,
    pub strings: &'static Strings,
    pub arrangement: Arrangement,
    pub screen: Screen,
    /// Whether a hint, narration or notice covers the top of the stage.
    pub has_banner: bool,
    /// The stroke of a gesture in progress, and whether it is a cut.
    pub stroke: Option<(Vec<Point>, bool)>,
    /// The terms to underline while paused.
    pub glossary: Glossary,
}

impl RenderOptions {
    pub fn new(strings: &'static Strings) -> RenderOptions {
        RenderOptions {
            selection: None,
            followed_operation: None,
            hover: None,
            is_moving: false,
            reduced_motion: false,
            rate: 0.0,
            strings,
            arrangement: Arrangement::default(),
            screen: Screen::default(),
            has_banner: false,
            stroke: None,
            glossary: Glossary::default(),
        }
    }
}

/// Paints frames on one canvas, and keeps the layout and transitions between them.
pub struct Painter {
    /// Whether it repaints only the areas that have changed.
    is_incremental: bool,
    /// The display list on the canvas; `None` if it must be repainted as a whole.
    shown: Option<DisplayList>,
    /// The list of the frame before, kept for its memory.
    spare: DisplayList,
    palette: Palette,
    layout: Layout,
    /// The nodes that `layout` was computed for.
    roster: Roster,
    arrangement: Arrangement,
    screen: Screen,
    /// The canvas size in CSS pixels.
    size: (f64, f64),
    pixel_ratio: f64,
    transitions: Transitions,
    /// The animation phase of the traffic lines.
    dash_offset: f64,
    /// The area of each node's label in the last frame.
    label_boxes: Vec<(NodeId, Area)>,
    label_lines: Vec<LabelLine>,
    /// Incremented whenever `label_lines` changes.
    label_version: u32,
}

impl Painter {
    /// Returns a painter for a canvas on which nothing else draws. It repaints only the areas that have changed.
    pub fn incremental(palette: Palette) -> Painter {
        Painter { is_incremental: true, ..Painter::new(palette) }
    }

    /// Returns a painter that draws each frame in full, as an export needs.
    pub fn new(palette: Palette) -> Painter {
        Painter {
            is_incremental: false,
            shown: None,
            spare: DisplayList::default(),
            palette,
            layout: Layout::default(),
            roster: Roster::default(),
            arrangement: Arrangement::default(),
            screen: Screen::default(),
            size: (0.0, 0.0),
            pixel_ratio: 1.0,
            transitions: Transitions::default(),
            dash_offset: 0.0,
            label_boxes: Vec::new(),
            label_lines: Vec::new(),
            label_version: 0,
        }
    }

    pub fn resize(&mut self, width: f64, height: f64, pixel_ratio: f64) {
        self.size = (width, height);
        self.pixel_ratio = pixel_ratio;
        self.transitions.start_from(&self.layout);
        self.lay_out();
    }

    /// Returns the canvas size in CSS pixels.
    pub fn size(&self) -> (f64, f64) {
        self.size
    }

    pub fn pixel_ratio(&self) -> f64 {
        self.pixel_ratio
    }

    /// Returns the current layout, without transitions.
    pub fn layout(&self) -> &Layout {
        &self.layout
    }

    pub fn label_boxes(&self) -> &[(NodeId, Area)] {
        &self.label_boxes
    }

    pub fn label_version(&self) -> u32 {
        self.label_version
    }

    pub fn label_lines(&self) -> &[LabelLine] {
        &self.label_lines
    }

    fn magnification(&self) -> f64 {
        magnification(self.screen, self.size.0)
    }

    fn lay_out(&mut self) {
        self.shown = None;
        let (width, height) = (self.size.0 / self.magnification(), self.size.1 / self.magnification());
        self.layout = Layout::for_roster(self.screen, &self.roster, width, height).arranged(&self.arrangement);
    }

    pub fn set_palette(&mut self, palette: Palette) {
        self.shown = None;
        self.palette = palette;
    }

    /// Paints a frame. Returns true if a transition is in progress and needs another repaint.
    pub fn paint(&mut self, canvas: &dyn Canvas, frame: &Frame, options: &RenderOptions, elapsed_ms: f64) -> bool {
        let roster = Roster::of(frame);
        if roster != self.roster || options.arrangement != self.arrangement || options.screen != self.screen {
            if roster != self.roster {
                self.transitions.reset();
            }
            self.roster = roster;
            self.arrangement = options.arrangement.clone();
            self.screen = options.screen;
            self.lay_out();
        }
        let mut transitions = std::mem::take(&mut self.transitions);
        transitions.begin_frame(if options.reduced_motion { f64::INFINITY } else { elapsed_ms });
        transitions.update_partition(&frame.node_groups);
        let layout = transitions.layout(&self.layout);
        let scale = self.pixel_ratio * self.magnification();
        canvas.set_scale(scale);
        let whole = Area { x: 0.0, y: 0.0, w: layout.width, h: layout.height };
        let display_list = self.is_incremental.then(|| RefCell::new(std::mem::take(&mut self.spare)));
        if display_list.is_none() {
            canvas.clear(whole);
        }
        let brush = Brush::recording(canvas, &self.palette, display_list.as_ref());
        let layers = Layers { brush: &brush, layout: &layout, frame, options };
        let selected_zone = if let Some(Selection::Zone(index)) = options.selection { Some(index) } else { None };
        draw_regions(&brush, &layout, frame, selected_zone);
        for (side, clients) in layers.sides_with_clients(&transitions.sides) {
            brush.with_alpha(transitions.partition_progress, || {
                partition::draw_side(&brush, &layout, side, &clients, transitions.partition_progress)
            });
        }
        layers.draw_links(&mut transitions);
        if options.is_moving && options.rate > 0.0 && !options.reduced_motion {
            self.dash_offset = advance_dash_offset(self.dash_offset, elapsed_ms);
        }
        draw_streams(&brush, &layout, frame, self.dash_offset);
        draw_matrix(&brush, &layout, frame, options.selection);
        draw_zone_labels(&brush, &layout, frame, selected_zone, options);
        layers.draw_nodes();
        let mut markers = layers.draw_vote_arrows(&mut transitions);
        markers.extend(layers.draw_peer_statuses());
        let (label_boxes, lines) = layers.draw_labels(&mut transitions, &markers);
        let mut avoid =
            if transitions.sides.is_empty() { Vec::new() } else { layers.side_label_obstacles(&label_boxes) };
        for (side, clients) in layers.sides_with_clients(&transitions.sides) {
            let tag = partition::client_tag(frame, side, options.strings);
            brush.with_alpha(transitions.partition_progress, || {
                let clients = (&clients[..], tag.as_deref());
                partition::draw_side_label(&brush, &layout, (side, options.strings), clients, &mut avoid)
            });
        }
        layers.draw_messages();
        if let Some((line, is_cut)) = &options.stroke {
            draw_stroke(&brush, line, *is_cut);
        }
        if let Some(list) = display_list.map(RefCell::into_inner) {
            list.paint(canvas, self.shown.as_ref(), whole, scale);
            self.spare = self.shown.replace(list).unwrap_or_default();
            self.spare.clear();
        }
        let is_settled = transitions.is_settled();
        self.transitions = transitions;
        self.label_version += u32::from(lines != self.label_lines);
        (self.label_boxes, self.label_lines) = (label_boxes, lines);
        !is_settled
    }
}

#[cfg(test)]
mod tests {
    use describe::{Epoch, EpochKind, Fill, MessageView, NodeKind, NodeView, RoleStyle, Shape, Time};
    use ui_strings::EN;
    use worker_api::frame::{Health, InFlightMessage, NodeFrame};

    use super::*;
    use crate::svg::SvgCanvas;

    /// Builds a frame of any size, without running a system.
    fn synthetic_frame(nodes: u16, messages: u64) -> Frame {
        let node = |id: u16| NodeFrame {
            id: NodeId(id),
            name: format!("n{}", id + 1),
            kind: NodeKind::Server,
            health: if id % 7 == 3 { Health::Crashed } else { Health::Up },
            view: NodeView {
                label: format!("following n{}", id % 5 + 1).into(),
                role_style: if id == 0 { RoleStyle::Leader } else { RoleStyle::Follower },
                epoch: Some(Epoch { kind: EpochKind::Epoch, number: u64::from(id % 4) }),
                ..NodeView::default()
            },
            clock_offset: 0,
            clock_drift_ppm: 0,
            inbox_len: 0,
            unsynced_records: 0,
            actions: Vec::new(),
        };
        let message = |number: u64| {
            let from = (number * 7 % u64::from(nodes)) as u16;
            let to = (from + 1 + (number * 11 % u64::from(nodes - 1)) as u16) % nodes;
            let view = MessageView {
                label: format!("PROP {number}"),
                shape: [Shape::Proposal, Shape::Decision, Shape::Routine, Shape::Election][number as usize % 4],
                fill: Fill::Request,
                epoch: Some(Epoch { kind: EpochKind::Epoch, number: number % 4 }),
                rows: Vec::new(),
            };
            let (sent_at, arrives_at) = (Time(1_000 - number % 500), Some(Time(1_500 + number % 300)));
            let (from, to) = (NodeId(from), NodeId(to));
            InFlightMessage {
                id: number,
                from,
                to,
                sent_at,
                arrives_at,
                stalled_index: None,
                bytes: 64,
                view,
                script_name: String::new(),
                is_held: false,
            }
        };
        let mut frame = Frame {
            nodes: (0..nodes).map(node).collect(),
            in_flight: (0..messages).map(message).collect(),
            ..Frame::default()
        };
        frame.at.time = Time(1_200);
        frame
    }

    #[test]
    fn a_large_cluster_is_painted_and_settles() {
        for (nodes, messages) in [(5, 50), (50, 1_000)] {
            let mut painter = Painter::incremental(Palette::default());
            painter.resize(1040.0, 620.0, 1.0);
            let options = RenderOptions { is_moving: true, rate: 500.0, ..RenderOptions::new(&EN) };
            let (canvas, mut frame) = (SvgCanvas::default(), synthetic_frame(nodes, messages));
            let settles = (0..200).any(|_| {
                frame.at.time.0 += 1;
                !painter.paint(&canvas, &frame, &options, 16.7)
            });
            assert!(settles, "all transitions finish");
            assert!(canvas.elements().matches("<path").count() > usize::from(nodes));
        }
    }
}
