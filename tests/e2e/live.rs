//! The page of `netsplit serve`, which follows a cluster that real clients use.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Stdio};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use crate::page::{Device, Page};
use crate::site::{dist, netsplit};

/// Dropping it kills the process.
struct Server {
    process: Child,
    addresses: Value,
}

impl Server {
    fn start() -> Server {
        let process = netsplit()
            .args(["serve", "etcd", "--port", "0", "--no-browser", "--json", "--site"])
            .arg(dist())
            .stdout(Stdio::piped())
            .spawn();
        let mut server = Server { process: process.expect("netsplit starts"), addresses: Value::Null };
        let mut line = String::new();
        let output = server.process.stdout.as_mut().expect("its output is piped");
        BufReader::new(output).read_line(&mut line).expect("it prints a line");
        server.addresses = serde_json::from_str(&line).expect("the line is JSON");
        server
    }

    fn control(&self) -> &str {
        self.addresses["control"].as_str().expect("a control address")
    }

    fn endpoint(&self, member: usize) -> &str {
        self.addresses["endpoints"][member].as_str().expect("an endpoint")
    }

    fn state(&self) -> Value {
        request(self.control().trim_start_matches("http://"), "GET /state", "")
    }

    fn put(&self, key: &str, value: &[u8]) {
        let body = json!({ "key": STANDARD.encode(key), "value": STANDARD.encode(value) });
        request(self.endpoint(0), "POST /v3/kv/put", &body.to_string());
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Sends one HTTP request, which must succeed, and returns its JSON.
fn request(address: &str, method_and_path: &str, body: &str) -> Value {
    let mut stream = TcpStream::connect(address).expect("the port is open");
    let head = format!("Host: {address}\r\nConnection: close\r\nContent-Length: {}", body.len());
    write!(stream, "{method_and_path} HTTP/1.1\r\n{head}\r\n\r\n{body}").expect("the request is sent");
    let mut response = String::new();
    stream.read_to_string(&mut response).expect("a response arrives");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    serde_json::from_str(response.split_once("\r\n\r\n").expect("it has a body").1).expect("the body is JSON")
}

#[test]
#[ignore = "needs the built page: `cargo xtask e2e`"]
fn the_page_follows_a_live_cluster_and_acts_on_it() {
    let server = Server::start();
    server.put("early", b"\x00\xff<b>");
    let mut page = Page::open_site(Device::DESKTOP, server.control(), "/", "");
    page.find("button", "Live");
    page.wait_for_text("early");
    server.put("greeting", b"hello");
    page.wait_for_text("greeting");
    page.click("button", "Endpoints");
    page.wait_for_text(server.endpoint(2));
    page.press("Escape");

    page.click("button", "Pause");
    page.wait_for_text("behind");
    server.put("unseen", b"1");
    let leader = ["n1", "n2", "n3"].into_iter().find(|node| page.has_status(node, "leading"));
    let leader = leader.expect("the cluster has a leader");
    page.click("button", &format!("{leader}, …"));
    page.click("button", "Crash");
    page.wait_until("the cluster has lost its leader", |_| {
        let state = server.state();
        let mut nodes = state["nodes"].as_array().into_iter().flatten();
        nodes.any(|node| node["name"] == leader && node["health"] == "crashed")
    });
    page.wait_for_text("the view is behind it");
    assert!(page.has_status(leader, "leading") && !page.text().contains("unseen"), "the view is paused");
    page.press("End");
    page.wait_until("the view shows the crash", |page| page.has_status(leader, "down"));
    page.wait_for_text("unseen");

    assert_eq!(page.console_errors(), [""; 0]);
    // The browser logs the broken event stream.
    page.expect_console_errors();
    drop(server);
    page.wait_for_text("Disconnected");
    page.press("6");
    page.wait_until("the script can be edited", |page| {
        page.all("textbox").iter().any(|editor| editor.value().contains("greeting"))
    });
    let stored = "dispatchEvent(new Event('pagehide')); return JSON.stringify([sessionStorage, localStorage])";
    assert!(!page.run_js(stored).to_string().contains("greeting"), "the application's data is not stored");
    assert_eq!(page.address(), "?live");
}
