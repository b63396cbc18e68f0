//! Starts and stops a live cluster with its ports.

use std::fs::File;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant, SystemTime};

use axum::Router;
use engine::Engine;
use engine::script::Script;
use engine::system::{self, RecordOptions, System};
use fault_search::{Fault, Log};
use sim::{NodeId, NodeKind, Settings, Span, Time};
use text::Diagnostic;
use tokio::net::TcpListener;
use tokio::sync::watch;

use crate::cluster::ClusterInfo;
use crate::control::{Control, OwnHosts};
use crate::gate::Status;
use crate::injector::Injector;
use crate::listener::listen;
use crate::recording::{RECORDED_BY, Recording};
use crate::runner::{Request, Runner};
use crate::{Cluster, Endpoint, FrontEnd, Listener, validation};

/// The limit on the simulated time that `netsplit test` skips while there is no leader.
const MAX_BOOT_TIME: Span = Span::seconds(60);
/// The time after the first election in which the remaining followers catch up.
const CATCH_UP_TIME: Span = Span::millis(500);

/// The description of a session.
pub struct Setup {
    pub system: &'static dyn System,
    pub front_end: &'static dyn FrontEnd,
    pub settings: Settings,
    /// The number of external clients that get endpoints: at least one, and at most all.
    pub applications: usize,
    /// Its statements run at their times, except those about properties.
    pub script: Script,
    pub address: IpAddr,
    /// The port of the first endpoint, which the others follow; 0 picks free ports.
    pub first_port: u16,
    pub advertised: Option<Advertised>,
    /// Further host names that the control endpoint answers to.
    pub allowed_hosts: Vec<String>,
    /// Makes this a run of `netsplit test`: requests are logged, these faults are injected at their requests, and the
    /// first election takes no wall-clock time unless the script has statements.
    pub faults: Option<Vec<Fault>>,
    /// The ports to try for the control endpoint, in order.
    pub control_ports: Vec<u16>,
    /// Serves the other paths of the control address.
    pub page: Router,
    pub record_to: Option<PathBuf>,
    /// The version of the program, which the recording names.
    pub version: &'static str,
    /// The maximum size of the recording, in bytes.
    pub budget: usize,
    /// Shows a message to the user.
    pub warn: fn(&str),
}

/// Where clients reach the endpoints, if that is not the listening address.
#[derive(Clone, Debug)]
pub struct Advertised {
    /// A name, an IPv4 address, or an IPv6 address in brackets.
    pub host: String,
    /// The port of the first endpoint, which the others follow. `None` keeps the listening ports.
    pub first_port: Option<u16>,
}

#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error("{0}")]
    Script(Diagnostic),
    #[error("cannot listen on {0}: {1}")]
    Listen(SocketAddr, io::Error),
    #[error("cannot write {0:?}: {1}")]
    Record(PathBuf, io::Error),
}

/// A running cluster.
pub struct Server {
    cluster: Cluster,
    control_address: SocketAddr,
    thread: JoinHandle<io::Result<()>>,
}

impl Server {
    /// Opens the ports and boots the cluster. Must be called inside a tokio runtime with I/O and timers.
    ///
    /// # Errors
    /// The script cannot run live, a port is taken, or the recording's file cannot be created.
    pub fn start(mut setup: Setup) -> Result<Server, StartError> {
        let mut script = std::mem::take(&mut setup.script);
        let Setup { system, front_end, settings, warn, .. } = &setup;
        let roster = system.roster(settings);
        let members: Vec<NodeId> = roster.of_kind(NodeKind::Server).collect();
        let relays: Vec<NodeId> = roster.ids().skip(roster.len() - settings.external_clients()).collect();
        let applications = relays[..setup.applications].to_vec();
        let (endpoints, sockets) = open_endpoints(&setup, &members, &applications)?;
        let (control_address, control_socket) = open_control_port(&setup)?;

        let is_hashing = setup.record_to.is_some();
        let mut engine = system.start(settings, RecordOptions { hash: is_hashing, headless: true, trace: false });
        engine.go_live();
        if setup.faults.is_some() && script.statements.is_empty() {
            skip_first_election(&mut *engine);
        }
        let skipped = Duration::from_micros(engine.position().time.0);
        let (status_sender, status) = watch::channel(Status::new(roster.len()));
        let (requests, request_receiver) = mpsc::channel();
        let info = Arc::new(ClusterInfo {
            system: system.name(),
            settings: settings.clone(),
            roster,
            members,
            relays,
            applications,
            endpoints,
            advertised: setup.advertised.clone(),
            messages: front_end.messages(),
            logs_requests: setup.faults.is_some(),
            started: (Instant::now().checked_sub(skipped).unwrap_or_else(Instant::now), SystemTime::now() - skipped),
            warn: *warn,
        });
        script.statements.retain(|(_, statement)| !validation::needs_replay(statement));
        validation::validate(&script, &*engine, &info).map_err(StartError::Script)?;
        let file = setup.record_to.as_deref().map(create_private_file).transpose()?;
        let header = format!(
            "# {} with real clients\n{RECORDED_BY}{}\n{}",
            system.title(),
            setup.version,
            system::setup_script(*system, settings)
        );
        let recording = Recording::new(&header, setup.budget, file, *warn);

        let cluster = Cluster { info: info.clone(), requests, status };
        let listeners = info.endpoints.iter().zip(sockets);
        let (listeners, ports): (Vec<_>, Vec<_>) =
            listeners.map(|(endpoint, socket)| Listener::spawn(cluster.clone(), *endpoint, socket)).unzip();
        let on_output = front_end.start(cluster.clone(), listeners);
        let advertised_host = setup.advertised.iter().map(|advertised| &advertised.host);
        let names = setup.allowed_hosts.iter().chain(advertised_host).cloned().collect();
        let control = Control {
            cluster: cluster.clone(),
            ports,
            journal: recording.subscribe(),
            hosts: OwnHosts { address: setup.address, names },
            file: setup.record_to.as_ref().map(|path| path.display().to_string()),
        };
        tokio::spawn(control.serve(control_socket, setup.page.clone()));
        let injector = Injector::new(setup.faults.unwrap_or_default(), setup.front_end, info.clone());
        let mut runner = Runner::new(engine, info, recording, injector, is_hashing, status_sender, on_output);
        let thread = thread::spawn(move || {
            runner.start_job(script, None);
            runner.run(&request_receiver)
        });
        Ok(Server { cluster, control_address, thread })
    }

    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    pub fn control_address(&self) -> SocketAddr {
        self.control_address
    }

    /// Waits until the cluster has a leader, and returns it. Returns `None` if the engine's thread has failed.
    pub async fn wait_for_leader(&self) -> Option<NodeId> {
        self.cluster.status.clone().wait_for(|status| status.leader.is_some()).await.ok()?.leader
    }

    /// Resolves if the engine's thread fails.
    pub async fn failed(&self) {
        let _closed = self.cluster.status.clone().wait_for(|_| false).await.is_err();
    }

    /// Takes the requests and the injected faults of a run of `netsplit test`.
    pub async fn take_log(&self) -> Log {
        self.cluster.call(|runner| std::mem::take(&mut runner.injector.log)).await.unwrap_or_default()
    }

    /// Stops the cluster and finishes the recording. The ports close with the runtime.
    ///
    /// # Errors
    /// The recording's file is incomplete.
    pub fn stop(self) -> io::Result<()> {
        let _stopped = self.cluster.requests.send(Request::Stop);
        self.thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }
}

fn skip_first_election(engine: &mut dyn Engine) {
    let step_before =
        |engine: &mut dyn Engine, end: Time| engine.next_event_time().is_some_and(|next| next <= end) && engine.step();
    while engine.leader().is_none() && step_before(engine, Time::ZERO + MAX_BOOT_TIME) {}
    let end = engine.position().time + CATCH_UP_TIME;
    while step_before(engine, end) {}
}

fn open_endpoints(
    setup: &Setup,
    members: &[NodeId],
    applications: &[NodeId],
) -> Result<(Vec<Endpoint>, Vec<TcpListener>), StartError> {
    let pairs = applications.iter().flat_map(|relay| members.iter().map(move |member| (*relay, *member)));
    let open = |((relay, member), index): ((NodeId, NodeId), u16)| {
        let port = if setup.first_port == 0 { Some(0) } else { setup.first_port.checked_add(index) };
        let port = port.ok_or_else(|| {
            let first = SocketAddr::new(setup.address, setup.first_port);
            StartError::Listen(first, io::Error::other("the last endpoint's port would be above 65535"))
        })?;
        let (address, socket) = open_port(SocketAddr::new(setup.address, port))?;
        Ok((Endpoint { member, relay, address }, socket))
    };
    pairs.zip(0..).map(open).collect()
}

fn open_control_port(setup: &Setup) -> Result<(SocketAddr, TcpListener), StartError> {
    let open = |port: &u16| open_port(SocketAddr::new(setup.address, *port));
    let (last, others) = setup.control_ports.split_last().unwrap_or((&0, &[]));
    others.iter().find_map(|port| open(port).ok()).map_or_else(|| open(last), Ok)
}

/// Returns the socket with the address at which this machine reaches it.
fn open_port(address: SocketAddr) -> Result<(SocketAddr, TcpListener), StartError> {
    let failed = |error| StartError::Listen(address, error);
    let socket = listen(address).map_err(failed)?;
    let ip = match address.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    };
    Ok((SocketAddr::new(ip, socket.local_addr().map_err(failed)?.port()), socket))
}

/// Creates a file that only its owner can read, because a recording contains the application's data.
fn create_private_file(path: &Path) -> Result<File, StartError> {
    let mut options = File::options();
    options.write(true).create(true).truncate(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.open(path).map_err(|error| StartError::Record(path.to_owned(), error))
}
