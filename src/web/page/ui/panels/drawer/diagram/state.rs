//! The diagram's state between frames: its zoom and pan, its selection and its cached tiles.

use std::cell::RefCell;
use std::rc::Rc;

use stage::brush::Brush;
use ui_strings::Strings;
use web_sys::HtmlCanvasElement;
use worker_api::frame::Position;
use yew::NodeRef;

use super::DiagramProps;
use super::draw::Scene;
use super::layout::{Layout, Viewport};
use super::tile_cache::TileCache;
use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::shared_view::SharedView;
use crate::model::trace_cache::CausalCone;
use crate::model::trace_cache::operation::OperationTrace;
use crate::runtime::driver::Driver;
use crate::ui::panels::drawer::canvas::prepare_canvas;

/// The initial zoom on the stretched time axis.
const PX_PER_PLAYBACK_SECOND: f64 = 62.0;
const MAX_AXIS_LENGTH_PX: f64 = 4_000_000.0;
const MIN_AXIS_LENGTH_PX: f64 = 200.0;

/// Everything that a frame depends on, other than the playhead. The component writes it and the painter reads it.
pub struct DiagramState {
    strings: &'static Strings,
    canvas: NodeRef,
    /// In presentation mode, this view has no future events.
    view: SharedView,
    scale: TimeScale,
    /// `None` until the user zooms; until then the length fits the run.
    axis_length_px: Option<f64>,
    pub pan_px: f64,
    selected: Option<(u32, CausalCone)>,
    /// The inputs that `selected` was computed from: the selected entry, the trace version and the selected operation.
    selection_key: (Option<u32>, u32, Option<Rc<OperationTrace>>),
    pub hovered: Option<u32>,
    tiles: RefCell<TileCache>,
}

impl DiagramState {
    pub fn new(props: &DiagramProps, canvas: NodeRef) -> DiagramState {
        DiagramState {
            strings: props.strings,
            canvas,
            view: props.view.clone(),
            scale: props.scale,
            axis_length_px: None,
            pan_px: 0.0,
            selected: None,
            selection_key: (None, 0, None),
            hovered: None,
            tiles: RefCell::default(),
        }
    }

    /// Adopts the properties of a render. A selected entry takes precedence over a selected operation.
    pub fn update(&mut self, props: &DiagramProps) {
        let DiagramProps { strings, driver, view, scale, event, version, operation_trace, .. } = props;
        (self.strings, self.view) = (strings, view.clone());
        if self.scale != *scale {
            self.scale = *scale;
            self.reset_viewport();
        }
        let selection_key = (*event, *version, operation_trace.clone());
        if self.selection_key != selection_key {
            self.selection_key = selection_key;
            let entry_cone = event.map(|number| (number, driver.trace().cone(number)));
            let operation_cone = || operation_trace.as_ref().map(|trace| (trace.invocation.number, trace.cone.clone()));
            self.selected = entry_cone.or_else(operation_cone);
        }
    }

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
        let layout = Layout::new(&axis, self.viewport(&axis), now.time, size, self.view.used_nodes().len());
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

    pub fn paint(&self, driver: &Driver, now: Position) {
        let Some(palette) = driver.palette() else { return };
        self.with_scene(driver, now, |scene, canvas| {
            if let Some(context) = prepare_canvas(canvas, scene.layout.width, scene.layout.height) {
                scene.draw(&Brush::new(&context, &palette), &context, &mut self.tiles.borrow_mut());
            }
        });
    }

    /// Returns the number of the trace entry at a point of the canvas.
    pub fn hit_test(&self, driver: &Driver, x: f64, y: f64) -> Option<u32> {
        self.with_scene(driver, driver.position(), |scene, _| scene.layout.hit_test(scene.trace, x, y))?
    }

    pub fn reset_viewport(&mut self) {
        (self.axis_length_px, self.pan_px) = (None, 0.0);
    }

    pub fn zoom(&mut self, now: Position, factor: f64) {
        let axis_length_px = self.viewport(&self.axis(now)).axis_length_px;
        let next = (axis_length_px * factor).clamp(MIN_AXIS_LENGTH_PX, MAX_AXIS_LENGTH_PX);
        self.pan_px *= next / axis_length_px;
        self.axis_length_px = Some(next);
    }
}
