//! `figure.html`: one figure, whose attributes are in the URL fragment. `static/embed.js` puts it into a frame.

use std::rc::Rc;

use figure_spec::FigureSpec;
use ui_strings::Strings;
use web_sys::{Element, UrlSearchParams};
use yew::{Html, Properties, component, html};

use super::Figure;
use super::view::error_view;
use crate::platform::mounted::Mounted;
use crate::platform::{fragment, theme};

#[derive(Properties, PartialEq)]
struct EmbedProps {
    spec: Result<Rc<FigureSpec>, String>,
    strings: &'static Strings,
}

#[component]
fn Embed(EmbedProps { spec, strings }: &EmbedProps) -> Html {
    match spec {
        Ok(spec) => html! { <Figure spec={spec.clone()} strings={*strings} /> },
        Err(error) => html! { <div class="figure">{ error_view(strings, error) }</div> },
    }
}

/// Returns the `name=value` pairs of the URL fragment.
pub fn fragment_parameters() -> Vec<(String, String)> {
    let Ok(parameters) = UrlSearchParams::new_with_str(&fragment::current().unwrap_or_default()) else {
        return Vec::new();
    };
    let names = parameters.keys().into_iter().filter_map(|name| name.ok()?.as_string());
    names.filter_map(|name| Some((name.clone(), parameters.get(&name)?))).collect()
}

pub fn mount(root: Element) -> Mounted {
    let mut attributes = fragment_parameters();
    let mut take = |wanted: &str| Some(attributes.remove(attributes.iter().position(|(name, _)| name == wanted)?).1);
    let strings = take("lang").map_or_else(theme::preferred_strings, |tag| Strings::for_language(&tag));
    theme::set_language(strings);
    theme::force(&take("theme").unwrap_or_default());
    let spec = FigureSpec::parse(&attributes, strings).map(Rc::new);
    Mounted::render::<Embed>(root, EmbedProps { spec, strings })
}
