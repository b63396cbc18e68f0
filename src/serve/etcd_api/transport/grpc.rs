//! gRPC framing and status. Messages pass through tonic as bytes, so that its generic code is compiled only once.

use std::sync::Arc;

use axum::body::Body;
use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, TryFutureExt, TryStreamExt};
use hyper::{Request, Response};
use prost::bytes::{Buf, BufMut, Bytes};
use tonic::codec::{BufferSettings, Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::server::{Grpc, StreamingService};
use tonic::{Code, Status, Streaming};

use super::Rpc;
use crate::link::Link;
use crate::services::{Format, Messages, Method};
use crate::{MAX_MESSAGE_BYTES, errors};

/// The initial size of an RPC's buffers. Most messages are much smaller than tonic's default of 8 KiB.
const BUFFER_BYTES: usize = 512;
/// The responses that are ready are sent together, up to this size.
const BATCH_BYTES: usize = 32 * 1024;

pub async fn respond(link: Arc<Link>, request: Request<Body>) -> Response<Body> {
    let path = request.uri().path();
    let Some(method) = Method::from_grpc_path(path) else {
        return Status::unimplemented(format!("netsplit does not implement {path}")).into_http();
    };
    let rpc = Rpc::new(method, Format::Protobuf, link, request.headers());
    let mut server = Grpc::new(BytesCodec).max_decoding_message_size(MAX_MESSAGE_BYTES);
    server.streaming(rpc, request).await.map(Body::new)
}

/// On the wire, a unary call is a stream with one message in each direction.
impl StreamingService<Bytes> for Rpc {
    type Response = Bytes;
    type ResponseStream = Messages;
    type Future = BoxFuture<'static, Result<tonic::Response<Messages>, Status>>;

    fn call(&mut self, request: tonic::Request<Streaming<Bytes>>) -> Self::Future {
        let requests = request.into_inner().map_err(reword_size_error).boxed();
        self.clone().run(requests).map_ok(tonic::Response::new).boxed()
    }
}

/// tonic reports a message above the limit as `OutOfRange`, with its size as the first number of the text. etcd's
/// clients expect the status of grpc-go.
fn reword_size_error(error: Status) -> Status {
    match error.message().split(' ').find_map(|word| word.parse().ok()) {
        Some(bytes) if error.code() == Code::OutOfRange => errors::message_too_large(bytes),
        _ => error,
    }
}

struct BytesCodec;

impl Codec for BytesCodec {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = BytesCodec;
    type Decoder = BytesCodec;

    fn encoder(&mut self) -> BytesCodec {
        BytesCodec
    }

    fn decoder(&mut self) -> BytesCodec {
        BytesCodec
    }
}

impl Encoder for BytesCodec {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&message);
        Ok(())
    }

    fn buffer_settings(&self) -> BufferSettings {
        BufferSettings::new(BUFFER_BYTES, BATCH_BYTES)
    }
}

impl Decoder for BytesCodec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }

    fn buffer_settings(&self) -> BufferSettings {
        BufferSettings::new(BUFFER_BYTES, BATCH_BYTES)
    }
}
