//! Writes to the clipboard.

use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Clipboard, window};

/// Returns false if permission is denied or there is no clipboard, as on a page that is not served securely.
pub async fn copy_to_clipboard(text: &str) -> bool {
    match clipboard() {
        Some(clipboard) => JsFuture::from(clipboard.write_text(text)).await.is_ok(),
        None => false,
    }
}

fn clipboard() -> Option<Clipboard> {
    let navigator: JsValue = window()?.navigator().into();
    Reflect::get(&navigator, &"clipboard".into()).ok()?.dyn_into().ok()
}
