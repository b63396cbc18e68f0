//! Turns the arguments of `netsplit serve` and `netsplit test` into a system, its settings and a script.

use std::net::Ipv4Addr;
use std::path::Path;

use axum::Router;
use clap::Args;
use engine::script::Script;
use engine::system::{self, Settings, System};
use live::{FrontEnd, Relays, Setup};
use sim::EXTERNAL_CLIENTS;

use crate::error::BadInput;
use crate::import::STANDARD_INPUT;
use crate::run::{Input, Overrides, read_inputs};

const FRONT_ENDS: [&dyn FrontEnd; 2] = [&etcd_api::EtcdApi, &zookeeper_api::ZooKeeperApi];

/// One rack with NVMe disks. A real client waits for these latencies, so they bound its throughput.
const RACK_OPTIONS: &[(&str, &str)] = &[("latency", "100us"), ("disk", "250us")];

const DEFAULT_BUDGET: usize = 32 << 20;
/// With a pool, a larger `--clients` is the earlier spelling of `--connections`.
const MAX_APPLICATIONS: u16 = 8;
/// The most external clients that a pool can have.
const MAX_POOL_SIZE: u16 = 128;

#[derive(Args)]
pub struct ClusterArgs {
    /// `etcd`, `zookeeper`, or a script, SYSTEM/SCENARIO or the configuration files of such a cluster
    #[arg(required = true, value_name = "SYSTEM|FILE|SCENARIO")]
    targets: Vec<String>,
    /// The number of applications, each with its own endpoints and faults; at most 8 [default: 1]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    clients: Option<u16>,
    /// For ZooKeeper, the number of connections that an application can have at once [default: 32]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=i64::from(MAX_POOL_SIZE)))]
    connections: Option<u16>,
    #[command(flatten)]
    overrides: Overrides,
    /// Use this random seed instead of the script's
    #[arg(long)]
    seed: Option<u64>,
}

impl ClusterArgs {
    /// The arguments that select this cluster again.
    pub fn words(&self) -> Vec<String> {
        let numbers = [
            ("--clients", self.clients.map(u64::from)),
            ("--connections", self.connections.map(u64::from)),
            ("--seed", self.seed),
        ];
        let numbers = numbers.into_iter().filter_map(|(flag, number)| Some([flag.to_owned(), number?.to_string()]));
        let options = self.overrides.options.iter().map(|option| ["--option".to_owned(), option.clone()]);
        let bugs = self.overrides.bugs.iter().map(|bug| ["--flaw".to_owned(), bug.clone()]);
        self.targets.iter().cloned().chain(numbers.chain(options).chain(bugs).flatten()).collect()
    }

    /// Sets the number of external clients, unless only the script gives it. Returns the number of applications, or
    /// `None` if each external client is one.
    fn set_clients(
        &self,
        system: &'static dyn System,
        relays: Relays,
        settings: &mut Settings,
    ) -> Result<Option<u16>, BadInput> {
        let clients = self.clients.unwrap_or(1);
        let (applications, count) = match (relays, self.connections) {
            (Relays::PerApplication, None) => (None, clients),
            (Relays::PerApplication, Some(_)) => {
                let message = format!("{} has no limit on connections", system.title());
                return Err(BadInput::new("--connections", message, "--clients sets the number of applications"));
            }
            (Relays::Pool { .. }, None) if clients > MAX_APPLICATIONS => (Some(1), clients),
            (Relays::Pool { .. }, Some(_)) if clients > MAX_APPLICATIONS => {
                let hint = format!("there can be {MAX_APPLICATIONS}");
                return Err(BadInput::new(format!("--clients {clients}"), "too many applications", hint));
            }
            (Relays::Pool { default_size }, connections) => {
                (Some(clients), (connections.unwrap_or(default_size) + clients - 1).min(MAX_POOL_SIZE))
            }
        };
        if self.clients.is_some() || self.connections.is_some() || settings.external_clients() == 0 {
            system::set_option(system, settings, EXTERNAL_CLIENTS, &count.to_string())
                .map_err(|diagnostic| BadInput::of(format!("--clients {clients}"), diagnostic))?;
        }
        Ok(applications)
    }
}

pub struct Target {
    pub system: &'static dyn System,
    pub front_end: &'static dyn FrontEnd,
    pub settings: Settings,
    pub applications: usize,
    pub script: Script,
    /// The name of the script in errors.
    pub origin: String,
}

impl Target {
    pub fn load(args: &ClusterArgs) -> Result<Target, BadInput> {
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
        let applications = args.set_clients(system, front_end.relays(), &mut settings)?;
        args.overrides.apply(system, &mut settings)?;
        let applications = applications.map_or(settings.external_clients().max(1), usize::from);
        if settings.external_clients() < applications {
            let message = "a live cluster needs at least one external client for each application";
            return Err(BadInput::new("--option", message, "use --clients N"));
        }
        settings.seed = args.seed.unwrap_or(settings.seed);
        Ok(Target { system, front_end, settings, applications, script, origin })
    }

    /// A session on free ports of the loopback address, without the page.
    pub fn setup(&self, warn: fn(&str)) -> Setup {
        Setup {
            system: self.system,
            front_end: self.front_end,
            settings: self.settings.clone(),
            applications: self.applications,
            script: self.script.clone(),
            address: Ipv4Addr::LOCALHOST.into(),
            first_port: 0,
            advertised: None,
            allowed_hosts: Vec::new(),
            faults: None,
            control_ports: vec![0],
            page: Router::new(),
            record_to: None,
            version: crate::VERSION,
            budget: DEFAULT_BUDGET,
            warn,
        }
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
