//! The earlier release that speeds are compared with. It is unpacked and built once, below `target/bench`; delete that
//! folder to build it again, such as with a new compiler.

use std::{
    env, fs,
    path::PathBuf,
    process::{Command, Stdio},
};

use anyhow::Context as _;

use crate::{
    files::{list_dir, recreate_dir, rename},
    root,
    run::{TaskResult, io_error, run, spawn, wait},
    target,
};

pub const RELEASE: &str = "f25c2a7";

/// Returns a folder with the release's sources.
pub fn checkout() -> TaskResult<PathBuf> {
    let folder = target().join("bench").join(RELEASE);
    if !folder.is_dir() {
        let partial = folder.with_extension("partial");
        recreate_dir(&partial)?;
        let mut git = Command::new("git");
        git.args(["archive", RELEASE]).current_dir(root()).stdout(Stdio::piped());
        let mut process = spawn(&mut git)?;
        let mut archive = process.stdout.take().expect("the output is piped");
        tar::Archive::new(&mut archive).unpack(&partial).map_err(|error| io_error(&partial, &error))?;
        // The archive ends with padding, which git must be able to write.
        std::io::copy(&mut archive, &mut std::io::sink())?;
        wait(&mut process, &git).context("a shallow clone lacks the release; `git fetch --unshallow` fetches it")?;
        rename(&partial, &folder)?;
    }
    Ok(folder)
}

/// Returns the program of `baselines/previous_release`, built with the release's crates and its `Cargo.lock`.
pub fn fuzz_rate() -> TaskResult<PathBuf> {
    let checkout = checkout()?;
    let package = checkout.join("fuzz_rate");
    let program = package.join(format!("target/release/fuzz_rate{}", env::consts::EXE_SUFFIX));
    if !program.is_file() {
        fs::create_dir_all(&package).map_err(|error| io_error(&package, &error))?;
        for file in list_dir(&root().join("baselines/previous_release"))?.iter().chain([&checkout.join("Cargo.lock")]) {
            let name = file.file_name().expect("a file has a name");
            fs::copy(file, package.join(name)).map_err(|error| io_error(file, &error))?;
        }
        run(Command::new("cargo").args(["build", "--release", "--target-dir", "target"]).current_dir(&package))?;
    }
    Ok(program)
}
