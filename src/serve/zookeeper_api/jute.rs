//! Jute, ZooKeeper's serialization: big-endian integers, and buffers and vectors with a length that is -1 for null.

use std::io;

use bytes::{BufMut, BytesMut};
use tokio_util::codec::LengthDelimitedCodec;

/// The longest frame that a client may send: the default of `jute.maxbuffer`.
pub const MAX_BUFFER: usize = 0xf_ffff;
/// The size of a frame's length.
pub const LENGTH_BYTES: usize = 4;

/// A frame ends within a record, or is not a valid one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("malformed frame")]
pub struct Malformed;

impl From<Malformed> for io::Error {
    fn from(error: Malformed) -> io::Error {
        io::Error::new(io::ErrorKind::InvalidData, error)
    }
}

/// Splits a client's bytes into frames.
pub fn framing() -> LengthDelimitedCodec {
    LengthDelimitedCodec::builder().max_frame_length(MAX_BUFFER).new_codec()
}

/// The unread rest of a frame.
pub struct Reader<'a>(pub &'a [u8]);

impl<'a> Reader<'a> {
    fn array<const N: usize>(&mut self) -> Result<[u8; N], Malformed> {
        let (array, rest) = self.0.split_first_chunk().ok_or(Malformed)?;
        self.0 = rest;
        Ok(*array)
    }

    pub fn bool(&mut self) -> Result<bool, Malformed> {
        self.array().map(|[byte]: [u8; 1]| byte != 0)
    }

    pub fn int(&mut self) -> Result<i32, Malformed> {
        self.array().map(i32::from_be_bytes)
    }

    pub fn long(&mut self) -> Result<i64, Malformed> {
        self.array().map(i64::from_be_bytes)
    }

    fn length(&mut self) -> Result<Option<usize>, Malformed> {
        match self.int()? {
            -1 => Ok(None),
            length => usize::try_from(length).map(Some).map_err(|_| Malformed),
        }
    }

    pub fn buffer(&mut self) -> Result<Option<&'a [u8]>, Malformed> {
        self.length()?.map(|length| self.0.split_off(..length).ok_or(Malformed)).transpose()
    }

    /// Null is read as empty. As in Java, invalid UTF-8 becomes U+FFFD.
    pub fn string(&mut self) -> Result<String, Malformed> {
        Ok(String::from_utf8_lossy(self.buffer()?.unwrap_or_default()).into_owned())
    }

    /// Null is read as empty. Memory grows with the items that are there, not with the declared length.
    pub fn vector<T>(&mut self, item: impl Fn(&mut Self) -> Result<T, Malformed>) -> Result<Vec<T>, Malformed> {
        let mut items = Vec::new();
        for _ in 0..self.length()?.unwrap_or(0) {
            items.push(item(self)?);
        }
        Ok(items)
    }
}

/// Appends the fields of one frame.
pub struct Writer<'a>(&'a mut BytesMut);

/// Appends a frame with its length.
pub fn write_frame(output: &mut BytesMut, fields: impl FnOnce(&mut Writer<'_>)) {
    let start = output.len();
    output.put_u32(0);
    fields(&mut Writer(output));
    let length = (output.len() - start - LENGTH_BYTES) as u32;
    output[start..][..LENGTH_BYTES].copy_from_slice(&length.to_be_bytes());
}

impl Writer<'_> {
    pub fn bool(&mut self, value: bool) -> &mut Self {
        self.0.put_u8(value.into());
        self
    }

    pub fn int(&mut self, value: i32) -> &mut Self {
        self.0.put_i32(value);
        self
    }

    pub fn long(&mut self, value: i64) -> &mut Self {
        self.0.put_i64(value);
        self
    }

    pub fn buffer(&mut self, bytes: Option<&[u8]>) -> &mut Self {
        self.int(bytes.map_or(-1, |bytes| bytes.len() as i32));
        self.0.put_slice(bytes.unwrap_or_default());
        self
    }

    pub fn string(&mut self, text: &str) -> &mut Self {
        self.buffer(Some(text.as_bytes()))
    }

    pub fn strings(&mut self, texts: &[impl AsRef<str>]) -> &mut Self {
        texts.iter().fold(self.int(texts.len() as i32), |writer, text| writer.string(text.as_ref()))
    }
}
