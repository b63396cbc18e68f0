//! Editing a fault on the timeline. A click selects its bar, dragging moves it or one of its ends, and Delete removes
//! it. With the keyboard, the arrows move the bar, Shift and the arrows move its end, and Enter applies the change.

use std::cell::RefCell;
use std::rc::Rc;

use describe::Time;
use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent, PointerEvent};
use worker_api::FaultBar;
use yew::{Callback, NodeRef, UseStateSetter};

use super::faults::FaultTrackProps;
use crate::model::fault_edit::{DragHandle, FaultSpan, removal_changes};
use crate::model::intent::Intent;

/// A press this close to an end of a bar resizes it.
const RESIZE_EDGE_PX: f64 = 8.0;
/// A press that moves less than this is a click.
const CLICK_TOLERANCE_PX: f64 = 3.0;
/// The distance of one arrow key press, as a fraction of the axis.
const KEYBOARD_STEP: f64 = 0.01;

/// A fault that is being moved or resized. The schedule changes only when the drag ends.
#[derive(Clone, Copy, PartialEq)]
pub struct Drag {
    /// The fault's schedule index.
    pub entry: u32,
    pub span: FaultSpan,
    handle: DragHandle,
    /// The pointer's x at the start of the drag, or `None` for the keyboard.
    pub start_x: Option<f64>,
    was_selected: bool,
}

/// The state that the editors of all bars share during one render.
pub struct TrackState {
    pub props: FaultTrackProps,
    /// The time up to which an ongoing fault is drawn.
    pub end: Time,
    /// The current drag. Event handlers can run several times between renders, so they do not use the rendered copy.
    pub drag: Rc<RefCell<Option<Drag>>>,
    pub set_rendered_drag: UseStateSetter<Option<Drag>>,
}

/// The event handlers of one fault's bar.
#[derive(Clone)]
pub struct FaultEditor {
    pub track: Rc<TrackState>,
    /// An index into the timeline's faults.
    pub index: usize,
}

impl FaultEditor {
    pub fn bar(&self) -> &FaultBar {
        &self.faults()[self.index]
    }

    fn faults(&self) -> &[FaultBar] {
        &self.track.props.view.timeline.faults
    }

    /// Returns whether the fault has a schedule entry that can be edited.
    pub fn is_editable(&self) -> bool {
        self.bar().entry != u32::MAX
    }

    pub fn is_selected(&self) -> bool {
        self.is_editable() && self.track.props.selected == Some(self.bar().entry)
    }

    pub fn callback<T>(&self, handle: impl Fn(&FaultEditor, T) + 'static) -> Callback<T> {
        let editor = self.clone();
        Callback::from(move |event| handle(&editor, event))
    }

    pub fn on_pointer_down(&self, event: PointerEvent) {
        if event.button() != 0 || !self.is_editable() || self.track.props.is_measuring {
            return;
        }
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let Some(button) = target.and_then(|target| target.closest("button").ok().flatten()) else { return };
        let bounds = button.get_bounding_client_rect();
        let x = f64::from(event.client_x());
        let edge = RESIZE_EDGE_PX.min(bounds.width() / 3.0);
        let handle = if x - bounds.left() < edge {
            DragHandle::Start
        } else if bounds.right() - x < edge {
            DragHandle::End
        } else {
            DragHandle::Whole
        };
        let _ = button.set_pointer_capture(event.pointer_id());
        self.select();
        self.set_drag(Some(Drag { handle, start_x: Some(x), was_selected: self.is_selected(), ..self.new_drag() }));
    }

    pub fn on_pointer_move(&self, event: PointerEvent) {
        let Some(drag @ Drag { start_x: Some(start_x), .. }) = self.drag() else { return };
        let (x, original) = (f64::from(event.client_x()), FaultSpan::of(self.bar()));
        // The handle follows the pointer, even where the axis is not linear.
        let fraction = self.fraction_at_x(x) - self.fraction_at_x(start_x);
        let is_click = (x - start_x).abs() < CLICK_TOLERANCE_PX;
        let offset = if is_click { 0 } else { self.offset_micros(original, drag.handle, fraction) };
        let span = if offset == 0 { original } else { original.dragged(drag.handle, offset, self.track.end) };
        self.set_drag(Some(Drag { span, ..drag }));
    }

    pub fn on_key(&self, event: KeyboardEvent) {
        let handle = if event.shift_key() { DragHandle::End } else { DragHandle::Whole };
        match (event.key().as_str(), event.alt_key()) {
            ("ArrowLeft", false) => self.nudge(handle, -KEYBOARD_STEP),
            ("ArrowRight", false) => self.nudge(handle, KEYBOARD_STEP),
            ("Enter", _) => {
                self.select();
                self.finish_drag();
            }
            ("Delete" | "Backspace", _) => {
                self.remove();
                // The focused bar is about to disappear.
                focus_ruler(&self.track.props.field);
            }
            ("Escape", _) => {
                self.set_drag(None);
                self.emit(Intent::SelectFault(None));
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    /// Applies the drag to the schedule. A click on a bar that was already selected deselects it.
    pub fn finish_drag(&self) {
        let drag = self.drag();
        self.set_drag(None);
        let Some(drag) = drag else { return };
        let changes = drag.span.changes(self.bar(), self.faults());
        if !changes.is_empty() {
            self.emit(Intent::EditSchedule(changes));
        } else if drag.was_selected {
            self.emit(Intent::SelectFault(None));
        }
    }

    pub fn remove(&self) {
        self.set_drag(None);
        self.emit(Intent::EditSchedule(removal_changes(self.bar(), self.faults())));
    }

    pub fn set_drag(&self, drag: Option<Drag>) {
        self.track.drag.replace(drag);
        self.track.set_rendered_drag.set(drag);
    }

    fn drag(&self) -> Option<Drag> {
        *self.track.drag.borrow()
    }

    fn new_drag(&self) -> Drag {
        let bar = self.bar();
        Drag {
            entry: bar.entry,
            span: FaultSpan::of(bar),
            handle: DragHandle::Whole,
            start_x: None,
            was_selected: false,
        }
    }

    /// Starts or continues a drag by keyboard.
    fn nudge(&self, handle: DragHandle, fraction: f64) {
        let drag = self.drag().filter(|drag| drag.entry == self.bar().entry).unwrap_or_else(|| self.new_drag());
        let span = drag.span.dragged(handle, self.offset_micros(drag.span, handle, fraction), self.track.end);
        self.select();
        self.set_drag(Some(Drag { span, ..drag }));
    }

    /// Returns the change in time when a handle of `span` moves by `fraction` of the axis.
    fn offset_micros(&self, span: FaultSpan, handle: DragHandle, fraction: f64) -> i64 {
        let axis = &self.track.props.axis;
        let time = match handle {
            DragHandle::Whole | DragHandle::Start => span.from,
            DragHandle::End => span.to.unwrap_or(self.track.end),
        };
        axis.time_at(axis.fraction_at(time) + fraction).0 as i64 - time.0 as i64
    }

    /// Converts an x in the window to a fraction of the axis.
    fn fraction_at_x(&self, x: f64) -> f64 {
        let bounds = self.track.props.field.cast::<HtmlElement>().map(|field| field.get_bounding_client_rect());
        bounds.map_or(0.0, |bounds| (x - bounds.left()) / bounds.width().max(1.0))
    }

    fn select(&self) {
        self.emit(Intent::SelectFault(Some(self.bar().entry)));
    }

    fn emit(&self, intent: Intent) {
        self.track.props.on_intent.emit(intent);
    }
}

fn focus_ruler(field: &NodeRef) {
    let ruler = field.cast::<Element>().and_then(|field| field.query_selector(".ruler").ok().flatten());
    if let Some(ruler) = ruler.and_then(|ruler| ruler.dyn_into::<HtmlElement>().ok()) {
        let _ = ruler.focus();
    }
}

/// Deselects the fault on a press outside the bars and their action buttons.
pub fn deselect_on_outside_press(on_intent: Callback<Intent>) -> EventListener {
    let options = EventListenerOptions::run_in_capture_phase();
    EventListener::new_with_options(&document(), "pointerdown", options, move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if target.is_none_or(|element| element.closest(".fault-bar, .fault-actions").ok().flatten().is_none()) {
            on_intent.emit(Intent::SelectFault(None));
        }
    })
}
