//! `cargo xtask package`: a release archive for this machine. Unpacked anywhere, its program has the page inside.

use std::{env, fs, path::Path, process::Command};

use flate2::{Compression, write::GzEncoder};

use crate::{
    Args, root,
    run::{TaskResult, io_error, output_of, run},
    site, target, tools, version,
};

const DOCUMENTS: [&str; 4] = ["LICENSE-APACHE", "LICENSE-MIT", "README.md", "README.zh-CN.md"];

pub fn package(args: Args) -> TaskResult {
    args.finish()?;
    site::published(&tools::ensure_trunk()?, &root().join("dist"))?;
    run(Command::new("cargo")
        .args(["build", "--profile=dist", "--package", "netsplit"])
        .env("NETSPLIT_SITE", root().join("dist"))
        .current_dir(root()))?;

    let program = format!("netsplit{}", env::consts::EXE_SUFFIX);
    let built = target().join("dist").join(&program);
    let rustc = output_of("rustc", &["-vV"]).unwrap_or_default();
    let host = rustc.lines().find_map(|line| line.strip_prefix("host: ")).unwrap_or(env::consts::ARCH);
    let name = format!("netsplit-{}-{host}", version::number(&root()));

    let packages = root().join("target").join("package");
    let folder = packages.join(&name);
    let _ = fs::remove_dir_all(&folder);
    let manual = folder.join("manual");
    fs::create_dir_all(&manual).map_err(|error| io_error(&manual, &error))?;
    fs::copy(&built, folder.join(&program)).map_err(|error| io_error(&built, &error))?;
    for document in DOCUMENTS {
        fs::copy(root().join(document), folder.join(document))
            .map_err(|error| io_error(Path::new(document), &error))?;
    }
    run(Command::new(&built).arg("manual").arg(&manual))?;

    let archive = packages.join(format!("{name}.tar.gz"));
    let pack = || {
        let mut tar = tar::Builder::new(GzEncoder::new(fs::File::create(&archive)?, Compression::best()));
        tar.append_dir_all(&name, &folder)?;
        tar.into_inner()?.finish()
    };
    let file = pack().map_err(|error| io_error(&archive, &error))?;
    let size = file.metadata().map_or(0, |data| data.len());
    println!("{} has {:.1} MB: unpack it and run `./netsplit open`", archive.display(), size as f64 / 1e6);
    Ok(())
}
