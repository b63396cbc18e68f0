//! Files and folders, with failures that name them.

use std::{
    fs,
    path::{Path, PathBuf},
};

use crate::run::{Outcome, failed};

pub fn read(path: &Path) -> Outcome<String> {
    fs::read_to_string(path).map_err(|error| failed(path, &error))
}

pub fn write(path: &Path, text: &str) -> Outcome {
    fs::write(path, text).map_err(|error| failed(path, &error))
}

/// An empty folder, whatever was there.
pub fn renewed(folder: &Path) -> Outcome {
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder).map_err(|error| failed(folder, &error))
}

/// What lies in a folder, in the order of names.
pub fn within(folder: &Path) -> Outcome<Vec<PathBuf>> {
    let files = fs::read_dir(folder).map_err(|error| failed(folder, &error))?;
    let mut paths: Vec<PathBuf> = files.flatten().map(|file| file.path()).collect();
    paths.sort();
    Ok(paths)
}

pub fn rename(from: &Path, to: &Path) -> Outcome {
    fs::rename(from, to).map_err(|error| failed(from, &error))
}

/// A name for the content of a file, or of all that is in a folder.
pub fn hashed(path: &Path) -> Outcome<String> {
    Ok(format!("{:016x}", hash(SEED, path, path)?))
}

/// FNV-1a: pinned, and enough to tell two builds apart.
const SEED: u64 = 0xcbf2_9ce4_8422_2325;

fn hash(so_far: u64, path: &Path, top: &Path) -> Outcome<u64> {
    if path.is_dir() {
        return within(path)?.iter().try_fold(so_far, |so_far, path| hash(so_far, path, top));
    }
    let name = path.strip_prefix(top).unwrap_or(path).to_string_lossy().replace('\\', "/");
    let bytes = fs::read(path).map_err(|error| failed(path, &error))?;
    let all = name.bytes().chain([0]).chain(bytes).chain([0]);
    Ok(all.fold(so_far, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3)))
}
