//! A field for one value of the run: what is typed stays until it is given, however often the run is seen anew meanwhile.

use web_sys::HtmlInputElement;
use yew::{
    AttrValue, Callback, Event, Html, InputEvent, Properties, TargetCast, component, html, use_effect_with,
    use_mut_ref, use_state_eq,
};

#[derive(Properties, PartialEq)]
pub struct FieldProps {
    /// What holds now.
    pub value: AttrValue,
    #[prop_or_default]
    pub label: Option<AttrValue>,
    #[prop_or_default]
    pub placeholder: Option<AttrValue>,
    /// Whether only digits are wanted, for a phone's keyboard.
    #[prop_or_default]
    pub is_number: bool,
    /// Whether the panel shows an error. When the error goes, a value that was submitted and refused goes too.
    #[prop_or_default]
    pub has_error: bool,
    pub on: Callback<String>,
}

fn value_of(event: &Event) -> String {
    event.target_unchecked_into::<HtmlInputElement>().value()
}

#[component]
pub fn Field(props: &FieldProps) -> Html {
    let FieldProps { value, label, placeholder, is_number, has_error, on } = props;
    // What was refused stands there until it is mended, or something else holds.
    let typed = use_state_eq(|| None::<String>);
    {
        let typed = typed.setter();
        use_effect_with(value.clone(), move |_| typed.set(None));
    }
    let is_submitted = use_mut_ref(|| false);
    {
        let (typed, is_submitted) = (typed.setter(), is_submitted.clone());
        use_effect_with(*has_error, move |has_error| {
            if !has_error && *is_submitted.borrow() {
                typed.set(None);
            }
        });
    }
    let keep = {
        let (typed, is_submitted) = (typed.setter(), is_submitted.clone());
        Callback::from(move |event: InputEvent| {
            is_submitted.replace(false);
            typed.set(Some(value_of(&event)));
        })
    };
    let give = on.reform(move |event: Event| {
        is_submitted.replace(true);
        value_of(&event).trim().to_string()
    });
    let shown = typed.as_ref().map_or_else(|| value.clone(), |typed| typed.clone().into());
    html! {
        <input value={shown} aria-label={label.clone()} placeholder={placeholder.clone()}
            inputmode={is_number.then_some("numeric")} oninput={keep} onchange={give} />
    }
}
