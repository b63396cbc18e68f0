//! Installs `etcdctl` and kazoo, and runs the tests that use them against `netsplit serve`.

use std::{env, path::PathBuf, process::Command};

use anyhow::{Context as _, anyhow, ensure};

use crate::{
    browser::{apt_install, apt_may_install},
    install::{cache_dir, fill_cache, find_on_path},
    run::{TaskResult, output_of, run},
    test::cargo_test,
};

const KAZOO_VERSION: &str = "2.11.0";

/// The environment variables that tell the tests where the clients are.
pub struct Clients(Vec<(&'static str, PathBuf)>);

/// Finds or installs both clients. It may run apt, so nothing else may do that at the same time.
pub fn install() -> TaskResult<Clients> {
    let hint = |error| anyhow!("{error:#}, or leave the tests with real clients out with `cargo xtask test --fast`");
    let mut variables = vec![("NETSPLIT_ETCDCTL", etcdctl().map_err(hint)?)];
    variables.extend(kazoo().map_err(hint)?);
    Ok(Clients(variables))
}

fn etcdctl() -> TaskResult<PathBuf> {
    let find = || env::var_os("NETSPLIT_ETCDCTL").map(PathBuf::from).or_else(|| find_on_path("etcdctl"));
    if find().is_none() && apt_may_install() {
        println!("installing etcd-client with apt");
        apt_install(&["etcd-client"])?;
    }
    find().context(
        "the tests need etcdctl: put it on the PATH (Debian: `apt-get install etcd-client`; Fedora: `dnf install etcd`; \
         macOS: `brew install etcd`), name it in NETSPLIT_ETCDCTL",
    )
}

/// Returns the variables that give the tests a Python that can import kazoo.
fn kazoo() -> TaskResult<Vec<(&'static str, PathBuf)>> {
    let python = env::var_os("NETSPLIT_PYTHON").map_or_else(|| "python3".into(), PathBuf::from);
    if output_of(&python, &["-c", "import kazoo"]).is_some() {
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
        Err(reason) if apt_may_install() => {
            println!("{reason}; installing python3-kazoo with apt");
            apt_install(&["python3-kazoo"])?;
            Ok(vec![("NETSPLIT_PYTHON", "/usr/bin/python3".into())])
        }
        Err(reason) => {
            Err(anyhow!("{reason}; the tests need kazoo: install Python 3 with pip, name it in NETSPLIT_PYTHON"))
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
