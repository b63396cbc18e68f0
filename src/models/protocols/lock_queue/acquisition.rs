//! The client's state for one lock, from the request to the release.

use machines::key_value::Word;
use machines::lock_table::RequestId;
use sim::{OperationId, Span, Time};

use super::message::LockCommand;

/// One attempt by a client to acquire, hold and release a lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Acquisition {
    pub request: RequestId,
    /// The wait timeout; `None` waits forever.
    pub wait: Option<Span>,
    pub lease: Span,
    /// If set, the client works for this long after the grant, then writes and unlocks.
    pub work: Option<Span>,
    /// Seeded bug: the client ignores both its local lease and the server's notice that the lock is lost.
    pub ignores_lease: bool,
    /// The broker has confirmed the command of the current state.
    pub is_publish_confirmed: bool,
    pub state: AcquisitionState,
}

/// The progress of a lock acquisition, as the client sees it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum AcquisitionState {
    Requesting {
        operation: OperationId,
    },
    Waiting {
        operation: OperationId,
        position: u32,
    },
    /// The client considers the lock valid until `valid_until` on its own monotonic clock.
    Holding {
        token: u64,
        valid_until: Time,
        /// The server has confirmed that the lease started.
        is_confirmed: bool,
    },
    Releasing {
        operation: OperationId,
        token: u64,
    },
    Cancelling,
}

impl Acquisition {
    /// Returns the command that is sent, and retried, in the current state.
    pub fn command(&self, resource: &Word, now: Time) -> LockCommand {
        let (request, resource) = (self.request, resource.clone());
        match self.state {
            AcquisitionState::Requesting { .. } | AcquisitionState::Waiting { .. } => LockCommand::Acquire {
                request,
                resource,
                wait: self.wait.map(|span| span.0),
                lease: self.lease.0,
                retry: matches!(self.state, AcquisitionState::Waiting { .. }),
            },
            AcquisitionState::Holding { token, .. } => LockCommand::Accept { request, resource, token, sent: now },
            AcquisitionState::Releasing { token, .. } => LockCommand::Release { request, resource, token },
            AcquisitionState::Cancelling => LockCommand::Cancel { request, resource },
        }
    }

    /// Returns the lock operation, if it has not completed.
    pub fn pending_lock_operation(&self) -> Option<OperationId> {
        match self.state {
            AcquisitionState::Requesting { operation } | AcquisitionState::Waiting { operation, .. } => Some(operation),
            _ => None,
        }
    }

    /// Returns the fencing token if the client considers the lock valid at `now` on its own clock.
    pub fn valid_token(&self, now: Time) -> Option<u64> {
        match self.state {
            AcquisitionState::Holding { token, valid_until, .. } => {
                (now < valid_until || self.ignores_lease).then_some(token)
            }
            _ => None,
        }
    }

    /// Returns the time since the local lease expired, or zero.
    pub fn overdue(&self, now: Time) -> Span {
        match self.state {
            AcquisitionState::Holding { valid_until, .. } => now.since(valid_until),
            _ => Span::ZERO,
        }
    }
}
