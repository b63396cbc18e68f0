//! The menu behind the top bar's "…" button. On a phone it also has the controls that do not fit the dock.

use yew::{Callback, Html, html};

use super::OverlayProps;
use crate::model::axis::TimeScale;
use crate::model::cursors::Cursors;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::playback::PlaybackSpeed;
use crate::ui::assess::AssessStrings;
use crate::ui::panels::playback_controls::{
    RunUntil, drawer_tabs, measure_button, playback_mode_selector, scale_selector,
};
use crate::ui::panels::top_bar::cap_url;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::learn_link::learn_link;

/// The playback and timeline settings that the phone's menu shows with Details.
#[derive(Clone, Copy, PartialEq)]
pub struct TimeControls {
    pub speed: PlaybackSpeed,
    pub scale: TimeScale,
    pub cursors: Option<Cursors>,
}

pub fn more_menu(props: &OverlayProps) -> Html {
    let OverlayProps { strings, time_controls, is_narrow, on_intent, .. } = props;
    // The menu would hide the effect of these.
    let emit_and_close = {
        let on_intent = on_intent.clone();
        Callback::from(move |intent| {
            on_intent.emit(intent);
            on_intent.emit(Intent::ClosePanel);
        })
    };
    let item = |symbol: Icon, label: &'static str, key: Option<&'static str>, intent: Intent| {
        html! {
            <button class="button-plain" onclick={intent.on_click(on_intent)}>
                { icon(symbol) }{ label }if let Some(key) = key { <kbd aria-hidden="true" data-key={key}></kbd> }
            </button>
        }
    };

    html! {
        <>
            <div class="menu-group">
                { item(Icon::Sliders, strings.options, None, Intent::TogglePanel(Panel::Settings)) }
                { item(Icon::Check, AssessStrings::of(strings).assess, None, Intent::TogglePanel(Panel::Assess)) }
                <a class="button-plain" href={cap_url()}>{ icon(Icon::Cap) }{ strings.cap_comparison }</a>
                if *is_narrow { { learn_link(strings, "button-plain") } }
            </div>
            <div class="menu-group">
                { item(Icon::Present, strings.present, Some("P"), Intent::TogglePresenting) }
                { item(Icon::Share, strings.embed_or_export, None, Intent::EmbedOrExport) }
                { item(Icon::Copy, strings.presentation, None, Intent::TogglePanel(Panel::Presentation)) }
                { item(Icon::Flag, strings.incident, None, Intent::TogglePanel(Panel::Incident)) }
            </div>
            <div class="menu-group">
                <button
                    class="button-plain"
                    lang={strings.other().language_tag}
                    onclick={Intent::ToggleLanguage.on_click(&emit_and_close)}
                >
                    { icon(Icon::Language) }
                    { strings.other_language }
                </button>
                <button class="button-plain" onclick={Intent::ToggleTheme.on_click(&emit_and_close)}>
                    { icon(Icon::Theme) }
                    { strings.theme }
                </button>
                { item(Icon::Keyboard, strings.keys, Some("?"), Intent::TogglePanel(Panel::Shortcuts)) }
            </div>
            if let Some(controls) = *time_controls { { footer(props, controls, &emit_and_close) } }
        </>
    }
}

fn footer(props: &OverlayProps, controls: TimeControls, emit_and_close: &Callback<Intent>) -> Html {
    let OverlayProps { strings, view, drawer, on_intent, .. } = props;
    let TimeControls { speed, scale, cursors } = controls;
    html! {
        <>
            <div class="menu-footer">
                { drawer_tabs(strings, *drawer, on_intent) }
                { playback_mode_selector(strings, speed, on_intent) }
            </div>
            <div class="menu-footer">
                { scale_selector(strings, scale, emit_and_close) }
                { measure_button(strings, view.as_ref(), cursors, html! { { strings.measure } }, emit_and_close) }
                if let Some(view) = view {
                    <RunUntil {strings} view={view.clone()} on_intent={emit_and_close.clone()} />
                }
            </div>
        </>
    }
}
