//! `cargo xtask test`, `e2e` and `shots`.

use std::{
    ffi::OsStr,
    path::{Path, PathBuf},
    process::Command,
    thread,
    time::Instant,
};

use anyhow::{Context as _, anyhow};

use crate::{
    Args,
    background::Background,
    browser,
    chromedriver::Chromedriver,
    real_clients::{self, Clients},
    root,
    run::{TaskResult, run},
    rustc_wrapper, site, size, target,
    tools::{self, Tools, WASM_TARGET},
};

/// The comparisons with other crates, which are a workspace of their own.
pub const BASELINES: &str = "baselines/Cargo.toml";

/// The package selection of every native step. With another one, cargo would unify features differently and recompile.
/// `catalogue` and `worker` have no tests, and `--lib` would compile all engines again for their empty harnesses.
pub const TESTED_PACKAGES: [&str; 4] = ["--workspace", "--exclude=xtask", "--exclude=catalogue", "--exclude=worker"];

/// Leaves out each system's `scenarios` binary, whose tests `it` includes.
const TESTED_TARGETS: [&str; 3] = ["--lib", "--test=it", "--test=e2e"];

/// Makes the fuzzing tests run all their seeds.
const LONG_FUZZING: &str = "NETSPLIT_LONG_FUZZING";

/// The prefix of the end-to-end "tests" that only take screenshots.
const SHOTS: &str = "shots::pictures";
const SCENES: &str = "shots::pictures_of_scenes";
/// The end-to-end "test" that makes the README's animation.
const README: &str = "readme::animations";
/// The end-to-end tests that only print measurements, for `cargo xtask bench`.
const MEASUREMENTS: &str = "figures::";
/// The end-to-end tests that only apply to the size-optimised site.
const PUBLISHED_ONLY: &str = "published::";

pub fn test(mut args: Args) -> TaskResult {
    let (fast, all) = (args.flag("--fast"), args.flag("--all"));
    args.finish()?;
    let mut steps = Steps::start();

    steps.step("tools", || {
        tools::ensure_component(&["fmt", "--version"], "rustfmt")?;
        tools::ensure_component(&["clippy", "--version"], "clippy")
    })?;
    // Installing mostly waits for the network, so it runs while the native code compiles.
    let browser_tools = (!fast).then(|| thread::spawn(install_browser_tools));
    steps.step("format", || {
        cargo(&["fmt", "--all", "--check"])?;
        cargo(&[
            "fmt",
            "--manifest-path",
            BASELINES,
            "-p",
            "baselines",
            "-p",
            "conformance",
            "-p",
            "tikv_raft",
            "--check",
        ])
    })?;
    steps.step("clippy", || {
        cargo(&["clippy", "--workspace", "--all-targets", "--all-features", "--", "-D", "warnings"])?;
        cargo(&["clippy", "--manifest-path", BASELINES, "--all-targets", "--", "-D", "warnings"])
    })?;
    steps.step("rustdoc", || {
        let mut doc = Command::new("cargo");
        doc.args(["doc", "--workspace", "--lib", "--no-deps"]).env("RUSTDOCFLAGS", "-D warnings");
        run(doc.current_dir(root()))
    })?;
    steps.step("native build", || {
        cargo(&["test", "--package", "xtask", "--profile", "tool"])?;
        run(rustc_wrapper::install(native_tests(all).arg("--no-run")))
    })?;
    // The other two have no doctests. With them, features unify as in the native build, and nothing is recompiled.
    let documented = ["test", "--doc", "--package=netsplit", "--package=recordings", "--package=text_macros"];
    steps.step("doctests", || cargo(&documented))?;
    let Some(browser_tools) = browser_tools else {
        steps.step("native tests", || run(&mut native_tests(all)))?;
        steps.end("; the tests with browsers and real clients were skipped");
        return Ok(());
    };

    let (tools, chromedriver, clients) =
        steps.step("browser tools", || browser_tools.join().expect("installing does not panic"))?;
    // The browser steps leave the processor idle for a fifth of their time. The native tests use it.
    let native = Background::start(native_tests(all), &target().join("native-tests.log"))?;
    let real_clients = thread::spawn(move || real_clients::test(&clients));
    steps.step("trunk build", || site::development(&tools, &development_site()))?;
    steps.step("tests in Chromium", || in_browser(&tools, "CHROMEDRIVER", &chromedriver, "dev", &[]))?;
    steps.step("end-to-end tests", || end_to_end(&chromedriver, &development_site(), &e2e_filters(false)))?;
    steps.step("rest of the native tests", || native.finish())?;
    steps.step("tests with real clients", || real_clients.join().expect("running a command does not panic"))?;
    let mut ending = String::new();
    if all {
        match browser::firefox() {
            Ok(driver) => steps.step("tests in Firefox", || in_browser(&tools, "GECKODRIVER", &driver, "dev", &[]))?,
            Err(reason) => ending = format!("; Firefox was skipped: {reason}"),
        }
        let dist = root().join("dist");
        steps.step("published site", || site::published(&tools, &dist).and_then(|()| size::print(&dist)))?;
        steps
            .step("end-to-end tests of the published site", || end_to_end(&chromedriver, &dist, &e2e_filters(true)))?;
    }
    steps.end(&ending);
    Ok(())
}

fn native_tests(long_fuzzing: bool) -> Command {
    let mut tests = Command::new("cargo");
    tests
        .arg("test")
        .args(TESTED_PACKAGES)
        .args(TESTED_TARGETS)
        .current_dir(root())
        .envs(long_fuzzing.then_some((LONG_FUZZING, "1")));
    tests
}

/// Returns the tools for trunk, the path of chromedriver, and the real clients.
fn install_browser_tools() -> TaskResult<(Tools, PathBuf, Clients)> {
    let chromedriver = browser::chromium()?;
    tools::axe()?;
    Ok((tools::ensure_trunk()?, chromedriver, real_clients::install()?))
}

/// Runs only the end-to-end tests.
pub fn e2e(mut args: Args) -> TaskResult {
    let (site, is_published) = built_site(&mut args)?;
    let filters: Vec<String> = std::iter::from_fn(|| args.positional()).collect();
    args.finish()?;
    let mut chosen = e2e_filters(is_published);
    chosen.extend(filters.iter().map(String::as_str));
    end_to_end(&browser::chromium()?, &site, &chosen)
}

/// Takes screenshots of the page at each supported size, in light and dark.
pub fn shots(mut args: Args) -> TaskResult {
    let (filter, result) = match (args.flag("--readme"), args.flag("--scenes")) {
        (true, _) => (README, "the animation is docs/animation.gif"),
        (false, is_scenes) => (if is_scenes { SCENES } else { SHOTS }, "the screenshots are in target/e2e/"),
    };
    let (site, _) = built_site(&mut args)?;
    let address = args.positional().unwrap_or_default();
    args.finish()?;
    end_to_end_with(&browser::chromium()?, &site, &["--ignored", "--exact", filter], ("NETSPLIT_SHOTS", address))?;
    println!("{result}");
    Ok(())
}

/// Not trunk's own output folder, which a running `trunk serve` rewrites.
fn development_site() -> PathBuf {
    target().join("tested-site")
}

/// The arguments that select the end-to-end tests for a site.
fn e2e_filters<'a>(is_published: bool) -> Vec<&'a str> {
    let mut args = vec!["--ignored", "--skip", SHOTS, "--skip", README];
    if !is_published {
        args.extend(["--skip", PUBLISHED_ONLY, "--skip", MEASUREMENTS]);
    }
    args
}

/// Builds the site that the flags select. Returns its folder, and whether it is the size-optimised one.
fn built_site(args: &mut Args) -> TaskResult<(PathBuf, bool)> {
    let (is_quick, is_published) = (args.flag("--quick"), args.flag("--published"));
    let folder = if is_quick || is_published { root().join("dist") } else { development_site() };
    if !args.flag("--no-build") {
        let build = match (is_quick, is_published) {
            (true, _) => site::quick,
            (false, true) => site::published,
            (false, false) => site::development,
        };
        build(&tools::ensure_trunk()?, &folder)?;
    }
    Ok((folder, is_published && !is_quick))
}

fn cargo(args: &[&str]) -> TaskResult {
    run(Command::new("cargo").args(args).current_dir(root()))
}

/// wasm-bindgen's runner takes the driver that is named, and its settings from webdriver.json.
pub fn in_browser(tools: &Tools, variable: &str, driver: &Path, profile: &str, filter: &[&str]) -> TaskResult {
    let runner = tools.find("wasm-bindgen-test-runner").context("wasm-bindgen came without its test runner")?;
    let mut tests = Command::new("cargo");
    tests.args(["test", "--target", WASM_TARGET, "--package", "browser", "--profile", profile]).args(filter);
    tests.current_dir(root());
    for other in ["CHROMEDRIVER", "GECKODRIVER", "SAFARIDRIVER"] {
        tests.env_remove(other);
    }
    tests.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", runner).env("WASM_BINDGEN_TEST_TIMEOUT", "300");
    run(tests.env(variable, driver))
}

pub fn end_to_end(driver: &Path, site: &Path, args: &[&str]) -> TaskResult {
    end_to_end_with(driver, site, args, ("NETSPLIT_AXE", tools::axe()?))
}

fn end_to_end_with(
    driver: &Path,
    site: &Path,
    args: &[&str],
    (variable, value): (&str, impl AsRef<OsStr>),
) -> TaskResult {
    let mut tests = Command::new("cargo");
    tests.envs(browser::headless_shell(driver).map(|shell| ("NETSPLIT_BROWSER", shell)));
    let driver = Chromedriver::start(driver)?;
    tests.arg("test").args(TESTED_PACKAGES).args(["--test", "e2e", "--"]).args(args).current_dir(root());
    run(tests.env("NETSPLIT_DIST", site).env("NETSPLIT_WEBDRIVER_PORT", driver.port.to_string()).env(variable, value))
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
