//! The syntax of `java.util.Properties`.

use jprop::{Element, ParserPosition, PropertyHandler};
use worker_api::import::ImportError;

use super::{Source, syntax_error};
use crate::detect::{MAX_SETTINGS, too_many_settings};
use crate::setting::Setting;

/// Returns the properties in file order, including repeated keys. Lines that are more likely to be prose are left out.
pub fn parse(source: &Source) -> Result<Vec<Setting>, ImportError> {
    let lines = source.text.split('\n').collect();
    let mut reader = Reader { source, lines, next_line: 0, settings: Vec::new() };
    jprop::parse_str(normalize(&source.text), &mut reader)
        .map_err(|_| syntax_error(source.at(reader.next_line + 1, 1), "properties", "malformed escape"))?;

    if reader.settings.len() > MAX_SETTINGS {
        return Err(too_many_settings(source.at(0, 0)));
    }
    Ok(reader.settings)
}

struct Reader<'a> {
    source: &'a Source,
    lines: Vec<&'a str>,
    /// The index of the line on which the next element starts.
    next_line: usize,
    settings: Vec<Setting>,
}

impl PropertyHandler for Reader<'_> {
    fn handle(&mut self, end: &ParserPosition, element: Element) -> bool {
        let line = self.next_line;
        self.next_line = if element == Element::BlankLine { line + 1 } else { end.line as usize + 1 };
        let Element::Value(key, value) = element else { return true };

        let written = self.lines.get(line).copied().unwrap_or_default();
        let after_key = written.trim_start().strip_prefix(key.as_str()).unwrap_or("=");
        if after_key.trim_start().starts_with(['=', ':']) || value.split_whitespace().count() == 1 {
            let column = written.len() - written.trim_start().len() + 1;
            self.settings.push(Setting::new(self.source.at(line + 1, column), &key, &value));
        }
        self.settings.len() <= MAX_SETTINGS
    }
}

/// Removes indentation, since jprop skips only spaces. Doubles the backslashes that escape no punctuation, so that a
/// Windows path stays recognisable.
fn normalize(text: &str) -> String {
    let lines = text.split_inclusive('\n').map(|line| line.trim_start_matches([' ', '\t', '\x0c']));
    let mut chars = lines.flat_map(str::chars).peekable();

    let mut normalized = String::new();
    while let Some(char) = chars.next() {
        normalized.push(char);
        if char == '\\' {
            normalized.push(chars.next_if(|next| "\\:= #!\n".contains(*next)).unwrap_or('\\'));
        }
    }
    normalized
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_property_is_placed_where_it_starts() {
        let text = "# note \\\n\n\ta = 1\r\nb=2,\\\n  3\n\t\n\t#c=4\ndir: C:\\users\\数据\nend=\\";
        let settings = parse(&Source::decode(0, text.as_bytes())).expect("valid properties");

        let found: Vec<_> = settings.iter().map(|it| (it.place.line, it.place.column, &*it.name, &*it.value)).collect();
        assert_eq!(
            found,
            [(3, 2, "a", "1"), (4, 1, "b", "2,3"), (8, 1, "dir", "C:\\users\\数据"), (9, 1, "end", "\\")]
        );
    }
}
