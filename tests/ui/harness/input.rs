//! Acts on the page. Each action returns after the page has rendered, but possibly before its worker has replied.

use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;

use super::{Element, Page, Point, bindings, document, wait};

const PRIMARY_BUTTON: u8 = 0;
const SECONDARY_BUTTON: u8 = 2;

impl Page {
    /// Waits until the element is visible, enabled and not covered, and clicks its centre.
    pub async fn click(&self, role: &str, name: &str) {
        self.click_found(&format!("{role} \"{name}\""), || self.query(role, name)).await;
    }

    /// Like [`Page::click`], for the first element that matches a CSS selector.
    pub async fn click_selector(&self, selector: &str) {
        self.click_found(selector, || self.select_all(selector).into_iter().next()).await;
    }

    async fn click_found(&self, description: &str, query: impl Fn() -> Option<Element>) {
        let point = || clickable_point(&query().ok_or("it is not there")?);
        if wait(|| point().ok()).await.is_none() {
            panic!("{description} cannot be clicked: {:?}; the buttons are {:?}", point(), self.names("button"));
        }
        // The page does not run between the hit test and the click, so the element cannot move away.
        let (x, y) = point().expect("it was just found");
        bindings::move_mouse(x, y);
        bindings::press_mouse(PRIMARY_BUTTON);
        bindings::release_mouse(PRIMARY_BUTTON, 1);
        self.next_frame().await;
    }

    pub async fn hover_at(&self, (x, y): Point) {
        bindings::move_mouse(x, y);
        self.next_frame().await;
    }

    pub async fn click_at(&self, point: Point) {
        self.press_mouse_at(point, PRIMARY_BUTTON, 1).await;
    }

    pub async fn double_click_at(&self, point: Point) {
        self.press_mouse_at(point, PRIMARY_BUTTON, 1).await;
        self.press_mouse_at(point, PRIMARY_BUTTON, 2).await;
    }

    pub async fn right_click_at(&self, point: Point) {
        self.press_mouse_at(point, SECONDARY_BUTTON, 1).await;
    }

    async fn press_mouse_at(&self, (x, y): Point, button: u8, click_count: u8) {
        bindings::move_mouse(x, y);
        bindings::press_mouse(button);
        render().await;
        bindings::release_mouse(button, click_count);
        self.next_frame().await;
    }

    pub async fn drag(&self, from: Point, to: Point) {
        self.stroke(&[from, to]).await;
    }

    /// Drags the mouse through `points`.
    pub async fn stroke(&self, points: &[Point]) {
        bindings::move_mouse(points[0].0, points[0].1);
        bindings::press_mouse(PRIMARY_BUTTON);
        for (from, to) in points.iter().zip(&points[1..]) {
            for (x, y) in [((from.0 + to.0) / 2, (from.1 + to.1) / 2), *to] {
                render().await;
                bindings::move_mouse(x, y);
            }
        }
        self.next_frame().await;
        bindings::release_mouse(PRIMARY_BUTTON, 1);
        self.next_frame().await;
    }

    /// Turns the wheel by `delta` pixels.
    pub async fn wheel(&self, (x, y): Point, delta: (i32, i32)) {
        bindings::move_mouse(x, y);
        bindings::turn_wheel(delta.0, delta.1);
        self.next_frame().await;
    }

    /// Holds a key down during `action`.
    pub async fn holding(&self, key: &str, action: impl Future<Output = ()>) {
        bindings::press_key(key);
        render().await;
        action.await;
        bindings::release_key(key);
        render().await;
    }

    /// Presses a key or a chord: `k`, `Space`, `Escape`, `Shift+ArrowRight`.
    pub async fn press(&self, chord: &str) {
        let keys: Vec<&str> = match chord {
            "+" => vec!["+"],
            "Space" => vec![" "],
            _ => chord.split('+').collect(),
        };
        keys.iter().for_each(|key| bindings::press_key(key));
        render().await;
        keys.iter().rev().for_each(|key| bindings::release_key(key));
        self.next_frame().await;
    }

    /// Types into the focused element, one key at a time.
    pub async fn type_text(&self, text: &str) {
        for key in text.chars().map(String::from) {
            bindings::press_key(&key);
            bindings::release_key(&key);
            render().await;
        }
    }

    /// Selects the text of the focused field.
    pub fn select_text(&self) {
        // A text area has the same method.
        document().active_element().expect("a field has the focus").unchecked_into::<HtmlInputElement>().select();
    }

    /// Focuses a field and replaces its text, as pasting does.
    pub async fn fill(&self, role: &str, name: &str, text: &str) {
        self.find(role, name).await.focus().await;
        self.select_text();
        bindings::insert_text(text);
        render().await;
    }

    /// Replaces the text of a field and presses Enter.
    pub async fn submit(&self, name: &str, text: &str) {
        self.fill("textbox", name, text).await;
        self.press("Enter").await;
    }

    /// Selects the option with this value in a drop-down list. Waits for it, since options may load later.
    pub async fn choose(&self, name: &str, value: &str) {
        let has_option = |list: &Element| list.descendants("option").iter().any(|option| option.value() == value);
        let list = wait(|| self.query("combobox", name).filter(|list| !list.is_disabled() && has_option(list))).await;
        bindings::set_value(&list.unwrap_or_else(|| panic!("\"{name}\" has no option {value:?}")).0, value);
        self.next_frame().await;
    }

    /// Drags files over the page without dropping them. Each is a name and a text.
    pub async fn drag_files(&self, files: &[(&str, &str)]) {
        fire_drag_event("dragover", files).await;
    }

    pub async fn drop_files(&self, files: &[(&str, &str)]) {
        fire_drag_event("drop", files).await;
    }

    /// Opens a file through the page's file input.
    pub async fn choose_file(&self, name: &str, text: &str) {
        bindings::choose_file(&self.select("input[type=file]").0, name, text);
        render().await;
    }

    pub async fn paste(&self, text: &str) {
        bindings::paste(text);
        render().await;
    }
}

/// Returns the point to click an element at, or the reason why a user could not click it.
pub fn clickable_point(element: &Element) -> Result<Point, String> {
    match bindings::clickable_point(&element.0) {
        Ok(point) => Ok((point[0], point[1])),
        Err(reason) => Err(reason.as_string().unwrap_or_default()),
    }
}

async fn fire_drag_event(event: &str, files: &[(&str, &str)]) {
    let (names, texts) = files.iter().map(|&(name, text)| (name.to_owned(), text.to_owned())).unzip();
    bindings::drag_files(event, names, texts);
    render().await;
}

/// Lets Yew render.
async fn render() {
    bindings::sleep(0).await;
}
