//! The JSON gateway under `/v3`, and `/version`, `/health` and `/metrics`.

use std::convert::Infallible;
use std::sync::Arc;

use axum::body::Body;
use futures_util::{StreamExt, stream};
use hyper::header::{CONTENT_TYPE, HeaderValue, ORIGIN};
use hyper::{Request, Response, StatusCode};
use prost::bytes::Bytes;
use serde_json::{Value, json};
use tonic::{Code, Status};

use super::{Rpc, json_stream};
use crate::link::{Caller, Link};
use crate::services::{Format, Method, maintenance};
use crate::{VERSION, metrics};

const JSON: &str = "application/json";
const TEXT: &str = "text/plain; charset=utf-8";
const PROMETHEUS_TEXT: &str = "text/plain; version=0.0.4; charset=utf-8";

pub async fn respond(link: Arc<Link>, request: Request<Body>) -> Response<Body> {
    // Browsers send `Origin` with every POST. Without this check, any website could read and write the store.
    if request.headers().contains_key(ORIGIN) {
        return error_response(&Status::permission_denied("netsplit refuses requests from web pages"));
    }
    let path = request.uri().path();
    let method = match (path.strip_prefix("/v3/").or_else(|| path.strip_prefix("/v3beta/")), path) {
        (Some(name), _) => Method::from_gateway_path(name),
        (None, "/version" | "/health") if request.method() != hyper::Method::GET => return method_not_allowed(),
        (None, "/version") => return version(),
        (None, "/health") => return health(link, request.uri().query().unwrap_or_default().to_owned()).await,
        (None, "/metrics") => return response(StatusCode::OK, PROMETHEUS_TEXT, metrics::render(&link).await.into()),
        (None, _) => return response(StatusCode::NOT_FOUND, TEXT, "404 page not found\n".into()),
    };
    match method {
        None => error_response(&Status::unimplemented(format!("netsplit does not implement {path}"))),
        Some(_) if request.method() != hyper::Method::POST => method_not_allowed(),
        Some(method) => {
            let rpc = Rpc::new(method, Format::Json, link, request.headers());
            serve(rpc, request.into_body()).await.unwrap_or_else(|error| error_response(&error))
        }
    }
}

async fn serve(rpc: Rpc, body: Body) -> Result<Response<Body>, Status> {
    let is_unary = matches!(rpc.method, Method::Unary(_));
    let mut responses = rpc.run(json_stream::objects(body)).await?;
    let Some(first) = responses.next().await else { return Ok(response(StatusCode::OK, JSON, Body::empty())) };
    if is_unary {
        return Ok(response(StatusCode::OK, JSON, first?.into()));
    }
    // The first message of a stream decides its HTTP status.
    let status = first.as_ref().map_or_else(|error| http_status(error.code()), |_| StatusCode::OK);
    let lines = stream::iter([first]).chain(responses).map(|item| Ok::<_, Infallible>(stream_line(item)));
    Ok(response(status, JSON, Body::from_stream(lines)))
}

/// One line of a stream. An error has the fields of both etcd 3.6 and its predecessors.
fn stream_line(item: Result<Bytes, Status>) -> Vec<u8> {
    match item {
        Ok(message) => [&b"{\"result\":"[..], &message, b"}\n"].concat(),
        Err(error) => {
            let (code, status) = (error.code() as i32, http_status(error.code()));
            let fields = json!({
                "code": code,
                "message": error.message(),
                "grpc_code": code,
                "http_code": status.as_u16(),
                "http_status": status.canonical_reason(),
            });
            format!("{{\"error\":{fields}}}\n").into_bytes()
        }
    }
}

/// `error` repeats `message` for clients of etcd 3.5 and earlier.
fn error_response(error: &Status) -> Response<Body> {
    let message = Value::from(error.message());
    let body = format!(r#"{{"error":{message},"message":{message},"code":{}}}"#, error.code() as i32);
    response(http_status(error.code()), JSON, body.into())
}

/// The mapping of grpc-gateway v2 (`HTTPStatusFromCode`), for the codes that occur.
fn http_status(code: Code) -> StatusCode {
    match code {
        Code::InvalidArgument | Code::FailedPrecondition | Code::OutOfRange => StatusCode::BAD_REQUEST,
        Code::PermissionDenied => StatusCode::FORBIDDEN,
        Code::NotFound => StatusCode::NOT_FOUND,
        Code::ResourceExhausted => StatusCode::TOO_MANY_REQUESTS,
        Code::Unimplemented => StatusCode::NOT_IMPLEMENTED,
        Code::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
        Code::DeadlineExceeded => StatusCode::GATEWAY_TIMEOUT,
        _ => StatusCode::INTERNAL_SERVER_ERROR,
    }
}

fn version() -> Response<Body> {
    let body = format!(r#"{{"etcdserver":"{VERSION}","etcdcluster":"{VERSION}","storage":"{VERSION}"}}"#);
    response(StatusCode::OK, JSON, body.into())
}

async fn health(link: Arc<Link>, query: String) -> Response<Body> {
    match maintenance::check_health(&Caller { link, require_leader: false }, &query).await {
        Ok(()) => response(StatusCode::OK, TEXT, r#"{"health":"true","reason":""}"#.into()),
        Err(reason) => {
            let body = format!("{}\n", json!({"health": "false", "reason": reason}));
            response(StatusCode::SERVICE_UNAVAILABLE, TEXT, body.into())
        }
    }
}

fn method_not_allowed() -> Response<Body> {
    response(StatusCode::METHOD_NOT_ALLOWED, TEXT, "Method Not Allowed\n".into())
}

fn response(status: StatusCode, content_type: &'static str, body: Body) -> Response<Body> {
    let mut response = Response::new(body);
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    response
}
