//! The documents of Compose files and Kubernetes manifests that concern the product, but start none of its servers.

use std::collections::BTreeSet;

use text::{Text, text};
use worker_api::import::ImportError;

use super::{COMPOSE_CONFIG, KUBECTL_GET, KUSTOMIZE, Part, Skipped, is_listed};
use crate::draft::USUAL_SIZE;
use crate::launch::Launch;
use crate::launch::kubernetes::{containers, objects};
use crate::product::Product;
use crate::syntax::tree::{Node, Value};

/// These start nothing, and change no other object. ConfigMaps and Secrets count where a container refers to them.
const PASSIVE_KINDS: &str = "Certificate ClusterIssuer ClusterRole ClusterRoleBinding ConfigMap CustomResourceDefinition \
    Endpoints EndpointSlice Ingress InitConfiguration Issuer JoinConfiguration KubeProxyConfiguration KubeletConfiguration \
    Namespace NetworkPolicy PersistentVolume PersistentVolumeClaim PodDisruptionBudget PodMonitor PodSecurityPolicy \
    PriorityClass PrometheusRule Role RoleBinding Route Secret Service ServiceAccount ServiceMonitor StorageClass \
    ValidatingWebhookConfiguration";
const COMPOSE_SECTIONS: &str = "configs name networks secrets services version volumes";

/// `launches` are the containers that were found in `manifests`.
pub fn skipped(manifests: &[Node], launches: &[Launch], product: Product) -> Vec<Skipped> {
    let mut inventory = Inventory { launches, product, seen: BTreeSet::new(), skipped: Vec::new() };
    for root in manifests {
        if root.get("kind").is_some() {
            objects(root).iter().for_each(|object| inventory.add_object(object));
        } else if root.size() > 1 {
            inventory.add_compose_file(root);
        }
    }
    inventory.skipped
}

struct Inventory<'a> {
    launches: &'a [Launch],
    product: Product,
    /// The kind and name of each object and service so far.
    seen: BTreeSet<(&'a str, &'a str)>,
    skipped: Vec<Skipped>,
}

impl<'a> Inventory<'a> {
    fn add_object(&mut self, object: &'a Node) {
        let kind = object.text_at(&["kind"]);
        let name = object.text_at(&["metadata", "name"]);
        let is_repeated = !self.seen.insert((kind, name));

        let command = if kind == "Kustomization" || object.get("patches").is_some() {
            Some(KUSTOMIZE)
        } else if is_listed(PASSIVE_KINDS, kind) {
            (is_repeated && is_listed("ConfigMap Secret", kind)).then_some(KUSTOMIZE)
        } else if self.starts_server(object) {
            // The static pods of several nodes have one name.
            (is_repeated && kind != "Pod").then_some(KUSTOMIZE)
        } else if containers(object).iter().any(|container| !container.image.is_empty()) {
            // Another program, unless it replaces the servers' object, or they were not found anywhere else.
            let may_be_server = self.is_owner(name) || self.launches.is_empty() && self.is_concerned(object);
            may_be_server.then_some(KUSTOMIZE)
        } else if is_listed("DaemonSet Deployment Pod StatefulSet", kind) {
            (self.launches.is_empty() || self.is_concerned(object)).then_some(KUSTOMIZE)
        } else {
            self.is_concerned(object).then_some(KUBECTL_GET)
        };
        self.skipped.extend(command.map(|command| Skipped::new(object.place, kind, Part::Override(command))));
    }

    fn add_compose_file(&mut self, root: &'a Node) {
        let Some(services) = root.get("services") else {
            // The first version of the format, an excerpt, or no manifest at all.
            if !self.starts_server(root) {
                self.skipped.push(Skipped::new(root.place, "document", Part::Other));
            }
            return;
        };

        for (key, section) in root.entries() {
            if !key.starts_with('x') && !is_listed(COMPOSE_SECTIONS, key) {
                self.skipped.push(Skipped::new(section.place, key, Part::Override(COMPOSE_CONFIG)));
            }
        }
        for (name, service) in services.entries() {
            let is_override = if self.starts_server(service) {
                let is_repeated = !self.seen.insert(("service", name));
                // Each of three or more hosts may have a complete file of its own.
                let complete = self.launches.iter().filter(|launch| launch.owner == **name && !launch.image.is_empty());
                is_repeated && complete.count() < USUAL_SIZE
            } else {
                self.is_owner(name) || self.launches.is_empty() && self.is_concerned(root)
            };
            if is_override {
                self.skipped.push(Skipped::new(service.place, "service", Part::Override(COMPOSE_CONFIG)));
            }
        }
    }

    fn starts_server(&self, node: &Node) -> bool {
        contains(node, &|node| self.launches.iter().any(|launch| launch.place == node.place))
    }

    fn is_owner(&self, name: &str) -> bool {
        !name.is_empty() && self.launches.iter().any(|launch| launch.owner == name)
    }

    /// Whether any value names the product, or the object that starts it.
    fn is_concerned(&self, node: &Node) -> bool {
        contains(node, &|node| self.is_owner(node.text()) || Product::named_in(node.text()) == Some(self.product))
    }
}

fn contains(node: &Node, is_match: &dyn Fn(&Node) -> bool) -> bool {
    is_match(node)
        || match &node.value {
            Value::Scalar(_) => false,
            Value::List(items) => items.iter().any(|item| contains(item, is_match)),
            Value::Map(entries) => entries.iter().any(|(_, value)| contains(value, is_match)),
        }
}

/// For manifests in which no server was found: an error that says what to give instead, if they name a product.
pub fn explain_unread(manifests: &[Node]) -> Option<ImportError> {
    let (product, skipped) = manifests.iter().flat_map(objects).find_map(|object| {
        let kind = object.text_at(&["kind"]);
        let mut services = object.get("services").map_or(&[][..], Node::entries).iter();
        let (product, part) = if kind.is_empty() {
            let (product, service) = services.find_map(|(name, service)| Some((Product::named_in(name)?, service)))?;
            let is_whole = service.get("image").or(service.get("build")).is_some();
            (product, if is_whole { Part::Other } else { Part::Override(COMPOSE_CONFIG) })
        } else if let Some(product) = Product::named_in(kind) {
            (product, Part::Override(KUBECTL_GET))
        } else {
            let product =
                Product::named_in(object.text_at(&["metadata", "name"])).filter(|_| !is_listed(PASSIVE_KINDS, kind))?;
            (product, if containers(object).is_empty() { Part::Override(KUSTOMIZE) } else { Part::Other })
        };
        Some((product, Skipped::new(object.place, kind, part)))
    })?;

    let commands =
        Text::list(skipped.replacements(product).iter().map(|command| Text::verbatim(format!("`{command}`"))));
    Some(skipped.place.error(
        text!("the settings of {product} cannot be read from this file", product = Text::verbatim(product.name())),
        text!("give the configuration of the running servers instead: the output of {commands}"),
    ))
}
