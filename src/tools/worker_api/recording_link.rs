//! Links that carry a recorded history. The payload is one line each for the file name, the model, the format and the
//! initial state, followed by the file's content.

use crate::Diagnostic;
use crate::history::{CheckOptions, Recording};
use crate::share::{compress, decompress};

const PREFIX: &str = "h1.";
/// Longer links are not created, because some applications truncate them.
pub const MAX_LINK_BYTES: usize = 60_000;
/// The limit on the uncompressed size of a recording in a link.
pub const MAX_RECORDING_BYTES: usize = 4 << 20;

/// A recording and its file name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedRecording {
    pub name: String,
    pub recording: Recording,
}

pub fn is_recording_link(fragment: &str) -> bool {
    fragment.starts_with(PREFIX)
}

/// Returns the URL fragment, or `None` if the recording or the link would be too large.
pub fn pack(named: &NamedRecording) -> Option<String> {
    let NamedRecording { name, recording: Recording { bytes, options: CheckOptions { model, format, initial } } } =
        named;
    if bytes.len() > MAX_RECORDING_BYTES {
        return None;
    }
    let mut payload = Vec::new();
    for line in [Some(name), model.as_ref(), format.as_ref(), initial.as_ref()] {
        payload.extend(line.map(|line| line.replace('\n', " ")).unwrap_or_default().into_bytes());
        payload.push(b'\n');
    }
    payload.extend(bytes);
    let fragment = format!("{PREFIX}{}", compress(&payload));
    (fragment.len() <= MAX_LINK_BYTES).then_some(fragment)
}

/// Parses a fragment made by [`pack`].
///
/// # Errors
/// The fragment is corrupted, too large, or not a recording link.
pub fn unpack(fragment: &str) -> Result<NamedRecording, Diagnostic> {
    let no_history = || Diagnostic::new("this link contains no history", "copy the whole link again");
    let too_long = || Diagnostic::new("the history in this link is too large", "open the file instead");
    let body = fragment.strip_prefix(PREFIX).ok_or_else(no_history)?;
    if body.len() > 2 * MAX_LINK_BYTES {
        return Err(too_long());
    }
    // Leave space for the header lines, whose length is not limited separately.
    let payload = decompress(body, MAX_RECORDING_BYTES + MAX_LINK_BYTES)?.ok_or_else(too_long)?;
    let mut parts = payload.splitn(5, |byte| *byte == b'\n');
    let mut line = || {
        let line = String::from_utf8(parts.next()?.to_vec()).ok()?;
        Some((!line.is_empty()).then_some(line))
    };
    let lines = [line(), line(), line(), line()];
    let ([Some(name), Some(model), Some(format), Some(initial)], Some(bytes)) = (lines, parts.next()) else {
        return Err(no_history());
    };
    let options = CheckOptions { model, format, initial };
    Ok(NamedRecording { name: name.unwrap_or_default(), recording: Recording { bytes: bytes.to_vec(), options } })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::share;

    fn named(bytes: &[u8]) -> NamedRecording {
        let options =
            CheckOptions { model: Some("mutex".to_owned()), format: None, initial: Some("{\"a\" 1}".to_owned()) };
        NamedRecording { name: "Schloß 1.edn".to_owned(), recording: Recording { bytes: bytes.to_vec(), options } }
    }

    #[test]
    fn a_recording_round_trips() {
        for bytes in [&b"{:process 0}\n\n{:process 1}\n"[..], b"", &[0x1f, 0x8b, 0, 10, 255]] {
            let fragment = pack(&named(bytes)).expect("it is short");
            assert!(is_recording_link(&fragment) && share::unpack(&fragment).is_err(), "it is not a link to a run");
            assert_eq!(unpack(&fragment), Ok(named(bytes)));
        }
    }

    #[test]
    fn an_oversized_recording_is_not_packed() {
        let next = |last: &u64| Some(last.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1));
        let noise: Vec<u8> = std::iter::successors(Some(1_u64), next).map(|n| (n >> 56) as u8).take(60_000).collect();
        assert_eq!(pack(&named(&noise)), None);
        assert_eq!(pack(&named(&vec![b' '; MAX_RECORDING_BYTES + 1])), None);
        assert!(pack(&named(&vec![b' '; MAX_RECORDING_BYTES])).is_some_and(|fragment| unpack(&fragment).is_ok()));
    }

    #[test]
    fn a_corrupted_link_gives_a_message_and_a_hint() {
        let good = pack(&named(b"{:process 0}")).expect("it is short");
        let oversized = format!("{PREFIX}{}", share::compress(&vec![b' '; 2 * MAX_RECORDING_BYTES]));
        let overlong = format!("{PREFIX}{}", "A".repeat(3 * MAX_LINK_BYTES));
        let empty = format!("{PREFIX}{}", share::compress(b"name\n"));
        for bad in ["", "v1.abc", "h1.%%%", "h1.", &good[..good.len() - 4], &oversized, &overlong, &empty] {
            let error = unpack(bad).expect_err(bad);
            assert!(!error.message.is_empty() && !error.hint.is_empty());
        }
    }
}
