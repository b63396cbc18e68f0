//! The style sheets in `static/styles` are all loaded, plainly formatted, and free of unused names.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

struct File {
    /// Relative to the repository, with forward slashes.
    path: String,
    text: String,
}

/// Returns the files at or below `path` whose names end with one of `endings`.
fn files(path: &str, endings: &[&str]) -> Vec<File> {
    let full_path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    if full_path.is_dir() {
        let entries = fs::read_dir(full_path).expect("a readable folder");
        let names = entries.map(|entry| entry.expect("a readable entry").file_name());
        names.flat_map(|name| files(&format!("{path}/{}", name.to_string_lossy()), endings)).collect()
    } else if endings.iter().any(|ending| path.ends_with(ending)) {
        vec![File { path: path.to_owned(), text: fs::read_to_string(full_path).expect("a text file") }]
    } else {
        Vec::new()
    }
}

fn sheets() -> Vec<File> {
    let sheets = files("static/styles", &[".css"]);
    assert!(!sheets.is_empty(), "static/styles has no style sheets");
    sheets
}

fn joined(files: Vec<File>) -> String {
    files.into_iter().map(|file| file.text).collect()
}

/// The text of everything that can give an element a class or a custom property.
fn markup() -> String {
    let endings = [".rs", ".html", ".js", ".txt"];
    ["src/web", "static", "index.html"].map(|path| joined(files(path, &endings))).concat()
}

fn is_name_char(char: char) -> bool {
    char.is_ascii_alphanumeric() || char == '-' || char == '_'
}

/// Returns each name that follows `prefix`, with the text after it.
fn names_after<'a>(text: &'a str, prefix: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> {
    let parts = text.split(prefix).skip(1).filter(|part| part.starts_with(|char: char| char.is_ascii_lowercase()));
    parts.map(|part| part.split_at(part.find(|char| !is_name_char(char)).unwrap_or(part.len())))
}

/// Returns the names in the selectors of `css` that follow `prefix`: "." for classes, "#" for ids.
fn selected_names<'a>(css: &'a str, prefix: &'a str) -> BTreeSet<&'a str> {
    let selectors = css.lines().filter(|line| line.ends_with(['{', ',']));
    selectors.flat_map(|line| names_after(line, prefix)).map(|(name, _)| name).collect()
}

/// Returns the part of a numbered name that a format string spells out: `epoch-` for `epoch-3`.
fn stem(name: &str) -> &str {
    name.find(|char: char| char.is_ascii_digit()).map_or(name, |digit| &name[..digit])
}

/// Returns the names of the custom properties that `text` declares, without their dashes.
fn declared_properties(text: &str) -> BTreeSet<&str> {
    names_after(text, "--").filter(|(_, rest)| rest.starts_with(':')).map(|(name, _)| name).collect()
}

#[test]
fn every_sheet_is_loaded_by_a_page() {
    let pages = joined(files("index.html", &[".html"])) + &joined(files("static", &[".html"]));
    for File { path, .. } in sheets() {
        assert!(pages.contains(&format!("{}\"", path.trim_start_matches("static/"))), "no page loads {path}");
    }
}

#[test]
fn every_sheet_states_its_subject_and_has_one_declaration_per_line() {
    for File { path, text } in sheets().into_iter().chain(files("src", &[".css"])) {
        assert!(text.starts_with("/* "), "{path} must start with a comment on its subject");
        for (line, number) in text.lines().zip(1..).filter(|(line, _)| !line.trim_start().starts_with("/*")) {
            assert!(line.matches([';', '{', '}']).count() <= 1, "{path}:{number} has more than one statement");
        }
    }
}

#[test]
fn every_class_and_id_in_a_selector_occurs_in_the_markup() {
    let (css, markup) = (joined(sheets()), markup());
    let words: BTreeSet<&str> = markup.split(|char| !is_name_char(char)).collect();
    let names = [".", "#"].into_iter().flat_map(|prefix| selected_names(&css, prefix));
    let unused: Vec<&str> = names.filter(|name| !words.contains(name) && !words.contains(stem(name))).collect();
    assert!(unused.is_empty(), "no element has {unused:?}");
}

#[test]
fn every_custom_property_that_is_read_is_defined() {
    let (css, markup) = (joined(sheets()), markup());
    let text = format!("{css}{markup}");
    let mut defined = declared_properties(&text);
    defined.extend(names_after(&markup, "set_style(\"--").map(|(name, _)| name));
    let read = names_after(&text, "var(--").chain(names_after(&markup, "get(\"--"));
    let undefined: BTreeSet<&str> = read.map(|(name, _)| name).filter(|name| !defined.contains(name)).collect();
    assert!(undefined.is_empty(), "nothing defines {undefined:?}");
}

#[test]
fn every_custom_property_that_is_defined_is_read() {
    let (css, markup) = (joined(sheets()), markup());
    let read = names_after(&css, "var(--").chain(names_after(&markup, "--"));
    let read: BTreeSet<&str> = read.map(|(name, _)| name).collect();
    let unread: Vec<&str> = declared_properties(&css).into_iter().filter(|name| !read.contains(name)).collect();
    assert!(unread.is_empty(), "nothing reads {unread:?}");
}

#[test]
fn no_sheet_relies_on_a_declaration_that_webkit_ignores() {
    for File { path, text } in sheets() {
        let prefixed = text.matches(" -webkit-user-select:").count();
        assert_eq!(text.matches(" user-select:").count(), prefixed, "{path}: add -webkit-user-select");

        for value in text.lines().filter_map(|line| line.trim().strip_prefix("text-decoration: ")) {
            assert!(!value.contains(' '), "{path}: write `text-decoration: {value}` as separate properties");
        }
    }
}
