//! The agents that the files describe, each with the settings of its files, variables and flags.

use text::Text;
use worker_api::import::ImportError;

use super::PRODUCT;
use crate::detect;
use crate::draft::refusal;
use crate::input::Input;
use crate::launch::Launch;
use crate::processes::Process;
use crate::product::Product;
use crate::servers::Workload;
use crate::setting::Setting;
use crate::syntax::Source;

/// The flags whose key is not their name with underscores.
const FLAGS: [(&str, &str); 5] = [
    ("node", "node_name"),
    ("join", "start_join"),
    ("bind", "bind_addr"),
    ("advertise", "advertise_addr"),
    ("dc", "datacenter"),
];
/// The variables of Bitnami's image, with their keys and the defaults that differ from Consul's (`libconsul.sh`).
const BITNAMI_VARIABLES: [(&str, &str, &str); 6] = [
    ("CONSUL_AGENT_MODE", "server", "true"),
    ("CONSUL_BOOTSTRAP_EXPECT", "bootstrap_expect", "1"),
    ("CONSUL_RAFT_MULTIPLIER", "performance.raft_multiplier", "1"),
    ("CONSUL_RETRY_JOIN_ADDRESS", "retry_join", ""),
    ("CONSUL_NODE_NAME", "node_name", ""),
    ("CONSUL_DATACENTER", "datacenter", ""),
];
/// The keys of `node_meta` that commonly hold the zone.
const ZONE_TAGS: [&str; 5] = ["zone", "az", "availability_zone", "availability-zone", "rack"];

#[derive(Clone, Default)]
pub struct Agent {
    /// In order of increasing precedence.
    pub settings: Vec<Setting>,
    pub workload: Option<Workload>,
    is_container: bool,
}

impl Agent {
    /// The setting that decides `key`, unless its value is a placeholder.
    pub fn get(&self, key: &str) -> Option<&Setting> {
        let last = self.settings.iter().rfind(|setting| setting.key == key && !setting.value.is_empty());
        last.filter(|setting| !setting.is_placeholder())
    }

    /// The number of processes with these settings.
    pub fn count(&self) -> usize {
        self.workload.as_ref().map_or(1, |workload| workload.count)
    }

    pub fn process(&self) -> Process {
        Process { is_replicated: self.count() > 1, ..Process::new(self.settings.clone(), true) }
    }

    /// The setting with which it elects itself, without waiting for other servers.
    pub fn bootstrap(&self) -> Option<&Setting> {
        let flag = self.get("bootstrap").filter(|flag| flag.boolean() == Ok(true));
        flag.or(self.get("bootstrap_expect").filter(|expect| expect.value == "1"))
    }

    pub fn zone(&self) -> Option<&Setting> {
        let redundancy = self.get("autopilot.redundancy_zone_tag").map(|tag| tag.value.to_ascii_lowercase());
        redundancy.as_deref().into_iter().chain(ZONE_TAGS).find_map(|tag| self.get(&format!("node_meta.{tag}")))
    }

    pub fn datacenter(&self) -> &str {
        self.get("datacenter").map_or("dc1", |setting| &setting.value)
    }

    /// Without `server`, an agent that bootstraps is taken to be started with the flag.
    ///
    /// # Errors
    /// Consul refuses the combination of `server`, `bootstrap` and `bootstrap_expect`.
    pub fn is_server(&self) -> Result<bool, ImportError> {
        let (bootstrap, expect) = (self.get("bootstrap"), self.get("bootstrap_expect"));
        let is_server = self.get("server").map(Setting::boolean).transpose()?;
        let is_bootstrap = bootstrap.map(Setting::boolean).transpose()? == Some(true);
        let expected = expect.map(Setting::integer).transpose()?.unwrap_or(0);
        let reason = match (expected, is_bootstrap, is_server) {
            (..=-1, ..) => format!("bootstrap_expect cannot be {expected}. Must be greater than or equal to zero"),
            (1.., true, _) => "'bootstrap_expect > 0' and 'bootstrap = true' are mutually exclusive".to_owned(),
            (1.., _, Some(false)) => "'bootstrap_expect > 0' requires 'server = true'".to_owned(),
            (_, true, Some(false)) => "'bootstrap = true' requires 'server = true'".to_owned(),
            _ => return Ok(is_server.unwrap_or(expected > 0 || is_bootstrap)),
        };
        let place = expect.filter(|_| expected != 0).or(bootstrap).map(|setting| setting.place);
        Err(refusal(PRODUCT, place.unwrap_or_default(), Text::verbatim(reason)))
    }
}

/// Returns at least one agent. Files and commands that do not tell agents apart apply to all of them.
pub fn agents(input: &Input) -> Result<Vec<Agent>, ImportError> {
    let mut parts: Vec<Agent> = input
        .documents
        .iter()
        .map(|document| Agent { settings: document.settings.clone(), ..Agent::default() })
        .collect();
    let has_several_images = input.launches.iter().filter(|launch| !launch.image.is_empty()).count() > 1;
    for launch in &input.launches {
        let (settings, workload) = (launch_settings(launch)?, launch.workload.clone());
        parts.push(Agent {
            settings,
            workload,
            is_container: launch.is_container() || has_several_images && !launch.image.is_empty(),
        });
    }
    let count = |has: fn(&Agent) -> bool| parts.iter().filter(|part| has(part)).count();
    let says =
        |part: &Agent, is_server: bool| part.get("server").is_some_and(|server| server.boolean() == Ok(is_server));
    let has_both_kinds = [true, false].into_iter().all(|is_server| parts.iter().any(|part| says(part, is_server)));
    let has_containers = count(|part| part.is_container) > 0;
    let has_names = count(|part| part.get("node_name").is_some()) > 1;
    let has_zones = count(|part| part.zone().is_some()) > 1;
    let (own, shared): (Vec<_>, Vec<_>) = parts.into_iter().partition(|part| {
        part.is_container
            || !has_containers && (has_names && part.get("node_name").is_some() || has_zones && part.zone().is_some())
            || has_both_kinds && part.get("server").is_some()
    });
    let shared: Vec<Setting> = shared.into_iter().flat_map(|part| part.settings).collect();
    let own = if own.is_empty() { vec![Agent::default()] } else { own };
    Ok(own.into_iter().map(|agent| Agent { settings: [shared.clone(), agent.settings].concat(), ..agent }).collect())
}

fn launch_settings(launch: &Launch) -> Result<Vec<Setting>, ImportError> {
    let inline = |setting: &Setting| {
        let document = detect::parse_config("", &Source::embedded(setting.place, &setting.value), Product::Consul);
        document.map(|document| document.settings)
    };
    let local_config = launch.variable("CONSUL_LOCAL_CONFIG");
    // The official image ignores these variables. Without an image, only they can be meant.
    let is_bitnami =
        launch.image.contains("bitnami") || Product::of_image(&launch.image).is_none() && launch.flags.is_empty();
    let is_client = launch.variable("CONSUL_AGENT_MODE").is_some_and(|mode| mode.value != "server");
    let mut settings = Vec::new();
    if launch.image.contains("bitnami") && !is_client {
        let absent = BITNAMI_VARIABLES
            .iter()
            .filter(|(name, _, default)| !default.is_empty() && launch.variable(name).is_none());
        settings.extend(absent.map(|(name, key, default)| launch.default_setting(name, key, default)));
    }
    let environment = launch.convert_environment(|variable| {
        match BITNAMI_VARIABLES.iter().find(|(name, ..)| is_bitnami && *name == variable.name) {
            Some((_, "server", _)) => vec![Setting { value: (!is_client).to_string(), ..variable.with_key("server") }],
            Some((_, "bootstrap_expect", _)) if is_client => Vec::new(),
            Some((_, key, _)) => vec![variable.with_key(key)],
            None => Vec::new(),
        }
    });
    settings
        .extend(environment.into_iter().filter(|setting| local_config.is_none_or(|local| local.name != setting.name)));
    settings.extend(launch.documents.iter().flat_map(|document| document.settings.clone()));
    settings.extend(local_config.map(inline).transpose()?.unwrap_or_default());
    if launch.program.is_empty() && launch.flags.is_empty() && launch.is_container() && !is_bitnami {
        // The official image runs `agent -dev`.
        settings.push(launch.default_setting("-dev", "bootstrap_expect", "1"));
    }
    for flag in &launch.flags {
        match (flag.key.as_str(), flag.value.split_once(':')) {
            ("hcl", _) => settings.extend(inline(flag)?),
            ("dev", _) => settings.push(Setting { value: "1".to_owned(), ..flag.with_key("bootstrap_expect") }),
            ("node-meta", Some((tag, value))) => {
                settings.push(Setting { value: value.to_owned(), ..flag.with_key(&format!("node_meta.{tag}")) })
            }
            (name, _) => {
                let renamed = FLAGS.iter().find(|(known, _)| *known == name);
                settings.push(flag.with_key(&renamed.map_or(name, |(_, key)| key).replace('-', "_")));
            }
        }
    }
    Ok(settings)
}
