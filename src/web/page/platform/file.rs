//! Reads and creates the `File` objects of dropped or chosen files.

use js_sys::{Array, Uint8Array};
use wasm_bindgen_futures::JsFuture;
use web_sys::File;

/// A file with this content.
pub fn text_file(name: &str, text: &str) -> Option<File> {
    File::new_with_str_sequence(&Array::of1(&text.into()), name).ok()
}

/// Returns at most `length` bytes, or `None` if the browser cannot read the file.
pub async fn read_start(file: &File, length: usize) -> Option<Vec<u8>> {
    let start = file.slice_with_f64_and_f64(0.0, length as f64).ok()?;
    Some(Uint8Array::new(&JsFuture::from(start.array_buffer()).await.ok()?).to_vec())
}

/// Returns the file's bytes, or `None` if the browser cannot read it.
pub async fn read_file(file: &File) -> Option<Vec<u8>> {
    read_start(file, file.size() as usize).await
}
