//! The addresses of the manual: `?manual=NAME`.

use crate::platform::fragment;

pub const START_PAGE: &str = "using";

pub fn url(name: &str) -> String {
    format!("?manual={name}")
}

/// Returns the URL of the manual page that describes a system's model.
pub fn system_url(system: &str) -> String {
    url(&format!("systems/{system}"))
}

/// Returns the name of the manual page in the current URL, if any.
pub fn requested_page() -> Option<String> {
    // The name becomes part of a path and the file is inserted as HTML, so it must not escape the manual's folder.
    let is_plain = |name: &str| name.chars().all(|char| char.is_ascii_alphanumeric() || "-_/".contains(char));
    fragment::query_parameter("manual").map(|name| if is_plain(&name) { name } else { START_PAGE.to_owned() })
}
