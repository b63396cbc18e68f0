//! The page's own strings in English and Chinese, and number formatting. Systems have their own translation tables.

pub mod format;
pub mod glossary;
mod script_words;
mod shared;
mod table;
mod template;

use worker_api::TraceKind;

pub use self::shared::{EN, Strings, ZH};
pub use self::template::{Template, fill};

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_language_offers_the_other() {
        assert!(Strings::for_language("zh-CN").other() == &EN);
        assert!(Strings::for_language("de").other() == &ZH);
    }
}
