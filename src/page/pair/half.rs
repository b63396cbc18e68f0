//! One of the two runs: its seat, its head line, its stage and what is counted in it.

use std::rc::Rc;

use worker_api::RunInfo;
use yew::{AttrValue, Callback, Html, UseReducerHandle, hook, html, use_memo, use_mut_ref, use_reducer};

use super::address::packed;
use super::words::Words as Own;
use crate::browser::theme;
use crate::desk::Desk;
use crate::driver::{Driver, Report};
use crate::intent::Intent;
use crate::panels::{Overlay, Timing, icon, readout, toast};
use crate::reports;
use crate::seat::use_seat;
use crate::stage::{Stage, paint::Look};
use crate::state::{Change, EngineState, Panel, State};

#[derive(Clone)]
pub struct Half {
    pub state: UseReducerHandle<State>,
    pub driver: Rc<Driver>,
}

#[hook]
pub fn use_half(desk: &Rc<Desk>) -> Half {
    let state = use_reducer(|| State::new(theme::suited_words()));
    let words = state.words;
    let language = use_mut_ref(|| words);
    *language.borrow_mut() = words;
    let driver = {
        let (dispatch, desk) = (state.dispatcher(), desk.clone());
        use_memo((), move |()| {
            Driver::new(desk, Look::new(words), move |driver, report| match report {
                // There is no run that could take its place.
                Report::Vacant => dispatch.dispatch(Change::Engine(EngineState::Dead)),
                report => reports::receive(driver, &dispatch, *language.borrow(), report),
            })
        })
    };
    let driver: Rc<Driver> = (*driver).clone();
    use_seat(&driver, &state);
    Half { state, driver }
}

/// What is set here and not in the other run of the same system.
fn own_settings(run: &RunInfo, other: &RunInfo) -> Vec<String> {
    if run.system != other.system {
        return Vec::new();
    }
    let options = run.options.iter().zip(&other.options).filter(|(one, other)| one.value != other.value);
    let flaws = run.bugs.iter().zip(&other.bugs).filter(|(one, other)| one.is_enabled && !other.is_enabled);
    let options = options.map(|(option, _)| format!("{} {}", option.name, option.value));
    options.chain(flaws.map(|(flaw, _)| flaw.title.to_string())).collect()
}

pub struct Place<'a> {
    pub own: &'static Own,
    pub side: usize,
    pub other: &'a State,
    pub narrow: bool,
    pub projected: bool,
}

impl Half {
    /// What it is called beside the other: its system, or what is set here alone.
    pub fn label(&self, own: &Own, side: usize, other: &State) -> AttrValue {
        let (Some(seen), Some(other)) = (&self.state.seen, &other.seen) else { return own.sides[side].into() };
        if seen.run.system != other.run.system {
            return seen.run.title.to_string().into();
        }
        own_settings(&seen.run, &other.run).into_iter().next().unwrap_or_else(|| own.sides[side].to_owned()).into()
    }

    fn name(&self, own: &Own, side: usize, of: &str) -> AttrValue {
        format!("{}{}{of}", own.sides[side], self.state.words.colon).into()
    }

    pub fn view(&self, place: &Place<'_>, on: &Callback<Intent>) -> Html {
        let Place { own, side, other, narrow, projected } = *place;
        let (state, driver) = (&self.state, &self.driver);
        let words = state.words;
        let seen = state.seen.as_ref();
        let timing = Timing { tempo: state.tempo, scale: state.scale, cursors: None };
        let head = seen.map(|seen| {
            let settings = other.seen.as_ref().map(|other| own_settings(&seen.run, &other.run)).unwrap_or_default();
            let alone = format!("#{}", packed(&state.script, seen.frame.at));
            html! {
                <header class="half-head">
                    <button class="plain" onclick={Intent::Open(Panel::Menu).on_click(on)} title={words.scenarios}>
                        { icon("menu") }<b>{ seen.run.title.as_str() }</b><span class="dim">{ seen.run.caption.as_str() }</span>
                    </button>
                    { for settings.into_iter().map(|setting| html! { <code>{ setting }</code> }) }
                    <span class="spread"></span>
                    <button class="plain" aria-label={words.setup} title={words.setup} onclick={Intent::Open(Panel::Setup).on_click(on)}>{ icon("sliders") }</button>
                    <a class="plain" href={alone} aria-label={own.alone} title={own.alone}>{ icon("drawer") }</a>
                </header>
            }
        });
        let title = seen.map(|seen| seen.run.title.as_str()).unwrap_or_default();
        html! {
            <section class="half" aria-label={self.name(own, side, title)}>
                { head.unwrap_or_else(|| html! { <header class="half-head"></header> }) }
                <Stage driver={driver.clone()} seen={state.seen.clone()} rewritten={driver.rewritten()} selection={state.selection} playing={state.playing}
                    tempo={state.tempo} {words} {narrow} starting={state.engine == EngineState::Starting} first={None::<AttrValue>} tool={state.tool}
                    arrangement={state.arrangement.clone()} hint={None} has_own=false name={self.name(own, side, words.stage)} {projected} on={on.clone()} />
                // What all systems count stands below both runs.
                if let Some(seen) = seen.filter(|seen| !seen.frame.stats.metrics.is_empty()) { <div class="half-foot">{ readout(words, seen, narrow) }</div> }
                { toast(words, state.notice.as_ref(), state.engine, on) }
                <Overlay {words} panel={state.panel.clone()} lecture={state.lecture.clone()} incident={state.incident.clone()} catalog={state.catalog.clone()}
                    seen={state.seen.clone()} problem={state.line_problem.clone()} {timing} drawer={None} {narrow} paired=true on={on.clone()} />
            </section>
        }
    }
}
