//! The History view: the operations of each client, the checker's verdict, and an order that explains them.

mod draw;
mod imported;
mod verdict;
mod list;
mod order;
mod layout;
mod scene;
mod time_warp;

use std::cell::RefCell;
use std::rc::Rc;

use describe::OperationId;
use web_sys::{HtmlCanvasElement, KeyboardEvent, PointerEvent};
use worker_api::frame::Position;
use worker_api::history::HistoryView;
use yew::{
    Callback, Html, NodeRef, Properties, component, html, use_effect_with, use_memo, use_mut_ref, use_node_ref,
    use_state_eq,
};

use super::canvas::{PointerHandlers, prepare_canvas, use_frame_painter, use_pointer, use_wheel};
use crate::axis::TimeScale;
use crate::driver::Driver;
use crate::hooks::use_size;
use crate::intent::Intent;
use crate::panels::icon;
use crate::stage::brush::Brush;
use crate::state::shared_view::SharedView;
use crate::strings::Strings;
pub use imported::{imported_history_view, open_history_button};
use layout::HistoryLayout;
pub use layout::operation_label;
use list::OperationList;
pub use order::HistoryVerdict;
use order::OrderIndex;
use scene::{Scene, SceneInput, Viewport};
use verdict::{accessible_fault_list, anomaly_steps, operation_details, verdict_banner};
pub use verdict::{checked_model_text, recording_location, verdict_text};

const ZOOM_STEP: f64 = 1.5;
const WHEEL_ZOOM_STEP: f64 = 1.15;

#[derive(Properties, PartialEq)]
pub struct HistoryPanelProps {
    pub strings: &'static Strings,
    pub driver: Rc<Driver>,
    pub view: SharedView,
    pub history: Rc<HistoryView>,
    /// Whether the history is the current run's. An imported one has no playhead and no messages, and has its own faults.
    pub is_run: bool,
    /// The operation that is selected on the stage, and its invocation.
    #[prop_or_default]
    pub selected_operation: Option<(OperationId, Position)>,
    pub scale: TimeScale,
    /// Whether to hide everything after the playhead.
    pub hides_future: bool,
    pub on_intent: Callback<Intent>,
}

/// The state that a frame depends on, other than the playhead. The component writes it and the animation frame reads it.
struct HistoryCanvas {
    canvas: NodeRef,
    /// In presentation mode, this view has no future events.
    view: SharedView,
    history: Rc<HistoryView>,
    layout: Rc<(HistoryLayout, OrderIndex)>,
    is_run: bool,
    hides_future: bool,
    viewport: Viewport,
    hovered: Option<u32>,
    pinned: Option<u32>,
}

impl HistoryCanvas {
    fn scene(&self, now: Position) -> Option<(Scene<'_>, HtmlCanvasElement)> {
        let canvas = self.canvas.cast::<HtmlCanvasElement>()?;
        let scene = Scene::new(SceneInput {
            history: &self.history,
            layout: &self.layout.0,
            orders: &self.layout.1,
            viewport: self.viewport,
            now: self.is_run.then_some(now),
            faults: if self.is_run { &self.view.timeline.faults } else { &self.history.faults },
            active: self.pinned.or(self.hovered),
            hovered: self.hovered,
            hides_future: self.hides_future,
            width: f64::from(canvas.client_width()),
            height: f64::from(canvas.client_height()),
        });
        Some((scene, canvas))
    }

    fn paint(&self, driver: &Driver, now: Position) {
        let (Some(palette), Some((scene, canvas))) = (driver.palette(), self.scene(now)) else { return };
        if let Some(context) = prepare_canvas(&canvas, scene.width, scene.height) {
            scene.draw(&Brush::new(&context, &palette));
        }
    }

    /// Replaces the viewport by one computed from the current scene.
    fn update_viewport(&mut self, now: Position, update_viewport: impl FnOnce(&Scene<'_>) -> Viewport) {
        if let Some(viewport) = self.scene(now).map(|(scene, _)| update_viewport(&scene)) {
            self.viewport = viewport;
        }
    }
}

/// The meaning of a key press on the canvas.
enum KeyAction {
    MoveTo(u32),
    /// Pins or unpins the active operation. On the pinned unexplained operation, shows its messages.
    TogglePin,
    FirstError,
    Deselect,
    Zoom(f64),
    ResetViewport,
}

/// Maps a key press to an action. Without an active operation, the arrow keys go to `start`.
fn key_action(press: &KeyboardEvent, active: Option<u32>, start: u32, layout: &HistoryLayout) -> Option<KeyAction> {
    if press.alt_key() || press.ctrl_key() || press.meta_key() {
        return None;
    }
    let to = |next: &dyn Fn(u32) -> u32| KeyAction::MoveTo(active.map_or(start, next));
    Some(match press.key().as_str() {
        "ArrowRight" => to(&|here| here + 1),
        "ArrowLeft" => to(&|here| here.saturating_sub(1)),
        "ArrowDown" => to(&|here| layout.nearest_in_adjacent_row(here, true).unwrap_or(here)),
        "ArrowUp" => to(&|here| layout.nearest_in_adjacent_row(here, false).unwrap_or(here)),
        "Enter" => KeyAction::TogglePin,
        "e" | "E" => KeyAction::FirstError,
        "Escape" if active.is_some() => KeyAction::Deselect,
        "+" | "=" => KeyAction::Zoom(ZOOM_STEP),
        "-" => KeyAction::Zoom(1.0 / ZOOM_STEP),
        "0" => KeyAction::ResetViewport,
        _ => return None,
    })
}

#[component]
pub fn HistoryPanel(props: &HistoryPanelProps) -> Html {
    let HistoryPanelProps {
        strings,
        driver,
        view,
        history,
        is_run,
        selected_operation,
        scale,
        hides_future,
        on_intent,
    } = props;
    let (strings, is_run) = (*strings, *is_run);
    let canvas = use_node_ref();
    let size = use_size(&canvas);
    let hovered = use_state_eq(|| None::<u32>);
    let pinned = use_state_eq(|| None::<u32>);
    let layout = use_memo((history.clone(), *scale), |(history, scale)| {
        (HistoryLayout::new(history, *scale), OrderIndex::new(history))
    });
    let state: Rc<RefCell<HistoryCanvas>> = use_mut_ref(|| HistoryCanvas {
        canvas: canvas.clone(),
        view: view.clone(),
        history: history.clone(),
        layout: layout.clone(),
        is_run,
        hides_future: *hides_future,
        viewport: Viewport::INITIAL,
        hovered: None,
        pinned: None,
    });
    let known = |operation: &u32| (*operation as usize) < history.operations.len();
    let (here, held) = (hovered.filter(known), pinned.filter(known));
    let active = held.or(here);
    {
        let mut state = state.borrow_mut();
        if state.is_run != is_run {
            state.viewport = Viewport::INITIAL;
        }
        (state.view, state.history, state.layout) = (view.clone(), history.clone(), layout.clone());
        (state.is_run, state.hides_future) = (is_run, *hides_future);
        (state.hovered, state.pinned) = (here, held);
    }
    {
        let (pinned, hovered, state) = (pinned.setter(), hovered.setter(), state.clone());
        use_effect_with((*scale, is_run, view.timeline.revision), move |_| {
            state.borrow_mut().viewport = Viewport::INITIAL;
            pinned.set(None);
            hovered.set(None);
        });
    }
    {
        let (painter, state) = (driver.clone(), state.clone());
        use_frame_painter(driver, move |now| state.borrow().paint(&painter, now));
    }
    {
        let driver = driver.clone();
        let picture = (size, layout.clone(), *hides_future, here, held, view.clone(), strings.language_tag);
        use_effect_with(picture, move |_| driver.request_redraw());
    }
    let change = {
        let (driver, state) = (driver.clone(), state.clone());
        move |change: &dyn Fn(&Scene<'_>) -> Viewport| {
            let now = driver.position();
            state.borrow_mut().update_viewport(now, change);
            driver.request_redraw();
        }
    };
    // The wheel pans; with Ctrl it zooms.
    {
        let change = change.clone();
        use_wheel(&canvas, move |wheel| {
            let (x, across, down) = (f64::from(wheel.offset_x()), wheel.delta_x(), wheel.delta_y());
            if wheel.ctrl_key() || wheel.meta_key() {
                change(&|scene| scene.zoomed_at(if down < 0.0 { WHEEL_ZOOM_STEP } else { 1.0 / WHEEL_ZOOM_STEP }, x));
            } else if wheel.shift_key() && across == 0.0 {
                change(&|scene| Viewport { top: scene.top + down, ..scene.frozen() });
            } else {
                change(&|scene| Viewport { left: Some(scene.left + across + down), ..scene.frozen() });
            }
        });
    }
    let under = {
        let (driver, state) = (driver.clone(), state.clone());
        move |event: &PointerEvent| -> Option<u32> {
            let state = state.borrow();
            let (scene, _) = state.scene(driver.position())?;
            scene.hit_test(f64::from(event.offset_x()), f64::from(event.offset_y()))
        }
    };
    let pin = {
        let (pinned, hovered) = (pinned.setter(), hovered.setter());
        move |operation: Option<u32>| {
            pinned.set(operation);
            if operation.is_some() {
                hovered.set(operation);
            }
        }
    };
    let pointer = {
        let hold = {
            let (driver, state) = (driver.clone(), state.clone());
            move || state.borrow().scene(driver.position()).map(|(scene, _)| scene.frozen())
        };
        let carry = {
            let change = change.clone();
            move |from: &Viewport, across: f64, down: f64| {
                let viewport = Viewport { left: from.left.map(|left| left - across), top: from.top - down, ..*from };
                change(&|_| viewport);
            }
        };
        let pick = {
            let (under, pin, change) = (under.clone(), pin.clone(), change.clone());
            move |event: &PointerEvent| {
                // Stop following the playhead, so that the clicked operation stays in place.
                change(&|scene| scene.frozen());
                pin(under(event).filter(|operation| held != Some(*operation)));
            }
        };
        let hovered = hovered.setter();
        use_pointer(hold, carry, pick, move |event| hovered.set(event.and_then(&under)))
    };
    // Scrolls to an operation and pins its order.
    let on_select = {
        let (pin, change) = (pin.clone(), change.clone());
        Callback::from(move |operation: u32| {
            change(&|scene| scene.scrolled_to(operation));
            pin(Some(operation));
        })
    };
    {
        let go = on_select.clone();
        let selected_operation = selected_operation.and_then(|(id, asked)| {
            let is_its = |row: u32| history.rows.get(row as usize).is_some_and(|row| row.node == Some(id.client));
            history
                .operations
                .iter()
                .position(|operation_view| operation_view.invoked_at == asked && is_its(operation_view.row))
        });
        use_effect_with(selected_operation, move |selected_operation| {
            selected_operation.iter().for_each(|place| go.emit(*place as u32))
        });
    }
    let found = HistoryVerdict::of(history, is_run.then_some(view.frame.at));
    let broken = history.check.as_ref().and_then(|judgement| judgement.failure);
    let first_error = broken.filter(|_| !*hides_future || matches!(found, HistoryVerdict::Violated(_)));
    let jump = {
        let (go, on_intent) = (on_select.clone(), on_intent.clone());
        let is_ahead = matches!(found, HistoryVerdict::HoldsUntil(_));
        Callback::from(move |()| {
            if let Some(broken) = first_error {
                if is_ahead {
                    on_intent.emit(Intent::Seek(broken.at));
                }
                go.emit(broken.operation);
            }
        })
    };
    {
        // An imported history with a violation opens at the violation.
        let (go, recorded) = (on_select.clone(), first_error.filter(|_| !is_run).map(|broken| broken.operation));
        use_effect_with((history.clone(), recorded), move |(_, recorded)| {
            recorded.iter().for_each(|place| go.emit(*place))
        });
    }
    let messages = {
        let (on_intent, history) = (on_intent.clone(), history.clone());
        Callback::from(move |operation: u32| {
            if let Some(operation_view) = history.operations.get(operation as usize) {
                on_intent.emit(Intent::ShowInDiagram {
                    entry: operation_view.entry,
                    at: operation_view.completed_at.unwrap_or(operation_view.invoked_at),
                });
            }
        })
    };
    let on_key = {
        let (layout, change, go, pin, jump, messages) =
            (layout.clone(), change.clone(), on_select.clone(), pin.clone(), jump.clone(), messages.clone());
        let hovered = hovered.setter();
        let (count, now) = (history.operations.len() as u32, is_run.then_some(view.frame.at));
        let latest =
            history.operations.partition_point(|operation_view| now.is_none_or(|now| operation_view.invoked_at <= now));
        let start = (latest as u32).saturating_sub(1);
        Callback::from(move |press: KeyboardEvent| {
            let Some(action) = key_action(&press, active, start, &layout.0) else { return };
            press.prevent_default();
            press.stop_propagation();
            match (action, active) {
                (KeyAction::MoveTo(next), _) if next >= count => {}
                (KeyAction::MoveTo(next), _) if held.is_some() => go.emit(next),
                (KeyAction::MoveTo(next), _) => {
                    change(&|scene| scene.scrolled_to(next));
                    hovered.set(Some(next));
                }
                (KeyAction::TogglePin, Some(here))
                    if is_run && held == Some(here) && broken.is_some_and(|broken| broken.operation == here) =>
                {
                    messages.emit(here);
                }
                (KeyAction::TogglePin, here) => pin(here.filter(|_| held != here)),
                (KeyAction::FirstError, _) => jump.emit(()),
                (KeyAction::Deselect, _) => {
                    pin(None);
                    hovered.set(None);
                }
                (KeyAction::Zoom(by), _) => change(&|scene| scene.zoomed_by(by)),
                (KeyAction::ResetViewport, _) => change(&|_| Viewport::INITIAL),
            }
        })
    };
    let button = |label: &'static str, face: Html, viewport: Rc<dyn Fn(&Scene<'_>) -> Viewport>| {
        let change = change.clone();
        html! { <button aria-label={label} title={label} onclick={Callback::from(move |_| change(&*viewport))}>{ face }</button> }
    };
    let zoom = |by: f64| Rc::new(move |scene: &Scene<'_>| scene.zoomed_by(by)) as Rc<dyn Fn(&Scene<'_>) -> Viewport>;
    let (content, tip) = match state.borrow().scene(view.frame.at) {
        Some((scene, _)) => (
            scene.content_height(),
            here.filter(|here| held != Some(*here)).and_then(|here| {
                let place = scene.layout.bars.get(here as usize)?;
                Some((scene.x(place.from).max(scene.gutter), scene.y(place.lane) + 16.0, here))
            }),
        ),
        None => (0.0, None),
    };
    let PointerHandlers { on_down, on_move, on_up, on_cancel, on_leave } = pointer;
    let standing = |operation| layout.1.placement(history, operation);
    // The count must not reveal hidden operations.
    let operation_view = if *hides_future {
        history.operations.partition_point(|operation_view| operation_view.invoked_at <= view.frame.at)
    } else {
        history.operations.len()
    };
    html! {
        <div class="history">
            { verdict_banner(strings, history, operation_view, found, is_run, first_error.map(|_| jump), &on_select) }
            if let Some(found) = history.check.as_ref().and_then(|judgement| judgement.anomaly.as_ref()) {
                { anomaly_steps(strings, history, found) }
            }
            <div class="history-place" style={format!("flex-basis:{content:.0}px")}>
                <canvas ref={canvas} tabindex="0" role="application" aria-label={strings.history_label} onpointerdown={on_down} onpointermove={on_move}
                    onpointerup={on_up} onpointercancel={on_cancel} onpointerleave={on_leave} onkeydown={on_key}></canvas>
                if let Some((x, y, operation)) = tip {
                    <div class="tip" style={format!("left:{x:.0}px;top:{y:.0}px")}>{ operation_label(&history.operations[operation as usize]) }</div>
                }
            </div>
            if !history.faults.is_empty() { { accessible_fault_list(strings, history) } }
            <div class="particulars-row">
                { operation_details(strings, history, active, active.map(standing), is_run, &messages, on_intent) }
                <div class="zoom">
                    { button(strings.zoom_in, html! { "+" }, zoom(ZOOM_STEP)) }
                    { button(strings.zoom_out, html! { "−" }, zoom(1.0 / ZOOM_STEP)) }
                    { button(strings.zoom_reset, icon("target"), Rc::new(|_| Viewport::INITIAL)) }
                </div>
            </div>
            <OperationList {strings} history={history.clone()} layout={layout.clone()} now={is_run.then_some(view.frame.at)} {active} visible_count={operation_view} {on_select} />
        </div>
    }
}
