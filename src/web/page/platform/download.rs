//! Saves generated text and images as files.

use gloo::timers::callback::Timeout;
use js_sys::{Array, Uint8Array};
use wasm_bindgen::JsCast;
use web_sys::{Blob, BlobPropertyBag, HtmlElement, Url};

/// Downloads text as a file called `name`.
pub fn download_text(name: &str, text: &str) {
    click_download_link(name, &text_data_url(text));
}

/// Downloads HTML as a file called `name`. It uses a blob, since data URLs are limited in size.
pub fn download_html(name: &str, page: &str) {
    download_bytes(name, "text/html;charset=utf-8", page.as_bytes());
}

pub fn download_bytes(name: &str, media_type: &str, bytes: &[u8]) {
    let kind = BlobPropertyBag::new();
    kind.set_type(media_type);
    let blob = Blob::new_with_u8_array_sequence_and_options(&Array::of1(&Uint8Array::from(bytes)), &kind);
    if let Some(url) = blob.ok().and_then(|blob| Url::create_object_url_with_blob(&blob).ok()) {
        click_download_link(name, &url);
        // The browser has read the blob long before then.
        Timeout::new(60_000, move || drop(Url::revoke_object_url(&url))).forget();
    }
}

fn click_download_link(name: &str, url: &str) {
    let link = gloo::utils::document().create_element("a").ok().and_then(|link| link.dyn_into::<HtmlElement>().ok());
    if let Some(link) = link {
        let _ = link.set_attribute("href", url);
        let _ = link.set_attribute("download", name);
        link.click();
    }
}

pub fn text_data_url(text: &str) -> String {
    format!("data:text/plain;charset=utf-8,{}", js_sys::encode_uri_component(text))
}
