//! A page of the manual, at the address `?manual=NAME`.

use gloo::utils::document;
use web_sys::Element;

use crate::browser::{files, fragment};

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

/// Loads a page into `root`. An unknown name shows the start page.
pub async fn show(root: Element, name: String) {
    let html = match files::load_text(&format!("manual/{name}.html")).await {
        Some(html) => Some(html),
        None => files::load_text(&format!("manual/{START_PAGE}.html")).await,
    };
    root.set_class_name("manual");
    root.set_inner_html(
        html.as_deref().unwrap_or("<p role=\"alert\">The manual could not be loaded. Reload the page.</p>"),
    );
    if let Some(title) = root.query_selector("h1").ok().flatten().and_then(|heading| heading.text_content()) {
        document().set_title(&format!("{title} · Netsplit"));
    }
    // The browser looked for the anchor before the content was there.
    if let Some(heading) = fragment::current().and_then(|id| document().get_element_by_id(&id)) {
        heading.scroll_into_view();
    }
}
