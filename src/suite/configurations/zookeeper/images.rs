//! The `zoo.cfg` that the common images write from their variables or flags.

use crate::launch::{Kind, Launch};
use crate::product::Product;
use crate::setting::Setting;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Image {
    /// `docker-entrypoint.sh` of Docker's official image.
    Official,
    /// `libzookeeper.sh`
    Bitnami,
    /// `zookeeper.properties.template` and `configure` of `cp-zookeeper`.
    Confluent,
    /// `start-zookeeper`, which the Kubernetes tutorial uses.
    Kubernetes,
}

/// As (variable or flag, key, default).
type Table = &'static [(&'static str, &'static str, &'static str)];

const OFFICIAL: Table = &[
    ("ZOO_TICK_TIME", "tickTime", "2000"),
    ("ZOO_INIT_LIMIT", "initLimit", "5"),
    ("ZOO_SYNC_LIMIT", "syncLimit", "2"),
    ("ZOO_AUTOPURGE_SNAPRETAINCOUNT", "autopurge.snapRetainCount", ""),
    ("ZOO_AUTOPURGE_PURGEINTERVAL", "autopurge.purgeInterval", ""),
];
const BITNAMI: Table = &[
    ("ZOO_TICK_TIME", "tickTime", "2000"),
    ("ZOO_INIT_LIMIT", "initLimit", "10"),
    ("ZOO_SYNC_LIMIT", "syncLimit", "5"),
    ("ZOO_SNAPCOUNT", "snapCount", ""),
    ("ZOO_AUTOPURGE_RETAIN_COUNT", "autopurge.snapRetainCount", ""),
    ("ZOO_AUTOPURGE_INTERVAL", "autopurge.purgeInterval", ""),
    ("ZOO_MAX_SESSION_TIMEOUT", "maxSessionTimeout", ""),
];
const CONFLUENT: Table = &[
    ("ZOOKEEPER_TICK_TIME", "tickTime", "3000"),
    ("ZOOKEEPER_INIT_LIMIT", "initLimit", "10"),
    ("ZOOKEEPER_SYNC_LIMIT", "syncLimit", "5"),
    ("ZOOKEEPER_SNAP_COUNT", "snapCount", ""),
    ("ZOOKEEPER_GLOBAL_OUTSTANDING_LIMIT", "globalOutstandingLimit", ""),
    ("ZOOKEEPER_MIN_SESSION_TIMEOUT", "minSessionTimeout", ""),
    ("ZOOKEEPER_MAX_SESSION_TIMEOUT", "maxSessionTimeout", ""),
    ("ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT", "autopurge.snapRetainCount", ""),
    ("ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL", "autopurge.purgeInterval", ""),
    ("ZOOKEEPER_ELECTION_ALG", "electionAlg", ""),
];
/// `--purge_interval` has no effect, because the script misspells its key.
const KUBERNETES: Table = &[
    ("--tick_time", "tickTime", "2000"),
    ("--init_limit", "initLimit", "10"),
    ("--sync_limit", "syncLimit", "5"),
    ("--snap_retain_count", "autopurge.snapRetainCount", ""),
    ("--min_session_timeout", "minSessionTimeout", ""),
    ("--max_session_timeout", "maxSessionTimeout", ""),
];

impl Image {
    /// Recognises a copy of an image under another name by its variables.
    fn of(launch: &Launch) -> Option<Image> {
        let has = |name: &str| launch.variable(name).is_some();
        let repository = launch.image.split([':', '@']).next().unwrap_or_default();
        let is_official =
            ["zookeeper", "docker.io/zookeeper"].contains(&repository) || repository.ends_with("library/zookeeper");
        let servers = launch.variable("ZOO_SERVERS");
        Some(match () {
            _ if launch.program == "start-zookeeper" => Image::Kubernetes,
            _ if launch.kind == Kind::Command && launch.image.is_empty() => return None,
            _ if launch.image.contains("bitnami") => Image::Bitnami,
            _ if launch.image.contains("cp-zookeeper") => Image::Confluent,
            _ if is_official || has("ZOO_MY_ID") => Image::Official,
            _ if servers.is_some_and(|servers| servers.value.starts_with("server.")) => Image::Official,
            _ if servers.is_some() || has("ZOO_SERVER_ID") => Image::Bitnami,
            _ if CONFLUENT.iter().any(|(name, ..)| has(name)) || has("ZOOKEEPER_SERVER_ID") => Image::Confluent,
            _ if launch.kind == Kind::Environment && has("ZOO_TICK_TIME") => Image::Official,
            _ => return None,
        })
    }

    fn table(self) -> Table {
        match self {
            Image::Official => OFFICIAL,
            Image::Bitnami => BITNAMI,
            Image::Confluent => CONFLUENT,
            Image::Kubernetes => KUBERNETES,
        }
    }
}

/// Whether the launch needs a `zoo.cfg`, because it does not write one.
pub fn needs_file(launch: &Launch) -> bool {
    Image::of(launch).is_none()
}

/// Whether one of the images turns this variable into a simulated setting.
pub fn is_simulated(variable: &str) -> bool {
    ["ZOO_SERVERS", "ZOOKEEPER_SERVERS", "ZOO_CFG_EXTRA"].contains(&variable)
        || [OFFICIAL, BITNAMI, CONFLUENT].into_iter().flatten().any(|(name, ..)| *name == variable)
}

/// The settings in a launch's variables and flags. With `has_file`, a `zoo.cfg` was given, which the images keep.
pub fn settings(launch: &Launch, has_file: bool) -> Vec<Setting> {
    let image = Image::of(launch).filter(|_| !has_file);
    let table = image.map_or(&[][..], Image::table);
    let convert = |setting: &Setting| match (table.iter().find(|(name, ..)| *name == setting.name), image) {
        (Some((_, key, _)), _) => vec![setting.with_key(key)],
        (None, Some(image)) => lines(image, setting, launch),
        (None, None) => Vec::new(),
    };
    let mut settings = launch.convert_environment(convert);
    for flag in &launch.flags {
        match convert(flag) {
            _ if flag.name.starts_with("-D") => settings.push(flag.clone()),
            converted if converted.is_empty() => settings.push(flag.overridden()),
            converted => settings.extend(converted),
        }
    }
    let is_given =
        |key: &str| settings.iter().any(|setting| setting.key.eq_ignore_ascii_case(key) && !setting.value.is_empty());
    let absent = table.iter().filter(|(_, key, default)| !default.is_empty() && !is_given(key));
    let defaults: Vec<_> = absent.map(|(name, key, default)| launch.default_setting(name, key, default)).collect();
    [defaults, settings].concat()
}

/// The lines of `zoo.cfg` for a variable that holds several.
fn lines(image: Image, setting: &Setting, launch: &Launch) -> Vec<Setting> {
    let line =
        |key: &str, value: &str| Setting::new(setting.place, &format!("{} {key}", setting.name), value).with_key(key);
    let numbered = |prefix: &str, separators: &[char]| -> Vec<Setting> {
        let values = setting.value.split(separators).filter(|value| !value.trim().is_empty());
        let numbered_line =
            |(value, number): (&str, usize)| match value.rsplit_once("::").filter(|_| image == Image::Bitnami) {
                Some((value, id)) => line(&format!("{prefix}.{id}"), value),
                None => line(&format!("{prefix}.{number}"), value),
            };
        values.zip(1..).map(numbered_line).collect()
    };
    match (image, setting.name.as_str()) {
        (_, "ZOO_SERVERS" | "ZOOKEEPER_SERVERS" | "--servers")
            if setting.is_placeholder() && !setting.value.contains(':') =>
        {
            vec![setting.with_key(super::GENERATED_SERVERS)]
        }
        (Image::Official, "ZOO_SERVERS" | "ZOO_CFG_EXTRA") => {
            let pairs = setting.value.split_whitespace().filter_map(|pair| pair.split_once('='));
            pairs.map(|(key, value)| line(key, value)).collect()
        }
        (Image::Bitnami, "ZOO_SERVERS") => numbered("server", &[',', ';', ' ', '\n']),
        (Image::Confluent, "ZOOKEEPER_SERVERS") => numbered("server", &[';']),
        (Image::Confluent, "ZOOKEEPER_GROUPS") => numbered("group", &[';']),
        (Image::Confluent, "ZOOKEEPER_WEIGHTS") => numbered("weight", &[';']),
        (Image::Kubernetes, "--servers") => {
            let name = launch.workload.as_ref().map_or(Product::ZooKeeper.name(), |workload| &workload.name);
            let ids = 1..=setting.value.parse::<u8>().unwrap_or(0);
            ids.map(|id| line(&format!("server.{id}"), &format!("{name}-{}:2888:3888", id - 1))).collect()
        }
        _ => Vec::new(),
    }
}
