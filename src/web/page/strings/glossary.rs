//! The glossary: finds a system's technical terms in displayed text, and marks them for tooltips.

use std::rc::Rc;

use text::Text;
use yew::{AttrValue, Html, Properties, component, html, use_context};

use crate::state::AppState;

/// The current system's `(term, definition)` pairs, provided as a Yew context.
#[derive(Clone, Debug, Default)]
pub struct Glossary(Rc<Vec<(Text, Text)>>);

/// Compares by address, which is cheap. The app memoizes one glossary per system and language.
impl PartialEq for Glossary {
    fn eq(&self, other: &Glossary) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Glossary {
    /// Returns the glossary of the displayed system, or an empty one before the catalog has loaded.
    pub fn of(state: &AppState) -> Glossary {
        let system = state.view.as_ref().map(|view| view.run.system.as_str());
        let card =
            state.catalog.iter().flat_map(|catalog| catalog.iter()).find(|card| Some(card.name.as_str()) == system);
        Glossary(card.map(|card| Rc::new(card.glossary.clone())).unwrap_or_default())
    }

    /// Returns every term with its definition.
    pub fn entries(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(term, definition)| (term.as_str(), definition.as_str()))
    }

    /// Splits `text` into plain pieces and terms, each term with its definition.
    fn split_terms<'a>(&'a self, text: &'a str) -> Vec<(&'a str, Option<&'a str>)> {
        let mut pieces = Vec::new();
        let (mut plain, mut at) = (0, 0);
        while at < text.len() {
            let starts = !text[..at].ends_with(is_word_char);
            let found = starts.then(|| self.term_at(&text[at..])).flatten();
            let Some((length, definition)) = found else {
                at += text[at..].chars().next().map_or(1, char::len_utf8);
                continue;
            };
            if at > plain {
                pieces.push((&text[plain..at], None));
            }
            pieces.push((&text[at..at + length], Some(definition)));
            at += length;
            plain = at;
        }
        if plain < text.len() {
            pieces.push((&text[plain..], None));
        }
        pieces
    }

    /// Returns the byte length and the definition of the longest term at the start of `text`. Ignores ASCII case and
    /// allows a plural "s".
    fn term_at(&self, text: &str) -> Option<(usize, &str)> {
        let fits = |term: &str| {
            let same = text.get(..term.len()).is_some_and(|start| start.eq_ignore_ascii_case(term));
            let rest = text.get(term.len()..)?;
            let plural = rest.strip_prefix('s').unwrap_or(rest);
            let ends = |rest: &str| !rest.starts_with(is_word_char);
            match (same, ends(rest), ends(plural)) {
                (true, true, _) => Some(term.len()),
                (true, _, true) => Some(term.len() + 1),
                _ => None,
            }
        };
        let found = self.0.iter().filter_map(|(term, definition)| Some((fits(term)?, definition.as_str())));
        found.max_by_key(|(length, _)| *length)
    }

    /// Returns a `term: definition` line for each term in `text`, for a `title` attribute.
    pub fn explain(&self, text: &str) -> Option<String> {
        let mut lines: Vec<String> = Vec::new();
        for (piece, definition) in self.split_terms(text) {
            let line = definition.map(|definition| format!("{piece}: {definition}"));
            lines.extend(line.filter(|line| !lines.contains(line)));
        }
        (!lines.is_empty()).then(|| lines.join("\n"))
    }
}

/// Returns whether a character is part of a word, in a writing system that separates words by spaces.
fn is_word_char(char: char) -> bool {
    char.is_alphanumeric() && char < '\u{3000}'
}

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
            html! { <dfn tabindex={tabindex} data-says={definition.to_string()} aria-description={definition.to_string()}>{ text }</dfn> }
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

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_glossary() -> Glossary {
        let terms =
            [("epoch", "a reign"), ("current epoch", "the newest"), ("vote", "for whom"), ("SNAP", "the state")];
        Glossary(Rc::new(terms.map(|(term, definition)| (term.into(), definition.into())).to_vec()))
    }

    #[test]
    fn the_longest_term_is_explained() {
        let sample_glossary = sample_glossary();
        let pieces = sample_glossary.split_terms("its current epoch, epochs");
        assert_eq!(
            pieces,
            [("its ", None), ("current epoch", Some("the newest")), (", ", None), ("epochs", Some("a reign"))]
        );
    }

    #[test]
    fn terms_match_only_whole_words() {
        assert_eq!(sample_glossary().explain("devoted, snapshot, pivotes"), None);
        assert_eq!(
            sample_glossary().explain("Votes n5, SNAP 40 %, votes").as_deref(),
            Some("Votes: for whom\nSNAP: the state\nvotes: for whom")
        );
    }

    #[test]
    fn terms_are_found_in_chinese_text() {
        let sample_glossary = Glossary(Rc::new(vec![("纪元".into(), "任期".into())]));
        assert_eq!(sample_glossary.split_terms("新纪元是 2"), [("新", None), ("纪元", Some("任期")), ("是 2", None)]);
    }

    #[test]
    fn non_ascii_text_without_terms_stays_whole() {
        assert_eq!(sample_glossary().split_terms("票 é"), [("票 é", None)]);
    }
}
