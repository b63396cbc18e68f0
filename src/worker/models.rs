//! Which history checker the worker of one system links. All checkers together are a third of a worker's code.

use describe::{Describe, ModelKind};
use engine::system::Checker;

/// The model in a system's [`Describe::guarantee`]; `None` if it gives no guarantee. A test compares this with the systems.
pub const fn model_of(system: &str) -> Option<ModelKind> {
    match system.as_bytes() {
        b"nacos" | b"raft" | b"replication" | b"zab" => Some(ModelKind::KeyValue),
        b"lock_queue" | b"lock_service" => Some(ModelKind::FencedLock),
        b"mutex" => Some(ModelKind::Mutex),
        b"two_phase_commit" => Some(ModelKind::Bank),
        _ => None,
    }
}

/// Returns the checker of `P`'s own model only. It is selected at compile time, so that the linker drops the others.
pub(crate) fn own_checker<P: Describe>(kind: ModelKind) -> Option<Checker> {
    let own = const {
        match model_of(P::NAME) {
            Some(model) => Some(Checker::of(model)),
            None => None,
        }
    };
    own.filter(|checker| checker.kind() == kind)
}
