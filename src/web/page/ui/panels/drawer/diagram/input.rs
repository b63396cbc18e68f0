//! Keyboard, wheel and pointer input on the diagram.

use std::cell::RefCell;
use std::rc::Rc;

use web_sys::{KeyboardEvent, PointerEvent, WheelEvent};
use yew::{Callback, UseStateSetter, hook};

use super::state::DiagramState;
use crate::model::intent::Intent;
use crate::runtime::driver::Driver;
use crate::ui::panels::drawer::canvas::{PointerHandlers, WHEEL_ZOOM_STEP, ZOOM_STEP, use_pointer};

/// The trace entry under the pointer, and the pointer's position on the canvas.
#[derive(Clone, Copy, PartialEq)]
pub struct Hit {
    pub x: f64,
    pub y: f64,
    pub entry: u32,
}

/// Applies input to the diagram's state.
pub struct Controller {
    pub driver: Rc<Driver>,
    pub state: Rc<RefCell<DiagramState>>,
    pub set_tooltip: UseStateSetter<Option<Hit>>,
    pub on_intent: Callback<Intent>,
}

/// Dragging pans, a click selects or deselects an entry, and hovering shows a tooltip.
#[hook]
pub fn use_pointer_input(controller: &Rc<Controller>) -> PointerHandlers {
    let on_drag_start = {
        let controller = controller.clone();
        move || Some(controller.state.borrow().pan_px)
    };
    let on_drag = {
        let controller = controller.clone();
        move |start_px: &f64, _: f64, dy: f64| {
            controller.set_tooltip.set(None);
            controller.update(&|state| state.pan_px = start_px + dy);
        }
    };
    let on_click = {
        let controller = controller.clone();
        move |event: &PointerEvent| match controller.hit_test(event) {
            Some(hit) => controller.select(hit.entry),
            None => controller.on_intent.emit(Intent::SelectEvent(None)),
        }
    };
    let controller = controller.clone();
    use_pointer(on_drag_start, on_drag, on_click, move |event| controller.on_hover(event))
}

impl Controller {
    /// Changes the state and repaints.
    pub fn update(&self, change: &dyn Fn(&mut DiagramState)) {
        change(&mut self.state.borrow_mut());
        self.driver.request_redraw();
    }

    pub fn zoom(&self, factor: f64) {
        self.update(&|state| state.zoom(self.driver.position(), factor));
    }

    /// The wheel pans; with Ctrl it zooms.
    pub fn on_wheel(&self, wheel: &WheelEvent) {
        if wheel.ctrl_key() || wheel.meta_key() {
            self.zoom(if wheel.delta_y() < 0.0 { WHEEL_ZOOM_STEP } else { 1.0 / WHEEL_ZOOM_STEP });
        } else {
            self.update(&|state| state.pan_px -= wheel.delta_y());
        }
    }

    pub fn on_key(&self, event: &KeyboardEvent, selected: Option<u32>) {
        match event.key().as_str() {
            "ArrowDown" => self.step(selected, 1),
            "ArrowUp" => self.step(selected, -1),
            "+" | "=" => self.zoom(ZOOM_STEP),
            "-" => self.zoom(1.0 / ZOOM_STEP),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    fn on_hover(&self, event: Option<&PointerEvent>) {
        let hit = event.and_then(|event| self.hit_test(event));
        let hovered = hit.map(|hit| hit.entry);
        if self.state.borrow().hovered != hovered {
            self.update(&|state| state.hovered = hovered);
        }
        self.set_tooltip.set(hit);
    }

    fn hit_test(&self, event: &PointerEvent) -> Option<Hit> {
        let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
        Some(Hit { x, y, entry: self.state.borrow().hit_test(&self.driver, x, y)? })
    }

    /// Selects the entry at `offset` from the selected one or, without a selection, from the playhead.
    fn step(&self, selected: Option<u32>, offset: i32) {
        let current = selected.unwrap_or_else(|| self.driver.trace().last_at(self.driver.position()));
        let next = current.saturating_add_signed(offset);
        if self.driver.trace().get(next).is_some() {
            self.select(next);
        }
    }

    /// Selects an entry and seeks to it.
    fn select(&self, number: u32) {
        let at = self.driver.trace().get(number).map(|entry| entry.at);
        self.on_intent.emit(Intent::SelectEvent(Some(number)));
        if let Some(at) = at {
            self.on_intent.emit(Intent::Seek(at));
        }
    }
}
