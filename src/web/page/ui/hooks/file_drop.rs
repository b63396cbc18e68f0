//! Files that are dropped or pasted anywhere on the page.

use gloo::events::{EventListener, EventListenerOptions};
use ui_strings::Strings;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{ClipboardEvent, DataTransfer, DragEvent, Element, Event, File};
use yew::{Callback, hook, use_effect_with};

use crate::model::import::strings::ImportStrings;
use crate::platform::file::text_file;
use crate::runtime::dropped_files::file_to_open;

/// Emits the one file that stands for those that are dropped together.
#[hook]
pub fn use_file_drop(on_file: Callback<File>) {
    use_dropped_files(Callback::from(move |files: Vec<File>| {
        let on_file = on_file.clone();
        spawn_local(async move {
            if let Some(file) = file_to_open(&files).await {
                on_file.emit(file);
            }
        });
    }));
}

/// Emits the files that are dropped, or pasted outside of a field. Pasted text counts as a file.
#[hook]
pub fn use_file_input(strings: &'static Strings, on_files: Callback<Vec<File>>) {
    use_dropped_files(on_files.clone());
    use_effect_with(strings, move |&strings| {
        let paste = EventListener::new(&gloo::utils::window(), "paste", move |event| {
            let files = pasted_files(event, ImportStrings::of(strings).pasted_text);
            files.into_iter().for_each(|files| on_files.emit(files));
        });
        move || drop(paste)
    });
}

fn pasted_files(event: &Event, text_name: &str) -> Option<Vec<File>> {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    if target.is_some_and(|target| target.matches("textarea, input:not([type=file], [type=checkbox])") == Ok(true)) {
        return None;
    }
    let data = event.dyn_ref::<ClipboardEvent>()?.clipboard_data()?;
    files_in(&data).or_else(|| {
        let text = data.get_data("text/plain").ok().filter(|text| !text.trim().is_empty())?;
        Some(vec![text_file(text_name, &text)?])
    })
}

/// `None` if there is no file.
fn files_in(data: &DataTransfer) -> Option<Vec<File>> {
    let list = data.files().filter(|list| list.length() > 0)?;
    Some((0..list.length()).filter_map(|index| list.get(index)).collect())
}

/// Sets `data-dropping` on the root element during the drag.
#[hook]
fn use_dropped_files(on_files: Callback<Vec<File>>) {
    use_effect_with((), move |()| {
        let window = gloo::utils::window();
        let options = EventListenerOptions::enable_prevent_default;
        let over = EventListener::new_with_options(&window, "dragover", options(), |event| {
            let drag = event.dyn_ref::<DragEvent>();
            if drag.and_then(DragEvent::data_transfer).is_some_and(|data| data.types().includes(&"Files".into(), 0)) {
                event.prevent_default();
                set_drop_indicator(true);
            }
        });
        let leave = EventListener::new(&window, "dragleave", |event| {
            if event.dyn_ref::<DragEvent>().is_some_and(|drag| drag.related_target().is_none()) {
                set_drop_indicator(false);
            }
        });
        let drop_here = EventListener::new_with_options(&window, "drop", options(), move |event| {
            set_drop_indicator(false);
            let data = event.dyn_ref::<DragEvent>().and_then(DragEvent::data_transfer);
            if let Some(files) = data.as_ref().and_then(files_in) {
                event.prevent_default();
                on_files.emit(files);
            }
        });
        move || drop((over, leave, drop_here))
    });
}

fn set_drop_indicator(is_dropping: bool) {
    if let Some(root) = gloo::utils::document().document_element() {
        let _ = root.toggle_attribute_with_force("data-dropping", is_dropping);
    }
}
