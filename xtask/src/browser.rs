//! Finds browsers and their drivers, and installs them with apt where that is allowed.

use std::{
    env,
    path::{Path, PathBuf},
};

use crate::{
    apt::{self, Packages},
    install::{executable, find_on_path},
    run::{TaskResult, output_of},
    tools::geckodriver,
};

const CHROMIUM: Packages = Packages {
    debian: &["chromium", "chromium-driver"],
    fedora: "sudo dnf install chromium chromedriver",
    macos: "brew install --cask google-chrome chromedriver",
    windows: "choco install googlechrome chromedriver",
};
const FIREFOX: Packages = Packages {
    debian: &["firefox-esr"],
    fedora: "sudo dnf install firefox",
    macos: "brew install --cask firefox",
    windows: "choco install firefox",
};
const WEBKIT: Packages = Packages {
    debian: &["webkit2gtk-driver", "xvfb"],
    fedora: "sudo dnf install /usr/bin/WebKitWebDriver /usr/bin/Xvfb",
    macos: "run this step on Linux",
    windows: "run this step on Linux",
};

const CHROMIUMS: [&str; 5] = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome"];
/// Not Debian's launcher on the PATH: it does not `exec`, so the browser would outlive its driver.
const DEBIAN_HEADLESS_SHELL: &str = "/usr/lib/chromium/chromium-headless-shell";
const CHROMIUM_PATHS: [&str; 3] = [
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    "C:\\Program Files\\Google\\Chrome\\Application\\chrome.exe",
];
const FIREFOX_PATHS: [&str; 2] =
    ["/Applications/Firefox.app/Contents/MacOS/firefox", "C:\\Program Files\\Mozilla Firefox\\firefox.exe"];

/// Returns the path of chromedriver.
pub fn chromium() -> TaskResult<PathBuf> {
    let was_missing = find_installed().is_none();
    let (browser, driver) = CHROMIUM.find_or_install("Chromium or Chrome, and chromedriver", find_installed)?;
    if was_missing {
        // The tests also work without it.
        apt::try_install(&["chromium-headless-shell"]);
    }

    // On Windows, `chrome --version` opens a window.
    if !cfg!(windows)
        && let (Some(one), Some(other)) = (major_version(&browser), major_version(&driver))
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
        .or_else(|| executable(&from_variable("CHROMEWEBDRIVER")?, "chromedriver"))
        .filter(|file| file.is_file())
        .or_else(|| find_on_path("chromedriver"))?;
    Some((find_browser(&CHROMIUMS, &CHROMIUM_PATHS)?, driver))
}

fn find_browser(names: &[&str], paths: &[&str]) -> Option<PathBuf> {
    let on_path = names.iter().find_map(|name| find_on_path(name));
    on_path.or_else(|| paths.iter().map(PathBuf::from).find(|file| file.is_file()))
}

/// Returns the path of geckodriver.
pub fn firefox() -> TaskResult<PathBuf> {
    FIREFOX.find_or_install("Firefox", || find_browser(&["firefox", "firefox-esr"], &FIREFOX_PATHS))?;
    geckodriver()
}

/// Returns the path of WebKitGTK's driver. Its browser has no headless mode, so it needs a virtual display.
pub fn webkit() -> TaskResult<PathBuf> {
    WEBKIT.find_or_install("WebKitWebDriver and Xvfb", || find_on_path("Xvfb").and(find_on_path("WebKitWebDriver")))
}

fn major_version(program: &Path) -> Option<u32> {
    parse_major_version(&output_of(program, &["--version"])?)
}

fn parse_major_version(text: &str) -> Option<u32> {
    text.split_whitespace().find_map(|word| word.split_once('.')?.0.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::parse_major_version;

    #[test]
    fn parses_the_major_version() {
        assert_eq!(parse_major_version("ChromeDriver 156.0.8078.79 (abc)"), Some(156));
        assert_eq!(parse_major_version("Google Chrome 99.1.2"), Some(99));
        assert_eq!(parse_major_version("nothing"), None);
    }
}
