//! The port of an endpoint, which refuses connections while its member's process is down.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::net::{TcpListener, TcpSocket};
use tokio::sync::{mpsc, oneshot};

use crate::gate::Gate;
use crate::{Cluster, Connection, Endpoint};

const BACKLOG: u32 = 1_024;
/// The pause after an error of the host, such as a lack of file descriptors.
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// Accepts the connections of one endpoint.
pub struct Listener {
    endpoint: Endpoint,
    connections: mpsc::UnboundedReceiver<Connection>,
}

impl Listener {
    /// Spawns the task that owns the port.
    pub(crate) fn spawn(cluster: Cluster, endpoint: Endpoint, listener: TcpListener) -> (Listener, PortBarrier) {
        let (sender, connections) = mpsc::unbounded_channel();
        let (barrier, barriers) = mpsc::unbounded_channel();
        let address = listener.local_addr().unwrap_or(endpoint.address);
        let port =
            Port { cluster, endpoint, address, listener: Some(listener), reservation: None, connections: sender };
        tokio::spawn(port.run(barriers));
        (Listener { endpoint, connections }, PortBarrier(barrier))
    }

    pub fn endpoint(&self) -> Endpoint {
        self.endpoint
    }

    /// Waits for the next connection. Cancel safe.
    pub async fn accept(&mut self) -> Connection {
        match self.connections.recv().await {
            Some(connection) => connection,
            None => std::future::pending().await,
        }
    }
}

pub(crate) fn listen(address: SocketAddr) -> io::Result<TcpListener> {
    bind(address)?.listen(BACKLOG)
}

fn bind(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    // Lets the port be bound again while old connections linger. On Windows it would let two servers share the port.
    socket.set_reuseaddr(cfg!(unix))?;
    socket.bind(address)?;
    Ok(socket)
}

/// Lets another task wait until a port reflects the current faults.
#[derive(Clone)]
pub(crate) struct PortBarrier(mpsc::UnboundedSender<oneshot::Sender<()>>);

impl PortBarrier {
    pub async fn wait(&self) {
        let (sender, updated) = oneshot::channel();
        if self.0.send(sender).is_ok() {
            let _stopped = updated.await;
        }
    }
}

struct Port {
    cluster: Cluster,
    endpoint: Endpoint,
    /// Unlike the endpoint's address, this one may be a wildcard.
    address: SocketAddr,
    /// `None` while connections are refused, or if the port was lost.
    listener: Option<TcpListener>,
    /// A socket that is bound but not listening refuses connections, and keeps the port from being handed out.
    reservation: Option<TcpSocket>,
    connections: mpsc::UnboundedSender<Connection>,
}

impl Port {
    /// Runs until the cluster stops.
    async fn run(mut self, mut barriers: mpsc::UnboundedReceiver<oneshot::Sender<()>>) -> Option<()> {
        let mut status = self.cluster.status.clone();
        loop {
            let barrier = tokio::select! {
                changed = status.changed() => changed.ok().map(|()| None)?,
                barrier = barriers.recv() => Some(barrier?),
                () = self.accept_all() => None,
            };
            let refuses = status.borrow_and_update().refuses(&self.endpoint);
            self.set_refusing(refuses);
            if let Some(barrier) = barrier {
                let _cancelled = barrier.send(());
            }
        }
    }

    /// If the port cannot be opened, the next call tries again.
    fn set_refusing(&mut self, refuses: bool) {
        if refuses && self.listener.take().is_some() {
            self.reservation = bind(self.address).ok();
        } else if !refuses && self.listener.is_none() {
            let socket = self.reservation.take().map_or_else(|| bind(self.address), Ok);
            let warn = |error| self.cluster.warn(format!("cannot listen on {} again: {error}", self.address));
            self.listener = socket.and_then(|socket| socket.listen(BACKLOG)).map_err(warn).ok();
        }
    }

    async fn accept_all(&self) {
        let Some(listener) = &self.listener else { return std::future::pending().await };
        loop {
            match listener.accept().await {
                Ok((stream, peer)) => {
                    let gate = Gate::new(&self.cluster, &self.endpoint);
                    let _unserved = self.connections.send(Connection::new(stream, peer, gate));
                }
                Err(_) => tokio::time::sleep(RETRY_DELAY).await,
            }
        }
    }
}
