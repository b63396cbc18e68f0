//! `netsplit open`, as a browser meets it.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};

use super::command_line::netsplit;

struct Served {
    program: Child,
    /// `http://127.0.0.1:N/` and what follows.
    address: String,
}

impl Drop for Served {
    fn drop(&mut self) {
        let _ = self.program.kill();
        let _ = self.program.wait();
    }
}

/// A site of two files, and what is opened on it.
fn served(name: &str, what: &[&str]) -> Served {
    let site = std::env::temp_dir().join(format!("netsplit-{}-{name}", std::process::id()));
    fs::create_dir_all(site.join("built")).expect("a folder can be made");
    fs::write(site.join("index.html"), "<p>the page</p>").expect("a file can be written");
    fs::write(site.join("built/zab_bg.wasm"), b"\0asm").expect("a file can be written");
    let mut program = Command::new(env!("CARGO_BIN_EXE_netsplit"))
        .args(["open", "--no-browser", "--port", "0", "--site"])
        .arg(&site)
        .args(what)
        .stdout(Stdio::piped())
        .spawn()
        .expect("it starts");
    let mut line = String::new();
    BufReader::new(program.stdout.take().expect("piped")).read_line(&mut line).expect("it says where it is");
    let address = line.split_whitespace().find(|word| word.starts_with("http")).expect("an address").to_owned();
    Served { program, address }
}

impl Served {
    fn get(&self, path: &str, headers: &str) -> String {
        let host = self.address.trim_start_matches("http://").split('/').next().expect("a host");
        let mut stream = TcpStream::connect(host).expect("it listens");
        write!(stream, "GET {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n{headers}\r\n").expect("it reads");
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).expect("it answers");
        String::from_utf8_lossy(&answer).into_owned()
    }
}

#[test]
fn the_page_comes_with_its_type_its_policy_and_how_long_it_lasts() {
    let site = served("page", &[]);
    assert!(site.address.starts_with("http://127.0.0.1:"), "{}", site.address);
    let page = site.get("/", "");
    assert!(page.starts_with("HTTP/1.1 200") && page.ends_with("<p>the page</p>"), "{page}");
    for header in ["content-type: text/html", "content-security-policy: default-src 'self'", "cache-control: no-cache"]
    {
        assert!(page.contains(header), "{header} is missing in {page}");
    }
    let tag = page.lines().find_map(|line| line.strip_prefix("etag: ")).expect("an ETag");
    assert!(site.get("/", &format!("If-None-Match: {tag}\r\n")).starts_with("HTTP/1.1 304"));
    assert!(site.get("/", "If-None-Match: W/\"0\"\r\n").starts_with("HTTP/1.1 200"));
    let program = site.get("/built/zab_bg.wasm", "Accept-Encoding: br, gzip\r\n");
    for header in ["content-type: application/wasm", "content-encoding: gzip", "immutable"] {
        assert!(program.contains(header), "{header} is missing in {program}");
    }
    assert!(site.get("/../Cargo.toml", "").starts_with("HTTP/1.1 404"));
    assert!(site.get("/%2e%2e/Cargo.toml", "").starts_with("HTTP/1.1 404"));
}

#[test]
fn it_opens_on_what_is_named() {
    let script = std::env::temp_dir().join(format!("netsplit-{} an incident.txt", std::process::id()));
    fs::write(&script, "system replication\ncrash n1\n").expect("a file can be written");
    let site = served("file", &[script.to_str().expect("a name")]);
    let (_, name) = site.address.split_once("/?given=").expect("the file is named");
    assert!(name.contains("%20an%20incident"), "{name}");
    assert!(site.get(&format!("/given/{name}"), "").ends_with("system replication\ncrash n1\n"));
    assert!(served("scenario", &["zab/opening"]).address.ends_with("/#zab/opening"));
    let link = worker_api::share::pack("system zab\n");
    assert!(served("link", &[&format!("https://example.org/#{link}")]).address.ends_with(&format!("/#{link}")));
}

#[test]
fn what_cannot_be_opened_is_said_with_a_hint() {
    for (args, says) in [
        (&["open", "no-such-file.txt", "--site", "static"][..], "the folder has no index.html"),
        (&["open", "--site", "no-such-folder"], "cannot read"),
        (&["open"], "built without the page"),
    ] {
        let output = netsplit(args);
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.code() == Some(2) && said.contains(says), "{args:?}: {said}");
    }
}
