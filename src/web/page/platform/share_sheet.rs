//! The system's share sheet. Safari may refuse to copy a link that a worker made after the click, but opens this.

use js_sys::{Function, Object, Promise, Reflect};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};

pub fn is_available() -> bool {
    share_function().is_some()
}

/// Offers `url` for copying or sending. Call it in the handler of a click.
pub fn open(url: &str) -> Option<()> {
    let data = Object::new();
    Reflect::set(&data, &"url".into(), &url.into()).ok()?;
    let shared: Promise = share_function()?.call1(&gloo::utils::window().navigator(), &data).ok()?.unchecked_into();

    // Closing the sheet rejects the promise.
    spawn_local(async move { drop(JsFuture::from(shared).await) });
    Some(())
}

fn share_function() -> Option<Function> {
    Reflect::get(&gloo::utils::window().navigator(), &"share".into()).ok()?.dyn_into().ok()
}
