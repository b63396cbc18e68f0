//! Describes a system for the menu, from its tables and the header comments of its scenarios.

use text::Text;
use worker_api::{ScenarioGroup, ScenarioInfo, Subject, SystemInfo};

use super::System;
use crate::script::Script;

/// A system's entry in the menu.
pub fn system_info(system: &dyn System) -> SystemInfo {
    SystemInfo {
        name: system.name().to_owned(),
        title: system.title().into(),
        summary: system.summary().into(),
        scenarios: system
            .scenarios()
            .iter()
            .map(|(name, text)| ScenarioInfo {
                name: (*name).to_owned(),
                title: title(text, name),
                caption: caption(text),
                symptoms: symptoms(text),
                topics: topics(text),
                settings: setting_names(text),
                search_terms: Vec::new(),
                group: group(text).unwrap_or_default(),
                subjects: subjects(text),
                featured: None,
            })
            .collect(),
        bugs: system.seeded_bugs().iter().map(|bug| (bug.name.to_owned(), bug.title.into())).collect(),
        glossary: system.glossary().iter().map(|(term, description)| ((*term).into(), (*description).into())).collect(),
        vocabulary: system.vocabulary(),
    }
}

/// The comment lines at the top of a scenario, without `#`.
fn header(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map_while(|line| line.strip_prefix('#')).map(str::trim)
}

const SYMPTOMS_PREFIX: &str = "Symptoms:";
const TOPICS_PREFIX: &str = "Topics:";
const GROUP_PREFIX: &str = "Group:";
const CONCLUSION_PREFIX: &str = "Conclusion:";
const START_PREFIX: &str = "Start:";
const FIELD_PREFIXES: [&str; 5] = [SYMPTOMS_PREFIX, TOPICS_PREFIX, GROUP_PREFIX, CONCLUSION_PREFIX, START_PREFIX];

fn header_field<'t>(text: &'t str, prefix: &str) -> Option<&'t str> {
    header(text).skip(1).find_map(|line| line.strip_prefix(prefix)).map(str::trim)
}

/// A scenario's first paragraph after its title; empty if there is none.
pub fn caption(text: &str) -> Text {
    let prose = header(text).skip(1).filter(|line| !FIELD_PREFIXES.iter().any(|prefix| line.starts_with(prefix)));
    let paragraph: Vec<&str> = prose.skip_while(|line| line.is_empty()).take_while(|line| !line.is_empty()).collect();
    if paragraph.is_empty() { Text::default() } else { Text::key(paragraph.join(" ")) }
}

/// A scenario's section of the menu: `# Group: basics`. Returns `None` if the line is missing or invalid.
pub fn group(text: &str) -> Option<ScenarioGroup> {
    let name = header_field(text, GROUP_PREFIX)?;
    ScenarioGroup::ALL.into_iter().find(|group| group.name() == name)
}

/// The result that a scenario shows, from its `# Conclusion:` line; empty if there is none.
pub fn conclusion(text: &str) -> Text {
    header_field(text, CONCLUSION_PREFIX).map(|line| Text::key(line.to_owned())).unwrap_or_default()
}

/// The value of a scenario's `# Start:` line: `boot`, a time, or the first words of a command.
pub fn start_field(text: &str) -> Option<&str> {
    header_field(text, START_PREFIX)
}

/// The scenario that follows `name` in the menu, as (name, title).
pub fn next_scenario(system: &dyn System, name: &str) -> Option<(String, Text)> {
    let in_group =
        |wanted| system.scenarios().iter().filter(move |(_, text)| group(text).unwrap_or_default() == wanted);
    let in_menu_order = ScenarioGroup::ALL.into_iter().flat_map(in_group);
    let (next, text) = in_menu_order.skip_while(|(other, _)| *other != name).nth(1)?;
    Some(((*next).to_owned(), title(text, next)))
}

fn subjects(text: &str) -> Vec<Subject> {
    let topics = topics(text);
    Subject::ALL.into_iter().filter(|subject| topics.iter().any(|topic| subject.includes(topic))).collect()
}

/// The symptoms that an operator would observe, for search: `# Symptoms: no leader; client hangs`.
pub fn symptoms(text: &str) -> Vec<Text> {
    header_list(text, SYMPTOMS_PREFIX)
}

/// The standard terms that a scenario illustrates, for search: `# Topics: CAP; quorum`.
pub fn topics(text: &str) -> Vec<Text> {
    header_list(text, TOPICS_PREFIX)
}

fn header_list(text: &str, prefix: &str) -> Vec<Text> {
    let lists = header(text).filter_map(|line| line.strip_prefix(prefix));
    lists.flat_map(|list| list.split(';')).map(|item| Text::key(item.trim())).collect()
}

/// The names of the options and seeded bugs that a scenario sets.
fn setting_names(text: &str) -> Vec<String> {
    let Ok(script) = Script::parse(text) else { return Vec::new() };
    script.options.into_iter().map(|(name, _)| name).chain(script.bugs).map(|name| name.text).collect()
}

/// A scenario's first comment line, or `fallback` if it has none.
pub fn title(text: &str, fallback: &str) -> Text {
    let first = text.lines().find_map(|line| line.strip_prefix('#'));
    first.map_or_else(|| Text::verbatim(fallback), |title| Text::key(title.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_caption_is_the_paragraph_after_the_title() {
        let text = "# A title\n#\n# What happens\n# in it.\n#\n# More.\n\nsystem x\n# no prose\n";
        assert_eq!((title(text, "x").as_str(), caption(text).as_str()), ("A title", "What happens in it."));
        assert_eq!(caption("# A title\n\nsystem x\n# a remark\n"), "");
        assert_eq!(symptoms("# A title\n#\n# Symptoms: no leader; client hangs\n"), ["no leader", "client hangs"]);
        let tagged = "# A title\n# What happens.\n# Topics: CAP; quorum\nsystem x\noption voters 3\nflaw no_sync\n";
        assert_eq!(caption(tagged), "What happens.");
        assert_eq!(topics(tagged), ["CAP", "quorum"]);
        assert_eq!(setting_names(tagged), ["voters", "no_sync"]);
    }

    #[test]
    fn header_fields_are_not_part_of_the_caption() {
        let text = "# A title\n# A description.\n# Group: bugs\n# Start: c2 lock\n# Conclusion: It broke.\n\
            # Topics: CAP; deduplication\nsystem x\n";
        assert_eq!((caption(text).as_str(), conclusion(text).as_str()), ("A description.", "It broke."));
        assert_eq!((group(text), start_field(text)), (Some(ScenarioGroup::Bugs), Some("c2 lock")));
        assert_eq!(subjects(text), [Subject::Partitions]);
    }
}
