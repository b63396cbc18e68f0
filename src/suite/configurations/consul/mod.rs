//! A Consul agent's configuration, as `agent/config/builder.go` merges and validates it.

mod agent;
mod servers;

use std::collections::{BTreeMap, BTreeSet};

use catalogue::Consul;
use text::text;
use worker_api::import::ImportError;

use self::agent::Agent;
use crate::accounting::Skipped;
use crate::draft::{Draft, Model};
use crate::input::Input;
use crate::processes::{differing, differing_value, repeated_identity};
use crate::setting::Setting;
use crate::syntax::tree::Node;

const PRODUCT: &str = "Consul";
const COMMANDS: &str = "until elected\nrun 1s\nworkload c1 writes every 2s\nrun 10s\n";

const FIRST_WITH_PRE_VOTE: (u32, u32) = (1, 20);

/// The blocks that contain a setting that is modelled.
const SECTIONS: [&str; 4] = ["autopilot", "limits", "node_meta", "performance"];
const DURATIONS: [(&str, &str); 2] = [
    ("autopilot.server_stabilization_time", "server_stabilization_time"),
    ("limits.rpc_client_timeout", "request_timeout"),
];
/// Simulated keys that no other valid key resembles.
const DISTINCT_KEYS: [&str; 5] =
    ["bootstrap_expect", "retry_join", "performance", "performance.raft_multiplier", "leave_on_terminate"];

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

pub fn import(input: &Input) -> Result<Draft, ImportError> {
    let (mut servers, mut others) = (Vec::new(), Vec::new());
    let mut other_datacenters = Vec::new();
    for agent in agent::agents(input)? {
        let is_replica = ["read_replica", "non_voting_server"]
            .iter()
            .any(|key| agent.get(key).is_some_and(|flag| flag.boolean() == Ok(true)));
        let is_server = agent.is_server()? && !is_replica;
        let is_remote = servers.first().is_some_and(|first: &Agent| first.datacenter() != agent.datacenter());
        if is_server && is_remote {
            other_datacenters.extend(agent.get("datacenter").or(servers[0].get("datacenter")).cloned());
        }
        if is_server && !is_remote { servers.push(agent) } else { others.push(agent) }
    }
    let is_server = !servers.is_empty();
    let mut settings: Vec<Setting> = servers.iter().flat_map(|agent| agent.settings.clone()).collect();
    let shared: BTreeSet<_> = settings.iter().map(|setting| (setting.place.file, setting.place.line)).collect();
    for setting in others.iter().flat_map(|agent| &agent.settings) {
        if !is_server {
            settings.push(setting.clone());
        } else if !shared.contains(&(setting.place.file, setting.place.line)) {
            settings.push(setting.overridden());
        }
    }
    let mut draft = Draft::new(Model::of::<Consul>(PRODUCT, COMMANDS), settings);
    if !is_server {
        draft
            .assume(text!("This is a client agent's configuration; the servers are assumed to have the same settings"));
    }
    for datacenter in other_datacenters {
        draft.skipped.push(differing(datacenter.place, &datacenter.name));
        draft.assume(text!("The files have servers of several datacenters; only the first is imported"));
    }
    let settings = || input.all_documents().flat_map(|document| &document.settings);
    draft.refuse_misspelled(settings(), &DISTINCT_KEYS);
    // It belongs into `performance`.
    settings().filter(|setting| setting.key == "raft_multiplier").for_each(|setting| draft.mark_refused(setting));

    compare_agents(&mut draft, &servers, &others);
    draft.skipped.extend(servers.iter().filter_map(|agent| ambiguous_override(agent, input)));
    servers::import(&mut draft, &servers, &others)?;
    if let Some(setting) = draft.get("performance.raft_multiplier") {
        let multiplier = setting.integer()?;
        if !(1..=10).contains(&multiplier) {
            let reason = format!("performance.raft_multiplier cannot be {multiplier}. Must be between 1 and 10");
            return Err(draft.refusal(setting.place, reason));
        }
        draft.set("raft_multiplier", multiplier, Some(&setting));
    } else {
        draft.assume_about(
            "raft_multiplier",
            text!("performance.raft_multiplier is not given, so it is Consul's default of 5"),
        );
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
    } else if let Some((_, image)) = input.version().filter(|(version, _)| *version < FIRST_WITH_PRE_VOTE) {
        draft.set_switch("pre_vote", false, &image);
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

/// Checks that the servers form one cluster. `others` are the agents that do not vote in it.
fn compare_agents(draft: &mut Draft, servers: &[Agent], others: &[Agent]) {
    draft.processes = servers.iter().map(Agent::process).collect();
    draft
        .conflicts
        .extend(["node_name", "node_id"].into_iter().filter_map(|key| repeated_identity(&draft.processes, key)));
    if let Some(key) = draft.all("encrypt").pop() {
        draft.skipped.extend(differing_value(&draft.processes, &key));
    }

    // Each of these elects itself, and a leader does not add another one as a peer (`Server.joinConsulServer`).
    let founders = servers.iter().filter(|agent| agent.bootstrap().is_some());
    if founders.map(Agent::count).sum::<usize>() > 1 {
        draft.conflicts.extend(servers.iter().filter_map(Agent::bootstrap).cloned());
    }

    // A file that only turns `server` off may belong to a server.
    for agent in others.iter().filter(|agent| !servers.is_empty() && agent.workload.is_none()) {
        if ["node_name", "retry_join", "start_join"].into_iter().all(|key| agent.get(key).is_none()) {
            draft.skipped.extend(agent.get("server").map(|server| differing(server.place, &server.name)));
        }
    }
}

/// A setting that overrides another only in the given order of the files. Consul reads a folder in the order of the names.
fn ambiguous_override(agent: &Agent, input: &Input) -> Option<Skipped> {
    let mut last = BTreeMap::new();
    // Lists of addresses are concatenated.
    agent.settings.iter().filter(|setting| !setting.key.contains("join")).find_map(|setting| {
        let file = &input.documents.iter().find(|document| document.file == setting.place.file)?.name;
        let (earlier_file, earlier_value) = last.insert(&setting.key, (file, &setting.value))?;
        (earlier_file > file && *earlier_value != setting.value).then(|| differing(setting.place, &setting.name))
    })
}
