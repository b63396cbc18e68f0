//! Request errors. The embedding system translates them into its product's errors.

use text::Inspect;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum RequestError {
    /// The server's deadline passed (etcd's `ErrTimeout`; Nacos's RPC timeout).
    Timeout,
    /// The same, and this server became leader soon after the request began (etcd's `ErrTimeoutDueToLeaderFail`).
    TimeoutLeaderFail,
    /// The same, and the stream to the leader or to a quorum was down (etcd's `ErrTimeoutDueToConnectionLost`).
    TimeoutConnectionLost,
    /// A new leader appeared while a linearizable read was waiting for its read index (etcd's `ErrLeaderChanged`).
    LeaderChanged,
    /// Consul's `ErrNoLeader` after the RPC hold timeout; Nacos's `NoLeaderException`.
    NoLeader,
    /// The request reached a server that is no longer the leader.
    NotLeader,
    /// The leader stepped down with the request in flight (hashicorp/raft's `ErrLeadershipLost`).
    LeadershipLost,
    /// The connection to the leader could not be opened, or broke.
    LeaderUnreachable,
    /// The leader did not accept the proposal (etcd-io/raft's `ErrProposalDropped`).
    ProposalDropped,
    /// hashicorp/raft's `ErrLeadershipTransferInProgress`.
    TransferInProgress,
    /// The target of a leadership transfer is not a voter (etcd's `ErrBadLeaderTransferee`).
    BadTransferee,
    /// The embedding server refused the request with this error.
    Rejected(&'static str),
}

impl RequestError {
    /// The error as `system raft` reports it.
    pub fn as_str(self) -> &'static str {
        match self {
            RequestError::Timeout => "timed out",
            RequestError::TimeoutLeaderFail => "timed out, possibly due to previous leader failure",
            RequestError::TimeoutConnectionLost => "timed out, possibly due to connection lost",
            RequestError::LeaderChanged => "leader changed",
            RequestError::NoLeader => "no leader",
            RequestError::NotLeader => "not leader",
            RequestError::LeadershipLost => "leadership lost while committing log",
            RequestError::LeaderUnreachable => "connection to the leader failed",
            RequestError::ProposalDropped => "proposal dropped",
            RequestError::TransferInProgress => "leadership transfer in progress",
            RequestError::BadTransferee => "bad leader transferee",
            RequestError::Rejected(error) => error,
        }
    }
}
