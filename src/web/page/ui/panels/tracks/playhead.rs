//! The playhead on a timeline, and dragging on the timeline to move it.

use std::rc::Rc;

use describe::Time;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, PointerEvent};
use yew::{Callback, Html, NodeRef, hook, html, use_effect, use_mut_ref, use_node_ref};

use crate::model::axis::TimeAxis;
use crate::runtime::driver::Driver;

/// Returns the playhead for `field`, which is `width` pixels wide. The driver moves it on every frame without a render.
#[hook]
pub fn use_playhead(driver: &Rc<Driver>, axis: &TimeAxis, field: &NodeRef, width: f64) -> Html {
    let nodes = [use_node_ref(), use_node_ref(), use_node_ref(), use_node_ref()];
    {
        let (driver, nodes, field, axis) = (driver.clone(), nodes.clone(), field.clone(), axis.clone());
        let bound_width = use_mut_ref(|| None);
        use_effect(move || {
            let playhead = &driver.renderer.instruments.playhead;
            if bound_width.replace(Some(width)) != Some(width) {
                let slots = [&playhead.near_veil, &playhead.far_veil, &playhead.line, &playhead.flag];
                slots.iter().zip(&nodes).for_each(|(slot, node)| slot.bind(node));
                let zoomed = field.cast::<Element>().map_or(width, |field| field.get_bounding_client_rect().width());
                // `width` is rounded to whole pixels.
                playhead.zoom.set((zoomed / width.max(1.0) * 20.0).round() / 20.0);
            }
            *playhead.axis.borrow_mut() = Some((axis, width));
            playhead.move_to(driver.position().time);
        });
    }
    let [near_veil, far_veil, line, flag] = nodes;
    html! {
        <>
            <div class="future-shade" ref={near_veil}></div><div class="future-shade full-width" ref={far_veil}></div>
            <div class="playhead" ref={line}><span class="playhead-label" ref={flag}></span></div>
        </>
    }
}

/// Returns the time under the pointer, where `field` is the element that spans the axis.
fn time_at_pointer(field: &NodeRef, event: &PointerEvent, axis: &TimeAxis) -> Option<Time> {
    let bounds = field.cast::<HtmlElement>()?.get_bounding_client_rect();
    let fraction = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
    Some(axis.time_at(fraction))
}

/// The pointer event handlers to attach to a timeline. `on_up` also serves for a cancelled pointer.
pub struct ScrubHandlers {
    pub on_down: Callback<PointerEvent>,
    pub on_move: Callback<PointerEvent>,
    pub on_up: Callback<PointerEvent>,
}

/// Handles dragging on `field`. `on_scrub` gets the time under the pointer, and whether the drag has just started.
/// A press inside an element that matches the selector `ignored` starts no drag.
#[hook]
pub fn use_scrubbing(
    field: &NodeRef,
    axis: &TimeAxis,
    ignored: Option<&'static str>,
    on_scrub: Callback<(Time, bool)>,
) -> ScrubHandlers {
    let is_dragging = use_mut_ref(|| false);
    let scrub = {
        let (field, axis) = (field.clone(), axis.clone());
        move |event: &PointerEvent, is_start: bool| {
            if let Some(time) = time_at_pointer(&field, event, &axis) {
                on_scrub.emit((time, is_start));
            }
        }
    };
    let on_down = {
        let (is_dragging, scrub, field) = (is_dragging.clone(), scrub.clone(), field.clone());
        Callback::from(move |event: PointerEvent| {
            let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
            let ignored_element = target.zip(ignored).and_then(|(target, selector)| target.closest(selector).ok()?);
            if event.button() != 0 || ignored_element.is_some() {
                return;
            }
            *is_dragging.borrow_mut() = true;
            if let Some(field) = field.cast::<Element>() {
                let _ = field.set_pointer_capture(event.pointer_id());
            }
            scrub(&event, true);
        })
    };
    let on_move = {
        let is_dragging = is_dragging.clone();
        Callback::from(move |event: PointerEvent| {
            if *is_dragging.borrow() {
                scrub(&event, false);
            }
        })
    };
    let on_up = Callback::from(move |_: PointerEvent| *is_dragging.borrow_mut() = false);
    ScrubHandlers { on_down, on_move, on_up }
}
