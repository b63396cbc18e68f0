//! Templates: text with placeholders, which are either all names (`{node}`) or all positions (`{0}`).

use std::cell::LazyCell;

pub(crate) enum Segment<'t> {
    Literal(&'t str),
    Placeholder(&'t str),
}

pub(crate) fn segments(template: &str) -> impl Iterator<Item = Segment<'_>> {
    let mut rest = template;
    std::iter::from_fn(move || {
        let is_name =
            |name: &str| !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
        let placeholder = rest.strip_prefix('{').and_then(|inner| inner.split_once('}'));
        if let Some((name, after)) = placeholder.filter(|(name, _)| is_name(name)) {
            rest = after;
            return Some(Segment::Placeholder(name));
        }
        let first = rest.chars().next()?.len_utf8();
        let (literal, after) = rest.split_at(rest[first..].find('{').map_or(rest.len(), |at| first + at));
        rest = after;
        Some(Segment::Literal(literal))
    })
}

/// The distinct placeholders of a template, in the order of their first occurrence.
pub fn placeholders(template: &str) -> Vec<&str> {
    let mut names = Vec::new();
    for segment in segments(template) {
        if let Segment::Placeholder(name) = segment
            && !names.contains(&name)
        {
            names.push(name);
        }
    }
    names
}

/// Returns the literal segments between the placeholders.
pub fn literals(template: &str) -> impl Iterator<Item = &str> {
    segments(template).filter_map(|segment| if let Segment::Literal(text) = segment { Some(text) } else { None })
}

/// Fills `translation`, which is `template` or a translation of it. Named arguments are in [`placeholders`] order.
pub(crate) fn fill(translation: &str, template: &str, args: &[impl AsRef<str>]) -> String {
    let names = LazyCell::new(|| placeholders(template));
    let mut text = String::with_capacity(translation.len() + 16);
    for segment in segments(translation) {
        match segment {
            Segment::Literal(literal) => append(&mut text, literal),
            Segment::Placeholder(name) => {
                let index = name.parse().ok().or_else(|| names.iter().position(|known| *known == name));
                append(&mut text, index.and_then(|index| args.get(index)).map_or("?", AsRef::as_ref));
            }
        }
    }
    text
}

/// Chinese templates put spaces around placeholders, for Latin names. This drops such a space where it would end up between
/// two Chinese characters or next to full-width punctuation.
fn append(text: &mut String, segment: &str) {
    if text.is_ascii() && segment.is_ascii() {
        return text.push_str(segment);
    }
    let is_wide = |char: char| ('\u{3000}'..='\u{ffef}').contains(&char);
    let is_punctuation = |char: char| "，。：；、（）？！".contains(char);
    let (before, after) = (text.trim_end_matches(' '), segment.trim_start_matches(' '));
    if before.ends_with(is_wide) && after.starts_with(is_wide)
        || before.ends_with(is_punctuation)
        || after.starts_with(is_punctuation)
    {
        text.truncate(before.len());
        text.push_str(after);
    } else {
        text.push_str(segment);
    }
}
