//! Recognises the kind of a file by its content, and parses it.

use std::collections::BTreeSet;

use text::{Text, text};
use worker_api::import::{ImportError, InputFile, MAX_FILE_BYTES};

use crate::accounting::{Part, Skipped};
use crate::etcd::{self, kubeadm, member_list};
use crate::format::Format;
use crate::launch::{self, Launch, helm};
use crate::product::Product;
use crate::setting::{Place, Setting};
use crate::syntax::tree::Node;
use crate::syntax::{Source, hcl, json, properties, yaml};
use crate::{consul, file_name, nacos};

/// No real cluster comes near this limit, which bounds the time that an import takes. A list counts as one setting.
pub const MAX_SETTINGS: usize = 2_000;
const MAX_LIST_ITEMS: usize = 20_000;

/// A parsed file.
#[derive(Clone, Debug, Default)]
pub struct Document {
    /// Its index in the request.
    pub file: u32,
    /// Without folders.
    pub name: String,
    /// `None` for manifests, which may start any product.
    pub product: Option<Product>,
    /// The settings of a configuration file in the product's own format.
    pub settings: Vec<Setting>,
    /// The processes that a script, a unit or an environment file starts or prepares.
    pub launches: Vec<Launch>,
    /// The documents of a Compose file or a Kubernetes manifest.
    pub manifests: Vec<Node>,
    /// The lines that are not part of the format.
    pub skipped: Vec<Skipped>,
}

impl Document {
    fn new(name: &str, source: &Source, product: Product, settings: Vec<Setting>) -> Result<Document, ImportError> {
        let names = settings.chunk_by(|first, next| first.name == next.name).count();
        if names > MAX_SETTINGS || settings.len() > MAX_LIST_ITEMS {
            return Err(too_many_settings(source.at(0, 0)));
        }
        Ok(Document {
            file: source.file,
            name: name.to_owned(),
            product: Some(product),
            settings,
            ..Document::default()
        })
    }

    /// For a format with one setting per line: reports the other lines, such as those of a script around the file.
    fn with_other_lines(mut self, source: &Source, is_comment: fn(&str) -> bool) -> Document {
        let is_command =
            |setting: &Setting| crate::accounting::is_listed(". bash eval exec export sh source", &setting.name);
        let read: BTreeSet<u32> =
            self.settings.iter().filter(|setting| !is_command(setting)).map(|setting| setting.place.line).collect();

        let mut is_continued = false;
        for (line, number) in source.text.lines().map(str::trim).zip(1..) {
            let place = source.at(number, 1);
            if !(is_continued || line.is_empty() || is_comment(line) || read.contains(&place.line)) {
                self.skipped.push(Skipped::new(place, "line", Part::Other));
            }
            is_continued = line.ends_with('\\');
        }
        self
    }
}

/// Parses one file. `product` is given if other files have shown which it must be.
pub fn parse(index: u32, file: &InputFile, product: Option<Product>) -> Result<Document, ImportError> {
    const SAMPLED_BYTES: usize = 64 << 10;
    let (name, place) = (file_name(&file.name), Place { file: index, ..Place::default() });
    if file.bytes.len() > MAX_FILE_BYTES {
        let sample = Source::decode(index, &file.bytes[..SAMPLED_BYTES]);
        let is_unknown_kind = match Format::guess(name, &sample.text, product) {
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
    parse_source(name, &source, product)
}

pub fn parse_source(name: &str, source: &Source, product: Option<Product>) -> Result<Document, ImportError> {
    let unknown = || unknown_kind(source.file);
    if helm::is_template(&source.text) {
        return Err(helm::error(source, None));
    }

    let format = Format::guess(name, &source.text, product).ok_or_else(unknown)?;
    let document = |product, settings| Document::new(name, source, product, settings);
    let roots = match format {
        Format::ZooCfg | Format::NacosProperties => {
            let product = if format == Format::ZooCfg { Product::ZooKeeper } else { Product::Nacos };
            let document = document(product, properties::parse(source)?)?;
            return Ok(document.with_other_lines(source, |line| line.starts_with(['#', '!'])));
        }
        Format::ClusterConf => return document(Product::Nacos, nacos::cluster_conf(source)?),
        Format::MemberList => {
            let document = document(Product::Etcd, member_list::from_text(source)?)?;
            return Ok(document.with_other_lines(source, member_list::is_decoration));
        }
        Format::Shell => return parse_shell(name, source, product),
        Format::Json => json::parse(source).map(|root| vec![root]),
        Format::Hcl => hcl::parse(source).map(|root| vec![root]),
        Format::Yaml => yaml::parse(source),
    };

    // A syntax error in unrelated JSON is not worth reporting.
    let is_foreign = format == Format::Json && product.is_none() && !names_a_product(&source.text);
    let roots = roots.map_err(|error| if is_foreign { unknown() } else { error })?;
    classify_trees(name, source, product, format, roots)
}

/// Parses a script, a unit or an environment file.
fn parse_shell(name: &str, source: &Source, product: Option<Product>) -> Result<Document, ImportError> {
    let launches = launch::launches_in_text(source)?;
    if launches.iter().map(Launch::size).sum::<usize>() > MAX_SETTINGS {
        return Err(too_many_settings(source.at(0, 0)));
    }

    let launched = launches.iter().find_map(|launch| launch.product);
    let product = launched.or(product).ok_or_else(|| unknown_kind(source.file))?;
    Ok(Document { launches, ..Document::new(name, source, product, Vec::new())? })
}

/// Recognises the content of a JSON, HCL or YAML file, trying the most specific kinds first.
fn classify_trees(
    name: &str,
    source: &Source,
    product: Option<Product>,
    format: Format,
    roots: Vec<Node>,
) -> Result<Document, ImportError> {
    let first = roots.first().ok_or_else(|| unknown_kind(source.file))?;
    let etcd_with_manifests = |root: &Node, settings| {
        let manifests = roots.iter().filter(|other| other.place != root.place).cloned().collect();
        Ok(Document { manifests, ..Document::new(name, source, Product::Etcd, settings)? })
    };

    // The files of kubeadm and etcdctl have fixed schemas.
    if let Some(root) = roots.iter().find(|root| kubeadm::is_cluster_configuration(root)) {
        return etcd_with_manifests(root, kubeadm::settings(root));
    }
    let members = member_list::from_json(first);
    if !members.is_empty() {
        return Document::new(name, source, Product::Etcd, members);
    }

    // A product's own configuration. Consul's is never YAML, and no other kind is HCL.
    if format != Format::Yaml && (product == Some(Product::Consul) || consul::is_agent_config(first)) {
        return Document::new(name, source, Product::Consul, consul::settings(first));
    }
    if format == Format::Hcl {
        return Err(unknown_kind(source.file));
    }
    if etcd::is_config_file(first, product.is_some()) {
        return etcd_with_manifests(first, first.settings(&[]));
    }

    // A deployment of any product. Helm values cannot be interpreted without their chart.
    if format == Format::Yaml && helm::is_values(name, first) {
        return Err(helm::error(source, Some(name)));
    }
    if roots.iter().any(launch::is_manifest) {
        return Ok(Document { file: source.file, name: name.to_owned(), manifests: roots, ..Document::default() });
    }
    Err(unknown_kind(source.file))
}

/// Parses a file that is known to be in one of the product's own formats.
pub fn parse_config(name: &str, source: &Source, product: Product) -> Result<Document, ImportError> {
    let settings = match product {
        Product::Etcd => yaml::parse(source)?.iter().take(1).flat_map(|root| root.settings(&[])).collect(),
        Product::Consul if source.text.trim_start().starts_with('{') => consul::settings(&json::parse(source)?),
        Product::Consul => consul::settings(&hcl::parse(source)?),
        Product::Nacos if name.ends_with(".conf") => nacos::cluster_conf(source)?,
        Product::Nacos | Product::ZooKeeper => properties::parse(source)?,
    };
    Document::new(name, source, product, settings)
}

/// Whether JSON, which need not be valid, has a key of Consul or etcd.
fn names_a_product(text: &str) -> bool {
    text.split('"')
        .any(|key| consul::is_distinctive(key) && key != "server" || etcd::is_distinctive(key) || key == "peerURLs")
}

pub fn too_large(place: Place, message: Text) -> ImportError {
    place.error(message, text!("import only the configuration of the cluster"))
}

pub fn too_many_settings(place: Place) -> ImportError {
    too_large(place, text!("the file has more than {max} settings", max = MAX_SETTINGS))
}

pub fn unknown_kind(file: u32) -> ImportError {
    let hint: Text = text!(
        "supported: etcd (YAML, flags, member list, kubeadm), Consul (HCL, JSON), Nacos (application.properties, \
         cluster.conf), ZooKeeper (zoo.cfg, dynamic file), and their Compose files, Kubernetes manifests, environment \
         files and systemd units"
    );
    let place = Place { file, ..Place::default() };
    ImportError { is_unknown_kind: true, ..place.error(text!("unknown kind of configuration file"), hint) }
}
