//! The file formats. Every parser keeps the places of settings, and needs bounded time, memory and stack.

pub mod hcl;
pub mod json;
pub mod properties;
pub mod shell;
pub mod tree;
pub mod yaml;

use text::{Text, text};
use worker_api::import::ImportError;

use crate::setting::Place;

/// Deeper nesting is refused, because the tree is traversed and dropped recursively.
const MAX_DEPTH: usize = 32;

/// A file's text, with lines that end in LF.
pub struct Source {
    pub file: u32,
    pub text: String,
    line_starts: Vec<usize>,
    /// The number of lines before this text, if it is a value in another file.
    lines_before: u32,
}

impl Source {
    /// Decodes UTF-8 or UTF-16. Other bytes, such as those of ISO 8859-1, are replaced. The fence of a Markdown code block
    /// is blanked, and no-break spaces, which come from web pages, become spaces.
    pub fn decode(file: u32, bytes: &[u8]) -> Source {
        let text = worker_api::decode_utf16(bytes).unwrap_or_else(|| String::from_utf8_lossy(bytes).into_owned());
        let text = worker_api::normalize_line_ends(&text).replace('\u{a0}', " ");
        let lines: Vec<_> = text.split('\n').map(|line| if line.starts_with("```") { "" } else { line }).collect();
        let text = lines.join("\n");
        let line_starts = [0].into_iter().chain(text.match_indices('\n').map(|(at, _)| at + 1)).collect();
        Source { file, text, line_starts, lines_before: 0 }
    }

    /// A file that is the value of the key at `place`. One of several lines is taken to start below its key.
    pub fn embedded(place: Place, text: &str) -> Source {
        let lines_before = place.line.saturating_sub(u32::from(!text.contains('\n')));
        Source { lines_before, ..Source::decode(place.file, text.as_bytes()) }
    }

    /// The place of a byte offset.
    fn place(&self, offset: usize) -> Place {
        // Counting characters for every value of a minified file would take quadratic time.
        const MAX_COUNTED_BYTES: usize = 500;
        let line = self.line_starts.partition_point(|start| *start <= offset);
        let start = self.line_starts[line - 1];
        let before = self.text.get(start..offset).filter(|before| before.len() <= MAX_COUNTED_BYTES);
        self.at(line, before.map_or(offset - start, |before| before.chars().count()) + 1)
    }

    pub fn at(&self, line: usize, column: usize) -> Place {
        Place { file: self.file, line: self.lines_before + line as u32, column: column as u32 }
    }
}

/// `reason` is the parser's message, which must not quote the file.
fn syntax_error(place: Place, format: &str, reason: &str) -> ImportError {
    let message = text!("invalid {format}: {reason}", format = Text::verbatim(format), reason = Text::verbatim(reason));
    place.error(message, text!("correct the syntax or, if this is a template, import its output"))
}

fn too_deep(place: Place) -> ImportError {
    place.error(text!("the file is nested too deeply"), text!("at most {max} levels are supported", max = MAX_DEPTH))
}
