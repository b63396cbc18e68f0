//! Links that carry a recorded history: its name, what it is held to and how it is read, a line each, and the file as it is.

use crate::Problem;
use crate::hearing::{Recording, Terms};
use crate::share::{deflated, inflated};

const VERSION: &str = "h1.";
/// The longest link that is given out: some programs cut longer ones.
pub const LONGEST_LINK: usize = 60_000;
/// How many bytes a recording in a link has at most.
pub const LONGEST_RECORDING: usize = 4 << 20;

/// A recording and its file's name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Named {
    pub name: String,
    pub recording: Recording,
}

pub fn is_recorded(fragment: &str) -> bool {
    fragment.starts_with(VERSION)
}

/// None where the link would be too long.
pub fn pack(named: &Named) -> Option<String> {
    let Named { name, recording: Recording { bytes, terms: Terms { model, format, initial } } } = named;
    if bytes.len() > LONGEST_RECORDING {
        return None;
    }
    let mut whole = Vec::new();
    for line in [Some(name), model.as_ref(), format.as_ref(), initial.as_ref()] {
        whole.extend(line.map(|line| line.replace('\n', " ")).unwrap_or_default().into_bytes());
        whole.push(b'\n');
    }
    whole.extend(bytes);
    let fragment = format!("{VERSION}{}", deflated(&whole));
    (fragment.len() <= LONGEST_LINK).then_some(fragment)
}

/// # Errors
/// Why the link cannot be read.
pub fn unpack(fragment: &str) -> Result<Named, Problem> {
    let nothing = || Problem::new("this link contains no history", "copy the whole link again");
    let too_long = || Problem::new("the history in this link is too large", "open the file instead");
    let body = fragment.strip_prefix(VERSION).ok_or_else(nothing)?;
    if body.len() > 2 * LONGEST_LINK {
        return Err(too_long());
    }
    // The lines before it are as long as a person wrote them.
    let whole = inflated(body, LONGEST_RECORDING + LONGEST_LINK)?.ok_or_else(too_long)?;
    let mut parts = whole.splitn(5, |byte| *byte == b'\n');
    let mut line = || {
        let line = String::from_utf8(parts.next()?.to_vec()).ok()?;
        Some((!line.is_empty()).then_some(line))
    };
    let lines = [line(), line(), line(), line()];
    let ([Some(name), Some(model), Some(format), Some(initial)], Some(bytes)) = (lines, parts.next()) else {
        return Err(nothing());
    };
    let terms = Terms { model, format, initial };
    Ok(Named { name: name.unwrap_or_default(), recording: Recording { bytes: bytes.to_vec(), terms } })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::share;

    fn named(bytes: &[u8]) -> Named {
        let terms = Terms { model: Some("mutex".to_owned()), format: None, initial: Some("{\"a\" 1}".to_owned()) };
        Named { name: "Schloß 1.edn".to_owned(), recording: Recording { bytes: bytes.to_vec(), terms } }
    }

    #[test]
    fn what_is_packed_unpacks() {
        for bytes in [&b"{:process 0}\n\n{:process 1}\n"[..], b"", &[0x1f, 0x8b, 0, 10, 255]] {
            let fragment = pack(&named(bytes)).expect("it is short");
            assert!(is_recorded(&fragment) && share::unpack(&fragment).is_err(), "it is no run");
            assert_eq!(unpack(&fragment), Ok(named(bytes)));
        }
    }

    #[test]
    fn what_is_too_long_is_not_packed() {
        let next = |last: &u64| Some(last.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1));
        let noise: Vec<u8> = std::iter::successors(Some(1_u64), next).map(|n| (n >> 56) as u8).take(60_000).collect();
        assert_eq!(pack(&named(&noise)), None);
        assert_eq!(pack(&named(&vec![b' '; LONGEST_RECORDING + 1])), None);
        assert!(pack(&named(&vec![b' '; LONGEST_RECORDING])).is_some_and(|fragment| unpack(&fragment).is_ok()));
    }

    #[test]
    fn damaged_links_say_why() {
        let good = pack(&named(b"{:process 0}")).expect("it is short");
        let swollen = format!("{VERSION}{}", share::deflated(&vec![b' '; 2 * LONGEST_RECORDING]));
        let endless = format!("{VERSION}{}", "A".repeat(3 * LONGEST_LINK));
        let empty = format!("{VERSION}{}", share::deflated(b"name\n"));
        for bad in ["", "v1.abc", "h1.%%%", "h1.", &good[..good.len() - 4], &swollen, &endless, &empty] {
            let problem = unpack(bad).expect_err(bad);
            assert!(!problem.message.is_empty() && !problem.hint.is_empty());
        }
    }
}
