//! Paints one frame of the stage, layer by layer. It runs in the animation frame, outside the virtual DOM. On screen,
//! the layers go into a display list, which repaints only the changed areas.

use std::cell::RefCell;
use std::rc::Rc;

use describe::NodeId;
use ui_strings::Strings;
use worker_api::frame::Frame;

use crate::brush::Brush;
use crate::canvas::Canvas;
use crate::display_list::DisplayList;
use crate::draw::Scene;
use crate::draw::call::draw_drops;
use crate::draw::link::{draw_impairments, draw_links};
use crate::draw::matrix::draw_matrix;
use crate::draw::message::draw_messages;
use crate::draw::node::draw_nodes;
use crate::draw::panel::draw_panels;
use crate::draw::partition::{draw_side_labels, draw_sides, draw_walls};
use crate::draw::stroke::draw_stroke;
use crate::draw::traffic::{advance_dash_offset, draw_streams};
use crate::draw::zone::{draw_regions, draw_zone_labels};
use crate::followed_operation::FollowedOperation;
use crate::links::drawn_links;
use crate::palette::Palette;
use crate::placement::arrangement::Arrangement;
use crate::placement::geometry::{Area, Point};
use crate::placement::hit_test::Hit;
use crate::placement::layout::{Layout, NodePlacement, Roster, Screen, magnification};
use crate::selection::Selection;
use crate::transitions::{Key, Transitions};

/// Everything besides the frame that affects the painted image.
#[derive(Clone, PartialEq)]
pub struct RenderOptions {
    pub selection: Option<Selection>,
    pub followed_operation: Option<Rc<FollowedOperation>>,
    pub hover: Option<Hit>,
    /// The nodes that act in the step being told. Unless it is empty, the others are faint.
    pub actors: Vec<NodeId>,
    pub is_moving: bool,
    /// Disables transitions and moving dashes.
    pub reduced_motion: bool,
    /// Simulated microseconds per real second; 0 while paused.
    pub rate: f64,
    pub strings: &'static Strings,
    pub arrangement: Arrangement,
    pub screen: Screen,
    /// The stroke of a gesture in progress, and whether it is a cut.
    pub stroke: Option<(Vec<Point>, bool)>,
}

impl RenderOptions {
    pub fn new(strings: &'static Strings) -> RenderOptions {
        RenderOptions {
            selection: None,
            followed_operation: None,
            hover: None,
            actors: Vec::new(),
            is_moving: false,
            reduced_motion: false,
            rate: 0.0,
            strings,
            arrangement: Arrangement::default(),
            screen: Screen::default(),
            stroke: None,
        }
    }

    /// Returns the selection, or else the hovered node. All of its connections are drawn.
    pub fn focus(&self) -> Option<Selection> {
        self.selection.or(if let Some(Hit::Node(id)) = self.hover { Some(Selection::Node(id)) } else { None })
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
    /// `layout` without the drag in progress, the zoom and the pan.
    plain_layout: Layout,
    /// The nodes that `layout` was computed for.
    roster: Roster,
    arrangement: Arrangement,
    screen: Screen,
    /// The canvas size in CSS pixels.
    size: (f64, f64),
    pixel_ratio: f64,
    /// The space above the stage, on a canvas that has other things too.
    top: f64,
    transitions: Transitions,
    /// The animation phase of the traffic lines.
    dash_offset: f64,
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
            plain_layout: Layout::default(),
            roster: Roster::default(),
            arrangement: Arrangement::default(),
            screen: Screen::default(),
            size: (0.0, 0.0),
            pixel_ratio: 1.0,
            top: 0.0,
            transitions: Transitions::default(),
            dash_offset: 0.0,
        }
    }

    /// Makes a painter from [`Painter::new`] draw the stage `top` pixels below the canvas's edge.
    #[must_use]
    pub fn below(self, top: f64) -> Painter {
        Painter { top, ..self }
    }

    pub fn resize(&mut self, width: f64, height: f64, pixel_ratio: f64) {
        self.size = (width, height);
        self.pixel_ratio = pixel_ratio;
        self.transitions.reset();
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

    fn magnification(&self) -> f64 {
        magnification(self.screen, self.size.0)
    }

    fn lay_out(&mut self) {
        let size = (self.size.0 / self.magnification(), self.size.1 / self.magnification());
        self.plain_layout = Layout::sketched(self.screen, &self.roster, size, &self.arrangement.sketch);
        self.arrange();
    }

    fn arrange(&mut self) {
        self.shown = None;
        self.layout = self.plain_layout.clone().arranged(&self.arrangement);
    }

    fn update_layout(&mut self, roster: Roster, RenderOptions { arrangement, screen, .. }: &RenderOptions) {
        let is_outdated =
            roster != self.roster || *screen != self.screen || arrangement.sketch != self.arrangement.sketch;
        if !is_outdated && *arrangement == self.arrangement {
            return;
        }
        // The nodes follow the pointer at once.
        if *screen != self.screen || arrangement.dragged.is_some() || !arrangement.has_same_viewport(&self.arrangement)
        {
            self.transitions.reset();
        }

        (self.roster, self.arrangement, self.screen) = (roster, arrangement.clone(), *screen);
        if is_outdated { self.lay_out() } else { self.arrange() }
    }

    pub fn set_palette(&mut self, palette: Palette) {
        self.shown = None;
        self.palette = palette;
    }

    /// Paints a frame. Returns true if a transition is in progress and needs another repaint.
    pub fn paint(&mut self, canvas: &dyn Canvas, frame: &Frame, options: &RenderOptions, elapsed_ms: f64) -> bool {
        self.update_layout(Roster::of(frame), options);
        self.transitions.begin_frame(if options.reduced_motion { f64::INFINITY } else { elapsed_ms });
        if options.is_moving && options.rate > 0.0 && !options.reduced_motion {
            self.dash_offset = advance_dash_offset(self.dash_offset, elapsed_ms);
        }
        let scale = self.pixel_ratio * self.magnification();
        let layout = self.transitions.layout(&self.layout, frame);
        canvas.set_scale(scale);
        let whole = Area { x: 0.0, y: 0.0, w: layout.width, h: layout.height };
        let display_list = self.is_incremental.then(|| RefCell::new(std::mem::take(&mut self.spare)));
        if display_list.is_none() {
            canvas.clear(Area { y: self.top, ..whole });
        }
        let brush = Brush::recording(canvas, &self.palette, display_list.as_ref());
        let mut draw = || {
            draw_layers(
                Scene { brush: &brush, layout: &layout, frame, options },
                &mut self.transitions,
                self.dash_offset,
            )
        };
        if self.top == 0.0 {
            draw()
        } else {
            brush.shifted_down(self.top, draw)
        }
        if let Some(list) = display_list.map(RefCell::into_inner) {
            list.paint(canvas, self.shown.as_ref(), whole, scale);
            self.spare = self.shown.replace(list).unwrap_or_default();
            self.spare.clear();
        }
        self.transitions.is_moving()
    }
}

/// Draws the elements from the back to the front.
fn draw_layers(scene: Scene, transitions: &mut Transitions, dash_offset: f64) {
    let Scene { brush, layout, frame, options } = scene;
    let wall = if layout.walls.is_empty() { 0.0 } else { transitions.follow(Key::Wall, Some(0.0), 1.0) };
    let links = drawn_links(frame, layout, options.focus());
    // The areas that free labels must avoid. A card's margin has its badges.
    let cards = layout.placements.iter().map(NodePlacement::area).map(|area| area.grown(4.0 * layout.scale));
    let mut taken: Vec<Area> = cards.chain(layout.panels.iter().map(|panel| panel.1)).collect();
    taken.extend(layout.matrix.map(|matrix| matrix.grown(40.0)));
    brush.with_alpha(wall, || draw_sides(scene));
    draw_regions(scene);
    draw_links(scene, &links);
    draw_streams(brush, layout, frame, dash_offset);
    draw_walls(scene, wall);
    draw_zone_labels(scene, &mut taken);
    brush.with_alpha(wall, || draw_side_labels(scene, &mut taken));
    draw_impairments(scene, &links, &mut taken);
    draw_nodes(scene, transitions);
    draw_messages(scene, &mut taken);
    draw_drops(scene);
    draw_matrix(brush, layout, frame, options.selection);
    draw_panels(scene, transitions);
    if let Some((line, is_cut)) = &options.stroke {
        draw_stroke(brush, line, *is_cut);
    }
}

#[cfg(test)]
mod tests {
    use describe::{Epoch, EpochKind, Fill, MessageView, NodeId, NodeKind, NodeView, RoleStyle, Shape, Time};
    use ui_strings::EN;
    use worker_api::frame::{Health, InFlightMessage, NodeFrame};

    use super::*;
    use crate::svg::SvgCanvas;

    /// Builds a frame of any size, without running a system.
    fn synthetic_frame(nodes: u16, messages: u64) -> Frame {
        let node = |id: u16| NodeFrame {
            id: NodeId(id),
            name: format!("n{}", id + 1),
            own_name: None,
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
            armed_faults: Vec::new(),
            is_absent: false,
            is_starting: false,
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
