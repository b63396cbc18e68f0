//! What the bar's first button opens: the scenarios, and on a phone whatever has no room elsewhere.

use std::rc::Rc;

use worker_api::SystemInfo;
use yew::{AttrValue, Callback, Html, html};

use super::scenarios::Scenarios;
use crate::axis::Scale;
use crate::browser::fragment;
use crate::driver::playback::Tempo;
use crate::intent::Intent;
use crate::panels::icon;
use crate::panels::transport::{RunUntil, axis, measuring, pace, views};
use crate::state::measure::Cursors;
use crate::state::seen::Seen;
use crate::state::{DrawerView, Panel};
use crate::words::Words;

/// How time goes by and how it is drawn.
#[derive(Clone, Copy, PartialEq)]
pub struct Timing {
    pub tempo: Tempo,
    pub scale: Scale,
    pub cursors: Option<Cursors>,
}

/// The system and the scenario that are open.
fn present(seen: &Seen) -> (AttrValue, AttrValue) {
    (seen.run.system.clone().into(), seen.run.scenario.clone().into())
}

/// What one of two runs can be.
pub fn paired_menu(
    words: &'static Words,
    catalog: Option<&Rc<Vec<SystemInfo>>>,
    seen: Option<&Seen>,
    on: &Callback<Intent>,
) -> Html {
    let scenarios = catalog.map(|catalog| {
        html! { <Scenarios {words} catalog={catalog.clone()} present={seen.map(present)} closed=false on={on.clone()} /> }
    });
    scenarios.unwrap_or_default()
}

pub fn menu(
    words: &'static Words,
    catalog: Option<&Rc<Vec<SystemInfo>>>,
    seen: Option<&Seen>,
    Timing { tempo, scale, cursors }: Timing,
    drawer: Option<DrawerView>,
    narrow: bool,
    on: &Callback<Intent>,
) -> Html {
    // What shows on the timeline is to be seen.
    let leave = {
        let on = on.clone();
        Callback::from(move |intent| {
            on.emit(intent);
            on.emit(Intent::ClosePanel);
        })
    };
    html! {
        <>
            if let Some(catalog) = catalog {
                <Scenarios {words} catalog={catalog.clone()} present={seen.map(present)} closed={narrow} on={on.clone()} />
            }
            if narrow {
                <div class="menu-foot">
                    { views(words, drawer, on) }
                    { pace(words, tempo, on) }
                </div>
                <div class="menu-foot">
                    { axis(words, scale, &leave) }
                    { measuring(words, seen, cursors, html! { { words.measure } }, &leave) }
                    if let Some(seen) = seen { <RunUntil {words} seen={seen.clone()} on={leave.clone()} /> }
                </div>
            }
            <div class="menu-foot">
                if narrow {
                    <button class="outlined" onclick={Intent::Open(Panel::Setup).on_click(on)}>{ icon("sliders") }{ words.setup }</button>
                    <button class="outlined" onclick={leave.reform(|_| Intent::Present)}>{ icon("present") }{ words.present }</button>
                }
                <a class="outlined" href={fragment::bare() + "#both"}>{ words.side_by_side }</a>
                <button class="outlined" onclick={Intent::Open(Panel::Lecture).on_click(on)}>{ words.lecture }</button>
                <button class="outlined" onclick={Intent::Open(Panel::Incident).on_click(on)}>{ words.incident }</button>
                <button class="outlined" lang={words.other().language_tag} onclick={Intent::Language.on_click(on)}>{ words.other_language }</button>
                <button class="outlined" onclick={Intent::Theme.on_click(on)}>{ icon("theme") }{ words.theme }</button>
                <button class="outlined" onclick={Intent::Open(Panel::Keys).on_click(on)}>{ words.keys }</button>
            </div>
        </>
    }
}
