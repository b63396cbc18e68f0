//! Compiles the unit tests without optimisation, which is about four times as fast.
//!
//! A crate's test binary contains a second copy of the crate, and most of its tests take milliseconds. Cargo's profiles
//! cannot tell that copy from the library, so xtask acts as cargo's `RUSTC_WRAPPER`.

use std::{
    env,
    path::Path,
    process::{Command, ExitCode},
};

const VARIABLE: &str = "RUSTC_WRAPPER";

/// The test binaries that compute enough to be worth optimising.
const OPTIMISED: [&str; 3] = ["it", "checkers", "two_phase_commit"];

/// Makes a cargo command call rustc through this program, unless the user has set a wrapper.
pub fn install(cargo: &mut Command) -> &mut Command {
    let this = env::current_exe().ok().filter(|this| this.exists() && env::var_os(VARIABLE).is_none());
    cargo.envs(this.map(|this| (VARIABLE, this)))
}

/// Runs rustc if the arguments are a call of it by cargo.
pub fn run(args: &[String]) -> Option<ExitCode> {
    let (rustc, args) =
        args.split_first().filter(|(first, _)| Path::new(first).file_stem() == Some("rustc".as_ref()))?;
    let status = Command::new(rustc).args(args).args(is_unit_test(args).then_some("-Copt-level=0")).status();
    let code = status.inspect_err(|error| eprintln!("xtask: {rustc}: {error}")).ok().and_then(|status| status.code());
    Some(if code == Some(0) { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn is_unit_test(args: &[String]) -> bool {
    let name = args.iter().skip_while(|arg| *arg != "--crate-name").nth(1);
    args.iter().any(|arg| arg == "--test") && name.is_some_and(|name| !OPTIMISED.contains(&name.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn libraries_and_the_integration_tests_stay_optimised() {
        let check = |line: &str| is_unit_test(&line.split(' ').map(String::from).collect::<Vec<_>>());
        assert!(check("--crate-name raft lib.rs --test -C opt-level=1"));
        assert!(!check("--crate-name raft lib.rs --crate-type lib -C opt-level=1"));
        assert!(!check("--crate-name it main.rs --test -C opt-level=1"));
        assert!(!check("-vV"));
    }
}
