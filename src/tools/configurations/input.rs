//! The files of one cluster, read together.

use text::{Text, text};
use worker_api::import::{ImportError, InputFile};

use crate::detect::{self, Document, unknown_kind};
use crate::launch::{Launch, Resolver, add_environment_files};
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
            return Err(parsed.into_iter().find_map(|(_, result)| result.err()).unwrap_or_else(|| unknown_kind(0)));
        };

        let (mut documents, mut launches) = (Vec::new(), Vec::new());
        for (index, result) in parsed {
            let mut document = match result {
                Err(error) if error.is_unknown_kind => detect::parse(index, &files[index as usize], Some(product))
                    .map_err(|error| ImportError { is_unknown_kind: false, ..error })?,
                result => result?,
            };
            if document.product.is_some_and(|own| own != product) {
                return Err(different_products(index));
            }
            if !document.launches.is_empty() {
                launches.append(&mut document.launches);
            } else if document.product.is_some() {
                documents.push(document);
            } else if let Some(root) = document.manifests.iter().find(|root| !is_understood(root, &containers)) {
                return Err(ImportError { is_unknown_kind: false, ..unknown_kind(root.place.file) });
            }
        }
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
        if documents.is_empty() {
            for launch in &mut launches {
                let name = |path: &Setting| printable(file_name(path.value.trim_end_matches('/')));
                launch.missing.extend(launch.config_paths.iter().map(name));
            }
        }
        Ok(Input { product, documents, launches, assumptions })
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
    }
}

/// Whether a manifest may be part of the input: any Kubernetes object, or a Compose file that starts a product.
fn is_understood(root: &Node, containers: &[Launch]) -> bool {
    root.get("kind").is_some()
        || root.entries().is_empty()
        || containers.iter().any(|launch| launch.place.file == root.place.file)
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
