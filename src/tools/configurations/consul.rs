//! A Consul agent's configuration, as `agent/config/builder.go` merges and validates it.

use catalogue::Consul;
use engine::system::is_zone_name;
use text::text;
use worker_api::import::ImportError;

use crate::detect::Document;
use crate::draft::{Draft, Model, USUAL_SIZE};
use crate::setting::{Setting, is_plausible_name};
use crate::syntax::tree::Node;
use crate::zones::{Zones, host, zone_in_host};

const COMMANDS: &str = "until elected\nrun 1s\nworkload c1 writes every 2s\nrun 10s\n";

/// The blocks that contain a setting that is modelled.
const SECTIONS: [&str; 4] = ["autopilot", "limits", "node_meta", "performance"];
const DURATIONS: [(&str, &str); 2] = [
    ("autopilot.server_stabilization_time", "server_stabilization_time"),
    ("limits.rpc_client_timeout", "request_timeout"),
];
/// The keys of `node_meta` that commonly hold the zone.
const ZONE_TAGS: [&str; 5] = ["zone", "az", "availability_zone", "availability-zone", "rack"];

pub fn is_distinctive(key: &str) -> bool {
    const KEYS: &str = "autopilot bootstrap_expect client_addr data_dir datacenter encrypt leave_on_terminate node_meta \
        node_name performance primary_datacenter raft_multiplier raft_prevote_disabled retry_join server start_join ui_config";
    KEYS.split(' ').any(|known| known == key)
}

/// Nomad shares many keys, but its `server` and `client` are blocks.
pub fn is_agent_config(root: &Node) -> bool {
    let is_block = |key| root.get(key).is_some_and(|node| node.items().iter().any(|item| !item.entries().is_empty()));
    let is_own =
        |key: &str, node: &Node| is_distinctive(key) && (key != "server" || ["true", "false"].contains(&node.text()));
    root.entries().iter().any(|(key, node)| is_own(key, node)) && !is_block("server") && !is_block("client")
}

pub fn settings(root: &Node) -> Vec<Setting> {
    root.settings(&SECTIONS)
}

pub fn import(documents: Vec<Document>) -> Result<Draft, ImportError> {
    let says = |document: &Document, is_server: bool| {
        document.settings.iter().any(|setting| setting.key == "server" && setting.boolean() == Ok(is_server))
    };
    let has_server = documents.iter().any(|document| says(document, true));
    let mut settings = Vec::new();
    for document in &documents {
        let is_client = has_server && says(document, false);
        settings.extend(
            document.settings.iter().map(|setting| if is_client { setting.overridden() } else { setting.clone() }),
        );
    }
    let mut draft = Draft::new(Model::of::<Consul>("Consul", COMMANDS), settings);
    let is_server = import_servers(&mut draft)?;
    if let Some(setting) = draft.get("performance.raft_multiplier") {
        let multiplier = setting.integer()?;
        if !(1..=10).contains(&multiplier) {
            let reason = format!("performance.raft_multiplier cannot be {multiplier}. Must be between 1 and 10");
            return Err(draft.refusal(setting.place, reason));
        }
        draft.set("raft_multiplier", multiplier, Some(&setting));
    } else {
        draft.assume(text!("performance.raft_multiplier is not given, so it is Consul's default of 5"));
    }
    for (key, option) in DURATIONS {
        if let Some(setting) = draft.get(key) {
            draft.set_millis(option, setting.duration()?.0 / 1_000, &setting);
        }
    }
    if let Some(setting) = draft.get("autopilot.cleanup_dead_servers") {
        draft.set_switch("cleanup_dead_servers", setting.boolean()?, &setting);
    }
    if let Some(setting) = draft.get("autopilot.min_quorum") {
        let hint = || text!("write a number that is not negative");
        draft.set_number("min_quorum", setting.value.parse().map_err(|_| setting.invalid(hint()))?, &setting);
    }
    if let Some(setting) = draft.get("raft_prevote_disabled") {
        draft.set_switch("pre_vote", !setting.boolean()?, &setting);
    }
    if let Some(setting) = draft.get("leave_on_terminate") {
        // The other kind of agent keeps its default: clients leave, and servers do not.
        let agents = match (is_server, setting.boolean()?) {
            (true, true) => "on",
            (false, false) => "off",
            _ => "clients",
        };
        draft.set("leave_on_terminate", agents, Some(&setting));
    }
    Ok(draft)
}

/// Sets the number of servers and their zones. Returns whether the files are those of a server.
fn import_servers(draft: &mut Draft) -> Result<bool, ImportError> {
    let (server, bootstrap, expect) = (draft.get("server"), draft.get("bootstrap"), draft.get("bootstrap_expect"));
    let is_server = server.as_ref().map(Setting::boolean).transpose()?;
    let is_bootstrap = bootstrap.as_ref().map(Setting::boolean).transpose()? == Some(true);
    let expected = expect.as_ref().map(Setting::integer).transpose()?.unwrap_or(0);
    let place = expect
        .as_ref()
        .filter(|_| expected != 0)
        .or(bootstrap.as_ref())
        .map(|setting| setting.place)
        .unwrap_or_default();
    // Without `server`, the agent may be started with the flag.
    let reason = match (expected, is_bootstrap, is_server) {
        (..=-1, ..) => Some(format!("bootstrap_expect cannot be {expected}. Must be greater than or equal to zero")),
        (1.., true, _) => Some("'bootstrap_expect > 0' and 'bootstrap = true' are mutually exclusive".to_owned()),
        (1.., _, Some(false)) => Some("'bootstrap_expect > 0' requires 'server = true'".to_owned()),
        (_, true, Some(false)) => Some("'bootstrap = true' requires 'server = true'".to_owned()),
        _ => None,
    };
    if let Some(reason) = reason {
        return Err(draft.refusal(place, reason));
    }
    let is_server = is_server.unwrap_or(expected > 0 || is_bootstrap);
    if !is_server {
        draft
            .assume(text!("This is a client agent's configuration; the servers are assumed to have the same settings"));
    }

    let mut joined: Vec<Setting> = Vec::new();
    for address in draft.all("retry_join").into_iter().chain(draft.all("start_join")) {
        // `provider=aws …` is cloud auto-join.
        if !address.value.contains('=') && joined.iter().all(|known| known.value != address.value) {
            joined.push(address);
        }
    }
    let (expected, minimum) = (usize::try_from(expected).unwrap_or(usize::MAX >> 1), draft.range("servers").0 as usize);
    let noun = text!("servers");
    let count = if expected >= minimum {
        draft.assume(text!("The cluster is assumed to have exactly as many servers as bootstrap_expect"));
        draft.set_count("servers", expected, noun, expect.as_ref())
    } else if joined.len() >= minimum {
        draft.assume(text!("Each address in {name} is assumed to be a server", name = joined[0].label()));
        draft.set_count("servers", joined.len(), noun, joined.first())
    } else if expected > 0 {
        let message = text!("a Consul cluster of fewer than {minimum} servers cannot be simulated");
        return Err(
            place.error(message, text!("it would not survive the loss of one server; try bootstrap_expect = 3"))
        );
    } else {
        draft
            .assume(text!("The files do not list the servers, so 3 are assumed (option {option})", option = "servers"));
        draft.set_count("servers", USUAL_SIZE, noun, None)
    };
    if let Some(server) = server.filter(|_| is_server) {
        draft.mark_used(&server, format!("servers {count}"));
    }
    let hosts = joined.iter().map(|address| host(&address.value));
    if let Some(zones) = Zones::from_hosts(hosts).filter(|_| joined.len() == count) {
        draft.mark_used(&joined[0], format!("servers {count}, zone"));
        draft.zones = zones;
    } else if is_server {
        import_node_meta(draft, count);
    }
    Ok(is_server)
}

/// Takes one server's zone from each file, and spreads the other servers evenly.
fn import_node_meta(draft: &mut Draft, servers: usize) {
    let redundancy = draft.get("autopilot.redundancy_zone_tag");
    let tags = redundancy.iter().map(|tag| tag.value.as_str()).chain(ZONE_TAGS);
    let mut known =
        tags.map(|tag| draft.all(&format!("node_meta.{tag}"))).find(|all| !all.is_empty()).unwrap_or_default();
    known.truncate(servers);
    if known.is_empty() && redundancy.is_none() {
        return;
    }
    let mut values: Vec<&str> = Vec::new();
    let mut names = Vec::new();
    for setting in &known {
        if !values.contains(&setting.value.as_str()) {
            values.push(&setting.value);
        }
        let name = setting.value.to_ascii_lowercase();
        let is_cloud_zone = zone_in_host(&name).as_ref() == Some(&name);
        let is_usable = name.len() <= 24 && is_zone_name(&name) && (is_cloud_zone || is_plausible_name(&name));
        let number = values.iter().position(|value| *value == setting.value).unwrap_or(0) + 1;
        let name = if is_usable { name } else { format!("unnamed-{number}") };
        draft.mark_used(setting, format!("zone {name}"));
        names.push(name);
    }
    let mut zones = names.clone();
    zones.sort();
    zones.dedup();
    // Autopilot keeps one voter in each redundancy zone.
    let wanted = if redundancy.is_some() { servers } else { USUAL_SIZE };
    zones.extend((1..=wanted.saturating_sub(zones.len())).map(|number| format!("other-{number}")));
    let is_complete = names.len() == servers;
    while names.len() < servers {
        let emptiest = zones.iter().min_by_key(|zone| names.iter().filter(|name| name == zone).count());
        names.push(emptiest.cloned().unwrap_or_default());
    }
    let origin = match &redundancy {
        _ if is_complete => text!("Zones are taken from node_meta"),
        Some(_) => text!("Each redundancy zone is assumed to have one voter, and standby servers are not simulated"),
        None => text!("node_meta gives the zone of only some servers, so the others are spread evenly"),
    };
    if let Some(tag) = &redundancy {
        draft.mark_used(tag, "zone".to_owned());
    }
    draft.zones = Zones::new(names, origin).unwrap_or_default();
}
