//! `netsplit serve`: runs a cluster in wall-clock time for real clients. See `docs/tasks/serve.md`.

mod host;
pub mod target;

use std::io::{self, Write as _};
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::process::ExitCode;

use axum::Router;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::middleware::{self, Next};
use axum::response::{IntoResponse as _, Redirect, Response};
use clap::Args;
use engine::script::MAX_RECORDING_BYTES;
use live::{Advertised, Server, Setup, StartError};
use serde_json::{Map, Value, json};
use sim::NodeKind;

use self::target::{ClusterArgs, Target};
use crate::error::BadInput;
use crate::open::{DEFAULT_PORT, load_site, start_browser};
use crate::terminal::{HEADING, columns, print, styled};

#[derive(Args)]
pub struct ServeArgs {
    #[command(flatten)]
    cluster: ClusterArgs,
    /// The port of the first member, which the others follow; 0 picks free ports [default: the product's client port]
    #[arg(long)]
    port: Option<u16>,
    /// The port of the page and the control endpoint [default: 8080, or a free one if that is taken or --port is 0]
    #[arg(long, value_name = "PORT")]
    control_port: Option<u16>,
    /// The address to listen on. There is no authentication
    #[arg(long, value_name = "IP", default_value_t = IpAddr::V4(Ipv4Addr::LOCALHOST))]
    address: IpAddr,
    /// The host that clients are told to use, and the first endpoint's port if the ports are mapped
    #[arg(long, value_name = "HOST[:PORT]", value_parser = host::parse_advertised)]
    advertise: Option<Advertised>,
    /// A further host name that the page and the control endpoint answer to (repeatable)
    #[arg(long, value_name = "NAME", value_parser = host::parse_host)]
    allow_host: Vec<String>,
    /// Do not open the page in a browser
    #[arg(long)]
    no_browser: bool,
    /// Serve a site from `cargo xtask build` instead of the embedded one
    #[arg(long, value_name = "FOLDER")]
    site: Option<PathBuf>,
    /// Print only one line, with the endpoints and the control address, once the cluster has a leader
    #[arg(long)]
    json: bool,
    /// Write the session as a script. It contains the application's data
    #[arg(long, value_name = "FILE")]
    record: Option<PathBuf>,
    /// The size at which recording stops, also for the page and /script; at most 128MiB
    #[arg(long, value_name = "SIZE", default_value = "32MiB", value_parser = parse_budget)]
    record_budget: usize,
}

/// The query that makes the page follow the cluster.
const LIVE_PAGE: &str = "/?live";
/// Leaves room for the setup of any cluster.
const MIN_BUDGET: usize = 8 << 10;

fn parse_budget(text: &str) -> Result<usize, String> {
    let (number, unit) = text.split_at(text.find(|char: char| !char.is_ascii_digit()).unwrap_or(text.len()));
    let scale = [("", 1), ("KiB", 1 << 10), ("MiB", 1 << 20)].into_iter().find(|(name, _)| *name == unit);
    let bytes = scale.and_then(|(_, scale)| number.parse::<usize>().ok()?.checked_mul(scale));
    bytes
        .filter(|bytes| (MIN_BUDGET..=MAX_RECORDING_BYTES).contains(bytes))
        .ok_or_else(|| "use a size from 8KiB to 128MiB".to_owned())
}

pub fn serve(args: &ServeArgs) -> Result<ExitCode, BadInput> {
    let target = Target::load(&args.cluster)?;
    if let Some(Advertised { first_port: Some(port), .. }) = args.advertise {
        let members = target.system.roster(&target.settings).of_kind(NodeKind::Server).count();
        if usize::from(port) + members * target.applications - 1 > usize::from(u16::MAX) {
            return Err(BadInput::new(
                "--advertise",
                "the last endpoint's port would be above 65535",
                "use a lower port",
            ));
        }
    }
    let site = load_site(args.site.as_deref())?;
    let page = site.map(|site| site.router("/").layer(middleware::from_fn(redirect_to_live_page)));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.map_err(|error| BadInput::io("start", "netsplit serve", &error))?.block_on(run(args, target, page))
}

async fn run(args: &ServeArgs, target: Target, page: Option<Router>) -> Result<ExitCode, BadInput> {
    let interrupted = interruption().map_err(|error| BadInput::io("handle signals", "netsplit serve", &error))?;
    let (has_page, title) = (page.is_some(), target.system.title());
    let server = start(args, &target, page)?;
    let control = format!("http://{}", server.control_address());
    if !args.address.is_loopback() {
        warn("anyone who can reach this address can read and change the cluster, because there is no authentication");
    }
    if !args.json {
        print(&banner(&server, title, &control, has_page));
    }
    if has_page && !args.no_browser {
        start_browser(&format!("{control}{LIVE_PAGE}"));
    }
    let announce_leader = async {
        if let Some(leader) = server.wait_for_leader().await {
            let name = server.cluster().roster().name(leader);
            print(&if args.json { json_line(&server, &control) } else { format!("Ready: {name} is the leader\n") });
        }
        server.failed().await;
    };
    tokio::select! {
        () = interrupted => {}
        () = announce_leader => {}
    }
    let file = args.record.as_ref().map(|path| path.display().to_string());
    server.stop().map_err(|error| BadInput::io("write", file.as_deref().unwrap_or_default(), &error))?;
    // Lets the page receive the end of the session.
    tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    if let Some(file) = file.filter(|_| !args.json) {
        print(&format!("\nRecorded {file}; `netsplit play` replays it and `netsplit check` checks its history\n"));
    }
    Ok(ExitCode::SUCCESS)
}

fn start(args: &ServeArgs, target: &Target, page: Option<Router>) -> Result<Server, BadInput> {
    let no_page = || async { (StatusCode::NOT_FOUND, "this program was built without the page\n") };
    let setup = Setup {
        address: args.address,
        first_port: args.port.unwrap_or(target.front_end.default_port()),
        advertised: args.advertise.clone(),
        allowed_hosts: args.allow_host.clone(),
        control_ports: match (args.control_port, args.port) {
            (Some(port), _) | (None, Some(port @ 0)) => vec![port],
            (None, _) => vec![DEFAULT_PORT, 0],
        },
        page: page.unwrap_or_else(|| Router::new().fallback(no_page)),
        record_to: args.record.clone(),
        budget: args.record_budget,
        ..target.setup(warn)
    };
    Server::start(setup).map_err(|error| match error {
        StartError::Script(diagnostic) => BadInput::in_file(&target.origin, &target.script.source, diagnostic),
        StartError::Listen(address, error) => {
            BadInput::new(address.to_string(), format!("cannot listen: {error}"), "--port 0 picks free ports")
        }
        StartError::Record(path, error) => BadInput::io("write", &path.display().to_string(), &error),
    })
}

async fn redirect_to_live_page(request: Request, next: Next) -> Response {
    if request.uri().path() == "/" && request.uri().query().is_none() {
        Redirect::temporary(LIVE_PAGE).into_response()
    } else {
        next.run(request).await
    }
}

fn warn(message: &str) {
    // A closed pipe must not stop the cluster.
    let _closed = writeln!(io::stderr(), "netsplit serve: {message}");
}

/// Resolves at Ctrl-C or SIGTERM. The handlers are installed before this returns.
#[cfg(unix)]
pub fn interruption() -> io::Result<impl Future<Output = ()>> {
    use tokio::signal::unix::{SignalKind, signal};

    let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

#[cfg(windows)]
pub fn interruption() -> io::Result<impl Future<Output = ()>> {
    let mut interrupt = tokio::signal::windows::ctrl_c()?;
    Ok(async move { interrupt.recv().await.unwrap_or_default() })
}

/// The addresses of the members for each application, by the name of its node.
pub fn endpoint_lists(server: &Server) -> Vec<(&str, Vec<String>)> {
    let cluster = server.cluster();
    let groups = cluster.endpoints().chunk_by(|one, other| one.relay == other.relay);
    let list = |group: &[live::Endpoint]| {
        let addresses = group.iter().map(|endpoint| cluster.advertised_address(endpoint)).collect();
        (cluster.roster().name(group[0].relay), addresses)
    };
    groups.map(list).collect()
}

fn json_line(server: &Server, control: &str) -> String {
    let lists = endpoint_lists(server);
    let clients: Map<String, Value> =
        lists.iter().map(|(name, addresses)| ((*name).to_owned(), json!(addresses))).collect();
    let endpoints = lists.first().map(|(_, addresses)| addresses);
    format!("{}\n", json!({"endpoints": endpoints, "control": control, "clients": clients}))
}

fn banner(server: &Server, title: &str, control: &str, has_page: bool) -> String {
    let cluster = server.cluster();
    let members: Vec<&str> = cluster.members().iter().map(|member| cluster.roster().name(*member)).collect();
    let endpoints = |(name, addresses): (&str, Vec<String>)| vec![format!("Endpoints of {name}"), addresses.join(",")];
    let mut rows: Vec<Vec<String>> = endpoint_lists(server).into_iter().map(endpoints).collect();
    let page =
        if has_page { format!("{control}{LIVE_PAGE}") } else { "not in this build; pass --site FOLDER".to_owned() };
    rows.push(vec!["Page".to_owned(), page]);
    rows.push(vec!["Control".to_owned(), format!("curl -d 'crash leader' {control}/do")]);
    let heading = styled(HEADING, format!("{title}, simulated: {}", members.join(", ")));
    format!("{heading} (Ctrl-C to stop)\n{}", columns("  ", &rows))
}
