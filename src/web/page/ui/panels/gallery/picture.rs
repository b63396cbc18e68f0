//! The gallery's small pictures. They are data, keyed by name, so the code still knows no system.

use yew::{Html, html};

const PICTURES: &str = include_str!("../../../../../../static/gallery-pictures.txt");

fn shapes(name: &str) -> Option<&'static str> {
    PICTURES.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '))
}

/// The picture of a system or topic, or a plain cluster if it has none.
pub fn picture(name: &str) -> Html {
    let shapes = shapes(name).or_else(|| shapes("default")).unwrap_or_default();
    let svg = format!("<svg viewBox=\"0 0 120 72\">{shapes}</svg>");
    html! { <span class="thumbnail" aria-hidden="true">{ Html::from_html_unchecked(svg.into()) }</span> }
}

#[cfg(test)]
mod tests {
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::Subject;

    use super::*;
    use crate::ui::panels::gallery::topic;

    #[wasm_bindgen_test]
    fn every_topic_has_a_picture() {
        let topics = Subject::ALL.map(|subject| topic(subject, &EN).picture);
        for name in topics.into_iter().chain(["default", "cap"]) {
            assert!(shapes(name).is_some_and(|shapes| shapes.starts_with('<')), "{name}");
        }
        assert_eq!(shapes("topic"), None, "a prefix of a name does not match");
    }
}
