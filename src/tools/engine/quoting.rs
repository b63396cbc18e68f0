//! Quoted values in client commands: `c1 put x "hello world"`.
//!
//! Systems split their input at whitespace and store values as single words. The engine therefore replaces whitespace
//! inside quotes by a placeholder before a system parses the input, and restores it for display.

const PLACEHOLDER: char = '␣';

/// Turns each quoted value into one word without quotes.
///
/// A value opens with a quote at the start of a word and closes with a quote at the end of a word. Other quotes, and an
/// empty pair, are ordinary characters, so JSON needs no escaping.
pub fn unquote(input: &str) -> String {
    let mut words = Vec::new();
    let mut rest = input.trim_start();
    while !rest.is_empty() {
        let (word, after) = split_quoted(rest).or_else(|| rest.split_once(char::is_whitespace)).unwrap_or((rest, ""));
        words.push(word.replace(char::is_whitespace, PLACEHOLDER.encode_utf8(&mut [0; 4])));
        rest = after.trim_start();
    }
    words.join(" ")
}

/// Splits off the quoted value that `input` starts with, if any.
fn split_quoted(input: &str) -> Option<(&str, &str)> {
    let inner = input.strip_prefix('"')?;
    let mut splits = inner.match_indices('"').map(|(at, _)| (&inner[..at], &inner[at + 1..]));
    let closed = splits.find(|(_, after)| after.chars().next().is_none_or(char::is_whitespace));
    closed.filter(|(value, _)| !value.is_empty())
}

/// Restores the spaces in a line for display, and quotes the words that have them.
pub fn requote(line: String) -> String {
    if !line.contains(PLACEHOLDER) {
        return line;
    }
    let quote = |word: &str| {
        if word.contains(PLACEHOLDER) { format!("\"{}\"", word.replace(PLACEHOLDER, " ")) } else { word.to_owned() }
    };
    line.split(' ').map(quote).collect::<Vec<_>>().join(" ")
}

/// Whether two answers are equal apart from quoting and the width of spaces.
pub fn is_same_result(one: &str, other: &str) -> bool {
    let (one, other) = (unquote(one), unquote(other));
    let words = |result| str::split(result, [' ', PLACEHOLDER]).filter(|word| !word.is_empty());
    words(&one).eq(words(&other))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quoted_value_becomes_one_word() {
        for (input, expected) in [
            (r#"put x "hello  world""#, "put x hello␣␣world"),
            (r#"cas "a b" "1" "{"k": 2}""#, r#"cas a␣b 1 {"k":␣2}"#),
            (r#"put x {"k":2}"#, r#"put x {"k":2}"#),
            (r#"put "x 1"#, r#"put "x 1"#),
            (r#"put x """#, r#"put x """#),
        ] {
            assert_eq!(unquote(input), expected);
            assert_eq!(unquote(&requote(expected.to_owned())), expected);
        }
    }
}
