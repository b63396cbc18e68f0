//! Text with its glossary terms marked for tooltips, and its backquoted parts as code.

use ui_strings::glossary::Glossary;
use yew::{AttrValue, Html, Properties, component, html, use_context};

#[derive(Properties, PartialEq)]
pub struct GlossaryTextProps {
    pub text: AttrValue,
    /// Whether the terms are in the tab order. Turn it off for text that repeats the same terms.
    #[prop_or(true)]
    pub is_focusable: bool,
}

/// Renders text with its glossary terms marked for the tooltip, and its backquoted parts as code.
#[component]
pub fn GlossaryText(props: &GlossaryTextProps) -> Html {
    let glossary = use_context::<Glossary>().unwrap_or_default();
    let tabindex = if props.is_focusable { "0" } else { "-1" };
    let piece = |(text, definition): (&str, Option<&str>)| match definition {
        Some(definition) => {
            html! {
                <dfn tabindex={tabindex} data-says={definition.to_string()} aria-description={definition.to_string()}>
                    { text }
                </dfn>
            }
        }
        None => html! { { text } },
    };
    split_code(&props.text, |prose| html! { <>{ for glossary.split_terms(prose).into_iter().map(piece) }</> })
}

/// Renders a text with its backquoted parts as code.
pub fn with_code(text: &str) -> Html {
    split_code(text, |prose| html! { { prose } })
}

fn split_code<'t>(text: &'t str, render_prose: impl Fn(&'t str) -> Html) -> Html {
    if text.matches('`').count() % 2 == 1 {
        return render_prose(text);
    }
    let part = |(at, part): (usize, &'t str)| match at % 2 {
        0 => render_prose(part),
        _ => html! { <code>{ part }</code> },
    };
    html! { <>{ for text.split('`').enumerate().map(part) }</> }
}
