//! A cluster under construction: its options, and the account of where they came from.

use std::collections::BTreeSet;

use sim::{InvalidSetting, OptionRange, OptionSpec, Protocol, Settings, Span};
use text::{Text, text};
use worker_api::import::{Import, ImportError, InputFile, UsedSetting};

use crate::setting::{Place, Setting};
use crate::zones::Zones;
use crate::{Cluster, script};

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
    pub server_count: usize,
    pub zones: Zones,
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
            zones: Zones::default(),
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
            return None;
        }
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
        self.server_count += count;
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

    fn note_if_limited(&mut self, source: &Setting, is_limited: bool, nearest: String) {
        if is_limited {
            let name = source.label();
            self.notes.push(text!("{name} is outside the simulated range, so {nearest} is used"));
        }
    }

    pub fn has_option(&self, option: &str) -> bool {
        self.model.options.iter().any(|spec| spec.name == option)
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

    pub fn finish(mut self, files: &[InputFile]) -> Result<Cluster, ImportError> {
        self.validate()?;
        self.assume(match self.zones.assumption() {
            Some(assumption) => assumption,
            None => text!("The files give no zones or latencies, so all servers are on one local network"),
        });
        self.assume(text!("Clients, their timeouts and the speed of disks are the simulator's defaults"));
        let mut ignored: Vec<_> =
            self.settings.iter().filter(|setting| !self.consumed.contains(&setting.key)).map(Setting::listed).collect();
        ignored.sort_by_key(|setting| (setting.file, setting.line));
        let mut seen = BTreeSet::new();
        ignored.retain(|setting| seen.insert((setting.file, setting.name.clone())));
        self.used.sort_by_key(|used| (used.setting.file, used.setting.line));
        let (product, count) = (Text::verbatim(self.model.product), self.server_count);
        let mut import = Import {
            title: if count == 1 {
                text!("{product} as configured, 1 server")
            } else {
                text!("{product} as configured, {count} servers")
            },
            used: self.used,
            ignored,
            assumptions: self.notes.iter().cloned().chain(self.assumptions).collect(),
            deployment: worker_api::deployment::Deployment::default(),
            script: String::new(),
            has_session_model: self.has_session_model,
        };
        let options: Vec<_> = self.options.into_iter().map(|(name, value, _)| (name, value)).collect();
        import.script = script::write(&import, files, &self.model, &options, &self.zones);
        Ok(Cluster { import, product: self.model.product, options, notes: self.notes, dynamic_file: self.dynamic_file })
    }
}

pub fn refusal(product: &str, place: Place, reason: Text) -> ImportError {
    place.error(reason, text!("{product} refuses to start with this configuration", product = Text::verbatim(product)))
}
