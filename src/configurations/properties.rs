//! The syntax of `java.util.Properties`, without Unicode and control-character escapes.

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Property {
    /// The line on which it starts, counted from 1.
    pub line: u32,
    pub key: String,
    pub value: String,
}

/// Returns the properties in file order, including repeated keys. Lines may end in LF, CRLF or CR.
pub fn parse(text: &str) -> Vec<Property> {
    let text = worker_api::normalize_line_ends(text);
    let mut lines = text.split('\n').map(str::trim_start).zip(1..);
    let mut properties = Vec::new();
    while let Some((first, line)) = lines.next() {
        if first.is_empty() || first.starts_with(['#', '!']) {
            continue;
        }
        let mut joined = first.to_owned();
        while ends_in_continuation(&joined) {
            joined.pop();
            joined.extend(lines.next().map(|(next, _)| next));
        }
        // A bare word is more likely to be prose than a key with an empty value.
        let Some(end) = joined.find(|char: char| char == '=' || char == ':' || char.is_whitespace()) else { continue };
        let value = joined[end..].trim_start().trim_start_matches(['=', ':']).trim();
        properties.push(Property { line, key: joined[..end].to_owned(), value: unescape(value) });
    }
    properties
}

fn ends_in_continuation(line: &str) -> bool {
    (line.len() - line.trim_end_matches('\\').len()) % 2 == 1
}

/// `Properties.store` writes `zk1\:2888`. Other backslashes are kept, so that a Windows path stays recognisable.
fn unescape(value: &str) -> String {
    let parts = value.split(r"\\").map(|part| part.replace(r"\:", ":").replace(r"\=", "=").replace(r"\ ", " "));
    parts.collect::<Vec<_>>().join(r"\")
}
