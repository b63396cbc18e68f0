//! The addresses of the manual: `?manual=NAME`.

use crate::platform::fragment;

pub const START_PAGE: &str = "guide/using";

/// Lines of `OLD NEW`, where each is `PAGE` or `PAGE#SECTION`.
const MOVED: &str = include_str!("../../../../docs/moved.txt");

pub fn url(name: &str) -> String {
    format!("?manual={name}")
}

/// Returns the URL of the manual page that describes a system's model.
pub fn system_url(system: &str) -> String {
    url(&format!("systems/{system}"))
}

/// Returns the current page and section for those of any release. An empty section is the top of the page.
pub fn locate<'a>(page: &'a str, section: &'a str) -> (&'a str, &'a str) {
    let moved = |old: &str| MOVED.lines().find_map(|line| line.strip_prefix(old)?.strip_prefix(' '));
    if let Some(address) = moved(&format!("{page}#{section}")) {
        return address.split_once('#').unwrap_or((address, ""));
    }

    let address = moved(page).unwrap_or(page);
    address.split_once('#').unwrap_or((address, section))
}

/// Returns the name of the manual page in the current URL, if any.
pub fn requested_page() -> Option<String> {
    // The name becomes part of a path and the file is inserted as HTML, so it must not escape the manual's folder.
    let is_plain =
        |name: &str| !name.is_empty() && name.chars().all(|char| char.is_ascii_alphanumeric() || "-_/".contains(char));
    fragment::query_parameter("manual").map(|name| if is_plain(&name) { name } else { START_PAGE.to_owned() })
}
