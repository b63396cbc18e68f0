//! The HTML that embeds a figure.

use std::fmt::Write as _;

use text::escape_markup;

/// Returns a script tag and a `<netsplit-figure>`. `site` is the site's address, with its final slash.
pub fn element(site: &str, attributes: &[(String, String)]) -> String {
    let mut html = format!("<script src=\"{}embed.js\" async></script>\n<netsplit-figure", escape_markup(site));
    for (name, value) in attributes {
        let _ = if value.is_empty() {
            write!(html, " {name}")
        } else {
            write!(html, " {name}=\"{}\"", escape_markup(value))
        };
    }
    html + "></netsplit-figure>"
}

/// Returns an `<iframe>`, for sites that allow no scripts.
pub fn iframe(site: &str, attributes: &[(String, String)], title: &str, height: u32) -> String {
    let pairs: Vec<String> =
        attributes.iter().map(|(name, value)| format!("{name}={}", percent_encode(value))).collect();
    let address = escape_markup(&format!("{site}figure.html#{}", pairs.join("&")));
    let title = escape_markup(title);
    format!(
        "<iframe src=\"{address}\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" style=\"border:0\"></iframe>"
    )
}

fn percent_encode(text: &str) -> String {
    let mut encoded = String::new();
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-_./".contains(&byte) {
            encoded.push(char::from(byte));
        } else {
            let _ = write!(encoded, "%{byte:02X}");
        }
    }
    encoded
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_caption_stays_text() {
        let attributes = [("scenario", "a/b"), ("caption", "\"<é>\" & +"), ("loop", "")]
            .map(|(name, value)| (name.to_owned(), value.to_owned()));
        assert_eq!(
            element("https://example.org/", &attributes),
            "<script src=\"https://example.org/embed.js\" async></script>\n\
             <netsplit-figure scenario=\"a/b\" caption=\"&quot;&lt;é&gt;&quot; &amp; +\" loop></netsplit-figure>"
        );
        assert!(iframe("https://example.org/", &attributes, "\"A\"", 500).starts_with(
            "<iframe src=\"https://example.org/figure.html#scenario=a/b&amp;caption=%22%3C%C3%A9%3E%22%20%26%20%2B&amp;loop=\" \
             title=\"&quot;A&quot;\""
        ));
    }
}
