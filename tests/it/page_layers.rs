//! The page's layers import only earlier ones, and the modules of a layer form no cycle.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use crate::sources::{Source, sources};

const PAGE: &str = "web/page/";
const LAYERS: [&str; 5] = ["platform", "model", "runtime", "ui", "apps"];

/// A module path from the crate's root.
type Path = Vec<String>;
/// For each module of a layer, as `layer::module`, the others that it names.
type Imports = BTreeMap<String, BTreeSet<String>>;

/// Adds every path that starts with `crate` or `super`, also inside macros and `use` groups, resolved from `module`.
fn find_paths(tokens: TokenStream, module: &Path, found: &mut Vec<Path>) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    for (index, token) in tokens.iter().enumerate() {
        let before = |count: usize| index.checked_sub(count).map(|at| tokens[at].to_string()).unwrap_or_default();
        match token {
            TokenTree::Group(group) if before(2) == "mod" => {
                find_paths(group.stream(), &[module.clone(), vec![before(1)]].concat(), found);
            }
            TokenTree::Group(group) => find_paths(group.stream(), module, found),
            TokenTree::Ident(name) if (name == "crate" || name == "super") && before(3) != "super" => {
                follow_path(&tokens[index..], module.clone(), found);
            }
            _ => {}
        }
    }
}

/// Appends the segments at the start of `tokens` to `path`. A group yields one path for each of its items.
fn follow_path(tokens: &[TokenTree], mut path: Path, found: &mut Vec<Path>) {
    let is_punct = |token: &TokenTree, char: char| matches!(token, TokenTree::Punct(punct) if punct.as_char() == char);
    match tokens.first() {
        Some(TokenTree::Group(group)) if group.delimiter() == Delimiter::Brace => {
            let items: Vec<TokenTree> = group.stream().into_iter().collect();
            return items.split(|token| is_punct(token, ',')).for_each(|item| follow_path(item, path.clone(), found));
        }
        Some(TokenTree::Ident(name)) if name == "crate" => path.clear(),
        Some(TokenTree::Ident(name)) if name == "super" => _ = path.pop(),
        Some(TokenTree::Ident(name)) => path.push(name.to_string()),
        _ => return,
    }
    match tokens {
        [_, one, other, rest @ ..] if is_punct(one, ':') && is_punct(other, ':') => follow_path(rest, path, found),
        _ => found.push(path),
    }
}

fn imports(files: &[Source]) -> Imports {
    let mut imports = Imports::new();
    for file in files {
        let Some(name) = file.path.strip_prefix(PAGE) else { continue };
        let module: Path = name.trim_end_matches(".rs").trim_end_matches("/mod").split('/').map(String::from).collect();
        let mut paths = Vec::new();
        find_paths(file.text.parse().expect("valid Rust"), &module, &mut paths);
        let unit = |path: &Path| path[..path.len().min(2)].join("::");
        let others = paths.iter().filter(|path| path.len() > 1).map(unit).filter(|other| *other != unit(&module));
        imports.entry(unit(&module)).or_default().extend(others);
    }
    imports
}

fn violations(mut imports: Imports) -> Vec<String> {
    let layer = |unit: &str| LAYERS.iter().position(|layer| unit.split("::").next() == Some(layer));
    let mut found = Vec::new();
    for (unit, others) in &imports {
        if layer(unit).is_none() && unit != "lib" && !unit.starts_with("bin::") {
            found.push(format!("{unit} is in no layer"));
        }
        let later = others.iter().filter(|other| layer(other) > layer(unit));
        found.extend(later.map(|other| format!("{unit} imports {other}, from a later layer")));
    }
    // Removing the modules at either end of the graph leaves the cycles.
    let is_at_an_end = |imports: &Imports, unit: &String| {
        !imports[unit].iter().any(|other| imports.contains_key(other))
            || !imports.values().any(|others| others.contains(unit))
    };
    while let Some(unit) = imports.keys().find(|unit| is_at_an_end(&imports, unit)).cloned() {
        imports.remove(&unit);
    }
    if !imports.is_empty() {
        found.push(format!("cycle among {}", imports.into_keys().collect::<Vec<_>>().join(", ")));
    }
    found
}

#[test]
fn the_page_is_layered_and_has_no_cycle() {
    let imports = imports(&sources(".rs"));
    assert!(imports["runtime::driver"].contains("runtime::workers"), "imports are found");
    assert_eq!(violations(imports), [""; 0]);
}

#[test]
fn an_import_from_a_later_layer_and_a_cycle_are_found() {
    let check = |files: &[(&str, &str)]| {
        let source = |(path, text): &(&str, &str)| Source { path: format!("{PAGE}{path}"), text: (*text).to_owned() };
        violations(imports(&files.iter().map(source).collect::<Vec<_>>()))
    };
    let upwards = ["model::state imports ui::board, from a later layer"];
    assert_eq!(check(&[("model/state/mod.rs", "use crate::{platform::site, ui::{board::Board}};")]), upwards);
    assert_eq!(check(&[("model/state.rs", "fn f() { html! { super::super::ui::board::f() } }")]), upwards);
    let cycle = [("ui/a.rs", "use super::b::B;"), ("ui/b/c.rs", "use crate::ui::a;"), ("ui/d.rs", "use super::a;")];
    assert_eq!(check(&cycle), ["cycle among ui::a, ui::b"]);
    assert_eq!(check(&[("ui/a.rs", "mod tests { use super::b; }"), ("ui/b.rs", "use super::a;")]), [""; 0]);
    assert_eq!(check(&[("widgets.rs", "")]), ["widgets is in no layer"]);
}
