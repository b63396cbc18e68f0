//! A Web Worker that exchanges byte messages. Dropping it terminates the worker.

use futures_channel::mpsc::{UnboundedReceiver, UnboundedSender, unbounded};
use futures_util::StreamExt as _;
use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Interval;
use js_sys::{Array, Uint8Array};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Event, MessageEvent, Url, Worker};

/// A timeout counts ticks of this length while the tab is visible, so neither a hidden tab nor sleep lets it expire.
const TICK_MS: u32 = 500;

thread_local! {
    static IGNORE_ERROR: Closure<dyn Fn(Event)> = Closure::new(|event: Event| event.prevent_default());
}

enum Signal {
    Message(Vec<u8>),
    Error,
    Tick,
}

pub struct WebWorker {
    worker: Worker,
    sender: UnboundedSender<Signal>,
    signals: UnboundedReceiver<Signal>,
    _listeners: [EventListener; 2],
}

impl WebWorker {
    /// Starts the script at `url`, which is relative to the document.
    pub fn start(url: &str) -> Option<WebWorker> {
        let base = gloo::utils::document().base_uri().ok()??;
        let worker = Worker::new(&Url::new_with_base(url, &base).ok()?.href()).ok()?;
        let (sender, signals) = unbounded();
        let (messages, errors) = (sender.clone(), sender.clone());
        let on_message = EventListener::new(&worker, "message", move |event| {
            let bytes = event.unchecked_ref::<MessageEvent>().data().unchecked_into::<Uint8Array>();
            let _ = messages.unbounded_send(Signal::Message(bytes.to_vec()));
        });
        let options = EventListenerOptions::enable_prevent_default();
        let on_error = EventListener::new_with_options(&worker, "error", options, move |event| {
            event.prevent_default();
            let _ = errors.unbounded_send(Signal::Error);
        });
        Some(WebWorker { worker, sender, signals, _listeners: [on_message, on_error] })
    }

    /// Returns `None` if the browser refuses the message.
    pub fn send(&self, bytes: &[u8]) -> Option<()> {
        let bytes = Uint8Array::from(bytes);
        self.worker.post_message_with_transfer(&bytes, &Array::of1(&bytes.buffer())).ok()
    }

    /// Returns the next message, or `None` if the worker has an error or the timeout expires.
    pub async fn receive(&mut self, timeout_ms: Option<u32>) -> Option<Vec<u8>> {
        let ticks = self.sender.clone();
        let _timer = Interval::new(TICK_MS, move || _ = ticks.unbounded_send(Signal::Tick));
        let mut waited_ms = 0;
        while timeout_ms.is_none_or(|timeout_ms| waited_ms <= timeout_ms) {
            match self.signals.next().await? {
                Signal::Message(bytes) => return Some(bytes),
                Signal::Error => break,
                Signal::Tick if gloo::utils::document().hidden() => {}
                Signal::Tick => waited_ms += TICK_MS,
            }
        }
        None
    }
}

impl Drop for WebWorker {
    fn drop(&mut self) {
        // Terminating aborts a download of the worker's script, which Chromium would log as an uncaught error.
        IGNORE_ERROR.with(|handler| self.worker.set_onerror(Some(handler.as_ref().unchecked_ref())));
        self.worker.terminate();
    }
}
