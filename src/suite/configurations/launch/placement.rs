//! The nodes and zones on which Kubernetes may run a controller's pods.

use super::kubernetes::items;
use crate::servers::Workload;
use crate::setting::Setting;
use crate::syntax::tree::Node;

const ZONE_LABELS: [&str; 2] = ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"];
const HOSTNAME_LABEL: &str = "kubernetes.io/hostname";
const REQUIRED: &str = "requiredDuringSchedulingIgnoredDuringExecution";

/// `None` for the kinds whose number of pods the manifest does not give, and for a Pod that may run anywhere.
pub fn workload(object: &Node, pod: &Node) -> Option<Workload> {
    let kind = object.text_at(&["kind"]);
    if !["StatefulSet", "Deployment", "ReplicaSet", "ReplicationController", "Pod"].contains(&kind) {
        return None;
    }

    let replicas = object.at(&["spec", "replicas"]).map(|node| Setting::new(node.place, "replicas", node.text()));
    let machines = match pod.get("nodeName") {
        Some(name) => vec![name.text().to_owned()],
        None => allowed_values(pod, HOSTNAME_LABEL).into_iter().map(|label| label.value).collect(),
    };
    let zones = ZONE_LABELS.into_iter().map(|label| allowed_values(pod, label)).find(|zones| zones.len() == 1);
    let mut rules = items(pod, &["affinity", "podAntiAffinity", REQUIRED]).iter();
    let labels = object.at(&["spec", "template", "metadata", "labels"]);

    let workload = Workload {
        is_numbered: kind == "StatefulSet",
        separation: rules.find_map(|rule| selected_labels(rule.get("labelSelector")?, labels?)),
        machines,
        zone: zones.and_then(|mut zones| zones.pop()),
        ..Workload::new(object.text_at(&["metadata", "name"]), replicas)?
    };
    Some(workload).filter(|workload| kind != "Pod" || !workload.machines.is_empty() || workload.zone.is_some())
}

/// The values that `nodeSelector` or the node affinity allows for a label of the pod's node. Empty if any is allowed.
fn allowed_values(pod: &Node, label: &str) -> Vec<Setting> {
    if let Some(value) = pod.at(&["nodeSelector", label]) {
        return vec![Setting::new(value.place, "nodeSelector", value.text())];
    }

    let is_on_label = |rule: &&Node| rule.text_at(&["key"]) == label && rule.text_at(&["operator"]) == "In";
    let mut values = Vec::new();
    for term in items(pod, &["affinity", "nodeAffinity", REQUIRED, "nodeSelectorTerms"]) {
        let Some(rule) = items(term, &["matchExpressions"]).iter().find(is_on_label) else { return Vec::new() };
        values.extend(items(rule, &["values"]).iter().map(|value| Setting::new(value.place, "affinity", value.text())));
    }
    values
}

/// The labels by which a selector matches a pod. `None` unless it is known to match.
fn selected_labels(selector: &Node, labels: &Node) -> Option<String> {
    let mut conditions: Vec<(&str, &[Node])> = Vec::new();
    for (key, value) in selector.get("matchLabels").map_or(&[][..], Node::entries) {
        conditions.push((key, value.items()));
    }
    for rule in items(selector, &["matchExpressions"]) {
        let values = (rule.text_at(&["operator"]) == "In").then(|| items(rule, &["values"]))?;
        conditions.push((rule.text_at(&["key"]), values));
    }

    let matched = |(key, values): (&str, &[Node])| {
        let own = labels.get(key)?.text();
        values.iter().any(|value| value.text() == own).then(|| format!("{key}={own} "))
    };
    conditions.into_iter().map(matched).collect()
}
