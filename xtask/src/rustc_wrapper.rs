//! Lints the workspace while the tests are compiled, and optimises only as much as the tests need.
//!
//! A crate's test binary contains a second copy of the crate. Most of its tests take milliseconds, and clippy can check
//! that copy at little extra cost, whereas `cargo clippy` would compile everything twice more. Cargo's profiles cannot
//! tell the copy from the library, so xtask acts as cargo's `RUSTC_WORKSPACE_WRAPPER`. Cargo keeps the results apart
//! from those of other builds, so nothing escapes the lints by being compiled already.

use std::{
    env, fs,
    path::Path,
    process::{Command, ExitCode},
};

use crate::{is_ci, target};

/// The test binaries that compute enough to be worth optimising.
const OPTIMISED: [&str; 3] = ["it", "checkers", "two_phase_commit"];

/// Replaces LLVM's passes for `opt-level=1` by inlining and its clean-up. That compiles a quarter faster, which
/// saves more time than the somewhat slower simulations cost. Only CI does this, since another LLVM may reject the list.
const FEWER_PASSES: [&str; 2] = [
    "-Cno-prepopulate-passes",
    "-Cpasses=function(sroa,simplifycfg),cgscc(inline,function(sroa,early-cse,simplifycfg)),globaldce",
];

/// Makes cargo call rustc through this program, also if `command` starts cargo indirectly.
pub fn install(command: &mut Command) -> &mut Command {
    // Incremental compilation makes the first build a quarter slower. `CARGO_INCREMENTAL=1` turns it on.
    command.envs(env::var_os("CARGO_INCREMENTAL").is_none().then_some(("CARGO_INCREMENTAL", "0")));
    command.env("RUSTC_WORKSPACE_WRAPPER", target().join(format!("tool/xtask{}", env::consts::EXE_SUFFIX)))
}

/// Runs the compiler if the arguments are a call of rustc by cargo.
pub fn run(args: &[String]) -> Option<ExitCode> {
    let (rustc, args) =
        args.split_first().filter(|(first, _)| Path::new(first).file_stem() == Some("rustc".as_ref()))?;
    let manifest = env::var_os("CARGO_MANIFEST_PATH").and_then(|path| fs::read_to_string(path).ok());
    let mut compiler = Command::new(rustc);
    if manifest.is_some_and(|manifest| is_linted(args, &manifest)) {
        compiler = Command::new("clippy-driver");
        compiler.arg(rustc);
    }
    let status = compiler.args(args).arg(lint_level()).args(optimisation(args, is_ci())).status();
    let code =
        status.inspect_err(|error| eprintln!("xtask: {compiler:?}: {error}")).ok().and_then(|status| status.code());
    Some(if code == Some(0) { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Only CI denies warnings, so that the lints of a newer compiler cannot stop a user's tests.
pub fn lint_level() -> &'static str {
    if is_ci() { "-Dwarnings" } else { "--cap-lints=warn" }
}

fn value_of<'a>(args: &'a [String], flag: &str) -> Option<&'a str> {
    args.iter().skip_while(|arg| *arg != flag).nth(1).map(String::as_str)
}

/// Everything is linted except a library with a test binary. Clippy turns off optimisations that a library needs.
fn is_linted(args: &[String], manifest: &str) -> bool {
    let mut library = manifest.lines().skip_while(|line| *line != "[lib]").take_while(|line| !line.is_empty());
    value_of(args, "--crate-type") != Some("lib") || library.any(|line| line == "test = false")
}

/// Returns the flags that override the profile's optimisation.
fn optimisation(args: &[String], is_ci: bool) -> &'static [&'static str] {
    let has = |flag: &str| args.iter().any(|arg| arg == flag);
    if has("--test") && value_of(args, "--crate-name").is_some_and(|name| !OPTIMISED.contains(&name)) {
        &["-Copt-level=0"]
    } else if is_ci && has("opt-level=1") {
        &FEWER_PASSES
    } else {
        &[]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(line: &str) -> Vec<String> {
        line.split(' ').map(String::from).collect()
    }

    #[test]
    fn libraries_and_the_integration_tests_stay_optimised() {
        assert_eq!(optimisation(&words("--crate-name raft lib.rs --test -C opt-level=1"), true), ["-Copt-level=0"]);
        assert_eq!(
            optimisation(&words("--crate-name raft lib.rs --crate-type lib -C opt-level=1"), true),
            FEWER_PASSES
        );
        assert_eq!(optimisation(&words("--crate-name it main.rs --test -C opt-level=1"), true), FEWER_PASSES);
        assert!(optimisation(&words("-vV"), true).is_empty());
    }

    #[test]
    fn outside_ci_llvm_keeps_its_own_passes() {
        assert!(optimisation(&words("--crate-name raft lib.rs --crate-type lib -C opt-level=1"), false).is_empty());
    }

    #[test]
    fn a_library_is_linted_once() {
        let tested = "[lib]\ndoctest = false\n\n[[bin]]\ntest = false\n";
        assert!(is_linted(&words("--crate-name page lib.rs --test"), tested));
        assert!(is_linted(&words("--crate-name page main.rs --crate-type bin"), tested));
        assert!(!is_linted(&words("--crate-name page lib.rs --crate-type lib"), tested));
        assert!(is_linted(&words("--crate-name worker lib.rs --crate-type lib"), "[lib]\ntest = false\n"));
    }
}
