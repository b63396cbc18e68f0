//! How a system keeps data for its clients, so that it can be measured beside others: all are asked in the same words.

use std::sync::Arc;

use checker_types::Value;
use machines::key_value::{Op as Request, Response, Word};

/// A way to run it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Store {
    /// What sets it apart from the system's other ways, in a few words.
    pub manner: &'static str,
    /// What makes it so, and gives it five servers and four clients.
    pub options: &'static [(&'static str, &'static str)],
    /// A write of VALUE under KEY.
    pub write: &'static str,
    /// A read of KEY, which WRITER wrote.
    pub read: &'static str,
    /// What an operator does to a server on the larger side of a partition, where nobody takes over by itself.
    pub failover: &'static str,
}

impl Store {
    /// Whether a key can have one value after another, and is not just there or not.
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

/// Converts a key-value request, and its answer if there is one, to the checker's function name and value.
pub fn key_value_operation(op: &Request, answer: Option<&Response>) -> (&'static str, Value) {
    let text = |word: &Word| Value::Text(Arc::clone(word));
    let pair = |key: &Word, value: Value| Value::list([text(key), value]);
    match (op, answer) {
        // A cas that found something else has changed nothing and seen what there is.
        (Request::Get { key }, Some(Response::Value(seen)))
        | (Request::Cas { key, .. }, Some(Response::Differs(seen))) => ("get", pair(key, text(seen))),
        (Request::Get { key }, _) | (Request::Cas { key, .. }, Some(Response::Absent)) => {
            ("get", pair(key, Value::Nil))
        }
        (Request::Put { key, value }, _) => ("put", pair(key, text(value))),
        (Request::Append { key, value }, _) => ("append", pair(key, text(value))),
        (Request::Delete { key }, _) => ("delete", pair(key, Value::Nil)),
        (Request::Cas { key, expected, value }, _) => ("cas", pair(key, Value::list([text(expected), text(value)]))),
    }
}
