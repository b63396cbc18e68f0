//! The data of a znode.

use std::borrow::Cow;
use std::fmt;
use std::hash::{Hash, Hasher};

use machines::Bytes;
use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use text::{Inspect, Inspected, Text};

/// The first bytes of serialized data other than text. UTF-8 has neither.
const BYTES_TAG: u8 = 0xff;
const NULL_TAG: u8 = 0xfe;

/// A byte string, or null, which ZooKeeper tells apart from an empty one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "Vec<u8>", from = "Vec<u8>")]
pub enum Data {
    /// Words of a script, as they were written.
    Text(Word),
    /// Never empty.
    Bytes(Bytes),
    Null,
}

impl Data {
    /// Parses the data in a simulated client's command: text, or one word in `$'...'`.
    ///
    /// # Errors
    /// An escape is invalid.
    pub fn parse(text: &str) -> Result<Data, Text> {
        if text.starts_with("$'") { Bytes::parse(text).map(Data::from) } else { Ok(text.into()) }
    }

    /// Returns the bytes that a client reads, or `None` for null.
    pub fn to_bytes(&self) -> Option<Cow<'_, [u8]>> {
        match self {
            Data::Text(text) => Some(text.replace('␣', " ").into_bytes().into()),
            Data::Bytes(bytes) => Some(Cow::Borrowed(bytes)),
            Data::Null => None,
        }
    }

    pub fn len(&self) -> usize {
        match self {
            Data::Text(text) => text.len(),
            Data::Bytes(bytes) => bytes.len(),
            Data::Null => 0,
        }
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns a spelling that differs for different bytes, and is empty for null.
    pub fn to_word(&self) -> Word {
        match self {
            Data::Text(text) => text.clone(),
            Data::Bytes(bytes) => bytes.to_string().into(),
            Data::Null => "".into(),
        }
    }
}

impl Default for Data {
    fn default() -> Data {
        "".into()
    }
}

impl From<&str> for Data {
    fn from(text: &str) -> Data {
        Data::Text(text.into())
    }
}

impl From<Bytes> for Data {
    fn from(bytes: Bytes) -> Data {
        if bytes.is_empty() { Data::default() } else { Data::Bytes(bytes) }
    }
}

/// The serialized form.
impl From<Data> for Vec<u8> {
    fn from(data: Data) -> Vec<u8> {
        match data {
            Data::Text(text) => text.as_bytes().to_vec(),
            Data::Bytes(bytes) => [&[BYTES_TAG], &bytes[..]].concat(),
            Data::Null => vec![NULL_TAG],
        }
    }
}

/// Reads the serialized form.
impl From<Vec<u8>> for Data {
    fn from(serialized: Vec<u8>) -> Data {
        match &serialized[..] {
            [BYTES_TAG, bytes @ ..] => Bytes::from(bytes).into(),
            text => str::from_utf8(text).map_or(Data::Null, Data::from),
        }
    }
}

/// Text hashes like a string, which the snapshot checksums in released traces rely on.
impl Hash for Data {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Data::Text(text) => text.hash(state),
            Data::Bytes(bytes) => bytes.hash(state),
            Data::Null => NULL_TAG.hash(state),
        }
    }
}

/// Long byte strings are cut off.
impl fmt::Display for Data {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Data::Text(text) => f.write_str(text),
            Data::Bytes(bytes) => write!(f, "{}", bytes.brief()),
            Data::Null => Ok(()),
        }
    }
}

impl Inspect for Data {
    fn inspect(&self) -> Inspected {
        Inspected::Scalar(self.to_string())
    }
}
