//! The program of `index.html`.

fn main() {
    // `cargo xtask` sets it. It is read here, so that a new commit does not recompile the library.
    if let Some(version) = option_env!("NETSPLIT_VERSION") {
        page::set_version(version);
    }

    if let Some(root) = gloo::utils::document().get_element_by_id("page") {
        page::mount(root).forget();
    }
}
