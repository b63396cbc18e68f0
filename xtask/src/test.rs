//! `cargo xtask test`.

use std::{path::PathBuf, process::Command, sync::LazyLock, thread};

use anyhow::{Context as _, ensure};

use crate::{
    Args,
    background::Background,
    browser, e2e, is_ci,
    real_clients::{self, Clients},
    root,
    run::{TaskResult, run},
    rustc_wrapper, site, size,
    steps::{Steps, or_skip},
    target,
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

const FAST_STEPS: &[&str] = &["format", "unit"];
const DEFAULT_STEPS: &[&str] = &["format", "build", "doctests", "native", "clients", "site", "ui", "e2e", "page"];
/// The steps that `--all` adds.
const SLOW_STEPS: &[&str] =
    &["clippy", "rustdoc", "macos", "windows", "firefox-page", "firefox", "webkit", "published"];
/// The steps that use the result of `site`.
const STEPS_ON_SITE: &[&str] = &["ui", "e2e", "firefox", "webkit"];

/// A tool that is found or installed once. A step that needs it waits for that.
type Installed<T> = LazyLock<TaskResult<T>>;

static AXE: Installed<PathBuf> = LazyLock::new(tools::axe);
static CHROMEDRIVER: Installed<PathBuf> = LazyLock::new(browser::chromium);
static CLIENTS: Installed<Clients> = LazyLock::new(real_clients::install);
static GECKODRIVER: Installed<PathBuf> = LazyLock::new(browser::firefox);
static TRUNK: Installed<Tools> = LazyLock::new(tools::ensure_trunk);
static WEBKIT_DRIVER: Installed<PathBuf> = LazyLock::new(browser::webkit);

pub fn test(mut args: Args) -> TaskResult {
    let fast = args.flag("--fast");
    let all = args.flag("--all");
    let names: Vec<String> = std::iter::from_fn(|| args.positional()).collect();
    args.finish()?;
    let steps = Steps::new(select_steps(&names, fast, all)?);

    tools::ensure_component(&["fmt", "--version"], "rustfmt")?;
    tools::ensure_component(&["clippy", "--version"], "clippy")?;
    thread::scope(|scope| {
        // Installing mostly waits for the network, so it runs while the native code compiles.
        scope.spawn(|| install_tools(&steps));
        build_native(&steps, all);
    });
    run_suites(&steps, all);
    run_slow_steps(&steps);

    let failures = steps.finish(!is_ci());
    let command = if all { "cargo xtask test --all" } else { "cargo xtask test" };
    ensure!(failures.is_empty(), "some steps did not pass; repeat them with `{command} {}`", failures.join(" "));
    if fast {
        println!("--fast leaves out the integration tests, the command line, `serve` and the page");
    }
    Ok(())
}

/// Returns the named steps with those that they need, or else the steps that the flags select.
fn select_steps(names: &[String], fast: bool, all: bool) -> TaskResult<Vec<&'static str>> {
    if names.is_empty() {
        return Ok(match (fast, all) {
            (true, _) => FAST_STEPS.to_vec(),
            (false, false) => DEFAULT_STEPS.to_vec(),
            (false, true) => [DEFAULT_STEPS, SLOW_STEPS].concat(),
        });
    }

    let known = [FAST_STEPS, DEFAULT_STEPS, SLOW_STEPS].concat();
    let mut selected = Vec::new();
    for name in names {
        let step = known.iter().find(|step| *step == name);
        let step = step.with_context(|| format!("unknown step `{name}`; `cargo xtask help` lists them"))?;
        selected.extend(STEPS_ON_SITE.contains(step).then_some("site"));
        selected.push(*step);
    }
    Ok(selected)
}

/// Reports each missing tool at once. Those that may have to be compiled come last.
fn install_tools(steps: &Steps) {
    fn install<T>(steps: &Steps, tool: &Installed<T>, users: &[&str]) {
        let selected: Vec<&str> = users.iter().copied().filter(|step| steps.has_any(&[step])).collect();
        if !selected.is_empty()
            && let Err(reason) = &**tool
        {
            println!("warning: will skip {}: {reason:#}", selected.join(", "));
        }
    }

    install(steps, &CHROMEDRIVER, &["ui", "e2e", "page", "published"]);
    install(steps, &AXE, &["e2e", "published"]);
    install(steps, &CLIENTS, &["clients"]);
    install(steps, &WEBKIT_DRIVER, &["webkit"]);
    install(steps, &GECKODRIVER, &["firefox-page", "firefox"]);
    install(steps, &TRUNK, &[&["site", "page", "firefox-page", "published"], STEPS_ON_SITE].concat());
}

fn build_native(steps: &Steps, all: bool) {
    steps.run("format", check_format);
    steps.run("unit", || run(&mut unit_tests()));
    steps.run("build", || {
        run(&mut linting_cargo(&["test", "--package=xtask", "--profile=tool"]))?;
        run(native_tests(all).arg("--no-run"))
    });
    steps.run("doctests", || {
        steps.require("build")?;
        // The other two have no doctests. With them, features unify as in the native build, and nothing is recompiled.
        run(&mut linting_cargo(&[
            "test",
            "--doc",
            "--package=netsplit",
            "--package=recordings",
            "--package=text_macros",
        ]))
    });
}

/// The browser steps leave the processor idle for part of their time, so the suites run side by side.
fn run_suites(steps: &Steps, all: bool) {
    let chromium = || anyhow::Ok(WasmTests::chromium(or_skip(&TRUNK)?, or_skip(&CHROMEDRIVER)?));
    let native = steps.has_any(&["native"]).then(|| {
        steps.require("build")?;
        Background::start(native_tests(all), &target().join("native-tests.log"))
    });

    thread::scope(|scope| {
        scope.spawn(|| {
            steps.run("clients", || steps.require("build").and_then(|()| real_clients::test(or_skip(&CLIENTS)?)));
        });
        steps.run("site", || site::development(or_skip(&TRUNK)?, &site::development_folder()));

        // The UI tests run one at a time, and leave a core to the others.
        scope.spawn(|| steps.run("ui", || chromium()?.run_ui(&built_site(steps)?, "", all)));
        steps.run("e2e", || {
            steps.require("build")?;
            e2e::run_tests(e2e_driver()?, &built_site(steps)?, &e2e::selection(false, all))
        });
        steps.run("page", || chromium()?.run_units(all));
    });

    if let Some(native) = native {
        steps.run("native", || native?.finish());
    }
}

fn run_slow_steps(steps: &Steps) {
    steps.run("clippy", lint_everything);
    steps.run("rustdoc", check_docs);
    steps.run("macos", || lint_for("aarch64-apple-darwin"));
    steps.run("windows", || lint_for("x86_64-pc-windows-gnu"));

    steps.run("firefox-page", || WasmTests::firefox(or_skip(&TRUNK)?, or_skip(&GECKODRIVER)?).run_units(true));
    steps.run("firefox", || run_tour(steps, "firefox", &GECKODRIVER));
    steps.run("webkit", || run_tour(steps, "webkit", &WEBKIT_DRIVER));

    steps.run("published", || {
        let dist = root().join("dist");
        site::published(or_skip(&TRUNK)?, &dist)?;
        size::print(&dist)?;
        e2e::run_tests(e2e_driver()?, &dist, &e2e::selection(true, true))
    });
}

/// Returns the folder that the step `site` has filled.
fn built_site(steps: &Steps) -> TaskResult<PathBuf> {
    or_skip(&TRUNK)?;
    steps.require("site")?;
    Ok(site::development_folder())
}

/// Returns chromedriver, if the end-to-end tests have all their tools.
fn e2e_driver() -> TaskResult<&'static PathBuf> {
    let driver = or_skip(&CHROMEDRIVER)?;
    or_skip(&AXE)?;
    Ok(driver)
}

/// Runs the one end-to-end test of a browser other than Chromium. The test starts the driver itself.
fn run_tour(steps: &Steps, browser: &str, driver: &Installed<PathBuf>) -> TaskResult {
    let mut tests = cargo_test();
    tests.args(["--test=e2e", "--", "--ignored", &format!("{}{browser}", e2e::OTHER_BROWSERS)]);
    run(tests.env("NETSPLIT_DRIVER", or_skip(driver)?).env("NETSPLIT_DIST", built_site(steps)?))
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
    clippy(&["--workspace", "--all-features"])?;
    clippy(&["--manifest-path", BASELINES])
}

/// Checks the workspace and its tests for another platform.
fn lint_for(triple: &str) -> TaskResult {
    or_skip(&tools::ensure_target(triple))?;
    // This overrides mimalloc's build script, which would need a C cross compiler.
    let without_c = format!("--config=target.{triple}.mimalloc.rustc-link-lib=[]");
    clippy(&["--workspace", "--target", triple, &without_c])
}

fn clippy(args: &[&str]) -> TaskResult {
    run(cargo(&["clippy", "--all-targets", "--keep-going"]).args(args).args(["--", rustc_wrapper::lint_level()]))
}

fn check_docs() -> TaskResult {
    run(cargo(&["doc", "--workspace", "--lib", "--no-deps"]).env("RUSTDOCFLAGS", rustc_wrapper::lint_level()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_named_step_runs_with_only_what_it_needs() {
        let select = |name: &str| select_steps(&[name.to_owned()], false, true).ok();
        assert_eq!(select("rustdoc"), Some(vec!["rustdoc"]));
        assert_eq!(select("webkit"), Some(vec!["site", "webkit"]));
        assert_eq!(select("safari"), None);
    }
}
