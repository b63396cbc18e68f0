//! The harness's JavaScript modules. The test runner serves them from the package's folder.

use wasm_bindgen::prelude::{JsValue, wasm_bindgen};
use web_sys::Element;

#[wasm_bindgen(raw_module = "/harness/environment.js")]
extern "C" {
    pub fn load(fragment: &str) -> Element;
    pub fn unload();
    #[wasm_bindgen(js_name = takeErrors)]
    pub fn take_errors() -> Vec<String>;
    #[wasm_bindgen(js_name = askWorker)]
    pub async fn ask_worker(request: Vec<u8>) -> JsValue;
    #[wasm_bindgen(js_name = hasPendingRequest)]
    pub fn has_pending_request() -> bool;
    #[wasm_bindgen(js_name = crashWorkers)]
    pub fn crash_workers();
    pub async fn sleep(milliseconds: u32);
    #[wasm_bindgen(js_name = nextFrame)]
    pub async fn next_frame();
    #[wasm_bindgen(js_name = hasPendingFrame)]
    pub fn has_pending_frame() -> bool;
    #[wasm_bindgen(js_name = downloadName)]
    pub fn download_name() -> Option<String>;
    #[wasm_bindgen(js_name = takeDownload)]
    pub async fn take_download() -> JsValue;
    #[wasm_bindgen(js_name = clipboardText)]
    pub fn clipboard_text() -> String;
    #[wasm_bindgen(js_name = denyClipboard)]
    pub fn deny_clipboard();
}

#[wasm_bindgen(raw_module = "/harness/query.js")]
extern "C" {
    #[wasm_bindgen(js_name = allByRole)]
    pub fn all_by_role(role: &str) -> Vec<Element>;
    #[wasm_bindgen(js_name = accessibleName)]
    pub fn accessible_name(element: &Element) -> String;
}

#[wasm_bindgen(raw_module = "/harness/input.js")]
extern "C" {
    #[wasm_bindgen(js_name = resetInput)]
    pub fn reset_input();
    #[wasm_bindgen(js_name = moveMouse)]
    pub fn move_mouse(x: i32, y: i32);
    #[wasm_bindgen(js_name = pressMouse)]
    pub fn press_mouse(button: u8);
    #[wasm_bindgen(js_name = releaseMouse)]
    pub fn release_mouse(button: u8, click_count: u8);
    #[wasm_bindgen(js_name = turnWheel)]
    pub fn turn_wheel(delta_x: i32, delta_y: i32);
    #[wasm_bindgen(catch, js_name = clickablePoint)]
    pub fn clickable_point(element: &Element) -> Result<Vec<i32>, JsValue>;
    pub fn focus(element: &Element);
    #[wasm_bindgen(js_name = pressKey)]
    pub fn press_key(key: &str);
    #[wasm_bindgen(js_name = releaseKey)]
    pub fn release_key(key: &str);
    #[wasm_bindgen(js_name = insertText)]
    pub fn insert_text(text: &str);
    #[wasm_bindgen(js_name = setValue)]
    pub fn set_value(element: &Element, value: &str);
    #[wasm_bindgen(js_name = dragFiles)]
    pub fn drag_files(event: &str, names: Vec<String>, texts: Vec<String>);
    #[wasm_bindgen(js_name = chooseFile)]
    pub fn choose_file(input: &Element, name: &str, text: &str);
    pub fn paste(text: &str);
}
