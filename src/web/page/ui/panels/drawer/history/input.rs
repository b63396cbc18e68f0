//! Keyboard, wheel and pointer input on a history's canvas.

use std::rc::Rc;

use web_sys::{KeyboardEvent, PointerEvent, WheelEvent};
use yew::hook;

use super::controller::Controller;
use super::scene::Viewport;
use crate::ui::panels::drawer::canvas::{PointerHandlers, WHEEL_ZOOM_STEP, ZOOM_STEP, use_pointer};

/// Dragging pans, a click pins or unpins an operation, and hovering shows its order.
#[hook]
pub fn use_pointer_input(controller: &Rc<Controller>) -> PointerHandlers {
    let on_drag_start = {
        let controller = controller.clone();
        move || controller.scene().map(|scene| scene.frozen())
    };
    let on_drag = {
        let controller = controller.clone();
        move |start: &Viewport, dx: f64, dy: f64| {
            let viewport = Viewport { left: start.left.map(|left| left - dx), top: start.top - dy, ..*start };
            controller.update_viewport(&|_| viewport);
        }
    };
    let on_click = {
        let controller = controller.clone();
        move |event: &PointerEvent| {
            // Stop following the playhead, so that the clicked operation stays in place.
            controller.update_viewport(&|scene| scene.frozen());
            controller.toggle_pin(controller.hit_test(event));
        }
    };
    let controller = controller.clone();
    use_pointer(on_drag_start, on_drag, on_click, move |event| {
        controller.hover(event.and_then(|event| controller.hit_test(event)));
    })
}

impl Controller {
    /// The wheel pans along the time axis. With Shift it pans across the rows, and with Ctrl it zooms.
    pub fn on_wheel(&self, wheel: &WheelEvent) {
        let (x, dx, dy) = (f64::from(wheel.offset_x()), wheel.delta_x(), wheel.delta_y());
        self.update_viewport(&|scene| {
            if wheel.ctrl_key() || wheel.meta_key() {
                scene.zoomed_at(if dy < 0.0 { WHEEL_ZOOM_STEP } else { 1.0 / WHEEL_ZOOM_STEP }, x)
            } else if wheel.shift_key() && dx == 0.0 {
                Viewport { top: scene.top + dy, ..scene.frozen() }
            } else {
                Viewport { left: Some(scene.left + dx + dy), ..scene.frozen() }
            }
        });
    }

    pub fn on_key(&self, event: KeyboardEvent) {
        if event.alt_key() || event.ctrl_key() || event.meta_key() {
            return;
        }
        let layout = &self.layout.0;
        match event.key().as_str() {
            "ArrowRight" => self.move_cursor(&|active| active + 1),
            "ArrowLeft" => self.move_cursor(&|active| active.saturating_sub(1)),
            "ArrowDown" => self.move_cursor(&|active| layout.nearest_in_adjacent_row(active, true).unwrap_or(active)),
            "ArrowUp" => self.move_cursor(&|active| layout.nearest_in_adjacent_row(active, false).unwrap_or(active)),
            "Enter" => self.activate(),
            "e" | "E" => self.go_to_first_error(),
            "Escape" if self.active().is_some() => self.deselect(),
            "+" | "=" => self.update_viewport(&|scene| scene.zoomed_by(ZOOM_STEP)),
            "-" => self.update_viewport(&|scene| scene.zoomed_by(1.0 / ZOOM_STEP)),
            "0" => self.update_viewport(&|_| Viewport::INITIAL),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    /// Moves from the active operation to `next` of it, taking a pin along. Without an active operation, moves to the
    /// last one invoked by the playhead.
    fn move_cursor(&self, next: &dyn Fn(u32) -> u32) {
        let (operations, playhead) = (&self.props.history.operations, self.playhead());
        let invoked = operations.partition_point(|operation| playhead.is_none_or(|now| operation.invoked_at <= now));
        let target = self.active().map_or((invoked as u32).saturating_sub(1), next);
        if target as usize >= operations.len() {
            return;
        }
        if self.pinned.is_some() {
            self.select(target);
        } else {
            self.update_viewport(&|scene| scene.scrolled_to(target));
            self.hover(Some(target));
        }
    }

    /// Toggles the pin of the active operation. On a run's pinned unexplained operation, shows its messages instead.
    fn activate(&self) {
        let failure = self.props.history.check.as_ref().and_then(|check| check.failure);
        match failure.map(|failure| failure.operation) {
            Some(operation) if self.props.is_run && self.pinned == Some(operation) => self.show_messages(operation),
            _ => self.toggle_pin(self.active()),
        }
    }
}
