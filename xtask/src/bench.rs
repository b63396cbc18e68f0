//! `cargo xtask bench`: runs the benchmarks natively, against other crates and in Chromium, and prints the site's size.

use std::process::Command;

use crate::{
    browser, root,
    run::{TaskResult, run},
    size, test, tools,
};

pub fn bench() -> TaskResult {
    println!("natively");
    run(Command::new("cargo").args(["run", "--release", "--bin", "netsplit", "--", "bench"]).current_dir(root()))?;

    println!("\nbeside stateright and TiKV's raft");
    run(Command::new("cargo").args(["run", "--release", "--bin", "baselines"]).current_dir(root().join("baselines")))?;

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
