//! What a file's bytes say.

use std::borrow::Cow;
use std::io::Read;

use flate2::read::MultiGzDecoder;
use text::{Text, text};
use worker_api::Problem;
use worker_api::decode_utf16;

/// More would not fit into memory many times over: a browser's program has less of it.
const UNPACKED_AT_MOST: u64 = if usize::BITS < 64 { 1 << 27 } else { 1 << 30 };

/// A file's text: UTF-8, or UTF-16 as some shells write it, which begins by saying so; and either packed by gzip.
///
/// # Errors
/// The line from which on it is something else, or what is wrong with what is packed.
pub fn decoded(bytes: Vec<u8>) -> Result<String, Problem> {
    let bytes = if bytes.starts_with(&[0x1f, 0x8b]) { unpacked(&bytes)? } else { bytes };
    if let Some(text) = decode_utf16(&bytes) {
        return Ok(replace_lone_cr(text.into()).into_owned());
    }
    String::from_utf8(bytes).map(|text| replace_lone_cr(text.into()).into_owned()).map_err(|error| {
        let valid = String::from_utf8_lossy(&error.as_bytes()[..error.utf8_error().valid_up_to()]);
        let line = 1 + replace_lone_cr(valid).matches('\n').count() as u32;
        let hint = text!("the file must be UTF-8 or UTF-16 text, optionally compressed with gzip");
        Problem { line, column: 1, message: text!("invalid UTF-8"), hint }
    })
}

/// Makes every line end in LF or CRLF, as `str::lines` requires. Copies the text only if it has a CR without an LF.
pub(crate) fn replace_lone_cr(text: Cow<'_, str>) -> Cow<'_, str> {
    let has_lone_cr = text.split('\r').skip(1).any(|rest| !rest.starts_with('\n'));
    if has_lone_cr { text.replace("\r\n", "\n").replace('\r', "\n").into() } else { text }
}

fn unpacked(bytes: &[u8]) -> Result<Vec<u8>, Problem> {
    let mut whole = Vec::new();
    let read = MultiGzDecoder::new(bytes).take(UNPACKED_AT_MOST + 1).read_to_end(&mut whole);
    read.map_err(|error| {
        Problem::new(
            text!("cannot decompress the file: {error}", error = Text::verbatim(error.to_string())),
            "is the file truncated?",
        )
    })?;
    if whole.len() as u64 > UNPACKED_AT_MOST {
        return Err(Problem::new(
            "the decompressed history is too large to check",
            "check a part of it, such as a prefix or a single key",
        ));
    }
    Ok(whole)
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::decoded;

    #[test]
    fn what_is_packed_is_unpacked() {
        let mut packer = GzEncoder::new(Vec::new(), Compression::fast());
        packer.write_all("é\n".as_bytes()).expect("in memory");
        let packed = packer.finish().expect("in memory");
        assert_eq!(decoded(packed.clone()), Ok("é\n".to_owned()));
        assert_eq!(decoded([&packed[..], &packed[..]].concat()), Ok("é\né\n".to_owned()), "one behind the other");
        let half = decoded(packed[..packed.len() / 2].to_vec()).expect_err("half of it is missing");
        assert!(half.message.contains("decompress") && !half.hint.is_empty(), "{half:?}");
    }
}
