//! A page of the manual, at the address `?manual=NAME`.

use gloo::utils::document;
use web_sys::Element;

use crate::browser::{files, fragment};

/// The manual's first page.
pub const START: &str = "using";

pub fn address(name: &str) -> String {
    format!("?manual={name}")
}

/// The address of the page that says what is modelled of a system.
pub fn system_address(system: &str) -> String {
    address(&format!("systems/{system}"))
}

/// The page that the address asks for, if any.
pub fn requested() -> Option<String> {
    // The name becomes part of a path, and the file is shown as HTML: nothing may lead out of the manual's folder.
    let is_plain = |name: &str| name.chars().all(|char| char.is_ascii_alphanumeric() || "-_/".contains(char));
    fragment::parameter("manual").map(|name| if is_plain(&name) { name } else { START.to_owned() })
}

/// Shows the page in `place`; for an unknown name, the first page.
pub async fn show(place: Element, name: String) {
    let html = match files::text(&format!("manual/{name}.html")).await {
        Some(html) => Some(html),
        None => files::text(&format!("manual/{START}.html")).await,
    };
    place.set_class_name("manual");
    place.set_inner_html(
        html.as_deref().unwrap_or("<p role=\"alert\">The manual could not be loaded. Reload the page.</p>"),
    );
    if let Some(title) = place.query_selector("h1").ok().flatten().and_then(|heading| heading.text_content()) {
        document().set_title(&format!("{title} · Netsplit"));
    }
    // The browser looked for the anchor before the content was there.
    if let Some(heading) = fragment::current().and_then(|id| document().get_element_by_id(&id)) {
        heading.scroll_into_view();
    }
}
