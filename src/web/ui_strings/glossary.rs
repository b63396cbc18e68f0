//! The glossary: finds a system's technical terms in displayed text.

use std::rc::Rc;

use text::Text;

/// The current system's `(term, definition)` pairs.
#[derive(Clone, Debug, Default)]
pub struct Glossary(Rc<Vec<(Text, Text)>>);

/// Compares by address, which is cheap. The app memoizes one glossary per system and language.
impl PartialEq for Glossary {
    fn eq(&self, other: &Glossary) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Glossary {
    pub fn new(entries: Vec<(Text, Text)>) -> Glossary {
        Glossary(Rc::new(entries))
    }

    /// Returns every term with its definition.
    pub fn entries(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(term, definition)| (term.as_str(), definition.as_str()))
    }

    /// Splits `text` into plain pieces and terms, each term with its definition.
    pub fn split_terms<'a>(&'a self, text: &'a str) -> Vec<(&'a str, Option<&'a str>)> {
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

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_glossary() -> Glossary {
        let terms = [
            ("epoch", "the period of a leader"),
            ("current epoch", "the newest"),
            ("vote", "a choice of leader"),
            ("SNAP", "the state"),
        ];
        Glossary(Rc::new(terms.map(|(term, definition)| (term.into(), definition.into())).to_vec()))
    }

    #[test]
    fn the_longest_term_is_explained() {
        let sample_glossary = sample_glossary();
        let pieces = sample_glossary.split_terms("its current epoch, epochs");
        assert_eq!(
            pieces,
            [
                ("its ", None),
                ("current epoch", Some("the newest")),
                (", ", None),
                ("epochs", Some("the period of a leader"))
            ]
        );
    }

    #[test]
    fn terms_match_only_whole_words() {
        assert_eq!(sample_glossary().explain("devoted, snapshot, pivotes"), None);
        assert_eq!(
            sample_glossary().explain("Votes n5, SNAP 40 %, votes").as_deref(),
            Some("Votes: a choice of leader\nSNAP: the state\nvotes: a choice of leader")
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
