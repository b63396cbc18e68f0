//! Installs `etcdctl` and kazoo, and runs the tests that use them against `netsplit serve`.

use std::{
    env,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context as _, anyhow, ensure};

use crate::{
    apt::Packages,
    install::{cache_dir, fill_cache, find_on_path},
    run::{TaskResult, output_of, run},
    test::cargo_test,
};

const KAZOO_VERSION: &str = "2.11.0";
const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };

const ETCDCTL: Packages = Packages {
    debian: &["etcd-client"],
    fedora: "sudo dnf install etcd",
    macos: "brew install etcd",
    windows: "put etcdctl.exe from an etcd release on the PATH",
};
const KAZOO: Packages = Packages {
    debian: &["python3-kazoo"],
    fedora: "sudo dnf install python3-pip",
    macos: "brew install python",
    windows: "choco install python",
};

/// The environment variables that tell the tests where the clients are.
pub struct Clients(Vec<(&'static str, PathBuf)>);

/// Finds or installs both clients.
pub fn install() -> TaskResult<Clients> {
    match (etcdctl(), kazoo()) {
        (Err(first), Err(second)) => Err(anyhow!("{first:#}; {second:#}")),
        (etcdctl, kazoo) => Ok(Clients([vec![("NETSPLIT_ETCDCTL", etcdctl?)], kazoo?].concat())),
    }
}

fn etcdctl() -> TaskResult<PathBuf> {
    let find = || env::var_os("NETSPLIT_ETCDCTL").map(PathBuf::from).or_else(|| find_on_path("etcdctl"));
    ETCDCTL.find_or_install("etcdctl", find)
}

fn has_kazoo(python: &Path) -> bool {
    output_of(python, &["-c", "import kazoo"]).is_some()
}

/// Returns the variables that give the tests a Python that can import kazoo.
fn kazoo() -> TaskResult<Vec<(&'static str, PathBuf)>> {
    let python = env::var_os("NETSPLIT_PYTHON").map_or_else(|| PYTHON.into(), PathBuf::from);
    if has_kazoo(&python) {
        return Ok(vec![("NETSPLIT_PYTHON", python)]);
    }
    // kazoo is pure Python and has no dependencies, so a folder on PYTHONPATH is enough.
    let home = cache_dir()?.join(format!("kazoo-{KAZOO_VERSION}"));
    let installed = fill_cache(
        &home,
        || home.join("kazoo").is_dir(),
        |partial| {
            println!("installing kazoo {KAZOO_VERSION} with pip into {}", home.display());
            let mut pip = Command::new(&python);
            pip.args(["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--target"]).arg(partial);
            run(pip.arg(format!("kazoo=={KAZOO_VERSION}")))
        },
    );
    match installed {
        Ok(()) => Ok(vec![("NETSPLIT_PYTHON", python), ("PYTHONPATH", home)]),
        Err(reason) => {
            println!("{reason}");
            let system_python = || Some(PathBuf::from("/usr/bin/python3")).filter(|python| has_kazoo(python));
            Ok(vec![("NETSPLIT_PYTHON", KAZOO.find_or_install("Python with kazoo or pip", system_python)?)])
        }
    }
}

/// Runs the tests, which plain `cargo test` ignores, and prints their output when they end.
pub fn test(Clients(variables): &Clients) -> TaskResult {
    let mut tests = cargo_test();
    tests.args(["--test=it", "--", "--ignored", "real_clients::"]);
    let output = tests.envs(variables.iter().cloned()).output().context("could not start cargo")?;
    let report = String::from_utf8_lossy(&output.stdout);
    print!("{report}");
    ensure!(output.status.success(), "the tests with real clients failed\n{}", String::from_utf8_lossy(&output.stderr));
    ensure!(!report.contains("running 0 tests"), "no test with real clients was selected");
    Ok(())
}
