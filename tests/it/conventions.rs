//! Architectural rules that neither the compiler nor clippy checks. The determinism lints are in clippy.toml.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use proc_macro2::{TokenStream, TokenTree};
use syn::visit::{self, Visit};

use crate::sources::{Source, sources, src};

/// The folders of `src` whose code runs inside a simulation, and so must be deterministic.
const SIMULATED: [&str; 5] =
    ["kernel/sim/", "kernel/machines/", "models/services/", "models/protocols/", "models/systems/"];

const DETERMINISM_LINTS: &str = "#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]";

/// The folders of `src` that make up the page.
const PAGE_CRATES: [&str; 4] = ["web/figure_spec/", "web/page/", "web/stage/", "web/ui_strings/"];

const BROWSER_CRATES: [&str; 6] = ["yew", "gloo", "web-sys", "js-sys", "wasm-bindgen", "wasm-bindgen-futures"];

/// The only external crates that simulated code may use: none reads a clock, the environment or a random source.
const DETERMINISTIC_CRATES: [&str; 5] = ["itertools", "litemap", "postcard", "serde", "thiserror"];

const VAGUE_NAMES: [&str; 8] = ["util", "utils", "common", "helper", "helpers", "manager", "managers", "misc"];

fn is_simulated(path: &str) -> bool {
    SIMULATED.iter().any(|folder| path.starts_with(folder))
}

struct Package {
    /// Relative to `src`, with a trailing slash.
    folder: String,
    /// Without dev-dependencies.
    dependencies: Vec<String>,
}

/// The packages below `src`, by name.
fn packages() -> BTreeMap<String, Package> {
    let package = |Source { path, text }: Source| {
        let folder = path.trim_end_matches("Cargo.toml").to_owned();
        let name = folder.trim_end_matches('/').rsplit('/').next().unwrap_or_default().to_owned();
        let section = text.lines().skip_while(|line| *line != "[dependencies]").skip(1);
        let lines =
            section.take_while(|line| !line.starts_with('[')).filter(|line| line.starts_with(char::is_alphabetic));
        let dependencies = lines.filter_map(|line| line.split(['.', ' ']).next()).map(str::to_owned).collect();
        (name, Package { folder, dependencies })
    };
    sources("Cargo.toml").into_iter().map(package).collect()
}

/// The names of all protocols and systems.
fn algorithms() -> Vec<String> {
    let is_algorithm =
        |package: &Package| ["models/protocols/", "models/systems/"].iter().any(|at| package.folder.starts_with(at));
    packages().into_iter().filter(|(_, package)| is_algorithm(package)).map(|(name, _)| name).collect()
}

fn transitive_dependencies(packages: &BTreeMap<String, Package>, name: &str) -> BTreeSet<String> {
    let direct = packages.get(name).map_or(&[][..], |package| &package.dependencies);
    let indirect = direct.iter().flat_map(|dependency| transitive_dependencies(packages, dependency));
    indirect.chain(direct.iter().cloned()).collect()
}

#[test]
fn simulated_crates_deny_the_determinism_lints_and_use_only_deterministic_crates() {
    let packages = packages();
    for (name, package) in packages.iter().filter(|(_, package)| is_simulated(&package.folder)) {
        let root = fs::read_to_string(src().join(&package.folder).join("lib.rs")).expect("the crate root is lib.rs");
        assert!(root.contains(DETERMINISM_LINTS), "the lib.rs of {name} must have {DETERMINISM_LINTS}");
        for dependency in package.dependencies.iter().filter(|dependency| !packages.contains_key(*dependency)) {
            assert!(DETERMINISTIC_CRATES.contains(&dependency.as_str()), "{name} depends on {dependency}");
        }
    }
}

#[test]
fn only_the_catalogue_and_the_front_ends_depend_on_systems() {
    let algorithms = algorithms();
    let may_depend = |name: &String| {
        name == "catalogue"
            || algorithms.contains(name)
            || name.strip_suffix("_api").is_some_and(|system| algorithms.iter().any(|known| known == system))
    };
    for (name, package) in packages().iter().filter(|(name, _)| !may_depend(name)) {
        let found = package.dependencies.iter().find(|dependency| algorithms.contains(dependency));
        assert_eq!(found, None, "{name} must not depend on a system");
    }
}

#[test]
fn only_the_page_and_the_worker_depend_on_browser_crates() {
    for (name, package) in packages().iter().filter(|(name, _)| !["page", "worker"].contains(&name.as_str())) {
        let found = package.dependencies.iter().find(|dependency| BROWSER_CRATES.contains(&dependency.as_str()));
        assert_eq!(found, None, "{name} must not depend on the browser");
    }
}

#[test]
fn editing_a_checker_rebuilds_neither_protocols_nor_the_page() {
    let packages = packages();
    assert!(transitive_dependencies(&packages, "worker").contains("checkers"));
    for name in algorithms().iter().map(String::as_str).chain(["page"]) {
        assert!(!transitive_dependencies(&packages, name).contains("checkers"), "{name} depends on checkers");
    }
}

/// Scenario transcripts are checked only by each system's own tests.
#[test]
fn every_system_has_the_standard_tests() {
    let (packages, code) = (packages(), sources(".rs"));
    for name in catalogue::SYSTEMS.iter().map(|system| system.name()) {
        let mut files = code.iter().filter(|file| file.path.starts_with(&packages[name].folder));
        assert!(files.any(|file| file.text.contains("lab::system_tests!(")), "{name} must call lab::system_tests!");
    }
    for file in code.iter().filter(|file| file.path.ends_with("/tests/scenarios.rs")) {
        assert!(include_str!("systems.rs").contains(&file.path), "add {} to tests/it/systems.rs", file.path);
    }
}

#[test]
fn no_crate_is_nested_in_another() {
    let folders: Vec<String> = packages().into_values().map(|package| package.folder).collect();
    for folder in &folders {
        assert_eq!(folders.iter().filter(|outer| folder.starts_with(*outer)).count(), 1, "{folder} is nested");
    }
}

#[test]
fn src_has_at_most_ten_entries() {
    assert!(fs::read_dir(src()).expect("src is a folder").count() <= 10);
}

#[test]
fn a_module_with_children_is_a_folder_with_mod_rs() {
    let code = sources(".rs");
    for file in &code {
        let folder = format!("{}/", file.path.trim_end_matches(".rs"));
        assert!(!code.iter().any(|child| child.path.starts_with(&folder)), "move {} to {folder}mod.rs", file.path);
    }
}

#[test]
fn index_html_has_no_absolute_address() {
    let page = fs::read_to_string(src().with_file_name("index.html")).expect("index.html");
    for absolute in ["href=\"/", "src=\"/", "href=\"http", "src=\"http"] {
        assert!(!page.contains(absolute), "index.html has {absolute}…, but must work from any path");
    }
}

#[test]
fn the_sources_follow_the_rules() {
    let algorithms = algorithms();
    let found: Vec<String> = sources(".rs").iter().flat_map(|source| violations(source, &algorithms)).collect();
    assert!(found.is_empty(), "\n{}\n", found.join("\n"));
}

/// The violations in one file, each as `src/PATH:LINE: rule`.
fn violations(source: &Source, algorithms: &[String]) -> Vec<String> {
    let file = syn::parse_file(&source.text).unwrap_or_else(|error| panic!("{}: {error}", source.path));
    let mut rules = Rules { is_simulated: is_simulated(&source.path), is_in_field: false, found: Vec::new() };
    rules.visit_file(&file);
    if source.path.trim_end_matches(".rs").split('/').any(|part| VAGUE_NAMES.contains(&part)) {
        rules.found.push((1, "vague module name".to_owned()));
    }
    if PAGE_CRATES.iter().any(|folder| source.path.starts_with(folder)) {
        // Comments may name a system; they reach the token stream as attributes, so they are blanked first.
        let code = source.text.lines().map(|line| if line.trim_start().starts_with("//") { "" } else { line });
        let tokens = code.collect::<Vec<_>>().join("\n").parse().expect("it parsed as a file");
        find_algorithm_names(tokens, algorithms, &mut rules.found);
    }
    rules.found.iter().map(|(line, rule)| format!("src/{}:{line}: {rule}", source.path)).collect()
}

struct Rules {
    is_simulated: bool,
    is_in_field: bool,
    found: Vec<(usize, String)>,
}

impl Rules {
    fn forbid_in_simulation(&mut self, span: proc_macro2::Span, rule: &str) {
        if self.is_simulated {
            self.found.push((span.start().line, rule.to_owned()));
        }
    }
}

impl Visit<'_> for Rules {
    fn visit_field(&mut self, field: &syn::Field) {
        self.is_in_field = true;
        visit::visit_field(self, field);
        self.is_in_field = false;
    }

    fn visit_ident(&mut self, ident: &syn::Ident) {
        if self.is_in_field && (ident == "usize" || ident == "isize") {
            self.forbid_in_simulation(ident.span(), "pointer-sized integer in state: wasm is 32-bit");
        }
    }

    fn visit_lit_float(&mut self, literal: &syn::LitFloat) {
        self.forbid_in_simulation(literal.span(), "floating-point literal");
    }

    fn visit_signature(&mut self, signature: &syn::Signature) {
        if let Some(keyword) = signature.asyncness {
            self.forbid_in_simulation(keyword.span, "async: a step is a plain function");
        }
        visit::visit_signature(self, signature);
    }

    fn visit_expr_async(&mut self, block: &syn::ExprAsync) {
        self.forbid_in_simulation(block.async_token.span, "async: a step is a plain function");
    }

    fn visit_item_mod(&mut self, module: &syn::ItemMod) {
        if VAGUE_NAMES.iter().any(|name| module.ident == name) {
            self.found.push((module.ident.span().start().line, "vague module name".to_owned()));
        }
        visit::visit_item_mod(self, module);
    }
}

/// The page draws any system from its description, so it names none in an identifier or a string.
fn find_algorithm_names(tokens: TokenStream, algorithms: &[String], found: &mut Vec<(usize, String)>) {
    for token in tokens {
        if let TokenTree::Group(group) = token {
            find_algorithm_names(group.stream(), algorithms, found);
            continue;
        }
        let words = snake_case(&token.to_string());
        let named = algorithms.iter().filter(|name| words.contains(&format!("_{name}_")));
        found.extend(named.map(|name| (token.span().start().line, format!("the page names {name}"))));
    }
}

/// `ZabNode`, `zab_node` and "zab node" all become `_zab_node_`.
fn snake_case(text: &str) -> String {
    let mut words = String::from("_");
    let mut previous = ' ';
    for char in text.chars() {
        if (!char.is_alphanumeric() || char.is_uppercase() && previous.is_lowercase()) && !words.ends_with('_') {
            words.push('_');
        }
        words.extend(char.to_lowercase().filter(|char| char.is_alphanumeric()));
        previous = char;
    }
    words + "_"
}

#[test]
fn each_rule_catches_its_violation_and_nothing_else() {
    for (path, text, expected) in [
        (
            "models/protocols/zab/node.rs",
            "struct N {\n  votes: Map<Id, (u8, usize)>,\n}",
            Some("node.rs:2: pointer-sized"),
        ),
        ("kernel/sim/id.rs", "pub struct Index(usize);", Some("pointer-sized")),
        ("kernel/sim/log.rs", "enum Place<T> { Here(T), There { at: usize } }", Some("pointer-sized")),
        ("kernel/sim/log.rs", "struct Log { len: u64 } fn len(log: &Log) -> usize { log.len as usize }", None),
        ("tools/lab/charts.rs", "struct Chart { width: usize } const HALF: f64 = 0.5;", None),
        ("models/protocols/zab/node.rs", "fn f() { let half = 0.5; }", Some("floating-point")),
        ("kernel/sim/clock.rs", "const BIG: T = 1e6;", Some("floating-point")),
        ("kernel/sim/clock.rs", "fn f() { let x = (1..2, pair.0.1, 1.max(2), 0x9e37_79b9_f64); }", None),
        ("models/systems/etcd/lib.rs", "async fn step() {}", Some("async")),
        ("models/systems/etcd/lib.rs", "fn step() { async {}; }", Some("async")),
        ("web/page/panels.rs", "const TITLE: &str = \"How Zab elects\";", Some("the page names zab")),
        ("web/page/panels.rs", "struct ZabPanel;", Some("the page names zab")),
        ("web/page/panels.rs", "fn lock_queue_rows() {}", Some("the page names lock_queue")),
        ("web/page/panels.rs", "html! { <p>{r#\"a lock queue\"#}</p> }", Some("the page names lock_queue")),
        ("web/page/panels.rs", "/// Zab\nstruct Lock; const QUEUE: &str = \"bazaar\"; // zab", None),
        ("tools/lab/lib.rs", "pub mod utils;", Some("vague")),
        ("web/page/common.rs", "", Some("vague")),
        ("kernel/sim/helpers/mod.rs", "", Some("vague")),
        ("tools/lab/lib.rs", "pub mod utility_meter;", None),
    ] {
        let source = Source { path: path.to_owned(), text: text.to_owned() };
        let found = violations(&source, &["zab".to_owned(), "lock_queue".to_owned()]);
        match expected {
            Some(rule) => assert!(found.iter().any(|found| found.contains(rule)), "{text}: {found:?}"),
            None => assert!(found.is_empty(), "{text}: {found:?}"),
        }
    }
}
