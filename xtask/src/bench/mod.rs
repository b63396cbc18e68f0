//! `cargo xtask bench`: measures the simulator natively and in Chromium, and compares it with an earlier release, other
//! crates and a real etcd.

mod fuzzing;
mod previous_release;
mod proposals;
mod scaling;
mod turns;

use std::{env, path::PathBuf, process::Command};

use anyhow::{Context as _, anyhow, ensure};

use crate::{
    Args, browser, conformance, e2e,
    install::find_on_path,
    program::Program,
    root,
    run::{TaskResult, run},
    size, tools,
    wasm_tests::WasmTests,
};

const DEFAULT_ROUNDS: u32 = 5;

struct Options {
    program: Option<String>,
    site: PathBuf,
    rounds: u32,
    /// Whether the user named the parts. A part that cannot be measured here is then an error, and is otherwise skipped.
    has_named_parts: bool,
}

impl Options {
    fn program(&self) -> TaskResult<Program> {
        Program::find_or_build(self.program.as_deref())
    }

    fn skip(&self, reason: &str) -> TaskResult {
        ensure!(!self.has_named_parts, "{reason}");
        println!("not measured; {reason}");
        Ok(())
    }
}

struct Part {
    name: &'static str,
    title: &'static str,
    measure: fn(&Options) -> TaskResult,
}

const PARTS: &[Part] = &[
    Part { name: "native", title: "The simulator, natively", measure: native },
    Part { name: "fuzzing", title: "Fuzzing beside an earlier release", measure: fuzzing::compare },
    Part { name: "scaling", title: "The cost of a run ten times as long", measure: scaling::compare },
    Part { name: "raft", title: "Raft beside TiKV's raft crate", measure: proposals::compare },
    Part { name: "checkers", title: "The checkers beside stateright", measure: checkers },
    Part { name: "serve", title: "`netsplit serve` beside a real etcd", measure: serve },
    Part { name: "browser", title: "The simulator in Chromium", measure: in_chromium },
    Part { name: "frames", title: "The built page", measure: frames },
];

pub fn bench(mut args: Args) -> TaskResult {
    let program = args.value("--program")?;
    let site = args.value("--site")?.map_or_else(|| Ok(root().join("dist")), std::path::absolute).context("--site")?;
    let rounds = args.positive("--rounds")?.unwrap_or(DEFAULT_ROUNDS);
    let mut names: Vec<String> = std::iter::from_fn(|| args.positional()).collect();
    names.extend(args.flag("--serve").then(|| "serve".to_owned()));
    args.finish()?;
    let options = Options { program, site, rounds, has_named_parts: !names.is_empty() };
    for part in select(&names)? {
        println!("\n## {}\n", part.title);
        (part.measure)(&options)?;
    }
    Ok(())
}

/// Returns the parts with these names, or all parts if there are no names.
fn select(names: &[String]) -> TaskResult<Vec<&'static Part>> {
    let find = |name: &String| {
        PARTS.iter().find(|part| part.name == name).ok_or_else(|| {
            let known: Vec<&str> = PARTS.iter().map(|part| part.name).collect();
            anyhow!("unknown part `{name}`; expected one of {}", known.join(", "))
        })
    };
    if names.is_empty() { Ok(PARTS.iter().collect()) } else { names.iter().map(find).collect() }
}

fn native(options: &Options) -> TaskResult {
    run(&mut options.program()?.command(&["bench"]))
}

fn checkers(_: &Options) -> TaskResult {
    run(Command::new("cargo").args(["run", "--release", "--bin", "baselines"]).current_dir(root().join("baselines")))
}

fn serve(options: &Options) -> TaskResult {
    if cfg!(target_os = "linux") && (find_on_path("etcd").is_some() || env::var_os("NETSPLIT_ETCD").is_some()) {
        conformance::bench(&options.program()?)
    } else {
        options.skip("this needs Linux and etcd (`apt-get install etcd-server etcd-client`)")
    }
}

fn in_chromium(_: &Options) -> TaskResult {
    // With `--ignored` this runner selects the test and then skips it.
    let filter = ["--", "--include-ignored", "--nocapture", "figures"];
    let (tools, driver) = (tools::ensure_trunk()?, browser::chromium()?);
    let mut tests = WasmTests::chromium(&tools, &driver).command("tests/browser/webdriver.json")?;
    run(tests.args(["--profile=dist", "--package=browser"]).args(filter))
}

fn frames(options: &Options) -> TaskResult {
    if !options.site.is_dir() {
        return options.skip(&format!("{} is missing; `cargo xtask build` builds the site", options.site.display()));
    }
    size::print(&options.site)?;
    let filter = ["--ignored", "--nocapture", "--test-threads=1", "figures::"];
    e2e::run_tests(&browser::chromium()?, &options.site, &filter)
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::turns::{spread, take_turns};
    use super::{PARTS, select};

    #[test]
    fn parts_are_selected_by_name_and_all_are_in_the_help() {
        let names = |names: &[&str]| {
            let parts = select(&names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>()).ok()?;
            Some(parts.iter().map(|part| part.name).collect::<Vec<_>>())
        };
        assert_eq!(names(&["raft", "fuzzing"]), Some(vec!["raft", "fuzzing"]));
        assert_eq!(names(&["raft", "paxos"]), None);
        assert_eq!(names(&[]).map(|all| all.len()), Some(PARTS.len()));
        assert!(PARTS.iter().all(|part| crate::HELP.contains(&format!("    {} ", part.name))));
    }

    #[test]
    fn the_sides_alternate_in_starting_and_keep_their_place_in_the_pair() {
        let order = RefCell::new(String::new());
        let measure = |side: char| {
            order.borrow_mut().push(side);
            Ok::<char, ()>(side)
        };
        assert_eq!(take_turns(3, || measure('a'), || measure('b')), Ok(vec![('a', 'b'); 3]));
        assert_eq!(*order.borrow(), "abbaab");
    }

    #[test]
    fn a_spread_is_the_median_and_the_range() {
        assert_eq!(spread([9.0, 1.0, 2.0], 0), "2 (1 to 9)");
        assert_eq!(spread([9.0, 1.0, 2.0, 3.0], 1), "2.5 (1.0 to 9.0)");
        assert_eq!(spread([4.0], 0), "4 (4 to 4)");
    }
}
