//! The state of the X key. Holding it activates the cut tool; tapping it cuts the selected link.

use std::cell::Cell;

#[derive(Debug, Default)]
pub struct CutKey {
    held: Cell<bool>,
    used: Cell<bool>,
}

impl CutKey {
    /// Handles a key-down event, ignoring auto-repeat.
    pub fn press(&self) {
        if !self.held.replace(true) {
            self.used.set(false);
        }
    }

    pub fn is_held(&self) -> bool {
        self.held.get()
    }

    /// Records that a cut stroke was drawn.
    pub fn used(&self) {
        self.used.set(true);
    }

    /// Handles a key-up event. Returns true for a tap: the key was held and no stroke was drawn meanwhile.
    pub fn release(&self) -> bool {
        self.held.replace(false) && !self.used.get()
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn release_is_a_tap_only_if_nothing_was_cut() {
        let key = CutKey::default();
        assert!(!key.release(), "the key was never pressed");
        key.press();
        key.press();
        assert!(key.release());
        key.press();
        key.used();
        key.press();
        assert!(!key.release());
    }
}
