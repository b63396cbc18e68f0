use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DragEvent, File};
use yew::{Callback, hook, use_effect_with};

use crate::recording::files::file_to_open;

/// Emits a file that is dropped anywhere on the page. Sets `data-dropping` on the root element during the drag.
#[hook]
pub fn use_file_drop(on_file: Callback<File>) {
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
            if let Some(list) = data.and_then(|data| data.files()).filter(|list| list.length() > 0) {
                event.prevent_default();
                let files: Vec<File> = (0..list.length()).filter_map(|index| list.get(index)).collect();
                let on_file = on_file.clone();
                spawn_local(async move {
                    if let Some(file) = file_to_open(&files).await {
                        on_file.emit(file);
                    }
                });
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
