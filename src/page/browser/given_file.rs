//! The file that `netsplit open FILE` serves, named by the `given` query parameter.

use js_sys::{Array, encode_uri_component};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{File, Response, window};

pub fn name() -> Option<String> {
    super::fragment::query_parameter("given")
}

/// Returns `None` if the file cannot be loaded.
pub async fn fetch(name: &str) -> Option<File> {
    let request = window()?.fetch_with_str(&format!("given/{}", encode_uri_component(name)));
    let response: Response = JsFuture::from(request).await.ok()?.dyn_into().ok()?;
    let blob = JsFuture::from(response.ok().then(|| response.blob().ok())??).await.ok()?;
    File::new_with_blob_sequence(&Array::of1(&blob), name).ok()
}
