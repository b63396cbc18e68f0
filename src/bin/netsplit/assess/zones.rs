//! The servers' zones, as the flags of `netsplit assess` change them.

use engine::script::is_zone_name;
use engine::system::{self, Settings, System};
use sim::{NodeKind, Roster};
use worker_api::deployment::Deployment;

use crate::error::BadInput;

/// The value of `--zones` that leaves zone failures out.
pub const NONE: &str = "none";

fn servers(system: &dyn System, settings: &Settings) -> Vec<String> {
    let roster = system.roster(settings);
    roster.of_kind(NodeKind::Server).map(|id| roster.name(id).to_owned()).collect()
}

/// Moves each server to its zone in a comma-separated list.
pub fn assign(system: &dyn System, settings: &mut Settings, list: &str) -> Result<(), BadInput> {
    let (origin, servers) = (format!("--zones {list}"), servers(system, settings));
    let zones: Vec<&str> = list.split(',').map(str::trim).collect();
    if zones.len() != servers.len() {
        let message = format!("the list has {} entries, but the number of servers is {}", zones.len(), servers.len());
        let hint = format!("give one zone for each of {}, or `--zones {NONE}`", servers.join(", "));
        return Err(BadInput::new(origin, message, hint));
    }
    for (server, zone) in servers.iter().zip(zones) {
        if !is_zone_name(zone) {
            let hint = "start with a letter, and use neither a script keyword nor a node's name such as n1";
            return Err(BadInput::new(origin, format!("invalid zone name `{zone}`"), hint));
        }
        settings.topology.unassign(server);
        system::apply_setting_line(system, settings, &format!("zone {zone} {server}"))
            .map_err(|diagnostic| BadInput::new(&origin, diagnostic.message, diagnostic.hint))?;
    }
    Ok(())
}

/// Takes the servers that are not in `before` out of the zones that `--option` has put them in, because that is a guess.
/// Returns a deployment that lists their zones as unknown.
pub fn unassign_added_servers(system: &dyn System, settings: &mut Settings, before: &Roster<()>) -> Deployment {
    let mut added = servers(system, settings);
    added.retain(|server| before.find(server).is_none());
    added.iter().for_each(|server| settings.topology.unassign(server));
    Deployment { unknown_zones: added, ..Deployment::default() }
}
