//! The space-time (Lamport) diagram: a line per node, an arrow per message, and the causal cone of the selection.

mod draw;
mod input;
mod layer;
mod layout;
mod state;
mod tile;
mod tile_cache;

use std::rc::Rc;

use input::{Controller, Hit, use_pointer_input};
use state::DiagramState;
use ui_strings::Strings;
use yew::{Callback, Html, Properties, component, html, use_effect_with, use_mut_ref, use_node_ref, use_state_eq};

use super::canvas::{PointerHandlers, ZOOM_STEP, use_frame_painter, use_wheel};
use super::events::causal_chain;
use crate::model::axis::TimeScale;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::trace_cache::TraceCache;
use crate::model::trace_cache::operation::OperationTrace;
use crate::platform::hooks::use_size;
use crate::runtime::driver::Driver;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub struct DiagramProps {
    pub strings: &'static Strings,
    pub driver: Rc<Driver>,
    pub view: SharedView,
    pub scale: TimeScale,
    /// The number of the selected trace entry.
    pub event: Option<u32>,
    /// Changes when more of the trace has loaded.
    pub version: u32,
    /// The trace of the selected operation.
    pub operation_trace: Option<Rc<OperationTrace>>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Diagram(props: &DiagramProps) -> Html {
    let DiagramProps { strings, driver, view, scale, event, version, operation_trace, on_intent } = props;
    let canvas = use_node_ref();
    let size = use_size(&canvas);
    let tooltip = use_state_eq(|| None::<Hit>);
    let state = use_mut_ref(|| DiagramState::new(props, canvas.clone()));
    state.borrow_mut().update(props);
    {
        let (painter, state) = (driver.clone(), state.clone());
        use_frame_painter(driver, move |now| state.borrow().paint(&painter, now));
    }
    {
        let driver = driver.clone();
        let inputs = (size, *version, *scale, *event, operation_trace.clone(), view.clone());
        use_effect_with(inputs, move |_| driver.request_redraw());
    }
    let controller = Rc::new(Controller {
        driver: driver.clone(),
        state,
        set_tooltip: tooltip.setter(),
        on_intent: on_intent.clone(),
    });
    {
        let controller = controller.clone();
        use_wheel(&canvas, move |wheel| controller.on_wheel(wheel));
    }
    let PointerHandlers { on_down, on_move, on_up, on_cancel, on_leave } = use_pointer_input(&controller);
    let on_key = {
        let (controller, selected) = (controller.clone(), *event);
        Callback::from(move |event| controller.on_key(&event, selected))
    };
    let trace = driver.trace();
    html! {
        <div class="diagram">
            <div class="diagram-viewport">
                <canvas
                    ref={canvas}
                    tabindex="0"
                    role="application"
                    aria-label={strings.diagram_label}
                    onpointerdown={on_down}
                    onpointermove={on_move}
                    onpointerup={on_up}
                    onpointercancel={on_cancel}
                    onpointerleave={on_leave}
                    onkeydown={on_key}
                ></canvas>
                if let Some(hit) = *tooltip { { entry_tooltip(strings, view, &trace, hit) } }
                { zoom_buttons(strings, &controller) }
                if !trace.is_loaded(view.live.is_some()) {
                    <p class="diagram-loading" role="status">{ strings.loading }</p>
                }
            </div>
            if let Some(number) = event { { causal_chain(strings, &trace, view, *number, on_intent) } }
        </div>
    }
}

fn entry_tooltip(strings: &Strings, view: &SharedView, trace: &TraceCache, hit: Hit) -> Html {
    let Some(entry) = trace.get(hit.entry) else { return Html::default() };
    html! {
        <div class="canvas-tooltip" style={format!("left:{:.0}px;top:{:.0}px", hit.x, hit.y + 16.0)}>
            <b>{ view.frame.nodes.get(usize::from(entry.node.0)).map(|node| node.name.clone()) }</b>
            { format!(
                " {} {} {}",
                strings.event_name(entry.kind),
                trace.message_name(entry).unwrap_or_default(),
                entry.text
            ) }
        </div>
    }
}

fn zoom_buttons(strings: &Strings, controller: &Rc<Controller>) -> Html {
    let button = |label: &'static str, content: Html, action: fn(&Controller)| {
        let controller = controller.clone();
        html! { <button aria-label={label} onclick={Callback::from(move |_| action(&controller))}>{ content }</button> }
    };
    html! {
        <div class="zoom-controls">
            { button(strings.zoom_in, html! { "+" }, |controller| controller.zoom(ZOOM_STEP)) }
            { button(strings.zoom_out, html! { "−" }, |controller| controller.zoom(1.0 / ZOOM_STEP)) }
            { button(strings.zoom_reset, icon(Icon::Target), |controller| {
                controller.update(&DiagramState::reset_viewport)
            }) }
        </div>
    }
}
