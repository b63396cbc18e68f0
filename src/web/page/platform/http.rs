//! HTTP requests to the page's own site.

use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Response, window};

/// Sends a GET request. Returns `None` on a network error or a status other than 2xx.
pub async fn fetch(url: &str) -> Option<Response> {
    let response: Response = JsFuture::from(window()?.fetch_with_str(url)).await.ok()?.dyn_into().ok()?;
    response.ok().then_some(response)
}
