//! Full-text search over the scenario menu.

use crate::{ScenarioInfo, SystemInfo};

/// A Latin word of at most this many letters must match a whole word, so that "CAP" does not find "capacity".
const MAX_WHOLE_WORD_LETTERS: usize = 3;

/// Returns the scenarios that contain every word of `query`, best match first. Among equals, a system in which
/// most scenarios match comes first, and otherwise the menu's order applies.
///
/// Case and punctuation are ignored. A Latin word matches the start of a word, and Chinese matches anywhere. An empty
/// query returns all scenarios.
pub fn search<'c>(systems: &'c [SystemInfo], query: &str) -> Vec<(&'c SystemInfo, &'c ScenarioInfo)> {
    let all = systems.iter().flat_map(|system| system.scenarios.iter().map(move |scenario| (system, scenario)));
    let query = normalize(query);
    if query.trim().is_empty() {
        return all.collect();
    }
    let mut found: Vec<_> = all.filter_map(|hit| Some((rank(hit.0, hit.1, &query)?, hit))).collect();
    let is_about_query = |system: &&SystemInfo| {
        let hits = found.iter().filter(|(rank, hit)| *rank < Rank::WordsAnywhere && hit.0.name == system.name);
        2 * hits.count() > system.scenarios.len()
    };
    let subjects: Vec<&str> = systems.iter().filter(is_about_query).map(|system| system.name.as_str()).collect();
    found.sort_by_key(|(rank, (system, _))| (*rank, !subjects.contains(&system.name.as_str())));
    found.into_iter().map(|(_, hit)| hit).collect()
}

/// How well a scenario matches, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    WholeTitleOrId,
    PhraseInTitleOrTopic,
    PhraseInSymptomOrOtherLanguage,
    WordsInTitleOrTopics,
    WordsAnywhere,
}

fn rank(system: &SystemInfo, scenario: &ScenarioInfo, query: &str) -> Option<Rank> {
    let (title, id) = (normalize(&scenario.title), normalize(&scenario.name));
    let headline = title.clone() + &normalize_all(&scenario.topics);
    let secondary = normalize_all(&scenario.symptoms) + &normalize_all(&scenario.search_terms);
    let system = normalize(&system.name) + &normalize(&system.title);
    // The products write `tick_time` as `tickTime` and `pre_vote` as `PreVote`.
    let joined_settings = normalize_all(scenario.settings.iter().map(|setting| setting.replace(['_', '-'], "")));
    let rest = normalize(&scenario.caption) + &normalize_all(&scenario.settings) + &joined_settings;

    let has_words = |texts: &[&str]| query.split_whitespace().all(|word| texts.iter().any(|text| contains(text, word)));
    if !has_words(&[&headline, &secondary, &system, &id, &rest]) {
        return None;
    }
    Some(if title == query || id == query {
        Rank::WholeTitleOrId
    } else if contains(&headline, query.trim()) {
        Rank::PhraseInTitleOrTopic
    } else if contains(&secondary, query.trim()) {
        Rank::PhraseInSymptomOrOtherLanguage
    } else if has_words(&[&headline, &system]) {
        Rank::WordsInTitleOrTopics
    } else {
        Rank::WordsAnywhere
    })
}

/// Whether normalized `text` contains a normalized word or phrase.
fn contains(text: &str, phrase: &str) -> bool {
    let needs_start = !phrase.starts_with(is_chinese);
    let needs_end = phrase.is_ascii() && phrase.len() <= MAX_WHOLE_WORD_LETTERS;
    text.match_indices(phrase).any(|(at, _)| {
        (!needs_start || text[..at].ends_with(' ')) && (!needs_end || text[at + phrase.len()..].starts_with(' '))
    })
}

/// Returns the words of `text` in lower case, with one space before, between and after them. Punctuation and a change
/// between Chinese and Latin both end a word.
fn normalize(text: &str) -> String {
    let mut words = String::from(" ");
    for char in text.chars().chain([' ']) {
        let is_boundary = !char.is_alphanumeric() || is_chinese(char) != words.ends_with(is_chinese);
        if is_boundary && !words.ends_with(' ') {
            words.push(' ');
        }
        if char.is_alphanumeric() {
            words.extend(char.to_lowercase());
        }
    }
    words
}

/// Two spaces separate the texts, so a phrase cannot span two of them.
fn normalize_all(texts: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    texts.into_iter().map(|text| normalize(text.as_ref())).collect()
}

fn is_chinese(char: char) -> bool {
    ('\u{3400}'..='\u{9fff}').contains(&char)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(query: &str) -> Vec<String> {
        let card = |name: &str, title: &'static str, caption: &'static str| ScenarioInfo {
            name: name.into(),
            title: title.into(),
            caption: caption.into(),
            ..ScenarioInfo::default()
        };
        let scenarios = vec![
            card("skew", "Clock skew", "A split brain at full capacity."),
            ScenarioInfo {
                topics: vec!["CAP".into(), "split-brain".into()],
                settings: vec!["pre_vote".into()],
                search_terms: vec!["基于 Raft 的分布式锁".into()],
                ..card("paused_holder", "Paused lock holder", "")
            },
        ];
        let systems = [SystemInfo { name: "etcd".into(), scenarios, ..SystemInfo::default() }];
        search(&systems, query).into_iter().map(|(_, scenario)| scenario.name.clone()).collect()
    }

    #[test]
    fn every_word_must_match_in_any_case_and_spelling() {
        for query in ["ETCD holder", "paused-holder", "pause", "pre vote", "PreVote", "分布式锁", "raft分布式"] {
            assert_eq!(found(query), ["paused_holder"], "{query}");
        }
        assert!(found("holder skew").is_empty());
        assert_eq!(found(" - "), ["skew", "paused_holder"]);
    }

    #[test]
    fn a_word_does_not_match_inside_another() {
        assert_eq!(found("cap"), ["paused_holder"]);
        assert_eq!(found("lock"), ["paused_holder"]);
    }

    #[test]
    fn a_topic_ranks_above_a_description() {
        assert_eq!(found("split brain"), ["paused_holder", "skew"]);
    }
}
