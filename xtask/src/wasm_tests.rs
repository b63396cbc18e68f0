//! The tests that wasm-bindgen-test runs in a headless browser, and `cargo xtask ui`.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::Context as _;
use serde_json::{Value, json};

use crate::{
    Args, browser,
    e2e::EXTENDED,
    files::{copy_dir, read, write},
    root,
    run::{TaskResult, run},
    rustc_wrapper, site, target,
    tools::{self, Tools, WASM_TARGET},
};

/// The modules of UI tests that need a window of their own, which `tests/ui/webdriver-NAME.json` sets.
const DEVICES: [&str; 2] = ["phone", "laptop"];

pub struct WasmTests<'a> {
    tools: &'a Tools,
    /// The variable from which the test runner takes the driver's path, and that path.
    driver: (&'static str, &'a Path),
    headless_shell: Option<PathBuf>,
}

/// Runs only the UI tests.
pub fn ui(mut args: Args) -> TaskResult {
    let filter = args.positional();
    args.finish()?;
    let (tools, chromedriver, site) = (tools::ensure_trunk()?, browser::chromium()?, site::development_folder());
    site::development(&tools, &site)?;
    WasmTests::chromium(&tools, &chromedriver).run_ui(&site, &filter.unwrap_or_default(), true)
}

impl<'a> WasmTests<'a> {
    pub fn chromium(tools: &'a Tools, driver: &'a Path) -> WasmTests<'a> {
        WasmTests { tools, driver: ("CHROMEDRIVER", driver), headless_shell: browser::headless_shell(driver) }
    }

    pub fn firefox(tools: &'a Tools, driver: &'a Path) -> WasmTests<'a> {
        WasmTests { tools, driver: ("GECKODRIVER", driver), headless_shell: None }
    }

    /// Runs the page's unit tests. `with_engines` adds the comparison of the engines as wasm with their native runs.
    pub fn run_units(&self, with_engines: bool) -> TaskResult {
        let mut tests = self.command("tests/browser/webdriver.json")?;
        // The dev profile shares trunk's build.
        tests.args(["--profile=dev", "--package=page", "--lib"]).args(with_engines.then_some("--package=browser"));
        run(rustc_wrapper::install(&mut tests))
    }

    /// Runs the UI tests whose names contain `filter`, on the workers and styles of `site`.
    pub fn run_ui(&self, site: &Path, filter: &str, with_extended: bool) -> TaskResult {
        // The test runner serves only its package's folder.
        copy_dir(site, &root().join("tests/ui/site"))?;
        let run_in = |settings: &str, selection: &[&str]| {
            let mut tests = self.command(settings)?;
            tests.args(["--profile=dev", "--package=ui", "--"]).args(selection);
            if !with_extended {
                tests.args(["--skip", EXTENDED]);
            }
            run(rustc_wrapper::install(&mut tests))
        };
        if let Some(device) = DEVICES.iter().find(|device| filter.starts_with(*device)) {
            return run_in(&format!("tests/ui/webdriver-{device}.json"), &[filter]);
        }

        let modules = DEVICES.map(|device| format!("{device}::"));
        run_in("tests/ui/webdriver.json", &[filter, "--skip", &modules[0], "--skip", &modules[1]])?;
        for (device, module) in DEVICES.iter().zip(&modules).filter(|_| filter.is_empty()) {
            run_in(&format!("tests/ui/webdriver-{device}.json"), &[module])?;
        }
        Ok(())
    }

    /// Returns `cargo test` for wasm, in a browser with the WebDriver capabilities in the file `settings`.
    pub fn command(&self, settings: &str) -> TaskResult<Command> {
        let runner =
            self.tools.find("wasm-bindgen-test-runner").context("wasm-bindgen came without its test runner")?;
        let mut capabilities: Value = serde_json::from_str(&read(&root().join(settings))?)?;
        if let Some(shell) = &self.headless_shell {
            capabilities["goog:chromeOptions"]["binary"] = json!(shell);
        }
        // Tests with different settings run at the same time.
        let file = target().join(settings.replace('/', "-"));
        write(&file, &capabilities.to_string())?;

        let mut tests = Command::new("cargo");
        tests.args(["test", "--target", WASM_TARGET]).current_dir(root());
        for other in ["CHROMEDRIVER", "GECKODRIVER", "SAFARIDRIVER"] {
            tests.env_remove(other);
        }
        tests.env(self.driver.0, self.driver.1).env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER", runner);
        tests.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", file).env("WASM_BINDGEN_TEST_TIMEOUT", "900");
        Ok(tests)
    }
}
