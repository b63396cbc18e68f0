//! Finds browsers and their drivers, and installs them with apt where that is allowed.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context as _, anyhow};

use crate::{
    install::find_on_path,
    run::{TaskResult, output_of, run},
    tools::geckodriver,
};

const CHROMIUMS: [&str; 5] = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome"];
/// Not Debian's launcher on the PATH: it does not `exec`, so the browser would outlive its driver.
const DEBIAN_HEADLESS_SHELL: &str = "/usr/lib/chromium/chromium-headless-shell";
const INSTALL_PATHS: [&str; 3] = [
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    "C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe",
];

/// Returns the path of chromedriver.
pub fn chromium() -> TaskResult<PathBuf> {
    let mut pair = find_installed();
    if pair.is_none() && apt_may_install() {
        println!("installing chromium and chromium-driver with apt (1 to 3 minutes)");
        apt_install(&["chromium", "chromium-driver"])?;
        if let Err(reason) = apt_install(&["chromium-headless-shell"]) {
            println!("{reason}; the tests also work without it");
        }
        pair = find_installed();
    }
    let Some((browser, driver)) = pair else {
        return Err(anyhow!(
            "the browser tests need Chromium or Chrome, and the chromedriver of the same version, on the PATH \
             (Debian: `apt-get install chromium chromium-driver`; Fedora: `dnf install chromium chromedriver`; \
             macOS: `brew install --cask google-chrome chromedriver`; CHROMEDRIVER may name a driver elsewhere), \
             or leave them out with `cargo xtask test --fast`"
        ));
    };
    if let (Some(one), Some(other)) = (major_version(&browser), major_version(&driver))
        && one != other
    {
        println!("warning: {} is version {one}, {} is version {other}", browser.display(), driver.display());
    }
    Ok(driver)
}

/// Returns Chromium's headless shell, if one of the driver's version is installed. It has no browser UI, so a new tab
/// costs much less.
pub fn headless_shell(driver: &Path) -> Option<PathBuf> {
    let version = major_version(driver)?;
    let mut shells = find_on_path("chrome-headless-shell").into_iter().chain([DEBIAN_HEADLESS_SHELL.into()]);
    shells.find(|shell| major_version(shell) == Some(version))
}

fn find_installed() -> Option<(PathBuf, PathBuf)> {
    let from_variable = |name: &str| env::var_os(name).map(PathBuf::from);
    let driver = from_variable("CHROMEDRIVER")
        .or_else(|| from_variable("CHROMEWEBDRIVER").map(|folder| folder.join("chromedriver")))
        .filter(|file| file.is_file())
        .or_else(|| find_on_path("chromedriver"))?;
    let browser = CHROMIUMS
        .iter()
        .find_map(|name| find_on_path(name))
        .or_else(|| INSTALL_PATHS.iter().map(PathBuf::from).find(|file| file.is_file()))?;
    Some((browser, driver))
}

/// Returns the path of geckodriver.
pub fn firefox() -> TaskResult<PathBuf> {
    let browser = || find_on_path("firefox").or_else(|| find_on_path("firefox-esr"));
    if browser().is_none() && apt_may_install() {
        println!("installing firefox-esr with apt (1 to 3 minutes)");
        if let Err(reason) = apt_install(&["firefox-esr"]) {
            println!("{reason}");
        }
    }
    browser().context("no firefox or firefox-esr on the PATH")?;
    geckodriver()
}

/// apt runs without asking only as root on Debian or Ubuntu, as on a CI machine.
pub fn apt_may_install() -> bool {
    let system = fs::read_to_string("/etc/os-release").unwrap_or_default();
    is_debian_like(&system) && find_on_path("apt-get").is_some() && output_of("id", &["-u"]).as_deref() == Some("0")
}

fn is_debian_like(os_release: &str) -> bool {
    os_release
        .lines()
        .filter_map(|line| line.strip_prefix("ID=").or_else(|| line.strip_prefix("ID_LIKE=")))
        .flat_map(|value| value.trim_matches('"').split(' '))
        .any(|name| matches!(name, "debian" | "ubuntu"))
}

pub fn apt_install(packages: &[&str]) -> TaskResult {
    let apt = |args: &[&str]| run(Command::new("apt-get").args(args).env("DEBIAN_FRONTEND", "noninteractive"));
    apt(&["update", "-qq"])?;
    apt(&[&["install", "-y", "-qq", "--no-install-recommends"], packages].concat())
        .map_err(|error| anyhow!("{error}; install {} by hand", packages.join(" and ")))
}

fn major_version(program: &Path) -> Option<u32> {
    parse_major_version(&output_of(program, &["--version"])?)
}

fn parse_major_version(text: &str) -> Option<u32> {
    text.split_whitespace().find_map(|word| word.split_once('.')?.0.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::{is_debian_like, parse_major_version};

    #[test]
    fn detects_debian_and_its_derivatives() {
        assert!(is_debian_like("PRETTY_NAME=\"Debian\"\nID=debian\n"));
        assert!(is_debian_like("ID=linuxmint\nID_LIKE=\"ubuntu debian\"\n"));
        assert!(!is_debian_like("ID=fedora\nVERSION_ID=42\n"));
    }

    #[test]
    fn parses_the_major_version() {
        assert_eq!(parse_major_version("ChromeDriver 156.0.8078.79 (abc)"), Some(156));
        assert_eq!(parse_major_version("Google Chrome 99.1.2"), Some(99));
        assert_eq!(parse_major_version("nothing"), None);
    }
}
