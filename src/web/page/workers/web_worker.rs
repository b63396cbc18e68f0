//! A Web Worker that exchanges byte messages. Dropping it terminates the worker.

use std::cell::Cell;
use std::rc::Rc;

use js_sys::{Array, Uint8Array};
use serde::Serialize;
use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{Event, MessageEvent, Url, Worker};
use worker_api::encode;

use crate::browser::site;

pub struct WebWorker {
    worker: Worker,
    failed: Rc<Cell<bool>>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(Event)>,
}

impl WebWorker {
    /// Starts the worker for `system`; `on_bytes` gets each of its messages. The first message is empty and signals
    /// that the worker is ready. Anything sent before it is lost.
    pub fn start(system: &str, on_bytes: impl Fn(Vec<u8>) + 'static) -> Option<WebWorker> {
        let base = web_sys::window()?.document()?.base_uri().ok()??;
        let address = Url::new_with_base(&site::worker_url(system), &base).ok()?.href();
        let worker = Worker::new(&address).ok()?;
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            on_bytes(event.data().unchecked_into::<Uint8Array>().to_vec());
        });
        let failed = Rc::new(Cell::new(false));
        let flag = failed.clone();
        let on_error = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
            event.prevent_default();
            flag.set(true);
        });
        worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Some(WebWorker { worker, failed, _on_message: on_message, _on_error: on_error })
    }

    pub fn send(&self, message: &impl Serialize) {
        let bytes = Uint8Array::from(encode(message).as_slice());
        if self.worker.post_message_with_transfer(&bytes, &Array::of1(&bytes.buffer())).is_err() {
            self.mark_failed();
        }
    }

    pub fn mark_failed(&self) {
        self.failed.set(true);
    }

    pub fn has_failed(&self) -> bool {
        self.failed.get()
    }
}

impl Drop for WebWorker {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}
