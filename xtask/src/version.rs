//! The version and commit of the sources. The root package's build script includes this file too.

use std::{fs, path::Path, process::Command};

/// `git archive` replaces this file's placeholder by the commit (`export-subst` in .gitattributes).
const ARCHIVED_COMMIT: &str = "xtask/archived-commit.txt";
const COMMIT_DIGITS: usize = 8;

/// Returns a text like `0.1.0 (ae15a951)` for the clone or unpacked source archive in `root`.
pub fn describe(root: &Path) -> String {
    let archived = fs::read_to_string(root.join(ARCHIVED_COMMIT)).ok().filter(|text| !text.starts_with('$'));
    let commit = archived.or_else(|| git(root, &["rev-parse", "HEAD"])).unwrap_or_default();
    format!("{} ({})", number(root), commit.get(..COMMIT_DIGITS).unwrap_or("unknown commit"))
}

/// Returns the version of the root package.
pub fn number(root: &Path) -> String {
    let manifest = fs::read_to_string(root.join("Cargo.toml")).expect("cargo has just read it");
    let version = manifest.lines().find_map(|line| line.strip_prefix("version = "));
    version.expect("the package has a version").trim_matches('"').to_owned()
}

/// Returns git's output, or `None` if `root` is not a clone. A repository that merely contains `root` is ignored.
pub fn git(root: &Path, args: &[&str]) -> Option<String> {
    let output = Command::new("git").arg("--git-dir=.git").args(args).current_dir(root).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::Scratch;

    #[test]
    fn sources_without_git_have_a_version() {
        for (archived, expected) in
            [("0123456789ab\n", "1.2.3 (01234567)"), ("$Format:%H$\n", "1.2.3 (unknown commit)")]
        {
            let files = [("Cargo.toml", "[package]\r\nversion = \"1.2.3\"\r\n"), (ARCHIVED_COMMIT, archived)];
            assert_eq!(describe(&Scratch::with_files("version", &files).0), expected);
        }
    }
}
