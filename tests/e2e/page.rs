//! The test harness. Tests find elements by ARIA role and accessible name, and use real mouse, keyboard and touch
//! input.

use std::{
    fmt::Write as _,
    fs,
    path::PathBuf,
    sync::OnceLock,
    thread,
    time::{Duration, Instant},
};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};
use worker_api::{Reply, Request, RunSource, View, decode, encode, share};

use crate::{
    site::{Site, is_published, site_attribute},
    webdriver::{Session, WebDriverError, screenshot_folder},
};

/// Only a failing test waits this long.
pub const DEFAULT_TIMEOUT: Duration = Duration::from_secs(60);
/// Polling takes CPU time from the page, so its interval grows from the first value to the second.
const POLL_INTERVAL: (Duration, Duration) = (Duration::from_millis(40), Duration::from_millis(200));
/// The JSON key of a WebDriver element reference.
pub const ELEMENT_KEY: &str = "element-6066-11e4-a52e-4f735466cecf";

/// Limits animation to about 20 frames per second. Without a GPU, drawing takes most of the tests' CPU time; the page's
/// clock does not depend on the frame rate. The published site is tested at the full rate.
const THROTTLE_FRAMES_JS: &str = "{
    const request = window.requestAnimationFrame.bind(window);
    const pending = new Set();
    window.requestAnimationFrame = (draw) => {
        const id = setTimeout(() => request((now) => pending.delete(id) && draw(now)), 36);
        pending.add(id);
        return id;
    };
    window.cancelAnimationFrame = (id) => pending.delete(id);
}";

/// An emulated screen and its media preferences.
#[derive(Clone, Copy, Debug)]
pub struct Device {
    pub width: u32,
    pub height: u32,
    pub density: u32,
    pub is_phone: bool,
    pub dark: bool,
    pub reduced_motion: bool,
}

impl Device {
    pub const DESKTOP: Device =
        Device { width: 1440, height: 900, density: 1, is_phone: false, dark: false, reduced_motion: false };
    pub const PHONE: Device =
        Device { width: 390, height: 844, density: 2, is_phone: true, dark: false, reduced_motion: false };
    pub const PROJECTOR: Device = Device { width: 1920, height: 1080, ..Device::DESKTOP };

    pub fn dark(self) -> Device {
        Device { dark: true, ..self }
    }

    /// Returns the same device with `prefers-reduced-motion`.
    pub fn reduced_motion(self) -> Device {
        Device { reduced_motion: true, ..self }
    }
}

/// An open tab. Dropping it fails the test if the console has errors, and saves a screenshot if the test is failing.
pub struct Page {
    session: Session,
    site: String,
    timeout: Duration,
    expects_console_errors: bool,
}

/// A node of the accessibility tree.
pub struct Element<'a> {
    page: &'a Page,
    /// The DevTools backend node id.
    node: Value,
    /// The accessible name.
    pub name: String,
}

impl Page {
    /// Opens the smallest system, `replication`, which has a primary from the start.
    pub fn open(device: Device) -> Page {
        Page::open_at(device, "#replication/opening")
    }

    /// Like [`Page::open`], but turns Details on, pauses and steps to the first acknowledged write, which is faster than
    /// playing. On a phone it does not step.
    pub fn open_paused(device: Device) -> Page {
        let page = Page::open(device);
        page.find("button", "n1, …");
        page.click("switch", "Details");
        page.click("button", "Pause");
        page.wait_until("the run is paused", |page| page.has("button", "Play"));
        let is_written = |page: &Page| page.text().contains(" kept, ") || device.is_phone;
        page.wait_until("a write is acknowledged", |page| {
            is_written(page) || {
                page.press("Shift+ArrowRight");
                false
            }
        });
        page
    }

    /// Opens a script, paused at its end.
    pub fn open_script(device: Device, text: &str) -> Page {
        let page = Page::open_at(device, "figure.html");
        page.go(&format!("?details=off#{}", share::pack(&page.paused_at_end(text))));
        page
    }

    /// Returns `script` with a playhead after its last event.
    pub fn paused_at_end(&self, script: &str) -> String {
        format!("{script}\nplayhead {}us #{}\n", self.view_of(script).timeline.end.0, u32::MAX)
    }

    /// Opens `script` in a worker that the page does not use, and returns the first view.
    pub fn view_of(&self, script: &str) -> View {
        let request = Request::Open { source: RunSource::Script { text: script.to_owned() } };
        let reply = self.run_js_async(&format!(
            "const worker = new Worker('{}/start-worker.js?worker');
             worker.onmessage = ({{ data }}) => {{
                 // An empty message means that the worker is ready.
                 if (data.length === 0) return worker.postMessage(new Uint8Array({:?}));
                 worker.terminate();
                 arguments[arguments.length - 1]([...data]);
             }}",
            site_attribute("data-published").unwrap_or(".".to_owned()),
            encode(&request),
        ));
        match decode(&serde_json::from_value::<Vec<u8>>(reply).expect("the reply is bytes")) {
            Some(Reply::View(view)) => *view,
            other => panic!("{script} does not open: {other:?}"),
        }
    }

    /// Opens `address`, which is relative to the site: `?a=b`, `#run` or `index.html`.
    pub fn open_at(device: Device, address: &str) -> Page {
        static SITE: OnceLock<Site> = OnceLock::new();
        let Site { origin, address: site } = SITE.get_or_init(Site::start);
        Page::open_site(device, origin, site.trim_start_matches(origin.as_str()), address)
    }

    /// Like [`Page::open_at`], on the site that another server has under `base_path`.
    pub fn open_site(device: Device, origin: &str, base_path: &str, address: &str) -> Page {
        let _ = fs::remove_file(failure_screenshot());
        let page = Page {
            session: Session::start(origin),
            site: format!("{origin}{base_path}"),
            timeout: DEFAULT_TIMEOUT,
            expects_console_errors: false,
        };
        if !is_published() {
            page.cdp("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": THROTTLE_FRAMES_JS }));
        }
        page.emulate(device);
        page.go(address);
        page
    }

    /// Switches the open page to another device.
    pub fn emulate(&self, device: Device) {
        let metrics = json!({
            "width": device.width, "height": device.height, "deviceScaleFactor": device.density,
            "mobile": device.is_phone,
        });
        self.cdp("Emulation.setDeviceMetricsOverride", &metrics);
        self.cdp("Emulation.setTouchEmulationEnabled", &json!({ "enabled": device.is_phone, "maxTouchPoints": 5 }));
        let scheme = if device.dark { "dark" } else { "light" };
        let motion = if device.reduced_motion { "reduce" } else { "no-preference" };
        let features = json!({ "features": [
            { "name": "prefers-color-scheme", "value": scheme },
            { "name": "prefers-reduced-motion", "value": motion },
        ] });
        self.cdp("Emulation.setEmulatedMedia", &features);
    }

    /// Emulates a vision deficiency, by its DevTools name: `achromatopsia`, `deuteranopia` or `none`.
    pub fn emulate_vision(&self, deficiency: &str) {
        self.cdp("Emulation.setEmulatedVisionDeficiency", &json!({ "type": deficiency }));
    }

    /// Sets the timeout of all later waits.
    pub fn with_timeout_secs(mut self, seconds: u64) -> Page {
        self.timeout = Duration::from_secs(seconds);
        self
    }

    /// Keeps console errors from failing a test that provokes them.
    pub fn expect_console_errors(&mut self) {
        self.expects_console_errors = true;
    }

    // Navigation.

    pub fn go(&self, address: &str) {
        self.post("url", &json!({ "url": format!("{}{address}", self.site) }));
    }

    pub fn reload(&self) {
        self.post("refresh", &json!({}));
    }

    /// Runs an action that makes the page load another document, and waits for that. Chromium's tab crashes if the
    /// document is replaced during a query of the accessibility tree.
    pub fn leave_by(&self, action: impl FnOnce()) {
        self.run_js("window.isOldDocument = true");
        action();
        let check = json!({ "script": "return !window.isOldDocument", "args": [] });
        self.wait_until("another document is loaded", |page| {
            page.session.post("execute/sync", &check).is_ok_and(|is_new| is_new == true)
        });
    }

    pub fn back(&self) {
        self.post("back", &json!({}));
    }

    /// Returns the current URL, relative to the site.
    pub fn address(&self) -> String {
        let url = self.session.get("url").expect("a page has an address");
        url.as_str().unwrap_or_default().trim_start_matches(&self.site).to_string()
    }

    // Queries.

    /// Returns all elements with this ARIA role, in document order.
    pub fn all(&self, role: &str) -> Vec<Element<'_>> {
        self.try_all(role).unwrap_or_else(|error| panic!("things of role {role}: {error}"))
    }

    /// Waits for the first element with this role and accessible name. A name that ends in "…" is a prefix: `n3, …`.
    #[track_caller]
    pub fn find(&self, role: &str, name: &str) -> Element<'_> {
        let mut names = Vec::new();
        self.wait(|| {
            // A query can fail if the page changes during it, and is then retried.
            let elements = self.try_all(role).unwrap_or_default();
            names = elements.iter().map(|element| element.name.clone()).collect();
            elements.into_iter().find(|element| name_matches(&element.name, name))
        })
        .unwrap_or_else(|| panic!("no {role} \"{name}\" within {:?}; there are {names:?}", self.timeout))
    }

    pub fn has(&self, role: &str, name: &str) -> bool {
        self.try_all(role).unwrap_or_default().iter().any(|element| name_matches(&element.name, name))
    }

    /// Whether the accessible name of a node contains `status`, such as `down`.
    pub fn has_status(&self, node: &str, status: &str) -> bool {
        let buttons = self.try_all("button").unwrap_or_default();
        buttons.iter().any(|button| button.name.starts_with(&format!("{node}, ")) && button.name.contains(status))
    }

    /// Whether a toggle button is on.
    pub fn is_pressed(&self, name: &str) -> bool {
        self.find("button", name).attribute("aria-pressed").as_deref() == Some("true")
    }

    /// Returns the visible text.
    pub fn text(&self) -> String {
        self.run_js("return document.body.innerText").as_str().unwrap_or_default().to_string()
    }

    /// Returns the displayed virtual time, in seconds.
    #[track_caller]
    pub fn clock(&self) -> f64 {
        let text = self.find("timer", "virtual time").text();
        let reading = text.lines().next().unwrap_or_default();
        let digits: String = reading.chars().filter(|c| c.is_ascii_digit() || *c == '.').collect();
        digits.parse().unwrap_or_else(|_| panic!("a clock's reading: {reading:?}"))
    }

    #[track_caller]
    pub fn wait_for_text(&self, text: &str) {
        let mut page_text = String::new();
        let found = self.wait(|| {
            page_text = self.text();
            page_text.contains(text).then_some(())
        });
        assert!(found.is_some(), "no \"{text}\" within {:?}; the page says:\n{page_text}", self.timeout);
    }

    #[track_caller]
    pub fn wait_until(&self, description: &str, condition: impl Fn(&Page) -> bool) {
        let held = self.wait(|| condition(self).then_some(()));
        assert!(held.is_some(), "not within {:?}: {description}; the page says:\n{}", self.timeout, self.text());
    }

    /// Asserts that the page does not scroll horizontally.
    #[track_caller]
    pub fn assert_fits_width(&self) {
        let widths = self.run_js("const e = document.documentElement; return [e.scrollWidth, e.clientWidth]");
        assert!(widths[0].as_u64() <= widths[1].as_u64(), "the page is wider than its window: {widths}");
    }

    /// Returns the roles that have a control without an accessible name.
    pub fn unnamed_controls(&self) -> Vec<String> {
        let roles = ["button", "link", "checkbox", "radio", "textbox", "combobox", "slider", "spinbutton", "tab"];
        let has_unnamed = |role: &&str| self.all(role).iter().any(|element| element.name.is_empty());
        roles.iter().filter(|role| has_unnamed(role)).map(|role| role.to_string()).collect()
    }

    // Input.

    #[track_caller]
    pub fn click(&self, role: &str, name: &str) {
        let mut last_error = String::new();
        let clicked =
            self.wait(|| self.find(role, name).try_click().map_err(|error| last_error = error.to_string()).ok());
        assert!(clicked.is_some(), "{role} \"{name}\" cannot be clicked: {last_error}");
    }

    /// Chooses a command from the top bar's menu.
    #[track_caller]
    pub fn choose_from_menu(&self, name: &str) {
        self.click("button", "Menu");
        self.click("button", name);
    }

    /// Replaces the text of a field.
    #[track_caller]
    pub fn fill(&self, role: &str, name: &str, text: &str) {
        let field = self.find(role, name);
        field.command("clear", &json!({}));
        field.command("value", &json!({ "text": text }));
    }

    /// Selects the option with the value `choice` in a drop-down list. Waits for it, since options may load later.
    #[track_caller]
    pub fn choose(&self, name: &str, choice: &str) {
        let select = format!(
            "const list = arguments[0], choice = {};
             if (![...list.options].some((option) => option.value === choice)) return false;
             list.value = choice;
             list.dispatchEvent(new Event('change', {{ bubbles: true }}));
             return true",
            json!(choice)
        );
        let chosen = self.wait(|| (self.find("combobox", name).script(&select) == true).then_some(()));
        assert!(chosen.is_some(), "\"{name}\" has no option with the value {choice:?} within {:?}", self.timeout);
    }

    /// Presses a key or a chord: `k`, `Space`, `Escape`, `Shift+ArrowRight`.
    pub fn press(&self, keys: &str) {
        let names: Vec<&str> = if keys == "+" { vec!["+"] } else { keys.split('+').collect() };
        let down = names.iter().map(|name| json!({ "type": "keyDown", "value": key(name) }));
        let up = names.iter().rev().map(|name| json!({ "type": "keyUp", "value": key(name) }));
        let actions: Vec<Value> = down.chain(up).collect();
        self.post("actions", &json!({ "actions": [{ "type": "key", "id": "keyboard", "actions": actions }] }));
    }

    /// Types into the focused element.
    pub fn type_text(&self, text: &str) {
        let actions: Vec<Value> = text
            .chars()
            .flat_map(|char| ["keyDown", "keyUp"].map(|kind| json!({ "type": kind, "value": char.to_string() })))
            .collect();
        self.post("actions", &json!({ "actions": [{ "type": "key", "id": "keyboard", "actions": actions }] }));
    }

    /// Drags the mouse between two points of the window.
    pub fn drag(&self, from: (i32, i32), to: (i32, i32)) {
        let middle = ((from.0 + to.0) / 2, (from.1 + to.1) / 2);
        let mut actions = vec![move_to(from, 0), json!({ "type": "pointerDown", "button": 0 })];
        actions.extend([middle, to].map(|position| move_to(position, 60)));
        actions.push(json!({ "type": "pointerUp", "button": 0 }));
        self.pointer_actions(&actions);
    }

    pub fn click_at(&self, position: (i32, i32)) {
        let press = ["pointerDown", "pointerUp"].map(|kind| json!({ "type": kind, "button": 0 }));
        self.pointer_actions(&[&[move_to(position, 0)][..], &press].concat());
    }

    pub fn hover_at(&self, position: (i32, i32)) {
        self.pointer_actions(&[move_to(position, 0)]);
    }

    pub fn double_click_at(&self, position: (i32, i32)) {
        let press = ["pointerDown", "pointerUp"].map(|kind| json!({ "type": kind, "button": 0 }));
        self.pointer_actions(&[&[move_to(position, 0)][..], &press, &press].concat());
    }

    /// Drags the mouse through `positions`.
    pub fn stroke(&self, positions: &[(i32, i32)]) {
        self.pointer_actions(&stroke(positions));
    }

    fn set_key_down(&self, name: &str, down: bool) {
        let action = json!({ "type": if down { "keyDown" } else { "keyUp" }, "value": key(name) });
        self.post("actions", &json!({ "actions": [{ "type": "key", "id": "keyboard", "actions": [action] }] }));
    }

    /// Turns the wheel by `by` pixels, with Control held down.
    pub fn control_wheel(&self, (x, y): (i32, i32), by: i32) {
        let turn = json!({ "type": "scroll", "x": x, "y": y, "deltaX": 0, "deltaY": by, "origin": "viewport" });
        self.set_key_down("Control", true);
        self.post("actions", &json!({ "actions": [{ "type": "wheel", "id": "wheel", "actions": [turn] }] }));
        self.set_key_down("Control", false);
    }

    /// Moves a finger through `positions`. A single position is a tap.
    pub fn swipe(&self, positions: &[(i32, i32)]) {
        self.post("actions", &json!({ "actions": [touch_actions("finger", &stroke(positions))] }));
    }

    /// Touches a point for one second.
    pub fn long_press(&self, position: (i32, i32)) {
        let rest = json!({ "type": "pause", "duration": 1000 });
        let [down, up] = ["pointerDown", "pointerUp"].map(|kind| json!({ "type": kind, "button": 0 }));
        self.post("actions", &json!({ "actions": [touch_actions("finger", &[move_to(position, 0), down, rest, up])] }));
    }

    /// Moves two fingers, left and right of `middle`, from the distance `from` to the distance `to`.
    pub fn pinch(&self, middle: (i32, i32), from: i32, to: i32) {
        let side = |way: i32| stroke(&[from, to].map(|off| (middle.0 + way * off, middle.1)));
        self.post(
            "actions",
            &json!({ "actions": [touch_actions("left", &side(-1)), touch_actions("right", &side(1))] }),
        );
    }

    /// Runs a JavaScript function body in the page. Prefer the other methods, which behave like a user.
    #[track_caller]
    pub fn run_js(&self, script: &str) -> Value {
        self.post("execute/sync", &json!({ "script": script, "args": [] }))
    }

    /// Like [`Page::run_js`], for a script that passes its result to its last argument, a callback.
    #[track_caller]
    pub fn run_js_async(&self, script: &str) -> Value {
        self.post("execute/async", &json!({ "script": script, "args": [] }))
    }

    // Artifacts.

    /// Saves a screenshot as `target/e2e/<name>.png`.
    pub fn screenshot(&self, name: &str) {
        let screenshot = self.session.get("screenshot").expect("the driver takes a screenshot");
        let bytes = STANDARD.decode(screenshot.as_str().unwrap_or_default()).expect("a screenshot is base64");
        fs::write(screenshot_folder().join(format!("{name}.png")), bytes).expect("the screenshot can be saved");
    }

    /// Returns the console errors since the last call, including failed requests and CSP violations.
    pub fn console_errors(&self) -> Vec<String> {
        let log = self.session.post("se/log", &json!({ "type": "browser" })).unwrap_or_default();
        let entries = log.as_array().cloned().unwrap_or_default();
        let severe = entries.iter().filter(|entry| entry["level"] == "SEVERE");
        severe.map(|entry| entry["message"].as_str().unwrap_or_default().to_string()).collect()
    }

    // Implementation.

    fn wait<T>(&self, mut probe: impl FnMut() -> Option<T>) -> Option<T> {
        let started = Instant::now();
        let deadline = started + self.timeout;
        loop {
            if let Some(found) = probe() {
                return Some(found);
            }
            if Instant::now() > deadline {
                return None;
            }
            thread::sleep((started.elapsed() / 4).clamp(POLL_INTERVAL.0, POLL_INTERVAL.1));
        }
    }

    fn try_all(&self, role: &str) -> Result<Vec<Element<'_>>, WebDriverError> {
        let document = self.session.cdp("DOM.getDocument", &json!({ "depth": 0 }))?;
        let root = &document["root"]["backendNodeId"];
        let tree = self.session.cdp("Accessibility.queryAXTree", &json!({ "backendNodeId": root, "role": role }))?;
        let nodes = tree["nodes"].as_array().cloned().unwrap_or_default();
        let shown = nodes.into_iter().filter(|node| node["ignored"] != json!(true));
        // Browsers differ in the white space around a name, and screen readers ignore it.
        let name = |node: &Value| node["name"]["value"].as_str().unwrap_or_default().trim().to_string();
        Ok(shown
            .map(|node| Element { page: self, name: name(&node), node: node["backendDOMNodeId"].clone() })
            .collect())
    }

    /// Sends a WebDriver command for which the harness has no method.
    #[track_caller]
    pub fn post(&self, command: &str, body: &Value) -> Value {
        self.session.post(command, body).unwrap_or_else(|error| panic!("{command} {body}: {error}"))
    }

    /// Runs a Chrome DevTools Protocol command.
    #[track_caller]
    pub fn cdp(&self, command: &str, params: &Value) -> Value {
        self.session.cdp(command, params).unwrap_or_else(|error| panic!("{command} {params}: {error}"))
    }

    fn pointer_actions(&self, actions: &[Value]) {
        let pointer = json!({ "type": "pointer", "id": "pointer", "actions": actions });
        self.post("actions", &json!({ "actions": [pointer] }));
    }
}

impl Element<'_> {
    pub fn click(&self) {
        self.try_click().unwrap_or_else(|error| panic!("\"{}\" cannot be clicked: {error}", self.name));
    }

    pub fn hover(&self) {
        self.page.hover_at(self.centre());
    }

    pub fn focus(&self) {
        self.script("arguments[0].focus()");
    }

    pub fn text(&self) -> String {
        self.script("return arguments[0].innerText ?? arguments[0].textContent")
            .as_str()
            .unwrap_or_default()
            .to_string()
    }

    pub fn value(&self) -> String {
        self.script("return arguments[0].value").as_str().unwrap_or_default().to_string()
    }

    pub fn attribute(&self, name: &str) -> Option<String> {
        let value = self.script(&format!("return arguments[0].getAttribute({})", json!(name)));
        value.as_str().map(str::to_string)
    }

    pub fn is_disabled(&self) -> bool {
        let script = "return arguments[0].disabled === true || arguments[0].getAttribute('aria-disabled') === 'true'";
        self.script(script) == json!(true)
    }

    /// Returns left, top, width and height, relative to the window.
    pub fn bounds(&self) -> [f64; 4] {
        let rect = self.script("const r = arguments[0].getBoundingClientRect(); return [r.x, r.y, r.width, r.height]");
        [0, 1, 2, 3].map(|index| rect[index].as_f64().unwrap_or_default())
    }

    pub fn centre(&self) -> (i32, i32) {
        let [left, top, width, height] = self.bounds();
        ((left + width / 2.0) as i32, (top + height / 2.0) as i32)
    }

    fn try_click(&self) -> Result<(), WebDriverError> {
        self.page.session.post(&format!("element/{}/click", self.webdriver_id()?), &json!({})).map(drop)
    }

    /// Converts the DevTools node id into a WebDriver element id, by passing the element through a global variable.
    fn webdriver_id(&self) -> Result<String, WebDriverError> {
        let session = &self.page.session;
        let object = session.cdp("DOM.resolveNode", &json!({ "backendNodeId": self.node }))?;
        let hand_over = json!({
            "objectId": object["object"]["objectId"],
            "functionDeclaration": "function () { window.__found = this }",
        });
        session.cdp("Runtime.callFunctionOn", &hand_over)?;
        let take = json!({ "script": "return window.__found", "args": [] });
        let reference = session.post("execute/sync", &take)?;
        Ok(reference[ELEMENT_KEY].as_str().ok_or(WebDriverError::NotAnElement)?.to_string())
    }

    #[track_caller]
    fn command(&self, command: &str, body: &Value) -> Value {
        self.page.post(&format!("element/{}/{command}", self.expect_id()), body)
    }

    #[track_caller]
    fn script(&self, script: &str) -> Value {
        self.page.post("execute/sync", &json!({ "script": script, "args": [{ ELEMENT_KEY: self.expect_id() }] }))
    }

    #[track_caller]
    fn expect_id(&self) -> String {
        self.webdriver_id().unwrap_or_else(|error| panic!("\"{}\" is gone: {error}", self.name))
    }
}

/// A `wanted` name that ends in "…" matches as a prefix.
fn name_matches(name: &str, wanted: &str) -> bool {
    name == wanted || wanted.strip_suffix('…').is_some_and(|beginning| name.starts_with(beginning))
}

impl Drop for Page {
    fn drop(&mut self) {
        let console_errors = self.console_errors();
        if thread::panicking() {
            if let Ok(screenshot) = self.session.get("screenshot")
                && let Ok(bytes) = STANDARD.decode(screenshot.as_str().unwrap_or_default())
            {
                let file = failure_screenshot();
                let _ = fs::write(&file, bytes);
                eprintln!("the page as it was: {}", file.display());
            }
            for error in console_errors {
                eprintln!("console errors: {error}");
            }
        } else if !self.expects_console_errors && !console_errors.is_empty() {
            let mut text = String::from("console errors:");
            for error in console_errors {
                let _ = write!(text, "\n  {error}");
            }
            panic!("{text}");
        }
    }
}

fn failure_screenshot() -> PathBuf {
    let test = thread::current().name().unwrap_or("test").replace("::", "-");
    screenshot_folder().join(format!("failed-{test}.png"))
}

fn stroke(positions: &[(i32, i32)]) -> Vec<Value> {
    let mut actions = vec![move_to(positions[0], 0), json!({ "type": "pointerDown", "button": 0 })];
    for pair in positions.windows(2) {
        let middle = ((pair[0].0 + pair[1].0) / 2, (pair[0].1 + pair[1].1) / 2);
        actions.extend([middle, pair[1]].map(|position| move_to(position, 40)));
    }
    actions.push(json!({ "type": "pointerUp", "button": 0 }));
    actions
}

fn touch_actions(id: &str, actions: &[Value]) -> Value {
    json!({ "type": "pointer", "id": id, "parameters": { "pointerType": "touch" }, "actions": actions })
}

fn move_to(position: (i32, i32), milliseconds: u32) -> Value {
    json!({ "type": "pointerMove", "x": position.0, "y": position.1, "duration": milliseconds, "origin": "viewport" })
}

/// Returns WebDriver's value for a key. Special keys have private-use code points.
fn key(name: &str) -> String {
    let code = match name {
        "Space" => return " ".into(),
        "Backspace" => '\u{e003}',
        "Tab" => '\u{e004}',
        "Enter" => '\u{e007}',
        "Shift" => '\u{e008}',
        "Control" => '\u{e009}',
        "Alt" => '\u{e00a}',
        "Escape" => '\u{e00c}',
        "PageUp" => '\u{e00e}',
        "PageDown" => '\u{e00f}',
        "End" => '\u{e010}',
        "Home" => '\u{e011}',
        "ArrowLeft" => '\u{e012}',
        "ArrowUp" => '\u{e013}',
        "ArrowRight" => '\u{e014}',
        "ArrowDown" => '\u{e015}',
        "Delete" => '\u{e017}',
        "Meta" => '\u{e03d}',
        char if char.chars().count() == 1 => return char.into(),
        other => panic!("no key is called {other}"),
    };
    code.to_string()
}
