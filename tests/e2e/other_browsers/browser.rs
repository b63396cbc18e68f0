//! Starts and drives Firefox or WebKitGTK. The harness in `page` cannot, since it needs Chromium's DevTools protocol.

use std::{
    env, fs,
    io::{BufRead as _, BufReader},
    net::TcpListener,
    path::PathBuf,
    process::{Child, Command, Stdio},
    thread,
    time::{Duration, Instant},
};

use serde_json::{Value, json};

use crate::page::{DEFAULT_TIMEOUT, ELEMENT_KEY};
use crate::webdriver::{WebDriverError, call, screenshot_folder};

/// A process that is killed when this is dropped.
struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ended = self.0.kill().and_then(|()| self.0.wait());
    }
}

pub struct Browser {
    port: u16,
    session: String,
    downloads: PathBuf,
    /// The driver, and its display if it needs one.
    processes: Vec<Process>,
}

impl Browser {
    pub fn firefox() -> Browser {
        let downloads = empty_folder("firefox");
        let capabilities = json!({ "moz:firefoxOptions": {
            "args": ["-headless"],
            "prefs": { "browser.download.folderList": 2, "browser.download.dir": downloads, "intl.accept_languages": "en" },
        } });
        Browser::start(driver().arg("--websocket-port=0"), &capabilities, downloads)
    }

    pub fn webkit() -> Browser {
        let mut xvfb = Command::new("Xvfb");
        xvfb.args(["-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "1440x900x24"]).stdout(Stdio::piped());
        let mut display = Process(xvfb.spawn().expect("Xvfb starts"));
        let mut number = String::new();
        BufReader::new(display.0.stdout.as_mut().expect("piped")).read_line(&mut number).expect("a display number");

        // Without a desktop's settings, WebKitGTK saves downloads in the home folder.
        let home = empty_folder("webkit");
        let mut driver = driver();
        driver.env("HOME", &home).env_remove("XDG_CONFIG_HOME").env("LC_ALL", "C");
        driver.env("DISPLAY", format!(":{}", number.trim())).env("GDK_BACKEND", "x11");

        let mut browser = Browser::start(&mut driver, &json!({}), home);
        browser.processes.push(display);
        browser
    }

    fn start(driver: &mut Command, capabilities: &Value, downloads: PathBuf) -> Browser {
        let port = TcpListener::bind(("127.0.0.1", 0)).and_then(|socket| socket.local_addr()).expect("a port").port();
        let driver = Process(driver.arg(format!("--port={port}")).spawn().expect("the driver starts"));
        wait("the driver", || call(port, "GET", "/status", None).ok());

        let request = json!({ "capabilities": { "alwaysMatch": capabilities } });
        let started = call(port, "POST", "/session", Some(&request)).expect("the browser starts");
        let session = format!("/session/{}", started["sessionId"].as_str().expect("a session has an id"));
        Browser { port, session, downloads, processes: vec![driver] }
    }

    pub fn go(&self, url: &str) {
        self.post("url", &json!({ "url": url })).expect("the page loads");
    }

    pub fn run_js(&self, script: &str) -> Value {
        self.post("execute/sync", &json!({ "script": script, "args": [] })).expect("the script runs")
    }

    /// Waits for an element that matches the XPath expression.
    pub fn find(&self, xpath: &str) -> Value {
        wait(xpath, || self.post("element", &json!({ "using": "xpath", "value": xpath })).ok())
    }

    /// Clicks the enabled button whose label or text starts with `name`.
    pub fn click(&self, name: &str) {
        let has_name = format!("starts-with(@aria-label, '{name}') or starts-with(normalize-space(), '{name}')");
        self.act_on(&format!("//button[not(@disabled)][{has_name}]"), "click", &json!({}));
    }

    /// Focuses an element and types `keys`.
    pub fn press(&self, xpath: &str, keys: &str) {
        self.act_on(xpath, "value", &json!({ "text": keys }));
    }

    pub fn enter_frame(&self, xpath: &str) {
        self.post("frame", &json!({ "id": self.find(xpath) })).expect("a frame");
    }

    /// Waits until the browser has saved a file with this name, up to its last bytes. Returns the content.
    pub fn downloaded(&self, name: &str, ending: &[u8]) -> Vec<u8> {
        wait(name, || fs::read(self.downloads.join(name)).ok().filter(|bytes| bytes.trim_ascii_end().ends_with(ending)))
    }

    /// Repeats the command while the element is covered or replaced.
    fn act_on(&self, xpath: &str, command: &str, body: &Value) {
        wait(&format!("input to {xpath}"), || {
            self.post(&format!("element/{}/{command}", self.find(xpath)[ELEMENT_KEY].as_str()?), body).ok()
        });
    }

    fn post(&self, command: &str, body: &Value) -> Result<Value, WebDriverError> {
        call(self.port, "POST", &format!("{}/{command}", self.session), Some(body))
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        let _closed = call(self.port, "DELETE", &self.session, None);
    }
}

fn driver() -> Command {
    let mut driver = Command::new(env::var_os("NETSPLIT_DRIVER").expect("`cargo xtask test` names the driver"));
    driver.stdout(Stdio::null()).stderr(Stdio::null());
    driver
}

fn empty_folder(browser: &str) -> PathBuf {
    let folder = screenshot_folder().join(format!("{browser}-downloads"));
    let _absent = fs::remove_dir_all(&folder);
    fs::create_dir(&folder).expect("target/e2e is writable");
    folder
}

pub fn wait<T>(subject: &str, probe: impl Fn() -> Option<T>) -> T {
    let started = Instant::now();
    loop {
        if let Some(found) = probe() {
            return found;
        }
        assert!(started.elapsed() < DEFAULT_TIMEOUT, "timed out waiting for {subject}");
        thread::sleep(Duration::from_millis(200));
    }
}
