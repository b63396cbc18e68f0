//! The page's own strings in English and Chinese, and number formatting. Systems have their own translation tables.

pub mod format;
pub mod glossary;
mod script_words;
mod shared;
mod table;

use worker_api::TraceKind;

pub use self::shared::{EN, Strings, ZH};

/// Compares by address: each language has one static table.
impl PartialEq for Strings {
    fn eq(&self, other: &Strings) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Strings {
    /// Returns the strings for a BCP 47 language tag: Chinese for `zh…`, and English otherwise.
    pub fn for_language(language: &str) -> &'static Strings {
        if language.to_ascii_lowercase().starts_with("zh") { &ZH } else { &EN }
    }

    /// Returns whether the language differs from English, which is that of scripts and workers.
    pub fn is_translated(&self) -> bool {
        self != &EN
    }

    /// Returns the name of a kind of trace event.
    pub fn event_name(&self, kind: TraceKind) -> &'static str {
        if self.is_translated() { script_words::event_name(kind) } else { kind.name() }
    }

    /// The translation of a fault's script verb; `None` in English, where the verb is shown alone.
    pub fn fault(&self, verb: &str) -> Option<&'static str> {
        script_words::fault(verb).filter(|_| self.is_translated())
    }

    pub fn other(&self) -> &'static Strings {
        if self == &EN { &ZH } else { &EN }
    }
}

/// Replaces each `{}` in `template` by the next value, and a later `{s}` by a plural "s" unless that value is 1.
pub fn fill(template: &str, values: &[&dyn std::fmt::Display]) -> String {
    let mut parts = template.split("{}");
    let mut text = parts.next().unwrap_or_default().to_string();
    let mut values = values.iter();
    for part in parts {
        let value = values.next().map(ToString::to_string).unwrap_or_default();
        push(&mut text, &value);
        push(&mut text, &part.replace("{s}", if value == "1" { "" } else { "s" }));
    }
    text
}

/// Appends `next`. A Chinese template has spaces around its values, which are dropped if the value is Chinese too.
fn push(text: &mut String, next: &str) {
    let is_wide = |char: char| char >= '\u{3000}';
    if text.trim_end().ends_with(is_wide) && next.trim_start().starts_with(is_wide) {
        text.truncate(text.trim_end().len());
        text.push_str(next.trim_start());
    } else {
        text.push_str(next);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn templates_are_filled_in_order() {
        assert_eq!(fill("{} of {}", &[&2, &"5"]), "2 of 5");
        assert_eq!(fill("plain", &[]), "plain");
        assert_eq!(fill("等待 {} 和 {}", &[&"多数派", &"n1"]), "等待多数派和 n1");
        assert_eq!(fill("{} node{s}, {} link{s}", &[&1, &2]), "1 node, 2 links");
    }

    #[test]
    fn each_language_offers_the_other() {
        assert!(Strings::for_language("zh-CN").other() == &EN);
        assert!(Strings::for_language("de").other() == &ZH);
    }
}
