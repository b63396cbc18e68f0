//! A minimal WebDriver client: JSON over plain HTTP to the chromedriver that `cargo xtask` starts and stops.
//!
//! Starting a browser costs more than most tests do, so browsers are pooled and each test gets a new tab.

use std::{
    env, fs,
    io::{BufRead, BufReader, Read, Write},
    net::TcpStream,
    path::PathBuf,
    sync::Mutex,
    thread,
    time::Duration,
};

use serde_json::{Value, json};

use crate::site::root;

#[derive(Debug, thiserror::Error)]
pub enum WebDriverError {
    #[error("{request}: {source}")]
    Transport { request: String, source: std::io::Error },
    /// The driver answered with an error. `message` is only the first line.
    #[error("{code}: {message}")]
    Command { code: String, message: String },
    #[error("the accessibility node is not an element")]
    NotAnElement,
}

/// A browser for the exclusive use of one test, with one new tab and empty storage.
pub struct Session {
    port: u16,
    id: String,
    /// The origin whose storage is cleared when the session is dropped.
    origin: String,
}

/// The session ids of browsers that no test is using.
static IDLE: Mutex<Vec<String>> = Mutex::new(Vec::new());

const FLAGS: [&str; 15] = [
    "--headless",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-extensions",
    "--no-first-run",
    "--no-default-browser-check",
    "--no-proxy-server",
    "--hide-scrollbars",
    "--force-color-profile=srgb",
    "--lang=en-US",
];

impl Session {
    pub fn start(origin: &str) -> Session {
        let port = env::var("NETSPLIT_WEBDRIVER_PORT").ok().and_then(|port| port.parse().ok());
        let port = port.expect("run these tests with `cargo xtask e2e`, which starts chromedriver");
        let idle = IDLE.lock().expect("no test panics while holding it").pop();
        let mut session = Session { port, id: idle.unwrap_or_default(), origin: origin.to_owned() };
        if session.id.is_empty() {
            let mut options = json!({ "args": FLAGS });
            if let Ok(browser) = env::var("NETSPLIT_BROWSER") {
                options["binary"] = json!(browser);
            }
            let capabilities = json!({ "capabilities": { "alwaysMatch": {
                "goog:chromeOptions": options,
                "goog:loggingPrefs": { "browser": "ALL" },
                "timeouts": { "script": 60_000, "pageLoad": 60_000, "implicit": 0 },
            } } });
            let started = call(port, "POST", "/session", Some(&capabilities)).expect("the browser starts");
            session.id = started["sessionId"].as_str().expect("a session has an id").to_string();
        }
        // The headless shell denies this by default, and a grant ends with its tab.
        let clipboard = json!({ "permission": { "name": "clipboard-write" }, "setting": "granted" });
        session.cdp("Browser.setPermission", &clipboard).expect("the browser knows the permission");
        session
    }

    /// Replaces all tabs by a blank one, and clears the input state, the storage and the log. The HTTP cache is kept.
    fn reset(&self) -> Result<(), WebDriverError> {
        self.delete("actions")?;
        let old = self.get("window/handles")?;
        let new = self.post("window/new", &json!({ "type": "tab" }))?;
        for handle in old.as_array().into_iter().flatten() {
            self.post("window", &json!({ "handle": handle }))?;
            // Leaving the page first lets it save its state before the storage is cleared.
            self.post("url", &json!({ "url": "about:blank" }))?;
            self.delete("window")?;
        }
        self.post("window", &json!({ "handle": new["handle"] }))?;
        self.cdp("Storage.clearDataForOrigin", &json!({ "origin": self.origin, "storageTypes": "local_storage" }))?;
        self.post("se/log", &json!({ "type": "browser" })).map(drop)
    }

    fn delete(&self, command: &str) -> Result<Value, WebDriverError> {
        call(self.port, "DELETE", &format!("/session/{}/{command}", self.id), None)
    }

    pub fn post(&self, command: &str, body: &Value) -> Result<Value, WebDriverError> {
        call(self.port, "POST", &format!("/session/{}/{command}", self.id), Some(body))
    }

    pub fn get(&self, command: &str) -> Result<Value, WebDriverError> {
        call(self.port, "GET", &format!("/session/{}/{command}", self.id), None)
    }

    /// Runs a Chrome DevTools Protocol command, such as for emulation or the accessibility tree.
    pub fn cdp(&self, command: &str, params: &Value) -> Result<Value, WebDriverError> {
        self.post("goog/cdp/execute", &json!({ "cmd": command, "params": params }))
    }
}

/// Sends a command to the driver on this loopback port.
pub fn call(port: u16, method: &str, path: &str, body: Option<&Value>) -> Result<Value, WebDriverError> {
    let response = exchange(port, method, path, body)
        .map_err(|source| WebDriverError::Transport { request: format!("{method} {path}"), source })?;
    let value = response["value"].clone();
    match value["error"].as_str() {
        Some(code) => {
            let message = value["message"].as_str().and_then(|message| message.lines().next()).unwrap_or_default();
            Err(WebDriverError::Command { code: code.to_owned(), message: message.to_owned() })
        }
        None => Ok(value),
    }
}

fn exchange(port: u16, method: &str, path: &str, body: Option<&Value>) -> std::io::Result<Value> {
    let body = body.map(Value::to_string).unwrap_or_default();
    let mut stream = TcpStream::connect(("127.0.0.1", port))?;
    stream.set_read_timeout(Some(Duration::from_secs(90)))?;
    write!(
        stream,
        "{method} {path} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nContent-Type: application/json\r\n\
         Content-Length: {}\r\nConnection: close\r\n\r\n{body}",
        body.len()
    )?;
    let mut reader = BufReader::new(stream);
    let mut length = 0;
    let mut line = String::new();
    while reader.read_line(&mut line)? > 2 {
        if let Some((name, value)) = line.split_once(':')
            && name.eq_ignore_ascii_case("content-length")
        {
            length = value.trim().parse().unwrap_or(0);
        }
        line.clear();
    }
    let mut text = vec![0; length];
    reader.read_exact(&mut text)?;
    Ok(serde_json::from_slice(&text)?)
}

impl Drop for Session {
    fn drop(&mut self) {
        if !thread::panicking() && self.reset().is_ok() {
            IDLE.lock().expect("no test panics while holding it").push(self.id.clone());
        } else {
            let _ = call(self.port, "DELETE", &format!("/session/{}", self.id), None);
        }
    }
}

/// Returns `target/e2e`, creating it if necessary.
pub fn screenshot_folder() -> PathBuf {
    let folder = root().join("target").join("e2e");
    fs::create_dir_all(&folder).expect("target/e2e can be made");
    folder
}
