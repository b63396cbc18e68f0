//! The store's errors, in the words of `api/v3rpc/rpctypes/error.go`.

use text::Inspect;

/// The reason for which the store rejects a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum StoreError {
    Compacted,
    #[inspect(name = "NotYet")]
    FutureRevision,
    #[inspect(name = "Duplicate")]
    DuplicateKey,
    #[inspect(name = "NoLease")]
    LeaseNotFound,
    NoSpace,
    NoSnapshot,
    EmptyKey,
    /// A put that keeps the value or the lease names a key that does not exist.
    KeyNotFound,
    ValueProvided,
    LeaseProvided,
    TooManyOps,
    LeaseExists,
    RequestTooLarge,
    Corrupt,
}

impl StoreError {
    /// The error that clients receive.
    pub const fn message(self) -> &'static str {
        match self {
            StoreError::Compacted => "etcdserver: mvcc: required revision has been compacted",
            StoreError::FutureRevision => "etcdserver: mvcc: required revision is a future revision",
            StoreError::DuplicateKey => "etcdserver: duplicate key given in txn request",
            StoreError::LeaseNotFound => "etcdserver: requested lease not found",
            StoreError::NoSpace => "etcdserver: mvcc: database space exceeded",
            StoreError::NoSnapshot => "no snapshot was saved",
            StoreError::EmptyKey => "etcdserver: key is not provided",
            StoreError::KeyNotFound => "etcdserver: key not found",
            StoreError::ValueProvided => "etcdserver: value is provided",
            StoreError::LeaseProvided => "etcdserver: lease is provided",
            StoreError::TooManyOps => "etcdserver: too many operations in txn request",
            StoreError::LeaseExists => "etcdserver: lease already exists",
            StoreError::RequestTooLarge => "etcdserver: request is too large",
            StoreError::Corrupt => "etcdserver: corrupt cluster",
        }
    }

    /// The error without its prefixes.
    pub fn short_message(self) -> &'static str {
        match self {
            StoreError::Compacted => "required revision has been compacted",
            StoreError::FutureRevision => "required revision is a future revision",
            StoreError::DuplicateKey => "duplicate key given in txn request",
            StoreError::LeaseNotFound => "requested lease not found",
            StoreError::NoSpace => "database space exceeded",
            StoreError::NoSnapshot => "no snapshot was saved",
            StoreError::EmptyKey => "key is not provided",
            StoreError::KeyNotFound => "key not found",
            StoreError::ValueProvided => "value is provided",
            StoreError::LeaseProvided => "lease is provided",
            StoreError::TooManyOps => "too many operations in txn request",
            StoreError::LeaseExists => "lease already exists",
            StoreError::RequestTooLarge => "request is too large",
            StoreError::Corrupt => "corrupt cluster",
        }
    }
}
