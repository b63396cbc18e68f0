//! Keys and what they mean, and the list of them behind `?`.

use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};
use worker_api::ScheduleEdit;

use super::reshape::removal;
use super::telling::Telling;
use super::{DRAWER, Intent, verbs};
use crate::driver::Driver;
use crate::recording;
use crate::stage::place::arrangement::Arrangement;
use crate::stage::place::reach::Hit;
use crate::state::measure::Cursors;
use crate::state::selection::Selection;
use crate::state::{DrawerView, Panel, State};
use crate::words::Words;

pub struct Press<'a> {
    pub key: &'a str,
    pub alt: bool,
    pub shift: bool,
    /// Control, or Command.
    pub command: bool,
    /// A button was reached by keyboard: Space is its own.
    pub on_button: bool,
    /// The focus is in the drawer: that is what Escape means, once it has left the field.
    pub in_drawer: bool,
    pub in_field: bool,
    /// What the pointer or the focus is on.
    pub hover: Option<Hit>,
}

/// What a key comes to, held down or let go; none if it is none of the page's. X is the knife as long as it is held.
pub fn heard(event: &KeyboardEvent, driver: &Driver, state: &State) -> Option<Option<Intent>> {
    let key = event.key();
    let up = event.type_() == "keyup";
    let (alt, shift) = (event.alt_key(), event.shift_key());
    let command = event.ctrl_key() || event.meta_key();
    if key.eq_ignore_ascii_case("x") && !alt && !command {
        if up {
            return Some(driver.desk.knife.drop().then(|| cut(driver.hover(), state)).flatten());
        }
        driver.desk.knife.take();
        return Some(None);
    }
    if up {
        return None;
    }
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let within = |selector| target.as_ref().is_some_and(|at| at.closest(selector).ok().flatten().is_some());
    if key.starts_with("Arrow") && !alt && !shift && target.as_ref().is_some_and(scrolls_sideways) {
        return None;
    }
    let (on_button, in_drawer, in_field) = (within("button"), within(DRAWER), within("input, textarea"));
    let press = Press { key: &key, alt, shift, command, on_button, in_drawer, in_field, hover: driver.hover() };
    intent(&press, state).map(Some)
}

/// Then it has no other keys to be read with than the arrows.
fn scrolls_sideways(element: &Element) -> bool {
    let overflow = || gloo::utils::window().get_computed_style(element).ok()??.get_property_value("overflow-x").ok();
    overflow().as_deref() == Some("auto") && element.scroll_width() > element.client_width()
}

/// What a key press asks for, if it is one of the page's. X is not among them: see [`cut`].
pub fn intent(press: &Press, state: &State) -> Option<Intent> {
    if state.panel.is_some() && !matches!(press.key, "Escape" | "?") {
        // What opened the code closes it.
        if let (Some(Panel::Qr(_)), "q" | "Q" | "p" | "P") = (&state.panel, press.key) {
            return Some(Intent::ClosePanel);
        }
        // What lies beneath a panel is not at hand.
        return None;
    }
    if state.shows_recording() {
        return recording::key(press, state);
    }
    if press.command {
        return matches!(press.key, "z" | "Z").then_some(Intent::Undo).filter(|_| !press.shift && !press.alt);
    }
    let intent = match (press.key, press.alt) {
        (" ", false) if !press.on_button => Intent::PlayPause,
        ("ArrowLeft", false) if press.shift => Intent::StepBeat { ahead: false },
        ("ArrowRight", false) if press.shift => Intent::StepBeat { ahead: true },
        ("a" | "A", false) => Intent::Scale(state.scale.other()),
        ("m" | "M", false) => Intent::Measure(measured(state)),
        ("ArrowLeft", true) => Intent::Mark { ahead: false },
        ("ArrowRight", true) => Intent::Mark { ahead: true },
        ("ArrowLeft", false) => Intent::Events(-1),
        ("ArrowRight", false) => Intent::Events(1),
        ("Home", false) => Intent::Start,
        ("End", false) => Intent::Live,
        ("p" | "P", false) => Intent::Present,
        ("s" | "S", false) => Intent::Open(Panel::Menu),
        ("PageDown", false) => on_or_back(state, true),
        ("PageUp", false) => on_or_back(state, false),
        ("r" | "R", false) if state.present => Intent::ResetScene,
        ("l" | "L", false) if state.present => Intent::Loop,
        ("q" | "Q", false) => Intent::Qr,
        ("w" | "W", false) => Intent::Ask(None),
        ("?", _) => Intent::Open(Panel::Keys),
        ("Escape", _) if press.in_drawer && press.in_field && state.panel.is_none() => Intent::LeaveField,
        ("Escape", _) if press.in_drawer && state.panel.is_none() => Intent::CloseDrawer,
        ("Escape", _) => escape(state)?,
        ("Delete" | "Backspace", false) => Intent::Edit(without_fault(state)?),
        ("h" | "H", false) => Intent::Act("heal".into()),
        ("0", false) => Intent::Arrange(Arrangement::default()),
        ("+" | "=", false) => Intent::Zoom { nearer: true },
        ("-", false) => Intent::Zoom { nearer: false },
        ("g" | "G", false) => match press.hover? {
            Hit::Node(id) => Intent::Select(Selection::toggled(state.selection, id)),
            Hit::Link(..) => return None,
        },
        (key, false) => {
            if let Some(view) = DrawerView::ALL.into_iter().find(|view| view.key() == key) {
                return (!state.present || !view.tells_ahead()).then_some(Intent::ToggleDrawer(view));
            }
            return verb(key, press.hover, state);
        }
        _ => return None,
    };
    Some(intent)
}

/// What a clicker asks for: the lecture's next place, or what happens next.
pub fn on_or_back(state: &State, ahead: bool) -> Intent {
    match (state.lecturing, ahead) {
        (Some(_), _) => Intent::Tell(Telling::Click { ahead }),
        (None, true) => Intent::PlayBeat,
        (None, false) => Intent::StepBeat { ahead: false },
    }
}

/// X, once it is let go: held down it is the knife.
pub fn cut(hover: Option<Hit>, state: &State) -> Option<Intent> {
    verb("x", hover, state)
}

/// The verb of that key, of what is selected or else of what is under the pointer.
fn verb(key: &str, hover: Option<Hit>, state: &State) -> Option<Intent> {
    let seen = state.seen.as_ref().filter(|_| state.panel.is_none() && !state.shows_recording())?;
    let hovered = hover.map(|hit| match hit {
        Hit::Node(id) => Selection::Node(id),
        Hit::Link(a, b) => Selection::Link(a, b),
    });
    // Of several nodes that are selected none is meant alone.
    let hovered = hovered.filter(|_| !matches!(state.selection, Some(Selection::Group(_))));
    [state.selection, hovered].into_iter().flatten().find_map(|selection| {
        let verbs = verbs::of(&seen.frame, selection, state.words);
        let verb = verbs::by_key(&verbs, key).filter(|verb| verb.disabled_reason.is_none())?;
        Some(Intent::Act(verb.command.clone()))
    })
}

/// Two cursors at the playhead, or none if there are some.
fn measured(state: &State) -> Option<Cursors> {
    let at = state.seen.as_ref()?.frame.at.time;
    state.cursors.is_none().then_some(Cursors { from: at, to: at })
}

/// The changes that take the fault whose bar is picked out of the schedule.
fn without_fault(state: &State) -> Option<Vec<ScheduleEdit>> {
    let faults = &state.seen.as_ref()?.timeline.faults;
    let bar = faults.iter().find(|bar| Some(bar.entry) == state.fault)?;
    Some(removal(bar, faults))
}

/// From the top layer down.
fn escape(state: &State) -> Option<Intent> {
    if state.panel.is_some() {
        Some(Intent::ClosePanel)
    } else if state.fault.is_some() {
        Some(Intent::Fault(None))
    } else if state.cursors.is_some() {
        Some(Intent::Measure(None))
    } else if state.asked.is_some() {
        Some(Intent::Forget)
    } else if state.selection.is_some() {
        Some(Intent::Select(None))
    } else if state.notice.is_some() {
        Some(Intent::Dismiss)
    } else if state.present {
        Some(Intent::Present)
    } else {
        state.drawer.map(|_| Intent::CloseDrawer)
    }
}

/// The list behind `?`.
pub fn list(words: &Words) -> Vec<(&'static [&'static str], &'static str)> {
    vec![
        (&["Space"], words.key_play),
        (&["←", "→"], words.key_events),
        (&["Shift ←", "Shift →"], words.key_beats),
        (&["Alt ←", "Alt →"], words.key_marks),
        (&["Home", "End"], words.key_ends),
        (&["K"], words.key_crash),
        (&["Z"], words.key_pause),
        (&["X"], words.key_cut),
        (&["I"], words.key_isolate),
        (&["G"], words.key_group),
        (&["H"], words.key_heal),
        (&["W"], words.key_why),
        (&["Ctrl Z"], words.undo_last),
        (&["Del"], words.key_remove_fault),
        (&["+", "−", "0"], words.key_zoom),
        (&["S"], words.scenarios),
        (&["P"], words.key_present),
        (&["PgUp", "PgDn"], words.key_beats),
        (&["R", "L"], words.key_lecture),
        (&["Q"], words.key_qr),
        (&["A"], words.key_axis),
        (&["M"], words.key_measure),
        (&["1", "–", "9"], words.key_drawer),
        (&["Tab"], words.key_nodes),
        (&["Esc"], words.key_escape),
        (&["?"], words.key_help),
    ]
}
