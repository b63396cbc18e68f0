//! The servers of a cluster: their names, and the machines and zones that they run in.

use std::net::IpAddr;

use engine::system::is_zone_name;

use crate::setting::{Setting, is_placeholder, is_plausible_name};
use crate::zones::{host, zone_in_host};

const MAX_NAME_BYTES: usize = 63;

/// A server's name, host and zone. A string is empty if the files do not give it.
#[derive(Clone, Debug, Default)]
pub struct Server {
    pub name: String,
    /// The host in its address, in lower case.
    pub host: String,
    /// The setting that puts it into a zone.
    pub zone: Option<Setting>,
}

impl Server {
    /// A server that is named after its host, unless that is an IP address.
    pub fn at(address: &str) -> Server {
        let host = host(address).to_ascii_lowercase();
        let is_named = host.parse::<IpAddr>().is_err() && host != "localhost";
        let name = host.split('.').next().filter(|_| is_named).unwrap_or_default().to_owned();
        Server { name, host, zone: None }
    }

    pub fn named(name: &str, address: &str) -> Server {
        Server { name: name.to_owned(), ..Server::at(address) }
    }

    /// Equal for servers on one machine. `None` if the address does not tell.
    pub fn machine(&self) -> Option<&str> {
        let is_loopback = self.host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        // One variable stands for one address. `${NAME:-default}` was cut at its colon, so it does not count.
        let braced = self.host.strip_prefix("${").and_then(|rest| rest.strip_suffix('}'));
        let variable = braced.or(self.host.strip_prefix('$'));
        let is_variable =
            variable.is_some_and(|name| name.chars().all(|char| char.is_ascii_alphanumeric() || char == '_'));
        let is_known = !self.host.is_empty() && (is_variable || !is_placeholder(&self.host));
        is_known.then_some(if is_loopback { "localhost" } else { &self.host })
    }
}

/// A Compose service or a Kubernetes controller: a number of identical servers.
#[derive(Clone, Debug, Default)]
pub struct Workload {
    pub name: String,
    pub count: usize,
    /// The setting that gives `count`, which is 1 without it.
    pub replicas: Option<Setting>,
    /// Whether the servers are named `NAME-0`, `NAME-1` and so on.
    pub is_numbered: bool,
    /// The servers of all workloads with the same value are kept on different machines.
    pub separation: Option<String>,
    /// The machines that they may run on. Empty for any.
    pub machines: Vec<String>,
    pub zone: Option<Setting>,
}

impl Workload {
    /// `None` if `replicas` is not a number.
    pub fn new(name: &str, replicas: Option<Setting>) -> Option<Workload> {
        let count = replicas.as_ref().map_or(Some(1), |replicas| replicas.value.parse::<u16>().ok())?;
        Some(Workload { name: name.to_owned(), count: count.into(), replicas, ..Workload::default() })
    }

    /// Their hosts are the workload's machines in turn, which is the best case.
    pub fn servers(&self) -> impl Iterator<Item = Server> {
        (0..self.count).map(|index| {
            let name = match self.count {
                _ if self.is_numbered => format!("{}-{index}", self.name),
                1 => self.name.clone(),
                _ => String::new(),
            };
            let host = self.machines.get(index % self.machines.len().max(1)).cloned().unwrap_or_default();
            Server { name, host, zone: self.zone.clone() }
        })
    }
}

pub fn started_count(workloads: &[Workload]) -> usize {
    workloads.iter().map(|workload| workload.count).sum()
}

/// Whether the files say which containers share a machine: each is pinned, or a rule keeps all of them apart.
pub fn is_placement_known(workloads: &[Workload]) -> bool {
    let is_apart =
        |workload: &Workload| workload.separation.is_some() && workload.separation == workloads[0].separation;
    workloads.iter().all(|workload| workload.machines.len() == 1) || workloads.iter().all(is_apart)
}

/// Adds their containers' names, hosts and zones to `servers`. They are paired by name, or else in order. Returns whether
/// containers share a machine.
pub fn add_containers(servers: &mut [Server], workloads: &[Workload]) -> bool {
    let containers: Vec<Server> = workloads.iter().flat_map(Workload::servers).take(servers.len()).collect();
    let by_name =
        |server: &Server| containers.iter().find(|container| !server.name.is_empty() && container.name == server.name);
    let paired: Option<Vec<&Server>> = servers.iter().map(by_name).collect();
    let mut is_shared = false;
    for (server, container) in servers.iter_mut().zip(paired.unwrap_or_else(|| containers.iter().collect())) {
        if server.name.is_empty() {
            server.name.clone_from(&container.name);
        }
        if !container.host.is_empty() && containers.iter().filter(|other| other.host == container.host).count() > 1 {
            server.host.clone_from(&container.host);
            is_shared = true;
        }
        server.zone = server.zone.take().or(container.zone.clone());
    }
    is_shared
}

/// The name of the node that simulates the server at an index.
pub fn node(index: usize) -> String {
    format!("n{}", index + 1)
}

/// As (node, name), for the servers whose name is unique and may be shown.
pub fn names(servers: &[Server]) -> Vec<(String, String)> {
    let is_unique = |name: &str| servers.iter().filter(|server| server.name == name).count() == 1;
    let named =
        servers.iter().enumerate().filter(|(_, server)| is_member_name(&server.name) && is_unique(&server.name));
    named.map(|(index, server)| (node(index), server.name.clone())).collect()
}

/// Whether a name consists of words and numbers, as opposed to an address, a placeholder or a token.
fn is_member_name(name: &str) -> bool {
    let is_word = |word: &str| {
        let word = word.replace(|char: char| !char.is_ascii() && char.is_alphabetic(), "x");
        let mut runs = word.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
        let is_number = |run: &[u8]| run.len() <= 6 && run[0].is_ascii_digit();

        // A token has more digits between its letters than `k8smaster1` has, or is hexadecimal or in mixed case.
        let is_lower_word = |run: &[u8]| run.len() >= 3 && !run.iter().all(u8::is_ascii_hexdigit);
        let is_readable = !word.contains(char::is_uppercase) && runs.clone().any(is_lower_word);
        let max_runs = if is_readable { 6 } else { 3 };
        runs.clone().count() <= max_runs
            && runs.all(|run| is_number(run) || is_plausible_name(&String::from_utf8_lossy(run)))
    };
    (1..=MAX_NAME_BYTES).contains(&name.len())
        && name.parse::<IpAddr>().is_err()
        && !name.contains(' ')
        && name.split(['.', '_', '-']).all(is_word)
}

/// The groups of two or more nodes on one machine. `nodes` has the name of each server's node.
pub fn shared_hosts(nodes: &[(String, &Server)]) -> Vec<Vec<String>> {
    let mut groups: Vec<(&str, Vec<String>)> = Vec::new();
    for (node, server) in nodes {
        let Some(machine) = server.machine() else { continue };
        match groups.iter_mut().find(|(known, _)| *known == machine) {
            Some((_, group)) => group.push(node.clone()),
            None => groups.push((machine, vec![node.clone()])),
        }
    }
    groups.into_iter().map(|(_, group)| group).filter(|group| group.len() > 1).collect()
}

/// Whether a label gives the server's zone. Racks may share a zone.
pub fn has_zone_label(server: &Server) -> bool {
    server.zone.as_ref().is_some_and(|label| !label.is_placeholder() && !label.key.ends_with(".rack"))
}

/// The zone of each server: from its label, or else from its name or host. A label that cannot be shown is replaced.
pub fn zones(servers: &[Server]) -> Vec<Option<String>> {
    let mut labels: Vec<&str> = Vec::new();
    let mut zones = Vec::new();
    for server in servers {
        let Some(label) = server.zone.as_ref().filter(|label| !label.is_placeholder()) else {
            zones.push(zone_in_host(&server.name).or_else(|| zone_in_host(&server.host)));
            continue;
        };
        if !labels.contains(&label.value.as_str()) {
            labels.push(&label.value);
        }
        let name = label.value.to_ascii_lowercase();
        let is_cloud_zone = zone_in_host(&name).as_ref() == Some(&name);
        let is_usable = name.len() <= 24 && is_zone_name(&name) && (is_cloud_zone || is_plausible_name(&name));
        let number = labels.iter().position(|value| *value == label.value).unwrap_or(0) + 1;
        zones.push(Some(if is_usable { name } else { format!("unnamed-{number}") }));
    }
    zones
}
