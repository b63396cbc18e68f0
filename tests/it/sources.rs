//! The project's own source files, for tests that inspect them.

use std::fs;
use std::path::{Path, PathBuf};

pub struct Source {
    /// Relative to `src`, with forward slashes.
    pub path: String,
    pub text: String,
}

pub fn src() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

/// Every file below `src` whose name ends with `suffix`, sorted by path.
pub fn sources(suffix: &str) -> Vec<Source> {
    let mut found = Vec::new();
    let mut folders = vec![src()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).expect("a readable folder").flatten() {
            let file = entry.path();
            let path = file.strip_prefix(src()).expect("it is below src").to_string_lossy().replace('\\', "/");
            if file.is_dir() {
                folders.push(file);
            } else if path.ends_with(suffix) {
                found.push(Source { path, text: fs::read_to_string(file).expect("sources are UTF-8") });
            }
        }
    }
    assert!(!found.is_empty(), "no source ends with {suffix}");
    found.sort_by(|one, other| one.path.cmp(&other.path));
    found
}
