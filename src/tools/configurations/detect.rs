//! Recognises the kind of a file by its content, and parses it.

use text::{Text, text};
use worker_api::import::{ImportError, InputFile, MAX_FILE_BYTES};
use worker_api::system_name::find_system_line;

use crate::etcd::{self, Launch};
use crate::setting::{Place, Setting};
use crate::syntax::{Source, hcl, json, properties, yaml};
use crate::{consul, file_name, nacos, zookeeper};

/// No real cluster comes near these limits, which bound the time that an import takes.
const MAX_FILES: usize = 32;
pub const MAX_SETTINGS: usize = 2_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Product {
    Etcd,
    Consul,
    Nacos,
    ZooKeeper,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Format {
    ZooCfg,
    NacosProperties,
    ClusterConf,
    Json,
    Yaml,
    Hcl,
    Shell,
}

/// A parsed file.
pub struct Document {
    /// Its index in the request.
    pub file: u32,
    /// Without folders.
    pub name: String,
    pub product: Product,
    /// The settings of a configuration file in the product's own format.
    pub settings: Vec<Setting>,
    /// The etcd processes that the file starts or prepares.
    pub launches: Vec<Launch>,
}

/// Parses the files of one cluster. A file that says too little to be recognised by itself is read as the others' product.
pub fn parse_all(files: &[InputFile]) -> Result<(Product, Vec<Document>), ImportError> {
    if files.len() > MAX_FILES {
        let hint = text!("import at most {max} files at once", max = MAX_FILES);
        return Err(Place::default().error(text!("too many files"), hint));
    }
    let parsed: Vec<_> = files.iter().zip(0..).map(|(file, index)| parse(index, file, None)).collect();
    let product = parsed.iter().flatten().next().map(|document| document.product);
    let mut documents = Vec::new();
    for (result, file) in parsed.into_iter().zip(files) {
        let document = match result {
            Err(error) if error.is_unknown_kind && product.is_some() => {
                parse(error.file, file, product).map_err(|error| ImportError { is_unknown_kind: false, ..error })?
            }
            result => result?,
        };
        if Some(document.product) != product {
            let place = Place { file: document.file, ..Place::default() };
            return Err(
                place.error(text!("the files belong to different products"), text!("import one cluster at a time"))
            );
        }
        documents.push(document);
    }
    Ok((product.ok_or_else(|| unknown_kind(0))?, documents))
}

/// Parses one file. `product` is given if other files have shown which it must be.
pub fn parse(index: u32, file: &InputFile, product: Option<Product>) -> Result<Document, ImportError> {
    const SAMPLED_BYTES: usize = 64 << 10;
    let (name, place) = (file_name(&file.name), Place { file: index, ..Place::default() });
    if file.bytes.len() > MAX_FILE_BYTES {
        let sample = Source::decode(index, &file.bytes[..SAMPLED_BYTES]);
        let is_unknown_kind = match format(name, &sample.text, product) {
            Some(Format::Json) => !names_a_product(&sample.text),
            format => format.is_none(),
        };
        return Err(ImportError { is_unknown_kind, ..too_large(place, text!("the file is larger than 1 MB")) });
    }
    let source = Source::decode(index, &file.bytes);
    if source.text.trim().is_empty() && product.is_none() {
        let mut error = unknown_kind(index);
        error.diagnostic.message = text!("the file is empty");
        return Err(error);
    }
    let document =
        |product, settings, launches| Document { file: index, name: name.to_owned(), product, settings, launches };
    let format = format(name, &source.text, product).ok_or_else(|| unknown_kind(index))?;
    let document = match format {
        Format::ZooCfg => document(Product::ZooKeeper, properties::parse(&source)?, Vec::new()),
        Format::NacosProperties => document(Product::Nacos, properties::parse(&source)?, Vec::new()),
        Format::ClusterConf => document(Product::Nacos, nacos::cluster_conf(&source)?, Vec::new()),
        Format::Shell => document(Product::Etcd, Vec::new(), etcd::launches_in_text(&source)?),
        Format::Json | Format::Yaml | Format::Hcl => {
            let roots = match format {
                Format::Json => json::parse(&source).map(|root| vec![root]),
                Format::Hcl => hcl::parse(&source).map(|root| vec![root]),
                _ => yaml::parse(&source),
            };
            let is_foreign = format == Format::Json && product.is_none() && !names_a_product(&source.text);
            let roots = roots.map_err(|error| if is_foreign { unknown_kind(index) } else { error })?;
            let is_consul = |root| product == Some(Product::Consul) || consul::is_agent_config(root);
            match roots.first() {
                Some(root) if format != Format::Yaml && is_consul(root) => {
                    document(Product::Consul, consul::settings(root), Vec::new())
                }
                Some(root) if format != Format::Hcl && etcd::is_config_file(root, product.is_some()) => {
                    document(Product::Etcd, root.settings(&[]), Vec::new())
                }
                _ => document(Product::Etcd, Vec::new(), etcd::launches_in_manifests(&roots)?),
            }
        }
    };
    let count = document.settings.len() + document.launches.iter().map(Launch::size).sum::<usize>();
    if count > MAX_SETTINGS {
        return Err(too_many_settings(place));
    }
    let is_known = count > 0 || product == Some(document.product) && format != Format::Yaml;
    if is_known { Ok(document) } else { Err(unknown_kind(index)) }
}

/// Guesses the format from the keys that lines start with, or else from the name.
fn format(name: &str, text: &str, product: Option<Product>) -> Option<Format> {
    let is_script = find_system_line(text).is_some_and(|(system, _)| system.starts_with(char::is_alphabetic));
    // A Jepsen log may contain the command that started etcd.
    if is_script || text.contains('\0') || text.contains(":invoke") {
        return None;
    }
    let keys: Vec<(&str, &str)> = text.lines().filter_map(leading_key).collect();
    let has = |is_key: &dyn Fn(&str) -> bool, separators: &[char]| {
        keys.iter().any(|(key, rest)| is_key(key) && (separators.is_empty() || rest.starts_with(separators)))
    };
    let extension = name.rsplit_once('.').map(|(_, extension)| extension.to_ascii_lowercase()).unwrap_or_default();
    let first = text.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with(['#', '/']));
    let is_manifest = has(&|key| ["apiVersion", "services", "containers", "command"].contains(&key), &[':']);
    Some(match extension.as_str() {
        _ if first.is_some_and(|line| line.starts_with('{') && !line.starts_with("{{")) => Format::Json,
        _ if has(&zookeeper::is_distinctive, &[]) => Format::ZooCfg,
        _ if has(&nacos::is_distinctive, &['=', ':']) => Format::NacosProperties,
        _ if has(&etcd::is_distinctive, &[':']) || is_manifest && text.contains("etcd") => Format::Yaml,
        _ if has(&consul::is_distinctive, &['=', '{']) => Format::Hcl,
        _ if nacos::is_cluster_conf(name, text) => Format::ClusterConf,
        "yaml" | "yml" => Format::Yaml,
        "hcl" => Format::Hcl,
        _ if etcd::is_mentioned(text) => Format::Shell,
        _ => match product? {
            Product::Etcd if keys.iter().all(|(_, rest)| rest.starts_with('=')) => Format::Shell,
            Product::ZooKeeper if keys.iter().all(|(_, rest)| rest.starts_with('=')) => Format::ZooCfg,
            Product::Nacos if extension == "properties" => Format::NacosProperties,
            _ => return None,
        },
    })
}

/// The name that a line starts with, and what follows it.
fn leading_key(line: &str) -> Option<(&str, &str)> {
    let line = line.trim_start().trim_start_matches('"');
    let end = line.find(|char: char| !char.is_ascii_alphanumeric() && !"._-".contains(char))?;
    let rest = line[end..].trim_start_matches('"').trim();
    (end > 0 && !rest.is_empty()).then_some((&line[..end], rest))
}

/// Whether JSON, which need not be valid, has a key of Consul or etcd.
fn names_a_product(text: &str) -> bool {
    text.split('"').any(|key| consul::is_distinctive(key) && key != "server" || etcd::is_distinctive(key))
}

pub fn too_large(place: Place, message: Text) -> ImportError {
    place.error(message, text!("import only the configuration of the cluster"))
}

pub fn too_many_settings(place: Place) -> ImportError {
    too_large(place, text!("the file has more than {max} settings", max = MAX_SETTINGS))
}

fn unknown_kind(file: u32) -> ImportError {
    let hint: Text = text!(
        "supported: etcd (YAML, flags, ETCD_* variables, systemd unit, kubeadm manifest), Consul (HCL, JSON), Nacos \
         (application.properties, cluster.conf) and ZooKeeper (zoo.cfg, dynamic file)"
    );
    let place = Place { file, ..Place::default() };
    ImportError { is_unknown_kind: true, ..place.error(text!("unknown kind of configuration file"), hint) }
}
