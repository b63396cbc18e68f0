//! What configuration files say about a cluster besides its options and zones, and what they leave open.
//!
//! A script carries it in comment lines, so that it is kept when the script is saved, edited or shared.

use std::fmt;

use serde::{Deserialize, Serialize};

const UNKNOWN_SIZE: &str = "Unknown size";
const UNKNOWN_ZONES: &str = "Unknown zones";
const OMITTED_SERVERS: &str = "Servers not simulated";
const NAMES: &str = "Member names";
const SAME_HOST: &str = "Same host";
const MISSING: &str = "Missing input";
const REFUSED: &str = "Refused setting";
const STARTED_SERVERS: &str = "Servers started";
const GUESSED_ZONES: &str = "Guessed zones";
const UNKNOWN_HOSTS: &str = "Unknown hosts";
const FILE_ORDER: &str = "Order in the files";
const NOT_UNDERSTOOD: &str = "Not understood";
const GIVE_INSTEAD: &str = "Give instead";
const CONFLICTS: &str = "Conflicting setting";
const UNSAFE_DURABILITY: &str = "Unsafe durability";
const MISSPELLED: &str = "Misspelled setting";
const IGNORED: &str = "Ignored";

/// The number of names on one comment line.
const NAMES_PER_LINE: usize = 4;

/// Displays as comment lines. The default, which has none, is that of a hand-written script.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deployment {
    /// Set if the files do not determine the number of servers.
    pub unknown_size: Option<AssumedSize>,
    /// The servers, such as `n1`, whose zone the files do not give.
    pub unknown_zones: Vec<String>,
    /// How many servers the cluster has beyond the limit of the simulation.
    pub omitted_servers: u32,
    /// As (node, the member's own name), for the servers that have one.
    pub names: Vec<(String, String)>,
    /// Each group of two or more nodes that run on one machine.
    pub shared_hosts: Vec<Vec<String>>,
    /// Files, ConfigMaps and values that the input refers to but does not contain. They may change the result.
    pub missing: Vec<String>,
    /// The settings, as `NAME (FILE:LINE)`, with which the product would refuse to start.
    pub refused: Vec<String>,
    /// The number of containers if it differs from the number of servers in the settings, or else 0.
    pub started_servers: u32,
    /// The servers whose zone is guessed from a name or a rack.
    pub guessed_zones: Vec<String>,
    /// The servers that may share a machine.
    pub unknown_hosts: Vec<String>,
    /// The servers in the order of the files. Empty if that is n1, n2 and so on.
    pub file_order: Vec<String>,
    /// The parts of the input, as `NAME (FILE:LINE)`, that are neither used nor known to be irrelevant.
    pub not_understood: Vec<String>,
    /// The commands that print the effective configuration, which replaces those parts.
    pub give_instead: Vec<String>,
    /// The settings with which the servers would not form the configured cluster.
    pub conflicts: Vec<String>,
    /// The settings that turn fsync off or keep the data in memory.
    pub unsafe_durability: Vec<String>,
    /// The settings that the product ignores because of their spelling.
    pub misspelled: Vec<String>,
    /// The names of the settings that have no counterpart in the simulation.
    pub ignored: Vec<String>,
}

/// The option that stands in for an unknown number of servers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AssumedSize {
    pub option: String,
    pub count: u64,
}

impl Deployment {
    /// Reads the comment lines of a script. Other lines are skipped.
    pub fn parse(script: &str) -> Deployment {
        let mut deployment = Deployment::default();
        let fields = script.lines().filter_map(|line| line.trim().strip_prefix("# ")?.split_once(": "));
        for (field, value) in fields {
            let words = || value.split_whitespace().map(str::to_owned);
            match field {
                UNKNOWN_SIZE => {
                    let (option, count) = value.split_once(' ').unwrap_or((value, ""));
                    let count = count.parse().unwrap_or_default();
                    deployment.unknown_size = Some(AssumedSize { option: option.to_owned(), count });
                }
                UNKNOWN_ZONES => deployment.unknown_zones.extend(words()),
                OMITTED_SERVERS => deployment.omitted_servers = value.parse().unwrap_or_default(),
                NAMES => {
                    let pairs = value.split_whitespace().filter_map(|pair| pair.split_once('='));
                    deployment.names.extend(pairs.map(|(node, name)| (node.to_owned(), name.to_owned())));
                }
                SAME_HOST => deployment.shared_hosts.push(words().collect()),
                MISSING => deployment.missing.push(value.to_owned()),
                REFUSED => deployment.refused.push(value.to_owned()),
                STARTED_SERVERS => deployment.started_servers = value.parse().unwrap_or_default(),
                GUESSED_ZONES => deployment.guessed_zones.extend(words()),
                UNKNOWN_HOSTS => deployment.unknown_hosts.extend(words()),
                FILE_ORDER => deployment.file_order.extend(words()),
                NOT_UNDERSTOOD => deployment.not_understood.push(value.to_owned()),
                GIVE_INSTEAD => deployment.give_instead.push(value.to_owned()),
                CONFLICTS => deployment.conflicts.push(value.to_owned()),
                UNSAFE_DURABILITY => deployment.unsafe_durability.push(value.to_owned()),
                MISSPELLED => deployment.misspelled.push(value.to_owned()),
                IGNORED => deployment.ignored.extend(value.split(", ").map(str::to_owned)),
                _ => {}
            }
        }
        deployment
    }

    /// The member's own name, or else `node`.
    pub fn name_of<'a>(&'a self, node: &'a str) -> &'a str {
        self.names.iter().find(|(known, _)| known == node).map_or(node, |(_, name)| name)
    }
}

impl fmt::Display for Deployment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut line = |field: &str, value: &str| writeln!(f, "# {field}: {value}");
        if let Some(AssumedSize { option, count }) = &self.unknown_size {
            line(UNKNOWN_SIZE, &format!("{option} {count}"))?;
        }
        for (field, nodes) in [
            (UNKNOWN_ZONES, &self.unknown_zones),
            (GUESSED_ZONES, &self.guessed_zones),
            (UNKNOWN_HOSTS, &self.unknown_hosts),
            (FILE_ORDER, &self.file_order),
        ] {
            if !nodes.is_empty() {
                line(field, &nodes.join(" "))?;
            }
        }
        for (field, count) in [(OMITTED_SERVERS, self.omitted_servers), (STARTED_SERVERS, self.started_servers)] {
            if count > 0 {
                line(field, &count.to_string())?;
            }
        }

        let names: Vec<String> = self.names.iter().map(|(node, name)| format!("{node}={name}")).collect();
        names.chunks(NAMES_PER_LINE).try_for_each(|names| line(NAMES, &names.join(" ")))?;
        self.shared_hosts.iter().try_for_each(|nodes| line(SAME_HOST, &nodes.join(" ")))?;

        for (field, items) in [
            (MISSING, &self.missing),
            (REFUSED, &self.refused),
            (NOT_UNDERSTOOD, &self.not_understood),
            (GIVE_INSTEAD, &self.give_instead),
            (CONFLICTS, &self.conflicts),
            (UNSAFE_DURABILITY, &self.unsafe_durability),
            (MISSPELLED, &self.misspelled),
        ] {
            items.iter().try_for_each(|item| line(field, item))?;
        }
        self.ignored.chunks(NAMES_PER_LINE).try_for_each(|names| line(IGNORED, &names.join(", ")))
    }
}

#[cfg(test)]
mod tests {
    use super::{AssumedSize, Deployment};

    #[test]
    fn a_deployment_is_read_back_from_its_comment_lines() {
        let strings = |items: &[&str]| items.iter().map(|item| (*item).to_owned()).collect::<Vec<_>>();
        let deployment = Deployment {
            unknown_size: Some(AssumedSize { option: "members".to_owned(), count: 3 }),
            unknown_zones: strings(&["n2", "n3"]),
            omitted_servers: 2,
            names: (1..=5).map(|number| (format!("n{number}"), format!("etcd-{number}"))).collect(),
            shared_hosts: vec![strings(&["n1", "n2"]), strings(&["n3", "mysql"])],
            missing: strings(&["tuning.env", "ConfigMap etcd"]),
            refused: strings(&["tickTime (zoo.cfg:1)"]),
            started_servers: 1,
            guessed_zones: strings(&["n1"]),
            unknown_hosts: strings(&["n1", "n2"]),
            file_order: strings(&["n2", "n1"]),
            not_understood: strings(&["sed (start.sh:2)"]),
            give_instead: strings(&["docker compose config"]),
            conflicts: strings(&["ZOO_MY_ID (b.env:1)"]),
            unsafe_durability: strings(&["forceSync (zoo.cfg:2)"]),
            misspelled: strings(&["ticktime (zoo.cfg:3)"]),
            ignored: strings(&["a", "b", "c", "d", "member list"]),
        };
        assert_eq!(Deployment::parse(&format!("# Title: none\n{deployment}system etcd\n")), deployment);
        assert_eq!((deployment.name_of("n2"), deployment.name_of("c1")), ("etcd-2", "c1"));
        assert_eq!(Deployment::default().to_string(), "");
    }
}
