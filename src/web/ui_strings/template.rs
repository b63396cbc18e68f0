//! Strings with placeholders. The compiler checks that each placeholder gets a value.

use std::fmt::Display;

/// A string with exactly `N` placeholders, each written `{}`.
#[derive(Clone, Copy)]
pub struct Template<const N: usize>(&'static str);

impl<const N: usize> Template<N> {
    /// Panics unless `text` has `N` placeholders. In a string table, that is a compile error.
    pub const fn new(text: &'static str) -> Self {
        assert!(count_placeholders(text) == N, "wrong number of placeholders");
        Template(text)
    }
}

const fn count_placeholders(text: &str) -> usize {
    let mut count = 0;
    let mut rest = text.as_bytes();
    while let [first, tail @ ..] = rest {
        if matches!((first, tail), (b'{', [b'}', ..])) {
            count += 1;
        }
        rest = tail;
    }
    count
}

/// Replaces each `{}` in `template` by the next value, and a later `{s}` by a plural "s" unless that value is 1.
#[inline]
pub fn fill<const N: usize>(template: Template<N>, values: &[&dyn Display; N]) -> String {
    substitute(template.0, values)
}

/// Not generic, so that the page has one copy of it.
fn substitute(template: &str, values: &[&dyn Display]) -> String {
    let mut parts = template.split("{}");
    let mut text = parts.next().unwrap_or_default().to_string();
    for (part, value) in parts.zip(values) {
        let value = value.to_string();
        push(&mut text, &value);
        push(&mut text, &part.replace("{s}", if value == "1" { "" } else { "s" }));
    }
    text
}

/// Appends `next`. A Chinese template has spaces around its values, which are dropped if the value is Chinese too.
fn push(text: &mut String, next: &str) {
    let is_wide = |char: char| char >= '\u{3000}';
    if text.trim_end().ends_with(is_wide) && next.trim_start().starts_with(is_wide) {
        text.truncate(text.trim_end().len());
        text.push_str(next.trim_start());
    } else {
        text.push_str(next);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn templates_are_filled_in_order() {
        assert_eq!(fill(Template::new("{} of {}"), &[&2, &"5"]), "2 of 5");
        assert_eq!(fill(Template::new("plain"), &[]), "plain");
        assert_eq!(fill(Template::new("等待 {} 和 {}"), &[&"多数派", &"n1"]), "等待多数派和 n1");
        assert_eq!(fill(Template::new("{} node{s}, {} link{s}"), &[&1, &2]), "1 node, 2 links");
    }

    #[test]
    #[should_panic(expected = "wrong number of placeholders")]
    fn a_template_with_a_missing_placeholder_is_rejected() {
        Template::<2>::new("{} node{s}");
    }
}
