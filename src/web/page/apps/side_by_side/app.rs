//! The root component of the side-by-side page: two panes with their differences and one timeline, or the CAP table.

use std::rc::Rc;

use ui_strings::fill;
use ui_strings::glossary::Glossary;
use worker_api::comparison::RunDiff;
use yew::{Callback, ContextProvider, Html, classes, component, hook, html, use_memo, use_mut_ref, use_state_eq};

use super::cap_table::{cap_table, use_cap_table};
use super::controller::Controller;
use super::diff_poller::use_difference;
use super::diff_table::{diff_table, first_difference};
use super::dock::dock;
use super::effects::{LatestController, use_appearance, use_catalog, use_global_input, use_startup, use_url_updates};
use super::pane::{PaneContext, use_pane};
use super::sync::Synchronizer;
use super::toolbars::top_bar;
use super::url;
use super::url::Route;
use crate::apps::side_by_side::strings::SideBySideStrings;
use crate::model::intent::Intent;
use crate::model::state::{Notice, StateAction};
use crate::platform::hooks::use_media_query;
use crate::platform::theme;
use crate::runtime::services::AppServices;
use crate::ui::panels::Tooltip;

#[component]
pub fn SideBySideApp() -> Html {
    let controller = use_controller();
    let latest = use_mut_ref(|| controller.clone());
    latest.replace(controller.clone());
    let on_intent = use_memo((), |()| [0, 1].map(|side| intent_callback(&latest, side)));
    let route = use_memo((), |()| url::initial_route());
    let is_table = use_state_eq(|| *route == Route::Partition);
    let is_narrow = use_media_query("(max-width: 720px), (max-height: 520px)");
    use_startup(&controller, &route);
    use_catalog(&controller);
    use_appearance(&controller);
    use_url_updates(&controller, *is_table);
    use_global_input(&latest);

    let Controller { services, panes, sync } = &*controller;
    let state = controller.state();
    let (strings, own_strings) = (state.strings, SideBySideStrings::of(state.strings));
    let mut difference = use_difference(panes);
    if let Some(difference) = &mut difference {
        services.translator.translate(difference);
    }
    let table = use_cap_table(services, strings, *is_table);
    let systems = panes.each_ref().map(|pane| pane.state.view.as_ref().map(|view| view.run.system.clone()));
    let glossary = use_memo((systems, state.catalog.as_ref().map(Rc::as_ptr)), |_| state.glossary());
    let class = match (state.is_presenting, *is_table) {
        (_, true) => "app side-by-side with-table",
        (true, _) => "app side-by-side projected",
        _ => "app side-by-side",
    };
    let on_switch = {
        let (is_table, sync) = (is_table.setter(), sync.clone());
        Callback::from(move |shows_table: bool| {
            sync.set_playing(false);
            is_table.set(shows_table);
        })
    };
    let body = if *is_table {
        cap_table(services, strings, &table.borrow(), state.shows_details)
    } else {
        two_runs(&controller, difference.as_ref(), is_narrow, &on_intent)
    };
    html! {
        <ContextProvider<Glossary> context={(*glossary).clone()}>
            <div class={classes!(class, (!state.shows_details).then_some("simple"))}>
                { top_bar(strings, own_strings, &controller, *is_table, &on_switch, &on_intent[0]) }
                { body }
                <Tooltip />
                <p class="drop-overlay" aria-hidden="true">
                    <b>{ strings.drop_here }</b>
                    <span>{ own_strings.drop_kinds }</span>
                </p>
            </div>
        </ContextProvider<Glossary>>
    }
}

/// Returns a controller with this render's state. Its services, drivers and synchronizer are created only once.
#[hook]
fn use_controller() -> Rc<Controller> {
    let services = use_memo((), |()| AppServices::new(theme::preferred_strings(), |_| ()));
    let services: Rc<AppServices> = (*services).clone();
    let panes = [use_pane(&services), use_pane(&services)];
    let sync = use_memo((), |()| {
        let dispatchers = panes.each_ref().map(|pane| pane.state.dispatcher());
        Synchronizer::new(panes.each_ref().map(|pane| pane.driver.clone()), move |side, nodes| {
            let text = fill(SideBySideStrings::of(theme::preferred_strings()).no_counterpart, &[&nodes]);
            dispatchers[side].dispatch(StateAction::SetNotice(Some(Notice::transient(text))));
        })
    });
    Rc::new(Controller { services, panes, sync })
}

fn intent_callback(latest: &LatestController, side: usize) -> Callback<Intent> {
    let latest = latest.clone();
    Callback::from(move |intent| {
        let controller = latest.borrow().clone();
        controller.perform(side, intent);
    })
}

/// Both panes, their differences, and the shared dock.
fn two_runs(
    controller: &Controller,
    difference: Option<&RunDiff>,
    is_narrow: bool,
    on_intent: &[Callback<Intent>; 2],
) -> Html {
    let (panes, state) = (&controller.panes, controller.state());
    let (strings, own_strings, is_presenting) =
        (state.strings, SideBySideStrings::of(state.strings), state.is_presenting);
    let labels = [0, 1].map(|side| panes[side].label(own_strings, side, &panes[1 - side].state));
    let pane = |side: usize| {
        let context = PaneContext { own_strings, side, other: &panes[1 - side].state, is_narrow, is_presenting };
        panes[side].render(&context, &on_intent[side])
    };
    let names = labels.each_ref().map(|label| label.as_str());
    html! {
        <>
            <main class="panes">{ pane(0) }{ pane(1) }</main>
            if state.shows_details {
                { diff_table(strings, own_strings, difference, names, &on_intent[0]) }
            } else {
                { first_difference(strings, own_strings, difference, names, &on_intent[0]) }
            }
            { dock(controller, &labels, is_narrow, &on_intent[0]) }
        </>
    }
}
