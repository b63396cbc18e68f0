//! File operations whose errors name the path.

use std::{
    fs,
    path::{Path, PathBuf},
};

use crate::run::{TaskResult, io_error};

pub fn read(path: &Path) -> TaskResult<String> {
    fs::read_to_string(path).map_err(|error| io_error(path, &error))
}

pub fn write(path: &Path, text: &str) -> TaskResult {
    fs::write(path, text).map_err(|error| io_error(path, &error))
}

/// Creates an empty folder, deleting any previous content. For a folder that the user names, see `output_folder`.
pub fn recreate_dir(folder: &Path) -> TaskResult {
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder).map_err(|error| io_error(folder, &error))
}

/// Returns the folder's entries, sorted by name.
pub fn list_dir(folder: &Path) -> TaskResult<Vec<PathBuf>> {
    let files = fs::read_dir(folder).map_err(|error| io_error(folder, &error))?;
    let mut paths: Vec<PathBuf> = files.flatten().map(|file| file.path()).collect();
    paths.sort();
    Ok(paths)
}

/// Replaces the folder `to` by a copy of `from`.
pub fn copy_dir(from: &Path, to: &Path) -> TaskResult {
    recreate_dir(to)?;
    list_dir(from)?.iter().try_for_each(|path| {
        let copy = to.join(path.file_name().unwrap_or_default());
        if path.is_dir() {
            return copy_dir(path, &copy);
        }
        fs::copy(path, copy).map(drop).map_err(|error| io_error(path, &error))
    })
}

pub fn rename(from: &Path, to: &Path) -> TaskResult {
    fs::rename(from, to).map_err(|error| io_error(from, &error))
}

/// Hashes a file, or the names and contents of all files below a folder.
pub fn content_hash(path: &Path) -> TaskResult<String> {
    Ok(format!("{:016x}", hash(FNV_OFFSET_BASIS, path, path)?))
}

/// FNV-1a is stable across Rust releases, and enough to distinguish two builds.
const FNV_OFFSET_BASIS: u64 = 0xcbf2_9ce4_8422_2325;

fn hash(state: u64, path: &Path, root: &Path) -> TaskResult<u64> {
    if path.is_dir() {
        return list_dir(path)?.iter().try_fold(state, |state, path| hash(state, path, root));
    }
    let name = path.strip_prefix(root).unwrap_or(path).to_string_lossy().replace('\\', "/");
    let bytes = fs::read(path).map_err(|error| io_error(path, &error))?;
    let all = name.bytes().chain([0]).chain(bytes).chain([0]);
    Ok(all.fold(state, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)))
}

/// A new temporary folder, which is deleted when this is dropped.
#[cfg(test)]
pub struct Scratch(pub PathBuf);

#[cfg(test)]
impl Scratch {
    /// `name` must be unique among the tests. Each file is a relative path with its content.
    pub fn with_files(name: &str, files: &[(&str, &str)]) -> Scratch {
        let folder = std::env::temp_dir().join(format!("xtask-{name}-{}", std::process::id()));
        fs::create_dir(&folder).unwrap();
        for (file, text) in files {
            let path = folder.join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        Scratch(folder)
    }
}

#[cfg(test)]
impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}
