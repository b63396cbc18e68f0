//! Renaming a branch: a pencil button opens a text field.

use ui_strings::{Strings, fill};
use web_sys::{HtmlInputElement, KeyboardEvent, SubmitEvent};
use worker_api::{BranchView, MAX_BRANCH_NAME_CHARS};
use yew::{Callback, Html, Properties, component, html, use_effect_with, use_node_ref, use_state_eq};

use crate::model::intent::Intent;
use crate::platform::hooks::use_focus_restore;
use crate::ui::panels::tracks::branch_origin;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub struct BranchNameEditorProps {
    pub branch: BranchView,
    pub letter: String,
    pub strings: &'static Strings,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn BranchNameEditor(props: &BranchNameEditorProps) -> Html {
    let BranchNameEditorProps { branch, letter, strings, on_intent } = props;
    let label = fill(strings.rename_branch, &[letter]);
    let is_open = use_state_eq(|| false);
    let field = use_node_ref();
    use_focus_restore(*is_open);
    {
        let field = field.clone();
        use_effect_with(*is_open, move |_| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                let _ = field.focus();
                field.select();
            }
        });
    }
    let toggle = {
        let is_open = is_open.clone();
        Callback::from(move |_| is_open.set(!*is_open))
    };
    let submit = {
        let (is_open, field, on_intent, id) = (is_open.setter(), field.clone(), on_intent.clone(), branch.id);
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            is_open.set(false);
            if let Some(field) = field.cast::<HtmlInputElement>() {
                on_intent.emit(Intent::RenameBranch(id, field.value()));
            }
        })
    };
    // Escape closes only the field, not the drawer.
    let close_on_escape = {
        let is_open = is_open.setter();
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                event.stop_propagation();
                is_open.set(false);
            }
        })
    };
    html! {
        <>
            <button
                class="button-plain"
                aria-label={label.clone()}
                title={label}
                aria-expanded={if *is_open { "true" } else { "false" }}
                onclick={toggle}
            >
                { icon(Icon::Pencil) }
            </button>
            if *is_open {
                <form class="input-row rename-form" onsubmit={submit} onkeydown={close_on_escape}>
                    <input
                        ref={field}
                        aria-label={strings.branch_name}
                        value={branch.name.clone()}
                        placeholder={branch_origin(branch, strings)}
                        maxlength={MAX_BRANCH_NAME_CHARS.to_string()}
                        autocomplete="off"
                        spellcheck="false"
                    />
                    <button class="button-outlined" aria-label={strings.save_name} title={strings.save_name}>
                        { icon(Icon::Check) }
                    </button>
                </form>
            }
        </>
    }
}
