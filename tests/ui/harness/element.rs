//! An element of the page.

use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::HtmlElement;

use super::{Point, bindings, document};

pub struct Element(pub web_sys::Element);

impl Element {
    /// Returns the accessible name.
    pub fn name(&self) -> String {
        bindings::accessible_name(&self.0)
    }

    /// Returns the visible text.
    pub fn text(&self) -> String {
        self.0.dyn_ref::<HtmlElement>().map_or_else(|| self.text_content(), HtmlElement::inner_text)
    }

    /// Returns the text, including hidden parts.
    pub fn text_content(&self) -> String {
        self.0.text_content().unwrap_or_default()
    }

    pub fn value(&self) -> String {
        self.property("value").as_string().unwrap_or_default()
    }

    pub fn attribute(&self, name: &str) -> Option<String> {
        self.0.get_attribute(name)
    }

    /// Whether it matches a CSS selector, such as `:checked`.
    pub fn matches(&self, selector: &str) -> bool {
        self.0.matches(selector).expect("a valid selector")
    }

    /// Returns the elements inside it that match a CSS selector.
    pub fn descendants(&self, selector: &str) -> Vec<Element> {
        let nodes = self.0.query_selector_all(selector).expect("a valid selector");
        (0..nodes.length()).filter_map(|index| nodes.item(index)).map(|node| Element(node.unchecked_into())).collect()
    }

    pub fn is_disabled(&self) -> bool {
        self.matches(":disabled, [aria-disabled=true]")
    }

    /// Returns left, top, width and height, relative to the window.
    pub fn bounds(&self) -> [f64; 4] {
        let rect = self.0.get_bounding_client_rect();
        [rect.x(), rect.y(), rect.width(), rect.height()]
    }

    pub fn centre(&self) -> Point {
        let [left, top, width, height] = self.bounds();
        ((left + width / 2.0) as i32, (top + height / 2.0) as i32)
    }

    /// Whether it shares more than an edge with `other`.
    pub fn overlaps(&self, other: &Element) -> bool {
        let [x, y, width, height] = self.bounds();
        let [left, top, w, h] = other.bounds();
        ((left + w).min(x + width) - left.max(x)).min((top + h).min(y + height) - top.max(y)) >= 1.0
    }

    /// Whether nothing covers its centre.
    pub fn is_topmost(&self) -> bool {
        let (x, y) = self.centre();
        document().element_from_point(x as f32, y as f32).as_ref() == Some(&self.0)
    }

    /// Focuses it, as the Tab key does.
    pub async fn focus(&self) {
        self.focus_without_render();
        bindings::sleep(0).await;
    }

    /// Like [`Element::focus`], but the next input arrives before the page has rendered, as on a busy machine.
    pub fn focus_without_render(&self) {
        bindings::focus(&self.0);
    }

    fn property(&self, name: &str) -> JsValue {
        Reflect::get(&self.0, &name.into()).expect("an element is an object")
    }
}
