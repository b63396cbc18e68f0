//! The pages of the site, each composed of the layers below.

mod export;
mod figure;
mod learn;
mod main_page;
mod manual;
mod side_by_side;

use web_sys::Element;

use self::main_page::{App, AppProps};
use self::side_by_side::SideBySideApp;
use crate::platform::mounted::Mounted;
use crate::platform::task::Task;
use crate::platform::{self, fragment, theme};
use crate::runtime::workers::pool;

/// Mounts the manual, the side-by-side page or the main page, depending on the URL. The static picture from index.html
/// stays until the first frame arrives.
pub fn mount(root: Element) -> Mounted {
    theme::set_projector(false);
    let mounted = if let Some(name) = platform::manual::requested_page() {
        root.set_inner_html("");
        let task = Task::spawn(manual::show(root, name));
        Mounted::new(move || drop(task))
    } else if fragment::side_by_side().is_some() {
        Mounted::render::<SideBySideApp>(root, ())
    } else {
        let first_picture =
            gloo::utils::document().get_element_by_id("first-picture").map(|picture| picture.outer_html());
        Mounted::render::<App>(root, AppProps { first_picture: first_picture.unwrap_or_default().into() })
    };
    mounted.then(pool::clear)
}

/// Mounts the export dialog if `root` has the id `share`, the course if it has the id `learn`, and otherwise a figure.
pub fn mount_figure(root: Element) -> Mounted {
    theme::set_projector(false);
    let mounted = match root.id().as_str() {
        "share" => export::mount(root),
        "learn" => learn::mount(root),
        _ => figure::embed::mount(root),
    };
    mounted.then(pool::clear)
}
