//! The control interface of `netsplit serve`, which has the page's origin.

use std::rc::Rc;

use gloo::events::EventListener;
use js_sys::{Array, JSON, Reflect};
use text::Text;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{EventSource, MessageEvent, RequestInit, Response};
use worker_api::Diagnostic;

use crate::platform::fragment;

/// The URL of the session's script.
pub const SCRIPT_URL: &str = "script";

/// Whether the URL asks to follow a live cluster.
pub fn is_requested() -> bool {
    fragment::query_parameter("live").is_some() && fragment::current().is_none()
}

pub enum ClusterEvent {
    /// The script's header. It comes first.
    Setup(String),
    /// The next lines of the script.
    Lines(String),
    /// The cluster's state as JSON; see [`parse_endpoints`].
    Status(String),
    /// The recording has reached its budget, and the cluster keeps running.
    RecordingStopped,
    Disconnected,
}

/// The stream of `GET /events`. Dropping it closes the connection, which the browser would otherwise retry.
pub struct EventStream {
    source: EventSource,
    _listeners: Vec<EventListener>,
}

impl EventStream {
    pub fn open(on_event: Rc<dyn Fn(ClusterEvent)>) -> Option<EventStream> {
        let source = EventSource::new("events").ok()?;
        let listen = |name: &'static str| {
            let on_event = on_event.clone();
            EventListener::new(&source, name, move |event| {
                let data = event.dyn_ref::<MessageEvent>().and_then(|event| event.data().as_string());
                on_event(match (name, data.unwrap_or_default()) {
                    ("setup", header) => ClusterEvent::Setup(header),
                    ("lines", lines) => ClusterEvent::Lines(lines),
                    ("status", json) => ClusterEvent::Status(json),
                    ("end", reason) if reason == "budget" => ClusterEvent::RecordingStopped,
                    _ => ClusterEvent::Disconnected,
                });
            })
        };
        let listeners = ["setup", "lines", "status", "end", "error"].into_iter().map(listen).collect();
        Some(EventStream { source, _listeners: listeners })
    }
}

impl Drop for EventStream {
    fn drop(&mut self) {
        self.source.close();
    }
}

pub fn parse_endpoints(status: &str) -> Vec<Endpoint> {
    let endpoint = |value: JsValue| Endpoint {
        address: string(&value, "address"),
        member: string(&value, "member"),
        client: string(&value, "client"),
    };
    items(&JSON::parse(status).unwrap_or_default(), "endpoints").into_iter().map(endpoint).collect()
}

pub enum CommandResult {
    Applied,
    /// No line had an effect. The reason is in English.
    NoEffect(String),
    Rejected(Diagnostic),
}

/// Executes script lines on the cluster. Returns `None` if it does not answer.
pub async fn execute(lines: &str) -> Option<CommandResult> {
    let request = RequestInit::new();
    request.set_method("POST");
    request.set_body(&lines.into());
    let response = JsFuture::from(gloo::utils::window().fetch_with_str_and_init("do", &request)).await.ok()?;
    let response: Response = response.unchecked_into();
    let body = JsFuture::from(response.json().ok()?).await.ok()?;
    if !response.ok() {
        let text = |name| Text::key(string(&field(&body, "error"), name));
        return Some(CommandResult::Rejected(Diagnostic::new(text("message"), text("hint"))));
    }
    let reasons: Vec<String> = items(&body, "results").iter().map(|result| string(result, "no_effect")).collect();
    let reason = reasons.first().filter(|_| !reasons.iter().any(String::is_empty));
    Some(reason.cloned().map_or(CommandResult::Applied, CommandResult::NoEffect))
}

fn field(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

fn string(object: &JsValue, name: &str) -> String {
    field(object, name).as_string().unwrap_or_default()
}

fn items(object: &JsValue, name: &str) -> Vec<JsValue> {
    field(object, name).dyn_into::<Array>().map(|array| array.to_vec()).unwrap_or_default()
}

/// An address at which real clients reach a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint {
    pub address: String,
    pub member: String,
    /// The external client for its connections; empty if each connection gets its own.
    pub client: String,
}
