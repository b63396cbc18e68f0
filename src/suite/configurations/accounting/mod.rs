//! Accounts for the input that the import does not use.
//!
//! A reader reports whatever it passes over as [`Skipped`]. A skipped part prevents a passing verdict, unless a rule in
//! `irrelevant` says that it cannot change the cluster. `manifests` finds the documents that no reader has looked at.

mod irrelevant;
pub mod manifests;

use crate::product::Product;
use crate::setting::{Place, Setting};
use crate::syntax::shell::Word;

pub const COMPOSE_CONFIG: &str = "docker compose config";
pub const KUSTOMIZE: &str = "kubectl kustomize";
pub const KUBECTL_GET: &str = "kubectl get statefulset,configmap -o yaml";
pub const SYSTEMCTL_CAT: &str = "systemctl cat";

/// Further parts are reported once per file.
const MAX_LISTED: usize = 100;

/// A part of the input that has no effect on the simulated cluster.
#[derive(Clone, Debug)]
pub struct Skipped {
    pub place: Place,
    pub name: String,
    pub part: Part,
}

#[derive(Clone, Debug)]
pub enum Part {
    /// The words of a command that starts no server.
    Command(Vec<String>),
    /// The words before a server's program.
    Wrapper(Vec<String>),
    /// A directive of a systemd unit.
    Directive,
    /// A field of a container, pod or service.
    Field,
    /// A volume, by its path in the container.
    Mount(String),
    /// The names of the variables in a Secret.
    Secret(Vec<String>),
    /// A document that changes others, with the command that merges them.
    Override(&'static str),
    /// Anything else. It is never irrelevant.
    Other,
}

impl Skipped {
    pub fn new(place: Place, name: &str, part: Part) -> Skipped {
        Skipped { place, name: name.to_owned(), part }
    }

    pub fn setting(setting: &Setting, part: Part) -> Skipped {
        Skipped::new(setting.place, &setting.name, part)
    }

    /// A command is not named after its first word, which may be a stray secret.
    pub fn command(words: &[Word], part: fn(Vec<String>) -> Part) -> Skipped {
        let place = words.first().map(|word| word.place).unwrap_or_default();
        Skipped::new(place, "command", part(words.iter().map(|word| word.text.clone()).collect()))
    }

    /// The commands that print the effective configuration.
    pub fn replacements(&self, product: Product) -> &[&'static str] {
        match (&self.part, product) {
            (Part::Override(command), _) => std::slice::from_ref(command),
            (_, Product::Etcd) => &["etcdctl member list", "ps -o args= -C etcd"],
            (_, Product::Consul) => &["ps -o args= -C consul", "cat consul.hcl"],
            (_, Product::Nacos) => &["cat cluster.conf", "cat application.properties"],
            (_, Product::ZooKeeper) => &["cat zoo.cfg"],
        }
    }
}

/// The parts that are not known to be irrelevant, in the order of the files.
pub fn not_understood(mut skipped: Vec<Skipped>, product: Product) -> Vec<Skipped> {
    skipped.retain(|skipped| !irrelevant::is_irrelevant(skipped, product));
    skipped.sort_by_key(|skipped| (skipped.place.file, skipped.place.line));

    for further in skipped.iter_mut().skip(MAX_LISTED) {
        *further = Skipped::new(Place { line: 0, ..further.place }, "further input", Part::Other);
    }
    skipped.dedup_by_key(|skipped| (skipped.place.file, skipped.place.line, skipped.name.clone()));
    skipped
}

/// Whether `word` is in a list with spaces between its words.
pub fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}
