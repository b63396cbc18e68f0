//! The handle of a mounted app.

use web_sys::Element;
use yew::{BaseComponent, Renderer};

/// Dropping it unmounts the app.
#[must_use = "dropping it unmounts the app"]
pub struct Mounted(Option<Box<dyn FnOnce()>>);

impl Mounted {
    /// Renders a component into `root`, in place of its content.
    pub fn render<C: BaseComponent>(root: Element, props: C::Properties) -> Mounted {
        root.set_inner_html("");
        let app = Renderer::<C>::with_root_and_props(root, props).render();
        Mounted::new(move || app.destroy())
    }

    pub fn new(unmount: impl FnOnce() + 'static) -> Mounted {
        Mounted(Some(Box::new(unmount)))
    }

    /// Adds a step that runs after unmounting.
    pub fn then(self, clean_up: impl FnOnce() + 'static) -> Mounted {
        Mounted::new(move || {
            drop(self);
            clean_up();
        })
    }

    /// Keeps the app for as long as the document lives.
    pub fn forget(self) {
        std::mem::forget(self);
    }
}

impl Drop for Mounted {
    fn drop(&mut self) {
        if let Some(unmount) = self.0.take() {
            unmount();
        }
    }
}
