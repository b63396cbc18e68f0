//! Links to runs: a script, deflated and base64-encoded in a URL fragment. A link never contains simulator state and
//! never refers to stored data.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::inflate::TINFLStatus;

use crate::{Diagnostic, MAX_SCRIPT_BYTES};

const PREFIX: &str = "v1.";

/// Returns the URL fragment for a script, without `#`.
pub fn pack(script: &str) -> String {
    format!("{PREFIX}{}", compress(script.as_bytes()))
}

/// Whether a fragment has the format of [`pack`].
pub fn is_link(fragment: &str) -> bool {
    fragment.starts_with(PREFIX)
}

pub(crate) fn compress(bytes: &[u8]) -> String {
    URL_SAFE_NO_PAD.encode(miniz_oxide::deflate::compress_to_vec(bytes, 9))
}

/// Reverses [`compress`]. Returns `Ok(None)` if the result would exceed `max_bytes`.
pub(crate) fn decompress(body: &str, max_bytes: usize) -> Result<Option<Vec<u8>>, Diagnostic> {
    let packed = URL_SAFE_NO_PAD
        .decode(body)
        .map_err(|_| Diagnostic::new("this link contains invalid characters", "copy the whole link again"))?;
    match miniz_oxide::inflate::decompress_to_vec_with_limit(&packed, max_bytes) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.status == TINFLStatus::HasMoreOutput => Ok(None),
        Err(_) => Err(corrupted_link()),
    }
}

fn corrupted_link() -> Diagnostic {
    Diagnostic::new("this link is truncated or corrupted", "copy the whole link again")
}

/// Returns the script in a fragment made by [`pack`].
///
/// # Errors
/// The fragment is corrupted, too large, or of an unknown version.
pub fn unpack(fragment: &str) -> Result<String, Diagnostic> {
    let Some(body) = fragment.strip_prefix(PREFIX) else {
        return Err(Diagnostic::new("unsupported link format", "a link to a run starts with #v1."));
    };
    let text = decompress(body, MAX_SCRIPT_BYTES)?.ok_or_else(corrupted_link)?;
    String::from_utf8(text).map_err(|_| Diagnostic::new("this link contains no script", "copy the whole link again"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_round_trips() {
        let text = "# A run\nsystem replication\nat 2.5s #3\ncrash n1\nsay \"Überraschung 分区\"\n";
        assert_eq!(unpack(&pack(text)).as_deref(), Ok(text));
    }

    #[test]
    fn a_corrupted_link_gives_a_message_and_a_hint() {
        let good = pack("system replication\n");
        for bad in ["", "v2.abc", "v1.%%%", &good[..good.len() - 4], "v1."] {
            let error = unpack(bad).expect_err(bad);
            assert!(!error.message.is_empty() && !error.hint.is_empty());
        }
    }
}
