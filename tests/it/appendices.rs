//! Generates the manual's appendices of flags, options, exemptions and differences, and keeps them current.
//! `UPDATE_EXPECT=1 cargo test --test it appendices` rewrites them.

use expect_test::expect_file;
use serde_json::Value;

use crate::command_line::{json, netsplit};
use crate::sources::{Source, sources, src};

/// Compares `docs/generated/<name>.md` with these sections.
fn check(name: &str, introduction: &str, sections: impl Iterator<Item = String>) {
    let notice = "<!-- Do not edit. UPDATE_EXPECT=1 cargo test --test it appendices -->";
    let body: String = sections.collect();
    let page = format!("# Appendix: {name}\n\n{notice}\n\n{introduction}\n{body}");
    expect_file![src().join(format!("../docs/generated/{name}.md"))].assert_eq(&page);
}

fn help(args: &[&str]) -> String {
    let output = String::from_utf8(netsplit(args).stdout).expect("text").replace("netsplit.exe", "netsplit");
    output.lines().map(str::trim_end).collect::<Vec<_>>().join("\n")
}

#[test]
fn flags() {
    let overview = help(&["--help"]);
    let (_, list) = overview.split_once("Commands:\n").expect("a list of commands");
    let commands = list.lines().map_while(|line| line.split_whitespace().next()).filter(|name| *name != "help");

    let sections = commands.map(|name| format!("\n## {name}\n\n```text\n{}\n```\n", help(&[name, "--help"])));
    check("flags", "The output of `netsplit COMMAND --help`.", sections);
}

fn items(list: &Value) -> &[Value] {
    list.as_array().expect("a list")
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

fn option_table<'a>(title: &str, options: impl Iterator<Item = &'a Value>) -> String {
    let rows = options.map(|option| {
        let [name, default, meaning, range] = ["name", "default", "title", "range"].map(|key| text(&option[key]));
        format!("| `{name}` | `{default}` | {meaning} | {range} |")
    });
    let rows = rows.collect::<Vec<_>>().join("\n");
    format!("\n## {title}\n\n| Option | Default | Meaning | Values |\n|---|---|---|---|\n{rows}\n")
}

#[test]
fn options() {
    let (systems, _) = json(&["list", "--json"]);
    let shared = items(&systems[0]["shared_options"]);
    let tables = items(&systems).iter().map(|system| {
        let overrides = items(&system["shared_options"]).iter().filter(|option| !shared.contains(option));
        option_table(text(&system["system"]), items(&system["options"]).iter().chain(overrides))
    });

    let introduction = "From `netsplit list`. Set one with `option NAME VALUE` or `--option NAME=VALUE`.";
    check("options", introduction, [option_table("All systems", shared.iter())].into_iter().chain(tables));
}

/// Returns the text under a second-level heading.
fn section<'a>(readme: &'a Source, heading: &str) -> Option<&'a str> {
    let (_, rest) = readme.text.split_once(&format!("\n## {heading}\n"))?;
    rest.split("\n## ").next().map(str::trim)
}

/// Rewrites the relative links in a part of a README, so that they work from `docs/generated`.
fn relink(readme: &Source, markdown: &str) -> String {
    let folder = readme.path.trim_end_matches("README.md");
    let mut parts = markdown.split("](");
    let start = parts.next().unwrap_or_default().to_owned();

    let links = parts.map(|link| match link.trim_start_matches("../").strip_prefix("docs/") {
        Some(page) => format!("../{page}"),
        None if link.starts_with("http") => link.to_owned(),
        None if link.starts_with('#') => format!("../../src/{}{link}", readme.path),
        None => format!("../../src/{folder}{link}"),
    });
    [start].into_iter().chain(links).collect::<Vec<_>>().join("](")
}

/// Returns a README's title and its section with this heading.
fn excerpt(readme: &Source, heading: &str) -> Option<String> {
    let title = readme.text.lines().next()?;
    Some(format!("\n#{title}\n\n{}\n", relink(readme, section(readme, heading)?)))
}

#[test]
fn exemptions() {
    let readmes = sources("README.md");
    let sections = readmes.iter().filter_map(|readme| {
        let limits = section(readme, "Fuzzer limits").map(|limits| format!("\n{}\n", relink(readme, limits)));
        Some(excerpt(readme, "Exemptions")? + &limits.unwrap_or_default())
    });

    let introduction = "What each property does not check, and what the fuzzer never chooses, from the crates' READMEs.\n\
        [The last section](#the-fuzzer) applies to every system.";
    check("exemptions", introduction, sections);
}

#[test]
fn differences() {
    let readmes = sources("README.md");
    let sections = readmes.iter().filter_map(|readme| excerpt(readme, "Simplified"));
    check("differences", "Where each model differs from its product or paper, from the crates' READMEs.", sections);
}

#[test]
fn every_exemption_names_a_property() {
    let (systems, _) = json(&["list", "--json"]);
    let properties = items(&systems).iter().flat_map(|system| items(&system["expects"]));
    let names: Vec<&str> = properties.map(|property| text(&property["property_name"])).collect();

    for readme in sources("README.md") {
        let rows = section(&readme, "Exemptions").unwrap_or_default().lines();
        let first_cells = rows.filter_map(|row| row.split('|').nth(1));
        for name in first_cells.flat_map(|cell| cell.split('`').skip(1).step_by(2)) {
            assert!(names.contains(&name), "{}: {name} is not a property", readme.path);
        }
    }
}
