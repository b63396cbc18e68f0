//! The tools below the stage. At the default level, Heal all, Undo and the branches appear when they are first needed.

use stage::gesture::Tool;
use ui_strings::{Strings, fill, string_table};
use worker_api::controls::HEAL_ALL;
use yew::{Callback, Html, Properties, component, html, use_mut_ref};

use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::shared_view::SharedView;
use crate::model::tour::Hint;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::switch::switch;

string_table! {
    struct ToolStrings {
        cluster_note: "Add or remove nodes, and set latency and loss", "增删节点，设置延迟和丢包";
        workload: "Workload", "负载";
        workload_note: "Clients keep sending requests while this is on", "开启时，客户端会持续发送请求";
    }
}

#[derive(Properties, PartialEq)]
pub struct ToolbarProps {
    pub strings: &'static Strings,
    pub view: SharedView,
    pub tool: Tool,
    /// Whether Undo can return to a previous run that the user edited.
    pub has_previous_run: bool,
    pub hint: Option<Hint>,
    /// Whether to show every tool from the start.
    pub shows_all: bool,
    /// A phone has one button that toggles the cut tool.
    pub is_narrow: bool,
    /// Follows the tools.
    #[prop_or_default]
    pub children: Html,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Toolbar(props: &ToolbarProps) -> Html {
    let ToolbarProps { strings, view, tool, has_previous_run, hint, shows_all, is_narrow, children, on_intent } = props;
    let own = ToolStrings::of(strings);
    // A tool stays once it has appeared, so that it keeps its place and the focus.
    let needed = use_mut_ref(|| (false, false));
    let (needs_heal, needs_undo) = &mut *needed.borrow_mut();
    *needs_heal |=
        view.controls.has_faults || view.timeline.faults.iter().any(|fault| fault.from <= view.frame.at.time);
    *needs_undo |= view.undo.is_some() || *has_previous_run;
    let tool_button = |which: Tool, symbol: Icon, label: &'static str, keys: &'static str| {
        let pressed = if *tool == which { "true" } else { "false" };
        let next = if *tool == which { Tool::Select } else { which };
        html! {
            <button
                aria-pressed={pressed}
                title={format!("{label}{keys}")}
                onclick={Intent::SetTool(next).on_click(on_intent)}
            >
                { icon(symbol) }
                <span>{ label }</span>
            </button>
        }
    };
    let heal_class = matches!(hint, Some(Hint::Heal { .. })).then_some("suggested");
    html! {
        <div class="stage-toolbar" role="toolbar" aria-label={strings.tools}>
            if !*is_narrow { { tool_button(Tool::Select, Icon::Pointer, strings.tool_select, "") } }
            { tool_button(Tool::Cut, Icon::Knife, strings.tool_cut, strings.tool_cut_hint) }
            <button
                onclick={Intent::TogglePanel(Panel::ClientRequest).on_click(on_intent)}
                title={strings.command_button}
            >
                { icon(Icon::Pencil) }
                <span>{ strings.command_button }</span>
            </button>
            <button onclick={Intent::TogglePanel(Panel::Cluster).on_click(on_intent)} title={own.cluster_note}>
                { icon(Icon::Sliders) }
                <span>{ strings.cluster_controls }</span>
            </button>
            if let Some(workload) = &view.workload {
                { switch(
                    own.workload,
                    own.workload_note.to_owned(),
                    workload.is_on,
                    Intent::RunCommand(workload.command.clone()).on_click(on_intent),
                ) }
            }
            if *shows_all || *needs_heal {
                <button
                    class={heal_class}
                    onclick={Intent::RunCommand(HEAL_ALL.into()).on_click(on_intent)}
                    title={format!("{} (H)", strings.heal_all)}
                >
                    { icon(Icon::Heal) }
                    <span>{ strings.heal_all }</span>
                </button>
            }
            if *shows_all || *needs_undo { { undo_button(props) } }
            { children.clone() }
        </div>
    }
}

/// Its tooltip names the command that it would undo.
fn undo_button(ToolbarProps { strings, view, has_previous_run, on_intent, .. }: &ToolbarProps) -> Html {
    let description = match &view.undo {
        Some(done) => fill(strings.undo_that, &[done]),
        None if *has_previous_run => strings.back_to_your_run.to_owned(),
        None => strings.nothing_to_undo.to_owned(),
    };
    let is_disabled = view.undo.is_none() && !has_previous_run;
    // With `aria-disabled` instead of `disabled` the button can still be focused and pressed, to learn the reason.
    let intent = if is_disabled { Intent::ShowNotice(description.clone()) } else { Intent::Undo };
    html! {
        <button
            onclick={intent.on_click(on_intent)}
            aria-description={description.clone()}
            title={format!("{description} (Ctrl Z)")}
            aria-disabled={is_disabled.then_some("true")}
        >
            { icon(Icon::Undo) }
            <span>{ strings.undo }</span>
        </button>
    }
}
