//! Links: a branch as a script, packed into a URL's fragment. Never state, and nothing is addressed by a hash.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::inflate::TINFLStatus;

use crate::{LONGEST_SCRIPT, Problem};

const VERSION: &str = "v1.";

pub fn pack(script: &str) -> String {
    format!("{VERSION}{}", deflated(script.as_bytes()))
}

pub(crate) fn deflated(bytes: &[u8]) -> String {
    URL_SAFE_NO_PAD.encode(miniz_oxide::deflate::compress_to_vec(bytes, 9))
}

/// What was packed; none where it is more than so many bytes.
pub(crate) fn inflated(body: &str, most: usize) -> Result<Option<Vec<u8>>, Problem> {
    let packed = URL_SAFE_NO_PAD
        .decode(body)
        .map_err(|_| Problem::new("this link contains invalid characters", "copy the whole link again"))?;
    match miniz_oxide::inflate::decompress_to_vec_with_limit(&packed, most) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.status == TINFLStatus::HasMoreOutput => Ok(None),
        Err(_) => Err(damaged()),
    }
}

fn damaged() -> Problem {
    Problem::new("this link is truncated or corrupted", "copy the whole link again")
}

/// # Errors
/// Why the link cannot be read.
pub fn unpack(fragment: &str) -> Result<String, Problem> {
    let Some(body) = fragment.strip_prefix(VERSION) else {
        return Err(Problem::new("unsupported link format", "a link to a run starts with #v1."));
    };
    let text = inflated(body, LONGEST_SCRIPT)?.ok_or_else(damaged)?;
    String::from_utf8(text).map_err(|_| Problem::new("this link contains no script", "copy the whole link again"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_packed_unpacks() {
        let text = "# A run\nsystem replication\nat 2.5s #3\ncrash n1\nsay \"Überraschung 分区\"\n";
        assert_eq!(unpack(&pack(text)).as_deref(), Ok(text));
    }

    #[test]
    fn damaged_links_say_why() {
        let good = pack("system replication\n");
        for bad in ["", "v2.abc", "v1.%%%", &good[..good.len() - 4], "v1."] {
            let problem = unpack(bad).expect_err(bad);
            assert!(!problem.message.is_empty() && !problem.hint.is_empty());
        }
    }
}
