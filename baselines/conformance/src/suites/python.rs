//! The suites that pytest runs. pip downloads them; the adapters in `suites/` point them at the cluster.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use super::{Context, adapters};
use crate::process::version_output;
use crate::served::{Served, netsplit};
use crate::{Result, etcd};

const ETCD3: Package = Package { name: "etcd3", version: "0.12.0" };
const KAZOO: Package = Package { name: "kazoo", version: "2.11.0" };

struct Package {
    name: &'static str,
    version: &'static str,
}

pub fn etcd3(context: &Context) -> Result {
    version_output(etcd::etcdctl().arg("version"), "Install it with `apt-get install etcd-client`")?;
    run_suite(context, &ETCD3, "tests", &Served::start(&context.run, "etcd", &[])?)
}

pub fn kazoo(context: &Context) -> Result {
    // As in the servers that kazoo's harness starts.
    let served = Served::start(&context.run, "zookeeper", &["--option", "read_only=on"])?;
    run_suite(context, &KAZOO, "kazoo/tests", &served)
}

/// The pytest in `examples/`, which starts its own cluster.
pub fn example(context: &Context) -> Result {
    let mut pytest = pytest(context)?;
    pytest.arg(adapters().join("../../../examples/python")).env("PYTHONPATH", sources(context, &KAZOO)?);
    pytest.env("NETSPLIT_PROGRAM", netsplit().get_program());
    print!("{}", context.run.spawn("pytest", &mut pytest)?.finish()?);
    Ok(())
}

fn run_suite(context: &Context, package: &Package, tests: &str, served: &Served) -> Result {
    let (mut pytest, sources) = (pytest(context)?, sources(context, package)?);
    pytest.args(["-p", &format!("{}_adapter", package.name), "-p", "expectations", "--rootdir"]).arg(&sources);
    pytest.arg("--expectations").arg(adapters().join(format!("{}.txt", package.name))).arg(sources.join(tests));
    pytest.env("PYTHONPATH", env::join_paths([&adapters(), &sources])?);
    pytest.env("NETSPLIT_ENDPOINTS", served.endpoints()).env("NETSPLIT_CONTROL", served.control_url());
    if let Some(folder) = env::var_os("NETSPLIT_ETCDCTL").as_ref().and_then(|file| Path::new(file).parent()) {
        let path = env::var_os("PATH").unwrap_or_default();
        pytest.env("PATH", env::join_paths([folder.to_owned()].into_iter().chain(env::split_paths(&path)))?);
    }
    print!("{}", context.run.spawn("pytest", &mut pytest)?.finish()?);
    Ok(())
}

/// Runs in a clean environment, so that no variable points a client at another server.
fn pytest(context: &Context) -> Result<Command> {
    let mut command = Command::new(python(context)?);
    command.env_clear().envs(env::var_os("PATH").map(|path| ("PATH", path))).env("LANG", "C.UTF-8");
    command.args([
        "-B",
        "-m",
        "pytest",
        "-p",
        "no:cacheprovider",
        "-o",
        "addopts=",
        "-o",
        "log_cli=false",
        "-q",
        "-rxfE",
    ]);
    command.args(["--timeout=180", "--tb=short", "--show-capture=no", "--disable-warnings"]).args(context.pytest_args);
    Ok(command)
}

/// The interpreter of a virtual environment that has `suites/requirements.txt` installed.
fn python(context: &Context) -> Result<PathBuf> {
    let (home, requirements) = (context.downloads.join("venv"), adapters().join("requirements.txt"));
    let (python, installed) = (home.join("bin/python"), home.join("requirements.txt"));
    if fs::read(&installed).ok() != Some(fs::read(&requirements)?) {
        println!("installing pytest and the suites' dependencies into {}", home.display());
        let hint = "Install Python 3.10 or later with `apt-get install python3-venv`, or set NETSPLIT_PYTHON";
        let system_python = env::var_os("NETSPLIT_PYTHON").unwrap_or_else(|| "python3".into());
        version_output(Command::new(system_python).args(["-m", "venv"]).arg(&home), hint)?;
        let mut pip = Command::new(&python);
        context.run.spawn("pip", pip.args(["-m", "pip", "install", "--requirement"]).arg(&requirements))?.finish()?;
        fs::copy(requirements, installed)?;
    }
    Ok(python)
}

/// The unpacked source distribution of a package, which contains its tests.
fn sources(context: &Context, Package { name, version }: &Package) -> Result<PathBuf> {
    let folder = context.downloads.join(format!("{name}-{version}"));
    if !folder.is_dir() {
        println!("downloading {name} {version} into {}", folder.display());
        let mut pip = Command::new(python(context)?);
        pip.args(["-m", "pip", "download", "--no-deps", "--no-binary", name, &format!("{name}=={version}")]);
        context.run.spawn("pip", &mut pip)?.finish()?;
        // It is renamed when it is complete.
        let partial = context.downloads.join("partial");
        fs::create_dir_all(&partial)?;
        let mut tar = Command::new("tar");
        tar.args(["-xf", &format!("{name}-{version}.tar.gz"), "-C"]).arg(&partial);
        context.run.spawn("tar", &mut tar)?.finish()?;
        fs::rename(partial.join(format!("{name}-{version}")), &folder)?;
    }
    Ok(folder)
}
