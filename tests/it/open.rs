//! Tests of `netsplit open` over HTTP.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};

use super::command_line::netsplit;

struct Server {
    process: Child,
    /// The printed URL, which begins with `http://127.0.0.1:PORT/`.
    address: String,
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Starts `netsplit open` with extra `arguments`, on a temporary site of two files.
fn serve(name: &str, arguments: &[&str]) -> Server {
    let site = std::env::temp_dir().join(format!("netsplit-{}-{name}", std::process::id()));
    fs::create_dir_all(site.join("built")).expect("a folder can be made");
    fs::write(site.join("index.html"), "<p>the page</p>").expect("a file can be written");
    fs::write(site.join("built/zab_bg.wasm"), b"\0asm").expect("a file can be written");
    let mut process = Command::new(env!("CARGO_BIN_EXE_netsplit"))
        .args(["open", "--no-browser", "--port", "0", "--site"])
        .arg(&site)
        .args(arguments)
        .stdout(Stdio::piped())
        .spawn()
        .expect("it starts");
    let mut line = String::new();
    BufReader::new(process.stdout.take().expect("piped")).read_line(&mut line).expect("the server prints its URL");
    let address = line.split_whitespace().find(|word| word.starts_with("http")).expect("an address").to_owned();
    Server { process, address }
}

impl Server {
    fn get(&self, path: &str, headers: &str) -> String {
        let host = self.address.trim_start_matches("http://").split('/').next().expect("a host");
        let mut stream = TcpStream::connect(host).expect("it listens");
        write!(stream, "GET {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n{headers}\r\n").expect("it reads");
        let mut response = Vec::new();
        stream.read_to_end(&mut response).expect("it answers");
        String::from_utf8_lossy(&response).into_owned()
    }
}

#[test]
fn files_have_content_type_security_and_cache_headers() {
    let site = serve("page", &[]);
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
    let wasm = site.get("/built/zab_bg.wasm", "Accept-Encoding: br, gzip\r\n");
    for header in ["content-type: application/wasm", "content-encoding: gzip", "immutable"] {
        assert!(wasm.contains(header), "{header} is missing in {wasm}");
    }
    assert!(site.get("/../Cargo.toml", "").starts_with("HTTP/1.1 404"));
    assert!(site.get("/%2e%2e/Cargo.toml", "").starts_with("HTTP/1.1 404"));
}

#[test]
fn the_url_names_the_file_scenario_or_link() {
    let script = std::env::temp_dir().join(format!("netsplit-{} an incident.txt", std::process::id()));
    fs::write(&script, "system replication\ncrash n1\n").expect("a file can be written");
    let site = serve("file", &[script.to_str().expect("a name")]);
    let (_, name) = site.address.split_once("/?given=").expect("the file is named");
    assert!(name.contains("%20an%20incident"), "{name}");
    assert!(site.get(&format!("/given/{name}"), "").ends_with("system replication\ncrash n1\n"));
    assert!(serve("scenario", &["zab/opening"]).address.ends_with("/#zab/opening"));
    let link = worker_api::share::pack("system zab\n");
    assert!(serve("link", &[&format!("https://example.org/#{link}")]).address.ends_with(&format!("/#{link}")));
}

#[test]
fn an_invalid_site_is_reported() {
    for (args, expected) in [
        (&["open", "no-such-file.txt", "--site", "static"][..], "the folder has no index.html"),
        (&["open", "--site", "no-such-folder"], "cannot read"),
        (&["open"], "built without the page"),
    ] {
        let output = netsplit(args);
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.code() == Some(2) && stderr.contains(expected), "{args:?}: {stderr}");
    }
}
