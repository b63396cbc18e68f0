//! One of the two panes: its state and driver, header, stage and metrics.

use std::rc::Rc;

use stage::paint::RenderOptions;
use worker_api::RunInfo;
use yew::{AttrValue, Callback, Html, UseReducerHandle, hook, html, use_memo, use_mut_ref, use_reducer};

use super::strings::SideBySideStrings;
use super::url::pack_run;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::shared_view::SharedView;
use crate::model::state::{AppState, StateAction, WorkerStatus};
use crate::platform::{storage, theme};
use crate::runtime::driver::{Driver, DriverEvent};
use crate::runtime::driver_events;
use crate::runtime::services::AppServices;
use crate::ui::hooks::driver_sync::use_driver_sync;
use crate::ui::hooks::notice_timeout::use_notice_timeout;
use crate::ui::panels::tracks::call_legend;
use crate::ui::panels::{Caption, Overlay, action_row, rate_control, readout, status_sentence, toast};
use crate::ui::stage_view::{Stage, Toolbar};
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Clone)]
pub struct Pane {
    pub state: UseReducerHandle<AppState>,
    pub driver: Rc<Driver>,
}

#[hook]
pub fn use_pane(services: &Rc<AppServices>) -> Pane {
    let state = use_reducer(|| AppState {
        shows_details: storage::shows_details().unwrap_or_default(),
        ..AppState::new(theme::preferred_strings())
    });
    let strings = state.strings;
    let language = use_mut_ref(|| strings);
    *language.borrow_mut() = strings;
    let driver = {
        let (dispatch, services) = (state.dispatcher(), services.clone());
        use_memo((), move |()| {
            Driver::new(services, RenderOptions::new(strings), move |driver, report| match report {
                // A pane has no fallback run to open.
                DriverEvent::NothingToResume => dispatch.dispatch(StateAction::SetWorkerStatus(WorkerStatus::Dead)),
                report => driver_events::handle_event(driver, &dispatch, *language.borrow(), report),
            })
        })
    };
    let driver: Rc<Driver> = (*driver).clone();
    use_driver_sync(&driver, &state);
    use_notice_timeout(&state);
    Pane { state, driver }
}

/// Returns the options that differ from `other` and the seeded bugs that only `run` has; none if the systems differ.
fn differing_settings(run: &RunInfo, other: &RunInfo) -> Vec<String> {
    if run.system != other.system {
        return Vec::new();
    }
    let options = run.options.iter().zip(&other.options).filter(|(one, other)| one.value != other.value);
    let bugs = run.bugs.iter().zip(&other.bugs).filter(|(one, other)| one.is_enabled && !other.is_enabled);
    let options = options.map(|(option, _)| format!("{} {}", option.name, option.value));
    options.chain(bugs.map(|(bug, _)| bug.title.to_string())).collect()
}

pub struct PaneContext<'a> {
    pub own_strings: &'static SideBySideStrings,
    pub side: usize,
    pub other: &'a AppState,
    pub is_narrow: bool,
    pub is_presenting: bool,
}

impl Pane {
    /// Returns a name that distinguishes this pane: its system, its first differing setting, or else its side.
    pub fn label(&self, own_strings: &SideBySideStrings, side: usize, other: &AppState) -> AttrValue {
        let (Some(view), Some(other)) = (&self.state.view, &other.view) else { return own_strings.sides[side].into() };
        if view.run.system != other.run.system {
            return view.run.title.to_string().into();
        }
        differing_settings(&view.run, &other.run)
            .into_iter()
            .next()
            .unwrap_or_else(|| own_strings.sides[side].to_owned())
            .into()
    }

    fn accessible_name(&self, own_strings: &SideBySideStrings, side: usize, subject: &str) -> AttrValue {
        format!("{}{}{subject}", own_strings.sides[side], self.state.strings.colon).into()
    }

    pub fn render(&self, context: &PaneContext<'_>, on_intent: &Callback<Intent>) -> Html {
        let PaneContext { own_strings, side, is_narrow, is_presenting, .. } = *context;
        let Pane { state, driver } = self;
        let strings = state.strings;
        let view = state.view.as_ref();
        let title = view.map(|view| view.run.title.as_str()).unwrap_or_default();

        html! {
            <section class="pane" aria-label={self.accessible_name(own_strings, side, title)}>
                { self.header(context, on_intent) }
                <Stage
                    driver={driver.clone()}
                    view={state.view.clone()}
                    selection={state.selection}
                    is_playing={state.is_playing}
                    {strings}
                    {is_narrow}
                    is_starting={state.worker_status == WorkerStatus::Starting}
                    first_picture={None::<AttrValue>}
                    tool={state.tool}
                    arrangement={state.arrangement.clone()}
                    hint={None}
                    name={self.accessible_name(own_strings, side, strings.stage)}
                    projected={is_presenting}
                    on_intent={on_intent.clone()}
                />
                if let Some(view) = view {
                    <div class="pane-status">{ status_sentence(strings, &view.frame, None) }</div>
                    { self.tools(view, context, on_intent) }
                }
                // Only system-specific metrics are here. The common ones are in the table of differences.
                if let Some(view) = view.filter(|view| state.shows_details && !view.frame.stats.metrics.is_empty()) {
                    <div class="pane-footer">{ readout(strings, view, is_narrow) }</div>
                }
                { toast(strings, state.visible_notice(), state.worker_status, on_intent) }
                <Overlay
                    {strings}
                    panel={state.panel.clone()}
                    presentation={state.presentation.clone()}
                    incident_title={state.incident_title.clone()}
                    catalog={state.catalog.clone()}
                    view={state.view.clone()}
                    diagnostic={state.field_error.clone()}
                    drawer={None}
                    {is_narrow}
                    is_side_by_side=true
                    on_intent={on_intent.clone()}
                />
            </section>
        }
    }

    fn header(&self, context: &PaneContext<'_>, on_intent: &Callback<Intent>) -> Html {
        let PaneContext { own_strings, other, .. } = *context;
        let state = &self.state;
        let strings = state.strings;
        let Some(view) = &state.view else { return html! { <header class="pane-header"></header> } };

        let settings = other.view.as_ref().map(|other| differing_settings(&view.run, &other.run)).unwrap_or_default();
        let standalone_link = format!("#{}", pack_run(&state.script, view.frame.at));
        html! {
            <header class="pane-header">
                <button
                    class="button-plain"
                    onclick={Intent::TogglePanel(Panel::Menu).on_click(on_intent)}
                    title={strings.scenarios}
                >
                    { icon(Icon::Menu) }
                    <b>{ view.run.title.as_str() }</b>
                    <span class="muted">{ view.run.caption.as_str() }</span>
                </button>
                { for settings.into_iter().map(|setting| html! { <code>{ setting }</code> }) }
                <span class="spacer"></span>
                <button
                    class="button-plain"
                    aria-label={strings.options}
                    title={strings.options}
                    onclick={Intent::TogglePanel(Panel::Settings).on_click(on_intent)}
                >
                    { icon(Icon::Sliders) }
                </button>
                <a
                    class="button-plain"
                    href={standalone_link}
                    aria-label={own_strings.open_separately}
                    title={own_strings.open_separately}
                >
                    { icon(Icon::Drawer) }
                </a>
            </header>
        }
    }

    /// The row below the stage: the selection's actions, the traffic controls or the caption, and the toolbar.
    fn tools(&self, view: &SharedView, context: &PaneContext<'_>, on_intent: &Callback<Intent>) -> Html {
        let PaneContext { is_narrow, is_presenting, .. } = *context;
        let state = &self.state;
        let strings = state.strings;
        let traffic = view.controls.traffic.as_ref().filter(|traffic| !traffic.callers.is_empty() && !is_narrow);

        html! {
            <div class="pane-tools">
                if let Some(selection) = state.selection.filter(|_| is_narrow && !is_presenting) {
                    { action_row(strings, view, selection, on_intent) }
                }
                if let Some(controls) = traffic {
                    { rate_control(strings, controls, on_intent) }
                    { call_legend(strings, &view.timeline.calls, view.frame.at.time) }
                } else if !state.shows_details && !is_narrow {
                    <Caption view={view.clone()} is_playing={state.is_playing} />
                }
                <Toolbar
                    {strings}
                    view={view.clone()}
                    tool={state.tool}
                    has_previous_run=false
                    hint={None}
                    shows_all={state.shows_details}
                    {is_narrow}
                    on_intent={on_intent.clone()}
                />
            </div>
        }
    }
}
