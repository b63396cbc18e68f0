//! Converts Clojure's printed syntax to the EDN that `clojure_reader` accepts.

use std::borrow::Cow;

/// Rewrites syntax that Clojure prints but `clojure_reader` rejects: `\b`, `\f` and `\u0041` in strings, integers with the
/// suffix N or M, and `##NaN` and `##Inf`, which become keywords.
pub(super) fn normalize_clojure(text: &str) -> Cow<'_, str> {
    let is_unsupported = |pair: &[u8]| match pair {
        [b'\\', next] => !matches!(next, b't' | b'r' | b'n' | b'\\' | b'"'),
        [digit, b'N' | b'M'] => digit.is_ascii_digit(),
        [b'#', next] => *next == b'#',
        _ => false,
    };
    if !text.as_bytes().windows(2).any(is_unsupported) {
        return Cow::Borrowed(text);
    }
    let mut normalized = String::with_capacity(text.len());
    let mut chars = text.chars().peekable();
    let (mut in_string, mut in_comment, mut in_number) = (false, false, false);
    while let Some(char) = chars.next() {
        let next = chars.peek().copied();
        match char {
            '\n' => in_comment = false,
            _ if in_comment => (),
            '\\' if in_string => {
                let escaped = chars.next().unwrap_or('\\');
                match escaped {
                    'b' => normalized.push('\u{8}'),
                    'f' => normalized.push('\u{c}'),
                    'u' => {
                        let digits: String = chars.clone().take(4).collect();
                        let read = u32::from_str_radix(&digits, 16).ok().and_then(char::from_u32);
                        match read {
                            // Quotes and backslashes must stay escaped.
                            Some(quote @ ('"' | '\\')) => normalized.extend(['\\', quote]),
                            Some(read) => normalized.push(read),
                            None => normalized.push('\u{fffd}'),
                        }
                        if digits.len() == 4 && digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
                            chars.nth(3);
                        }
                    }
                    other => normalized.extend(['\\', other]),
                }
                continue;
            }
            '\\' => {
                normalized.push(char);
                normalized.extend(chars.next());
                continue;
            }
            '#' if !in_string && next == Some('#') => {
                normalized.push_str(" :");
                chars.next();
                continue;
            }
            '"' => in_string = !in_string,
            ';' if !in_string => in_comment = true,
            'N' | 'M' if in_number && !next.is_some_and(char::is_alphanumeric) => {
                normalized.push(' ');
                in_number = false;
                continue;
            }
            _ => (),
        }
        let inside_word =
            normalized.ends_with(|last: char| last.is_alphanumeric() || matches!(last, ':' | '_' | '.' | '/'));
        in_number = !in_string && !in_comment && char.is_ascii_digit() && (in_number || !inside_word);
        normalized.push(char);
    }
    Cow::Owned(normalized)
}

#[cfg(test)]
mod tests {
    use super::normalize_clojure;

    #[test]
    fn only_numbers_lose_their_suffix() {
        for same in [":x1N ", "a1N ", "\"1N\"", "; 1N", "\\N "] {
            assert_eq!(normalize_clojure(same), same);
        }
        assert_eq!(normalize_clojure("[1N -22M]"), "[1  -22 ]");
    }
}
