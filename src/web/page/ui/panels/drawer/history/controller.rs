//! Connects a history's canvas to the page: builds its scene, and changes its viewport and selection.

use std::cell::RefCell;
use std::rc::Rc;

use stage::brush::Brush;
use web_sys::{HtmlCanvasElement, PointerEvent};
use worker_api::frame::Position;
use yew::{
    Callback, NodeRef, UseStateSetter, hook, use_effect_with, use_memo, use_mut_ref, use_node_ref, use_state_eq,
};

use super::HistoryPanelProps;
use super::layout::HistoryLayout;
use super::order::OrderIndex;
use super::scene::{Scene, SceneInput, Viewport};
use crate::model::intent::Intent;
use crate::model::verdict::HistoryVerdict;
use crate::platform::hooks::use_size;
use crate::ui::panels::drawer::canvas::{prepare_canvas, use_frame_painter, use_wheel};

/// The panel's state as of one render, shared by that render's event handlers. Operations are indexes into the history.
pub struct Controller {
    pub props: HistoryPanelProps,
    pub canvas: NodeRef,
    pub layout: Rc<(HistoryLayout, OrderIndex)>,
    /// The operation under the pointer or the keyboard cursor.
    pub hovered: Option<u32>,
    /// The operation whose order stays visible when the pointer moves on.
    pub pinned: Option<u32>,
    /// Kept across renders. Changing it repaints the canvas without a render.
    viewport: Rc<RefCell<Viewport>>,
    set_hovered: UseStateSetter<Option<u32>>,
    set_pinned: UseStateSetter<Option<u32>>,
}

/// Creates this render's controller, and keeps the canvas painted and its wheel handled.
#[hook]
pub fn use_controller(props: &HistoryPanelProps) -> Rc<Controller> {
    let HistoryPanelProps { strings, driver, view, history, is_run, scale, hides_future, .. } = props;
    let canvas = use_node_ref();
    let size = use_size(&canvas);
    let hovered = use_state_eq(|| None::<u32>);
    let pinned = use_state_eq(|| None::<u32>);
    let viewport = use_mut_ref(|| Viewport::INITIAL);
    let layout = use_memo((history.clone(), *scale), |(history, scale)| {
        (HistoryLayout::new(history, *scale), OrderIndex::new(history))
    });
    let exists = |operation: &u32| (*operation as usize) < history.operations.len();
    let controller = Rc::new(Controller {
        props: props.clone(),
        canvas,
        layout: layout.clone(),
        hovered: hovered.filter(exists),
        pinned: pinned.filter(exists),
        viewport,
        set_hovered: hovered.setter(),
        set_pinned: pinned.setter(),
    });
    // The painter and the wheel listener are registered once, so they look up the latest controller.
    let latest = use_mut_ref(|| controller.clone());
    if latest.replace(controller.clone()).props.is_run != *is_run {
        controller.viewport.replace(Viewport::INITIAL);
    }
    {
        let controller = controller.clone();
        use_effect_with((*scale, *is_run, view.timeline.revision), move |_| {
            controller.viewport.replace(Viewport::INITIAL);
            controller.deselect();
        });
    }
    {
        let latest = latest.clone();
        use_frame_painter(driver, move |now| latest.borrow().paint(now));
    }
    {
        let driver = driver.clone();
        let selection = (controller.hovered, controller.pinned);
        let inputs = (size, layout, *hides_future, selection, view.clone(), strings.language_tag);
        use_effect_with(inputs, move |_| driver.request_redraw());
    }
    use_wheel(&controller.canvas, move |wheel| latest.borrow().on_wheel(wheel));
    controller
}

impl Controller {
    /// Returns the operation whose order is shown.
    pub fn active(&self) -> Option<u32> {
        self.pinned.or(self.hovered)
    }

    /// Returns the playhead as of this render, or `None` for an imported history.
    pub fn playhead(&self) -> Option<Position> {
        self.props.is_run.then_some(self.props.view.frame.at)
    }

    pub fn verdict(&self) -> HistoryVerdict {
        HistoryVerdict::of(&self.props.history, self.playhead())
    }

    /// Returns the unexplained operation and the position of the violation, unless that is hidden in the future.
    pub fn first_error(&self) -> Option<(u32, Position)> {
        let failure = self.props.history.check.as_ref()?.failure?;
        let is_visible = !self.props.hides_future || matches!(self.verdict(), HistoryVerdict::Violated(_));
        is_visible.then_some((failure.operation, failure.at))
    }

    /// Returns the scene at `now`, or `None` if the canvas is not mounted.
    pub fn scene_at(&self, now: Position) -> Option<Scene<'_>> {
        let HistoryPanelProps { view, history, is_run, hides_future, .. } = &self.props;
        let canvas = self.canvas.cast::<HtmlCanvasElement>()?;
        let viewport = *self.viewport.borrow();
        Some(Scene::new(SceneInput {
            history,
            layout: &self.layout.0,
            orders: &self.layout.1,
            viewport,
            now: is_run.then_some(now),
            faults: if *is_run { &view.timeline.faults } else { &history.faults },
            active: self.active(),
            hovered: self.hovered,
            hides_future: *hides_future,
            width: f64::from(canvas.client_width()),
            height: f64::from(canvas.client_height()),
        }))
    }

    /// Returns the scene on screen. During playback, it can be later than this render's view.
    pub fn scene(&self) -> Option<Scene<'_>> {
        self.scene_at(self.props.driver.position())
    }

    fn paint(&self, now: Position) {
        if let Some(palette) = self.props.driver.palette()
            && let Some(scene) = self.scene_at(now)
            && let Some(canvas) = self.canvas.cast::<HtmlCanvasElement>()
            && let Some(context) = prepare_canvas(&canvas, scene.width, scene.height)
        {
            scene.draw(&Brush::new(&context, &palette));
        }
    }

    /// Replaces the viewport by one computed from the scene on screen, and repaints.
    pub fn update_viewport(&self, update: &dyn Fn(&Scene<'_>) -> Viewport) {
        if let Some(scene) = self.scene() {
            self.viewport.replace(update(&scene));
        }
        self.props.driver.request_redraw();
    }

    pub fn hit_test(&self, event: &PointerEvent) -> Option<u32> {
        self.scene()?.hit_test(f64::from(event.offset_x()), f64::from(event.offset_y()))
    }

    pub fn hover(&self, operation: Option<u32>) {
        self.set_hovered.set(operation);
    }

    /// Pins `operation`. Unpins instead if it is already pinned or is `None`.
    pub fn toggle_pin(&self, operation: Option<u32>) {
        match operation.filter(|_| operation != self.pinned) {
            Some(operation) => self.pin(operation),
            None => self.set_pinned.set(None),
        }
    }

    fn pin(&self, operation: u32) {
        self.set_pinned.set(Some(operation));
        self.hover(Some(operation));
    }

    /// Scrolls to an operation and pins it.
    pub fn select(&self, operation: u32) {
        self.update_viewport(&|scene| scene.scrolled_to(operation));
        self.pin(operation);
    }

    pub fn deselect(&self) {
        self.set_pinned.set(None);
        self.hover(None);
    }

    /// Selects the unexplained operation, and seeks to the violation if that is after the playhead.
    pub fn go_to_first_error(&self) {
        let Some((operation, at)) = self.first_error() else { return };
        if matches!(self.verdict(), HistoryVerdict::HoldsUntil(_)) {
            self.props.on_intent.emit(Intent::Seek(at));
        }
        self.select(operation);
    }

    /// Opens the space-time diagram at an operation.
    pub fn show_messages(&self, operation: u32) {
        if let Some(operation) = self.props.history.operations.get(operation as usize) {
            let at = operation.completed_at.unwrap_or(operation.invoked_at);
            self.props.on_intent.emit(Intent::ShowInDiagram { entry: operation.entry, at });
        }
    }

    pub fn callback<T>(self: &Rc<Self>, handle: impl Fn(&Controller, T) + 'static) -> Callback<T> {
        let controller = self.clone();
        Callback::from(move |input| handle(&controller, input))
    }
}
