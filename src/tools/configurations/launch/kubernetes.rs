//! The containers and ConfigMaps of Kubernetes manifests.

use super::Kind;
use super::container::{Container, MAX_CONTAINERS, MAX_FIELDS, Mount, UNKNOWN_VALUE, Variables, other_fields, words};
use crate::servers::Workload;
use crate::setting::Setting;
use crate::syntax::tree::{Node, Value};

const READ_FIELDS: [&str; 6] = ["name", "image", "command", "args", "env", "envFrom"];
const ZONE_LABELS: [&str; 2] = ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"];
const HOSTNAME_LABEL: &str = "kubernetes.io/hostname";
/// The limit on the sources of one projected volume.
const MAX_PROJECTED: usize = 8;
const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";

/// The object itself, or those in a `List` or an OpenShift `Template`.
fn objects(root: &Node) -> &[Node] {
    root.get("items").or(root.get("objects")).unwrap_or(root).items()
}

/// The name and `data` of each ConfigMap.
pub fn config_maps(root: &Node) -> Vec<(String, Node)> {
    let maps = objects(root).iter().filter(|object| object.text_at(&["kind"]) == "ConfigMap");
    let named = |map: &Node| (map.text_at(&["metadata", "name"]).to_owned(), map.get("data").cloned());
    let empty = Node { place: root.place, value: Value::Map([].into()) };
    maps.map(named).map(|(name, data)| (name, data.unwrap_or_else(|| empty.clone()))).collect()
}

/// Leaves out init containers and jobs, which use the products' images as clients.
pub fn containers(root: &Node) -> Vec<Container> {
    let mut containers = Vec::new();
    for object in objects(root).iter().filter(|object| !object.text_at(&["kind"]).ends_with("Job")) {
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
            let environment = environment(node, &mut unread);
            containers.push(Container {
                place: node.get("image").unwrap_or(node).place,
                name: node.text_at(&["name"]).to_owned(),
                image: node.text_at(&["image"]).to_owned(),
                command: ["command", "args"].into_iter().filter_map(|key| node.get(key)).flat_map(words).collect(),
                environment,
                mounts: all_mounts.take(MAX_FIELDS).flat_map(|mount| mounts(mount, pod)).collect(),
                kind: if kind == "Pod" { Kind::Pod } else { Kind::Container },
                is_stateful: kind == "StatefulSet",
                workload: workload.clone(),
                missing: Vec::from_iter(lacks_count.then(|| "replicas".to_owned())),
                unread,
            });
        }
    }
    containers
}

fn items<'a>(node: &'a Node, path: &[&str]) -> &'a [Node] {
    node.at(path).map_or(&[][..], Node::items)
}

/// The first map with `containers`, at any depth.
fn find_pod(node: &Node) -> Option<&Node> {
    node.get("containers").map(|_| node).or_else(|| node.entries().iter().find_map(|(_, child)| find_pod(child)))
}

/// `None` for the kinds whose number of pods the manifest does not give, and for a Pod that may run anywhere.
fn workload(object: &Node, pod: &Node) -> Option<Workload> {
    let kind = object.text_at(&["kind"]);
    if !["StatefulSet", "Deployment", "ReplicaSet", "ReplicationController", "Pod"].contains(&kind) {
        return None;
    }
    let replicas = object.at(&["spec", "replicas"]).map(|node| Setting::new(node.place, "replicas", node.text()));
    let node_name = pod.get("nodeName").map(|name| name.text().to_owned());
    let workload = Workload {
        is_numbered: kind == "StatefulSet",
        may_share_machine: items(pod, &["affinity", "podAntiAffinity", REQUIRED]).is_empty(),
        machine: node_name.or(required_label(pod, HOSTNAME_LABEL).map(|label| label.value)).unwrap_or_default(),
        zone: ZONE_LABELS.into_iter().find_map(|label| required_label(pod, label)),
        ..Workload::new(object.text_at(&["metadata", "name"]), replicas)?
    };
    Some(workload).filter(|workload| kind != "Pod" || !workload.machine.is_empty() || workload.zone.is_some())
}

/// The value that a label of the pod's node must have, if `nodeSelector` or the node affinity allows only one.
fn required_label(pod: &Node, label: &str) -> Option<Setting> {
    if let Some(value) = pod.at(&["nodeSelector", label]) {
        return Some(Setting::new(value.place, "nodeSelector", value.text()));
    }
    let [term] = items(pod, &["affinity", "nodeAffinity", REQUIRED, "nodeSelectorTerms"]) else { return None };
    let is_on_label = |rule: &&Node| rule.text_at(&["key"]) == label && rule.text_at(&["operator"]) == "In";
    let [value] = items(items(term, &["matchExpressions"]).iter().find(is_on_label)?, &["values"]) else { return None };
    Some(Setting::new(value.place, "affinity", value.text()))
}

/// Secrets are not read; they are added to `unread`.
fn environment(container: &Node, unread: &mut Vec<Setting>) -> Vec<Variables> {
    let mut environment = Vec::new();
    for source in items(container, &["envFrom"]) {
        match source.at(&["configMapRef", "name"]) {
            Some(name) => environment.push(Variables::ConfigMap {
                map: Setting::new(name.place, "envFrom", name.text()),
                prefix: source.text_at(&["prefix"]).to_owned(),
            }),
            None => unread.push(Setting::new(source.place, "envFrom.secretRef", "")),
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
    let name = mount.text_at(&["name"]);
    let Some(volume) =
        items(pod, &["volumes"]).iter().take(MAX_FIELDS).find(|volume| volume.text_at(&["name"]) == name)
    else {
        return Vec::new();
    };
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
