//! Embeds the version and the site in the binary.
//!
//! `NETSPLIT_SITE` is the folder of a built site, or `none`. If it is unset, a release build with the feature `site`, such
//! as that of `cargo install`, builds the site. Other builds have none.

#[path = "xtask/src/version.rs"]
mod version;

use std::{
    env,
    fmt::Write as _,
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    process::{Command, ExitCode},
};

use flate2::{Compression, write::GzEncoder};

const TARGET: &str = "wasm32-unknown-unknown";

fn main() -> ExitCode {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed=NETSPLIT_SITE");
    embed_version();
    match embed_site(&PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"))) {
        Ok(()) => ExitCode::SUCCESS,
        Err(reason) => {
            println!("cargo::error={reason}");
            ExitCode::FAILURE
        }
    }
}

fn is_release() -> bool {
    env::var_os("PROFILE").is_some_and(|profile| profile == "release")
}

/// A development build names no commit, since every commit would then recompile the program and the integration tests.
fn embed_version() {
    let root = Path::new(".");
    if !is_release() {
        return println!("cargo::rustc-env=NETSPLIT_VERSION={} (development build)", version::number(root));
    }

    // Every commit and checkout appends to this log.
    let log = version::git(root, &["rev-parse", "--git-path", "logs/HEAD"]);
    if let Some(log) = log.filter(|log| Path::new(log).exists()) {
        println!("cargo::rerun-if-changed={log}");
    }
    println!("cargo::rustc-env=NETSPLIT_VERSION={}", version::describe(root));
}

fn embed_site(out: &Path) -> io::Result<()> {
    let site = match env::var_os("NETSPLIT_SITE") {
        Some(value) if value == "none" => None,
        Some(folder) => {
            println!("cargo::rerun-if-changed={}", folder.display());
            Some(PathBuf::from(folder))
        }
        None if !is_release() || env::var_os("CARGO_FEATURE_SITE").is_none() => None,
        None => Some(build_site(out)?),
    };
    let mut list = String::from("&[");
    if let Some(site) = site {
        pack_folder(&site, &site, out, &mut list)
            .map_err(|error| io::Error::other(format!("{}: {error}", site.display())))?;
    }
    list.push(']');
    fs::write(out.join("site.rs"), list)
}

/// Runs `cargo xtask build` with its output under `out`. That installs missing tools into the user's cache.
fn build_site(out: &Path) -> io::Result<PathBuf> {
    for source in ["src", "docs", "static", "index.html", "Cargo.lock"] {
        println!("cargo::rerun-if-changed={source}");
    }

    let output = Command::new(env::var_os("RUSTC").expect("cargo sets it"))
        .args(["--print", "target-libdir", "--target", TARGET])
        .output();
    let library = output.map(|output| String::from_utf8_lossy(&output.stdout).trim().to_owned()).unwrap_or_default();
    if !Path::new(&library).is_dir() {
        return Err(io::Error::other(format!(
            "the page inside is built for {TARGET}, which is missing: `rustup target add {TARGET}` brings it"
        )));
    }
    let (site, target_dir) = (out.join("site"), out.join("building"));
    let mut xtask = Command::new(env::var_os("CARGO").expect("cargo sets it"));
    xtask
        .args(["run", "--locked", "--package", "xtask", "--profile", "tool", "--", "build", "--quick", "--into"])
        .arg(&site);
    // Cargo sets these for this script; the nested build must not inherit them.
    for variable in ["CARGO_ENCODED_RUSTFLAGS", "CARGO_BUILD_TARGET", "RUSTFLAGS"] {
        xtask.env_remove(variable);
    }
    let status = xtask.env("CARGO_TARGET_DIR", &target_dir).status()?;
    if status.success() {
        Ok(site)
    } else {
        Err(io::Error::other("the page could not be built; what was said about it follows"))
    }
}

fn pack_folder(folder: &Path, site: &Path, out: &Path, list: &mut String) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            pack_folder(&path, site, out, list)?;
            continue;
        }
        let name = path.strip_prefix(site).expect("the file is in the site").to_string_lossy().replace('\\', "/");
        let gzipped = out.join(name.replace('/', "+") + ".gz");
        let mut encoder = GzEncoder::new(File::create(&gzipped)?, Compression::best());
        io::copy(&mut File::open(&path)?, &mut encoder)?;
        encoder.finish()?;
        write!(list, "({name:?}, include_bytes!({gzipped:?})),").expect("writing to a string cannot fail");
    }
    Ok(())
}
