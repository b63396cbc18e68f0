//! What the canvases show, and how they are seen.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use web_sys::HtmlCanvasElement;
use worker_api::frame::Position;

use super::Driver;
use super::clock::rests;
use super::instruments::Instruments;
use super::playback::Mode;
use crate::stage::draw::label::Written;
use crate::stage::paint::{Look, Painter};
use crate::stage::palette::Palette;
use crate::stage::place::arrangement::Arrangement;
use crate::stage::place::layout::Layout;
use crate::stage::place::reach::Hit;

/// Draws the drawer's canvas for an instant.
pub type DrawAt = Rc<dyn Fn(Position)>;

pub struct Picture {
    painter: RefCell<Option<Painter>>,
    pub look: RefCell<Look>,
    /// Something has changed since it was drawn.
    pub dirty: Cell<bool>,
    pub instruments: Instruments,
    /// Draws the drawer's canvas with every frame of the run.
    pub drawn: RefCell<Option<DrawAt>>,
    /// The colours of the drawer's canvas, read once a theme.
    palette: RefCell<Option<Rc<Palette>>>,
}

impl Picture {
    pub fn new(look: Look) -> Picture {
        Picture {
            painter: RefCell::default(),
            look: RefCell::new(look),
            dirty: Cell::new(true),
            instruments: Instruments::default(),
            drawn: RefCell::default(),
            palette: RefCell::default(),
        }
    }
}

impl Picture {
    /// What the stage shows now, as an address of its own.
    pub fn image(&self) -> String {
        self.painter.borrow().as_ref().map(Painter::image).unwrap_or_default()
    }
}

impl Driver {
    pub fn look(&self, change: impl FnOnce(&mut Look)) {
        let mut look = self.picture.look.borrow_mut();
        let before = look.clone();
        change(&mut look);
        if *look != before {
            self.picture.dirty.set(true);
        }
    }

    /// Where everything stands in the picture; none before there is one.
    pub fn layout(&self) -> Option<Layout> {
        Some(self.picture.painter.borrow().as_ref()?.layout().clone())
    }

    /// How often the words about nodes have changed.
    pub fn rewritten(&self) -> u32 {
        self.picture.painter.borrow().as_ref().map_or(0, Painter::rewritten)
    }

    /// The words about nodes, and where they stand in it.
    pub fn written(&self) -> Vec<Written> {
        self.picture.painter.borrow().as_ref().map(|painter| painter.written().to_vec()).unwrap_or_default()
    }

    pub fn arrangement(&self) -> Arrangement {
        self.picture.look.borrow().arrangement.clone()
    }

    /// What the pointer, or else the keyboard, is on.
    pub fn hover(&self) -> Option<Hit> {
        self.picture.look.borrow().hover
    }

    pub fn attach(&self, canvas: HtmlCanvasElement) {
        *self.picture.painter.borrow_mut() = Painter::new(canvas);
        self.picture.dirty.set(true);
    }

    pub fn resize(&self, width: f64, height: f64) {
        if let Some(painter) = &mut *self.picture.painter.borrow_mut() {
            painter.resize(width, height, pixel_ratio());
        }
        self.redraw(0.0);
    }

    /// As sharp as the screen that the window is on now.
    pub(super) fn sharpen(&self) {
        if let Some(painter) = &mut *self.picture.painter.borrow_mut()
            && painter.sharpen(pixel_ratio())
        {
            self.picture.dirty.set(true);
        }
    }

    pub fn palette(&self) -> Option<Rc<Palette>> {
        let mut palette = self.picture.palette.borrow_mut();
        if palette.is_none() {
            *palette = Palette::read().map(Rc::new);
        }
        palette.clone()
    }

    pub fn retheme(&self) {
        *self.picture.palette.borrow_mut() = None;
        if let Some(painter) = &mut *self.picture.painter.borrow_mut() {
            painter.retheme();
        }
        self.picture.dirty.set(true);
    }

    pub(super) fn redraw(&self, passed: f64) {
        let Some(view) = self.view() else { return };
        let is_auto = self.tempo().mode == Mode::Auto;
        let rests = is_auto && rests(&view);
        let moving = self.is_playing() && !rests;
        let rate = self.tempo().rate(&self.pace(&view));
        self.picture.look.borrow_mut().rate = if moving { rate } else { 0.0 };
        let before = self.rewritten();
        if let Some(painter) = &mut *self.picture.painter.borrow_mut() {
            let settles = painter.paint(&view.frame, &self.picture.look.borrow(), passed);
            self.picture.dirty.set(settles);
        }
        // What can be read there can be asked for there.
        if self.rewritten() != before {
            self.chrome.unpublished.set(true);
        }
        // It looks how large its canvas is, which costs least before the instruments change the page.
        let draw = self.picture.drawn.borrow().clone();
        if let Some(draw) = draw {
            draw(view.frame.at);
        }
        self.picture.instruments.show(&view, (!rests).then_some(rate), moving && is_auto);
    }

    /// The next frame draws stage and drawer, however often it is asked for until then.
    pub fn touch(&self) {
        self.picture.dirty.set(true);
    }
}

fn pixel_ratio() -> f64 {
    web_sys::window().map_or(1.0, |window| window.device_pixel_ratio())
}
