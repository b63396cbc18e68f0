//! HCL 1, which Consul reads. hcl-edit parses HCL 2, so the text is rewritten first.

use std::rc::Rc;

use hcl_edit::Span as _;
use hcl_edit::expr::{Expression, ObjectKey};
use hcl_edit::structure::{Body, Structure};
use worker_api::import::ImportError;

use super::tree::{Node, Value};
use super::{MAX_DEPTH, Source, syntax_error, too_deep};
use crate::detect::{MAX_SETTINGS, too_many_settings};
use crate::setting::Place;

pub fn parse(source: &Source) -> Result<Node, ImportError> {
    let (bytes, breaks) = to_hcl2(source)?;
    let mut text = String::new();
    let mut offsets = Offsets { source, inserted: Vec::new() };
    let mut start = 0;
    for end in breaks.into_iter().chain([bytes.len()]) {
        text += &String::from_utf8_lossy(&bytes[start..end]);
        offsets.inserted.push(text.len());
        text.push('\n');
        start = end;
    }

    let body = hcl_edit::parser::parse_body(&text)
        .map_err(|error| syntax_error(offsets.place(error.location().offset()), "HCL", error.message()))?;
    Ok(from_body(&offsets, source.at(1, 1), &body))
}

/// Maps the offsets of the rewritten text to places in the source.
struct Offsets<'a> {
    source: &'a Source,
    /// The offsets of the inserted line breaks.
    inserted: Vec<usize>,
}

impl Offsets<'_> {
    fn place(&self, offset: usize) -> Place {
        self.source.place(offset - self.inserted.partition_point(|at| *at < offset))
    }
}

/// Removes what only HCL 1 has: quoted names, blocks in objects, and commas or spaces between attributes. Refuses what only HCL 2 has, which
/// are the expressions and templates that its parser would recurse into.
/// Keeps every offset, and also returns those inside braces at which HCL 2 needs a line break.
fn to_hcl2(source: &Source) -> Result<(Vec<u8>, Vec<usize>), ImportError> {
    let mut breaks = Vec::new();
    let (text, mut output) = (source.text.as_str(), source.text.clone().into_bytes());
    let error = |at: usize, reason| syntax_error(source.place(at), "HCL", reason);
    let (mut brackets, mut at, mut names) = (Vec::new(), 0, 0);
    // The last byte of the previous token, or 0 after a complete value.
    let mut previous = b'{';
    // Where the name of the current attribute or block ends, and the depth of the outermost list or object.
    let (mut name_end, mut value_depth) = (0, usize::MAX);
    while let Some(&byte) = text.as_bytes().get(at) {
        let rest = text.get(at..).unwrap_or_default();
        let is_comment = byte == b'#' || rest.starts_with("//") || rest.starts_with("/*");
        let length = match byte {
            b'/' if rest.starts_with("/*") => rest[2..].find("*/").ok_or_else(|| error(at, "unclosed comment"))? + 4,
            _ if is_comment => rest.find('\n').unwrap_or(rest.len()),
            b'"' => string_length(rest).ok_or_else(|| error(at, "unclosed string"))?,
            b'<' => heredoc_length(rest).ok_or_else(|| error(at, "unexpected character"))?,
            b'0'..=b'9' | b'-' if b"=:,[".contains(&previous) => rest[1..]
                .find(|char: char| !char.is_ascii_alphanumeric() && char != '.')
                .map_or(rest.len(), |end| end + 1),
            b'a'..=b'z' | b'A'..=b'Z' | b'_' => rest.find(|char| !is_name_char(char)).unwrap_or(rest.len()),
            b'{' | b'}' | b'[' | b']' | b'=' | b':' | b',' | b' ' | b'\t' | b'\n' => 1,
            _ => return Err(error(at, "unexpected character")),
        };
        let (token, is_in_list) = (&rest[..length], brackets.last() == Some(&b'['));
        let is_value = is_in_list || b"=:".contains(&previous);
        if is_comment || byte.is_ascii_whitespace() {
            // An attribute gets a line of its own.
            let ends_line = !is_in_list && [0, b'{'].contains(&previous);
            output[at..at + length].fill(if ends_line { b'\n' } else { b' ' });
            at += length;
            continue;
        }
        match byte {
            b'{' | b'[' if brackets.len() >= MAX_DEPTH => return Err(too_deep(source.place(at))),
            b'[' if !is_value || previous == 0 => return Err(error(at, "unexpected character")),
            b'=' | b':' if [0, b'=', b':'].contains(&previous) => return Err(error(at, "unexpected character")),
            b'{' | b'[' => {
                if is_value {
                    value_depth = value_depth.min(brackets.len());
                } else if value_depth < brackets.len() && previous == b'a' && name_end < at {
                    output[name_end..at].fill(b' ');
                    output[name_end] = b'=';
                }
                brackets.push(byte);
                breaks.extend((byte == b'{').then_some(at + 1));
            }
            b'}' | b']' => {
                brackets.pop();
                breaks.extend((byte == b'}').then_some(at));
                if value_depth == brackets.len() {
                    value_depth = usize::MAX;
                }
            }
            b',' if !is_in_list => output[at] = b'\n',
            b'<' => {
                output[at..at + length].fill(b' ');
                output[at..at + 2].fill(b'"');
            }
            b'"' if !is_value && is_identifier(&token[1..length - 1]) => {
                output[at] = b' ';
                output[at + length - 1] = b' ';
            }
            b'"' => {
                // HCL 1 has no templates, and allows quotes and unknown escapes inside of `${}`.
                for inner in &mut output[at + 1..at + length - 1] {
                    *inner = if b"{\"\\".contains(inner) { b'<' } else { *inner };
                }
            }
            _ => {}
        }
        names += usize::from(previous == b'a' && b"={".contains(&byte));
        if names > MAX_SETTINGS {
            return Err(too_many_settings(source.place(at)));
        }
        if previous != b'a' {
            name_end = at + length;
        }
        previous = match byte {
            b',' if !is_in_list => b'{',
            b'{' | b'[' | b'=' | b':' | b',' => byte,
            b'}' | b']' => 0,
            _ if is_value => 0,
            _ => b'a',
        };
        at += length;
    }
    Ok((output, breaks))
}

fn is_name_char(char: char) -> bool {
    char.is_ascii_alphanumeric() || char == '_' || char == '-'
}

fn is_identifier(text: &str) -> bool {
    text.starts_with(|char: char| char.is_ascii_alphabetic()) && text.chars().all(is_name_char)
}

/// The length of the string at the start of `text`, with its quotes.
fn string_length(text: &str) -> Option<usize> {
    let (bytes, mut at, mut braces) = (text.as_bytes(), 1, 0_usize);
    loop {
        match *bytes.get(at)? {
            b'\n' => return None,
            b'\\' => at += 1,
            b'{' if braces > 0 || bytes[at - 1] == b'$' => braces += 1,
            b'}' => braces = braces.saturating_sub(1),
            b'"' if braces == 0 => return Some(at + 1),
            _ => {}
        }
        at += 1;
    }
}

/// The length of the heredoc at the start of `text`, up to the end of its closing delimiter.
fn heredoc_length(text: &str) -> Option<usize> {
    let mut lines = text.split('\n');
    let first = lines.next()?;
    let delimiter =
        Some(first.strip_prefix("<<")?.trim_start_matches('-').trim()).filter(|name| is_identifier(name))?;
    let mut length = first.len();
    lines.find_map(|line| {
        length += 1 + line.len();
        (line.trim() == delimiter).then_some(length)
    })
}

fn from_body(source: &Offsets, place: Place, body: &Body) -> Node {
    let entry = |structure: &Structure| {
        let place = structure.span().map_or(place, |span| source.place(span.start));
        match structure {
            Structure::Attribute(attribute) => {
                (Rc::from(attribute.key.as_str()), from_expression(source, place, &attribute.value))
            }
            Structure::Block(block) => (Rc::from(block.ident.as_str()), from_body(source, place, &block.body)),
        }
    };
    Node { place, value: Value::Map(body.iter().map(entry).collect()) }
}

fn from_expression(source: &Offsets, place: Place, expression: &Expression) -> Node {
    let value = match expression {
        Expression::Array(items) => {
            Value::List(items.iter().map(|item| from_expression(source, place, item)).collect())
        }
        Expression::Object(entries) => {
            let entries = entries.iter().map(|(key, value)| {
                let place = key.span().map_or(place, |span| source.place(span.start));
                let name = match key {
                    ObjectKey::Ident(name) => name.as_str(),
                    ObjectKey::Expression(name) => name.as_str().unwrap_or_default(),
                };
                (Rc::from(name), from_expression(source, place, value.expr()))
            });
            Value::Map(entries.collect())
        }
        Expression::String(text) => Value::Scalar(text.as_str().into()),
        Expression::Variable(name) => Value::Scalar(name.as_str().into()),
        Expression::Bool(value) => Value::Scalar(value.value().to_string().into()),
        Expression::Number(value) => Value::Scalar(value.value().to_string().into()),
        _ => Value::Scalar("".into()),
    };
    Node { place, value }
}
