//! The deployment formats. Each has one reader, which finds the processes of any of the products.
//!
//! `script` reads command lines and environment files, and `systemd` units. `compose` and `kubernetes` read containers, whose
//! files and ConfigMaps `container` looks up. All pass their commands to `command`.

mod command;
mod compose;
mod container;
mod docker;
pub mod helm;
pub mod kubernetes;
mod placement;
mod script;
pub mod systemd;

use std::collections::{BTreeMap, BTreeSet};

use crate::accounting::Skipped;
use crate::detect::Document;
use crate::product::Product;
use crate::servers::Workload;
use crate::setting::{Place, Setting};
use crate::syntax::shell::Word;
use crate::syntax::tree::Node;

pub use self::container::Resolver;
pub use self::script::{add_environment_files, launches_in_text};

/// Each launch copies the variables before it, so their number is limited.
const MAX_LAUNCHES: usize = 32;

/// Whether a document is a Kubernetes object, or describes containers.
pub fn is_manifest(root: &Node) -> bool {
    root.get("kind").is_some()
        || root.get("services").is_some_and(|services| !services.entries().is_empty())
        || !kubernetes::containers(root).is_empty()
        || !compose::containers(root).is_empty()
}

/// One process of a product, or the environment for one. Keys are not yet those of the product's settings.
#[derive(Clone, Debug, Default)]
pub struct Launch {
    /// `None` for an environment file whose variables do not tell.
    pub product: Option<Product>,
    /// Of the program or the image.
    pub place: Place,
    /// The file name of the program, if the command names it.
    pub program: String,
    /// Empty outside a container.
    pub image: String,
    /// Their keys have no leading dashes.
    pub flags: Vec<Setting>,
    /// The exported variables.
    pub environment: Vec<Setting>,
    /// The paths of environment files that have not been read.
    pub environment_files: Vec<Setting>,
    /// The paths of configuration files and folders that have not been read. Any configuration file may stand in for them.
    pub config_paths: Vec<Setting>,
    /// The configuration files that are mounted into its container.
    pub documents: Vec<Document>,
    /// The settings whose file or ConfigMap was read. Their values are its name.
    pub followed: Vec<Setting>,
    /// The names of the files and ConfigMaps that it needs, but that were not given.
    pub missing: Vec<String>,
    /// The other fields of its unit or container.
    pub unread: Vec<Setting>,
    /// The commands, fields and volumes around it that were passed over.
    pub skipped: Vec<Skipped>,
    /// The volumes that are kept in memory. Their values are their paths in the container.
    pub memory_volumes: Vec<Setting>,
    /// The name of its Compose service or Kubernetes object.
    pub owner: String,
    /// Whether its address is that of a container, which does not tell the machine.
    pub has_own_network: bool,
    /// Whether systemd starts it, so that it has no variables besides those of the unit.
    is_unit: bool,
    /// The arguments that are variables of unknown value.
    open_arguments: Vec<Word>,
    pub kind: Kind,
    /// Set if the deployment says how many of these processes run.
    pub workload: Option<Workload>,
    /// All variables, for the flags of other files.
    variables: Vec<Setting>,
    /// The names of the variables that other values contain.
    expanded: BTreeSet<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    /// An environment file, without a command.
    #[default]
    Environment,
    Command,
    Container,
    /// A container of a bare Kubernetes Pod, as kubeadm writes it.
    Pod,
}

impl Launch {
    /// The number of its settings.
    pub fn size(&self) -> usize {
        self.flags.len() + self.environment.len() + self.environment_files.len() + self.unread.len()
    }

    pub fn is_started(&self) -> bool {
        self.kind != Kind::Environment
    }

    /// The major and minor version in the tag of the product's image.
    pub fn version(&self) -> Option<(u32, u32)> {
        Product::of_image(&self.image)?;
        let (_, tag) = self.image.split('@').next()?.rsplit('/').next()?.split_once(':')?;
        let mut numbers = tag.trim_start_matches('v').split(['.', '-']).map(str::parse);
        Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
    }

    pub fn is_container(&self) -> bool {
        matches!(self.kind, Kind::Container | Kind::Pod)
    }

    /// The last variable of this name that has a value.
    pub fn variable(&self, name: &str) -> Option<&Setting> {
        self.environment.iter().rfind(|variable| variable.name == name && !variable.value.is_empty())
    }

    /// Converts the last value of each variable to the product's settings. One for which `convert` returns none is listed
    /// as ignored, unless another value contains it.
    pub fn convert_environment(&self, convert: impl Fn(&Setting) -> Vec<Setting>) -> Vec<Setting> {
        let last: BTreeMap<&str, &Setting> =
            self.environment.iter().map(|variable| (&*variable.name, variable)).collect();
        let mut settings = Vec::new();
        for variable in &self.environment {
            let converted = if last[&*variable.name] == variable { convert(variable) } else { Vec::new() };
            if converted.is_empty() && !self.expanded.contains(&variable.name) {
                settings.push(variable.overridden());
            }
            settings.extend(converted);
        }
        settings
    }

    /// A setting that the image or the start script gives if its variable or flag is absent.
    pub fn default_setting(&self, name: &str, key: &str, value: &str) -> Setting {
        Setting::new(self.place, &format!("default {name}"), value).with_key(key)
    }
}
