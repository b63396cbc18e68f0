//! `netsplit open`: serves the page and opens it in a browser.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;
use engine::system;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use site_server::Site;
use worker_api::{recording_link, share};

use crate::error::BadInput;
use crate::import::{self, Loaded};
use crate::terminal::print;

#[derive(Args)]
pub struct OpenArgs {
    /// A script file, the configuration files of a cluster, a recorded history, SYSTEM/SCENARIO, or a shared link
    #[arg(value_name = "FILE|SCENARIO|LINK")]
    targets: Vec<String>,
    /// The port to listen on; 0 picks a free one [default: 8080, or a free one if that is taken]
    #[arg(long)]
    port: Option<u16>,
    /// The address to listen on
    #[arg(long, value_name = "IP", default_value_t = IpAddr::V4(Ipv4Addr::LOCALHOST))]
    address: IpAddr,
    /// Only print the address
    #[arg(long)]
    no_browser: bool,
    /// Serve a site from `cargo xtask build` instead of the embedded one
    #[arg(long, value_name = "FOLDER")]
    site: Option<PathBuf>,
}

pub const DEFAULT_PORT: u16 = 8080;

/// The built site, gzipped. Empty if the program was built without it.
static EMBEDDED_SITE: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/site.rs"));

pub fn open(args: &OpenArgs) -> Result<ExitCode, BadInput> {
    let mut site = load_site(args.site.as_deref())?.ok_or_else(|| {
        let hint = "run `cargo xtask serve`, build a release with `cargo xtask package`, or pass --site FOLDER";
        BadInput::new("netsplit open", "this program was built without the page", hint)
    })?;
    let suffix = url_suffix(&args.targets, &mut site)?;
    let listener = listen(args)?;
    let local = listener.local_addr().map_err(|error| BadInput::io("serve", "the page", &error))?;
    let host = if local.ip().is_unspecified() { SocketAddr::from((Ipv4Addr::LOCALHOST, local.port())) } else { local };
    let page = format!("http://{host}/{suffix}");
    print(&format!("Netsplit is at {page} (Ctrl-C to stop)\n"));
    if !args.no_browser {
        start_browser(&page);
    }
    site.serve(listener, "/").map_err(|error| BadInput::io("serve", "the page", &error))?;
    Ok(ExitCode::SUCCESS)
}

pub fn start_browser(url: &str) {
    if let Err(error) = open::that_detached(url) {
        eprintln!("could not start a browser: {error}");
    }
}

/// Returns the site in `folder`, or else the embedded one. Returns `None` if the program was built without the page.
pub fn load_site(folder: Option<&Path>) -> Result<Option<Site>, BadInput> {
    let Some(folder) = folder else {
        return Ok((!EMBEDDED_SITE.is_empty()).then(|| Site::from_gzipped(EMBEDDED_SITE)));
    };
    let name = folder.display().to_string();
    let site = Site::from_folder(folder).map_err(|error| BadInput::io("read", &name, &error))?;
    if site.has_page() {
        Ok(Some(site))
    } else {
        Err(BadInput::new(name, "the folder has no index.html", "`cargo xtask build` builds the site in dist/"))
    }
}

/// Returns the query or fragment that makes the page open `targets`. A file is added to the site.
fn url_suffix(targets: &[String], site: &mut Site) -> Result<String, BadInput> {
    let Some(target) = targets.first().map(String::as_str) else { return Ok(String::new()) };
    let bad = |diagnostic| BadInput::of(target.to_owned(), diagnostic);
    if Path::new(target).is_file() || targets.len() > 1 {
        let bytes = match import::load(targets, false)? {
            // The files may contain secrets, so only the script is served.
            Loaded::Configuration(imported) => imported.import.script.into_bytes(),
            Loaded::Other { .. } => std::fs::read(target).map_err(|error| BadInput::io("read", target, &error))?,
        };
        let name = Path::new(target).file_name().unwrap_or_default().to_string_lossy().into_owned();
        site.add(format!("given/{name}"), &bytes).map_err(|error| BadInput::io("read", target, &error))?;
        return Ok(format!("?given={}", utf8_percent_encode(&name, NON_ALPHANUMERIC)));
    }
    let fragment = target.rsplit_once('#').map_or(target, |(_, fragment)| fragment);
    if let Some((name, scenario)) = fragment.split_once('/').filter(|_| !target.starts_with(['.', '/'])) {
        system::scenario(catalogue::find(name).map_err(bad)?, scenario).map_err(bad)?;
    } else if fragment.starts_with("v1.") {
        share::unpack(fragment).map_err(bad)?;
    } else if recording_link::is_recording_link(fragment) {
        recording_link::unpack(fragment).map_err(bad)?;
    } else {
        let hint = "give a script, a recorded history, a link, or SYSTEM/SCENARIO as shown by `netsplit list SYSTEM`";
        return Err(BadInput::new(target, "no such file", hint));
    }
    Ok(format!("#{fragment}"))
}

fn listen(args: &OpenArgs) -> Result<TcpListener, BadInput> {
    let at = |port| TcpListener::bind((args.address, port));
    let listener = match args.port {
        Some(port) => at(port),
        None => at(DEFAULT_PORT).or_else(|_| at(0)),
    };
    let address = format!("{}:{}", args.address, args.port.unwrap_or(DEFAULT_PORT));
    listener.map_err(|error| BadInput::io("listen", &address, &error))
}
