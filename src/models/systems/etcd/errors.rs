//! The error strings of etcd (`api/v3rpc/rpctypes/error.go`) and of the gRPC client.

use raft::RequestError;
use sim::DisconnectReason;

use super::store::StoreError;

pub const TIMEOUT: &str = "etcdserver: request timed out";
pub const TIMEOUT_LEADER_FAIL: &str = "etcdserver: request timed out, possibly due to previous leader failure";
pub const TIMEOUT_CONNECTION_LOST: &str = "etcdserver: request timed out, possibly due to connection lost";
pub const LEADER_CHANGED: &str = "etcdserver: leader changed";
pub const NO_LEADER: &str = "etcdserver: no leader";
pub const STOPPED: &str = "etcdserver: server stopped";
pub const UNHEALTHY: &str = "etcdserver: unhealthy cluster";
pub const NOT_LEADER: &str = "etcdserver: not leader";
pub const BAD_TRANSFEREE: &str = "etcdserver: bad leader transferee";
pub const NOT_FOR_LEARNER: &str = "etcdserver: rpc not supported for learner";
pub const NOT_ENOUGH_STARTED: &str = "etcdserver: re-configuration failed due to not enough started members";
pub const PEER_URL_EXISTS: &str = "etcdserver: Peer URLs already exists";
pub const MEMBER_NOT_FOUND: &str = "etcdserver: member not found";
pub const MEMBER_NOT_LEARNER: &str = "etcdserver: can only promote a learner member";
pub const LEARNER_NOT_READY: &str = "etcdserver: can only promote a learner member which is in sync with leader";
pub const TOO_MANY_LEARNERS: &str = "etcdserver: too many learner members in cluster";
pub const TOO_MANY_OPS: &str = "etcdserver: too many operations in txn request";
pub const REQUEST_TOO_LARGE: &str = "etcdserver: request is too large";
pub const TTL_TOO_LARGE: &str = "etcdserver: too large lease TTL";
pub const PROPOSAL_DROPPED: &str = "raft proposal dropped";

pub const DEADLINE_EXCEEDED: &str = "context deadline exceeded";
pub const CANCELED: &str = "context canceled";
pub const EOF: &str = "error reading from server: EOF";
pub const CONNECTION_RESET: &str = "error reading from server: connection reset by peer";
pub const CONNECTION_TIMED_OUT: &str = "error reading from server: connection timed out";
pub const CONNECTION_REFUSED: &str = "connect: connection refused";
pub const PING_FAILED: &str = "keepalive ping failed to receive ACK within timeout";
pub const SESSION_EXPIRED: &str = "mutex: session is expired";

/// Whether a member's error has the gRPC code `Unavailable`, after which clientv3 retries repeatable requests.
pub fn is_unavailable(error: &str) -> bool {
    [TIMEOUT, TIMEOUT_LEADER_FAIL, TIMEOUT_CONNECTION_LOST, LEADER_CHANGED, NO_LEADER, STOPPED, UNHEALTHY]
        .contains(&error)
}

/// Whether the error is that of a connection which broke or could not be opened, and not a member's response.
pub fn is_transport(error: &str) -> bool {
    [EOF, CONNECTION_RESET, CONNECTION_TIMED_OUT, CONNECTION_REFUSED].contains(&error)
}

/// Whether repeating a background request is pointless.
pub fn is_permanent(error: &str) -> bool {
    [StoreError::LeaseNotFound.message(), StoreError::NoSpace.message(), TTL_TOO_LARGE].contains(&error)
}

/// etcd's wording of a failure in Raft's request path.
pub fn from_raft(error: RequestError) -> &'static str {
    match error {
        RequestError::Timeout => TIMEOUT,
        RequestError::TimeoutLeaderFail => TIMEOUT_LEADER_FAIL,
        RequestError::TimeoutConnectionLost | RequestError::LeaderUnreachable => TIMEOUT_CONNECTION_LOST,
        RequestError::LeaderChanged | RequestError::LeadershipLost => LEADER_CHANGED,
        RequestError::NoLeader => NO_LEADER,
        RequestError::NotLeader => NOT_LEADER,
        RequestError::ProposalDropped | RequestError::TransferInProgress => PROPOSAL_DROPPED,
        RequestError::BadTransferee => BAD_TRANSFEREE,
        RequestError::Rejected(error) => error,
    }
}

/// The error of the requests that were in flight on a lost connection.
pub fn from_loss(loss: DisconnectReason) -> &'static str {
    match loss {
        DisconnectReason::Closed => EOF,
        DisconnectReason::TimedOut => CONNECTION_TIMED_OUT,
        DisconnectReason::Reset | DisconnectReason::Refused | DisconnectReason::Replaced => CONNECTION_RESET,
    }
}
