//! Completes a draft: its machines and zones, what the files leave open, and the script.

use std::collections::BTreeSet;

use text::{Text, text};
use worker_api::deployment::{AssumedSize, Deployment};
use worker_api::import::{Import, ImportError, InputFile, SettingName};

use super::Draft;
use crate::input::Input;
use crate::servers::{self, Server, node, started_count};
use crate::setting::Setting;
use crate::zones::Zones;
use crate::{Cluster, HOSTS, ZONES, accounting, durability, file_name, printable, script};

impl Draft {
    /// Compares the number of servers with that of their containers, and adds what those say about machines and zones.
    /// Returns their number if it contradicts the settings.
    fn add_containers(&mut self) -> Option<usize> {
        let workloads = self.workloads.clone();
        let (started, count) = (started_count(&workloads), self.server_count);
        let replicas: Vec<&Setting> = workloads.iter().filter_map(|workload| workload.replicas.as_ref()).collect();
        if started == count {
            let effect = self.options.first().map(|(option, value, _)| format!("{option} {value}")).unwrap_or_default();
            replicas.into_iter().for_each(|replicas| self.mark_used(replicas, effect.clone()));
        } else if started > 1 || !replicas.is_empty() || workloads.iter().any(|workload| workload.is_numbered) {
            self.assume_size(text!(
                "The number of containers ({started}) differs from the number of servers in the settings ({count}), which is used"
            ));

            // Other servers may run elsewhere, but not under the name of one of these pods.
            for workload in workloads.iter().filter(|workload| workload.is_numbered) {
                let absent = format!("{}-{}", workload.name, workload.count);
                if self.servers.iter().any(|server| server.host.split('.').next() == Some(&absent)) {
                    self.conflicts.extend(workload.replicas.clone());
                }
            }
        } else {
            // The other servers have files of their own.
            return None;
        }
        if servers::add_containers(&mut self.servers, &workloads) {
            self.assume_about(
                HOSTS,
                text!("The containers of one Compose file, Docker network or Kubernetes node share a machine"),
            );
        }
        (started != count).then_some(started)
    }

    /// Whether more servers may share a machine than their addresses and containers show.
    fn may_share_machines(&self, input: &Input) -> bool {
        if started_count(&self.workloads) >= self.node_count && servers::is_placement_known(&self.workloads) {
            return false;
        }
        let lacks_address = self.servers.iter().any(|server| server.machine().is_none());
        let has_common_file = input.launches.windows(2).any(|pair| pair[0].place.file == pair[1].place.file);
        input.launches.iter().any(|launch| launch.has_own_network)
            || self.servers.iter().any(|server| server.host.contains(".svc"))
            || lacks_address && has_common_file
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
        self.assume_about(
            ZONES,
            match zones.assumption() {
                Some(assumption) => assumption,
                None => text!("The files give no zones or latencies, so all servers are on one local network"),
            },
        );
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

    fn deployment(&self, input: &Input, zones: &Zones, ignored: &[SettingName], files: &[InputFile]) -> Deployment {
        let located = |setting: &SettingName| {
            let file = printable(files.get(setting.file as usize).map_or("", |file| file_name(&file.name)));
            let line = if setting.line > 0 { format!(":{}", setting.line) } else { String::new() };
            format!("{} ({file}{line})", setting.name)
        };
        let size = self.options.first().filter(|_| !self.is_size_known);
        let mut nodes: Vec<_> = self.servers.iter().enumerate().map(|(index, server)| (node(index), server)).collect();
        nodes.extend(self.database.iter().map(|(name, server)| ((*name).to_owned(), server)));

        let all_located = |settings: &[Setting]| distinct(settings.iter().map(|setting| located(&setting.listed())));
        let skipped = accounting::not_understood([&input.not_understood[..], &self.skipped].concat(), input.product);
        let parts: Vec<Setting> = skipped.iter().map(|part| Setting::new(part.place, &part.name, "")).collect();
        let replacements = skipped.iter().flat_map(|part| part.replacements(input.product));

        let is_guessed = |index: &usize| zones.contains(index + 1) && !servers::has_zone_label(&self.servers[*index]);
        let unknown_hosts = if self.node_count > 1 && self.may_share_machines(input) { self.node_count } else { 0 };
        let is_in_order = self.file_order.is_sorted() && !self.file_order.contains(&None);
        let file_order = if is_in_order { &[][..] } else { &self.file_order };
        Deployment {
            guessed_zones: (0..self.node_count).filter(is_guessed).map(node).collect(),
            unknown_hosts: (0..unknown_hosts).map(node).collect(),
            file_order: file_order.iter().map(|index| index.map_or("-".to_owned(), node)).collect(),
            not_understood: all_located(&parts),
            give_instead: distinct(replacements.map(|command| (*command).to_owned())),
            conflicts: all_located(&self.conflicts),
            unsafe_durability: all_located(&durability::unsafe_settings(&self.settings, input)),
            misspelled: all_located(&self.misspelled),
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
            ..Deployment::default()
        }
    }

    /// Repeats a deployment in the list of assumptions.
    fn describe(&mut self, deployment: &Deployment) {
        let list = |items: &[String]| Text::list(items.iter().map(Text::verbatim));
        if (1..self.node_count).contains(&deployment.unknown_zones.len()) {
            self.assume_about(
                ZONES,
                text!("The files give no zone for {nodes}", nodes = list(&deployment.unknown_zones)),
            );
        }
        for group in &deployment.shared_hosts {
            self.assume_about(HOSTS, text!("{nodes} run on one machine, so they fail together", nodes = list(group)));
        }
        if !deployment.unknown_hosts.is_empty() {
            self.assume_about(HOSTS, text!("Nothing in the files keeps the servers on different machines"));
        }

        let product = Text::verbatim(self.model.product);
        for setting in deployment.refused.iter().map(Text::verbatim) {
            self.assume(text!("{product} would refuse to start because of {setting}"));
        }
        for setting in deployment.conflicts.iter().map(Text::verbatim) {
            self.assume(text!("The servers would not form the configured cluster because of {setting}"));
        }
        for setting in deployment.misspelled.iter().map(Text::verbatim) {
            self.assume(text!("{product} does not read {setting}, because it is misspelled"));
        }
        for setting in deployment.unsafe_durability.iter().map(Text::verbatim) {
            self.assume(text!("The simulation syncs every write to a disk, in spite of {setting}"));
        }
        if !deployment.not_understood.is_empty() {
            self.assume(text!(
                "This input was not understood, and may change the cluster: {parts}",
                parts = list(&deployment.not_understood)
            ));
        }
        self.assume(text!("Clients, their timeouts and the speed of disks are the simulator's defaults"));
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
        let started_servers = self.add_containers().unwrap_or(0) as u32;
        let zones = self.zones();
        let ignored = self.ignored(input);
        let deployment = Deployment { started_servers, ..self.deployment(input, &zones, &ignored, files) };
        self.describe(&deployment);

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
        Ok(Cluster {
            import,
            product: self.model.product,
            options,
            notes: self.notes,
            replaceable: self.replaceable,
            dynamic_file: self.dynamic_file,
        })
    }
}

/// Keeps the first of equal items.
fn distinct(items: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    items.into_iter().filter(|item| seen.insert(item.clone())).collect()
}
