//! A real TCP connection behind its gate.

use std::io::{self, IoSlice};
use std::net::SocketAddr;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use sim::NodeId;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::runtime::Handle;

use crate::gate::{Direction, Gate, Passage};

/// A real client's connection to a member.
///
/// Reads stall while the link from the relay to the member is cut, and writes while the opposite one is. Both stall while
/// either node is paused or without power, and fail with `ConnectionReset` after a crash. If the connection is dropped while
/// writes stall, the client sees the close only when they would resume.
pub struct Connection {
    /// `None` only during `drop`.
    stream: Option<TcpStream>,
    peer_address: SocketAddr,
    gate: Gate,
    /// One per direction, because the two halves may belong to different tasks.
    changes: [Pin<Box<dyn Future<Output = ()> + Send + Sync>>; 2],
}

impl Connection {
    pub(crate) fn new(stream: TcpStream, peer_address: SocketAddr, gate: Gate) -> Connection {
        // This fails only if the client has already gone, which the first read reports.
        let _gone = stream.set_nodelay(true);
        Connection {
            stream: Some(stream),
            peer_address,
            changes: [Box::pin(gate.next_change()), Box::pin(gate.next_change())],
            gate,
        }
    }

    pub fn member(&self) -> NodeId {
        self.gate.member()
    }

    pub fn peer_address(&self) -> SocketAddr {
        self.peer_address
    }

    /// Assigns a relay of the pool. From now on its faults apply, in addition to the application's.
    pub fn set_relay(&mut self, relay: NodeId) {
        self.gate.set_relay(relay);
    }

    /// Resolves when a crash of the member or of the current relay has closed the connection.
    pub fn closed(&self) -> impl Future<Output = ()> + Send + use<> {
        self.gate.clone().wait_for(|passage| passage == Passage::Closed)
    }

    /// Returns the socket if the gate is open. In any case, the task is woken when the status changes.
    fn poll_gate(&mut self, direction: Direction, cx: &mut Context<'_>) -> Poll<io::Result<Pin<&mut TcpStream>>> {
        let change = &mut self.changes[direction as usize];
        while change.as_mut().poll(cx).is_ready() {
            *change = Box::pin(self.gate.next_change());
        }
        match (self.gate.passage(direction), &mut self.stream) {
            (Passage::Open, Some(stream)) => Poll::Ready(Ok(Pin::new(stream))),
            (Passage::Blocked, _) => Poll::Pending,
            _ => Poll::Ready(Err(io::ErrorKind::ConnectionReset.into())),
        }
    }
}

impl AsyncRead for Connection {
    fn poll_read(self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        ready!(self.get_mut().poll_gate(Direction::Request, cx))?.poll_read(cx, buffer)
    }
}

impl AsyncWrite for Connection {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        ready!(self.get_mut().poll_gate(Direction::Response, cx))?.poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        ready!(self.get_mut().poll_gate(Direction::Response, cx))?.poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    /// A socket has no buffer to flush.
    fn poll_flush(self: Pin<&mut Self>, _cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        ready!(self.get_mut().poll_gate(Direction::Response, cx))?.poll_shutdown(cx)
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        if self.gate.passage(Direction::Response) == Passage::Blocked
            && let Some(mut stream) = self.stream.take()
            && let Ok(runtime) = Handle::try_current()
        {
            let unblocked = self.gate.clone().wait_for(|passage| passage != Passage::Blocked);
            runtime.spawn(async move {
                let mut sink = tokio::io::sink();
                tokio::select! {
                    () = unblocked => {}
                    _closed_by_client = tokio::io::copy(&mut stream, &mut sink) => {}
                }
            });
        }
    }
}
