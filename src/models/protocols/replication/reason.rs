//! Reasons for a rejected or indeterminate request.

use text::Inspect;

use std::hash::{Hash, Hasher};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Inspect)]
pub enum Reason {
    NotReady,
    TooFewBackups,
    StalePrimary,
    Cancelled,
    Superseded,
    Demoted,
}

impl Reason {
    /// Returns the message shown to users.
    pub fn message(self) -> &'static str {
        match self {
            Reason::NotReady => "the primary is not ready",
            Reason::TooFewBackups => "not enough backups available",
            Reason::StalePrimary => "the client has seen a newer primary",
            Reason::Cancelled => "request cancelled",
            Reason::Superseded => "the primary was superseded",
            Reason::Demoted => "the primary was demoted",
        }
    }
}

/// Hashes fixed strings, which are never shown: the fingerprints in released links depend on them.
impl Hash for Reason {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let key = match self {
            Reason::NotReady => "the primary is not ready",
            Reason::TooFewBackups => "too few backups answer",
            Reason::StalePrimary => "its client has seen a newer primary",
            Reason::Cancelled => "it was cancelled",
            Reason::Superseded => "its primary was superseded",
            Reason::Demoted => "its primary was demoted",
        };
        key.hash(state);
    }
}
