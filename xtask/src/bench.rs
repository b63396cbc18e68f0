//! `cargo xtask bench`: runs the benchmarks natively, against other crates, against a real etcd and in Chromium, and
//! prints the site's size.

use std::{env, process::Command};

use crate::{
    Args, browser, conformance,
    install::find_on_path,
    root,
    run::{TaskResult, run},
    size, test, tools,
};

pub fn bench(mut args: Args) -> TaskResult {
    let only_serve = args.flag("--serve");
    args.finish()?;
    if only_serve {
        return conformance::bench();
    }

    println!("natively");
    run(Command::new("cargo").args(["run", "--release", "--bin", "netsplit", "--", "bench"]).current_dir(root()))?;

    println!("\nbeside stateright and TiKV's raft");
    run(Command::new("cargo").args(["run", "--release", "--bin", "baselines"]).current_dir(root().join("baselines")))?;

    println!("\n`netsplit serve` beside a real etcd");
    if cfg!(target_os = "linux") && (find_on_path("etcd").is_some() || env::var_os("NETSPLIT_ETCD").is_some()) {
        conformance::bench()?;
    } else {
        println!("not measured; it needs Linux and etcd (`apt-get install etcd-server etcd-client`)");
    }

    println!("\nin Chromium");
    let (tools, driver) = (tools::ensure_trunk()?, browser::chromium()?);
    // With `--ignored` this runner selects the test and then skips it.
    test::in_browser(
        &tools,
        "CHROMEDRIVER",
        &driver,
        "release",
        &["--", "--include-ignored", "--nocapture", "figures"],
    )?;

    println!("\nthe built page");
    let site = root().join("dist");
    if site.is_dir() {
        size::print(&site)?;
        test::end_to_end(&driver, &site, &["--ignored", "--nocapture", "figures"])
    } else {
        println!("not built; `cargo xtask build` leaves it in dist/");
        Ok(())
    }
}
