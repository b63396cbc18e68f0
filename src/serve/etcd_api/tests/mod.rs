//! Tests of the parts that need no cluster.

mod auth;
mod codecs;
mod conversions;
mod watches;

use prost::Message;
use prost::bytes::Bytes;

use crate::json::Field;
use crate::services::Format;

fn from_json<T: Message + Field + Default>(text: &str) -> T {
    Format::Json.decode(Bytes::copy_from_slice(text.as_bytes())).expect(text)
}

fn to_json<T: Message + Field>(message: &T) -> String {
    String::from_utf8(Format::Json.encode(message).to_vec()).expect("JSON is UTF-8")
}
