//! Renders the Markdown pages of `docs` to the HTML fragments that the page shows as its manual.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd, html};

const DOCS: &str = "../../../docs";
/// The folder of `docs` that the `course` crate compiles.
const COURSE: &str = "course";

/// The navigation above every page.
const GUIDE: [(&str, &str); 9] = [
    ("README", "Contents"),
    ("guide/tutorial", "Tutorial"),
    ("guide/using", "The page"),
    ("tasks/assess", "Assess"),
    ("tasks/test", "Test"),
    ("systems/README", "Systems"),
    ("reference/scripts", "Scripts"),
    ("reference/cli", "Command line"),
    ("reference/glossary", "Glossary"),
];

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed={DOCS}");
    let mut names = Vec::new();
    list_pages("", &mut names)?;
    names.sort();
    let mut table = String::from("&[");
    for name in names {
        let markdown = fs::read_to_string(Path::new(DOCS).join(format!("{name}.md")))?;
        write!(table, "({name:?}, {:?}),", render(&name, &markdown)).expect("writing to a string cannot fail");
    }
    table.push(']');
    fs::write(PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it")).join("manual.rs"), table)
}

/// Appends the pages below `docs/<folder>`, as paths without `.md`. `folder` is empty or ends with a slash.
fn list_pages(folder: &str, names: &mut Vec<String>) -> io::Result<()> {
    for entry in fs::read_dir(Path::new(DOCS).join(folder))? {
        let entry = entry?;
        let name = format!("{folder}{}", entry.file_name().to_string_lossy());
        if name == COURSE {
            continue;
        }
        if entry.path().is_dir() {
            list_pages(&format!("{name}/"), names)?;
        } else if let Some(page) = name.strip_suffix(".md") {
            names.push(page.to_owned());
        }
    }
    Ok(())
}

fn render(name: &str, markdown: &str) -> String {
    let mut events: Vec<Event> = Parser::new_ext(markdown, Options::ENABLE_TABLES).collect();
    for index in 0..events.len() {
        let (event, following) = events[index..].split_first_mut().expect("the index is in range");
        match event {
            Event::Start(Tag::Heading { id, .. }) => *id = Some(heading_id(following).into()),
            // index.html copies `docs/pictures` into the site.
            Event::Start(Tag::Image { dest_url, .. }) => {
                *dest_url = resolve(name, dest_url).expect("pictures are in docs").into();
            }
            Event::Start(Tag::Link { dest_url, .. }) if !dest_url.contains("://") => {
                // The site has no other files of the repository, so a link to one becomes plain text.
                match page_address(name, dest_url) {
                    Some(address) => *dest_url = address.into(),
                    None => *event = Event::InlineHtml("<a>".into()),
                }
            }
            _ => {}
        }
    }

    let mut body = String::new();
    html::push_html(&mut body, events.into_iter());
    let guide = GUIDE.map(|(name, title)| format!("<a href=\"?manual={name}\">{title}</a>")).concat();
    format!("<nav>{guide}</nav><main>{body}</main>")
}

/// The id that GitHub gives the heading whose content starts `events`, so that a link works in both places.
fn heading_id(events: &[Event]) -> String {
    let mut title = String::new();
    for event in events {
        match event {
            Event::Text(text) | Event::Code(text) => title.push_str(text),
            Event::End(TagEnd::Heading(_)) => break,
            _ => {}
        }
    }

    title.retain(|char| char.is_alphanumeric() || " -_".contains(char));
    title.to_lowercase().replace(' ', "-")
}

/// The address in the site for a relative link from page `from` into the manual; `None` for any other link.
fn page_address(from: &str, link: &str) -> Option<String> {
    if link.starts_with('#') {
        return Some(format!("?manual={from}{link}"));
    }
    let (target, fragment) = link.split_once(".md")?;
    Some(format!("?manual={}{fragment}", resolve(from, target)?))
}

/// The path in `docs` of a target that is relative to page `from`; `None` if it is outside.
fn resolve(from: &str, target: &str) -> Option<String> {
    let mut path: Vec<&str> = from.split('/').collect();
    path.pop();
    for part in target.split('/') {
        if part == ".." {
            path.pop()?;
        } else {
            path.push(part);
        }
    }
    Some(path.join("/"))
}
