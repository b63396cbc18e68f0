//! Matches the words of a script against both the current wording and that of the last release.

use std::sync::{Arc, OnceLock};

use text::template::literals;
use text::{Catalog, Text};

/// The released wording of answers, failure reasons and properties that all systems share.
const COMMON: &str = include_str!("released.txt");

/// A system's released spellings. The tables are parsed on first use, and clones share the result.
#[derive(Clone)]
pub struct LegacySpellings {
    tables: &'static [&'static str],
    catalog: Arc<OnceLock<Catalog>>,
}

impl LegacySpellings {
    pub fn new(tables: &'static [&'static str]) -> LegacySpellings {
        LegacySpellings { tables, catalog: Arc::default() }
    }

    fn catalog(&self) -> &Catalog {
        self.catalog.get_or_init(|| Catalog::parse(&format!("{COMMON}\n{}", self.tables.join("\n"))))
    }

    /// Whether `is_match` accepts the current or the released wording of `text`.
    pub fn matches(&self, text: &Text, is_match: impl Fn(&str) -> bool) -> bool {
        is_match(text) || is_match(&text.translate(self.catalog()))
    }

    /// The current name of the milestone that a script calls `written`. A current name wins over a released one.
    pub fn milestone(&self, milestones: &[sim::Milestone], written: &str) -> Option<&'static str> {
        self.resolve(milestones.iter().map(|milestone| milestone.name), written)
    }

    /// The one of `names` that a script calls `written`, ignoring case. A current name wins over a released one.
    pub fn resolve(
        &self,
        mut names: impl Iterator<Item = &'static str> + Clone,
        written: &str,
    ) -> Option<&'static str> {
        let is_written = |name: &str| name.eq_ignore_ascii_case(written);
        let current = names.clone().find(|name| is_written(name));
        // A name that was replaced twice has two entries: the current with the last, and the last with the first.
        let last = |name: &str| self.catalog().get(name);
        current
            .or_else(|| names.clone().find(|name| last(name).is_some_and(is_written)))
            .or_else(|| names.find(|name| last(name).and_then(last).is_some_and(is_written)))
    }

    /// The released spelling of a name, which is the name itself unless it was replaced.
    pub fn released_name<'a>(&'a self, name: &'a str) -> &'a str {
        self.catalog().get(name).unwrap_or(name)
    }

    /// Whether the timer that is now called `name` was called `written`. Timer names are plain strings, so the fixed
    /// words of each pair are substituted.
    pub fn is_timer(&self, name: &str, written: &str) -> bool {
        self.catalog().iter().any(|(current, released)| {
            let pieces = literals(current).zip(literals(released));
            pieces.fold(name.to_owned(), |name, (current, released)| name.replacen(current, released, 1)) == written
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn released_message_names_resolve_to_current_ones() {
        let released = LegacySpellings::new(&["Request\nAsk\n", "Ack\nPing\n"]);
        let resolve = |written| released.resolve(["Request", "Ack", "Ping"].into_iter(), written);
        assert_eq!([resolve("request"), resolve("Ask"), resolve("ASK")], [Some("Request"); 3]);
        assert_eq!(resolve("ping"), Some("Ping"), "a current name wins");
        assert_eq!(resolve("Pong"), None);
        let twice = LegacySpellings::new(&["Notify\nGrant\n\nGrant\nGiven\n"]);
        assert_eq!(
            ["Grant", "Given"].map(|written| twice.resolve(["Notify"].into_iter(), written)),
            [Some("Notify"); 2]
        );
    }

    #[test]
    fn released_timer_names_are_recognized() {
        let released = LegacySpellings::new(&["election timeout\nsilence\n", "lease {id}\nend of {id}\n"]);
        assert!(released.is_timer("election timeout", "silence") && released.is_timer("lease 7", "end of 7"));
        assert!(!released.is_timer("heartbeat", "silence") && !released.is_timer("lease 7", "end of 8"));
    }
}
