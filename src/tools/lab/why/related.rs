//! Finds a scenario that shows the same effect.

use engine::command::NodeSelector;
use engine::system::{self, System};
use text::Text;
use worker_api::why::Cause;

use super::experiment::Experiment;
use super::fact::{Fact, UNAVAILABLE_KEY};

/// The name and title of a scenario with the same seeded bug, the same violation, or no leader after the same kinds of
/// commands.
pub fn related_scenario(system: &dyn System, experiment: &Experiment, decisive: &[&Cause]) -> Option<(String, Text)> {
    let (line, symptom, min_similarity) = match &experiment.fact {
        Fact::Property(name) => (format!("\nexpect {name} violated"), None, 0),
        Fact::Service if experiment.now.key == UNAVAILABLE_KEY => {
            ("\nexpect no leader".to_owned(), Some("no leader"), 1)
        }
        _ => return None,
    };
    let has_symptom = |script: &str| system::symptoms(script).iter().any(|text| Some(text.as_str()) == symptom);
    let is_decisive = |name: &str| decisive.iter().any(|cause| cause.line.strip_prefix("flaw ") == Some(name));
    // How many of the decisive commands occur in a script.
    let similarity = |script: &str| {
        let commands = decisive.iter().filter(|cause| cause.at.is_some()).map(|cause| command_name(&cause.line));
        commands.filter(|command| script.lines().any(|line| command_name(line) == *command)).count()
    };
    let scenarios = system.scenarios().iter();
    let found = match system.seeded_bugs().iter().find(|bug| is_decisive(bug.name)) {
        Some(bug) => scenarios.clone().find(|(name, _)| *name == bug.scenario),
        None => scenarios
            .rev()
            .filter(|(_, script)| {
                (script.contains(&line) || has_symptom(script)) && similarity(script) >= min_similarity
            })
            .max_by_key(|(_, script)| (similarity(script), script.contains(&line))),
    };
    found.map(|(name, script)| ((*name).to_owned(), system::title(script, name)))
}

/// A fault's verb, such as `crash`, or the first two words of a node's input, such as `member add`.
fn command_name(line: &str) -> Vec<&str> {
    let mut words = line.split(' ');
    match words.next() {
        Some(node) if NodeSelector::looks_like_node(node) => words.take(2).collect(),
        verb => verb.into_iter().collect(),
    }
}
