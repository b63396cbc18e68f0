//! Splits a request body into its JSON objects, as they arrive.

use std::future::ready;

use axum::body::Body;
use futures_util::{StreamExt, stream};
use prost::bytes::{Buf, Bytes, BytesMut};
use tonic::{Code, Status};

use crate::MAX_MESSAGE_BYTES;
use crate::services::Messages;

/// The largest JSON request. It leaves room for the base64 form of the largest gRPC message.
pub const MAX_JSON_BYTES: usize = MAX_MESSAGE_BYTES / 2 * 3;

/// Finds the ends of top-level objects, looking at each byte once. It does not validate them.
#[derive(Default)]
pub struct Splitter {
    buffer: BytesMut,
    /// The length of the buffer's prefix that has been scanned.
    scanned: usize,
    depth: usize,
    in_string: bool,
    after_backslash: bool,
}

impl Splitter {
    pub fn push(&mut self, chunk: &[u8]) {
        self.buffer.extend_from_slice(chunk);
    }

    /// Takes the next object, if all of it has arrived.
    ///
    /// # Errors
    /// If the next value is not an object, or is too large.
    pub fn take_object(&mut self) -> Result<Option<Bytes>, Status> {
        if self.scanned == 0 {
            self.buffer.advance(self.buffer.len() - self.buffer.trim_ascii_start().len());
            if self.buffer.first().is_some_and(|byte| *byte != b'{') {
                return Err(Status::invalid_argument("expected a JSON object"));
            }
        }
        while let Some(&byte) = self.buffer.get(self.scanned) {
            self.scanned += 1;
            if self.scanned > MAX_JSON_BYTES {
                return Err(Status::resource_exhausted(format!("request is larger than {MAX_JSON_BYTES} bytes")));
            }
            match byte {
                _ if self.after_backslash => self.after_backslash = false,
                b'"' => self.in_string = !self.in_string,
                _ if self.in_string => self.after_backslash = byte == b'\\',
                b'{' => self.depth += 1,
                b'}' => self.depth -= 1,
                _ => {}
            }
            if self.depth == 0 {
                return Ok(Some(self.buffer.split_to(std::mem::take(&mut self.scanned)).freeze()));
            }
        }
        Ok(None)
    }
}

/// The objects of a request body. As in grpc-gateway, other data after an object ends the requests without an error.
pub fn objects(body: Body) -> Messages {
    let is_request = |(index, item): &(usize, Result<Bytes, Status>)| {
        ready(*index == 0 || !item.as_ref().is_err_and(|error| error.code() == Code::InvalidArgument))
    };
    split(body).enumerate().take_while(is_request).map(|(_, item)| item).boxed()
}

fn split(body: Body) -> Messages {
    stream::try_unfold((body.into_data_stream(), Splitter::default()), |(mut chunks, mut splitter)| async move {
        loop {
            if let Some(object) = splitter.take_object()? {
                return Ok(Some((object, (chunks, splitter))));
            }
            match chunks.next().await {
                Some(chunk) => splitter.push(&chunk.map_err(|error| Status::invalid_argument(error.to_string()))?),
                None if splitter.buffer.is_empty() => return Ok(None),
                None => return Err(Status::invalid_argument("unexpected EOF")),
            }
        }
    })
    .boxed()
}
