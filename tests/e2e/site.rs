//! The site under test, served on a free port.

use std::{
    env, fs,
    net::TcpListener,
    path::{Path, PathBuf},
    process::Command,
    thread,
};

/// Not the root, because the site must work under any path.
const BASE_PATH: &str = "/some/where/";

/// The extra file that `netsplit open FILE` would serve.
const GIVEN_FILE: (&str, &[u8]) = ("given/an incident.txt", b"system replication\nc1 put x 17\nrun 2s\n");

/// Returns the repository's root.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the package is in tests/e2e")
}

/// Returns a command that runs the `netsplit` program.
pub fn netsplit() -> Command {
    Command::new(
        env::var_os("NETSPLIT_PROGRAM").expect("`cargo xtask e2e` builds the program and sets NETSPLIT_PROGRAM"),
    )
}

pub fn dist() -> PathBuf {
    let dist = root().join(env::var("NETSPLIT_DIST").unwrap_or("dist".to_owned()));
    assert!(
        dist.join("index.html").is_file(),
        "the site is not built: `cargo xtask e2e` builds it and runs these tests"
    );
    dist
}

/// Returns an attribute of the `#site` element of index.html, such as `data-systems`.
pub fn site_attribute(name: &str) -> Option<String> {
    let index = fs::read_to_string(dist().join("index.html")).expect("index.html is text");
    let (_, rest) = index.split_once(&format!(" {name}=\""))?;
    rest.split('"').next().map(str::to_owned)
}

/// Whether the site under test is the size-optimised one.
pub fn is_published() -> bool {
    dist().join("built").is_dir()
}

pub struct Site {
    pub origin: String,
    pub address: String,
}

impl Site {
    /// Serves the built site until the process ends.
    pub fn start() -> Site {
        Site::serve(&dist())
    }

    /// Serves any folder until the process ends.
    pub fn serve(folder: &Path) -> Site {
        let mut site = site_server::Site::from_folder(folder).expect("the site's folder can be read");
        site.add(GIVEN_FILE.0.to_owned(), GIVEN_FILE.1).expect("the file can be added");
        let listener = TcpListener::bind(("127.0.0.1", 0)).expect("a free port");
        let port = listener.local_addr().expect("a bound socket has an address").port();
        thread::spawn(move || site.serve(listener, BASE_PATH));
        let origin = format!("http://127.0.0.1:{port}");
        Site { address: format!("{origin}{BASE_PATH}"), origin }
    }
}
