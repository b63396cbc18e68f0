//! Writes a build's files into a folder that the user names, without deleting any of the user's files.

use std::{
    fs,
    path::{Component, Path, PathBuf},
};

use anyhow::ensure;

use crate::{
    files::{list_dir, read, write},
    run::{TaskResult, io_error},
};

/// Lists the files that the last build wrote, one relative path per line.
const MANIFEST: &str = ".netsplit-files";

/// Fails unless `folder` is absent, empty or the output of an earlier build.
pub fn check(folder: &Path) -> TaskResult {
    let is_usable = !folder.exists() || folder.join(MANIFEST).is_file() || list_dir(folder)?.is_empty();
    ensure!(
        is_usable,
        "{} is not empty, and has no {MANIFEST} from an earlier build; name a new folder, or empty this one yourself",
        folder.display()
    );
    Ok(())
}

/// Replaces the files of the last build in `folder` by those in `built`. Other files, such as `.git`, stay.
pub fn update(folder: &Path, built: &Path) -> TaskResult {
    // Only once it exists does a path like `new/..` show which folder it is.
    create_dir(folder)?;
    check(folder)?;
    let manifest = folder.join(MANIFEST);
    if manifest.is_file() {
        read(&manifest)?.lines().try_for_each(|file| remove(folder, Path::new(file)))?;
    }

    // The manifest comes first, so that an interrupted copy can be repeated.
    let files = files_below(built, Path::new(""))?;
    let names: Vec<_> = files.iter().map(|file| file.to_string_lossy().replace('\\', "/")).collect();
    write(&manifest, &names.join("\n"))?;
    for file in files {
        let copy = folder.join(&file);
        create_dir(copy.parent().unwrap_or(folder))?;
        fs::copy(built.join(file), &copy).map_err(|error| io_error(&copy, &error))?;
    }
    Ok(())
}

/// Removes a file below `folder`, and the folders that this leaves empty.
fn remove(folder: &Path, file: &Path) -> TaskResult {
    let is_inside = file.components().all(|part| matches!(part, Component::Normal(_)));
    ensure!(is_inside, "{MANIFEST} lists {}, which is outside {}", file.display(), folder.display());

    let _already_gone = fs::remove_file(folder.join(file));
    for parent in file.ancestors().skip(1).filter(|parent| *parent != Path::new("")) {
        let _not_empty = fs::remove_dir(folder.join(parent));
    }
    Ok(())
}

fn create_dir(folder: &Path) -> TaskResult {
    fs::create_dir_all(folder).map_err(|error| io_error(folder, &error))
}

/// Returns the files below `root/folder`, relative to `root`.
fn files_below(root: &Path, folder: &Path) -> TaskResult<Vec<PathBuf>> {
    let mut files = Vec::new();
    for path in list_dir(&root.join(folder))? {
        let relative = path.strip_prefix(root)?;
        if path.is_dir() {
            files.extend(files_below(root, relative)?);
        } else {
            files.push(relative.to_owned());
        }
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::Scratch;

    #[test]
    fn a_folder_with_other_content_is_refused() {
        let Scratch(root) = &Scratch::with_files("refused", &[("built/index.html", "new"), ("own/index.html", "mine")]);
        for folder in ["own", "own/new/..", "own/index.html"] {
            assert!(update(&root.join(folder), &root.join("built")).is_err(), "{folder}");
        }
        assert_eq!(read(&root.join("own/index.html")).unwrap(), "mine");
    }

    #[test]
    fn a_second_build_removes_only_the_files_of_the_first() {
        let Scratch(root) = &Scratch::with_files("rebuilt", &[("first/built/1/a", ""), ("second/built/2/a", "")]);
        let site = root.join("the site");
        update(&site, &root.join("first")).unwrap();
        write(&site.join("built/mine"), "").unwrap();

        update(&site, &root.join("second")).unwrap();
        assert_eq!(files_below(&site, Path::new("")).unwrap(), [MANIFEST, "built/2/a", "built/mine"].map(Path::new));
        assert!(!site.join("built/1").exists());
    }

    #[test]
    fn a_manifest_cannot_name_a_file_outside_its_folder() {
        let files = [("site/.netsplit-files", "../mine"), ("mine", ""), ("built/a", "")];
        let Scratch(root) = &Scratch::with_files("outside", &files);
        assert!(update(&root.join("site"), &root.join("built")).is_err());
        assert!(root.join("mine").exists());
    }
}
