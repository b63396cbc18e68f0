//! A page of the manual, at the address `?manual=NAME`.

use gloo::utils::document;
use web_sys::Element;

use crate::platform::fragment;
use crate::platform::manual::{START_PAGE, locate};
use crate::runtime::site_files;

/// Loads a page into `root`. An unknown name shows the start page.
pub async fn show(root: Element, name: String) {
    let section = fragment::current().unwrap_or_default();
    let (name, section) = locate(&name, &section);

    let html = match site_files::load_text(&format!("manual/{name}.html")).await {
        Some(html) => Some(html),
        None => site_files::load_text(&format!("manual/{START_PAGE}.html")).await,
    };
    root.set_class_name("manual");
    root.set_inner_html(
        html.as_deref().unwrap_or("<p role=\"alert\">The manual could not be loaded. Reload the page.</p>"),
    );
    if let Some(title) = root.query_selector("h1").ok().flatten().and_then(|heading| heading.text_content()) {
        document().set_title(&format!("{title} · Netsplit"));
    }

    // The browser looked for the anchor before the content was there.
    if let Some(heading) = document().get_element_by_id(section) {
        heading.scroll_into_view();
    }
}
