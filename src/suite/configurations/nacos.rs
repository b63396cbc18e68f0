//! A Nacos server's `application.properties` and `cluster.conf`.

use std::collections::BTreeSet;

use catalogue::Nacos;
use text::text;
use worker_api::import::ImportError;

use crate::Reference;
use crate::detect::Document;
use crate::draft::{Draft, Model, USUAL_SIZE};
use crate::input::Input;
use crate::launch::{Kind, Launch};
use crate::processes::{Process, differing_list};
use crate::servers::{Server, started_count};
use crate::setting::Setting;
use crate::syntax::Source;

const COMMANDS: &str = "until elected\nrun 5s\nworkload c1 mixed every 2s\nrun 10s\n";
const CLUSTER_CONF: &str = "cluster.conf";
/// The name of an entry of `cluster.conf`. It is no valid key of a properties file.
const MEMBER: &str = "member list";

const STANDALONE: &str = "nacos.standalone";
const MEMBER_LIST: &str = "nacos.member.list";
const EMBEDDED_STORAGE: &str = "embeddedStorage";
const DATABASE_URL: &str = "db.url.0";
/// With these, Spring reads further properties.
const OTHER_SOURCES: [&str; 3] = ["spring.application.json", "spring.config.import", "spring.profiles.active"];
/// The usual ports of ZooKeeper, etcd and Consul. A list of addresses with one of them is no `cluster.conf`.
const OTHER_PORTS: [&str; 8] = [":2181", ":2888", ":2379", ":2380", ":8300", ":8301", ":8500", ":8501"];

/// In milliseconds (`DistroConstants`, `ClientConstants`).
const DURATIONS: [(&str, &str); 4] = [
    ("nacos.core.protocol.distro.data.sync.delayMs", "sync_delay"),
    ("nacos.core.protocol.distro.data.verify.intervalMs", "verify"),
    ("nacos.core.protocol.distro.data.load.retryDelayMs", "load_retry"),
    ("nacos.naming.client.expired.time", "client_expiry"),
];
const ELECTION_TIMEOUT: &str = "nacos.core.protocol.raft.data.election_timeout_ms";
/// `JRaftServer.init` raises a shorter election timeout to this.
const MIN_ELECTION_TIMEOUT_MS: u64 = 5_000;
/// The first that is set counts (`DatasourcePlatformUtil`).
const PLATFORMS: [&str; 2] = ["spring.sql.init.platform", "spring.datasource.platform"];

/// Whether a key is a server's. An application that uses Nacos has keys such as `nacos.config.server-addr`.
pub fn is_distinctive(key: &str) -> bool {
    let sections =
        ["cmdb", "console", "core", "inetutils", "istio", "member", "naming", "security", "server", "standalone"];
    let section = key.strip_prefix("nacos.").and_then(|rest| rest.split('.').next());
    section.is_some_and(|section| sections.contains(&section)) || key == DATABASE_URL
}

/// The entries of a `cluster.conf` with their lines (`EnvUtil.analyzeClusterConf`).
fn addresses(text: &str) -> impl Iterator<Item = (&str, usize)> {
    text.lines().zip(1..).flat_map(|(line, number)| {
        let entries = line.split('#').next().unwrap_or_default().split(',').map(str::trim);
        entries.filter(|entry| !entry.is_empty()).map(move |entry| (entry, number))
    })
}

fn is_address(entry: &str) -> bool {
    let address = entry.split('?').next().unwrap_or_default();
    let port = address.rsplit(']').next().and_then(|after_host| after_host.split_once(':')).map(|(_, port)| port);
    address.chars().all(|char| char.is_ascii_alphanumeric() || "._-:[]".contains(char))
        && address.contains(']') == address.starts_with('[')
        && port.is_none_or(|port| port.parse::<u16>().is_ok())
}

/// A file of another name counts if every entry has a port or is an IPv4 address.
pub fn is_cluster_conf(name: &str, text: &str) -> bool {
    let is_certain =
        |entry: &str| is_address(entry) && entry.contains(':') || entry.parse::<std::net::Ipv4Addr>().is_ok();
    let mut entries = addresses(text).peekable();
    let is_own = |entry: &str| is_certain(entry) && !OTHER_PORTS.iter().any(|port| entry.ends_with(port));
    name.contains(CLUSTER_CONF) || entries.peek().is_some() && entries.all(|(entry, _)| is_own(entry))
}

pub fn cluster_conf(source: &Source) -> Result<Vec<Setting>, ImportError> {
    let member = |(entry, line)| {
        let member = Setting::new(source.at(line, 1), MEMBER, entry);
        if is_address(entry) || member.is_placeholder() {
            Ok(member)
        } else {
            Err(member.place.error(text!("invalid address of a server"), text!("write one HOST:PORT per line")))
        }
    };
    addresses(&source.text).map(member).collect()
}

/// Nacos reads both files from one folder.
pub fn references(document: &Document) -> Vec<Reference> {
    let is_cluster_conf = document.settings.iter().any(|setting| setting.key == MEMBER);
    let is_properties = !is_cluster_conf && !document.settings.is_empty();
    let names = [("application.properties", is_cluster_conf), (CLUSTER_CONF, is_properties)];
    let is_launch = document.launches.iter().any(|launch| launch.kind == Kind::Command && launch.image.is_empty());
    names
        .into_iter()
        .filter(|(_, is_needed)| *is_needed || is_launch)
        .map(|(name, _)| Reference::beside(name))
        .collect()
}

/// The settings in the variables of the official image (`docker-startup.sh`), and in the flags of `startup.sh` or Java.
fn launch_settings(launch: &Launch) -> Vec<Setting> {
    let switch = |setting: &Setting, key: &str, value: &str| {
        let value = if setting.is_placeholder() { setting.value.clone() } else { (setting.value == value).to_string() };
        Setting { value, ..setting.with_key(key) }
    };
    let mut settings = launch.convert_environment(|variable| match variable.name.as_str() {
        "MODE" => vec![switch(variable, STANDALONE, "standalone")],
        "EMBEDDED_STORAGE" => vec![switch(variable, EMBEDDED_STORAGE, "embedded")],
        "MEMBER_LIST" => vec![variable.with_key(MEMBER_LIST)],
        "MYSQL_SERVICE_HOST" => vec![variable.with_key(DATABASE_URL)],
        "NACOS_SERVERS" if variable.is_placeholder() && !variable.value.contains(':') => Vec::new(),
        "NACOS_SERVERS" => {
            let entries = variable.value.split([' ', ',', '\n']).filter(|entry| !entry.is_empty());
            entries.map(|entry| Setting::new(variable.place, &variable.name, entry).with_key(MEMBER)).collect()
        }
        // Spring's relaxed binding.
        name if name.starts_with("NACOS_") || name.starts_with("SPRING_") => {
            vec![variable.with_key(&name.replace('_', "."))]
        }
        _ => Vec::new(),
    });
    settings.extend(launch.flags.iter().map(|flag| match flag.name.as_str() {
        "-m" => switch(flag, STANDALONE, "standalone"),
        "-p" => switch(flag, EMBEDDED_STORAGE, "embedded"),
        "-c" => flag.with_key(MEMBER_LIST),
        _ => flag.clone(),
    }));
    settings
}

pub fn import(input: &Input) -> Result<Draft, ImportError> {
    let mut settings: Vec<Setting> = input.all_documents().flat_map(|document| document.settings.clone()).collect();
    let mut has_variables = false;
    for setting in &mut settings {
        // Spring's `${NAME:default}`.
        let inner = setting.value.strip_prefix("${").and_then(|value| value.strip_suffix('}'));
        let Some((name, default)) =
            inner.map(|inner| inner.split_once(':').map_or((inner, None), |(name, default)| (name, Some(default))))
        else {
            continue;
        };
        let given = input.launches.iter().rev().find_map(|launch| launch.variable(name));
        has_variables |= given.is_none() && default.is_some();
        if let Some(value) = given.map(|variable| variable.value.as_str()).or(default) {
            setting.value = value.trim_matches('"').to_owned();
        }
    }
    let processes = processes(&settings, input);
    settings.extend(input.launches.iter().flat_map(launch_settings));
    let mut draft = Draft::new(Model::of::<Nacos>("Nacos", COMMANDS), settings);
    draft.workloads = input.workloads();
    draft.skipped.extend(differing_list(&processes, |setting| (setting.key == MEMBER).then(|| setting.value.clone())));
    draft.processes = processes;
    for key in OTHER_SOURCES {
        draft.all(key).iter().for_each(|setting| draft.mark_not_understood(setting));
    }

    let is_standalone = import_servers(&mut draft)?;
    let needs_file = |launch: &Launch| launch.kind == Kind::Command && launch.image.is_empty();
    if input.launches.iter().any(needs_file) && input.documents.is_empty() {
        draft.missing.push("application.properties".to_owned());
    }
    if has_variables {
        draft.assume(text!("Environment variables are assumed to be unset, so their defaults in the file apply"));
    }
    import_storage(&mut draft, is_standalone);
    if let Some(setting) = draft.get(ELECTION_TIMEOUT) {
        match setting.value.parse::<u64>() {
            Ok(millis) => {
                if millis < MIN_ELECTION_TIMEOUT_MS {
                    draft.assume(text!("Nacos raises an election timeout below 5 s to 5 s"));
                }
                draft.set_millis("election_timeout", millis.max(MIN_ELECTION_TIMEOUT_MS), &setting);
            }
            // Nacos falls back to the default.
            Err(_) => draft.skip_malformed(&setting),
        }
    }
    for (key, option) in DURATIONS {
        if let Some(setting) = draft.get(key) {
            let hint = || text!("write a number of milliseconds, without a unit");
            draft.set_millis(option, setting.value.parse().map_err(|_| setting.invalid(hint()))?, &setting);
        }
    }
    Ok(draft)
}

/// One process per file and per launch. `in_files` are the settings of all files, which a launch's properties override.
fn processes(in_files: &[Setting], input: &Input) -> Vec<Process> {
    let mut processes: Vec<Process> =
        input.launches.iter().map(|launch| Process::of_launch(launch, launch_settings(launch))).collect();
    let overridden: BTreeSet<String> =
        processes.iter().flat_map(|process| &process.settings).map(|setting| setting.key.clone()).collect();

    for file in in_files.chunk_by(|a, b| a.place.file == b.place.file) {
        let effective = file.iter().filter(|setting| setting.key == MEMBER || !overridden.contains(&setting.key));
        processes.push(Process::new(effective.cloned().collect(), false));
    }
    processes
}

/// Finds the servers like `LookupFactory` and `EnvUtil.readClusterConf`. Returns whether Nacos runs standalone.
fn import_servers(draft: &mut Draft) -> Result<bool, ImportError> {
    let noun = text!("servers");
    let standalone = draft.get(STANDALONE);
    if standalone.as_ref().map(Setting::boolean).transpose()? == Some(true) {
        draft.set_count("servers", 1, noun, standalone.as_ref());
        return Ok(true);
    }
    let mut members = draft.all(MEMBER);
    if members.is_empty()
        && let Some(list) = draft.get(MEMBER_LIST)
    {
        members = addresses(&list.value)
            .map(|(entry, _)| Setting::new(list.place, &list.name, entry).with_key(MEMBER_LIST))
            .collect();
    }
    if let Some(member) = members.iter().find(|member| !is_address(&member.value) && !member.is_placeholder()) {
        return Err(member.invalid(text!("write HOST:PORT for each server")));
    }
    let mut seen = BTreeSet::new();
    members.retain(|member| seen.insert(member.value.split('?').next().unwrap_or_default().to_owned()));
    let lookup = draft.get("nacos.core.member.lookup.type");
    let started = started_count(&draft.workloads);
    let count = if !members.is_empty() && lookup.is_none_or(|lookup| lookup.value != "address-server") {
        draft.servers = members.iter().map(|member| Server::at(&member.value)).collect();
        draft.set_count("servers", members.len(), noun, members.first())
    } else if started > 1 {
        draft.assume_size(text!("The containers are assumed to find each other, as with the peer-finder plugin"));
        draft.set_count("servers", started, noun, None)
    } else {
        draft.assume_usual_size("servers");
        draft.set_count("servers", USUAL_SIZE, noun, None)
    };
    standalone.iter().for_each(|mode| draft.mark_used(mode, format!("servers {count}")));
    Ok(false)
}

/// Chooses the storage like `DatasourceConfiguration`.
fn import_storage(draft: &mut Draft, is_standalone: bool) {
    let platform = PLATFORMS.into_iter().find_map(|key| draft.get(key));
    let embedded = draft.get(EMBEDDED_STORAGE).filter(|embedded| embedded.value == "true");
    match (platform, embedded) {
        (Some(platform), _) if platform.value.eq_ignore_ascii_case("derby") => {
            return draft.set("storage", "embedded", Some(&platform));
        }
        (Some(platform), _) => draft.set("storage", "mysql", Some(&platform)),
        (None, Some(embedded)) => return draft.set("storage", "embedded", Some(&embedded)),
        (None, None) if is_standalone => return,
        (None, None) => {
            draft.assume_about("storage", text!(
                "No database platform is given; a cluster then uses MySQL, unless it is started with -p embedded (option storage)"
            ));
            draft.set("storage", "mysql", None);
        }
    }
    draft.database = draft.all(DATABASE_URL).pop().map(|url| ("mysql", Server::at(&url.value)));
}
