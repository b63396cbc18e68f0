//! Speaker notes in a separate window, for the screen that the audience does not see.

use web_sys::Window;

/// Opens the window, or returns it if it is already open.
pub fn open() -> Option<Window> {
    gloo::utils::window().open_with_url_and_target("", "netsplit-notes").ok()?
}

/// Shows the notes of the current and the next stop.
pub fn show(window: &Window, title: &str, now: &str, next: &str) {
    let Some(document) = window.document() else { return };
    document.set_title(title);
    let Some(body) = document.body() else { return };
    let _ = body.set_attribute("style", "font:32px/1.4 system-ui,sans-serif;margin:40px;white-space:pre-line");
    body.set_text_content(None);
    for (text, style) in [(now, "font-weight:600"), (next, "opacity:.6;font-size:24px;margin-top:40px")] {
        if let Ok(line) = document.create_element("p") {
            line.set_text_content(Some(text));
            let _ = line.set_attribute("style", style);
            let _ = body.append_child(&line);
        }
    }
}
