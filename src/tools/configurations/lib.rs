//! Converts the configuration files of an etcd, Consul, Nacos or ZooKeeper cluster into a script.
//!
//! `detect` recognises each file and parses it (`syntax`) into settings. The product's module maps the settings that it
//! knows to options of a `Draft`, which validates them and lists all others as ignored.
//!
//! Files contain secrets. Only numbers, switches, zone names and the names of settings may leave this crate, also in
//! errors.
//!
//! The crate reads no files. The caller looks for those that [`references`] names, and adds them to the request.

mod consul;
mod detect;
mod draft;
mod etcd;
mod nacos;
mod script;
mod setting;
mod syntax;
mod zones;
mod zookeeper;

#[cfg(test)]
mod tests;

use text::{Diagnostic, Text, text};
use worker_api::import::{Import, ImportError, ImportRequest, InputFile};

use self::detect::{Document, Product};
use self::setting::Setting;

pub use self::script::comments;

/// The simulated cluster that a configuration describes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cluster {
    pub import: Import,
    /// The product's name, as it spells it.
    pub product: &'static str,
    /// Names and values of the script's options. The first is the number of voters.
    pub options: Vec<(&'static str, String)>,
    /// The assumptions that are about a value that could not be used as it is.
    pub notes: Vec<Text>,
    /// The index of ZooKeeper's dynamic configuration file, if one was read.
    pub dynamic_file: Option<u32>,
}

/// A file that belongs to the configuration of another file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    /// As written; usually a path on the server.
    pub path: String,
    /// The line that names it, or 0 if the product finds it by convention.
    pub line: u32,
    /// Whether the import fails without it.
    pub is_required: bool,
}

impl Reference {
    fn of(setting: &Setting, is_required: bool) -> Reference {
        Reference { path: setting.value.clone(), line: setting.place.line, is_required }
    }

    /// The path without its folders.
    pub fn name(&self) -> &str {
        file_name(&self.path)
    }

    /// The error, located in the referring file, for a file that is not available.
    pub fn missing(&self, hint: Text) -> Diagnostic {
        // A URL may contain credentials.
        let path = Text::verbatim(if self.path.contains("://") { self.name() } else { &self.path });
        Diagnostic::new(text!("the configuration file `{path}` is missing"), hint).at(self.line, 1)
    }
}

/// Builds the cluster that the files describe together.
///
/// # Errors
/// A file is too large, malformed or of an unknown kind, the files belong to different products, or the product would
/// refuse to start with them.
pub fn import(request: &ImportRequest) -> Result<Cluster, ImportError> {
    let (product, documents) = detect::parse_all(&request.files)?;
    let draft = match product {
        Product::Etcd => etcd::import(documents),
        Product::Consul => consul::import(documents),
        Product::Nacos => nacos::import(documents),
        Product::ZooKeeper => zookeeper::import(&documents, request.with_sessions),
    };
    draft?.finish(&request.files)
}

/// The other files that `file` names. Empty if it cannot be parsed.
pub fn references(file: &InputFile) -> Vec<Reference> {
    let Ok(document) = detect::parse(0, file, None) else { return Vec::new() };
    match document.product {
        Product::Etcd => etcd::references(&document),
        Product::Consul => Vec::new(),
        Product::Nacos => nacos::references(&document),
        Product::ZooKeeper => {
            zookeeper::dynamic_file(&document).map(|file| Reference::of(file, true)).into_iter().collect()
        }
    }
}

fn file_name(path: &str) -> &str {
    let path = path.split('?').next().unwrap_or(path);
    path.rsplit(['/', '\\', '@']).next().unwrap_or(path)
}

/// Finds the document that `setting` names: by its file name, or else the only one for which `is_candidate` holds.
fn referenced<'a>(
    setting: &Setting,
    documents: &'a [Document],
    is_candidate: impl Fn(&Document) -> bool,
) -> Result<&'a Document, ImportError> {
    let reference = Reference::of(setting, true);
    let others = || documents.iter().filter(|document| document.file != setting.place.file);
    let candidates: Vec<_> = others().filter(|document| is_candidate(document)).collect();
    let named = others().find(|document| document.name == reference.name());
    named.or(candidates.first().copied().filter(|_| candidates.len() == 1)).ok_or_else(|| {
        let hint = text!("drop this file and {name} on the page together", name = Text::verbatim(reference.name()));
        ImportError { file: setting.place.file, diagnostic: reference.missing(hint), is_unknown_kind: false }
    })
}
