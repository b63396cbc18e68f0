//! The test harness. It mounts the page in the test's own document, with the style sheets and the worker of the built
//! site. Tests find elements by ARIA role and accessible name, and act through synthetic events.
//!
//! Queries read the DOM as it is. Actions, `find` and the `wait_` methods are asynchronous and let the page run.

mod bindings;
mod element;
mod input;
mod query;
mod tests;

use std::cell::RefCell;

use js_sys::{Date, Function, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Document, Window};
use worker_api::{Reply, Request, RunSource, View, decode, encode, share};

pub use self::element::Element;

/// Only a failing test waits this long.
const TIMEOUT_MS: f64 = 40_000.0;
/// Polling takes CPU time from the page, so its interval grows from the first value to the second.
const POLL_INTERVAL_MS: (f64, f64) = (10.0, 100.0);

thread_local! {
    /// Not a field of [`Page`]: a panic in wasm does not unwind, so the next test unmounts the app of a failed one.
    static MOUNTED: RefCell<Option<page::Mounted>> = const { RefCell::new(None) };
}

/// A position in the window, in CSS pixels.
pub type Point = (i32, i32);

/// The mounted app; opening another replaces it. A console error or a panic in the page or a worker fails the test.
pub struct Page(());

impl Page {
    /// Opens the smallest system, `replication`, which has a primary from the start. The run is playing.
    pub async fn open() -> Page {
        Page::open_run("#replication/opening").await
    }

    /// Like [`Page::open`], but paused at the first acknowledged write.
    pub async fn open_paused() -> Page {
        let page = Page::open().await;
        page.step_to_first_write().await;
        page
    }

    /// Opens a script, paused at its end.
    pub async fn open_script(script: &str) -> Page {
        Page::open_script_before(script, "").await
    }

    /// Opens `script` followed by `rest`, paused between the two.
    pub async fn open_script_before(script: &str, rest: &str) -> Page {
        let end = initial_view(RunSource::Script { text: script.to_owned() }).await.timeline.end;
        Page::open_run(&link(&format!("{script}\n{rest}"), &format!("{}us #{}", end.0, u32::MAX))).await
    }

    /// Like [`Page::open_at`], and waits until a run is shown.
    pub async fn open_run(fragment: &str) -> Page {
        let page = Page::open_at(fragment).await;
        page.wait_for_run().await;
        page
    }

    /// Opens the page at the default level, as all the functions above do. `fragment` is empty or starts with `#`.
    pub async fn open_at(fragment: &str) -> Page {
        Page::open_with_preferences(fragment, &[("netsplit.details", "false")]).await
    }

    /// Like [`Page::open_run`] without a stored preference, so that a link decides the level.
    pub async fn open_first_visit(fragment: &str) -> Page {
        let page = Page::open_with_preferences(fragment, &[]).await;
        page.wait_for_run().await;
        page
    }

    async fn open_with_preferences(fragment: &str, preferences: &[(&str, &str)]) -> Page {
        unmount();
        let storage = window().local_storage().ok().flatten().expect("there is storage");
        storage.clear().expect("storage can be cleared");
        for (key, value) in preferences {
            storage.set_item(key, value).expect("storage can be written");
        }
        // The tasks of the previous app end before its errors are discarded.
        bindings::sleep(0).await;
        bindings::take_errors();
        let page = Page(());
        page.open_in_new_tab(fragment).await;
        page
    }

    /// Replaces the app by a new one, which shares only the local storage with it.
    pub async fn open_in_new_tab(&self, fragment: &str) {
        unmount();
        bindings::reset_input();
        MOUNTED.set(Some(page::mount(bindings::load(fragment))));
        bindings::sleep(0).await;
    }

    /// Changes the fragment, as following a link does.
    pub async fn go(&self, fragment: &str) {
        window().location().set_hash(fragment).expect("a valid fragment");
        self.next_frame().await;
    }

    /// Returns the URL's fragment, with its `#`.
    pub fn fragment(&self) -> String {
        window().location().hash().expect("a document has a URL")
    }

    /// Pauses the run if it is playing.
    pub async fn pause(&self) {
        self.wait_for_run().await;
        if self.has("button", "Pause") {
            self.click("button", "Pause").await;
        }
        self.wait_until("the run is paused", |page| page.has("button", "Play") || page.has("button", "Continue")).await;
        self.wait_for_replies().await;
    }

    /// Pauses, and steps from burst to burst until `condition` holds. That is much faster than playing.
    pub async fn step_until(&self, description: &str, condition: impl Fn(&Page) -> bool) {
        self.pause().await;
        let deadline = Date::now() + TIMEOUT_MS;
        while !condition(self) {
            assert!(Date::now() < deadline, "timed out: {description}; the page shows:\n{}", self.text());
            self.press("Shift+ArrowRight").await;
            self.wait_for_replies().await;
        }
    }

    pub async fn step_to_first_write(&self) {
        let is_acknowledged = |name: &String| name.starts_with("operation put ") && name.ends_with(", ok");
        self.step_until("a write is acknowledged", |page| page.names("button").iter().any(is_acknowledged)).await;
    }

    /// Turns Details on. Only a test of something that the default level lacks should need it.
    pub async fn show_details(&self) {
        self.wait_for_run().await;
        self.click_selector(".top-bar [role=switch][aria-checked=false]").await;
        self.next_frame().await;
    }

    /// Chooses a command from the top bar's menu, in either language.
    pub async fn choose_from_menu(&self, name: &str) {
        self.click_selector(".top-bar > [aria-haspopup]").await;
        self.click("button", name).await;
    }

    /// Opens the Options dialog and all its folded sections.
    pub async fn open_options(&self) {
        self.choose_from_menu(if self.has("button", "Menu") { "Options" } else { "选项" }).await;
        while self.count(".option-fold:not([open])") > 0 {
            self.click_selector(".option-fold:not([open]) > summary").await;
        }
    }

    pub async fn wait_for_run(&self) {
        self.wait_until("a run is shown", |page| page.has("button", "n1, …") || page.has("button", "c1, …")).await;
        self.next_frame().await;
    }

    /// Waits until the workers have answered every request, and the page has drawn the replies.
    pub async fn wait_for_replies(&self) {
        self.wait_until("the workers have replied", |_| !bindings::has_pending_request()).await;
        self.next_frame().await;
    }

    /// Like [`Page::wait_for_replies`], and also waits until nothing moves on a canvas. That can take a second.
    pub async fn wait_for_rest(&self) {
        let is_at_rest = |_: &Page| !bindings::has_pending_request() && !bindings::has_pending_frame();
        self.wait_until("the page is at rest", is_at_rest).await;
    }

    pub async fn wait_for_text(&self, text: &str) {
        self.wait_until(&format!("the page shows \"{text}\""), |page| page.text().contains(text)).await;
    }

    pub async fn wait_until(&self, description: &str, condition: impl Fn(&Page) -> bool) {
        let held = wait(|| condition(self).then_some(())).await;
        assert!(held.is_some(), "timed out: {description}; the page shows:\n{}", self.text());
    }

    /// Waits for the next animation frame.
    pub async fn next_frame(&self) {
        bindings::next_frame().await;
    }

    /// Lets the page run for a while. It is only for showing that something does not happen.
    pub async fn run_frames(&self, count: u32) {
        for _ in 0..count {
            self.next_frame().await;
        }
    }

    /// Waits for the next file that the page saves, and returns its name and content.
    pub async fn download(&self) -> (String, Vec<u8>) {
        let name = wait(bindings::download_name).await.expect("the page saves a file");
        (name, bindings::take_download().await.unchecked_into::<Uint8Array>().to_vec())
    }

    pub fn clipboard(&self) -> String {
        bindings::clipboard_text()
    }

    /// Makes copying fail, as it does without the permission.
    pub fn deny_clipboard(&self) {
        bindings::deny_clipboard();
    }

    pub fn crash_workers(&self) {
        bindings::crash_workers();
    }

    /// Runs a JavaScript function body. Prefer the other methods, which behave like a user.
    pub fn run_js(&self, script: &str) -> JsValue {
        Function::new_no_args(script).call0(&JsValue::NULL).unwrap_or_else(|error| panic!("{script}: {error:?}"))
    }
}

impl Drop for Page {
    fn drop(&mut self) {
        unmount();
        assert_no_errors();
    }
}

/// Returns the fragment that opens `script`, paused at `playhead`.
pub fn link(script: &str, playhead: &str) -> String {
    format!("#{}", share::pack(&format!("{script}\nplayhead {playhead}\n")))
}

/// Returns the first reply of a worker that the page does not use.
pub async fn ask_worker(request: Request) -> Reply {
    let reply = bindings::ask_worker(encode(&request)).await;
    decode::<Reply>(&reply.unchecked_into::<Uint8Array>().to_vec()).expect("a valid reply")
}

/// Returns the view of a run that has just been opened.
pub async fn initial_view(source: RunSource) -> View {
    match ask_worker(Request::Open { source }).await {
        Reply::View(view) => *view,
        other => panic!("the run does not open: {other:?}"),
    }
}

/// Polls `probe` until it returns a value. Returns `None` after the timeout.
async fn wait<T>(mut probe: impl FnMut() -> Option<T>) -> Option<T> {
    let started = Date::now();
    loop {
        assert_no_errors();
        let (found, waited_ms) = (probe(), Date::now() - started);
        if found.is_some() || waited_ms > TIMEOUT_MS {
            return found;
        }
        bindings::sleep((waited_ms / 4.0).clamp(POLL_INTERVAL_MS.0, POLL_INTERVAL_MS.1) as u32).await;
    }
}

fn assert_no_errors() {
    let errors = bindings::take_errors();
    assert!(errors.is_empty(), "errors in the page:\n{}", errors.join("\n"));
}

fn unmount() {
    drop(MOUNTED.take());
    bindings::unload();
}

fn window() -> Window {
    web_sys::window().expect("the tests run in a browser")
}

fn document() -> Document {
    window().document().expect("a window has a document")
}
