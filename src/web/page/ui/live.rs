//! The "Live" indicator, the dialog with the endpoints, and the views that differ while a run is live.

use describe::Span;
use itertools::Itertools;
use ui_strings::{Strings, fill};
use wasm_bindgen_futures::spawn_local;
use yew::{Callback, Html, MouseEvent, TargetCast, html};

use crate::model::intent::Intent;
use crate::model::live::{LiveState, LiveStatus, LiveStrings, is_far_behind};
use crate::model::panel::Panel;
use crate::model::state::AppState;
use crate::platform::cluster::Endpoint;
use crate::platform::{clipboard, cluster, fragment};
use crate::ui::widgets::icons::{Icon, icon};

/// Takes the place of the run's title in the top bar. Returns `None` unless the run comes from a live cluster.
pub fn indicator(state: &AppState, on_intent: &Callback<Intent>) -> Option<Html> {
    let (live, own) = (state.live.as_ref()?, LiveStrings::of(state.strings));
    let view = state.view.as_ref()?;
    let (now, progress) = (view.frame.at.time, view.live.unwrap_or_default());
    let (class, label, action) = match live.status {
        LiveStatus::Connected if !state.is_following() => {
            ("", fill(own.behind, &[&lag_text(progress.edge.since(now))]), Some(own.go_live))
        }
        LiveStatus::Connected if is_far_behind(now, progress) => ("", own.catching_up.to_owned(), None),
        LiveStatus::Connected => ("connected", own.live.to_owned(), None),
        LiveStatus::RecordingStopped => ("ended", own.recording_stopped.to_owned(), None),
        LiveStatus::Disconnected => ("ended", own.disconnected.to_owned(), Some(own.reconnect)),
        LiveStatus::Copied => ("ended", own.copy.to_owned(), Some(own.go_live)),
    };
    let details = || Intent::TogglePanel(Panel::Live).on_click(on_intent);
    // One button in every state, so that it keeps the focus.
    let onclick = if action.is_some() { Intent::GoLive.on_click(on_intent) } else { details() };
    Some(html! {
        <>
            <h2 class="visually-hidden">{ own.title }</h2>
            <button class={format!("live-state {class}")} {onclick} title={own.summary(live.status)}>
                <i aria-hidden="true"></i>
                <span>{ label }</span>
                if let Some(action) = action { <b>{ action }</b> }
            </button>
            if !live.status.is_over() {
                <button
                    class="button-plain live-endpoints"
                    aria-label={own.endpoints}
                    aria-haspopup="dialog"
                    onclick={details()}
                >
                    { icon(Icon::Plug) }
                    <span>{ own.endpoints }</span>
                </button>
            }
        </>
    })
}

/// Formats a lag in whole units, so that it can be read while it grows.
fn lag_text(lag: Span) -> String {
    match lag.0.div_ceil(1_000_000) {
        seconds @ 0..120 => format!("{seconds} s"),
        seconds => format!("{} min", seconds / 60),
    }
}

/// The body of the dialog with the endpoints.
pub fn panel(strings: &'static Strings, live: &LiveState, on_intent: &Callback<Intent>) -> Html {
    let own = LiveStrings::of(strings);
    let row = |name: &str, address: &str| {
        html! {
            <li>
                <span>{ name }</span>
                <code>{ address }</code>
                { copy_button(own, fill(own.copy_address, &[&address]), address.to_owned(), Html::default()) }
            </li>
        }
    };
    let group = |endpoints: &[Endpoint]| {
        let client = &endpoints[0].client;
        let title = if client.is_empty() { own.endpoints.to_owned() } else { fill(own.endpoints_of, &[client]) };
        let all = endpoints.iter().map(|endpoint| &endpoint.address).join(",");
        html! {
            <section>
                <h3 class="section-header">
                    { title }
                    <span class="spacer"></span>
                    { copy_button(own, own.copy_all.to_owned(), all, own.copy_all.into()) }
                </h3>
                <ul>{ for endpoints.iter().map(|endpoint| row(&endpoint.member, &endpoint.address)) }</ul>
            </section>
        }
    };
    let url = fragment::base_url();
    html! {
        <>
            <p>{ own.summary(live.status) }</p>
            if !live.status.is_over() {
                { for live.endpoints.chunk_by(|one, other| one.client == other.client).map(group) }
                <section>
                    <h3 class="section-header">{ own.control }</h3>
                    <ul>{ row("", url.split('?').next().unwrap_or_default().trim_end_matches('/')) }</ul>
                </section>
                { script_actions(strings, on_intent) }
            }
        </>
    }
}

/// The button confirms by itself, because a toast would be behind the dialog.
fn copy_button(own: &'static LiveStrings, name: String, text: String, label: Html) -> Html {
    let onclick = Callback::from(move |event: MouseEvent| {
        let (text, button) = (text.clone(), event.target_unchecked_into::<web_sys::Element>());
        spawn_local(async move {
            if clipboard::copy_to_clipboard(&text).await {
                let _ = button.set_attribute("data-done", own.copied);
            }
        });
    });
    html! {
        <button class="button-plain" aria-label={name.clone()} title={name} {onclick}>
            { icon(Icon::Copy) }
            { label }
        </button>
    }
}

fn script_actions(strings: &'static Strings, on_intent: &Callback<Intent>) -> Html {
    html! {
        <div class="live-actions">
            <button class="button-outlined" onclick={Intent::CopyLiveRun.on_click(on_intent)}>
                { icon(Icon::Branch) }
                { LiveStrings::of(strings).edit_copy }
            </button>
            <a class="button-outlined" download="script.txt" href={cluster::SCRIPT_URL}>
                { icon(Icon::Download) }
                { strings.download_script }
            </a>
        </div>
    }
}

/// Takes the place of the script editor.
pub fn script_view(strings: &'static Strings, on_intent: &Callback<Intent>) -> Html {
    let own = LiveStrings::of(strings);
    html! {
        <div class="live-script">
            <p>{ own.about_script }</p>
            <p>{ own.no_edits }</p>
            { script_actions(strings, on_intent) }
        </div>
    }
}

/// Disables the controls in `content`, and says why.
pub fn read_only(strings: &'static Strings, content: Html, on_intent: &Callback<Intent>) -> Html {
    html! {
        <>
            <p>{ LiveStrings::of(strings).no_edits }</p>
            { script_actions(strings, on_intent) }
            <fieldset class="read-only" disabled=true>{ content }</fieldset>
        </>
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_lag_has_whole_units() {
        assert_eq!([1, 119_000_000, 600_000_000].map(|micros| lag_text(Span(micros))), ["1 s", "119 s", "10 min"]);
    }
}
