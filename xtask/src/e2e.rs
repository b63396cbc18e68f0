//! `cargo xtask e2e` and `shots`: the tests that drive a whole browser through WebDriver.

use std::{
    env,
    ffi::OsStr,
    path::{Path, PathBuf},
};

use crate::{
    Args, browser,
    chromedriver::Chromedriver,
    program::PROGRAM_VARIABLE,
    root,
    run::{TaskResult, run},
    site, target, test, tools,
};

/// The prefix of the end-to-end "tests" that only take screenshots.
const SHOTS: &str = "shots::pictures";
const SHEET: &str = "sheet::pictures_of_systems";
const FILMS: &str = "films::pictures_of_experiments";
const SCENES: &str = "shots::pictures_of_scenes";
/// The end-to-end "test" that makes the README's animation.
const README: &str = "readme::animations";
/// The end-to-end "test" that takes the manual's pictures.
const MANUAL: &str = "manual_pictures::regenerate";
/// The end-to-end tests that only print measurements, for `cargo xtask bench`.
const MEASUREMENTS: &str = "figures::";
/// The end-to-end tests that only apply to the size-optimised site.
const PUBLISHED_ONLY: &str = "published::";
/// The tests of the exact layout, and other slow ones.
pub const EXTENDED: &str = "extended::";
/// The tours in Firefox and WebKit, which are steps of `cargo xtask test --all`.
pub const OTHER_BROWSERS: &str = "other_browsers::";

/// Runs only the end-to-end tests.
pub fn e2e(mut args: Args) -> TaskResult {
    let (site, is_published) = built_site(&mut args)?;
    let filters: Vec<String> = std::iter::from_fn(|| args.positional()).collect();
    args.finish()?;
    let mut chosen = selection(is_published, true);
    chosen.extend(filters.iter().map(String::as_str));
    run_tests(&browser::chromium()?, &site, &chosen)
}

/// Regenerates the manual's pictures, or takes the screenshots that a flag or an address selects.
pub fn shots(mut args: Args) -> TaskResult {
    let flags = ["--readme", "--sheet", "--films", "--scenes", "--manual"].map(|flag| args.flag(flag));
    let (site, _) = built_site(&mut args)?;
    let address = args.positional();
    args.finish()?;

    let (filter, result) = match flags {
        [true, ..] => (README, "the animation is docs/animation.gif"),
        [_, true, ..] => (SHEET, "the contact sheet is target/e2e/sheet.html"),
        [_, _, true, ..] => (FILMS, "the film strips are in target/e2e/films.html"),
        [.., true, _] => (SCENES, "the screenshots are in target/e2e/"),
        [.., false] if address.is_some() => (SHOTS, "the screenshots are in target/e2e/"),
        _ => (MANUAL, "the pictures are in docs/pictures/"),
    };
    let address = address.unwrap_or_default();
    run_with(&browser::chromium()?, &site, &["--ignored", "--exact", filter], ("NETSPLIT_SHOTS", address))?;
    println!("{result}");
    Ok(())
}

/// The arguments that select the tests for a site.
pub fn selection<'a>(is_published: bool, with_extended: bool) -> Vec<&'a str> {
    let mut args = vec!["--ignored"];
    args.extend([SHOTS, SHEET, FILMS, README, MANUAL].into_iter().flat_map(|test| ["--skip", test]));
    if !is_published {
        args.extend(["--skip", PUBLISHED_ONLY, "--skip", MEASUREMENTS]);
    }
    if !with_extended {
        args.extend(["--skip", EXTENDED]);
    }
    args.extend(["--skip", OTHER_BROWSERS]);
    args
}

/// Builds the site that the flags select. Returns its folder, and whether it is the size-optimised one.
fn built_site(args: &mut Args) -> TaskResult<(PathBuf, bool)> {
    let (is_quick, is_published) = (args.flag("--quick"), args.flag("--published"));
    let folder = if is_quick || is_published { root().join("dist") } else { site::development_folder() };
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

pub fn run_tests(driver: &Path, site: &Path, args: &[&str]) -> TaskResult {
    run_with(driver, site, args, ("NETSPLIT_AXE", tools::axe()?))
}

fn run_with(driver: &Path, site: &Path, args: &[&str], (variable, value): (&str, impl AsRef<OsStr>)) -> TaskResult {
    // Building `it` also builds the program, which some tests start.
    run(test::cargo_test().args(["--test=it", "--no-run"]))?;
    let mut tests = test::cargo_test();
    tests.args(["--test=e2e", "--"]).args(args).env("NETSPLIT_DIST", site).env(variable, value);
    tests.env(PROGRAM_VARIABLE, target().join(format!("debug/netsplit{}", env::consts::EXE_SUFFIX)));
    tests.envs(browser::headless_shell(driver).map(|shell| ("NETSPLIT_BROWSER", shell)));
    let driver = Chromedriver::start(driver)?;
    run(tests.env("NETSPLIT_WEBDRIVER_PORT", driver.port.to_string()))
}
