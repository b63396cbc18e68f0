//! The services of a Compose file.

use worker_api::import::MAX_FILE_BYTES;

use super::Kind;
use super::container::{Container, MAX_CONTAINERS, Mount, UNKNOWN_VALUE, Variables, other_fields, words};
use crate::accounting::{Part, Skipped};
use crate::durability::is_in_memory;
use crate::servers::Workload;
use crate::setting::{Place, Setting};
use crate::syntax::shell::assignment;
use crate::syntax::tree::{Node, Value};
use crate::{file_name, printable};

const READ_FIELDS: [&str; 10] =
    ["image", "entrypoint", "command", "args", "env", "environment", "env_file", "extends", "scale", "deploy"];
/// `extends` is followed this deep.
const MAX_BASES: usize = 4;

/// Also finds containers in the first version of the format, which has no `services`, and in excerpts.
pub fn containers(root: &Node) -> Vec<Container> {
    let mut networks = root.get("networks").map_or(&[][..], Node::entries).iter();
    let is_swarm = networks.any(|(_, network)| network.text_at(&["driver"]) == "overlay");
    let mut reader =
        Reader { is_swarm, volumes: root.get("volumes").cloned(), containers: Vec::new(), extended_bytes: 0 };
    let services = root.get("services").unwrap_or(root);
    reader.visit("", services, services);
    reader.containers
}

struct Reader {
    is_swarm: bool,
    /// The definitions of the named volumes.
    volumes: Option<Node>,
    containers: Vec<Container>,
    /// The size of the services that others extend. It is limited like that of YAML's aliases.
    extended_bytes: usize,
}

impl Reader {
    fn visit(&mut self, name: &str, node: &Node, services: &Node) {
        let is_field = |key: &&str| node.get(key).is_some_and(|field| field.get("image").is_none());
        match &node.value {
            _ if self.containers.len() >= MAX_CONTAINERS => {}
            _ if ["image", "command", "build", "extends"].iter().any(is_field) => {
                let (layers, missing) = self.layers(node, services);
                if let Some(mut container) = service(name, &layers, self.is_swarm) {
                    container.missing.extend(missing);
                    layers.iter().for_each(|layer| self.add_volumes(layer, &mut container));
                    self.containers.push(container);
                }
            }
            Value::Scalar(_) => {}
            Value::List(items) => items.iter().for_each(|item| self.visit(name, item, node)),
            Value::Map(entries) => entries.iter().for_each(|(key, value)| self.visit(key, value, node)),
        }
    }

    /// Adds the volumes in memory, and accounts for those whose content is not on the host.
    fn add_volumes(&self, service: &Node, container: &mut Container) {
        let items = |key| service.get(key).map_or(&[][..], Node::items);
        for tmpfs in items("tmpfs") {
            let target = tmpfs.text().split(':').next().unwrap_or_default();
            container.memory_volumes.push(Setting::new(tmpfs.place, "tmpfs", target));
        }

        for volume in items("volumes").iter().chain(items("secrets")) {
            let Some((source, target)) = paths(volume) else { continue };
            let options = self.volumes.as_ref().and_then(|volumes| volumes.at(&[source, "driver_opts"]));
            if options.unwrap_or(volume).text_at(&["type"]) == "tmpfs" || is_in_memory(source) {
                container.memory_volumes.push(Setting::new(volume.place, "tmpfs", target));
            } else if mount(volume).is_none() {
                container.skipped.push(Skipped::new(volume.place, "volumes", Part::Mount(target.to_owned())));
            }
        }
    }

    /// A service and those that it extends, and the name of one that could not be followed.
    fn layers<'a>(&mut self, service: &'a Node, services: &'a Node) -> (Vec<&'a Node>, Option<String>) {
        let mut layers = vec![service];
        while let Some(extends) = layers[layers.len() - 1].get("extends") {
            let name = extends.get("service").unwrap_or(extends);
            let can_follow =
                extends.get("file").is_none() && layers.len() <= MAX_BASES && self.extended_bytes < MAX_FILE_BYTES;
            let Some(base) = can_follow.then(|| services.get(name.text())).flatten() else {
                let name = printable(file_name(extends.get("file").unwrap_or(name).text()));
                return (layers, Some(format!("extends {name}")));
            };
            self.extended_bytes += base.size();
            layers.push(base);
        }
        (layers, None)
    }
}

/// `None` if the service is scaled to zero.
fn service(name: &str, layers: &[&Node], is_swarm: bool) -> Option<Container> {
    let node = layers.first()?;
    let mut container =
        Container { place: node.place, name: name.to_owned(), kind: Kind::Container, ..Container::default() };
    let get = |path: &[&str]| layers.iter().find_map(|layer| layer.at(path));
    let all = |key: &'static str| layers.iter().rev().filter_map(move |layer| layer.get(key)).flat_map(Node::items);

    container.image = get(&["image"]).map_or("", Node::text).to_owned();
    container.command =
        ["entrypoint", "command", "args"].into_iter().filter_map(|key| get(&[key])).flat_map(words).collect();
    container.command.iter_mut().for_each(|word| word.text = word.text.replace("$$", "$"));
    container.environment.push(Variables::Substitutions);
    for file in all("env_file") {
        let path = Setting::new(file.place, "env_file", file.get("path").unwrap_or(file).text());
        container.environment.push(Variables::File { path });
    }
    container.environment.extend(all("environment").chain(all("env")).flat_map(variables).map(Variables::One));
    container.mounts = all("volumes").filter_map(mount).collect();
    container.owner = name.to_owned();
    container.has_own_network = get(&["network_mode"]).is_none_or(|mode| mode.text() != "host");
    container.unread = layers.iter().flat_map(|layer| other_fields(layer, &READ_FIELDS)).collect();
    container.unread.extend(get(&["deploy"]).map(|deploy| other_fields(deploy, &["replicas"])).unwrap_or_default());

    let replicas = get(&["deploy", "replicas"]).map(|node| Setting::new(node.place, "replicas", node.text()));
    let replicas = replicas.or(get(&["scale"]).map(|node| Setting::new(node.place, "scale", node.text())));
    let malformed = replicas.as_ref().filter(|replicas| replicas.value.parse::<u16>().is_err());
    container.missing.extend(malformed.map(|replicas| replicas.name.clone()));
    let constraints = get(&["deploy", "placement", "constraints"]).map_or(&[][..], Node::items);
    let constraint = |ending: &str| {
        constraints.iter().find_map(|constraint| {
            let (_, value) = constraint.text().split_once("==").filter(|(key, _)| key.trim().ends_with(ending))?;
            Some(Setting::new(constraint.place, "constraints", value))
        })
    };
    // With the host's network, the addresses tell which machine a server is on.
    let is_on_one_host = !is_swarm && get(&["deploy", "placement"]).is_none() && container.has_own_network;
    let machines = match constraint("node.hostname").or_else(|| constraint("node.id")) {
        Some(node) => vec![node.value],
        None if is_on_one_host => vec![format!("Docker host {}", node.place.file)],
        None => Vec::new(),
    };
    let is_spread = get(&["deploy", "placement", "max_replicas_per_node"]).is_some_and(|max| max.text() == "1");
    let separation = is_spread.then(|| name.to_owned());
    let is_global = get(&["deploy", "mode"]).is_some_and(|mode| mode.text() == "global");
    let workload = Workload::new(name, replicas).filter(|_| !is_global);
    container.workload =
        workload.map(|workload| Workload { machines, separation, zone: constraint("zone"), ..workload });
    Some(container).filter(|container| container.workload.as_ref().is_none_or(|workload| workload.count > 0))
}

/// An item of `environment`: `NAME=value`, a name whose value comes from the shell, a name with a value, or a map.
fn variables(item: &Node) -> Vec<Setting> {
    let variable = |place: Place, name: &str, value: &str| Setting::new(place, name, &value.replace("$$", "$"));
    match assignment(item.text()) {
        Some((name, value)) => vec![variable(item.place, name, value)],
        None if !item.text().is_empty() => {
            let (name, value) = item.text().split_once('=').unwrap_or((item.text(), UNKNOWN_VALUE));
            vec![variable(item.place, name, value)]
        }
        None if item.get("name").is_some() => {
            vec![variable(item.place, item.text_at(&["name"]), item.get("value").map_or(UNKNOWN_VALUE, Node::text))]
        }
        None => item.entries().iter().map(|(name, value)| variable(value.place, name, value.text())).collect(),
    }
}

/// The source and the target of a volume.
fn paths(volume: &Node) -> Option<(&str, &str)> {
    let mut parts = volume.text().split(':');
    match volume.get("target") {
        Some(target) => Some((volume.text_at(&["source"]), target.text())),
        None => Some((parts.next()?, parts.find(|part| part.starts_with('/'))?)),
    }
}

/// `None` for a named volume.
fn mount(volume: &Node) -> Option<Mount> {
    let (source, target) = paths(volume)?;
    source.starts_with(['.', '/', '~', '$']).then(|| Mount {
        source: Setting::new(volume.place, "volumes", source.trim_start_matches("${PWD}/").trim_start_matches("$PWD/")),
        is_config_map: false,
        key: String::new(),
        target: target.to_owned(),
    })
}
