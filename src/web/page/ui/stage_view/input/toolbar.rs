//! The stage's toolbar: the pointer tools, the client request and heal buttons, and Undo.

use stage::gesture::Tool;
use stage::placement::layout::{Layout, Screen};
use ui_strings::{Strings, fill};
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::shared_view::SharedView;
use crate::model::tour::Hint;
use crate::ui::widgets::icons::icon;

pub struct Toolbar<'a> {
    pub strings: &'static Strings,
    pub view: &'a SharedView,
    pub tool: Tool,
    /// Whether Undo can return to a previous run that the user edited.
    pub has_previous_run: bool,
    pub hint: Option<Hint>,
    pub layout: &'a Layout,
}

impl Toolbar<'_> {
    pub fn render(&self, on_intent: &Callback<Intent>) -> Html {
        let Toolbar { strings, tool, layout, .. } = *self;
        let is_narrow = layout.screen == Screen::Phone;
        let has_labels = !is_narrow && layout.has_tool_labels();
        let tool_button = |which: Tool, name: &'static str, label: &'static str, keys: &'static str| {
            let pressed = if tool == which { "true" } else { "false" };
            html! {
                <button aria-pressed={pressed} aria-label={label} title={format!("{label}{keys}")} onclick={Intent::SetTool(which).on_click(on_intent)}>
                    { icon(name) }if has_labels { { label } }
                </button>
            }
        };
        let heal_class = matches!(self.hint, Some(Hint::Heal { .. })).then_some("suggested");
        html! {
            <>
            <div class="stage-toolbar" role="toolbar" aria-label={strings.tools}>
                if !is_narrow {
                    { tool_button(Tool::Select, "pointer", strings.tool_select, "") }
                    { tool_button(Tool::Cut, "knife", strings.tool_cut, strings.tool_cut_hint) }
                }
                <button onclick={Intent::TogglePanel(Panel::ClientRequest).on_click(on_intent)} aria-label={strings.command_button} title={strings.command_button}>
                    { icon("pencil") }if has_labels { { strings.command_button } }
                </button>
                <button class={heal_class} onclick={Intent::RunCommand("heal".into()).on_click(on_intent)} aria-label={strings.heal_all} title={format!("{} (H)", strings.heal_all)}>
                    { icon("mend") }if has_labels { { strings.heal_all } }
                </button>
            </div>
            { self.undo_button(has_labels, on_intent) }
            </>
        }
    }

    /// The button is always shown, and its tooltip names the command that it would undo.
    fn undo_button(&self, has_labels: bool, on_intent: &Callback<Intent>) -> Html {
        let Toolbar { strings, view, has_previous_run, .. } = *self;
        let description = match &view.undo {
            Some(done) => fill(strings.undo_that, &[done]),
            None if has_previous_run => strings.back_to_your_run.to_owned(),
            None => strings.nothing_to_undo.to_owned(),
        };
        let is_disabled = view.undo.is_none() && !has_previous_run;
        // Uses `aria-disabled`, since a `disabled` button cannot be focused to hear the reason.
        let press = if is_disabled { Callback::noop() } else { Intent::Undo.on_click(on_intent) };
        html! {
            <button class={if has_labels { "button-outlined undo-button" } else { "button-outlined undo-button icon-only" }} onclick={press} aria-label={strings.undo} aria-description={description.clone()} title={format!("{description} (Ctrl Z)")}
                aria-disabled={is_disabled.then_some("true")}>{ icon("undo") }if has_labels { { strings.undo } }</button>
        }
    }
}
