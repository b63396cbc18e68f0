//! The effect of an operation, in a form that all machines share.

use std::fmt;

/// What an operation does, for display in a log cell.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum OpSummary {
    /// A read, or the machine's own bookkeeping.
    #[default]
    None,
    Put {
        key: String,
        value: String,
    },
    Append {
        key: String,
        value: String,
    },
    Delete {
        key: String,
    },
    /// Adds an instance to a service.
    Register {
        service: String,
    },
    Lock {
        name: String,
    },
    Unlock {
        name: String,
    },
    /// Another effect, as a word of at most six letters.
    Other(&'static str),
}

impl OpSummary {
    pub fn put(key: impl fmt::Display, value: impl fmt::Display) -> OpSummary {
        OpSummary::Put { key: key.to_string(), value: value.to_string() }
    }

    /// Returns the key or service that the operation changes.
    pub fn into_key(self) -> Option<String> {
        match self {
            OpSummary::Put { key, .. } | OpSummary::Append { key, .. } | OpSummary::Delete { key } => Some(key),
            OpSummary::Register { service } => Some(service),
            _ => None,
        }
    }

    /// Returns the lock that the operation acquires or releases.
    pub fn into_lock(self) -> Option<String> {
        match self {
            OpSummary::Lock { name } | OpSummary::Unlock { name } => Some(name),
            _ => None,
        }
    }
}

/// Writes `x=2`, `-x`, `+web` or `lock`. A path is shortened to its last segment.
impl fmt::Display for OpSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            OpSummary::None => Ok(()),
            OpSummary::Put { key, value } if value.is_empty() => write!(f, "+{}", last_segment(key)),
            OpSummary::Put { key, value } => write!(f, "{}={value}", last_segment(key)),
            OpSummary::Append { key, value } => write!(f, "{}+={value}", last_segment(key)),
            OpSummary::Delete { key } => write!(f, "-{}", last_segment(key)),
            OpSummary::Register { service } => write!(f, "+{}", last_segment(service)),
            OpSummary::Lock { .. } => f.write_str("lock"),
            OpSummary::Unlock { .. } => f.write_str("unlock"),
            OpSummary::Other(word) => f.write_str(word),
        }
    }
}

fn last_segment(path: &str) -> &str {
    path.rsplit('/').find(|segment| !segment.is_empty()).unwrap_or(path)
}
