//! Pointer and wheel input on the stage, handled outside the virtual DOM. During a gesture only the driver's render
//! options change; an intent is emitted when it ends.

pub mod action_menu;
pub mod hit_targets;
mod ports;
pub mod toolbar;

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use stage::cut_gesture::{cut_along, enclosed_nodes};
use stage::drag_gesture::drop_node;
use stage::draw::message::{message_position, visible_messages};
use stage::draw::operation::{operation_rows, takes_clicks};
use stage::draw::panel::panel_node_at;
use stage::gesture::{DragAction, Gesture, GestureOutcome, Pointer, Tool};
use stage::links::drawn_links;
use stage::placement::geometry::{Point, point};
use stage::placement::hit_test::{Hit, MOUSE_TOLERANCE_PX, TOUCH_TOLERANCE_PX};
use stage::placement::layout::{Layout, Screen, magnification};
use stage::selection::Selection;
use stage::strings::StageStrings;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, MouseEvent, PointerEvent, WheelEvent};
use yew::{Callback, NodeRef, hook, use_effect_with, use_mut_ref};

use crate::model::intent::Intent;
use crate::runtime::driver::Driver;

/// The values that the input handlers need, updated on every render.
#[derive(Clone)]
pub struct InputProps {
    pub driver: Rc<Driver>,
    pub tool: Tool,
    pub screen: Screen,
    pub on_intent: Callback<Intent>,
    pub on_hover: Callback<Option<Hit>>,
}

/// A touch of this duration selects its target, which shows the actions.
const LONG_PRESS_MS: u32 = 500;
/// The wheel distance that zooms by a factor of e.
const WHEEL_PX_PER_E_FOLD: f64 = 450.0;

struct PointerInput {
    stage: NodeRef,
    props: InputProps,
    gesture: Gesture,
    long_press: Option<Timeout>,
    /// Whether the last press began on the canvas and not on a control.
    began_on_canvas: bool,
}

#[hook]
pub fn use_pointer_input(stage: &NodeRef, props: InputProps) {
    let input = {
        let (stage, props) = (stage.clone(), props.clone());
        use_mut_ref(move || PointerInput {
            stage,
            props,
            gesture: Gesture::default(),
            long_press: None,
            began_on_canvas: false,
        })
    };
    input.borrow_mut().props = props;
    use_effect_with(stage.clone(), move |stage| {
        let listeners = stage.cast::<HtmlElement>().map(|stage| listen(&stage, &input));
        move || drop(listeners)
    });
}

fn listen(stage: &HtmlElement, input: &Rc<RefCell<PointerInput>>) -> Vec<EventListener> {
    let pointer = |name: &'static str, handler: fn(&Rc<RefCell<PointerInput>>, &PointerEvent)| {
        let input = input.clone();
        EventListener::new(stage, name, move |event| {
            if let Some(event) = event.dyn_ref::<PointerEvent>() {
                handler(&input, event);
            }
        })
    };
    let mouse = |name: &'static str, handler: fn(&Rc<RefCell<PointerInput>>, &MouseEvent)| {
        let input = input.clone();
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(stage, name, options, move |event| {
            if let Some(event) = event.dyn_ref::<MouseEvent>() {
                handler(&input, event);
            }
        })
    };
    vec![
        pointer("pointerdown", on_down),
        pointer("pointermove", on_move),
        pointer("pointerup", on_up),
        pointer("pointercancel", |input, _| {
            let mut this = input.borrow_mut();
            this.cancel();
            // Commit the zoom and pan so far, so that the hit targets match the canvas.
            let (on_intent, arrangement) = (this.props.on_intent.clone(), this.props.driver.arrangement());
            drop(this);
            on_intent.emit(Intent::SetArrangement(arrangement));
        }),
        pointer("pointerleave", |input, _| {
            let on_hover = input.borrow().props.on_hover.clone();
            on_hover.emit(None);
        }),
        mouse("wheel", on_wheel),
        mouse("contextmenu", on_context_menu),
        mouse("dblclick", on_double_click),
        suppress_stray_clicks(input),
    ]
}

/// A tap's `click` event arrives after the selection has put buttons under the finger. Keeps it from pressing them.
fn suppress_stray_clicks(input: &Rc<RefCell<PointerInput>>) -> EventListener {
    let input = input.clone();
    let options = EventListenerOptions::run_in_capture_phase();
    EventListener::new_with_options(&gloo::utils::window(), "click", options, move |event| {
        let Some(event) = event.dyn_ref::<MouseEvent>() else { return };
        let by_pointer = event.detail() > 0;
        let on_stage = target(event).is_some_and(|target| target.closest(".stage").ok().flatten().is_some());
        if by_pointer && on_stage && is_control(event) && input.borrow().began_on_canvas {
            event.stop_propagation();
        }
    })
}

fn on_down(input: &Rc<RefCell<PointerInput>>, event: &PointerEvent) {
    let mut this = input.borrow_mut();
    this.began_on_canvas = !is_control(event);
    if is_control(event) || event.button() == 2 {
        return;
    }
    let Some((pointer, layout)) = this.pointer(event) else { return };
    let action = this.drag_action(event, &pointer, &layout);
    this.gesture.press(pointer, action);
    this.long_press = None;
    if pointer.is_touch && this.gesture.is_pressed() {
        let waiting = input.clone();
        this.long_press = Some(Timeout::new(LONG_PRESS_MS, move || {
            let this = waiting.borrow();
            let picked = this.gesture.is_pressed().then(|| this.pick(pointer.at, true)).flatten();
            let on_intent = this.props.on_intent.clone();
            drop(this);
            if picked.is_some() {
                on_intent.emit(Intent::Select(picked));
            }
        }));
    }
}

fn on_move(input: &Rc<RefCell<PointerInput>>, event: &PointerEvent) {
    let mut this = input.borrow_mut();
    let Some((pointer, layout)) = this.pointer(event) else { return };
    let driver = this.props.driver.clone();
    let mut arrangement = driver.arrangement();
    if this.gesture.move_to(pointer, &mut arrangement, (layout.width, layout.height)) {
        this.long_press = None;
        let line = this.gesture.stroke();
        driver.update_options(|options| {
            options.arrangement = arrangement;
            options.stroke = line;
            options.hover = None;
        });
        if let Some(stage) = this.stage.cast::<Element>()
            && !stage.has_pointer_capture(pointer.id)
        {
            let _ = stage.set_pointer_capture(pointer.id);
        }
        return;
    }
    if pointer.is_touch || this.gesture.is_dragging() || is_control(event) {
        return;
    }
    let hit = match this.pick(pointer.at, false) {
        Some(Selection::Node(id)) => Some(Hit::Node(id)),
        Some(Selection::Link(a, b)) => Some(Hit::Link(a, b)),
        Some(Selection::Zone(index)) => Some(Hit::Zone(index)),
        // A moving message does not hide the link below it.
        Some(Selection::Message(_)) if driver.is_playing() => this.hit_at(pointer.at, MOUSE_TOLERANCE_PX),
        _ => None,
    };
    let on_hover = this.props.on_hover.clone();
    drop(this);
    on_hover.emit(hit);
}

fn on_up(input: &Rc<RefCell<PointerInput>>, event: &PointerEvent) {
    let mut this = input.borrow_mut();
    this.long_press = None;
    let Some((pointer, layout)) = this.pointer(event) else { return };
    let outcome = this.gesture.release(pointer);
    let InputProps { driver, on_intent, .. } = this.props.clone();
    let Some(view) = driver.view() else { return };
    let words = StageStrings::of(driver.renderer.options.borrow().strings);
    let mut arrangement = driver.arrangement();
    let intent = match outcome {
        GestureOutcome::Nothing => return,
        GestureOutcome::Click(at) => {
            let picked = this.pick(at, pointer.is_touch);
            // A hit target handles its own click. That of a short link gets none from a tap, because the focus puts the
            // scissors under the finger first.
            let is_tapped_link = pointer.is_touch && matches!(picked, Some(Selection::Link(..)));
            if is_hit_target(event) && !is_tapped_link {
                return;
            }
            Some(Intent::Select(picked))
        }
        GestureOutcome::Arranged => drop_node(&view.frame, &layout, &mut arrangement).map(Intent::RunCommand),
        GestureOutcome::Lassoed(line) => Some(match Selection::from_nodes(enclosed_nodes(&layout, &line)) {
            None if cut_along(&view.frame, &layout, &line).is_some() => {
                Intent::ShowNotice(words.use_cut_tool.to_owned())
            }
            selection => Intent::Select(selection),
        }),
        GestureOutcome::Cut(line) => {
            driver.services.cut_key.used();
            let cut = cut_along(&view.frame, &layout, &line).inspect(|cut| cut.sketch(&layout, &mut arrangement));
            Some(
                cut.map_or(Intent::ShowNotice(words.nothing_to_cut.to_owned()), |cut| Intent::RunCommand(cut.commands)),
            )
        }
    };

    driver.update_options(|options| (options.stroke, options.arrangement) = (None, arrangement.clone()));
    drop(this);
    on_intent.emit(Intent::SetArrangement(arrangement));
    intent.into_iter().for_each(|intent| on_intent.emit(intent));
}

/// Zooms on Ctrl+wheel, which is also how browsers report a trackpad pinch. A plain wheel scrolls the page.
fn on_wheel(input: &Rc<RefCell<PointerInput>>, event: &MouseEvent) {
    let this = input.borrow();
    let (Some(wheel), true) = (event.dyn_ref::<WheelEvent>(), event.ctrl_key()) else { return };
    event.prevent_default();
    let Some((pointer, layout)) = this.locate(event) else { return };
    let mut arrangement = this.props.driver.arrangement();
    arrangement.zoom_by((-wheel.delta_y().clamp(-300.0, 300.0) / WHEEL_PX_PER_E_FOLD).exp(), pointer);
    arrangement.clamp_pan((layout.width, layout.height));
    let on_intent = this.props.on_intent.clone();
    drop(this);
    on_intent.emit(Intent::SetArrangement(arrangement));
}

fn on_context_menu(input: &Rc<RefCell<PointerInput>>, event: &MouseEvent) {
    let this = input.borrow();
    if is_control(event) {
        return;
    }
    event.prevent_default();
    let Some((at, _)) = this.locate(event) else { return };
    let (picked, on_intent) = (this.pick(at, false), this.props.on_intent.clone());
    drop(this);
    on_intent.emit(Intent::Select(picked));
}

/// Resets a node's position, or the whole arrangement if the background is clicked.
fn on_double_click(input: &Rc<RefCell<PointerInput>>, event: &MouseEvent) {
    let this = input.borrow();
    if is_control(event) {
        return;
    }
    let Some((at, layout)) = this.locate(event) else { return };
    let mut arrangement = this.props.driver.arrangement();
    match layout.node_at(at) {
        Some(id) => arrangement.reset_node(id),
        None if this.pick(at, false).is_none() => arrangement = Default::default(),
        None => return,
    }
    let on_intent = this.props.on_intent.clone();
    drop(this);
    on_intent.emit(Intent::SetArrangement(arrangement));
}

impl PointerInput {
    fn cancel(&mut self) {
        self.gesture.cancel();
        self.long_press = None;
        self.props.driver.update_options(|options| (options.stroke, options.arrangement.dragged) = (None, None));
    }

    fn locate(&self, event: &MouseEvent) -> Option<(Point, Layout)> {
        let bounds = self.stage.cast::<HtmlElement>()?.get_bounding_client_rect();
        let magnification = magnification(self.props.screen, bounds.width());
        let (x, y) = (f64::from(event.client_x()) - bounds.left(), f64::from(event.client_y()) - bounds.top());
        Some((point(x / magnification, y / magnification), self.props.driver.layout()?))
    }

    fn pointer(&self, event: &PointerEvent) -> Option<(Pointer, Layout)> {
        let (at, layout) = self.locate(event)?;
        Some((Pointer { id: event.pointer_id(), at, is_touch: event.pointer_type() == "touch" }, layout))
    }

    fn drag_action(&self, event: &PointerEvent, pointer: &Pointer, layout: &Layout) -> DragAction {
        let driver = &self.props.driver;
        let zoomed = driver.arrangement().zoom() != 1.0;
        if event.button() == 1 || event.ctrl_key() {
            DragAction::Pan
        } else if self.props.tool == Tool::Cut || driver.services.cut_key.is_held() {
            DragAction::Cut
        } else if let Some(node) = layout.node_at(pointer.at).and_then(|id| layout.placement(id)) {
            DragAction::Move(node.id, pointer.at.to(node.at))
        } else if layout.screen != Screen::Phone {
            DragAction::Lasso
        } else if zoomed {
            DragAction::Pan
        } else {
            DragAction::None
        }
    }

    /// Returns the object at a point, preferring a selected client's operations, then nodes, locks, zone labels,
    /// messages and links.
    fn pick(&self, at: Point, is_touch: bool) -> Option<Selection> {
        let driver = &self.props.driver;
        let (view, layout) = (driver.view()?, driver.layout()?);
        let selection = driver.renderer.options.borrow().selection;
        // An operation's row is too low for a finger.
        let mut rows = operation_rows(&layout, &view.frame).into_iter().filter(|_| !is_touch);
        if let Some((operation, _)) =
            rows.find(|(operation, area)| area.distance(at) == 0.0 && takes_clicks(operation, selection))
        {
            return Some(Selection::Operation(operation.id));
        }
        if let Some(id) = layout.node_at(at).or_else(|| panel_node_at(&layout, &view.frame, at)) {
            return Some(Selection::Node(id));
        }
        if let Some(index) = layout.zone_at(at) {
            return Some(Selection::Zone(index));
        }
        let near = visible_messages(&view.frame).into_iter().filter_map(|message| {
            let distance = message_position(&layout, &view.frame, message)?.0.distance(at);
            (distance < 13.0).then_some((distance, message.id))
        });
        if let Some((_, number)) = near.min_by(|p, q| p.0.total_cmp(&q.0)) {
            return Some(Selection::Message(number));
        }
        match self.hit_at(at, if is_touch { TOUCH_TOLERANCE_PX } else { MOUSE_TOLERANCE_PX })? {
            Hit::Node(id) => Some(Selection::Node(id)),
            Hit::Link(a, b) => Some(Selection::Link(a, b)),
            Hit::Zone(index) => Some(Selection::Zone(index)),
        }
    }

    /// Returns the node at a point, or else the nearest link within `tolerance` pixels.
    fn hit_at(&self, at: Point, tolerance: f64) -> Option<Hit> {
        let (view, layout) = (self.props.driver.view()?, self.props.driver.layout()?);
        let links = drawn_links(&view.frame, &layout, self.props.driver.renderer.options.borrow().selection);
        layout.hit_test(at, tolerance, links.iter().map(|drawn| (drawn.link.a, drawn.link.b)))
    }
}

fn target(event: &MouseEvent) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

/// Whether an event's target handles clicks itself, as buttons, fields, links and hints do.
fn is_control(event: &MouseEvent) -> bool {
    let control = target(event)
        .and_then(|target| target.closest("button:not(.hit-target), input, a, .hint, .action-menu").ok().flatten());
    control.is_some()
}

fn is_hit_target(event: &MouseEvent) -> bool {
    target(event).is_some_and(|target| target.closest(".hit-target").ok().flatten().is_some())
}
