//! A cluster under construction: its options, and the account of where they came from.

mod finish;

use std::collections::BTreeSet;

use sim::{InvalidSetting, OptionRange, OptionSpec, Protocol, Settings, Span};
use text::{Text, text};
use worker_api::import::{ImportError, SettingName, UsedSetting};

use crate::accounting::{Part, Skipped};
use crate::processes::{self, Process};
use crate::servers::{Server, Workload};
use crate::setting::{Place, Setting};

/// The number of servers that is assumed if the files do not give it.
pub const USUAL_SIZE: usize = 3;

/// The simulated system that stands for a product. Unlike an `engine::system::System`, it links none of the simulation.
pub struct Model {
    pub product: &'static str,
    pub system: &'static str,
    /// The commands that follow the set-up in the script.
    pub commands: &'static str,
    options: &'static [OptionSpec],
    validate: fn(&Settings) -> Result<(), InvalidSetting>,
}

impl Model {
    pub fn of<P: Protocol>(product: &'static str, commands: &'static str) -> Model {
        Model { product, system: P::NAME, commands, options: P::OPTIONS, validate: P::validate }
    }
}

pub struct Draft {
    pub model: Model,
    /// In order of increasing precedence.
    settings: Vec<Setting>,
    /// Each option with its value, and the place that it came from.
    options: Vec<(&'static str, String, Option<Place>)>,
    used: Vec<UsedSetting>,
    /// The keys that are not listed as ignored.
    consumed: BTreeSet<String>,
    notes: Vec<Text>,
    assumptions: Vec<Text>,
    /// The number of servers in the title.
    server_count: usize,
    /// The number of those that are simulated.
    node_count: usize,
    is_size_known: bool,
    /// What the files say about n1, n2 and so on. It may have fewer or more entries than there are servers.
    pub servers: Vec<Server>,
    /// The containers that run the servers.
    pub workloads: Vec<Workload>,
    /// The name and address of another node that the servers depend on.
    pub database: Option<(&'static str, Server)>,
    /// The names of the files that are needed but were not given.
    pub missing: Vec<String>,
    /// The simulated settings whose value is a placeholder.
    placeholders: Vec<SettingName>,
    refused: Vec<SettingName>,
    /// The settings with which the servers would not form the configured cluster.
    pub conflicts: Vec<Setting>,
    /// The settings that the product ignores because of their spelling.
    pub misspelled: Vec<Setting>,
    /// The settings that may matter, but whose effect is not simulated.
    pub skipped: Vec<Skipped>,
    /// The settings by process, to find those on which the servers differ.
    pub processes: Vec<Process>,
    /// The indices of `servers` in the order of the files, with `None` for a listed agent that is not simulated. It may be
    /// empty if they are in that order.
    pub file_order: Vec<Option<usize>>,
    /// See [`crate::Cluster::replaceable`].
    replaceable: Vec<(&'static str, Text)>,
    pub dynamic_file: Option<u32>,
    pub has_session_model: bool,
}

impl Draft {
    pub fn new(model: Model, settings: Vec<Setting>) -> Draft {
        Draft {
            model,
            settings,
            options: Vec::new(),
            used: Vec::new(),
            consumed: BTreeSet::new(),
            notes: Vec::new(),
            assumptions: Vec::new(),
            server_count: 0,
            node_count: 0,
            is_size_known: true,
            servers: Vec::new(),
            workloads: Vec::new(),
            database: None,
            missing: Vec::new(),
            placeholders: Vec::new(),
            refused: Vec::new(),
            conflicts: Vec::new(),
            misspelled: Vec::new(),
            skipped: Vec::new(),
            processes: Vec::new(),
            file_order: Vec::new(),
            replaceable: Vec::new(),
            dynamic_file: None,
            has_session_model: false,
        }
    }

    /// Every setting with this key that has a value.
    pub fn all(&self, key: &str) -> Vec<Setting> {
        let matches = |setting: &&Setting| setting.key.eq_ignore_ascii_case(key) && !setting.value.is_empty();
        self.settings.iter().filter(matches).cloned().collect()
    }

    /// The setting that decides `key`, unless its value is a placeholder. Records an assumption if it is, or if it
    /// overrides another value.
    pub fn get(&mut self, key: &str) -> Option<Setting> {
        let mut all = self.all(key);
        let last = all.pop()?;
        let name = last.label();
        if last.is_placeholder() {
            self.assume(text!("The value of {name} is a placeholder, so the default is used"));
            self.placeholders.push(last.listed());
            return None;
        }
        self.skipped.extend(processes::differing_value(&self.processes, &last));
        if all.iter().any(|other| other.value != last.value) {
            self.assume(text!("{name} has several values; the last one applies to every server"));
        }
        Some(last)
    }

    pub fn assume(&mut self, assumption: Text) {
        if !self.assumptions.contains(&assumption) {
            self.assumptions.push(assumption);
        }
    }

    /// Records an assumption that no longer applies once the user gives `subject`; see [`crate::Cluster::replaceable`].
    pub fn assume_about(&mut self, subject: &'static str, assumption: Text) {
        self.replaceable.push((subject, assumption.clone()));
        self.assume(assumption);
    }

    /// Records that a setting may change the cluster in a way that is not simulated.
    pub fn mark_not_understood(&mut self, setting: &Setting) {
        self.skipped.push(Skipped::setting(setting, Part::Other));
    }

    /// Records that the files do not determine the number of servers, and what is assumed instead.
    pub fn assume_size(&mut self, assumption: Text) {
        self.is_size_known = false;
        // The first option of every model is its number of voters.
        self.assume_about(self.model.options[0].name, assumption);
    }

    pub fn assume_usual_size(&mut self, option: &'static str) {
        self.assume_size(text!("The files do not list the servers, so 3 are assumed (option {option})"));
    }

    /// Records that the product would not start with a setting, or without it, although the import goes on.
    pub fn mark_refused(&mut self, setting: &Setting) {
        self.refused.push(setting.listed());
    }

    /// For a product that refuses unknown names: marks the settings whose key is a misspelling of one of `keys`.
    pub fn refuse_misspelled<'a>(&mut self, settings: impl IntoIterator<Item = &'a Setting>, keys: &[&str]) {
        for setting in settings.into_iter().filter(|setting| !keys.contains(&setting.key.as_str())) {
            if worker_api::closest(&setting.key, keys.iter().copied()).is_some() {
                self.mark_refused(setting);
            }
        }
    }

    /// Notes that a setting is skipped because it is not a number.
    pub fn skip_malformed(&mut self, setting: &Setting) {
        self.consumed.insert(setting.key.clone());
        self.notes.push(text!(
            "The value of {key} on line {line} is not a plain number, so it is ignored",
            key = setting.label(),
            line = setting.place.line
        ));
    }

    /// Lists a setting as used. `effect` is in the words of the script, and replaces an earlier one.
    pub fn mark_used(&mut self, setting: &Setting, effect: String) {
        self.consumed.insert(setting.key.clone());
        let setting = setting.listed();
        self.used.retain(|used| used.setting != setting);
        self.used.push(UsedSetting { setting, effect });
    }

    /// Sets an option to a value that is in its range.
    pub fn set(&mut self, option: &'static str, value: impl ToString, source: Option<&Setting>) {
        let value = value.to_string();
        if let Some(source) = source {
            self.mark_used(source, format!("{option} {value}"));
        }
        self.options.retain(|(name, ..)| *name != option);
        self.options.push((option, value, source.map(|source| source.place)));
    }

    pub fn set_switch(&mut self, option: &'static str, is_on: bool, source: &Setting) {
        self.set(option, if is_on { "on" } else { "off" }, Some(source));
    }

    /// Sets a number of nodes, and returns it as far as it can be simulated.
    pub fn set_count(&mut self, option: &'static str, count: usize, noun: Text, source: Option<&Setting>) -> usize {
        let max = self.range(option).1 as usize;
        if count > max {
            self.notes.push(text!("The file has {count} {noun}; the simulation is limited to {max}"));
        }
        self.server_count = self.server_count.saturating_add(count);
        self.node_count += count.min(max);
        self.set(option, count.min(max), source);
        count.min(max)
    }

    /// Sets a number to the nearest value that can be simulated.
    pub fn set_number(&mut self, option: &'static str, number: u64, source: &Setting) {
        let (from, to) = self.range(option);
        let nearest = number.clamp(from, to);
        self.note_if_limited(source, number != nearest, nearest.to_string());
        self.set(option, nearest, Some(source));
    }

    /// Sets a duration to the nearest value that can be simulated.
    pub fn set_millis(&mut self, option: &'static str, millis: u64, source: &Setting) {
        let (from, to) = self.range(option);
        let nearest = millis.clamp(from.div_ceil(1_000), to / 1_000);
        self.note_if_limited(source, millis != nearest, Span::millis(nearest).to_string());
        self.set(option, format!("{nearest}ms"), Some(source));
    }

    pub fn note_if_limited(&mut self, source: &Setting, is_limited: bool, nearest: String) {
        if is_limited {
            let name = source.label();
            self.notes.push(text!("{name} is outside the simulated range, so {nearest} is used"));
        }
    }

    pub fn has_option(&self, option: &str) -> bool {
        self.model.options.iter().any(|spec| spec.name == option)
    }

    /// The default of a duration.
    pub fn default_millis(&self, option: &str) -> u64 {
        Settings::defaults(self.model.options).span(option).0 / 1_000
    }

    /// The bounds of a number, or of a duration in microseconds.
    pub fn range(&self, option: &str) -> (u64, u64) {
        match self.model.options.iter().find(|spec| spec.name == option).map(|spec| &spec.range) {
            Some(OptionRange::Number { from, to }) => (*from, *to),
            Some(OptionRange::Span { from, to }) => (from.0, to.0),
            _ => (0, u64::MAX),
        }
    }

    /// The error for a configuration that the product rejects. `reason` is in the product's own words.
    pub fn refusal(&self, place: Place, reason: impl ToString) -> ImportError {
        refusal(self.model.product, place, Text::verbatim(reason.to_string()))
    }

    fn validate(&self) -> Result<(), ImportError> {
        let mut settings = Settings::defaults(self.model.options);
        let set_all = self.model.options.iter().try_for_each(|spec| {
            let option = self.options.iter().find(|(name, ..)| *name == spec.name);
            option.map_or(Ok(()), |(_, value, _)| settings.set(spec, value))
        });
        set_all.and_then(|()| (self.model.validate)(&settings)).map_err(|InvalidSetting { option, reason }| {
            // An option that the files leave at its default conflicts with a duration that they set.
            let own = self.options.iter().find(|(name, ..)| *name == option);
            let other = self.options.iter().find(|(_, value, _)| value.ends_with("ms"));
            refusal(self.model.product, own.or(other).and_then(|(.., place)| *place).unwrap_or_default(), reason)
        })
    }
}

pub fn refusal(product: &str, place: Place, reason: Text) -> ImportError {
    place.error(reason, text!("{product} refuses to start with this configuration", product = Text::verbatim(product)))
}
