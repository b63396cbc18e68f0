//! The parameters of a check: the data type, its initial state and the consistency model.

use serde::{Deserialize, Serialize};

use crate::Value;

/// The sequential data type that a history is checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ModelKind {
    Register,
    CasRegister,
    MultiRegister,
    KeyValue,
    Queue,
    Mutex,
    FencedLock,
    Bank,
    Set,
    ListAppend,
    /// A store whose responses carry its revision. Only simulated runs have histories in its format.
    Mvcc,
}

impl ModelKind {
    /// The models for imported histories.
    pub const ALL: [ModelKind; 10] = [
        ModelKind::Register,
        ModelKind::CasRegister,
        ModelKind::MultiRegister,
        ModelKind::KeyValue,
        ModelKind::Queue,
        ModelKind::Mutex,
        ModelKind::FencedLock,
        ModelKind::Bank,
        ModelKind::Set,
        ModelKind::ListAppend,
    ];

    /// Returns the name used by `--model`, such as `cas-register`.
    pub fn name(self) -> &'static str {
        match self {
            ModelKind::Register => "register",
            ModelKind::CasRegister => "cas-register",
            ModelKind::MultiRegister => "multi-register",
            ModelKind::KeyValue => "key-value",
            ModelKind::Queue => "queue",
            ModelKind::Mutex => "mutex",
            ModelKind::FencedLock => "fenced-lock",
            ModelKind::Bank => "bank",
            ModelKind::Set => "set",
            ModelKind::ListAppend => "list-append",
            ModelKind::Mvcc => "mvcc",
        }
    }

    /// The inverse of [`ModelKind::name`]. Also accepts `kv`.
    pub fn from_name(name: &str) -> Option<ModelKind> {
        let name = if name == "kv" { "key-value" } else { name };
        ModelKind::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

/// The facts that a check needs in addition to the history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assumptions {
    /// The initial state. `None` selects the model's default.
    pub initial: Option<Value>,
    /// A register read that returned nil did not learn the value (Knossos' convention), so it constrains nothing.
    pub ignores_nil_reads: bool,
    /// A lock's owner may acquire it again, and must release it as many times.
    pub is_reentrant: bool,
}

/// The ordering constraint that a history must satisfy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ConsistencyModel {
    /// The order respects real time (Herlihy and Wing, 1990).
    Linearizable,
    /// The order respects only each process's own order (Lamport, 1979).
    SequentiallyConsistent,
}
