//! The program of `index.html`.

fn main() {
    if let Some(root) = gloo::utils::document().get_element_by_id("page") {
        page::mount(root).forget();
    }
}
