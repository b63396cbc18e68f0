//! Sizing, painting and input handling shared by the drawer's canvases.

use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use stage::canvas::Canvas as _;
use stage::placement::geometry::Area;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlCanvasElement, PointerEvent, WheelEvent};
use worker_api::frame::Position;
use yew::{Callback, NodeRef, hook, use_effect_with, use_mut_ref};

use crate::platform::canvas::WebCanvas;
use crate::runtime::driver::Driver;

/// The zoom factor of one button click or key press.
pub const ZOOM_STEP: f64 = 1.5;
/// The zoom factor of one wheel event.
pub const WHEEL_ZOOM_STEP: f64 = 1.15;
/// A press that moves at most this far is a click, not a drag.
const CLICK_TOLERANCE_PX: f64 = 4.0;

/// Sizes the canvas for the device's pixel ratio and any CSS scaling (presentation mode), clears it, and makes it
/// draw in CSS pixels.
pub fn prepare_canvas(canvas: &HtmlCanvasElement, width: f64, height: f64) -> Option<WebCanvas> {
    let css_scale = canvas.get_bounding_client_rect().width() / width.max(1.0);
    let ratio = web_sys::window().map_or(1.0, |window| window.device_pixel_ratio()) * css_scale.clamp(1.0, 3.0);
    let (pixel_width, pixel_height) = ((width * ratio) as u32, (height * ratio) as u32);
    if (canvas.width(), canvas.height()) != (pixel_width, pixel_height) {
        canvas.set_width(pixel_width);
        canvas.set_height(pixel_height);
    }
    let context = WebCanvas::new(canvas.clone())?;
    context.set_scale(ratio);
    context.clear(Area { x: 0.0, y: 0.0, w: width, h: height });
    Some(context)
}

/// While the component is mounted, the driver calls `draw` with the displayed position on each repaint.
#[hook]
pub fn use_frame_painter(driver: &Rc<Driver>, draw: impl Fn(Position) + 'static) {
    let driver = driver.clone();
    use_effect_with((), move |()| {
        *driver.renderer.draw_drawer.borrow_mut() = Some(Rc::new(draw));
        move || *driver.renderer.draw_drawer.borrow_mut() = None
    });
}

/// Handles wheel events on a canvas and keeps them from scrolling the page.
#[hook]
pub fn use_wheel(canvas: &NodeRef, on_wheel: impl Fn(&WheelEvent) + 'static) {
    use_effect_with(canvas.clone(), move |canvas| {
        let options = EventListenerOptions::enable_prevent_default();
        let listener = canvas.cast::<Element>().map(|canvas| {
            EventListener::new_with_options(&canvas, "wheel", options, move |event| {
                let Some(wheel) = event.dyn_ref::<WheelEvent>() else { return };
                wheel.prevent_default();
                on_wheel(wheel);
            })
        });
        move || drop(listener)
    });
}

/// The pointer event handlers to attach to a canvas.
pub struct PointerHandlers {
    pub on_down: Callback<PointerEvent>,
    pub on_move: Callback<PointerEvent>,
    pub on_up: Callback<PointerEvent>,
    pub on_cancel: Callback<PointerEvent>,
    pub on_leave: Callback<PointerEvent>,
}

struct Drag<H> {
    start_state: H,
    origin: (i32, i32),
    has_moved: bool,
}

/// Turns pointer events into drags, clicks and hovering.
///
/// - `on_drag_start` captures the state at the press; `None` ignores the press.
/// - `on_drag` gets that state and the offset in pixels since the press.
/// - `on_click` is called on release if the pointer did not move.
/// - `on_hover` is called for moves without a press, and with `None` when the pointer leaves.
#[hook]
pub fn use_pointer<H: 'static>(
    on_drag_start: impl Fn() -> Option<H> + 'static,
    on_drag: impl Fn(&H, f64, f64) + 'static,
    on_click: impl Fn(&PointerEvent) + 'static,
    on_hover: impl Fn(Option<&PointerEvent>) + 'static,
) -> PointerHandlers {
    let drag = use_mut_ref(|| None::<Drag<H>>);
    let on_hover = Rc::new(on_hover);
    let on_down = {
        let drag = drag.clone();
        Callback::from(move |event: PointerEvent| {
            if event.button() == 0 {
                let origin = (event.client_x(), event.client_y());
                *drag.borrow_mut() = on_drag_start().map(|start_state| Drag { start_state, origin, has_moved: false });
                capture_pointer(&event);
            }
        })
    };
    let on_move = {
        let (drag, on_hover) = (drag.clone(), on_hover.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(Drag { start_state, origin, has_moved }) = &mut *drag.borrow_mut() else {
                return on_hover(Some(&event));
            };
            let (dx, dy) = (f64::from(event.client_x() - origin.0), f64::from(event.client_y() - origin.1));
            *has_moved |= dx.hypot(dy) > CLICK_TOLERANCE_PX;
            if *has_moved {
                on_drag(start_state, dx, dy);
            }
        })
    };
    let on_up = {
        let drag = drag.clone();
        Callback::from(move |event: PointerEvent| {
            let ended = drag.borrow_mut().take();
            if ended.is_some_and(|ended| !ended.has_moved) {
                on_click(&event);
            }
        })
    };
    let on_cancel = Callback::from(move |_| *drag.borrow_mut() = None);
    let on_leave = Callback::from(move |_| on_hover(None));
    PointerHandlers { on_down, on_move, on_up, on_cancel, on_leave }
}

/// Captures the pointer, so that a drag continues outside the canvas.
fn capture_pointer(event: &PointerEvent) {
    if let Some(element) = event.target().and_then(|target| target.dyn_into::<Element>().ok()) {
        let _ = element.set_pointer_capture(event.pointer_id());
    }
}
