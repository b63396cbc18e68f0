//! The whole page: the state, the driver, and the regions that show them.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use wasm_bindgen_futures::spawn_local;
use web_sys::KeyboardEvent;
use worker_api::history::CheckOptions;
use yew::{
    AttrValue, Callback, ContextProvider, Html, Properties, component, html, use_effect_with, use_memo, use_mut_ref,
    use_reducer,
};

use crate::animation::Animation;
use crate::browser::entries;
use crate::browser::fragment;
use crate::browser::memory;
use crate::browser::menu;
use crate::browser::site;
use crate::browser::theme;
use crate::desk::Desk;
use crate::driver::Driver;
use crate::hooks::{use_file_drop, use_focus_back, use_keys, use_media};
use crate::intent::{Intent, keyboard, perform, telling};
use crate::lecture::Lecture;
use crate::panels::{Meaning, Overlay, Side, Speaker, Timing, bar, dock, drawer, introduction, show_open_view, toast};
use crate::present::{present, veiled};
use crate::recording::use_recording;
use crate::reports;
use crate::seat::use_seat;
use crate::stage::{Stage, paint::Look};
use crate::state::opening::Opening;
use crate::state::{Change, EngineState, State};
use crate::words::terms::Names;

/// A brief notice goes by itself after this time.
const NOTICE_MS: u32 = 7_000;

#[derive(Properties, PartialEq)]
pub struct AppProps {
    /// What was shown before the page was there.
    pub first: AttrValue,
}

#[component]
pub fn App(props: &AppProps) -> Html {
    let state = use_reducer(|| {
        // A visitor who came with a link, or was here before, needs no hints.
        let known = entries::was_here() || fragment::current().is_some() || memory::was_here();
        let opening = if known { Opening::Done } else { Opening::Crash };
        let lecture = memory::lecture().and_then(|text| Lecture::read(&text)).unwrap_or_default();
        State { opening, lecture: Rc::new(lecture), ..State::new(theme::suited_words()) }
    });
    let words = state.words;
    let language = use_mut_ref(|| words);
    *language.borrow_mut() = words;
    let desk = {
        let dispatch = state.dispatcher();
        use_memo((), move |()| Desk::new(words, move |hunted| dispatch.dispatch(Change::Hunted(Rc::new(hunted)))))
    };
    let driver = {
        let dispatch = state.dispatcher();
        let spoken: Rc<RefCell<_>> = language.clone();
        use_memo((), move |()| {
            Driver::new((*desk).clone(), Look::new(words), move |driver, report| {
                reports::receive(driver, &dispatch, *spoken.borrow(), report)
            })
        })
    };
    let driver: Rc<Driver> = (*driver).clone();
    {
        let driver = driver.clone();
        use_effect_with((), move |()| {
            theme::set_language(words);
            let drawn = driver.clone();
            let animation = Animation::start(move |now, passed| {
                drawn.desk.look_after(passed);
                drawn.frame(now, passed);
            });
            let keeping = EventListener::new(&gloo::utils::window(), "pagehide", move |_| driver.keep());
            move || drop((animation, keeping))
        });
    }
    {
        let dispatch = state.dispatcher();
        // On a slow line, downloading the menu would delay the first scenario.
        let is_starting = state.engine == EngineState::Starting && state.panel.is_none() && state.catalog.is_none();
        let is_due = !is_starting || site::published().is_none();
        use_effect_with((words, is_due), move |&(words, is_due)| {
            let language = words.language_tag;
            spawn_local(async move {
                if is_due && let Some(cards) = menu::fetch(language).await {
                    dispatch.dispatch(Change::Catalog(Rc::new(cards)));
                }
            });
        });
    }
    let dark = use_media("(prefers-color-scheme: dark)");
    let narrow = use_media("(max-width: 720px), (max-height: 520px)");
    {
        let driver = driver.clone();
        use_effect_with((dark, state.present), move |&(_, present)| {
            theme::project(present);
            driver.retheme();
        });
    }
    use_seat(&driver, &state);
    {
        let driver = driver.clone();
        use_effect_with(state.drawer, move |&drawer| {
            driver.show_drawer(drawer);
            show_open_view();
        });
    }
    {
        let driver = driver.clone();
        use_effect_with(state.cursors.is_some(), move |&measures| driver.measure(measures));
    }
    {
        let driver = driver.clone();
        use_effect_with(state.span, move |&span| driver.loop_over(span));
    }
    use_focus_back(state.drawer.is_some());
    use_focus_back(state.present);
    {
        let dispatch = state.dispatcher();
        use_effect_with(state.notice.clone(), move |notice| {
            let brief = notice.as_ref().is_some_and(|notice| !notice.lasting);
            let timer = brief.then(|| Timeout::new(NOTICE_MS, move || dispatch.dispatch(Change::Notice(None))));
            move || drop(timer)
        });
    }
    {
        let (driver, state) = (driver.clone(), state.clone());
        use_effect_with(state.album.clone(), move |album| {
            if let (Some(album), Some(palette)) = (album, driver.palette()) {
                telling::publish(&state, &palette.paper, album);
                state.dispatcher().dispatch(Change::Album(None));
            }
        });
    }
    // Callbacks stay the same from render to render and read the newest state through this.
    let newest = use_mut_ref(|| state.clone());
    *newest.borrow_mut() = state.clone();
    let on = {
        let (driver, newest) = (driver.clone(), newest.clone());
        use_memo((), move |()| {
            Callback::from(move |intent: Intent| {
                let state = newest.borrow().clone();
                perform(&driver, &state.dispatcher(), &state, intent);
            })
        })
    };
    let on: Callback<Intent> = (*on).clone();
    {
        let (driver, on) = (driver.clone(), on.clone());
        use_effect_with((), move |()| reports::begin(driver, on));
    }
    {
        let driver = driver.clone();
        use_effect_with((), move |()| {
            let travel = |event: &'static str| {
                let driver = driver.clone();
                EventListener::new(&gloo::utils::window(), event, move |_| driver.travel())
            };
            // An address that somebody typed is told by the second alone in some browsers.
            let listeners = ["popstate", "hashchange"].map(travel);
            move || drop(listeners)
        });
    }
    let on_key = {
        let (on, driver) = (on.clone(), driver.clone());
        use_memo((), move |()| {
            Callback::from(move |event: KeyboardEvent| {
                let heard = keyboard::heard(&event, &driver, &newest.borrow());
                heard.map(|intent| intent.into_iter().for_each(|intent| on.emit(intent))).is_some()
            })
        })
    };
    let on_leave = {
        let driver = driver.clone();
        Callback::from(move |()| {
            driver.desk.knife.drop();
        })
    };
    use_keys((*on_key).clone(), on_leave);

    use_file_drop(on.reform(|file| Intent::Judge { file, terms: CheckOptions::default() }));
    let names = {
        let state = state.clone();
        let system = state.seen.as_ref().map(|seen| seen.run.system.clone());
        use_memo((system, state.catalog.as_ref().map(Rc::as_ptr)), move |_| Names::of(&state))
    };
    let ready = state.seen.is_some();
    let projected = state.present && ready;
    {
        let driver = driver.clone();
        use_effect_with(projected, move |&projected| driver.veil(projected));
    }
    let seen = use_memo((state.seen.clone(), projected), |(seen, projected)| match seen {
        Some(seen) if *projected => Some(veiled(seen)),
        seen => seen.clone(),
    });
    let seen = (*seen).clone();
    let is_recorded = state.shows_recording();
    use_recording(&driver, is_recorded, &on);
    let class = match (projected, state.drawer) {
        (true, _) => "app presenting",
        _ if is_recorded => "app with-drawer with-recording",
        (false, Some(_)) => "app with-drawer",
        (false, None) => "app",
    };
    let timing = Timing { tempo: state.tempo, scale: state.scale, cursors: state.cursors };
    html! {
        <ContextProvider<Names> context={(*names).clone()}>
        <div {class}>
            { bar(words, seen.as_ref(), state.tool, narrow, &on) }
            <Stage driver={driver.clone()} seen={seen.clone()} rewritten={driver.rewritten()} selection={state.selection} playing={state.playing}
                tempo={state.tempo} {words} {narrow} starting={state.engine == EngineState::Starting} first={(!ready).then(|| props.first.clone())} tool={state.tool}
                arrangement={state.arrangement.clone()} hint={state.hint().filter(|_| !projected)} has_own={state.has_own} {projected} on={on.clone()} />
            if let (true, Some(seen)) = (projected, &seen) {
                { present(&driver, &state, seen, &on) }
            } else {
                if let Some(view) = state.drawer {
                    { drawer(&driver, &state, seen.as_ref(), view, &on) }
                }
                <Side {words} seen={seen.clone()} selection={state.selection} course={driver.course()} asked={state.asked.clone()} prospects={state.prospects.clone()} playing={state.playing} hint={state.hint()} intro={introduction(state.catalog.as_ref(), seen.as_ref())} {narrow} on={on.clone()} />
                { dock(&driver, &state, narrow, &on) }
            }
            <Overlay {words} panel={state.panel.clone()} lecture={state.lecture.clone()} incident={state.incident.clone()} catalog={state.catalog.clone()} seen={seen.clone()}
                problem={state.line_problem.clone()} {timing} drawer={state.drawer} {narrow} on={on.clone()} />
            { toast(words, state.notice.as_ref(), state.engine, &on) }
            <Meaning />
            <p class="dropping" aria-hidden="true"><b>{ words.drop_here }</b><span>{ words.drop_kinds }</span></p>
            <Speaker {words} seen={seen.filter(|_| !is_recorded)} playing={state.playing} />
        </div>
        </ContextProvider<Names>>
    }
}
