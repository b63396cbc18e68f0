//! The four products, and how their images, programs, variables and files are recognised.

use crate::syntax::shell::Word;
use crate::{etcd, file_name};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Product {
    Etcd,
    Consul,
    Nacos,
    ZooKeeper,
}

/// Variables that a server has, but an application that uses it does not.
const SERVER_VARIABLES: [(Product, &str); 3] = [
    (Product::Consul, "CONSUL_AGENT_MODE CONSUL_BOOTSTRAP_EXPECT CONSUL_RAFT_MULTIPLIER CONSUL_RETRY_JOIN_ADDRESS"),
    (Product::Nacos, "EMBEDDED_STORAGE NACOS_REPLICAS NACOS_SERVERS PREFER_HOST_MODE"),
    (Product::ZooKeeper, "ZOO_MY_ID ZOO_SERVER_ID ZOO_TICK_TIME ZOOKEEPER_SERVER_ID ZOOKEEPER_TICK_TIME"),
];
/// The first words of the variables in an environment file.
const VARIABLE_PREFIXES: [(Product, &str); 5] = [
    (Product::Etcd, "ETCD_"),
    (Product::Consul, "CONSUL_"),
    (Product::Nacos, "NACOS_"),
    (Product::ZooKeeper, "ZOO_"),
    (Product::ZooKeeper, "ZOOKEEPER_"),
];
const ZOOKEEPER_PROGRAMS: [&str; 6] = [
    "zkServer.sh",
    "zkServer.cmd",
    "start-zookeeper",
    "zookeeper-server-start",
    "zookeeper-server-start.sh",
    "org.apache.zookeeper.server.quorum.QuorumPeerMain",
];
/// The flags of `docker run` whose value can look like an image.
const DOCKER_NAME_FLAGS: [&str; 9] =
    ["--name", "--hostname", "-h", "--net", "--network", "--network-alias", "--link", "--user", "-u"];

impl Product {
    pub const ALL: [Product; 4] = [Product::Etcd, Product::Consul, Product::Nacos, Product::ZooKeeper];

    /// As the product spells it.
    pub fn name(self) -> &'static str {
        match self {
            Product::Etcd => "etcd",
            Product::Consul => "Consul",
            Product::Nacos => "Nacos",
            Product::ZooKeeper => "ZooKeeper",
        }
    }

    /// The product that a text names most often.
    pub fn named_in(text: &str) -> Option<Product> {
        let text = text.to_ascii_lowercase();
        let count = |product: &Product| text.matches(&product.name().to_ascii_lowercase()).count();
        Product::ALL.into_iter().filter(|product| count(product) > 0).max_by_key(count)
    }

    /// Whether a script, a unit or an environment file may start or configure a server.
    pub fn may_be_launched_by(text: &str) -> bool {
        let variables = SERVER_VARIABLES.iter().flat_map(|(_, names)| names.split(' '));
        let prefixes = VARIABLE_PREFIXES.iter().map(|(_, prefix)| *prefix);
        let programs = ["consul agent", "nacos-server", "startup.sh"].into_iter().chain(ZOOKEEPER_PROGRAMS);
        etcd::is_mentioned(text)
            || variables.chain(prefixes).chain(programs).any(|word| text.contains(word))
            || ["ExecStart=", " run "].iter().any(|word| text.contains(word)) && Product::named_in(text).is_some()
    }

    pub fn of_image(image: &str) -> Option<Product> {
        match image.rsplit('/').next()?.split([':', '@']).next()? {
            "etcd" | "etcd-amd64" | "etcd-arm64" => Some(Product::Etcd),
            "consul" | "consul-enterprise" => Some(Product::Consul),
            "nacos" | "nacos-server" => Some(Product::Nacos),
            name if name.ends_with("zookeeper") || name == "k8szk" => Some(Product::ZooKeeper),
            _ => None,
        }
    }

    /// The product whose servers alone have this variable.
    pub fn of_server_variable(name: &str) -> Option<Product> {
        if etcd::variable_key(name).is_some_and(|key| etcd::is_distinctive(&key)) {
            return Some(Product::Etcd);
        }
        SERVER_VARIABLES
            .iter()
            .find(|(_, names)| names.split(' ').any(|known| known == name))
            .map(|(product, _)| *product)
    }

    pub fn of_variable_prefix(name: &str) -> Option<Product> {
        VARIABLE_PREFIXES.iter().find(|(_, prefix)| name.starts_with(prefix)).map(|(product, _)| *product)
    }

    /// The product if a word is its program, as opposed to a value such as `--data-dir /var/lib/etcd`.
    pub fn of_program(words: &[Word], index: usize) -> Option<Product> {
        let text = words[index].text.as_str();
        if text.starts_with('-') || text.contains(['=', ' ']) || text.contains("://") {
            return None;
        }
        let name = text.rsplit(['/', '\\']).next()?;
        let previous = index.checked_sub(1).map_or("", |index| words[index].text.as_str());
        let next = words.get(index + 1).map(|word| word.text.as_str());
        let is_value = previous.starts_with('-') && previous.len() > 1 && !previous.contains('=');
        let is_followed_by_flags = next.is_none_or(|next| next.starts_with(['-', '$']));
        match name {
            "etcd" | "etcd.exe" | "etcd-wrapper"
                if is_followed_by_flags && !is_value && (index == 0 || next.is_some()) =>
            {
                Some(Product::Etcd)
            }
            _ if name.starts_with("etcd:") && text.contains('/') && is_followed_by_flags => Some(Product::Etcd),
            _ if next == Some("agent") && Product::of_image(name.trim_end_matches(".exe")) == Some(Product::Consul) => {
                Some(Product::Consul)
            }
            // An entry point may supply `agent`.
            _ if next.is_some_and(|next| next.starts_with('-') && !next.starts_with("--") && next.len() > 3)
                && !DOCKER_NAME_FLAGS.contains(&previous)
                && Product::of_image(text) == Some(Product::Consul)
                && is_docker_run(words) =>
            {
                Some(Product::Consul)
            }
            "nacos-server.jar" => Some(Product::Nacos),
            "startup.sh" | "startup.cmd" if text.contains("nacos") || matches!(next, Some("-m" | "-p")) => {
                Some(Product::Nacos)
            }
            _ if ZOOKEEPER_PROGRAMS.contains(&name) && !matches!(next, Some("status" | "stop")) => {
                Some(Product::ZooKeeper)
            }
            _ if next.is_none() && !DOCKER_NAME_FLAGS.contains(&previous) && is_docker_run(words) => {
                Product::of_image(text)
            }
            _ => None,
        }
    }

    /// Whether a server may read settings from a file of this name. For etcd, only `--config-file` tells.
    pub fn is_config_file(self, path: &str) -> bool {
        let name = file_name(path);
        match self {
            Product::Etcd => false,
            Product::Consul => name.ends_with(".hcl") || name.ends_with(".json"),
            Product::Nacos => ["application.properties", "custom.properties", "cluster.conf"].contains(&name),
            Product::ZooKeeper => {
                name.ends_with(".cfg") || name.contains(".cfg.dynamic") || name == "zookeeper.properties"
            }
        }
    }

    /// Whether the product's images keep their configuration in this folder.
    pub fn is_config_folder(self, path: &str) -> bool {
        let name = file_name(path.trim_end_matches('/'));
        self != Product::Etcd && ["conf", "config", "consul.d"].contains(&name)
    }
}

pub fn is_docker_run(words: &[Word]) -> bool {
    words.windows(2).any(|pair| ["docker", "podman"].contains(&file_name(&pair[0].text)) && pair[1].text == "run")
}
