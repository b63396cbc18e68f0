//! The containers and ConfigMaps of Kubernetes manifests.

use super::Kind;
use super::command::Interpreter;
use super::container::{
    Container, MAX_CONTAINERS, MAX_FIELDS, Mount, UNKNOWN_VALUE, Variables, names_admin_tool, other_fields, words,
};
use super::placement::workload;
use crate::accounting::{Part, Skipped};
use crate::durability::is_in_memory;
use crate::setting::Setting;
use crate::syntax::shell::Word;
use crate::syntax::tree::{Node, Value};

const READ_FIELDS: [&str; 6] = ["name", "image", "command", "args", "env", "envFrom"];
/// The limit on the sources of one projected volume.
const MAX_PROJECTED: usize = 8;

/// The object itself, or those in a `List` or an OpenShift `Template`.
pub fn objects(root: &Node) -> &[Node] {
    root.get("items").or(root.get("objects")).unwrap_or(root).items()
}

/// The name and `data` of each ConfigMap.
pub fn config_maps(root: &Node) -> Vec<(String, Node)> {
    let maps = objects(root).iter().filter(|object| object.text_at(&["kind"]) == "ConfigMap");
    let named = |map: &Node| (map.text_at(&["metadata", "name"]).to_owned(), map.get("data").cloned());
    let empty = Node { place: root.place, value: Value::Map([].into()) };
    maps.map(named).map(|(name, data)| (name, data.unwrap_or_else(|| empty.clone()))).collect()
}

/// The name and keys of each Secret.
pub fn secrets(root: &Node) -> Vec<(String, Vec<String>)> {
    let named = |secret: &Node| {
        let entries = ["data", "stringData"].into_iter().filter_map(|field| secret.get(field)).flat_map(Node::entries);
        (secret.text_at(&["metadata", "name"]).to_owned(), entries.map(|(key, _)| key.to_string()).collect())
    };
    objects(root).iter().filter(|object| object.text_at(&["kind"]) == "Secret").map(named).collect()
}

/// Leaves out init containers, which count as part of the others.
pub fn containers(root: &Node) -> Vec<Container> {
    let mut containers = Vec::new();
    for object in objects(root) {
        let Some(pod) = find_pod(object) else { continue };
        let workload = workload(object, pod);
        if workload.as_ref().is_some_and(|workload| workload.count == 0) {
            continue;
        }
        let kind = object.text_at(&["kind"]);
        let lacks_count = object.at(&["spec", "replicas"]).is_some_and(|count| count.text().parse::<u16>().is_err());
        // An init container often copies the configuration to its place.
        let init_mounts = items(pod, &["initContainers"]).iter().flat_map(|init| items(init, &["volumeMounts"]));
        let init_mounts: Vec<&Node> = init_mounts.take(MAX_FIELDS).collect();
        for node in items(pod, &["containers"]).iter().take(MAX_CONTAINERS - containers.len()) {
            let own_mounts = items(node, &["volumeMounts"]);
            let is_own = |mount: &Node| own_mounts.iter().any(|own| own.text_at(&["name"]) == mount.text_at(&["name"]));
            let all_mounts = own_mounts.iter().chain(init_mounts.iter().copied().filter(|mount| !is_own(mount)));
            let mut unread = other_fields(node, &READ_FIELDS);
            unread.extend(other_fields(pod, &["containers", "nodeName"]));
            if let Some(spec) = object.get("spec").filter(|spec| spec.get("template").is_some()) {
                let read: &[&str] = if workload.is_some() { &["template", "replicas"] } else { &["template"] };
                unread.extend(other_fields(spec, read));
            }
            let mut container = Container {
                place: node.get("image").unwrap_or(node).place,
                name: node.text_at(&["name"]).to_owned(),
                image: node.text_at(&["image"]).to_owned(),
                command: command(node),
                environment: environment(node),
                mounts: all_mounts.take(MAX_FIELDS).flat_map(|mount| mounts(mount, pod)).collect(),
                kind: if kind == "Pod" { Kind::Pod } else { Kind::Container },
                is_stateful: kind == "StatefulSet",
                workload: workload.clone(),
                missing: Vec::from_iter(lacks_count.then(|| "replicas".to_owned())),
                unread,
                skipped: other_commands(node, pod),
                memory_volumes: Vec::new(),
                owner: object.text_at(&["metadata", "name"]).to_owned(),
                has_own_network: pod.text_at(&["hostNetwork"]) != "true" && kind != "DaemonSet",
                is_job: kind.ends_with("Job"),
            };
            own_mounts.iter().take(MAX_FIELDS).for_each(|mount| add_volume(mount, pod, &mut container));
            containers.push(container);
        }
    }
    containers
}

pub fn items<'a>(node: &'a Node, path: &[&str]) -> &'a [Node] {
    node.at(path).map_or(&[][..], Node::items)
}

/// The first map with `containers`, at any depth.
fn find_pod(node: &Node) -> Option<&Node> {
    node.get("containers").map(|_| node).or_else(|| node.entries().iter().find_map(|(_, child)| find_pod(child)))
}

fn command(container: &Node) -> Vec<Word> {
    ["command", "args"].into_iter().filter_map(|key| container.get(key)).flat_map(words).collect()
}

/// A container's start hook, and the other containers of its pod that can write to its volumes or administer it.
fn other_commands(container: &Node, pod: &Node) -> Vec<Skipped> {
    // Each container repeats this work.
    const MAX_POD_CONTAINERS: usize = 8;
    if items(pod, &["containers"]).len() > MAX_POD_CONTAINERS {
        return vec![Skipped::new(pod.place, "containers", Part::Other)];
    }

    let hook = container.at(&["lifecycle", "postStart", "exec"]);
    let mut skipped = hook.map(|hook| Interpreter::skip(&command(hook))).unwrap_or_default();

    let is_shared = |mount: &Node| {
        let mut own = items(container, &["volumeMounts"]).iter().take(MAX_FIELDS);
        mount.text_at(&["readOnly"]) != "true" && own.any(|own| own.text_at(&["name"]) == mount.text_at(&["name"]))
    };
    let all = items(pod, &["initContainers"]).iter().chain(items(pod, &["containers"]));
    for other in all.filter(|other| other.place != container.place) {
        let words = command(other);
        let has_access = items(other, &["volumeMounts"]).iter().any(is_shared)
            || words.iter().any(|word| names_admin_tool(&word.text));
        match other.get("command") {
            _ if !has_access => {}
            Some(_) => skipped.extend(Interpreter::skip(&words)),
            None => skipped.push(Skipped::new(other.place, "container", Part::Other)),
        }
    }
    skipped
}

/// Records a volume in memory, and accounts for one whose content is not in a ConfigMap.
fn add_volume(mount: &Node, pod: &Node, container: &mut Container) {
    let target = mount.text_at(&["mountPath"]);
    let volume = volume(mount, pod);
    let field = |path: &[&str]| volume.and_then(|volume| volume.at(path));

    if let Some(medium) = field(&["emptyDir", "medium"]).filter(|medium| medium.text() == "Memory") {
        container.memory_volumes.push(Setting::new(medium.place, "emptyDir.medium", target));
    } else if let Some(path) = field(&["hostPath", "path"]).filter(|path| is_in_memory(path.text())) {
        container.memory_volumes.push(Setting::new(path.place, "hostPath", target));
    }

    let is_config_map = |source: &Node| source.get("configMap").is_some();
    let sources = field(&["projected", "sources"]).or(volume).map(Node::items);
    if field(&["emptyDir"]).is_none() && !sources.is_some_and(|sources| sources.iter().all(is_config_map)) {
        container.skipped.push(Skipped::new(mount.place, "volumeMounts", Part::Mount(target.to_owned())));
    }
}

fn volume<'a>(mount: &Node, pod: &'a Node) -> Option<&'a Node> {
    items(pod, &["volumes"])
        .iter()
        .take(MAX_FIELDS)
        .find(|volume| volume.text_at(&["name"]) == mount.text_at(&["name"]))
}

fn environment(container: &Node) -> Vec<Variables> {
    let mut environment = Vec::new();
    for source in items(container, &["envFrom"]) {
        match source.at(&["configMapRef", "name"]) {
            Some(name) => environment.push(Variables::ConfigMap {
                map: Setting::new(name.place, "envFrom", name.text()),
                prefix: source.text_at(&["prefix"]).to_owned(),
            }),
            None => {
                let name = source.text_at(&["secretRef", "name"]);
                environment.push(Variables::Secret(Setting::new(source.place, "envFrom.secretRef", name)));
            }
        }
    }
    for item in items(container, &["env"]) {
        let Some(name) = item.get("name") else { continue };
        let value = if item.get("valueFrom").is_some() { UNKNOWN_VALUE } else { item.text_at(&["value"]) };
        let variable = Setting::new(name.place, name.text(), value);
        environment.push(match item.at(&["valueFrom", "configMapKeyRef"]) {
            Some(entry) => {
                let [map, key] = ["name", "key"].map(|field| entry.text_at(&[field]).to_owned());
                Variables::ConfigMapKey { variable, map, key }
            }
            None => Variables::One(variable),
        });
    }
    environment
}

/// The ConfigMaps of a volume mount.
fn mounts(mount: &Node, pod: &Node) -> Vec<Mount> {
    let Some(volume) = volume(mount, pod) else { return Vec::new() };
    let sources = [volume].into_iter().chain(items(volume, &["projected", "sources"])).take(MAX_PROJECTED);
    let config_map = |map: &Node| {
        let path = mount.text_at(&["subPath"]);
        let renamed = items(map, &["items"]).iter().find(|item| item.text_at(&["path"]) == path);
        Mount {
            source: Setting::new(mount.place, "volumeMounts", map.text_at(&["name"])),
            is_config_map: true,
            key: renamed.map_or(path, |item| item.text_at(&["key"])).to_owned(),
            target: mount.text_at(&["mountPath"]).to_owned(),
        }
    };
    sources.filter_map(|source| source.get("configMap")).map(config_map).collect()
}
