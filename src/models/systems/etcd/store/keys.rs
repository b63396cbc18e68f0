//! The keys that a request, a comparison or a watch applies to.

use std::fmt;

use machines::Bytes;
use text::{Text, text};

/// One key, or a range of keys that starts at it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Keys {
    pub key: Bytes,
    pub end: RangeEnd,
}

/// The meanings of `range_end`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum RangeEnd {
    /// Only the key itself.
    #[default]
    Exact,
    /// All keys that start with it.
    Prefix,
    /// The key and all greater ones.
    FromKey,
    /// The keys up to but not including this one.
    Before(Bytes),
}

impl Keys {
    pub fn exact(key: impl Into<Bytes>) -> Keys {
        Keys { key: key.into(), end: RangeEnd::Exact }
    }

    pub fn with_prefix(prefix: impl Into<Bytes>) -> Keys {
        Keys { key: prefix.into(), end: RangeEnd::Prefix }
    }

    /// Interprets the fields `key` and `range_end` of etcd's API.
    pub fn from_wire(key: Bytes, range_end: Bytes) -> Keys {
        let end = match *range_end {
            [] => RangeEnd::Exact,
            [0] => RangeEnd::FromKey,
            _ if is_prefix_end(&key, &range_end) => RangeEnd::Prefix,
            _ => RangeEnd::Before(range_end),
        };
        Keys { key, end }
    }

    /// Parses `KEY`, `KEY END`, `KEY --prefix` or `KEY --from-key`. `--prefix` alone means all keys.
    ///
    /// # Errors
    /// A message that lists these forms.
    pub fn parse(words: &[&str]) -> Result<Keys, Text> {
        let (flags, keys): (Vec<&str>, Vec<&str>) = words.iter().partition(|word| word.starts_with("--"));
        match (&keys[..], &flags[..]) {
            ([], ["--prefix"]) => Ok(Keys::with_prefix("")),
            ([key], []) => Ok(Keys::exact(Bytes::parse(key)?)),
            ([key], ["--prefix", more @ ..]) if more.iter().all(|flag| *flag == "--prefix") => {
                Ok(Keys::with_prefix(Bytes::parse(key)?))
            }
            ([key], ["--from-key"]) => Ok(Keys { key: Bytes::parse(key)?, end: RangeEnd::FromKey }),
            ([key, end], []) => Ok(Keys::from_wire(Bytes::parse(key)?, Bytes::parse(end)?)),
            _ => Err(text!(
                "invalid key range `{text}`; expected `x`, `a z`, `app/ --prefix` or `a --from-key`",
                text = words.join(" ")
            )),
        }
    }

    pub fn contains(&self, key: &[u8]) -> bool {
        match &self.end {
            RangeEnd::Exact => *key == *self.key,
            RangeEnd::Prefix => key.starts_with(&self.key),
            RangeEnd::FromKey => *key >= *self.key,
            RangeEnd::Before(end) => *key >= *self.key && *key < **end,
        }
    }

    /// The length of `key` and `range_end` together.
    pub(super) fn payload_bytes(&self) -> u64 {
        let end = match &self.end {
            RangeEnd::Exact => 0,
            RangeEnd::Prefix => self.key.len(),
            RangeEnd::FromKey => 1,
            RangeEnd::Before(end) => end.len(),
        };
        (self.key.len() + end) as u64
    }

    /// Writes the words that [`Keys::parse`] reads, each key by `write_key`.
    pub(super) fn write(
        &self,
        f: &mut fmt::Formatter<'_>,
        write_key: &dyn Fn(&Bytes, &mut fmt::Formatter<'_>) -> fmt::Result,
    ) -> fmt::Result {
        write_key(&self.key, f)?;
        match &self.end {
            RangeEnd::Exact => Ok(()),
            RangeEnd::Prefix => f.write_str(" --prefix"),
            RangeEnd::FromKey => f.write_str(" --from-key"),
            RangeEnd::Before(end) => {
                f.write_str(" ")?;
                write_key(end, f)
            }
        }
    }
}

/// Whether `end` is the first key after all those with this prefix (`GetPrefixRangeEnd`).
fn is_prefix_end(prefix: &[u8], end: &[u8]) -> bool {
    let Some(last) = prefix.iter().rposition(|byte| *byte < 0xff) else { return false };
    end.split_last() == Some((&(prefix[last] + 1), &prefix[..last]))
}

impl fmt::Display for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.key.is_empty() && self.end == RangeEnd::Prefix {
            return f.write_str(" --prefix");
        }
        self.write(f, &|key, f| key.fmt(f))
    }
}
