//! The History view: the operations of each client, the checker's verdict, and an order that explains them.
//!
//! `time_warp`, `layout` and `scene` compute the geometry, `order` chooses the order to show, and `draw` paints both.
//! `controller` and `input` handle the interaction. `verdict`, `list` and `imported` are the HTML around the canvas.

mod controller;
mod draw;
mod imported;
mod input;
mod layout;
mod list;
mod order;
mod scene;
mod time_warp;
mod verdict;

use std::rc::Rc;

use controller::{Controller, use_controller};
use describe::OperationId;
pub use imported::{imported_history_view, open_history_button};
use input::use_pointer_input;
use list::OperationList;
use scene::{Scene, Viewport};
use ui_strings::Strings;
use verdict::{accessible_fault_list, anomaly_steps, operation_details, verdict_banner};
use worker_api::frame::Position;
use worker_api::history::HistoryView;
use yew::{Callback, Html, Properties, component, hook, html, use_effect_with};

use super::canvas::{PointerHandlers, ZOOM_STEP};
use crate::model::axis::TimeScale;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::verdict::operation_label;
use crate::runtime::driver::Driver;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Clone, Properties, PartialEq)]
pub struct HistoryPanelProps {
    pub strings: &'static Strings,
    pub driver: Rc<Driver>,
    /// In presentation mode, this view has no future events.
    pub view: SharedView,
    pub history: Rc<HistoryView>,
    /// Whether the history is the current run's. An imported one has no playhead and no messages, and its own faults.
    pub is_run: bool,
    /// The operation that is selected on the stage, and its invocation.
    #[prop_or_default]
    pub selected_operation: Option<(OperationId, Position)>,
    pub scale: TimeScale,
    /// Whether to hide everything after the playhead.
    pub hides_future: bool,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn HistoryPanel(props: &HistoryPanelProps) -> Html {
    let HistoryPanelProps { view, history, hides_future, on_intent, .. } = props;
    let (strings, is_run) = (props.strings, props.is_run);
    let controller = use_controller(props);
    let pointer = use_pointer_input(&controller);
    use_automatic_selection(&controller);

    let on_select = controller.callback(Controller::select);
    let on_show_messages = controller.callback(Controller::show_messages);
    let on_first_error =
        controller.first_error().map(|_| controller.callback(|controller, ()| controller.go_to_first_error()));
    let active = controller.active();
    let placement = active.map(|operation| controller.layout.1.placement(history, operation));
    // The count must not reveal hidden operations.
    let visible_count = if *hides_future {
        history.operations.partition_point(|operation| operation.invoked_at <= view.frame.at)
    } else {
        history.operations.len()
    };
    html! {
        <div class="history">
            { verdict_banner(
                strings,
                history,
                visible_count,
                controller.verdict(),
                is_run,
                on_first_error,
                &on_select,
            ) }
            if let Some(anomaly) = history.check.as_ref().and_then(|check| check.anomaly.as_ref()) {
                { anomaly_steps(strings, history, anomaly) }
            }
            { canvas_with_tooltip(&controller, pointer) }
            if !history.faults.is_empty() { { accessible_fault_list(strings, history) } }
            <div class="operation-details-row">
                { operation_details(strings, history, active, placement, is_run, &on_show_messages, on_intent) }
                { zoom_buttons(&controller) }
            </div>
            <OperationList
                {strings}
                history={history.clone()}
                layout={controller.layout.clone()}
                now={controller.playhead()}
                {active}
                {visible_count}
                {on_select}
            />
        </div>
    }
}

/// Selects the operation that is selected on the stage, and opens an imported history at its violation.
#[hook]
fn use_automatic_selection(controller: &Rc<Controller>) {
    let HistoryPanelProps { history, is_run, selected_operation, .. } = &controller.props;
    let stage_selection = selected_operation.and_then(|(id, invoked_at)| {
        let is_client = |row: u32| history.rows.get(row as usize).is_some_and(|row| row.node == Some(id.client));
        history.operations.iter().position(|operation| operation.invoked_at == invoked_at && is_client(operation.row))
    });
    {
        let controller = controller.clone();
        use_effect_with(stage_selection, move |&index| {
            if let Some(index) = index {
                controller.select(index as u32);
            }
        });
    }
    let violation = controller.first_error().filter(|_| !is_run).map(|(operation, _)| operation);
    let controller = controller.clone();
    use_effect_with((history.clone(), violation), move |&(_, violation)| {
        if let Some(operation) = violation {
            controller.select(operation);
        }
    });
}

fn canvas_with_tooltip(controller: &Rc<Controller>, pointer: PointerHandlers) -> Html {
    let HistoryPanelProps { strings, view, history, .. } = &controller.props;
    let PointerHandlers { on_down, on_move, on_up, on_cancel, on_leave } = pointer;
    let scene = controller.scene_at(view.frame.at);
    let height = scene.as_ref().map_or(0.0, Scene::content_height);
    let hovered = controller.hovered.filter(|_| controller.hovered != controller.pinned);
    let tooltip = scene.zip(hovered).and_then(|(scene, index)| {
        let bar = scene.layout.bars.get(index as usize)?;
        Some((scene.x(bar.from).max(scene.gutter), scene.y(bar.lane) + 16.0, &history.operations[index as usize]))
    });
    html! {
        <div class="history-viewport" style={format!("flex-basis:{height:.0}px")}>
            <canvas
                ref={controller.canvas.clone()}
                tabindex="0"
                role="application"
                aria-label={strings.history_label}
                onpointerdown={on_down}
                onpointermove={on_move}
                onpointerup={on_up}
                onpointercancel={on_cancel}
                onpointerleave={on_leave}
                onkeydown={controller.callback(Controller::on_key)}
            ></canvas>
            if let Some((x, y, operation)) = tooltip {
                <div class="canvas-tooltip" style={format!("left:{x:.0}px;top:{y:.0}px")}>
                    { operation_label(operation) }
                </div>
            }
        </div>
    }
}

fn zoom_buttons(controller: &Rc<Controller>) -> Html {
    let strings = controller.props.strings;
    let button = |label: &'static str, content: Html, update: fn(&Scene<'_>) -> Viewport| {
        let onclick = controller.callback(move |controller, _| controller.update_viewport(&update));
        html! { <button aria-label={label} title={label} {onclick}>{ content }</button> }
    };
    html! {
        <div class="zoom-controls">
            { button(strings.zoom_in, html! { "+" }, |scene| scene.zoomed_by(ZOOM_STEP)) }
            { button(strings.zoom_out, html! { "−" }, |scene| scene.zoomed_by(1.0 / ZOOM_STEP)) }
            { button(strings.zoom_reset, icon(Icon::Target), |_| Viewport::INITIAL) }
        </div>
    }
}
