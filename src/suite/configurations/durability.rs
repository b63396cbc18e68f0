//! The settings with which a power loss can lose acknowledged writes. The simulation always syncs to a disk.

use std::collections::BTreeMap;

use crate::input::Input;
use crate::product::Product;
use crate::setting::Setting;

/// Linux keeps these folders in memory.
const MEMORY_FOLDERS: [&str; 3] = ["/dev/shm", "/run", "/var/run"];
/// The endings of the [`letters`] of the settings that say where the log is kept.
const DATA_SETTINGS: [&str; 3] = ["datadir", "datalogdir", "waldir"];

/// Finds those of `settings` that turn fsync off or name a folder in memory, and the data volumes in memory.
pub fn unsafe_settings(settings: &[Setting], input: &Input) -> Vec<Setting> {
    // Within a file, the last value counts, unless the file starts several servers.
    let scope = |setting: &Setting| (setting.place.file, if input.launches.len() > 1 { setting.place.line } else { 0 });
    let last: BTreeMap<_, _> = settings.iter().map(|setting| ((scope(setting), &setting.name), setting)).collect();
    let mut found: Vec<&Setting> = last.into_values().filter(|setting| skips_sync(setting)).collect();

    let is_folder = |setting: &&Setting| DATA_SETTINGS.iter().any(|ending| letters(setting).ends_with(ending));
    let folders: Vec<&Setting> = settings.iter().filter(is_folder).collect();
    for folder in &folders {
        // In a container, such a path is usually a volume.
        let in_memory = if input.launches.iter().any(|launch| !launch.image.is_empty()) {
            &MEMORY_FOLDERS[..1]
        } else {
            &MEMORY_FOLDERS
        };
        if in_memory.iter().any(|memory| is_within(&folder.value, memory)) {
            found.push(folder);
        }
    }

    let paths =
        || folders.iter().map(|folder| folder.value.as_str()).chain(image_folders(input.product).iter().copied());
    let volumes = input.launches.iter().flat_map(|launch| &launch.memory_volumes);
    found.extend(
        volumes.filter(|volume| paths().any(|path| is_within(path, &volume.value) || is_within(&volume.value, path))),
    );
    found.into_iter().cloned().collect()
}

/// The same for a key, its flag and its variable, apart from a prefix.
fn letters(setting: &Setting) -> String {
    setting.name.to_ascii_lowercase().replace(|char: char| !char.is_ascii_alphabetic(), "")
}

fn skips_sync(setting: &Setting) -> bool {
    let name = letters(setting);
    let safe_value = match name.as_str() {
        _ if name.ends_with("forcesync") || name.ends_with("raftdatasync") => true,
        _ if name.ends_with("unsafenofsync") || setting.name.ends_with("-dev") => false,
        _ => return false,
    };
    !setting.value.is_empty() && setting.boolean() != Ok(safe_value)
}

/// Where the common images keep their data.
fn image_folders(product: Product) -> &'static [&'static str] {
    match product {
        Product::Etcd => &["/bitnami/etcd", "/default.etcd", "/var/lib/etcd"],
        Product::Consul => &["/bitnami/consul", "/consul/data"],
        Product::Nacos => &["/home/nacos/data"],
        Product::ZooKeeper => &["/bitnami/zookeeper", "/data", "/datalog", "/var/lib/zookeeper"],
    }
}

/// Whether a path on a host is in memory.
pub fn is_in_memory(path: &str) -> bool {
    MEMORY_FOLDERS.iter().any(|folder| is_within(path, folder))
}

fn is_within(path: &str, folder: &str) -> bool {
    let rest = path.strip_prefix(folder.trim_end_matches('/'));
    !folder.is_empty() && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
