//! Turns the arguments of `netsplit serve` into a system, its settings and a script.

use std::path::Path;

use engine::script::Script;
use engine::system::{self, Settings, System};
use live::{FrontEnd, Relays};
use sim::EXTERNAL_CLIENTS;

use super::ServeArgs;
use crate::error::BadInput;
use crate::import::STANDARD_INPUT;
use crate::run::{Input, read_inputs};

const FRONT_ENDS: [&dyn FrontEnd; 2] = [&etcd_api::EtcdApi, &zookeeper_api::ZooKeeperApi];

/// One rack with NVMe disks. A real client waits for these latencies, so they bound its throughput.
const RACK_OPTIONS: &[(&str, &str)] = &[("latency", "100us"), ("disk", "250us")];

pub struct Target {
    pub system: &'static dyn System,
    pub front_end: &'static dyn FrontEnd,
    pub settings: Settings,
    pub script: Script,
    /// The name of the script in errors.
    pub origin: String,
}

impl Target {
    pub fn load(args: &ServeArgs) -> Result<Target, BadInput> {
        let origin = args.targets[0].clone();
        let (script, is_users_script) = read_script(&args.targets)?;
        let in_script = |diagnostic| BadInput::in_file(&origin, &script.source, diagnostic);
        let (system, mut settings) = catalogue::settings(&script).map_err(in_script)?;
        let front_end = find_front_end(system.name(), &origin)?;

        // The times in a script depend on its options, so it gets only the required ones.
        let defaults = RACK_OPTIONS.iter().chain(front_end.default_options()).filter(|_| !is_users_script);
        for (name, value) in defaults.chain(front_end.required_options()) {
            if script.options.iter().all(|(given, _)| given.text != *name) {
                system::set_option(system, &mut settings, name, value).map_err(in_script)?;
            }
        }
        if args.clients.is_some() || settings.external_clients() == 0 {
            let count = args.clients.unwrap_or(match front_end.relays() {
                Relays::PerApplication => 1,
                Relays::Pool { default_size } => default_size,
            });
            system::set_option(system, &mut settings, EXTERNAL_CLIENTS, &count.to_string())
                .map_err(|diagnostic| BadInput::of(format!("--clients {count}"), diagnostic))?;
        }
        args.overrides.apply(system, &mut settings)?;
        if settings.external_clients() == 0 {
            return Err(BadInput::new(
                "--option",
                "a live cluster needs at least one external client",
                "use --clients N",
            ));
        }
        settings.seed = args.seed.unwrap_or(settings.seed);
        Ok(Target { system, front_end, settings, script, origin })
    }
}

/// Returns the script, and whether it is a script file or scenario. Otherwise it has no statements.
fn read_script(targets: &[String]) -> Result<(Script, bool), BadInput> {
    if let [name] = targets {
        // The product's own program may be in the current folder.
        let is_system = catalogue::find(name).is_ok();
        if is_system || !(name.contains(['/', '.']) || name == STANDARD_INPUT || Path::new(name).exists()) {
            let bad = |diagnostic| BadInput::of(name, diagnostic);
            let system = catalogue::find(name).map_err(bad)?;
            return Ok((Script::parse(&format!("system {}", system.name())).map_err(bad)?, false));
        }
    }
    let Input { mut script, imported } = read_inputs(targets, true)?;
    if imported.is_some() {
        script.statements.clear();
    }
    Ok((script, imported.is_none()))
}

fn find_front_end(system: &str, origin: &str) -> Result<&'static dyn FrontEnd, BadInput> {
    FRONT_ENDS.into_iter().find(|front_end| front_end.system() == system).ok_or_else(|| {
        let served = FRONT_ENDS.map(FrontEnd::system).join(" and ");
        let hint = format!("`netsplit serve` speaks the protocols of {served}; `netsplit open` shows any system");
        BadInput::new(origin, format!("{system} cannot serve real clients"), hint)
    })
}
