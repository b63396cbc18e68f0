//! The HTTP server of one port: gRPC over HTTP/2 without TLS, and everything else over HTTP/1 or HTTP/2.

pub mod authority;
pub mod gateway;
pub mod grpc;
pub mod json_stream;

use std::convert::Infallible;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use axum::body::Body;
use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, HeaderMap};
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::server::conn::auto;
use live::{Connection, Listener};
use prost::bytes::Bytes;
use tokio::time::{Instant, timeout_at};
use tonic::Status;

use self::authority::{AuthorityMask, MaskedConnection};
use crate::link::{Caller, Link, Shutdown};
use crate::services::{self, Format, Messages, Method};

/// The limit on the open calls and streams of one HTTP/2 connection. A client queues further ones.
const MAX_CONCURRENT_STREAMS: u32 = 4096;

/// Serves the connections of a port.
pub async fn listen(mut listener: Listener, link: Arc<Link>) {
    loop {
        tokio::spawn(serve_connection(listener.accept().await, link.clone()));
    }
}

/// Serves a connection until either side closes it. A protocol error closes only this connection.
async fn serve_connection(socket: Connection, link: Arc<Link>) {
    let mut shutdown = link.connect();
    let (mut crashed, has_crashed) = (pin!(socket.closed()), socket.closed());
    let mut builder = auto::Builder::new(TokioExecutor::new());
    builder
        .http2()
        .auto_date_header(false)
        .max_concurrent_streams(MAX_CONCURRENT_STREAMS)
        // A client that exits or times out cancels all of its calls at once.
        .max_pending_accept_reset_streams(MAX_CONCURRENT_STREAMS as usize);
    let service_link = link.clone();
    let service = service_fn(move |request| respond(service_link.clone(), request));
    let socket = MaskedConnection { socket, mask: AuthorityMask::default() };
    let mut connection = pin!(builder.serve_connection(TokioIo::new(socket), service));
    let is_lost = loop {
        tokio::select! {
            biased;
            () = &mut crashed => break true,
            signal = shutdown.recv() => match signal {
                Ok(Shutdown::Graceful) => connection.as_mut().graceful_shutdown(),
                Ok(Shutdown::Immediate) | Err(_) => break true,
            },
            _ = &mut connection => break has_crashed.now_or_never().is_some(),
        }
    };
    if is_lost {
        link.lost_connections.fetch_add(1, Ordering::Relaxed);
    }
    link.disconnect();
}

fn respond(link: Arc<Link>, request: Request<Incoming>) -> BoxFuture<'static, Result<Response<Body>, Infallible>> {
    let request = request.map(Body::new);
    if header(request.headers(), CONTENT_TYPE.as_str()).is_some_and(|value| value.starts_with("application/grpc")) {
        grpc::respond(link, request).map(Ok).boxed()
    } else {
        gateway::respond(link, request).map(Ok).boxed()
    }
}

fn header<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name)?.to_str().ok()
}

/// Parses the value of `grpc-timeout`: at most eight digits and a unit.
pub fn parse_timeout(value: &str) -> Option<Duration> {
    let (digits, unit) = value.split_at_checked(value.len().checked_sub(1)?)?;
    let count = digits.parse::<u32>().ok().filter(|_| digits.len() <= 8)?;
    let unit = match unit {
        "H" => Duration::from_secs(3600),
        "M" => Duration::from_secs(60),
        "S" => Duration::from_secs(1),
        "m" => Duration::from_millis(1),
        "u" => Duration::from_micros(1),
        "n" => Duration::from_nanos(1),
        _ => return None,
    };
    Some(unit * count)
}

/// An RPC whose headers have arrived.
#[derive(Clone)]
struct Rpc {
    method: Method,
    format: Format,
    caller: Caller,
    deadline: Option<Instant>,
}

impl Rpc {
    fn new(method: Method, format: Format, link: Arc<Link>, headers: &HeaderMap) -> Rpc {
        let has_leader = match format {
            Format::Protobuf => "hasleader",
            Format::Json => "grpc-metadata-hasleader",
        };
        let caller = Caller { link, require_leader: header(headers, has_leader) == Some("true") };
        let timeout = header(headers, "grpc-timeout").and_then(parse_timeout);
        Rpc { method, format, caller, deadline: timeout.and_then(|timeout| Instant::now().checked_add(timeout)) }
    }

    /// Returns the responses: a unary call's when it has succeeded, and a stream's at once.
    async fn run(self, requests: Messages) -> Result<Messages, Status> {
        let Rpc { method, format, caller, deadline } = self;
        let responses = match method {
            Method::Watch => services::watch::watch(&caller, format, requests),
            Method::LeaseKeepAlive => services::lease::keep_alive(&caller, format, requests),
            Method::Observe => {
                let request = before(deadline, single_request(requests, format)).await??;
                services::election::observe(caller, format, format.decode(request)?)
            }
            Method::Unary(method) => {
                let call =
                    async { services::call(method, &caller, format, single_request(requests, format).await?).await };
                return Ok(stream::iter([Ok(before(deadline, call).await??)]).boxed());
            }
        };
        let next = move |mut responses: Messages| async move {
            Ok(before(deadline, responses.next()).await?.transpose()?.map(|response| (response, responses)))
        };
        Ok(stream::try_unfold(responses, next).boxed())
    }
}

/// Reads the request of an RPC that takes only one. As in grpc-gateway, further JSON objects are ignored.
async fn single_request(mut requests: Messages, format: Format) -> Result<Bytes, Status> {
    let request = match (requests.next().await, format) {
        (Some(request), _) => request?,
        (None, Format::Json) => return Ok(Bytes::from_static(b"{}")),
        (None, Format::Protobuf) => return Err(Status::internal("grpc: missing request message")),
    };
    // Unless the body is read to its end, HTTP/2 resets the stream and HTTP/1 closes the connection.
    while requests.next().await.transpose()?.is_some() {
        if matches!(format, Format::Protobuf) {
            return Err(Status::invalid_argument("more than one request message"));
        }
    }
    Ok(request)
}

/// Awaits a future, or drops it at the deadline.
async fn before<T>(deadline: Option<Instant>, future: impl Future<Output = T>) -> Result<T, Status> {
    let Some(deadline) = deadline else { return Ok(future.await) };
    timeout_at(deadline, future).await.map_err(|_| Status::deadline_exceeded(etcd::errors::DEADLINE_EXCEEDED))
}
