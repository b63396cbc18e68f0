//! `cargo xtask test`.

use std::{path::PathBuf, process::Command, thread, time::Instant};

use anyhow::anyhow;

use crate::{
    Args,
    background::Background,
    browser, e2e,
    real_clients::{self, Clients},
    root,
    run::{TaskResult, run},
    rustc_wrapper, site, size, target,
    tools::{self, Tools},
    wasm_tests::WasmTests,
};

/// The comparisons with other crates, which are a workspace of their own.
pub const BASELINES: &str = "baselines/Cargo.toml";

/// The packages that run only as wasm.
const WASM_PACKAGES: [&str; 3] = ["browser", "page", "ui"];
/// Packages without native tests of their own. `--lib` would compile them again for an empty harness.
const UNTESTED_PACKAGES: [&str; 3] = ["catalogue", "site_server", "worker"];

/// Packages that link all systems or the network stack. Those take longer to compile than everything else together.
const SLOW_PACKAGES: [&str; 7] = ["bench", "configurations", "e2e", "etcd_api", "live", "netsplit", "zookeeper_api"];

/// Makes the fuzzing tests run all their seeds.
const LONG_FUZZING: &str = "NETSPLIT_LONG_FUZZING";

pub fn test(mut args: Args) -> TaskResult {
    let (fast, all) = (args.flag("--fast"), args.flag("--all"));
    args.finish()?;
    let mut steps = Steps::start();

    steps.step("tools", || {
        tools::ensure_component(&["fmt", "--version"], "rustfmt")?;
        tools::ensure_component(&["clippy", "--version"], "clippy")
    })?;
    if fast {
        steps.step("format", check_format)?;
        steps.step("unit tests and clippy", || run(&mut unit_tests()))?;
        steps.end("; the integration tests, the command line, `serve` and the page were skipped");
        return Ok(());
    }
    // Installing mostly waits for the network, so it runs while the native code compiles.
    let browser_tools = thread::spawn(install_browser_tools);
    steps.step("format", check_format)?;
    steps.step("native build and clippy", || {
        run(&mut linting_cargo(&["test", "--package=xtask", "--profile=tool"]))?;
        run(native_tests(all).arg("--no-run"))
    })?;
    // The other two have no doctests. With them, features unify as in the native build, and nothing is recompiled.
    let documented = ["test", "--doc", "--package=netsplit", "--package=recordings", "--package=text_macros"];
    steps.step("doctests", || run(&mut linting_cargo(&documented)))?;

    let (tools, chromedriver, clients) =
        steps.step("browser tools", || browser_tools.join().expect("installing does not panic"))?;
    // The browser steps leave the processor idle for part of their time. The native tests use it.
    let native = Background::start(native_tests(all), &target().join("native-tests.log"))?;
    let real_clients = thread::spawn(move || real_clients::test(&clients));
    let (site, chromium) = (site::development_folder(), WasmTests::chromium(&tools, &chromedriver));
    steps.step("trunk build", || site::development(&tools, &site))?;
    // The UI tests run one at a time, and leave a core to the others.
    steps.step("UI, end-to-end and unit tests in Chromium", || {
        thread::scope(|scope| {
            let ui = scope.spawn(|| chromium.run_ui(&site, "", all));
            let others = e2e::run_tests(&chromedriver, &site, &e2e::selection(false, all))
                .and_then(|()| chromium.run_units(all));
            ui.join().expect("running a command does not panic").and(others)
        })
    })?;
    steps.step("rest of the native tests", || native.finish())?;
    steps.step("tests with real clients", || real_clients.join().expect("running a command does not panic"))?;
    let mut ending = String::new();
    if all {
        steps.step("clippy on all features and on the baselines", lint_everything)?;
        steps.step("rustdoc", check_docs)?;
        match browser::firefox() {
            Ok(driver) => {
                steps.step("unit tests in Firefox", || WasmTests::firefox(&tools, &driver).run_units(true))?
            }
            Err(reason) => ending = format!("; Firefox was skipped: {reason}"),
        }
        let dist = root().join("dist");
        steps.step("published site", || site::published(&tools, &dist).and_then(|()| size::print(&dist)))?;
        let selection = e2e::selection(true, true);
        steps.step("end-to-end tests of the published site", || e2e::run_tests(&chromedriver, &dist, &selection))?;
    }
    steps.end(&ending);
    Ok(())
}

fn cargo(args: &[&str]) -> Command {
    let mut cargo = Command::new("cargo");
    cargo.args(args).current_dir(root());
    cargo
}

fn linting_cargo(args: &[&str]) -> Command {
    let mut cargo = cargo(args);
    rustc_wrapper::install(&mut cargo);
    cargo
}

/// `cargo test` with the package selection of every native step. With another one, cargo would unify features
/// differently and recompile.
pub fn cargo_test() -> Command {
    let mut tests = linting_cargo(&["test", "--workspace", "--exclude=xtask"]);
    tests.args(WASM_PACKAGES.iter().chain(&UNTESTED_PACKAGES).map(|name| format!("--exclude={name}")));
    tests
}

/// Leaves out each system's `scenarios` binary, whose tests `it` includes.
pub fn native_tests(long_fuzzing: bool) -> Command {
    let mut tests = cargo_test();
    tests
        .args(["--lib", "--test=it", "--test=e2e", "--no-fail-fast"])
        .envs(long_fuzzing.then_some((LONG_FUZZING, "1")));
    tests
}

fn unit_tests() -> Command {
    let mut tests = cargo_test();
    tests.args(SLOW_PACKAGES.map(|name| format!("--exclude={name}"))).args(["--lib", "--no-fail-fast"]);
    tests
}

fn check_format() -> TaskResult {
    run(&mut cargo(&["fmt", "--all", "--check"]))?;
    let packages = ["--package=baselines", "--package=conformance", "--package=tikv_raft"];
    run(cargo(&["fmt", "--manifest-path", BASELINES, "--check"]).args(packages))
}

/// Also covers the code that no test compiles, such as the published site's workers.
fn lint_everything() -> TaskResult {
    let clippy = |args: &[&str]| run(cargo(&["clippy", "--all-targets"]).args(args).args(["--", "-Dwarnings"]));
    clippy(&["--workspace", "--all-features"])?;
    clippy(&["--manifest-path", BASELINES])
}

fn check_docs() -> TaskResult {
    run(cargo(&["doc", "--workspace", "--lib", "--no-deps"]).env("RUSTDOCFLAGS", "-Dwarnings"))
}

/// Returns the tools for trunk, the path of chromedriver, and the real clients.
fn install_browser_tools() -> TaskResult<(Tools, PathBuf, Clients)> {
    let chromedriver = browser::chromium()?;
    tools::axe()?;
    Ok((tools::ensure_trunk()?, chromedriver, real_clients::install()?))
}

/// Prints the name and duration of each step.
struct Steps {
    started: Instant,
    done: u32,
}

impl Steps {
    fn start() -> Steps {
        Steps { started: Instant::now(), done: 0 }
    }

    fn step<T>(&mut self, name: &str, work: impl FnOnce() -> TaskResult<T>) -> TaskResult<T> {
        println!("\n== {name}");
        let started = Instant::now();
        let outcome = work().map_err(|error| anyhow!("step \"{name}\" failed: {error:#}"))?;
        self.done += 1;
        println!("== {name}: {:.1} s", started.elapsed().as_secs_f64());
        Ok(outcome)
    }

    fn end(self, ending: &str) {
        println!("\nall {} steps passed in {:.0} s{ending}", self.done, self.started.elapsed().as_secs_f64());
    }
}
