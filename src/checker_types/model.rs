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
}

impl ModelKind {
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
        }
    }

    pub fn named(name: &str) -> Option<ModelKind> {
        let name = if name == "kv" { "key-value" } else { name };
        ModelKind::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

/// What must be known beside the history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Premises {
    /// What there is at the start; for models that have a start of their own, `None` means that.
    pub initial: Option<Value>,
    /// A register's read that answered nil did not learn the value, and says nothing.
    pub nil_says_nothing: bool,
    /// A lock may be taken again by its owner, and has to be released as often.
    pub is_reentrant: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Property {
    Linearizable,
    SequentiallyConsistent,
}
