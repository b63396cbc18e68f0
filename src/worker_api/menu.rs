//! The menu of systems and scenarios.

use serde::{Deserialize, Serialize};
use text::Text;

/// A system's entry in the menu.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SystemInfo {
    pub name: String,
    pub title: Text,
    pub summary: Text,
    pub scenarios: Vec<ScenarioInfo>,
    /// The seeded bugs, as (name, title).
    pub bugs: Vec<(String, Text)>,
    /// Terms with a one-sentence definition each.
    pub glossary: Vec<(Text, Text)>,
    pub vocabulary: Vocabulary,
}

/// The system-specific words that a script can use, each with a description.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vocabulary {
    /// The inputs of the nodes' action menus, as script lines: `c1 put x 1`.
    pub actions: Vec<(String, Text)>,
    /// Every client and operator command: an example line and a description.
    pub commands: Vec<(String, Text)>,
    /// The milestones that `until` can wait for.
    pub milestones: Vec<(String, Text)>,
    pub properties: Vec<(String, Text)>,
    /// Each as `NAME DEFAULT`: first the system's own options, then the network options.
    pub options: Vec<(String, Text)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScenarioInfo {
    pub name: String,
    pub title: Text,
    /// A description in a sentence or two; empty if the file has none.
    pub caption: Text,
    /// How the problem appears to an operator.
    pub symptoms: Vec<Text>,
    /// Standard terms under which it is found.
    pub topics: Vec<Text>,
    /// The names of the options and seeded bugs that its script sets.
    pub settings: Vec<String>,
    /// Further words for search; the engine leaves this empty.
    pub search_terms: Vec<String>,
}
