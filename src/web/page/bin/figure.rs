//! The program of `figure.html`, `share.html` and `learn.html`.

fn main() {
    if let Ok(Some(root)) = gloo::utils::document().query_selector("#figure, #share, #learn") {
        page::mount_figure(root).forget();
    }
}
