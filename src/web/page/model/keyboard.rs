//! Keyboard shortcuts, and their list for the help panel.

use stage::placement::arrangement::Arrangement;
use stage::placement::hit_test::Hit;
use stage::selection::Selection;
use ui_strings::{Strings, string_table};
use worker_api::ScheduleEdit;
use worker_api::controls::HEAL_ALL;

use crate::model::actions;
use crate::model::cursors::Cursors;
use crate::model::fault_edit::removal_changes;
use crate::model::intent::{Intent, PresentationCommand};
use crate::model::panel::{DrawerView, Panel};
use crate::model::state::AppState;

string_table! {
    struct KeyStrings {
        key_details: "show or hide Details", "显示或隐藏详情";
        needs_node: "Select a node first, or point at one.", "请先选中或指向一个节点。";
        needs_link: "Select a link first, or hold X and drag across links.", "请先选中一条链路，或按住 X 划过链路。";
    }
}

pub struct KeyPress<'a> {
    pub key: &'a str,
    pub alt: bool,
    pub shift: bool,
    /// Control, or Command.
    pub command: bool,
    /// Whether a button that Space presses has the focus. Nodes and links are selected by Enter instead.
    pub on_button: bool,
    /// Whether the focus is in the drawer. Escape then leaves the input field first, and closes the drawer next.
    pub in_drawer: bool,
    pub in_field: bool,
    /// The node or link under the pointer or with keyboard focus.
    pub hover: Option<Hit>,
}

/// Maps keys while the history hides the run. Only keys that open a dialog or lead back to the run apply.
fn intent_for_recording(press: &KeyPress, state: &AppState) -> Option<Intent> {
    match press.key {
        _ if press.command || press.alt => None,
        "?" => Some(Intent::TogglePanel(Panel::Shortcuts)),
        "s" | "S" => Some(Intent::TogglePanel(Panel::Menu)),
        "Escape" if state.panel.is_some() => Some(Intent::ClosePanel),
        "Escape" if press.in_field => Some(Intent::LeaveField),
        "Escape" if state.notice.is_some() => Some(Intent::DismissNotice),
        "Escape" => Some(Intent::CloseRecording),
        key => DrawerView::ALL.into_iter().find(|view| view.key() == key).map(Intent::ToggleDrawer),
    }
}

/// Returns the intent of a shortcut. X is handled on release, by [`cut_intent`].
pub fn intent_for(press: &KeyPress, state: &AppState) -> Option<Intent> {
    if state.panel.is_some() && !matches!(press.key, "Escape" | "?") {
        // The keys that lead to the QR code also close it.
        if let (Some(Panel::Qr(_)), "q" | "Q" | "p" | "P") = (&state.panel, press.key) {
            return Some(Intent::ClosePanel);
        }
        // A modal panel blocks all other shortcuts.
        return None;
    }
    if state.shows_recording() {
        return intent_for_recording(press, state);
    }
    if press.command {
        return matches!(press.key, "z" | "Z").then_some(Intent::Undo).filter(|_| !press.shift && !press.alt);
    }
    let intent = match (press.key, press.alt) {
        (" ", false) if !press.on_button => Intent::PlayPause,
        ("ArrowLeft", false) if press.shift => Intent::StepBurst { forward: false },
        ("ArrowRight", false) if press.shift => Intent::StepBurst { forward: true },
        ("d" | "D", false) => Intent::ToggleDetails,
        ("a" | "A", false) => Intent::SetScale(state.scale.toggled()),
        ("m" | "M", false) => Intent::SetCursors(toggled_cursors(state)),
        ("ArrowLeft", true) => Intent::StepMark { forward: false },
        ("ArrowRight", true) => Intent::StepMark { forward: true },
        ("ArrowLeft", false) => Intent::StepEvents(-1),
        ("ArrowRight", false) => Intent::StepEvents(1),
        ("Home", false) => Intent::SeekToStart,
        ("End", false) => Intent::SeekToEnd,
        ("p" | "P", false) => Intent::TogglePresenting,
        ("s" | "S", false) => Intent::TogglePanel(Panel::Menu),
        ("PageDown", false) => clicker_intent(state, true),
        ("PageUp", false) => clicker_intent(state, false),
        ("r" | "R", false) if state.is_presenting => Intent::ResetScene,
        ("l" | "L", false) if state.is_presenting => Intent::CycleLoop,
        ("q" | "Q", false) => Intent::ShowQrCode,
        ("w" | "W", false) => Intent::AskWhy(None),
        ("?", _) => Intent::TogglePanel(Panel::Shortcuts),
        ("Escape", _) if press.in_drawer && press.in_field && state.panel.is_none() => Intent::LeaveField,
        ("Escape", _) if press.in_drawer && state.panel.is_none() => Intent::CloseDrawer,
        ("Escape", _) => escape_intent(state)?,
        ("Delete" | "Backspace", false) => Intent::EditSchedule(remove_selected_fault(state)?),
        ("h" | "H", false) => Intent::RunCommand(HEAL_ALL.into()),
        ("0", false) => Intent::SetArrangement(Arrangement::default()),
        ("+" | "=", false) => Intent::Zoom { zoom_in: true },
        ("-", false) => Intent::Zoom { zoom_in: false },
        ("g" | "G", false) => match press.hover? {
            Hit::Node(id) => Intent::Select(Selection::toggled(state.selection, id)),
            Hit::Link(..) | Hit::Zone(_) => return None,
        },
        (key, false) => {
            if let Some(view) = DrawerView::ALL.into_iter().find(|view| view.key() == key) {
                return (!state.is_presenting || !view.reveals_future()).then_some(Intent::ToggleDrawer(view));
            }
            return action_for_key(key, press.hover, state);
        }
        _ => return None,
    };
    Some(intent)
}

/// Returns the intent of a clicker's button: a step of the presentation if one is being given, or else of one burst.
pub fn clicker_intent(state: &AppState, forward: bool) -> Intent {
    match (state.presentation_step, forward) {
        (Some(_), _) => Intent::Presentation(PresentationCommand::Step { forward }),
        (None, true) => Intent::PlayBurst,
        (None, false) => Intent::StepBurst { forward: false },
    }
}

/// Returns the intent of tapping X.
pub fn cut_intent(hover: Option<Hit>, state: &AppState) -> Option<Intent> {
    action_for_key("x", hover, state)
}

/// Returns the action that `key` triggers on the selection, or else on the hovered node or link. If there is none, a
/// notice says why.
fn action_for_key(key: &str, hover: Option<Hit>, state: &AppState) -> Option<Intent> {
    let view = state.view.as_ref().filter(|_| state.panel.is_none() && !state.shows_recording())?;
    let hovered = hover.map(|hit| match hit {
        Hit::Node(id) => Selection::Node(id),
        Hit::Link(a, b) => Selection::Link(a, b),
        Hit::Zone(index) => Selection::Zone(index),
    });
    // While a group is selected, a key never applies to a single hovered node.
    let hovered = hovered.filter(|_| !matches!(state.selection, Some(Selection::Group(_))));
    let targets = [state.selection, hovered].into_iter().flatten();
    let offered: Vec<_> = targets.flat_map(|target| actions::for_selection(view, target, state.strings)).collect();
    let own = KeyStrings::of(state.strings);
    match (actions::by_key(&offered, key), key) {
        (Some(action), _) => Some(Intent::for_action(action)),
        (None, "k" | "K" | "z" | "Z" | "i" | "I") => Some(Intent::ShowNotice(own.needs_node.to_owned())),
        (None, "x") => Some(Intent::ShowNotice(own.needs_link.to_owned())),
        (None, _) => None,
    }
}

/// Returns two cursors at the playhead, or `None` if cursors are already shown.
fn toggled_cursors(state: &AppState) -> Option<Cursors> {
    let at = state.view.as_ref()?.frame.at.time;
    state.cursors.is_none().then_some(Cursors { from: at, to: at })
}

/// Returns the schedule changes that remove the selected fault.
fn remove_selected_fault(state: &AppState) -> Option<Vec<ScheduleEdit>> {
    let faults = &state.view.as_ref()?.timeline.faults;
    let bar = faults.iter().find(|bar| Some(bar.entry) == state.selected_fault)?;
    Some(removal_changes(bar, faults))
}

/// Closes the topmost layer of the UI.
fn escape_intent(state: &AppState) -> Option<Intent> {
    if state.panel.is_some() {
        Some(Intent::ClosePanel)
    } else if state.selected_fault.is_some() {
        Some(Intent::SelectFault(None))
    } else if state.cursors.is_some() {
        Some(Intent::SetCursors(None))
    } else if state.why.is_some() {
        Some(Intent::CloseWhy)
    } else if state.selection.is_some() {
        Some(Intent::Select(None))
    } else if state.visible_notice().is_some() {
        Some(Intent::DismissNotice)
    } else if state.is_presenting {
        Some(Intent::TogglePresenting)
    } else {
        state.drawer.map(|_| Intent::CloseDrawer)
    }
}

/// Returns the keys and description of each shortcut.
pub fn shortcuts(strings: &Strings) -> Vec<(&'static [&'static str], &'static str)> {
    vec![
        (&["Space"], strings.key_play),
        (&["←", "→"], strings.key_events),
        (&["Shift ←", "Shift →"], strings.key_steps),
        (&["Alt ←", "Alt →"], strings.key_markers),
        (&["Home", "End"], strings.key_ends),
        (&["K"], strings.key_crash),
        (&["Z"], strings.key_pause),
        (&["X"], strings.key_cut),
        (&["I"], strings.key_isolate),
        (&["G"], strings.key_group),
        (&["H"], strings.key_heal),
        (&["W"], strings.key_why),
        (&["Ctrl Z"], strings.undo_last),
        (&["Del"], strings.key_remove_fault),
        (&["+", "−", "0"], strings.key_zoom),
        (&["D"], KeyStrings::of(strings).key_details),
        (&["S"], strings.scenarios),
        (&["P"], strings.key_present),
        (&["PgUp", "PgDn"], strings.key_steps),
        (&["R", "L"], strings.key_while_presenting),
        (&["Q"], strings.key_qr),
        (&["A"], strings.key_axis),
        (&["M"], strings.key_measure),
        (&["1", "–", "9"], strings.key_drawer),
        (&["Tab"], strings.key_nodes),
        (&["Esc"], strings.key_escape),
        (&["?"], strings.key_help),
    ]
}
