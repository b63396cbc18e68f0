//! The replicated state machine. `system zab` uses the key-value store; embedding systems supply their own.

pub use machines::Machine;
pub use machines::key_value::KeyValue;
