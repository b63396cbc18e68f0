//! The groups of crates in `src` depend on each other in one direction.

use std::path::Path;
use std::process::Command;

use serde_json::Value;

/// From the bottom up. A crate may depend on its own group and on earlier ones.
const GROUPS: [&str; 6] = ["kernel", "tools", "models", "suite", "serve", "web"];

/// A dependency between two crates of the workspace, on any target.
#[derive(Debug)]
struct Dependency {
    /// Folders relative to the root, with forward slashes.
    from: String,
    to: String,
    is_dev: bool,
}

impl Dependency {
    fn points_upwards(&self) -> bool {
        layer(&self.to) > layer(&self.from)
    }
}

/// The position of a crate's group. The root package, the tests and xtask are above all groups.
fn layer(folder: &str) -> usize {
    let Some(path) = folder.strip_prefix("src/") else { return GROUPS.len() };
    let position = GROUPS.iter().position(|group| Path::new(path).starts_with(group));
    position.unwrap_or_else(|| panic!("{folder} is in none of {GROUPS:?}"))
}

fn cargo_metadata() -> Value {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--format-version", "1", "--no-deps", "--offline"])
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .expect("cargo starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("cargo prints JSON")
}

/// The normal, build and dev-dependencies within the workspace.
fn dependencies() -> Vec<Dependency> {
    let metadata = cargo_metadata();
    let root = metadata["workspace_root"].as_str().expect("a path");
    let relative = |path: &Path| path.strip_prefix(root).expect("a local crate").to_string_lossy().replace('\\', "/");

    let mut found = Vec::new();
    for package in metadata["packages"].as_array().expect("a list") {
        let manifest = Path::new(package["manifest_path"].as_str().expect("a path"));
        let folder = manifest.parent().expect("a folder");
        for dependency in package["dependencies"].as_array().expect("a list") {
            let Some(path) = dependency["path"].as_str() else { continue };
            let is_dev = dependency["kind"] == "dev";
            found.push(Dependency { from: relative(folder), to: relative(Path::new(path)), is_dev });
        }
    }

    assert!(found.iter().any(|dependency| dependency.from.starts_with("src/") && dependency.is_dev));
    found
}

#[test]
fn no_crate_depends_on_a_higher_group() {
    let upwards: Vec<Dependency> = dependencies().into_iter().filter(Dependency::points_upwards).collect();
    assert!(upwards.is_empty(), "the order is {GROUPS:?}: {upwards:#?}");
}

/// So models and tools compile in parallel, and editing a tool rebuilds no model.
#[test]
fn models_use_tools_only_in_their_tests() {
    for Dependency { from, to, is_dev } in dependencies() {
        if from.starts_with("src/models/") && to.starts_with("src/tools/") {
            assert!(is_dev, "{from} must not depend on {to}");
        }
    }
}

#[test]
fn an_upward_dependency_is_recognised_also_in_tests() {
    for (from, to, expected) in [
        ("src/tools/lab", "src/web/stage", true),
        ("src/tools/lab", "src/models/protocols/raft", true),
        ("src/web/page", "tests/ui", true),
        ("src/tools/lab", "src/tools/engine", false),
        ("src/suite/catalogue", "src/kernel/sim", false),
    ] {
        let dependency = Dependency { from: from.to_owned(), to: to.to_owned(), is_dev: true };
        assert_eq!(dependency.points_upwards(), expected, "{dependency:?}");
    }
}
