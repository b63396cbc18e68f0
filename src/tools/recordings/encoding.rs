//! Decodes the bytes of a file into text.

use std::borrow::Cow;
use std::io::{self, BufRead, Read};

use flate2::bufread::MultiGzDecoder;
use text::{Diagnostic, Text, text};
use worker_api::{decode_utf16, normalize_line_ends};

/// The size limit of a history, also after decompression. The parsed history takes many times as much memory, and wasm
/// has less of it.
pub const MAX_HISTORY_BYTES: u64 = if usize::BITS < 64 { 1 << 27 } else { 1 << 30 };
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// Decodes UTF-8, or UTF-16 with a byte order mark, either of which may be gzipped. Lines end in LF afterwards.
///
/// # Errors
/// The first line that is not UTF-8, or why the file cannot be decompressed.
pub fn decode(bytes: Vec<u8>) -> Result<String, Diagnostic> {
    let bytes = if bytes.starts_with(&GZIP_MAGIC) { decompress(&bytes, MAX_HISTORY_BYTES)? } else { bytes };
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

/// Reads `source`, and decompresses it if it is gzipped.
pub fn decompressed<'a>(mut source: impl BufRead + 'a) -> Box<dyn Read + 'a> {
    // An error of `fill_buf` recurs at the first read.
    let is_gzipped = source.fill_buf().is_ok_and(|start| start.starts_with(&GZIP_MAGIC));
    if is_gzipped { Box::new(MultiGzDecoder::new(source)) } else { Box::new(source) }
}

/// Measures the content first, so that content above the limit takes no memory.
fn decompress(bytes: &[u8], limit: u64) -> Result<Vec<u8>, Diagnostic> {
    let corrupt = |error: io::Error| {
        Diagnostic::new(
            text!("cannot decompress the file: {error}", error = Text::verbatim(error.to_string())),
            "is the file truncated?",
        )
    };
    let size = io::copy(&mut decompressed(bytes).take(limit + 1), &mut io::sink()).map_err(corrupt)?;
    if size > limit {
        return Err(Diagnostic::new(
            text!("the file is larger than {size} MiB after decompression", size = limit >> 20),
            "check a part of it, such as a prefix or a single key",
        ));
    }
    let mut output = Vec::with_capacity(size as usize);
    decompressed(bytes).read_to_end(&mut output).map_err(corrupt)?;
    Ok(output)
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::{decode, decompress};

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

    #[test]
    fn the_size_limit_applies_after_decompression() {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(&vec![b' '; (1 << 20) + 1]).expect("in memory");
        let compressed = encoder.finish().expect("in memory");
        assert_eq!(decompress(&compressed, (1 << 20) + 1).map(|bytes| bytes.len()), Ok((1 << 20) + 1));
        let error = decompress(&compressed, 1 << 20).expect_err("one byte too many");
        assert_eq!(error.message, "the file is larger than 1 MiB after decompression");
    }
}
