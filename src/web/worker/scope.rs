//! The Web Worker's global scope: its message port and its clock.

use js_sys::{Array, Uint8Array};
use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};
use worker_api::{Reply, Request, decode, encode};

/// Returns a clock that gives the microseconds since the worker started.
pub fn clock() -> impl Fn() -> u64 {
    let performance = scope().performance().expect("workers have a clock");
    move || (performance.now() * 1_000.0) as u64
}

fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}

/// Serves the page's requests. `handle` returns the final reply, and may send progress replies through its callback.
pub fn listen(mut handle: impl FnMut(Request, &mut dyn FnMut(Reply)) -> Reply + 'static) {
    let scope = scope();
    let sender = scope.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let bytes = event.data().unchecked_into::<Uint8Array>().to_vec();
        // An undecodable request gets no reply. The page then times out and replaces this worker.
        let Some(request) = decode::<Request>(&bytes) else { return };
        let post = |reply: Reply| {
            let bytes = Uint8Array::from(encode(&reply).as_slice());
            sender.post_message_with_transfer(&bytes, &Array::of1(&bytes.buffer())).expect("bytes can be sent");
        };
        post(handle(request, &mut |progress| post(progress)));
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    // A message that arrives before the handler is set would be lost, so the page waits for this empty one.
    scope.post_message(&Uint8Array::new_with_length(0)).expect("an empty message can be sent");
}
