//! Modal dialogs: the menu, the options, the help and others. At most one is open, and Escape closes it.

mod cluster;
mod command;
mod help;
mod incident;
mod link;
mod menu;
mod more;
mod options;
mod presentation_editor;
mod workload;

use std::rc::Rc;

use cluster::cluster_panel;
use command::CommandForm;
use help::Help;
use incident::IncidentEditor;
use menu::menu;
pub use more::TimeControls;
use more::more_menu;
use options::options_panel;
use presentation_editor::PresentationEditor;
use ui_strings::Strings;
use wasm_bindgen::JsCast;
use web_sys::{Event, HtmlDialogElement, HtmlElement, MouseEvent};
use worker_api::presentation::Presentation;
use worker_api::recording_link::is_recording_link;
use worker_api::{Diagnostic, SystemInfo};
use yew::{Callback, Html, Properties, component, html, use_effect_with, use_node_ref};

use super::about::about_panel;
use crate::model::intent::Intent;
use crate::model::live::{LiveState, LiveStrings};
use crate::model::panel::{DrawerView, Panel};
use crate::model::shared_view::SharedView;
use crate::platform::hooks::{use_focus_restore, use_media_query};
use crate::ui::assess::{Assess, AssessStrings, setup_script};
use crate::ui::live;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::qr::QrCode;

#[derive(Properties, PartialEq)]
pub struct OverlayProps {
    pub strings: &'static Strings,
    pub panel: Option<Panel>,
    pub catalog: Option<Rc<Vec<SystemInfo>>>,
    pub view: Option<SharedView>,
    #[prop_or_default]
    pub live: Option<Rc<LiveState>>,
    pub diagnostic: Option<Diagnostic>,
    pub presentation: Rc<Presentation>,
    /// The title of the incident report.
    pub incident_title: Rc<str>,
    #[prop_or_default]
    pub time_controls: Option<TimeControls>,
    pub drawer: Option<DrawerView>,
    pub is_narrow: bool,
    #[prop_or_default]
    pub is_side_by_side: bool,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Overlay(props: &OverlayProps) -> Html {
    let OverlayProps { strings, panel, on_intent, .. } = props;
    let dialog = use_node_ref();
    use_focus_restore(panel.is_some());
    let is_touch = use_media_query("(pointer: coarse)");
    {
        let dialog = dialog.clone();
        let is_touch_menu = is_touch && *panel == Some(Panel::Menu);
        use_effect_with(panel.as_ref().map(std::mem::discriminant), move |_| {
            if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
                let _ = dialog.show_modal();
                // Focus the first field, except in the menu on a touch screen, where the keyboard would hide the
                // list. Without a field, the dialog itself gets the focus.
                let first = dialog
                    .query_selector("input:not([type='range']), .import-dialog textarea")
                    .ok()
                    .flatten()
                    .filter(|_| !is_touch_menu);
                let target = first.and_then(|first| first.dyn_into::<HtmlElement>().ok()).unwrap_or(dialog.into());
                let _ = target.focus();
            }
        });
    }
    let Some(panel) = panel else { return Html::default() };
    // The help has no fields, so its body is focusable to allow scrolling by keyboard.
    let body_tabindex = (*panel == Panel::Shortcuts).then_some("0");
    let close = Intent::ClosePanel.on_click(on_intent);
    let (class, title, body) = dialog_content(panel, props);
    // A click on the backdrop has the dialog itself as its target.
    let on_backdrop_click = {
        let (close, dialog) = (close.clone(), dialog.clone());
        Callback::from(move |event: MouseEvent| {
            if event.target() == dialog.cast::<HtmlElement>().map(Into::into) {
                close.emit(event);
            }
        })
    };
    // The browser can also close a dialog, such as on a phone's back gesture. That must update the state too.
    let cancel = on_intent.reform(|event: Event| {
        event.prevent_default();
        Intent::ClosePanel
    });
    html! {
        <dialog
            class={format!("dialog {class}")}
            aria-label={title.clone()}
            tabindex="-1"
            ref={dialog}
            onclick={on_backdrop_click}
            oncancel={cancel}
        >
            <div class="dialog-header">
                <h2>{ title }</h2>
                <span class="spacer"></span>
                <button class="button-plain" aria-label={strings.close} title="Esc" onclick={close}>
                    { icon(Icon::Cross) }
                </button>
            </div>
            <div class="dialog-body" tabindex={body_tabindex}>{ body }</div>
        </dialog>
    }
}

/// Returns a dialog's CSS class, title and body.
fn dialog_content(panel: &Panel, props: &OverlayProps) -> (&'static str, String, Html) {
    let OverlayProps { strings, catalog, view, diagnostic, presentation, incident_title, on_intent, .. } = props;
    match panel {
        Panel::Menu => (
            "menu-dialog",
            strings.scenarios.to_owned(),
            menu(strings, catalog.as_ref(), view.as_ref(), props.is_side_by_side, on_intent),
        ),
        Panel::More => ("more-dialog", strings.menu.to_owned(), more_menu(props)),
        Panel::Cluster => ("cluster-dialog", strings.cluster_controls.to_owned(), cluster_panel(props)),
        Panel::About => {
            let title = view.as_ref().map(|view| view.run.caption.to_string()).filter(|title| !title.is_empty());
            (
                "about-dialog",
                title.unwrap_or_else(|| strings.about.to_owned()),
                about_panel(strings, catalog.as_ref(), view.as_ref()),
            )
        }
        Panel::Presentation => (
            "presentation-dialog",
            strings.presentation.to_owned(),
            html! {
                <PresentationEditor {strings} presentation={presentation.clone()} on_intent={on_intent.clone()} />
            },
        ),
        Panel::Assess => {
            let report = view.as_ref().map(|view| {
                html! { <Assess {strings} script={setup_script(view)} on_intent={on_intent.clone()} /> }
            });
            ("assess-dialog", AssessStrings::of(strings).title.to_owned(), report.unwrap_or_default())
        }
        Panel::Import(outcome) => crate::ui::import_dialog::import_dialog(strings, outcome.as_deref(), on_intent),
        Panel::Incident => {
            let editor = view.as_ref().map(|view| {
                html! {
                    <IncidentEditor
                        {strings}
                        view={view.clone()}
                        title={incident_title.clone()}
                        on_intent={on_intent.clone()}
                    />
                }
            });
            ("incident-dialog", strings.incident.to_owned(), editor.unwrap_or_default())
        }
        Panel::Live => {
            let body = props.live.as_ref().map(|state| live::panel(strings, state, on_intent));
            ("live-dialog", LiveStrings::of(strings).title.to_owned(), body.unwrap_or_default())
        }
        Panel::Settings if view.as_ref().is_some_and(|view| view.live.is_some()) => {
            let options = options_panel(strings, view.as_ref(), None, on_intent);
            ("options-dialog", strings.options.to_owned(), live::read_only(strings, options, on_intent))
        }
        Panel::Settings => (
            "options-dialog",
            match view {
                Some(view) if view.run.scenario == worker_api::NEW_CLUSTER => strings.new_cluster.to_owned(),
                _ => strings.options.to_owned(),
            },
            html! { { options_panel(strings, view.as_ref(), diagnostic.as_ref(), on_intent) } },
        ),
        Panel::Shortcuts => ("help-dialog", strings.keys.to_owned(), html! { <Help {strings} /> }),
        Panel::ClientRequest => (
            "command-dialog",
            strings.command.to_owned(),
            html! {
                <CommandForm
                    {strings}
                    catalog={catalog.clone()}
                    view={view.clone()}
                    diagnostic={diagnostic.clone()}
                    on_intent={on_intent.clone()}
                />
            },
        ),
        Panel::Link(address) => (
            "link-dialog",
            link_title(strings, address).to_owned(),
            link::link_panel(strings, link_title(strings, address), address),
        ),
        Panel::Qr(address) if address.is_empty() => {
            ("link-dialog qr-dialog", strings.share_title.to_owned(), Html::default())
        }
        Panel::Qr(address) => (
            "link-dialog qr-dialog",
            strings.share_title.to_owned(),
            html! { <QrCode address={address.clone()} {strings} /> },
        ),
        Panel::Text(text) => (
            "link-dialog",
            strings.copy_state.to_owned(),
            html! {
                <>
                    <p>{ strings.copy_text_by_hand }</p>
                    <textarea readonly=true rows="12" value={text.clone()} aria-label={strings.copy_state} />
                </>
            },
        ),
    }
}

/// Returns the title for a link to a run or to an imported history.
fn link_title(strings: &'static Strings, address: &str) -> &'static str {
    let is_recording = address.split_once('#').is_some_and(|(_, fragment)| is_recording_link(fragment));
    if is_recording { strings.recording_link } else { strings.share_title }
}
