//! `netsplit open`: the page, from this program to a browser of this machine.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;
use engine::system;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use site_server::Site;
use worker_api::{Problem, recorded, share};

use super::{BadInput, cannot_be, print};

#[derive(Args)]
pub struct OpenArgs {
    /// What it opens on: a script, a recorded history, SYSTEM/SCENARIO, or a shared link.
    what: Option<String>,
    /// Without this, 8080, or a free one where that is taken.
    #[arg(long)]
    port: Option<u16>,
    /// Who can reach it: without this, programs of this machine alone.
    #[arg(long, value_name = "IP", default_value_t = IpAddr::V4(Ipv4Addr::LOCALHOST))]
    address: IpAddr,
    /// Says the address, and starts no browser.
    #[arg(long)]
    no_browser: bool,
    /// Serves a site that `cargo xtask build` has built, instead of the one in this program.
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
    let local = listener.local_addr().map_err(|error| cannot_be("served", "the page", &error))?;
    let host = if local.ip().is_unspecified() { SocketAddr::from((Ipv4Addr::LOCALHOST, local.port())) } else { local };
    let page = format!("http://{host}/{rest}");
    print(&format!("Netsplit is at {page} (Ctrl-C ends it)\n"));
    if !args.no_browser
        && let Err(error) = open::that_detached(&page)
    {
        eprintln!("no browser could be started: {error}");
    }
    site.serve(listener, "/").map_err(|error| cannot_be("served", "the page", &error))?;
    Ok(ExitCode::SUCCESS)
}

fn site(folder: Option<&Path>) -> Result<Site, BadInput> {
    let bad = |source: String, message: &str, hint: &str| BadInput { source, problem: Problem::new(message, hint) };
    let Some(folder) = folder else {
        if INSIDE.is_empty() {
            let hint = "`cargo xtask serve` shows it, `cargo xtask package` makes a program that has it, and --site names a built one";
            return Err(bad("netsplit open".to_owned(), "this program was built without the page", hint));
        }
        return Ok(Site::packed(INSIDE));
    };
    let name = folder.display().to_string();
    let site = Site::of(folder).map_err(|error| cannot_be("read", &name, &error))?;
    if site.has_page() {
        Ok(site)
    } else {
        Err(bad(name, "there is no page in this folder", "`cargo xtask build` leaves one in dist/"))
    }
}

/// What follows the page's address, so that it opens on that.
fn begin(what: &str, site: &mut Site) -> Result<String, BadInput> {
    let bad = |problem| BadInput { source: what.to_owned(), problem };
    if Path::new(what).is_file() {
        let bytes = std::fs::read(what).map_err(|error| cannot_be("read", what, &error))?;
        let name = Path::new(what).file_name().unwrap_or_default().to_string_lossy().into_owned();
        site.add(format!("given/{name}"), &bytes).map_err(|error| cannot_be("read", what, &error))?;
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
        let hint = "name a script, a recorded history, SYSTEM/SCENARIO as `netsplit list` shows them, or a link";
        return Err(bad(Problem::new("there is no such file", hint)));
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
    listener.map_err(|error| cannot_be("listened at", &place, &error))
}
