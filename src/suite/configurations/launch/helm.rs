//! Helm values and templates. They cannot be read without their chart, so the error gives the `helm template` command.

use text::{Text, text};
use worker_api::import::ImportError;

use crate::printable;
use crate::product::Product;
use crate::setting::Place;
use crate::syntax::Source;
use crate::syntax::tree::Node;

pub fn is_template(text: &str) -> bool {
    text.contains("{{") && text.contains(".Values.") && text.lines().any(|line| line.starts_with("kind:"))
}

pub fn is_values(name: &str, root: &Node) -> bool {
    let has = |path: &[&str]| root.at(path).is_some();
    let is_typical = has(&["replicaCount"])
        || has(&["image", "repository"])
        || has(&["server", "replicas"])
        || root.entries().iter().any(|(_, section)| section.get("replicaCount").is_some());
    (is_typical || name.contains("values")) && !has(&["kind"]) && !has(&["services"])
}

/// `values` is the name of the file if it has values, and `None` for a template.
pub fn error(source: &Source, values: Option<&str>) -> ImportError {
    let chart = match Product::named_in(&source.text).filter(|_| values.is_some()) {
        Some(Product::Etcd) => "bitnami/etcd",
        Some(Product::Consul) if source.text.contains("bitnami") => "bitnami/consul",
        Some(Product::Consul) => "hashicorp/consul",
        Some(Product::Nacos) => "./nacos-k8s/helm",
        Some(Product::ZooKeeper) if source.text.contains("replicaCount") => "bitnami/zookeeper",
        _ => "CHART",
    };
    let file = values.filter(|name| name.contains('.')).map_or("values.yaml".to_owned(), printable);
    let command = Text::verbatim(format!("helm template {chart} -f {file}"));
    Place { file: source.file, ..Place::default() }.error(
        text!("this file is part of a Helm chart, which must be rendered first"),
        text!("run `{command}` with the chart that you installed, and import its output"),
    )
}
