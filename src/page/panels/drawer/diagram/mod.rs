//! The space-time (Lamport) diagram: a line per node, an arrow per message, and the causal cone of the selection.

mod draw;
mod layout;
mod layer;
mod tile;
mod tile_cache;

use std::cell::RefCell;
use std::rc::Rc;

use web_sys::{HtmlCanvasElement, KeyboardEvent, MouseEvent, PointerEvent};
use worker_api::frame::Position;
use yew::{
    Callback, Html, NodeRef, Properties, component, html, use_effect_with, use_mut_ref, use_node_ref, use_state_eq,
};

use super::canvas::{PointerHandlers, prepare_canvas, use_frame_painter, use_pointer, use_wheel};
use super::events::causal_chain;
use crate::axis::{TimeAxis, TimeScale};
use crate::driver::Driver;
use crate::hooks::use_size;
use crate::intent::Intent;
use crate::panels::icon;
use crate::stage::brush::Brush;
use crate::state::shared_view::SharedView;
use crate::strings::Strings;
use crate::trace_cache::CausalCone;
use crate::trace_cache::operation::OperationTrace;
use draw::Scene;
use layout::{Layout, Viewport};
use tile_cache::TileCache;

/// The initial zoom on the stretched time axis.
const PX_PER_PLAYBACK_SECOND: f64 = 62.0;
const MAX_AXIS_LENGTH_PX: f64 = 4_000_000.0;
const MIN_AXIS_LENGTH_PX: f64 = 200.0;
const ZOOM_STEP: f64 = 1.5;

#[derive(Properties, PartialEq)]
pub struct DiagramProps {
    pub strings: &'static Strings,
    pub driver: Rc<Driver>,
    pub view: SharedView,
    pub scale: TimeScale,
    pub event: Option<u32>,
    pub version: u32,
    /// The trace of the selected operation.
    pub operation_trace: Option<Rc<OperationTrace>>,
    pub on_intent: Callback<Intent>,
}

/// The state that a frame depends on, other than the playhead. The component writes it and the animation frame reads it.
struct DiagramCanvas {
    strings: &'static Strings,
    canvas: NodeRef,
    /// In presentation mode, this view has no future events.
    view: SharedView,
    scale: TimeScale,
    /// `None` until the user zooms; until then the length fits the run.
    axis_length_px: Option<f64>,
    pan_px: f64,
    selected: Option<(u32, CausalCone)>,
    /// The inputs that `selected` was computed from: the selected entry, the trace version and the selected operation.
    selection_key: (Option<u32>, u32, Option<Rc<OperationTrace>>),
    hovered: Option<u32>,
    tiles: RefCell<TileCache>,
}

impl DiagramCanvas {
    fn axis(&self, now: Position) -> TimeAxis {
        TimeAxis::new(self.scale, &self.view.timeline, now.time)
    }

    fn viewport(&self, axis: &TimeAxis) -> Viewport {
        let default_length = match self.scale {
            TimeScale::Paced => axis.length() / 1_000.0 * PX_PER_PLAYBACK_SECOND,
            TimeScale::Linear => 1_600.0,
        };
        Viewport { axis_length_px: self.axis_length_px.unwrap_or(default_length), pan_px: self.pan_px }
    }

    /// Calls `visit` with the scene at `now`. Returns `None` if the canvas is not mounted.
    fn with_scene<T>(
        &self,
        driver: &Driver,
        now: Position,
        visit: impl FnOnce(&Scene<'_>, &HtmlCanvasElement) -> T,
    ) -> Option<T> {
        let canvas = self.canvas.cast::<HtmlCanvasElement>()?;
        let axis = self.axis(now);
        let size = [canvas.client_width(), canvas.client_height()].map(f64::from);
        let layout = Layout::new(&axis, self.viewport(&axis), now.time, size, self.view.frame.nodes.len());
        let trace = driver.trace();
        let selected = self.selected.as_ref().map(|(number, cone)| (*number, cone));
        let scene = Scene {
            strings: self.strings,
            layout,
            view: &self.view,
            now,
            trace: &trace,
            selected,
            hovered: self.hovered,
        };
        Some(visit(&scene, &canvas))
    }

    fn paint(&self, driver: &Driver, now: Position) {
        let Some(palette) = driver.palette() else { return };
        self.with_scene(driver, now, |scene, canvas| {
            if let Some(context) = prepare_canvas(canvas, scene.layout.width, scene.layout.height) {
                scene.draw(&Brush::new(&context, &palette), &mut self.tiles.borrow_mut());
            }
        });
    }

    fn zoom(&mut self, now: Position, factor: f64) {
        let axis_length_px = self.viewport(&self.axis(now)).axis_length_px;
        let next = (axis_length_px * factor).clamp(MIN_AXIS_LENGTH_PX, MAX_AXIS_LENGTH_PX);
        self.pan_px *= next / axis_length_px;
        self.axis_length_px = Some(next);
    }
}

#[component]
pub fn Diagram(props: &DiagramProps) -> Html {
    let DiagramProps { strings, driver, view, scale, event, version, operation_trace, on_intent } = props;
    let canvas = use_node_ref();
    let size = use_size(&canvas);
    let diagram: Rc<RefCell<DiagramCanvas>> = use_mut_ref(|| DiagramCanvas {
        strings,
        canvas: canvas.clone(),
        view: view.clone(),
        scale: *scale,
        axis_length_px: None,
        pan_px: 0.0,
        selected: None,
        selection_key: (None, 0, None),
        hovered: None,
        tiles: RefCell::default(),
    });
    let tip = use_state_eq(|| None::<(f64, f64, u32)>);
    {
        let mut diagram = diagram.borrow_mut();
        (diagram.strings, diagram.view) = (strings, view.clone());
        if diagram.scale != *scale {
            diagram.scale = *scale;
            (diagram.axis_length_px, diagram.pan_px) = (None, 0.0);
        }
        let selection_key = (*event, *version, operation_trace.clone());
        if diagram.selection_key != selection_key {
            diagram.selection_key = selection_key;
            let of_event = event.map(|number| (number, driver.trace().cone(number)));
            let of_course = || {
                operation_trace
                    .as_ref()
                    .map(|operation_trace| (operation_trace.invocation.number, operation_trace.cone.clone()))
            };
            diagram.selected = of_event.or_else(of_course);
        }
    }
    {
        let (painter, diagram) = (driver.clone(), diagram.clone());
        use_frame_painter(driver, move |now| diagram.borrow().paint(&painter, now));
    }
    let repaint = {
        let driver = driver.clone();
        move || driver.request_redraw()
    };
    {
        let repaint = repaint.clone();
        use_effect_with((size, *version, *scale, *event, operation_trace.clone(), view.clone()), move |_| repaint());
    }
    let zoom = {
        let (driver, diagram, repaint) = (driver.clone(), diagram.clone(), repaint.clone());
        move |factor: f64| {
            diagram.borrow_mut().zoom(driver.position(), factor);
            repaint();
        }
    };
    // The wheel pans; with Ctrl it zooms.
    {
        let (zoom, diagram, repaint) = (zoom.clone(), diagram.clone(), repaint.clone());
        use_wheel(&canvas, move |wheel| {
            if wheel.ctrl_key() || wheel.meta_key() {
                zoom(if wheel.delta_y() < 0.0 { 1.15 } else { 1.0 / 1.15 });
            } else {
                diagram.borrow_mut().pan_px -= wheel.delta_y();
                repaint();
            }
        });
    }
    let under = {
        let (driver, diagram) = (driver.clone(), diagram.clone());
        move |event: &PointerEvent| -> Option<(f64, f64, u32)> {
            let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
            let diagram = diagram.borrow();
            let number = diagram
                .with_scene(&driver, driver.position(), |scene, _| scene.layout.hit_test(scene.trace, x, y))??;
            Some((x, y, number))
        }
    };
    let choose = {
        let (on_intent, driver) = (on_intent.clone(), driver.clone());
        move |number: u32| {
            let at = driver.trace().get(number).map(|entry| entry.at);
            on_intent.emit(Intent::SelectEvent(Some(number)));
            if let Some(at) = at {
                on_intent.emit(Intent::Seek(at));
            }
        }
    };
    let pointer = {
        let hold = {
            let diagram = diagram.clone();
            move || Some(diagram.borrow().pan_px)
        };
        let carry = {
            let (diagram, tip, repaint) = (diagram.clone(), tip.setter(), repaint.clone());
            move |pan_px: &f64, _: f64, down: f64| {
                diagram.borrow_mut().pan_px = *pan_px + down;
                tip.set(None);
                repaint();
            }
        };
        let pick = {
            let (under, choose, on_intent) = (under.clone(), choose.clone(), on_intent.clone());
            move |event: &PointerEvent| match under(event) {
                Some((_, _, number)) => choose(number),
                None => on_intent.emit(Intent::SelectEvent(None)),
            }
        };
        let (diagram, tip, repaint) = (diagram.clone(), tip.setter(), repaint.clone());
        use_pointer(hold, carry, pick, move |event| {
            let found = event.and_then(&under);
            let number = found.map(|(_, _, number)| number);
            if diagram.borrow().hovered != number {
                diagram.borrow_mut().hovered = number;
                repaint();
            }
            tip.set(found);
        })
    };
    let on_key = {
        let (driver, choose, zoom, event) = (driver.clone(), choose.clone(), zoom.clone(), *event);
        Callback::from(move |press: KeyboardEvent| {
            let factor = match press.key().as_str() {
                "ArrowDown" => 1,
                "ArrowUp" => -1,
                "+" | "=" => {
                    zoom(ZOOM_STEP);
                    0
                }
                "-" => {
                    zoom(1.0 / ZOOM_STEP);
                    0
                }
                _ => return,
            };
            press.prevent_default();
            press.stop_propagation();
            if factor != 0 {
                let trace = driver.trace();
                let here = event.unwrap_or_else(|| trace.last_at(driver.position()));
                let next = Some(here.saturating_add_signed(factor)).filter(|next| trace.get(*next).is_some());
                drop(trace);
                if let Some(next) = next {
                    choose(next);
                }
            }
        })
    };
    let back = {
        let (diagram, repaint) = (diagram.clone(), repaint.clone());
        Callback::from(move |_: MouseEvent| {
            {
                let mut diagram = diagram.borrow_mut();
                (diagram.axis_length_px, diagram.pan_px) = (None, 0.0);
            }
            repaint();
        })
    };
    let (nearer, farther) = (zoom.clone(), zoom);
    let PointerHandlers { on_down, on_move, on_up, on_cancel, on_leave } = pointer;
    let trace = driver.trace();
    html! {
        <div class="diagram">
            <div class="diagram-place">
                <canvas ref={canvas} tabindex="0" role="application" aria-label={strings.diagram_label} onpointerdown={on_down} onpointermove={on_move}
                    onpointerup={on_up} onpointercancel={on_cancel} onpointerleave={on_leave} onkeydown={on_key}></canvas>
                if let Some((x, y, number)) = *tip {
                    if let Some(entry) = trace.get(number) {
                        <div class="tip" style={format!("left:{x:.0}px;top:{:.0}px", y + 16.0)}>
                            <b>{ view.frame.nodes.get(usize::from(entry.node.0)).map(|node| node.name.clone()) }</b>
                            { format!(" {} {} {}", strings.event_name(entry.kind), trace.message_name(entry).unwrap_or_default(), entry.text) }
                        </div>
                    }
                }
                <div class="zoom">
                    <button aria-label={strings.zoom_in} onclick={Callback::from(move |_| nearer(ZOOM_STEP))}>{ "+" }</button>
                    <button aria-label={strings.zoom_out} onclick={Callback::from(move |_| farther(1.0 / ZOOM_STEP))}>{ "−" }</button>
                    <button aria-label={strings.zoom_reset} onclick={back}>{ icon("target") }</button>
                </div>
                if !trace.is_loaded() { <p class="still-reading" role="status">{ strings.loading }</p> }
            </div>
            if let Some(number) = event { { causal_chain(strings, &trace, view, *number, on_intent) } }
        </div>
    }
}
