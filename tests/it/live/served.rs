//! A `netsplit serve` process, and a minimal HTTP client for it.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Child, Command, Output, Stdio};
use std::time::Duration;

use serde_json::Value;

/// Only keeps a broken test from hanging.
const READ_TIMEOUT: Duration = Duration::from_secs(120);

pub struct Served {
    /// `None` once it has been stopped.
    process: Option<Child>,
    /// The line that `--json` printed.
    pub ready: Value,
    /// As `HOST:PORT`.
    pub control: String,
}

impl Served {
    /// Serves an etcd cluster with short elections on free ports, and waits for its leader.
    pub fn start(target: &str, arguments: &[&str]) -> Served {
        let short_elections = ["--option", "heartbeat=20ms", "--option", "election_timeout=100ms"];
        Served::with_default_timeouts(target, &[&short_elections, arguments].concat())
    }

    /// Serves a cluster on free ports, and waits for its leader.
    pub fn with_default_timeouts(target: &str, arguments: &[&str]) -> Served {
        let mut process = Command::new(env!("CARGO_BIN_EXE_netsplit"))
            .args(["serve", target, "--port", "0", "--no-browser", "--json"])
            .args(arguments)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("it starts");
        let mut line = String::new();
        // Unbuffered, so that `stop` sees any further output.
        BufReader::with_capacity(1, process.stdout.as_mut().expect("piped")).read_line(&mut line).expect("it prints");
        let mut served = Served { process: Some(process), ready: Value::Null, control: String::new() };
        served.ready = serde_json::from_str(&line).unwrap_or_else(|_| panic!("{line}: {:?}", served.stop("KILL")));
        let control = served.ready["control"].as_str().and_then(|url| url.strip_prefix("http://"));
        served.control = control.expect("a control address").to_owned();
        served
    }

    /// The first application's address of the member with this index.
    pub fn endpoint(&self, member: usize) -> &str {
        self.ready["endpoints"][member].as_str().expect("an endpoint")
    }

    pub fn post(&self, lines: &str) -> (u16, Value) {
        let (status, body) = read_response(send(&self.control, "POST /do", "", lines));
        (status, serde_json::from_str(&body).unwrap_or_else(|error| panic!("{error}: {body}")))
    }

    /// Runs script lines that must succeed.
    pub fn run(&self, lines: &str) -> Value {
        let (status, answer) = self.post(lines);
        assert_eq!((status, &answer["ok"]), (200, &Value::Bool(true)), "{lines}: {answer}");
        answer
    }

    pub fn get(&self, path: &str) -> String {
        let (status, body) = read_response(send(&self.control, &format!("GET {path}"), "", ""));
        assert_eq!(status, 200, "{path}: {body}");
        body
    }

    pub fn state(&self) -> Value {
        serde_json::from_str(&self.get("/state")).expect("JSON")
    }

    /// Calls a member's JSON gateway.
    pub fn call(&self, member: usize, path: &str, request: &Value) -> Value {
        let (status, body) =
            read_response(send(self.endpoint(member), &format!("POST {path}"), "", &request.to_string()));
        assert_eq!(status, 200, "{path}: {body}");
        serde_json::from_str(&body).expect("JSON")
    }

    /// Sends a signal, and returns the remaining output.
    pub fn stop(&mut self, signal: &str) -> Output {
        let process = self.process.take().expect("it is running");
        let command = format!("kill -{signal} {}", process.id());
        Command::new("sh").args(["-c", &command]).status().expect("the shell runs");
        process.wait_with_output().expect("it ends")
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        if let Some(process) = &mut self.process {
            let _ended = process.kill().and_then(|()| process.wait());
        }
    }
}

pub fn connect(address: &str) -> TcpStream {
    let stream = TcpStream::connect(address).expect("it listens");
    stream.set_read_timeout(Some(READ_TIMEOUT)).expect("the socket is open");
    stream
}

/// Sends a request on a new connection, with a `Host` header unless `headers` has one. HTTP/1.0 has no chunked responses.
pub fn send(address: &str, method_and_path: &str, headers: &str, body: &str) -> TcpStream {
    let host = if headers.contains("Host:") { String::new() } else { format!("Host: {address}\r\n") };
    let request = format!("{method_and_path} HTTP/1.0\r\n{host}{headers}Content-Length: {}\r\n\r\n{body}", body.len());
    let mut stream = connect(address);
    stream.write_all(request.as_bytes()).expect("it reads");
    stream
}

/// Returns the status and the body.
pub fn read_response(mut stream: TcpStream) -> (u16, String) {
    let mut response = String::new();
    // A server that refuses a body may reset the connection after its answer.
    let end = stream.read_to_string(&mut response);
    let (head, body) = response.split_once("\r\n\r\n").unwrap_or_else(|| panic!("no response: {end:?}"));
    (head.split(' ').nth(1).and_then(|status| status.parse().ok()).expect("a status"), body.to_owned())
}
