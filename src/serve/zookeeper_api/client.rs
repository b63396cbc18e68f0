//! A connection that has a relay: forwards its requests, and writes the replies in order.

use std::collections::VecDeque;
use std::io;
use std::pin::pin;
use std::time::{Duration, Instant, UNIX_EPOCH};

use bytes::BytesMut;
use live::Connection;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio_util::codec::Decoder;
use zab::Zxid;
use zookeeper::relay::{Command, Delivery};
use zookeeper::tree::Response;

use crate::handshake::ConnectRequest;
use crate::pool::Lease;
use crate::reply::{Encoder, Layout};
use crate::request::{self, Packet};
use crate::{Member, jute, op_code};

/// Further requests wait in the socket while this many are unanswered.
const MAX_IN_FLIGHT: usize = 256;
/// They also wait while the unanswered requests, or the unwritten replies, have this size.
const MAX_BUFFERED_BYTES: usize = 4 << 20;
const READ_BYTES: usize = 16 << 10;
/// How long the last replies of a closed connection wait for the client to take them.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(60);
/// A read-only session is local to its connection. Its id is this bit and the connection's number.
const READ_ONLY_SESSION: u64 = 1 << 56;

/// A request that awaits its turn to be answered.
struct Pending {
    xid: i32,
    layout: Layout,
    /// The response of a request that was not relayed.
    response: Option<Response>,
    bytes: usize,
    received_at: Instant,
}

struct Client<'a> {
    member: &'a Member,
    request: &'a ConnectRequest,
    lease: Lease,
    encoder: Encoder,
    is_connected: bool,
    pending: VecDeque<Pending>,
    pending_bytes: usize,
    pending_pings: usize,
    /// The zxid of the latest reply.
    zxid: Zxid,
}

/// Serves a connection until either end closes it. `input` has the bytes that followed the `ConnectRequest`.
pub async fn serve(
    connection: Connection,
    mut input: BytesMut,
    request: &ConnectRequest,
    lease: Lease,
    member: &Member,
) -> io::Result<()> {
    let started_at = member.cluster.started_at().duration_since(UNIX_EPOCH).unwrap_or_default();
    let mut client = Client {
        member,
        request,
        lease,
        encoder: Encoder { output: BytesMut::new(), started_at_ms: started_at.as_millis() as i64 },
        is_connected: false,
        pending: VecDeque::new(),
        pending_bytes: 0,
        pending_pings: 0,
        zxid: request.handshake.last_zxid_seen,
    };
    let (mut crash, mut framing) = (pin!(connection.closed()), jute::framing());
    let (mut reader, mut writer) = tokio::io::split(connection);
    loop {
        while client.accepts_requests()
            && let Some(frame) = framing.decode(&mut input)?
        {
            client.on_frame(&frame)?;
        }
        input.reserve(READ_BYTES);
        let unwritten = client.encoder.output.len();
        // Each direction goes on while the other is cut.
        tokio::select! {
            read = reader.read_buf(&mut input), if input.len() < jute::LENGTH_BYTES + jute::MAX_BUFFER => {
                if read? == 0 {
                    return Ok(());
                }
            }
            written = writer.write_buf(&mut client.encoder.output), if unwritten > 0 => {
                written?;
            }
            delivery = client.lease.deliveries.recv(), if unwritten < MAX_BUFFERED_BYTES => match delivery {
                Some(delivery) => client.on_delivery(delivery),
                None => break,
            },
            () = &mut crash => return Ok(()),
        }
    }
    tokio::time::timeout(FLUSH_TIMEOUT, writer.write_all(&client.encoder.output)).await?
}

impl Client<'_> {
    fn accepts_requests(&self) -> bool {
        self.is_connected
            && self.pending.len() + self.pending_pings < MAX_IN_FLIGHT
            && self.pending_bytes.max(self.encoder.output.len()) < MAX_BUFFERED_BYTES
    }

    fn on_frame(&mut self, frame: &[u8]) -> Result<(), jute::Malformed> {
        self.member.statistics.count_received();
        let (xid, packet) = request::decode(frame)?;
        let (layout, response) = match packet {
            Packet::Ping => {
                self.pending_pings += 1;
                self.lease.send(&Command::Ping);
                return Ok(());
            }
            // As upstream, it is answered ahead of other requests, and without a zxid.
            Packet::Auth => {
                self.reply(xid, Zxid::ZERO, &Response::Done, &Layout::Plain);
                return Ok(());
            }
            Packet::Relayed(call, layout) => {
                self.lease.send(&Command::Request { xid, call });
                (layout, None)
            }
            Packet::Answered(response, layout) => (layout, Some(response)),
        };
        self.pending_bytes += frame.len();
        self.pending.push_back(Pending { xid, layout, response, bytes: frame.len(), received_at: Instant::now() });
        self.write_ready_replies();
        Ok(())
    }

    fn on_delivery(&mut self, delivery: Delivery) {
        let output = &mut self.encoder.output;
        match delivery {
            Delivery::Connected { session, timeout } => {
                let id = session.unwrap_or(READ_ONLY_SESSION | self.lease.connection);
                self.request.accept(id, timeout, session.is_none(), self.member.passwords.of(id), output);
                self.member.statistics.count_sent();
                self.is_connected = true;
            }
            Delivery::Expired => self.request.reject(output),
            Delivery::Reply { xid, zxid, response } => {
                // A script can also give the relay a request, whose reply is not this client's.
                if let Some(pending) = self.pending.front_mut().filter(|pending| pending.xid == xid) {
                    (pending.response, self.zxid) = (Some(response), zxid);
                    self.write_ready_replies();
                }
            }
            Delivery::Event { path, event_type, zxid } => {
                self.encoder.event(&path, event_type, zxid);
                self.member.statistics.count_sent();
            }
            Delivery::Pong { zxid } => {
                self.pending_pings = self.pending_pings.saturating_sub(1);
                self.reply(op_code::PING_XID, zxid, &Response::Done, &Layout::Plain);
            }
            Delivery::Closed => {}
        }
    }

    fn write_ready_replies(&mut self) {
        while let Some(Pending { xid, layout, response: Some(response), bytes, received_at }) =
            self.pending.pop_front_if(|pending| pending.response.is_some())
        {
            self.pending_bytes -= bytes;
            self.member.statistics.record_latency(received_at.elapsed());
            self.reply(xid, self.zxid, &response, &layout);
        }
    }

    fn reply(&mut self, xid: i32, zxid: Zxid, response: &Response, layout: &Layout) {
        self.member.statistics.count_sent();
        self.encoder.reply(xid, zxid, response, layout);
    }
}
