//! A text field for one setting. The user's draft survives re-rendering until it is submitted.

use web_sys::HtmlInputElement;
use yew::{
    AttrValue, Callback, Event, Html, InputEvent, Properties, TargetCast, component, html, use_effect_with,
    use_mut_ref, use_state_eq,
};

#[derive(Properties, PartialEq)]
pub struct FieldProps {
    /// The current value.
    pub value: AttrValue,
    #[prop_or_default]
    pub label: Option<AttrValue>,
    #[prop_or_default]
    pub placeholder: Option<AttrValue>,
    /// Whether a phone should show its numeric keyboard.
    #[prop_or_default]
    pub is_number: bool,
    /// Whether the panel shows an error. When the error is cleared, a rejected draft is discarded.
    #[prop_or_default]
    pub has_error: bool,
    pub on_submit: Callback<String>,
}

fn value_of(event: &Event) -> String {
    event.target_unchecked_into::<HtmlInputElement>().value()
}

#[component]
pub fn Field(props: &FieldProps) -> Html {
    let FieldProps { value, label, placeholder, is_number, has_error, on_submit } = props;
    // A rejected draft stays until the user corrects it or the value changes.
    let draft = use_state_eq(|| None::<String>);
    {
        let draft = draft.setter();
        use_effect_with(value.clone(), move |_| draft.set(None));
    }
    let is_submitted = use_mut_ref(|| false);
    {
        let (draft, is_submitted) = (draft.setter(), is_submitted.clone());
        use_effect_with(*has_error, move |has_error| {
            if !has_error && *is_submitted.borrow() {
                draft.set(None);
            }
        });
    }
    let on_input = {
        let (draft, is_submitted) = (draft.setter(), is_submitted.clone());
        Callback::from(move |event: InputEvent| {
            is_submitted.replace(false);
            draft.set(Some(value_of(&event)));
        })
    };
    let on_change = on_submit.reform(move |event: Event| {
        is_submitted.replace(true);
        value_of(&event).trim().to_string()
    });
    let shown = draft.as_ref().map_or_else(|| value.clone(), |draft| draft.clone().into());
    html! {
        <input value={shown} aria-label={label.clone()} placeholder={placeholder.clone()}
            inputmode={is_number.then_some("numeric")} oninput={on_input} onchange={on_change} />
    }
}
