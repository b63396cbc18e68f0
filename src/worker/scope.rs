//! The Web Worker's global scope: its message port and its clock.

use js_sys::{Array, Uint8Array};
use wasm_bindgen::{JsCast, closure::Closure};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};
use worker_api::{Envelope, Reply, Request, decode, encode};

/// Microseconds since the worker began.
pub fn clock() -> impl Fn() -> u64 {
    let performance = scope().performance().expect("workers have a clock");
    move || (performance.now() * 1_000.0) as u64
}

fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}

/// Answers what the page asks. The last reply is returned; what is told before it says how far the work has come.
pub fn listen(mut answer: impl FnMut(Request, &mut dyn FnMut(Reply)) -> Reply + 'static) {
    let scope = scope();
    let sender = scope.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let bytes = event.data().unchecked_into::<Uint8Array>().to_vec();
        // What cannot be read is answered by silence, for which the page gives this worker up.
        let Some(Envelope { id: number, body }) = decode::<Envelope<Request>>(&bytes) else { return };
        let say = |body: Reply| {
            let bytes = Uint8Array::from(encode(&Envelope { id: number, body }).as_slice());
            sender.post_message_with_transfer(&bytes, &Array::of1(&bytes.buffer())).expect("bytes can be sent");
        };
        say(answer(body, &mut |progress| say(progress)));
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    // What arrives before a handler is set is lost: the page waits for this before it speaks.
    scope.post_message(&Uint8Array::new_with_length(0)).expect("an empty message can be sent");
}
