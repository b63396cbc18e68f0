//! The site's generated files: menu, translation tables and manual.
//!
//! A published site has them as static files. Under trunk the worker generates them on request.

use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use worker_api::Request;

use crate::platform::{http, site};
use crate::runtime::workers::pool;

/// Returns `None` if the file does not exist or cannot be loaded.
pub async fn load_bytes(path: &str) -> Option<Vec<u8>> {
    match site::published_folder() {
        Some(folder) => download(&format!("{folder}/{path}")).await,
        None => pool::request_encoded(&Request::File { path: path.to_owned() }).await,
    }
}

pub async fn load_text(path: &str) -> Option<String> {
    String::from_utf8(load_bytes(path).await?).ok()
}

async fn download(url: &str) -> Option<Vec<u8>> {
    let bytes = JsFuture::from(http::fetch(url).await?.array_buffer().ok()?).await.ok()?;
    Some(Uint8Array::new(&bytes).to_vec())
}
