//! Guesses the format of a file from the keys that its lines start with, or else from its name.

use worker_api::system_name::find_system_line;

use crate::etcd::{self, member_list};
use crate::product::Product;
use crate::{consul, nacos, zookeeper};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    ZooCfg,
    NacosProperties,
    ClusterConf,
    MemberList,
    Json,
    Yaml,
    Hcl,
    Shell,
}

/// A format, and a condition under which a file has it.
type Rule = (Format, fn(&File<'_>) -> bool);

/// From the strongest evidence to the weakest. The first match decides.
const RULES: &[Rule] = &[
    // The outer structure comes first, because a manifest can embed a file of any other format.
    (Format::Json, |file| file.starts_with_json_object()),
    (Format::Yaml, |file| file.is_deployment()),
    (Format::Yaml, |file| file.has_yaml_extension() && file.name.contains("values")),
    // A key that only one product has. In zoo.cfg, a space is a separator too.
    (Format::ZooCfg, |file| file.has_key(zookeeper::is_distinctive)),
    (Format::NacosProperties, |file| file.assigns(nacos::is_distinctive, &['=', ':'])),
    (Format::Yaml, |file| file.assigns(etcd::is_distinctive, &[':'])),
    (Format::Hcl, |file| file.assigns(consul::is_distinctive, &['=', '{'])),
    // A list of members.
    (Format::MemberList, |file| member_list::is_member_list(file.text)),
    (Format::ClusterConf, |file| nacos::is_cluster_conf(file.name, file.text)),
    // The extension.
    (Format::Yaml, |file| file.has_yaml_extension()),
    (Format::Hcl, |file| file.extension == "hcl"),
    // A command that starts a product, which the formats above may quote.
    (Format::Shell, |file| Product::may_be_launched_by(file.text)),
    // The product that the other files have shown.
    (Format::NacosProperties, |file| file.product == Some(Product::Nacos) && file.extension == "properties"),
    (Format::ZooCfg, |file| file.product == Some(Product::ZooKeeper) && file.is_plain_properties()),
    (Format::Shell, |file| file.product.is_some() && file.has_only_assignments()),
];

/// Keys of Compose files, Kubernetes manifests and Helm values.
const DEPLOYMENT_KEYS: [&str; 7] =
    ["apiVersion", "services", "containers", "command", "image", "replicas", "replicaCount"];

impl Format {
    /// Returns `None` if the file is not a configuration. `product` is given if other files have shown it.
    pub fn guess(name: &str, text: &str, product: Option<Product>) -> Option<Format> {
        if is_other_input(text) {
            return None;
        }

        let extension = name.rsplit_once('.').map(|(_, extension)| extension.to_ascii_lowercase()).unwrap_or_default();
        let keys = text.lines().filter_map(leading_key).collect();
        let file = File { name, extension, text, keys, product };
        RULES.iter().find(|(_, matches)| matches(&file)).map(|(format, _)| *format)
    }
}

/// Whether the text is a Netsplit script, binary data or a Jepsen log, which may contain the command that started etcd.
fn is_other_input(text: &str) -> bool {
    let is_script = find_system_line(text).is_some_and(|(system, _)| system.starts_with(char::is_alphabetic));
    is_script || text.contains('\0') || text.contains(":invoke")
}

/// The name that a line starts with, and what follows it.
fn leading_key(line: &str) -> Option<(&str, &str)> {
    let line = line.trim_start().trim_start_matches('"');
    let end = line.find(|char: char| !char.is_ascii_alphanumeric() && !"._-".contains(char))?;
    let rest = line[end..].trim_start_matches('"').trim();
    (end > 0 && !rest.is_empty()).then_some((&line[..end], rest))
}

/// The input of the rules.
struct File<'a> {
    name: &'a str,
    /// In lower case.
    extension: String,
    text: &'a str,
    /// The [`leading_key`] of each line that has one.
    keys: Vec<(&'a str, &'a str)>,
    product: Option<Product>,
}

impl File<'_> {
    fn has_key(&self, is_key: fn(&str) -> bool) -> bool {
        self.keys.iter().any(|(key, _)| is_key(key))
    }

    /// Whether a line starts with such a key and one of the separators.
    fn assigns(&self, is_key: fn(&str) -> bool, separators: &[char]) -> bool {
        self.keys.iter().any(|(key, rest)| is_key(key) && rest.starts_with(separators))
    }

    fn has_yaml_extension(&self) -> bool {
        matches!(self.extension.as_str(), "yaml" | "yml")
    }

    /// Comments are skipped, and `{{` starts a template.
    fn starts_with_json_object(&self) -> bool {
        let first = self.text.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with(['#', '/']));
        first.is_some_and(|line| line.starts_with('{') && !line.starts_with("{{"))
    }

    /// The keys of a deployment are common words, so the extension or a product must confirm them.
    fn is_deployment(&self) -> bool {
        self.assigns(|key| DEPLOYMENT_KEYS.contains(&key), &[':'])
            && (self.has_yaml_extension() || self.product.is_some() || Product::named_in(self.text).is_some())
    }

    fn has_only_assignments(&self) -> bool {
        self.keys.iter().all(|(key, rest)| rest.starts_with('=') || *key == "export")
    }

    /// Whether the file has only assignments, and none to an environment variable.
    fn is_plain_properties(&self) -> bool {
        let is_upper_case = |key: &str| !key.contains(|char: char| char.is_ascii_lowercase());
        let has_variable = self.has_key(|key| key == "export") || self.assigns(is_upper_case, &['=']);
        self.has_only_assignments() && !has_variable
    }
}
