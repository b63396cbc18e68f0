//! A recorded history on the whole page: what a person asks of it, and that the run stands still behind it.

mod report;

use std::rc::Rc;

use gloo::events::EventListener;
use js_sys::{Array, Uint8Array};
use wasm_bindgen_futures::spawn_local;
use web_sys::File;
use worker_api::history::Recording;
use worker_api::recording_link::{self, NamedRecording};
use yew::{Callback, UseReducerDispatcher, hook, use_effect_with};

use crate::browser::fragment;
use crate::driver::Driver;
use crate::intent::Intent;
use crate::intent::keyboard::Press;
use crate::state::{Change, DrawerView, Notice, Panel, State};
use crate::words::Words;
use crate::workers::recordings::read;

impl State {
    pub fn shows_recording(&self) -> bool {
        self.exhibit.is_some() && self.drawer == Some(DrawerView::History) && !self.present
    }
}

/// Holds the run's clock while a recording is shown, and opens those that come as links.
#[hook]
pub fn use_recording(driver: &Rc<Driver>, is_shown: bool, on: &Callback<Intent>) {
    let clock = driver.clone();
    use_effect_with(is_shown, move |&is_shown| clock.hold(is_shown));
    let on = on.clone();
    use_effect_with((), move |()| {
        let open = move || match fragment::current().filter(|fragment| recording_link::is_recording_link(fragment)) {
            Some(fragment) => on.emit(Intent::OpenRecording(fragment)),
            None => on.emit(Intent::CloseHistory),
        };
        if fragment::current().is_some_and(|fragment| recording_link::is_recording_link(&fragment)) {
            open();
        }
        let listener = EventListener::new(&gloo::utils::window(), "hashchange", move |_| open());
        move || drop(listener)
    });
}

/// Keys are the run's, which is not to be seen: these lead back to it, or lie over both.
pub fn key(press: &Press, state: &State) -> Option<Intent> {
    match press.key {
        _ if press.command || press.alt => None,
        "?" => Some(Intent::Open(Panel::Keys)),
        "s" | "S" => Some(Intent::Open(Panel::Menu)),
        "Escape" if state.panel.is_some() => Some(Intent::ClosePanel),
        "Escape" if press.in_field => Some(Intent::LeaveField),
        "Escape" if state.notice.is_some() => Some(Intent::Dismiss),
        "Escape" => Some(Intent::CloseHistory),
        key => DrawerView::ALL.into_iter().find(|view| view.key() == key).map(Intent::ToggleDrawer),
    }
}

/// What is asked for is a run's, which has to be seen then.
pub fn gives_way_to(intent: &Intent) -> bool {
    let of_run = |panel: &Panel| matches!(panel, Panel::Setup | Panel::About | Panel::Write);
    match intent {
        Intent::Scenario { .. } | Intent::RunScript(_) | Intent::Undo | Intent::ResetScene => true,
        Intent::Open(panel) => of_run(panel),
        _ => false,
    }
}

/// A link that has the recording in it.
pub fn share(dispatch: UseReducerDispatcher<State>, state: &State) {
    let Some(exhibit) = &state.exhibit else { return };
    let (words, file, terms) = (state.words, exhibit.file.clone(), exhibit.terms.clone());
    spawn_local(async move {
        let Some(bytes) = read(&file).await else { return };
        let named = NamedRecording { name: file.name(), recording: Recording { bytes, options: terms } };
        let Some(fragment) = recording_link::pack(&named) else {
            let offers = Some((words.save_verdict, Intent::SaveVerdict));
            let hint = words.recording_save_instead.to_owned();
            let notice = Notice { hint, offers, lasting: true, ..Notice::brief(words.recording_too_long) };
            return dispatch.dispatch(Change::Notice(Some(notice)));
        };
        let address = fragment::address();
        let page = address.split('#').next().unwrap_or_default();
        // What came with the address is in the link itself.
        let link = format!("{}#{fragment}", page.split('?').next().unwrap_or_default());
        dispatch.dispatch(if fragment::copied(&link).await {
            Change::Notice(Some(Notice::brief(words.recording_linked)))
        } else {
            Change::Panel(Some(Panel::Link(link)))
        });
    });
}

/// What to judge of a link; where it cannot be read it is said why.
pub fn opened(dispatch: &UseReducerDispatcher<State>, words: &Words, fragment: &str) -> Option<Intent> {
    match recording_link::unpack(fragment) {
        Ok(NamedRecording { name, recording: Recording { bytes, options: terms } }) => {
            let file = File::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(&bytes[..])), &name).ok()?;
            Some(Intent::Judge { file, terms })
        }
        Err(problem) => {
            let head = format!("{}: {}", words.broken_link, problem.message);
            let notice = Notice { hint: problem.hint.to_string(), lasting: true, ..Notice::brief(head) };
            dispatch.dispatch(Change::Notice(Some(notice)));
            fragment::clear();
            None
        }
    }
}

/// The verdict as a file.
pub fn save(state: &State) {
    let Some(exhibit) = &state.exhibit else { return };
    if let Some(verdict) = exhibit.verdict() {
        let name = exhibit.file.name();
        fragment::download(&format!("{name}.verdict.txt"), &report::report(state.words, &name, verdict));
    }
}

/// Back to the page as it was before.
pub fn close(driver: &Driver, dispatch: &UseReducerDispatcher<State>, state: &State) {
    driver.desk.judge.stop();
    if let Some(exhibit) = state.exhibit.as_ref().filter(|_| state.shows_recording()) {
        dispatch.dispatch(Change::Drawer(exhibit.before));
    }
    dispatch.dispatch(Change::Exhibit(None));
    if fragment::current().is_some_and(|fragment| recording_link::is_recording_link(&fragment)) {
        fragment::clear();
    }
}
