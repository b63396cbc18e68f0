//! The port of an endpoint, which refuses connections while its member's process is down.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::net::{TcpListener, TcpSocket};
use tokio::sync::mpsc;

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
    pub(crate) fn spawn(cluster: Cluster, endpoint: Endpoint, listener: TcpListener) -> Listener {
        let (sender, connections) = mpsc::unbounded_channel();
        tokio::spawn(Port { cluster, endpoint, connections: sender }.run(listener));
        Listener { endpoint, connections }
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

struct Port {
    cluster: Cluster,
    endpoint: Endpoint,
    connections: mpsc::UnboundedSender<Connection>,
}

impl Port {
    /// Runs until the cluster stops.
    async fn run(self, mut listener: TcpListener) -> Option<()> {
        // Unlike the endpoint's address, this one may be a wildcard.
        let address = listener.local_addr().unwrap_or(self.endpoint.address);
        loop {
            tokio::select! {
                biased;
                is_running = self.wait_until_refusing(true) => is_running?,
                () = self.accept_all(&listener) => {}
            }
            drop(listener);
            // A socket that is bound but not listening refuses connections, and keeps the port from being handed out.
            let reservation = bind(address);
            self.wait_until_refusing(false).await?;
            listener = match reservation.and_then(|socket| socket.listen(BACKLOG)) {
                Ok(listener) => listener,
                Err(error) => self.keep_trying_to_listen(address, &error).await,
            };
        }
    }

    async fn wait_until_refusing(&self, refuses: bool) -> Option<()> {
        let mut status = self.cluster.status.clone();
        let pool = self.cluster.relays();
        status.wait_for(|status| status.refuses(&self.endpoint, pool) == refuses).await.ok().map(drop)
    }

    async fn accept_all(&self, listener: &TcpListener) {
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

    async fn keep_trying_to_listen(&self, address: SocketAddr, error: &io::Error) -> TcpListener {
        self.cluster.warn(format!("cannot listen on {address} again, retrying: {error}"));
        loop {
            tokio::time::sleep(RETRY_DELAY).await;
            if let Ok(listener) = listen(address) {
                return listener;
            }
        }
    }
}
