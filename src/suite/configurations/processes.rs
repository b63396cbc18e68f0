//! Compares the settings of a cluster's processes. The simulation gives all servers the same ones.

use std::collections::BTreeSet;

use crate::accounting::{Part, Skipped};
use crate::launch::Launch;
use crate::setting::{Place, Setting};

/// The settings of one process, or of a file that cannot be attributed to one.
#[derive(Clone, Default)]
pub struct Process {
    pub place: Place,
    /// In order of increasing precedence.
    pub settings: Vec<Setting>,
    /// Whether these are all settings of a server, so that any other has its default.
    pub is_whole: bool,
    /// Whether several containers have these settings.
    pub is_replicated: bool,
}

impl Process {
    pub fn new(settings: Vec<Setting>, is_whole: bool) -> Process {
        let place = settings.last().map(|setting| setting.place).unwrap_or_default();
        Process { place, settings, is_whole, is_replicated: false }
    }

    pub fn of_launch(launch: &Launch, settings: Vec<Setting>) -> Process {
        let is_replicated = launch.workload.as_ref().is_some_and(|workload| workload.count > 1);
        Process { place: launch.place, settings, is_whole: launch.is_started(), is_replicated }
    }

    /// The setting that decides `key`.
    pub fn get(&self, key: &str) -> Option<&Setting> {
        self.settings.iter().rfind(|setting| setting.key.eq_ignore_ascii_case(key) && !setting.value.is_empty())
    }

    /// Like [`Process::get`], unless the value is a placeholder.
    pub fn known(&self, key: &str) -> Option<&Setting> {
        self.get(key).filter(|setting| !setting.is_placeholder())
    }
}

/// Reports `used` if a process has another value for it, or keeps the default.
pub fn differing_value(processes: &[Process], used: &Setting) -> Option<Skipped> {
    let is_shared = !processes.iter().any(|process| process.is_whole && process.get(&used.key).is_some());
    let differs = |process: &Process| match process.get(&used.key) {
        Some(own) => own.value != used.value,
        None => process.is_whole && !is_shared,
    };
    processes.iter().any(differs).then(|| differing(used.place, &used.name))
}

/// Reports a process whose list of servers is not that of the others. `entry` converts the settings that are part of it.
pub fn differing_list(processes: &[Process], entry: impl Fn(&Setting) -> Option<String>) -> Option<Skipped> {
    let list = |process: &Process| process.settings.iter().filter_map(&entry).collect::<BTreeSet<_>>();
    let first = processes.iter().map(list).find(|list| !list.is_empty())?;
    let is_shared = processes.iter().all(|process| !process.is_whole || list(process).is_empty());

    let other = processes.iter().find(|process| {
        let own = list(process);
        own != first && (!own.is_empty() || process.is_whole && !is_shared)
    })?;
    Some(differing(other.place, "member list"))
}

pub fn differing(place: Place, name: &str) -> Skipped {
    Skipped::new(place, &format!("differing {name}"), Part::Other)
}

/// A setting that must identify one server, but that several have.
pub fn repeated_identity(processes: &[Process], key: &str) -> Option<Setting> {
    let mut seen = BTreeSet::new();
    processes.iter().filter(|process| process.is_whole).find_map(|process| {
        process.known(key).filter(|setting| process.is_replicated || !seen.insert(&setting.value)).cloned()
    })
}
