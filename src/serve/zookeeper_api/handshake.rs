//! The start of a connection: a four-letter command, or a `ConnectRequest` (`ZooKeeperServer.processConnectRequest`).

use std::hash::{BuildHasher, RandomState};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::BytesMut;
use futures_util::FutureExt;
use live::Connection;
use sim::{LinkFaults, NodeId, Span, World};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio_util::codec::Decoder;
use zookeeper::relay::Handshake;
use zookeeper::{Node, ZooKeeper};

use crate::jute::{self, Malformed, Reader, write_frame};
use crate::pool::{PoolFull, Preferences};
use crate::{Member, client, four_letter, request};

/// A connection that has sent no complete frame by then is closed (`sessionlessCnxnTimeout`).
const SESSIONLESS_TIMEOUT: Duration = Duration::from_secs(10);

/// Derives each session's password from its id and a random key of this process.
#[derive(Clone, Default)]
pub struct Passwords(RandomState);

impl Passwords {
    pub fn of(&self, session: u64) -> [u8; 16] {
        let [high, low] = [0_u8, 1].map(|half| u128::from(self.0.hash_one((half, session))));
        (high << 64 | low).to_be_bytes()
    }
}

/// A `ConnectRequest`.
pub struct ConnectRequest {
    pub handshake: Handshake,
    pub password: Vec<u8>,
    /// Clients before 3.4 neither send nor expect the read-only flag.
    pub has_read_only_flag: bool,
}

impl ConnectRequest {
    pub fn decode(frame: &[u8], server: NodeId) -> Result<ConnectRequest, Malformed> {
        let reader = &mut Reader(frame);
        let (_protocol_version, last_zxid_seen) = (reader.int()?, request::zxid(reader)?);
        let timeout = Span::millis(reader.int()?.try_into().unwrap_or(0));
        let session = Some(reader.long()?.cast_unsigned()).filter(|session| *session != 0);
        let password = reader.buffer()?.unwrap_or_default().to_vec();
        let read_only_flag = reader.bool().ok();
        let allows_read_only = read_only_flag == Some(true);
        let handshake = Handshake { server, connection: 0, timeout, session, last_zxid_seen, allows_read_only };
        Ok(ConnectRequest { handshake, password, has_read_only_flag: read_only_flag.is_some() })
    }

    /// Appends the `ConnectResponse` that grants a session.
    pub fn accept(&self, session: u64, timeout: Span, is_read_only: bool, password: [u8; 16], output: &mut BytesMut) {
        let timeout_ms = i32::try_from(timeout.0 / 1_000).unwrap_or(i32::MAX);
        write_frame(output, |writer| {
            writer.int(0).int(timeout_ms).long(session.cast_signed()).buffer(Some(&password));
            if self.has_read_only_flag {
                writer.bool(is_read_only);
            }
        });
    }

    /// Appends the `ConnectResponse` for an expired session, which is all zeros.
    pub fn reject(&self, output: &mut BytesMut) {
        self.accept(0, Span::ZERO, false, [0; 16], output);
    }
}

enum Opening {
    Command(String),
    Connect(ConnectRequest),
}

/// Serves one connection to its end.
pub async fn serve(mut connection: Connection, member: Arc<Member>) -> io::Result<()> {
    let mut input = BytesMut::new();
    let opening = tokio::time::timeout(SESSIONLESS_TIMEOUT, read_opening(&mut connection, &mut input)).await??;
    member.statistics.count_received();
    let request = match opening {
        Opening::Connect(request) => request,
        Opening::Command(command) => {
            let text = four_letter::respond(&command, connection.member(), &member).await;
            return connection.write_all(text.as_bytes()).await;
        }
    };
    let (server, session) = (connection.member(), request.handshake.session);
    let survey = member.cluster.read(move |world: &World<ZooKeeper>| survey(world, server)).await;
    let Some((is_serving, preferences)) = survey else { return Ok(()) };
    // A wrong password is answered like an expired session, and does not disturb the session's own connection.
    if session.is_some_and(|session| request.password != member.passwords.of(session)) {
        let mut output = BytesMut::new();
        if is_serving {
            request.reject(&mut output);
        }
        return connection.write_all(&output).await;
    }
    match member.pool.connect(member.application, request.handshake, connection.peer_address(), &preferences) {
        Ok(lease) => {
            connection.set_relay(lease.route.relay);
            client::serve(connection, input, &request, lease, &member).await
        }
        Err(PoolFull { is_repeated }) => {
            if !is_repeated {
                let peer = connection.peer_address();
                member.cluster.warn(format!(
                    "refused a connection from {peer}: all external clients are in use; raise the limit with --connections"
                ));
            }
            Ok(())
        }
    }
}

async fn read_opening(connection: &mut Connection, input: &mut BytesMut) -> io::Result<Opening> {
    let mut framing = jute::framing();
    let mut start = [0; jute::LENGTH_BYTES];
    connection.read_exact(&mut start).await?;
    input.extend_from_slice(&start);
    if let Some(command) = four_letter::parse(start) {
        // Closing with an unread newline would reset the connection, and the client could lose the response.
        let _ = connection.read(&mut [0; 64]).now_or_never();
        return Ok(Opening::Command(command.to_owned()));
    }
    loop {
        if let Some(frame) = framing.decode(input)? {
            return Ok(Opening::Connect(ConnectRequest::decode(&frame, connection.member())?));
        }
        if connection.read_buf(input).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
}

/// Returns whether `server` is serving, and the preferences for a relay that connects to it.
fn survey(world: &World<ZooKeeper>, server: NodeId) -> (bool, Preferences) {
    let replica = |id| world.node(id).and_then(Node::zab);
    let servers = || world.config().zab.server_ids();
    let is_faulty = |relay: &NodeId| {
        let links = [(*relay, server), (server, *relay)];
        !world.host(*relay).is_up()
            || links.iter().any(|(from, to)| world.network().faults(*from, *to) != LinkFaults::default())
    };
    let preferences = Preferences {
        live_sessions: servers().filter_map(replica).flat_map(|zab| zab.machine.sessions.keys().copied()).collect(),
        faulty_relays: world.roster().ids().filter(|id| world.config().is_external(*id)).filter(is_faulty).collect(),
    };
    (replica(server).is_some_and(|zab| zab.is_serving()), preferences)
}
