//! The whole page: two halves, what differs between them, one transport and one timeline; or all stores under one partition.

use std::rc::Rc;

use gloo::events::EventListener;
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, KeyboardEvent};
use worker_api::frame::Position;
use worker_api::{RunSource, comparison};
use yew::{Callback, ContextProvider, Html, component, html, use_effect_with, use_memo, use_mut_ref, use_state_eq};

use super::address::{self, Shown};
use super::chrome::{bar, transport};
use super::comparer::use_difference;
use super::conductor::Conductor;
use super::difference::difference;
use super::half::{Half, Place, use_half};
use super::hand::Hand;
use super::partition::{partition, use_partition};
use super::timeline::Timeline;
use super::words::words;
use crate::animation::Animation;
use crate::browser::{menu, theme};
use crate::desk::Desk;
use crate::hooks::{use_file_drop, use_focus_back, use_keys, use_media};
use crate::intent::{Intent, keyboard};
use crate::panels::Meaning;
use crate::state::{Change, Notice};
use crate::words::fill;
use crate::words::terms::Names;
use crate::workers::recordings::script_in;

#[component]
pub fn Pair() -> Html {
    let desk = use_memo((), |()| Desk::new(theme::suited_words(), |_| ()));
    let desk: Rc<Desk> = (*desk).clone();
    let halves = [use_half(&desk), use_half(&desk)];
    let state = &halves[0].state;
    let common = state.words;
    let own = words(common);
    let shown = use_memo((), |()| address::shown());
    let is_table = use_state_eq(|| *shown == Shown::Partition);
    let conductor = {
        let dispatches = halves.each_ref().map(|half| half.state.dispatcher());
        let runs = halves.each_ref().map(|half| half.driver.clone());
        use_memo((), move |()| {
            Rc::new(Conductor::new(runs, move |side, who| {
                let words = words(theme::suited_words());
                dispatches[side].dispatch(Change::Notice(Some(Notice::brief(fill(words.no_counterpart, &[&who])))));
            }))
        })
    };
    let conductor: Rc<Conductor> = (*conductor).clone();
    // Callbacks stay the same from render to render and read the newest state through this.
    let newest = use_mut_ref(|| None::<Rc<Hand>>);
    let hand = Rc::new(Hand { halves: halves.clone(), conductor: conductor.clone() });
    *newest.borrow_mut() = Some(hand.clone());
    let on = {
        let newest = newest.clone();
        use_memo((), move |()| {
            [0, 1].map(|side| {
                let newest = newest.clone();
                Callback::from(move |intent: Intent| {
                    let hand = newest.borrow().clone();
                    hand.into_iter().for_each(|hand| hand.perform(side, intent.clone()));
                })
            })
        })
    };
    {
        let (conductor, desk, hand, shown) = (conductor.clone(), desk.clone(), hand.clone(), shown.clone());
        use_effect_with((), move |()| {
            theme::set_language(common);
            if let Shown::Runs(sources) = &*shown {
                hand.open(sources);
                if sources.iter().all(|source| matches!(source, RunSource::Scenario { .. })) {
                    conductor.play(true);
                }
            }
            let animation = Animation::start(move |now, passed| {
                desk.look_after(passed);
                conductor.frame(now, passed);
            });
            let listeners = ["popstate", "hashchange"]
                .map(|event| EventListener::new(&gloo::utils::window(), event, |_| address::travel()));
            move || drop((animation, listeners))
        });
    }
    {
        let dispatches = halves.each_ref().map(|half| half.state.dispatcher());
        use_effect_with(common, move |words| {
            let language = words.language_tag;
            spawn_local(async move {
                if let Some(cards) = menu::fetch(language).await {
                    let cards = Rc::new(cards);
                    dispatches.iter().for_each(|dispatch| dispatch.dispatch(Change::Catalog(cards.clone())));
                }
            });
        });
    }
    let dark = use_media("(prefers-color-scheme: dark)");
    let calm = use_media("(prefers-reduced-motion: reduce)");
    let narrow = use_media("(max-width: 720px), (max-height: 520px)");
    let projected = state.present;
    {
        let halves = halves.clone();
        use_effect_with((dark, projected), move |&(_, projected)| {
            theme::project(projected);
            halves.iter().for_each(|half| half.driver.retheme());
        });
    }
    {
        let conductor = conductor.clone();
        use_effect_with(calm, move |&calm| conductor.set_calm(calm));
    }
    use_focus_back(projected);
    {
        let (newest, conductor) = (newest.clone(), conductor.clone());
        use_file_drop(Callback::from(move |file: File| {
            let (newest, conductor) = (newest.clone(), conductor.clone());
            spawn_local(async move {
                let Some(imported) = script_in(&file).await else { return };
                let Some(hand) = newest.borrow().clone() else { return };
                let text = match imported {
                    Ok(text) => text,
                    Err(mut problem) => {
                        let Half { state, driver } = &hand.halves[1];
                        driver.desk.language.translate(&mut problem);
                        let brief = Notice::brief(problem.message.to_string());
                        let notice = Notice { hint: problem.hint.to_string(), lasting: true, ..brief };
                        return state.dispatch(Change::Notice(Some(notice)));
                    }
                };
                let script = |text: &str| RunSource::Script { text: text.to_owned() };
                conductor.seek(Position::default());
                conductor.forget();
                match comparison::split_scripts(&text) {
                    Some(scripts) => hand.open(&scripts.map(script)),
                    None => hand.halves[1].driver.open(script(&text)),
                }
            });
        }));
    }
    // Whoever loads the page again, or gives its address away, has both runs as they stand.
    let stands = !conductor.is_playing() && halves.iter().all(|half| half.state.seen.is_some());
    {
        let hand = hand.clone();
        let times = halves.each_ref().map(|half| half.state.seen.as_ref().map(|seen| seen.frame.at));
        let scripts = halves.each_ref().map(|half| half.state.script.clone());
        use_effect_with((stands, times, scripts, *is_table), move |&(stands, _, _, is_table)| {
            if is_table {
                address::put_partition();
            } else if stands {
                hand.put();
            }
        });
    }
    let on_key = {
        let (newest, on) = (newest.clone(), on.clone());
        use_memo((), move |()| {
            Callback::from(move |event: KeyboardEvent| {
                let Some(hand) = newest.borrow().clone() else { return false };
                // The run under the pointer is meant, or the one where something is selected or open.
                let by = |is: &dyn Fn(&Half) -> bool| hand.halves.iter().position(is);
                let side = by(&|half| half.state.panel.is_some())
                    .or_else(|| by(&|half| half.driver.hover().is_some()))
                    .or_else(|| by(&|half| half.state.selection.is_some()));
                let side = side.unwrap_or_default();
                let heard = keyboard::heard(&event, &hand.halves[side].driver, &hand.halves[side].state);
                heard.map(|intent| intent.into_iter().for_each(|intent| on[side].emit(intent))).is_some()
            })
        })
    };
    let on_leave = {
        let desk = desk.clone();
        Callback::from(move |()| {
            desk.knife.drop();
        })
    };
    use_keys((*on_key).clone(), on_leave);
    let mut found = use_difference(&halves);
    if let Some(found) = &mut found {
        desk.language.translate(found);
    }
    let table = use_partition(&desk, common, *is_table);
    let names = {
        let system = halves.each_ref().map(|half| half.state.seen.as_ref().map(|seen| seen.run.system.clone()));
        let halves = halves.clone();
        use_memo((system, state.catalog.as_ref().map(Rc::as_ptr)), move |_| Names::of(&halves[0].state))
    };
    let labels = [0, 1].map(|side| halves[side].label(own, side, &halves[1 - side].state));
    let class = match (projected, *is_table) {
        (_, true) => "app pair with-table",
        (true, _) => "app pair projected",
        _ => "app pair",
    };
    let switch = {
        let is_table = is_table.setter();
        let conductor = conductor.clone();
        Callback::from(move |on: bool| {
            conductor.play(false);
            is_table.set(on);
        })
    };
    let body = if *is_table {
        partition(&desk, common, own, &table.borrow())
    } else {
        let place = |side: usize| Place { own, side, other: &halves[1 - side].state, narrow, projected };
        let seen = halves[0].state.seen.clone().zip(halves[1].state.seen.clone());
        html! {
            <>
                <main class="runs">{ halves[0].view(&place(0), &on[0]) }{ halves[1].view(&place(1), &on[1]) }</main>
                { difference(common, own, found.as_ref(), labels.each_ref().map(|label| label.as_str()), &on[0]) }
                <footer class="dock">
                    { transport(common, &hand, narrow, &on[0]) }
                    if let Some((left, right)) = seen {
                        <Timeline words={common} driver={halves[0].driver.clone()} seen={[left, right]} names={labels}
                            scale={state.scale} on={on[0].clone()} />
                    }
                </footer>
            </>
        }
    };
    html! {
        <ContextProvider<Names> context={(*names).clone()}>
        <div {class}>
            { bar(common, own, &hand, *is_table, &switch, &on[0]) }
            { body }
            <Meaning />
            <p class="dropping" aria-hidden="true"><b>{ common.drop_here }</b><span>{ own.drop_kinds }</span></p>
        </div>
        </ContextProvider<Names>>
    }
}
