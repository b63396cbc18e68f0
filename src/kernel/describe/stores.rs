//! A uniform key-value interface, so that different systems can be compared under the same workload.

use std::sync::Arc;

use checker_types::Value;
use machines::key_value::{Op as Request, Response, Word};

/// One configuration of a system as a key-value store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoreMode {
    /// Distinguishes it from the system's other modes, in a few words.
    pub description: &'static str,
    /// The options that select this mode, with five servers and four clients.
    pub options: &'static [(&'static str, &'static str)],
    /// The input that writes VALUE under KEY.
    pub write: &'static str,
    /// The input that reads KEY, which WRITER wrote.
    pub read: &'static str,
    /// The operator's input to a server on the majority side of a partition, if failover is manual.
    pub failover: &'static str,
    pub guarantee: StoreGuarantee,
}

/// The consistency that a product promises in one mode, whatever a particular run shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreGuarantee {
    Linearizable,
    /// Writes are linearizable. The leader serves reads without confirming that it still leads.
    LeaderReads,
    /// Writes are linearizable. Reads may be stale, but each client sees the writes in order.
    Sequential,
    /// No acknowledged write is lost, but reads may be arbitrarily stale.
    StaleReads,
    /// Every server accepts writes, and the replicas converge later.
    Eventual,
    /// A failover may lose acknowledged writes.
    LossyFailover,
}

impl StoreMode {
    /// Whether keys have values, instead of only being present or absent.
    pub fn has_values(&self) -> bool {
        self.write.contains("VALUE")
    }

    pub fn write(&self, key: &str, value: &str) -> String {
        self.write.replace("KEY", key).replace("VALUE", value)
    }

    pub fn read(&self, key: &str, writer: &str) -> String {
        self.read.replace("KEY", key).replace("WRITER", writer)
    }
}

/// Converts a key-value request, and its response if there is one, to the checker's function name and value.
pub fn key_value_operation(op: &Request, response: Option<&Response>) -> (&'static str, Value) {
    let text = |word: &Word| Value::Text(Arc::clone(word));
    let pair = |key: &Word, value: Value| Value::list([text(key), value]);
    match (op, response) {
        // A failed cas changes nothing and observes the current value, so it is checked as a read.
        (Request::Get { key }, Some(Response::Value(value)))
        | (Request::Cas { key, .. }, Some(Response::Differs(value))) => ("get", pair(key, text(value))),
        (Request::Get { key }, _) | (Request::Cas { key, .. }, Some(Response::Absent)) => {
            ("get", pair(key, Value::Nil))
        }
        (Request::Put { key, value }, _) => ("put", pair(key, text(value))),
        (Request::Append { key, value }, _) => ("append", pair(key, text(value))),
        (Request::Delete { key }, _) => ("delete", pair(key, Value::Nil)),
        (Request::Cas { key, expected, value }, _) => ("cas", pair(key, Value::list([text(expected), text(value)]))),
    }
}
