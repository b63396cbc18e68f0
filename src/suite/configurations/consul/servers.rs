//! Finds Consul's servers. No setting lists them: `bootstrap_expect` is the least number that starts a cluster, and
//! `retry_join` may leave out the agent itself.

use std::collections::BTreeSet;
use std::net::IpAddr;

use text::text;
use worker_api::import::ImportError;

use super::agent::Agent;
use crate::draft::{Draft, USUAL_SIZE};
use crate::processes::differing;
use crate::servers::{Server, node, started_count};
use crate::setting::Setting;

const OPTION: &str = "servers";
/// A shorter list of addresses to join is more likely a seed or a DNS name than the whole cluster.
const MIN_FAULT_TOLERANT: usize = 3;

/// Sets the number of servers. `agents` are the servers whose files were given; there are none if only clients' were.
/// `others` are the agents that do not vote.
pub fn import(draft: &mut Draft, agents: &[Agent], others: &[Agent]) -> Result<(), ImportError> {
    draft.workloads = agents.iter().filter_map(|agent| agent.workload.clone()).collect();
    let started = started_count(&draft.workloads);
    let expect = bootstrap_expect(draft, agents);
    let expected = expect.as_ref().map_or(0, number);
    let joins = [draft.all("retry_join"), draft.all("start_join")].concat();
    let joined = joined_addresses(&joins, if agents.is_empty() { &[] } else { others });
    let minimum = MIN_FAULT_TOLERANT;

    let is_all_started = started >= expected.max(joined.len()).max(1) && (started > 1 || joined.is_empty());
    let servers = if is_all_started { started_servers(agents) } else { listed_servers(&joined, agents, expected) };
    let found = if is_all_started { started } else { servers.len() };
    let is_alone = match agents {
        [agent] => {
            agent.bootstrap().is_some()
                && !joins.iter().any(is_auto_join)
                && joined.iter().all(|address| is_same(&Server::at(&address.value), &own_server(agent)))
        }
        _ => false,
    };
    let (count, source) = if found >= expected.max(minimum) {
        if !is_all_started && joined.len() >= minimum - 1 {
            let assumption = text!("Each address in {name} is assumed to be a server", name = joined[0].label());
            // Any agent can be joined, so the addresses beyond the known servers may be clients.
            if found > expected.max(agents.len()) {
                draft.assume_size(assumption);
            } else {
                draft.assume(assumption);
            }
        }
        if agents.is_empty() {
            draft.assume_size(text!("A client may list only some of the servers"));
        }
        if joins.is_empty() {
            draft.assume_size(text!("No setting joins the servers into one cluster; they are assumed to form one"));
        }
        if !is_all_started && expected < minimum && joined.len() == expected && agents.len() < found {
            draft.assume_size(text!("This agent is assumed not to be one of the addresses that it joins"));
        }
        (found, joined.first().filter(|_| !is_all_started))
    } else if is_all_started || is_alone {
        (found, None)
    } else if expected > 0 {
        draft.assume_size(text!("The cluster is assumed to have exactly as many servers as bootstrap_expect"));
        (expected, None)
    } else {
        draft.assume_usual_size(OPTION);
        (USUAL_SIZE, None)
    };
    let count = draft.set_count(OPTION, count, text!("servers"), source);
    let server = draft.get("server").filter(|_| !agents.is_empty());
    for setting in expect.iter().chain(&server) {
        draft.mark_used(setting, format!("{OPTION} {count}"));
    }
    for name in agents.iter().filter_map(|agent| agent.get("node_name")) {
        if let Some(index) = servers.iter().take(count).position(|server| server.name == name.value) {
            draft.mark_used(name, node(index));
        }
    }
    if let Some(tag) = draft.get("autopilot.redundancy_zone_tag") {
        draft.assume_size(text!(
            "Every server is assumed to be a voter; the standby servers of redundancy zones are not simulated"
        ));
        draft.mark_used(&tag, "zone".to_owned());
    }

    if !is_all_started && joined.len() == count {
        let position = |address: &Setting| joined.iter().position(|voter| voter == address);
        draft.file_order = joined_addresses(&joins, &[]).iter().map(position).collect();
    }
    draft.servers = servers;
    Ok(())
}

fn number(setting: &Setting) -> usize {
    setting.value.parse().unwrap_or(0)
}

/// The largest `bootstrap_expect`. A server may omit it, but those that have it must agree.
fn bootstrap_expect(draft: &mut Draft, agents: &[Agent]) -> Option<Setting> {
    const KEY: &str = "bootstrap_expect";
    if draft.all(KEY).last().is_some_and(Setting::is_placeholder) {
        // Records the placeholder.
        draft.get(KEY);
    }

    let values = || agents.iter().filter_map(|agent| agent.get(KEY)).filter(|expect| number(expect) > 0);
    let largest = values().max_by_key(|expect| number(expect))?;
    let other = values().find(|expect| expect.value != largest.value);
    draft.skipped.extend(other.map(|other| differing(other.place, &other.name)));
    Some(largest.clone())
}

/// Cloud auto-join, such as `provider=aws …`.
fn is_auto_join(address: &Setting) -> bool {
    address.value.contains('=')
}

/// The distinct addresses among `joins`, without those of `non_voters`.
fn joined_addresses(joins: &[Setting], non_voters: &[Agent]) -> Vec<Setting> {
    let non_voters: Vec<Server> = non_voters.iter().map(own_server).collect();
    let mut seen = BTreeSet::new();
    let mut joined = joins.to_vec();
    joined.retain(|address| {
        !is_auto_join(address)
            && seen.insert(address.value.trim_end_matches(":8301").to_owned())
            && !non_voters.iter().any(|agent| is_same(&Server::at(&address.value), agent))
    });
    joined
}

/// Whether a joined address is that of an agent.
fn is_same(joined: &Server, agent: &Server) -> bool {
    !agent.host.is_empty() && joined.host == agent.host
        || !agent.name.is_empty()
            && [&joined.name, &joined.host].iter().any(|name| name.eq_ignore_ascii_case(&agent.name))
}

/// The agent as a server. Its host is known only if it is a specific IP address.
fn own_server(agent: &Agent) -> Server {
    let addresses = ["advertise_addr", "bind_addr"].into_iter().filter_map(|key| agent.get(key));
    let address = addresses.filter_map(|setting| setting.value.parse::<IpAddr>().ok()).find(|ip| !ip.is_unspecified());
    Server {
        name: agent.get("node_name").map(|name| name.value.clone()).unwrap_or_default(),
        host: address.map(|address| address.to_string()).unwrap_or_default(),
        zone: agent.zone().cloned(),
    }
}

fn started_servers(agents: &[Agent]) -> Vec<Server> {
    // More than can be simulated.
    const MAX_REPLICAS: usize = 16;
    let replicas = |agent: &Agent| {
        vec![own_server(agent); agent.workload.as_ref().map_or(0, |workload| workload.count.min(MAX_REPLICAS))]
    };
    agents.iter().flat_map(replicas).collect()
}

/// The joined addresses, and the agents that are evidently not among them.
fn listed_servers(joined: &[Setting], agents: &[Agent], expected: usize) -> Vec<Server> {
    let mut servers: Vec<Server> = joined.iter().map(|address| Server::at(&address.value)).collect();
    // The indices of the servers that are known to be one of the agents.
    let mut matched = BTreeSet::new();
    let mut unmatched = Vec::new();
    for own in agents.iter().map(own_server) {
        match (0..servers.len()).find(|index| !matched.contains(index) && is_same(&servers[*index], &own)) {
            Some(index) => {
                matched.insert(index);
                describe(&mut servers[index], own);
            }
            None => unmatched.push(own),
        }
    }
    for own in unmatched {
        let listed = &servers[..joined.len()];
        let stem = |name: &str| name.replace(|char: char| char.is_ascii_digit(), "").to_ascii_lowercase();
        let is_like_peers = !own.name.is_empty() && listed.iter().all(|server| stem(&server.name) == stem(&own.name));
        let has_other_address =
            !own.host.is_empty() && listed.iter().all(|server| server.host.parse::<IpAddr>().is_ok());
        let is_additional =
            is_like_peers || has_other_address || joined.len() + 1 == expected && servers.len() < expected;
        match (0..joined.len()).find(|index| !matched.contains(index)).filter(|_| !is_additional) {
            // It is one of the list, but it is not known which.
            Some(index) => {
                matched.insert(index);
                if joined.len() == 1 && servers[index].name.is_empty() {
                    servers[index].name = own.name;
                }
                servers[index].zone = own.zone;
            }
            None => servers.push(own),
        }
    }
    servers
}

fn describe(server: &mut Server, own: Server) {
    server.zone = own.zone;
    if !own.name.is_empty() {
        server.name = own.name;
    }
}
