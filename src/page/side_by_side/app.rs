//! The root component of the side-by-side page: two panes with their differences and one timeline, or the CAP comparison.

use std::rc::Rc;

use gloo::events::EventListener;
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, KeyboardEvent};
use worker_api::frame::Position;
use worker_api::{RunSource, comparison};
use yew::{Callback, ContextProvider, Html, component, html, use_effect_with, use_memo, use_mut_ref, use_state_eq};

use super::cap_table::{cap_table, use_cap_table};
use super::controller::Controller;
use super::diff_poller::use_difference;
use super::diff_table::diff_table;
use super::pane::{Pane, PaneContext, use_pane};
use super::strings::for_language;
use super::sync::Synchronizer;
use super::timeline::Timeline;
use super::toolbars::{playback_controls, top_bar};
use super::url::{self, Route};
use crate::animation::AnimationLoop;
use crate::app_services::AppServices;
use crate::browser::{menu, theme};
use crate::hooks::{use_file_drop, use_focus_restore, use_keys, use_media_query};
use crate::intent::{Intent, keyboard};
use crate::panels::Tooltip;
use crate::state::{Notice, StateAction};
use crate::strings::fill;
use crate::strings::glossary::Glossary;
use crate::workers::recordings::read_script;

#[component]
pub fn SideBySideApp() -> Html {
    let services = use_memo((), |()| AppServices::new(theme::preferred_strings(), |_| ()));
    let services: Rc<AppServices> = (*services).clone();
    let panes = [use_pane(&services), use_pane(&services)];
    let state = &panes[0].state;
    let strings = state.strings;
    let own_strings = for_language(strings);
    let shown = use_memo((), |()| url::initial_route());
    let is_table = use_state_eq(|| *shown == Route::Partition);
    let sync = {
        let dispatches = panes.each_ref().map(|pane| pane.state.dispatcher());
        let runs = panes.each_ref().map(|pane| pane.driver.clone());
        use_memo((), move |()| {
            Rc::new(Synchronizer::new(runs, move |side, nodes| {
                let strings = for_language(theme::preferred_strings());
                dispatches[side]
                    .dispatch(StateAction::SetNotice(Some(Notice::transient(fill(strings.no_counterpart, &[&nodes])))));
            }))
        })
    };
    let sync: Rc<Synchronizer> = (*sync).clone();
    // Callbacks are memoized, so they read the latest state through this cell.
    let newest = use_mut_ref(|| None::<Rc<Controller>>);
    let controller = Rc::new(Controller { panes: panes.clone(), sync: sync.clone() });
    *newest.borrow_mut() = Some(controller.clone());
    let on_intent = {
        let newest = newest.clone();
        use_memo((), move |()| {
            [0, 1].map(|side| {
                let newest = newest.clone();
                Callback::from(move |intent: Intent| {
                    let controller = newest.borrow().clone();
                    controller.into_iter().for_each(|controller| controller.perform(side, intent.clone()));
                })
            })
        })
    };
    {
        let (sync, services, controller, shown) = (sync.clone(), services.clone(), controller.clone(), shown.clone());
        use_effect_with((), move |()| {
            theme::set_language(strings);
            if let Route::Runs(sources) = &*shown {
                controller.open(sources);
                if sources.iter().all(|source| matches!(source, RunSource::Scenario { .. })) {
                    sync.set_playing(true);
                }
            }
            let animation = AnimationLoop::start(move |now, passed| {
                services.poll(passed);
                sync.on_frame(now, passed);
            });
            let listeners = ["popstate", "hashchange"]
                .map(|event| EventListener::new(&gloo::utils::window(), event, |_| url::on_navigation()));
            move || drop((animation, listeners))
        });
    }
    {
        let dispatches = panes.each_ref().map(|pane| pane.state.dispatcher());
        use_effect_with(strings, move |strings| {
            let language = strings.language_tag;
            spawn_local(async move {
                if let Some(cards) = menu::fetch(language).await {
                    let cards = Rc::new(cards);
                    dispatches.iter().for_each(|dispatch| dispatch.dispatch(StateAction::SetCatalog(cards.clone())));
                }
            });
        });
    }
    let dark = use_media_query("(prefers-color-scheme: dark)");
    let calm = use_media_query("(prefers-reduced-motion: reduce)");
    let is_narrow = use_media_query("(max-width: 720px), (max-height: 520px)");
    let is_presenting = state.is_presenting;
    {
        let panes = panes.clone();
        use_effect_with((dark, is_presenting), move |&(_, projected)| {
            theme::set_projector(projected);
            panes.iter().for_each(|pane| pane.driver.reload_theme());
        });
    }
    {
        let sync = sync.clone();
        use_effect_with(calm, move |&calm| sync.set_reduced_motion(calm));
    }
    use_focus_restore(is_presenting);
    {
        let (newest, sync) = (newest.clone(), sync.clone());
        use_file_drop(Callback::from(move |file: File| {
            let (newest, sync) = (newest.clone(), sync.clone());
            spawn_local(async move {
                let Some(imported) = read_script(&file).await else { return };
                let Some(controller) = newest.borrow().clone() else { return };
                let text = match imported {
                    Ok(text) => text,
                    Err(mut diagnostic) => {
                        let Pane { state, driver } = &controller.panes[1];
                        driver.services.translator.translate(&mut diagnostic);
                        let brief = Notice::transient(diagnostic.message.to_string());
                        let notice = Notice { hint: diagnostic.hint.to_string(), is_sticky: true, ..brief };
                        return state.dispatch(StateAction::SetNotice(Some(notice)));
                    }
                };
                let script = |text: &str| RunSource::Script { text: text.to_owned() };
                sync.seek(Position::default());
                sync.reset_mapping();
                match comparison::split_scripts(&text) {
                    Some(scripts) => controller.open(&scripts.map(script)),
                    None => controller.panes[1].driver.open(script(&text)),
                }
            });
        }));
    }
    // While both runs are paused, the URL is kept current, so that reloading or sharing it restores them.
    let stands = !sync.is_playing() && panes.iter().all(|pane| pane.state.view.is_some());
    {
        let controller = controller.clone();
        let times = panes.each_ref().map(|pane| pane.state.view.as_ref().map(|view| view.frame.at));
        let scripts = panes.each_ref().map(|pane| pane.state.script.clone());
        use_effect_with((stands, times, scripts, *is_table), move |&(stands, _, _, is_table)| {
            if is_table {
                url::set_partition();
            } else if stands {
                controller.update_url();
            }
        });
    }
    let on_key = {
        let (newest, on_intent) = (newest.clone(), on_intent.clone());
        use_memo((), move |()| {
            Callback::from(move |event: KeyboardEvent| {
                let Some(controller) = newest.borrow().clone() else { return false };
                // A key goes to the pane with an open dialog, else the hovered one, else the one with a selection.
                let by = |is: &dyn Fn(&Pane) -> bool| controller.panes.iter().position(is);
                let side = by(&|pane| pane.state.panel.is_some())
                    .or_else(|| by(&|pane| pane.driver.hover().is_some()))
                    .or_else(|| by(&|pane| pane.state.selection.is_some()));
                let side = side.unwrap_or_default();
                let heard = keyboard::handle_key(&event, &controller.panes[side].driver, &controller.panes[side].state);
                heard.map(|intent| intent.into_iter().for_each(|intent| on_intent[side].emit(intent))).is_some()
            })
        })
    };
    let on_leave = {
        let services = services.clone();
        Callback::from(move |()| {
            services.cut_key.release();
        })
    };
    use_keys((*on_key).clone(), on_leave);
    let mut found = use_difference(&panes);
    if let Some(found) = &mut found {
        services.translator.translate(found);
    }
    let table = use_cap_table(&services, strings, *is_table);
    let names = {
        let system = panes.each_ref().map(|pane| pane.state.view.as_ref().map(|view| view.run.system.clone()));
        let panes = panes.clone();
        use_memo((system, state.catalog.as_ref().map(Rc::as_ptr)), move |_| Glossary::of(&panes[0].state))
    };
    let labels = [0, 1].map(|side| panes[side].label(own_strings, side, &panes[1 - side].state));
    let class = match (is_presenting, *is_table) {
        (_, true) => "app pair with-table",
        (true, _) => "app pair projected",
        _ => "app pair",
    };
    let switch = {
        let is_table = is_table.setter();
        let sync = sync.clone();
        Callback::from(move |on_intent: bool| {
            sync.set_playing(false);
            is_table.set(on_intent);
        })
    };
    let body = if *is_table {
        cap_table(&services, strings, own_strings, &table.borrow())
    } else {
        let place =
            |side: usize| PaneContext { own_strings, side, other: &panes[1 - side].state, is_narrow, is_presenting };
        let view = panes[0].state.view.clone().zip(panes[1].state.view.clone());
        html! {
            <>
                <main class="runs">{ panes[0].render(&place(0), &on_intent[0]) }{ panes[1].render(&place(1), &on_intent[1]) }</main>
                { diff_table(strings, own_strings, found.as_ref(), labels.each_ref().map(|label| label.as_str()), &on_intent[0]) }
                <footer class="dock">
                    { playback_controls(strings, &controller, is_narrow, &on_intent[0]) }
                    if let Some((left, right)) = view {
                        <Timeline strings={strings} driver={panes[0].driver.clone()} view={[left, right]} names={labels}
                            scale={state.scale} on_intent={on_intent[0].clone()} />
                    }
                </footer>
            </>
        }
    };
    html! {
        <ContextProvider<Glossary> context={(*names).clone()}>
        <div {class}>
            { top_bar(strings, own_strings, &controller, *is_table, &switch, &on_intent[0]) }
            { body }
            <Tooltip />
            <p class="dropping" aria-hidden="true"><b>{ strings.drop_here }</b><span>{ own_strings.drop_kinds }</span></p>
        </div>
        </ContextProvider<Glossary>>
    }
}
