//! Escapes text for HTML and XML.

/// Escapes text for element content or a double-quoted attribute. Control characters other than tabs and line breaks
/// become spaces, because XML cannot represent them.
pub fn escape_markup(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\t' | '\n' | '\r' => escaped.push(character),
            _ if character.is_control() => escaped.push(' '),
            _ => escaped.push(character),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_becomes_text_and_lines_are_kept() {
        assert_eq!(escape_markup("<a b=\"é\">&amp;\n\t\0"), "&lt;a b=&quot;é&quot;&gt;&amp;amp;\n\t ");
    }
}
