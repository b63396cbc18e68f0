//! A drop-down list.

use web_sys::HtmlSelectElement;
use yew::{Callback, Event, Html, Properties, TargetCast, component, html, use_effect_with, use_node_ref};

#[derive(Properties, PartialEq)]
pub struct SelectProps {
    pub value: String,
    /// As (value, label).
    pub choices: Vec<(String, String)>,
    #[prop_or_default]
    pub label: Option<String>,
    pub has_error: bool,
    pub on_change: Callback<String>,
}

/// A drop-down list that returns to the run's value when a choice is refused.
#[component]
pub fn Select(SelectProps { value, choices, label, has_error, on_change }: &SelectProps) -> Html {
    let select = use_node_ref();
    {
        let select = select.clone();
        use_effect_with((value.clone(), choices.clone(), *has_error), move |(value, ..)| {
            if let Some(select) = select.cast::<HtmlSelectElement>() {
                select.set_value(value);
            }
        });
    }
    let change = on_change.reform(|event: Event| event.target_unchecked_into::<HtmlSelectElement>().value());
    html! {
        <select ref={select} aria-label={label.clone()} onchange={change}>
            { for choices.iter().map(|(choice, label)| html! {
                <option value={choice.clone()} selected={choice == value}>{ label }</option>
            }) }
        </select>
    }
}
