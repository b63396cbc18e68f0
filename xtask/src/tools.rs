//! The tools that building and testing the page need, with their versions.

use std::{env, ffi::OsString, fs, path::PathBuf, process::Command};

use anyhow::{Context as _, anyhow};

use crate::{
    apt::Packages,
    files::read,
    install::{Source, Tool, cache_dir, executable, fill_cache, find_on_path, npm_install},
    root,
    run::{TaskResult, output_of, run},
    version,
};

const AXE_VERSION: &str = "4.14.1";
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

const NPM: Packages = Packages {
    debian: &["npm"],
    fedora: "sudo dnf install npm",
    macos: "brew install node",
    windows: "choco install nodejs",
};

/// The folders to put before the PATH so that installed tools are found.
pub struct Tools {
    folders: Vec<PathBuf>,
}

impl Tools {
    fn path(&self) -> OsString {
        let old = env::var_os("PATH").unwrap_or_default();
        let all = self.folders.iter().cloned().chain(env::split_paths(&old));
        env::join_paths(all).expect("no tool folder has a separator in its name")
    }

    /// A command that runs in the checkout, with the tools on its PATH.
    pub fn command(&self, program: &str) -> Command {
        let mut command = Command::new(self.find(program).unwrap_or_else(|| program.into()));
        command.env("PATH", self.path()).current_dir(root());
        command
    }

    pub fn trunk(&self, subcommand: &str) -> Command {
        let mut trunk = self.command("trunk");
        // trunk reads NO_COLOR as a boolean and rejects the customary `1`.
        trunk.args([subcommand, "--skip-version-check"]).env_remove("NO_COLOR");
        trunk.env("NETSPLIT_VERSION", version::describe(&root()));
        trunk
    }

    pub fn find(&self, program: &str) -> Option<PathBuf> {
        env::split_paths(&self.path()).find_map(|folder| executable(&folder, program))
    }

    /// The folders that a shell would need for a plain `trunk serve`.
    pub fn folders(&self) -> &[PathBuf] {
        &self.folders
    }
}

/// Installs the wasm target, trunk and wasm-bindgen where they are missing.
pub fn ensure_trunk() -> TaskResult<Tools> {
    ensure_target(WASM_TARGET)?;
    let trunk = Tool {
        program: "trunk",
        package: "trunk",
        version: "0.21.14".into(),
        // Without its default features trunk has no TLS; it needs none, since wasm-bindgen is on its PATH.
        sources: &[
            Source::Conda,
            Source::Binstall,
            Source::Cargo { flags: &["--no-default-features"], optimised: &[] },
        ],
    };
    // The wasm-bindgen library and its command-line tool share a private format, so their versions must be equal.
    let lock = read(&root().join("Cargo.lock"))?;
    let wasm_bindgen = Tool {
        program: "wasm-bindgen",
        package: "wasm-bindgen-cli",
        version: locked_version(&lock, "wasm-bindgen").context("Cargo.lock has no wasm-bindgen")?,
        // It runs after every edit, so the crates that process the module are optimised. Its default feature is TLS,
        // which a WebDriver on loopback does not need.
        sources: &[
            Source::Binstall,
            Source::Cargo {
                flags: &["--no-default-features", "--bin=wasm-bindgen", "--bin=wasm-bindgen-test-runner"],
                optimised: &["wasm-bindgen-cli-support", "walrus", "wasmparser", "wasm-encoder", "rustc-demangle"],
            },
        ],
    };
    Ok(Tools { folders: [trunk.install()?, wasm_bindgen.install()?].into_iter().flatten().collect() })
}

/// Returns the path of wasm-opt. Any version on the PATH that has `--skip-pass` will do.
pub fn wasm_opt() -> TaskResult<PathBuf> {
    if output_of("wasm-opt", &["--skip-pass=local-cse", "--version"]).is_some() {
        return Ok("wasm-opt".into());
    }
    let binaryen =
        |version: &str, sources| Tool { program: "wasm-opt", package: "binaryen", version: version.into(), sources };
    // npm's build is itself WebAssembly, and several times slower.
    path_of(&binaryen("121", &[Source::Conda])).or_else(|_| path_of(&binaryen("132.0.0", &[Source::Npm])))
}

pub fn geckodriver() -> TaskResult<PathBuf> {
    let sources = &[Source::Conda, Source::Binstall, Source::Cargo { flags: &[], optimised: &[] }];
    let geckodriver = Tool { program: "geckodriver", package: "geckodriver", version: "0.37.1".into(), sources };
    find_on_path("geckodriver").map_or_else(|| path_of(&geckodriver), Ok)
}

fn path_of(tool: &Tool) -> TaskResult<PathBuf> {
    let tools = Tools { folders: tool.install()?.into_iter().collect() };
    tools.find(tool.program).ok_or_else(|| anyhow!("{} was not found after its installation", tool.program))
}

/// Returns the path of axe-core's script, which the end-to-end tests check accessibility with.
pub fn axe() -> TaskResult<PathBuf> {
    let home = cache_dir()?.join(format!("axe-core-{AXE_VERSION}"));
    let script = home.join("node_modules").join("axe-core").join("axe.min.js");
    fill_cache(
        &home,
        || script.is_file(),
        |partial| run(&mut NPM.find_or_install("npm, for axe-core", || npm_install("axe-core", AXE_VERSION, partial))?),
    )?;
    Ok(script)
}

/// Installs a rustup component unless `cargo PROBE` succeeds.
pub fn ensure_component(probe: &[&str], name: &str) -> TaskResult {
    if output_of("cargo", probe).is_some() {
        return Ok(());
    }
    println!("installing {name} with rustup");
    run(Command::new("rustup").args(["component", "add", name]))
        .map_err(|error| anyhow!("{error}; install {name} for this toolchain by hand"))
}

pub fn ensure_target(triple: &str) -> TaskResult {
    let library = output_of("rustc", &["--print", "target-libdir", "--target", triple]);
    if library.is_some_and(|folder| fs::read_dir(folder).is_ok_and(|mut files| files.next().is_some())) {
        return Ok(());
    }
    println!("installing the {triple} target with rustup (half a minute)");
    run(Command::new("rustup").args(["target", "add", triple]))
        .map_err(|error| anyhow!("{error}; install the {triple} target for this toolchain by hand"))
}

fn locked_version(lock: &str, package: &str) -> Option<String> {
    let mut lines = lock.lines();
    lines.find(|line| *line == format!("name = \"{package}\""))?;
    lines.next()?.strip_prefix("version = \"")?.strip_suffix('"').map(str::to_string)
}

#[cfg(test)]
mod tests {
    use super::locked_version;

    #[test]
    fn the_version_comes_from_the_lock_file() {
        let lock = "[[package]]\nname = \"wasm-bindgen-test\"\nversion = \"9.9.9\"\n\n[[package]]\nname = \"wasm-bindgen\"\nversion = \"0.2.129\"\n";
        assert_eq!(locked_version(lock, "wasm-bindgen").as_deref(), Some("0.2.129"));
        assert_eq!(locked_version(lock, "yew"), None);
    }
}
