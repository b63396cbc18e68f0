//! Installs system packages with apt where that is allowed, and otherwise says how to install them.

use std::{
    env, fs,
    process::{Command, Stdio},
    thread,
    time::{Duration, Instant},
};

use anyhow::{Context as _, ensure};

use crate::{
    install::find_on_path,
    run::{TaskResult, command_line, output_of},
};

const LOCK_TIMEOUT: Duration = Duration::from_secs(600);
const RETRY_INTERVAL: Duration = Duration::from_secs(3);

/// How to install something on each platform.
pub struct Packages {
    pub debian: &'static [&'static str],
    pub fedora: &'static str,
    pub macos: &'static str,
    pub windows: &'static str,
}

impl Packages {
    /// Returns the result of `find`, after installing the packages if that is necessary and allowed. The error says
    /// how to install `name` on this platform.
    pub fn find_or_install<T>(&self, name: &str, find: impl Fn() -> Option<T>) -> TaskResult<T> {
        let found = find().or_else(|| try_install(self.debian).then(&find)?);
        found.with_context(|| format!("needs {name}: {}", self.hint(env::consts::OS, &os_release())))
    }

    fn hint(&self, os: &str, os_release: &str) -> String {
        let debian = self.debian.join(" ");
        match os {
            "macos" => self.macos.to_owned(),
            "windows" => self.windows.to_owned(),
            _ if is_like(os_release, "debian") => format!("sudo apt-get install {debian}"),
            _ if is_like(os_release, "fedora") => self.fedora.to_owned(),
            _ => format!("install your system's equivalent of Debian's {debian}"),
        }
    }
}

/// Returns whether the packages were installed. apt runs only as root on Debian or a derivative, as on a CI machine.
pub fn try_install(packages: &[&str]) -> bool {
    let has_apt = is_like(&os_release(), "debian") && find_on_path("apt-get").is_some();
    if !has_apt || output_of("id", &["-u"]).as_deref() != Some("0") {
        return false;
    }

    println!("installing {} with apt", packages.join(" "));
    let apt = |args: &[&str]| run_when_unlocked(Command::new("apt-get").args(args), RETRY_INTERVAL);
    let install = [&["install", "-y", "-qq", "--no-install-recommends"], packages].concat();
    apt(&["update", "-qq"]).and_then(|()| apt(&install)).inspect_err(|reason| println!("{reason:#}")).is_ok()
}

/// Repeats the command while another program holds one of apt's locks. `DPkg::Lock::Timeout` would wait only for dpkg's.
fn run_when_unlocked(apt: &mut Command, interval: Duration) -> TaskResult {
    apt.env("DEBIAN_FRONTEND", "noninteractive").env("LC_ALL", "C").stdout(Stdio::inherit());
    let started = Instant::now();
    loop {
        let output = apt.output()?;
        if output.status.success() {
            return Ok(());
        }

        let errors = String::from_utf8_lossy(&output.stderr);
        let may_retry = errors.contains("Could not get lock") && started.elapsed() < LOCK_TIMEOUT;
        ensure!(may_retry, "`{}` failed: {}", command_line(apt), errors.trim());
        println!("waiting for another program to release apt's lock");
        thread::sleep(interval);
    }
}

fn os_release() -> String {
    fs::read_to_string("/etc/os-release").unwrap_or_default()
}

/// Whether the system is this distribution or a derivative.
fn is_like(os_release: &str, distribution: &str) -> bool {
    os_release
        .lines()
        .filter_map(|line| line.strip_prefix("ID=").or_else(|| line.strip_prefix("ID_LIKE=")))
        .flat_map(|value| value.trim_matches('"').split(' '))
        .any(|name| name == distribution || (name, distribution) == ("ubuntu", "debian"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hint_is_for_this_platform() {
        let packages = Packages { debian: &["a", "b"], fedora: "dnf", macos: "brew", windows: "choco" };
        for debian in
            ["PRETTY_NAME=\"Debian\"\nID=debian\n", "ID=linuxmint\nID_LIKE=\"ubuntu debian\"\n", "ID_LIKE=ubuntu"]
        {
            assert_eq!(packages.hint("linux", debian), "sudo apt-get install a b");
        }
        assert_eq!(packages.hint("linux", "ID=fedora\nVERSION_ID=42\n"), "dnf");
        assert_eq!([packages.hint("macos", ""), packages.hint("windows", "")], ["brew", "choco"]);
        assert!(packages.hint("linux", "ID=arch").ends_with("Debian's a b"));
    }

    #[test]
    #[cfg(unix)]
    fn only_a_held_lock_is_waited_for() {
        for (error, succeeds) in
            [("Could not get lock /var/lib/apt/lists/lock", true), ("Unable to locate package", false)]
        {
            let scratch = crate::files::Scratch::with_files("apt", &[]);
            let fails_once = format!("test -e tried && exit; touch tried; echo E: {error} >&2; exit 100");
            let mut apt = Command::new("sh");
            apt.args(["-c", &fails_once]).current_dir(&scratch.0);
            assert_eq!(run_when_unlocked(&mut apt, Duration::ZERO).is_ok(), succeeds);
        }
    }
}
