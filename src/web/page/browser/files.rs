//! The site's generated files: menu, translation tables and manual.
//!
//! A published site has them as static files. Under trunk the worker generates them on request.

use std::cell::Cell;

use futures_channel::oneshot;
use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use worker_api::{Reply, Request};

use super::{http, site};
use crate::workers::on_demand;

/// Returns `None` if the file does not exist or cannot be loaded.
pub async fn load_bytes(path: &str) -> Option<Vec<u8>> {
    match site::published_folder() {
        Some(folder) => download(&format!("{folder}/{path}")).await,
        None => generate(path).await,
    }
}

pub async fn load_text(path: &str) -> Option<String> {
    String::from_utf8(load_bytes(path).await?).ok()
}

async fn download(url: &str) -> Option<Vec<u8>> {
    let bytes = JsFuture::from(http::fetch(url).await?.array_buffer().ok()?).await.ok()?;
    Some(Uint8Array::new(&bytes).to_vec())
}

async fn generate(path: &str) -> Option<Vec<u8>> {
    let (sender, receiver) = oneshot::channel();
    let sender = Cell::new(Some(sender));
    let _worker = on_demand::start(Request::File { path: path.to_owned() }, move |reply| {
        if let Some(sender) = sender.take() {
            let _ = sender.send(reply);
        }
    });
    match receiver.await {
        Ok(Reply::Encoded { bytes }) => Some(bytes),
        _ => None,
    }
}
