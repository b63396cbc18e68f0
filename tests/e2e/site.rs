//! dist/ on a host of its own.

use std::{
    env,
    net::TcpListener,
    path::{Path, PathBuf},
    thread,
};

/// Not the root: the page must work wherever a host puts it.
const BELOW: &str = "/some/where/";

/// What `netsplit open` serves beside the page when it is called with a file.
const GIVEN: (&str, &[u8]) = ("given/an incident.txt", b"system replication\nc1 put x 17\nrun 2s\n");

pub fn dist() -> PathBuf {
    let dist = Path::new(env!("CARGO_MANIFEST_DIR")).join(env::var("NETSPLIT_DIST").unwrap_or("dist".to_owned()));
    assert!(
        dist.join("index.html").is_file(),
        "the site is not built: `cargo xtask e2e` builds it and runs these tests"
    );
    dist
}

pub struct Site {
    pub address: String,
}

impl Site {
    /// Serves until the process ends.
    pub fn start() -> Site {
        let mut site = site_server::Site::of(&dist()).expect("dist/ can be read");
        site.add(GIVEN.0.to_owned(), GIVEN.1).expect("memory takes it");
        let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a free port");
        let port = listener.local_addr().expect("a bound socket has an address").port();
        thread::spawn(move || site.serve(listener, BELOW));
        Site { address: format!("http://127.0.0.1:{port}{BELOW}") }
    }
}
