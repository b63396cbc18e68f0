//! Finds a scenario that shows the same effect.

use engine::system::{self, System};
use text::Text;
use worker_api::why::Cause;

use super::experiment::Experiment;
use super::fact::{Fact, UNAVAILABLE_KEY};

/// The name and title of a scenario with the same seeded bug, the same violation, or no leader after the same kind of
/// fault.
pub fn related_scenario(system: &dyn System, experiment: &Experiment, decisive: &[&Cause]) -> Option<(String, Text)> {
    let (line, min_similarity) = match &experiment.fact {
        Fact::Property(name) => (format!("\nexpect {name} violated"), 0),
        Fact::Service if experiment.now.key == UNAVAILABLE_KEY => ("\nexpect no leader".to_owned(), 1),
        _ => return None,
    };
    let is_decisive = |name: &str| decisive.iter().any(|cause| cause.line.strip_prefix("flaw ") == Some(name));
    // How many of the decisive commands' verbs occur in a script.
    let similarity = |script: &str| {
        let verbs = decisive.iter().filter(|cause| cause.at.is_some()).filter_map(|cause| cause.line.split(' ').next());
        let verbs = verbs.filter(|verb| !engine::command::NodeSelector::looks_like_node(verb));
        verbs.filter(|verb| script.lines().any(|line| line.split(' ').next() == Some(verb))).count()
    };
    let scenarios = system.scenarios().iter();
    let found = match system.seeded_bugs().iter().find(|bug| is_decisive(bug.name)) {
        Some(bug) => scenarios.clone().find(|(name, _)| *name == bug.scenario),
        None => scenarios
            .rev()
            .filter(|(_, script)| script.contains(&line) && similarity(script) >= min_similarity)
            .max_by_key(|(_, script)| similarity(script)),
    };
    found.map(|(name, script)| ((*name).to_owned(), system::title(script, name)))
}
