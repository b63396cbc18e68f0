//! `cargo xtask build`: the static site. trunk builds it; the published site then gets smaller workers and wasm-opt.

use std::{
    path::{Path, PathBuf},
    process::Command,
    thread,
};

use anyhow::anyhow;

use crate::{
    Args,
    files::{content_hash, list_dir, read, recreate_dir, rename, write},
    output_folder, root,
    run::{TaskResult, run},
    rustc_wrapper, size, target,
    tools::{self, Tools, WASM_TARGET},
};

/// The two skipped passes make a file smaller but compress worse. The lowest kilobyte of memory is the unused end of the
/// stack.
const OPTIMISE: [&str; 5] =
    ["-Os", "--skip-pass=inlining-optimizing", "--skip-pass=local-cse", "--low-memory-unused", "--debuginfo"];
/// Functions with similar names have similar code, and compress better next to each other.
const SORT_AND_STRIP: [&str; 3] = ["--reorder-functions-by-name", "--strip-debug", "--strip-producers"];
/// The one binary in `src/web/worker/published` that is native and not a worker.
const EXPORT_FILES: &str = "export_files";

pub fn build(mut args: Args) -> TaskResult {
    let is_quick = args.flag("--quick");
    let into = args.value("--into")?.map_or_else(|| Ok(root().join("dist")), std::path::absolute);
    let into = into.map_err(|error| anyhow!("--into: {error}"))?;
    args.finish()?;
    output_folder::check(&into)?;

    let tools = tools::ensure_trunk()?;
    if is_quick { quick(&tools, &into) } else { published(&tools, &into) }?;
    size::print(&into)?;
    println!("the site is in {}: any static host will do, from any path", into.display());
    Ok(())
}

/// Not trunk's own output folder, which a running `trunk serve` rewrites.
pub fn development_folder() -> PathBuf {
    target().join("tested-site")
}

/// Builds the page as `trunk serve` does, and lints it.
pub fn development(tools: &Tools, into: &Path) -> TaskResult {
    run(rustc_wrapper::install(&mut trunk_build(tools, into)?))
}

/// Builds the page and the full worker with little optimisation, for use on this machine.
pub fn quick(tools: &Tools, into: &Path) -> TaskResult {
    let profile = [("LTO", "off"), ("CODEGEN_UNITS", "16"), ("OPT_LEVEL", "1"), ("STRIP", "true")];
    let profile = profile.map(|(setting, value)| (format!("CARGO_PROFILE_SITE_{setting}"), value));
    build_into(into, |staged| run(trunk_build(tools, staged)?.arg("--release").envs(profile)))
}

/// trunk empties its output folder, so it builds in a folder of ours, and the result is copied.
fn build_into(folder: &Path, build: impl FnOnce(&Path) -> TaskResult) -> TaskResult {
    output_folder::check(folder)?;
    let staged = target().join("staged-site");
    build(&staged)?;
    output_folder::update(folder, &staged)
}

/// Builds the size-optimised site. Its workers and generated files are in `built/<hash of their content>/`, so browsers
/// may cache them for ever and an old page never loads newer ones.
pub fn published(tools: &Tools, into: &Path) -> TaskResult {
    build_into(into, |staged| build_published(tools, staged))
}

fn build_published(tools: &Tools, into: &Path) -> TaskResult {
    let workers = small_workers()?;
    let mut cargo = tools.command("cargo");
    cargo.args([
        "build",
        "--target",
        WASM_TARGET,
        "--profile",
        "site",
        "--package",
        "worker",
        "--features",
        "published",
    ]);
    run(cargo.args(workers.iter().flat_map(|name| ["--bin", name])))?;
    run(trunk_build(tools, into)?.arg("--release"))?;

    let staging = into.join("built").join("new");
    recreate_dir(&staging)?;
    for file in ["start-worker.js", "worker.js", "worker_bg.wasm", "figure.js", "figure_bg.wasm"] {
        rename(&into.join(file), &staging.join(file))?;
    }
    for name in &workers {
        let binary = target().join(WASM_TARGET).join("site").join(format!("{name}.wasm"));
        let flags = ["--target", "no-modules", "--no-typescript", "--out-dir"];
        run(tools.command("wasm-bindgen").args(flags).arg(&staging).arg(binary))?;
    }
    let export = ["run", "--profile", "tool", "--package", "worker", "--features", "published", "--bin", EXPORT_FILES];
    run(tools.command("cargo").args(export).arg("--").arg(&staging))?;
    match tools::wasm_opt() {
        Ok(wasm_opt) => shrink(&wasm_opt, &[list_dir(into)?, list_dir(&staging)?].concat())?,
        Err(reason) => println!("skipping wasm-opt ({reason}): the site will work, but be larger"),
    }

    let folder = format!("built/{}", content_hash(&staging)?);
    rename(&staging, &into.join(&folder))?;
    let index = into.join("index.html");
    let site = format!(r#"id="site" data-published="{folder}" data-workers="{}""#, workers.join(" "));
    write(&index, &read(&index)?.replacen(r#"id="site""#, &site, 1))
}

fn trunk_build(tools: &Tools, into: &Path) -> TaskResult<Command> {
    recreate_dir(into)?;
    let mut trunk = tools.trunk("build");
    trunk.arg("--dist").arg(into);
    Ok(trunk)
}

/// The names of the workers that the published site has besides the full one.
fn small_workers() -> TaskResult<Vec<String>> {
    let sources = list_dir(&root().join("src/web/worker/published"))?;
    let names = sources.iter().filter_map(|source| source.file_stem()?.to_str());
    Ok(names.filter(|name| *name != EXPORT_FILES).map(str::to_owned).collect())
}

/// Runs wasm-opt on the wasm files among `files`, two at a time.
fn shrink(wasm_opt: &Path, files: &[PathBuf]) -> TaskResult {
    let shrink_one = |file: &&PathBuf| {
        [&OPTIMISE[..], &SORT_AND_STRIP[..]]
            .iter()
            .try_for_each(|passes| run(Command::new(wasm_opt).args(*passes).arg("--output").arg(file).arg(file)))
    };
    let binaries: Vec<_> = files.iter().filter(|file| file.extension().is_some_and(|kind| kind == "wasm")).collect();
    let (first, second) = binaries.split_at(binaries.len() / 2);
    thread::scope(|scope| {
        let other = scope.spawn(|| second.iter().try_for_each(shrink_one));
        first.iter().try_for_each(shrink_one)?;
        other.join().map_err(|_| anyhow!("a thread panicked"))?
    })
}
