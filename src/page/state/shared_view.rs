//! A reference-counted view that compares by pointer, so that comparing props is cheap.

use std::ops::Deref;
use std::rc::Rc;

use worker_api::View;

#[derive(Clone, Debug)]
pub struct SharedView(pub Rc<View>);

impl PartialEq for SharedView {
    fn eq(&self, other: &SharedView) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Deref for SharedView {
    type Target = View;
    fn deref(&self) -> &View {
        &self.0
    }
}
