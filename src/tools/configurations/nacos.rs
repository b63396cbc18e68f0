//! A Nacos server's `application.properties` and `cluster.conf`.

use catalogue::Nacos;
use text::text;
use worker_api::import::ImportError;

use crate::Reference;
use crate::detect::Document;
use crate::draft::{Draft, Model, USUAL_SIZE};
use crate::setting::Setting;
use crate::syntax::Source;
use crate::zones::{Zones, host};

const COMMANDS: &str = "until elected\nrun 5s\nworkload c1 mixed every 2s\nrun 10s\n";
const CLUSTER_CONF: &str = "cluster.conf";
/// The name of an entry of `cluster.conf`. It is no valid key of a properties file.
const MEMBER: &str = "member list";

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
    section.is_some_and(|section| sections.contains(&section)) || key == "db.url.0"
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
        && port.is_none_or(|port| port.parse::<u16>().is_ok())
}

/// A file of another name counts if every entry has a port or is an IPv4 address.
pub fn is_cluster_conf(name: &str, text: &str) -> bool {
    let is_certain =
        |entry: &str| is_address(entry) && entry.contains(':') || entry.parse::<std::net::Ipv4Addr>().is_ok();
    let mut entries = addresses(text).peekable();
    name.contains(CLUSTER_CONF) || entries.peek().is_some() && entries.all(|(entry, _)| is_certain(entry))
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
    let path = if is_cluster_conf { "./application.properties" } else { "./cluster.conf" }.to_owned();
    vec![Reference { path, line: 0, is_required: false }]
}

pub fn import(documents: Vec<Document>) -> Result<Draft, ImportError> {
    let mut settings: Vec<Setting> = documents.into_iter().flat_map(|document| document.settings).collect();
    let mut has_variables = false;
    for setting in &mut settings {
        // Spring's `${NAME:default}`.
        let inner = setting.value.strip_prefix("${").and_then(|value| value.strip_suffix('}'));
        if let Some((_, default)) = inner.and_then(|inner| inner.split_once(':')) {
            setting.value = default.trim_matches('"').to_owned();
            has_variables = true;
        }
    }
    let mut draft = Draft::new(Model::of::<Nacos>("Nacos", COMMANDS), settings);
    let is_standalone = import_servers(&mut draft)?;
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

/// Finds the servers like `LookupFactory` and `EnvUtil.readClusterConf`. Returns whether Nacos runs standalone.
fn import_servers(draft: &mut Draft) -> Result<bool, ImportError> {
    let noun = text!("servers");
    if let Some(standalone) = draft.get("nacos.standalone")
        && standalone.boolean()?
    {
        draft.set_count("servers", 1, noun, Some(&standalone));
        return Ok(true);
    }
    let mut members = draft.all(MEMBER);
    if members.is_empty()
        && let Some(list) = draft.get("nacos.member.list")
    {
        let member = |(entry, _): (&str, usize)| Setting::new(list.place, &list.name, entry);
        members = addresses(&list.value).take(100).map(member).collect();
    }
    let mut seen = std::collections::BTreeSet::new();
    members.retain(|member| seen.insert(member.value.split('?').next().unwrap_or_default().to_owned()));
    let uses_address_server =
        draft.get("nacos.core.member.lookup.type").is_some_and(|lookup| lookup.value == "address-server");
    if members.is_empty() || uses_address_server {
        draft
            .assume(text!("The files do not list the servers, so 3 are assumed (option {option})", option = "servers"));
        draft.set_count("servers", USUAL_SIZE, noun, None);
    } else {
        let count = draft.set_count("servers", members.len(), noun, members.first());
        draft.zones = Zones::from_hosts(members[..count].iter().map(|member| host(&member.value))).unwrap_or_default();
    }
    Ok(false)
}

/// Chooses the storage like `DatasourceConfiguration`.
fn import_storage(draft: &mut Draft, is_standalone: bool) {
    match PLATFORMS.into_iter().find_map(|key| draft.get(key)) {
        Some(platform) if platform.value.eq_ignore_ascii_case("derby") => {
            draft.set("storage", "embedded", Some(&platform))
        }
        Some(platform) => draft.set("storage", "mysql", Some(&platform)),
        None if is_standalone => {}
        None => {
            draft.assume(text!(
                "No database platform is given; a cluster then uses MySQL, unless it is started with -p embedded (option storage)"
            ));
            draft.set("storage", "mysql", None);
        }
    }
}
