//! The gRPC codes of etcd's errors (`api/v3rpc/rpctypes/error.go`).

use etcd::errors;
use etcd::store::StoreError;
use tonic::{Code, Status};

pub const INVALID_SORT_OPTION: &str = "etcdserver: invalid sort option";
pub const BAD_MEMBER_URLS: &str = "etcdserver: given member URLs are invalid";
pub const TOO_MANY_REQUESTS: &str = "etcdserver: too many requests";

const CODES: &[(Code, &[&str])] = &[
    (Code::Cancelled, &[errors::CANCELED]),
    (Code::InvalidArgument, &[INVALID_SORT_OPTION, BAD_MEMBER_URLS]),
    (Code::NotFound, &[errors::MEMBER_NOT_FOUND]),
    (Code::ResourceExhausted, &[TOO_MANY_REQUESTS]),
    (
        Code::FailedPrecondition,
        &[
            errors::NOT_LEADER,
            errors::BAD_TRANSFEREE,
            errors::NOT_FOR_LEARNER,
            errors::PEER_URL_EXISTS,
            errors::MEMBER_NOT_LEARNER,
            errors::LEARNER_NOT_READY,
            errors::TOO_MANY_LEARNERS,
        ],
    ),
    (Code::OutOfRange, &[errors::TTL_TOO_LARGE]),
];

const STORE_CODES: &[(Code, &[StoreError])] = &[
    (
        Code::InvalidArgument,
        &[
            StoreError::EmptyKey,
            StoreError::KeyNotFound,
            StoreError::ValueProvided,
            StoreError::LeaseProvided,
            StoreError::TooManyOps,
            StoreError::DuplicateKey,
            StoreError::RequestTooLarge,
        ],
    ),
    (Code::NotFound, &[StoreError::LeaseNotFound]),
    (Code::ResourceExhausted, &[StoreError::NoSpace]),
    (Code::FailedPrecondition, &[StoreError::LeaseExists]),
    (Code::OutOfRange, &[StoreError::Compacted, StoreError::FutureRevision]),
    (Code::DataLoss, &[StoreError::Corrupt]),
];

/// The status with which etcd reports an error.
///
/// Errors without a code are `Unknown`. That includes "not enough started members", which etcd's `toGRPCErrorMap`
/// maps to an error that is not a gRPC status. It also includes the member's own "context deadline exceeded", as in
/// etcd 3.4.23; clientv3 would repeat a write that fails with `DeadlineExceeded`.
pub fn status(error: &str) -> Status {
    let of_server = CODES.iter().find(|(_, errors)| errors.contains(&error)).map(|(code, _)| *code);
    let of_store = STORE_CODES.iter().find(|(_, errors)| errors.iter().any(|known| known.message() == error));
    let otherwise = if errors::is_unavailable(error) { Code::Unavailable } else { Code::Unknown };
    Status::new(of_server.or(of_store.map(|(code, _)| *code)).unwrap_or(otherwise), error)
}

/// The status for a response that does not belong to its request, which would be a bug in the model.
pub fn unexpected_response() -> Status {
    Status::internal("netsplit: the member's response does not match the request")
}

/// The status of a request above the size limit of etcd's gRPC server.
pub fn message_too_large(bytes: usize) -> Status {
    Status::resource_exhausted(format!(
        "grpc: received message larger than max ({bytes} vs. {})",
        crate::MAX_MESSAGE_BYTES
    ))
}
