//! The files of one cluster, read together.

use text::{Text, text};
use worker_api::import::{ImportError, InputFile};

use crate::accounting::{self, Part, Skipped, manifests};
use crate::detect::{self, Document, unknown_kind};
use crate::launch::{Launch, Resolver, add_environment_files, systemd};
use crate::product::Product;
use crate::servers::Workload;
use crate::setting::{Place, Setting};
use crate::syntax::tree::Node;
use crate::{MAX_FILES, Reference, etcd, file_name, nacos, printable, zookeeper};

pub struct Input {
    pub product: Product,
    /// The files in the product's own formats, except those that a launch has.
    pub documents: Vec<Document>,
    /// The product's processes.
    pub launches: Vec<Launch>,
    pub assumptions: Vec<Text>,
    /// The parts that are neither read nor known to be irrelevant.
    pub not_understood: Vec<Skipped>,
}

impl Input {
    /// A file that says too little to be recognised by itself is read as the others' product.
    pub fn read(files: &[InputFile]) -> Result<Input, ImportError> {
        if files.len() > MAX_FILES {
            let hint = text!("import at most {max} files at once", max = MAX_FILES);
            return Err(Place::default().error(text!("too many files"), hint));
        }
        let mut parsed: Vec<_> =
            files.iter().zip(0..).map(|(file, index)| (index, detect::parse(index, file, None))).collect();
        let documents = || parsed.iter().filter_map(|(_, result)| result.as_ref().ok());
        let manifests: Vec<Node> = documents().flat_map(|document| document.manifests.clone()).collect();
        let mut resolver = Resolver::new(files, &manifests);
        let containers = resolver.launches(&manifests)?;
        parsed.retain(|(index, _)| !resolver.read_files.contains(index));
        if containers.is_empty() {
            parsed.extend(resolver.config_map_documents().into_iter().map(|document| (document.file, Ok(document))));
        }
        let by_file = parsed.iter().find_map(|(_, result)| result.as_ref().ok()?.product);
        let Some(product) = by_file.or_else(|| largest_product(&containers)) else {
            let error = parsed.into_iter().find_map(|(_, result)| result.err());
            return Err(error.or_else(|| manifests::explain_unread(&manifests)).unwrap_or_else(|| unknown_kind(0)));
        };

        let mut skipped = resolver.skipped;
        let mut documents = Vec::new();
        for (index, result) in parsed {
            let document = match result {
                Err(error) if error.is_unknown_kind => {
                    let document = parse_as(index, &files[index as usize], product)?;
                    skipped.extend(manifests::skipped(&document.manifests, &containers, product));
                    document
                }
                result => result?,
            };
            if document.product.is_some_and(|own| own != product) {
                return Err(different_products(index));
            }
            documents.push(document);
        }
        systemd::merge_drop_ins(&mut documents, files)?;
        skipped.extend(manifests::skipped(&manifests, &containers, product));
        skipped.extend(documents.iter_mut().flat_map(|document| document.skipped.drain(..)));

        let scripts = documents.extract_if(.., |document| !document.launches.is_empty() || document.product.is_none());
        let mut launches: Vec<Launch> = scripts.flat_map(|document| document.launches).collect();
        skipped.extend(launches.iter_mut().flat_map(|launch| launch.skipped.drain(..)));
        if !containers.is_empty() && containers.iter().all(|launch| launch.product != Some(product)) {
            return Err(different_products(containers[0].place.file));
        }
        let (mut own, mut assumptions) = (Vec::new(), Vec::new());
        for mut launch in containers.into_iter().chain(launches) {
            match launch.product.filter(|other| *other != product) {
                Some(other) => assumptions.push(text!(
                    "The files also start {other}, which is not imported",
                    other = Text::verbatim(other.name())
                )),
                None => {
                    launch.product = Some(product);
                    own.push(launch);
                }
            }
        }
        let names: Vec<&str> = files.iter().map(|file| file_name(&file.name)).collect();
        let mut launches = add_environment_files(own, &names);
        for launch in &mut launches {
            // Each file stands in for one path at most.
            if documents.len() < launch.config_paths.len() {
                let paths = launch.config_paths.iter().map(|path| file_name(path.value.trim_end_matches('/')));
                let missing = paths.filter(|name| documents.iter().all(|document| document.name != *name));
                launch.missing.extend(missing.map(printable));
            }
            skipped.append(&mut launch.skipped);
        }

        let not_understood = accounting::not_understood(skipped, product);
        Ok(Input { product, documents, launches, assumptions, not_understood })
    }

    /// The oldest version among the images, and the setting that stands for it.
    pub fn version(&self) -> Option<((u32, u32), Setting)> {
        let versions = self
            .launches
            .iter()
            .filter_map(|launch| Some((launch.version()?, Setting::new(launch.place, "image", ""))));
        versions.min_by_key(|(version, _)| *version)
    }

    /// The files in the product's own formats, including the mounted ones.
    pub fn all_documents(&self) -> impl Iterator<Item = &Document> {
        self.documents.iter().chain(self.launches.iter().flat_map(|launch| &launch.documents))
    }

    pub fn workloads(&self) -> Vec<Workload> {
        self.launches.iter().filter_map(|launch| launch.workload.clone()).collect()
    }

    pub fn is_incomplete(&self) -> bool {
        self.launches.iter().any(|launch| !launch.missing.is_empty())
            || self.not_understood.iter().any(|skipped| matches!(skipped.part, Part::Command(_)))
    }
}

/// Parses a file that was not recognised by itself. If it still is not, all of it is skipped.
fn parse_as(index: u32, file: &InputFile, product: Product) -> Result<Document, ImportError> {
    match detect::parse(index, file, Some(product)) {
        Err(error) if error.is_unknown_kind => {
            let place = Place { file: index, ..Place::default() };
            Ok(Document { skipped: vec![Skipped::new(place, "file", Part::Other)], ..Document::default() })
        }
        result => result,
    }
}

/// The files that Compose or systemd merges into a file of this name without being told to.
fn implicit_overrides(name: &str) -> Vec<Reference> {
    let beside = |name: String| Reference { is_exact: true, may_be_folder: true, ..Reference::beside(&name) };
    match name.rsplit_once('.') {
        Some((_, "service")) => vec![beside(format!("{name}.d"))],
        Some(("compose" | "docker-compose", "yml" | "yaml")) => {
            let names = ["compose", "docker-compose"]
                .map(|stem| ["yml", "yaml"].map(|ending| format!("{stem}.override.{ending}")));
            names.into_iter().flatten().map(beside).collect()
        }
        _ => Vec::new(),
    }
}

/// The product with the most containers.
fn largest_product(containers: &[Launch]) -> Option<Product> {
    let count = |product: &Product| -> usize {
        let own = containers.iter().filter(|launch| launch.product == Some(*product));
        own.map(|launch| launch.workload.as_ref().map_or(1, |workload| workload.count)).sum()
    };
    Product::ALL.into_iter().rev().filter(|product| count(product) > 0).max_by_key(count)
}

fn different_products(file: u32) -> ImportError {
    let place = Place { file, ..Place::default() };
    place.error(text!("the files belong to different products"), text!("import one cluster at a time"))
}

/// The other files that `file` names. Empty if it cannot be parsed.
pub fn references(file: &InputFile) -> Vec<Reference> {
    let Ok(document) = detect::parse(0, file, None) else { return Vec::new() };
    let mut resolver = Resolver::new(std::slice::from_ref(file), &document.manifests);
    let containers = resolver.launches(&document.manifests).unwrap_or_default();
    let mut references = resolver.references;
    references.extend(implicit_overrides(&document.name));
    for launch in &document.launches {
        references.extend(launch.environment_files.iter().map(|path| Reference::of(path, false)));
        references.extend(
            launch.config_paths.iter().map(|path| Reference { may_be_folder: true, ..Reference::of(path, false) }),
        );
        if launch.product == Some(Product::ZooKeeper) && launch.config_paths.is_empty() && zookeeper::needs_file(launch)
        {
            references.push(Reference::beside("zoo.cfg"));
        }
    }
    let unmounted = document.launches.iter().chain(&containers).filter(|launch| launch.documents.is_empty());
    references.extend(unmounted.filter_map(etcd::config_file).map(|path| Reference::of(&path, true)));
    match document.product {
        Some(Product::Nacos) => references.extend(nacos::references(&document)),
        Some(Product::ZooKeeper) => {
            references.extend(zookeeper::dynamic_file(&document).map(|path| Reference::of(path, true)))
        }
        _ => {}
    }
    references
}
