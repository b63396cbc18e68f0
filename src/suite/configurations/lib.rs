//! Converts the configuration files of an etcd, Consul, Nacos or ZooKeeper cluster into a script.
//!
//! `detect` parses each file (`format`, `syntax`) into settings, or into the processes that it starts (`launch`).
//! `input` puts the files together. The product's module maps the settings that it knows to options of a `Draft`, which
//! validates them and lists all others as ignored. Unknown sizes and zones are recorded in a `Deployment`.
//! So is the input that `accounting` finds to be neither used nor irrelevant.
//!
//! Files contain secrets. Only numbers, switches and the names of zones, members, files and settings may leave this crate,
//! also in errors.
//!
//! The crate reads no files. The caller looks for those that [`references`] names, and adds them to the request.

mod accounting;
mod consul;
mod detect;
mod draft;
mod durability;
mod etcd;
mod format;
mod input;
mod launch;
mod nacos;
mod processes;
mod product;
mod script;
mod servers;
mod setting;
mod syntax;
mod zones;
mod zookeeper;

#[cfg(test)]
mod tests;

use text::{Diagnostic, Text, text};
use worker_api::import::{Import, ImportError, ImportRequest};

use self::detect::Document;
use self::input::Input;
use self::product::Product;
use self::setting::Setting;

pub use self::input::references;
pub use self::script::comments;

/// The most files that one import takes.
pub const MAX_FILES: usize = 32;

/// The subject of the assumptions about zones.
pub const ZONES: &str = "zones";
/// The subject of the assumptions about machines.
pub const HOSTS: &str = "hosts";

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
    /// The assumptions that the user can replace, each with its subject: an option's name, [`ZONES`] or [`HOSTS`].
    pub replaceable: Vec<(&'static str, Text)>,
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
    /// Whether it is needed even if other files were given, as a container's files are.
    pub is_exact: bool,
    /// Whether the path may be that of a folder of configuration files.
    pub may_be_folder: bool,
}

impl Reference {
    fn of(setting: &Setting, is_required: bool) -> Reference {
        Reference {
            path: setting.value.clone(),
            line: setting.place.line,
            is_required,
            is_exact: false,
            may_be_folder: false,
        }
    }

    /// A file that the product looks for in the same folder.
    fn beside(name: &str) -> Reference {
        Reference { path: format!("./{name}"), line: 0, is_required: false, is_exact: false, may_be_folder: false }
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
    let input = Input::read(&request.files)?;
    let draft = match input.product {
        Product::Etcd => etcd::import(&input),
        Product::Consul => consul::import(&input),
        Product::Nacos => nacos::import(&input),
        Product::ZooKeeper => zookeeper::import(&input, request.with_sessions),
    };
    draft?.finish(&input, &request.files)
}

/// A name that fits into a comment of the script.
fn printable(name: &str) -> String {
    const MAX_CHARS: usize = 100;
    name.chars().take(MAX_CHARS).map(|char| if char.is_control() { ' ' } else { char }).collect()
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
