//! The syntax of `java.util.Properties`.

use std::fmt::Write as _;

use java_properties::{LineContent, PropertiesIter};
use worker_api::import::ImportError;

use super::{Source, syntax_error};
use crate::detect::{MAX_SETTINGS, too_many_settings};
use crate::setting::Setting;

/// Returns the properties in file order, including repeated keys. Lines that are more likely to be prose are left out.
pub fn parse(source: &Source) -> Result<Vec<Setting>, ImportError> {
    let (escaped, lines) = (escape(&source.text), source.text.split('\n').collect::<Vec<_>>());
    let mut settings = Vec::new();
    for line in PropertiesIter::new(escaped.as_bytes()) {
        let line = line.map_err(|error| {
            syntax_error(source.at(error.line_number().unwrap_or(1), 1), "properties", "malformed escape")
        })?;
        let LineContent::KVPair(key, value) = line.content() else { continue };
        let written = lines.get(line.line_number() - 1).copied().unwrap_or_default();
        let after_key = written.trim_start().strip_prefix(key.as_str()).unwrap_or("=");
        if after_key.trim_start().starts_with(['=', ':']) || value.split_whitespace().count() == 1 {
            let column = written.len() - written.trim_start().len() + 1;
            settings.push(Setting::new(source.at(line.line_number(), column), key, value));
        }
        if settings.len() > MAX_SETTINGS {
            return Err(too_many_settings(source.at(0, 0)));
        }
    }
    Ok(settings)
}

/// Writes the text in ASCII, and doubles the backslashes that escape no punctuation, so that a Windows path stays
/// recognisable.
fn escape(text: &str) -> String {
    let (mut escaped, mut chars) = (String::new(), text.chars().peekable());
    while let Some(char) = chars.next() {
        match char {
            '\\' => escaped.extend(['\\', chars.next_if(|next| "\\:= #!\n".contains(*next)).unwrap_or('\\')]),
            _ if char.is_ascii() => escaped.push(char),
            _ => {
                let _infallible = write!(escaped, "\\u{:04x}", u32::from(char).min(0xfffd));
            }
        }
    }
    escaped + "\n\n"
}
