//! A cluster under construction: its options, and the account of where they came from.

use std::collections::BTreeSet;

use sim::{InvalidSetting, OptionRange, OptionSpec, Protocol, Settings, Span};
use text::{Text, text};
use worker_api::deployment::{AssumedSize, Deployment};
use worker_api::import::{Import, ImportError, InputFile, SettingName, UsedSetting};

use crate::input::Input;
use crate::servers::{self, Server, Workload, node, started_count};
use crate::setting::{Place, Setting};
use crate::zones::Zones;
use crate::{Cluster, file_name, printable, script};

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

    /// Records that the files do not determine the number of servers, and what is assumed instead.
    pub fn assume_size(&mut self, assumption: Text) {
        self.is_size_known = false;
        self.assume(assumption);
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

    /// Compares the number of servers with that of their containers, and adds what those say about machines and zones.
    fn add_containers(&mut self) {
        let workloads = std::mem::take(&mut self.workloads);
        let (started, count) = (started_count(&workloads), self.server_count);
        let replicas: Vec<&Setting> = workloads.iter().filter_map(|workload| workload.replicas.as_ref()).collect();
        if started == count {
            let effect = self.options.first().map(|(option, value, _)| format!("{option} {value}")).unwrap_or_default();
            replicas.into_iter().for_each(|replicas| self.mark_used(replicas, effect.clone()));
        } else if started > 1 || !replicas.is_empty() || workloads.iter().any(|workload| workload.is_numbered) {
            self.assume_size(text!(
                "The number of containers ({started}) differs from the number of servers in the settings ({count}), which is used"
            ));
        } else {
            // The other servers have files of their own.
            return;
        }
        if servers::add_containers(&mut self.servers, &workloads) {
            self.assume(text!("The containers of one Compose file, Docker network or Kubernetes node share a machine"));
        } else if count > 1 && workloads.iter().any(|workload| workload.may_share_machine) {
            self.assume(text!(
                "The pods are assumed to run on different machines, although no anti-affinity rule requires it"
            ));
        }
    }

    fn zones(&mut self) -> Zones {
        let names = servers::zones(&self.servers);
        let labels = self.servers.iter().zip(&names).filter_map(|(server, name)| server.zone.clone().zip(name.clone()));
        let labels: Vec<_> = labels.collect();
        labels.iter().for_each(|(label, name)| self.mark_used(label, format!("zone {name}")));
        let origin = if labels.is_empty() {
            text!("Zones are taken from the servers' names")
        } else {
            text!("Zones are taken from the servers' labels")
        };
        let zones = Zones::new(&names, origin);
        self.assume(match zones.assumption() {
            Some(assumption) => assumption,
            None => text!("The files give no zones or latencies, so all servers are on one local network"),
        });
        zones
    }

    /// The settings that are neither used nor noted, once per file and name.
    fn ignored(&self, input: &Input) -> Vec<SettingName> {
        let unused = self.settings.iter().filter(|setting| !self.consumed.contains(&setting.key));
        let mut ignored: Vec<_> = unused.map(Setting::listed).collect();
        let used: BTreeSet<_> = self.used.iter().map(|used| (used.setting.file, &used.setting.name)).collect();
        for launch in &input.launches {
            let replicas = launch.workload.iter().flat_map(|workload| &workload.replicas);
            let fields = launch.unread.iter().chain(replicas).map(Setting::listed);
            ignored.extend(fields.filter(|field| !used.contains(&(field.file, &field.name))));
        }
        ignored.retain(|setting| self.used.iter().all(|used| used.setting != *setting));
        ignored.sort_by_key(|setting| (setting.file, setting.line));
        let mut seen = BTreeSet::new();
        ignored.retain(|setting| seen.insert((setting.file, setting.name.clone())));
        ignored
    }

    fn deployment(&self, zones: &Zones, ignored: &[SettingName], files: &[InputFile]) -> Deployment {
        let located = |setting: &SettingName| {
            let file = printable(files.get(setting.file as usize).map_or("", |file| file_name(&file.name)));
            let line = if setting.line > 0 { format!(":{}", setting.line) } else { String::new() };
            format!("{} ({file}{line})", setting.name)
        };
        let size = self.options.first().filter(|_| !self.is_size_known);
        let mut nodes: Vec<_> = self.servers.iter().enumerate().map(|(index, server)| (node(index), server)).collect();
        nodes.extend(self.database.iter().map(|(name, server)| ((*name).to_owned(), server)));
        Deployment {
            unknown_size: size.map(|(option, count, _)| AssumedSize {
                option: (*option).to_owned(),
                count: count.parse().unwrap_or(0),
            }),
            unknown_zones: (0..self.node_count).filter(|index| !zones.contains(index + 1)).map(node).collect(),
            omitted_servers: u32::try_from(self.server_count - self.node_count).unwrap_or(u32::MAX),
            names: servers::names(&self.servers),
            shared_hosts: servers::shared_hosts(&nodes),
            missing: distinct(self.missing.iter().cloned().chain(self.placeholders.iter().map(located))),
            refused: distinct(self.refused.iter().map(located)),
            ignored: distinct(ignored.iter().map(|setting| setting.name.clone())),
        }
    }

    pub fn finish(mut self, input: &Input, files: &[InputFile]) -> Result<Cluster, ImportError> {
        self.validate()?;
        input.assumptions.iter().for_each(|assumption| self.assume(assumption.clone()));
        for launch in &input.launches {
            launch.followed.iter().for_each(|setting| self.mark_used(setting, setting.value.clone()));
            self.missing.extend(launch.missing.iter().cloned());
        }
        for name in distinct(self.missing.clone()) {
            self.assume(text!("{name} was not given, so its settings are missing", name = Text::verbatim(name)));
        }
        self.servers.resize(self.node_count, Server::default());
        self.add_containers();
        let zones = self.zones();
        let ignored = self.ignored(input);
        let deployment = self.deployment(&zones, &ignored, files);
        let nodes = |nodes: &[String]| Text::list(nodes.iter().map(Text::verbatim));
        if (1..self.node_count).contains(&deployment.unknown_zones.len()) {
            self.assume(text!("The files give no zone for {nodes}", nodes = nodes(&deployment.unknown_zones)));
        }
        for group in &deployment.shared_hosts {
            self.assume(text!("{nodes} run on one machine, so they fail together", nodes = nodes(group)));
        }
        for setting in &deployment.refused {
            let (product, setting) = (Text::verbatim(self.model.product), Text::verbatim(setting));
            self.assume(text!("{product} would refuse to start because of {setting}"));
        }
        self.assume(text!("Clients, their timeouts and the speed of disks are the simulator's defaults"));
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
            deployment,
            script: String::new(),
            has_session_model: self.has_session_model,
        };
        let options: Vec<_> = self.options.into_iter().map(|(name, value, _)| (name, value)).collect();
        import.script = script::write(&import, files, &self.model, &options, &zones);
        Ok(Cluster { import, product: self.model.product, options, notes: self.notes, dynamic_file: self.dynamic_file })
    }
}

/// Keeps the first of equal items.
fn distinct(items: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    items.into_iter().filter(|item| seen.insert(item.clone())).collect()
}

pub fn refusal(product: &str, place: Place, reason: Text) -> ImportError {
    place.error(reason, text!("{product} refuses to start with this configuration", product = Text::verbatim(product)))
}
