//! Templates: text with placeholders, which are either all names (`{node}`) or all positions (`{0}`).

pub(crate) enum Piece<'t> {
    Literal(&'t str),
    Placeholder(&'t str),
}

pub(crate) fn pieces(template: &str) -> impl Iterator<Item = Piece<'_>> {
    let mut rest = template;
    std::iter::from_fn(move || {
        let is_name = |name: &str| !name.is_empty() && name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_');
        let placeholder = rest.strip_prefix('{').and_then(|inner| inner.split_once('}'));
        if let Some((name, after)) = placeholder.filter(|(name, _)| is_name(name)) {
            rest = after;
            return Some(Piece::Placeholder(name));
        }
        let first = rest.chars().next()?.len_utf8();
        let (literal, after) = rest.split_at(rest[first..].find('{').map_or(rest.len(), |at| first + at));
        rest = after;
        Some(Piece::Literal(literal))
    })
}

/// The distinct placeholders of a template, in the order of their first occurrence.
pub fn placeholders(template: &str) -> Vec<&str> {
    let mut names = Vec::new();
    for piece in pieces(template) {
        if let Piece::Placeholder(name) = piece
            && !names.contains(&name)
        {
            names.push(name);
        }
    }
    names
}

/// The template without its placeholders.
pub fn literals(template: &str) -> impl Iterator<Item = &str> {
    pieces(template).filter_map(|piece| if let Piece::Literal(text) = piece { Some(text) } else { None })
}

/// Fills `wording`, which is `template` or a translation of it. Named arguments are in the order of [`placeholders`].
pub(crate) fn fill(wording: &str, template: &str, args: &[impl AsRef<str>]) -> String {
    let names = placeholders(template);
    let mut text = String::with_capacity(wording.len() + 16);
    for piece in pieces(wording) {
        match piece {
            Piece::Literal(literal) => append(&mut text, literal),
            Piece::Placeholder(name) => {
                let index = name.parse().ok().or_else(|| names.iter().position(|known| *known == name));
                append(&mut text, index.and_then(|index| args.get(index)).map_or("?", AsRef::as_ref));
            }
        }
    }
    text
}

/// Chinese templates put spaces around placeholders, for Latin names. This drops such a space where it would end up between
/// two Chinese characters or next to full-width punctuation.
fn append(text: &mut String, piece: &str) {
    let is_wide = |char: char| ('\u{3000}'..='\u{ffef}').contains(&char);
    let is_punctuation = |char: char| "，。：；、（）？！".contains(char);
    let (before, after) = (text.trim_end_matches(' '), piece.trim_start_matches(' '));
    if before.ends_with(is_wide) && after.starts_with(is_wide)
        || before.ends_with(is_punctuation)
        || after.starts_with(is_punctuation)
    {
        text.truncate(before.len());
        text.push_str(after);
    } else {
        text.push_str(piece);
    }
}
