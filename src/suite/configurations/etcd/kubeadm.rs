//! kubeadm's `ClusterConfiguration`. It has the flags of etcd, but not the number of control plane nodes.

use crate::setting::Setting;
use crate::syntax::tree::Node;

/// The key of the setting that shows that kubeadm sets up the members.
pub const KIND: &str = "kubeadm kind";
pub const EXTERNAL_ENDPOINT: &str = "etcd.external.endpoints";

pub fn is_cluster_configuration(root: &Node) -> bool {
    root.text_at(&["kind"]) == "ClusterConfiguration"
}

pub fn settings(root: &Node) -> Vec<Setting> {
    let mut settings = Vec::new();
    for (name, node) in root.entries().iter().filter(|(name, _)| &**name != "etcd") {
        let setting = Setting::new(node.place, name, node.text());
        settings.push(if setting.name == "kind" { setting.with_key(KIND) } else { setting.overridden() });
    }
    for section in ["local", "external"] {
        for (name, node) in root.at(&["etcd", section]).map_or(&[][..], Node::entries) {
            let full_name = format!("etcd.{section}.{name}");
            match &**name {
                "extraArgs" | "extraEnvs" => settings.extend(node.items().iter().flat_map(arguments)),
                "endpoints" => {
                    settings.extend(node.items().iter().map(|url| Setting::new(node.place, &full_name, url.text())))
                }
                _ => settings.push(Setting::new(node.place, &full_name, "")),
            }
        }
    }
    settings
}

/// A map of flags or, since `v1beta4`, one name and its value.
fn arguments(item: &Node) -> Vec<Setting> {
    match item.get("name").zip(item.get("value")) {
        Some((name, value)) => {
            let setting = Setting::new(name.place, name.text(), value.text());
            vec![Setting { key: super::variable_key(name.text()).unwrap_or(setting.key.clone()), ..setting }]
        }
        None => item.settings(&[]),
    }
}
