//! The menu of systems and scenarios.

use serde::{Deserialize, Serialize};
use text::Text;

/// The scenario name that opens an empty, running cluster of any system.
pub const NEW_CLUSTER: &str = "new";
/// The name of a scenario that has its own tile in the gallery, and plays on without end like a system's opening.
pub const PLAYGROUND: &str = "playground";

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

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
    pub group: ScenarioGroup,
    pub subjects: Vec<Subject>,
    /// Its rank among the few scenarios of all systems that are recommended first; the engine leaves this empty.
    pub featured: Option<u8>,
}

/// The sections of a system's scenarios, in the order for learning.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ScenarioGroup {
    Start,
    Basics,
    #[default]
    Failures,
    Operations,
    /// Seeded and historical bugs.
    Bugs,
}

impl ScenarioGroup {
    pub const ALL: [ScenarioGroup; 5] = [
        ScenarioGroup::Start,
        ScenarioGroup::Basics,
        ScenarioGroup::Failures,
        ScenarioGroup::Operations,
        ScenarioGroup::Bugs,
    ];

    /// The word after `# Group:` in a scenario's header.
    pub fn name(self) -> &'static str {
        match self {
            ScenarioGroup::Start => "start",
            ScenarioGroup::Basics => "basics",
            ScenarioGroup::Failures => "failures",
            ScenarioGroup::Operations => "operations",
            ScenarioGroup::Bugs => "bugs",
        }
    }
}

/// A broad topic that gathers scenarios across systems.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Subject {
    Replicas,
    LeaderElection,
    Partitions,
    Locks,
    Transactions,
    FailureDetection,
    ServiceDiscovery,
    LoadBalancing,
}

impl Subject {
    pub const ALL: [Subject; 8] = [
        Subject::Replicas,
        Subject::LeaderElection,
        Subject::Partitions,
        Subject::Locks,
        Subject::Transactions,
        Subject::FailureDetection,
        Subject::ServiceDiscovery,
        Subject::LoadBalancing,
    ];

    /// Whether an English term from a scenario's `# Topics:` line belongs to this subject.
    pub fn includes(self, topic: &str) -> bool {
        let keywords: &[&str] = match self {
            Subject::Replicas => &[
                " replication",
                "replication lag",
                "read replica",
                "durability",
                "atomic broadcast",
                "snapshot",
                "log matching",
            ],
            Subject::LeaderElection => &["election", "PreVote", "leader latch", "leadership transfer"],
            Subject::Partitions => &["partition", "CAP", "split brain"],
            Subject::Locks => &["distributed lock", "mutex", "fencing token", "deadlock"],
            Subject::Transactions => &["distributed transaction", "2PC"],
            Subject::FailureDetection => &["failure detection", "gossip", "health check"],
            Subject::ServiceDiscovery => &["service discovery", "service registry"],
            Subject::LoadBalancing => &["load balancing", "retry storm", "hashing"],
        };
        keywords.iter().any(|keyword| topic.contains(keyword))
    }
}
