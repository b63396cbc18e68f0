//! Reads the page.

use super::{Element, Page, bindings, document, wait};

const CONTROL_ROLES: [&str; 9] =
    ["button", "link", "checkbox", "radio", "textbox", "combobox", "slider", "spinbutton", "tab"];
/// The width of the window that `webdriver-phone.json` emulates.
const PHONE_WIDTH_PX: i32 = 390;

impl Page {
    /// Returns the elements with this ARIA role, in document order. Hidden ones are left out.
    pub fn all(&self, role: &str) -> Vec<Element> {
        bindings::all_by_role(role).into_iter().map(Element).collect()
    }

    /// Returns the accessible names of [`Page::all`].
    pub fn names(&self, role: &str) -> Vec<String> {
        self.all(role).iter().map(Element::name).collect()
    }

    /// Returns the first element with this role and accessible name. A name that ends in "…" is a prefix: `n3, …`.
    pub fn query(&self, role: &str, name: &str) -> Option<Element> {
        let is_match =
            |actual: &str| name.strip_suffix('…').map_or(actual == name, |prefix| actual.starts_with(prefix));
        self.all(role).into_iter().find(|element| is_match(&element.name()))
    }

    pub fn has(&self, role: &str, name: &str) -> bool {
        self.query(role, name).is_some()
    }

    /// Like [`Page::query`], for an element that must be there.
    #[track_caller]
    pub fn get(&self, role: &str, name: &str) -> Element {
        self.query(role, name).unwrap_or_else(|| panic!("no {role} \"{name}\"; there are {:?}", self.names(role)))
    }

    /// Like [`Page::get`], but waits for the element.
    pub async fn find(&self, role: &str, name: &str) -> Element {
        wait(|| self.query(role, name)).await.unwrap_or_else(|| self.get(role, name))
    }

    /// Returns the elements that match a CSS selector. It is for those that have no role.
    pub fn select_all(&self, selector: &str) -> Vec<Element> {
        Element(root()).descendants(selector)
    }

    /// Returns the first of [`Page::select_all`], which must be there.
    #[track_caller]
    pub fn select(&self, selector: &str) -> Element {
        self.select_all(selector).into_iter().next().unwrap_or_else(|| panic!("nothing matches {selector}"))
    }

    pub fn count(&self, selector: &str) -> usize {
        self.select_all(selector).len()
    }

    /// Returns the visible text.
    pub fn text(&self) -> String {
        self.select("body").text()
    }

    pub fn shows_details(&self) -> bool {
        self.count(".top-bar [role=switch][aria-checked=true]") == 1
    }

    /// Returns the status sentence.
    pub fn status(&self) -> String {
        self.select(".cluster-status p").text()
    }

    /// Returns the virtual time, in seconds. The default level's clock shows only tenths, so its playhead is read.
    #[track_caller]
    pub fn clock(&self) -> f64 {
        let text = match self.select_all(".slim-timeline .playhead-label").first() {
            Some(playhead) => playhead.text_content(),
            None => self.get("timer", "virtual time").text(),
        };
        let reading = text.lines().next().unwrap_or_default();
        let digits: String = reading.chars().filter(|c| c.is_ascii_digit() || *c == '.').collect();
        digits.parse().unwrap_or_else(|_| panic!("not a time: {reading:?}"))
    }

    /// Returns the content of a text field, or an empty string if there is no such field.
    pub fn value(&self, name: &str) -> String {
        self.query("textbox", name).map(|field| field.value()).unwrap_or_default()
    }

    /// Whether there is such a toggle button, and it is on.
    pub fn is_pressed(&self, name: &str) -> bool {
        self.query("button", name).and_then(|button| button.attribute("aria-pressed")).as_deref() == Some("true")
    }

    /// Whether the accessible name of a node contains `status`, such as `down` or `leading, epoch 2`.
    pub fn has_status(&self, node: &str, status: &str) -> bool {
        self.query("button", &format!("{node}, …")).is_some_and(|node| node.name().contains(status))
    }

    /// Returns the first server whose status starts with `status`, such as `n5` for `n5, leading, epoch 1`.
    pub fn node_with_status(&self, status: &str) -> Option<String> {
        self.names("button").into_iter().find_map(|name| {
            let (node, rest) = name.split_once(", ")?;
            (node.starts_with('n') && rest.starts_with(status)).then(|| node.to_owned())
        })
    }

    /// Returns the accessible name of the focused element, or an empty string if there is none.
    pub fn focused_name(&self) -> String {
        document().active_element().map(|element| Element(element).name()).unwrap_or_default()
    }

    #[track_caller]
    pub fn assert_controls_are_named(&self) {
        for role in CONTROL_ROLES {
            assert!(!self.names(role).contains(&String::new()), "a {role} has no accessible name");
        }
    }

    /// Asserts that the page does not scroll horizontally.
    #[track_caller]
    pub fn assert_fits_width(&self) {
        let root = root();
        assert!(root.scroll_width() <= root.client_width(), "the page is {} px wide", root.scroll_width());
    }

    /// Like [`Page::assert_fits_width`], and fails if the browser does not emulate a phone.
    #[track_caller]
    pub fn assert_fits_phone(&self) {
        assert_eq!(root().client_width(), PHONE_WIDTH_PX, "this test needs webdriver-phone.json");
        self.assert_fits_width();
    }
}

fn root() -> web_sys::Element {
    document().document_element().expect("a document has a root")
}
