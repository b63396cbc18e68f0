//! `cargo xtask COMMAND`: builds, serves, tests and packages Netsplit. See `docs/contributing/building.md`.

mod apt;
mod background;
mod bench;
mod browser;
mod chromedriver;
mod conformance;
mod e2e;
mod files;
mod install;
mod output_folder;
mod package;
mod program;
mod real_clients;
mod run;
mod rustc_wrapper;
mod serve;
mod site;
mod size;
mod soak;
mod steps;
mod test;
mod tools;
mod version;
mod wasm_tests;

use std::{env, path::PathBuf, process::ExitCode, str::FromStr};

use anyhow::anyhow;

use run::TaskResult;

const HELP: &str = "\
cargo xtask <command>

  serve    install missing tools, then run `trunk serve`
             --port <n>        instead of 8080
             --open            also open a browser
  build    build the size-optimised static site in dist/
             --quick           one worker and little optimisation: larger, but built sooner
             --into <folder>   instead of dist/; it must be new, empty or the output of an earlier build
  test     format, clippy, native tests, UI tests in Chromium, end-to-end tests of the page that trunk builds
             --fast            only the unit tests that compile quickly: no integration tests, no browser
             --all             also the slow tests, long fuzzing, and the steps from clippy on
             <steps>           only these: format, unit, build, doctests, native, clients, site, ui, e2e, page,
                               clippy, rustdoc, macos, windows, firefox-page, firefox, webkit, published
  ui       build the page with trunk, then run the UI tests
             <word>            only tests with this in their name; start it with `phone` for those of a phone
  e2e      build the page with trunk, then run the end-to-end tests
             <words>           only tests with one of these in their name
             --published       test the size-optimised site in dist/ (with --quick: the quick one)
             --no-build        use the last build
  shots    regenerate the manual's pictures in docs/pictures/; takes the flags of e2e
             --manual <word>   only those with this word in their name
             <page#link>       instead, screenshots into target/e2e/: of this address in the site
             --scenes          of instants that show each kind of drawing, or those with a word in their name
             --sheet           of every system healthy, crashed and partitioned, or those with a word in their name
             --films           a film strip of each experiment of every system, or those with a word in their name
             --readme          export the README's animation into docs/ instead
  bench    measure all parts, or the named ones; ratios are medians of rounds in which the two sides take turns
             native            the simulator (`netsplit bench`)
             fuzzing           the fuzzer's events per second, beside release f25c2a7
             scaling           the cost of a run ten times as long
             raft              Raft's proposals per second, beside TiKV's raft crate
             checkers          the model checker and the linearizability checker, beside stateright
             serve             `netsplit serve` beside a real etcd (also --serve)
             browser           the simulator in Chromium
             frames            the size and the frame times of the built site; beside RaftScope, if
                               NETSPLIT_REFERENCE_PAGE is the absolute path of its checkout
             --rounds <n>      of fuzzing, scaling and raft, instead of 5
             --program <path>  use this netsplit instead of building it in the dist profile
             --site <folder>   instead of dist/
  soak     fuzz each system without seeded bugs; repeat it to continue from the progress in target/soak/
             <systems>         only these
             --seeds <n>       per system, instead of 1000000
             --minutes <n>     stop after this time, which the systems share equally
             --jobs <n>        threads, instead of one per core
             --restart         discard the progress and the counterexamples of these systems
             --program <path>  use this netsplit instead of building it in the dist profile
  conformance
           inject the same faults into real servers, the simulator and `netsplit serve`, and compare what clients see;
           run other projects' test suites against `netsplit serve`
             --only <part>     only model, serve or suites
             --suite <name>    only python-etcd3, kubernetes, kazoo, curator, zkcli or example
             --experiment <title>  only this experiment of the product; keeps the other samples
             <product>         only etcd, zookeeper, consul or nginx
             --runs <n>        real runs per experiment, instead of 8
             --record          replace the results in tests/data/conformance and the tables in the manual
  package  build a release archive for this machine: the program with the page, man pages and shell completions
  setup    install missing tools, and print the PATH that a plain `trunk serve` needs
             --test            also the browsers, etcdctl and kazoo
";

/// The repository root. It is read at run time, so that a moved checkout does not use its old path.
pub fn root() -> PathBuf {
    let xtask = env::var_os("CARGO_MANIFEST_DIR").map_or_else(|| env!("CARGO_MANIFEST_DIR").into(), PathBuf::from);
    xtask.parent().expect("xtask lies in the checkout").to_path_buf()
}

/// Cargo's target folder.
pub fn target() -> PathBuf {
    env::var_os("CARGO_TARGET_DIR").map_or_else(|| root().join("target"), |folder| root().join(folder))
}

/// In CI, a warning or a skipped step is a failure.
pub fn is_ci() -> bool {
    env::var_os("CI").is_some_and(|value| value == "true")
}

fn main() -> ExitCode {
    let args: Vec<String> = env::args().skip(1).collect();
    if let Some(code) = rustc_wrapper::run(&args) {
        return code;
    }
    let (command, rest) = match args.split_first() {
        Some((command, rest)) => (command.as_str(), Args(rest.to_vec())),
        None => ("help", Args(Vec::new())),
    };
    let outcome = match command {
        "serve" => serve::serve(rest),
        "build" => site::build(rest),
        "test" => test::test(rest),
        "ui" => wasm_tests::ui(rest),
        "e2e" => e2e::e2e(rest),
        "shots" => e2e::shots(rest),
        "bench" => bench::bench(rest),
        "soak" => soak::soak(rest),
        "conformance" => conformance::conformance(rest),
        "setup" => setup(rest),
        "package" => package::package(rest),
        "help" | "--help" | "-h" => {
            print!("{HELP}");
            Ok(())
        }
        other => Err(anyhow!("unknown command `{other}`; `cargo xtask help` lists them")),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(reason) => {
            eprintln!("xtask: {reason:#}");
            ExitCode::FAILURE
        }
    }
}

fn setup(mut args: Args) -> TaskResult {
    let for_tests = args.flag("--test");
    args.finish()?;
    let tools = tools::ensure_trunk()?;
    if for_tests {
        browser::chromium()?;
        real_clients::install()?;
        if let Err(reason) = browser::firefox() {
            println!("`cargo xtask test --all` will skip Firefox: {reason}");
        }
    }
    match tools.folders() {
        [] => println!("everything is there; `trunk serve` works as it is"),
        folders => {
            let folders = env::join_paths(folders).expect("no folder of ours has a separator in its name");
            println!("everything is there; for a plain `trunk serve`:\n  export PATH={}:$PATH", folders.display());
        }
    }
    Ok(())
}

/// The arguments after the command. Each accessor removes the arguments that it returns.
pub struct Args(Vec<String>);

impl Args {
    pub fn flag(&mut self, name: &str) -> bool {
        let before = self.0.len();
        self.0.retain(|arg| arg != name);
        self.0.len() < before
    }

    pub fn value(&mut self, name: &str) -> TaskResult<Option<String>> {
        let Some(at) = self.0.iter().position(|arg| arg == name || arg.starts_with(&format!("{name}="))) else {
            return Ok(None);
        };
        let arg = self.0.remove(at);
        if let Some((_, value)) = arg.split_once('=') {
            return Ok(Some(value.to_string()));
        }
        if at < self.0.len() { Ok(Some(self.0.remove(at))) } else { Err(anyhow!("{name} needs a value")) }
    }

    /// Like [`Args::value`], for a number above zero.
    pub fn positive<T: FromStr + PartialOrd + Default>(&mut self, name: &str) -> TaskResult<Option<T>> {
        let Some(text) = self.value(name)? else { return Ok(None) };
        let number = text.parse().ok().filter(|number: &T| *number > T::default());
        number.map(Some).ok_or_else(|| anyhow!("{name} needs a positive number, not `{text}`"))
    }

    pub fn positional(&mut self) -> Option<String> {
        let at = self.0.iter().position(|arg| !arg.starts_with('-'))?;
        Some(self.0.remove(at))
    }

    pub fn finish(&self) -> TaskResult {
        match self.0.first() {
            None => Ok(()),
            Some(arg) => Err(anyhow!("`{arg}` is an unknown argument; see `cargo xtask help`")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Args;

    #[test]
    fn arguments_are_consumed_one_by_one() {
        let mut args = Args(["--port", "81", "--open", "rest"].map(String::from).to_vec());
        assert_eq!(args.value("--port").unwrap().as_deref(), Some("81"));
        assert!(args.flag("--open") && !args.flag("--open"));
        assert!(args.finish().is_err());
        assert_eq!(args.positional().as_deref(), Some("rest"));
        assert!(args.finish().is_ok());
        assert!(Args(vec!["--port".into()]).value("--port").is_err());
        assert_eq!(Args(vec!["--port=82".into()]).value("--port").unwrap().as_deref(), Some("82"));
    }

    #[test]
    fn a_positive_number_is_above_zero() {
        let parse = |text: &str| Args(vec!["--minutes".into(), text.into()]).positive::<f64>("--minutes").ok();
        assert_eq!(["0.5", "0", "-1", "NaN", "ten"].map(parse), [Some(Some(0.5)), None, None, None, None]);
    }
}
