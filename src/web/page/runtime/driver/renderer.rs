//! Repaints the stage and the drawer's canvas, and holds their render options.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use stage::paint::{Painter, RenderOptions};
use stage::palette::Palette;
use stage::placement::arrangement::Arrangement;
use stage::placement::hit_test::Hit;
use stage::placement::layout::Layout;
use web_sys::HtmlCanvasElement;
use worker_api::frame::Position;

use super::Driver;
use super::clock::is_quiescent;
use super::instruments::Instruments;
use crate::model::playback::PlaybackMode;
use crate::platform::animation::request_frame;
use crate::platform::canvas::{WebCanvas, read_palette};

/// Paints the drawer's canvas for a playhead position.
pub type DrawAt = Rc<dyn Fn(Position)>;

pub struct Renderer {
    painter: RefCell<Option<Painter>>,
    canvas: RefCell<Option<WebCanvas>>,
    pub options: RefCell<RenderOptions>,
    /// Whether the next animation frame must repaint.
    pub is_dirty: Cell<bool>,
    pub instruments: Instruments,
    /// Called on every repaint while the drawer has a canvas.
    pub draw_drawer: RefCell<Option<DrawAt>>,
    /// The colours for the drawer's canvas, cached until the theme changes.
    palette: RefCell<Option<Rc<Palette>>>,
}

impl Renderer {
    pub fn new(options: RenderOptions) -> Renderer {
        Renderer {
            painter: RefCell::default(),
            canvas: RefCell::default(),
            options: RefCell::new(options),
            is_dirty: Cell::new(true),
            instruments: Instruments::default(),
            draw_drawer: RefCell::default(),
            palette: RefCell::default(),
        }
    }

    /// Returns an image of the stage, or an empty string if no canvas is attached.
    pub fn to_data_url(&self) -> String {
        self.canvas.borrow().as_ref().and_then(|canvas| canvas.element.to_data_url().ok()).unwrap_or_default()
    }

    fn resize(&self, (width, height): (f64, f64), pixel_ratio: f64) {
        if let (Some(painter), Some(canvas)) = (&mut *self.painter.borrow_mut(), &*self.canvas.borrow()) {
            canvas.resize(width, height, pixel_ratio);
            painter.resize(width, height, pixel_ratio);
        }
    }
}

impl Driver {
    /// Applies `change` to the render options and schedules a repaint if they differ.
    pub fn update_options(&self, change: impl FnOnce(&mut RenderOptions)) {
        let mut options = self.renderer.options.borrow_mut();
        let before = options.clone();
        change(&mut options);
        if *options != before {
            self.request_redraw();
        }
    }

    /// Returns the stage's layout, or `None` until a canvas is attached.
    pub fn layout(&self) -> Option<Layout> {
        Some(self.renderer.painter.borrow().as_ref()?.layout().clone())
    }

    pub fn arrangement(&self) -> Arrangement {
        self.renderer.options.borrow().arrangement.clone()
    }

    /// Returns the node or link under the pointer or with keyboard focus.
    pub fn hover(&self) -> Option<Hit> {
        self.renderer.options.borrow().hover
    }

    pub fn attach(&self, canvas: HtmlCanvasElement) {
        self.renderer.canvas.replace(WebCanvas::new(canvas));
        self.renderer.painter.replace(read_palette().map(Painter::incremental));
        self.request_redraw();
    }

    pub fn resize(&self, width: f64, height: f64) {
        self.renderer.resize((width, height), pixel_ratio());
        self.redraw(0.0);
    }

    /// Matches the canvas resolution to the current screen, since the window can move between screens.
    pub(super) fn sync_pixel_ratio(&self) {
        let pixel_ratio = pixel_ratio();
        self.renderer.instruments.playhead.pixel_ratio.set(pixel_ratio);
        let painted = self.renderer.painter.borrow().as_ref().map(|painter| (painter.size(), painter.pixel_ratio()));
        if let Some((size, painted_ratio)) = painted
            && painted_ratio != pixel_ratio
        {
            self.renderer.resize(size, pixel_ratio);
            self.request_redraw();
        }
    }

    pub fn palette(&self) -> Option<Rc<Palette>> {
        let mut palette = self.renderer.palette.borrow_mut();
        if palette.is_none() {
            *palette = read_palette().map(Rc::new);
        }
        palette.clone()
    }

    pub fn reload_theme(&self) {
        *self.renderer.palette.borrow_mut() = None;
        if let (Some(painter), Some(palette)) = (&mut *self.renderer.painter.borrow_mut(), read_palette()) {
            painter.set_palette(palette);
        }
        self.request_redraw();
    }

    pub(super) fn redraw(&self, elapsed_ms: f64) {
        let Some(view) = self.view().filter(|_| !self.publisher.is_frozen.get()) else { return };
        let is_auto = self.speed().mode == PlaybackMode::Auto;
        let is_at_rest = is_auto && is_quiescent(&view);
        let is_moving = self.is_playing() && !is_at_rest;
        let rate = self.speed().rate(&self.pace(&view));
        self.renderer.options.borrow_mut().rate = if is_moving { rate } else { 0.0 };
        self.actors(&view).clone_into(&mut self.renderer.options.borrow_mut().actors);
        if let (Some(painter), Some(canvas)) =
            (&mut *self.renderer.painter.borrow_mut(), &*self.renderer.canvas.borrow())
        {
            let is_animating = painter.paint(canvas, &view.frame, &self.renderer.options.borrow(), elapsed_ms);
            self.renderer.is_dirty.set(false);
            if is_animating {
                self.request_redraw();
            }
        }
        // The drawer reads its canvas size. Doing that before the instruments write to the DOM avoids a reflow.
        let draw = self.renderer.draw_drawer.borrow().clone();
        if let Some(draw) = draw {
            draw(view.frame.at);
        }
        self.renderer.instruments.update(&view, (!is_at_rest).then_some(rate), is_moving && is_auto);
    }

    /// Schedules one repaint of the stage and the drawer for the next animation frame.
    pub fn request_redraw(&self) {
        self.renderer.is_dirty.set(true);
        request_frame();
    }
}

fn pixel_ratio() -> f64 {
    web_sys::window().map_or(1.0, |window| window.device_pixel_ratio())
}
