//! The servers' zones and hosts, as the flags of `netsplit assess` change them.

use engine::script::is_zone_name;
use engine::system::{self, Settings, System};
use sim::{NodeKind, Roster};
use worker_api::deployment::Deployment;

use crate::error::BadInput;

/// The value of `--zones` that leaves zone failures out.
pub const NONE: &str = "none";
/// The value of `--hosts` that rules out any sharing besides that in the files.
const SEPARATE: &str = "separate";

fn servers(system: &dyn System, settings: &Settings) -> Vec<String> {
    let roster = system.roster(settings);
    roster.of_kind(NodeKind::Server).map(|id| roster.name(id).to_owned()).collect()
}

/// Parses a list with one value per server in the order of the files, or of `NAME=VALUE`. Returns nodes and their values.
/// `noun` is `zone` or `host`.
fn parse_list<'a>(
    noun: &str,
    list: &'a str,
    mut servers: Vec<String>,
    deployment: &Deployment,
) -> Result<Vec<(String, &'a str)>, BadInput> {
    servers.sort_by_key(|server| deployment.file_order.iter().position(|node| node == server).unwrap_or(usize::MAX));
    let names: Vec<&str> = servers.iter().map(|server| deployment.name_of(server)).collect();
    let error = |message: String| {
        let hint = format!(
            "give one {noun} for each of {}, in this order or as NAME={}",
            names.join(", "),
            noun.to_uppercase()
        );
        BadInput::new(format!("--{noun}s {list}"), message, hint)
    };

    let mut entries: Vec<&str> = list.split(',').map(str::trim).collect();
    let has_names = list.contains('=');
    if !has_names && entries.len() == deployment.file_order.len() && entries.len() > servers.len() {
        // The files also list agents that are not simulated, such as read replicas.
        let mut listed = deployment.file_order.iter();
        entries.retain(|_| listed.next().is_some_and(|node| servers.contains(node)));
    }
    if !has_names && entries.len() != servers.len() {
        return Err(error(format!(
            "the list has {} entries, but the number of servers is {}",
            entries.len(),
            servers.len()
        )));
    }

    let mut pairs = Vec::new();
    for (position, entry) in entries.into_iter().enumerate() {
        let (index, value) = match entry.split_once('=') {
            Some((name, value)) => {
                let index = names
                    .iter()
                    .position(|own| own.eq_ignore_ascii_case(name))
                    .or_else(|| servers.iter().position(|node| node == name));
                (index.ok_or_else(|| error(format!("unknown server `{name}`")))?, value)
            }
            None if has_names => return Err(error(format!("`{entry}` names no server"))),
            None => (position, entry),
        };
        if value.is_empty() || !value.chars().all(|char| char.is_alphanumeric() || "-_.".contains(char)) {
            return Err(error(format!("invalid {noun} name `{value}`")));
        }
        if pairs.iter().any(|(node, _)| *node == servers[index]) {
            return Err(error(format!("`{}` is given twice", names[index])));
        }
        pairs.push((servers[index].clone(), value));
    }
    Ok(pairs)
}

/// Applies `--zones`. Returns the zones that need another name in scripts, as (that name, own name).
pub fn assign_zones(
    system: &dyn System,
    settings: &mut Settings,
    deployment: &mut Deployment,
    list: &str,
) -> Result<Vec<(String, String)>, BadInput> {
    let servers = servers(system, settings);
    let pairs = parse_list("zone", list, servers.clone(), deployment)?;

    let mut renamed: Vec<(String, String)> = Vec::new();
    for (server, zone) in &pairs {
        let name = match renamed.iter().find(|(_, own)| own.eq_ignore_ascii_case(zone)) {
            Some((name, _)) => name.clone(),
            None if is_zone_name(zone) => (*zone).to_owned(),
            None => {
                let is_free = |name: &String| {
                    !list.to_lowercase().contains(name)
                        && settings.topology.zones().iter().all(|zone| zone.name != *name)
                };
                let name = (1..u32::MAX).map(|number| format!("zone-{number}")).find(is_free).unwrap_or_default();
                renamed.push((name.clone(), (*zone).to_owned()));
                name
            }
        };

        settings.topology.unassign(server);
        system::apply_setting_line(system, settings, &format!("zone {name} {server}"))
            .map_err(|diagnostic| BadInput::new(format!("--zones {list}"), diagnostic.message, diagnostic.hint))?;
        deployment.guessed_zones.retain(|node| node != server);
    }

    deployment.unknown_zones =
        servers.into_iter().filter(|server| settings.topology.zone_of(server).is_none()).collect();
    Ok(renamed)
}

/// Applies `--hosts`. A list replaces what the files say about the servers' machines.
pub fn assign_hosts(
    system: &dyn System,
    settings: &Settings,
    deployment: &mut Deployment,
    list: &str,
) -> Result<(), BadInput> {
    deployment.unknown_hosts.clear();
    if list == SEPARATE {
        return Ok(());
    }

    let servers = servers(system, settings);
    let mut pairs = parse_list("host", list, servers.clone(), deployment)?;
    if let Some(server) = servers.iter().find(|server| pairs.iter().all(|(node, _)| node != *server)) {
        let message = format!("`{}` has no host", deployment.name_of(server));
        return Err(BadInput::new(format!("--hosts {list}"), message, "give the host of every server"));
    }

    pairs.sort_by_key(|(_, host)| host.to_ascii_lowercase());
    let groups = pairs.chunk_by(|a, b| a.1.eq_ignore_ascii_case(b.1)).filter(|group| group.len() > 1);
    deployment.shared_hosts = groups.map(|group| group.iter().map(|(node, _)| node.clone()).collect()).collect();
    Ok(())
}

/// Takes the servers that are not in `before` out of the zones that `--option` has put them in, because that is a guess.
/// Returns those servers.
pub fn unassign_added_servers(system: &dyn System, settings: &mut Settings, before: &Roster<()>) -> Vec<String> {
    let mut added = servers(system, settings);
    added.retain(|server| before.find(server).is_none());
    added.iter().for_each(|server| settings.topology.unassign(server));
    added
}
