//! Starts and stops a live cluster with its ports.

use std::fs::File;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};
use std::thread::{self, JoinHandle};
use std::time::{Instant, SystemTime};

use axum::Router;
use engine::script::Script;
use engine::system::{self, RecordOptions, System};
use sim::{NodeId, NodeKind, Settings};
use text::Diagnostic;
use tokio::net::TcpListener;
use tokio::sync::watch;

use crate::cluster::ClusterInfo;
use crate::control::Control;
use crate::gate::Status;
use crate::listener::listen;
use crate::recording::Recording;
use crate::runner::{Request, Runner};
use crate::{Cluster, Endpoint, FrontEnd, Listener, Relays, validation};

/// The description of a session.
pub struct Setup {
    pub system: &'static dyn System,
    pub front_end: &'static dyn FrontEnd,
    /// With at least one external client.
    pub settings: Settings,
    /// Its statements run at their times, except those about properties.
    pub script: Script,
    pub address: IpAddr,
    /// The port of the first endpoint, which the others follow; 0 picks free ports.
    pub first_port: u16,
    /// The ports to try for the control endpoint, in order.
    pub control_ports: Vec<u16>,
    /// Serves the other paths of the control address.
    pub page: Router,
    pub record_to: Option<PathBuf>,
    /// The maximum size of the recording, in bytes.
    pub budget: usize,
    /// Shows a message to the user.
    pub warn: fn(&str),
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
        let (endpoints, sockets) = open_endpoints(&setup, &members, &relays)?;
        let (control_address, control_socket) = open_control_port(&setup)?;

        let is_hashing = setup.record_to.is_some();
        let mut engine = system.start(settings, RecordOptions { hash: is_hashing, headless: true, trace: false });
        engine.go_live();
        let (status_sender, status) = watch::channel(Status::new(roster.len()));
        let (requests, request_receiver) = mpsc::channel();
        let info = Arc::new(ClusterInfo {
            system: system.name(),
            settings: settings.clone(),
            roster,
            members,
            relays,
            endpoints,
            started: (Instant::now(), SystemTime::now()),
            warn: *warn,
        });
        script.statements.retain(|(_, statement)| !validation::needs_replay(statement));
        validation::validate(&script, &*engine, &info).map_err(StartError::Script)?;
        let file = setup.record_to.as_deref().map(create_private_file).transpose()?;
        let header = format!("# {} with real clients\n{}", system.title(), system::setup_script(*system, settings));
        let recording = Recording::new(&header, setup.budget, file, *warn);

        let cluster = Cluster { info: info.clone(), requests, status };
        let listeners = info.endpoints.iter().zip(sockets);
        let (listeners, ports): (Vec<_>, Vec<_>) =
            listeners.map(|(endpoint, socket)| Listener::spawn(cluster.clone(), *endpoint, socket)).unzip();
        let on_output = front_end.start(cluster.clone(), listeners);
        let control = Control {
            cluster: cluster.clone(),
            ports,
            journal: recording.subscribe(),
            address: setup.address,
            file: setup.record_to.as_ref().map(|path| path.display().to_string()),
        };
        tokio::spawn(control.serve(control_socket, setup.page.clone()));
        let mut runner = Runner::new(engine, info, recording, is_hashing, status_sender, on_output);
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

    /// Stops the cluster and finishes the recording. The ports close with the runtime.
    ///
    /// # Errors
    /// The recording's file is incomplete.
    pub fn stop(self) -> io::Result<()> {
        let _stopped = self.cluster.requests.send(Request::Stop);
        self.thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }
}

fn open_endpoints(
    setup: &Setup,
    members: &[NodeId],
    relays: &[NodeId],
) -> Result<(Vec<Endpoint>, Vec<TcpListener>), StartError> {
    let relays: Vec<Option<NodeId>> = match setup.front_end.relays() {
        Relays::PerApplication => relays.iter().copied().map(Some).collect(),
        Relays::Pool { .. } => vec![None],
    };
    let pairs = relays.into_iter().flat_map(|relay| members.iter().map(move |member| (relay, *member)));
    let open = |((relay, member), index): ((Option<NodeId>, NodeId), u16)| {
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
