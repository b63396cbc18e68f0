//! Byte strings for keys and values, and their spelling in scripts.
//!
//! Every byte string is spelled as one word. Ordinary text is written as it is, with `␣` for a space, which is how the
//! engine passes `"two words"`. Anything else uses the shell's ANSI-C quoting: `$'a\x00b\n'`, or `$''` if it is empty.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use text::{Inspect, Inspected, Text, text};

const SPACE: char = '␣';
const OPENING: &str = "$'";
/// The longest text that [`Bytes::brief`] shows in full.
const MAX_BRIEF_TEXT: usize = 1024;
/// The bytes that [`Bytes::brief`] shows of a longer text, or of data that needs escapes.
const BRIEF_PREFIX: usize = 32;

/// An immutable byte string that is cheap to clone.
///
/// `Display` writes the word that [`Bytes::parse`] reads back. The word contains no whitespace and does not start with
/// `"` or `--`. The alternate form, `{:#}`, is [`Bytes::brief`].
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Bytes(Arc<[u8]>);

impl Bytes {
    /// Parses one word of a script.
    ///
    /// # Errors
    /// A word in `$'...'` has an escape other than `\xHH`, `\n`, `\r`, `\t`, `\\` and `\'`.
    pub fn parse(word: &str) -> Result<Bytes, Text> {
        let quoted = word.strip_prefix(OPENING).and_then(|rest| rest.strip_suffix('\''));
        match quoted {
            Some(inner) => unescape(inner.replace(SPACE, " ").as_bytes()).map(Bytes::from).ok_or_else(|| {
                text!(
                    "invalid escape in `{word}`; expected one of {escapes}",
                    escapes = Text::verbatim(r"\x00 to \xff, \n, \r, \t, \\, \'")
                )
            }),
            None if word.contains(SPACE) => Ok(word.replace(SPACE, " ").into()),
            None => Ok(word.into()),
        }
    }

    /// Returns the bytes as text if they are valid UTF-8.
    pub fn as_str(&self) -> Option<&str> {
        str::from_utf8(self).ok()
    }

    /// The word for an item of a list, such as a transaction. Unlike `Display`, it contains no `,` or `;`, and is none
    /// of `then`, `else`, `(` and `)`. The alternate form is shortened.
    pub fn in_list(&self) -> impl fmt::Display {
        fmt::from_fn(|f| {
            let is_reserved = |text: &&str| text.contains([',', ';']) || ["then", "else", "(", ")"].contains(text);
            write_word(self, plain_text(self).filter(|text| !is_reserved(text)), f.alternate(), f)
        })
    }

    /// The word for display, in which long data is cut off: `$'k8s\x00'…(2048B)`.
    pub fn brief(&self) -> impl fmt::Display {
        fmt::from_fn(|f| write_word(self, plain_text(self), true, f))
    }
}

/// Whether a character can stand for itself in a word.
fn is_visible(char: char) -> bool {
    !char.is_control() && !char.is_whitespace() && char != SPACE
}

/// Returns the bytes as text if they need no quoting.
fn plain_text(bytes: &[u8]) -> Option<&str> {
    let text = str::from_utf8(bytes).ok()?;
    let is_ambiguous = text.is_empty() || ["\"", "--", OPENING].iter().any(|start| text.starts_with(start));
    (!is_ambiguous && text.chars().all(|char| char == ' ' || is_visible(char))).then_some(text)
}

fn write_word(bytes: &[u8], plain: Option<&str>, is_brief: bool, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let is_cut = is_brief && bytes.len() > if plain.is_some() { MAX_BRIEF_TEXT } else { BRIEF_PREFIX };
    let length = if is_cut { BRIEF_PREFIX } else { bytes.len() };
    match plain.map(|text| &text[..text.floor_char_boundary(length)]) {
        Some(text) if text.contains(' ') => f.write_str(&text.replace(' ', SPACE.encode_utf8(&mut [0; 4])))?,
        Some(text) => f.write_str(text)?,
        None => f.write_str(&quote(&bytes[..length]))?,
    }
    if is_cut { write!(f, "…({}B)", bytes.len()) } else { Ok(()) }
}

/// Spells bytes in `$'...'`. Characters beyond ASCII are kept only if all the bytes are valid UTF-8.
fn quote(bytes: &[u8]) -> String {
    let mut word = String::with_capacity(bytes.len() + 8) + OPENING;
    match str::from_utf8(bytes) {
        Ok(text) => {
            for char in text.chars() {
                if !char.is_ascii() && is_visible(char) {
                    word.push(char);
                } else {
                    char.encode_utf8(&mut [0; 4]).bytes().for_each(|byte| push_escaped(byte, &mut word));
                }
            }
        }
        Err(_) => bytes.iter().for_each(|byte| push_escaped(*byte, &mut word)),
    }
    word + "'"
}

fn push_escaped(byte: u8, word: &mut String) {
    let digit = |value: u8| char::from(b"0123456789abcdef"[usize::from(value)]);
    match byte {
        b'\n' => word.push_str(r"\n"),
        b'\r' => word.push_str(r"\r"),
        b'\t' => word.push_str(r"\t"),
        b'\\' => word.push_str(r"\\"),
        b'\'' => word.push_str(r"\'"),
        _ if byte.is_ascii_graphic() && byte != b',' && byte != b';' => word.push(char::from(byte)),
        _ => word.extend(['\\', 'x', digit(byte >> 4), digit(byte & 0xf)]),
    }
}

fn unescape(text: &[u8]) -> Option<Vec<u8>> {
    let (mut bytes, mut rest) = (Vec::with_capacity(text.len()), text.iter().copied());
    let digit = |byte: u8| char::from(byte).to_digit(16).map(|value| value as u8);
    while let Some(byte) = rest.next() {
        bytes.push(match byte {
            b'\\' => match rest.next()? {
                b'n' => b'\n',
                b'r' => b'\r',
                b't' => b'\t',
                b'x' => digit(rest.next()?)? << 4 | digit(rest.next()?)?,
                escaped @ (b'\\' | b'\'') => escaped,
                _ => return None,
            },
            byte => byte,
        });
    }
    Some(bytes)
}

impl fmt::Display for Bytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_word(self, plain_text(self), f.alternate(), f)
    }
}

impl fmt::Debug for Bytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{self}`")
    }
}

/// Traces show the brief form, and nothing for an empty string.
impl Inspect for Bytes {
    fn inspect(&self) -> Inspected {
        Inspected::Scalar(if self.is_empty() { String::new() } else { self.brief().to_string() })
    }
}

impl Deref for Bytes {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.0
    }
}

/// Text hashes as a `str` does, since hashes of log entries and states appear in traces.
impl Hash for Bytes {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write(self);
        state.write_u8(0xff);
    }
}

impl AsRef<[u8]> for Bytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl From<&[u8]> for Bytes {
    fn from(bytes: &[u8]) -> Bytes {
        Bytes(bytes.into())
    }
}

impl From<Vec<u8>> for Bytes {
    fn from(bytes: Vec<u8>) -> Bytes {
        Bytes(bytes.into())
    }
}

/// Takes the text's own bytes. [`Bytes::parse`] reads a word of a script.
impl From<&str> for Bytes {
    fn from(text: &str) -> Bytes {
        text.as_bytes().into()
    }
}

impl From<String> for Bytes {
    fn from(text: String) -> Bytes {
        text.as_bytes().into()
    }
}

#[cfg(test)]
mod tests {
    use sim::fingerprint::hash_of;
    use sim::random::{below, mix};

    use super::*;

    #[test]
    fn only_special_text_is_quoted() {
        for (bytes, word, in_list) in [
            (&b"app/1"[..], "app/1", "app/1"),
            (br"C:\new#1", r"C:\new#1", r"C:\new#1"),
            ("键 1".as_bytes(), "键␣1", "键␣1"),
            (br#"{"a":1,"b":2}"#, r#"{"a":1,"b":2}"#, r#"$'{"a":1\x2c"b":2}'"#),
            (b"then", "then", "$'then'"),
            (b"", "$''", "$''"),
            (b"--prefix", "$'--prefix'", "$'--prefix'"),
            (b"$''", r"$'$\'\''", r"$'$\'\''"),
            (b"\"a b\"\n", r#"$'"a\x20b"\n'"#, r#"$'"a\x20b"\n'"#),
            (b"k8s\0\xff", r"$'k8s\x00\xff'", r"$'k8s\x00\xff'"),
        ] {
            let bytes = Bytes::from(bytes);
            assert_eq!((bytes.to_string().as_str(), bytes.in_list().to_string().as_str()), (word, in_list));
            assert_eq!(Bytes::parse(word), Ok(bytes));
        }
        for invalid in [r"$'\'", r"$'\x1'", r"$'\xg0'", r"$'\q'"] {
            assert!(Bytes::parse(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn text_has_the_hash_and_the_trace_of_a_string() {
        for text in ["", "x", "app/instance-1"] {
            assert_eq!(hash_of(&Bytes::from(text)), hash_of(&text));
            assert_eq!(Bytes::from(text).inspect(), text.inspect());
        }
    }

    #[test]
    fn long_data_is_cut_off_for_display() {
        assert_eq!(Bytes::from("a".repeat(1024)).brief().to_string(), "a".repeat(1024));
        assert_eq!(format!("{:#}", Bytes::from("键".repeat(400))), "键".repeat(10) + "…(1200B)");
        assert_eq!(Bytes::from(vec![b'\n'; 33]).brief().to_string(), format!("$'{}'…(33B)", r"\n".repeat(32)));
    }

    #[test]
    fn any_bytes_round_trip_as_one_word() {
        let pieces = ["$'", "'", "\\", "x41", "\"", "-", " ", "␣", ",", ";", "\u{2028}", "\u{85}", "é", "else", ")"];
        for seed in 0..5_000 {
            let mut bytes = Vec::new();
            for bits in (0..seed % 6).map(|position| mix(seed * 8 + position)) {
                match pieces.get(below(bits, pieces.len() as u64 + 3) as usize) {
                    Some(piece) => bytes.extend(piece.bytes()),
                    None => bytes.push(bits as u8),
                }
            }
            let bytes = Bytes::from(bytes);
            for word in [bytes.to_string(), bytes.in_list().to_string()] {
                assert_eq!(word.split_whitespace().collect::<Vec<_>>(), [&word]);
                assert!(!word.starts_with('"') && !word.starts_with("--"), "{word}");
                assert_eq!(Bytes::parse(&word).as_ref(), Ok(&bytes), "{word}");
            }
            assert!(!bytes.in_list().to_string().contains([',', ';']));
        }
    }
}
