//! The form that edits a figure's attributes.

use std::collections::BTreeMap;

use figure_spec::spec::ExtraView;
use ui_strings::fill;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::{Callback, Event, Html, Properties, TargetCast, component, html, use_effect_with, use_node_ref};

use super::strings::ExportStrings;
use crate::ui::widgets::icons::{Icon, icon};

/// The form's values, by attribute name. An empty value omits the attribute.
#[derive(Clone, Default, PartialEq)]
pub struct Settings(BTreeMap<String, String>);

/// The value of an attribute that is present but has none.
const FLAG: &str = "true";
const FIGURE_ATTRIBUTES: [&str; 11] =
    ["scenario", "link", "from", "to", "caption", "show", "button", "option", "allow", "autoplay", "loop"];

impl Settings {
    pub fn new(values: Vec<(String, String)>) -> Settings {
        Settings(values.into_iter().collect())
    }

    pub fn get(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    pub fn with(&self, name: &str, value: String) -> Settings {
        let mut values = self.0.clone();
        values.insert(name.to_owned(), value);
        Settings(values)
    }

    /// Returns the attributes that [`FigureSpec`](figure_spec::FigureSpec) reads.
    pub fn figure_attributes(&self) -> Vec<(String, String)> {
        let extra = self.get("extra");
        let value = |name: &str| match name {
            "show" if ExtraView::ALL.iter().any(|view| view.name() == extra) => extra,
            "button" | "option" if name != extra => "",
            name => self.get(name).trim(),
        };
        let present = FIGURE_ATTRIBUTES.into_iter().filter(|name| !value(name).is_empty());
        let is_flag = |name: &str| matches!(name, "autoplay" | "loop");
        present.map(|name| (name.to_owned(), if is_flag(name) { "" } else { value(name) }.to_owned())).collect()
    }

    /// Returns all attributes of the snippet.
    pub fn attributes(&self) -> Vec<(String, String)> {
        let present = ["theme", "lang"].into_iter().filter(|name| !self.get(name).is_empty());
        let appearance = present.map(|name| (name.to_owned(), self.get(name).to_owned()));
        self.figure_attributes().into_iter().chain(appearance).collect()
    }
}

pub struct Form<'a> {
    pub own: &'static ExportStrings,
    pub settings: &'a Settings,
    /// Gets an attribute's name and its new value.
    pub on_change: &'a Callback<(&'static str, String)>,
    /// Gets the name of the attribute to set to the preview's time.
    pub on_use_playhead: &'a Callback<&'static str>,
}

impl Form<'_> {
    /// The settings that apply to both the figure and the exports.
    pub fn common(&self) -> Html {
        let own = self.own;
        html! {
            <div class="share-fields">
                { self.time("from", own.from) }
                { self.time("to", own.to) }
                { self.select("theme", own.theme, &[("", own.automatic), ("light", own.light), ("dark", own.dark)]) }
                { self.select("lang", own.language, &[("", own.automatic), ("en", "English"), ("zh", "中文")]) }
            </div>
        }
    }

    pub fn figure(&self) -> Html {
        let own = self.own;
        let mut extras = vec![("", own.nothing)];
        extras.extend(ExtraView::ALL.map(ExtraView::name).into_iter().zip(own.views));
        extras.extend([("button", own.script_button), ("option", own.option_switch)]);
        html! {
            <>
                <div class="share-fields">
                    { self.text("caption", own.caption, own.caption_hint) }
                    { self.select("extra", own.extra, &extras) }
                    { match self.settings.get("extra") {
                        "button" => self.text("button", own.script_button, own.script_button_hint),
                        "option" => self.text("option", own.option_switch, own.option_switch_hint),
                        _ => Html::default(),
                    } }
                </div>
                <div class="share-checks">
                    { self.checkbox("autoplay", own.autoplay, [FLAG, ""]) }
                    { self.checkbox("loop", own.repeat, [FLAG, ""]) }
                    { self.checkbox("allow", own.interactive, ["", "none"]) }
                </div>
            </>
        }
    }

    fn input(&self, name: &'static str, placeholder: &'static str) -> Html {
        let on_change = self
            .on_change
            .reform(move |event: Event| (name, event.target_unchecked_into::<HtmlInputElement>().value()));
        html! { <Input id={name} value={self.settings.get(name).to_owned()} {placeholder} {on_change} /> }
    }

    fn text(&self, name: &'static str, label: &'static str, placeholder: &'static str) -> Html {
        html! { <div><label for={name}>{ label }</label>{ self.input(name, placeholder) }</div> }
    }

    fn time(&self, name: &'static str, label: &'static str) -> Html {
        let description = fill(self.own.use_playhead, &[&label]);
        html! {
            <div>
                <label for={name}>{ label }</label>
                <div class="share-time">
                    { self.input(name, "2.5s") }
                    <button
                        class="button-outlined"
                        aria-label={description.clone()}
                        title={description}
                        onclick={self.on_use_playhead.reform(move |_| name)}
                    >
                        { icon(Icon::Target) }
                    </button>
                </div>
            </div>
        }
    }

    fn select(&self, name: &'static str, label: &'static str, choices: &[(&'static str, &'static str)]) -> Html {
        let on_change = self
            .on_change
            .reform(move |event: Event| (name, event.target_unchecked_into::<HtmlSelectElement>().value()));
        let option = |&(value, label): &(&'static str, &'static str)| {
            html! { <option {value} selected={value == self.settings.get(name)}>{ label }</option> }
        };
        html! {
            <div>
                <label for={name}>{ label }</label>
                <select id={name} onchange={on_change}>{ for choices.iter().map(option) }</select>
            </div>
        }
    }

    fn checkbox(&self, name: &'static str, label: &'static str, [on, off]: [&'static str; 2]) -> Html {
        let is_checked = self.settings.get(name) == on;
        let toggle = self.on_change.reform(move |_: Event| (name, if is_checked { off } else { on }.to_owned()));
        html! { <label><input type="checkbox" checked={is_checked} onchange={toggle} />{ label }</label> }
    }
}

#[derive(Properties, PartialEq)]
struct InputProps {
    id: &'static str,
    value: String,
    placeholder: &'static str,
    on_change: Callback<Event>,
}

/// A text field whose draft survives renders until `value` changes.
#[component]
fn Input(InputProps { id, value, placeholder, on_change }: &InputProps) -> Html {
    let field = use_node_ref();
    {
        let field = field.clone();
        use_effect_with((*id, value.clone()), move |(_, value)| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                field.set_value(value);
            }
        });
    }
    html! {
        <input
            ref={field}
            id={*id}
            placeholder={*placeholder}
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            onchange={on_change.clone()}
        />
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn only_the_chosen_extra_becomes_an_attribute() {
        let settings = [("scenario", "a/b"), ("button", "heal"), ("loop", FLAG), ("autoplay", ""), ("theme", "dark")]
            .into_iter()
            .fold(Settings::default(), |settings, (name, value)| settings.with(name, value.to_owned()));
        let text = |extra: &str| {
            let attributes = settings.with("extra", extra.to_owned()).attributes();
            attributes.iter().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(text("board"), "scenario=a/b show=board loop= theme=dark");
        assert_eq!(text("button"), "scenario=a/b button=heal loop= theme=dark");
    }
}
