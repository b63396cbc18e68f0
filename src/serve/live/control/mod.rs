//! The HTTP endpoint through which tests and the page read and drive a live cluster.

mod events;
mod guard;
mod state;

use std::convert::Infallible;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::http::{StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::serve::ListenerExt as _;
use serde_json::{Value, json};
use sim::Time;
use text::Diagnostic;
use tokio::net::TcpListener;
use tokio::sync::{oneshot, watch};

pub(crate) use self::guard::OwnHosts;
use crate::job::JobReport;
use crate::listener::PortBarrier;
use crate::recording::{Journal, size};
use crate::runner::Runner;
use crate::{Cluster, validation};

const MAX_BODY_BYTES: usize = 64 << 10;
/// The limit on requests that are waiting in `until`, `run` and the like.
const MAX_JOBS: usize = 256;

#[derive(Clone)]
pub(crate) struct Control {
    pub cluster: Cluster,
    pub ports: Vec<PortBarrier>,
    pub journal: watch::Receiver<Journal>,
    pub hosts: OwnHosts,
    /// The name of the recording's file.
    pub file: Option<String>,
}

impl Control {
    /// Serves the endpoint, and `page` on all other paths.
    pub async fn serve(self, socket: TcpListener, page: Router) {
        let router = Router::new()
            .route("/do", post(run_lines))
            .route("/state", get(read_state))
            .route("/script", get(read_script))
            .route("/events", get(follow))
            .method_not_allowed_fallback(wrong_method)
            .fallback_service(page)
            .layer(middleware::from_fn_with_state(self.hosts.clone(), refuse_foreign))
            .with_state(self);
        let socket = socket.tap_io(|stream| drop(stream.set_nodelay(true)));
        let _never_returns = axum::serve(socket, router).await;
    }

    async fn state(&self) -> Option<Value> {
        let file = self.file.clone();
        self.cluster.call(move |runner| state::describe(runner, file.as_deref())).await
    }
}

/// A request that was not carried out.
struct Refusal(StatusCode, Diagnostic);

impl Refusal {
    fn stopped() -> Refusal {
        Refusal(StatusCode::SERVICE_UNAVAILABLE, Diagnostic::new("the cluster has stopped", ""))
    }

    fn invalid(error: Diagnostic) -> Refusal {
        Refusal(StatusCode::BAD_REQUEST, error)
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        json_response(self.0, &json!({"ok": false, "error": error_json(&self.1)}))
    }
}

async fn refuse_foreign(State(hosts): State<OwnHosts>, request: Request, next: Next) -> Response {
    match guard::check(request.headers(), &hosts) {
        Ok(()) => next.run(request).await,
        Err(error) => Refusal(StatusCode::FORBIDDEN, error).into_response(),
    }
}

async fn wrong_method() -> Refusal {
    let hint = "use POST for /do, and GET for /state, /script and /events";
    Refusal(StatusCode::METHOD_NOT_ALLOWED, Diagnostic::new("this path does not take this method", hint))
}

async fn run_lines(State(control): State<Control>, body: Body) -> Result<Response, Refusal> {
    let body = axum::body::to_bytes(body, MAX_BODY_BYTES).await.map_err(|_| {
        let message = format!("the body is larger than {}", size(MAX_BODY_BYTES));
        Refusal(StatusCode::PAYLOAD_TOO_LARGE, Diagnostic::new(message, "split it into several requests"))
    })?;
    let text = str::from_utf8(&body)
        .map_err(|_| Refusal::invalid(Diagnostic::new("the body is not UTF-8", "send script lines as plain text")))?;
    let script = validation::parse_lines(text).map_err(Refusal::invalid)?;
    let (reply, report) = oneshot::channel();
    let start = move |runner: &mut Runner| {
        validation::validate(&script, &*runner.engine, &runner.info).map_err(Refusal::invalid)?;
        if runner.job_count() >= MAX_JOBS {
            let error = Diagnostic::new(format!("{MAX_JOBS} requests are already waiting"), "let some of them finish");
            return Err(Refusal(StatusCode::TOO_MANY_REQUESTS, error));
        }
        runner.start_job(script, Some(reply));
        Ok(())
    };
    control.cluster.call(start).await.ok_or_else(Refusal::stopped)??;
    let JobReport { time, leader, results, failure } = report.await.map_err(|_| Refusal::stopped())?;
    for port in &control.ports {
        port.wait().await;
    }
    let mut answer = json!({"ok": failure.is_none(), "time": seconds(time), "leader": leader, "results": results});
    if let Some(failure) = &failure {
        answer["error"] = error_json(failure);
    }
    Ok(json_response(if failure.is_none() { StatusCode::OK } else { StatusCode::CONFLICT }, &answer))
}

async fn read_state(State(control): State<Control>) -> Result<Response, Refusal> {
    Ok(json_response(StatusCode::OK, &control.state().await.ok_or_else(Refusal::stopped)?))
}

async fn read_script(State(control): State<Control>) -> Result<Response, Refusal> {
    let read = |runner: &mut Runner| {
        let trace_hash = runner.trace_hash();
        runner.recording.script(runner.engine.position(), trace_hash)
    };
    let pieces = control.cluster.call(read).await.ok_or_else(Refusal::stopped)?;
    let pieces = pieces.into_iter().map(|piece| Ok::<_, Infallible>(Bytes::copy_from_slice(piece.as_bytes())));
    Ok(response(StatusCode::OK, "text/plain; charset=utf-8", Body::from_stream(futures_util::stream::iter(pieces))))
}

async fn follow(State(control): State<Control>) -> Response {
    response(StatusCode::OK, "text/event-stream", Body::from_stream(events::stream(control)))
}

fn response(status: StatusCode, content_type: &'static str, body: Body) -> Response {
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::CACHE_CONTROL, "no-store"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (status, headers, body).into_response()
}

fn json_response(status: StatusCode, value: &Value) -> Response {
    response(status, "application/json", Body::from(format!("{value}\n")))
}

fn error_json(Diagnostic { line, column, message, hint }: &Diagnostic) -> Value {
    json!({"line": line, "column": column, "message": message.as_str(), "hint": hint.as_str()})
}

fn seconds(time: Time) -> f64 {
    time.0 as f64 / 1e6
}
