//! The file that `netsplit open FILE` serves, named by the `given` query parameter.

use js_sys::{Array, encode_uri_component};
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

use crate::platform::{fragment, http};

pub fn name() -> Option<String> {
    fragment::query_parameter("given")
}

/// Returns `None` if the file cannot be loaded.
pub async fn fetch(name: &str) -> Option<File> {
    let response = http::fetch(&format!("given/{}", encode_uri_component(name))).await?;
    let blob = JsFuture::from(response.blob().ok()?).await.ok()?;
    File::new_with_blob_sequence(&Array::of1(&blob), name).ok()
}
