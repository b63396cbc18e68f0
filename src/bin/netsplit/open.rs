//! `netsplit open`: the page, from this program to a browser of this machine.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;
use engine::system;
use netsplit::site_server::Site;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use worker_api::{LONGEST_SCRIPT, recorded, share};

use crate::error::BadInput;
use crate::run::{import_zoo_cfg, read_text};
use crate::terminal::print;

#[derive(Args)]
pub struct OpenArgs {
    /// A script file, a zoo.cfg, a recorded history, SYSTEM/SCENARIO, or a shared link
    #[arg(value_name = "FILE|SCENARIO|LINK")]
    what: Option<String>,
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

const USUAL: u16 = 8080;

/// The built site, gzipped. Empty where the program was built without.
static INSIDE: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/site.rs"));

pub fn open(args: &OpenArgs) -> Result<ExitCode, BadInput> {
    let mut site = site(args.site.as_deref())?;
    let rest = args.what.as_deref().map_or(Ok(String::new()), |what| begin(what, &mut site))?;
    let listener = listen(args)?;
    let local = listener.local_addr().map_err(|error| BadInput::io("serve", "the page", &error))?;
    let host = if local.ip().is_unspecified() { SocketAddr::from((Ipv4Addr::LOCALHOST, local.port())) } else { local };
    let page = format!("http://{host}/{rest}");
    print(&format!("Netsplit is at {page} (Ctrl-C to stop)\n"));
    if !args.no_browser
        && let Err(error) = open::that_detached(&page)
    {
        eprintln!("could not start a browser: {error}");
    }
    site.serve(listener, "/").map_err(|error| BadInput::io("serve", "the page", &error))?;
    Ok(ExitCode::SUCCESS)
}

fn site(folder: Option<&Path>) -> Result<Site, BadInput> {
    let Some(folder) = folder else {
        if INSIDE.is_empty() {
            let hint = "run `cargo xtask serve`, build a release with `cargo xtask package`, or pass --site FOLDER";
            return Err(BadInput::new("netsplit open", "this program was built without the page", hint));
        }
        return Ok(Site::packed(INSIDE));
    };
    let name = folder.display().to_string();
    let site = Site::of(folder).map_err(|error| BadInput::io("read", &name, &error))?;
    if site.has_page() {
        Ok(site)
    } else {
        Err(BadInput::new(name, "the folder has no index.html", "`cargo xtask build` builds the site in dist/"))
    }
}

/// What follows the page's address, so that it opens on that.
fn begin(what: &str, site: &mut Site) -> Result<String, BadInput> {
    let bad = |problem| BadInput::of(what.to_owned(), problem);
    if Path::new(what).is_file() {
        let mut bytes = std::fs::read(what).map_err(|error| BadInput::io("read", what, &error))?;
        // The page cannot read the dynamic file of a zoo.cfg, so it gets the generated script.
        if bytes.len() <= LONGEST_SCRIPT
            && let Ok(text) = read_text(what)
            && let Some(imported) = import_zoo_cfg(what, &text)?
        {
            bytes = imported.cluster.script.into_bytes();
        }
        let name = Path::new(what).file_name().unwrap_or_default().to_string_lossy().into_owned();
        site.add(format!("given/{name}"), &bytes).map_err(|error| BadInput::io("read", what, &error))?;
        return Ok(format!("?given={}", utf8_percent_encode(&name, NON_ALPHANUMERIC)));
    }
    let fragment = what.rsplit_once('#').map_or(what, |(_, fragment)| fragment);
    if let Some((name, scenario)) = fragment.split_once('/').filter(|_| !what.starts_with(['.', '/'])) {
        system::scenario(catalogue::find(name).map_err(bad)?, scenario).map_err(bad)?;
    } else if fragment.starts_with("v1.") {
        share::unpack(fragment).map_err(bad)?;
    } else if recorded::is_recorded(fragment) {
        recorded::unpack(fragment).map_err(bad)?;
    } else {
        let hint = "give a script, a recorded history, a link, or SYSTEM/SCENARIO as shown by `netsplit list SYSTEM`";
        return Err(BadInput::new(what, "no such file", hint));
    }
    Ok(format!("#{fragment}"))
}

fn listen(args: &OpenArgs) -> Result<TcpListener, BadInput> {
    let at = |port| TcpListener::bind((args.address, port));
    let listener = match args.port {
        Some(port) => at(port),
        None => at(USUAL).or_else(|_| at(0)),
    };
    let place = format!("{}:{}", args.address, args.port.unwrap_or(USUAL));
    listener.map_err(|error| BadInput::io("listen", &place, &error))
}
