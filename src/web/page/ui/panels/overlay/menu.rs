//! The main menu: the scenarios and, on a phone, the controls that do not fit elsewhere.

use std::rc::Rc;

use ui_strings::Strings;
use worker_api::SystemInfo;
use yew::{AttrValue, Callback, Html, html};

use crate::model::axis::TimeScale;
use crate::model::cursors::Cursors;
use crate::model::import::strings::ImportStrings;
use crate::model::intent::Intent;
use crate::model::panel::{DrawerView, Panel};
use crate::model::playback::PlaybackSpeed;
use crate::model::shared_view::SharedView;
use crate::platform::fragment;
use crate::ui::panels::gallery::Gallery;
use crate::ui::panels::playback_controls::{
    RunUntil, drawer_tabs, measure_button, playback_mode_selector, scale_selector,
};
use crate::ui::widgets::icons::icon;

/// The playback and timeline settings that the phone's menu shows.
#[derive(Clone, Copy, PartialEq)]
pub struct TimeControls {
    pub speed: PlaybackSpeed,
    pub scale: TimeScale,
    pub cursors: Option<Cursors>,
}

/// Returns the names of the open system and scenario.
fn open_scenario(view: &SharedView) -> (AttrValue, AttrValue) {
    (view.run.system.clone().into(), view.run.scenario.clone().into())
}

/// The menu of one side-by-side pane, which has only the scenarios.
pub fn side_by_side_menu(
    strings: &'static Strings,
    catalog: Option<&Rc<Vec<SystemInfo>>>,
    view: Option<&SharedView>,
    on_intent: &Callback<Intent>,
) -> Html {
    let scenarios = catalog.map(|catalog| {
        html! { <Gallery {strings} catalog={catalog.clone()} current={view.map(open_scenario)} on_intent={on_intent.clone()} /> }
    });
    scenarios.unwrap_or_default()
}

pub fn menu(
    strings: &'static Strings,
    catalog: Option<&Rc<Vec<SystemInfo>>>,
    view: Option<&SharedView>,
    TimeControls { speed, scale, cursors }: TimeControls,
    drawer: Option<DrawerView>,
    is_narrow: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    // Controls that affect the timeline close the menu, which would hide their effect.
    let emit_and_close = {
        let on_intent = on_intent.clone();
        Callback::from(move |intent| {
            on_intent.emit(intent);
            on_intent.emit(Intent::ClosePanel);
        })
    };
    html! {
        <>
            if let Some(catalog) = catalog {
                <Gallery {strings} catalog={catalog.clone()} current={view.map(open_scenario)} on_intent={on_intent.clone()} />
            }
            if is_narrow {
                <div class="menu-footer">
                    { drawer_tabs(strings, drawer, on_intent) }
                    { playback_mode_selector(strings, speed, on_intent) }
                </div>
                <div class="menu-footer">
                    { scale_selector(strings, scale, &emit_and_close) }
                    { measure_button(strings, view, cursors, html! { { strings.measure } }, &emit_and_close) }
                    if let Some(view) = view { <RunUntil {strings} view={view.clone()} on_intent={emit_and_close.clone()} /> }
                </div>
            }
            <div class="menu-footer">
                if is_narrow {
                    <button class="button-outlined" onclick={Intent::TogglePanel(Panel::Settings).on_click(on_intent)}>{ icon("sliders") }{ strings.options }</button>
                    <button class="button-outlined" onclick={Intent::TogglePanel(Panel::Assess).on_click(on_intent)}>{ icon("check") }{ crate::ui::assess::AssessStrings::of(strings).assess }</button>
                    <button class="button-outlined" onclick={emit_and_close.reform(|_| Intent::TogglePresenting)}>{ icon("present") }{ strings.present }</button>
                }
                { crate::ui::widgets::learn_link::learn_link(strings, "button-outlined") }
                <button class="button-outlined" onclick={Intent::TogglePanel(Panel::Import(None)).on_click(on_intent)}>{ ImportStrings::of(strings).title }</button>
                <a class="button-outlined" href={fragment::path() + "#both"}>{ strings.side_by_side }</a>
                <button class="button-outlined" onclick={Intent::TogglePanel(Panel::Presentation).on_click(on_intent)}>{ strings.presentation }</button>
                <button class="button-outlined" onclick={Intent::TogglePanel(Panel::Incident).on_click(on_intent)}>{ strings.incident }</button>
                <button class="button-outlined" onclick={Intent::EmbedOrExport.on_click(on_intent)}>{ strings.embed_or_export }</button>
                <button class="button-outlined" lang={strings.other().language_tag} onclick={Intent::ToggleLanguage.on_click(on_intent)}>{ strings.other_language }</button>
                <button class="button-outlined" onclick={Intent::ToggleTheme.on_click(on_intent)}>{ icon("theme") }{ strings.theme }</button>
                <button class="button-outlined" onclick={Intent::TogglePanel(Panel::Shortcuts).on_click(on_intent)}>{ strings.keys }</button>
            </div>
        </>
    }
}
