//! Consul's RPC layer: the requests that agents send to servers, their errors, and the retry rule that both sides
//! share.

mod pool;
mod router;

use std::fmt;

use machines::Machine;
use raft::log::EntryId;
use sim::{NodeId, Span};

pub use self::pool::{ConnPool, FinishedAttempt, dial_channel};
pub use self::router::ServerList;
use crate::Ctx;
use crate::store::{Request, Store, StoreReply};

/// How long a request is retried while there is no leader (`rpc_hold_timeout`).
const RPC_HOLD_TIMEOUT: Span = Span::seconds(7);
/// The wait time of a blocking query that does not give one (`default_query_time`).
const DEFAULT_QUERY_TIME: Span = Span::seconds(300);
/// Longer wait times are reduced to this (`max_query_time`).
const MAX_QUERY_TIME: Span = Span::seconds(600);
/// Retry delays and wait times get a random jitter of up to this fraction (`JitterFraction`).
const JITTER_FRACTION: u64 = 16;

/// A request with its query options.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Rpc {
    pub method: Method,
    pub consistency: Consistency,
    /// If not 0, the read blocks until its result has a higher index (`MinQueryIndex`).
    pub index: u64,
    /// The wait time of a blocking query; zero selects the default.
    pub wait: Span,
    /// The datacenter that serves the request, if not the agent's own.
    pub datacenter: Option<Datacenter>,
}

/// The endpoint that a request calls, with its arguments.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Method {
    /// A read or write of the replicated state.
    Store(Request),
    /// `Session.Renew`
    RenewSession(u64),
    /// `Operator.RaftGetConfiguration`
    ListPeers,
    /// `Operator.RaftRemovePeerByID`
    RemovePeer(NodeId),
}

/// The consistency mode of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Consistency {
    /// Served by the leader, without confirming that it is still the leader.
    Default,
    /// Served by the leader after a quorum has confirmed its leadership.
    Consistent,
    /// Served by any server that has heard from a leader since it started.
    Stale,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Datacenter {
    Dc1,
    Dc2,
}

/// The result of a successful RPC.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Response {
    #[inspect(name = "answer")]
    pub reply: StoreReply,
    /// The log entry that the result reflects, for writes and consistent reads. Only the ghost uses it.
    pub entry: Option<EntryId>,
}

pub type RpcResult = Result<Response, RpcError>;

/// The reason for which an RPC fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum RpcError {
    NoLeader,
    NoServers,
    NoDcPath,
    DcNotAvailable,
    ConnectionRefused,
    DialTimeout,
    /// The connection broke after the request was sent.
    Eof,
    /// No response arrived within `rpc_client_timeout`.
    Deadline,
    NotLeader,
    LeadershipLost,
    TransferInProgress,
    /// The endpoint or the state store rejected the request.
    Rejected(&'static str),
}

impl RpcError {
    /// Consul's message for the innermost cause, without addresses.
    pub fn as_str(self) -> &'static str {
        match self {
            RpcError::NoLeader => "No cluster leader",
            RpcError::NoServers => "No known Consul servers",
            RpcError::NoDcPath => "No path to datacenter",
            RpcError::DcNotAvailable => "Remote DC has no server currently reachable",
            RpcError::ConnectionRefused => "rpc error getting client: connection refused",
            RpcError::DialTimeout => "rpc error getting client: i/o timeout",
            RpcError::Eof => "rpc error making call: EOF",
            RpcError::Deadline => "rpc error making call: i/o deadline reached",
            RpcError::NotLeader => "node is not the leader",
            RpcError::LeadershipLost => "leadership lost while committing log",
            RpcError::TransferInProgress => "leadership transfer in progress",
            RpcError::Rejected(reason) => reason,
        }
    }

    /// Whether a write that failed with this error may still be applied.
    pub fn is_indeterminate(self) -> bool {
        matches!(self, RpcError::Eof | RpcError::Deadline | RpcError::LeadershipLost)
    }
}

impl From<StoreReply> for Response {
    fn from(reply: StoreReply) -> Response {
        Response { reply, entry: None }
    }
}

impl From<Method> for Rpc {
    fn from(method: Method) -> Rpc {
        Rpc { method, consistency: Consistency::Default, index: 0, wait: Span::ZERO, datacenter: None }
    }
}

impl From<Request> for Rpc {
    fn from(request: Request) -> Rpc {
        Method::Store(request).into()
    }
}

impl Rpc {
    /// Whether the request leaves the replicated state unchanged. A session renewal does.
    pub fn is_read(&self) -> bool {
        match &self.method {
            Method::Store(request) => Store::is_read(request),
            Method::RenewSession(_) | Method::ListPeers => true,
            Method::RemovePeer(_) => false,
        }
    }

    /// How long the request may block, without jitter; zero unless it is a blocking query.
    pub fn query_time(&self) -> Span {
        match (self.index, self.wait) {
            (0, _) => Span::ZERO,
            (_, Span::ZERO) => DEFAULT_QUERY_TIME,
            (_, wait) => wait.min(MAX_QUERY_TIME),
        }
    }

    /// Whether an agent or a forwarding server retries a request that started `elapsed` ago (`canRetry`).
    pub fn can_retry(&self, error: RpcError, elapsed: Span) -> bool {
        let is_safe = error == RpcError::NoLeader || (error == RpcError::Eof && self.is_read());
        is_safe && elapsed <= RPC_HOLD_TIMEOUT + self.query_time()
    }
}

/// A random duration below `limit` (`lib.RandomStagger`).
pub fn random_stagger(purpose: &'static str, limit: Span, ctx: &mut Ctx<'_>) -> Span {
    Span(ctx.random(purpose, limit.0.max(1)))
}

/// The delay before a retry. It is at least 1 ms, so that time advances even if every random value is 0.
pub fn retry_delay(ctx: &mut Ctx<'_>) -> Span {
    random_stagger("rpc retry", Span(RPC_HOLD_TIMEOUT.0 / JITTER_FRACTION), ctx).max(Span::millis(1))
}

/// The time after which a blocking query returns without a change (`rpcQueryTimeout`).
pub fn query_timeout(rpc: &Rpc, ctx: &mut Ctx<'_>) -> Span {
    rpc.query_time() + random_stagger("query timeout", Span(rpc.query_time().0 / JITTER_FRACTION), ctx)
}

impl fmt::Display for Method {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Method::Store(request @ (Request::Register { .. } | Request::Deregister { .. })) => {
                write!(f, "catalog {request}")
            }
            Method::Store(request) => request.fmt(f),
            Method::RenewSession(session) => write!(f, "session renew {session}"),
            Method::ListPeers => f.write_str("operator raft list-peers"),
            Method::RemovePeer(server) => write!(f, "operator raft remove-peer n{}", server.0 + 1),
        }
    }
}

impl fmt::Display for Rpc {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.method.fmt(f)?;
        f.write_str(match self.consistency {
            Consistency::Default => "",
            Consistency::Consistent => " --consistent",
            Consistency::Stale => " --stale",
        })?;
        f.write_str(match self.datacenter {
            None => "",
            Some(Datacenter::Dc1) => " --dc=dc1",
            Some(Datacenter::Dc2) => " --dc=dc2",
        })?;
        if self.index > 0 {
            write!(f, " --index={}", self.index)?;
        }
        if self.wait == Span::ZERO { Ok(()) } else { write!(f, " --wait={}", self.wait) }
    }
}
