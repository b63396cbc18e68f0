//! Decodes the bytes of a file into text.

use std::borrow::Cow;
use std::io::Read;

use flate2::read::MultiGzDecoder;
use text::{Diagnostic, Text, text};
use worker_api::{decode_utf16, normalize_line_ends};

/// The parsed history takes many times as much memory, and wasm has less of it.
const MAX_DECOMPRESSED_BYTES: u64 = if usize::BITS < 64 { 1 << 27 } else { 1 << 30 };

/// Decodes UTF-8, or UTF-16 with a byte order mark, either of which may be gzipped. Lines end in LF afterwards.
///
/// # Errors
/// The first line that is not UTF-8, or why the file cannot be decompressed.
pub fn decode(bytes: Vec<u8>) -> Result<String, Diagnostic> {
    let bytes = if bytes.starts_with(&[0x1f, 0x8b]) { decompress(&bytes)? } else { bytes };
    if let Some(text) = decode_utf16(&bytes) {
        return Ok(normalized(text.into()).into_owned());
    }
    String::from_utf8(bytes).map(|text| normalized(text.into()).into_owned()).map_err(|error| {
        let valid = String::from_utf8_lossy(&error.as_bytes()[..error.utf8_error().valid_up_to()]);
        let line = 1 + normalized(valid).matches('\n').count() as u32;
        let hint = text!("the file must be UTF-8 or UTF-16 text, optionally compressed with gzip");
        Diagnostic { line, column: 1, message: text!("invalid UTF-8"), hint }
    })
}

/// [`normalize_line_ends`], without copying a large file that does not need it.
pub(crate) fn normalized(text: Cow<'_, str>) -> Cow<'_, str> {
    if text.contains('\r') || text.starts_with('\u{feff}') { normalize_line_ends(&text).into() } else { text }
}

fn decompress(bytes: &[u8]) -> Result<Vec<u8>, Diagnostic> {
    let mut output = Vec::new();
    let read = MultiGzDecoder::new(bytes).take(MAX_DECOMPRESSED_BYTES + 1).read_to_end(&mut output);
    read.map_err(|error| {
        Diagnostic::new(
            text!("cannot decompress the file: {error}", error = Text::verbatim(error.to_string())),
            "is the file truncated?",
        )
    })?;
    if output.len() as u64 > MAX_DECOMPRESSED_BYTES {
        return Err(Diagnostic::new(
            "the decompressed history is too large to check",
            "check a part of it, such as a prefix or a single key",
        ));
    }
    Ok(output)
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::decode;

    #[test]
    fn gzip_is_decompressed() {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all("é\n".as_bytes()).expect("in memory");
        let compressed = encoder.finish().expect("in memory");
        assert_eq!(decode(compressed.clone()), Ok("é\n".to_owned()));
        assert_eq!(
            decode([&compressed[..], &compressed[..]].concat()),
            Ok("é\né\n".to_owned()),
            "concatenated members"
        );
        let half = decode(compressed[..compressed.len() / 2].to_vec()).expect_err("half of it is missing");
        assert!(half.message.contains("decompress") && !half.hint.is_empty(), "{half:?}");
    }
}
