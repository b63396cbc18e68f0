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
    // Firefox and WebKit treat a download in a frame as its navigation, which the content security policy forbids.
    let frame = gloo::utils::window().frame_element().ok().flatten();
    let document = frame.and_then(|frame| frame.owner_document()).unwrap_or_else(gloo::utils::document);

    if let Ok(link) = document.create_element("a") {
        let _ = link.set_attribute("href", url);
        let _ = link.set_attribute("download", name);
        // An element of another window is no instance of this window's classes.
        link.unchecked_into::<HtmlElement>().click();
    }
}

pub fn text_data_url(text: &str) -> String {
    format!("data:text/plain;charset=utf-8,{}", js_sys::encode_uri_component(text))
}
